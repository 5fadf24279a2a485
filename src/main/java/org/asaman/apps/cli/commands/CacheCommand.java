package org.asaman.apps.cli.commands;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.apps.cli.terminal.ExitCode;
import org.asaman.engine.host.cache.CacheCleaner;
import org.asaman.engine.host.cache.CacheCleaner.RepairResult;
import org.asaman.engine.host.cache.CacheCleaner.Size;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.host.process.OperatingSystem;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/// `asaman cache`: what is remembered between runs, and how much it may take.
@Command(
    name = "cache",
    customSynopsis = "asaman cache [--max-size SIZE] [--unused DAYS] [--repair]",
    header = "Show how large the cache is, make it smaller, or repair it.",
    description =
        "The cache holds downloads, results, logs and build environments. Once a day, asaman checks"
            + " its size, and above the limit deletes what you have not used for longest. What"
            + " running commands use stays. When no asaman runs, you can also delete the whole"
            + " folder: later runs take longer, and the old logs are gone.",
    exitCodeList = "0:all is well",
    footer = {"asaman cache --unused 30", "asaman cache --max-size 5GB"})
public final class CacheCommand extends ProgramCommand {
  /// What the parts hold, in the order in which they are shown.
  private static final Map<String, String> PARTS =
      Map.of(
          "cas",
          "downloads, sources and wheels",
          "ac",
          "what was built from what",
          "trees",
          "build environments",
          "roots",
          "root file systems",
          "git",
          "repositories",
          "saved",
          "copies of deleted wheels",
          "logs",
          "build logs");

  @Option(
      names = "--max-size",
      paramLabel = "SIZE",
      converter = Bytes.class,
      description =
          "Shrink the cache to this size now, such as 500MB or 50GB, and keep this limit (default:"
              + " 20GB).")
  Optional<Long> limit = Optional.empty();

  @Option(
      names = "--unused",
      paramLabel = "DAYS",
      description = "Delete what you have not used for so many days.")
  Optional<Integer> unused = Optional.empty();

  @Option(
      names = "--repair",
      description =
          "Check every file by its hash, and delete what is damaged. Also deletes all build"
              + " environments, which have no hash; asaman creates them again.")
  boolean repair;

  @Option(
      names = {"--cache-dir", "--store"},
      paramLabel = "DIR",
      description =
          "Use this cache (default: asaman in your system's folder for caches, such as ~/.cache).")
  Optional<Path> folder = Optional.empty();

  @Override
  public Integer call() {
    throwUsageIf(
        unused.filter(days -> days < 0).isPresent(),
        "--unused " + unused.orElse(0) + " is not a number of days",
        Hint.of("use 0 or more"));
    Path root =
        folder.orElseGet(() ->
            CommonCommandOptions.usualStore(console.environment(), OperatingSystem.current()));
    if (!Files.exists(root)) {
      console.line(root + " is not there yet");
      return ExitCode.OK;
    }
    try (DiskCacheStore store = DiskCacheStore.open(root)) {
      run(store.root(), store.cleaner());
      return ExitCode.OK;
    } catch (IOException e) {
      throw AsamanException.badFile(
          root, "the cache cannot be read or written", e, Hint.of("correct its permissions"));
    }
  }

  private void run(Path root, CacheCleaner cleaning) throws IOException {
    if (limit.isPresent()) {
      cleaning.writeSizeLimit(limit.get());
    }
    if (repair) {
      RepairResult repaired = cleaning.repair();
      console.line(
          repaired.corruptFiles() == 0
              ? "no file is damaged"
              : "removed " + repaired.corruptFiles() + " damaged files; asaman gets them again");
      if (repaired.foldersInUse() > 0) {
        console.warning(
            Message.of(
                "not checked, as other commands use them: "
                    + repaired.foldersInUse()
                    + " build environments or root file systems; repeat this when no asaman runs"));
      }
    }
    if (limit.isPresent() || unused.isPresent()) {
      Duration age = Duration.ofDays(unused.orElse(Integer.MAX_VALUE));
      Size removed = cleaning.prune(age, cleaning.readSizeLimit());
      console.line("removed " + text(removed.bytes()));
    }
    Map<String, Size> sizes = cleaning.sizesBySection();
    long all = sizes.values().stream().mapToLong(Size::bytes).sum();
    console.line(root + " takes " + text(all) + ", and may take " + text(cleaning.readSizeLimit()));
    sizes.forEach((part, size) -> {
      if (size.count() > 0) {
        console.line(String.format(Locale.ROOT, "%9s  %s", text(size.bytes()), PARTS.get(part)));
      }
    });
  }

  /// Three digits, in units of a thousand.
  static String text(long bytes) {
    String[] units = {"bytes", "kB", "MB", "GB", "TB"};
    double size = bytes;
    int unit = 0;
    while (size >= 999.5 && unit < units.length - 1) {
      size /= 1000;
      unit++;
    }
    String format = unit > 0 && size < 9.95 ? "%.1f %s" : "%.0f %s";
    return String.format(Locale.ROOT, format, size, units[unit]).replace(".0 ", " ");
  }

  /// Reads sizes such as `1.5GB`.
  static final class Bytes implements ITypeConverter<Long> {
    private static final Pattern SIZE =
        Pattern.compile("([0-9]{1,6}(?:\\.[0-9]{1,3})?) ?([kMGT])i?B?", Pattern.CASE_INSENSITIVE);

    @Override
    public Long convert(String value) {
      Matcher size = SIZE.matcher(value);
      if (!size.matches()) {
        throw new TypeConversionException("'" + value + "' is not a size such as 500MB or 50GB");
      }
      int power = "KMGT".indexOf(size.group(2).toUpperCase(Locale.ROOT)) + 1;
      return Math.round(Double.parseDouble(size.group(1)) * Math.pow(1000, power));
    }
  }
}
