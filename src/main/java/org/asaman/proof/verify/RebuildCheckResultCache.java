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
/// @param scope those of the conditions that a run without builds knows too
/// @param toolchain what else may decide a result that is not good
record RebuildCheckResultCache(
    DiskCacheStore store, String conditions, String scope, Supplier<String> toolchain) {
  Optional<WheelVerificationResult> find(WheelToVerify wheel) {
    return identity(wheel)
        .flatMap(text -> store.findText(key(text, true)).or(() -> store.findText(key(text, false))))
        .map(WheelVerificationResultJson::read);
  }

  void keep(WheelToVerify wheel, WheelVerificationResult result) {
    // A damaged download says nothing about the file with that hash.
    if (!result.has(MismatchOrFailureCause.NO_ANSWER)
        && !(wheel instanceof WheelToVerify.Published && result.isAltered())) {
      keepAsLatest(wheel, result);
      boolean good =
          result.result().compareTo(WheelMatchLevel.COMPILED) <= 0
              && !result.has(MismatchOrFailureCause.NOT_PROVEN);
      identity(wheel)
          .ifPresent(
              text -> store.putValue(key(text, good), WheelVerificationResultJson.write(result)));
    }
  }

  /// The last rebuild that could be compared, whatever Pythons and compilers it had.
  Optional<WheelVerificationResult> latest(WheelToVerify wheel) {
    return latestKey(wheel).flatMap(store::findText).map(WheelVerificationResultJson::read);
  }

  void keepAsLatest(WheelToVerify wheel, WheelVerificationResult result) {
    if (result.result() != WheelMatchLevel.UNKNOWN) {
      latestKey(wheel)
          .ifPresent(key -> store.putValue(key, WheelVerificationResultJson.write(result)));
    }
  }

  private Optional<Digest> latestKey(WheelToVerify wheel) {
    return identity(wheel)
        .map(text -> Digest.ofLines("latest rebuild by rules " + FindingType.VERSION, scope, text));
  }

  private static Optional<String> identity(WheelToVerify wheel) {
    return switch (wheel) {
      case WheelToVerify.Published published ->
          published
              .source()
              .map(source ->
                  String.join(" ", published.filename(), published.sha256(), source)
                      + published.lockedTime().map(time -> " " + time).orElse(""));
      case WheelToVerify.OnDisk file ->
          Optional.of(
              file.name()
                  + " "
                  + file.digest()
                  + file.sdist()
                      .flatMap(DistributionFile::sha256)
                      .map(source -> " beside " + source)
                      .orElse(""));
      case WheelToVerify.ByRecipe _ -> Optional.empty();
    };
  }

  /// A good result stays. Any other is checked again the next day, or when the compilers change.
  private Digest key(String identity, boolean good) {
    return Digest.ofLines(
        "rebuild by rules " + FindingType.VERSION,
        conditions,
        identity,
        good ? "" : LocalDate.now(ZoneOffset.UTC) + toolchain.get());
  }
}
