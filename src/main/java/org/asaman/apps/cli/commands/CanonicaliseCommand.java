package org.asaman.apps.cli.commands;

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
import org.asaman.apps.cli.terminal.ExitCode;
import org.asaman.engine.host.files.AtomicFile;
import org.asaman.engine.host.files.RecursiveDeleter;
import org.asaman.engine.service.request.BuildSettings;
import org.asaman.engine.source.sdist.CanonicalSdist;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.wheel.CanonicalWheel;
import org.asaman.formats.wheel.ValidatedWheel;
import org.asaman.formats.wheel.WheelNormalizationNote;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `asaman canonicalize`: wheels and sdists with the bytes that any machine would give them.
@Command(
    name = "canonicalize",
    customSynopsis = "asaman canonicalize ARCHIVE... [-o DIR] [--check]",
    header = "Rewrite wheels and source distributions so that equal content has equal bytes.",
    description =
        "The content of files stays as it is. Order, times, modes, owners, compression and RECORD"
            + " become those of asaman's own wheels. Lists every change.",
    exitCodeList = {
      "0:all is well",
      "1:a file is not a valid wheel or sdist, or with --check not canonical"
    })
public final class CanonicaliseCommand extends ProgramCommand {
  @Parameters(
      paramLabel = "ARCHIVE",
      arity = "1..*",
      description = "A wheel, or a source distribution (.tar.gz).")
  List<Path> files = List.of();

  @Option(
      names = {"-o", "--output"},
      paramLabel = "DIR",
      description = "Write here instead of replacing each file.")
  Optional<Path> output = Optional.empty();

  @Option(names = "--check", description = "Write nothing, and show which files are canonical.")
  boolean check;

  @Option(
      names = {"--source-date-epoch", "--sde"},
      paramLabel = "TIME",
      converter = SourceDateEpochConverter.class,
      description =
          "Set the time of all files: seconds, or an ISO date (default: $SOURCE_DATE_EPOCH or "
              + BuildSettings.DEFAULT_EPOCH
              + ").")
  Optional<Long> epoch = Optional.empty();

  @Option(
      names = {"-q", "--quiet"},
      description = "Show errors only.")
  boolean quiet;

  /// The canonical form of one file, and what is different in it.
  private record Form(Path file, Digest digest, List<String> changes) {}

  @Override
  public Integer call() {
    throwUsageIf(check && output.isPresent(), "--check writes nothing", Hint.of("leave -o out"));
    Set<String> names = new HashSet<>();
    for (Path file : files) {
      throwUsageIf(
          output.isPresent() && !names.add(String.valueOf(file.getFileName())),
          "two files are named " + file.getFileName(),
          Hint.of("write them into different folders"));
    }
    long seconds = epoch.orElseGet(this::environmentsEpoch);
    int exitCode = ExitCode.OK;
    for (Path file : files) {
      try {
        boolean changed = canonicalise(file, seconds);
        exitCode = check && changed ? Math.max(exitCode, ExitCode.FAILED) : exitCode;
      } catch (AsamanException e) {
        console.problem(e.problem());
        exitCode = Math.max(exitCode, ExitCode.of(e.problem()));
      }
    }
    return exitCode;
  }

  /// What the specification of SOURCE_DATE_EPOCH asks of every program that writes times.
  private long environmentsEpoch() {
    String text = console.environment().getOrDefault("SOURCE_DATE_EPOCH", "");
    if (text.isEmpty()) {
      return BuildSettings.DEFAULT_EPOCH;
    }
    throwUsageIf(
        !text.matches("[0-9]{1,10}"),
        "SOURCE_DATE_EPOCH '" + text + "' is not a number of seconds",
        Hint.of("unset it or pass --source-date-epoch"));
    return Long.parseLong(text);
  }

