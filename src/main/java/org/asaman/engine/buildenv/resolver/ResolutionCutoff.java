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

/// The moment as of which build requirements are resolved, and why that one.
///
/// Only what was uploaded before it is taken.
public record ResolutionCutoff(Instant instant, Reason reason) {

  public enum Reason {
    /// The user named it.
    ASKED,
    /// The index states it as the upload time of the package's own sdist.
    UPLOAD_TIME,
    /// The sdist is older than the interpreter, whose first release it is.
    INTERPRETER_RELEASE,
    /// Nothing resolved as of the package's own date: it is the newest upload time in the file.
    NEWEST_IN_FILE,
    /// It is the time of the commit that a release is made of.
    COMMIT,
    /// A cooldown asks for an earlier one, or a build constraint for a later one.
    INSTALLER,
    /// No index knows the sdist or its upload time: it is the beginning of this day (UTC).
    TODAY;

    /// Reads what [#toString] gives.
    public static Reason parse(String text) {
      return Stream.of(values())
          .filter(reason -> reason.toString().equals(text))
          .findFirst()
          .orElseThrow(() -> new IllegalArgumentException("'" + text + "' is none of the reasons"));
    }

    /// As records and locks spell it.
    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// A moment that the user names: an ISO date (its beginning in UTC) or an ISO date and time with
  /// its offset.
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

  /// The same, or a duration such as `7 days`, which counts back from the beginning of the day.
  public static ResolutionCutoff parse(String text, Instant now) {
    return Cooldown.duration(text)
        .map(age -> new ResolutionCutoff(today(now).instant.minus(age), Reason.ASKED))
        .orElseGet(() -> parse(text));
  }

  /// The moments to try in turn, for a package without a date of the user's.
  ///
  /// @param uploaded when the index got the package's sdist
  /// @param newestInFile the newest upload time of all sdists of the requirements file
  public static List<ResolutionCutoff> choices(
      Optional<Instant> uploaded,
      Optional<Instant> newestInFile,
      Interpreter interpreter,
      Instant now) {
    if (uploaded.isEmpty()) {
      return List.of(today(now));
    }
    ResolutionCutoff own = new ResolutionCutoff(uploaded.get(), Reason.UPLOAD_TIME);
    ResolutionCutoff first =
        PythonReleaseDates.first(interpreter.minorVersion())
            .filter(own.instant()::isBefore)
            .map(release -> new ResolutionCutoff(release, Reason.INTERPRETER_RELEASE))
            .orElse(own);
    return newestInFile
        .filter(first.instant()::isBefore)
        .map(newest -> List.of(first, new ResolutionCutoff(newest, Reason.NEWEST_IN_FILE)))
        .orElse(List.of(first));
  }

  /// The moment for a release of a commit. Tools that are older than the interpreter may not run on
  /// it.
  public static ResolutionCutoff ofCommit(Instant time, Interpreter interpreter) {
    ResolutionCutoff first = choices(Optional.of(time), Optional.empty(), interpreter, time).getFirst();
    return first.reason == Reason.UPLOAD_TIME ? new ResolutionCutoff(time, Reason.COMMIT) : first;
  }

  public static ResolutionCutoff today(Instant now) {
    return new ResolutionCutoff(now.truncatedTo(ChronoUnit.DAYS), Reason.TODAY);
  }

  /// This moment or, if the cooldown forbids that, an earlier one. A date of the user's stays.
  public ResolutionCutoff within(Cooldown cooldown, Instant now) {
    // A release counts from its commit, so that it gets the same tools next week.
    Instant cutoff = cooldown.cutoff(reason == Reason.COMMIT ? instant : today(now).instant);
    if (reason == Reason.ASKED || !cutoff.isBefore(instant)) {
      return this;
    }
    return new ResolutionCutoff(
        cutoff,
        reason == Reason.TODAY && cooldown.age().isPresent() ? Reason.TODAY : Reason.INSTALLER);
  }
}
