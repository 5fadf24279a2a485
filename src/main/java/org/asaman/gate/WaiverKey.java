package org.asaman.gate;

import java.util.Optional;
import java.util.Set;
import org.asaman.formats.config.AcceptedFinding;
import org.asaman.formats.config.AcceptedFinding.Check;
import org.asaman.formats.config.PathGlob;
import org.asaman.formats.config.VerificationResultLabel;
import org.asaman.formats.wheel.FileKind;
import org.asaman.gate.facts.FileExecutionRisk;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.VerificationFinding;

/// The names under which a [Waiver] can cover a stop.
///
/// @param check the check that stopped, such as `REBUILD`
/// @param subject what an accepted finding must name, such as a file's path and hashes
/// @param distributionFilename the wheel or sdist in which the stop was found
/// @param finding the differing file; empty for a general problem, such as a missing sdist
/// @param release the new release, if the stop belongs to an update. The user then accepts the
///   whole release instead of each stop
/// @param results an `allow` entry covers the stop if its "result" key has one of these values
/// @param sha256 the hash that such an entry may name
public record WaiverKey(
    Check check,
    AcceptedFinding.Subject subject,
    String distributionFilename,
    Optional<VerificationFinding> finding,
    Optional<AcceptedFinding.LockedRelease> release,
    Set<VerificationResultLabel> results,
    String sha256) {
  /// Returns a key with which the user accepts only this stop, and not the whole update.
  public WaiverKey withoutRelease() {
    return new WaiverKey(
        check, subject, distributionFilename, finding, Optional.empty(), results, sha256);
  }

  /// Returns true if the file has this hash, as today's or an older asaman version computes it.
  boolean hasContent(String hash) {
    return finding
        .flatMap(VerificationFinding::fingerprint)
        .filter(file -> file.sha256().equals(hash) || file.legacySha256().equals(Optional.of(hash)))
        .isPresent();
  }

  /// Returns the ID of the finding type or failure cause, such as `added-file` or `no-sdist`.
  public String id() {
    return subject instanceof AcceptedFinding.Cause cause
        ? cause.id()
        : finding.orElseThrow().type().toString();
  }

  /// Returns true if a pattern such as `pkg/data/*.json` covers the stop. Wildcards match only
  /// files that the source lacks, so that they cannot cover a change of a committed file.
  public boolean matches(PathGlob pattern) {
    return subject
            instanceof AcceptedFinding.File(String path, String fileSha256, String sourceSha256)
        && allowsPattern()
        && (pattern.text().equals(path)
            || (sourceSha256.isEmpty() && !fileSha256.isEmpty() && pattern.matches(path)));
  }

  /// Returns false for new behavior, for metadata, and for a file that runs when Python starts.
  public boolean allowsPattern() {
    return subject instanceof AcceptedFinding.File
        && check != Check.UPDATE
        && finding
            .filter(file ->
                file.executionRisk() != FileExecutionRisk.STARTUP
                    && !FileKind.mayRunAtPythonStartup(file.path()))
            .filter(file ->
                !file.path().matches("PKG-INFO|.*-info/.*")
                    && file.type() != FindingType.NOT_DECLARED_IN_COMMIT)
            .isPresent();
  }
}
