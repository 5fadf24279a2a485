package org.asaman.sync.check;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.archive.ZipArchive;
import org.asaman.formats.archive.ZipMember;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.wheel.MachineCode;
import org.asaman.formats.wheel.WheelName;

/// Finds out whether a built wheel reports another version than the published one. A build that
/// asks git for the version often writes a fallback such as `0.0.0` into the package.
///
/// @param version the version of the release
record ReportedVersionCheck(Version version, Optional<Path> publishedWheel) {
  /// Only this many bytes of each file are searched.
  private static final int MAX_FILE_BYTES = 64 << 10;

  private static final Pattern VERSION_FILE_PATTERN = Pattern.compile("(?i)(.*/)?_*version[^/]*");

  /// Matches an assignment such as `__version__ = "1.0"`, `"version": "1.0"` or `VERSION = (1, 0)`.
  private static final Pattern ASSIGNMENT_PATTERN =
      Pattern.compile(
          "(?i)version\\w{0,20}+['\"]?\\h*+(?::[\\w .\\[\\],]{1,60}+)?[=:]\\h*+"
              + "(?:u?['\"](?<text>[^'\"\\n]{0,100}+)|\\((?<tuple>[0-9, ]{1,40}+)\\))");

  /// Describes the first place where the built wheel reports a wrong version, or returns empty if
  /// there is none.
  ///
  /// @param changedFiles maps each file that differs to its path in the published wheel, if any
  Optional<String> findMismatch(
      WheelName name, Path builtWheel, SortedMap<String, Optional<String>> changedFiles) {
    if (!name.version().equals(version)) {
      return Optional.of("its metadata has the version " + name.version());
    }
    SortedMap<String, String> builtPaths = new TreeMap<>();
    changedFiles.forEach((path, publishedPath) ->
        publishedPath.ifPresent(otherPath -> builtPaths.put(otherPath, path)));
    List<String> suspects =
        findFiles(
            builtWheel,
            Set.copyOf(builtPaths.values()),
            (path, text) ->
                !hasVersion(text)
                    && (VERSION_FILE_PATTERN.matcher(path).matches()
                        || ASSIGNMENT_PATTERN.matcher(text).find()));
    builtPaths.values().retainAll(Set.copyOf(suspects));
    return publishedWheel
        .flatMap(wheel ->
            findFiles(wheel, builtPaths.keySet(), (_, text) -> hasVersion(text)).stream()
                .findFirst())
        .map(path -> "only the published wheel has " + version + " in " + path);
  }

  /// Returns true if the text assigns the release's version to a variable, or is just that version.
  private boolean hasVersion(String text) {
    Matcher assignment = ASSIGNMENT_PATTERN.matcher(text);
    List<String> values =
        new ArrayList<>(List.of(DisplayTextSanitizer.truncate(text.strip(), 100)));
    while (assignment.find()) {
      String tuple = assignment.group("tuple");
      values.add(
          tuple == null
              ? assignment.group("text")
              : String.join(".", tuple.strip().split("[, ]+")));
    }
    return values.stream().map(Version::tryParse).anyMatch(Optional.of(version)::equals);
  }

  /// Returns the `paths` whose text passes `filter`, or an empty list if the wheel is unreadable.
  private static List<String> findFiles(
      Path wheel, Set<String> paths, BiPredicate<String, String> filter) {
    List<String> matchingPaths = new ArrayList<>();
    if (paths.isEmpty()) {
      return List.copyOf(matchingPaths);
    }
    try (ZipArchive archive = ZipArchive.open(wheel, ArchiveLimits.DEFAULT)) {
      for (ZipMember member : archive.members()) {
        if (paths.contains(member.name()) && !MachineCode.isExtensionModule(member.name())) {
          byte[] content = archive.readFirstBytes(member, MAX_FILE_BYTES);
          if (filter.test(member.name(), new String(content, ISO_8859_1))) {
            matchingPaths.add(member.name());
          }
        }
      }
    } catch (AsamanException _) {
      return List.of();
    }
    return List.copyOf(matchingPaths);
  }
}
