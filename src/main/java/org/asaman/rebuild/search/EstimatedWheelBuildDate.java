package org.asaman.rebuild.search;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.formats.wheel.WheelTimes;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.ReleaseDateFinder;
import org.asaman.host.sdist.SdistFileListing;

/// The estimated time at which a published wheel was built. A rebuild uses the versions of the
/// build dependencies that were available at that time.
record EstimatedWheelBuildDate(Instant instant, DateSource dateSource) {
  /// Where the estimate of a wheel's build date comes from.
  enum DateSource {
    /// The build date comes from an explicit source, such as the wheel's upload time on the index.
    STATED,
    /// The build date was guessed from the sdist's upload time or from file timestamps in the wheel
    /// and sdist.
    ARCHIVES,
    /// No build date could be found, so today's date is used.
    NONE
  }

  /// Returns the wheel's build date: `statedTime` if present, or else a guess from the timestamps
  /// of the wheel and sdist.
  ///
  /// @param statedTime a known date, such as the wheel's upload time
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

  /// Returns the offsets, in days, to try when a rebuild needs older build dependencies. For
  /// example, 30 selects the versions that were current 30 days before the build date.
  List<Integer> lookbackDays() {
    return dateSource == DateSource.NONE
        ? List.of(150, 300, 450, 600, 750, 900, 1200, 1500, 1800)
        : List.of(7, 30, 90, 180, 365, 730, 1095);
  }

  /// Returns a remark for the report if the build date was guessed, or empty if the date was given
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

  /// Returns the date of a release made with `asaman build --release`, or empty if the release
  /// appears to come from another tool.
  ///
  /// @param wheelEpochSeconds the modification time of the files in the wheel
  static Optional<Instant> findAsamanReleaseDate(
      long wheelEpochSeconds, SdistFileListing sdistListing) {
    // `asaman build --release` stamps all sdist files with the release date, and the wheel with a
    // fixed default timestamp. Divide by 2, because ZIP rounds down to even seconds.
    return wheelEpochSeconds / 2 == WheelTimes.DEFAULT_EPOCH / 2
            && sdistListing.modificationTimes().distinct().count() == 1
        ? ReleaseDateFinder.newestPlausibleTime(sdistListing.modificationTimes())
        : Optional.empty();
  }
}
