package org.asaman.engine.toolchain;

import java.util.Collection;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.engine.platform.Platform;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.ProjectName;

/// One file of conda-forge.
///
/// @param path below the address of the channel, so that it holds for every mirror
public record CondaPackage(String path, Digest content) {
  private static final Pattern LINE =
      Pattern.compile(
          "((?:"
              + Platform.PINNED.condaFolder()
              + "|noarch)/\\w[\\w.+!-]{0,200}\\.(?:conda|tar\\.bz2)) ([0-9]{1,9}) sha256:([0-9a-f]{64})");

  /// `NAME-VERSION-BUILD.conda`
  private static final Pattern FILE = Pattern.compile("^(.+)-([^-]+)-[^-]+$");

  /// Reads what [#toString] gives.
  public static CondaPackage parse(String line) {
    Matcher parts = LINE.matcher(line);
    if (!parts.matches()) {
      throw new IllegalArgumentException(
          "a toolchain package must have the form PLATFORM/FILE SIZE sha256:HASH");
    }
    return new CondaPackage(
        parts.group(1), new Digest(parts.group(3), Long.parseLong(parts.group(2))));
  }

  public String fileName() {
    return path.substring(path.indexOf('/') + 1);
  }

  /// The package's name, or the whole file name if that has an unusual form.
  public String name() {
    return FILE.matcher(fileName()).replaceFirst("$1");
  }

  public Optional<String> version() {
    Matcher parts = FILE.matcher(fileName());
    return parts.matches() ? Optional.of(parts.group(2)) : Optional.empty();
  }

  /// `VERSION-BUILD`
  public String build() {
    return fileName().substring(name().length()).replaceAll("^-|\\.(conda|tar\\.bz2)$", "");
  }

  /// Name and version, as they are shown.
  public String subject() {
    return name() + version().map(text -> " " + text).orElse("");
  }

  public boolean isAmong(Collection<ProjectName> names) {
    return names.stream().anyMatch(name -> name.value().equals(ProjectName.normalise(name())));
  }

  /// The requirement that only this build meets.
  String requirement() {
    return fileName().replaceFirst("^(.+)-([^-]+)-([^-]+)\\.(conda|tar\\.bz2)$", "$1 ==$2 $3");
  }

  boolean is(String name, String version) {
    return name().equals(name)
        && fileName().matches(Pattern.quote(name + "-" + version) + "[.-].*");
  }

  @Override
  public String toString() {
    return path + " " + content.size() + " sha256:" + content.hash();
  }
}
