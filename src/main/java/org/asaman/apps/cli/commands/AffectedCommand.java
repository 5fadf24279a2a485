package org.asaman.apps.cli.commands;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.asaman.apps.cli.terminal.ExitCode;
import org.asaman.apps.cli.terminal.ProgressDisplay;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.requirements.Requirement;
import org.asaman.proof.evidence.WheelBuildToolInventory;
import org.asaman.sync.describe.BuildInventory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// Implements `asaman affected`, which lists the wheels that were built with a given package, such
/// as a compromised build tool.
@Command(
    name = "affected",
    customSynopsis = "asaman affected REQUIREMENT [FOLDER...]",
    header = "List the wheels that were built with a package.",
    description =
        "In a synced project, reads asaman's lock and the wheels that the verified file lists. Elsewhere, reads build records, signed results and the bills of materials in published wheels. Use it when a build tool, a crate or a bundled library turns out to be"
            + " malicious or broken.",
    exitCodeList = {"0:no wheel was built with it", "1:at least one wheel was, or may have been"},
    footer = {
      "asaman affected setuptools==80.9.0",
      "asaman affected openssl",
      "asaman affected 'cython<3.1' wheels evidence"
    })
public final class AffectedCommand extends ProgramCommand {
  @Parameters(
      index = "0",
      paramLabel = "REQUIREMENT",
      description = "A package, with or without versions, such as setuptools==80.9.0.")
  private String requirement = "";

  @Parameters(
      index = "1..*",
      paramLabel = "FOLDER",
      description = "Folders of wheels or of signed results (default: wheels and evidence).")
  private List<Path> directories = List.of();

  @Override
  public Integer call() throws InterruptedException {
    Requirement suspectRequirement =
        ExceptionTranslator.parseArgument(
            () -> Requirement.parse(requirement), "", Hint.of("write it like setuptools==80.9.0"));
    List<Path> searchDirectories =
        directories.isEmpty() ? BuildInventory.defaultFolders() : directories;
    throwUsageIf(
        searchDirectories.isEmpty(),
        "there is neither a folder wheels nor evidence here",
        Hint.of("name a folder"));
    BuildInventory inventory =
        BuildInventory.read(
            searchDirectories,
            console.environment(),
            event -> ProgressDisplay.print(event, console));
    List<WheelBuildToolInventory> builds = inventory.all();
    throwUsageIf(
        builds.isEmpty() && inventory.outdated().isEmpty(),
        "there is neither a build record nor a signed result",
        Hint.of("name the folder of your wheels or of signed results"));
    SortedSet<String> lines = new TreeSet<>();
    for (WheelBuildToolInventory build : builds) {
      String wheelLabel = build.wheelFileName() + "  sha256:" + build.sha256();
      String verb = build.isPublished() ? "  rebuilt with " : "  built with ";
      build
          .findMatchingDeclaredComponents(suspectRequirement)
          .forEach(component -> lines.add(wheelLabel + "  declares " + component));
      build
          .findMatchingPackages(suspectRequirement)
          .forEach(tool -> lines.add(wheelLabel + verb + tool));
      build
          .findMatchingPossibleLibraries(suspectRequirement)
          .forEach(library -> lines.add(wheelLabel + "  may bundle " + library));
    }
    lines.forEach(console::printLine);
    Set<String> knownHashes = inventory.knownHashes();
    String wheelsWithUnknownTools =
        builds.stream()
            .filter(build -> !knownHashes.contains(build.sha256()))
            .map(WheelBuildToolInventory::wheelFileName)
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
    if (!wheelsWithUnknownTools.isEmpty()) {
      console.printLine("not known what these were built with: " + wheelsWithUnknownTools);
    }
    if (inventory.lacksOwnWheels()) {
      console.printMessage(
          Message.of("to search your own wheels too, fetch them with asaman sync --locked"));
    }
    AsamanException.throwIfAny(inventory.outdated());
    return lines.isEmpty() && wheelsWithUnknownTools.isEmpty() ? ExitCode.OK : ExitCode.FAILED;
  }
}
