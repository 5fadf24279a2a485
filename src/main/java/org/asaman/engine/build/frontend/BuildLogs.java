package org.asaman.engine.build.frontend;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.asaman.engine.toolchain.cross.PlatformBuildStrategy;
import org.asaman.engine.execution.action.ActionResult;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.toolchain.platform.DistroPackageNames;
import org.asaman.engine.host.process.OperatingSystem;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.SpecifierSet;

/// What builds said: kept where it can be read, and what of it explains a failure.
///
/// @param isolation whether build tools are installed for each build
/// @param locked the projects of the application
public record BuildLogs(
    CacheStore store,
    Supplier<DistroPackageNames> system,
    boolean isolation,
    Supplier<Map<ProjectName, SpecifierSet>> locked,
    PlatformBuildStrategy method) {

  /// What a build says, as text.
  public String text(ActionResult result) {
    return store.readText(result.log());
  }

  /// Why a build failed, as far as its log tells.
  public BuildFailureExplanation explain(SourcePackage source, ActionResult result) {
    return explain(source, text(result));
  }

  /// The same for any text about its build.
  public BuildFailureExplanation explain(SourcePackage source, String log) {
    return BuildFailureExplanation.of(
        log,
        new BuildFixAdvisor(
            source.release(),
            source.config(),
            source.environment(),
            source.buildSystem().requires(),
            !isolation
                ? BuildFixAdvisor.Tools.INTERPRETER
                : source.isFolder() ? BuildFixAdvisor.Tools.PROJECT : BuildFixAdvisor.Tools.PACKAGE,
            system.get(),
            locked.get()));
  }

  /// The wheel that a build gave, or its failure.
  public BackendResponse.Built built(SourcePackage source, ActionResult result) {
    return switch (BackendResponse.answer(result, store)) {
      case BackendResponse.Built built -> built;
      case BackendResponse.Failed(String what) -> throw failed(source, result, what);
      case BackendResponse.Requires _ -> throw new IllegalStateException("attempts ended too early");
    };
  }

  /// A failed build, with the lines of its log that say why.
  public AsamanException failed(SourcePackage source, ActionResult result, String what) {
    if (OperatingSystem.isWindows() && result.exitCode() == BackendResponse.NATIVE_CODE) {
      return nativeCode(source);
    }
    BuildFailureExplanation explanation = explain(source, result);
    return new AsamanException(
        new Problem.BuildFailed(
            source.subject(),
            method.describeFailure(what),
            explanation.lines(),
            keep(source, result).toString(),
            explanation.hint().text(),
            explanation.hint().advice()));
  }

  /// A build that ended well, and gave a wheel for another platform.
  public AsamanException wrongPlatform(SourcePackage source, String what) {
    return withoutLog(source, method.describeFailure(what), wayAround(source));
  }

  /// The advice for a package that gives no wheel that works.
  public String wayAround(SourcePackage source) {
    return source.isOwnProject() ? "correct its build" : method.onlyBinaryHint(source.name());
  }

  public static AsamanException nativeCode(SourcePackage source) {
    return withoutLog(
        source,
        "has machine code, and on Windows asaman builds only pure wheels",
        "build it on Linux, such as in the Windows Subsystem for Linux");
  }

  /// The error for a build that failed for a reason that no log shows.
  public static AsamanException withoutLog(SourcePackage source, String what, String hint) {
    return new AsamanException(
        new Problem.BuildFailed(source.subject(), what, List.of(), "", hint));
  }

  /// Where the whole log of a build can be read; builds with other logs have other files.
  public Path keep(SourcePackage source, ActionResult result) {
    return source.isFolder() ? keep("sdist-", result) : keep(source.release(), result);
  }

  public Path keep(Release release, ActionResult result) {
    return keep(release.name() + "-" + release.version() + "-", result);
  }

  private Path keep(String name, ActionResult result) {
    Path log =
        store.root().resolve("logs").resolve(name + result.log().hash().substring(0, 8) + ".log");
    try {
      if (!Files.exists(log)) {
        store.place(result.log(), log);
      }
    } catch (FileAlreadyExistsException _) {
      // Another run was faster.
    } catch (IOException e) {
      throw AsamanException.badFile(log, "cannot be written", e, "");
    }
    return log;
  }
}
