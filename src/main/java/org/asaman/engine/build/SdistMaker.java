package org.asaman.engine.build;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.asaman.engine.environment.AsOf;
import org.asaman.engine.environment.BuildRequirements;
import org.asaman.engine.environment.ToolWheels;
import org.asaman.engine.exec.ActionResult;
import org.asaman.engine.exec.Folders;
import org.asaman.engine.fetch.SourcePackage;
import org.asaman.engine.lockfile.LockFile;
import org.asaman.engine.source.CanonicalSdist;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;

/// Has a build backend make a source distribution in the sandbox, and writes it canonically.
record SdistMaker(RunParts parts) {
  private static final String SDIST = "sdist";

  static BuildVariant variant(BuildVariant other) {
    return other.telling(SDIST, true);
  }

  BuiltWheel make(
      SourcePackage source, RequirementSource tools, ToolWheels wheels, BuildVariant variant)
      throws InterruptedException {
    long began = System.nanoTime();
    Attempts.Attempt attempt = parts.attempts.build(source, tools, wheels, variant(variant));
    Rebuilds.Rebuilt.Wheel sdist = read(source, attempt.result(), attempt.requirements());
    return new BuiltWheel(
        source,
        sdist.fileName(),
        sdist.digest(),
        sdist.raw(),
        new Backend.Built(sdist.fileName(), sdist.digest()),
        true,
        List.of(),
        List.of(),
        attempt.withToolchain(),
        attempt.cached(),
        attempt,
        Optional.empty(),
        began);
  }

  /// The source distribution that an action left.
  Rebuilds.Rebuilt.Wheel read(SourcePackage source, ActionResult result, BuildRequirements tools) {
    String name =
        Backend.json(result, "result.json", parts.store)
            .map(answer -> answer.path(SDIST).asString(""))
            .filter(text -> text.matches("[^/]+\\.tar\\.gz"))
            .orElse("");
    Digest raw =
        result
            .output(BuildActions.OUTPUT + "/" + name)
            .orElseThrow(() ->
                parts.logs.failed(
                    source,
                    result,
                    result.exitCode() != 0
                            && Backend.answer(result, parts.store)
                                instanceof Backend.Failed(String why)
                        ? why
                        : "the build backend made no source distribution"))
            .digest();
    Path folder = parts.store.temporaryFolder(SDIST);
    try {
      parts.store.place(raw, folder.resolve(name), false);
      Path canonical =
          CanonicalSdist.write(
                  folder.resolve(name),
                  Files.createDirectory(folder.resolve("canonical")),
                  fileTime(tools),
                  pins(source))
              .file();
      return new Rebuilds.Rebuilt.Wheel(name, parts.store.putFile(canonical), raw);
    } catch (AsamanException e) {
      throw e.problem() instanceof Problem.BadArchive(_, String member, String what)
          ? new AsamanException(new Problem.BadArchive(name, member, what), e)
          : e;
    } catch (IOException e) {
      throw AsamanException.badFile(folder, "cannot be written", e, "");
    } finally {
      parts.store.discard(folder);
    }
  }

  /// A verifier needs the lock of a hermetic build, and few backends would include it.
  private Map<String, Path> pins(SourcePackage source) {
    String directory = source.config().directory();
    return new Folders(parts.store)
        .file(source.tree(), (directory.isEmpty() ? "" : directory + "/") + LockFile.OF_PROJECT)
        .filter(_ -> parts.toolchain.isHermetic())
        .map(lock -> Map.of(LockFile.OF_PROJECT, parts.store.path(lock)))
        .orElse(Map.of());
  }

  /// Gives it its name in a temporary folder.
  Path place(BuiltWheel sdist, Path folder) {
    Path file = folder.resolve(sdist.fileName());
    try {
      parts.store.place(sdist.digest(), file, false);
      return file;
    } catch (IOException e) {
      throw AsamanException.badFile(file, "cannot be written", e, "");
    }
  }

  /// The files of a release carry the date that its commit chose for the build tools, so that a
  /// verifier can take the same tools.
  private long fileTime(BuildRequirements tools) {
    Settings settings = parts.settings;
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
