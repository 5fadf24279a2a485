package org.asaman.formats.wheel;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.requirements.PackageMetadataHeaders;

/// A wheel's file list, requirements and entry points. The ZIP directory and the metadata files are
/// usually at the end of the archive, so a remote wheel need not be downloaded in full.
///
/// Do not rename these fields: they are the JSON keys in the cache.
///
/// @param size the size of the wheel in bytes
/// @param files the checksum of each file, by its path
/// @param metadata empty if the metadata files could not be read
public record WheelContents(
    long size, SortedMap<String, Checksum> files, Optional<Metadata> metadata) {
  public static final WheelContents UNKNOWN =
      new WheelContents(0, new TreeMap<>(), Optional.empty());

  /// The read limit for a metadata file. Anything beyond it is normally just the package's
  /// description.
  private static final int MAX_METADATA_BYTES = 1 << 20;

  private static final int MAX_ENTRY_POINT_LENGTH = 500;
  private static final int MAX_ENTRY_POINT_LINES = 10_000;

  /// Matches files to ignore when comparing two wheels: metadata, bundled libraries, and build
  /// leftovers such as `.o` files.
  private static final Pattern IGNORED_PATTERN =
      Pattern.compile(
          "[^/]*\\.(dist-info|libs)/.*|(.*/)?(\\.[^/]*|[^/]*\\.egg-info)(/.*)?|.*(\\.(pyc|c|cc|cpp|o)|-nspkg\\.pth|__mypyc\\.[^/]*)|(?!(.*/)?(include|headers)/).*\\.(h|hpp)|(.*/)?includes/.+/__init__\\.py|(.*/)?py\\.typed|(LICEN[CS]E|README|CHANGE|NOTICE|AUTHORS)[^/]*");

  private static final Pattern DATA_PREFIX_PATTERN =
      Pattern.compile("^" + WheelPath.DATA_DIRECTORY_REGEX + "((purelib|platlib)/)?");

  /// The size and CRC-32 of a file. They detect accidental differences, but are easy to forge.
  public record Checksum(long size, long crc) {
    static final Checksum EMPTY = new Checksum(0, 0);
  }

  /// The requirements and entry points that a wheel declares.
  ///
  /// @param requirements the values of `Requires-Dist`
  /// @param entryPoints each entry point as `[group] name = target`
  public record Metadata(List<String> requirements, List<String> entryPoints) {}

  /// Reads a wheel, even if only its end was downloaded. Returns empty if it has no ZIP directory.
  public static Optional<WheelContents> read(Path wheel) {
    try (ZipFile zip = new ZipFile(wheel.toFile())) {
      SortedMap<String, Checksum> files = new TreeMap<>();
      zip.stream()
          .filter(entry -> !entry.isDirectory())
          .forEach(
              entry -> files.put(entry.getName(), new Checksum(entry.getSize(), entry.getCrc())));
      return Optional.of(
          new WheelContents(wheel.toFile().length(), files, readMetadata(zip, files.keySet())));
    } catch (IOException | IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  /// Creates a listing from paths alone, with empty checksums and no metadata.
  public static WheelContents ofPaths(Collection<String> paths) {
    SortedMap<String, Checksum> files = new TreeMap<>();
    paths.forEach(path -> files.put(path, Checksum.EMPTY));
    return new WheelContents(0, files, Optional.empty());
  }

  private static Optional<Metadata> readMetadata(ZipFile zip, Set<String> paths) {
    return ExceptionTranslator.tryRead(() ->
        new Metadata(
            PackageMetadataHeaders.parse(readDistInfoFile(zip, paths, "METADATA"))
                .values("Requires-Dist"),
            parseEntryPoints(readDistInfoFile(zip, paths, "entry_points.txt"))));
  }

  /// Parses `entry_points.txt`, with limits on the length and number of lines. Each entry point
  /// repeats its group's name, so without limits a small file could exhaust memory.
  private static List<String> parseEntryPoints(byte[] content) {
    String text =
        new String(content, UTF_8)
            .lines()
            .filter(line -> line.length() <= MAX_ENTRY_POINT_LENGTH)
            .limit(MAX_ENTRY_POINT_LINES)
            .collect(Collectors.joining("\n"));
    return EntryPoints.parseLeniently(text).toList();
  }

  /// Reads a file from `.dist-info`, or returns an empty array if the wheel has no such file.
  private static byte[] readDistInfoFile(ZipFile zip, Set<String> paths, String fileName)
      throws IOException {
    Optional<ZipEntry> entry =
        paths.stream()
            .filter(path -> WheelPath.isDistInfoFile(path, fileName))
            .findFirst()
            .map(zip::getEntry);
    if (entry.isEmpty()) {
      return new byte[0];
    }
    try (InputStream in = zip.getInputStream(entry.get())) {
      return in.readNBytes(MAX_METADATA_BYTES);
    }
  }

  /// Maps the normalized path of each module and data file to its path in the wheel. Normalized
  /// paths are the same in all builds of a release: `a.abi3.so` becomes `a.so`, for example.
  NavigableMap<String, String> normalizedPaths() {
    NavigableMap<String, String> paths = new TreeMap<>();
    for (String path : files.keySet()) {
      if (isModuleOrData(path)) {
        String relativePath = DATA_PREFIX_PATTERN.matcher(path).replaceFirst("");
        paths.put(MachineCode.withoutAbiTag(relativePath), path);
      }
    }
    return paths;
  }

  /// Returns false for metadata, bundled libraries, hidden files and build leftovers.
  public static boolean isModuleOrData(String path) {
    return path.length() <= 1024 && !IGNORED_PATTERN.matcher(path).matches();
  }

  /// Whether any file is named like an extension module or a `.so` library. Does not detect
  /// executables, `.dll` files or `.dylib` files.
  public boolean hasMachineCode() {
    return files.keySet().stream()
        .anyMatch(path -> MachineCode.isExtensionModule(path) || path.contains(".so."));
  }

  public boolean hasModule(String name) {
    return Stream.of(".so", ".py", "/__init__.py")
        .map(name.replace('.', '/')::concat)
        .anyMatch(normalizedPaths()::containsKey);
  }

  /// Like [#hasModule], but also true for a namespace package: a directory of that name with any
  /// file in it. A module that exists only as a `.pyd` file is not found.
  public boolean hasModuleOrNamespace(String name) {
    Pattern pattern =
        Pattern.compile(Pattern.quote(name.replace('.', '/')) + "(/.+|\\.py|(\\.[^/.]+)?\\.so)");
    return files.keySet().stream()
        .flatMap(path -> WheelPath.of(path).inSitePackages().stream())
        .anyMatch(pattern.asMatchPredicate());
  }

  public boolean hasLibrary(String file) {
    return libraryStems(files.keySet())
        .anyMatch(stem -> isSameLibrary(stem, BundledLibrary.stemOf(file)));
  }

  /// Returns the paths of the shared libraries that auditwheel has added.
  public List<String> bundledLibraryPaths() {
    return files.keySet().stream()
        .filter(path -> path.contains(".libs/") && path.contains(".so"))
        .toList();
  }

  /// Returns the names of the shared libraries that this wheel bundles and `other` lacks. Omits
  /// libraries that every Linux system has.
  List<String> librariesNotIn(WheelContents other) {
    List<String> otherStems = libraryStems(other.files.keySet()).toList();
    return libraryStems(bundledLibraryPaths())
        .filter(stem -> !RuntimeLibraries.contains(stem))
        // conda-forge's libsz includes the code of libaec, so a wheel with libsz needs no libaec.
        .filter(stem -> !(stem.equals("libaec") && otherStems.contains("libsz")))
        .filter(stem -> otherStems.stream().noneMatch(otherStem -> isSameLibrary(stem, otherStem)))
        .distinct()
        .sorted()
        .toList();
  }

  private static Stream<String> libraryStems(Collection<String> paths) {
    return paths.stream()
        .filter(path -> path.length() <= 1024 && path.contains(".so"))
        .map(BundledLibrary::stemOf)
        .filter(stem -> stem.startsWith("lib"));
  }

  /// Compares library names loosely, because they vary between builds: `libpng16` matches `libpng`,
  /// and `libscipy_openblas64_` matches `libopenblasp`.
  private static boolean isSameLibrary(String firstStem, String secondStem) {
    return Stream.of(firstStem, secondStem)
            .map(stem -> stem.replaceAll("scipy_|(?<=openblas)(64_)?p|_x86_64$|_r$|[0-9_]+$", ""))
            .distinct()
            .count()
        == 1;
  }
}
