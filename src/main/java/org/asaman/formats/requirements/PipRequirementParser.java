package org.asaman.formats.requirements;

import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.snapshot.FileAccessTracker;

/// Parses a requirement that names a project, a URL or a local file, following pip's rules. Rejects
/// requirements that cannot be built reproducibly.
///
/// @param hashes an output list. If a URL ends in `#sha256=...`, the parser adds that hash here
record PipRequirementParser(Path workingFolder, LineLocation origin, List<Hash> hashes) {
  private static final Pattern SCHEME_PATTERN =
      Pattern.compile("([a-zA-Z][a-zA-Z0-9+.-]*):.*", Pattern.DOTALL);
  private static final Pattern EXTRAS_PATTERN = Pattern.compile("(.+)(\\[[^\\[\\]]+])");
  private static final Set<String> ARCHIVE_SCHEMES = Set.of("http", "https", "file", "ftp");
  private static final Set<String> VCS_SCHEMES = Set.of("git", "hg", "bzr", "svn", "ssh", "sftp");
  private static final Pattern HASH_ALGORITHM_PATTERN = Pattern.compile("md5|sha[0-9]+");
  static final Hint USE_RELEASE_HINT =
      Hint.of("require a released version with `==`, or a source archive with its hash");

  RequirementTarget parse(String text) {
    String[] parts = text.split(isUrl(text) ? "; " : ";", 2);
    String targetText = PythonStringMethods.strip(parts[0]);
    String markerText = parts.length > 1 ? PythonStringMethods.strip(parts[1]) : "";
    Optional<Marker> marker =
        markerText.isEmpty() ? Optional.empty() : Optional.of(Marker.parse(markerText));
    if (isUrl(targetText)) {
      return parseUrl(Optional.empty(), new TreeSet<>(), targetText, marker);
    }
    Optional<RequirementTarget> localArchive = parseLocalArchive(targetText, marker);
    if (localArchive.isPresent()) {
      return localArchive.get();
    }
    Requirement requirement =
        Requirement.parse(markerText.isEmpty() ? targetText : targetText + " ; " + markerText);
    return requirement.url().isPresent()
        ? parseUrl(
            Optional.of(requirement.name()), requirement.extras(), requirement.url().get(), marker)
        : new RequirementTarget.Named(requirement);
  }

  private static boolean isUrl(String text) {
    String scheme = parseScheme(text);
    return ARCHIVE_SCHEMES.contains(scheme) || isVcs(scheme);
  }

  private static String parseScheme(String text) {
    Matcher matcher = SCHEME_PATTERN.matcher(text);
    return matcher.matches() ? matcher.group(1).toLowerCase(Locale.ROOT) : "";
  }

  private static boolean isVcs(String scheme) {
    return VCS_SCHEMES.contains(scheme.split("\\+", 2)[0]);
  }

  /// Parses a path such as `./foo-1.0.tar.gz`. Returns empty for a requirement such as `foo==1.0`.
  /// Throws if the path is a folder or the archive does not exist.
  private Optional<RequirementTarget> parseLocalArchive(String text, Optional<Marker> marker) {
    Matcher matcher = EXTRAS_PATTERN.matcher(text);
    boolean hasExtras = matcher.matches();
    String name = hasExtras ? PythonStringMethods.strip(matcher.group(1)) : text;
    Path path = resolvePath(name);
    if (looksLikePath(text) && FileAccessTracker.isDirectory(path)) {
      throw folderError(text);
    }
    if (!ArchiveFileExtensions.isArchive(name)) {
      return Optional.empty();
    }
    if (!FileAccessTracker.isRegularFile(path)) {
      int atSign = text.indexOf('@');
      if (atSign >= 0 && !looksLikePath(text.substring(0, atSign))) {
        return Optional.empty();
      }
      throw origin.error(
          "no such file: '" + name + "'",
          Hint.of("check the path, which is relative to the current directory"));
    }
    SortedSet<String> extras =
        hasExtras
            ? Requirement.parse("x" + matcher.group(2).toLowerCase(Locale.ROOT)).extras()
            : new TreeSet<>();
    return Optional.of(
        new RequirementTarget.ArchivePath(
            /* name= */ Optional.empty(),
            /* version= */ Optional.empty(),
            extras,
            path,
            /* subdirectory= */ "",
            marker));
  }

