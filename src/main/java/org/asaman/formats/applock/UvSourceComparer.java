package org.asaman.formats.applock;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.formats.problem.SecretRedactor;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.requirements.Marker;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.UrlOrPathRequirement;
import org.asaman.formats.toml.TomlTableReader;

/// Checks that `uv.lock` takes each direct dependency from the URL, repository, path or index that
/// `[tool.uv.sources]` or the requirement itself names.
///
/// @param rootSettings the `[tool.uv]` table of the workspace root, whose sources members inherit
record UvSourceComparer(UvLock lock, Map<String, String> markers, TomlTableReader rootSettings) {
  private static final List<String> GIT_REFERENCE_KEYS = List.of("tag", "branch", "rev");
  private static final List<String> PATH_KEYS = List.of("path", "directory", "editable", "virtual");

  static boolean ignoresSources(TomlTableReader uvSettings) {
    return uvSettings.has("no-sources") || uvSettings.has("no-sources-package");
  }

  /// Compares the requirements of one project or script with the lock.
  ///
  /// @param recorded the copy of those requirements in the lock
  /// @param uvSettings the `[tool.uv]` table of that project or script
  boolean matches(
      List<Requirement> declared, List<RecordedRequirement> recorded, TomlTableReader uvSettings) {
    Map<ProjectName, List<TomlTableReader>> entries =
        TomlLockEntryParser.groupByName(lock.entries());
    for (Requirement requirement : declared) {
      if (ignoresSources(rootSettings)
          || !MarkerDialect.TEXT.mayHold(requirement.marker(), markers)) {
        continue;
      }
      List<TomlTableReader> locked =
          entries.getOrDefault(requirement.name(), List.of()).stream()
              .map(entry -> entry.tableAt("source"))
              .toList();
      boolean hadSource =
          recorded.stream()
                  .anyMatch(old -> !old.hasVersions() && old.name().equals(requirement.name()))
              && declared.stream()
                  .noneMatch(
                      other -> other.url().isPresent() && other.name().equals(requirement.name()));
      if (!locked.isEmpty() && !matches(requirement, hadSource, locked, uvSettings)) {
        return false;
      }
    }
    return true;
  }

  /// Compares one requirement with the `source` tables of its package.
  ///
  /// @param hadSource whether `[tool.uv.sources]` or a URL that is gone named a location when it
  ///   was locked
  private boolean matches(
      Requirement requirement,
      boolean hadSource,
      List<TomlTableReader> locked,
      TomlTableReader uvSettings) {
    ProjectName name = requirement.name();
    TomlTableReader owner = listSources(uvSettings, name).isEmpty() ? rootSettings : uvSettings;
    List<TomlTableReader> sources = listSources(owner, name);
    if (!sources.isEmpty()) {
      return sources.stream()
          .filter(source ->
              DependencyEdge.evaluateIgnoringExtras(
                  source, source.parseOptional("marker", Marker::parse), markers))
          .allMatch(
              source -> locked.stream().anyMatch(entry -> matchesSource(entry, source, owner)));
    }
    if (requirement.url().isEmpty()) {
      // Old versions of uv need no source for a workspace member.
      return !hadSource || lock.memberFolders().containsKey(name);
    }
    return requirement
        .url()
        .filter(url -> url.matches("(git\\+\\w+|https?)://[^$]*") && !lock.mayOverride(name))
        .map(url -> locked.stream().anyMatch(entry -> matchesUrl(entry, url)))
        .orElse(true);
  }

  private static List<TomlTableReader> listSources(TomlTableReader uvSettings, ProjectName name) {
    TomlTableReader sources = uvSettings.tableOrEmpty("sources");
    return PyprojectDependencies.matchingKeys(sources, name.value()).stream()
        .flatMap(key -> sources.tableOrTables(key).stream())
        .toList();
  }

  private boolean matchesSource(
      TomlTableReader locked, TomlTableReader declared, TomlTableReader owner) {
    if (!normalizeFolder(declared.optionalString("subdirectory"))
        .equals(
            normalizeFolder(
                locked
                    .optionalString("subdirectory")
                    .or(() -> findGitParameter(locked, List.of("subdirectory")))))) {
      return false;
    }
    if (declared.has("git")) {
      return matchesGit(
          locked,
          declared.string("git"),
          GIT_REFERENCE_KEYS.stream()
              .flatMap(key -> declared.optionalString(key).stream())
              .findFirst());
    }
    if (declared.has("url")) {
      return matchesUrl(locked, declared.string("url"));
    }
    if (declared.has("path")) {
      Path path = resolve(declared, "path");
      return PATH_KEYS.stream()
          .filter(locked::has)
          .anyMatch(key -> resolve(locked, key).equals(path));
    }
    return UvSettingsChangeDetector.findIndexUrl(declared, owner)
        .map(url ->
            url.equals(
                UvSettingsChangeDetector.normalizeUrl(
                    locked.optionalString("registry").orElse(""))))
        .orElse(true);
  }

  /// Compares a URL such as `https://host/demo.whl` or `git+https://host/demo@v1` with a locked
  /// source.
  private static boolean matchesUrl(TomlTableReader locked, String url) {
    if (!url.startsWith("git+")) {
      return locked
          .optionalString("url")
          .map(UvSourceComparer::normalize)
          .equals(Optional.of(normalize(url)));
    }
    String[] parts = stripCredentialsAndFragment(url).split("@", 2);
    return matchesGit(locked, parts[0], Stream.of(parts).skip(1).findFirst());
  }

  /// Compares a repository and a tag, branch or commit with a source such as
  /// `https://host/demo?tag=v1#COMMIT`.
  private static boolean matchesGit(
      TomlTableReader locked, String repository, Optional<String> reference) {
    String url = locked.optionalString("git").orElse("").replaceFirst("\\?.*", "");
    return normalize(url).equals(normalize(repository))
        && findGitParameter(locked, GIT_REFERENCE_KEYS)
            .equals(reference.map(UrlOrPathRequirement::percentDecode));
  }

  private static Optional<String> findGitParameter(TomlTableReader locked, List<String> names) {
    return Stream.of(
            stripCredentialsAndFragment(locked.optionalString("git").orElse("")).split("[?&]"))
        .skip(1)
        .map(parameter -> parameter.split("=", 2))
        .filter(pair -> pair.length == 2 && names.contains(pair[0]))
        .map(pair -> UrlOrPathRequirement.percentDecode(pair[1]))
        .findFirst();
  }

  private static Path normalizeFolder(Optional<String> folder) {
    return Path.of(folder.orElse("")).normalize();
  }

  /// Resolves a path against the directory of the file that has it.
  private static Path resolve(TomlTableReader source, String key) {
    return PathCanonicalizer.of(
        source.rejectNetworkShares().parseRequired(key, Path.of(source.file())::resolveSibling));
  }

  /// Removes the differences in spelling that uv ignores or rewrites.
  private static String normalize(String url) {
    return UvSettingsChangeDetector.normalizeUrl(
            UrlOrPathRequirement.percentDecode(stripCredentialsAndFragment(url)))
        .replaceFirst("^git\\+", "")
        .replaceFirst("\\.git$", "");
  }

  private static String stripCredentialsAndFragment(String url) {
    return SecretRedactor.withoutCredentials(url).replaceFirst("#.*", "");
  }
}
