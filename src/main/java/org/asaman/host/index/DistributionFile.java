package org.asaman.host.index;

import java.net.URI;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.requirements.ArchiveFileExtensions;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.text.ParseMemo;
import org.asaman.host.index.http.Urls;

/// A wheel, sdist or other file as an index lists it. All properties are unverified claims until
/// the file is downloaded.
///
/// @param yanked present if the file is yanked, and holds the reason, which may be an empty string
/// @param provenance the URL of the file's attestations (PEP 740)
/// @param metadataHash the hash of the METADATA file that the index serves next to a wheel (PEP
///   714)
public record DistributionFile(
    String filename,
    URI url,
    List<Hash> hashes,
    Optional<Instant> uploadTime,
    OptionalLong size,
    Optional<String> requiresPython,
    Optional<String> yanked,
    Optional<URI> provenance,
    Optional<Hash> metadataHash) {
  private static final ParseMemo<String> WHEEL_PROJECTS =
      new ParseMemo<>(name -> ProjectName.normalize(name.split("-", 2)[0]));

  /// The file name to use if a URL does not end in a valid one.
  private static final String FALLBACK_FILENAME = "file";

  /// Validates the file name.
  ///
  /// @throws IllegalArgumentException if `filename` is a path or is otherwise invalid
  public DistributionFile {
    if (!isValidFileName(filename)) {
      throw new IllegalArgumentException("invalid file name '" + filename + "'");
    }
  }

  /// Describes a file without the optional index metadata, such as `requires-python` or the yanked
  /// status.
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

  public DistributionFile(String filename, URI url, List<Hash> hashes) {
    this(filename, url, hashes, Optional.empty(), OptionalLong.empty());
  }

  /// Describes a file whose SHA-256 and size are known.
  public static DistributionFile of(
      String filename, URI url, Digest digest, Optional<Instant> uploadTime) {
    List<Hash> hashes = List.of(Hash.sha256(digest.hash()));
    return new DistributionFile(filename, url, hashes, uploadTime, OptionalLong.of(digest.size()));
  }

  /// Describes a file for which only the URL is known. The name comes from the URL's path, and the
  /// hash from a fragment such as `#sha256=...`.
  public static DistributionFile of(URI url) {
    String name = Urls.fileName(url);
    return new DistributionFile(
        isValidFileName(name) ? name : FALLBACK_FILENAME,
        Urls.withoutFragment(url),
        parseFragmentHashes(url));
  }

  /// Returns the SHA-256 in hex, if the index lists one.
  public Optional<String> sha256() {
    return hashes.stream()
        .filter(hash -> hash.algorithm().equals("sha256"))
        .map(Hash::hex)
        .findFirst();
  }

  /// Returns true unless the file's `requires-python` excludes this Python version.
  public boolean supportsPython(Version python) {
    return requiresPython
        .map(specifier -> SdistFinder.allowsPython(specifier, python))
        .orElse(true);
  }

  /// Returns a copy without `metadataHash`. On an index page, that hash tells pip and uv that they
  /// can download a wheel's metadata separately (PEP 714). Without the hash, they must download the
  /// wheel itself.
  public DistributionFile withoutMetadataHash() {
    return copyWith(url, hashes, Optional.empty());
  }

  public DistributionFile withUrl(URI newUrl) {
    return copyWith(newUrl, hashes, metadataHash);
  }

  private DistributionFile copyWith(
      URI newUrl, List<Hash> newHashes, Optional<Hash> newMetadataHash) {
    return new DistributionFile(
        filename,
        newUrl,
        newHashes,
        uploadTime,
        size,
        requiresPython,
        yanked,
        provenance,
        newMetadataHash);
  }

  /// Returns true if the index lists one of `allowedHashes` for this file, or if `allowedHashes` is
  /// empty.
  public boolean hasAnyHash(List<Hash> allowedHashes) {
    return allowedHashes.isEmpty() || hashes.stream().anyMatch(allowedHashes::contains);
  }

  /// Returns true if this file might have one of the allowed hashes. Does not download the file,
  /// but looks at the hashes that the package index lists for it.
  ///
  /// An allowed hash that cannot be compared counts as a match. An example is a SHA-512 hash when
  /// the index lists only a SHA-256.
  public boolean mayHaveAnyHash(List<Hash> allowedHashes) {
    for (Hash hash : allowedHashes) {
      if (hashes.contains(hash) || !hasHashAlgorithm(hash.algorithm())) {
        return true;
      }
    }
    return allowedHashes.isEmpty();
  }

  /// Returns true if the requirement allows this file.
  ///
  /// A requirement from a lock file such as `uv.lock` lists the allowed files by name. Any other
  /// requirement is matched by hash, using [#mayHaveAnyHash].
  public boolean isPermittedBy(RequirementLine requirement) {
    return requirement.files().isEmpty()
        ? mayHaveAnyHash(requirement.hashes())
        : !requirement.hashesOf(filename).isEmpty();
  }

  /// Returns true if the requirement allows this file, and no hash on the index contradicts the
  /// requirement's hashes. Unlike [#isPermittedBy], this also compares hashes for a lock file such
  /// as `uv.lock`, which lists files by name.
  public boolean isLockedBy(RequirementLine requirement) {
    return isPermittedBy(requirement) && mayHaveAnyHash(requirement.hashesOf(filename));
  }

  private boolean hasHashAlgorithm(String algorithm) {
    for (Hash hash : hashes) {
      if (hash.algorithm().equals(algorithm)) {
        return true;
      }
    }
    return false;
  }

  /// Returns the expected digest, if both the SHA-256 and the size are known.
  public Optional<Digest> digest() {
    return size.orElse(-1) < 0
        ? Optional.empty()
        : sha256().map(hash -> new Digest(hash, size.getAsLong()));
  }

  /// Parses the version from the file name. Returns empty unless the file is a wheel or sdist of
  /// `project`.
  public Optional<Version> version(ProjectName project) {
    if (!isWheel()) {
      return SdistCandidate.of(this, project).map(SdistCandidate::version);
    }
    // Splitting at dashes is safe for a wheel: its project name and version contain none (PEP 427).
    return WHEEL_PROJECTS.parse(filename).equals(project.value())
        ? Optional.of(filename.split("-", 3))
            .filter(parts -> parts.length == 3)
            .flatMap(parts -> Version.tryParse(parts[1]))
        : Optional.empty();
  }

  public boolean belongsTo(Release release) {
    return version(release.name()).equals(Optional.of(release.version()));
  }

  /// Returns true if this is the file that a lock file calls `lockedFilename`. A wheel must have
  /// exactly that name. For an sdist, only the project and version must match, because asaman
  /// normalizes sdist names in its build lock (`Foo-1.0.zip` becomes `foo-1.0.zip`).
  public boolean matchesName(Release release, String lockedFilename) {
    return belongsTo(release)
        && (ArchiveFileExtensions.isWheel(lockedFilename)
            ? filename.equals(lockedFilename)
            : !isWheel());
  }

  public boolean isWheel() {
    return filename.endsWith(".whl");
  }

  /// Returns the file name and the URL, without credentials.
  @Override
  public String toString() {
    return filename + " at " + Urls.redact(url);
  }

  /// Returns true if a name from an index is a plain file name, without path separators or control
  /// characters.
  public static boolean isValidFileName(String name) {
    for (int i = 0; i < name.length(); i++) {
      char c = name.charAt(i);
      if (c == '/' || c == '\\' || Character.isISOControl(c)) {
        return false;
      }
    }
    return !name.isEmpty() && !name.equals(".") && !name.equals("..") && name.length() <= 255;
  }

  /// Parses the hashes in a URL fragment such as `#sha256=...`. Ignores MD5 and other weak
  /// algorithms.
  private static List<Hash> parseFragmentHashes(URI url) {
    return Stream.of(Objects.requireNonNullElse(url.getRawFragment(), "").split("&"))
        .map(part -> part.split("=", 2))
        .filter(part -> part.length == 2)
        .flatMap(part -> tryParseHash(part[0], part[1]).stream())
        .toList();
  }

  /// Parses a hash. Returns empty if the algorithm is unsupported or the hex value is malformed.
  static Optional<Hash> tryParseHash(String algorithm, String hex) {
    return ExceptionTranslator.tryParse(() -> Hash.parse(algorithm + ":" + hex));
  }

  /// Returns a copy with one more hash that a download must match.
  public DistributionFile withHash(Hash hash) {
    return copyWith(
        url, Stream.concat(Stream.of(hash), hashes.stream()).distinct().toList(), metadataHash);
  }
}
