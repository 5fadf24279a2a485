package org.asaman.formats.requirements;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Problem;

/// A requirement from a requirements file or a lock file, with its location, hashes and options.
///
/// @param hashes the allowed file hashes, from `--hash` and from the URL fragment
/// @param configSettings the `--config-settings` values for the build backend, by key
/// @param files the wheels and sdists that the lock file lists by name, if any
/// @param index the package index that the lock file names for this package
public record RequirementLine(
    LineLocation origin,
    RequirementTarget target,
    List<Hash> hashes,
    Map<String, List<String>> configSettings,
    List<LockedFile> files,
    Optional<LockedPackageIndex> index) {
  public RequirementLine(
      LineLocation origin,
      RequirementTarget target,
      List<Hash> hashes,
      Map<String, List<String>> configSettings) {
    this(origin, target, hashes, configSettings, List.of(), Optional.empty());
  }

  public RequirementLine(LineLocation origin, RequirementTarget target) {
    this(origin, target, List.of(), Map.of());
  }

  /// Returns true if no server can change what this requirement installs. Local archives and Git
  /// commits always qualify. Exact versions and URLs qualify only if they have a hash.
  public boolean isPinnedOrLocal() {
    return switch (target) {
      case RequirementTarget.Named(Requirement requirement) ->
          !hashes.isEmpty() && requirement.specifier().pinnedVersion().isPresent();
      case RequirementTarget.Url _ -> !hashes.isEmpty();
      case RequirementTarget.ArchivePath _, RequirementTarget.Git _ -> true;
      case RequirementTarget.Unbuildable _ -> false;
    };
  }

  /// Returns true if the requirement has no marker, or its marker matches the environment.
  ///
  /// @throws org.asaman.formats.problem.AsamanException if the marker cannot be evaluated
  public boolean appliesTo(Map<String, String> markerEnvironment) {
    return ExceptionTranslator.parse(
        () -> target.marker().map(marker -> marker.evaluate(markerEnvironment)).orElse(true),
        reason -> origin.error(reason));
  }

  /// Returns true if the requirement should have a hash but has none. Git URLs and unbuildable
  /// requirements, such as local folders, need no hash.
  public boolean lacksHash() {
    return hashes.isEmpty()
        && !(target instanceof RequirementTarget.Unbuildable
            || target instanceof RequirementTarget.Git);
  }

  public boolean isUrlWithoutHash() {
    return target instanceof RequirementTarget.Url && hashes.isEmpty();
  }

  /// Returns the explicit project name, or else the one inferred from the archive's file name.
  public Optional<ProjectName> project() {
    return target
        .name()
        .or(() ->
            target
                .fileName()
                .map(name -> name.replaceFirst("-\\d[^-]*(-.*\\.whl)?$", ""))
                .flatMap(ProjectName::tryParse));
  }

  /// Returns true if this line names the release's project and accepts its version.
  public boolean allows(Release release) {
    return project().equals(Optional.of(release.name())) && target.allows(release.version());
  }

  /// Returns true if the requirement identifies exactly which source archive to build.
  ///
  /// `foo==1.0` with several `--hash` options does not: it is unknown which hash belongs to the
  /// sdist.
  public boolean pinsSdist() {
    return !(target instanceof RequirementTarget.Named)
        || (files.isEmpty()
            ? hashes.size() == 1
            : files.stream().anyMatch(file -> ArchiveFileExtensions.isSdist(file.name())));
  }

  /// Returns true if this requirement is the URL or path of a wheel, or if the application's lock
  /// file lists only wheels for it.
  public boolean listsOnlyWheels() {
    return target.fileName().filter(ArchiveFileExtensions::isWheel).isPresent()
        || (!files.isEmpty()
            && files.stream().noneMatch(file -> ArchiveFileExtensions.isSdist(file.name())));
  }

  /// Returns the hashes of all locked wheels and sdists. [#hashes] may contain only the sdist's.
  public List<Hash> allHashes() {
    return hashesOfFiles(_ -> true);
  }

  /// Returns the hashes of this requirement's wheels. If the hashes come without file names, as in
  /// `requirements.txt`, returns all of them.
  public List<Hash> wheelHashes() {
    return hashesOfFiles(ArchiveFileExtensions::isWheel);
  }

  /// Returns the hashes of this requirement's sdists. If the hashes come without file names,
  /// returns all of them.
  public List<Hash> sdistHashes() {
    return hashesOfFiles(ArchiveFileExtensions::isSdist);
  }

  /// Returns the allowed hashes for the wheel or sdist with this name.
  ///
  /// If this requirement comes from a lock file such as `uv.lock`, returns only the hashes listed
  /// for that name, if any. If it comes from `requirements.txt`, returns all its `--hash` values.
  public List<Hash> hashesOf(String fileName) {
    return hashesOfFiles(fileName::equals);
  }

  private List<Hash> hashesOfFiles(Predicate<String> nameFilter) {
    return files.isEmpty()
        ? hashes
        : files.stream()
            .filter(file -> nameFilter.test(file.name()))
            .map(LockedFile::hash)
            .toList();
  }

  /// Returns an error if the requirement points to an unsupported archive format. With
  /// `hashesRequired`, an unpinned version or a missing hash is an error too.
  ///
  /// @param hashHints say how to add hashes to the file
  public Optional<Problem> validateForBuild(
      boolean hashesRequired, Supplier<List<Hint>> hashHints) {
    Optional<String> archiveName = target.fileName();
    if (archiveName.isPresent()
        && !ArchiveFileExtensions.isSdist(archiveName.get())
        && !ArchiveFileExtensions.isWheel(archiveName.get())) {
      return Optional.of(
          origin.problem(
              "'" + archiveName.get() + "' has an unsupported archive format",
              Hint.of("use an archive that ends in .tar.gz, .tgz, .tar.bz2, .tar.xz or .zip")));
    }
    if (hashesRequired
        && target instanceof RequirementTarget.Named(Requirement requirement)
        && requirement.specifier().pinnedVersion().isEmpty()) {
      return Optional.of(
          origin.problem(
              "'" + requirement.name() + "' is not pinned to an exact version",
              Hint.of("pin it with `==`"),
              Hint.of("to allow unpinned versions without hashes, pass `--no-hash`")));
    }
    if (hashesRequired && lacksHash()) {
      return Optional.of(
          origin.problem(
              "'" + target + "' has no hash",
              Stream.concat(
                      hashHints.get().stream(),
                      Stream.of(Hint.of("to allow requirements without hashes, pass `--no-hash`")))
                  .toArray(Hint[]::new)));
    }
    return Optional.empty();
  }

  /// Returns a copy without the marker, for a line that uv installs and pip skips. That works only
  /// for a package from an index, so a line with a path or a URL becomes an error.
  public RequirementLine withoutMarker() {
    RequirementTarget newTarget =
        target instanceof RequirementTarget.Named(Requirement requirement)
            ? new RequirementTarget.Named(requirement.withMarker(Optional.empty()))
            : new RequirementTarget.Invalid(
                target.name(),
                Optional.empty(),
                origin.problem(
                    "pip and uv disagree on the marker of this requirement",
                    Hint.of("change or remove the marker")));
    return new RequirementLine(origin, newTarget, hashes, configSettings, files, index);
  }

  /// Applies an entry of a constraints file (`-c`) to this requirement. The result has the version
  /// specifiers of both. If both list hashes, only the common hashes remain.
  RequirementLine withConstraint(
      Requirement constraint, LineLocation constraintOrigin, List<Hash> constraintHashes) {
    RequirementTarget constrainedTarget =
        target instanceof RequirementTarget.Named(Requirement requirement)
            ? new RequirementTarget.Named(
                requirement.withSpecifier(requirement.specifier().and(constraint.specifier())))
            : target;
    List<Hash> mergedHashes = hashes.isEmpty() ? constraintHashes : hashes;
    if (!hashes.isEmpty() && !constraintHashes.isEmpty()) {
      mergedHashes = hashes.stream().filter(constraintHashes::contains).toList();
      if (mergedHashes.isEmpty()) {
        throw origin.error(
            "none of the hashes of '" + target + "' is allowed by its constraint",
            Hint.of("compare them with " + constraintOrigin + ", and correct the wrong ones"));
      }
    }
    return new RequirementLine(
        origin, constrainedTarget, mergedHashes, configSettings, files, index);
  }
}
