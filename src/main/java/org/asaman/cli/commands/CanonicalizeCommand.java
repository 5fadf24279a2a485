package org.asaman.cli.commands;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.asaman.cli.terminal.ExitCode;
import org.asaman.cli.terminal.ProgressDisplay;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.wheel.CanonicalWheel;
import org.asaman.formats.wheel.ValidatedWheel;
import org.asaman.formats.wheel.WheelNormalization;
import org.asaman.formats.wheel.WheelTimes;
import org.asaman.host.checkout.PackedFileCheck;
import org.asaman.host.checkout.WrappedBuild;
import org.asaman.host.event.ProgressEvent;
import org.asaman.host.files.AtomicFile;
import org.asaman.host.files.RecursiveDeleter;
import org.asaman.host.sdist.CanonicalSdist;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Implements `asaman canonicalize`, which normalizes the entry order, timestamps and compression
/// of wheels and sdists. Archives with equal content become byte-identical.
@Command(
    name = "canonicalize",
    customSynopsis = "asaman canonicalize ARCHIVE... [-o DIR] [--check]",
    header = "Normalize wheels and source distributions.",
    description =
        "Rewrites archives so that the same content produces the same bytes. File order,"
            + " timestamps, permissions, owners, compression and RECORD are set as in asaman's"
            + " own wheels, and every change is listed. File contents do not change.",
    exitCodeList = {
      "0:success",
      "1:a file is not a valid wheel or sdist, or `--check` found one that would change"
    })
public final class CanonicalizeCommand extends AbstractCliCommand {
  @Parameters(
      paramLabel = "ARCHIVE",
      arity = "1..*",
      description = "A wheel, or a source distribution (.tar.gz).")
  List<Path> files = List.of();

  @Option(
      names = {"-o", "--output"},
      paramLabel = "DIR",
      description = "Write to this directory instead of in place.")
  Optional<Path> outputDirectory = Optional.empty();

  @Option(names = "--check", description = "Write nothing, and fail if a file would change.")
  boolean checkOnly;

  @Option(
      names = "--source-date-epoch",
      paramLabel = "TIME",
      converter = SourceDateEpochConverter.class,
      description =
          "The timestamp for all files, as Unix seconds or an ISO date (default:"
              + " $SOURCE_DATE_EPOCH or "
              + WheelTimes.DEFAULT_EPOCH
              + ").")
  Optional<Long> sourceDateEpoch = Optional.empty();

  @Option(
      names = {"-q", "--quiet"},
      description = "Show errors only.")
  boolean quiet;

  /// With this option, `asaman.backend` asks for a copy of the current directory's project, to
  /// build an `sdist` or a `wheel` in. The argument is then an empty directory.
  @Option(names = "--copy-project-for", hidden = true)
  Optional<String> copyPurpose = Optional.empty();

  /// With this option, `asaman.backend` says that it has built the archives from such a copy.
  @Option(names = "--built-here", hidden = true)
  boolean isBuiltHere;

  /// A normalized copy of a wheel or sdist, with a description of each change from the original.
  private record NormalizedArchive(Path file, Digest digest, List<String> changes) {}

