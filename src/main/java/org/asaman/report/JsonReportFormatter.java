package org.asaman.report;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.asaman.check.compare.diff.ArchiveComparisonResult;
import org.asaman.check.compare.diff.BuildInputDifference;
import org.asaman.check.compare.diff.ChangedFile;
import org.asaman.check.compare.diff.ChangedFiles;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.rebuild.reproducibility.NondeterminismFinding;
import org.asaman.rebuild.reproducibility.NondeterminismFindingFormatter;
import org.asaman.rebuild.reproducibility.WheelReproducibilityResult;
import org.asaman.rebuild.service.ReleaseComparer;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;

/// Formats the JSON reports of `asaman diff` and `asaman stress`, and provides JSON helpers for
/// other reports.
public final class JsonReportFormatter {
  private static final int MAX_DIFFERENCES_PER_CAUSE = 100;

  /// Writes indented JSON, with record components in declaration order.
  private static final JsonMapper JSON_MAPPER =
      JsonMapper.builder()
          .enable(SerializationFeature.INDENT_OUTPUT)
          .disable(MapperFeature.SORT_PROPERTIES_ALPHABETICALLY)
          .build();

  private JsonReportFormatter() {}

  public static Map<String, Object> createDocument(String schema, String programVersion) {
    Map<String, Object> document = new LinkedHashMap<>();
    document.put("schema", schema);
    document.put("program", programVersion);
    return document;
  }

  public static String serialize(Object document) {
    return JSON_MAPPER.writeValueAsString(document) + "\n";
  }

  /// Replaces each character of `json` that matches `characters` with a JSON Unicode escape.
  public static String escapeCharacters(String json, Pattern characters) {
    return characters
        .matcher(json)
        .replaceAll(match ->
            match.group().chars().mapToObj("\\\\u%04x"::formatted).collect(Collectors.joining()));
  }

  /// Returns the JSON report of `asaman diff`, which lists the differences between two archives and
  /// between their build inputs.
  ///
  /// @param programVersion the program name and version, such as `asaman 1.0.0`
  public static String formatDiffReport(
      String programVersion,
      ArchiveComparisonResult comparison,
      List<BuildInputDifference> inputDifferences) {
    return serialize(createDiffDocument(programVersion, comparison, inputDifferences));
  }

  /// Like [#formatDiffReport], but also includes the changed lines of every file, for `--html`.
  public static String formatDiffReportWithLines(
      String programVersion,
      ArchiveComparisonResult comparison,
      List<BuildInputDifference> inputDifferences,
      ChangedFiles changes) {
    Map<String, Object> document = createDiffDocument(programVersion, comparison, inputDifferences);
    document.put("files", changes.files().stream().map(JsonReportFormatter::toFileJson).toList());
    return serialize(document);
  }

  /// Returns the JSON report of `asaman diff` when at least one argument is `NAME==VERSION`.
  public static String formatReleaseDiffReport(
      String programVersion, ReleaseComparer.Result result) {
    ChangedFiles changes = result.changes();
    ArchiveComparisonResult comparison =
        new ArchiveComparisonResult(
            result.leftName(),
            result.rightName(),
            changes.leftDigest(),
            changes.rightDigest(),
            changes.grade(),
            changes.files().stream().map(ChangedFile::toDifference).toList());
    Map<String, Object> document = createDiffDocument(programVersion, comparison, List.of());
    document.put("notes", result.notes());
    document.put("files", changes.files().stream().map(JsonReportFormatter::toFileJson).toList());
    return serialize(document);
  }

  private static Map<String, Object> toFileJson(ChangedFile file) {
    List<String> notes = new ArrayList<>(file.notes());
    file.omission().ifPresent(omission -> notes.add(omission.describe()));
    Map<String, Object> fileJson = new LinkedHashMap<>();
    fileJson.put("path", file.path());
    fileJson.put("status", file.status().toString());
    fileJson.put("left", file.left());
    fileJson.put("right", file.right());
    fileJson.put("added", file.countAddedLines());
    fileJson.put("removed", file.countRemovedLines());
    fileJson.put("omitted", file.omission().map(ChangedFile.Omission::toString).orElse(""));
    fileJson.put("notes", notes);
    fileJson.put("lines", file.lines());
    return fileJson;
  }

  private static Map<String, Object> createDiffDocument(
      String programVersion,
      ArchiveComparisonResult comparison,
      List<BuildInputDifference> inputDifferences) {
    Map<String, Object> document = createDocument("asaman/diff/1", programVersion);
    document.put("left", new ComparedArchiveJson(comparison.left(), comparison.leftDigest()));
    document.put("right", new ComparedArchiveJson(comparison.right(), comparison.rightDigest()));
    document.put("grade", comparison.grade());
    document.put("inputs", inputDifferences);
    document.put("differences", comparison.differences());
    return document;
  }

  private record ComparedArchiveJson(String file, String sha256, long size) {
    ComparedArchiveJson(String file, Digest digest) {
      this(file, digest.hash(), digest.size());
    }
  }

  public static String formatReproducibilityReport(
      String programVersion, List<WheelReproducibilityResult> results) {
    Map<String, Object> document = createDocument("asaman/stress/1", programVersion);
    document.put("wheels", results.stream().map(JsonReportFormatter::toResultJson).toList());
    return serialize(document);
  }

  private static Map<String, Object> toResultJson(WheelReproducibilityResult result) {
    Map<String, Object> wheelJson = new LinkedHashMap<>();
    wheelJson.put("name", result.name());
    wheelJson.put("version", result.version());
    wheelJson.put("filename", result.filename());
    wheelJson.put("sha256", result.sha256());
    wheelJson.put("verdict", result.verdict());
    wheelJson.put("rebuilds", result.rebuilds());
    wheelJson.put("causes", toFindingsJson(result.causes()));
    wheelJson.put("naked-tried", result.causesWithoutAsaman().isPresent());
    wheelJson.put("naked", toFindingsJson(result.causesWithoutAsaman().orElse(List.of())));
    wheelJson.put("notes", result.notes());
    result
        .problem()
        .ifPresent(problem -> wheelJson.put("problem", ProblemFormatter.lines(problem)));
    wheelJson.put("seconds", result.duration().toMillis() / 1000.0);
    return wheelJson;
  }

  private static List<Map<String, Object>> toFindingsJson(List<NondeterminismFinding> findings) {
    return findings.stream().map(JsonReportFormatter::toFindingJson).toList();
  }

  private static Map<String, Object> toFindingJson(NondeterminismFinding finding) {
    Map<String, Object> findingJson = new LinkedHashMap<>();
    findingJson.put("cause", finding.cause());
    findingJson.put("variations", finding.variations());
    findingJson.put("members", finding.affectedMembers());
    findingJson.put("detail", NondeterminismFindingFormatter.formatDetail(finding));
    findingJson.put("hint", NondeterminismFindingFormatter.formatHint(finding).oneLine());
    findingJson.put(
        "differences", finding.differences().stream().limit(MAX_DIFFERENCES_PER_CAUSE).toList());
    return findingJson;
  }
}
