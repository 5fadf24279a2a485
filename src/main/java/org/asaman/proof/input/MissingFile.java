package org.asaman.proof.input;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.LockedPackageIndex;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.model.Artifact;
import org.asaman.proof.model.Cause;
import org.asaman.proof.model.Result;
import org.asaman.proof.model.ResultText;
import org.asaman.proof.model.VerificationResult;
import org.asaman.proof.model.WheelOutcome;

/// A file that an installer could take, and that asaman cannot: no configured index has it, or it
/// is a wheel with an invalid name.
///
/// @param filename empty for all the hashes of a release that come without a name
/// @param origin the index that the lock names, unless it is a configured one
public record MissingFile(String filename, List<Hash> hashes, Optional<LockedPackageIndex> origin) {
  static boolean isValidName(String filename) {
    return !filename.endsWith(".whl") || WheelName.tryParse(filename).isPresent();
  }

  public VerificationResult resultOf(Release release) {
    Hash hash = hashes.getFirst();
    Artifact artifact =
        new Artifact(
            release.name().toString(),
            release.version().toString(),
            filename,
            hashes.size() == 1 && hash.algorithm().equals("sha256") ? hash.hex() : "");
    List<String> remarks =
        Stream.concat(
                Stream.of(describe()),
                hashes.stream().skip(1).map(other -> "also missing: " + other))
            .toList();
    return VerificationResult.of(
        artifact,
        WheelOutcome.of(
            release,
            Result.UNKNOWN,
            List.of(isValidName(filename) ? Cause.NOT_IN_INDEX : Cause.UNREADABLE),
            remarks,
            List.of()));
  }

  /// What is missing, and what to do.
  public String describe() {
    if (!isValidName(filename)) {
      return filename + ": has an invalid name, but some installers take it";
    }
    String what =
        filename.isEmpty()
            ? "a file with " + hashes.getFirst() + ResultText.andMore(hashes.size() - 1)
            : filename;
    return "no configured index has "
        + what
        + origin
            .map(index ->
                " as locked; it comes from "
                    + index
                    + ": if you trust that index, add it with --extra-index-url")
            .orElse(
                "; if it was there before, it was deleted or quarantined; if it comes from another index, add that with --extra-index-url");
  }
}
