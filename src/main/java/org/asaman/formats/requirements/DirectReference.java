package org.asaman.formats.requirements;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.formats.snapshot.FileSnapshot;

/// A requirement that names a repository, a URL or a path.
///
/// @param name the name before `@` or after `#egg=`
/// @param place without fragment and extras; it may hold a password
public record DirectReference(
    Optional<ProjectName> name, String place, boolean editable, Optional<Marker> marker) {
  private static final Pattern NAMED =
      Pattern.compile("([A-Za-z0-9][\\w.-]*+)\\s*+(?:\\[[^\\]]*+])?\\s*+@\\s*+(.+)");
  private static final Pattern EGG = Pattern.compile("[#&]egg=([\\w.-]+)");
  private static final Pattern URL = Pattern.compile("[A-Za-z][A-Za-z0-9+.-]++:\\S.*");
  private static final Pattern PATH = Pattern.compile("[./].*|[\\w.${}-]++/\\S*");
  private static final Pattern ARCHIVE =
      Pattern.compile("(.+?)-(\\d[^-]*?)(?:-.*\\.whl|\\.tar\\.\\w+|\\.tgz|\\.zip)");

  /// Empty if the text is something else, such as `NAME==VERSION`.
  static Optional<DirectReference> parse(String text, boolean editable) {
    String[] parts = text.split(text.contains("://") ? "; | ;" : ";", 2);
    Matcher named = NAMED.matcher(parts[0].strip());
    boolean hasName = named.matches();
    String place = hasName ? named.group(2) : parts[0].strip();
    if (!editable
        && !URL.matcher(place).matches()
        && !PATH.matcher(place).matches()
        && (place.contains(" ") || !ArchiveExtensions.isArchive(place))) {
      return Optional.empty();
    }
    Matcher egg = EGG.matcher(place);
    return Optional.of(
        new DirectReference(
            hasName
                ? ProjectName.tryParse(named.group(1))
                : egg.find() ? ProjectName.tryParse(egg.group(1)) : Optional.empty(),
            place.replaceFirst("#.*", "").replaceFirst("\\[[^\\[\\]]*+]$", ""),
            editable,
            parts.length < 2 || parts[1].isBlank()
                ? Optional.empty()
                : Optional.of(Marker.parse(parts[1].strip()))));
  }

  /// The folder on this machine that it names, if any.
  public Optional<Path> folder(Path workingFolder) {
    return path(workingFolder).filter(FileSnapshot::isDirectory);
  }

  Optional<Path> path(Path workingFolder) {
    String path = place;
    try {
      if (place.startsWith("file:")) {
        // PDM writes the variable for the project's folder.
        path =
            decoded(place.replaceFirst("^file:(//(localhost)?)?", ""))
                .replaceFirst("^/?\\$\\{PROJECT_ROOT}", ".");
        path =
            path.startsWith("/") ? PortablePath.ofUrl(path, workingFolder.getFileSystem()) : path;
      } else if (URL.matcher(place).matches()) {
        return Optional.empty();
      }
      return Optional.of(workingFolder.resolve(path).toAbsolutePath());
    } catch (InvalidPathException _) {
      return Optional.empty();
    }
  }

  /// The dependency by its stated name, or else by that of its archive, repository or folder.
  public RequirementTarget.Elsewhere dependency() {
    String path = place.replaceFirst("^[^/]*//[^/]*", "").replaceFirst("\\?.*", "");
    if (place.matches("(git|hg|svn|bzr)[+:].*")) {
      path = path.replaceFirst("@[^@]*+$", "");
    }
    path = path.replaceFirst("(\\.git)?/?$", "");
    String last = decoded(path.substring(path.lastIndexOf('/') + 1));
    Matcher archive = ARCHIVE.matcher(last);
    boolean versioned = last.length() <= 255 && archive.matches();
    return new RequirementTarget.Elsewhere(
        name.or(() -> ProjectName.tryParse(versioned ? archive.group(1) : last))
            .orElseThrow(() -> new IllegalArgumentException("names no project; write NAME @ URL")),
        versioned ? Version.tryParse(archive.group(2)) : Optional.empty(),
        marker,
        new DirectSource(place));
  }

  public static String decoded(String text) {
    return URLDecoder.decode(
        text.replaceAll("%(?!\\p{XDigit}{2})", "%25").replace("+", "%2B"), UTF_8);
  }
}
