package org.asaman.engine.index;

import org.asaman.engine.index.http.Urls;
import java.net.URI;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.Version;

/// A file of a project as an index lists it; nothing of it is proved until it is downloaded.
///
/// `yanked` holds the reason, which may be empty; `provenance` is where the index has attestations
/// (PEP 740); `metadata` is the hash of the METADATA that it has beside a wheel (PEP 714).
public record DistributionFile(
    String filename,
    URI url,
    List<Hash> hashes,
    Optional<Instant> uploadTime,
    OptionalLong size,
    Optional<String> requiresPython,
    Optional<String> yanked,
    Optional<URI> provenance,
    Optional<Hash> metadata) {

  /// The name of what an address without a file name leads to.
  private static final String NAMELESS = "file";

  /// @throws IllegalArgumentException if the name is not one of a file
  public DistributionFile {
    if (!isFileName(filename)) {
      throw new IllegalArgumentException("'" + filename + "' is not the name of a file");
    }
  }

  /// A file that is not chosen among others.
  public DistributionFile(
      String filename,
      URI url,
      List<Hash> hashes,
      Optional<Instant> uploadTime,
      OptionalLong size) {
    this(
        filename,
        url,
        hashes,
        uploadTime,
        size,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  /// A file whose upload time and size are unknown.
  public DistributionFile(String filename, URI url, List<Hash> hashes) {
    this(filename, url, hashes, Optional.empty(), OptionalLong.empty());
  }

  /// A file that no index lists, or about which one says no more than its address.
  public static DistributionFile of(URI url) {
    String name = Urls.fileName(url);
    return new DistributionFile(
        isFileName(name) ? name : NAMELESS, Urls.withoutFragment(url), fragmentHashes(url));
  }

  /// The SHA-256 that the index states, if it does.
  public Optional<String> sha256() {
    return hashes.stream()
        .filter(hash -> hash.algorithm().equals("sha256"))
        .map(Hash::hex)
        .findFirst();
  }

  /// Whether it can be installed for a Python, as far as the index tells it.
  public boolean isFor(Version python) {
    return requiresPython.map(text -> SdistFinder.allows(text, python)).orElse(true);
  }

  /// The same file, for those who read its metadata in it.
  public DistributionFile withoutMetadata() {
    return new DistributionFile(
        filename,
        url,
        hashes,
        uploadTime,
        size,
        requiresPython,
        yanked,
        provenance,
        Optional.empty());
  }

  /// The same file at another address.
  public DistributionFile at(URI other) {
    return new DistributionFile(
        filename, other, hashes, uploadTime, size, requiresPython, yanked, provenance, metadata);
  }

  /// Whether the index states one of these hashes; without any listed every file will do.
  public boolean has(List<Hash> listed) {
    return listed.isEmpty() || hashes.stream().anyMatch(listed::contains);
  }

  /// Whether it may be the file that has one of these hashes: the index says so, or states none
  /// that would decide it.
  public boolean mayHave(List<Hash> listed) {
    for (Hash hash : listed) {
      if (hashes.contains(hash) || !states(hash.algorithm())) {
        return true;
      }
    }
    return listed.isEmpty();
  }

  /// Whether a requirement lists this file: by its name or, if it names no files, by its hash.
  public boolean isPermittedBy(RequirementLine line) {
    return line.files().isEmpty() ? mayHave(line.hashes()) : !line.hashesOf(filename).isEmpty();
  }

  private boolean states(String algorithm) {
    for (Hash hash : hashes) {
      if (hash.algorithm().equals(algorithm)) {
        return true;
      }
    }
    return false;
  }

  /// What its bytes must be, as far as its SHA-256 and size are known.
  public Optional<Digest> content() {
    return size.isEmpty()
        ? Optional.empty()
        : sha256().map(hash -> new Digest(hash, size.getAsLong()));
  }

  /// Its version, if its name is that of a wheel or an sdist of the project.
  public Optional<Version> version(ProjectName project) {
    String[] parts = filename.split("-", 3); // PEP 427: in a wheel neither part holds a dash
    return !isWheel()
        ? SdistCandidate.of(this, project).map(SdistCandidate::version)
        : parts.length == 3 && ProjectName.normalise(parts[0]).equals(project.value())
            ? Version.tryParse(parts[1])
            : Optional.empty();
  }

  public boolean isOf(Release release) {
    return version(release.name()).equals(Optional.of(release.version()));
  }

  public boolean isWheel() {
    return filename.endsWith(".whl");
  }

  /// Without credentials.
  @Override
  public String toString() {
    return filename + " at " + Urls.redact(url);
  }

  /// A file's name, as an index may give it: not a path.
  public static boolean isFileName(String name) {
    for (int i = 0; i < name.length(); i++) {
      char c = name.charAt(i);
      if (c == '/' || c == '\\' || Character.isISOControl(c)) {
        return false;
      }
    }
    return !name.isEmpty() && !name.equals(".") && !name.equals("..") && name.length() <= 255;
  }

  /// The hashes in `#sha256=...`; md5 and other weak ones count as none.
  private static List<Hash> fragmentHashes(URI url) {
    return Stream.of(Objects.requireNonNullElse(url.getRawFragment(), "").split("&"))
        .map(part -> part.split("=", 2))
        .filter(part -> part.length == 2)
        .flatMap(part -> hash(part[0], part[1]).stream())
        .toList();
  }

  /// Empty for an algorithm that is not used, and for what is no hash.
  static Optional<Hash> hash(String algorithm, String hex) {
    return ExceptionTranslator.parse(() -> Hash.parse(algorithm + ":" + hex));
  }

  /// The same file, which must have this hash too.
  public DistributionFile with(Hash known) {
    return new DistributionFile(
        filename,
        url,
        Stream.concat(Stream.of(known), hashes.stream()).distinct().toList(),
        uploadTime,
        size,
        requiresPython,
        yanked,
        provenance,
        metadata);
  }
}
