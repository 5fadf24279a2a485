package org.asaman.server;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.check.result.policy.VerificationPolicy;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.wheel.WheelName;
import org.asaman.gate.facts.VerificationResultCause;
import org.asaman.host.concurrent.Lazy;

/// Runs the quick check on a wheel that an installer downloads before the server has verified it.
/// The result holds until the rebuild gives a better one.
final class FirstDownloadCheck {
  private static final int MAX_RESULTS = 100_000;

  private final BuildAndVerifyJobExecutor jobExecutor;
  private final VerificationPolicy policy;
  private final Semaphore permits = new Semaphore(Runtime.getRuntime().availableProcessors() * 2);
  private final Map<String, Lazy<Optional<String>>> differencesBySha256 = new ConcurrentHashMap<>();

  FirstDownloadCheck(BuildAndVerifyJobExecutor jobExecutor, VerificationPolicy policy) {
    this.jobExecutor = jobExecutor;
    this.policy = policy;
  }

  /// Returns how the wheel differs from its sdist, if it does. Concurrent downloads of one wheel
  /// wait for the same check.
  ///
  /// @throws AsamanException if the check failed to look, as when the index is down
  Optional<String> findDifference(WheelName wheel, String sha256) {
    if (differencesBySha256.size() > MAX_RESULTS) {
      differencesBySha256.clear();
    }
    return differencesBySha256
        .computeIfAbsent(sha256, _ -> Lazy.ofInterruptible(() -> check(wheel, sha256)))
        .get();
  }

  private Optional<String> check(WheelName wheel, String sha256) throws InterruptedException {
    WheelVerificationResult result;
    permits.acquire();
    try {
      result = jobExecutor.checkQuickly(wheel, sha256);
    } finally {
      permits.release();
    }
    if (result.hasCause(VerificationResultCause.NO_ANSWER)) {
      throw AsamanException.badFile(
          wheel.fileName(),
          "cannot check the wheel yet: " + result.summary(),
          Hint.of("try again in a few minutes"));
    }
    return Optional.of("differs: " + result.summary())
        .filter(_ -> policy.evaluate(result).differs());
  }
}