  /// Whether the file's bytes are others than those of its canonical form.
  private boolean canonicalise(Path file, long seconds) {
    boolean inPlace = output.isEmpty() && !check;
    if (!Files.isRegularFile(file)) {
      throw AsamanException.badFile(file, "is not a file", Hint.of("name a wheel or an sdist"));
    }
    if (inPlace && Files.isSymbolicLink(file)) {
      throw AsamanException.badFile(
          file, "is a link", Hint.of("name the file itself, or another folder with -o"));
    }
    try {
      Path work = Files.createTempDirectory("asaman-");
      try {
        Form form = form(file, copy(file, work, inPlace), work, seconds);
        boolean changed = !form.changes().isEmpty();
        if (output.isPresent() || (inPlace && changed)) {
          write(form.file(), file);
        }
        if (!quiet) {
          String word = !changed ? "canonical" : check ? "not canonical" : "rewritten";
          console.line(word + "  " + file + "  sha256:" + form.digest().hash());
          form.changes().forEach(change -> console.line("  " + change));
        }
        return changed;
      } finally {
        RecursiveDeleter.delete(work);
      }
    } catch (IOException e) {
      throw AsamanException.unreadable(file, e);
    }
  }

  /// A copy that nobody else can exchange while it is read. What takes the place of a file is made
  /// of that very file, not of what a link leads to.
  private static Path copy(Path file, Path work, boolean inPlace) throws IOException {
    Path copy = Files.createDirectory(work.resolve("given")).resolve(file.getFileName());
    OpenOption[] options =
        inPlace ? new OpenOption[] {LinkOption.NOFOLLOW_LINKS} : new OpenOption[0];
    try (InputStream in = Files.newInputStream(file, options)) {
      long _ = Files.copy(in, copy);
    }
    return copy;
  }

  private static Form form(Path file, Path copy, Path work, long seconds) {
    try {
      return form(copy, work, seconds);
    } catch (AsamanException e) {
      throw new AsamanException(ofFile(e.problem(), copy.toString(), file.toString()), e);
    }
  }

  private static Form form(Path file, Path work, long seconds) {
    if (CanonicalSdist.hasSdistExtension(file)) {
      CanonicalSdist sdist = CanonicalSdist.write(file, work, seconds);
      return new Form(sdist.file(), sdist.digest(), sdist.changes());
    }
    if (!file.toString().endsWith(".whl")) {
      throw AsamanException.badFile(
          file, "is neither a wheel nor an sdist", Hint.of("name a .whl or .tar.gz file"));
    }
    try (ValidatedWheel wheel = ValidatedWheel.openToRewrite(file, ArchiveLimits.DEFAULT)) {
      CanonicalWheel written = CanonicalWheel.write(wheel, work, seconds);
      return new Form(
          written.file(),
          written.digest(),
          written.changes().stream().map(WheelNormalizationNote::sentence).toList());
    }
  }

  /// What is wrong with the copy is wrong with the file.
  private static Problem ofFile(Problem problem, String copy, String file) {
    return switch (problem) {
      case Problem.Multiple(List<Problem> all) ->
          new Problem.Multiple(all.stream().map(each -> ofFile(each, copy, file)).toList());
      case Problem.BadWheel(String path, String member, String what) when path.equals(copy) ->
          new Problem.BadWheel(file, member, what);
      case Problem.BadArchive(String path, String member, String what) when path.equals(copy) ->
          new Problem.BadArchive(file, member, what);
      case Problem.BadFile(String path, Message message) when path.equals(copy) ->
          new Problem.BadFile(file, message);
      case Problem other -> other;
    };
  }

  /// Puts the canonical form of a file into the output folder, or in the place of the file.
  private void write(Path made, Path file) {
    Path target = output.map(folder -> folder.resolve(file.getFileName())).orElse(file);
    try {
      if (output.isPresent()) {
        Files.createDirectories(output.get());
        AtomicFile.write(target, out -> Files.copy(made, out));
        return;
      }
      AtomicFile.replace(target, out -> Files.copy(made, out));
    } catch (IOException e) {
      throw AsamanException.badFile(
          target, "cannot be written", e, Hint.of("name another folder with -o"));
    }
    Path record = Path.of(file + BuildRecord.SUFFIX);
    if (Files.exists(record)) {
      console.warning(Message.of(record + " describes the wheel as it was before"));
    }
  }
}
