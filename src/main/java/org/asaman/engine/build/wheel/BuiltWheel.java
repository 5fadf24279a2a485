package org.asaman.engine.build.wheel;

import java.util.List;
import java.util.Optional;
import org.asaman.engine.execution.action.Action;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.build.frontend.BackendResponse;
import org.asaman.engine.build.frontend.BuildFrontend;
import org.asaman.engine.build.frontend.CrateProvider;
import org.asaman.engine.build.repair.RepairedWheel;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.CanonicalizationChange;

/// A checked wheel in the store, with all that it was made of. The source distribution of a project
/// has this form too.
///
/// @param raw the wheel as the backend wrote it
/// @param plain the wheel that other builds install: repaired only in a hermetic build
/// @param copied the machine code that its build only copied from the sdist
/// @param changes what canonical writing changed, as sentences by id
/// @param remarks what is odd about the wheel, but no reason to refuse it: sentences
/// @param action the action that gave it: with the toolchain, unless the wheel is pure
/// @param cached whether nothing had to be built
/// @param began when work on it began, by the system's clock of nanoseconds
public record BuiltWheel(
    SourcePackage source,
    String fileName,
    Digest digest,
    Digest raw,
    BackendResponse.Built plain,
    boolean pure,
    List<String> copied,
    List<CanonicalizationChange> changes,
    List<String> remarks,
    Action action,
    boolean cached,
    BuildFrontend.Attempt attempt,
    Optional<RepairedWheel> repaired,
    long began) {

  /// Name and version, as they are shown.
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

  /// Whether its build was remembered, by whomever, and not evaluated in this run.
  public boolean remembered() {
    return attempt.cached();
  }

  /// Whether Rust takes part in the build: something that calls its compiler is installed.
  public boolean usesRust() {
    return CrateProvider.callsCargo(attempt.wheels());
  }
}
