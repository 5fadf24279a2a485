package org.asaman.build.steps.project;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.asaman.build.buildenv.BuildVariant;
import org.asaman.build.buildenv.resolver.ExcludeNewerCutoff;
import org.asaman.build.buildenv.resolver.ResolvedBuildRequirements;
import org.asaman.build.execution.action.BuildActionResult;
import org.asaman.build.execution.action.MerkleTreeStore;
import org.asaman.build.request.BuildSettings;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.steps.frontend.BuildBackendResponse;
import org.asaman.build.steps.frontend.BuildFrontend;
import org.asaman.build.steps.frontend.BuildHints;
import org.asaman.build.steps.frontend.BuildRequirementProvider;
import org.asaman.build.steps.wheel.BuiltWheel;
import org.asaman.build.toolchain.TargetSystem;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.project.BuildLockPaths;
import org.asaman.formats.wheel.WheelTimes;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.cache.ScratchFolder;
import org.asaman.host.sdist.CanonicalSdist;

/// Builds an sdist by calling the build backend in the sandbox, and rewrites the archive in
/// canonical, reproducible form.
public record ReproducibleSdistBuilder(
    DiskCacheStore store, TargetSystem system, BuildSettings settings, BuildFrontend frontend) {
  private static final String SDIST = "sdist";

  /// A built sdist in the cache.
  ///
  /// @param digest identifies the file after asaman's post-processing
  /// @param rawDigest identifies the file exactly as the build backend wrote it
  public record Sdist(String fileName, Digest digest, Digest rawDigest) {}

  public BuiltWheel build(
      SourcePackage source, BuildRequirementProvider provider, BuildVariant variant)
      throws InterruptedException {
    long startNanos = System.nanoTime();
    BuildFrontend.Attempt attempt = frontend.build(source, provider, variant.forSdist());
    Sdist sdist = readSdist(source, attempt.result(), attempt.requirements());
    return new BuiltWheel(
        source,
        sdist.fileName(),
        sdist.digest(),
        sdist.rawDigest(),
        new BuildBackendResponse.Built(sdist.fileName(), sdist.digest()),
        /* pure= */ true,
        /* prebuiltBinaries= */ List.of(),
        /* changes= */ List.of(),
        /* warnings= */ List.of(),
        attempt.toolchainAction(),
        attempt.cached(),
        attempt,
        /* repaired= */ Optional.empty(),
        startNanos);
  }

  /// Takes the sdist that a build produced, rewrites it in reproducible form and caches it. Throws
  /// if the build produced no sdist.
  public Sdist readSdist(
      SourcePackage source, BuildActionResult result, ResolvedBuildRequirements requirements) {
    String fileName =
        BuildBackendResponse.readJson(result, "result.json", store)
            .map(json -> json.path(SDIST).asString(""))
            .filter(text -> text.matches("[^/]+\\.tar\\.gz"))
            .orElse("");
    Digest rawDigest =
        BuildBackendResponse.findOutput(result, fileName)
            .orElseThrow(() -> frontend.logs().buildError(source, result, describeFailure(result)));
    ScratchFolder folder = store.createScratchFolder(SDIST);
    try (folder) {
      store.materialize(rawDigest, folder.resolve(fileName));
      Path canonicalFile =
          CanonicalSdist.write(
                  folder.resolve(fileName),
                  Files.createDirectory(folder.resolve("canonical")),
                  archiveTimestamp(requirements),
                  extraFiles(source))
              .file();
      return new Sdist(fileName, store.putFile(canonicalFile), rawDigest);
    } catch (AsamanException e) {
      throw e.problem() instanceof Problem.BadArchive(_, String member, String message, _)
          ? new AsamanException(new Problem.BadArchive(fileName, member, message), e)
          : e;
    } catch (IOException e) {
      throw AsamanException.badFile(
          folder.path(),
          "failed to write the source distribution to asaman's cache",
          e,
          BuildHints.CHECK_CACHE);
    }
  }

  private Message describeFailure(BuildActionResult result) {
    if (result.exitCode() != 0
        && BuildBackendResponse.fromResult(result, store)
            instanceof BuildBackendResponse.Failed(Message reason)) {
      return reason;
    }
    return Message.of(
        "the build backend produced no .tar.gz source distribution",
        Hint.of("configure the backend to create a .tar.gz file"));
  }

  /// Returns the files to add to the sdist. A `--hermetic` build adds the build lock, and other
  /// builds add nothing. The lock file is needed to reproduce the build, but most build backends
  /// leave it out.
  private Map<String, Path> extraFiles(SourcePackage source) {
    return new MerkleTreeStore(store)
        .findFile(source.tree(), source.resolveProjectPath(BuildLockPaths.PROJECT_LOCK_NAME))
        .filter(_ -> system.locksLibraries())
        .map(lock -> Map.of(BuildLockPaths.PROJECT_LOCK_NAME, store.verifiedPath(lock)))
        .orElse(Map.of());
  }

  /// Writes an sdist from the cache into `folder`, and returns the new file's path.
  public Path materialize(BuiltWheel sdist, Path folder) {
    Path file = folder.resolve(sdist.fileName());
    ExceptionTranslator.write(file, () -> store.materialize(sdist.digest(), file));
    return file;
  }

  /// Returns the modification time for the files in the sdist, in epoch seconds.
  ///
  /// In an sdist built for publishing, this is normally the `--exclude-newer` date that was used to
  /// resolve the build tools. `asaman verify` can then read the date from the file times, and
  /// rebuild with the same tool versions.
  private long archiveTimestamp(ResolvedBuildRequirements requirements) {

    if (!settings.layout().isRelease() || settings.epoch() != WheelTimes.DEFAULT_EPOCH) {
      return settings.epoch();
    }
    return requirements
        .cutoff()
        .filter(cutoff ->
            cutoff.reason() == ExcludeNewerCutoff.Reason.COMMIT
                || cutoff.reason() == ExcludeNewerCutoff.Reason.INSTALLER
                || cutoff.reason() == ExcludeNewerCutoff.Reason.INTERPRETER_RELEASE)
        .map(cutoff -> cutoff.instant().getEpochSecond())
        .orElse(settings.epoch());
  }
}
