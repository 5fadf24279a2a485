package org.asaman.cli.commands;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.cli.terminal.ExitCode;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.host.cache.CacheCleaner;
import org.asaman.host.cache.CacheCleaner.RepairResult;
import org.asaman.host.cache.CacheCleaner.Size;
import org.asaman.host.cache.CachePurger;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.process.OperatingSystem;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/// Implements `asaman cache`, which shows the cache's disk usage and can prune or repair the cache.
@Command(
    name = "cache",
    customSynopsis = {
      "asaman cache [--max-size SIZE] [--unused DAYS] [--repair]",
      "asaman cache clean [--force]",
      "asaman cache prune [--ci] [--force]"
    },
    header = "Show, clean, prune or repair the cache.",
    description =
        "The cache holds downloads, results, logs and build environments. Once a day,"
            + " asaman prunes it to its size limit, starting with the least recently used"
            + " entries. Entries in use are kept. The cache also has copies of the wheels that a sync has"
            + " deleted or replaced, which `clean` and `prune` keep.",
    exitCodeList = "0:success",
    footer = {"asaman cache clean", "asaman cache --unused 30", "asaman cache --max-size 5GB"})
public final class CacheCommand extends AbstractCliCommand {
  /// Maps each cache subdirectory to its description in the disk usage report.
  private static final Map<String, String> SECTION_DESCRIPTIONS =
      Map.of(
          "cas",
          "downloads, sources and wheels",
          "ac",
          "records of earlier builds",
          "trees",
          "build environments",
          "roots",
          "root file systems",
          "git",
          "repositories",
          "saved",
          "copies of deleted wheels",
          "logs",
          "build logs",
          "failed",
          "directories of failed builds");

  enum Action {
    CLEAN,
    PRUNE;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "ACTION",
      description =
          "clean (remove all entries) or prune (remove build environments and the directories of failed builds).")
  Optional<Action> action = Optional.empty();

  /// uv accepts package names here. asaman parses them only to reject them with a helpful error.
  @Parameters(index = "1..*", paramLabel = "PACKAGE", hidden = true)
  List<String> packages = List.of();

  @Option(
      names = "--ci",
      description =
          "With `prune`, also remove downloads and logs. Keep the wheels that were built from source.")
  boolean prunesForCi;

  @Option(
      names = "--force",
      description =
          "With `clean` or `prune`, do not wait for other asaman commands, which may then fail.")
  boolean force;

  @Option(
      names = "--max-size",
      paramLabel = "SIZE",
      converter = ByteSizeConverter.class,
      description =
          "Set the size limit, such as 500MB or 50GB, and prune the cache to it now"
              + " (default: 20GB).")
  Optional<Long> maxSizeBytes = Optional.empty();

  @Option(
      names = "--unused",
      paramLabel = "DAYS",
      description = "Delete entries not used for this many days.")
  Optional<Integer> maxUnusedDays = Optional.empty();

  @Option(
      names = "--repair",
      description =
          "Check every file's hash, and delete damaged files. Also delete all build"
              + " environments, which have no hash and are recreated when needed.")
  boolean repair;

  @Option(
      names = "--cache-dir",
      paramLabel = "DIR",
      description = "The cache directory (default: your system's, such as ~/.cache/asaman).")
  Optional<Path> cacheDirectory = Optional.empty();

  @Override
  public Integer call() throws InterruptedException {
    checkUsage();
    Path root =
        cacheDirectory.orElseGet(() ->
            CommonCommandOptions.defaultCacheDirectory(
                console.environment(), OperatingSystem.current()));
    try {
      if (action.isPresent()) {
        new CachePurgeRunner(console, root, selectScope(), force).run();
      } else if (!Files.exists(root)) {
        console.printLine(root + " does not exist, so the cache is empty");
      } else {
        try (DiskCacheStore store = DiskCacheStore.open(root)) {
          cleanAndPrintUsage(store.root(), store.cleaner());
        }
      }
      return ExitCode.OK;
    } catch (IOException e) {
      throw AsamanException.badFile(
          root,
          "failed to read or write the cache",
          e,
          Hint.of("check the directory's permissions"));
    }
  }

