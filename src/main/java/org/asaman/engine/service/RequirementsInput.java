package org.asaman.engine.service;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.asaman.engine.installer.InstallerConfig;
import org.asaman.engine.installer.InstallerReader;
import org.asaman.engine.lockfile.LockFile;
import org.asaman.engine.python.Interpreter;
import org.asaman.engine.store.Owners;
import org.asaman.formats.config.Config;
import org.asaman.formats.otherlocks.InputReader;
import org.asaman.formats.otherlocks.Omissions;
import org.asaman.formats.otherlocks.Selection;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementsFile;
import org.asaman.formats.requirements.Target;

/// A requirements file, or the lock file of another program, as far as it applies to an
/// interpreter, and the settings beside it.
///
/// @param installer is read only for builds
public record RequirementsInput(
    Path path,
    RequirementsFile file,
    List<RequirementLine> lines,
    Config config,
    Omissions omissions,
    InstallerConfig installer) {

  /// Every file that has a say in what is built, whether it is there or not.
  List<Path> read() {
    List<Path> read = new ArrayList<>(file.files());
    read.add(LockFile.of(path));
    read.addAll(files(config));
    for (RequirementLine line : lines) {
      if (line.target() instanceof Target.ArchivePath archive) {
        read.add(archive.path());
      }
    }
    return read;
  }

  /// The file of the settings, and the patches that it names.
  static List<Path> files(Config config) {
    List<Path> read = new ArrayList<>();
    config
        .entries()
        .forEach(entry -> entry.settings().patches().forEach(patch -> read.add(patch.file())));
    if (!config.file().isEmpty()) {
      read.add(Path.of(config.file()));
    }
    return read;
  }

  /// Two versions of one project, which pip refuses too.
  private static List<Problem> twice(List<RequirementLine> lines) {
    Map<ProjectName, RequirementLine> first = new HashMap<>();
    List<Problem> problems = new ArrayList<>();
    for (RequirementLine line : lines) {
      if (line.target() instanceof Target.Named(Requirement named)) {
        RequirementLine other = first.putIfAbsent(named.name(), line);
        if (other != null
            && other.target() instanceof Target.Named(Requirement before)
            && before.specifier().pin().isPresent()
            && named
                .specifier()
                .pin()
                .filter(pin -> !before.specifier().contains(pin))
                .isPresent()) {
          problems.add(
              new Problem.BadPlace(
                  line.origin().file(),
                  line.origin().line(),
                  0,
                  named + " contradicts " + before + " in line " + other.origin().line(),
                  "keep one of them"));
        }
      }
    }
    return problems;
  }

  /// Reads files, or throws with everything that is wrong in all of them.
  ///
  /// @param selection the packages of lock files that count
  public static List<RequirementsInput> read(
      List<Path> paths,
      boolean noHash,
      Interpreter interpreter,
      Map<String, String> environment,
      Selection selection) {
    InputReader reader = new InputReader(environment, interpreter::markers, selection);
    List<Problem> problems = new ArrayList<>();
    List<RequirementsInput> inputs = new ArrayList<>();
    for (Path path : paths) {
      try {
        InputReader.Input input = reader.readWithOmissions(path, problems);
        RequirementsFile file = input.file();
        List<RequirementLine> lines =
            file.applying(interpreter.markers()).stream()
                .filter(line -> !(line.target() instanceof Target.OwnProject))
                .toList();
        if (!selection.installed()) {
          boolean hashesRequired = !noHash || file.options().requireHashes();
          long bare = lines.stream().filter(RequirementLine::lacksHash).count();
          boolean all = hashesRequired && bare > (InputReader.isLock(path) ? 0 : 3);
          if (all) {
            String name = path.toString().replaceFirst("\\.(in|txt)$", "");
            String from = Files.exists(Path.of(name + ".in")) ? name + ".in" : path.toString();
            problems.add(
                new Problem.BadFile(
                    path.toString(),
                    bare + (bare == 1 ? " line has" : " lines have") + " no hash",
                    (InputReader.isLock(path)
                            ? "lock from an index that states hashes"
                            : "run uv pip compile --generate-hashes %s -o %s.txt"
                                .formatted(from, name))
                        + ", or pass --no-hash to trust the index"));
          }
          lines.forEach(line -> line.unbuildable(hashesRequired && !all).ifPresent(problems::add));
          // Groups and extras that exclude each other may need different versions.
          if (!selection.isOpen() || !InputReader.isLock(path)) {
            problems.addAll(twice(lines));
          }
        }
        Config config = Owners.settings(path);
        InstallerConfig installer =
            selection.installed()
                ? InstallerConfig.NONE
                : new InstallerReader(path, lines, environment, interpreter.markers())
                    .read(config, file.optionLines(), input.elsewhere());
        inputs.add(new RequirementsInput(path, file, lines, config, input.omissions(), installer));
      } catch (AsamanException e) {
        problems.add(e.problem());
      }
    }
    AsamanException.throwIfAny(problems);
    return inputs.stream().map(input -> input.withSourcesOf(inputs)).toList();
  }

  private RequirementsInput withSourcesOf(List<RequirementsInput> all) {
    return new RequirementsInput(
        path,
        file,
        lines,
        config,
        omissions,
        all.stream()
            .map(RequirementsInput::installer)
            .reduce(installer, InstallerConfig::withSourcesOf));
  }
}
