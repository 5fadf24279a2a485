package org.asaman.report;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.asaman.check.result.UpdateRemark;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.gate.Outcome;
import org.asaman.gate.Reason;
import org.asaman.gate.facts.FileExecutionRisk;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.VerificationFindingDetail.NewBehavior;
import org.asaman.gate.facts.VerificationFindingDetail.SourceLine;
import org.asaman.gate.facts.VerificationFindingDetail.Wait;

/// Formats the indented lines below one row of the table of package updates: why the update was
/// stopped, and what is new in the release.
///
/// @param width the column at which sentences wrap. Quoted source code is never wrapped
/// @param maxLines the maximum number of lines below the row
record UpdateDetailFormatter(VerificationReport report, UpdateRow row, int width, int maxLines) {
  /// The value of `maxLines` without `-v`. A stopped update then takes at most eight lines,
  /// including its table row.
  static final int SHORT_LINES = 7;

  private static final String INDENT = "  ";
  private static final String REMARK_LABEL = INDENT + "new: ";
  private static final int MAX_PREVIEW_LINES = 8;
  private static final int SHORT_PREVIEW_LINES = 3;
  private static final int MAX_LOG_LINES = 5;
  private static final int MAX_REMARK_LINES = 3;
  private static final DateTimeFormatter TIME_FORMAT =
      DateTimeFormatter.ofPattern("d MMMM 'at' HH:mm 'UTC'", Locale.ENGLISH)
          .withZone(ZoneOffset.UTC);

  /// The output lines that describe `findings`. If `findings` is empty, the lines describe a
  /// problem of the whole release.
  ///
  /// @param quote the lines that quote the file, which follow `text`
  private record Block(List<String> text, List<String> quote, List<VerificationFinding> findings) {
    List<String> lines() {
      return Stream.concat(text.stream(), quote.stream()).toList();
    }
  }

  List<String> format() {
    List<String> remarks =
        formatRemarks(
            maxLines > SHORT_LINES ? maxLines : row.stops().isEmpty() ? MAX_REMARK_LINES : 1);
    return Stream.concat(
            formatStops(maxLines - Math.min(remarks.size(), 1)).stream(), remarks.stream())
        .toList();
  }

  /// Formats the update's remarks as at most `lineLimit` lines such as `new: A; B; and 2 more`. A
  /// remark is never split across lines.
  private List<String> formatRemarks(int lineLimit) {
    List<String> items = row.listRemarks().stream().map(DisplayTextSanitizer::escape).toList();
    List<String> lines = new ArrayList<>();
    int next = 0;
    while (next < items.size() && lines.size() < lineLimit) {
      boolean isLast = lines.size() == lineLimit - 1;
      int start = next++;
      IntFunction<String> rest =
          end -> isLast && end < items.size() ? "; and " + (items.size() - end) + " more" : "";
      IntFunction<String> line = end -> REMARK_LABEL + String.join("; ", items.subList(start, end));
      while (next < items.size()
          && (line.apply(next + 1) + rest.apply(next + 1)).length() <= width) {
        next++;
      }
      String text = line.apply(next);
      lines.add(
          (maxLines > SHORT_LINES ? text : shorten(text, width - rest.apply(next).length()))
              + rest.apply(next));
    }
    return lines;
  }

  /// Shortens a line by removing its middle. The end is preserved, because it often holds a file
  /// name.
  private static String shorten(String line, int maxChars) {
    int tailChars = Math.max(0, maxChars / 3);
    return line.length() <= maxChars || tailChars == 0
        ? line
        : DisplayTextSanitizer.truncate(line, maxChars - tailChars - 1)
            + line.substring(line.length() - tailChars);
  }

  /// Explains in at most `lineLimit` lines why the update was stopped, most serious finding first.
  /// The first file's lines may be truncated. Any later file that does not fit completely is only
  /// included in a final `and 3 more files`. The other files that an acceptance covers follow,
  /// beyond the limit.
  List<String> formatStops(int lineLimit) {
    List<Block> blocks = new ArrayList<>();
    row.findWait().ifPresent(wait -> blocks.add(describe(wait)));
    // One file can stop an update for two reasons, and is quoted only for the first.
    Set<String> quotedPaths = new HashSet<>();
    WheelsWithSameFindings.groupBy(row.stops().stream().flatMap(this::listBlocks), Block::lines)
        .map(List::getFirst)
        .forEach(block ->
            blocks.add(
                block.quote().isEmpty() || quotedPaths.add(block.findings().getFirst().path())
                    ? block
                    : new Block(block.text(), List.of(), block.findings())));
    List<String> lines = new ArrayList<>();
    int shownCount = 0;
    for (Block block : blocks) {
      int room = lineLimit - lines.size() - (shownCount < blocks.size() - 1 ? 1 : 0);
      boolean isFirstFile =
          blocks.subList(0, shownCount).stream().allMatch(shown -> shown.findings().isEmpty());
      if (block.lines().size() > room && !(isFirstFile && room > 1)) {
        break;
      }
      block.lines().stream().limit(room).forEach(lines::add);
      shownCount++;
    }
    List<Block> omitted = blocks.subList(shownCount, blocks.size());
    List<VerificationFinding> files =
        omitted.stream().flatMap(block -> block.findings().stream()).toList();
    if (!omitted.isEmpty()) {
      String text =
          files.isEmpty()
              ? "and " + ProblemFormatter.pluralize(omitted.size(), "more problem")
              : VerificationFindingFormatter.formatOmittedFiles(files);
      lines.add(shorten(INDENT + DisplayTextSanitizer.escape(text), width));
    }
    for (String context : listContext()) {
      if (lines.size() + wrap(context).size() <= lineLimit) {
        lines.addAll(wrap(context));
      }
    }
    describeOtherCoveredFiles().ifPresent(sentence -> lines.addAll(wrap(sentence)));
    return lines;
  }

