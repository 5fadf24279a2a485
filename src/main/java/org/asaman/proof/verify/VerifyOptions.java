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
/// @param program its name and version
/// @param request the input files, indexes, interpreters and sandbox
/// @param quick whether wheels are only compared with their source distributions, and not rebuilt
/// @param allPlatforms whether wheels for other systems and Pythons are compared too
/// @param machineCode whether to prove machine code with the publisher's compiler
/// @param namesResult whether `--require` or its setting is given, also with the default value
/// @param tries how many recipes are tried for one wheel
public record VerifyOptions(
    String program,
    BuildRequest request,
    GroupAndExtraSelection selection,
    PublishedDistributionFetcher.Kind kind,
    boolean quick,
    boolean allPlatforms,
    boolean machineCode,
    boolean namesResult,
    int tries,
    LocalRebuildPolicy rebuild,
    Optional<TrustedBuildersConfig> trust,
    VerificationPolicy policy) {
  public static final int TRIES = 24;

  /// Whether `verify wheels` also compiles the packages that `only-binary` names.
  boolean compilesPublishedWheels() {
    return machineCode || namesResult || policy.strictness() != VerificationStrictness.DEFAULT;
  }

  /// A server rebuilds everything itself: its users need not trust the builders that its checkout
  /// trusts.
  public static VerifyOptions ofServer(
      String program,
      BuildRequest request,
      GroupAndExtraSelection selection,
      boolean machineCode,
      VerificationPolicy policy) {
    return new VerifyOptions(
        program,
        request,
        selection,
        PublishedDistributionFetcher.Kind.BEST,
        false,
        false,
        machineCode,
        true,
        TRIES,
        LocalRebuildPolicy.ALWAYS,
        Optional.empty(),
        policy);
  }
}
