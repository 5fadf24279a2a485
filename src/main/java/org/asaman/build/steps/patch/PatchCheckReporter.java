package org.asaman.build.steps.patch;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.build.source.patch.OutdatedCythonFiles;
import org.asaman.build.steps.patch.PatchCheckResult.Finding;
import org.asaman.build.steps.patch.PatchCheckResult.Reason;
import org.asaman.formats.config.PackageBuildConfig;
import org.asaman.formats.config.PackageBuildConfig.Patch;
import org.asaman.formats.config.PackageSettingsFile;
import org.asaman.formats.config.PatchLocking;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.problem.SuggestedBuildSettings;
import org.asaman.formats.problem.SyncedProjectHints;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.toml.TomlValueFormatter;
import org.asaman.host.concurrent.ValueOrProblem;
import org.asaman.host.event.ProgressListener;

/// Reports the patch changes that are missing from a wheel, as errors or warnings with hints.
///
/// @param config the package's settings. Its patches are parsed as the build lock entry specifies
/// @param tools the build tools of the wheel
/// @param isSynced whether `asaman sync` manages the project
public record PatchCheckReporter(
    Release release,
    PackageBuildConfig config,
    List<Release> tools,
    boolean isSynced,
    ProgressListener listener) {
  private static final ProjectName CYTHON = ProjectName.of("cython");
  public static final String UNCHECKED = "cannot confirm that the wheel has its patches";

  /// Why the wheel is checked. This decides whether a missing change is an error or a warning.
  public enum Purpose {
    /// A missing change is an error if the patch lists advisories in `fixes`. It is only a warning
    /// for a build lock entry written before asaman checked patches, so that an old lock still
    /// produces its wheel.
    BUILD,
    /// Like [#BUILD], but a missing change is also an error if a setting can fix it, so that
    /// `--fix` tries that setting.
    FIX,
    /// A missing change is an error if the patch lists advisories in `fixes`, however old the lock
    /// entry is.
    VERIFY,
    /// A missing change is never an error.
    DESCRIBE
  }

  /// Like [#report(PatchCheckResult, Purpose)], but the check itself may have failed.
  public Optional<Problem> report(ValueOrProblem<PatchCheckResult> check, Purpose purpose) {
    if (check.value().isPresent()) {
      return report(check.value().get(), purpose);
    }
    Message message =
        Message.of(UNCHECKED).withCause(ProblemFormatter.message(check.problem().orElseThrow()));
    if (config.patches().stream().anyMatch(patch -> isRequired(patch, purpose))) {
      return Optional.of(
          new Problem.IncompletePatch(release.displayName(), message, Optional.empty()));
    }
    listener.warn(
        message
            .at(release.displayName())
            .withHints(Hint.of("test that the wheel behaves as your patches intend")));
    return Optional.empty();
  }

  private static boolean isRequired(Patch patch, Purpose purpose) {
    return !patch.fixes().isEmpty()
        && switch (purpose) {
          case BUILD, FIX ->
              patch.locking() != PatchLocking.LENIENT
                  && patch.locking() != PatchLocking.WEAKLY_CHECKED;
          case VERIFY -> true;
          case DESCRIBE -> false;
        };
  }

  /// Prints a note that this run did not check the wheel's patches, with commands that do.
  ///
  /// @param wheels the directory of the project's wheels
  public void noteUnchecked(Path wheels) {
    String purpose = "to also record that in the build lock, run";
    Hint check = Hint.command("to check them, run", "asaman", "verify", wheels);
    Hint upgrade = Hint.command(purpose, "asaman", "sync", "--upgrade", release.name());
    listener.note(Message.of(UNCHECKED, check, upgrade).at(release.displayName()));
  }

  /// Prints the warnings, and returns the error for the first patch that fails.
  public Optional<Problem> report(PatchCheckResult result, Purpose purpose) {
    List<Problem> errors = new ArrayList<>();
    for (Patch patch : config.patches()) {
      List<Finding> findings = result.findingsOf(patch);
      if (findings.stream().allMatch(finding -> finding.reason() == Reason.ALLOWED_TO_BE_UNUSED)) {
        if (!findings.isEmpty()) {
          listener.note(
              Message.of(
                      "'%s' changes nothing in this wheel, so no VEX statement calls it fixed"
                          .formatted(patch.name()))
                  .at(release.displayName()));
        }
        continue;
      }
      if (areAllowed(findings)) {
        listener.note(describe(patch, findings).at(release.displayName()));
        continue;
      }
      Optional<SuggestedBuildSettings> suggestion = suggestCython(findings);
      boolean fails =
          isRequired(patch, purpose) || (purpose == Purpose.FIX && suggestion.isPresent());
      // Do not suggest `asaman sync --fix` twice: a failed sync already ends with that hint.
      boolean namesCommand = isSynced && (!fails || purpose == Purpose.VERIFY);
      Message message = explain(patch, findings, namesCommand);
      if (fails) {
        errors.add(new Problem.IncompletePatch(release.displayName(), message, suggestion));
      } else {
        listener.warn(message.at(release.displayName()));
      }
    }
    return errors.stream().findFirst();
  }

  /// Returns true if a patch has no findings, or only such that its `allow-unused` setting permits.
  public static boolean areAllowed(List<Finding> findings) {
    return findings.stream()
        .allMatch(finding ->
            finding.reason() == Reason.ALLOWED_TO_BE_UNUSED
                || finding.reason() == Reason.ALLOWED_OLD_COPY);
  }

  /// Describes the changes that the wheel lacks, with hints.
  ///
  /// @param namesCommand whether a hint may suggest `asaman sync --fix`
  public Message explain(Patch patch, List<Finding> findings, boolean namesCommand) {
    return describe(patch, findings)
        .withHints(
            suggestCython(findings)
                .map(settings -> List.of(hint(settings, namesCommand)))
                .orElseGet(() -> hints(patch, findings)));
  }

  private static Message describe(Patch patch, List<Finding> findings) {
    Message message =
        Message.of(
            patch.fixes().isEmpty()
                ? "the wheel lacks changes of '" + patch.name() + "'"
                : "the wheel lacks changes of '%s', so %s may not be fixed"
                    .formatted(patch.name(), ProblemFormatter.abbreviateList(patch.fixes(), 3)));
    return message.withAbbreviatedDetails(
        findings.stream()
            .flatMap(finding ->
                Stream.concat(
                    Stream.of(describe(finding)), finding.details().stream().map("  "::concat)))
            .toList());
  }

  private static String describe(Finding finding) {
    return (finding.path().isEmpty() ? "" : finding.path() + ": ")
        + switch (finding.reason()) {
          case UNUSED ->
              finding
                  .outdatedFile()
                  .map(file -> "the build compiles the old " + file.path() + " instead")
                  .orElse("the build gives the same code without this change");
          case REVERTED -> "a later patch undoes this change";
          case SKIPPED -> "this change does not fit, and the wheel may need it";
          case NOT_REPRODUCIBLE -> "not checked, as two builds of the same source differ";
          case OLD_COPY, ALLOWED_OLD_COPY -> "these files lack the change, and may run instead:";
          case BREAKS_EXTENSION -> "with this change, the build leaves out an extension module";
          case UNSAFE -> "not checked, as the unpatched build script would run with a network";
          case TOO_MANY ->
              "not checked, as more than "
                  + SinglePatchCheck.MAX_COMPARED_FILES
                  + " files would each need a build";
          case MISREAD -> "the build lock is from a version of asaman that misread this patch:";
          case NO_CODE, ALLOWED_TO_BE_UNUSED ->
              "nothing in the wheel comes from the files that it changes:";
        };
  }

  /// Suggests adding Cython to a build that lacks it, so that outdated C files are regenerated. The
  /// suggestion pins the Cython version that generated those files. The build can then regenerate
  /// the unpatched files, to confirm that it uses the same options as the publisher.
  private Optional<SuggestedBuildSettings> suggestCython(List<Finding> findings) {
    return outdatedFiles(findings)
        .filter(_ -> tools.stream().noneMatch(tool -> tool.name().equals(CYTHON)))
        .findFirst()
        .map(file ->
            new SuggestedBuildSettings(
                release.toString(),
                "the build needs Cython to compile the patched source",
                Map.of(
                    SuggestedBuildSettings.Setting.EXTRA_BUILD_REQUIRES,
                    List.of(CYTHON + "==" + file.version())),
                Map.of()));
  }

  private static Stream<OutdatedCythonFiles.Output> outdatedFiles(List<Finding> findings) {
    return findings.stream()
        .filter(finding -> finding.reason() == Reason.UNUSED)
        .flatMap(finding -> finding.outdatedFile().stream());
  }

  private Hint hint(SuggestedBuildSettings suggestion, boolean namesCommand) {
    String purpose = "to add Cython to the build, which then generates that file, run";
    return namesCommand
        ? Hint.command(purpose, "asaman", "sync", "--fix")
        : PackageSettingsFile.withoutTable(config.file().path())
            .suggestionHint("to generate that file again", suggestion);
  }

  private List<Hint> hints(Patch patch, List<Finding> findings) {
    boolean hasOutdatedFile = outdatedFiles(findings).findAny().isPresent();
    if (patch.locking() == PatchLocking.LENIENT
        && (hasOutdatedFile
            || findings.stream().anyMatch(finding -> finding.reason() == Reason.MISREAD))) {
      return List.of(
          SyncedProjectHints.syncOrLock(
              "to build it with the whole patch, run", "--upgrade", release.name().value()));
    }
    List<Hint> hints = new ArrayList<>();
    outdatedFiles(findings)
        .map(OutdatedCythonFiles.Output::path)
        .map("generate %s as the package's authors do, and add its change to the patch"::formatted)
        .forEach(advice -> hints.add(Hint.of(advice)));
    if (!hasOutdatedFile) {
      findings.stream()
          .map(finding -> advise(finding.reason()))
          .distinct()
          .map(Hint::of)
          .forEach(hints::add);
    }
    Set<Reason> waivable = Set.of(Reason.UNUSED, Reason.TOO_MANY, Reason.UNSAFE);
    List<String> unusedPaths =
        findings.stream()
            .filter(
                finding -> finding.outdatedFile().isEmpty() && waivable.contains(finding.reason()))
            .map(Finding::path)
            .toList();
    if (!unusedPaths.isEmpty()) {
      hints.add(
          Hint.snippet(
              "if the fix does not need this, for example because it is for another platform, write the patch in "
                  + config.file().path()
                  + " as",
              List.of(formatEntry(patch, unusedPaths))));
    }
    return List.copyOf(hints);
  }

  private static String advise(Reason reason) {
    return switch (reason) {
      case OLD_COPY, ALLOWED_OLD_COPY -> "make the patch update or delete those files too";
      case SKIPPED ->
          "adapt that part of the patch to this version, or remove it if the fix does not need it";
      case REVERTED -> "if the later patch improves the fix, join both in one patch file";
      case NOT_REPRODUCIBLE -> "make the build reproducible; `asaman stress` shows what differs";
      default -> "check that the patch is the right one, and adapt it to this version";
    };
  }

  private static String formatEntry(Patch patch, List<String> unusedPaths) {
    return "{ path = "
        + TomlValueFormatter.string(patch.name())
        + (patch.fixes().isEmpty() ? "" : ", fixes = " + TomlValueFormatter.array(patch.fixes()))
        + ", allow-unused = "
        + TomlValueFormatter.array(
            Stream.concat(patch.allowUnused().stream(), unusedPaths.stream()).toList())
        + " }";
  }
}
