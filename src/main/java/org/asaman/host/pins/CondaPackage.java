package org.asaman.host.pins;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.host.platform.LinuxTargetPlatform;

/// A conda-forge package archive, pinned by its hash.
///
/// @param path the archive's path relative to the channel URL, which is the same on every mirror
public record CondaPackage(String path, Digest content) {
  private static final Pattern LINE_PATTERN =
      Pattern.compile(
          "((?:"
              + Stream.of(LinuxTargetPlatform.values())
                  .map(LinuxTargetPlatform::condaSubdir)
                  .collect(Collectors.joining("|"))
              + "|noarch)/\\w[\\w.+!-]{0,200}\\.(?:conda|tar\\.bz2)) ([0-9]{1,9}) sha256:([0-9a-f]{64})");

  /// Captures the name and version in a conda file name. For `zlib-1.3-h0_1.conda`, these are
  /// `zlib` and `1.3`.
  private static final Pattern FILE_NAME_PATTERN = Pattern.compile("^(.+)-([^-]+)-[^-]+$");

  /// Parses a line of the form `SUBDIR/FILE SIZE sha256:HASH`, as written by [#toString].
  public static CondaPackage parse(String line) {
    Matcher matcher = LINE_PATTERN.matcher(line);
    if (!matcher.matches()) {
      throw new IllegalArgumentException(
          "a toolchain package must have the form `PLATFORM/FILE SIZE sha256:HASH`");
    }
    return new CondaPackage(
        matcher.group(1), new Digest(matcher.group(3), Long.parseLong(matcher.group(2))));
  }

  /// Parses the conda solver's output, which lists one package per line.
  ///
  /// If a package is listed twice, the later line wins. This happens when cross-compiling, because
  /// both platforms can need the same `noarch` package.
  public static List<CondaPackage> parseAll(List<String> lines) {
    Map<String, CondaPackage> byName = new LinkedHashMap<>();
    lines.stream().map(CondaPackage::parse).forEach(pkg -> byName.put(pkg.qualifiedName(), pkg));
    return List.copyOf(byName.values());
  }

  /// Returns the channel subdirectory, such as `linux-64` or `noarch`.
  public String subdir() {
    return path.substring(0, path.indexOf('/'));
  }

  public boolean runsOn(LinuxTargetPlatform platform) {
    return subdir().equals("noarch") || subdir().equals(platform.condaSubdir());
  }

  /// Returns the package name, such as `zlib`. If the package cannot run on the build machine,
  /// appends its platform: `zlib:linux-aarch64`. This keeps names unique when a cross-build needs
  /// zlib for two architectures.
  public String qualifiedName() {
    return name() + (runsOn(LinuxTargetPlatform.BUILD_HOST) ? "" : ":" + subdir());
  }

  public String fileName() {
    return path.substring(path.indexOf('/') + 1);
  }

  /// Returns the package name, or the whole file name if that is not `NAME-VERSION-BUILD`.
  public String name() {
    return FILE_NAME_PATTERN.matcher(fileName()).replaceFirst("$1");
  }

  public Optional<String> version() {
    Matcher matcher = FILE_NAME_PATTERN.matcher(fileName());
    return matcher.matches() ? Optional.of(matcher.group(2)) : Optional.empty();
  }

  /// Returns the `VERSION-BUILD` part of the file name.
  public String versionAndBuild() {
    return fileName().substring(name().length()).replaceAll("^-|\\.(conda|tar\\.bz2)$", "");
  }

  /// Returns a requirement for the same library without GPL code, if this is the GPL variant.
  /// conda-forge starts the builds of such pairs with `gpl_` and `lgpl_`, as for FFmpeg and
  /// libheif.
  public Optional<String> lgplVariant() {
    return Optional.of(name() + "=*=lgpl*").filter(_ -> versionAndBuild().contains("-gpl_"));
  }

  /// Returns the name and version for messages, such as `zlib 1.3.1`.
  public String displayName() {
    return qualifiedName() + version().map(version -> " " + version).orElse("");
  }

  public boolean hasNameIn(Collection<ProjectName> names) {
    return names.stream().anyMatch(name -> name.value().equals(ProjectName.normalize(name())));
  }

  /// Returns a conda requirement that matches exactly this package file, such as `zlib ==1.3.1
  /// hb9d3cd8_2`.
  public String exactRequirement() {
    return fileName().replaceFirst("^(.+)-([^-]+)-([^-]+)\\.(conda|tar\\.bz2)$", "$1 ==$2 $3");
  }

  boolean matches(String name, String versionPrefix) {
    return name().equals(name)
        && fileName().matches(Pattern.quote(name + "-" + versionPrefix) + "[.-].*");
  }

  @Override
  public String toString() {
    return path + " " + content.size() + " sha256:" + content.hash();
  }
}
