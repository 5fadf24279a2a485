package org.asaman.build.execution.failedbuild;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.asaman.build.execution.failedbuild.BuildFile.Kind;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.host.files.FilePermissions;
import org.jspecify.annotations.Nullable;

/// Copies a build's untrusted files into an empty directory, within fixed limits.
///
/// The copy has only directories and regular files, with owner-only permissions and printable
/// names. If not all files fit, those that are most likely to explain the failure are copied first.
final class FailedBuildCopier {
  /// @param maxEntries the maximum number of files and directories together
  record Limits(long maxBytes, int maxEntries, int maxDepth) {
    static final Limits DEFAULT = new Limits(500_000_000, 50_000, 50);
  }

  /// The copier lists up to this many times `maxEntries` entries, and then chooses which to copy.
  private static final int LISTED_PER_KEPT_ENTRY = 6;

  /// Matches logs and headers, such as `config.log`, `meson-log.txt` and `CMakeConfigureLog.yaml`.
  private static final Pattern LOG_OR_HEADER =
      Pattern.compile("(?i)(log(\\.(txt|yaml))?|\\.h(pp)?)$");

  private static final int LOG_OR_HEADER_DISCOUNT = 100;
  private static final long COST_PER_SIBLING = 1000;
  private static final int MAX_EXAMPLE_CHARS = 60;

  private enum Omission {
    OVER_LIMIT,
    TOO_DEEP,
    SPECIAL,
    NOT_COPIED
  }

  private static final class Entry {
    final @Nullable Entry parent;
    final BuildFile file;
    final int depth;

    /// Entries with a low cost are copied first.
    final long cost;

    /// The path of this directory's copy, or null if the copy has not been created yet.
    @Nullable Path copy;

    Entry(@Nullable Entry parent, BuildFile file, long cost) {
      this.parent = parent;
      this.file = file;
      this.depth = parent == null ? 0 : parent.depth + 1;
      this.cost = cost;
    }

    String path() {
      return (parent == null || depth == 1 ? "" : parent.path() + "/") + file.name();
    }
  }

  private final Limits limits;
  private final Map<Omission, List<Entry>> omitted = new EnumMap<>(Omission.class);
  private boolean isListingComplete = true;
  private long copiedBytes;
  private int copiedEntries;

  private FailedBuildCopier(Limits limits) {
    this.limits = limits;
  }

  /// Copies the contents of `directory` into `target`. Returns messages about the files that were
  /// skipped, one per reason (such as the size limit).
  ///
  /// @param inputNames the top-level entries to skip
  /// @throws IOException if nothing could be copied
  static List<String> copy(BuildFile directory, Set<String> inputNames, Path target, Limits limits)
      throws IOException {
    FailedBuildCopier copier = new FailedBuildCopier(limits);
    Entry root = new Entry(null, directory, 0);
    root.copy = target;
    List<Entry> entries = copier.listBreadthFirst(root, inputNames);
    entries.sort(Comparator.comparingLong(entry -> entry.cost));
    List<String> lines = new ArrayList<>();
    try {
      for (Entry entry : entries) {
        copier.copyEntry(entry).ifPresent(reason -> copier.omit(entry, reason));
      }
    } catch (IOException e) {
      lines.add("the copy is incomplete: " + ProblemFormatter.describe(e));
    }
    copier.omitted.forEach((reason, files) -> lines.add(copier.describe(reason, files)));
    if (!copier.isListingComplete) {
      lines.add("the build left too many files to examine them all");
    }
    return lines;
  }

  private List<Entry> listBreadthFirst(Entry root, Set<String> inputNames) throws IOException {
    List<Entry> entries = new ArrayList<>();
    Deque<Entry> directories = new ArrayDeque<>(List.of(root));
    int remainingEntries = limits.maxEntries() * LISTED_PER_KEPT_ENTRY;
    while (!directories.isEmpty()) {
      Entry directory = directories.remove();
      // One directory may use at most half of `remainingEntries`, so that a huge directory does not
      // prevent the others from being listed.
      int maxEntries = remainingEntries / 2;
      Optional<List<BuildFile>> listing = directory.file.list(maxEntries);
      if (listing.isEmpty()) {
        omit(directory, Omission.NOT_COPIED);
        continue;
      }
      List<BuildFile> files = listing.get();
      isListingComplete &= files.size() < maxEntries;
      remainingEntries -= files.size();
      for (BuildFile file : files.stream().sorted(Comparator.comparing(BuildFile::name)).toList()) {
        if (directory.depth == 0 && inputNames.contains(file.name())) {
          continue;
        }
        Entry entry = new Entry(directory, file, cost(file, files.size()));
        if (file.kind() == Kind.SPECIAL) {
          omit(entry, Omission.SPECIAL);
        } else if (entry.depth > limits.maxDepth()) {
          omit(entry, Omission.TOO_DEEP);
        } else {
          entries.add(entry);
          if (file.kind() == Kind.DIRECTORY) {
            directories.add(entry);
          }
        }
      }
    }
    return entries;
  }

