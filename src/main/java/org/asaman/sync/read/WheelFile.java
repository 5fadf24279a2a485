package org.asaman.sync.read;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.asaman.build.plan.buildrecord.RecordedBuild;
import org.asaman.check.input.AvailableWheelInventory;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.PackageMetadataHeaders;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.ValidatedWheel;
import org.asaman.formats.wheel.WheelName;
import org.asaman.gate.facts.DistributionFileId;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.cache.FileFactCache;
import org.asaman.host.concurrent.ParallelTasks;
import org.asaman.host.project.WheelWithBuildRecord;

/// A wheel in the output folder or in the cache.
///
/// @param record the build record beside the wheel, if its hash matches the wheel
/// @param inputs a digest of the wheel's sdist, build tools and settings; empty if these are
///   unknown, as for a published wheel
/// @param hasRecordFile whether a build record file exists beside the wheel, even an invalid one
public record WheelFile(
    Path file,
    Digest digest,
    Optional<BuildRecord> record,
    Optional<String> inputs,
    Origin origin,
    boolean hasRecordFile) {
  /// How this run got a wheel.
  public enum Origin {
    BUILT,
    CACHED,
    /// It is a published wheel, from its index.
    DOWNLOADED,
    /// It was built earlier, and downloaded from the team's wheelhouse (`--wheels-from`).
    FETCHED,
    /// It was built earlier, and this run added the tag of `build-tag = "auto"`.
    TAGGED,
    /// It was already in the output folder.
    KEPT,
    /// The verified file lists it, but this run has no copy.
    LISTED
  }

  public WheelFile(Path file, Digest digest, Optional<BuildRecord> record, Origin origin) {
    this(
        file,
        digest,
        record,
        record.map(build -> build.inputs().lockedInputsDigest()),
        origin,
        false);
  }

  /// Refers to a downloaded wheel in the cache.
  public static WheelFile inCache(
      DiskCacheStore store, String fileName, Digest content, Origin origin) {
    return new WheelFile(
        store.materializeTempFile(content, fileName), content, Optional.empty(), origin);
  }

  /// Hashes the wheels of a folder, and groups them by release, without local version labels.
  public static Map<Release, List<WheelFile>> readAll(Path folder) throws InterruptedException {
    return readAll(folder, WheelWithBuildRecord::hashWheel);
  }

  /// Like [#readAll(Path)], but hashes only the wheels that may have changed since an earlier run.
  static Map<Release, List<WheelFile>> readAll(Path folder, DiskCacheStore store)
      throws InterruptedException {
    FileFactCache digests = new FileFactCache(store, "digests", folder);
    Function<Path, Optional<String>> hasher =
        file -> Optional.of(WheelWithBuildRecord.hashWheel(file).toString());
    Map<Release, List<WheelFile>> wheels =
        readAll(folder, file -> digests.get(file, hasher).flatMap(Digest::tryParse).orElseThrow());
    digests.save();
    return wheels;
  }

  private static Map<Release, List<WheelFile>> readAll(Path folder, Function<Path, Digest> hasher)
      throws InterruptedException {
    List<Path> files =
        ProjectDependencyFiles.glob(folder, "*.whl").stream()
            .filter(file -> WheelName.tryParse(String.valueOf(file.getFileName())).isPresent())
            .toList();
    return ParallelTasks.map(
            Runtime.getRuntime().availableProcessors(),
            files,
            file -> read(file, hasher.apply(file)))
        .stream()
        .collect(
            Collectors.groupingBy(
                wheel -> wheel.release().withoutLocal(), TreeMap::new, Collectors.toList()));
  }

  private static WheelFile read(Path file, Digest digest) {
    Optional<WheelWithBuildRecord> recorded =
        ExceptionTranslator.tryGet(() ->
                RecordedBuild.requireValid(
                    WheelWithBuildRecord.readWithoutHashCheck(file, _ -> digest)))
            .filter(WheelWithBuildRecord::matchesRecordedHash);
    return new WheelFile(
        file,
        digest,
        recorded.map(WheelWithBuildRecord::record),
        recorded.map(wheel -> wheel.record().inputs().lockedInputsDigest()),
        Origin.KEPT,
        AvailableWheelInventory.hasRecord(file));
  }

  /// Returns the path of the wheel's copy in the cache, or else `file`. Checks can reuse their
  /// earlier results only for a copy in the cache.
  public Path preferBlob(DiskCacheStore store) {
    return store.has(digest) ? store.verifiedPath(digest) : file;
  }

  public WheelName name() {
    return WheelName.parse(fileName());
  }

  public String fileName() {
    return String.valueOf(file.getFileName());
  }

  public Release release() {
    return name().release();
  }

  public DistributionFileId id() {
    return DistributionFileId.of(name(), digest.hash());
  }

  public Hash hash() {
    return Hash.sha256(digest.hash());
  }

  public WheelFile withInputs(String digestOfInputs) {
    return new WheelFile(file, digest, record, Optional.of(digestOfInputs), origin, hasRecordFile);
  }

  public WheelFile withoutRecord() {
    return new WheelFile(file, digest, Optional.empty(), inputs, origin, hasRecordFile);
  }

  /// Returns the wheel as if no JSON file lay beside it.
  WheelFile withoutRecordFile() {
    return new WheelFile(file, digest, Optional.empty(), origin);
  }

  /// Pairs the wheel with the JSON file that says how it was built, if it has one.
  public Optional<WheelWithBuildRecord> recorded() {
    return record.map(build -> new WheelWithBuildRecord(file, digest, build));
  }

  /// Whether asaman built this wheel from source, as opposed to downloading the published one.
  public boolean isOwn() {
    return inputs.isPresent();
  }

  /// Whether this run has built the wheel, or has taken the result of a build from the cache.
  public boolean isNewlyBuilt() {
    return origin == Origin.BUILT || origin == Origin.CACHED;
  }

  public boolean exists() {
    return origin != Origin.LISTED;
  }

  /// Whether the tags in its name are those in its `WHEEL` file. A renamed wheel could be installed
  /// for a Python that it was not built for.
  public boolean hasOriginalTags() {
    try (ValidatedWheel wheel = ValidatedWheel.open(file, ArchiveLimits.DEFAULT)) {
      return Set.copyOf(PackageMetadataHeaders.parse(wheel.readDistInfoFile("WHEEL")).values("Tag"))
          .equals(name().tags().stream().map(Object::toString).collect(Collectors.toSet()));
    } catch (AsamanException _) {
      return false;
    }
  }
}
