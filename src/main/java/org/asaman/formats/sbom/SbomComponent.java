package org.asaman.formats.sbom;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLEncoder;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// A package, library or crate in an SBOM. The version and the package URL are empty if they are
/// unknown.
///
/// @param cpes the component's CPE names, by which vulnerability scanners match native libraries
/// @param hashes hex digests by CycloneDX algorithm name, such as `SHA-256`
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

  /// Returns true if vulnerability scanners need a CPE to match this component, and it has none.
  /// They match Python packages, crates and Linux distribution packages by package URL instead.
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

  /// Returns a copy with the upstream name that security advisories use, and with CPEs if the
  /// version is known.
  public SbomComponent withUpstream(UpstreamProject project) {
    // conda-forge may put an epoch such as `1!` before a version, and writes `_` for `-`.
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
