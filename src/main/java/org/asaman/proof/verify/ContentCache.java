package org.asaman.proof.verify;

import java.util.List;
import java.util.Optional;
import org.asaman.engine.store.Store;
import org.asaman.formats.digest.Digest;
import org.asaman.proof.model.ContentOutcome;
import org.asaman.proof.model.Original;
import tools.jackson.databind.json.JsonMapper;

/// Remembers comparisons without a build. They depend only on the two files and the rules.
record ContentCache(Store store, String program) {
  private record Entry(
      List<ResultJson.Member> findings,
      List<ResultJson.Member> notes,
      boolean machineCode,
      boolean openPlan,
      int files,
      String origins) {
    ContentOutcome outcome() {
      return new ContentOutcome(
          findings.stream().map(ResultJson.Member::finding).toList(),
          notes.stream().map(ResultJson.Member::finding).toList(),
          new PackedOrigins(origins, files),
          machineCode,
          openPlan);
    }
  }

  Optional<ContentOutcome> find(Original.Published wheel) {
    return store
        .cached(key(wheel))
        .map(bytes -> JsonMapper.shared().readValue(bytes, Entry.class).outcome());
  }

  /// Returns the same outcome in less memory
  ContentOutcome keep(Original.Published wheel, ContentOutcome outcome) {
    Entry entry =
        new Entry(
            outcome.findings().stream().map(ResultJson.Member::of).toList(),
            outcome.notes().stream().map(ResultJson.Member::of).toList(),
            outcome.hasMachineCode(),
            outcome.openPlan(),
            outcome.origins().size(),
            PackedOrigins.pack(outcome.origins()));
    store.cache(key(wheel), JsonMapper.shared().writeValueAsBytes(entry));
    return entry.outcome();
  }

  private Digest key(Original.Published wheel) {
    return Digest.ofUtf8(
        String.join(
            "\n",
            "contents by rules " + Verifier.RULES,
            program,
            wheel.filename(),
            wheel.sha256(),
            wheel.source().orElse("")));
  }
}
