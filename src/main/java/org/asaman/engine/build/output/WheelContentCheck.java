package org.asaman.engine.build.output;

import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.build.wheel.BuiltWheel;
import org.asaman.engine.build.wheel.GeneratedFileFinder;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.toolchain.TargetSystem;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.wheel.WheelName;
import org.asaman.formats.wheel.WheelSummary;
import org.asaman.formats.wheel.WheelSummaryComparison;

/// Compares the contents of a built wheel with the published wheel. It warns about emptied files,
/// lost entry points, lost requirements and another version, and finds the code that the build has
/// generated.
public final class WheelContentCheck {
  private static final int MAX_LISTED_NAMES = 8;
  private static final int MAX_NAME_LENGTH = 100;

  private final List<WheelOmission> entryPointOmissions = new CopyOnWriteArrayList<>();
  private final List<WheelOmission> requirementOmissions = new CopyOnWriteArrayList<>();
  private final List<WheelOmission> contentOmissions = new CopyOnWriteArrayList<>();
  private final List<Message> versionWarnings = new CopyOnWriteArrayList<>();
  private final DiskCacheStore store;
  private final TargetSystem system;
  private final PublishedWheelLister publishedWheels;

  public WheelContentCheck(
      DiskCacheStore store, TargetSystem system, PublishedWheelLister publishedWheels) {
    this.store = store;
    this.system = system;
    this.publishedWheels = publishedWheels;
  }

  /// Collects the differences for [#groupedWarnings].
  ///
  /// @return the Python files of a pure wheel that match neither the published wheel nor the sdist.
  ///   Nobody has run that code yet, so the caller should import it
  List<String> check(BuiltWheel wheel) {
    WheelSummary published = publishedWheels.list(wheel.source());
    Path file = store.verifiedPath(wheel.digest());
    Optional<WheelSummary> built =
        published.files().isEmpty() ? Optional.empty() : WheelSummary.read(file);
    if (built.isEmpty()) {
      return List.of();
    }
    WheelSummaryComparison comparison = new WheelSummaryComparison(built.get(), published);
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
    SortedMap<String, Optional<String>> changedFiles = comparison.changedFiles();
    new ReportedVersionCheck(
            wheel.source().version(), () -> publishedWheels.download(wheel.source()))
        .findMismatch(WheelName.parse(wheel.fileName()), file, changedFiles)
        .ifPresent(cause -> versionWarnings.add(versionWarning(wheel, cause)));
    Set<String> changedModules =
        changedFiles.keySet().stream()
            .filter(path -> path.endsWith(".py"))
            .collect(Collectors.toSet());
    return wheel.pure() && !changedModules.isEmpty()
        ? GeneratedFileFinder.find(wheel, changedModules::contains, store)
        : List.of();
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

  List<Message> groupedWarnings() {
    return Stream.of(
            WheelOmission.groupByCause(contentOmissions, "file contents"),
            WheelOmission.groupByCause(entryPointOmissions, "entry points"),
            WheelOmission.groupByCause(requirementOmissions, "requirements"),
            versionWarnings.stream().distinct().sorted(Comparator.comparing(Message::summary)))
        .flatMap(Function.identity())
        .toList();
  }
}
