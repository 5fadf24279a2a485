package org.asaman.sync.plan;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.build.plan.buildrecord.ExpectedBuildInputs;
import org.asaman.build.plan.buildrecord.RecordedBuild;
import org.asaman.build.request.BuildDepsInstallMode;
import org.asaman.build.request.BuildSettings;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.WheelBuildTag;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.WheelhouseClient;
import org.asaman.host.pins.WheelRepairSettings;
import org.asaman.host.project.WheelWithBuildRecord;
import org.asaman.sync.read.SyncProject;
import org.asaman.sync.read.SyncRequest;
import org.asaman.sync.read.VerifiedFileIndex;
import org.asaman.sync.read.WheelFile;
import org.asaman.sync.verifiedfile.VerifiedComments;
import org.asaman.sync.verifiedfile.WheelComment;
import org.asaman.sync.verifiedfile.WheelSeal;

/// Decides whether an existing wheel can be reused instead of being built again.
///
/// The verified file (`verified-*.txt`) must list the wheel's hash, and its `# wheel:` comment must
/// match the current build lock. If the verified file has no such comments, the wheel's build
/// record is compared with the build lock instead. Neither is proof: only `asaman verify wheels`
/// confirms them, with a rebuild.
///
/// If the build record is wrong, a sync that is allowed to build gets the wheel again.
public final class WheelReuseCheck {
  private final SyncProject project;
  private final VerifiedFileIndex listed;
  private final Map<Release, List<WheelFile>> fetched;

  WheelReuseCheck(SyncProject project, List<WheelFile> fetched) {
    this.project = project;
    this.listed = project.listed();
    this.fetched =
        fetched.stream().collect(Collectors.groupingBy(wheel -> wheel.release().withoutLocal()));
  }

  /// Returns the package's existing wheels that fit this Python and platform, the best one first.
  List<WheelFile> candidates(PlannedWheel planned) {
    Release release = planned.lockedRelease();
    return Stream.concat(
            project.wheelsOf(release).stream(),
            fetched.getOrDefault(release.withoutLocal(), List.of()).stream())
        .filter(wheel ->
            planned
                .published()
                .map(file -> wheel.fileName().equals(file.filename()))
                .orElseGet(() ->
                    planned.accepts(wheel.release())
                        && planned.target().lock().interpreter().canInstall(wheel.name())))
        .sorted(
            Comparator.comparing((WheelFile wheel) -> !listed.has(wheel))
                .thenComparing(wheel -> wheel.record().isEmpty()))
        .toList();
  }

  /// Returns the wheel if it can be reused for this requirement, and otherwise empty.
  Optional<WheelFile> match(PlannedWheel planned, WheelFile wheel) {
    Optional<WheelFile> candidate = Optional.of(wheel).filter(listed::has);
    if (planned.published().isPresent()) {
      return candidate.filter(_ ->
          planned.published().get().hashes().equals(List.of(wheel.hash()))
              && !(wheel.hasRecordFile() && rewritesRecords()));
    }
    if (candidate.isEmpty() || !keepsPins(planned)) {
      return Optional.empty();
    }
    boolean autoBuildTag = planned.target().input().config().hasAutoBuildTag();
    WheelName name = wheel.name();
    if (autoBuildTag && !name.hasAutoBuildTag()) {
      // A sync adds the missing tag to the existing wheel, which needs no build.
      name = name.withBuildTag(WheelBuildTag.automatic(name, wheel.digest()));
    }
    if (name.hasAutoBuildTag() != autoBuildTag) {
      return Optional.empty();
    }
    Optional<WheelFile> commented = findListedInputs(planned, wheel).map(wheel::withInputs);
    if (!wheel.hasRecordFile()) {
      return commented;
    }
    ExpectedBuildInputs expected = planned.expectedInputs(name);
    Optional<WheelFile> recorded =
        wheel
            .recorded()
            .filter(build ->
                expected.findMismatches(build.record().inputs()).isEmpty()
                    && hasOptions(build, expected, project.request()))
            .map(_ -> wheel);
    if (listed.wheelCommentsOf(wheel.release()).isEmpty()) {
      return recorded;
    }
    return commented.equals(recorded)
        ? commented
        : commented.filter(_ -> !rewritesRecords()).map(WheelFile::withoutRecord);
  }

