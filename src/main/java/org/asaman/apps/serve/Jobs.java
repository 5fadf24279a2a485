package org.asaman.apps.serve;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.asaman.engine.index.DistributionFile;
import org.asaman.formats.requirements.Version;
import org.asaman.proof.model.Dependency;
import org.asaman.proof.model.RepositoryOutcome;
import org.asaman.proof.model.VerificationResult;

/// The work that a server hands to the verifier and the build engine.
public interface Jobs {
  /// What installers on this system install for.
  Version python();

  /// The wheels that an installer on this system could take, or the source distribution.
  List<DistributionFile> choose(Dependency dependency);

  VerificationResult verify(Wheel wheel) throws InterruptedException;

  /// Builds the wheel of a source distribution.
  ///
  /// @param folder where the wheel goes
  Path build(Wheel source, Path folder) throws InterruptedException;

  /// Compares a source distribution with its repository, if the policy asks for that.
  default Optional<RepositoryOutcome> compare(Wheel source) throws InterruptedException {
    return Optional.empty();
  }
}
