package org.asaman.rebuild.service;

import java.util.Optional;
import java.util.function.Consumer;
import org.asaman.build.plan.buildrecord.ExpectedBuildInputs;
import org.asaman.check.input.WheelToVerify;
import org.asaman.check.result.TrustedBuilderResults;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.config.TrustedBuildersConfig;
import org.asaman.formats.digest.Digest;
import org.asaman.gate.VerificationStrictness;
import org.asaman.gate.facts.WheelMatchLevel;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.index.PackageIndexClient;

/// The signed results of the third-party builders that the user trusts.
public interface TrustedBuilders {
  /// Prepares to ask the builders of a project's settings. The command line supplies it.
  interface Connector {
    /// Creates the client for these builders.
    ///
    /// @param statementSink receives each valid statement, so that it can be published again
    TrustedBuilders connect(
        TrustedBuildersConfig config,
        Demands demands,
        PackageIndexClient index,
        Consumer<byte[]> statementSink,
        ProgressListener listener);
  }

  /// Which results count as a builder's confirmation.
  ///
  /// @param level the worst result that still counts
  /// @param acceptsEquivalentMachineCode false to count the result `equivalent` as `compiled`
  /// @param strictness decides whether minor differences between wheels are tolerated
  record Demands(
      WheelMatchLevel level,
      boolean acceptsEquivalentMachineCode,
      VerificationStrictness strictness) {
    public Demands(WheelMatchLevel level) {
      this(level, false, VerificationStrictness.MINOR_FINDINGS_FAIL);
    }
  }

  /// Fetches each builder's signed result of rebuilding a published wheel.
  TrustedBuilderResults collectForPublishedWheel(Optional<WheelToVerify.Published> wheel);

  /// Fetches each builder's signed result of building a wheel that asaman has built here too.
  ///
  /// @param expected the build inputs that the user's lock file and settings require
  TrustedBuilderResults collectForBuiltWheel(
      String sha256, String sdistSha256, ExpectedBuildInputs expected);

  default TrustedBuilderResults collectForBuiltWheel(
      BuildRecord record, ExpectedBuildInputs expected) {
    return collectForBuiltWheel(
        record.wheel().sha256(), record.inputs().sdist().sha256(), expected);
  }

  /// Downloads a builder's wheel that differs from the locally built wheel.
  ///
  /// @return the digest of the downloaded wheel in `store`, or empty if the builder reported no
  ///   differing wheel or the download fails
  Optional<Digest> downloadDifferingWheel(
      TrustedBuilderResults.BuilderResult builderResult, DiskCacheStore store);

  /// Warns about each reachable builder that had no attestation for any wheel, because its
  /// configured URL or key may be wrong.
  void warnOfBuildersWithoutAttestations();
}
