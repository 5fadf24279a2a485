package org.asaman.engine.build.loadtest;

import java.util.regex.Pattern;
import org.asaman.formats.requirements.ProjectName;

/// The build backends and the libraries that they use themselves. Nearly every build has them, and
/// many applications lock other versions. They put no code into a wheel that depends on their
/// version, so that is no reason to import a pure wheel.
public final class PackagingTools {
  private static final Pattern NAME_PATTERN =
      Pattern.compile(
          "setuptools(-scm)?|vcs-versioning|wheel|pip|pbr|hatchling|hatch-.*|poetry-.*|flit-.*|pdm-.*|dunamai"
              + "|packaging|pathspec|pluggy|trove-classifiers|editables|toml|tomli|tomlkit|jinja2|markupsafe"
              + "|typing-extensions|importlib-metadata|zipp|pyparsing|six");

  private PackagingTools() {}

  public static boolean contains(ProjectName name) {
    return NAME_PATTERN.matcher(name.value()).matches();
  }
}
