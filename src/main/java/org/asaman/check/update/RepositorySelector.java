package org.asaman.check.update;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.check.compare.filetree.SdistOrWheelWithGitBlobIds;
import org.asaman.check.repository.DeclaredSourceRepository;
import org.asaman.check.repository.RepositoryClaims;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Version;
import org.asaman.gate.facts.GitRepositoryCheckResult.ProblemReason;
import org.asaman.gate.facts.GitRepositoryCheckResult.RepositoryProblem;
import org.asaman.gate.facts.GitRepositoryCheckResult.RepositoryUrlSource;
import org.asaman.host.git.GitRemote;
import org.asaman.host.git.OpenClones;
import org.asaman.host.git.RepositoryRelation;

/// Chooses the repository that an update is compared with: the one in the settings, or else the
/// previous release's, following redirects. The URL that the update declares is used only if it has
/// the same owner as the old one, if the user accepts the move, or if the package had no
/// repository.
final class RepositorySelector {
  private final PackageUpdate update;
  private final PreviousRelease previous;
  private final UpdateCheck.Resources resources;
  private final OpenClones clones;
  private final Map<List<GitRemote>, RepositoryRelation> relations = new HashMap<>();

  /// The error of a host that did not say whether a repository was renamed.
  private Optional<Problem> hostError = Optional.empty();

  /// @param candidates the repositories to compare the update with
  /// @param change the change of repository that the user must accept, or the failure of the host
  ///   that could have shown it to be a rename
  /// @param move a new repository of the same owner, which is used instead if
  ///   [RepositoryChanges#continuesProject] confirms the move
  record Selection(
      RepositoryClaims candidates,
      Basis basis,
      Optional<RepositoryProblem> change,
      Optional<Selection> move) {
    Selection(RepositoryClaims candidates, Basis basis) {
      this(candidates, basis, Optional.empty());
    }

    Selection(RepositoryClaims candidates, Basis basis, Optional<RepositoryProblem> change) {
      this(candidates, basis, change, Optional.empty());
    }
  }

  /// Who chose the repository.
  enum Basis {
    SETTINGS,
    PREVIOUS_RELEASE,
    /// The update declares a new repository, which has the same owner as the previous release's.
    SAME_OWNER,
    UPDATE
  }

  RepositorySelector(PackageUpdate update, PreviousRelease previous, ReleaseArchives archives) {
    this.update = update;
    this.previous = previous;
    this.resources = archives.resources();
    this.clones = archives.clones();
  }

  /// @param source opens the update's sdist
  Selection select(SdistOrWheelWithGitBlobIds wheel, Supplier<SdistOrWheelWithGitBlobIds> source) {
    Selection selection = selectByClaims(wheel, source);
    if (hostError.isEmpty() || selection.change().isEmpty()) {
      return selection;
    }
    // The change may be a mere rename. Report the host's failure instead, which also stops the
    // update, but accuses nobody and cannot be accepted.
    String detail =
        "cannot check for a rename: " + ProblemFormatter.oneLine(hostError.orElseThrow());
    return new Selection(
        selection.candidates(),
        selection.basis(),
        Optional.of(new RepositoryProblem(ProblemReason.UNREACHABLE, detail)));
  }

  private Selection selectByClaims(
      SdistOrWheelWithGitBlobIds wheel, Supplier<SdistOrWheelWithGitBlobIds> source) {
    ProjectName name = update.name().name();
    RepositoryClaims configured = resources.findConfigured(name);
    if (!configured.isEmpty()) {
      return new Selection(configured, Basis.SETTINGS);
    }
    RepositoryClaims declared =
        resources
            .claimReader()
            .readClaims(name, update.source(), () -> source.get().readMetadataBytes());
    Selection selection =
        previous.version().isEmpty()
            ? new Selection(declared, Basis.UPDATE)
            : selectAfterPrevious(declared, resources.claimReader().readClaims(name, wheel));
    // Stop the update if it no longer declares the repository that an earlier, unfinished check
    // saved for this new package. Comparing with the previous release is not enough: for a new
    // package, asaman picks that release from the index, where the uploader can replace it.
    return update
        .history()
        .pendingRepository()
        .flatMap(resources.claimReader().allowedHosts()::toRepositoryUrl)
        .map(GitRemote::fromPackage)
        .filter(pending -> follow(pending, selection.candidates()).isEmpty())
        .map(pending ->
            stop(
                declared,
                ProblemReason.OTHER_REPOSITORY,
                update.release().version()
                    + " does not name "
                    + pending
                    + ", which an earlier sync saved"))
        .orElse(selection);
  }

