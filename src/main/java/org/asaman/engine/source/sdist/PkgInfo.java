package org.asaman.engine.source.sdist;

import java.util.Optional;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.MetadataHeaders;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;

/// What an sdist says of itself in its PKG-INFO: the project's name and version.
public final class PkgInfo {
  private static final String PATH = "PKG-INFO";
  private static final long LIMIT = 16L << 20;

  /// No file's name holds as many, and messages do.
  private static final int MOST_CHARACTERS = 1000;

  private PkgInfo() {}

  /// Reads the tree's PKG-INFO, if it has one.
  public static Optional<Release> read(SourceTree tree, CacheStore store, String archive) {
    try {
      return tree.file(PATH)
          .filter(digest -> digest.size() <= LIMIT)
          .map(digest -> MetadataHeaders.parse(store.read(digest)))
          .map(block ->
              new Release(ProjectName.of(block.requiredValue("Name")), Version.parse(version(block))));
    } catch (IllegalArgumentException e) {
      throw new AsamanException(
          new Problem.BadArchive(archive, PATH, String.valueOf(e.getMessage())), e);
    }
  }

  /// The interpreters that it is for, as it says.
  public static Optional<String> requiresPython(SourceTree tree, CacheStore store) {
    return tree.file(PATH)
        .filter(digest -> digest.size() <= LIMIT)
        .flatMap(digest ->
            MetadataHeaders.parse(store.read(digest)).values("Requires-Python").stream().findFirst());
  }

  private static String version(MetadataHeaders block) {
    String version = block.requiredValue("Version");
    if (version.length() > MOST_CHARACTERS) {
      throw new IllegalArgumentException(
          "the version is longer than " + MOST_CHARACTERS + " characters");
    }
    return version;
  }
}
