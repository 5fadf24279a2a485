package org.asaman.formats.wheel;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A library that auditwheel copied into a wheel, such as `demo.libs/libssl-1a2b3c4d.so.1.1.1k`.
/// auditwheel puts the first digits of the file's hash before the first dot of its name.
///
/// @param project the folder's name without `.libs`
/// @param stem the file's name before the hash
public record BundledLibrary(String project, String stem) {
  /// A library from another wheel has two hashes. No version ends like a Python file. The loader
  /// would expand a `$`.
  private static final String NAME =
      "([^/$]{1,200}?)(?:-[0-9a-f]{8}){1,3}((?:\\.[^/$]{0,50})?\\.so(?:\\.[\\w.+-]{0,50}\\d[a-z]{0,3})?)";

  private static final Pattern FILE = Pattern.compile(NAME);
  private static final Pattern PATH = Pattern.compile("([\\w.-]+)\\.libs/" + NAME);

  /// The library at a path of a wheel; empty for any other file.
  public static Optional<BundledLibrary> at(String path) {
    return Optional.of(PATH.matcher(path))
        .filter(Matcher::matches)
        .map(parts -> new BundledLibrary(parts.group(1), parts.group(2)));
  }

  /// A file's name as it was before auditwheel changed it. Other names stay as they are.
  public static String originalName(String name) {
    Matcher parts = FILE.matcher(name);
    return parts.matches() ? parts.group(1) + parts.group(2) : name;
  }

  /// The name of any library without its folder, hash and version: `libssl` for
  /// `demo.libs/libssl-1a2b3c4d.so.3`.
  public static String stemOf(String path) {
    return originalName(path.substring(path.lastIndexOf('/') + 1))
        .replaceFirst("(-r?\\d[\\w.]*)?\\.so\\b.*", "");
  }
}
