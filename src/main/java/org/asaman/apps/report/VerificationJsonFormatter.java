package org.asaman.apps.report;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.asaman.formats.config.AcceptedFinding;
import org.asaman.formats.config.PathGlob;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.formats.config.VerificationResultLabel;
import org.asaman.proof.model.FindingPreviewLineSelector;
import org.asaman.proof.model.QuickCheckResult;
import org.asaman.proof.model.ResultAndFindingFormatter;
import org.asaman.proof.model.SdistToCommitStageResult;
import org.asaman.proof.model.VerificationCoverage;
import org.asaman.proof.model.VerificationFinding;
import org.asaman.proof.model.VerificationStageResult;
import org.asaman.proof.model.WheelToSdistStageResult;
import org.asaman.proof.model.WheelVerificationResult;
import org.asaman.proof.policy.PolicyDecisionStatus;
import org.asaman.proof.policy.PolicyViolation;
import org.asaman.proof.policy.VerificationPolicyDecision;
import org.asaman.proof.policy.VerificationRunResult;
import org.asaman.proof.policy.WheelWithPolicyDecisions;
import org.asaman.proof.verify.WheelVerificationResultJson;

/// A verification in the format `asaman/verify/1`.
public final class VerificationJsonFormatter {
  private VerificationJsonFormatter() {}

  public static String of(String program, VerificationReport report) {
    VerificationRunResult run = report.run();
    VerificationCoverage coverage = run.coverage();
    IdentityHashMap<WheelWithPolicyDecisions, Integer> places = new IdentityHashMap<>();
    List<DecidedJson> worstFirst = new ArrayList<>();
    Map<String, String> meanings = new TreeMap<>();
    Stream<WheelWithPolicyDecisions> failing =
        report.failures().stream().flatMap(one -> one.wheels().stream());
    for (WheelWithPolicyDecisions wheel : Stream.concat(failing, run.entries().stream()).toList()) {
      if (places.putIfAbsent(wheel, places.size()) == null) {
        worstFirst.add(DecidedJson.of(wheel));
      }
      wheel
          .result()
          .outcome()
          .causes()
          .forEach(one -> meanings.put(one.toString(), one.sentence()));
    }
    Map<String, Object> document = JsonReportFormatter.document("asaman/verify/1", program);
    document.put("verdict", run.passes() ? "pass" : "fail");
    document.put("summary", report.summary());
    document.put("counts", report.counts());
    document.put(
        "failures", report.failures().stream().map(one -> GroupJson.of(one, places)).toList());
    document.put("causes", meanings);
    document.put("wheels", worstFirst);
    document.put("exceptions", run.exceptions().stream().map(ExceptionJson::of).toList());
    document.put(
        "stale-exceptions",
        report.stale().stream().map(stale -> ExceptionJson.of(stale.exception())).toList());
    document.put("python", coverage.python());
    document.put("left-out", coverage.leftOut());
    document.put("left-out-summary", VerificationCoverageFormatter.leftOut(coverage));
    document.put("skipped-groups", coverage.skippedGroups());
    coverage.since().ifPresent(since -> document.put("since", since));
    coverage.wheelFolder().ifPresent(folder -> document.put("wheel-folder", folder.toString()));
    return JsonReportFormatter.text(document);
  }

  /// @param wheels their places in the list of wheels
  record GroupJson(
      List<Integer> wheels,
      VerificationResultLabel outcome,
      String summary,
      List<FindingPreviewLineSelector.Line> preview) {
    static GroupJson of(
        WheelsWithSameFindings group, Map<WheelWithPolicyDecisions, Integer> places) {
      return new GroupJson(
          group.wheels().stream().map(wheel -> places.getOrDefault(wheel, 0)).toList(),
          group.word(),
          group.summary(),
          group.files().isEmpty()
              ? List.of()
              : FindingPreviewLineSelector.of(
                  group.files().getFirst(), FindingPreviewLineSelector.STORED));
    }
  }

  /// The findings that are not accepted, by their paths in `members`, `contents` and `repository`.
  record OpenJson(
      List<String> members, List<String> contents, List<String> repository, boolean acceptable) {
    static OpenJson of(WheelWithPolicyDecisions wheel) {
      WheelToSdistStageResult open = wheel.wheel().open();
      return new OpenJson(
          open instanceof QuickCheckResult ? List.of() : paths(open),
          open instanceof QuickCheckResult ? paths(open) : List.of(),
          paths(
              wheel
                  .source()
                  .<SdistToCommitStageResult>map(VerificationPolicyDecision::open)
                  .orElse(wheel.result().source())),
          wheel.decisions().anyMatch(one -> !one.review().open().isEmpty()));
    }

    private static List<String> paths(VerificationStageResult outcome) {
      return outcome.withoutNotes().stream().map(VerificationFinding::member).toList();
    }
  }

  record NoteJson(String member, String what, List<FindingPreviewLineSelector.Line> preview) {
    static NoteJson of(VerificationFinding note) {
      return new NoteJson(
          note.member(),
          ResultAndFindingFormatter.what(note),
          FindingPreviewLineSelector.of(note, FindingPreviewLineSelector.STORED));
    }
  }

  record AcceptedJson(AcceptedFinding.Check check, String member, String decision, String reason) {
    static AcceptedJson of(PolicyViolation objection, AcceptedFinding by) {
      return new AcceptedJson(
          objection.check(),
          objection.finding().map(VerificationFinding::member).orElse(""),
          by.describeSubject(),
          by.reason());
    }
  }

  record DecidedJson(
      @JsonUnwrapped WheelVerificationResultJson wheel,
      VerificationResultLabel outcome,
      List<NoteJson> notes,
      List<NoteJson> news,
      List<AcceptedJson> accepted,
      OpenJson open,
      boolean counted,
      String decision,
      @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<ExceptionJson> exception,
      @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Decisions> decisions,
      @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> inputs) {
    static DecidedJson of(WheelWithPolicyDecisions wheel) {
      WheelVerificationResult result = wheel.result();
      VerificationPolicyDecision<?> overall = wheel.overall();
      return new DecidedJson(
          WheelVerificationResultJson.of(result),
          result.outcome().word(),
          result.notes().stream().map(NoteJson::of).toList(),
          result.publication().news().stream().map(NoteJson::of).toList(),
          wheel.accepted().map(one -> AcceptedJson.of(one.getKey(), one.getValue())).toList(),
          OpenJson.of(wheel),
          VerificationResultCounts.isWheel(wheel),
          word(overall),
          overall.ruling() == PolicyDecisionStatus.ALLOWED
              ? Optional.of(ExceptionJson.of(overall.exceptions().getLast()))
              : Optional.empty(),
          wheel.source().map(source -> new Decisions(word(wheel.wheel()), word(source))),
          result.attempt().inputs().map(used -> used.kind().toString()));
    }
  }

  record Decisions(String wheel, String repository) {}

  record ExceptionJson(
      @JsonProperty("package") String subject,
      VerificationResultLabel result,
      Optional<String> sha256,
      String reason,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> paths) {
    static ExceptionJson of(VerificationConfig.AllowEntry exception) {
      return new ExceptionJson(
          exception.requirement(),
          exception.result(),
          exception.sha256(),
          exception.reason(),
          exception.paths().stream().map(PathGlob::text).toList());
    }
  }

  private static String word(VerificationPolicyDecision<?> decision) {
    return switch (decision.ruling()) {
      case PASSES -> "passes";
      case ALLOWED, ACCEPTED -> "allowed";
      case FAILS -> "fails";
      case UNCONFIRMED -> "unconfirmed";
      case NOT_COUNTED -> "not-counted";
    };
  }
}
