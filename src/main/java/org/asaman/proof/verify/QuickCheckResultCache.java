package org.asaman.proof.verify;

import java.util.List;
import java.util.Optional;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.formats.digest.Digest;
import org.asaman.proof.input.WheelToVerify;
import org.asaman.proof.model.FindingType;
import org.asaman.proof.model.QuickCheckResult;
import tools.jackson.databind.json.JsonMapper;

/// Remembers comparisons without a build. They depend only on the two files and the rules.
record QuickCheckResultCache(DiskCacheStore store, String program) {
  private record Entry(
      List<VerificationFindingJson> findings,
      List<VerificationFindingJson> notes,
      boolean machineCode,
      boolean openPlan,
      Optional<String> buildHook,
      int files,
      String origins) {
    QuickCheckResult outcome() {
      return new QuickCheckResult(
          VerificationFindingJson.read(List.of(findings, notes)),
          new CompressedWheelMemberSourceList(origins, files),
          machineCode,
          openPlan,
          buildHook);
    }
  }

  Optional<QuickCheckResult> find(WheelToVerify.Published wheel) {
    return store
        .findValue(key(wheel))
        .map(bytes -> JsonMapper.shared().readValue(bytes, Entry.class).outcome());
  }

  /// Returns the same outcome in less memory
  QuickCheckResult keep(WheelToVerify.Published wheel, QuickCheckResult outcome) {
    Entry entry =
        new Entry(
            VerificationFindingJson.write(outcome.withoutNotes()),
            VerificationFindingJson.write(outcome.notes()),
            outcome.hasMachineCode(),
            outcome.openPlan(),
            outcome.buildHook(),
            outcome.origins().size(),
            CompressedWheelMemberSourceList.pack(outcome.origins()));
    store.putValue(key(wheel), JsonMapper.shared().writeValueAsBytes(entry));
    return entry.outcome();
  }

  private Digest key(WheelToVerify.Published wheel) {
    return Digest.ofLines(
        "contents by rules " + FindingType.VERSION,
        program,
        wheel.filename(),
        wheel.sha256(),
        wheel.source().orElse(""));
  }
}
