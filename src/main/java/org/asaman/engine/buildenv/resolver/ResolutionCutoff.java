package org.asaman.engine.buildenv.resolver;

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
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.formats.config.Cooldown;

/// The cutoff date for resolving build requirements, and the reason it was chosen.
///
/// As with uv's `--exclude-newer`, only files uploaded before the cutoff are considered.
public record ResolutionCutoff(Instant instant, Reason reason) {

  /// The origin of a cutoff date. The constant names are stored in build locks and build records.
  public enum Reason {
    /// The user specified the cutoff explicitly.
    ASKED,
    /// The cutoff is the upload time of the package's sdist, according to the index.
    UPLOAD_TIME,
    /// The cutoff is the release date of the minor Python version, because the sdist is older than
    /// that.
    INTERPRETER_RELEASE,
    /// The cutoff is the newest sdist upload time in the requirements file, because resolution
    /// failed at the package's own date.
    NEWEST_IN_FILE,
    /// The cutoff is the time of the commit that is being built.
    COMMIT,
    /// A setting moved the cutoff: earlier for a cooldown (`exclude-newer`), or later for a build
    /// constraint.
    INSTALLER,
    /// The cutoff is the start of today (UTC), because no index has an upload time for the sdist.
    TODAY;

    /// Parses the lowercase name that [#toString] returns.
    public static Reason parse(String text) {
      return Stream.of(values())
          .filter(reason -> reason.toString().equals(text))
          .findFirst()
          .orElseThrow(() -> new IllegalArgumentException("'" + text + "' is none of the reasons"));
    }

    /// Returns the lowercase name used in build locks and build records.
    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// Parses a user-specified cutoff: an ISO date, meaning the start of that day in UTC, or an ISO
  /// date and time with an offset.
  public static ResolutionCutoff parse(String text) {
    try {
      Instant instant =
          text.length() <= 10
              ? LocalDate.parse(text).atStartOfDay(ZoneOffset.UTC).toInstant()
              : OffsetDateTime.parse(text).toInstant();
      return new ResolutionCutoff(instant, Reason.ASKED);
    } catch (DateTimeParseException _) {
      throw new IllegalArgumentException(
          "'" + text + "' is neither a date like 2024-01-31 nor a time like 2024-01-31T12:00:00Z");
    }
  }

  /// Parses an ISO date or timestamp, or a duration such as `7 days` that counts back from the
  /// start of today (UTC).
  public static ResolutionCutoff parse(String text, Instant now) {
    return Cooldown.parseDuration(text)
        .map(age -> new ResolutionCutoff(today(now).instant.minus(age), Reason.ASKED))
        .orElseGet(() -> parse(text));
  }

  /// Returns the cutoff dates to try, in order, when the user has not specified one.
  ///
  /// @param uploadTime the upload time of the package's sdist
  /// @param newestUploadTime the newest upload time among all sdists in the requirements file
  public static List<ResolutionCutoff> candidates(
      Optional<Instant> uploadTime,
      Optional<Instant> newestUploadTime,
      Interpreter interpreter,
      Instant now) {
    if (uploadTime.isEmpty()) {
      return List.of(today(now));
    }
    ResolutionCutoff uploadCutoff = new ResolutionCutoff(uploadTime.get(), Reason.UPLOAD_TIME);
    ResolutionCutoff first =
        PythonReleaseDates.releaseDate(interpreter.minorVersion())
            .filter(uploadCutoff.instant()::isBefore)
            .map(releaseDate -> new ResolutionCutoff(releaseDate, Reason.INTERPRETER_RELEASE))
            .orElse(uploadCutoff);
    return newestUploadTime
        .filter(first.instant()::isBefore)
        .map(newest -> List.of(first, new ResolutionCutoff(newest, Reason.NEWEST_IN_FILE)))
        .orElse(List.of(first));
  }

  /// Returns the cutoff for building a commit: the commit time, but no earlier than the Python
  /// version's release, since older tools may not run on it.
  public static ResolutionCutoff ofCommit(Instant commitTime, Interpreter interpreter) {
    ResolutionCutoff first =
        candidates(Optional.of(commitTime), Optional.empty(), interpreter, commitTime).getFirst();
    return first.reason == Reason.UPLOAD_TIME
        ? new ResolutionCutoff(commitTime, Reason.COMMIT)
        : first;
  }

  public static ResolutionCutoff today(Instant now) {
    return new ResolutionCutoff(now.truncatedTo(ChronoUnit.DAYS), Reason.TODAY);
  }

  /// Returns this cutoff, moved earlier if the cooldown (minimum release age) requires it. A
  /// user-specified cutoff is never moved.
  public ResolutionCutoff applyCooldown(Cooldown cooldown, Instant now) {
    // When building a commit, count the cooldown back from the commit time, so that a later build
    // gets the same tools.
    Instant cutoff = cooldown.cutoff(reason == Reason.COMMIT ? instant : today(now).instant);
    if (reason == Reason.ASKED || !cutoff.isBefore(instant)) {
      return this;
    }
    return new ResolutionCutoff(
        cutoff,
        reason == Reason.TODAY && cooldown.minAge().isPresent() ? Reason.TODAY : Reason.INSTALLER);
  }
}
