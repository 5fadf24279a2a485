package org.asaman.apps.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.apps.cli.commands.AffectedCommand;
import org.asaman.apps.cli.commands.BuildCommand;
import org.asaman.apps.cli.commands.BundleCommand;
import org.asaman.apps.cli.commands.CacheCommand;
import org.asaman.apps.cli.commands.CanonicaliseCommand;
import org.asaman.apps.cli.commands.DiffCommand;
import org.asaman.apps.cli.commands.EvidenceCommand;
import org.asaman.apps.cli.commands.GenerateCommand;
import org.asaman.apps.cli.commands.KeyCommand;
import org.asaman.apps.cli.commands.LockCommand;
import org.asaman.apps.cli.commands.ProgramCommand;
import org.asaman.apps.cli.commands.SbomCommand;
import org.asaman.apps.cli.commands.ServeCommand;
import org.asaman.apps.cli.commands.StressCommand;
import org.asaman.apps.cli.commands.SyncCommand;
import org.asaman.apps.cli.commands.VerifyCommand;
import org.asaman.apps.cli.legacy.LegacyCommandForwarder;
import org.asaman.apps.cli.legacy.LegacyCommandTranslator;
import org.asaman.apps.cli.terminal.AsamanVersion;
import org.asaman.apps.cli.terminal.CommandHelpFormatter;
import org.asaman.apps.cli.terminal.Console;
import org.asaman.apps.cli.terminal.ExitCode;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.MachineSetupException;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.SecretRedactor;
import org.asaman.formats.problem.SpellingSuggester;
import org.asaman.formats.snapshot.FileAccessTracker;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/// Runs a command line and says how it ended: here alone are failures printed and become exit
/// codes.
public final class CommandLineRunner implements LegacyCommandForwarder {
  private static final String HELP_ALL = "--help-all";

  /// What `asaman` itself takes; other options without a command are those of `asaman build`.
  private static final Set<String> OWN = Set.of("-h", "--help", HELP_ALL, "-V", "--version");

  /// In the order of the help.
  private static final Map<String, Supplier<ProgramCommand>> SUBCOMMANDS = new LinkedHashMap<>();

  static {
    SUBCOMMANDS.put("sync", SyncCommand::new);
    SUBCOMMANDS.put("verify", VerifyCommand::new);
    SUBCOMMANDS.put("build", BuildCommand::new);
    SUBCOMMANDS.put("stress", StressCommand::new);
    SUBCOMMANDS.put("diff", DiffCommand::new);
    SUBCOMMANDS.put("lock", LockCommand::new);
    SUBCOMMANDS.put("bundle", BundleCommand::new);
    SUBCOMMANDS.put("serve", ServeCommand::new);
    SUBCOMMANDS.put("key", KeyCommand::new);
    SUBCOMMANDS.put("evidence", EvidenceCommand::new);
    SUBCOMMANDS.put("sbom", SbomCommand::new);
    SUBCOMMANDS.put("affected", AffectedCommand::new);
    SUBCOMMANDS.put("cache", CacheCommand::new);
    SUBCOMMANDS.put("canonicalize", CanonicaliseCommand::new);
    SUBCOMMANDS.put("completion", CompletionCommand::new);
  }

  /// What people type who know pip, uv or build, and what does that here.
  private static final Map<String, String> MEANT =
      Map.ofEntries(
          Map.entry("install", "asaman sync"),
          Map.entry("wheel", "asaman build"),
          Map.entry("download", "asaman bundle"),
          Map.entry("compile", "asaman lock"),
          Map.entry("check", "asaman verify"),
          Map.entry("audit", "asaman verify"),
          Map.entry("compare", "asaman diff"),
          Map.entry("generate", "asaman-generate"),
          Map.entry("version", "asaman --version"),
          Map.entry("clean", "asaman cache"),
          Map.entry("purge", "asaman cache"),
          Map.entry("prune", "asaman cache"),
          Map.entry("-w", "--output"),
          Map.entry("-p", "--python"),
          Map.entry("-e", "asaman build FOLDER"),
          Map.entry("--editable", "asaman build FOLDER"),
          Map.entry("-c", "a line '-c FILE' in the requirements file"),
          Map.entry("--constraint", "a line '-c FILE' in the requirements file"),
          Map.entry("--no-binary", "nothing instead: asaman always builds from source"),
          Map.entry("--default-index", "--index-url"),
          Map.entry("--offline", "--bundle with a file of asaman bundle"),
          Map.entry("--generate-hashes", "uv pip compile --generate-hashes, or pip-compile"),
          Map.entry("--upgrade", "asaman lock --upgrade"),
          Map.entry("--frozen", "--locked"),
          Map.entry("--no-hashes", "--no-hash"),
          Map.entry("--no-cache-dir", "--cache-dir with a new folder"),
          Map.entry("--wheel-dir", "--output"),
          Map.entry("--out-dir", "--output"),
          Map.entry("--config-settings", "'config-settings' in [tool.asaman.packages.NAME]"),
          Map.entry("--build-constraint", "the variable PIP_BUILD_CONSTRAINT"),
          Map.entry("--no-cache", "--cache-dir with a new folder"),
          Map.entry("--no-deps", "nothing instead: asaman builds only what is listed"),
          Map.entry(
              "--require-hashes",
              "nothing instead: hashes are required unless you give --no-hash"));