  @Override
  public Integer call() {
    if (copyPurpose.isPresent()) {
      Path copy =
          openProject(copyPurpose.get().equals("sdist"))
              .map(build -> build.copyProject(files.getFirst(), console.environment(), this::show))
              .orElse(Path.of("."));
      console.printLine(copy.toUri().toASCIIString());
      return ExitCode.OK;
    }
    throwUsageIf(
        checkOnly && outputDirectory.isPresent(),
        "`--check` and `--output` cannot be combined",
        Hint.of("remove `--output`, as `--check` writes nothing"));
    Set<String> seenFileNames = new HashSet<>();
    for (Path file : files) {
      throwUsageIf(
          outputDirectory.isPresent() && !seenFileNames.add(String.valueOf(file.getFileName())),
          "cannot write two files with the same name to one directory: " + file.getFileName(),
          Hint.of("run the command once for each, with different `--output` directories"));
    }
    long epochSeconds = sourceDateEpoch.orElseGet(this::readEpochFromEnvironment);
    int exitCode = ExitCode.OK;
    for (Path file : files) {
      try {
        boolean changed = normalizeArchive(file, epochSeconds);
        if (isBuiltHere) {
          openProject(CanonicalSdist.hasSdistExtension(file))
              .ifPresent(build -> build.checkArchive(file, this::show));
        }
        exitCode = checkOnly && changed ? Math.max(exitCode, ExitCode.FAILED) : exitCode;
      } catch (AsamanException e) {
        console.printProblem(e.problem());
        exitCode = Math.max(exitCode, ExitCode.forProblem(e.problem()));
      }
    }
    return exitCode;
  }

  /// Returns empty in an unpacked sdist.
  private Optional<WrappedBuild> openProject(boolean forSdist) {
    return PackedFileCheck.of(Path.of("."), forSdist, console.environment()).map(WrappedBuild::new);
  }

  private void show(ProgressEvent event) {
    ProgressDisplay.print(event, console);
  }

  /// Returns the value of the `SOURCE_DATE_EPOCH` environment variable in seconds, or asaman's
  /// default timestamp if the variable is unset.
  private long readEpochFromEnvironment() {
    // The SOURCE_DATE_EPOCH specification requires tools that write timestamps to honor this
    // variable.
    String text = console.environment().getOrDefault("SOURCE_DATE_EPOCH", "");
    if (text.isEmpty()) {
      return WheelTimes.DEFAULT_EPOCH;
    }
    throwUsageIf(
        !text.matches("[0-9]{1,10}"),
        "SOURCE_DATE_EPOCH '" + text + "' is not a number of seconds",
        Hint.of("unset the environment variable, or pass `--source-date-epoch`"));
    return Long.parseLong(text);
  }

  /// Normalizes one archive and, unless `--check` is set, writes the result. Returns true if the
  /// normalized archive differs from the original.
  private boolean normalizeArchive(Path file, long entryTimestampSeconds) {
    boolean inPlace = outputDirectory.isEmpty() && !checkOnly;
    if (!Files.isRegularFile(file)) {
      throw AsamanException.badFile(
          file,
          "the path does not exist or is not a file",
          Hint.of("pass the path of a wheel or source distribution"));
    }
    if (inPlace && Files.isSymbolicLink(file)) {
      throw AsamanException.badFile(
          file,
          "cannot rewrite a symbolic link in place",
          Hint.of("pass the link's target, or an output directory with `--output`"));
    }
    try {
      Path workDirectory = Files.createTempDirectory("asaman-");
      try {
        Path copy = copyToWorkDirectory(file, workDirectory, inPlace);
        NormalizedArchive normalizedArchive;
        try {
          normalizedArchive = createNormalizedArchive(copy, workDirectory, entryTimestampSeconds);
        } catch (AsamanException e) {
          throw new AsamanException(
              withOriginalPath(e.problem(), copy.toString(), file.toString()), e);
        }
        boolean changed = !normalizedArchive.changes().isEmpty();
        if (outputDirectory.isPresent() || (inPlace && changed)) {
          writeOutput(normalizedArchive.file(), file);
        }
        if (!quiet) {
          String status = !changed ? "canonical" : checkOnly ? "not canonical" : "rewritten";
          console.printLine(status + "  " + file + "  sha256:" + normalizedArchive.digest().hash());
          normalizedArchive.changes().forEach(change -> console.printLine("  " + change));
        }
        return changed;
      } finally {
        RecursiveDeleter.delete(workDirectory);
      }
    } catch (IOException e) {
      throw AsamanException.unreadable(file, e);
    }
  }

