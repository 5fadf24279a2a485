package org.asaman.engine.index;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.ArchiveExtensions;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.LockedFile;
import org.asaman.formats.requirements.Prereleases;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.SpecifierSet;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.requirements.Version;

/// Finds the source distribution that is meant, and fetches it.
public record SdistFinder(IndexClient index) {
  /// A release has one or two; an index may list any number.
  private static final int MOST_FETCHED = 10;

  /// How many files or versions a message names.
  private static final int SHOWN = 5;

  private static final Comparator<SdistCandidate> BEST_FIRST =
      Comparator.comparing((SdistCandidate sdist) -> sdist.version(), Comparator.reverseOrder())
          .thenComparingInt(SdistCandidate::preference);

  /// The sdists of exactly this version that may have a listed hash, best first: one or more if the
  /// index states hashes of the kinds listed, else all of the version, which must be fetched to
  /// know. `--find-links` is looked at first, and no index is asked if that is enough.
  public List<SdistCandidate> pinned(ProjectName project, Version version, List<Hash> hashes) {
    List<DistributionFile> linked = index.linked(project);
    List<SdistCandidate> sure = having(sdists(linked, project, version), hashes);
    if (!sure.isEmpty()) {
      return sure;
    }
    IndexProjectListing found = required(project);
    List<SdistCandidate> all = sdists(found.files(), project, version);
    List<SdistCandidate> stated = having(all, hashes);
    List<SdistCandidate> candidates =
        stated.isEmpty()
            ? all.stream().filter(sdist -> sdist.file().mayHave(hashes)).toList()
            : stated;
    if (candidates.isEmpty()) {
      throw new AsamanException(whyNone(found, version, all, hashes));
    }
    return candidates;
  }

  /// The sdist that pip would choose where no version is pinned: the newest that the specifier and
  /// the interpreter allow; none that was yanked, and prereleases only if asked for or if there is
  /// nothing else.
  public SdistCandidate choose(
      ProjectName project,
      SpecifierSet specifier,
      Prereleases prereleases,
      Version python,
      List<Hash> hashes) {
    IndexProjectListing found = required(project);
    List<SdistCandidate> fitting = fitting(found, python, file -> file.mayHave(hashes));
    return best(fitting, specifier, prereleases)
        .orElseThrow(() -> new AsamanException(whyNone(found, specifier, fitting)));
  }

  /// The same among the files that were uploaded before a moment.
  public Optional<SdistCandidate> newest(
      ProjectName project, SpecifierSet specifier, Version python, Instant before) {
    return index
        .project(project)
        .flatMap(found ->
            best(
                fitting(found, python, file -> file.uploadTime().map(before::isAfter).orElse(true)),
                specifier,
                Prereleases.IF_NEEDED));
  }

  private static List<SdistCandidate> fitting(
      IndexProjectListing project, Version python, Predicate<DistributionFile> wanted) {
    return project.files().stream()
        .filter(file -> file.yanked().isEmpty() && file.isFor(python))
        .filter(wanted)
        .flatMap(file -> SdistCandidate.of(file, project.name()).stream())
        .sorted(BEST_FIRST)
        .toList();
  }

  private static Optional<SdistCandidate> best(
      List<SdistCandidate> sdists, SpecifierSet specifier, Prereleases prereleases) {
    return specifier
        .pick(sdists.stream().map(SdistCandidate::version).toList(), prereleases)
        .flatMap(version -> ofVersion(sdists, version).findFirst());
  }

  public record Fetched(SdistCandidate sdist, Digest content) {}

  /// Fetches the first of the candidates that has an expected hash; only the best few are tried.
  public Fetched fetch(List<SdistCandidate> candidates, List<Hash> expected, CacheStore store) {
    int last = Math.min(candidates.size(), MOST_FETCHED) - 1;
    for (int i = 0; ; i++) {
      SdistCandidate sdist = candidates.get(i);
      try {
        return new Fetched(sdist, index.download(sdist.file(), expected, store));
      } catch (AsamanException e) {
        if (i == last || !(e.problem() instanceof Problem.HashMismatch)) {
          throw e;
        }
      }
    }
  }

  private IndexProjectListing required(ProjectName project) {
    return index
        .project(project)
        .orElseThrow(() ->
            AsamanException.notFound(
                project.value(), index.places(), "check its name and which index is configured"));
  }

