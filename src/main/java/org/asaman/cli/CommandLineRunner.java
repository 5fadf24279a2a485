package org.asaman.cli;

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
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.cli.commands.AbstractCliCommand;
import org.asaman.cli.commands.AffectedCommand;
import org.asaman.cli.commands.BuildCommand;
import org.asaman.cli.commands.BundleCommand;
import org.asaman.cli.commands.CacheCommand;
import org.asaman.cli.commands.CanonicalizeCommand;
import org.asaman.cli.commands.DiffCommand;
import org.asaman.cli.commands.EvidenceCommand;
import org.asaman.cli.commands.GenerateCommand;
import org.asaman.cli.commands.KeyCommand;
import org.asaman.cli.commands.LockCommand;
import org.asaman.cli.commands.ReviewCommand;
import org.asaman.cli.commands.RunCommand;
import org.asaman.cli.commands.SbomCommand;
import org.asaman.cli.commands.ServeCommand;
import org.asaman.cli.commands.StatusCommand;
import org.asaman.cli.commands.StressCommand;
import org.asaman.cli.commands.SyncCommand;
import org.asaman.cli.commands.VerifyCommand;
import org.asaman.cli.terminal.AsamanVersion;
import org.asaman.cli.terminal.CommandHelpFormatter;
import org.asaman.cli.terminal.Console;
import org.asaman.cli.terminal.ExitCode;
import org.asaman.formats.config.PackageSettingsFile;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.CommandScope;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.MachineSetupException;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.SecretRedactor;
import org.asaman.formats.problem.SpellingSuggester;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/// Parses the command line and runs the selected command. Exceptions from the command are turned
/// into an error message and an exit code.
public record CommandLineRunner(String programName, Console console) {
  private static final String HELP_ALL_OPTION = "--help-all";

  /// The options that `asaman` accepts without a subcommand. Any other leading option implies
  /// `build`: `asaman -r FILE` runs `asaman build -r FILE`.
  private static final Set<String> TOP_LEVEL_OPTIONS =
      Set.of("-h", "--help", HELP_ALL_OPTION, "-V", "--version");

  /// The factory for each subcommand name, in the order that `asaman --help` lists the subcommands.
  private static final Map<String, Supplier<AbstractCliCommand>> SUBCOMMANDS =
      new LinkedHashMap<>();

  static {
    SUBCOMMANDS.put("sync", SyncCommand::new);
    SUBCOMMANDS.put("run", RunCommand::new);
    SUBCOMMANDS.put("status", StatusCommand::new);
    SUBCOMMANDS.put("review", ReviewCommand::new);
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
    SUBCOMMANDS.put("canonicalize", CanonicalizeCommand::new);
    SUBCOMMANDS.put("completion", CompletionCommand::new);
  }

  /// Maps options known from pip or uv to the asaman option that does the same.
  private static final Map<String, String> EQUIVALENT_OPTIONS =
      Map.of(
          "-w",
          "--output",
          "--wheel-dir",
          "--output",
          "--out-dir",
          "--output",
          "-p",
          "--python",
          "--default-index",
          "--index-url",
          "--frozen",
          "--locked",
          "--no-build-isolation",
          "--no-isolation",
          "--no-hashes",
          "--no-hash");

  /// Runs asaman with the given arguments, and returns the exit code.
  public int run(String... args) {
    List<String> arguments = new ArrayList<>(List.of(args));
    boolean isGenerateProgram = programName.equals("asaman-generate");
    if (!isGenerateProgram
        && !arguments.isEmpty()
        && arguments.getFirst().startsWith("-")
        && !TOP_LEVEL_OPTIONS.contains(arguments.getFirst())) {
      arguments.addFirst("build");
    }
    if (!isGenerateProgram && !arguments.isEmpty() && arguments.getFirst().equals("help")) {
      arguments.removeFirst();
      arguments.add("--help");
    }
    return CommandScope.run(() -> execute(arguments, isGenerateProgram));
  }

