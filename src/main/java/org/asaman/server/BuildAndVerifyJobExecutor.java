package org.asaman.server;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.asaman.check.result.DependencyToVerify;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.wheel.WheelName;
import org.asaman.gate.facts.GitRepositoryCheckResult;
import org.asaman.host.index.DistributionFile;

/// Verifies and builds wheels on behalf of the package index server.
public interface BuildAndVerifyJobExecutor {
  /// Returns the Python version for which the server selects wheels.
  Version pythonVersion();

  /// Returns the dependency's wheels that are installable on this platform, or its sdist if there
  /// are none.
  List<DistributionFile> selectInstallableFiles(DependencyToVerify dependency);

  WheelVerificationResult verify(StoredWheelVerification wheel) throws InterruptedException;

  /// Compares a wheel with its sdist, without a build.
  WheelVerificationResult checkQuickly(WheelName wheel, String sha256) throws InterruptedException;

  /// Builds a wheel from an sdist into `outputDirectory`, and returns the wheel's path.
  Path build(StoredWheelVerification sdist, Path outputDirectory) throws InterruptedException;

  /// Compares an sdist with its Git repository. Returns empty if the server is not configured to
  /// check repositories.
  default Optional<GitRepositoryCheckResult> compareWithRepository(StoredWheelVerification sdist)
      throws InterruptedException {
    return Optional.empty();
  }
}
