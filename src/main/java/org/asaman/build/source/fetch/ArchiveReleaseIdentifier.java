package org.asaman.build.source.fetch;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.asaman.build.source.fetch.SourcePackage.SdistFile;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.SentenceFragments;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.requirements.VersionSpecifierSet;

/// Decides which package and version a source archive holds, without running its code. The built
/// wheel is later checked against the answer.
///
/// @param fileName the name to read a release from, such as `demo-1.0.tar.gz`
/// @param pkgInfo the name and version in the archive's PKG-INFO, if it has one
record ArchiveReleaseIdentifier(SdistFile file, String fileName, Optional<Release> pkgInfo) {

  /// Identifies the archive of a requirement such as `name @ URL`. Returns empty if only the source
  /// code can tell its version.
  ///
  /// A code host names an archive after the repository, the tag or the commit, and adds no
  /// PKG-INFO. So the version in the application's lock decides, and a file name counts only if it
  /// starts with the package's name.
  Optional<Release> identify(ProjectName name, RequirementTarget.Archive target) {
    List<Release> fileNameReleases =
        parseFileName(fileName).stream().filter(release -> release.name().equals(name)).toList();
    if (target.version().isEmpty()) {
      return pkgInfo.isEmpty() && fileNameReleases.isEmpty()
          ? Optional.empty()
          : Optional.of(identify(fileNameReleases, Optional.of(name), Optional.empty()));
    }
    // Prefer the archive's spelling of the version, as in 1.0.0 for 1.0. It is part of the build's
    // path, and so can decide the wheel's bytes.
    return Stream.concat(pkgInfo.stream(), fileNameReleases.stream())
        .filter(release -> release.name().equals(name) && target.allows(release.version()))
        .findFirst()
        .or(() -> target.version().map(version -> new Release(name, version)));
  }

  /// Returns an sdist's name and version. Throws if they are not the requested ones, or if PKG-INFO
  /// contradicts the sdist's file name.
  Release identify(Optional<ProjectName> name, Optional<Version> version) {
    return identify(parseFileName(fileName), name, version);
  }

  private Release identify(
      List<Release> fileNameReleases, Optional<ProjectName> name, Optional<Version> version) {
    Release release =
        pkgInfo
            .or(() ->
                name.flatMap(projectName ->
                    version.map(requestedVersion -> new Release(projectName, requestedVersion))))
            .or(() -> fileNameReleases.stream().findFirst())
            .orElseThrow(() -> unknownReleaseError());
    if (!name.orElse(release.name()).equals(release.name())
        || !version
            .map(VersionSpecifierSet::pinnedTo)
            .orElse(VersionSpecifierSet.ANY)
            .contains(release.version())) {
      String requestedRelease =
          name.map(Object::toString).orElse("")
              + version.map(requestedVersion -> " " + requestedVersion).orElse("");
      throw invalidSdist(
          "PKG-INFO", "says it is " + release.displayName() + ", not " + requestedRelease);
    }
    if (!fileNameReleases.isEmpty() && !fileNameReleases.contains(release)) {
      throw invalidSdist(
          pkgInfo.isPresent() ? "PKG-INFO" : "",
          "says it is "
              + release.displayName()
              + ", but the file is named as "
              + fileNameReleases.getFirst().displayName());
    }
    return release;
  }

  private AsamanException unknownReleaseError() {
    Message explanation =
        Message.of(
                "cannot use " + file.fileName(),
                Hint.of("in a requirements file, write it as `name @ URL`"),
                Hint.of("or rename it after its package and version, as in demo-1.0.tar.gz"))
            .withCause("neither its PKG-INFO nor its file name has a package name and version");
    return AsamanException.badArchive(
        file.fileName(),
        "",
        "its name and version are unknown; rename it to NAME-VERSION.tar.gz",
        explanation);
  }

  private AsamanException invalidSdist(String member, String message) {
    Message explanation =
        Message.of("cannot use " + file.fileName())
            .withCause(SentenceFragments.aboutMember(member, message))
            .withDetail("this is a packaging mistake, or the file was renamed or replaced")
            .withHints(
                Hint.of("if you named the file or its URL, check the package name and version"),
                Hint.of("otherwise, do not install it, and report this to its maintainers"));
    return AsamanException.badArchive(file.fileName(), member, message, explanation);
  }

  /// Returns every way to parse a file name as `NAME-VERSION`, trying each dash as the separator.
  /// The list is empty for a name such as `main.zip`.
  private static List<Release> parseFileName(String fileName) {
    String stem = fileName.replaceAll("\\.(tar\\.gz|tgz|tar\\.bz2|tar\\.xz|zip)$", "");
    return IntStream.range(1, stem.length())
        .filter(i -> stem.charAt(i) == '-')
        .mapToObj(i -> stem.substring(0, i) + "==" + stem.substring(i + 1))
        .flatMap(text -> ExceptionTranslator.tryParse(() -> Release.parse(text)).stream())
        .toList();
  }
}
