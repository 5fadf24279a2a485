package org.asaman.proof.check.rebuild;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.engine.buildenv.resolver.ReleaseDateFinder;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.service.request.BuildSettings;
import org.asaman.engine.source.sdist.SdistFileListing;

/// When a wheel was built, which decides the versions of its build tools.
record EstimatedWheelBuildDate(Instant instant, DateSource dateSource) {
  /// Where the date comes from.
  enum DateSource {
    STATED,
    ARCHIVES,
    NONE
  }

  /// Without a stated time: after its source was published, and a day after the newest file in
  /// either archive.
  static EstimatedWheelBuildDate estimate(
      Optional<Instant> statedTime,
      WheelArchiveProperties wheel,
      DistributionFile sdist,
      SdistFileListing sdistListing) {
    if (statedTime.isPresent()) {
      return new EstimatedWheelBuildDate(statedTime.get(), DateSource.STATED);
    }
    Instant now = Instant.now();
    return Stream.of(
            sdist.uploadTime(),
            ReleaseDateFinder.newestPlausibleTime(
                    Stream.concat(wheel.timestamps().stream(), sdistListing.modificationTimes()))
                .map(time -> time.plus(Duration.ofDays(1))))
        .flatMap(Optional::stream)
        .max(Comparator.naturalOrder())
        .map(time ->
            new EstimatedWheelBuildDate(time.isBefore(now) ? time : now, DateSource.ARCHIVES))
        .orElseGet(
            () -> new EstimatedWheelBuildDate(now.truncatedTo(ChronoUnit.DAYS), DateSource.NONE));
  }

  /// How many days earlier the publisher may have installed the tools.
  List<Integer> lookbackDays() {
    return dateSource == DateSource.NONE
        ? List.of(150, 300, 450, 600, 750, 900, 1200, 1500, 1800)
        : List.of(7, 30, 90, 180, 365, 730, 1095);
  }

  /// Says so if the date is a guess.
  Optional<String> describeUncertainty() {
    return switch (dateSource) {
      case STATED -> Optional.empty();
      case ARCHIVES ->
          Optional.of(
              "the index has no upload time; its date "
                  + LocalDate.ofInstant(instant, ZoneOffset.UTC)
                  + " is a guess from the archives");
      case NONE ->
          Optional.of(
              "neither the index nor the archives have a date; its build tools are a guess");
    };
  }

  /// The date that `asaman build --release` gives all files of the source distribution. Its wheel
  /// keeps the default time, which ZIP rounds to an even second.
  static Optional<Instant> findAsamanReleaseDate(
      long wheelEpochSeconds, SdistFileListing sdistListing) {
    return wheelEpochSeconds / 2 == BuildSettings.DEFAULT_EPOCH / 2
            && sdistListing.modificationTimes().distinct().count() == 1
        ? ReleaseDateFinder.newestPlausibleTime(sdistListing.modificationTimes())
        : Optional.empty();
  }
}
