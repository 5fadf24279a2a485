package org.asaman.build.toolchain.hermetic;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.build.execution.action.MerkleTreeStore;
import org.asaman.build.lock.file.BuildLockReader;
import org.asaman.build.lock.file.MultiTargetBuildLock;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.project.BuildLockPaths;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.pins.HermeticLockDetector;
import org.asaman.host.pins.PackagePins;

/// Detects the compilers, libraries and flags that a source needs by reading its files, without
/// running any of its code.
public final class NativeDependencyScanner {
  private static final long MAX_FILE_BYTES = 4L << 20;
  private static final int MAX_EXTENSION_FLAGS = 5;

  private static final Pattern QUOTED_VARIABLE_PATTERN =
      Pattern.compile("[\"']([A-Z][A-Z0-9_]{2,60})[\"']");

  /// Matches the environment variables whose only effect is to enable compiled speed-ups.
  private static final Pattern SPEEDUP_FLAG_PATTERN =
      Pattern.compile(
          ".*(USE|WITH|ENABLE|BUILD)_(MYPYC|CYTHON|SPEEDUPS?|(C_?)?EXTENSIONS?)|HATCH_BUILD_HOOKS_ENABLE");

  /// Matches a PEP 725 external dependency, such as `dep:generic/libffi@>=3` or
  /// `virtual:compiler/c`.
  private static final Pattern EXTERNAL_DEPENDENCY_PATTERN =
      Pattern.compile(
          "(?:(?:dep|pkg):(?:generic|github/[\\w.-]+)|(?:dep:virtual/|virtual:)(?:compiler|interface))/(\\w[\\w.+-]*)(?:@([^;]*+))?\\s*+(?:;(.*))?");

  /// The usual names of the scripts that build backends run.
  private static final List<String> BUILD_SCRIPTS =
      List.of("setup.py", "hatch_build.py", "pdm_build.py", "build.py");

  /// Matches an import of setuptools-rust, and a command such as `"cargo"` or `"cargo build"`.
  private static final Pattern CARGO_CALL_PATTERN =
      Pattern.compile("setuptools_rust|[\"']cargo[\"' ]");

  private final SourcePackage source;
  private final DiskCacheStore store;
  private final Lazy<NativeDependencyScanResult> scan;

  public NativeDependencyScanner(SourcePackage source, DiskCacheStore store) {
    this.source = source;
    this.store = store;
    this.scan = new Lazy<>(() -> NativeDependencyScanResult.of(source, store));
  }

  /// Returns the environment variables with which the build script enables extension modules, such
  /// as `WITH_CYTHON`.
  public List<String> findExtensionFlags() {
    return Stream.concat(
            QUOTED_VARIABLE_PATTERN
                .matcher(readSetupPy())
                .results()
                .map(match -> match.group(1))
                .filter(name -> name.matches(PackagePins.SWITCH_REGEX)),
            Stream.of("HATCH_BUILD_HOOKS_ENABLE")
                .filter(_ -> readProjectFile("pyproject.toml").contains("hatch-mypyc")))
        .distinct()
        .limit(MAX_EXTENSION_FLAGS)
        .toList();
  }

  /// Reads `pyproject.build.toml`, which pins the project's build tools. Returns empty if the file
  /// is missing, and throws if it is too large.
  ///
  /// An invalid file counts as missing, unless it was created with `--hermetic`. Then this method
  /// throws, because ignoring the file would weaken verification: native code is checked less
  /// strictly if no compilers are pinned.
  public Optional<MultiTargetBuildLock> readProjectLock() {
    if (findFile(source.resolveProjectPath(BuildLockPaths.PROJECT_LOCK_NAME))
        .filter(file -> file.size() > MAX_FILE_BYTES)
        .isPresent()) {
      throw AsamanException.badArchive(
          source.sdist().fileName(),
          BuildLockPaths.PROJECT_LOCK_NAME,
          "is larger than " + (MAX_FILE_BYTES >> 20) + " MiB");
    }
    String text = readProjectFile(BuildLockPaths.PROJECT_LOCK_NAME);
    try {
      return text.isEmpty() ? Optional.empty() : Optional.of(BuildLockReader.readProject(text));
    } catch (AsamanException e) {
      if (HermeticLockDetector.isHermetic(text)) {
        throw e;
      }
      return Optional.empty();
    }
  }

