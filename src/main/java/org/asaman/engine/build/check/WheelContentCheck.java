package org.asaman.engine.build.check;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.asaman.engine.build.wheel.BuiltWheel;
import org.asaman.engine.event.ProgressListener;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.toolchain.TargetSystem;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.wheel.WheelContentsComparison;
import org.asaman.formats.wheel.WheelName;

/// Compares the contents of a built wheel with the published wheel. It warns about emptied files,
/// missing entry points, missing requirements and a different version.
public final class WheelContentCheck implements WheelCheck<NewWheel> {
  private static final int MAX_LISTED_NAMES = 8;
  private static final int MAX_NAME_LENGTH = 100;

  private final List<WheelOmission> entryPointOmissions = new CopyOnWriteArrayList<>();
  private final List<WheelOmission> requirementOmissions = new CopyOnWriteArrayList<>();
  private final List<WheelOmission> contentOmissions = new CopyOnWriteArrayList<>();
  private final List<Message> versionWarnings = new CopyOnWriteArrayList<>();
  private final DiskCacheStore store;
  private final TargetSystem system;
  private final PublishedWheelLister publishedWheels;

  public WheelContentCheck(NewWheelChecker.Context context) {
    this.store = context.store();
    this.system = context.system();
    this.publishedWheels = context.publishedWheels();
  }

  @Override
  public Optional<Problem> check(NewWheel wheel) {
    wheel.comparison().ifPresent(comparison -> collectWarnings(wheel.built(), comparison));
    return Optional.empty();
  }

  private void collectWarnings(BuiltWheel wheel, WheelContentsComparison comparison) {
    String undeclaredCause =
        "the build does not declare them, perhaps because "
            + (wheel.source().patchReports().isEmpty()
                ? "the sdist lacks a file"
                : "of your patches");
    addOmission(
        contentOmissions, wheel, comparison.emptiedFiles(), "these files are empty or nearly so");
    addOmission(entryPointOmissions, wheel, comparison.lostEntryPoints(), undeclaredCause);
    addOmission(
        requirementOmissions,
        wheel,
        comparison.lostRequirements(wheel.release().name(), system.python().markers()),
        undeclaredCause);

    new ReportedVersionCheck(
            wheel.source().version(), () -> publishedWheels.download(wheel.source()))
        .findMismatch(
            WheelName.parse(wheel.fileName()),
            store.verifiedPath(wheel.digest()),
            comparison.changedFiles())
        .ifPresent(cause -> versionWarnings.add(versionWarning(wheel, cause)));
  }

  private void addOmission(
      List<WheelOmission> omissions, BuiltWheel wheel, List<String> names, String cause) {
    if (!names.isEmpty()) {
      omissions.add(
          new WheelOmission(
              wheel.subject(),
              ProblemFormatter.abbreviateList(
                  names.stream()
                      .map(name -> DisplayTextSanitizer.truncate(name, MAX_NAME_LENGTH))
                      .toList(),
                  MAX_LISTED_NAMES),
              Message.of(
                  cause,
                  system.buildStrategy().onlyBinaryHint(wheel.release().name()),
                  Hint.of("to add them to the source, use the package's `patches` setting"))));
    }
  }

  private Message versionWarning(BuiltWheel wheel, String cause) {
    return Message.of("the built wheel reports another version than the published wheel")
        .at(wheel.subject())
        .withCause(cause)
        .withHints(
            system.buildStrategy().onlyBinaryHint(wheel.release().name()),
            Hint.of("to state the version in the source, use the package's `patches` setting"));
  }

  @Override
  public void finish(ProgressListener listener) {
    WheelOmission.groupByCause(contentOmissions, "file contents").forEach(listener::warn);
    WheelOmission.groupByCause(entryPointOmissions, "entry points").forEach(listener::warn);
    WheelOmission.groupByCause(requirementOmissions, "requirements").forEach(listener::warn);
    versionWarnings.stream()
        .distinct()
        .sorted(Comparator.comparing(Message::summary))
        .forEach(listener::warn);
  }
}
