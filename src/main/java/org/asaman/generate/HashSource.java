package org.asaman.generate;

import java.util.List;
import java.util.Optional;
import org.asaman.check.input.AvailableWheelInventory;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.applock.GroupAndExtraSelection;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementsFile;
import org.asaman.rebuild.service.TrustedBuilders;
import org.asaman.sync.verifiedfile.VerifiedFile;

/// Where `asaman-generate` gets the requirements and the hashes that it lists.
sealed interface HashSource permits FolderHashes, SyncedHashes {
  /// The application's lock or requirements file.
  DependencyFileReader.ParsedFile input();

  /// The groups and extras that the project builds, if its settings say so.
  Optional<GroupAndExtraSelection> savedSelection();

  /// The Pythons to select requirements for, unless `--python` names one.
  List<MarkerEnvironment> environments();

  AvailableWheelInventory wheels(MarkerEnvironment environment);

  /// The releases that an installer may find beside those of this selection.
  List<Release> releasesBeside(GroupAndExtraSelection selection);

  /// Throws if a wheel of this file has other inputs than the locks pin, or too few signatures.
  void checkProvenance(
      VerifiedFile content,
      RequirementsFile requirements,
      MarkerEnvironment environment,
      Optional<TrustedBuilders> builders);
}
