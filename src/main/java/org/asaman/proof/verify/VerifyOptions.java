package org.asaman.proof.verify;

import java.util.Optional;
import org.asaman.engine.service.request.BuildRequest;
import org.asaman.formats.applock.GroupAndExtraSelection;
import org.asaman.formats.config.TrustedBuildersConfig;
import org.asaman.proof.input.PublishedDistributionFetcher;
import org.asaman.proof.model.VerificationStrictness;
import org.asaman.proof.policy.VerificationPolicy;

/// How a [WheelVerificationService] works.
///
/// @param asamanVersion its name and version
/// @param buildRequest the input files, indexes, interpreters and sandbox
/// @param isQuickCheck whether wheels are only compared with their source distributions, and not
///   rebuilt
/// @param checksAllPlatforms whether wheels for other systems and Pythons are compared too
/// @param checksMachineCode whether to prove machine code with the publisher's compiler
/// @param hasExplicitRequireOption whether `--require` or its setting is given, also with the
///   default value
/// @param maxBuildAttempts how many recipes are tried for one wheel
public record VerifyOptions(
    String asamanVersion,
    BuildRequest buildRequest,
    GroupAndExtraSelection groupsAndExtras,
    PublishedDistributionFetcher.WheelFilter wheelKind,
    boolean isQuickCheck,
    boolean checksAllPlatforms,
    boolean checksMachineCode,
    boolean hasExplicitRequireOption,
    int maxBuildAttempts,
    LocalRebuildPolicy rebuildPolicy,
    Optional<TrustedBuildersConfig> trustedBuilders,
    VerificationPolicy policy) {
  public static final int DEFAULT_MAX_BUILD_ATTEMPTS = 24;

  /// Whether `verify wheels` also compiles the packages that `only-binary` names.
  boolean compilesOnlyBinaryPackages() {
    return checksMachineCode
        || hasExplicitRequireOption
        || policy.strictness() != VerificationStrictness.DEFAULT;
  }

  /// A server rebuilds everything itself: its users need not trust the builders that its checkout
  /// trusts.
  public static VerifyOptions forServer(
      String asamanVersion,
      BuildRequest buildRequest,
      GroupAndExtraSelection groupsAndExtras,
      boolean checksMachineCode,
      VerificationPolicy policy) {
    return new VerifyOptions(
        asamanVersion,
        buildRequest,
        groupsAndExtras,
        PublishedDistributionFetcher.WheelFilter.BEST,
        false,
        false,
        checksMachineCode,
        true,
        DEFAULT_MAX_BUILD_ATTEMPTS,
        LocalRebuildPolicy.ALWAYS,
        Optional.empty(),
        policy);
  }
}
