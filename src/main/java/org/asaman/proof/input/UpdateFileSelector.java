package org.asaman.proof.input;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.FileHasher;
import org.asaman.engine.index.SdistCandidate;
import org.asaman.engine.index.SdistFinder;
import org.asaman.engine.python.PythonInterpreter;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.requirements.LockedFile;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.requirements.VersionSpecifierSet;
import org.asaman.formats.wheel.WheelName;
import org.asaman.formats.wheel.WheelTag;
import org.asaman.proof.input.InstallableWheelFinder.WheelSelection;
import org.asaman.proof.result.DependencyToVerify;
import org.asaman.proof.result.VerificationScope;

/// Chooses the files of an update that the check of updates reads.
///
/// @param finder finds the wheels for this machine, or for all platforms if the user asks for them
public record UpdateFileSelector(
    InstallableWheelFinder finder, PythonInterpreter python, VerifyTargets.ResolvedInputs inputs) {
  private static final WheelTag UNIVERSAL_TAG = new WheelTag("py3", "none", "any");

  /// Which wheels for other Pythons and platforms to read.
  public enum OtherWheels {
    /// Reads the pure wheels, and one platform wheel if none fits this machine. A release with
    /// machine code can have a hundred wheels, which stay unchecked whether or not they are read.
    SAMPLE,
    /// Like [#SAMPLE], plus one wheel for another platform. If that wheel has machine code that
    /// asaman cannot check, the update cannot get `passed`, so the caller skips the remaining
    /// wheels.
    SECOND_PLATFORM,
    ALL
  }

  /// The files to read.
  ///
  /// @param sdists the sdists to check in full, because an installer may now build them instead of
  ///   using a wheel
  /// @param sdistUse who may build the wheels' own sdist, if `sdists` lacks it
  public record Selection(
      WheelSelection wheels, List<DistributionFile> sdists, SdistUse sdistUse) {}

  /// Selects the files of one update.
  ///
  /// @param replaced the earlier lock file's entry for the package
  public Selection select(
      DependencyToVerify update, Optional<DependencyToVerify> replaced, OtherWheels otherWheels) {
    Optional<DependencyToVerify> sameRelease =
        replaced.filter(old -> old.release().equals(update.release()) && !old.hashes().isEmpty());
    if (sameRelease.isPresent()) {
      return selectChangedFiles(update, sameRelease.get());
    }
    WheelSelection wheels = addOtherWheels(update, finder.selectOrNone(update), otherWheels);
    // An uploader can leave out a wheel, so that installers run the sdist's build script.
    boolean needsWheelHere =
        isInstalledHere(update) || replaced.filter(old -> hasWheel(old, false)).isPresent();
    Optional<DistributionFile> sdist =
        isEmpty(wheels) || isNoBinary(update)
            ? finder.findSdist(update)
            : findSdistToBuild(update, /* onAnyPlatform= */ !needsWheelHere)
                .or(() -> replaced.flatMap(old -> findSdistForOtherPlatforms(update, old)));
    return new Selection(
        wheels,
        Stream.concat(sdist.stream(), listFurtherSdists(update)).toList(),
        findLockedSdist(update)
            .filter(_ -> sdist.isEmpty())
            .map(
                file -> hasUniversalWheel(update, file) ? SdistUse.SPARE : SdistUse.OTHER_PLATFORMS)
            .orElse(SdistUse.NONE));
  }

  /// Whether the project has built the release's sdist. If not, no review has read that file.
  public boolean buildsSdist(DependencyToVerify old, DependencyToVerify update) {
    return isNoBinary(update) || !hasWheel(old, /* onAnyPlatform= */ !isInstalledHere(update));
  }

  private WheelSelection addOtherWheels(
      DependencyToVerify update, WheelSelection own, OtherWheels otherWheels) {
    List<String> otherNames = own.listLeftOut(VerificationScope.SkipReason.PLATFORM);
    boolean hasPlatformWheel =
        own.wheels().stream().anyMatch(wheel -> !wheel.name().isForAnyPlatform());
    if (otherNames.isEmpty()
        || (otherWheels == OtherWheels.SAMPLE
            && hasPlatformWheel
            && otherNames.stream().noneMatch(name -> name.endsWith("-any.whl")))) {
      return own;
    }
    WheelSelection all = selectWheels(update, /* onAnyPlatform= */ true);
    Optional<WheelToVerify.Published> closestWheel =
        all.wheels().stream()
            .filter(wheel -> !hasPlatformWheel && !wheel.name().isForAnyPlatform())
            .max(
                Comparator.comparing((WheelToVerify.Published wheel) ->
                        finder.nameMatcher().hasSupportedPlatform(wheel.name()))
                    .thenComparing(wheel ->
                        wheel.name().tags().stream()
                            .anyMatch(tag -> tag.interpreter().startsWith("cp")))
                    .thenComparing(WheelToVerify.Published::filename));
    // Prefer the last name. It is usually a Windows wheel, whose machine code differs in every
    // build.
    Optional<String> lastName =
        otherNames.stream()
            .filter(name -> !name.endsWith("-any.whl"))
            .max(Comparator.naturalOrder())
            .filter(_ -> otherWheels == OtherWheels.SECOND_PLATFORM);
    return own.add(
        all.retain(
            wheel ->
                otherWheels == OtherWheels.ALL
                    || wheel.name().isForAnyPlatform()
                    || closestWheel.equals(Optional.of(wheel))
                    || lastName.equals(Optional.of(wheel.filename())),
            VerificationScope.SkipReason.PLATFORM));
  }

  /// Selects every file that the lock has added to an existing release, which is rare. Also selects
  /// the old sdist if an installer would now use it instead of a wheel.
  private Selection selectChangedFiles(DependencyToVerify update, DependencyToVerify old) {
    boolean onAnyPlatform = !isInstalledHere(update);
    if (!update.hashes().isEmpty()
        && old.hashes().containsAll(update.hashes())
        && ((namesWheel(update, onAnyPlatform)
                && namesUniversalWheel(update) == namesUniversalWheel(old))
            || buildsSdist(old, update))) {
      return new Selection(WheelSelection.NONE, List.of(), SdistUse.NONE);
    }
    Predicate<String> isAdded = sha256 -> !old.allows(update.release(), sha256);
    return new Selection(
        selectWheels(update, /* onAnyPlatform= */ true)
            .retain(
                wheel -> isAdded.test(wheel.sha256()) && isLocked(update, wheel),
                VerificationScope.SkipReason.UNCHANGED_WHEEL),
        Stream.concat(
                findLockedSdist(update)
                    .filter(sdist -> sdist.sha256().stream().allMatch(isAdded))
                    .or(() ->
                        findSdistToBuild(update, onAnyPlatform)
                            .filter(_ -> !buildsSdist(old, update)))
                    .or(() -> findSdistForOtherPlatforms(update, old))
                    .stream(),
                listFurtherSdists(update)
                    .filter(sdist -> sdist.sha256().stream().allMatch(isAdded)))
            .toList(),
        SdistUse.NONE);
  }

  /// Returns the locked sdist, unless the lock has a wheel that every installer prefers to it.
  private Optional<DistributionFile> findSdistToBuild(
      DependencyToVerify dependency, boolean onAnyPlatform) {
    // The finder also accepts the odd names and tags that only some installers take.
    return findLockedSdist(dependency)
        .filter(sdist ->
            listPreferredWheels(dependency, sdist)
                .filter(wheel -> allowsPython(wheel) || !allowsPython(sdist))
                .noneMatch(wheel ->
                    onAnyPlatform
                        || !Collections.disjoint(
                            WheelName.parse(wheel.filename()).tags(), python.tags())));
  }

  /// Returns the locked sdist if some platform now lacks the wheel that it had.
  private Optional<DistributionFile> findSdistForOtherPlatforms(
      DependencyToVerify update, DependencyToVerify old) {
    return findLockedSdist(update)
        .filter(sdist -> !hasUniversalWheel(update, sdist) && mayHaveHadUniversalWheel(old));
  }

  /// Whether every Python 3 on every platform takes a wheel.
  private boolean hasUniversalWheel(DependencyToVerify dependency, DistributionFile sdist) {
    Function<DistributionFile, Optional<Set<String>>> pythons =
        file ->
            file.requiresPython()
                .map(text -> Set.copyOf(List.of(text.replace(" ", "").split(",", -1))));
    return listPreferredWheels(dependency, sdist)
        .anyMatch(wheel ->
            isUniversal(wheel.filename())
                && (wheel.requiresPython().isEmpty()
                    || pythons.apply(wheel).equals(pythons.apply(sdist))));
  }

  /// Whether the old release may have had a wheel for all platforms. A locked hash without a file
  /// counts, because an uploader may have deleted that wheel.
  private boolean mayHaveHadUniversalWheel(DependencyToVerify old) {
    List<DistributionFile> files = listLockedFiles(old).toList();
    return namesUniversalWheel(old)
        || files.isEmpty()
        || files.stream().anyMatch(file -> isUniversal(file.filename()))
        || (old.files().isEmpty() && files.size() < Set.copyOf(old.hashes()).size());
  }

  private static boolean namesUniversalWheel(DependencyToVerify dependency) {
    return dependency.files().stream().anyMatch(file -> isUniversal(file.name()));
  }

  private static boolean isUniversal(String fileName) {
    return WheelName.tryParse(fileName)
        .filter(name -> name.tags().contains(UNIVERSAL_TAG))
        .isPresent();
  }

  /// Returns the locked wheels that an installer takes before the sdist, if they fit.
  private Stream<DistributionFile> listPreferredWheels(
      DependencyToVerify dependency, DistributionFile sdist) {
    return listLockedFiles(dependency)
        .filter(file -> WheelName.tryParse(file.filename()).isPresent())
        // pip ignores the case of a tag, but uv does not.
        .filter(wheel -> wheel.filename().matches(".*(-[^-A-Z]+){3}"))
        .filter(wheel -> wheel.yanked().isEmpty() || sdist.yanked().isPresent());
  }

  /// Returns the locked sdists beside the one that the wheels are compared with.
  private Stream<DistributionFile> listFurtherSdists(DependencyToVerify dependency) {
    Optional<String> firstName = finder.findSdist(dependency).map(DistributionFile::filename);
    return listLockedFiles(dependency)
        .filter(file -> !file.isWheel() && !firstName.equals(Optional.of(file.filename())))
        .filter(file -> SdistCandidate.of(file, dependency.release().name()).isPresent());
  }

  private Stream<DistributionFile> listLockedFiles(DependencyToVerify dependency) {
    Release release = dependency.release();
    return finder.indexClient().listFilesFromAllIndexes(release.name()).stream()
        .filter(file ->
            file.version(release.name())
                .filter(VersionSpecifierSet.pinnedTo(release.version())::contains)
                .isPresent())
        .filter(file -> file.mayHaveAnyHash(dependency.hashes()))
        .filter(file ->
            dependency.hashes().isEmpty()
                || file.hasAnyHash(dependency.hashes())
                || FileHasher.matchesAny(
                    finder
                        .store()
                        .verifiedPath(
                            finder.indexClient().download(file, List.of(), finder.store())),
                    dependency.hashes()));
  }

  private Optional<DistributionFile> findLockedSdist(DependencyToVerify dependency) {
    return finder
        .findSdist(dependency)
        .filter(sdist -> dependency.hashes().isEmpty() || sdist.hasAnyHash(dependency.hashes()));
  }

  private boolean allowsPython(DistributionFile file) {
    return file.requiresPython().stream()
        .allMatch(text -> SdistFinder.allowsPython(text, Version.parse(python.version())));
  }

  /// Whether the lock allows this wheel. The finder also returns wheels that were uploaded after
  /// locking. A lock with hashes other than SHA-256 is assumed to allow them.
  private static boolean isLocked(DependencyToVerify dependency, WheelToVerify.Published wheel) {
    return dependency.allows(dependency.release(), wheel.sha256())
        || dependency.hashes().stream().anyMatch(hash -> !hash.algorithm().equals("sha256"));
  }

  private boolean isInstalledHere(DependencyToVerify dependency) {
    return !inputs.otherPlatformReleases().contains(dependency.release());
  }

  private boolean isNoBinary(DependencyToVerify dependency) {
    return inputs.noBinaryProjects().contains(dependency.release().name());
  }

  private WheelSelection selectWheels(DependencyToVerify dependency, boolean onAnyPlatform) {
    return new InstallableWheelFinder(
            finder.store(),
            finder.indexClient(),
            finder.nameMatcher(),
            finder.wheelFilter(),
            onAnyPlatform)
        .selectOrNone(dependency);
  }

  /// Whether the release has a wheel. A deleted release is assumed to have had one, because an
  /// uploader can delete it.
  private boolean hasWheel(DependencyToVerify dependency, boolean onAnyPlatform) {
    return namesWheel(dependency, onAnyPlatform)
        || ExceptionTranslator.tryGet(() -> selectWheels(dependency, onAnyPlatform)).stream()
            .noneMatch(UpdateFileSelector::isEmpty);
  }

  private boolean namesWheel(DependencyToVerify dependency, boolean onAnyPlatform) {
    return dependency.files().stream()
        .map(LockedFile::name)
        .filter(name -> name.endsWith(".whl"))
        .anyMatch(name -> onAnyPlatform || !finder.nameMatcher().isForOtherPlatform(name));
  }

  private static boolean isEmpty(WheelSelection selection) {
    return selection.wheels().isEmpty() && selection.missing().isEmpty();
  }
}