  /// Names the files that do not stop this run, but differ from the commit. An entry that accepts
  /// the update covers them too, when a sync builds the sdist or `--strict` stops them.
  private Optional<String> describeOtherCoveredFiles() {
    List<String> paths =
        row.files().stream()
            .filter(file -> !file.fails() && file.reason().mayStopAnotherRun())
            .flatMap(file -> file.observation().finding().stream())
            .sorted(VerificationFinding.WORST_FIRST)
            .map(VerificationFinding::path)
            .distinct()
            .toList();
    return row.stops().isEmpty() || paths.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "also not from the commit, and accepted with the update: "
                + ProblemFormatter.abbreviateList(paths, maxLines));
  }

  /// Returns the lines that say where the findings are: the affected wheel or sdist, if the release
  /// has several, and the URL of the git repository.
  private List<String> listContext() {
    List<String> archives =
        row.files().stream()
            .filter(file -> file.outcome() == Outcome.STOPPED)
            .map(file -> file.observation().archive())
            .distinct()
            .toList();
    List<String> lines = new ArrayList<>();
    if (!archives.isEmpty() && report.hasOtherWheelsInRelease(row.firstResult().artifact())) {
      lines.add("in " + ProblemFormatter.abbreviateList(archives, 1));
    }
    if (row.findWait().isEmpty()
        && row.stops().stream().anyMatch(stop -> stop.repositoryProblems().isEmpty())) {
      describeRepository().ifPresent(lines::add);
    }
    return lines;
  }

  private Optional<String> describeRepository() {
    return row.source().map(source -> "repository: " + source.repositoryUrl());
  }

  private Stream<Block> listBlocks(WheelsWithSameFindings stop) {
    List<String> sentences = new ArrayList<>();
    if (!stop.messageDescribesFirstFinding()) {
      Message message = stop.message();
      sentences.add(message.summary());
      message.causes().forEach(cause -> sentences.add("cause: " + cause));
      message.output().stream()
          .skip(Math.max(0, message.output().size() - MAX_LOG_LINES))
          .forEach(line -> sentences.add("| " + line));
      sentences.addAll(message.details());
      describeRepository()
          .filter(_ -> !stop.repositoryProblems().isEmpty())
          .ifPresent(sentences::add);
    }
    if (row.files().stream().anyMatch(file -> file.reason() == Reason.UNREAD_SUBMODULE)) {
      row.description().unreadSubmodule().ifPresent(problem -> sentences.add(problem.describe()));
    }
    List<Block> blocks = new ArrayList<>();
    if (!sentences.isEmpty()) {
      blocks.add(
          new Block(
              sentences.stream().flatMap(text -> wrap(text).stream()).toList(),
              List.of(),
              List.of()));
    }
    for (List<VerificationFinding> findings :
        VerificationFindingFormatter.groupByDirectory(
            stop.findings().stream()
                .filter(finding -> finding.findWait().isEmpty() || row.findWait().isEmpty())
                .toList())) {
      Optional<NewBehavior> behavior = findings.getFirst().newBehavior();
      blocks.add(
          behavior
              .map(found -> new Block(describe(found), List.of(), findings))
              .orElseGet(() -> describe(findings, stop)));
    }
    return blocks.stream();
  }

  private Block describe(Wait wait) {
    // Round up, so that the release does pass at the time shown.
    Instant end = wait.end().plusSeconds(59).truncatedTo(ChronoUnit.MINUTES);
    return new Block(
        Stream.of(
                UpdateRemark.ofAge(wait.uploadTime()).describe() + ", and " + wait.obstacle(),
                "passes by itself on " + TIME_FORMAT.format(end))
            .flatMap(sentence -> wrap(sentence).stream())
            .toList(),
        List.of(),
        List.of());
  }

  private List<String> describe(NewBehavior behavior) {
    List<String> lines = new ArrayList<>(wrap(behavior.text()));
    for (SourceLine step : behavior.way()) {
      if (step.equals(behavior.way().getLast()) && !behavior.functions().isEmpty()) {
        lines.add(shorten(INDENT + "through " + String.join(", ", behavior.functions()), width));
      }
      String place = INDENT + DisplayTextSanitizer.escape(step.path()) + ":" + step.number();
      String line = place + " | " + step.code();
      lines.addAll(
          line.length() <= width || behavior.way().size() > 1
              ? List.of(line)
              : List.of(place, INDENT + INDENT + "| " + step.code()));
    }
    lines.addAll(wrap(behavior.change()));
    return lines;
  }

  private Block describe(List<VerificationFinding> findings, WheelsWithSameFindings stop) {
    List<String> lines =
        new ArrayList<>(wrap(VerificationFindingFormatter.formatHeadline(findings)));
    VerificationFinding finding = findings.getFirst();
    List<String> quote = new ArrayList<>();
    Optional<VerificationFinding> change = row.compareWithPrevious(finding);
    if (finding.equals(stop.findings().getFirst())
        || finding.executionRisk() != FileExecutionRisk.DATA) {
      VerificationFindingFormatter.formatPreview(
              change.orElse(finding),
              change.isPresent() ? row.versionLabels() : stop.diffLabels(),
              maxLines > SHORT_LINES ? MAX_PREVIEW_LINES : SHORT_PREVIEW_LINES)
          .forEach(line -> quote.add(INDENT + INDENT + line));
    }
    return new Block(lines, quote, findings);
  }

  private List<String> wrap(String sentence) {
    return LineWrapper.wrapProse(INDENT + DisplayTextSanitizer.escape(sentence), width);
  }
}
