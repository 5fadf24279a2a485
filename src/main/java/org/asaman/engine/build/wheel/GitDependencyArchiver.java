package org.asaman.engine.build.wheel;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.asaman.engine.source.fetch.SdistRequest;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.source.fetch.SourcePackage.Kind;
import org.asaman.engine.source.fetch.SourcePackage.SdistFile;
import org.asaman.engine.source.fetch.SourceFetcher;
import org.asaman.engine.build.frontend.BuildVariant;
import org.asaman.engine.build.frontend.BuildFrontend;
import org.asaman.engine.build.frontend.BuildRequirementProvider;
import org.asaman.engine.source.git.CachedClone;
import org.asaman.engine.source.git.GitHostAllowlist;
import org.asaman.engine.source.git.CommitCheckout;
import org.asaman.engine.source.git.GitCache;
import org.asaman.engine.source.git.GitRemote;
import org.asaman.engine.toolchain.hermetic.NativeDependencyScanner;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.FileHasher;
import org.asaman.engine.plan.PackagePlan;
import org.asaman.engine.host.concurrent.ParallelTasks;
import org.asaman.engine.host.concurrent.ValueOrProblem;
import org.asaman.engine.service.request.BuildSettings;
import org.asaman.engine.source.sdist.CommitArchive;
import org.asaman.engine.host.cache.CachePolicy;
import org.asaman.engine.host.cache.JsonCache;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.engine.toolchain.TargetSystem;
import org.asaman.formats.config.Config;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.requirements.Version;

