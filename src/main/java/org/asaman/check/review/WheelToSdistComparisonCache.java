package org.asaman.check.review;

import java.util.List;
import java.util.Optional;
import org.asaman.check.input.WheelToVerify;
import org.asaman.check.result.json.VerificationFindingJson;
import org.asaman.formats.digest.Digest;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.QuickVerificationResult;
import org.asaman.host.cache.DiskCacheStore;
import tools.jackson.databind.json.JsonMapper;

/// Caches the results of `asaman verify --quick`, which compares a wheel with its sdist without
/// building.
public record WheelToSdistComparisonCache(DiskCacheStore store, String asamanVersion) {
  private record CacheEntry(
      List<VerificationFindingJson> findings,
      List<VerificationFindingJson> notes,
      boolean machineCode,
      boolean openPlan,
      Optional<String> buildHook,
      Optional<String> ambiguousModule,
      int files,
      String origins) {
    QuickVerificationResult toResult() {
      return new QuickVerificationResult(
          VerificationFindingJson.toFindings(List.of(findings, notes)),
          new CompactListOfWheelFileOrigins(origins, files),
          machineCode,
          openPlan,
          buildHook,
          ambiguousModule,
          Optional.empty());
    }
  }

  public Optional<QuickVerificationResult> find(WheelToVerify.Published wheel) {
    return store
        .findValue(createCacheKey(wheel))
        .map(bytes -> JsonMapper.shared().readValue(bytes, CacheEntry.class).toResult());
  }

  /// Caches the result, and returns an equivalent copy that is compressed to use less memory.
  public QuickVerificationResult put(
      WheelToVerify.Published wheel, QuickVerificationResult result) {
    CacheEntry entry =
        new CacheEntry(
            VerificationFindingJson.fromFindings(result.majorFindings()),
            VerificationFindingJson.fromFindings(result.minorFindings()),
            result.hasMachineCode(),
            result.hasDynamicFileList(),
            result.buildHook(),
            result.ambiguousModule(),
            result.memberSources().size(),
            CompactListOfWheelFileOrigins.compress(result.memberSources()));
    store.putValue(createCacheKey(wheel), JsonMapper.shared().writeValueAsBytes(entry));
    return entry.toResult();
  }

  private Digest createCacheKey(WheelToVerify.Published wheel) {
    // A result depends only on the wheel, the sdist and the version of asaman's comparison rules.
    return Digest.ofLines(
        "contents 2 by rules " + FindingType.RULES_VERSION,
        asamanVersion,
        wheel.filename(),
        wheel.sha256(),
        wheel.source().orElse(""));
  }
}
