package org.asaman.formats.requirements;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.formats.snapshot.FileAccessTracker;

/// A requirement that points to a repository, a URL or a local path instead of an index. PEP 440
/// calls this a direct reference.
///
/// @param name the project name before `@` or after `#egg=`
/// @param location the URL or path, without fragment and extras; may contain credentials
public record UrlOrPathRequirement(
    Optional<ProjectName> name, String location, boolean editable, Optional<Marker> marker) {
  private static final Pattern NAME_AT_LOCATION_PATTERN =
      Pattern.compile("([A-Za-z0-9][\\w.-]*+)\\s*+(?:\\[[^\\]]*+])?\\s*+@\\s*+(.+)");
  private static final Pattern EGG_PATTERN = Pattern.compile("[#&]egg=([\\w.-]+)");
  private static final Pattern URL_PATTERN = Pattern.compile("[A-Za-z][A-Za-z0-9+.-]++:\\S.*");
  private static final Pattern PATH_PATTERN = Pattern.compile("[./].*|[\\w.${}-]++/\\S*");
  private static final Pattern ARCHIVE_NAME_PATTERN =
      Pattern.compile("(.+?)-(\\d[^-]*?)(?:-.*\\.whl|\\.tar\\.\\w+|\\.tgz|\\.zip)");

  /// Parses a requirement such as `foo @ URL` or `./foo`. Returns empty for one without a URL or
  /// path, such as `foo==1.0`.
  static Optional<UrlOrPathRequirement> parse(String text, boolean editable) {
    String[] parts = text.split(text.contains("://") ? "; | ;" : ";", 2);
    Matcher nameMatcher = NAME_AT_LOCATION_PATTERN.matcher(parts[0].strip());
    boolean hasName = nameMatcher.matches();
    String location = hasName ? nameMatcher.group(2) : parts[0].strip();
    if (!editable
        && !URL_PATTERN.matcher(location).matches()
        && !PATH_PATTERN.matcher(location).matches()
        && (location.contains(" ") || !ArchiveFileExtensions.isArchive(location))) {
      return Optional.empty();
    }
    Matcher eggMatcher = EGG_PATTERN.matcher(location);
    return Optional.of(
        new UrlOrPathRequirement(
            hasName
                ? ProjectName.tryParse(nameMatcher.group(1))
                : eggMatcher.find() ? ProjectName.tryParse(eggMatcher.group(1)) : Optional.empty(),
            location.replaceFirst("#.*", "").replaceFirst("\\[[^\\[\\]]*+]$", ""),
            editable,
            parts.length < 2 || parts[1].isBlank()
                ? Optional.empty()
                : Optional.of(Marker.parse(parts[1].strip()))));
  }

  /// Returns the local folder that this requirement points to. Returns empty if it points to
  /// anything else, or the folder does not exist.
  public Optional<Path> resolveFolder(Path workingFolder) {
    return resolvePath(workingFolder).filter(FileAccessTracker::isDirectory);
  }

  Optional<Path> resolvePath(Path workingFolder) {
    String path = location;
    try {
      if (location.startsWith("file:")) {
        // PDM writes `${PROJECT_ROOT}` for the project's folder.
        path =
            percentDecode(location.replaceFirst("^file:(//(localhost)?)?", ""))
                .replaceFirst("^/?\\$\\{PROJECT_ROOT}", ".");
        path =
            path.startsWith("/")
                ? PortablePath.fromUrlPath(path, workingFolder.getFileSystem())
                : path;
      } else if (URL_PATTERN.matcher(location).matches()) {
        return Optional.empty();
      }
      return Optional.of(
          workingFolder
              .resolve(NetworkShares.requireAllowed(path, workingFolder))
              .toAbsolutePath());
    } catch (InvalidPathException _) {
      return Optional.empty();
    }
  }

  /// Converts this requirement to a dependency. If the user gave no project name, infers it from
  /// the URL or path: `foo-1.0.tar.gz` gives `foo`.
  public RequirementTarget.NonIndexDependency toDependency() {
    String path = location.replaceFirst("^[^/]*//[^/]*", "").replaceFirst("\\?.*", "");
    if (location.matches("(git|hg|svn|bzr)[+:].*")) {
      path = path.replaceFirst("@[^@]*+$", "");
    }
    path = path.replaceFirst("(\\.git)?/?$", "");
    String lastSegment = percentDecode(path.substring(path.lastIndexOf('/') + 1));
    Matcher archiveMatcher = ARCHIVE_NAME_PATTERN.matcher(lastSegment);
    boolean hasVersion = lastSegment.length() <= 255 && archiveMatcher.matches();
    return new RequirementTarget.NonIndexDependency(
        name.or(() -> ProjectName.tryParse(hasVersion ? archiveMatcher.group(1) : lastSegment))
            .orElseThrow(() ->
                new IllegalArgumentException(
                    "the package name is missing (expected `name @ URL`)")),
        hasVersion ? Version.tryParse(archiveMatcher.group(2)) : Optional.empty(),
        marker,
        new DependencyUrlOrPath(location));
  }

  /// Decodes `%XX` escapes, leaving `+` and malformed escapes unchanged.
  public static String percentDecode(String text) {
    return text.indexOf('%') < 0
        ? text
        : URLDecoder.decode(
            text.replaceAll("%(?!\\p{XDigit}{2})", "%25").replace("+", "%2B"), UTF_8);
  }
}