  private void checkUsage() {
    throwUsageIf(
        maxUnusedDays.filter(days -> days < 0).isPresent(),
        "`--unused` must be 0 or more days, but is " + maxUnusedDays.orElse(0));
    throwUsageIf(
        !packages.isEmpty(),
        "cannot remove single packages, as the cache stores files by their hashes",
        Hint.of("to remove the entries of all packages, leave out the names"),
        Hint.of(
            "to build a package again without the cache, pass a new `--cache-dir` to that command"));
    throwUsageIf(
        prunesForCi && !action.equals(Optional.of(Action.PRUNE)),
        "`--ci` requires `prune`",
        Hint.command(
            "to keep only the results of builds, run", "asaman", "cache", "prune", "--ci"));
    throwUsageIf(force && action.isEmpty(), "`--force` requires `clean` or `prune`");
    throwUsageIf(
        action.isPresent() && (maxSizeBytes.isPresent() || maxUnusedDays.isPresent() || repair),
        "`clean` and `prune` cannot be combined with `--max-size`, `--unused` or `--repair`",
        Hint.of("run them as two commands"));
  }

  private CachePurger.Scope selectScope() {
    if (action.equals(Optional.of(Action.CLEAN))) {
      return CachePurger.Scope.ALL;
    }
    return prunesForCi ? CachePurger.Scope.ALL_BUT_RESULTS : CachePurger.Scope.ENVIRONMENTS;
  }

  private void cleanAndPrintUsage(Path root, CacheCleaner cleaner) throws IOException {
    if (maxSizeBytes.isPresent()) {
      cleaner.writeSizeLimit(maxSizeBytes.get());
    }
    if (repair) {
      RepairResult repairResult = cleaner.repair();
      console.printLine(
          repairResult.corruptFiles() == 0
              ? "no file is damaged"
              : "removed "
                  + ProblemFormatter.pluralize(repairResult.corruptFiles(), "damaged file")
                  + ", which asaman will download or build again");
      if (repairResult.foldersInUse() > 0) {
        console.warning(
            Message.of(
                    "skipped "
                        + repairResult.foldersInUse()
                        + " of the cached build environments and root file systems")
                .withCause("other asaman commands are using them")
                .withHints(Hint.of("run this command again when they have finished")));
      }
    }
    if (maxSizeBytes.isPresent() || maxUnusedDays.isPresent()) {
      Duration maxUnusedAge = Duration.ofDays(maxUnusedDays.orElse(Integer.MAX_VALUE));
      Size removedSize = cleaner.prune(maxUnusedAge, cleaner.readSizeLimit());
      console.printLine("removed " + formatSize(removedSize.bytes()));
    }
    Map<String, Size> sizes = cleaner.sizesBySection();
    long totalBytes = sizes.values().stream().mapToLong(Size::bytes).sum();
    console.printLine(
        root
            + " takes "
            + formatSize(totalBytes)
            + ", and its limit is "
            + formatSize(cleaner.readSizeLimit()));
    sizes.forEach((section, size) -> {
      if (size.count() > 0) {
        console.printLine(
            "%9s  %s".formatted(formatSize(size.bytes()), SECTION_DESCRIPTIONS.get(section)));
      }
    });
  }

  /// Formats a size in decimal units (1 kB is 1000 bytes), such as `1.5 GB` or `320 MB`.
  static String formatSize(long bytes) {
    String[] units = {"bytes", "kB", "MB", "GB", "TB"};
    double size = bytes;
    int unitIndex = 0;
    while (size >= 999.5 && unitIndex < units.length - 1) {
      size /= 1000;
      unitIndex++;
    }
    String format = unitIndex > 0 && size < 9.95 ? "%.1f %s" : "%.0f %s";
    return String.format(Locale.ROOT, format, size, units[unitIndex]).replace(".0 ", " ");
  }

  /// Parses a size such as `1.5GB` (decimal) or `2GiB` (binary) into a number of bytes.
  static final class ByteSizeConverter implements ITypeConverter<Long> {
    private static final Pattern SIZE_PATTERN =
        Pattern.compile("([0-9]{1,6}(?:\\.[0-9]{1,3})?) ?([kMGT])(i?)B?", Pattern.CASE_INSENSITIVE);

    @Override
    public Long convert(String value) {
      Matcher matcher = SIZE_PATTERN.matcher(value);
      if (!matcher.matches()) {
        throw new TypeConversionException("'" + value + "' is not a size such as 500MB or 50GB");
      }
      int power = "KMGT".indexOf(matcher.group(2).toUpperCase(Locale.ROOT)) + 1;
      int base = matcher.group(3).isEmpty() ? 1000 : 1024;
      return Math.round(Double.parseDouble(matcher.group(1)) * Math.pow(base, power));
    }
  }
}
