package org.asaman.build.buildenv.resolver;

import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.formats.requirements.DependencyCooldown;
import org.asaman.host.python.PythonInterpreter;

/// The cutoff date for resolving build requirements, and the reason it was chosen.
///
/// As with uv's `--exclude-newer`, only files uploaded before the cutoff are considered.
public record ExcludeNewerCutoff(Instant instant, Reason reason) {

  /// The reason why a cutoff date was chosen. Do not rename the constants: their names are written
  /// to lock files and build records.
  public enum Reason {
    /// The user set the cutoff date, for example with `--exclude-newer`.
    ASKED,
    /// The cutoff is the upload time of the package's sdist, according to the index.
    UPLOAD_TIME,
    /// The cutoff is the release date of the Python version in use. This applies to sdists that are
    /// older than that Python, because build tools from their time may not run on it.
    INTERPRETER_RELEASE,
    /// The package's build requirements could not be resolved with the original cutoff. The cutoff
    /// was therefore moved to a later date: the upload time of the newest sdist in the whole
    /// requirements file.
    NEWEST_IN_FILE,
    /// The cutoff is the time of the commit that is being built.
    COMMIT,
    /// The cutoff was adjusted to satisfy the user's pip or uv settings, such as `exclude-newer =
    /// "7 days"` or a build constraint, or a build requirement that the index got only later.
    INSTALLER,
    /// The cutoff is the start of today (UTC). This is the fallback if the source has no known
    /// date, or if the user's settings cannot be satisfied with an earlier cutoff.
    TODAY;

    /// Parses the lowercase name that [#toString] returns.
    public static Reason parse(String text) {
      return Stream.of(values())
          .filter(reason -> reason.toString().equals(text))
          .findFirst()
          .orElseThrow(() ->
              new IllegalArgumentException("unknown reason '" + text + "' for the cutoff date"));
    }

    /// Returns this constant as written in the build lock, such as `upload_time`.
    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// Parses a user-specified cutoff: an ISO date, meaning the start of that day in UTC, or an ISO
  /// date and time with an offset.
  public static ExcludeNewerCutoff parse(String text) {
    try {
      Instant instant =
          text.length() <= 10
              ? LocalDate.parse(text).atStartOfDay(ZoneOffset.UTC).toInstant()
              : OffsetDateTime.parse(text).toInstant();
      return new ExcludeNewerCutoff(instant, Reason.ASKED);
    } catch (DateTimeParseException _) {
      throw new IllegalArgumentException(
          "'" + text + "' is neither a date like 2024-01-31 nor a time like 2024-01-31T12:00:00Z");
    }
  }

  /// Parses an ISO date or timestamp, or a duration such as `7 days` that counts back from the
  /// start of today (UTC).
  public static ExcludeNewerCutoff parse(String text, Instant now) {
    return DependencyCooldown.parseDuration(text)
        .map(age -> new ExcludeNewerCutoff(today(now).instant.minus(age), Reason.ASKED))
        .orElseGet(() -> parse(text));
  }

  /// Returns the default `--exclude-newer` dates for resolving a package's build requirements, in
  /// the order to try them.
  ///
  /// @param uploadTime the upload time of the package's sdist
  /// @param newestUploadTime the upload time of the newest sdist in the requirements file
  public static List<ExcludeNewerCutoff> candidates(
      Optional<Instant> uploadTime,
      Optional<Instant> newestUploadTime,
      PythonInterpreter interpreter,
      Instant now) {
    if (uploadTime.isEmpty()) {
      return List.of(today(now));
    }
    ExcludeNewerCutoff uploadCutoff = new ExcludeNewerCutoff(uploadTime.get(), Reason.UPLOAD_TIME);
    ExcludeNewerCutoff first =
        PythonReleaseDates.releaseDate(interpreter.minorVersion())
            .filter(uploadCutoff.instant()::isBefore)
            .map(releaseDate -> new ExcludeNewerCutoff(releaseDate, Reason.INTERPRETER_RELEASE))
            .orElse(uploadCutoff);
    return newestUploadTime
        .filter(first.instant()::isBefore)
        .map(newest -> List.of(first, new ExcludeNewerCutoff(newest, Reason.NEWEST_IN_FILE)))
        .orElse(List.of(first));
  }

  /// Returns the `--exclude-newer` date for building a git commit: the commit time or the Python
  /// version's release date, whichever is later. Build tools that are older than a Python version
  /// may not run on that version.
  public static ExcludeNewerCutoff ofCommit(Instant commitTime, PythonInterpreter interpreter) {
    ExcludeNewerCutoff first =
        candidates(Optional.of(commitTime), Optional.empty(), interpreter, commitTime).getFirst();
    return first.reason == Reason.UPLOAD_TIME
        ? new ExcludeNewerCutoff(commitTime, Reason.COMMIT)
        : first;
  }

  public static ExcludeNewerCutoff today(Instant now) {
    return new ExcludeNewerCutoff(now.truncatedTo(ChronoUnit.DAYS), Reason.TODAY);
  }

  /// Formats this cutoff for [#parse]: as a date if it is midnight UTC, or else as a timestamp.
  public String toSetting() {
    return instant.toString().replace("T00:00:00Z", "");
  }

  /// Returns true if the user set this date, for example with `--exclude-newer`.
  public boolean isExplicit() {
    return reason == Reason.ASKED;
  }

  /// Returns the newest upload time that a cooldown allows today, or empty if it sets no limit.
  public static Optional<Instant> latestAllowedUpload(DependencyCooldown cooldown, Instant now) {
    return Optional.of(cooldown.cutoff(today(now).instant)).filter(Instant.MAX::isAfter);
  }

  /// Returns this cutoff, moved earlier if the cooldown (minimum release age) requires it. A
  /// user-specified cutoff is never moved.
  public ExcludeNewerCutoff applyCooldown(DependencyCooldown cooldown, Instant now) {
    // When building a git commit, subtract the minimum release age from the commit time.
    // Subtracting it from today's date would let a later rebuild select newer build tools.
    Instant cutoff = cooldown.cutoff(reason == Reason.COMMIT ? instant : today(now).instant);
    if (isExplicit() || !cutoff.isBefore(instant)) {
      return this;
    }
    return new ExcludeNewerCutoff(
        cutoff,
        reason == Reason.TODAY && cooldown.minAge().isPresent() ? Reason.TODAY : Reason.INSTALLER);
  }
}