  private static List<SdistCandidate> sdists(
      List<DistributionFile> files, ProjectName project, Version version) {
    Stream<SdistCandidate> sdists = files.stream().flatMap(file -> SdistCandidate.of(file, project).stream());
    return ofVersion(sdists.toList(), version).sorted(BEST_FIRST).toList();
  }

  /// As in pip, 1.0 may also be 1.0+local.
  private static Stream<SdistCandidate> ofVersion(List<SdistCandidate> sdists, Version version) {
    SpecifierSet pin = SpecifierSet.pinnedTo(version);
    return sdists.stream().filter(sdist -> pin.contains(sdist.version()));
  }

  private static List<SdistCandidate> having(List<SdistCandidate> sdists, List<Hash> hashes) {
    return sdists.stream().filter(sdist -> sdist.file().has(hashes)).toList();
  }

  /// What cannot be read forbids nothing, as with pip.
  public static boolean allows(String requiresPython, Version python) {
    return ExceptionTranslator.parse(() -> SpecifierSet.parse(requiresPython).contains(python)).orElse(true);
  }

  /// The names of the wheels that a line allows. The index is asked only if the line names no
  /// files.
  public List<String> wheels(RequirementLine line) {
    if (!line.files().isEmpty() || !(line.target() instanceof RequirementTarget.Named(Requirement named))) {
      return Stream.concat(
              line.target().fileName().stream(), line.files().stream().map(LockedFile::name))
          .filter(ArchiveExtensions::isWheel)
          .toList();
    }
    Predicate<DistributionFile> allowed =
        file ->
            file.version(named.name()).filter(line.target()::allows).isPresent()
                && file.mayHave(line.hashes());
    List<DistributionFile> linked = index.linked(named.name());
    List<DistributionFile> files =
        linked.stream().filter(DistributionFile::isWheel).anyMatch(allowed)
            ? linked
            : index.files(named.name());
    return files.stream()
        .filter(DistributionFile::isWheel)
        .filter(allowed)
        .map(DistributionFile::filename)
        .toList();
  }

  /// The advice for a package that cannot be built.
  public static String takeWheel(String project) {
    return "take the published wheel with --only-binary " + project;
  }

  /// Why nothing is taken of a version that has these sdists.
  private static Problem whyNone(
      IndexProjectListing project, Version version, List<SdistCandidate> sdists, List<Hash> listed) {
    String subject = project.name().value() + " " + version;
    List<DistributionFile> wheels =
        project.files().stream()
            .filter(DistributionFile::isWheel)
            .filter(wheel -> wheel.version(project.name()).filter(version::equals).isPresent())
            .toList();
    if (sdists.isEmpty()) {
      return wheels.isEmpty()
          ? new Problem.NotFound(subject, project.from(), "check the version")
          : Problem.NotFound.sdistOf(
              subject, project.from(), "it has only wheels; " + takeWheel(project.name().value()));
    }
    List<String> listedWheels =
        wheels.stream()
            .filter(wheel -> wheel.hashes().stream().anyMatch(listed::contains))
            .map(DistributionFile::filename)
            .toList();
    DistributionFile first = sdists.getFirst().file();
    return listedWheels.isEmpty()
        ? new Problem.HashMismatch(
            first.filename(),
            listed.stream().map(Hash::toString).toList(),
            String.join(", ", first.hashes().stream().map(Hash::toString).toList()))
        : Problem.NotFound.sdistOf(
            subject + " with a listed hash",
            project.from(),
            "only wheels are listed ("
                + some(listedWheels.stream())
                + "); list the hash of "
                + first.filename()
                + " too, or "
                + takeWheel(project.name().value()));
  }

  private static Problem whyNone(IndexProjectListing project, SpecifierSet specifier, List<SdistCandidate> fitting) {
    Stream<Version> versions =
        fitting.stream().map(SdistCandidate::version).distinct().sorted(Comparator.reverseOrder());
    return new Problem.NotFound(
        "a source distribution of " + (project.name().value() + " " + specifier).strip(),
        project.from(),
        fitting.isEmpty()
            ? "there is none that this interpreter may use; if it has wheels, "
                + takeWheel(project.name().value())
            : "there are " + some(versions),
        /* ofSdist= */ true);
  }

  private static String some(Stream<?> all) {
    List<String> names = all.map(Object::toString).toList();
    String first = String.join(", ", names.stream().limit(SHOWN).toList());
    return names.size() > SHOWN ? first + ", …" : first;
  }
}