  private int execute(List<String> arguments, boolean isGenerateProgram) {
    ParseResult parsed;
    try (BackgroundClassPreloader _ =
        new BackgroundClassPreloader(
            !arguments.isEmpty() && Collections.disjoint(arguments, TOP_LEVEL_OPTIONS))) {
      CommandLine commandLine =
          isGenerateProgram
              ? createGenerateCommandLine(console)
              : createAsamanCommandLine(console, arguments.stream().limit(1).toList());
      // An argument such as `@FILE` belongs to the command that `asaman run` starts.
      commandLine.setExpandAtFiles(arguments.indexOf("run") != 0);
      installHelpFormatter(commandLine, arguments.contains(HELP_ALL_OPTION));
      parsed = commandLine.parseArgs(arguments.toArray(String[]::new));
      ParseResult command = parsed.hasSubcommand() ? parsed.subcommand() : parsed;
      if (!command.isUsageHelpRequested()
          && command.commandSpec().userObject() instanceof AbstractCliCommand cliCommand) {
        cliCommand.applySettings();
      }
    } catch (CommandLine.ParameterException e) {
      return reportUsageError(e);
    } catch (AsamanException e) {
      return reportFailure(e);
    }
    try {
      return console.execute(parsed);
    } catch (CommandLine.ParameterException e) {
      return reportUsageError(e);
    } catch (CommandLine.ExecutionException e) {
      return reportFailure(e.getCause() instanceof Exception cause ? cause : e);
    }
  }

  private static void installHelpFormatter(CommandLine commandLine, boolean showAllOptions) {
    commandLine.setHelpSectionKeys(List.of("help"));
    commandLine.setHelpSectionMap(
        Map.of(
            "help",
            help -> new CommandHelpFormatter(help.commandSpec(), showAllOptions).toString()));
  }

  /// Creates the `asaman` parser with all subcommands, for help output and shell completion.
  static CommandLine createAsamanCommandLine(Console console) {
    return createAsamanCommandLine(console, SUBCOMMANDS.keySet());
  }

  /// Creates the `asaman` parser with only the subcommands that are needed to parse `arguments`.
  /// Skipping the others shortens startup.
  private static CommandLine createAsamanCommandLine(
      Console console, Collection<String> arguments) {
    CommandLine commandLine = new AsamanCommand().createCommandLine(console);
    boolean needsAllSubcommands = Collections.disjoint(arguments, SUBCOMMANDS.keySet());
    SUBCOMMANDS.forEach((subcommand, factory) -> {
      if (needsAllSubcommands || arguments.contains(subcommand)) {
        commandLine.addSubcommand(factory.get().createCommandLine(console));
      }
    });
    return addStandardOptionsAndExitCodes(commandLine);
  }

  static CommandLine createGenerateCommandLine(Console console) {
    return addStandardOptionsAndExitCodes(new GenerateCommand().createCommandLine(console));
  }

  private static CommandLine addStandardOptionsAndExitCodes(CommandLine commandLine) {
    CommandSpec command = commandLine.getCommandSpec();
    if (command.parent() == null) {
      command
          .versionProvider(() -> new String[] {AsamanVersion.nameAndVersion()})
          .addOption(
              generalOption("Show the version.", "-V", "--version").versionHelp(true).build());
    }
    command.addOption(generalOption("Show this help.", "-h", "--help").usageHelp(true).build());
    boolean hasRareOptions =
        command.options().stream()
            .anyMatch(option -> option.order() >= CommandHelpFormatter.ADVANCED_SECTION);
    command.addOption(
        generalOption("Show all options.", HELP_ALL_OPTION)
            .usageHelp(true)
            .hidden(!hasRareOptions)
            .build());
    Map<String, String> exitCodeDescriptions =
        new LinkedHashMap<>(command.usageMessage().exitCodeList());
    exitCodeDescriptions.put("2", "invalid usage or unreadable input");
    exitCodeDescriptions.put("70", "a bug in asaman: report it with the file that the error names");
    exitCodeDescriptions.put("130", "interrupted by Ctrl-C (143 for SIGTERM)");
    command.usageMessage().exitCodeList(exitCodeDescriptions);
    commandLine
        .getSubcommands()
        .values()
        .forEach(CommandLineRunner::addStandardOptionsAndExitCodes);
    return commandLine.setCaseInsensitiveEnumValuesAllowed(true);
  }

