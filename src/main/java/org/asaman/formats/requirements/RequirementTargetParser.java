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
import org.asaman.formats.snapshot.FileSnapshot;

/// Decides as pip does whether a requirement line names a project, a URL or a file, and refuses
/// what cannot be built reproducibly.
record RequirementTargetParser(Path workingFolder, LineLocation origin, List<Hash> hashes) {
  private static final Pattern SCHEME =
      Pattern.compile("([a-zA-Z][a-zA-Z0-9+.-]*):.*", Pattern.DOTALL);
  private static final Pattern EXTRAS = Pattern.compile("(.+)(\\[[^\\[\\]]+])");
  private static final Set<String> ARCHIVE_SCHEMES = Set.of("http", "https", "file", "ftp");
  private static final Set<String> VCS = Set.of("git", "hg", "bzr", "svn", "ssh", "sftp");
  private static final Pattern HASH = Pattern.compile("md5|sha[0-9]+");
  private static final String NAME_A_RELEASE =
      "name a release (NAME==VERSION) or an archive with its hash";

  RequirementTarget parse(String text) {
    String separator = isUrl(text) ? "; " : ";";
    int end = text.indexOf(separator);
    String what = PythonWhitespace.strip(end < 0 ? text : text.substring(0, end));
    String condition = end < 0 ? "" : PythonWhitespace.strip(text.substring(end + separator.length()));
    Optional<Marker> marker =
        condition.isEmpty() ? Optional.empty() : Optional.of(Marker.parse(condition));
    if (isUrl(what)) {
      return url(Optional.empty(), new TreeSet<>(), what, marker);
    }
    Optional<RequirementTarget> file = file(what, marker);
    if (file.isPresent()) {
      return file.get();
    }
    Requirement requirement =
        Requirement.parse(condition.isEmpty() ? what : what + " ; " + condition);
    return requirement.url().isPresent()
        ? url(
            Optional.of(requirement.name()), requirement.extras(), requirement.url().get(), marker)
        : new RequirementTarget.Named(requirement);
  }

  private static boolean isUrl(String text) {
    String scheme = scheme(text);
    return ARCHIVE_SCHEMES.contains(scheme) || isVcs(scheme);
  }

  private static String scheme(String text) {
    Matcher m = SCHEME.matcher(text);
    return m.matches() ? m.group(1).toLowerCase(Locale.ROOT) : "";
  }

  private static boolean isVcs(String scheme) {
    int plus = scheme.indexOf('+');
    return VCS.contains(plus < 0 ? scheme : scheme.substring(0, plus));
  }

  /// An archive or folder named by its path; nothing if the text is rather a project's name.
  private Optional<RequirementTarget> file(String text, Optional<Marker> marker) {
    Matcher m = EXTRAS.matcher(text);
    boolean withExtras = m.matches();
    String name = withExtras ? PythonWhitespace.strip(m.group(1)) : text;
    Path path = path(name);
    if (looksLikePath(text) && FileSnapshot.isDirectory(path)) {
      throw folder(text);
    }
    if (!ArchiveExtensions.isArchive(name)) {
      return Optional.empty();
    }
    if (!FileSnapshot.isRegularFile(path)) {
      int at = text.indexOf('@');
      if (at >= 0 && !looksLikePath(text.substring(0, at))) {
        return Optional.empty();
      }
      throw origin.refuse(
          "no such file: '" + name + "'", "paths are relative to where asaman runs");
    }
    SortedSet<String> extras =
        withExtras
            ? Requirement.parse("x" + m.group(2).toLowerCase(Locale.ROOT)).extras()
            : new TreeSet<>();
    return Optional.of(new RequirementTarget.ArchivePath(Optional.empty(), extras, path, marker));
  }

  private Path path(String name) {
    try {
      return workingFolder.resolve(name).toAbsolutePath().normalize();
    } catch (InvalidPathException e) {
      throw new IllegalArgumentException("'" + name + "' is not a path: " + e.getReason(), e);
    }
  }

  private boolean looksLikePath(String text) {
    return text.contains("/")
        || text.contains(workingFolder.getFileSystem().getSeparator())
        || text.startsWith(".");
  }

  private RuntimeException folder(String text) {
    return origin.refuse(
        "'" + text + "' is a folder, which can change at any time", NAME_A_RELEASE);
  }

  private RequirementTarget url(
      Optional<ProjectName> name, SortedSet<String> extras, String text, Optional<Marker> marker) {
    String scheme = scheme(text);
    if (isVcs(scheme)) {
      GitSource source =
          GitSource.of(text, Optional.empty(), Optional.empty())
              .filter(_ -> scheme.startsWith("git"))
              .orElseThrow(() ->
                  origin.refuse(
                      "a checkout from version control can change at any time",
                      "pin a whole git commit (@HASH), or " + NAME_A_RELEASE));
      return new RequirementTarget.Git(
          name.orElseGet(() ->
              DirectReference.parse(text, /* editable= */ false)
                  .flatMap(DirectReference::name)
                  .orElseThrow(() -> origin.refuse("names no project", "write NAME @ URL"))),
          Optional.empty(),
          marker,
          source);
    }
    if (!ARCHIVE_SCHEMES.contains(scheme) || scheme.equals("ftp")) {
      throw origin.refuse("only http, https and file URLs are taken", "");
    }
    int hash = text.indexOf('#');
    Optional<ProjectName> stated = fragment(hash < 0 ? "" : text.substring(hash + 1));
    Optional<ProjectName> project = name.isPresent() ? name : stated;
    URI uri = uri(scheme + text.substring(scheme.length(), hash < 0 ? text.length() : hash));
    if (!scheme.equals("file")) {
      if (uri.getHost() == null) {
        throw new IllegalArgumentException("the URL has no host");
      }
      return new RequirementTarget.Url(project, extras, uri, marker);
    }
    if (uri.getPath() == null || (uri.getHost() != null && !uri.getHost().equals("localhost"))) {
      throw new IllegalArgumentException("a file URL that names no file of this machine");
    }
    Path path = path(PortablePath.ofUrl(uri.getPath(), workingFolder.getFileSystem()));
    if (FileSnapshot.isDirectory(path)) {
      throw folder(path.toString());
    }
    if (!FileSnapshot.isRegularFile(path)) {
      throw origin.refuse("no such file: '" + path + "'", "");
    }
    return new RequirementTarget.ArchivePath(project, extras, path, marker);
  }

  private static URI uri(String text) {
    try {
      return new URI(text.replace(" ", "%20"));
    } catch (URISyntaxException e) {
      throw new IllegalArgumentException("not a valid URL: " + e.getReason(), e);
    }
  }

  /// Takes the hashes out of a URL's fragment; gives the name of an `egg`.
  private Optional<ProjectName> fragment(String fragment) {
    Optional<ProjectName> egg = Optional.empty();
    for (String part : fragment.split("&")) {
      String key = part.substring(0, Math.max(0, part.indexOf('=')));
      String value = part.substring(key.isEmpty() ? 0 : key.length() + 1);
      if (HASH.matcher(key).matches()) {
        hashes.add(new Hash(key, value));
      } else if (key.equals("subdirectory")) {
        throw origin.refuse("a subdirectory of an archive cannot be built", NAME_A_RELEASE);
      } else if (key.equals("egg")) {
        egg = Optional.of(ProjectName.of(value));
      }
    }
    return egg;
  }
}
