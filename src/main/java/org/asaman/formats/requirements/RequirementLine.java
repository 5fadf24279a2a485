package org.asaman.formats.requirements;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Problem;

/// One requirement of a requirements file with all that its line says.
///
/// @param hashes what the archive's bytes may add up to: those of `--hash` and of the URL's
///   fragment
/// @param configSettings `--config-settings` by key, for the build backend
/// @param files the names that a lock gives to the files with these hashes
/// @param index the index that a lock names for it
public record RequirementLine(
    LineLocation origin,
    RequirementTarget target,
    List<Hash> hashes,
    Map<String, List<String>> configSettings,
    List<LockedFile> files,
    Optional<LockedIndex> index) {
  public RequirementLine(
      LineLocation origin, RequirementTarget target, List<Hash> hashes, Map<String, List<String>> configSettings) {
    this(origin, target, hashes, configSettings, List.of(), Optional.empty());
  }

  /// Whether nobody but this machine can ever give another version or other bytes for it.
  public boolean isFixed() {
    return switch (target) {
      case RequirementTarget.Named(Requirement named) ->
          !hashes.isEmpty() && named.specifier().pin().isPresent();
      case RequirementTarget.Url _ -> !hashes.isEmpty();
      case RequirementTarget.ArchivePath _, RequirementTarget.Git _ -> true;
      case RequirementTarget.NoArchive _ -> false;
    };
  }

  /// Whether the line's marker holds in this environment.
  ///
  /// @throws org.asaman.formats.problem.AsamanException if it compares what cannot be compared
  public boolean appliesTo(Map<String, String> markerEnvironment) {
    return ExceptionTranslator.parse(
        () -> target.marker().map(m -> m.evaluate(markerEnvironment)).orElse(true),
        reason -> origin.refuse(reason, ""));
  }

  /// Whether nothing in it says which bytes are meant, though a hash could.
  public boolean lacksHash() {
    return hashes.isEmpty()
        && !(target instanceof RequirementTarget.NoArchive || target instanceof RequirementTarget.Git);
  }

  /// The project that it names, or else the one in the name of its archive.
  public Optional<ProjectName> project() {
    return target
        .name()
        .or(() ->
            target
                .fileName()
                .map(name -> name.replaceFirst("-\\d[^-]*(-.*\\.whl)?$", ""))
                .flatMap(ProjectName::tryParse));
  }

  /// Whether a line to build says which file is its sdist. Among several hashes without names, most
  /// are those of wheels.
  public boolean pinsSdist() {
    return !(target instanceof RequirementTarget.Named)
        || (files.isEmpty()
            ? hashes.size() == 1
            : files.stream().anyMatch(file -> ArchiveExtensions.isSdist(file.name())));
  }

  /// Whether it names its files, and none is an sdist.
  public boolean listsOnlyWheels() {
    return target.fileName().filter(ArchiveExtensions::isWheel).isPresent()
        || (!files.isEmpty() && files.stream().noneMatch(file -> ArchiveExtensions.isSdist(file.name())));
  }

  /// The hashes that a wheel of it may have.
  public List<Hash> wheelHashes() {
    return files.isEmpty()
        ? hashes
        : files.stream()
            .filter(file -> ArchiveExtensions.isWheel(file.name()))
            .map(LockedFile::hash)
            .toList();
  }

  /// The hashes that the file of this name may have. If the line names its files, any other has
  /// none.
  public List<Hash> hashesOf(String fileName) {
    return files.isEmpty()
        ? hashes
        : files.stream()
            .filter(file -> file.name().equals(fileName))
            .map(LockedFile::hash)
            .toList();
  }

  /// What is wrong with it as a line to build: an archive must be readable, and unless hashes are
  /// waived, it needs one version and a hash.
  public Optional<Problem> unbuildable(boolean hashesRequired) {
    Optional<String> archive = target.fileName();
    if (archive.isPresent()
        && !ArchiveExtensions.isSdist(archive.get())
        && !ArchiveExtensions.isWheel(archive.get())) {
      return Optional.of(
          origin.problem(
              "'" + archive.get() + "' is not an archive that can be read",
              "its name must end in .tar.gz, .tgz, .tar.bz2, .tar.xz or .zip"));
    }
    if (hashesRequired
        && target instanceof RequirementTarget.Named(Requirement requirement)
        && requirement.specifier().pin().isEmpty()) {
      return Optional.of(
          origin.problem(
              "'" + requirement.name() + "' has no single version",
              "pin it with ==, or use --no-hash"));
    }
    if (hashesRequired && lacksHash()) {
      return Optional.of(
          origin.problem(
              "'" + target + "' has no hash",
              "add --hash=sha256:HASH (pip-compile --generate-hashes does), or use --no-hash"));
    }
    return Optional.empty();
  }

  /// The line under a constraint on the same project: both specifiers must be met; where both list
  /// hashes, only those in both count.
  RequirementLine under(Requirement constraint, LineLocation constraintOrigin, List<Hash> allowed) {
    RequirementTarget constrained =
        target instanceof RequirementTarget.Named(Requirement r)
            ? new RequirementTarget.Named(
                new Requirement(
                    r.name(),
                    r.extras(),
                    r.specifier().and(constraint.specifier()),
                    r.marker(),
                    r.url()))
            : target;
    List<Hash> both = hashes.isEmpty() ? allowed : hashes;
    if (!hashes.isEmpty() && !allowed.isEmpty()) {
      both = hashes.stream().filter(allowed::contains).toList();
      if (both.isEmpty()) {
        throw origin.refuse(
            "none of the hashes of '" + target + "' is among those of its constraint",
            "see " + constraintOrigin);
      }
    }
    return new RequirementLine(origin, constrained, both, configSettings, files, index);
  }
}
