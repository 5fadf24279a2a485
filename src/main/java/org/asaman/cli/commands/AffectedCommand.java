package org.asaman.cli.commands;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.asaman.cli.terminal.ExitCode;
import org.asaman.cli.terminal.ProgressDisplay;
import org.asaman.evidence.BuildInventory;
import org.asaman.evidence.WheelBuildInputInventory;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.requirements.Requirement;
import org.asaman.sync.read.SyncOutputFolder;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// Implements `asaman affected`, which lists the wheels that were built with a given package, such
/// as a compromised setuptools release.
@Command(
    name = "affected",
    customSynopsis = "asaman affected REQUIREMENT [DIR...]",
    header = "List the wheels that were built with a package.",
    description =
        "Use this when a build dependency, Rust crate or bundled library turns out to be"
            + " malicious or broken. After `asaman sync`, it searches the build lock"
            + " (*.build.toml) and the wheels listed in verified-*.txt. Elsewhere, it searches"
            + " the build records next to wheels, signed results, and the SBOMs in published"
            + " wheels.",
    exitCodeList = {
      "0:no wheel was built with the package",
      "1:at least one wheel is or may be affected"
    },
    footer = {
      "asaman affected setuptools==80.9.0",
      "asaman affected openssl",
      "asaman affected 'cython<3.1' wheels evidence"
    })
public final class AffectedCommand extends AbstractCliCommand {
  @Parameters(
      index = "0",
      paramLabel = "REQUIREMENT",
      description =
          "A package name with an optional version specifier, such as setuptools==80.9.0.")
  private String requirement = "";

  @Parameters(
      index = "1..*",
      paramLabel = "DIR",
      description = "Directories of wheels or signed results (default: ./wheels and ./evidence).")
  private List<Path> directories = List.of();

  @Override
  public Integer call() throws InterruptedException {
    Requirement suspectRequirement =
        ExceptionTranslator.parseArgument(
            () -> Requirement.parse(requirement),
            "",
            Hint.of("pass a requirement such as setuptools==80.9.0"));
    List<Path> searchDirectories =
        directories.isEmpty() ? BuildInventory.defaultFolders() : directories;
    throwUsageIf(
        searchDirectories.isEmpty(),
        "found no `wheels` or `evidence` directory to search",
        Hint.of("pass the directory of your wheels after the requirement"));
    if (searchDirectories.stream()
        .flatMap(directory -> SyncOutputFolder.find(directory).stream())
        .anyMatch(SyncOutputFolder::isSynced)) {
      console.suggestSyncCommandInHints();
    }
    BuildInventory inventory =
        BuildInventory.read(
            searchDirectories,
            console.environment(),
            event -> ProgressDisplay.print(event, console));
    List<WheelBuildInputInventory> builds = inventory.all();
    if (builds.isEmpty() && inventory.outdated().isEmpty()) {
      throw AsamanException.usage(
          Message.of(
                  "found no build record (*" + BuildRecord.SUFFIX + ") or signed result to search")
              .withDetails(searchDirectories.stream().map(path -> "searched: " + path).toList())
              .withDetail("asaman writes a build record, which lists the inputs, beside each wheel")
              .withHints(
                  Hint.of("pass a directory of wheels that asaman built, or of signed results")));
    }
    SortedSet<String> lines = new TreeSet<>();
    for (WheelBuildInputInventory build : builds) {
      String wheelLabel = build.wheelFileName() + "  sha256:" + build.sha256();
      String verb = build.isPublished() ? "  rebuilt with " : "  built with ";
      build
          .findMatchingDeclaredComponents(suspectRequirement)
          .forEach(component -> lines.add(wheelLabel + "  declares " + component));
      build
          .findMatchingPackages(suspectRequirement)
          .forEach(buildDependency -> lines.add(wheelLabel + verb + buildDependency));
      build
          .findMatchingPossibleLibraries(suspectRequirement)
          .forEach(library -> lines.add(wheelLabel + "  may bundle " + library));
    }
    lines.forEach(console::printLine);
    Set<String> knownHashes = inventory.knownHashes();
    String wheelsWithUnknownBuildInputs =
        builds.stream()
            .filter(build -> !knownHashes.contains(build.sha256()))
            .map(WheelBuildInputInventory::wheelFileName)
            .distinct()
            .collect(Collectors.joining(", "));
    if (lines.isEmpty() && inventory.outdated().isEmpty()) {
      console.printLine(
          (knownHashes.size() == 1
                  ? "the wheel was not"
                  : "none of " + knownHashes.size() + " wheels was")
              + " built with "
              + suspectRequirement);
    }
    if (!wheelsWithUnknownBuildInputs.isEmpty()) {
      console.printLine(
          "may be affected, as their build dependencies are unknown: "
              + wheelsWithUnknownBuildInputs);
    }
    if (inventory.lacksOwnWheels()) {
      console.note(
          Message.of(
              "some of the project's own wheels are missing, and were not searched",
              Hint.command("to fetch them, run", "asaman", "sync", "--locked")));
    }
    AsamanException.throwIfAny(inventory.outdated());
    return lines.isEmpty() && wheelsWithUnknownBuildInputs.isEmpty()
        ? ExitCode.OK
        : ExitCode.FAILED;
  }
}
