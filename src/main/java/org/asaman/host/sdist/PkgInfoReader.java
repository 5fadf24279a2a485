package org.asaman.host.sdist;

import java.util.Optional;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.PackageMetadataHeaders;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;
import org.asaman.host.cache.DiskCacheStore;

/// Reads the name, version and `Requires-Python` from an sdist's PKG-INFO file.
public final class PkgInfoReader {
  private static final String PATH = "PKG-INFO";
  private static final long MAX_FILE_BYTES = 16L << 20;

  /// Longer versions are rejected, to keep error messages short. They would not fit in a wheel's
  /// file name anyway.
  private static final int MAX_VERSION_LENGTH = 1000;

  private PkgInfoReader() {}

  /// Returns the name and version from PKG-INFO, or empty if the file is missing or too large.
  public static Optional<Release> readRelease(
      SourceTree tree, DiskCacheStore store, String archiveName) {
    try {
      return readHeaders(tree, store)
          .map(headers ->
              new Release(
                  ProjectName.of(headers.requiredValue("Name")),
                  Version.parse(readVersion(headers))));
    } catch (IllegalArgumentException e) {
      throw new AsamanException(
          new Problem.BadArchive(archiveName, PATH, String.valueOf(e.getMessage())), e);
    }
  }

  public static Optional<String> readRequiresPython(SourceTree tree, DiskCacheStore store) {
    return readHeaders(tree, store)
        .flatMap(headers -> headers.values("Requires-Python").stream().findFirst());
  }

  private static Optional<PackageMetadataHeaders> readHeaders(
      SourceTree tree, DiskCacheStore store) {
    return tree.findFile(PATH)
        .filter(digest -> digest.size() <= MAX_FILE_BYTES)
        .map(digest -> PackageMetadataHeaders.parse(store.read(digest)));
  }

  private static String readVersion(PackageMetadataHeaders headers) {
    String version = headers.requiredValue("Version");
    if (version.length() > MAX_VERSION_LENGTH) {
      throw new IllegalArgumentException(
          "the version is longer than " + MAX_VERSION_LENGTH + " characters");
    }
    return version;
  }
}
