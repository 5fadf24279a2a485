package org.asaman.cli.terminal;

import static org.asaman.formats.problem.ProblemFormatter.pluralize;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.asaman.check.compare.diff.ChangedFile;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.wheel.WheelPath;

/// Prints the changes between two releases as a unified diff. A long diff is truncated, but the
/// name of every changed file is still printed.
public final class ChangedFilesPrinter {
  private static final int MAX_LINES = 2000;
  private static final int MAX_LINE_CHARS = 1000;

  private final Console console;
  private final boolean printsEverything;
  private int printedLineCount;
  private boolean isCut;

  public ChangedFilesPrinter(Console console, boolean printsEverything) {
    this.console = console;
    this.printsEverything = printsEverything;
  }

  public void print(List<ChangedFile> files) {
    if (files.isEmpty()) {
      return;
    }
    files.forEach(this::printFile);
    console.printLine("");
    // Total the metadata files separately, so that the first total matches `asaman review`.
    Map<Boolean, List<ChangedFile>> parts =
        files.stream()
            .collect(Collectors.partitioningBy(file -> WheelPath.isInDistInfo(file.path())));
    parts.forEach((isMetadata, part) -> {
      if (!part.isEmpty()) {
        console.printLine(
            "%s, +%d -%d"
                .formatted(
                    pluralize(part.size(), isMetadata ? "metadata file" : "file"),
                    part.stream().mapToLong(ChangedFile::countAddedLines).sum(),
                    part.stream().mapToLong(ChangedFile::countRemovedLines).sum()));
      }
    });
    long oversizedCount = files.stream().filter(ChangedFile::exceedsLimit).count();
    long binaryCount =
        files.stream().filter(file -> file.omission().isPresent()).count() - oversizedCount;
    if (binaryCount > 0) {
      console.printLine("not shown: " + pluralize(binaryCount, "binary file"));
    }
    if (oversizedCount > 0) {
      console.printLine(
          "not shown: " + pluralize(oversizedCount, "file") + " beyond the size limit");
      console.printResultHint(Hint.of("to read such a file, download and unpack both archives"));
    }
  }

  /// Returns true if [#print] left out text to keep the output short.
  public boolean isCut() {
    return isCut;
  }

  private void printFile(ChangedFile file) {
    console.printLine("");
    String size =
        file.lines().isEmpty()
            ? ""
            : " (+%d -%d)".formatted(file.countAddedLines(), file.countRemovedLines());
    console.printStyledLine("", file.status() + " " + file.path() + size, "bold");
    file.notes().forEach(this::printRemark);
    file.omission()
        .ifPresent(omission -> {
          printRemark(omission.describe());
          if (!file.left().isEmpty()) {
            printRemark("old: " + file.left());
          }
          if (!file.right().isEmpty()) {
            printRemark("new: " + file.right());
          }
        });
    int lineCount = file.lines().size();
    int shownCount =
        printsEverything ? lineCount : Math.min(lineCount, MAX_LINES - printedLineCount);
    file.lines().subList(0, shownCount).forEach(this::printDiffLine);
    printedLineCount += shownCount;
    if (shownCount < lineCount) {
      printCut(pluralize(lineCount - shownCount, "line") + " of this diff");
    }
  }

  private void printDiffLine(String line) {
    String colour =
        switch (line.charAt(0)) {
          case '-' -> "red";
          case '+' -> "green";
          case '@' -> "cyan";
          default -> "";
        };
    int length = printsEverything ? line.length() : Math.min(line.length(), MAX_LINE_CHARS);
    console.printStyledLine("", line.substring(0, length), colour);
    if (length < line.length()) {
      printCut(pluralize(line.length() - length, "character") + " of this line");
    }
  }

  private void printCut(String omittedPart) {
    isCut = true;
    printRemark("cut: " + omittedPart);
  }

  /// Prints a remark in the style of git's `\ No newline at end of file`. A file's content cannot
  /// imitate such a line, because content lines never start with a backslash.
  private void printRemark(String text) {
    console.printStyledLine("", "\\ " + text, "yellow");
  }
}
