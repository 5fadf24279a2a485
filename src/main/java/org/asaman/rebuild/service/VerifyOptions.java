package org.asaman.rebuild.service;

import java.util.Optional;
import org.asaman.build.request.BuildRequest;
import org.asaman.check.compare.diff.MachineCodeProver;
import org.asaman.check.input.PublishedDistributionFetcher;
import org.asaman.check.result.policy.VerificationPolicy;
import org.asaman.formats.applock.GroupAndExtraSelection;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.config.TrustedBuildersConfig;
import org.asaman.gate.VerificationStrictness;

/// The options for a [WheelVerificationService].
///
/// @param asamanVersion the program name and version, such as `asaman 1.0.0`
/// @param buildRequest the lock files, indexes, interpreters and sandbox to use
/// @param isQuickCheck true to compare wheels with their sdists without rebuilding
/// @param checksAllPlatforms true to also check wheels for other platforms and Python versions
/// @param machineCodeProver if present, verifies native binaries by rebuilding with the publisher's
///   compiler
/// @param hasExplicitRequireOption true if the user specified how closely a rebuild must match,
///   with `--require` or in the settings, even if the value is the default
/// @param maxBuildAttempts the maximum number of build configurations to try per wheel
public record VerifyOptions(
    String asamanVersion,
    BuildRequest buildRequest,
    GroupAndExtraSelection groupsAndExtras,
    PublishedDistributionFetcher.WheelFilter wheelKind,
    boolean isQuickCheck,
    boolean checksAllPlatforms,
    Optional<MachineCodeProver> machineCodeProver,
    boolean hasExplicitRequireOption,
    int maxBuildAttempts,
    WhenToRebuildWheelLocally rebuildPolicy,
    Optional<Trust> trustedBuilders,
    VerificationPolicy policy) {
  public static final int DEFAULT_MAX_BUILD_ATTEMPTS = 24;

  /// The builders that the user trusts, and the means to ask them.
  public record Trust(TrustedBuildersConfig config, TrustedBuilders.Connector connector) {}

  /// Returns true if an option such as `--strict` requires rebuilding all native packages. By
  /// default, the binaries of `only-binary` packages are trusted without a rebuild.
  boolean mustRebuildAllNativePackages() {
    return checksMachineCode()
        || hasExplicitRequireOption
        || policy.strictness() != VerificationStrictness.DEFAULT;
  }

  boolean checksMachineCode() {
    return machineCodeProver.isPresent();
  }

  public boolean mayBuild() {
    return !isQuickCheck && rebuildPolicy != WhenToRebuildWheelLocally.NEVER;
  }

  boolean isOffline() {
    return buildRequest.bundle().isPresent();
  }

  /// Returns true if releases are compared with their repositories, which no bundle holds.
  boolean checksRepository() {
    return policy.requiresRepository() && !isOffline();
  }

  /// Creates the options that `asaman verify wheels` would use in this project if no flags were
  /// passed.
  ///
  /// @param policy decides which results pass
  public static VerifyOptions forProject(
      String asamanVersion,
      BuildRequest buildRequest,
      ProjectConfig config,
      TrustedBuilders.Connector builderConnector,
      VerificationPolicy policy) {
    return new VerifyOptions(
        asamanVersion,
        buildRequest,
        buildRequest.packages().selection(),
        PublishedDistributionFetcher.WheelFilter.BEST,
        false,
        false,
        Optional.empty(),
        config.verify().require().isPresent(),
        DEFAULT_MAX_BUILD_ATTEMPTS,
        WhenToRebuildWheelLocally.MISSING,
        config.trust().map(trust -> new Trust(trust, builderConnector)),
        policy);
  }

  /// Creates the options for `asaman serve`. The server always rebuilds wheels itself, so that its
  /// users do not have to trust any third-party builder.
  public static VerifyOptions forServer(
      String asamanVersion,
      BuildRequest buildRequest,
      GroupAndExtraSelection groupsAndExtras,
      Optional<MachineCodeProver> machineCodeProver,
      VerificationPolicy policy) {
    return new VerifyOptions(
        asamanVersion,
        buildRequest,
        groupsAndExtras,
        PublishedDistributionFetcher.WheelFilter.BEST,
        false,
        false,
        machineCodeProver,
        true,
        DEFAULT_MAX_BUILD_ATTEMPTS,
        WhenToRebuildWheelLocally.ALWAYS,
        Optional.empty(),
        policy);
  }
}
