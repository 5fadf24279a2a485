package org.asaman.formats.wheel;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// The modules and package data of a wheel, with normalized paths so that two builds of a release
/// can be compared.
///
/// @param files maps each normalized path to the actual path in the wheel
public record NormalizedWheelFileList(SortedMap<String, String> files) {
  /// Matches files to ignore when comparing two wheels: metadata, bundled libraries, and build
  /// leftovers such as `.o` files.
  private static final Pattern IGNORED_PATTERN =
      Pattern.compile(
          "[^/]*\\.(dist-info|libs)/.*|(.*/)?(\\.[^/]*|[^/]*\\.egg-info)(/.*)?|.*(\\.(pyc|c|cc|cpp|o)|-nspkg\\.pth|__mypyc\\.[^/]*)|(?!(.*/)?(include|headers)/).*\\.(h|hpp)|(.*/)?includes/.+/__init__\\.py|(.*/)?py\\.typed|(LICEN[CS]E|README|CHANGE|NOTICE|AUTHORS)[^/]*");

  private static final Pattern DATA_PREFIX_PATTERN =
      Pattern.compile("^[^/]+\\.data/((purelib|platlib)/)?");
  private static final Pattern EXTENSION_SUFFIX_PATTERN =
      Pattern.compile("(\\.(abi3t?(-[\\w-]+)?|cp[\\w-]+|pypy[\\w-]+))?\\.(so|pyd)$");

  public static NormalizedWheelFileList of(List<String> paths) {
    SortedMap<String, String> files = new TreeMap<>();
    paths.stream()
        .filter(path -> path.length() <= 1024 && !IGNORED_PATTERN.matcher(path).matches())
        .forEach(path ->
            files.put(
                EXTENSION_SUFFIX_PATTERN
                    .matcher(DATA_PREFIX_PATTERN.matcher(path).replaceFirst(""))
                    .replaceFirst(".so"),
                path));
    return new NormalizedWheelFileList(files);
  }

  /// Returns true for an abi3 module with the platform in its file name, which only Python 3.15 and
  /// later can import.
  public static boolean needsPython315(String path) {
    return path.matches(".*\\.abi3-[\\w-]+\\.so");
  }

  public static boolean isExtensionModule(String path) {
    return EXTENSION_SUFFIX_PATTERN.matcher(path).find();
  }

  /// Returns the files that the reference wheel has and this wheel lacks, extension modules first.
  ///
  /// Some publishers gzip data files after the build, so `a.json` in this wheel matches `a.json.gz`
  /// in the reference wheel.
  public List<String> findMissingPaths(NormalizedWheelFileList reference) {
    return reference.files.entrySet().stream()
        .filter(file ->
            !files.containsKey(file.getKey())
                && !files.containsKey(file.getKey().replaceFirst("\\.gz$", "")))
        .map(Map.Entry::getValue)
        .sorted(Comparator.comparing(path -> !isExtensionModule(path)))
        .toList();
  }
}
