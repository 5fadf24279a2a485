package org.asaman.engine.buildenv.resolver;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.IndexProjectListing;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Specifier;
import org.asaman.formats.requirements.SpecifierSet;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.wheel.WheelName;

/// The releases of one build tool, sorted once, and uv's choice among them.
final class BuildToolCandidates {
  /// @param wheel the only file of the pin that the interpreter can install
  record Candidate(PinnedBuildRequirement pin, DistributionFile wheel) {}

  private static final Pattern USUAL_FILE = Pattern.compile(".*\\.(whl|tar\\.gz|zip)");
  private static final Pattern IGNORED_FILE = Pattern.compile(".*\\.(egg|exe|msi|rpm)");

  private final ProjectName name;
  private final Version python;
  private final BestWheelSelector choice;
  private final SortedMap<Version, List<DistributionFile>> newestFirst =
      new TreeMap<>(Comparator.reverseOrder());
  private final List<String> unknownFiles = new ArrayList<>();

  BuildToolCandidates(IndexProjectListing project, Version python, BestWheelSelector choice) {
    this.name = project.name();
    this.python = python;
    this.choice = choice;
    for (DistributionFile file : project.files()) {
      Optional<Version> version = file.version(name);
      if (version.isPresent()) {
        newestFirst.computeIfAbsent(version.get(), _ -> new ArrayList<>()).add(file);
      } else if (!IGNORED_FILE.matcher(file.filename()).matches()) {
        unknownFiles.add(file.filename());
      }
    }
  }

  /// The newest final release that had a usable wheel before `asOf`.
  ///
  /// @throws NeedsUvException if there is none, or if it or a newer one is unusual
  Candidate newest(SpecifierSet allowed, Instant asOf) {
    for (var release : newestFirst.entrySet()) {
      Version version = release.getKey();
      List<DistributionFile> files =
          release.getValue().stream().filter(file -> existed(file, asOf)).toList();
      if (version.isPrerelease()
          || files.stream().noneMatch(this::mayBeUsable)
          || !allowed.contains(version)) {
        continue;
      }
      String spelling = version.toString();
      UvFallbackException.unless(
          version.local().isEmpty()
              && release.getValue().stream().allMatch(file -> isPlain(file, spelling))
              && unknownFiles.stream().noneMatch(file -> file.contains(spelling)));
      List<Hash> hashes = files.stream().map(file -> file.hashes().getFirst()).distinct().toList();
      PinnedBuildRequirement pin = new PinnedBuildRequirement(name, version, hashes);
      List<DistributionFile> wheels = files.stream().filter(choice::fits).toList();
      UvFallbackException.unless(wheels.size() == 1 && hashes.size() == files.size());
      return new Candidate(pin, wheels.getFirst());
    }
    throw new UvFallbackException();
  }

  /// uv compares whole milliseconds.
  private static boolean existed(DistributionFile file, Instant asOf) {
    return file.uploadTime()
        .orElseThrow(UvFallbackException::new)
        .isBefore(asOf.truncatedTo(ChronoUnit.MILLIS));
  }

  /// Only a lower bound on Python surely makes uv skip a wheel.
  private boolean mayBeUsable(DistributionFile file) {
    return file.isWheel()
        && file.yanked().isEmpty()
        && pythons(file).clauses().stream()
            .filter(clause -> clause.operator() == Specifier.Operator.AT_LEAST)
            .allMatch(clause -> Version.parse(clause.version()).compareTo(python) <= 0);
  }

  private boolean isPlain(DistributionFile file, String spelling) {
    Version version =
        file.isWheel()
            ? WheelName.parse(file.filename()).version()
            : file.version(name).orElseThrow();
    return USUAL_FILE.matcher(file.filename()).matches()
        && version.toString().equals(spelling)
        && file.yanked().isEmpty()
        && file.hashes().size() == 1
        && file.sha256().isPresent()
        && pythons(file).contains(python);
  }

  private static SpecifierSet pythons(DistributionFile file) {
    return file.requiresPython().map(SpecifierSet::parse).orElse(SpecifierSet.ANY);
  }
}
