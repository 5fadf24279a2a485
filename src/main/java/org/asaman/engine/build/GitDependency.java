package org.asaman.engine.build;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.asaman.engine.fetch.SdistRequest;
import org.asaman.engine.fetch.SourcePackage;
import org.asaman.engine.fetch.SourcePackage.Kind;
import org.asaman.engine.fetch.SourcePackage.SdistFile;
import org.asaman.engine.git.Clone;
import org.asaman.engine.git.CodeHosts;
import org.asaman.engine.git.CommitCheckout;
import org.asaman.engine.git.GitCache;
import org.asaman.engine.git.Remote;
import org.asaman.engine.hermetic.SourceNeeds;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.Hashes;
import org.asaman.engine.installer.InstallerConfig;
import org.asaman.engine.source.CommitArchive;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Target;
import org.asaman.formats.requirements.Version;
import tools.jackson.databind.json.JsonMapper;

/// Turns the locked commit of a dependency into an archive, which then stands for its sdist in
/// locks, bundles and records.
record GitDependency(
    RunParts parts, SdistRequest.Line wanted, Target.Git target, InstallerConfig installer) {
  /// What the cache keeps of a commit.
  private record Packed(String version, Digest archive, Instant time) {}

  SourcePackage source() throws InterruptedException {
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
    if (parts.setup.offline().isPresent()) {
      return source(Kind.COMMIT, bundled(version, parts.setup.offline().get()));
    }
    Digest key =
        Digest.ofUtf8(
            String.join(
                "\n",
                "commit 1",
                target.source().commit(),
                target.source().directory(),
                version.toString()));
    Optional<Packed> cached =
        parts
            .store
            .cached(key)
            .map(bytes -> JsonMapper.shared().readValue(bytes, Packed.class))
            .filter(one -> parts.store.has(one.archive()));
    Packed packed =
        cached.isPresent()
            ? cached.get()
            : pack(Optional.of(version.isPresent() ? version.get() : askVersion()));
    if (cached.isEmpty()) {
      parts.store.cache(key, JsonMapper.shared().writeValueAsBytes(packed));
    }
    wanted
        .known()
        .ifPresent(file ->
            Hashes.check(file.filename(), parts.store.path(packed.archive()), file.hashes()));
    return source(Kind.COMMIT, packed);
  }

  /// Only a bundle vouches for its archive. A lock alone could name any file of the cache.
  private Packed bundled(Optional<Version> version, String where) {
    DistributionFile file = wanted.known().orElseThrow();
    Optional<Digest> archive = file.content().filter(parts.store::has);
    if (archive.isEmpty() || version.isEmpty()) {
      throw new AsamanException(
          new Problem.NotFound(target.toString(), where, "run asaman bundle again"));
    }
    return new Packed(
        version.get().toString(), archive.get(), file.uploadTime().orElse(Instant.EPOCH));
  }

  /// A requirements file names no version. If `pyproject.toml` has none either, only a build tells
  /// it.
  private Version askVersion() throws InterruptedException {
    SourcePackage unnamed = source(Kind.UNVERSIONED_COMMIT, pack(Optional.empty()));
    Optional<Version> stated =
        new SourceNeeds(unnamed, parts.store)
            .pyproject()
            .at("project")
            .parsedIfAny("version", Version::parse);
    if (stated.isPresent()) {
      return stated.get();
    }
    SourcePackage source =
        parts.withPins(unnamed.with(installer.of(target.project())), Optional.empty());
    // The caller's thread may be virtual, and a sandbox ends with the thread that started it.
    Attempts.Attempt attempt =
        Parallel.build(
                1,
                List.of(source),
                one ->
                    parts.attempts.build(
                        one,
                        parts.resolved(one, Optional.empty(), installer),
                        parts.offered,
                        BuildVariant.NONE))
            .getFirst();
    return parts.logs.built(source, attempt.result()).release().version();
  }

  private Packed pack(Optional<Version> version) {
    Remote remote = new Remote(target.source().address(), true);
    CodeHosts hosts = new CodeHosts(List.of(), true);
    Path work = parts.store.temporaryFolder("commit");
    try (Clone repository =
        new GitCache(parts.store, parts.setup.host().environment(), hosts).open(remote)) {
      Path tree = Files.createDirectory(work.resolve("tree"));
      CommitCheckout checkout = CommitCheckout.of(repository, target.source().commit(), tree);
      if (version.isPresent()) {
        checkout.write(List.of(version.get().toString(), "v" + version.get()));
      } else {
        checkout.writeWithHistory();
      }
      Path archive =
          new CommitArchive(Settings.DEFAULT_EPOCH, _ -> false).pack(tree, work, "commit.tar.gz");
      return new Packed(
          version.orElse(SourcePackage.FOLDER.version()).toString(),
          parts.store.putFile(archive),
          checkout.time());
    } catch (IOException e) {
      throw parts.store.failed(e);
    } finally {
      parts.store.discard(work);
    }
  }

  private SourcePackage source(Kind kind, Packed packed) {
    Release release = new Release(target.project(), Version.parse(packed.version()));
    String name = release.name() + "-" + release.version() + target.source().archiveSuffix();
    return parts.sources.get(
        kind,
        new SdistFile(name, packed.archive(), Optional.empty(), Optional.of(packed.time())),
        release,
        wanted.config().of(release.name(), release.version()).withLine(wanted.line()));
  }
}