  private final String name;
  private final Console console;

  CommandLineRunner(String name, Console console) {
    this.name = name;
    this.console = console;
  }

  @Override
  public Stream<CommandLine> commands() {
    CommandLine asaman = asaman(console);
    return Stream.concat(
        Stream.of(asaman, generate(console)), asaman.getSubcommands().values().stream());
  }

  @Override
  public int run(String... args) {
    List<String> words = new ArrayList<>(List.of(args));
    boolean generates = name.equals("asaman-generate");
    if (!generates
        && !words.isEmpty()
        && words.getFirst().startsWith("-")
        && !OWN.contains(words.getFirst())) {
      words.addFirst("build");
    }
    if (!generates && !words.isEmpty() && words.getFirst().equals("help")) {
      words.removeFirst();
      words.add("--help");
    }
    int exitCode = ExitCode.OK;
    for (List<String> line :
        generates ? List.of(words) : LegacyCommandTranslator.translate(words, console)) {
      if (exitCode <= ExitCode.FAILED) {
        exitCode =
            Math.max(
                exitCode, FileAccessTracker.run(() -> execute(new ArrayList<>(line), generates)));
      }
    }
    return exitCode;
  }

  private int execute(List<String> words, boolean generates) {
    CommandLine commandLine;
    try (BackgroundClassPreloader _ =
        new BackgroundClassPreloader(!words.isEmpty() && Collections.disjoint(words, OWN))) {
      commandLine =
          generates ? generate(console) : asaman(console, words.stream().limit(1).toList());
      showHelp(commandLine, words.contains(HELP_ALL));
      commandLine.setParameterExceptionHandler((e, _) -> usage(e));
      commandLine.setExecutionExceptionHandler((e, _, _) -> failure(e));
      words.addAll(Math.min(1, words.size()), settings(commandLine, words));
    } catch (AsamanException e) {
      return failure(e);
    }
    return console.execute(commandLine, words.toArray(String[]::new));
  }

  /// The options that the project sets and the command line does not.
  private static List<String> settings(CommandLine commandLine, List<String> words) {
    try {
      ParseResult parsed = commandLine.parseArgs(words.toArray(String[]::new));
      ParseResult own = parsed.hasSubcommand() ? parsed.subcommand() : parsed;
      CommandSpec command = own.commandSpec();
      if (own.isUsageHelpRequested() || !(command.userObject() instanceof ProgramCommand program)) {
        return List.of();
      }
      return program.defaults().stream()
          .filter(word -> {
            OptionSpec option = command.findOption(word.replaceFirst("=.*", ""));
            boolean ofOther =
                (word.startsWith("--output=")
                        && !(program instanceof BuildCommand build && !build.release))
                    // That setting is for builds: this command is there to renew the lock.
                    || (word.equals("--locked") && program instanceof SyncCommand)
                    // The date of the project's own builds says nothing about published wheels.
                    || (word.startsWith("--exclude-newer=") && command.findOption("--sde") == null);
            // A project that is being verified must not choose the compilers that prove it.
            boolean unsafe =
                word.startsWith("--toolchain-mirror=") && command.findOption("--toolchain") == null;
            return option != null && !own.hasMatchedOption(option) && !ofOther && !unsafe;
          })
          .toList();
    } catch (CommandLine.ParameterException _) {
      return List.of(); // it is said when the command is to run
    }
  }

  private static void showHelp(CommandLine commandLine, boolean all) {
    commandLine.setHelpSectionKeys(List.of("help"));
    commandLine.setHelpSectionMap(
        Map.of("help", help -> new CommandHelpFormatter(help.commandSpec(), all).toString()));
  }

  /// With all subcommands, as help and completion need it.
  static CommandLine asaman(Console console) {
    return asaman(console, SUBCOMMANDS.keySet());
  }

  /// Reading the options of one command takes some milliseconds: only the one that is named is
  /// made, or all where none is.
  private static CommandLine asaman(Console console, Collection<String> words) {
    CommandLine commandLine = new AsamanCommand().in(console);
    LegacyCommandTranslator.COMMANDS.forEach((subcommand, make) -> {
      if (words.contains(subcommand)) {
        commandLine.addSubcommand(make.apply(new CommandLineRunner("asaman", console)).in(console));
      }
    });
    boolean all = Collections.disjoint(words, SUBCOMMANDS.keySet());
    SUBCOMMANDS.forEach((subcommand, make) -> {
      if (all || words.contains(subcommand)) {
        commandLine.addSubcommand(make.get().in(console));
      }
    });
    return styled(commandLine);
  }

