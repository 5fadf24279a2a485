package org.asaman.sync.verifiedfile;

import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.asaman.check.input.AvailableWheelInventory;
import org.asaman.formats.applock.GroupAndExtraSelection;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.PipOption;
import org.asaman.formats.requirements.PipOptionLine;
import org.asaman.formats.requirements.PortablePath;
import org.asaman.formats.requirements.PrereleaseMode;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.requirements.RequirementsFile;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.index.FileHasher;

/// Generates a verified file, which pins each requirement to the hashes of its built wheels.
///
/// The result is flat: `-r` files are inlined, and constraints, URLs and archives become
/// `NAME==VERSION`. An unpinned requirement gets the version that pip would pick from the folder.
/// Global options, extras and markers are kept. Build options (`--config-settings`,
/// `--global-option`) are dropped, because the wheels are already built.
///
/// A missing wheel is an error, unless the requirement's marker is false for the interpreter. In
/// that case, the requirement is omitted with a note.
///
/// @param skipped the packages to omit
/// @param markers supplies the interpreter's marker variables, only if a marker must be evaluated
public record VerifiedFileGenerator(
    AvailableWheelInventory wheels,
    Set<ProjectName> skipped,
    Supplier<Map<String, String>> markers,
    ProgressListener listener) {

  /// Returns the content of the verified file that will be written to `target`.
  ///
  /// @throws AsamanException listing every wheel that is missing or rejected
  public VerifiedFile generate(RequirementsFile file, Path target) {
    wheels.warnings().forEach(listener::warn);
    List<Problem> problems = new ArrayList<>();
    NavigableSet<VerifiedFile.Line> lines = new TreeSet<>(VerifiedFile.ORDER);
    for (RequirementLine line : file.lines()) {
      try {
        toVerifiedLine(line, file).ifPresent(lines::add);
      } catch (AsamanException e) {
        problems.add(e.problem());
      } catch (IllegalArgumentException e) {
        problems.add(line.origin().problem(String.valueOf(e.getMessage())));
      }
    }
    Path folder = target.toAbsolutePath().normalize().resolveSibling("");
    List<String> options = new ArrayList<>();
    for (PipOptionLine option : file.optionLines()) {
      try {
        rewriteOption(option, folder).ifPresent(options::add);
      } catch (IllegalArgumentException e) {
        problems.add(
            option
                .origin()
                .problem(
                    String.valueOf(e.getMessage()),
                    Hint.of("move the option to a line of its own")));
      }
    }
    AsamanException.throwIfAny(problems.stream().distinct().toList());
    return new VerifiedFile(
        options, lines, GroupAndExtraSelection.BUILD_DEFAULTS, Optional.empty(), Map.of());
  }

  /// Returns an option line for the verified file. `--no-binary` is dropped, since pip would ignore
  /// the wheels. A local `--find-links` path is made relative to the verified file's folder.
  private static Optional<String> rewriteOption(PipOptionLine line, Path folder) {
    for (PipOption.Occurrence use : line.options()) {
      Optional<String> relocated =
          use.option() == PipOption.FIND_LINKS
              ? relativize(use.value(), line, folder)
              : Optional.empty();
      if (relocated.isPresent() || use.option() == PipOption.NO_BINARY) {
        if (line.options().size() > 1) {
          throw new IllegalArgumentException(
              "cannot rewrite `" + use.option() + "` on a line that has other options");
        }
        return relocated.map(path -> use.option() + " '" + path.replace("'", "'\"'\"'") + "'");
      }
    }
    return Optional.of(line.rawText());
  }

  /// Returns `location` relative to `folder`, or empty if the path needs no rewriting.
  private static Optional<String> relativize(String location, PipOptionLine line, Path folder) {
    try {
      Path file = folder.getFileSystem().getPath(line.origin().file()).toAbsolutePath().normalize();
      Path resolved = file.resolveSibling(location).normalize();
      return folder.equals(file.getParent()) || !Files.exists(resolved)
          ? Optional.empty()
          : Optional.of(PortablePath.relativize(folder, resolved));
    } catch (InvalidPathException _) {
      return Optional.empty(); // The location is a URL.
    }
  }

  private Optional<VerifiedFile.Line> toVerifiedLine(
      RequirementLine original, RequirementsFile file) {
    if (original.target() instanceof RequirementTarget.Unbuildable source) {
      if (source instanceof RequirementTarget.WorkspaceProject
          || source.name().filter(skipped::contains).isPresent()
          || (source.marker().isPresent() && !original.appliesTo(markers.get()))) {
        return Optional.empty();
      }
      throw new AsamanException(source.toProblem(original.origin()));
    }
    RequirementLine line = applyConstraints(original, file);
    PrereleaseMode prereleases =
        line.target().name().map(file.options()::prereleaseMode).orElse(PrereleaseMode.IF_NEEDED);
    ResolvedRequirement resolved = ResolvedRequirement.of(line, wheels, prereleases);
    ProjectName name = resolved.name();
    if (skipped.contains(name)) {
      return Optional.empty();
    }
    if (resolved.version().isEmpty()) {
      return handleMissing(line, resolved);
    }
    Release release = new Release(name, resolved.version().get());
    List<AvailableWheelInventory.CheckedWheel> found = wheels.wheelsOf(release);
    boolean published =
        found.stream().map(wheel -> isPublished(wheel, line)).reduce(false, Boolean::logicalOr);
    return Optional.of(
        new VerifiedFile.Line(
            release, line.target().extras(), line.target().marker(), found, published, false));
  }

  /// Whether a wheel was downloaded from an index, as opposed to built by asaman.
  private static boolean isPublished(
      AvailableWheelInventory.CheckedWheel wheel, RequirementLine line) {
    if (!wheel.readable() || wheel.buildRecord().isPresent()) {
      return wheel.foreign();
    }
    boolean published = FileHasher.matchesAny(wheel.file(), line.wheelHashes());
    if (wheel.foreign() && !published && !line.hashes().isEmpty()) {
      throw AsamanException.outdated(
          wheel.file(),
          "the origin of this wheel is unknown",
          List.of("it has neither a build record (.build.json) nor a hash from " + line.origin()),
          Hint.of("delete the wheel, then rerun `asaman sync` or `asaman build`"));
    }
    return published || wheel.foreign();
  }

  /// Applies the constraints to a requirement, except for those whose marker is false.
  private RequirementLine applyConstraints(RequirementLine line, RequirementsFile file) {
    boolean conditional =
        file.constraints().stream()
            .filter(constraint -> constraint.target().name().equals(line.target().name()))
            .anyMatch(constraint -> constraint.target().marker().isPresent());
    return file.applyConstraints(line, conditional ? markers.get() : Map.of());
  }

  private Optional<VerifiedFile.Line> handleMissing(
      RequirementLine line, ResolvedRequirement resolved) {
    if (line.target().marker().isPresent() && !line.appliesTo(markers.get())) {
      String subject = line.origin() + ": '" + resolved.label() + "'";
      listener.note(subject + " is skipped, as it has no wheel and its marker is false here");
      return Optional.empty();
    }
    throw AsamanException.notFound(
        line.origin() + ": wheel of " + resolved.label(), "in " + wheels.location(), wheels.hint());
  }
}
