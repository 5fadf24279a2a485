package org.asaman.build.steps.loadtest;

import java.util.regex.Pattern;
import org.asaman.formats.requirements.ProjectName;

/// Recognizes build backends and their dependencies, such as setuptools and packaging. An
/// application often locks other versions of these than a build uses. That needs no import test of
/// a pure wheel, because these tools put no version-dependent code into it.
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