  private Selection selectAfterPrevious(
      RepositoryClaims declared, RepositoryClaims declaredByWheel) {
    Version version = previous.version().orElseThrow();
    if (!previous.knowsRepositories()) {
      String cause =
          previous.repositories().isEmpty()
              ? ", but the index no longer has its locked file"
              : ", but it is recent and was locked without hashes";
      return declared.isEmpty()
          ? stop(
              declared,
              ProblemReason.NO_REPOSITORY,
              "version " + version + " may have named one" + cause)
          : stop(
              declared,
              ProblemReason.NEW_REPOSITORY,
              version + " may have named another one" + cause);
    }
    RepositoryClaims expected = previous.repositories().orElseThrow();
    if (expected.repositories().isEmpty()) {
      return expected
          .disallowedUrl()
          .filter(_ -> !declared.repositories().isEmpty())
          .map(url -> stop(declared, ProblemReason.OTHER_REPOSITORY, version + " names " + url))
          .orElse(
              new Selection(
                  declared, Basis.UPDATE, findFirstRepository(declared, declaredByWheel)));
    }
    // Look for any URL that the previous release lacked, even one that this check does not use,
    // because the next update will trust all of this release's URLs.
    Optional<String> newUrl =
        Stream.concat(declared.remotes().stream(), declaredByWheel.remotes().stream())
            .filter(remote -> !wasNamedBefore(remote, expected))
            .map(GitRemote::toString)
            .findFirst()
            .or(() ->
                declared.disallowedUrl().filter(_ -> !declared.equals(previous.sourceClaims())));
    String detail = version + " names " + expected.remotes().getLast();
    if (newUrl.isEmpty()) {
      return keep(
          expected,
          declared,
          findDropped(expected, declared)
              .map(remote -> version + " names " + remote)
              .or(() ->
                  Optional.of(detail + ", but " + update.fileName() + " does not")
                      .filter(_ -> isDroppedByWheel(expected, declared, declaredByWheel))));
    }
    String fullDetail =
        detail + ", and version " + update.release().version() + " names " + newUrl.get();
    // If a host did not answer, the new URL may still turn out to be a rename, so stay with the old
    // repository.
    if (hostError.isPresent() || declared.isEmpty()) {
      return keep(expected, declared, Optional.of(fullDetail));
    }
    boolean isComparedUrl =
        declared.remotes().stream().map(GitRemote::toString).findFirst().equals(newUrl);
    return new Selection(
        declared,
        Basis.UPDATE,
        Optional.of(
            new RepositoryProblem(
                ProblemReason.OTHER_REPOSITORY, isComparedUrl ? detail : fullDetail)),
        findMove(expected, declared, declaredByWheel));
  }

  /// Selects the update's new repository, if it declares only one, and that belongs to the owner of
  /// the previous repository. An attacker who has only the index account cannot create a repository
  /// there.
  private Optional<Selection> findMove(
      RepositoryClaims expected, RepositoryClaims declared, RepositoryClaims declaredByWheel) {
    return declared.repositories().stream()
        .filter(claim -> !wasNamedBefore(claim.remote(), expected))
        .findFirst()
        .filter(claim ->
            expected.remotes().stream()
                .anyMatch(old -> relate(old, claim.remote()) == RepositoryRelation.SAME_OWNER))
        .map(claim -> RepositoryClaims.of(List.of(claim)))
        .filter(moved ->
            Stream.concat(declared.remotes().stream(), declaredByWheel.remotes().stream())
                .allMatch(remote -> moved.has(remote) || wasNamedBefore(remote, expected)))
        .filter(moved -> !isDroppedByWheel(moved, declared, declaredByWheel))
        .map(moved -> new Selection(moved, Basis.SAME_OWNER));
  }

  /// Returns a problem if the update declares the package's first repository, and asaman will write
  /// no comment in a generated requirements file to mark it as unconfirmed. The next update would
  /// trust that repository, so the user must decide on it now.
  private Optional<RepositoryProblem> findFirstRepository(
      RepositoryClaims declared, RepositoryClaims declaredByWheel) {
    return previous
        .version()
        .filter(_ -> update.history().replaced().isPresent() && !update.history().writesComment())
        .filter(
            _ -> !declared.repositories().isEmpty() || !declaredByWheel.repositories().isEmpty())
        .map(RepositoryProblem::ofUnconfirmedRepository);
  }

