package org.asaman.host.comparison;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.sdist.SourceTree;

/// Builds a package from a changed source tree, with the tools of its original build, and compares
/// the two wheels.
///
/// A flaky build can fail or produce different bytes regardless of the change. So a build is
/// repeated before a failure or a difference is attributed to the change.
public final class ComparisonBuild {
  /// Builds source trees with the tools and settings of the original build.
  public interface Builder {
    /// Whether the builds run in a sandbox without a network.
    boolean isConfined();

    /// Whether the `[build-system]` table of `tree` differs from that of the original source.
    boolean needsOtherTools(SourceTree tree);

    Optional<WheelDigests> findCached(SourceTree tree) throws InterruptedException;

    /// Runs a build, even if its result is cached. Returns empty if it gives no valid wheel.
    Optional<WheelDigests> build(SourceTree tree) throws InterruptedException;
  }

  /// The outcome of building the changed source.
  public sealed interface Result {}

  /// The changed source was built into `wheel`. The three sets partition the paths at which `wheel`
  /// differs from the original wheel.
  ///
  /// @param copies the verbatim copies of the changed source files
  /// @param outputs the other files that differ because of the change
  /// @param unstableFiles the files that differ even between two builds of one source. The change
  ///   may or may not affect them
  public record Built(
      WheelDigests wheel,
      SortedSet<String> copies,
      SortedSet<String> outputs,
      SortedSet<String> unstableFiles)
      implements Result {}

  /// The changed source fails to build each time, while the original source still builds.
  public record Failed() implements Result {}

  /// The changed source was not built, because its `[build-system]` table differs from the
  /// original's.
  public record NeedsOtherTools() implements Result {}

  private final Builder builder;
  private final Supplier<SourceTree> source;
  private final Supplier<WheelDigests> wheel;
  private final Map<SourceTree, Result> results = new HashMap<>();
  private Optional<WheelDigests> repeatedWheel = Optional.empty();

  public ComparisonBuild(
      Builder builder, Supplier<SourceTree> source, Supplier<WheelDigests> wheel) {
    this.builder = builder;
    this.source = new Lazy<>(source);
    this.wheel = new Lazy<>(wheel);
  }

  /// Returns the source of the original build, including the user's patches.
  public SourceTree source() {
    return source.get();
  }

  /// Returns the original wheel, as it was before any library was bundled.
  public WheelDigests wheel() {
    return wheel.get();
  }

  /// Whether the builds run in a sandbox without a network.
  public boolean isConfined() {
    return builder.isConfined();
  }

  /// Builds `tree`, whose files must be in the cache, and compares its wheel with the original.
  ///
  /// @throws AsamanException if the comparison is inconclusive: a build was killed, or a source
  ///   that built successfully before fails when it is built again
  public Result compare(SourceTree tree) throws InterruptedException {
    Result result = results.get(tree);
    if (result == null) {
      result = builder.needsOtherTools(tree) ? new NeedsOtherTools() : buildAndCompare(tree);
      results.put(tree, result);
    }
    return result;
  }

  private Result buildAndCompare(SourceTree tree) throws InterruptedException {
    if (tree.equals(source())) {
      return new Built(wheel(), new TreeSet<>(), new TreeSet<>(), new TreeSet<>());
    }
    Optional<WheelDigests> cachedWheel = isConfined() ? builder.findCached(tree) : Optional.empty();
    Optional<WheelDigests> result = cachedWheel.isPresent() ? cachedWheel : buildWithRetries(tree);
    if (result.isEmpty()) {
      return new Failed();
    }
    WheelDigests changedWheel = result.get();
    SortedSet<String> outputs = wheel().changesFrom(changedWheel);
    SortedSet<String> copies = findCopies(tree, changedWheel);
    outputs.removeAll(copies);
    SortedSet<String> unstableFiles = new TreeSet<>(outputs);
    if (!outputs.isEmpty()) {
      // Build one source twice, to find the files that differ regardless of the change. Repeat the
      // older of the two builds, so that a file containing the build date is detected too.
      unstableFiles.retainAll(
          cachedWheel.isPresent()
              ? changedWheel.changesFrom(repeat(tree))
              : wheel().changesFrom(repeatOriginal()));
    }
    outputs.removeAll(unstableFiles);
    return new Built(changedWheel, copies, outputs, unstableFiles);
  }

  /// Builds `tree`, and returns empty if every attempt fails. After a failure, checks that the
  /// original source still builds, and then retries once. A build with network access is retried
  /// twice, because downloads can be flaky.
  private Optional<WheelDigests> buildWithRetries(SourceTree tree) throws InterruptedException {
    Optional<WheelDigests> result = builder.build(tree);
    if (result.isEmpty()) {
      repeatedWheel = Optional.of(repeat(source()));
      result = builder.build(tree);
    }
    return result.isPresent() || isConfined() ? result : builder.build(tree);
  }

  private SortedSet<String> findCopies(SourceTree tree, WheelDigests changedWheel) {
    Set<List<Optional<Digest>>> sourceChanges =
        tree.changesFrom(source()).stream()
            .map(path -> List.of(source().findFile(path), tree.findFile(path)))
            .collect(Collectors.toSet());
    return wheel().changesFrom(changedWheel).stream()
        .filter(path ->
            sourceChanges.contains(List.of(wheel().findFile(path), changedWheel.findFile(path))))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /// Builds the original source a second time. An offline build is repeated only once for all
  /// comparisons. A build with network access is repeated for each, because its downloads can
  /// change at any time.
  private WheelDigests repeatOriginal() throws InterruptedException {
    if (repeatedWheel.isEmpty() || !isConfined()) {
      repeatedWheel = Optional.of(repeat(source()));
    }
    return repeatedWheel.orElseThrow();
  }

  private WheelDigests repeat(SourceTree tree) throws InterruptedException {
    return builder
        .build(tree)
        .orElseThrow(() ->
            AsamanException.usage(
                "a build that passed before now fails, so comparing builds shows nothing",
                Hint.of(
                    "if the build downloads files, check the network, and run the command again")));
  }
}