  /// Returns a file's sort key: files with a lower cost are copied first. Small files, logs and
  /// headers are cheap. Each sibling in the same directory raises the cost, so that thousands of
  /// empty files in one directory cannot use up `maxEntries`.
  private long cost(BuildFile file, int siblingCount) {
    long cost = Math.min(file.size(), limits.maxBytes()) + siblingCount * COST_PER_SIBLING;
    return LOG_OR_HEADER.matcher(file.name()).find() ? cost / LOG_OR_HEADER_DISCOUNT : cost;
  }

  /// Copies an entry and creates its parents, or returns the reason why it is left out.
  private Optional<Omission> copyEntry(Entry entry) throws IOException {
    int newEntries = 0;
    for (Entry ancestor = entry;
        ancestor != null && ancestor.copy == null;
        ancestor = ancestor.parent) {
      newEntries++;
    }
    if (entry.file.size() > limits.maxBytes() - copiedBytes
        || newEntries > limits.maxEntries() - copiedEntries) {
      return Optional.of(Omission.OVER_LIMIT);
    }
    Path copy;
    try {
      copy = create(entry);
    } catch (IOException | InvalidPathException _) {
      // The name is too long, is taken, or cannot be written in this system's encoding.
      return Optional.of(Omission.NOT_COPIED);
    }
    if (entry.file.kind() == Kind.DIRECTORY) {
      return Optional.empty();
    }
    copiedBytes += entry.file.size();
    boolean isCopied = false;
    try (OutputStream out = Files.newOutputStream(copy, StandardOpenOption.WRITE)) {
      isCopied = entry.file.copyTo(out);
    } finally {
      if (!isCopied) {
        Files.delete(copy);
      }
    }
    return isCopied ? Optional.empty() : Optional.of(Omission.NOT_COPIED);
  }

  /// Creates an empty file or directory for `entry`, and for each of its parents that has none.
  private Path create(Entry entry) throws IOException {
    if (entry.copy != null) {
      return entry.copy;
    }
    Path path = create(Objects.requireNonNull(entry.parent)).resolve(safeName(entry.file.name()));
    if (entry.file.kind() == Kind.DIRECTORY) {
      entry.copy = FilePermissions.createPrivateFolder(path);
    } else {
      String mode = entry.file.kind() == Kind.EXECUTABLE ? "rwx------" : "rw-------";
      Files.createFile(path, FilePermissions.modeAttributes(path, mode));
    }
    copiedEntries++;
    return path;
  }

  /// Escapes control characters and path separators in a file name, and renames `.`, `..` and
  /// `.git`. A copied `.git` would be dangerous: shell prompts and editors run git automatically,
  /// and git runs the programs that `.git/config` specifies.
  private static String safeName(String name) {
    String printableName = DisplayTextSanitizer.escape(name).replace('\\', '%').replace('/', '%');
    return Set.of(".", "..", ".git").contains(printableName.toLowerCase(Locale.ROOT))
        ? "%" + printableName
        : printableName;
  }

  private void omit(Entry entry, Omission reason) {
    omitted.computeIfAbsent(reason, _ -> new ArrayList<>()).add(entry);
  }

  private String describe(Omission reason, List<Entry> entries) {
    String description =
        switch (reason) {
          case OVER_LIMIT ->
              String.format(
                  Locale.ROOT,
                  "to stay within %s and %,d files",
                  ProblemFormatter.formatMegabytes(limits.maxBytes()),
                  limits.maxEntries());
          case TOO_DEEP -> "below " + limits.maxDepth() + " levels of directories";
          case SPECIAL -> "as symlinks or special files";
          case NOT_COPIED -> "as impossible to copy";
        };
    Entry largest = Collections.max(entries, Comparator.comparingLong(entry -> entry.file.size()));
    return "left out "
        + description
        + ": "
        + DisplayTextSanitizer.truncate(largest.path(), MAX_EXAMPLE_CHARS)
        + (entries.size() > 1 ? " and " + (entries.size() - 1) + " more" : "");
  }
}