/// Turns the locked commit of a dependency into an archive, which then stands for its sdist in
/// locks, bundles and records.
public record GitDependencyArchiver(
    CacheStore store,
    SourceFetcher sources,
    Map<String, String> environment,
    Optional<String> offline,
    TargetSystem system,
    BuildToolSelector tools,
    BuildFrontend frontend) {
  /// How many tags a repository may have added to the history of a commit since it was locked.
  private static final int MAX_LATER_TAGS = 2;

  /// What the cache keeps of a commit.
  private record Packed(String version, Digest archive, Instant time) {}

  /// @param cachePolicy whether to ignore a cached version, which a new tag may have changed
  SourcePackage source(
      SdistRequest.Line wanted, RequirementTarget.Git target, PackagePlan plan, CachePolicy cachePolicy)
      throws InterruptedException {
    Optional<Version> version =
        target
            .version()
            .or(() ->
                wanted
                    .known()
                    .flatMap(file ->
                        Version.tryParse(
                            file.filename()
                                .replace(target.source().archiveSuffix(), "")
                                .replaceFirst(".*-", ""))));
    if (offline.isPresent()) {
      return source(wanted, target, Kind.COMMIT, bundled(wanted, target, version, offline.get()));
    }
    if (target.version().isEmpty()
        && version.isPresent()
        && plan.locked().filter(pins -> pins.pinFile().strict()).isPresent()) {
      requireVersion(version.get(), wanted, target, plan);
    }
    Digest key = key(target, version);
    Packed packed =
        JsonCache.find(store, key, Packed.class)
            .filter(cached ->
                store.has(cached.archive())
                    && (version.isPresent() || cachePolicy == CachePolicy.USE))
            .orElse(null);
    if (packed == null) {
      Version named = version.isPresent() ? version.get() : askVersion(wanted, target, plan, 0);
      packed = JsonCache.keep(store, key, pack(target, Optional.of(named), 0));
    }
    Digest archive = packed.archive();
    wanted
        .known()
        .ifPresent(file -> FileHasher.check(file.filename(), store.path(archive), file.hashes()));
    return source(wanted, target, Kind.COMMIT, packed);
  }

  private static Digest key(RequirementTarget.Git target, Optional<Version> version) {
    return Digest.ofLines(
        "commit 1", target.source().commit(), target.source().directory(), version.toString());
  }

  /// Throws unless the commit has the version that asaman's lock gives it, as that selects its
  /// settings and patches. A version from before the repository's newest tags passes if it selects
  /// the same.
  private void requireVersion(
      Version locked, SdistRequest.Line wanted, RequirementTarget.Git target, PackagePlan plan)
      throws InterruptedException {
    // Compare texts: 1.0 and 1.0.0 are equal versions, but give different wheels.
    String expected = locked.toString();
    if (JsonCache.find(store, key(target, Optional.empty()), Packed.class)
        .filter(cached -> cached.version().equals(expected))
        .isPresent()) {
      return;
    }
    Version actual = askVersion(wanted, target, plan, 0);
    if (actual.toString().equals(expected)) {
      return;
    }
    Config config = wanted.config();
    if (config
        .forPackage(target.project(), actual)
        .lockLines()
        .equals(config.forPackage(target.project(), locked).lockLines())) {
      for (int hiddenTags = 1; hiddenTags <= MAX_LATER_TAGS; hiddenTags++) {
        int count = hiddenTags;
        // A backend may fail without a tag, which only means that it gave no such version.
        if (ValueOrProblem.of(
                wanted.subject(), _ -> {}, () -> askVersion(wanted, target, plan, count).toString())
            .value()
            .equals(Optional.of(expected))) {
          return;
        }
      }
    }
    throw new AsamanException(
        new Problem.StaleLock(
            plan.locked().orElseThrow().pinFile(),
            "the commit of %s has version %s, not %s".formatted(target.project(), actual, locked),
            target.project().value()));
  }

  /// Only a bundle vouches for its archive. A lock alone could name any file of the cache.
  private Packed bundled(
      SdistRequest.Line wanted, RequirementTarget.Git target, Optional<Version> version, String where) {
    DistributionFile file = wanted.known().orElseThrow();
    Optional<Digest> archive = file.content().filter(store::has);
    if (archive.isEmpty() || version.isEmpty()) {
      throw AsamanException.notFound(target.toString(), where, "run asaman bundle again");
    }
    return new Packed(
        version.get().toString(), archive.get(), file.uploadTime().orElse(Instant.EPOCH));
  }

  /// A requirements file names no version. If `pyproject.toml` has none either, only a build tells
  /// it.
  private Version askVersion(
      SdistRequest.Line wanted, RequirementTarget.Git target, PackagePlan plan, int hiddenTags)
      throws InterruptedException {
    SourcePackage unnamed =
        source(wanted, target, Kind.UNVERSIONED_COMMIT, pack(target, Optional.empty(), hiddenTags));
    Optional<Version> stated =
        new NativeDependencyScanner(unnamed, store)
            .readPyproject()
            .at("project")
            .parsedIfAny("version", Version::parse);
    if (stated.isPresent()) {
      return stated.get();
    }
    SourcePackage source =
        system.withPins(
            unnamed.with(plan.installer().forPackage(target.project())),
            Optional.empty(),
            sources.index(),
            CachePolicy.USE,
            _ -> {});
    BuildRequirementProvider requirements = tools.unpinned(plan, source);
    // The caller's thread may be virtual, and a sandbox ends with the thread that started it.
    BuildFrontend.Attempt attempt =
        ParallelTasks.build(
                1, List.of(source), one -> frontend.build(one, requirements, BuildVariant.NONE))
            .getFirst();
    return frontend.logs().built(source, attempt.result()).release().version();
  }

  private Packed pack(RequirementTarget.Git target, Optional<Version> version, int hiddenTags) {
    try (CachedClone repository =
        new GitCache(store, environment, GitHostAllowlist.includingParentServer())
            .open(GitRemote.fromUser(target.source().address()))) {
      CommitArchive.Packed<Instant> packed =
          CommitArchive.ofCommit(
              store,
              BuildSettings.DEFAULT_EPOCH,
              CommitArchive.GitDirectory.INCLUDE,
              tree -> {
                CommitCheckout checkout =
                    CommitCheckout.of(repository, target.source().commit(), tree);
                if (version.isPresent()) {
                  checkout.write(List.of(version.get().toString(), "v" + version.get()));
                } else {
                  checkout.writeWithHistory(hiddenTags);
                }
                return checkout.time();
              });
      return new Packed(
          version.orElse(SourcePackage.FOLDER.version()).toString(),
          packed.archive(),
          packed.result());
    }
  }

  private SourcePackage source(
      SdistRequest.Line wanted, RequirementTarget.Git target, Kind kind, Packed packed) {
    Release release = new Release(target.project(), Version.parse(packed.version()));
    String name = release.name() + "-" + release.version() + target.source().archiveSuffix();
    return sources.get(
        kind,
        new SdistFile(name, packed.archive(), Optional.empty(), Optional.of(packed.time())),
        release,
        wanted.config().forDependency(release, Optional.of(wanted.line())));
  }
}
