package org.asaman.sync.build;

import java.util.Optional;
import org.asaman.build.source.fetch.SdistFetchRequest;
import org.asaman.build.source.fetch.SourceFetcher;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.formats.requirements.PrereleaseMode;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.requirements.Version;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.host.index.settings.PackageIndexOptions;
import org.asaman.sync.plan.PlannedWheel;

/// Downloads the sdist of a planned wheel into the cache, before its build has a Python. It runs no
/// code of the package.
public record SdistPrefetcher(DiskCacheStore store, PackageIndexClient index) {
  /// Returns false for a git dependency, whose version may be unknown until its backend has run.
  static boolean hasArchive(RequirementLine line) {
    return !(line.target() instanceof RequirementTarget.Git
        || line.target() instanceof RequirementTarget.Unbuildable);
  }

  /// Returns true if the build will find what [#fetch] has downloaded. The cache finds a download
  /// only by its hash, so the build would repeat one whose hash is not known in advance.
  boolean isReusedByBuild(PlannedWheel planned) {
    RequirementLine line = planned.line();
    if (planned.entry().isPresent()) {
      return true;
    }
    if (!(line.target() instanceof RequirementTarget.Named(Requirement requirement))) {
      return line.target() instanceof RequirementTarget.ArchivePath;
    }
    return !line.hashes().isEmpty()
        || index.listFiles(requirement.name()).stream()
            .filter(file ->
                !file.isWheel()
                    && file.version(requirement.name()).filter(line.target()::allows).isPresent())
            .allMatch(file ->
                file.sha256().isPresent() || PackageIndexOptions.localPath(file.url()).isPresent());
  }

  public SourceFetcher fetcher(PlannedWheel planned) {
    return new SourceFetcher(
        store,
        index,
        _ -> PrereleaseMode.IF_NEEDED,
        Version.parse(planned.target().python().version()));
  }

  public SourcePackage fetch(PlannedWheel planned) {
    SourcePackage source = fetcher(planned).fetch(request(planned));
    return source.with(planned.target().input().installer().forPackage(source.name()));
  }

  static SdistFetchRequest request(PlannedWheel planned) {
    return planned.entry().isPresent()
        ? planned.toBuild(/* strict= */ false).sdistRequest()
        : new SdistFetchRequest.FromRequirement(
            planned.line(), planned.target().input().installer().config(), Optional.empty());
  }
}