  private static OptionSpec.Builder generalOption(String description, String... names) {
    return OptionSpec.builder(names)
        .order(CommandHelpFormatter.GENERAL_SECTION)
        .description(description);
  }

  private int reportUsageError(CommandLine.ParameterException e) {
    Hint hint = helpHint(e.getCommandLine().getCommandSpec());
    String message =
        String.valueOf(e.getMessage())
            .lines()
            .findFirst()
            .orElse("invalid usage")
            .replaceFirst("positional parameter at index \\S+ \\((.*?)\\)", "$1")
            .replaceFirst("expected one of \\[(.*?)] \\(case-insensitive\\)", "expected one of $1,")
            .replaceFirst("is not an? (int|long)$", "is not a whole number");
    console.printProblem(
        e instanceof UnmatchedArgumentException unmatchedError
            ? describeUnknownArgument(unmatchedError, hint)
            : new Problem.Usage(formatParserError(message).withHints(hint)));
    return ExitCode.USAGE;
  }

  /// Rewrites a picocli parse error, such as `Invalid value for option '--jobs'`, in the style of
  /// asaman's own error messages.
  private static Message formatParserError(String text) {
    Matcher invalidValue = Pattern.compile("Invalid (value for .*?): (.*)").matcher(text);
    return invalidValue.matches()
        ? Message.of("invalid " + invalidValue.group(1)).withCause(invalidValue.group(2))
        : Message.of(
            text.replaceFirst("^Missing required parameter for", "missing value for")
                .replaceFirst("^Missing required parameter", "missing required argument")
                .replaceFirst("^Expected parameter", "expected a value"));
  }

  private static Hint helpHint(CommandSpec command) {
    return Hint.command(
        "for usage, run", List.of((command.qualifiedName() + " --help").split(" ", -1)));
  }

  /// Returns the usage error for an unknown command, option or argument, with a suggested
  /// correction if possible.
  private static Problem.Usage describeUnknownArgument(
      UnmatchedArgumentException e, Hint helpHint) {
    String argument = e.getUnmatched().getFirst();
    boolean isOption = argument.startsWith("-");
    boolean isTopLevel = e.getCommandLine().getCommandName().equals("asaman");
    if (isTopLevel && !isOption && Files.exists(Path.of(argument))) {
      return new Problem.Usage(
          "'" + argument + "' is not a command",
          Hint.command("to build it, run", "asaman", "build", argument));
    }
    if (isTopLevel && !isOption && argument.matches(".*[./].*")) {
      return new Problem.Usage(
          "'" + argument + "' is neither a command nor an existing file", helpHint);
    }
    CommandSpec command = e.getCommandLine().getCommandSpec();
    Set<String> validNames =
        isOption ? command.optionsMap().keySet() : command.subcommands().keySet();
    String name = argument.replaceFirst("=.*", "");
    List<Hint> corrections =
        findReplacementHint(name, validNames)
            .or(() ->
                Optional.ofNullable(EQUIVALENT_OPTIONS.get(name))
                    .filter(validNames::contains)
                    .or(() -> SpellingSuggester.suggest(argument, validNames))
                    .map(replacement -> Hint.of("did you mean `" + replacement + "`?")))
            .stream()
            .toList();
    String messagePrefix =
        isOption ? "unknown option '" : isTopLevel ? "unknown command '" : "unknown argument '";
    return new Problem.Usage(
        Message.of(messagePrefix + argument + "'").withHints(corrections).withHints(helpHint));
  }

