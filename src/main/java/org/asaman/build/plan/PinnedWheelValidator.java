package org.asaman.build.plan;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.build.lock.file.BuildLock;
import org.asaman.build.lock.file.LockedInterpreter;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.PinnedBuildInputsFile;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.index.BestWheelSelector;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.host.python.PythonInterpreter;
import org.asaman.host.python.SupportedWheelTags;

/// Checks that the build lock pins the right published wheel for an `only-binary` package. The
/// right wheel is the one that best matches the locked Python version and platform, among those
/// that fit `--plat`. [BuildLockStalenessReport] compares the lock's `plat` with the settings.
///
/// Finding the wheel's hash in `uv.lock` is not enough, because `uv.lock` lists the wheels of all
/// platforms.
public record PinnedWheelValidator(BuildLock lock, RequirementLine line, DistributionFile wheel) {
  /// Returns true if the wheel passes a quick offline check:
  /// - The requirement in `line` allows the wheel's file name and hash.
  /// - The wheel's tags fit the Python version and platform in the build lock file.
  boolean isPlausible() {
    // A 32-bit Python on a 64-bit Linux kernel reports a 64-bit platform. A build lock for a 64-bit
    // platform may therefore pin a 32-bit wheel.
    boolean mayBe32Bit =
        lock.hermeticToolchain().isEmpty() && wheel.filename().matches(".*_(i686|armv7l)\\.whl");
    return wheel.isLockedBy(line)
        && WheelName.tryParse(wheel.filename())
            .filter(name -> mayBe32Bit || lock.canProduce(name))
            .isPresent();
  }

  /// Throws if the pinned wheel is incompatible with the Python version and platform in the build
  /// lock file. Also throws if the user's requirement line allows another published wheel that
  /// matches them better.
  ///
  /// @param pythons the interpreters on this machine, with the default one first
  public void requireBestMatch(
      PinnedBuildInputsFile file,
      Supplier<List<PythonInterpreter>> pythons,
      Supplier<PackageIndexClient> index) {
    List<BestWheelSelector> selectors = createSelectors(pythons);
    if (selectors.stream().noneMatch(selector -> selector.isCompatible(wheel))) {
      throw file.invalidPin(
          "the locked wheel " + wheel.filename() + " is incompatible with Python " + lock.target(),
          Hint.onlyIf(
              lock.hermeticToolchain().isEmpty(),
              "verify on the platform where this file was created"));
    }
    if (line.target() instanceof RequirementTarget.Named && line.files().isEmpty()) {
      requireFilenameMatchesIndex(file, index.get());
    }
    Optional<String> better =
        hasAlternatives() ? findBetter(selectors, listFiles(index.get())) : Optional.empty();
    if (better.isPresent()) {
      throw AsamanException.staleLock(
          file,
          "it locks %s, but %s is a better match".formatted(wheel.filename(), better.get()),
          release().name().value());
    }
  }

  /// Returns true if the requirement allows a published wheel that matches better than the pinned
  /// one. If the application's lock names its files, asks the index only if one of those is better.
  public boolean hasBetterMatch(
      Supplier<List<PythonInterpreter>> pythons, Supplier<PackageIndexClient> index) {
    if (!hasAlternatives()) {
      return false;
    }
    List<BestWheelSelector> selectors = createSelectors(pythons);
    return (line.files().isEmpty() || findBetter(selectors, listLockedFiles()).isPresent())
        && findBetter(selectors, listFiles(index.get())).isPresent();
  }

  /// Like [#hasBetterMatch], but looks only at the files that the application's lock names.
  public boolean hasBetterMatchInLock(Supplier<List<PythonInterpreter>> pythons) {
    return hasAlternatives()
        && !line.files().isEmpty()
        && findBetter(createSelectors(pythons), listLockedFiles()).isPresent();
  }

  private List<BestWheelSelector> createSelectors(Supplier<List<PythonInterpreter>> pythons) {
    return candidateTagSets(pythons)
        .map(tags -> BestWheelSelector.forPlatform(tags, lock.publishedPlatform()))
        .toList();
  }

