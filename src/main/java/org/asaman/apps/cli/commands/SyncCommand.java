package org.asaman.apps.cli.commands;

import static org.asaman.formats.problem.AsamanException.refuseIf;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.asaman.apps.cli.terminal.ChangeText;
import org.asaman.apps.cli.terminal.ExitCode;
import org.asaman.apps.cli.terminal.Help;
import org.asaman.apps.cli.terminal.Progress;
import org.asaman.apps.sync.Sync;
import org.asaman.apps.sync.SyncChange;
import org.asaman.apps.sync.SyncRequest;
import org.asaman.engine.event.Event;
import org.asaman.engine.lockfile.LockFile;
import org.asaman.engine.request.BuildDeps;
import org.asaman.engine.request.OutputLayout;
import org.asaman.formats.problem.Wording;
import org.asaman.formats.project.ProjectFiles;
import org.asaman.formats.requirements.ShellWords;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `asaman sync`: from your lock to an environment of your own wheels.
@Command(
    name = "sync",
    customSynopsis = "asaman sync [FILE] [OPTIONS]",
    header = "Build the wheels of your lock from source, and install them.",
    description =
        "Locks what changed, builds what is missing, lists the hashes, installs and checks. A new lock is hermetic, and records --group, --extra, --only-binary and --python. Name others to change them, or :none: to drop groups, extras or published wheels.",
    exitCodeList = {
      "0:the wheels and the environment fit your lock",
      "1:a build or the check failed, or with --locked a file is out of date"
    },
    footer = {
      "asaman sync                after each change of your lock",
      "asaman sync --locked       a colleague, CI, a deployment",
      "asaman sync --no-install   a bot's pull request",
      "asaman verify wheels       rebuild these wheels, and compare"
    })
public final class SyncCommand extends ProgramCommand {
  @Spec CommandSpec spec = CommandSpec.create();

  @Mixin OneRequirement named = new OneRequirement();

  @Option(names = "--locked", description = "Fail if a committed file would change.")
  boolean locked;

  @Option(
      names = "--no-install",
      description = "Write the lock, the wheels and their hashes, and use no environment.")
  boolean noInstall;

  @Mixin UpgradeOption upgrade = new UpgradeOption();

  @Option(
      names = {"-o", "--output"},
      paramLabel = "DIR",
      description = "Keep the wheels here (default: ./wheels).")
  Path output = Path.of("wheels");

  @Option(
      names = "--build-deps",
      paramLabel = "FROM",
      order = Help.RARE,
      description =
          "Install build tools from wheels (binary), or build them too (source). Default: as in the lock file, else binary.")
  Optional<BuildDeps> buildDeps = Optional.empty();

  @Mixin PackageOptions packages = new PackageOptions();
  @Mixin ToolchainOption toolchain = new ToolchainOption();
  @Mixin RepairOptions repair = new RepairOptions();
  @Mixin CommonOptions common = new CommonOptions();
  @Mixin RemoteOptions remote = new RemoteOptions();

  @Override
  public Optional<Path> project() {
    return Optional.of(named.first());
  }

  @Override
  public Integer call() throws InterruptedException {
    upgrade.moveFilesTo(named);
    repair.checkUsage(false);
    refuseIf(
        locked && !upgrade.names.isEmpty(), "--locked and --upgrade cannot be combined", "use one");
    Path file = file();
    List<SyncChange> changes = new ArrayList<>();
    String summary;
    try {
      summary =
          engine(
              common,
              (service, progress) ->
                  new Sync(service, event -> show(event, progress), changes::add)
                      .run(() -> request(file)));
    } finally {
      changes.stream().filter(_ -> !common.quiet).flatMap(ChangeText::of).forEach(console::line);
    }
    if (!common.quiet) {
      console.line(summary);
    }
    return ExitCode.OK;
  }

  private Path file() {
    Path given = named.isEmpty() ? Path.of("") : named.file().normalize();
    List<Path> files = Files.isDirectory(given) ? filesIn(given) : List.of(given);
    refuseIf(
        files.size() != 1,
        "this folder has "
            + (files.isEmpty() ? "no lock or requirements file" : "several requirements files"),
        files.isEmpty()
            ? "run this where yours is, or make one, as with uv lock"
            : "name one of " + Wording.some(files.stream().map(Path::toString).toList(), 5));
    refuseIf(
        !Files.isRegularFile(files.getFirst()) || files.getFirst().endsWith("pyproject.toml"),
        "'" + given + "' is no lock or requirements file",
        "name one");
    return files.getFirst();
  }

  /// A file that already has asaman's lock comes first.
  private static List<Path> filesIn(Path folder) {
    List<Path> locked = LockFile.lockedIn(folder);
    return locked.size() == 1 ? locked : ProjectFiles.of(folder);
  }

  private SyncRequest request(Path file) {
    SourceOptions what = new SourceOptions();
    what.requirements = List.of(file);
    what.buildDeps =
        buildDeps.orElse(LockFile.saysFromSource(file) ? BuildDeps.SOURCE : BuildDeps.BINARY);
    what.toolchain = toolchain;
    what.packages = packages;
    packages.syncs = true;
    toolchain.hermetic |= !LockFile.saysNotHermetic(LockFile.of(file));
    return new SyncRequest(
        common.request(
            what,
            output,
            false,
            OutputLayout.WHEELS,
            repair.repair(),
            remote.choice(console.environment())),
        upgrade.choice(buildDeps, List.of(), List.of()),
        locked,
        !noInstall,
        spec.commandLine().getParseResult().originalArgs().stream()
            .map(word -> ShellWords.quote(word.replaceFirst("://[^/]*@", "://LOGIN@")))
            .collect(Collectors.joining(" ", "asaman ", "")));
  }

  /// The list of changes names what was locked, and new wheels do not lie in their place yet.
  private static void show(Event event, Progress progress) {
    switch (event) {
      case Event.Finished done when done.outcome() == Event.Outcome.LOCKED -> progress.count(done);
      case Event.Finished done ->
          progress.on(new Event.Finished(done.subject(), done.outcome(), ""));
      default -> progress.on(event);
    }
  }
}
