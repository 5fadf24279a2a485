package org.asaman.engine.build.project;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.asaman.engine.build.wheel.BuiltDistribution;
import org.asaman.engine.build.wheel.BuiltWheel;
import org.asaman.engine.buildenv.resolver.ResolutionCutoff;
import org.asaman.engine.buildenv.resolver.ResolvedBuildRequirements;
import org.asaman.engine.execution.action.ActionResult;
import org.asaman.engine.execution.action.MerkleTreeStore;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.build.frontend.BackendResponse;
import org.asaman.engine.build.frontend.BuildActionFactory;
import org.asaman.engine.build.frontend.BuildLogs;
import org.asaman.engine.build.frontend.BuildVariant;
import org.asaman.engine.build.frontend.BuildFrontend;
import org.asaman.engine.build.frontend.BuildRequirementProvider;
import org.asaman.engine.lock.file.BuildLockFile;
import org.asaman.engine.service.request.OutputLayout;
import org.asaman.engine.service.request.BuildSettings;
import org.asaman.engine.source.sdist.CanonicalSdist;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.engine.toolchain.TargetSystem;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Problem;

/// Has a build backend make a source distribution in the sandbox, and writes it canonically.
public record BackendSdistBuilder(
    CacheStore store, TargetSystem system, BuildSettings settings, BuildFrontend frontend, BuildLogs logs) {
  private static final String SDIST = "sdist";

  public BuiltWheel make(SourcePackage source, BuildRequirementProvider tools, BuildVariant variant)
      throws InterruptedException {
    long began = System.nanoTime();
    BuildFrontend.Attempt attempt = frontend.build(source, tools, variant.forSdist());
    BuiltDistribution sdist = read(source, attempt.result(), attempt.requirements());
    return new BuiltWheel(
        source,
        sdist.fileName(),
        sdist.digest(),
        sdist.raw(),
        new BackendResponse.Built(sdist.fileName(), sdist.digest()),
        /* pure= */ true,
        /* copied= */ List.of(),
        /* changes= */ List.of(),
        /* remarks= */ List.of(),
        attempt.withToolchain(),
        attempt.cached(),
        attempt,
        /* repaired= */ Optional.empty(),
        began);
  }

  /// The source distribution that an action left.
  public BuiltDistribution read(SourcePackage source, ActionResult result, ResolvedBuildRequirements tools) {
    String name =
        BackendResponse.json(result, "result.json", store)
            .map(answer -> answer.path(SDIST).asString(""))
            .filter(text -> text.matches("[^/]+\\.tar\\.gz"))
            .orElse("");
    Digest raw =
        result
            .output(BuildActionFactory.OUTPUT + "/" + name)
            .orElseThrow(() ->
                logs.failed(
                    source,
                    result,
                    result.exitCode() != 0
                            && BackendResponse.answer(result, store) instanceof BackendResponse.Failed(String why)
                        ? why
                        : "the build backend made no source distribution"))
            .digest();
    Path folder = store.temporaryFolder(SDIST);
    try {
      store.place(raw, folder.resolve(name));
      Path canonical =
          CanonicalSdist.write(
                  folder.resolve(name),
                  Files.createDirectory(folder.resolve("canonical")),
                  fileTime(tools),
                  pins(source))
              .file();
      return new BuiltDistribution(name, store.putFile(canonical), raw);
    } catch (AsamanException e) {
      throw e.problem() instanceof Problem.BadArchive(_, String member, String what)
          ? new AsamanException(new Problem.BadArchive(name, member, what), e)
          : e;
    } catch (IOException e) {
      throw AsamanException.badFile(folder, "cannot be written", e, "");
    } finally {
      store.discard(folder);
    }
  }

  /// A verifier needs the lock of a hermetic build, and few backends would include it.
  private Map<String, Path> pins(SourcePackage source) {
    return new MerkleTreeStore(store)
        .file(source.tree(), source.inProject(BuildLockFile.OF_PROJECT))
        .filter(_ -> system.locksLibraries())
        .map(lock -> Map.of(BuildLockFile.OF_PROJECT, store.path(lock)))
        .orElse(Map.of());
  }

  /// Gives it its name in a temporary folder.
  public Path place(BuiltWheel sdist, Path folder) {
    Path file = folder.resolve(sdist.fileName());
    ExceptionTranslator.write(file, "", () -> store.place(sdist.digest(), file));
    return file;
  }

  /// The files of a release carry the date that its commit chose for the build tools, so that a
  /// verifier can take the same tools.
  private long fileTime(ResolvedBuildRequirements tools) {

    if (settings.layout() != OutputLayout.RELEASE || settings.epoch() != BuildSettings.DEFAULT_EPOCH) {
      return settings.epoch();
    }
    return tools
        .cutoff()
        .filter(date ->
            date.reason() == ResolutionCutoff.Reason.COMMIT
                || date.reason() == ResolutionCutoff.Reason.INSTALLER
                || date.reason() == ResolutionCutoff.Reason.INTERPRETER_RELEASE)
        .map(date -> date.instant().getEpochSecond())
        .orElse(settings.epoch());
  }
}
