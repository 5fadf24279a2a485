package org.asaman.apps.report;

import java.util.Map;
import java.util.TreeMap;
import org.asaman.proof.verify.ResultJson;
import org.asaman.proof.verify.Verification;

/// A verification in the format `asaman/verify/1`.
public final class VerifyJson {
  private VerifyJson() {}

  public static String of(String program, Verification verification) {
    Map<String, Object> document = ReportJson.document("asaman/verify/1", program);
    Map<String, String> meanings = new TreeMap<>();
    verification
        .results()
        .forEach(wheel ->
            wheel
                .rebuild()
                .causes()
                .forEach(cause -> meanings.put(cause.toString(), cause.sentence())));
    document.put("causes", meanings);
    document.put("wheels", verification.results().stream().map(ResultJson::of).toList());
    document.put("python", verification.coverage().python());
    document.put("left-out", verification.coverage().leftOut());
    document.put("skipped-groups", verification.coverage().skippedGroups());
    return ReportJson.text(document);
  }
}
