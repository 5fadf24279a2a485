package org.asaman.formats.sbom;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLEncoder;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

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

  /// Returns true if vulnerability scanners would miss this library, because it has no product ID
  /// (CPE). Python, Rust and Linux distribution packages need none: scanners identify them by
  /// package URL.
  public boolean lacksCpe() {
    return cpes.isEmpty() && (purl.isEmpty() || hasPurlType("conda") || hasPurlType("generic"));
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
  /// vulnerability scanners.
  public SbomComponent withUpstream(KnownNativeLibrary project) {
    // Convert the conda version to the upstream one: drop an epoch such as `1!`, and turn `_` back
    // into `-`.
    String upstreamVersion = version.replaceFirst("^\\d+!", "").replace('_', '-');
    return new SbomComponent(
        project.name(),
        upstreamVersion,
        purl,
        upstreamVersion.isEmpty() ? List.of() : project.cpes(upstreamVersion),
        licenses,
        hashes,
        shipped);
  }
}