  /// Returns the environment variables that only turn on compiled speed-ups, such as
  /// `FOO_USE_MYPYC`. A hermetic build sets them to 1. They are a subset of [#findExtensionFlags].
  public List<String> findSpeedupFlags() {
    return findExtensionFlags().stream().filter(SPEEDUP_FLAG_PATTERN.asMatchPredicate()).toList();
  }

  /// Returns true if the source has code for any compiler, including that of Rust.
  public boolean needsCompiler() {
    return hasNativeCode() || hasRust();
  }

  boolean hasNativeCode() {
    return hasFortran()
        || scan().nativeCode()
        || hasBuildRequirement("cffi")
        || hasBuildRequirement("cython")
        || readSetupPy().contains("mypycify");
  }

  boolean hasFortran() {
    return scan().fortran();
  }

  NativeDependencyScanResult scan() {
    return scan.get();
  }

  boolean hasRust() {
    return !source.cargo().isEmpty()
        && (hasBuildRequirement("maturin")
            || hasBuildRequirement("rust")
            || BUILD_SCRIPTS.stream()
                .map(this::readProjectFile)
                .anyMatch(CARGO_CALL_PATTERN.asPredicate()));
  }

  boolean hasLockedCrate(String name) {
    return hasRust()
        && source.cargo().locks().stream()
            .anyMatch(path -> readText(path).contains("name = \"" + name + "\""));
  }

  /// Returns the number of crates in the source's largest `Cargo.lock`.
  long countLockedCrates() {
    return source.cargo().locks().stream()
        .mapToLong(path -> readText(path).lines().filter("[[package]]"::equals).count())
        .max()
        .orElse(0);
  }

  /// Returns true if `setup.py` mentions `program` and no build requirement provides it.
  boolean needsExternalProgram(String program) {
    return readSetupPy().contains(program) && !hasBuildRequirement(program);
  }

  /// Returns the requirements in the `[external]` table of `pyproject.toml` (PEP 725), in conda
  /// syntax. Skips requirements whose environment marker does not match. Returns `Optional.empty()`
  /// if there is no such table.
  Optional<List<String>> readExternalRequirements(Map<String, String> markers) {
    return readPyproject()
        .optionalTable("external")
        .map(table ->
            Stream.of("build-requires", "host-requires", "build-host-requires")
                .flatMap(key ->
                    table.parseEach(key, text -> parseExternalRequirement(text, markers)).stream())
                .flatMap(Optional::stream)
                .toList());
  }

  private static Optional<String> parseExternalRequirement(
      String text, Map<String, String> markers) {
    return Optional.of(EXTERNAL_DEPENDENCY_PATTERN.matcher(text.strip()))
        .filter(Matcher::matches)
        .filter(matcher ->
            matcher.group(3) == null
                || Requirement.parse("any;" + matcher.group(3)).appliesTo(markers, Set.of()))
        .map(matcher ->
            matcher.group(1).toLowerCase(Locale.ROOT)
                + toCondaConstraint(Objects.toString(matcher.group(2), "")));
  }

  /// Converts a PEP 725 version range to conda syntax. A bare `3.1` becomes `=3.1`, which allows
  /// any 3.1.x.
  ///
  /// Returns an empty string if the range is invalid. This stops a malicious package from passing a
  /// URL to conda in place of a version.
  private static String toCondaConstraint(String versions) {
    String text = versions.replaceAll("\\s", "").replaceFirst("^v?(?=\\d)", "=");
    return text.length() <= 100 && (text + ",").matches("(([<>]=?|[=!~]?=)\\d[\\w.*]*+,)+")
        ? " " + text
        : "";
  }

  /// Returns `project.name` from `pyproject.toml`, without running the build backend.
  public Optional<ProjectName> declaredName() {
    return readPyproject().tableOrEmpty("project").parseOptional("name", ProjectName::of);
  }

  public TomlTableReader readPyproject() {
    return TomlTableReader.parse(
        source.subject() + ": pyproject.toml", readProjectFile("pyproject.toml"));
  }

  private boolean hasBuildRequirement(String namePart) {
    return source.buildRequirements().stream()
        .anyMatch(text -> Requirement.parse(text).name().value().contains(namePart));
  }

  private String readSetupPy() {
    return readProjectFile("setup.py");
  }

  String readProjectFile(String name) {
    return readText(source.resolveProjectPath(name));
  }

  private Optional<Digest> findFile(String path) {
    return new MerkleTreeStore(store).findFile(source.tree(), path);
  }

  private String readText(String path) {
    return findFile(path)
        .filter(file -> file.size() <= MAX_FILE_BYTES)
        .map(store::readText)
        .orElse("");
  }
}