  /// Returns the name of the best allowed wheel among `files`, unless a selector picks the pinned
  /// wheel.
  private Optional<String> findBetter(
      List<BestWheelSelector> selectors, List<DistributionFile> files) {

    List<DistributionFile> candidates =
        Stream.concat(Stream.of(wheel), files.stream().filter(this::isAlternative)).toList();
    List<String> best =
        selectors.stream()
            .flatMap(selector -> selector.select(release(), candidates).stream())
            .map(DistributionFile::filename)
            .toList();
    return best.contains(wheel.filename()) ? Optional.empty() : best.stream().findFirst();
  }

  private Release release() {
    return WheelName.parse(wheel.filename()).release();
  }

  /// Returns the release's files. Offline, these are the ones that the application's lock names.
  private List<DistributionFile> listFiles(PackageIndexClient index) {
    return index.isOffline()
        ? listLockedFiles()
        : index.listFiles(release().name(), line.hashes(), this::isAlternative);
  }

  private List<DistributionFile> listLockedFiles() {
    return line.files().stream()
        .filter(file -> DistributionFile.isValidFileName(file.name()))
        .map(file -> new DistributionFile(file.name(), wheel.url(), List.of(file.hash())))
        .toList();
  }

  /// Detects a renamed wheel: throws if the index lists the wheel's hash under another file name.
  /// The hash check of a requirements file would miss the rename, because those hashes have no file
  /// names.
  ///
  /// Does not search `--find-links` locations, because they may be the source of the renamed wheel.
  private void requireFilenameMatchesIndex(PinnedBuildInputsFile file, PackageIndexClient index) {
    List<DistributionFile> findLinksFiles = index.listFindLinksFiles(release());
    Predicate<DistributionFile> isSameFile =
        listed -> listed.hasAnyHash(wheel.hashes()) && !findLinksFiles.contains(listed);
    List<String> filenames =
        index.listFiles(release().name(), wheel.hashes(), isSameFile).stream()
            .map(DistributionFile::filename)
            .toList();
    if (!filenames.isEmpty() && !filenames.contains(wheel.filename())) {
      throw file.invalidPin(
          Message.of("the locked wheel " + wheel.filename() + " does not match the index")
              .withCause("the index lists its hash for " + filenames.getFirst())
              .withDetail("the entry may have been edited to install a different wheel"));
    }
  }

  /// Returns true if the requirement lists the hashes of several wheels. This shows that asaman
  /// could have pinned a different wheel.
  ///
  /// Returns false for a requirement without hashes, because it is unknown which wheels existed at
  /// the time of locking.
  private boolean hasAlternatives() {
    return line.target() instanceof RequirementTarget.Named && line.wheelHashes().size() > 1;
  }

  private boolean isAlternative(DistributionFile candidate) {
    return candidate.isPermittedBy(line)
        && (!line.files().isEmpty() || candidate.hasAnyHash(line.hashes()));
  }

  /// Returns the supported wheel tags of each system that `lock` may have been created for.
  ///
  /// With `--hermetic`, `lock` names the exact system, so there is one set of tags. Otherwise the
  /// OS version is unknown, so there is one set per glibc or macOS version.
  private Stream<SupportedWheelTags> candidateTagSets(Supplier<List<PythonInterpreter>> pythons) {
    LockedInterpreter lockedPython = lock.interpreter();
    if (lock.hermeticToolchain().isPresent()) {
      return Stream.of(
          SupportedWheelTags.ofCPython(
              lockedPython.name(),
              lockedPython.platform(),
              lock.hermeticToolchain().get().glibcVersion()));
    }
    SupportedWheelTags hostTags =
        pythons.get().stream()
            .filter(lock::isFor)
            .min(
                Comparator.comparing(
                    python -> python.isFreeThreaded() != lockedPython.freeThreaded()))
            .map(SupportedWheelTags::of)
            .orElseGet(() ->
                SupportedWheelTags.of(pythons.get().getFirst()).withPython(lockedPython.name()));
    return Stream.concat(Stream.of(hostTags), hostTags.acrossOsReleases());
  }
}
