package org.asaman.check.update;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.check.input.ReleaseIndexFinder;
import org.asaman.check.result.DependencyToVerify;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.Release;
import org.asaman.host.packagemanager.ProjectCooldown;

/// What the project's own files say about earlier versions of a package. The package's uploader
/// cannot change any of this.
///
/// The data comes from the lock file and from check comments: lines such as `# checked:` in the
/// requirements file that `asaman sync` generates, each with the result of checking one release.
///
/// @param replaced the release that the update replaces; empty if the package is new to the project
/// @param pendingRepository the repository that an earlier sync saved for a new package, when it
///   could not finish the check because the code host was down
/// @param writesComment whether asaman will save this update's repository in a check comment. If
///   not, the next update can get the repository only from this release's metadata
/// @param trustsOldSdist whether the new sdist may differ from its commit in the same ways as the
///   old sdist did. False if the project used a wheel of the old release, because its sdist was
///   then never checked
/// @param reachedHosts the code hosts from which the project has a checked release. Present only if
///   this run may postpone the check while another host is down, as a sync may
/// @param newPin empty if the project already has the release, and only lacks the result of its
///   check
public record PackageHistory(
    Optional<Replaced> replaced,
    Optional<String> pendingRepository,
    boolean writesComment,
    boolean trustsOldSdist,
    Optional<Set<String>> reachedHosts,
    Optional<NewPin> newPin) {
  public PackageHistory(
      Optional<Replaced> replaced, Optional<String> pendingRepository, boolean writesComment) {
    this(
        replaced,
        pendingRepository,
        writesComment,
        /* trustsOldSdist= */ false,
        Optional.empty(),
        Optional.empty());
  }

  public PackageHistory withReachedHosts(Optional<Set<String>> hosts) {
    return new PackageHistory(
        replaced, pendingRepository, writesComment, trustsOldSdist, hosts, newPin);
  }

  public PackageHistory withNewPin(Optional<NewPin> pin) {
    return new PackageHistory(
        replaced, pendingRepository, writesComment, trustsOldSdist, reachedHosts, pin);
  }

  /// The pin with which a project takes a release for the first time.
  ///
  /// @param lock the file that has the pin
  /// @param cooldown how old the release must be, unless asaman can vouch for it
  public record NewPin(Path lock, Duration cooldown) {
    /// Reads the project's cooldown. A release from the project's private index has none.
    public static NewPin of(
        Path lock,
        DependencyToVerify pin,
        VerificationConfig settings,
        ReleaseIndexFinder indexes) {
      Duration cooldown = ProjectCooldown.read(lock, settings).periodOf(pin.release().name());
      return new NewPin(
          lock, cooldown.isZero() || indexes.isFromPrivateIndex(pin) ? Duration.ZERO : cooldown);
    }
  }

  /// The release that the project has used so far. Only files with a hash in `sdistHashes` or
  /// `wheelHashes` count as part of it. If the lock file has no hashes, both lists are empty, and
  /// all the release's files count.
  ///
  /// @param wheels the project's own copies of the release's wheels
  /// @param repository the repository URL in the release's [check comment][PackageHistory]
  public record Replaced(
      Release release,
      List<Hash> sdistHashes,
      List<Hash> wheelHashes,
      List<Path> wheels,
      Optional<String> repository,
      RepositoryEvidence evidence) {
    public List<Hash> allHashes() {
      return Stream.concat(sdistHashes.stream(), wheelHashes.stream()).distinct().toList();
    }

    boolean hasHashes() {
      return !sdistHashes.isEmpty() || !wheelHashes.isEmpty();
    }

    /// Describes a release of which the project has only the hashes in its lock file: no wheels and
    /// no [check comment][PackageHistory].
    public static Replaced ofLock(Release release, List<Hash> hashes) {
      return ofLock(release, hashes, hashes);
    }

    public static Replaced ofLock(Release release, List<Hash> sdistHashes, List<Hash> wheelHashes) {
      return new Replaced(
          release, sdistHashes, wheelHashes, List.of(), Optional.empty(), RepositoryEvidence.NONE);
    }
  }

  /// What a release's check comment, such as `# checked:` in the generated requirements file, says
  /// about its repository.
  public enum RepositoryEvidence {
    /// asaman compared the release with a commit in that repository.
    COMPARED,
    /// The check comment gives the release's repository, or shows that it had none, but asaman
    /// compared no commit with the release.
    IN_COMMENT,

    /// The check comment says that the release's repository did not exist.
    NOT_FOUND,

    /// `asaman sync --check-all` has stopped the release, so an update inherits nothing from it.
    STOPPED,
    /// The package had no repository until an update declared this one, so it may belong to a
    /// malicious uploader.
    UNCONFIRMED,
    /// The release has no check comment, or was unreadable.
    NONE
  }

  public static PackageHistory withoutComments(Optional<Replaced> replaced) {
    return new PackageHistory(replaced, Optional.empty(), /* writesComment= */ false);
  }
}
