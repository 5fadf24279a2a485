package org.asaman.gate.facts;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Optional;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.CodedReason;

/// Identifies a difference between a published file and its source. The hashes ensure that a user's
/// approval of the difference expires when the content changes.
///
/// @param path the file path, with the version removed from `.dist-info` and `.data` directory
///   names so that it is stable across releases
/// @param sha256 the hash of the published file, or of the requirements or entry points that
///   differ; empty if the published archive lacks that content
/// @param source the hash of the content in the rebuilt wheel, sdist or commit; empty if it is
///   missing there
/// @param legacySha256 the value that older asaman versions computed for `sha256`, from the
///   finding's message. It is needed to recognize findings that the user accepted with those
///   versions
public record FindingFingerprint(
    String path,
    String sha256,
    String source,
    @JsonInclude(JsonInclude.Include.NON_ABSENT) @JsonProperty("legacy-sha256")
        Optional<String> legacySha256) {
  public FindingFingerprint(String path, String sha256, String source) {
    this(path, sha256, source, Optional.empty());
  }

  /// Returns a fingerprint that hashes `reason` instead of the file's content. Use this if the
  /// content alone does not identify the finding.
  ///
  /// @param scope extra text to include in the hash, such as the release's name and version
  public static FindingFingerprint ofReason(
      String path, String scope, CodedReason reason, String source) {
    return new FindingFingerprint(
        path,
        Digest.ofUtf8(scope + "\0" + reason.encode()).hash(),
        source,
        Optional.of(Digest.ofUtf8(scope + reason.formatLegacy()).hash()));
  }

  public FindingFingerprint withPath(String newPath) {
    return new FindingFingerprint(newPath, sha256, source, legacySha256);
  }
}
