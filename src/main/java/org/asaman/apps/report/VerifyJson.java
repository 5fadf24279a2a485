package org.asaman.apps.report;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.asaman.formats.config.Accepted;
import org.asaman.formats.config.PathPattern;
import org.asaman.formats.config.VerifyConfig;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.ResultText;
import org.asaman.proof.verify.Decision;
import org.asaman.proof.verify.Objection;
import org.asaman.proof.verify.ResultJson;
import org.asaman.proof.verify.Verification;

/// A verification in the format `asaman/verify/1`.
public final class VerifyJson {
  private VerifyJson() {}

  public static String of(String program, Verification verification) {
    Map<String, Object> document = ReportJson.document("asaman/verify/1", program);
    document.put("verdict", verification.passes() ? "pass" : "fail");
    Map<String, String> meanings = new TreeMap<>();
    verification
        .results()
        .forEach(wheel ->
            wheel
                .rebuild()
                .causes()
                .forEach(cause -> meanings.put(cause.toString(), cause.sentence())));
    document.put("causes", meanings);
    document.put(
        "wheels",
        worstFirst(verification)
            .map(entry ->
                new Decided(
                    ResultJson.of(entry.wheel()),
                    entry.wheel().word(),
                    entry.wheel().notes().stream()
                        .map(note -> new Note(note.member(), ResultText.what(note)))
                        .toList(),
                    entry.wheel().publication().news().stream()
                        .map(note -> new Note(note.member(), ResultText.what(note)))
                        .toList(),
                    entry
                        .reviews()
                        .flatMap(review -> review.accepted().entrySet().stream())
                        .map(one -> AcceptedJson.of(one.getKey(), one.getValue()))
                        .toList(),
                    word(entry.overall()),
                    exception(entry.overall()),
                    entry
                        .repository()
                        .map(one -> new Decisions(word(entry.decision()), word(one.decision())))))
            .toList());
    document.put("exceptions", verification.exceptions().stream().map(ExceptionJson::of).toList());
    document.put(
        "stale-exceptions",
        verification.stale().stream().map(stale -> ExceptionJson.of(stale.exception())).toList());
    document.put("python", verification.coverage().python());
    document.put("left-out", verification.coverage().leftOut());
    document.put("skipped-groups", verification.coverage().skippedGroups());
    verification.coverage().since().ifPresent(since -> document.put("since", since));
    verification
        .coverage()
        .wheelFolder()
        .ifPresent(folder -> document.put("wheel-folder", folder.toString()));
    return ReportJson.text(document);
  }

  private static Stream<Verification.Entry> worstFirst(Verification verification) {
    Set<Verification.Entry> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    return Stream.concat(
            WheelGroup.failures(verification).stream().flatMap(group -> group.entries().stream()),
            verification.entries().stream())
        .filter(seen::add);
  }

  record Note(String member, String what) {}

  record AcceptedJson(Accepted.Check check, String member, String decision, String reason) {
    static AcceptedJson of(Objection objection, Accepted by) {
      return new AcceptedJson(
          objection.check(),
          objection.finding().map(Finding::member).orElse(""),
          by.what(),
          by.reason());
    }
  }

  record Decided(
      @JsonUnwrapped ResultJson wheel,
      String outcome,
      List<Note> notes,
      List<Note> news,
      List<AcceptedJson> accepted,
      String decision,
      @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<ExceptionJson> exception,
      @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Decisions> decisions) {}

  record Decisions(String wheel, String repository) {}

  record ExceptionJson(
      @JsonProperty("package") String subject,
      String result,
      Optional<String> sha256,
      String reason,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> paths) {
    static ExceptionJson of(VerifyConfig.Allowed exception) {
      return new ExceptionJson(
          AdviceText.subject(exception),
          exception.result(),
          exception.sha256(),
          exception.reason(),
          exception.paths().stream().map(PathPattern::text).toList());
    }
  }

  private static String word(Decision decision) {
    return switch (decision) {
      case Decision.Passes _ -> "passes";
      case Decision.Allowed _, Decision.Settled _ -> "allowed";
      case Decision.Fails _ -> "fails";
      case Decision.Unconfirmed _ -> "unconfirmed";
      case Decision.NotCounted _ -> "not-counted";
    };
  }

  private static Optional<ExceptionJson> exception(Decision decision) {
    return decision instanceof Decision.Allowed(VerifyConfig.Allowed used)
        ? Optional.of(ExceptionJson.of(used))
        : Optional.empty();
  }
}
