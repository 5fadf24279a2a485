package org.asaman.formats.sbom;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLEncoder;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// A package, a library or a crate in a bill of materials. The version and the package URL are
/// empty if they are unknown.
///
/// @param cpes its names in the CPE dictionary, which scanners use for libraries
/// @param hashes by the name that CycloneDX gives the algorithm, such as `SHA-256`
/// @param shipped false for what only a build uses
public record SbomComponent(
    String name,
    String version,
    String purl,
    List<String> cpes,
    List<License> licenses,
    SortedMap<String, String> hashes,
    boolean shipped) {
  /// An SPDX expression, or the name of a licence in any words.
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

  /// Whether its package URL has this type, such as `cargo`.
  public boolean is(String type) {
    return purl.startsWith("pkg:" + type + "/");
  }

  /// Whether scanners need a CPE to match it, and it has none. They match Python packages, crates
  /// and the packages of a Linux distribution by their package URLs.
  public boolean lacksCpe() {
    return cpes.isEmpty() && (purl.isEmpty() || is("conda") || is("generic"));
  }

  /// Returns a copy with one more hash, unless `hex` is empty.
  public SbomComponent withHash(String algorithm, String hex) {
    SortedMap<String, String> all = new TreeMap<>(hashes);
    if (!hex.isEmpty()) {
      all.put(algorithm, hex);
    }
    return new SbomComponent(name, version, purl, cpes, licenses, all, shipped);
  }

  public SbomComponent withLicenses(List<License> others) {
    return new SbomComponent(name, version, purl, cpes, others, hashes, shipped);
  }

  /// Returns a copy with the name that advisories use, and with CPEs if the version is known.
  public SbomComponent from(UpstreamProject project) {
    // conda-forge may put an epoch such as `1!` before a version, and writes `_` for `-`.
    String upstream = version.replaceFirst("^\\d+!", "").replace('_', '-');
    return new SbomComponent(
        project.name(),
        upstream,
        purl,
        upstream.isEmpty() ? List.of() : project.cpes(upstream),
        licenses,
        hashes,
        shipped);
  }
}