  private Path resolvePath(String name) {
    try {
      return workingFolder.resolve(name).toAbsolutePath().normalize();
    } catch (InvalidPathException e) {
      throw new IllegalArgumentException("'" + name + "' is not a valid path: " + e.getReason(), e);
    }
  }

  private boolean looksLikePath(String text) {
    return text.contains("/")
        || text.contains(workingFolder.getFileSystem().getSeparator())
        || text.startsWith(".");
  }

  private RuntimeException folderError(String text) {
    return origin.error(
        "cannot build '" + text + "' reproducibly, because a directory can change",
        USE_RELEASE_HINT);
  }

  private RequirementTarget parseUrl(
      Optional<ProjectName> name, SortedSet<String> extras, String text, Optional<Marker> marker) {
    String scheme = parseScheme(text);
    if (isVcs(scheme)) {
      GitSource source =
          GitSource.parse(text, Optional.empty(), Optional.empty())
              .filter(_ -> scheme.startsWith("git"))
              .orElseThrow(() ->
                  origin.error(
                      "the version control URL is not pinned to a Git commit",
                      Hint.of("use a Git URL that ends in `@` and a full commit hash"),
                      USE_RELEASE_HINT));
      return new RequirementTarget.Git(
          name.orElseGet(() ->
              UrlOrPathRequirement.parse(text, /* editable= */ false)
                  .flatMap(UrlOrPathRequirement::name)
                  .orElseThrow(() ->
                      origin.error(
                          "the URL has no package name", Hint.of("write it as `name @ URL`")))),
          Optional.empty(),
          marker,
          source);
    }
    if (!ARCHIVE_SCHEMES.contains(scheme) || scheme.equals("ftp")) {
      throw origin.error(
          "only http, https and file URLs are supported",
          Hint.of("use an https URL, or download the archive and require it by its path"));
    }
    String[] urlAndFragment = text.split("#", 2);
    String fragment = urlAndFragment.length > 1 ? urlAndFragment[1] : "";
    Optional<ProjectName> eggName = parseFragment(fragment);
    Optional<ProjectName> project = name.isPresent() ? name : eggName;
    String subdirectory =
        ProjectSubdirectory.parse("#" + fragment, Optional.empty())
            .orElseThrow(() -> new IllegalArgumentException("`#subdirectory=` must not have `..`"));
    URI uri = toUri(scheme + urlAndFragment[0].substring(scheme.length()));
    if (!scheme.equals("file")) {
      if (uri.getHost() == null) {
        throw new IllegalArgumentException("the URL has no host");
      }
      return new RequirementTarget.Url(
          project, /* version= */ Optional.empty(), extras, uri, subdirectory, marker);
    }
    if (uri.getPath() == null || (uri.getHost() != null && !uri.getHost().equals("localhost"))) {
      throw new IllegalArgumentException("the file URL does not point to a local file");
    }
    Path path = resolvePath(PortablePath.fromUrlPath(uri.getPath(), workingFolder.getFileSystem()));
    if (FileAccessTracker.isDirectory(path)) {
      throw folderError(path.toString());
    }
    if (!FileAccessTracker.isRegularFile(path)) {
      throw origin.error("no such file: '" + path + "'", Hint.of("check the path in the URL"));
    }
    return new RequirementTarget.ArchivePath(
        project, /* version= */ Optional.empty(), extras, path, subdirectory, marker);
  }

  private static URI toUri(String text) {
    try {
      return new URI(text.replace(" ", "%20"));
    } catch (URISyntaxException e) {
      throw new IllegalArgumentException("invalid URL: " + e.getReason(), e);
    }
  }

  /// Adds the hashes in a URL fragment to `hashes`, and returns the `egg=` name, if any.
  private Optional<ProjectName> parseFragment(String fragment) {
    Optional<ProjectName> eggName = Optional.empty();
    for (String part : fragment.split("&")) {
      String key = part.substring(0, Math.max(0, part.indexOf('=')));
      String value = part.substring(key.isEmpty() ? 0 : key.length() + 1);
      if (HASH_ALGORITHM_PATTERN.matcher(key).matches()) {
        hashes.add(new Hash(key, value));
      } else if (key.equals("egg")) {
        eggName = Optional.of(ProjectName.of(value));
      }
    }
    return eggName;
  }
}