  /// Returns a repository of the previous release that the update no longer declares, so that the
  /// next update could not be compared with it. Returns empty if asaman will save the repository in
  /// a comment in the generated requirements file.
  private Optional<GitRemote> findDropped(RepositoryClaims expected, RepositoryClaims declared) {
    boolean wasAlreadyDropped =
        previous.evidence() == PackageHistory.RepositoryEvidence.NONE
            && previous.hasSource()
            && previous.sourceClaims().isEmpty();
    return update.history().writesComment() || wasAlreadyDropped
        ? Optional.empty()
        : expected.remotes().stream()
            .filter(remote -> follow(remote, declared).isEmpty())
            .findFirst();
  }

  /// Whether the update's sdist declares the expected repository, but its published wheel does not.
  /// The uploader could later delete the sdist, so that the next update has no repository and
  /// passes as `unchecked`.
  private boolean isDroppedByWheel(
      RepositoryClaims expected, RepositoryClaims declared, RepositoryClaims declaredByWheel) {
    ProjectName name = update.name().name();
    return update.origin() == PackageUpdate.WheelOrigin.PUBLISHED
        && !update.history().writesComment()
        && namesAny(declared, expected)
        && !namesAny(declaredByWheel, expected)
        && !reliesOnSdistAsBefore()
        // The wheel's attestation can name the repository too.
        && resources.fetcher().index().listFilesUnfiltered(name).stream()
            .filter(file -> file.filename().equals(update.fileName()))
            .noneMatch(file -> namesAny(resources.claimReader().readClaims(name, file), expected));
  }

  /// Whether the old release's wheel named no repository either, and the next update can still read
  /// the repository from this update's locked sdist.
  private boolean reliesOnSdistAsBefore() {
    return update.source().provenance().isEmpty()
        && (update.lockedHashes().isEmpty()
            || update.source().mayHaveAnyHash(update.lockedHashes()))
        && previous.openWheel().isPresent()
        && previous.wheelClaims().isEmpty();
  }

  private boolean namesAny(RepositoryClaims claims, RepositoryClaims expected) {
    return expected.remotes().stream().anyMatch(remote -> follow(remote, claims).isPresent());
  }

  private static Selection stop(RepositoryClaims declared, ProblemReason reason, String detail) {
    return new Selection(
        declared, Basis.UPDATE, Optional.of(new RepositoryProblem(reason, detail)));
  }

  /// Selects the previous release's repositories. If the update declares one of them too, uses the
  /// update's entry, which has the current URL after a rename, and the attested commit.
  private Selection keep(
      RepositoryClaims expected, RepositoryClaims declared, Optional<String> changeDetail) {
    return new Selection(
        RepositoryClaims.of(
            expected.remotes().stream()
                .map(remote ->
                    follow(remote, declared)
                        .orElse(
                            new DeclaredSourceRepository(
                                remote, RepositoryUrlSource.EARLIER_RELEASE)))
                .distinct()
                .toList()),
        Basis.PREVIOUS_RELEASE,
        changeDetail.map(detail -> new RepositoryProblem(ProblemReason.OTHER_REPOSITORY, detail)));
  }

  private boolean wasNamedBefore(GitRemote remote, RepositoryClaims expected) {
    return expected.has(remote)
        || previous.sourceClaims().has(remote)
        || expected.remotes().stream().anyMatch(old -> redirects(old, remote))
        || previous.wheelClaims().has(remote);
  }

  /// Returns the entry of `claims` that has the URL `old`, or the URL to which its host redirects.
  private Optional<DeclaredSourceRepository> follow(GitRemote old, RepositoryClaims claims) {
    return claims.repositories().stream()
        .filter(claim ->
            claims.has(old) ? claim.remote().isSameAs(old) : redirects(old, claim.remote()))
        .findFirst();
  }

  private boolean redirects(GitRemote old, GitRemote target) {
    return relate(old, target) == RepositoryRelation.SAME;
  }

  private RepositoryRelation relate(GitRemote old, GitRemote target) {
    return relations.computeIfAbsent(
        List.of(old, target),
        _ -> {
          try {
            return clones.open(old).relateTo(target);
          } catch (AsamanException e) {
            if (old.isNotFoundError(e)) {
              return RepositoryRelation.ofNames(old, target);
            }
            hostError = Optional.of(e.problem());
          }
          return RepositoryRelation.UNRELATED;
        });
  }
}
