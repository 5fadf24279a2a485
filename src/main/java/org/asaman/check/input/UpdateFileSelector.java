package org.asaman.check.input;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.asaman.check.input.InstallableWheelFinder.WheelSelection;
import org.asaman.check.result.DependencyToVerify;
import org.asaman.check.result.VerificationScope;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.requirements.ArchiveFileExtensions;
import org.asaman.formats.requirements.LockedFile;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.requirements.VersionSpecifierSet;
import org.asaman.formats.wheel.WheelName;
import org.asaman.formats.wheel.WheelTag;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.FileHasher;
import org.asaman.host.index.SdistCandidate;
import org.asaman.host.index.SdistFinder;
import org.asaman.host.python.PythonInterpreter;

/// Chooses which wheels and sdists of an updated dependency to download and check.
///
/// @param finder finds the wheels for this machine, or for all platforms if the user asks for them
public record UpdateFileSelector(
    InstallableWheelFinder finder, PythonInterpreter python, VerifyTargets.ResolvedInputs inputs) {
  private static final WheelTag UNIVERSAL_TAG = new WheelTag("py3", "none", "any");

  /// Which wheels for other Pythons and platforms to read.
  public enum OtherWheels {
    /// Selects the pure wheels, plus one platform wheel if none is installable on this machine. A
    /// release can have a hundred platform wheels, and downloading more would not help, because
    /// their machine code cannot be checked.
    SAMPLE,
    /// Like [#SAMPLE], plus one wheel for another platform. Callers try this before [#ALL]: if
    /// asaman cannot check that wheel's machine code, the update cannot be `passed`, so the other
    /// wheels need not be downloaded.
    SECOND_PLATFORM,
    ALL
  }

  /// The files of an update to check.
  ///
  /// @param sdists the sdists to check in full, because an installer may build them instead of
  ///   using a wheel
  /// @param sdistUse whether an installer may build the release's sdist, if it is not in `sdists`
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
    // Check the sdist if the release has no wheel for this machine. An attacker could omit the
    // wheel to make installers run the sdist's build script.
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

  /// Whether the project installed the `old` release from its sdist. If it used a wheel instead,
  /// the old sdist was never reviewed and cannot be trusted.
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
            && otherNames.stream().noneMatch(name -> ArchiveFileExtensions.isPureWheel(name)))) {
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
    // As the second platform, take the alphabetically last wheel. That is usually a Windows wheel,
    // whose machine code differs in every build.
    Optional<String> lastName =
        otherNames.stream()
            .filter(name -> !ArchiveFileExtensions.isPureWheel(name))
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

  /// Handles the rare update that keeps the version but changes its locked hashes. Selects every
  /// added file, and also the sdist if installers would switch to it because a wheel was removed.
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
    Predicate<DistributionFile> isAddedFile = file -> file.sha256().stream().allMatch(isAdded);
    WheelSelection wheels =
        selectWheels(update, /* onAnyPlatform= */ true)
            .retain(
                wheel -> isAdded.test(wheel.sha256()) && isLocked(update, wheel),
                VerificationScope.SkipReason.UNCHANGED_WHEEL);
    Optional<DistributionFile> sdist =
        findLockedSdist(update)
            .filter(isAddedFile)
            .or(() ->
                findSdistToBuild(update, onAnyPlatform).filter(_ -> !buildsSdist(old, update)))
            .or(() -> findSdistForOtherPlatforms(update, old));
    return new Selection(
        wheels,
        Stream.concat(sdist.stream(), listFurtherSdists(update).filter(isAddedFile)).toList(),
        SdistUse.NONE);
  }

  /// Returns the locked sdist, unless the lock has a wheel that every installer prefers to it.
  private Optional<DistributionFile> findSdistToBuild(
      DependencyToVerify dependency, boolean onAnyPlatform) {
    // Match wheel tags strictly here. `finder` also accepts malformed names that only some
    // installers use, and the others would build the sdist.
    return findLockedSdist(dependency)
        .filter(sdist ->
            listPreferredWheels(dependency, sdist)
                .filter(wheel -> allowsPython(wheel) || !allowsPython(sdist))
                .noneMatch(wheel ->
                    onAnyPlatform
                        || !Collections.disjoint(
                            WheelName.parse(wheel.filename()).tags(), python.tags())));
  }

  /// Returns the locked sdist if `old` may have had a `py3-none-any` wheel and `update` has none.
  /// Some platforms would then switch to building the sdist.
  private Optional<DistributionFile> findSdistForOtherPlatforms(
      DependencyToVerify update, DependencyToVerify old) {
    return findLockedSdist(update)
        .filter(sdist -> !hasUniversalWheel(update, sdist) && mayHaveHadUniversalWheel(old));
  }

  /// Whether a `py3-none-any` wheel is locked that supports the same Python versions as the sdist.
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

  /// Whether the old release may have had a `py3-none-any` wheel. Also true if a locked hash
  /// matches no file on the index, because an attacker may have deleted that wheel.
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

  /// Returns the locked wheels that both pip and uv prefer to the sdist on a matching platform.
  private Stream<DistributionFile> listPreferredWheels(
      DependencyToVerify dependency, DistributionFile sdist) {
    return listLockedFiles(dependency)
        .filter(file -> WheelName.tryParse(file.filename()).isPresent())
        // Exclude wheels with upper-case tags, which pip accepts but uv does not.
        .filter(wheel -> wheel.filename().matches(".*(-[^-A-Z]+){3}"))
        .filter(wheel -> wheel.yanked().isEmpty() || sdist.yanked().isPresent());
  }

  /// Returns the locked sdists other than the main one, such as a `.zip` next to a `.tar.gz`.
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
            file.hasAnyHash(dependency.hashes())
                || FileHasher.matchesAny(finder.download(file), dependency.hashes()));
  }

  private Optional<DistributionFile> findLockedSdist(DependencyToVerify dependency) {
    return finder.findSdist(dependency).filter(sdist -> sdist.hasAnyHash(dependency.hashes()));
  }

  private boolean allowsPython(DistributionFile file) {
    return file.requiresPython().stream()
        .allMatch(text -> SdistFinder.allowsPython(text, Version.parse(python.version())));
  }

  /// Whether the lock allows this wheel, as opposed to a wheel uploaded after locking. Always true
  /// if the lock has hashes other than SHA-256, because those cannot be compared here.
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
    return finder.withAllPlatforms(onAnyPlatform).selectOrNone(dependency);
  }

  /// Whether the release has a wheel. Also true if the lookup fails, because an attacker could
  /// delete a release to hide that it had wheels.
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
