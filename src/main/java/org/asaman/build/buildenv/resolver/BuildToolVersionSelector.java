package org.asaman.build.buildenv.resolver;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.requirements.VersionSpecifier;
import org.asaman.formats.requirements.VersionSpecifierSet;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.index.BestWheelSelector;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.IndexProjectPage;
import org.asaman.host.pins.PinnedBuildRequirement;

/// Predicts which release of a build tool, such as setuptools, uv would select. This lets
/// [GreedyRequirementResolver] avoid starting uv.
final class BuildToolVersionSelector {
  /// A selected release and the wheel to install. The release has exactly one wheel that is
  /// compatible with the interpreter.
  record Candidate(PinnedBuildRequirement pin, DistributionFile wheel) {}

  private static final Pattern SUPPORTED_FILE_PATTERN = Pattern.compile(".*\\.(whl|tar\\.gz|zip)");
  private static final Pattern IGNORED_FILE_PATTERN = Pattern.compile(".*\\.(egg|exe|msi|rpm)");

  private final ProjectName name;
  private final Version pythonVersion;
  private final BestWheelSelector wheelSelector;
  private final SortedMap<Version, List<DistributionFile>> releasesNewestFirst =
      new TreeMap<>(Comparator.reverseOrder());
  private final List<String> unparsedFileNames = new ArrayList<>();

  BuildToolVersionSelector(
      IndexProjectPage project, Version pythonVersion, BestWheelSelector wheelSelector) {
    this.name = project.name();
    this.pythonVersion = pythonVersion;
    this.wheelSelector = wheelSelector;
    for (DistributionFile file : project.files()) {
      Optional<Version> version = file.version(name);
      if (version.isPresent()) {
        releasesNewestFirst.computeIfAbsent(version.get(), _ -> new ArrayList<>()).add(file);
      } else if (!IGNORED_FILE_PATTERN.matcher(file.filename()).matches()) {
        unparsedFileNames.add(file.filename());
      }
    }
  }

  /// Returns the newest release that matches `specifiers`. Skips pre-releases, and releases that
  /// had no usable wheel before `cutoff`.
  ///
  /// @throws FallBackToUvException if no release matches, or if uv might select another one, for
  ///   example because upload times are missing
  Candidate selectNewest(VersionSpecifierSet specifiers, Instant cutoff) {
    for (var release : releasesNewestFirst.entrySet()) {
      Version version = release.getKey();
      List<DistributionFile> files =
          release.getValue().stream().filter(file -> isUploadedBefore(file, cutoff)).toList();
      if (version.isPrerelease()
          || files.stream().noneMatch(this::isPossiblyUsableWheel)
          || !specifiers.contains(version)) {
        continue;
      }
      String versionText = version.toString();
      FallBackToUvException.throwUnless(
          version.local().isEmpty()
              && release.getValue().stream().allMatch(file -> isSupportedFile(file, versionText))
              && unparsedFileNames.stream().noneMatch(file -> file.contains(versionText)));
      List<Hash> hashes = files.stream().map(file -> file.hashes().getFirst()).distinct().toList();
      PinnedBuildRequirement pin = new PinnedBuildRequirement(name, version, hashes);
      List<DistributionFile> wheels = files.stream().filter(wheelSelector::isCompatible).toList();
      FallBackToUvException.throwUnless(wheels.size() == 1 && hashes.size() == files.size());
      return new Candidate(pin, wheels.getFirst());
    }
    throw new FallBackToUvException();
  }

  /// Returns true if the file was uploaded before `cutoff`, comparing whole milliseconds as uv
  /// does.
  private static boolean isUploadedBefore(DistributionFile file, Instant cutoff) {
    return file.uploadTime()
        .orElseThrow(FallBackToUvException::new)
        .isBefore(cutoff.truncatedTo(ChronoUnit.MILLIS));
  }

  /// Returns true if the file is a wheel, is not yanked, and does not need a newer Python. Upper
  /// bounds in `Requires-Python` are not checked, because uv may ignore them.
  private boolean isPossiblyUsableWheel(DistributionFile file) {
    return file.isWheel()
        && file.yanked().isEmpty()
        && requiresPython(file).clauses().stream()
            .filter(clause -> clause.operator() == VersionSpecifier.Operator.AT_LEAST)
            .allMatch(clause -> Version.parse(clause.version()).compareTo(pythonVersion) <= 0);
  }

  private boolean isSupportedFile(DistributionFile file, String versionText) {
    Version version =
        file.isWheel()
            ? WheelName.parse(file.filename()).version()
            : file.version(name).orElseThrow();
    return SUPPORTED_FILE_PATTERN.matcher(file.filename()).matches()
        && version.toString().equals(versionText)
        && file.yanked().isEmpty()
        && file.hashes().size() == 1
        && file.sha256().isPresent()
        && requiresPython(file).contains(pythonVersion);
  }

  private static VersionSpecifierSet requiresPython(DistributionFile file) {
    return file.requiresPython()
        .map(BuildToolMetadata::repairBounds)
        .map(VersionSpecifierSet::parse)
        .orElse(VersionSpecifierSet.ANY);
  }
}
