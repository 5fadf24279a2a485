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

/// The estimated time at which a published wheel was built. A rebuild uses the build tool versions
/// that were available at that time.
record EstimatedWheelBuildDate(Instant instant, DateSource dateSource) {
  /// The source of a build date: an explicit value such as the upload time, the timestamps in the
  /// archives, or nothing at all.
  enum DateSource {
    STATED,
    ARCHIVES,
    NONE
  }

  /// Estimates when a wheel was built. Uses `statedTime` if present, or else the later of the
  /// sdist's upload time and one day after the newest file in the wheel or sdist.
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

  /// Returns the numbers of days to go back from the build date when retrying with older build
  /// tools.
  List<Integer> lookbackDays() {
    return dateSource == DateSource.NONE
        ? List.of(150, 300, 450, 600, 750, 900, 1200, 1500, 1800)
        : List.of(7, 30, 90, 180, 365, 730, 1095);
  }

  /// Returns a note for the report if the build date was guessed, or empty if the date was given
  /// explicitly.
  Optional<String> describeUncertainty() {
    return switch (dateSource) {
      case STATED -> Optional.empty();
      case ARCHIVES ->
          Optional.of(
              "the index has no upload time, so the build date "
                  + LocalDate.ofInstant(instant, ZoneOffset.UTC)
                  + " is a guess from the archives");
      case NONE ->
          Optional.of(
              "neither the index nor the archives have a date, so build tool versions are a guess");
    };
  }

  /// Returns the release date if the sdist and wheel appear to come from `asaman build --release`.
  /// That command stamps every sdist file with the release date, and gives the wheel a fixed
  /// default timestamp (rounded to an even second by ZIP).
  static Optional<Instant> findAsamanReleaseDate(
      long wheelEpochSeconds, SdistFileListing sdistListing) {
    return wheelEpochSeconds / 2 == BuildSettings.DEFAULT_EPOCH / 2
            && sdistListing.modificationTimes().distinct().count() == 1
        ? ReleaseDateFinder.newestPlausibleTime(sdistListing.modificationTimes())
        : Optional.empty();
  }
}
