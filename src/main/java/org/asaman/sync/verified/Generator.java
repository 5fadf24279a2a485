package org.asaman.sync.verified;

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
import org.asaman.engine.event.Event;
import org.asaman.engine.event.Listener;
import org.asaman.engine.index.Hashes;
import org.asaman.engine.output.WheelFolder;
import org.asaman.formats.otherlocks.Selection;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.LineOption;
import org.asaman.formats.requirements.OptionLine;
import org.asaman.formats.requirements.PortablePath;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementsFile;
import org.asaman.formats.requirements.Target;

/// Makes of a requirements file one that lists the hashes of the wheels built for it.
///
/// The result is one flat file: files named by `-r` are part of it, constraints have become pins,
/// URLs and archives have become `NAME==VERSION`, since the wheels are found by name. Global
/// options are kept as written, and so are extras and markers. What tells how to build
/// (`--config-settings`, `--global-option`) is left out: it is built. A line that is not pinned is
/// pinned to the version that pip would pick from the folder.
///
/// A wheel that is missing is a problem, unless the line's marker is false for the interpreter
/// here: then the line is left out, and said so.
///
/// @param skipped projects that the generated file leaves out
/// @param markers the marker variables of the interpreter; asked only if a marker must be decided
public record Generator(
    WheelFolder wheels,
    Set<ProjectName> skipped,
    Supplier<Map<String, String>> markers,
    Listener listener) {

  /// What the file that will lie at `target` must say.
  ///
  /// @throws AsamanException with every wheel that is missing or refused
  public VerifiedFile generate(RequirementsFile file, Path target) {
    wheels.passedOver().forEach(text -> listener.on(new Event.Warning(text)));
    List<Problem> problems = new ArrayList<>();
    NavigableSet<VerifiedFile.Line> lines = new TreeSet<>(VerifiedFile.ORDER);
    for (RequirementLine line : file.lines()) {
      try {
        verified(line, file).ifPresent(lines::add);
      } catch (AsamanException e) {
        problems.add(e.problem());
      } catch (IllegalArgumentException e) {
        problems.add(line.origin().problem(String.valueOf(e.getMessage()), ""));
      }
    }
    Path folder = target.toAbsolutePath().normalize().resolveSibling("");
    List<String> options = new ArrayList<>();
    for (OptionLine option : file.optionLines()) {
      try {
        kept(option, folder).ifPresent(options::add);
      } catch (IllegalArgumentException e) {
        problems.add(option.origin().problem(String.valueOf(e.getMessage()), "split the line"));
      }
    }
    AsamanException.throwIfAny(problems.stream().distinct().toList());
    return new VerifiedFile(options, lines, Selection.TO_BUILD, Optional.empty(), false);
  }

  /// An option line as it is written, if it is kept. `--no-binary` goes, because pip would pass
  /// over the wheels for it. A `--find-links` folder beside the file it is named in is named again
  /// from where the generated file lies.
  private static Optional<String> kept(OptionLine line, Path folder) {
    for (LineOption.Use use : line.options()) {
      Optional<String> moved =
          use.option() == LineOption.FIND_LINKS
              ? moved(use.value(), line, folder)
              : Optional.empty();
      if (moved.isPresent() || use.option() == LineOption.NO_BINARY) {
        if (line.options().size() > 1) {
          throw new IllegalArgumentException(
              "'" + use.option() + "' cannot be kept as it is and must stand on a line of its own");
        }
        return moved.map(p -> use.option() + " '" + p.replace("'", "'\"'\"'") + "'");
      }
    }
    return Optional.of(line.text());
  }

  /// How a folder is named from here, if that differs from how it is named there.
  private static Optional<String> moved(String place, OptionLine line, Path folder) {
    try {
      Path file = folder.getFileSystem().getPath(line.origin().file()).toAbsolutePath().normalize();
      Path named = file.resolveSibling(place).normalize();
      return folder.equals(file.getParent()) || !Files.exists(named)
          ? Optional.empty()
          : Optional.of(PortablePath.between(folder, named));
    } catch (InvalidPathException _) {
      return Optional.empty(); // a URL
    }
  }

  private Optional<VerifiedFile.Line> verified(RequirementLine written, RequirementsFile file) {
    if (written.target() instanceof Target.NoArchive other) {
      if (other instanceof Target.OwnProject
          || other.name().filter(skipped::contains).isPresent()
          || (other.marker().isPresent() && !written.appliesTo(markers.get()))) {
        return Optional.empty();
      }
      throw new AsamanException(other.refusal(written.origin()));
    }
    RequirementLine line = constrained(written, file);
    boolean prereleases = line.target().name().map(file.options()::prereleases).orElse(false);
    ChosenVersion selection = ChosenVersion.of(line, wheels, prereleases);
    ProjectName name = selection.name();
    if (skipped.contains(name)) {
      return Optional.empty();
    }
    if (selection.version().isEmpty()) {
      return missing(line, selection);
    }
    Release release = new Release(name, selection.version().get());
    List<WheelFolder.Checked> found = wheels.of(release);
    boolean published =
        found.stream().map(wheel -> isPublished(wheel, line)).reduce(false, Boolean::logicalOr);
    return Optional.of(
        new VerifiedFile.Line(
            release, line.target().extras(), line.target().marker(), found, published));
  }

  /// Among wheels that asaman built, one without a record must be a published one that the line
  /// allows.
  private static boolean isPublished(WheelFolder.Checked wheel, RequirementLine line) {
    if (!wheel.readable() || line.hashes().isEmpty() || wheel.buildRecord().isPresent()) {
      return wheel.foreign();
    }
    boolean published = Hashes.hasAny(wheel.file(), line.wheelHashes());
    if (wheel.foreign() && !published) {
      throw new AsamanException(
          new Problem.BadWheel(
              wheel.file().toString(),
              "",
              "has neither a build record nor a hash of "
                  + line.origin()
                  + "; delete it, and run asaman build again"));
    }
    return published;
  }

  /// Constraints with a marker count where they hold here.
  private RequirementLine constrained(RequirementLine line, RequirementsFile file) {
    boolean conditional =
        file.constraints().stream()
            .filter(c -> c.target().name().equals(line.target().name()))
            .anyMatch(c -> c.target().marker().isPresent());
    return file.constrained(line, conditional ? markers.get() : Map.of());
  }

  private Optional<VerifiedFile.Line> missing(RequirementLine line, ChosenVersion selection) {
    if (line.target().marker().isPresent() && !line.appliesTo(markers.get())) {
      String what = line.origin() + ": '" + selection.wanted() + "'";
      listener.on(
          new Event.Note(what + " is left out: there is no wheel, and its marker is false here"));
      return Optional.empty();
    }
    throw new AsamanException(
        new Problem.NotFound(
            line.origin() + ": wheel of " + selection.wanted(),
            "in " + wheels.place(),
            wheels.hint()));
  }
}
