package org.asaman.engine.toolchain.conda;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.toolchain.platform.Platform;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.ProjectName;

/// One file of conda-forge.
///
/// @param path below the address of the channel, so that it holds for every mirror
public record CondaPackage(String path, Digest content) {
  private static final Pattern LINE =
      Pattern.compile(
          "((?:"
              + Stream.of(Platform.values())
                  .map(Platform::condaSubdir)
                  .collect(Collectors.joining("|"))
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

  /// Reads the solver's answers for each platform of a root. Of a package for all platforms, the
  /// last answer counts.
  static List<CondaPackage> parseAll(List<String> lines) {
    Map<String, CondaPackage> byName = new LinkedHashMap<>();
    lines.stream().map(CondaPackage::parse).forEach(one -> byName.put(one.fullName(), one));
    return List.copyOf(byName.values());
  }

  /// The channel's folder, such as `linux-64` or `noarch`.
  String folder() {
    return path.substring(0, path.indexOf('/'));
  }

  boolean runsOn(Platform platform) {
    return folder().equals("noarch") || folder().equals(platform.condaSubdir());
  }

  /// Its name, and its platform unless the builder runs it. A root has one package of each.
  public String fullName() {
    return name() + (runsOn(Platform.BUILD_HOST) ? "" : ":" + folder());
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
    return fullName() + version().map(text -> " " + text).orElse("");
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
