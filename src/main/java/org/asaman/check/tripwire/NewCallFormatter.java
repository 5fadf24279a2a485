package org.asaman.check.tripwire;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.asaman.check.compare.filetree.FileTree;
import org.asaman.check.rules.FindingCollector;
import org.asaman.check.tripwire.NewCall.Change;
import org.asaman.check.tripwire.NewCall.Place;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.problem.ReasonCode;
import org.asaman.formats.python.PythonSource;
import org.asaman.formats.requirements.Release;
import org.asaman.gate.facts.FindingFingerprint;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.VerificationFindingDetail.NewBehavior;
import org.asaman.gate.facts.VerificationFindingDetail.SourceLine;

/// Turns the new calls of a release into findings. Each finding shows the call, the statement that
/// leads to it, and what differs from the old release.
///
/// @param files the installed files of the release
record NewCallFormatter(Release release, FileTree files) {
  /// The maximum number of characters to quote before the call, in a long line.
  private static final int MAX_CHARS_BEFORE_CALL = 80;

  private static final int MAX_CHARS_AFTER_CALL = 1000;
  private static final int MAX_INDENTATION = 24;
  private static final int MAX_LITERAL_CHARS = 40;
  private static final int MAX_LITERALS = 2;

  /// Returns one finding for each source location with new calls. The calls beyond
  /// [NewCallFinder#MAX_DESCRIBED_CALLS] locations share one finding.
  List<VerificationFinding> toFindings(List<NewCall> calls) {
    Map<List<?>, List<NewCall>> groups = new LinkedHashMap<>();
    for (NewCall call : calls) {
      List<?> key = List.of(call.signature().kind(), call.place());
      groups
          .computeIfAbsent(
              groups.size() < NewCallFinder.MAX_DESCRIBED_CALLS ? key : List.of(),
              _ -> new ArrayList<>())
          .add(call);
    }
    return groups.values().stream().map(this::createFinding).toList();
  }

  private VerificationFinding createFinding(List<NewCall> calls) {
    NewCall call = calls.getFirst();
    boolean isAltered = call.change() == Change.ALTERED;
    String trigger =
        call.module().equals(StartupCode.NAME) ? "starting Python" : "importing " + call.module();
    Effect.Kind kind = call.signature().kind();
    String description =
        (kind == Effect.Kind.DECODED_CODE ? call.module() : trigger)
            + (!isAltered
                ? " now " + kind.action
                : kind == Effect.Kind.PROCESS
                    ? " may start another process"
                    : " may open another connection");
    ReasonCode reason =
        switch (kind) {
          case PROCESS -> ReasonCode.PROCESS_ON_IMPORT;
          case CONNECTION -> ReasonCode.CONNECTION_ON_IMPORT;
          case DECODED_CODE -> ReasonCode.DECODED_CODE;
        };
    SourceLine line = quote(call.place());
    return VerificationFinding.of(FindingType.NEW_IN_UPDATE, line.path())
        .withMessageDetail(
            new NewBehavior(
                FindingCollector.sanitizeDetail(description),
                line.number(),
                line.code(),
                quoteWay(call),
                call.occurrence().functions().stream()
                    .map(FindingCollector::sanitizeDetail)
                    .toList(),
                FindingCollector.sanitizeDetail(describeChange(call))))
        .withFingerprint(
            FindingFingerprint.ofReason(line.path(), release + "\n", reason.with(hash(calls)), ""));
  }

  /// Quotes the top-level statement that leads to the call, and then the call itself. If both are
  /// on one line, quotes that line once.
  private List<SourceLine> quoteWay(NewCall call) {
    Place start =
        call.change() == Change.IMPORTED ? call.place() : Place.ofStatement(call.occurrence());
    SourceLine effect = quote(Place.ofEffect(call.occurrence()));
    // Skip the top-level statement if its position is unknown, as when a property access or the
    // implicit import of a parent package leads to the call.
    SourceLine statement = start.offset() > 0 || start.equals(call.place()) ? quote(start) : effect;
    return statement.path().equals(effect.path()) && statement.number() == effect.number()
        ? List.of(effect)
        : List.of(statement, effect);
  }

  private static String describeChange(NewCall call) {
    List<String> inputs = call.occurrence().effect().inputs();
    return switch (call.change()) {
      case ADDED -> "the old release made no such call";
      case REPEATED -> "the old release made fewer such calls";
      case IMPORTED -> "the old release had the call, but this import did not lead to it";
      case ALTERED ->
          "the call now gets %s in place of %s"
              .formatted(
                  listLiterals(inputs, call.oldInputs()), listLiterals(call.oldInputs(), inputs));
    };
  }

  private static String listLiterals(List<String> literals, List<String> excluded) {
    List<String> quoted =
        literals.stream()
            .filter(literal -> !excluded.contains(literal))
            .map(literal ->
                literal.startsWith(CodeWalker.NUMBERS)
                    ? "a list of numbers"
                    : "'" + DisplayTextSanitizer.truncate(literal, MAX_LITERAL_CHARS) + "'")
            .toList();
    return quoted.isEmpty() ? "no literal" : ProblemFormatter.abbreviateList(quoted, MAX_LITERALS);
  }

  private static String hash(List<NewCall> calls) {
    return Digest.ofUtf8(
            calls.stream()
                .map(NewCall::signature)
                .map(signature ->
                    signature.inputs().stream()
                        .map(input -> input.length() + ":" + input)
                        .collect(Collectors.joining(",", signature.kind() + "(", ")")))
                .sorted()
                .collect(Collectors.joining()))
        .hash();
  }

  /// Quotes the line of a call. Collapses white space and shortens the code before the call, so
  /// that padding cannot push the call out of view.
  private SourceLine quote(Place place) {
    PythonSource source = PackageModule.read(files, place.path()).orElseThrow();
    String line = source.findLine(place.offset());
    int column = place.offset() - source.findLineStart(place.offset());
    String indentation =
        line.substring(0, line.length() - line.stripLeading().length()).replace("\t", "    ");
    String before = line.substring(0, column).replaceAll("\\s+", " ").stripLeading();
    String after = line.substring(column, Math.min(line.length(), column + MAX_CHARS_AFTER_CALL));
    if (after.endsWith("(")
        && !source.text().endsWith(line + "\n")) { // The arguments start on the next line.
      String arguments =
          source.findLine(source.findLineStart(place.offset()) + line.length() + 1).strip();
      after += DisplayTextSanitizer.truncate(arguments, MAX_CHARS_BEFORE_CALL);
    }
    return new SourceLine(
        place.path(),
        source.findLineNumber(place.offset()),
        " ".repeat(Math.min(indentation.length(), MAX_INDENTATION))
            + FindingCollector.sanitizeDetail(
                (before.length() > MAX_CHARS_BEFORE_CALL
                        ? "..." + before.substring(before.length() - MAX_CHARS_BEFORE_CALL)
                        : before)
                    + after.replaceAll("\\s{2,}", " ")));
  }
}
