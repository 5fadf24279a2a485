package org.asaman.check.input;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.LockedPackageIndex;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.WheelName;
import org.asaman.gate.facts.DistributionFileId;
import org.asaman.gate.facts.VerificationMessageFormatter;
import org.asaman.gate.facts.VerificationResultCause;
import org.asaman.gate.facts.WheelMatchLevel;
import org.asaman.gate.facts.WheelToSdistComparisonResult;

/// A wheel or sdist that asaman cannot verify, because it is missing from the configured indexes,
/// has an invalid name, or is a wheel variant.
///
/// @param filename empty if the lock file lists only hashes
/// @param origin the index that the user would have to add to get the file, if known
public record UnavailableDistributionFile(
    String filename, List<Hash> hashes, Optional<LockedPackageIndex> origin) {
  static boolean isValidName(String filename) {
    return !filename.endsWith(".whl") || WheelName.tryParse(filename).isPresent();
  }

  /// Whether the name ends in a variant label (PEP 825), as in `demo-1.0-py3-none-any-v3.whl`.
  public boolean isVariant() {
    return !isValidName(filename)
        && WheelName.tryParse(filename.replaceFirst("-[0-9a-z_.]+\\.whl$", ".whl")).isPresent();
  }

  public WheelVerificationResult toUnknownResult(Release release) {
    // An installer could still install the file, so it must appear in the report.
    Hash hash = hashes.getFirst();
    DistributionFileId artifact =
        new DistributionFileId(
            release.name().toString(),
            release.version().toString(),
            filename,
            hashes.size() == 1 && hash.algorithm().equals("sha256") ? hash.hex() : "");
    List<String> remarks =
        Stream.concat(
                Stream.of(describe(release).withoutHints().oneLine()),
                hashes.stream().skip(1).map(otherHash -> "also missing: " + otherHash))
            .toList();
    return WheelVerificationResult.of(
        artifact,
        WheelToSdistComparisonResult.ofFailure(
            WheelMatchLevel.UNKNOWN,
            describe(release),
            List.of(
                isValidName(filename)
                    ? VerificationResultCause.NOT_IN_INDEX
                    : VerificationResultCause.UNREADABLE),
            remarks));
  }

  /// Returns a message that explains why the file cannot be verified and, for a missing file, how
  /// to add its index.
  public Message describe(Release release) {
    if (isVariant()) {
      return Message.of("cannot verify " + filename)
          .withCause("asaman does not read wheel variants, but an installer may choose this one")
          .withHints(
              Hint.of("pin only the hashes of the other files, or build the package from source"));
    }
    if (!isValidName(filename)) {
      return Message.of("cannot verify " + filename)
          .withCause("the wheel has an invalid name, but some installers accept it")
          .withHints(Hint.of("report it to the publisher, and use another version"));
    }
    if (WheelName.tryParse(filename)
        .filter(name -> !name.release().withoutLocal().equals(release.withoutLocal()))
        .isPresent()) {
      return Message.of(
              "the lock is inconsistent: its entry for "
                  + release.displayName()
                  + " lists "
                  + filename)
          .withHints(
              Hint.of(
                  "undo the edit of that entry, and update the package with your package manager"));
    }
    String fileDescription =
        filename.isEmpty()
            ? "a file with "
                + hashes.getFirst()
                + VerificationMessageFormatter.formatMoreFilesSuffix(hashes.size() - 1)
            : filename;
    String summary = "no configured index has " + fileDescription;
    return origin
        .map(index ->
            Message.of(summary + " as locked")
                .withCause("it comes from " + index)
                .withHints(Hint.of("if you trust that index, add it with `--extra-index-url`")))
        .orElse(
            Message.of(
                summary,
                Hint.of("check whether it was deleted or quarantined"),
                Hint.of("if it comes from another index, add that with `--extra-index-url`")));
  }
}
