package org.asaman.sync.check;

import java.util.stream.Stream;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.wheel.FileKind;
import org.asaman.formats.wheel.TestFiles;
import org.asaman.formats.wheel.WheelPath;

/// One way in which a built wheel differs from the published wheel.
///
/// @param name the installed path of a file, or the text of a requirement or an entry point
/// @param isMinor true if an application is unlikely to notice, as with an added test
record WheelDifference(Kind kind, String name, boolean isMinor) {
  /// Returns the path of a wheel's file in `site-packages`, or else its path in the wheel.
  static String displayPath(String member) {
    return WheelPath.of(member).inSitePackages().orElse(member);
  }

  /// Returns the path to import in order to test whether this difference breaks the package, if
  /// any. For a minor difference or a data file, that is the top-level package rather than the
  /// file.
  Stream<String> codeToImport() {
    boolean isLost = kind == Kind.CHANGED_FILE || kind == Kind.MISSING_FILE;
    if (!(isLost || kind == Kind.ADDED_FILE) || WheelPath.isInDistInfo(name)) {
      return Stream.empty();
    }
    if (!isMinor && FileKind.of(name) != FileKind.DATA) {
      return Stream.of(name);
    }
    String directory = ArchiveMemberPaths.topLevelDirectory(name);
    boolean mayBeLoaded = !isMinor || FileKind.of(name) == FileKind.MODULE;
    return isLost && mayBeLoaded && !directory.isEmpty() && !TestFiles.isTestOrSample(directory)
        ? Stream.of(directory)
        : Stream.empty();
  }

  /// How the built wheel differs, in the order in which a message lists the differences.
  enum Kind {
    OTHER_VERSION("reports another version:"),
    CHANGED_FILE("changes"),
    MISSING_FILE("lacks"),
    ADDED_FILE("adds"),
    RENAMED_FILE("renames"),
    ADDED_LIBRARY("bundles"),
    MISSING_EXECUTABLE_BIT("lacks the executable bit of"),
    ADDED_EXECUTABLE_BIT("adds the executable bit to"),
    MISSING_ENTRY_POINT("lacks the entry point", "lacks the entry points"),
    ADDED_ENTRY_POINT("adds the entry point", "adds the entry points"),
    MISSING_REQUIREMENT("lacks the requirement", "lacks the requirements"),
    ADDED_REQUIREMENT("adds the requirement", "adds the requirements"),
    MISSING_EXTRA("lacks the extra", "lacks the extras"),
    ADDED_EXTRA("adds the extra", "adds the extras");

    private final String singular;
    private final String plural;

    Kind(String label) {
      this(label, label);
    }

    Kind(String singular, String plural) {
      this.singular = singular;
      this.plural = plural;
    }

    String label(int count) {
      return count == 1 ? singular : plural;
    }
  }
}