  static CommandLine generate(Console console) {
    return styled(new GenerateCommand().in(console));
  }

  private static CommandLine styled(CommandLine commandLine) {
    CommandSpec command = commandLine.getCommandSpec();
    if (command.parent() == null) {
      command
          .versionProvider(() -> new String[] {AsamanVersion.text()})
          .addOption(
              OptionSpec.builder("-V", "--version")
                  .versionHelp(true)
                  .order(CommandHelpFormatter.GENERAL)
                  .description("Show the version.")
                  .build());
    }
    command.addOption(
        OptionSpec.builder("-h", "--help")
            .usageHelp(true)
            .order(CommandHelpFormatter.GENERAL)
            .description("Show this help.")
            .build());
    command.addOption(
        OptionSpec.builder(HELP_ALL)
            .usageHelp(true)
            .order(CommandHelpFormatter.GENERAL)
            .hidden(
                command.options().stream()
                    .noneMatch(option -> option.order() >= CommandHelpFormatter.RARE))
            .description("Show all options.")
            .build());
    Map<String, String> codes = new LinkedHashMap<>(command.usageMessage().exitCodeList());
    codes.put("2", "wrong usage or unreadable input");
    codes.put("70", "a bug in asaman; the message names a file for your report");
    codes.put("130", "stopped by Ctrl-C (143: by SIGTERM)");
    command.usageMessage().exitCodeList(codes);
    commandLine.getSubcommands().values().forEach(CommandLineRunner::styled);
    return commandLine.setCaseInsensitiveEnumValuesAllowed(true);
  }

  private int usage(CommandLine.ParameterException e) {
    Hint hint = Hint.of("see " + e.getCommandLine().getCommandSpec().qualifiedName() + " --help");
    String message =
        String.valueOf(e.getMessage())
            .lines()
            .findFirst()
            .orElse("wrong usage")
            .replaceFirst("is not an? (int|long)$", "is not a whole number");
    console.problem(
        e instanceof UnmatchedArgumentException unmatched
            ? unknown(unmatched, hint)
            : new Problem.Usage(message, hint));
    return ExitCode.USAGE;
  }

  /// What a word is that no command knows, and what may have been meant.
  private static Problem.Usage unknown(UnmatchedArgumentException e, Hint hint) {
    String word = e.getUnmatched().getFirst();
    boolean option = word.startsWith("-");
    boolean top = e.getCommandLine().getCommandName().equals("asaman");
    if (top && !option && Files.exists(Path.of(word))) {
      return new Problem.Usage(
          "'" + word + "' is not a command", Hint.of("build it with asaman build " + word));
    }
    if (top && !option && word.matches(".*[./].*")) {
      return new Problem.Usage("'" + word + "' not found", hint);
    }
    CommandSpec command = e.getCommandLine().getCommandSpec();
    Set<String> known = option ? command.optionsMap().keySet() : command.subcommands().keySet();
    List<Hint> meant =
        Optional.ofNullable(MEANT.get(word.replaceFirst("=.*", "")))
            .filter(use ->
                use.matches("(asaman|uv) .*")
                    || Stream.of(use.split(" "))
                        .filter(part -> part.startsWith("--"))
                        .allMatch(known::contains))
            .or(() -> SpellingSuggester.suggest(word, known))
            .map(use -> Hint.of("use " + use))
            .stream()
            .toList();
    String what = option ? "unknown option '" : top ? "unknown command '" : "unknown argument '";
    return new Problem.Usage(Message.of(what + word + "'").withHints(meant).withHints(hint));
  }

  private int failure(Exception e) {
    return switch (e) {
      case AsamanException known -> {
        console.problem(known.problem());
        yield ExitCode.of(known.problem());
      }
      case MachineSetupException setup -> {
        int code = failure(setup.error());
        // A failed login must not look like a finding.
        yield setup.error().problem() instanceof Problem.IndexFailed ? ExitCode.USAGE : code;
      }
      case InterruptedException _, CancellationException _ -> ExitCode.INTERRUPTED;
      case UncheckedIOException io -> failure(AsamanException.badFile(io));
      default -> bug(e);
    };
  }

  /// One line, and a file with all that a report needs.
  int bug(Throwable e) {
    List<Hint> hints;
    try {
      Path report = Files.createTempFile("asaman-bug-", ".txt");
      StringWriter text = new StringWriter();
      try (PrintWriter writer = new PrintWriter(text)) {
        writer.println(AsamanVersion.text());
        writer.println("Java " + Runtime.version() + ", " + System.getProperty("os.name"));
        e.printStackTrace(writer);
      }
      Files.write(report, SecretRedactor.redact(text.toString()).getBytes(StandardCharsets.UTF_8));
      hints = List.of(Hint.of("please report it with " + report));
    } catch (IOException _) {
      hints = List.of();
    }
    console.error(
        Message.of("this is a bug in asaman (" + e.getClass().getSimpleName() + ")")
            .withHints(hints));
    return ExitCode.BUG;
  }
}
