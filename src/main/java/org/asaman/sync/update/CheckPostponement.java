package org.asaman.sync.update;

import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.requirements.Release;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.git.GitRemote;
import org.asaman.sync.read.SyncProject;
import org.asaman.sync.verifiedfile.ListedRelease;

/// Finds out whether a project has ever reached a code host. If it has not, as on a closed network,
/// a sync may postpone the check of an update while that host is down.
final class CheckPostponement {
  private final Predicate<Release> wasStopped;
  private final Supplier<Set<String>> reachedHosts;

  CheckPostponement(ReleaseHistory history) {
    SyncProject project = history.project();
    StoppedUpdates earlierStops = new StoppedUpdates(project);
    this.wasStopped =
        release -> earlierStops.contains(release) || project.listed().isStopped(release);
    // Read the committed files too, so that deleting a verified file does not reset the answer.
    this.reachedHosts =
        new Lazy<>(() ->
            Stream.concat(
                    Stream.of(project.listed()),
                    history.revisions().get().stream().map(SyncRevision::listed))
                .flatMap(listed -> listed.checkComments().values().stream())
                .map(comment -> comment.previous().map(ListedRelease::comment).orElse(comment))
                .filter(comment -> comment.commit().isPresent())
                .flatMap(comment -> comment.repository().stream())
                .flatMap(url -> GitRemote.fromPackage(url).host().stream())
                .collect(Collectors.toSet()));
  }

  /// Returns the hosts in which a check comment names a commit. Returns empty if an earlier sync
  /// has stopped `release`, whose check must then not be postponed.
  Optional<Set<String>> findReachedHosts(Release release) {
    return wasStopped.test(release) ? Optional.empty() : Optional.of(reachedHosts.get());
  }
}
