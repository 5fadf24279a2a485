package org.asaman.proof.input;

import java.util.List;
import org.asaman.engine.index.DistributionFile;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.LockedFile;
import org.asaman.proof.model.Dependency;

/// Checks that each hash of a dependency belongs to a file of its release, under the name that the
/// lock gives it.
///
/// Otherwise an installer could take bytes that were not verified.
final class LockBinding {
  private LockBinding() {}

  static void require(Dependency dependency, List<DistributionFile> files) {
    List<LockedFile> listed =
        dependency.files().isEmpty()
            ? dependency.hashes().stream().map(hash -> new LockedFile("", hash)).toList()
            : dependency.files();
    for (LockedFile locked : listed) {
      String name = locked.name();
      if (files.stream()
          .filter(file -> name.isEmpty() || file.filename().equals(name))
          .noneMatch(file -> file.hashes().contains(locked.hash()))) {
        String what =
            "is listed with "
                + locked.hash()
                + ", which the index has for no "
                + (name.isEmpty() ? "file of it" : name)
                + "; do not install it";
        throw new AsamanException(new Problem.BadWheel(dependency.release().subject(), "", what));
      }
    }
  }
}
