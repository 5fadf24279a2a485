package org.asaman.apps.report;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.asaman.formats.config.VerifyConfig;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.model.Artifact;
import org.asaman.proof.verify.Decision;
import org.asaman.proof.verify.Verification;

/// What to do about a failure: rebuild the wheel, or change the exceptions.
public final class AdviceText {
  static final String REBUILD = "A rebuild may explain it: run asaman verify without --quick.";
  static final String ALLOW =
      "If you accept a result after a look, add its line to pyproject.toml, with your reason:";
  private static final int MOST_HASHES = 3;

  private AdviceText() {}

  static boolean rebuildMayHelp(WheelGroup group) {
    return group.decision().isFailure()
        && group.wheel().quick().filter(contents -> !contents.isTraced()).isPresent();
  }

  /// The TOML that accepts these wheels. Empty if no exception can.
  ///
  /// @param everyHash whether each wheel gets a line, even if its release has many
  static List<String> exceptions(
      List<WheelGroup> groups, boolean hasExceptions, boolean everyHash) {
    Map<String, List<String>> hashes = new LinkedHashMap<>();
    for (WheelGroup group : groups) {
      if (group.decision().equals(new Decision.Fails(true))) {
        Artifact artifact = group.wheel().artifact();
        String start =
            "  { package = \"%s\", result = \"%s\", "
                .formatted(
                    artifact.release().map(Release::toString).orElse(artifact.name()),
                    group.wheel().word());
        group
            .entries()
            .forEach(entry ->
                hashes
                    .computeIfAbsent(start, _ -> new ArrayList<>())
                    .add(entry.wheel().artifact().sha256()));
      }
    }
    if (hashes.isEmpty()) {
      return List.of();
    }
    List<String> lines = new ArrayList<>();
    if (!hasExceptions) {
      lines.add("[tool.asaman.verify]");
    }
    lines.add("allow = [");
    String end = "reason = \"...\" },";
    hashes.forEach((start, all) -> {
      if (all.size() > MOST_HASHES && !everyHash) {
        lines.add(
            "  # Covers "
                + all.size()
                + " wheels and any other of this version; -v prints a line for each hash.");
        lines.add(start + end);
      } else {
        all.forEach(
            hash -> lines.add(start + (hash.isEmpty() ? "" : "sha256 = \"" + hash + "\", ") + end));
      }
    });
    lines.add("]");
    return lines;
  }

  static String subject(VerifyConfig.Allowed exception) {
    return exception.name() + exception.version().map(version -> "==" + version).orElse("");
  }

  public static List<String> warnings(Verification verification) {
    return verification.stale().stream()
        .map(stale ->
            "the exception for %s (%s) no longer applies: %s; remove it"
                .formatted(
                    subject(stale.exception()),
                    stale.exception().result(),
                    switch (stale.why()) {
                      case OTHER_RESULT -> "the wheel has another result now";
                      case OTHER_VERSION -> "your file lists another version";
                      case REMOVED -> "the package is not in the lock file";
                    }))
        .distinct()
        .toList();
  }
}