  /// Returns a hint about what to use in place of an unsupported command or option. For example,
  /// the hint for `install` suggests `asaman sync`.
  private static Optional<Hint> findReplacementHint(
      String unknownName, Set<String> supportedNames) {
    return Optional.ofNullable(
        switch (unknownName) {
          case "install" ->
              Hint.command("to build and install your dependencies, run", "asaman", "sync");
          case "wheel" -> Hint.command("to build wheels, run", "asaman", "build");
          case "download" ->
              Hint.command("to download the inputs of an offline build, run", "asaman", "bundle");
          case "compile" -> Hint.command("to lock the build dependencies, run", "asaman", "lock");
          case "check", "audit" ->
              Hint.command("to check wheels against their source, run", "asaman", "verify");
          case "compare" -> Hint.of("to compare two wheels, pass them to `asaman diff`");
          case "generate" ->
              Hint.command("to list the hashes of your wheels, run", "asaman-generate");
          case "version" -> Hint.command("to show the version, run", "asaman", "--version");
          case "clean", "purge" ->
              Hint.command("to empty the cache, run", "asaman", "cache", "clean");
          case "prune" -> Hint.command("to prune the cache, run", "asaman", "cache", "prune");
          case "-e", "--editable" ->
              Hint.of("to build a project, pass its directory to `asaman build`");
          case "-r", "--requirement" -> Hint.of("pass the file without `" + unknownName + "`");
          case "-c", "--constraint" ->
              Hint.of("add a `-c FILE` line to the requirements file instead");
          case "--no-binary" -> Hint.of("remove it, as asaman builds from source by default");
          case "--no-deps" -> Hint.of("remove it, as asaman builds only the listed packages");
          case "--generate-hashes" ->
              Hint.of("pass it to `uv pip compile` or `pip-compile` instead");
          case "--upgrade" -> Hint.of("pass it to `asaman sync` or `asaman lock` instead");
          case "--build-constraint" ->
              Hint.of("set the environment variable PIP_BUILD_CONSTRAINT instead");
          case "--config-settings" ->
              PackageSettingsFile.DEFAULT.packageHint(
                  "to configure the build backend of package NAME",
                  "NAME",
                  "config-settings",
                  Map.of("KEY", "VALUE"));
          case "--offline" ->
              supportedNames.contains("--bundle")
                  ? Hint.of("pass `--bundle` with a file that `asaman bundle` created")
                  : null;
          case "--no-cache", "--no-cache-dir" ->
              supportedNames.contains("--cache-dir")
                  ? Hint.of("pass `--cache-dir` with a new directory")
                  : null;
          case "--require-hashes" ->
              supportedNames.contains("--no-hash")
                  ? Hint.of("remove it, as hashes are required unless you pass `--no-hash`")
                  : null;
          default -> null;
        });
  }

  private int reportFailure(Exception e) {
    return switch (e) {
      case AsamanException asamanError -> {
        console.printProblem(asamanError.problem());
        yield ExitCode.forProblem(asamanError.problem());
      }
      case MachineSetupException setupError -> {
        int exitCode = reportFailure(setupError.error());
        // Exit with 2 if the package index fails, for example by rejecting the credentials. Exit
        // code 1 would wrongly suggest that a package failed.
        yield setupError.error().problem() instanceof Problem.IndexFailed
            ? ExitCode.USAGE
            : exitCode;
      }
      case InterruptedException _, CancellationException _ -> ExitCode.INTERRUPTED;
      case UncheckedIOException ioError -> reportFailure(AsamanException.badFile(ioError));
      default -> reportBug(e);
    };
  }

  /// Prints a one-line error and saves the stack trace to a temporary file for a bug report.
  /// Returns the exit code for an internal error.
  int reportBug(Throwable e) {
    List<Hint> hints;
    try {
      Path reportFile = Files.createTempFile("asaman-bug-", ".txt");
      StringWriter reportText = new StringWriter();
      try (PrintWriter writer = new PrintWriter(reportText)) {
        writer.println(AsamanVersion.nameAndVersion());
        writer.println("Java " + Runtime.version() + ", " + System.getProperty("os.name"));
        e.printStackTrace(writer);
      }
      Files.write(
          reportFile,
          SecretRedactor.redact(reportText.toString()).getBytes(StandardCharsets.UTF_8));
      hints = List.of(Hint.of("please report it, and attach " + reportFile));
    } catch (IOException _) {
      hints = List.of(Hint.of("please report it with the command that you ran"));
    }
    console.error(
        Message.of("this is a bug in asaman (" + e.getClass().getSimpleName() + ")")
            .withHints(hints));
    return ExitCode.BUG;
  }
}
