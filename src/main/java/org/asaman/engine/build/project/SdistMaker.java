package org.asaman.engine.build.project;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.asaman.engine.build.wheel.BuiltFile;
import org.asaman.engine.build.wheel.BuiltWheel;
import org.asaman.engine.buildenv.resolver.AsOf;
import org.asaman.engine.buildenv.resolver.BuildRequirements;
import org.asaman.engine.execution.action.ActionResult;
import org.asaman.engine.execution.action.Folders;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.build.frontend.Backend;
import org.asaman.engine.build.frontend.BuildActions;
import org.asaman.engine.build.frontend.BuildLogs;
import org.asaman.engine.build.frontend.BuildVariant;
import org.asaman.engine.build.frontend.Frontend;
import org.asaman.engine.build.frontend.RequirementSource;
import org.asaman.engine.lock.file.LockFile;
import org.asaman.engine.service.request.OutputLayout;
import org.asaman.engine.service.request.Settings;
import org.asaman.engine.source.sdist.CanonicalSdist;
import org.asaman.engine.host.cache.Store;
import org.asaman.engine.toolchain.TargetSystem;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Attempt;
import org.asaman.formats.problem.Problem;

/// Has a build backend make a source distribution in the sandbox, and writes it canonically.
public record SdistMaker(
    Store store, TargetSystem system, Settings settings, Frontend frontend, BuildLogs logs) {
  private static final String SDIST = "sdist";

  public BuiltWheel make(SourcePackage source, RequirementSource tools, BuildVariant variant)
      throws InterruptedException {
    long began = System.nanoTime();
    Frontend.Attempt attempt = frontend.build(source, tools, variant.forSdist());
    BuiltFile sdist = read(source, attempt.result(), attempt.requirements());
    return new BuiltWheel(
        source,
        sdist.fileName(),
        sdist.digest(),
        sdist.raw(),
        new Backend.Built(sdist.fileName(), sdist.digest()),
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
  public BuiltFile read(SourcePackage source, ActionResult result, BuildRequirements tools) {
    String name =
        Backend.json(result, "result.json", store)
            .map(answer -> answer.path(SDIST).asString(""))
            .filter(text -> text.matches("[^/]+\\.tar\\.gz"))
            .orElse("");
    Digest raw =
        result
            .output(BuildActions.OUTPUT + "/" + name)
            .orElseThrow(() ->
                logs.failed(
                    source,
                    result,
                    result.exitCode() != 0
                            && Backend.answer(result, store) instanceof Backend.Failed(String why)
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
      return new BuiltFile(name, store.putFile(canonical), raw);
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
    return new Folders(store)
        .file(source.tree(), source.inProject(LockFile.OF_PROJECT))
        .filter(_ -> system.locksLibraries())
        .map(lock -> Map.of(LockFile.OF_PROJECT, store.path(lock)))
        .orElse(Map.of());
  }

  /// Gives it its name in a temporary folder.
  public Path place(BuiltWheel sdist, Path folder) {
    Path file = folder.resolve(sdist.fileName());
    Attempt.write(file, "", () -> store.place(sdist.digest(), file));
    return file;
  }

  /// The files of a release carry the date that its commit chose for the build tools, so that a
  /// verifier can take the same tools.
  private long fileTime(BuildRequirements tools) {

    if (settings.layout() != OutputLayout.RELEASE || settings.epoch() != Settings.DEFAULT_EPOCH) {
      return settings.epoch();
    }
    return tools
        .asOf()
        .filter(date ->
            date.reason() == AsOf.Reason.COMMIT
                || date.reason() == AsOf.Reason.INSTALLER
                || date.reason() == AsOf.Reason.INTERPRETER_RELEASE)
        .map(date -> date.instant().getEpochSecond())
        .orElse(settings.epoch());
  }
}
