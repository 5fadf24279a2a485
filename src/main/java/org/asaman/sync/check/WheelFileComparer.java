package org.asaman.sync.check;

import static org.asaman.sync.check.WheelDifference.Kind.ADDED_EXECUTABLE_BIT;
import static org.asaman.sync.check.WheelDifference.Kind.ADDED_FILE;
import static org.asaman.sync.check.WheelDifference.Kind.CHANGED_FILE;
import static org.asaman.sync.check.WheelDifference.Kind.MISSING_EXECUTABLE_BIT;
import static org.asaman.sync.check.WheelDifference.Kind.MISSING_FILE;
import static org.asaman.sync.check.WheelDifference.Kind.RENAMED_FILE;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.build.steps.wheel.BuiltWheel;
import org.asaman.check.compare.filetree.FileContentClassifier;
import org.asaman.check.rules.AllowGeneratedVersionFileRule;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.wheel.BundledLibrary;
import org.asaman.formats.wheel.FileKind;
import org.asaman.formats.wheel.InstalledLayout;
import org.asaman.formats.wheel.MachineCode;
import org.asaman.formats.wheel.TestFiles;
import org.asaman.formats.wheel.WheelContents;
import org.asaman.formats.wheel.WheelPath;
import org.asaman.gate.facts.FindingType;
import org.asaman.host.concurrent.Lazy;

