package org.asaman.formats.wheel;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.formats.archive.ArchiveMemberPaths;

/// A shared library that auditwheel copied into a wheel, such as `demo.libs/libssl-1a2b3c4d.so.3`.
/// The `1a2b3c4d` is a hash that auditwheel adds.
///
/// @param project `demo` in this example
/// @param stem `libssl` in this example
public record BundledLibrary(String project, String stem) {
  /// Matches a library name to which auditwheel added a hash, such as `libssl-1a2b3c4d.so.3`. A
  /// library that was bundled more than once has several hashes.
  ///
  /// For safety, Python files such as `*.so.py` and `*.so.pth` do not match. Neither do names with
  /// `$`, which the dynamic loader treats as the start of a variable.
  private static final String FILE_NAME_REGEX =
      "([^/$]{1,200}?)(?:-[0-9a-f]{8}){1,3}((?:\\.[^/$]{0,50})?\\.so(?:\\.[\\w.+-]{0,50}\\d[a-z]{0,3})?)";

  private static final Pattern FILE_NAME_PATTERN = Pattern.compile(FILE_NAME_REGEX);
  private static final Pattern PATH_PATTERN =
      Pattern.compile("([\\w.-]+)\\.libs/" + FILE_NAME_REGEX);

  /// Parses a path inside a wheel. Returns empty if it is not the path of a bundled library.
  public static Optional<BundledLibrary> fromPath(String path) {
    return Optional.of(PATH_PATTERN.matcher(path))
        .filter(Matcher::matches)
        .map(matcher -> new BundledLibrary(matcher.group(1), matcher.group(2)));
  }

  /// Removes the hashes that auditwheel added to a file name. Returns other names unchanged.
  public static String originalName(String fileName) {
    Matcher matcher = FILE_NAME_PATTERN.matcher(fileName);
    return matcher.matches() ? matcher.group(1) + matcher.group(2) : fileName;
  }

  /// Returns the name of a shared library without its folder, hash and version: `libssl` for
  /// `demo.libs/libssl-1a2b3c4d.so.3`.
  public static String stemOf(String path) {
    return originalName(ArchiveMemberPaths.fileName(path))
        .replaceFirst("(-r?\\d[\\w.]*)?\\.so\\b.*", "");
  }
}
