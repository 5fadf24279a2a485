package org.asaman.engine.build.wheel;

import java.util.List;
import java.util.Optional;
import org.asaman.engine.build.frontend.BackendResponse;
import org.asaman.engine.build.frontend.BuildFrontend;
import org.asaman.engine.build.frontend.CrateProvider;
import org.asaman.engine.build.repair.RepairedWheel;
import org.asaman.engine.execution.action.Action;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.CanonicalizationChange;

/// A validated wheel in the cache, with the inputs of its build. This record also represents an
/// sdist built from a project folder.
///
/// @param rawDigest the wheel as the backend wrote it
/// @param toolWheel the wheel that other builds install as a build tool; repaired only in hermetic
///   builds
/// @param prebuiltBinaries the native files that the build copied unchanged from the sdist
/// @param changes the changes made by canonicalization
/// @param warnings messages about oddities that do not justify rejecting the wheel
/// @param action the build's cache key, which includes the system toolchain unless the wheel is
///   pure
/// @param cached true if both the build and any repair came from the cache
/// @param startNanos the value of `System.nanoTime()` when the build started
public record BuiltWheel(
    SourcePackage source,
    String fileName,
    Digest digest,
    Digest rawDigest,
    BackendResponse.Built toolWheel,
    boolean pure,
    List<String> prebuiltBinaries,
    List<CanonicalizationChange> changes,
    List<String> warnings,
    Action action,
    boolean cached,
    BuildFrontend.Attempt attempt,
    Optional<RepairedWheel> repaired,
    long startNanos) {

  /// Returns the package's name and version for display.
  public String subject() {
    return source.subject();
  }

  public Release release() {
    return source.release();
  }

  public String name() {
    return source.name().toString();
  }

  public String version() {
    return source.version().toString();
  }

  /// Returns true if the backend's result came from the local or remote cache, so this run did not
  /// execute the build.
  public boolean isBackendResultCached() {
    return attempt.cached();
  }

  /// Returns true if the build environment has a tool that invokes Cargo, such as maturin.
  public boolean usesRust() {
    return CrateProvider.hasRustBuildTool(attempt.toolWheels());
  }
}
