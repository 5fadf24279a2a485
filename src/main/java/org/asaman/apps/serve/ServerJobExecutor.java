package org.asaman.apps.serve;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.asaman.engine.index.DistributionFile;
import org.asaman.formats.requirements.Version;
import org.asaman.proof.model.DependencyToVerify;
import org.asaman.proof.model.GitRepositoryCheckResult;
import org.asaman.proof.model.WheelVerificationResult;

/// The work that a server hands to the verifier and the build engine.
public interface ServerJobExecutor {
  /// What installers on this system install for.
  Version pythonVersion();

  /// The wheels that an installer on this system could take, or the source distribution.
  List<DistributionFile> selectInstallableFiles(DependencyToVerify dependency);

  WheelVerificationResult verify(WheelVerificationRow wheel) throws InterruptedException;

  /// Builds the wheel of a source distribution.
  ///
  /// @param outputDirectory where the wheel goes
  Path build(WheelVerificationRow sdist, Path outputDirectory) throws InterruptedException;

  /// Compares a source distribution with its repository, if the policy asks for that.
  default Optional<GitRepositoryCheckResult> compareWithRepository(WheelVerificationRow sdist)
      throws InterruptedException {
    return Optional.empty();
  }
}
