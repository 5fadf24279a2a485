package org.asaman.formats.wheel;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// The modules and package data of a wheel, by names that two builds of one release share.
///
/// @param files the path of each in the wheel
public record WheelContents(SortedMap<String, String> files) {
  /// Metadata, bundled libraries, and what builds leave behind.
  private static final Pattern IGNORED =
      Pattern.compile(
          "[^/]*\\.(dist-info|libs)/.*|(.*/)?(\\.[^/]*|[^/]*\\.egg-info)(/.*)?|.*(\\.(pyc|c|cc|cpp|o)|-nspkg\\.pth|__mypyc\\.[^/]*)|(?!(.*/)?(include|headers)/).*\\.(h|hpp)|(.*/)?includes/.+/__init__\\.py|(.*/)?py\\.typed|(LICEN[CS]E|README|CHANGE|NOTICE|AUTHORS)[^/]*");

  private static final Pattern DATA = Pattern.compile("^[^/]+\\.data/((purelib|platlib)/)?");
  private static final Pattern EXTENSION =
      Pattern.compile("(\\.(abi3t?(-[\\w-]+)?|cp[\\w-]+|pypy[\\w-]+))?\\.(so|pyd)$");

  public static WheelContents of(List<String> paths) {
    SortedMap<String, String> files = new TreeMap<>();
    paths.stream()
        .filter(path -> path.length() <= 1024 && !IGNORED.matcher(path).matches())
        .forEach(path ->
            files.put(
                EXTENSION.matcher(DATA.matcher(path).replaceFirst("")).replaceFirst(".so"), path));
    return new WheelContents(files);
  }

  /// Whether only Python 3.15 and later find this module, though its wheel has the stable ABI.
  public static boolean needsPython315(String path) {
    return path.matches(".*\\.abi3-[\\w-]+\\.so");
  }

  public static boolean isExtension(String path) {
    return EXTENSION.matcher(path).find();
  }

  /// The paths that only the other wheel has, extension modules first. Some publishers pack data
  /// with gzip after the build.
  public List<String> lacks(WheelContents other) {
    return other.files.entrySet().stream()
        .filter(file ->
            !files.containsKey(file.getKey())
                && !files.containsKey(file.getKey().replaceFirst("\\.gz$", "")))
        .map(Map.Entry::getValue)
        .sorted(Comparator.comparing(path -> !isExtension(path)))
        .toList();
  }
}
