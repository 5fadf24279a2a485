package org.asaman.proof.input;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.asaman.formats.problem.AsamanException.refuseIf;

import java.io.BufferedReader;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.engine.build.RecordedWheel;
import org.asaman.engine.service.NamedFiles;
import org.asaman.engine.service.RequirementsInput;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.Target;
import org.asaman.proof.check.installed.InstalledFiles;
import org.asaman.proof.model.Artifact;
import org.asaman.proof.model.Dependency;
import org.asaman.proof.model.Original;
import org.asaman.proof.model.Recipe;
import org.asaman.proof.model.VerificationResult;

/// What the user asks to verify.
public final class VerifyTargets {
  private static final String ELSEWHERE = "does not come from an index";
  private static final Pattern WHEEL = Pattern.compile(".*\\.whl");

  /// Locks and requirements files.
  public final List<Path> files = new ArrayList<>();

  /// Releases of an index.
  public final List<Dependency> dependencies = new ArrayList<>();

  /// Wheel files and recipes.
  public final List<Original> originals = new ArrayList<>();

  /// Wheels with their build records.
  public final List<RecordedWheel> recorded = new ArrayList<>();

  public final List<InstalledFiles> environments = new ArrayList<>();

  /// Results for what no index publishes.
  public final List<VerificationResult> unknown = new ArrayList<>();

  /// @param words the targets of a command line
  /// @param input is read for the target `-`
  public VerifyTargets(List<String> words, InputStream input) {
    words.forEach(word -> add(word, input));
  }

  /// Whether any of it must be looked up in an index.
  public boolean hasPublished() {
    return !Stream.of(files, dependencies, originals, environments).allMatch(List::isEmpty);
  }

  private void add(String word, InputStream input) {
    Path path = Path.of(word);
    if (word.equals("-")) {
      int before = dependencies.size() + unknown.size();
      frozen(input);
      refuseIf(
          dependencies.size() + unknown.size() == before,
          "standard input lists no package, so there is nothing to verify",
          "check the command before the pipe");
    } else if (word.endsWith(Recipe.SUFFIX)) {
      originals.add(new Original.ByRecipe(path, Recipe.read(path)));
    } else if (InstalledFiles.isEnvironment(path)) {
      InstalledFiles environment = InstalledFiles.of(path);
      environments.add(environment);
      environment
          .releases(true)
          .forEach(
              release -> unknown.add(VerificationResult.unknown(Artifact.of(release), ELSEWHERE)));
    } else if (Files.isDirectory(path)) {
      NamedFiles.inside(path, WHEEL, "holds no wheel").forEach(this::wheel);
    } else if (word.endsWith(".whl")) {
      wheel(path);
    } else if (Files.isRegularFile(path)) {
      files.add(path);
    } else {
      try {
        dependencies.add(
            Dependency.of(
                Dependency.pinned(Requirement.parse(word))
                    .orElseThrow(() -> new IllegalArgumentException("it is not pinned"))));
      } catch (IllegalArgumentException e) {
        throw new AsamanException(
            new Problem.Usage(
                "'" + word + "' is neither a file nor a release (" + e.getMessage() + ")",
                "write NAME==VERSION, or the path of a file or folder"),
            e);
      }
    }
  }

  private void wheel(Path path) {
    if (Files.notExists(Path.of(path + BuildRecord.SUFFIX))) {
      originals.add(Original.OnDisk.of(path));
      return;
    }
    RecordedWheel wheel = RecordedWheel.read(path);
    if (recorded.stream().anyMatch(other -> other.release().equals(wheel.release()))) {
      throw AsamanException.badFile(path, "is of the same version as another", "verify it alone");
    }
    recorded.add(wheel);
  }

  /// Reads what `pip freeze` prints.
  private void frozen(InputStream input) {
    for (String line :
        new BufferedReader(new InputStreamReader(input, UTF_8))
            .lines()
            .map(String::strip)
            .toList()) {
      if (!line.isEmpty() && !line.startsWith("#")) {
        try {
          Requirement named = Requirement.parse(line);
          Dependency.pinned(named)
              .map(Dependency::of)
              .ifPresentOrElse(
                  dependencies::add, () -> unknown.add(unpinned(new Target.Named(named))));
        } catch (IllegalArgumentException _) {
          unknown.add(VerificationResult.unknown(Artifact.named(line), ELSEWHERE));
        }
      }
    }
  }

  /// Adds what the lines of the files name.
  public void addLines(List<RequirementsInput> inputs) {
    if (Stream.of(dependencies, originals, recorded, environments).allMatch(List::isEmpty)) {
      InputCoverage.requireContent(inputs);
    }
    for (RequirementsInput input : inputs) {
      for (RequirementLine line : input.lines()) {
        Dependency.of(line)
            .ifPresentOrElse(
                dependencies::add,
                () -> unknown.add(unpinned(line.target()).at(Optional.of(line.origin()))));
      }
    }
  }

  private static VerificationResult unpinned(Target target) {
    return VerificationResult.unknown(
        Artifact.named(target.toString()),
        target instanceof Target.Named(Requirement named) && named.url().isEmpty()
            ? "is not pinned; write " + named.name() + "==VERSION"
            : ELSEWHERE);
  }
}
