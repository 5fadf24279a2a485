package org.asaman.gate;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.asaman.formats.config.AcceptedFinding;
import org.asaman.formats.config.AcceptedFinding.Check;
import org.asaman.formats.config.AcceptedFinding.LockedRelease;
import org.asaman.formats.config.AcceptedFinding.Subject;
import org.asaman.formats.config.PathGlob;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.formats.config.VerificationConfig.AllowEntry;
import org.asaman.formats.config.VerificationResultLabel;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.wheel.WheelName;
import org.asaman.gate.Table.WaivedBy;
import org.asaman.gate.facts.Fact;
import org.asaman.gate.facts.Observation;

/// Something that the user has accepted, in `asaman-accepted.toml` or in the `allow` setting.
///
/// @param accepted the entry of `asaman-accepted.toml` that the waiver was read from, if any
/// @param allowed otherwise, the entry of the `allow` setting
public record Waiver(
    Scope scope, Optional<AcceptedFinding> accepted, Optional<AllowEntry> allowed) {
  /// What a waiver covers.
  public sealed interface Scope {}

  /// One file with its hashes, or one cause of failure.
  ///
  /// @param seenIn the release in which the user accepted it
  record Content(Check check, Subject subject, Optional<Release> seenIn) implements Scope {}

  /// Any content at the paths that match.
  record Paths(Check check, PathGlob pattern) implements Scope {}

  /// Every stop of an update that has these files.
  record Update(LockedRelease release) implements Scope {}

  /// Every stop that gives a release this result, such as `differs`.
  public record Result(
      Optional<Version> version, VerificationResultLabel result, Optional<String> sha256)
      implements Scope {}

  /// Reads the waivers of one package, narrowest first.
  public static List<Waiver> readAll(VerificationConfig config, String packageName) {
    List<Waiver> waivers = new ArrayList<>();
    for (AcceptedFinding entry : config.acceptedFindings()) {
      if (entry.name().value().equals(packageName)) {
        waivers.add(new Waiver(toScope(entry), Optional.of(entry), Optional.empty()));
      }
    }
    for (AllowEntry entry : config.allow()) {
      if (entry.name().value().equals(packageName)) {
        entry
            .paths()
            .forEach(pattern ->
                waivers.add(
                    new Waiver(
                        new Paths(Check.REPOSITORY, pattern),
                        Optional.empty(),
                        Optional.of(entry))));
        waivers.add(
            new Waiver(
                new Result(entry.version(), entry.result(), entry.sha256()),
                Optional.empty(),
                Optional.of(entry)));
      }
    }
    waivers.sort(
        Comparator.comparing(waiver ->
            switch (waiver.scope) {
              case Content _ -> 0;
              case Paths _ -> 1;
              case Update _ -> 2;
              case Result _ -> 3;
            }));
    return waivers;
  }

  private static Scope toScope(AcceptedFinding entry) {
    return switch (entry.subject()) {
      case AcceptedFinding.Paths(PathGlob pattern) -> new Paths(entry.check(), pattern);
      case LockedRelease release -> new Update(release);
      case AcceptedFinding.File _, AcceptedFinding.Cause _ ->
          new Content(
              entry.check(),
              entry.subject(),
              WheelName.tryParse(entry.seenIn()).map(WheelName::release));
    };
  }

  /// Returns true if the user has not seen the content that the waiver covers.
  boolean coversAnyContent() {
    return scope instanceof Paths || scope instanceof Result;
  }

  /// Returns true if the waiver covers an observation on `wheel` that fits `row`. A waiver for a
  /// whole update or result covers only what a report shows as a stop.
  boolean covers(
      Observation seen, WaiverKey key, Table.Row row, Outcome outcome, JudgedWheel wheel) {
    return row.waivedBy()
            != (allowed.isPresent() ? WaivedBy.ACCEPTED_FINDING : WaivedBy.ALLOW_ENTRY)
        && switch (scope) {
          case Content content -> coversContent(content, key, wheel);
          case Paths(Check check, PathGlob pattern) ->
              appliesTo(check, key) && key.matches(pattern);
          case Update(LockedRelease release) ->
              row.strictOutcome().fails()
                  && (key.release().isPresent() || seen.has(Fact.REPOSITORY_HAS_VANISHED))
                  && (key.release().equals(Optional.of(release))
                      || wheel.isCoveredBy(release, seen));
          case Result result -> outcome.fails() && coversResult(result, key, wheel);
        };
  }

  /// A file that the user accepted in a wheel is accepted in the check of that update too.
  private static boolean appliesTo(Check check, WaiverKey key) {
    return check.appliesTo(key.check())
        || (check.appliesTo(Check.QUICK)
            && key.check() == Check.REPOSITORY
            && key.release().isPresent()
            && key.subject() instanceof AcceptedFinding.File);
  }

  private static boolean coversContent(Content content, WaiverKey key, JudgedWheel wheel) {
    if (content.subject() instanceof AcceptedFinding.File accepted
        && key.subject() instanceof AcceptedFinding.File seen) {
      // The rebuild of the same release may give any file, because build output can vary between
      // machines.
      boolean isSameRebuild =
          content.check() == Check.REBUILD
              && key.check() != Check.REPOSITORY
              && content.seenIn().equals(wheel.file().release());
      return accepted.path().equals(seen.path())
          && appliesTo(content.check(), key)
          && key.hasContent(accepted.sha256())
          && (isSameRebuild || accepted.source().equals(seen.source()));
    }
    return content.subject().equals(key.subject())
        && appliesTo(content.check(), key)
        && !hasExpired(content, wheel);
  }

  /// A waiver for the missing sdist of 1.0 expires once 1.1 has an sdist, so that a missing sdist
  /// in 1.2 is reported again.
  private static boolean hasExpired(Content content, JudgedWheel wheel) {
    return content.subject() instanceof AcceptedFinding.Cause cause
        && cause.id().equals(AcceptedFinding.Cause.NO_SDIST)
        && wheel
            .lastVersionWithSdist()
            .filter(last ->
                content.seenIn().stream().allMatch(seen -> last.compareTo(seen.version()) >= 0))
            .isPresent();
  }

  private static boolean coversResult(Result entry, WaiverKey key, JudgedWheel wheel) {
    // An entry without a hash covers only the published wheels of a release, and not the user's
    // own.
    boolean isPublished = !key.check().appliesTo(Check.QUICK) || !wheel.isOwnBuild();
    return key.results().contains(entry.result())
        && entry.sha256().map(key.sha256()::equals).orElse(isPublished)
        && (entry.version().isPresent()
            ? entry.version().equals(wheel.file().release().map(Release::version))
            : wheel.isDirectReference());
  }
}