  /// Copies `file` into the private `workDirectory`, so that other users cannot swap the file while
  /// it is processed. Returns the copy's path.
  private static Path copyToWorkDirectory(Path file, Path workDirectory, boolean failIfSymlink)
      throws IOException {
    Path copy = Files.createDirectory(workDirectory.resolve("given")).resolve(file.getFileName());
    // Do not follow a symbolic link when rewriting in place. The link could point to a secret file,
    // whose content would then be written to `file`.
    OpenOption[] options =
        failIfSymlink ? new OpenOption[] {LinkOption.NOFOLLOW_LINKS} : new OpenOption[0];
    try (InputStream in = Files.newInputStream(file, options)) {
      long _ = Files.copy(in, copy);
    }
    return copy;
  }

  private static NormalizedArchive createNormalizedArchive(
      Path file, Path workDirectory, long epochSeconds) {
    if (CanonicalSdist.hasSdistExtension(file)) {
      CanonicalSdist sdist = CanonicalSdist.write(file, workDirectory, epochSeconds);
      return new NormalizedArchive(sdist.file(), sdist.digest(), sdist.changes());
    }
    if (!file.toString().endsWith(".whl")) {
      throw AsamanException.badFile(
          file,
          "the file is neither a wheel nor a source distribution",
          Hint.of("pass a .whl or .tar.gz file"));
    }
    try (ValidatedWheel wheel = ValidatedWheel.openToRewrite(file, ArchiveLimits.DEFAULT)) {
      CanonicalWheel canonicalWheel = CanonicalWheel.write(wheel, workDirectory, epochSeconds);
      return new NormalizedArchive(
          canonicalWheel.file(),
          canonicalWheel.digest(),
          canonicalWheel.changes().stream().map(WheelNormalization::sentence).toList());
    }
  }

  /// Replaces `temporaryPath` with `originalPath` in an error, so that the message names the file
  /// that the user passed.
  private static Problem withOriginalPath(
      Problem problem, String temporaryPath, String originalPath) {
    return switch (problem) {
      case Problem.Multiple(List<Problem> problems) ->
          new Problem.Multiple(
              problems.stream()
                  .map(
                      nestedProblem -> withOriginalPath(nestedProblem, temporaryPath, originalPath))
                  .toList());
      case Problem.BadWheel(String path, String member, String message, _)
          when path.equals(temporaryPath) ->
          new Problem.BadWheel(originalPath, member, message);
      case Problem.BadArchive(String path, String member, String message, _)
          when path.equals(temporaryPath) ->
          new Problem.BadArchive(originalPath, member, message);
      case Problem.BadFile(String path, Message message, Message reportMessage)
          when path.equals(temporaryPath) ->
          new Problem.BadFile(originalPath, message, reportMessage);
      case Problem other -> other;
    };
  }

  /// Copies the normalized archive into the `--output` directory. Without `--output`, replaces the
  /// original file.
  private void writeOutput(Path normalizedFile, Path originalFile) {
    Path target =
        outputDirectory
            .map(directory -> directory.resolve(originalFile.getFileName()))
            .orElse(originalFile);
    try {
      if (outputDirectory.isPresent()) {
        Files.createDirectories(outputDirectory.get());
        AtomicFile.write(target, out -> Files.copy(normalizedFile, out));
        return;
      }
      AtomicFile.replace(target, out -> Files.copy(normalizedFile, out));
    } catch (IOException e) {
      throw AsamanException.badFile(
          target,
          "failed to write the file",
          e,
          Hint.of("pass a writable directory with `--output`"));
    }
    Path recordFile = Path.of(originalFile + BuildRecord.SUFFIX);
    if (Files.exists(recordFile)) {
      console.warning(
          Message.of("the build record " + recordFile + " is out of date")
              .withCause("it describes the wheel before it was rewritten")
              .withHints(Hint.of("delete the record, or rebuild the wheel to get a new one")));
    }
  }
}