  /// Whether this run replaces a wrong build record, for which it must get the wheel again. Other
  /// runs ignore that record.
  private boolean rewritesRecords() {
    return !project.request().locked() && project.request().sources().mayBuild();
  }

  private Optional<String> findListedInputs(PlannedWheel planned, WheelFile wheel) {
    WheelSeal seal = seal(planned, wheel.hash());
    List<String> inputs = listed.inputsOf(wheel.release());
    return listed.wheelCommentsOf(wheel.release()).stream()
        .filter(comment -> comment.matches(seal) && comment.fileName().equals(wheel.fileName()))
        .map(WheelComment::inputs)
        .findFirst()
        // An old verified file does not say which wheel a digest of inputs belongs to. That is
        // clear only if the package has a single digest.
        .or(() ->
            Optional.of(inputs.size() == 1 ? inputs.getFirst() : VerifiedComments.UNKNOWN)
                .filter(_ -> listed.assumedSeals().contains(seal) && wheel.hasOriginalTags()));
  }

  /// Returns the wheels in the verified file that could be reused if they were downloaded.
  List<WheelhouseClient.WheelRequest> listedFiles(PlannedWheel planned) {
    Release release = planned.lockedRelease();
    List<WheelhouseClient.WheelRequest> files = new ArrayList<>();
    for (Hash hash : new TreeSet<>(listed.hashesOf(release))) {
      if (planned.published().isPresent()) {
        DistributionFile file = planned.published().get();
        if (file.hashes().equals(List.of(hash))) {
          files.add(
              new WheelhouseClient.WheelRequest(
                  release,
                  hash,
                  Optional.of(file.filename()),
                  file.size().orElse(WheelhouseClient.MAX_WHEEL_BYTES)));
        }
      } else if (keepsPins(planned)) {
        WheelSeal seal = seal(planned, hash);
        if (listed.assumedSeals().contains(seal)) {
          files.add(
              new WheelhouseClient.WheelRequest(
                  release, hash, Optional.empty(), WheelhouseClient.MAX_WHEEL_BYTES));
        }
        listed.wheelCommentsOf(release).stream()
            .filter(comment -> comment.matches(seal))
            .forEach(comment ->
                files.add(
                    new WheelhouseClient.WheelRequest(
                        release, hash, Optional.of(comment.fileName()), comment.size())));
      }
    }
    return files;
  }

  private WheelSeal seal(PlannedWheel planned, Hash hash) {
    return planned.target().seal(planned.lockedRelease(), hash, project.request());
  }

  /// Whether this sync keeps the package's pinned build tools, so that its old wheel stays valid.
  private boolean keepsPins(PlannedWheel planned) {
    SyncRequest request = project.request();
    return request.locked()
        || ((!planned.usesOwnTool() || !request.sources().mayBuild())
            && planned.target().status().orElseThrow().isUpToDate(planned.entry().orElseThrow()));
  }

  /// Whether the wheel was built with the current `source-date-epoch`, `repair` and `build-deps`.
  public static boolean hasOptions(
      WheelWithBuildRecord wheel, ExpectedBuildInputs expected, SyncRequest request) {
    BuildSettings settings = request.build().settings();
    BuildRecord record = wheel.record();
    return record.inputs().sourceDateEpoch() == settings.epoch()
        && record
            .inputs()
            .repair()
            .map(repair ->
                new WheelRepairSettings(repair.asked(), repair.strip()).equals(request.repair()))
            .orElse(record.wheel().pure() || settings.repair().isNone())
        && (!settings.buildsToolsFromSource()
            || new RecordedBuild(wheel).buildDepsMode(expected) == BuildDepsInstallMode.SOURCE);
  }
}
