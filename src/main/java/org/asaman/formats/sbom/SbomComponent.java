package org.asaman.formats.sbom;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLEncoder;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A package, library or Rust crate in an SBOM.
///
/// @param version empty if unknown
/// @param purl the package URL, such as `pkg:pypi/six@1.17.0`; empty if unknown
/// @param cpes the product IDs (CPEs) that vulnerability scanners use for native libraries
/// @param hashes maps an algorithm, such as `SHA-256`, to a hex digest
/// @param shipped false if the component is used only at build time
public record SbomComponent(
    String name,
    String version,
    String purl,
    List<String> cpes,
    List<License> licenses,
    SortedMap<String, String> hashes,
    boolean shipped) {
  /// The types of package URL by which scanners find advisories without further information.
  private static final List<String> LANGUAGE_PURL_TYPES =
      List.of("pypi", "cargo", "golang", "npm", "maven", "nuget", "gem");

  private static final List<String> DISTRIBUTION_PURL_TYPES = List.of("deb", "rpm", "apk");

  /// Finds `1.2.13` in a Linux distribution's version, such as `1:1.2.13.dfsg-1`.
  private static final Pattern UPSTREAM_VERSION =
      Pattern.compile("(?:\\d+:)?(?:.*really)?(\\d+(?:\\.\\d+)*(?:[a-z](?![a-z]))?).*");

  /// An SPDX license expression, or a free-form license name.
  public record License(String text, boolean isExpression) {
    public static License expression(String text) {
      return new License(text, /* isExpression= */ true);
    }

    public static License named(String name) {
      return new License(name, /* isExpression= */ false);
    }
  }

  public static SbomComponent of(String name, String version, String purl) {
    return new SbomComponent(
        name, version, purl, List.of(), List.of(), new TreeMap<>(), /* shipped= */ true);
  }

  /// Returns a package URL such as `pkg:pypi/six@1.17.0`.
  public static String purl(String type, String name, String version) {
    return "pkg:" + type + "/" + name + "@" + URLEncoder.encode(version, UTF_8);
  }

  /// Returns true if the package URL has this type, such as `cargo`.
  public boolean hasPurlType(String type) {
    return purl.startsWith("pkg:" + type + "/");
  }

  /// Returns true for a package of a Linux distribution, such as Debian.
  public boolean isSystemPackage() {
    return DISTRIBUTION_PURL_TYPES.stream().anyMatch(this::hasPurlType);
  }

  /// Returns true if vulnerability scanners find advisories by the package URL. For a system
  /// package, it must name the distribution's release, which auditwheel leaves out.
  public boolean isMatchedByPurl() {
    return isSystemPackage()
        ? purl.matches(".*[?&]distro=.+")
        : LANGUAGE_PURL_TYPES.stream().anyMatch(this::hasPurlType);
  }

  /// Returns true if vulnerability scanners would miss this library, because it needs a product ID
  /// (CPE) and has none.
  public boolean lacksCpe() {
    return cpes.isEmpty() && !isMatchedByPurl();
  }

  /// Returns the open-source project behind this library, if it is a known one.
  public Optional<KnownNativeLibrary> upstreamProject() {
    return isSystemPackage()
        ? KnownNativeLibrary.findBySystemPackage(name)
        : KnownNativeLibrary.findByName(name);
  }

  /// Returns the version without what its packager added, or an empty string if it is unknown.
  public String upstreamVersion() {
    if (isSystemPackage()) {
      Matcher matcher = UPSTREAM_VERSION.matcher(version);
      return matcher.matches() ? matcher.group(1) : "";
    }
    // conda adds an epoch such as `1!`, and turns `-` into `_`.
    return version.replaceFirst("^\\d+!", "").replace('_', '-');
  }

  /// Returns a copy whose package URL has one more qualifier, such as `arch=x86_64`.
  public SbomComponent withPurlQualifier(String qualifier) {
    String[] parts = purl.split("#", 2);
    parts[0] += (parts[0].contains("?") ? "&" : "?") + qualifier;
    return new SbomComponent(
        name, version, String.join("#", parts), cpes, licenses, hashes, shipped);
  }

  /// Returns a copy with one more hash, unless `hex` is empty.
  public SbomComponent withHash(String algorithm, String hex) {
    SortedMap<String, String> newHashes = new TreeMap<>(hashes);
    if (!hex.isEmpty()) {
      newHashes.put(algorithm, hex);
    }
    return new SbomComponent(name, version, purl, cpes, licenses, newHashes, shipped);
  }

  public SbomComponent withLicenses(List<License> newLicenses) {
    return new SbomComponent(name, version, purl, cpes, newLicenses, hashes, shipped);
  }

  /// Returns a copy with the upstream project's name, which security advisories use. For example,
  /// `libpq` becomes `postgresql`. If the version is known, also adds CPE identifiers for
  /// vulnerability scanners. A system package keeps its name and version, because they show which
  /// fixes the distribution has added.
  public SbomComponent withUpstream(KnownNativeLibrary project) {
    String upstreamVersion = upstreamVersion();
    return new SbomComponent(
        isSystemPackage() ? name : project.name(),
        isSystemPackage() ? version : upstreamVersion,
        purl,
        upstreamVersion.isEmpty() ? List.of() : project.cpes(upstreamVersion),
        licenses,
        hashes,
        shipped);
  }
}
