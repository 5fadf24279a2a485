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
import org.asaman.proof.model.Coverage;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.LinkOutcome;
import org.asaman.proof.model.Preview;
import org.asaman.proof.model.ResultText;
import org.asaman.proof.model.Screening;
import org.asaman.proof.model.SourceOutcome;
import org.asaman.proof.model.VerificationResult;
import org.asaman.proof.model.WheelOutcome;
import org.asaman.proof.policy.DecidedWheel;
import org.asaman.proof.policy.Decision;
import org.asaman.proof.policy.Objection;
import org.asaman.proof.policy.Ruling;
import org.asaman.proof.policy.Verification;
import org.asaman.proof.verify.ResultJson;

/// A verification in the format `asaman/verify/1`.
public final class VerifyJson {
  private VerifyJson() {}

  public static String of(String program, Report report) {
    Verification run = report.run();
    Coverage coverage = run.coverage();
    IdentityHashMap<DecidedWheel, Integer> places = new IdentityHashMap<>();
    List<DecidedJson> worstFirst = new ArrayList<>();
    Map<String, String> meanings = new TreeMap<>();
    Stream<DecidedWheel> failing = report.failures().stream().flatMap(one -> one.wheels().stream());
    for (DecidedWheel wheel : Stream.concat(failing, run.entries().stream()).toList()) {
      if (places.putIfAbsent(wheel, places.size()) == null) {
        worstFirst.add(DecidedJson.of(wheel));
      }
      wheel
          .result()
          .outcome()
          .causes()
          .forEach(one -> meanings.put(one.toString(), one.sentence()));
    }
    Map<String, Object> document = ReportJson.document("asaman/verify/1", program);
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
    document.put("left-out-summary", CoverageText.leftOut(coverage));
    document.put("skipped-groups", coverage.skippedGroups());
    coverage.since().ifPresent(since -> document.put("since", since));
    coverage.wheelFolder().ifPresent(folder -> document.put("wheel-folder", folder.toString()));
    return ReportJson.text(document);
  }

  /// @param wheels their places in the list of wheels
  record GroupJson(
      List<Integer> wheels,
      VerificationResultLabel outcome,
      String summary,
      List<Preview.Line> preview) {
    static GroupJson of(WheelGroup group, Map<DecidedWheel, Integer> places) {
      return new GroupJson(
          group.wheels().stream().map(wheel -> places.getOrDefault(wheel, 0)).toList(),
          group.word(),
          group.summary(),
          group.files().isEmpty()
              ? List.of()
              : Preview.of(group.files().getFirst(), Preview.STORED));
    }
  }

  /// The findings that are not accepted, by their paths in `members`, `contents` and `repository`.
  record OpenJson(
      List<String> members, List<String> contents, List<String> repository, boolean acceptable) {
    static OpenJson of(DecidedWheel wheel) {
      WheelOutcome open = wheel.wheel().open();
      return new OpenJson(
          open instanceof Screening ? List.of() : paths(open),
          open instanceof Screening ? paths(open) : List.of(),
          paths(wheel.source().<SourceOutcome>map(Decision::open).orElse(wheel.result().source())),
          wheel.decisions().anyMatch(one -> !one.review().open().isEmpty()));
    }

    private static List<String> paths(LinkOutcome outcome) {
      return outcome.withoutNotes().stream().map(Finding::member).toList();
    }
  }

  record NoteJson(String member, String what, List<Preview.Line> preview) {
    static NoteJson of(Finding note) {
      return new NoteJson(note.member(), ResultText.what(note), Preview.of(note, Preview.STORED));
    }
  }

  record AcceptedJson(AcceptedFinding.Check check, String member, String decision, String reason) {
    static AcceptedJson of(Objection objection, AcceptedFinding by) {
      return new AcceptedJson(
          objection.check(),
          objection.finding().map(Finding::member).orElse(""),
          by.describeSubject(),
          by.reason());
    }
  }

  record DecidedJson(
      @JsonUnwrapped ResultJson wheel,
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
    static DecidedJson of(DecidedWheel wheel) {
      VerificationResult result = wheel.result();
      Decision<?> overall = wheel.overall();
      return new DecidedJson(
          ResultJson.of(result),
          result.outcome().word(),
          result.notes().stream().map(NoteJson::of).toList(),
          result.publication().news().stream().map(NoteJson::of).toList(),
          wheel.accepted().map(one -> AcceptedJson.of(one.getKey(), one.getValue())).toList(),
          OpenJson.of(wheel),
          Counts.isWheel(wheel),
          word(overall),
          overall.ruling() == Ruling.ALLOWED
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

  private static String word(Decision<?> decision) {
    return switch (decision.ruling()) {
      case PASSES -> "passes";
      case ALLOWED, ACCEPTED -> "allowed";
      case FAILS -> "fails";
      case UNCONFIRMED -> "unconfirmed";
      case NOT_COUNTED -> "not-counted";
    };
  }
}
