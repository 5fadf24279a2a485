package org.asaman.proof.verify;

import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Optional;
import java.util.function.Supplier;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.index.DistributionFile;
import org.asaman.formats.digest.Digest;
import org.asaman.proof.input.WheelToVerify;
import org.asaman.proof.model.FindingType;
import org.asaman.proof.model.MismatchOrFailureCause;
import org.asaman.proof.model.WheelMatchLevel;
import org.asaman.proof.model.WheelVerificationResult;

/// Remembers the results of rebuilds, by the wheel, its source, the rules and the conditions.
///
/// @param baseSettingsKey those of the conditions that a run without builds knows too
/// @param toolchainFingerprint what else may decide a result that is not good
record RebuildCheckResultCache(
    DiskCacheStore store,
    String buildSettingsKey,
    String baseSettingsKey,
    Supplier<String> toolchainFingerprint) {
  Optional<WheelVerificationResult> find(WheelToVerify wheel) {
    return createWheelKey(wheel)
        .flatMap(wheelKey ->
            store
                .findText(createCacheKey(wheelKey, true))
                .or(() -> store.findText(createCacheKey(wheelKey, false))))
        .map(WheelVerificationResultJson::deserialize);
  }

  void put(WheelToVerify wheel, WheelVerificationResult result) {
    // A damaged download says nothing about the file with that hash.
    if (!result.hasCause(MismatchOrFailureCause.NO_ANSWER)
        && !(wheel instanceof WheelToVerify.Published && result.isAltered())) {
      putLatest(wheel, result);
      boolean isPassing =
          result.matchLevel().compareTo(WheelMatchLevel.COMPILED) <= 0
              && !result.hasCause(MismatchOrFailureCause.NOT_PROVEN);
      createWheelKey(wheel)
          .ifPresent(wheelKey ->
              store.putValue(
                  createCacheKey(wheelKey, isPassing),
                  WheelVerificationResultJson.serialize(result)));
    }
  }

  /// The last rebuild that could be compared, whatever Pythons and compilers it had.
  Optional<WheelVerificationResult> findLatest(WheelToVerify wheel) {
    return latestResultKey(wheel)
        .flatMap(store::findText)
        .map(WheelVerificationResultJson::deserialize);
  }

  void putLatest(WheelToVerify wheel, WheelVerificationResult result) {
    if (result.matchLevel() != WheelMatchLevel.UNKNOWN) {
      latestResultKey(wheel)
          .ifPresent(key -> store.putValue(key, WheelVerificationResultJson.serialize(result)));
    }
  }

  private Optional<Digest> latestResultKey(WheelToVerify wheel) {
    return createWheelKey(wheel)
        .map(wheelKey ->
            Digest.ofLines(
                "latest rebuild by rules " + FindingType.RULES_VERSION, baseSettingsKey, wheelKey));
  }

  private static Optional<String> createWheelKey(WheelToVerify wheel) {
    return switch (wheel) {
      case WheelToVerify.Published published ->
          published
              .source()
              .map(sdistSha256 ->
                  String.join(" ", published.filename(), published.sha256(), sdistSha256)
                      + published.lockedTime().map(time -> " " + time).orElse(""));
      case WheelToVerify.OnDisk localWheel ->
          Optional.of(
              localWheel.name()
                  + " "
                  + localWheel.digest()
                  + localWheel
                      .sdist()
                      .flatMap(DistributionFile::sha256)
                      .map(sdistSha256 -> " beside " + sdistSha256)
                      .orElse(""));
      case WheelToVerify.ByRecipe _ -> Optional.empty();
    };
  }

  /// A good result stays. Any other is checked again the next day, or when the compilers change.
  private Digest createCacheKey(String wheelKey, boolean isPassing) {
    return Digest.ofLines(
        "rebuild by rules " + FindingType.RULES_VERSION,
        buildSettingsKey,
        wheelKey,
        isPassing ? "" : LocalDate.now(ZoneOffset.UTC) + toolchainFingerprint.get());
  }
}
