package org.asaman.build.steps.check;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;
import org.asaman.build.steps.wheel.BuiltWheel;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.archive.ZipArchive;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.wheel.BundledLibrary;
import org.asaman.formats.wheel.WheelContents;
import org.asaman.host.event.ProgressListener;

/// Finds the built wheels that are much larger than the published ones, and what makes them so.
public final class WheelSizeCheck implements WheelCheck<NewWheel> {
  private static final int MIN_RATIO = 2;
  private static final long MIN_EXTRA_BYTES = 2_000_000;
  private static final int MAX_LISTED_LIBRARIES = 3;

  private final SortedMap<ProjectName, Finding> findings = new ConcurrentSkipListMap<>();
  private final NewWheelChecker.Context context;

  public WheelSizeCheck(NewWheelChecker.Context context) {
    this.context = context;
  }

  /// The lines about one large wheel.
  ///
  /// @param isDueToLibraries true if the libraries that only the built wheel has make up at least
  ///   half of the difference
  record Finding(boolean isDueToLibraries, List<String> details) {}

  @Override
  public Optional<Problem> check(NewWheel wheel) {
    if (isMuchLarger(wheel.built().digest().size(), wheel.published())) {
      collect(wheel.built(), wheel.published());
    }
    return Optional.empty();
  }

  private void collect(BuiltWheel wheel, WheelContents published) {
    try (ZipArchive archive =
        ZipArchive.open(context.store().verifiedPath(wheel.digest()), ArchiveLimits.DEFAULT)) {
      Map<String, Long> sizesByPath = new TreeMap<>();
      archive.members().forEach(member -> sizesByPath.put(member.name(), member.compressedSize()));
      findings.put(
          wheel.release().name(),
          explain(wheel.subject(), wheel.digest().size(), sizesByPath, published));
    }
  }

  static boolean isMuchLarger(long size, WheelContents published) {
    return !published.files().isEmpty()
        && size >= Math.max(MIN_RATIO * published.size(), published.size() + MIN_EXTRA_BYTES);
  }

  /// Names the largest of the added libraries, or else the wheel's largest file.
  ///
  /// @param sizesByPath the compressed size of each file in the built wheel
  static Finding explain(
      String subject, long size, Map<String, Long> sizesByPath, WheelContents published) {
    List<String> libraries = WheelContents.ofPaths(sizesByPath.keySet()).bundledLibraryPaths();
    Map<String, Long> addedSizes = new TreeMap<>();
    sizesByPath.forEach((path, fileSize) -> {
      if (libraries.contains(path) && !published.hasLibrary(path)) {
        addedSizes.merge(BundledLibrary.stemOf(path), fileSize, Long::sum);
      }
    });
    String sizes =
        "%s: %s instead of %s"
            .formatted(
                subject,
                ProblemFormatter.formatMegabytes(size),
                ProblemFormatter.formatMegabytes(published.size()));
    long addedBytes = addedSizes.values().stream().mapToLong(Long::longValue).sum();
    boolean isDueToLibraries = 2 * addedBytes >= size - published.size();
    return new Finding(
        isDueToLibraries,
        isDueToLibraries
            ? List.of(
                "%s, with %d libraries instead of %d"
                    .formatted(sizes, libraries.size(), published.bundledLibraryPaths().size()),
                "  largest additions: " + listLargest(addedSizes, MAX_LISTED_LIBRARIES))
            : List.of(sizes, "  largest file: " + listLargest(sizesByPath, 1)));
  }

  private static String listLargest(Map<String, Long> sizesByName, int count) {
    return sizesByName.entrySet().stream()
        .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
        .limit(count)
        .map(entry ->
            entry.getKey() + " (" + ProblemFormatter.formatMegabytes(entry.getValue()) + ")")
        .collect(Collectors.joining(", "));
  }

  /// Prints one note that lists all oversized wheels. Its `only-binary` hint uses the first package
  /// as an example.
  @Override
  public void finish(ProgressListener listener) {
    if (findings.isEmpty()) {
      return;
    }
    int count = findings.size();
    Message message =
        Message.of(
            count == 1
                ? "a built wheel is much larger than the published wheel"
                : count + " built wheels are much larger than the published wheels");
    if (context.system().bundlesLibraries()
        && findings.values().stream().anyMatch(Finding::isDueToLibraries)) {
      message =
          message.withCause(
              "conda-forge builds its libraries with more features, which need more libraries");
    }
    listener.note(
        message
            .withAbbreviatedDetails(
                findings.values().stream().flatMap(finding -> finding.details().stream()).toList())
            .withHints(
                Hint.onlyIf(
                    !findings.values().stream().allMatch(Finding::isDueToLibraries),
                    "if it has debug information, pass `--strip` to remove that"))
            .withHints(context.system().buildStrategy().onlyBinaryHint(findings.firstKey()))
            .withHints(Hint.onlyIf(count > 1, "do the same for the other packages, if needed")));
  }
}
