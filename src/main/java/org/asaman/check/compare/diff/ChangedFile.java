package org.asaman.check.compare.diff;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.asaman.gate.facts.ArchiveDifference;

/// A file that differs between two archives, with all its changed lines. All strings are already
/// escaped for display.
///
/// @param left a description of the file in the first archive; empty if the file was added
/// @param right a description of the file in the second archive; empty if the file was removed
/// @param notes descriptions of changes that `lines` cannot show, such as changed line endings
/// @param omission present if the diff of the content was left out, for example for a binary file
/// @param lines the hunks of a unified diff
public record ChangedFile(
    String path,
    Status status,
    String left,
    String right,
    List<String> notes,
    Optional<Omission> omission,
    List<String> lines) {
  public enum Status {
    ADDED,
    REMOVED,
    CHANGED;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public enum Omission {
    BINARY("it is a binary file"),
    FILE_LIMIT("it exceeds the limit of " + ChangedFileFinder.FILE_LIMIT + " for one file"),
    TOTAL_LIMIT("the diff has reached its limit of " + ChangedFileFinder.TOTAL_LIMIT);

    private final String reason;

    Omission(String reason) {
      this.reason = reason;
    }

    public String describe() {
      return "the content is not shown, because " + reason;
    }

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  public long countAddedLines() {
    return lines.stream().filter(line -> line.startsWith("+")).count();
  }

  public long countRemovedLines() {
    return lines.stream().filter(line -> line.startsWith("-")).count();
  }

  public boolean exceedsLimit() {
    return omission.filter(reason -> reason != Omission.BINARY).isPresent();
  }

  /// Converts this change to an [ArchiveDifference], without the diff lines.
  public ArchiveDifference toDifference() {
    ArchiveDifference.Kind kind =
        status != Status.CHANGED
            ? ArchiveDifference.Kind.MEMBER
            : omission.isPresent() ? ArchiveDifference.Kind.BINARY : ArchiveDifference.Kind.TEXT;
    String place =
        switch (status) {
          case ADDED -> "only right";
          case REMOVED -> "only left";
          case CHANGED -> "content";
        };
    return new ArchiveDifference(path, kind, place, left, right, List.of());
  }
}
