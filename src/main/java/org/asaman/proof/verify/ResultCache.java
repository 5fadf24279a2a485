package org.asaman.proof.verify;

import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Optional;
import java.util.function.Supplier;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.index.DistributionFile;
import org.asaman.formats.digest.Digest;
import org.asaman.proof.input.Original;
import org.asaman.proof.model.Cause;
import org.asaman.proof.model.Result;
import org.asaman.proof.model.Rule;
import org.asaman.proof.model.VerificationResult;

/// Remembers the results of rebuilds, by the wheel, its source, the rules and the conditions.
///
/// @param scope those of the conditions that a run without builds knows too
/// @param toolchain what else may decide a result that is not good
record ResultCache(
    DiskCacheStore store, String conditions, String scope, Supplier<String> toolchain) {
  Optional<VerificationResult> find(Original wheel) {
    return identity(wheel)
        .flatMap(text -> store.findText(key(text, true)).or(() -> store.findText(key(text, false))))
        .map(ResultJson::read);
  }

  void keep(Original wheel, VerificationResult result) {
    // A damaged download says nothing about the file with that hash.
    if (!result.has(Cause.NO_ANSWER)
        && !(wheel instanceof Original.Published && result.isAltered())) {
      keepAsLatest(wheel, result);
      boolean good =
          result.result().compareTo(Result.COMPILED) <= 0 && !result.has(Cause.NOT_PROVEN);
      identity(wheel).ifPresent(text -> store.putValue(key(text, good), ResultJson.write(result)));
    }
  }

  /// The last rebuild that could be compared, whatever Pythons and compilers it had.
  Optional<VerificationResult> latest(Original wheel) {
    return latestKey(wheel).flatMap(store::findText).map(ResultJson::read);
  }

  void keepAsLatest(Original wheel, VerificationResult result) {
    if (result.result() != Result.UNKNOWN) {
      latestKey(wheel).ifPresent(key -> store.putValue(key, ResultJson.write(result)));
    }
  }

  private Optional<Digest> latestKey(Original wheel) {
    return identity(wheel)
        .map(text -> Digest.ofLines("latest rebuild by rules " + Rule.VERSION, scope, text));
  }

  private static Optional<String> identity(Original wheel) {
    return switch (wheel) {
      case Original.Published published ->
          published
              .source()
              .map(source ->
                  String.join(" ", published.filename(), published.sha256(), source)
                      + published.lockedTime().map(time -> " " + time).orElse(""));
      case Original.OnDisk file ->
          Optional.of(
              file.name()
                  + " "
                  + file.digest()
                  + file.sdist()
                      .flatMap(DistributionFile::sha256)
                      .map(source -> " beside " + source)
                      .orElse(""));
      case Original.ByRecipe _ -> Optional.empty();
    };
  }

  /// A good result stays. Any other is checked again the next day, or when the compilers change.
  private Digest key(String identity, boolean good) {
    return Digest.ofLines(
        "rebuild by rules " + Rule.VERSION,
        conditions,
        identity,
        good ? "" : LocalDate.now(ZoneOffset.UTC) + toolchain.get());
  }
}
