package org.asaman.rebuild.service.cache;

import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Optional;
import java.util.function.Supplier;
import org.asaman.check.input.WheelToVerify;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.check.result.json.WheelVerificationResultJson;
import org.asaman.formats.digest.Digest;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.VerificationResultCause;
import org.asaman.gate.facts.WheelMatchLevel;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.index.DistributionFile;

/// Caches the results of verifying published wheels by rebuilding them.
///
/// @param buildSettingsKey identifies all settings that affect a rebuild
/// @param latestResultSettingsKey identifies only the settings that must match when looking up a
///   wheel's latest result, such as the asaman version
/// @param toolchainFingerprint identifies the compilers, so that a failed rebuild is retried when
///   they change
public record WheelRebuildResultCache(
    DiskCacheStore store,
    String buildSettingsKey,
    String latestResultSettingsKey,
    Supplier<String> toolchainFingerprint) {
  public Optional<WheelVerificationResult> find(WheelToVerify wheel) {
    return createWheelKey(wheel)
        .flatMap(wheelKey ->
            store
                .findText(createCacheKey(wheelKey, true))
                .or(() -> store.findText(createCacheKey(wheelKey, false))))
        .map(WheelVerificationResultJson::deserialize);
  }

  public void put(WheelToVerify wheel, WheelVerificationResult result) {
    // Do not cache network failures or corrupt downloads, which say nothing about the real wheel.
    if (!result.hasCause(VerificationResultCause.NO_ANSWER)
        && !(wheel instanceof WheelToVerify.Published && result.isAltered())) {
      putLatest(wheel, result);
      boolean isPassing =
          result.matchLevel().compareTo(WheelMatchLevel.COMPILED) <= 0
              && !result.hasCause(VerificationResultCause.NOT_PROVEN);
      createWheelKey(wheel)
          .ifPresent(wheelKey ->
              store.putValue(
                  createCacheKey(wheelKey, isPassing),
                  WheelVerificationResultJson.serializeForCache(result)));
    }
  }

  /// Returns the cached result of the wheel's latest completed rebuild, whichever Python and
  /// compilers that rebuild used.
  public Optional<WheelVerificationResult> findLatest(WheelToVerify wheel) {
    return createLatestResultKey(wheel)
        .flatMap(store::findText)
        .map(WheelVerificationResultJson::deserialize);
  }

  public void putLatest(WheelToVerify wheel, WheelVerificationResult result) {
    if (result.matchLevel() != WheelMatchLevel.UNKNOWN) {
      createLatestResultKey(wheel)
          .ifPresent(
              key -> store.putValue(key, WheelVerificationResultJson.serializeForCache(result)));
    }
  }

  private Optional<Digest> createLatestResultKey(WheelToVerify wheel) {
    // This key omits settings such as the Python version, so that `verify --quick` can find the
    // result.
    return createWheelKey(wheel)
        .map(wheelKey ->
            Digest.ofLines(
                "latest rebuild by rules " + FindingType.RULES_VERSION,
                latestResultSettingsKey,
                wheelKey));
  }

  private static Optional<String> createWheelKey(WheelToVerify wheel) {
    return switch (wheel) {
      case WheelToVerify.Published published ->
          published
              .source()
              .map(sdistSha256 ->
                  String.join(" ", published.filename(), published.sha256(), sdistSha256)
                      + published.lockedTime().map(time -> " " + time).orElse(""));
      case WheelToVerify.OnDisk localWheel -> {
        Optional<String> sdistSha256 = localWheel.sdist().flatMap(DistributionFile::sha256);
        String suffix = sdistSha256.map(" beside "::concat).orElse("");
        yield Optional.of(localWheel.name() + " " + localWheel.digest() + suffix);
      }
      case WheelToVerify.ByRecipe _ -> Optional.empty();
    };
  }

  private Digest createCacheKey(String wheelKey, boolean isPassing) {
    // The key of a failing result includes today's date and the compilers, so that the wheel is
    // checked again when either changes.
    return Digest.ofLines(
        "rebuild by rules " + FindingType.RULES_VERSION,
        buildSettingsKey,
        wheelKey,
        isPassing ? "" : LocalDate.now(ZoneOffset.UTC) + toolchainFingerprint.get());
  }
}
