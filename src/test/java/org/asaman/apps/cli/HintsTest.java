package org.asaman.apps.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.apps.cli.legacy.LegacyCommandTranslator;
import org.asaman.apps.cli.terminal.Console;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/// Every command or option that a message names exists for the commands that can print it.
class HintsTest {
  private static final Pattern STRING =
      Pattern.compile(
          "'(?:\\\\.|[^'\\\\])'|//.*|\"\"\"(?s:.*?)\"\"\"|\"((?:\\\\.|[^\"\\\\\\n])*+)\"");
  private static final Pattern WORD =
      Pattern.compile(
          "\\basaman[ -]([a-z]+)|(?<![\\w-])(--[a-z][a-z-]*)|\\b(git|pip|pipenv|Consider|install(?= --)|uv|container|cython|zstd) |pip-compile|[;,]");
  private static final Pattern ADVICE = Pattern.compile("(?:run|see|use|with) asaman ([a-z]+)");
  private static final String ENGINE = "sync build stress lock bundle verify evidence serve";

  /// Which commands print the messages of a file. The first fit counts; others can come from every
  /// command that builds.
  private static final List<Map.Entry<String, String>> READERS =
      List.of(
          entry(
              "InstallInstructionsFormatter|(Poetry|Pipenv)LockFileAdapter|PipOption|CpuSpecificCodeDetector|UnifiedDiff|PinnedBuildRequirement|VerifiedFile|ZstdSkippableFrameFilter|SandboxGitDirectoryWriter|git/GitCommitHistory|CachedGitClone|GitFetcher|UnshareSandbox|SandboxLauncher|SandboxSetupAdvisor|cli/legacy/\\w+|Program",
              ""),
          entry("sync/(generate|verified)/\\w+|GenerateCommand", "generate"),
          entry("apps/serve/\\w+|Serve(Run|Command)", "serve"),
          entry("sync/verify/\\w+", "verify"),
          entry("asaman/sync/.+|PackageInstallFilter", "sync"),
          entry("LockUpdateOptions|UpgradePackagesOption", "sync lock"),
          entry("SdistFinder", "sync build stress lock bundle"),
          entry("CanonicaliseCommand", "canonicalize"),
          entry(
              "ReleaseBuildSummaryFormatter|WheelRepairOptions|WheelWithBuildRecord|WheelBuildService",
              "build"),
          entry(
              "BuildInputOptions|AuditwheelDownloader|BuildFixAdvisor|DistroPackageLookup|RequirementsFileBuildPlanner|LocalProjectBuildPlanner",
              "build stress"),
          entry("ToolchainPlanner|TargetSystemFactory|CompilerPinningOptions", "build stress lock"),
          entry("RequirementsLockfileGenerator|LockfileUpdatePlan|ProblemFormatter", "lock"),
          entry(
              "InterpreterFilteredRequirements|RequirementLine|ParsedProjectFileCache|BuildPlanner|plan/packagemanager/\\w+",
              "build stress lock bundle"),
          entry(
              "execution/remote/\\w+|RemoteServerOptions|BuildActionRunner",
              "build stress lock serve"),
          entry(
              "GroupAndExtraOptions|SkippedDependencyReport",
              "build stress lock bundle verify generate"),
          entry("AttestationSigningOptions", "build stress verify"),
          entry("ReportFileWriter", "stress verify evidence diff"),
          entry(
              "Verifier|VenvToPublishedWheelsComparer|WheelsWithSameFindings|Cause|ResultAndFindingFormatter|AcceptFindingsOptions",
              "verify"),
          entry(
              "BaselineRevisionOption|Baseline|DependencyFileReader|VerificationReportPrinter|apps/report/\\w+",
              "verify evidence"),
          entry("VerifyMachineCodeOption|SkippedRequirementCollector", "verify evidence serve"));

  private final Map<String, CommandLine> commands = new HashMap<>();

  HintsTest() {
    Console console = new Console(Map.of(), System.out, System.err);
    commands.putAll(CommandLineRunner.asaman(console).getSubcommands());
    commands.put("generate", CommandLineRunner.generate(console));
  }

  private static Map.Entry<String, String> entry(String files, String readers) {
    return Map.entry(".*/(" + files + ")\\.java", readers);
  }

  private String readers(Path file) {
    String own = file.getFileName().toString().replace("Command.java", "").toLowerCase(Locale.ROOT);
    return READERS.stream()
        .filter(entry -> file.toString().matches(entry.getKey()))
        .map(Map.Entry::getValue)
        .findFirst()
        .orElse(commands.containsKey(own) ? own : ENGINE);
  }

  private List<String> faults(String message, String readers) {
    List<String> faults = new ArrayList<>();
    ADVICE
        .matcher(message)
        .results()
        .filter(found ->
            !commands.containsKey(found.group(1))
                && !LegacyCommandTranslator.COMMANDS.containsKey(found.group(1)))
        .forEach(found -> faults.add("no command " + found.group(1)));
    String owners = readers;
    for (MatchResult word : WORD.matcher(message).results().toList()) {
      if (word.group(1) != null) {
        owners = commands.containsKey(word.group(1)) ? word.group(1) : owners;
      } else if (word.group(2) == null) {
        owners = word.group().length() == 1 ? readers : "";
      } else if (!word.group().equals("--hash")) {
        Stream.of(owners.split(" "))
            .filter(name ->
                !name.isEmpty()
                    && commands.get(name).getCommandSpec().findOption(word.group()) == null)
            .forEach(name -> faults.add(name + " " + word.group()));
      }
    }
    return faults;
  }

  @Test
  void theCheckFindsWrongAdvice() {
    assertThat(faults("use --raw, or run asaman lock --quick, or run asaman pin", "build verify"))
        .containsExactly("no command pin", "verify --raw", "lock --quick");
  }

  @Test
  void messagesNameOnlyWhatTheirCommandsTake() throws IOException {
    List<String> faults = new ArrayList<>();
    try (Stream<Path> files = Files.walk(Path.of("src/main/java"))) {
      for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
        // Joins the pieces of a sentence.
        String source =
            Files.readString(file)
                .replaceAll("(?<!\\\\)\"\\s*\\+\\s*([\\w.()]+\\s*\\+\\s*)?\"(?!\"\")", "");
        STRING
            .matcher(source)
            .results()
            .map(found -> found.group(1))
            .filter(text -> text != null && !text.endsWith("\\)") && text.strip().contains(" "))
            .forEach(text -> {
              List<String> wrong = faults(text, readers(file));
              if (!wrong.isEmpty()) {
                faults.add(file.getFileName() + ": " + text + " " + wrong);
              }
            });
      }
    }

    assertThat(String.join("\n", faults)).isEmpty();
  }

  @Test
  void anUnknownOptionLeadsToAKnownOne() {
    for (String command : ENGINE.split(" ")) {
      for (String option :
          List.of(
              "-w",
              "--out-dir",
              "--frozen",
              "--no-hashes",
              "--require-hashes",
              "--no-cache",
              "--default-index")) {
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream stream = new PrintStream(printed, true, UTF_8);
        assertThat(
                new CommandLineRunner("asaman", new Console(Map.of(), stream, stream))
                    .run(command, option))
            .isEqualTo(2);
        assertThat(faults(printed.toString(UTF_8).split(";", 2)[1], command)).isEmpty();
      }
    }
  }
}
