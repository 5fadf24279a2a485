package org.asaman.proof.verify;

import java.util.List;
import java.util.Optional;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.formats.digest.Digest;
import org.asaman.proof.input.Original;
import org.asaman.proof.model.Rule;
import org.asaman.proof.model.Screening;
import tools.jackson.databind.json.JsonMapper;

/// Remembers comparisons without a build. They depend only on the two files and the rules.
record ContentCache(DiskCacheStore store, String program) {
  private record Entry(
      List<FindingJson> findings,
      List<FindingJson> notes,
      boolean machineCode,
      boolean openPlan,
      Optional<String> buildHook,
      int files,
      String origins) {
    Screening outcome() {
      return new Screening(
          FindingJson.read(List.of(findings, notes)),
          new PackedOrigins(origins, files),
          machineCode,
          openPlan,
          buildHook);
    }
  }

  Optional<Screening> find(Original.Published wheel) {
    return store
        .findValue(key(wheel))
        .map(bytes -> JsonMapper.shared().readValue(bytes, Entry.class).outcome());
  }

  /// Returns the same outcome in less memory
  Screening keep(Original.Published wheel, Screening outcome) {
    Entry entry =
        new Entry(
            FindingJson.write(outcome.withoutNotes()),
            FindingJson.write(outcome.notes()),
            outcome.hasMachineCode(),
            outcome.openPlan(),
            outcome.buildHook(),
            outcome.origins().size(),
            PackedOrigins.pack(outcome.origins()));
    store.putValue(key(wheel), JsonMapper.shared().writeValueAsBytes(entry));
    return entry.outcome();
  }

  private Digest key(Original.Published wheel) {
    return Digest.ofLines(
        "contents by rules " + Rule.VERSION,
        program,
        wheel.filename(),
        wheel.sha256(),
        wheel.source().orElse(""));
  }
}