/// Lists the files that differ between a built wheel and the published wheel, except for
/// differences that a rule shows to be harmless.
///
/// The rules come from `asaman verify --quick`, which examines only one wheel, and accepts files
/// that are absent from it. Here either wheel may be the broken one, so a rule must accept the
/// change in both directions. A file's name or directory can make a difference minor, but never
/// removes it from the list.
record WheelFileComparer(
    BuiltWheel wheel, ComparedWheel published, ComparedWheel built, WheelSourceFiles source) {
  /// The `.dist-info` files that are not compared here. `RECORD` and `WHEEL` describe only the
  /// archive, and [WheelMetadataComparer] compares the other two.
  private static final Set<String> DIST_INFO_FILES_TO_SKIP =
      Set.of("RECORD", "WHEEL", "METADATA", "entry_points.txt");

  private static final int MAX_VERSION_FILE_BYTES = 4096;
  private static final int MAX_SHEBANG_BYTES = 256;

  /// Matches a directory such as `docs` or `examples` inside a package, which is usually not needed
  /// at run time.
  private static final Pattern DOCUMENTATION_PATTERN =
      Pattern.compile("/(docs?|examples?|sphinx(?:_?ext)?)/");

  List<WheelDifference> findDifferences() {
    Map<String, Boolean> mentions = new HashMap<>();
    Set<String> paths = new TreeSet<>(published.files().paths());
    paths.addAll(built.files().paths());
    List<WheelDifference> differences = new ArrayList<>();
    for (String path : paths) {
      if (path.startsWith(InstalledLayout.DIST_INFO)) {
        compareDistInfoFile(path).ifPresent(differences::add);
      } else if (!isBundledLibrary(path)) {
        compareContent(path, mentions).ifPresent(differences::add);
        compareName(path).ifPresent(differences::add);
        compareExecutableBit(path).ifPresent(differences::add);
      }
    }
    // Report empty directories too, because uv installs them and Python imports them as namespace
    // packages.
    findOwnDirectories(published, built)
        .forEach(path -> differences.add(new WheelDifference(MISSING_FILE, path, true)));
    findOwnDirectories(built, published)
        .forEach(path -> differences.add(new WheelDifference(ADDED_FILE, path, true)));
    return differences;
  }

  private Optional<WheelDifference> compareDistInfoFile(String path) {
    boolean isHarmless =
        DIST_INFO_FILES_TO_SKIP.contains(path.substring(InstalledLayout.DIST_INFO.length()))
            || hasSameChecksum(path)
            || (isExpectedInDistInfo(path, published, built)
                && isExpectedInDistInfo(path, built, published));
    return isHarmless ? Optional.empty() : Optional.of(describe(path, /* isMinor= */ true));
  }

  /// Returns true if the `.dist-info` file at `path` in `side` is no real difference: the other
  /// wheel has it under another name, or a rule accepts it. Build backends put licenses in
  /// different places, and add different files about the build. Also returns true if `side` has no
  /// such file.
  private boolean isExpectedInDistInfo(String path, ComparedWheel side, ComparedWheel other) {
    return !side.has(path)
        || other.files().pathsUnder(InstalledLayout.DIST_INFO).stream()
            .map(other.files()::fingerprint)
            .anyMatch(side.files().fingerprint(path)::equalsIgnoringLineEndings)
        || side.findHarmlessType(path)
            .filter(type -> side.equals(built) || type != FindingType.SOURCE_DOCUMENT)
            .isPresent();
  }

  /// Returns true for a shared library that was copied into the wheel, such as OpenSSL. Its version
  /// differs between builds, so its content is not compared.
  private boolean isBundledLibrary(String path) {
    return BundledLibrary.fromPath(path).isPresent()
        && Stream.of(published, built)
            .allMatch(side -> !side.has(path) || side.files().isMachineCode(path));
  }

  private Optional<WheelDifference> compareContent(String path, Map<String, Boolean> mentions) {
    if (hasSameChecksum(path) || source.isResultOfPatch(path, published.files(), built.files())) {
      return Optional.empty();
    }
    if (!published.has(path) || !built.has(path)) {
      return Optional.of(
          describe(path, isMinorIfOnlyInOneWheel(path) || isUnusedDocumentation(path, mentions)));
    }
    if (hasOtherInterpreter(path)) {
      return Optional.of(describe(path, /* isMinor= */ false));
    }
    if ((isCompiled(path) && published.files().isMachineCode(path)) || statesSameVersion(path)) {
      return Optional.empty();
    }
    Optional<FindingType> type =
        published.findHarmlessType(path).flatMap(_ -> built.findHarmlessType(path));
    // For a `.py` file, accept only a difference in line ends. The rules also accept a generated
    // module with different variables or values, but other code may depend on those.
    boolean isHarmless =
        type.isPresent() && (type.get() == FindingType.LINE_ENDS || !path.endsWith(".py"));
    return isHarmless
        ? Optional.empty()
        : Optional.of(describe(path, type.isPresent() || isMinorChange(path)));
  }

  /// Returns true if a script's `#!` line differs from that in the published wheel. Even a trailing
  /// carriage return keeps a script from starting. `#!python` is ignored, because installers
  /// replace it.
  private boolean hasOtherInterpreter(String path) {
    if (!path.startsWith(InstalledLayout.SCRIPTS) && !built.files().isExecutable(path)) {
      return false;
    }
    String line = readFirstLine(built, path);
    String publishedLine = readFirstLine(published, path);
    return publishedLine.startsWith("#!")
        && !line.startsWith("#!python")
        && !line.equals(publishedLine)
        && !line.equals(publishedLine.strip());
  }

  private static String readFirstLine(ComparedWheel side, String path) {
    return FileContentClassifier.decodeLatin1(side.files().readFirstBytes(path, MAX_SHEBANG_BYTES))
        .split("\n", 2)[0];
  }

  /// Returns true if the file has the same CRC and size in both wheels, so that it need not be
  /// decompressed. A publisher could forge the CRC, but asaman installs the built wheel anyway.
  private boolean hasSameChecksum(String path) {
    return published.has(path)
        && built.has(path)
        && published.member(path).crc() == built.member(path).crc()
        && published.member(path).size() == built.member(path).size();
  }

  /// Returns true if `path` is a generated version file with the same version in both wheels. Its
  /// text may differ, because tools such as setuptools-scm change their template between releases.
  private boolean statesSameVersion(String path) {
    Optional<byte[]> publishedContent = published.files().readBytes(path, MAX_VERSION_FILE_BYTES);
    Optional<byte[]> builtContent = built.files().readBytes(path, MAX_VERSION_FILE_BYTES);
    return path.endsWith(".py")
        && publishedContent.isPresent()
        && builtContent.isPresent()
        && AllowGeneratedVersionFileRule.canReplace(
            builtContent.get(), publishedContent.get(), wheel.source().version());
  }

  /// Returns true for machine code that this build compiled, as opposed to a binary copied from the
  /// sdist. Its bytes depend on the compiler, so they are expected to differ.
  private boolean isCompiled(String path) {
    return built.files().isMachineCode(path)
        && !wheel.prebuiltBinaries().contains(built.files().originalPath(path));
  }

  private boolean isMinorIfOnlyInOneWheel(String path) {
    ComparedWheel owner = built.has(path) ? built : published;
    ComparedWheel other = built.has(path) ? published : built;
    Supplier<Optional<FindingType>> type = new Lazy<>(() -> other.findHarmlessType(path));
    String topDirectory = ArchiveMemberPaths.topLevelDirectory(path);
    // A file that the rules classify as `UNUSED_FILE` is minor only inside a test suite. Elsewhere
    // it could be the `__init__.py` of a namespace package, which can break other packages in that
    // namespace.
    return isAuxiliary(owner, path)
        || (TestFiles.isTestOrSample(topDirectory) && !other.files().hasDirectory(topDirectory))
        || (isInTestSuite(owner, path) && type.get().equals(Optional.of(FindingType.UNUSED_FILE)))
        || (path.contains("/.") && type.get().equals(Optional.of(FindingType.HIDDEN_FILE)))
        || (built.has(path) && isCompiled(path));
  }

  /// Returns true if `path` is in a directory such as `docs` or `examples` that the built wheel
  /// omits entirely, and whose name the built wheel's code never mentions.
  ///
  /// @param mentions caches the results of [#isMentioned]
  private boolean isUnusedDocumentation(String path, Map<String, Boolean> mentions) {
    Matcher matcher = DOCUMENTATION_PATTERN.matcher(path);
    return matcher.find()
        && !built.files().hasDirectory(path.substring(0, matcher.end()))
        && !mentions.computeIfAbsent(matcher.group(1), this::isMentioned);
  }

  /// Whether `name` occurs in the modules or entry points of the built wheel.
  private boolean isMentioned(String name) {
    Pattern pattern = Pattern.compile("\\b" + name + "\\b");
    return built.files().paths().stream()
        .filter(path -> path.endsWith(".py") || path.endsWith("/entry_points.txt"))
        .anyMatch(path -> pattern.matcher(built.files().readText(path)).find());
  }

  /// Returns true if `path` is part of a test suite. A directory named `test` must contain test
  /// files to qualify, because it may be public API, as in `django.test`.
  private static boolean isInTestSuite(ComparedWheel side, String path) {
    return TestFiles.findTestModuleName(path)
        .filter(name ->
            !name.equals("test")
                || side.files().pathsUnder(path.replaceFirst("(?<=(^|/)test/).*", "")).stream()
                    .anyMatch(TestFiles::hasTestSuiteName))
        .isPresent();
  }

  private boolean isMinorChange(String path) {
    // Generated files are expected to differ in two cases: a build that compiles writes its
    // compilers and paths into them, and a patch can change them indirectly.
    boolean expectsOtherOutput = !wheel.pure() || source.isPatched();
    return isAuxiliary(built, path)
        || (path.endsWith(".py")
            && PythonCode.isSame(built.files().readBytes(path), published.files().readBytes(path)))
        || (expectsOtherOutput
            && built.member(path).size() > 0
            && source.isGenerated(path, built.files()));
  }

  /// Returns true for a file that is not needed at run time, such as `py.typed`, a C source or
  /// cached bytecode. Returns false for a hidden file inside a package, because it may be data.
  private static boolean isAuxiliary(ComparedWheel side, String path) {
    return !WheelContents.isModuleOrData(side.files().originalPath(path))
        && !path.contains("/.")
        && (FileKind.of(path) == FileKind.DATA || path.contains("__pycache__/"));
  }

  private WheelDifference describe(String path, boolean isMinor) {
    return built.has(path)
        ? new WheelDifference(
            published.has(path) ? CHANGED_FILE : ADDED_FILE, built.displayPath(path), isMinor)
        : new WheelDifference(MISSING_FILE, published.displayPath(path), isMinor);
  }

  /// Returns a difference if a `.pth` file has different names in the two wheels. For example,
  /// `demo-1.0-py3.9-nspkg.pth` contains the version of the Python that built it.
  private Optional<WheelDifference> compareName(String path) {
    if (!published.has(path) || !built.has(path) || !FileKind.isPthOrStartFile(path)) {
      return Optional.empty();
    }
    String oldName = published.displayPath(path);
    String newName = built.displayPath(path);
    return oldName.equals(newName)
        ? Optional.empty()
        : Optional.of(new WheelDifference(RENAMED_FILE, oldName + " to " + newName, true));
  }

  private Optional<WheelDifference> compareExecutableBit(String path) {
    if (!published.has(path)
        || !built.has(path)
        || published.files().isExecutable(path) == built.files().isExecutable(path)
        || (MachineCode.hasLibraryName(path) && built.files().isMachineCode(path))) {
      return Optional.empty();
    }
    if (built.files().isExecutable(path)) {
      return Optional.of(new WheelDifference(ADDED_EXECUTABLE_BIT, built.displayPath(path), true));
    }
    boolean isProgram =
        !path.endsWith(".py")
            && FileContentClassifier.isProgram(built.files().readFirstBytes(path, 4));
    return Optional.of(
        new WheelDifference(MISSING_EXECUTABLE_BIT, built.displayPath(path), !isProgram));
  }

  /// Returns the empty directories of `side` that the other wheel lacks.
  private static Stream<String> findOwnDirectories(ComparedWheel side, ComparedWheel other) {
    Set<String> otherDirectories = other.archive().emptyDirectories();
    return side.archive().emptyDirectories().stream()
        .filter(path -> !otherDirectories.contains(path) && !other.archive().hasDirectory(path))
        .filter(path -> !path.endsWith(".libs/") && !WheelPath.isInDistInfo(path));
  }
}
