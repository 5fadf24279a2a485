package org.asaman.engine.toolchain.hermetic;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.engine.execution.action.MerkleTreeStore;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.engine.lock.file.BuildLockFile;
import org.asaman.engine.lock.file.BuildLockReader;
import org.asaman.engine.lock.file.LockHeader;
import org.asaman.engine.lock.file.MultiTargetLock;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.engine.toolchain.conda.PackagePins;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.toml.TomlTableReader;

/// What the files of a source say about its build. None of its code runs for this.
public final class NativeDependencyScanner {
  private static final long LONGEST_SCRIPT = 4L << 20;
  private static final int MOST_SWITCHES = 5;

  private static final Pattern WORD = Pattern.compile("[\"']([A-Z][A-Z0-9_]{2,60})[\"']");

  /// The switches that do nothing but turn speed-ups on.
  private static final Pattern PLAIN_SWITCH =
      Pattern.compile(
          ".*(USE|WITH|ENABLE|BUILD)_(MYPYC|CYTHON|SPEEDUPS?|(C_?)?EXTENSIONS?)|HATCH_BUILD_HOOKS_ENABLE");

  /// A dependency of PEP 725, such as `dep:generic/libffi@>=3` or `virtual:compiler/c`.
  private static final Pattern EXTERNAL =
      Pattern.compile(
          "(?:(?:dep|pkg):(?:generic|github/[\\w.-]+)|(?:dep:virtual/|virtual:)(?:compiler|interface))/(\\w[\\w.+-]*)(?:@([^;]*+))?\\s*+(?:;(.*))?");

  private final SourcePackage source;
  private final CacheStore store;
  private final Lazy<NativeDependencyScan> scan;

  public NativeDependencyScanner(SourcePackage source, CacheStore store) {
    this.source = source;
    this.store = store;
    this.scan = new Lazy<>(() -> NativeDependencyScan.of(source, store));
  }

  /// The variables by which its build script is asked for extension modules.
  public List<String> switches() {
    return Stream.concat(
            WORD.matcher(script())
                .results()
                .map(found -> found.group(1))
                .filter(name -> name.matches(PackagePins.SWITCH)),
            Stream.of("HATCH_BUILD_HOOKS_ENABLE")
                .filter(_ -> own("pyproject.toml").contains("hatch-mypyc")))
        .distinct()
        .limit(MOST_SWITCHES)
        .toList();
  }

  /// The lock of the project's own build tools, if the source has one that can be read. A wrong
  /// hermetic lock is refused: without its pins, machine code would pass more easily.
  public Optional<MultiTargetLock> lock() {
    if (file(source.inProject(BuildLockFile.OF_PROJECT))
        .filter(file -> file.size() > LONGEST_SCRIPT)
        .isPresent()) {
      throw AsamanException.badArchive(
          source.sdist().fileName(),
          BuildLockFile.OF_PROJECT,
          "is larger than " + (LONGEST_SCRIPT >> 20) + " MiB");
    }
    String text = own(BuildLockFile.OF_PROJECT);
    try {
      return text.isEmpty() ? Optional.empty() : Optional.of(BuildLockReader.readProject(text));
    } catch (AsamanException e) {
      if (LockHeader.isHermetic(text)) {
        throw e;
      }
      return Optional.empty();
    }
  }

  List<String> speedUps() {
    return switches().stream().filter(PLAIN_SWITCH.asMatchPredicate()).toList();
  }

  boolean hasNativeCode() {
    return hasFortran()
        || scan().nativeCode()
        || requires("cffi")
        || requires("cython")
        || script().contains("mypycify");
  }

  boolean hasFortran() {
    return scan().fortran();
  }

  NativeDependencyScan scan() {
    return scan.get();
  }

  boolean hasRust() {
    return !source.cargo().isEmpty()
        && (requires("maturin") || requires("rust") || script().contains("setuptools_rust"));
  }

  boolean locksCrate(String name) {
    return hasRust()
        && source.cargo().locks().stream()
            .anyMatch(path -> text(path).contains("name = \"" + name + "\""));
  }

  /// Whether `setup.py` names a program that no build requirement brings.
  boolean calls(String program) {
    return script().contains(program) && !requires(program);
  }

  /// The requirements in `[external]` of `pyproject.toml` that apply; empty without that table.
  Optional<List<String>> external(Map<String, String> markers) {
    return pyproject()
        .tableIfAny("external")
        .map(table ->
            Stream.of("build-requires", "host-requires", "build-host-requires")
                .flatMap(key -> table.parsedAll(key, text -> external(text, markers)).stream())
                .flatMap(Optional::stream)
                .toList());
  }

  private static Optional<String> external(String text, Map<String, String> markers) {
    return Optional.of(EXTERNAL.matcher(text.strip()))
        .filter(Matcher::matches)
        .filter(parts ->
            parts.group(3) == null
                || Requirement.parse("any;" + parts.group(3)).appliesTo(markers, Set.of()))
        .map(parts ->
            parts.group(1).toLowerCase(Locale.ROOT) + bounds(Objects.toString(parts.group(2), "")));
  }

  /// A bare version is a prefix. Other text than versions could name an address in conda's syntax.
  private static String bounds(String versions) {
    String text = versions.replaceAll("\\s", "").replaceFirst("^v?(?=\\d)", "=");
    return text.length() <= 100 && (text + ",").matches("(([<>]=?|[=!~]?=)\\d[\\w.*]*+,)+")
        ? " " + text
        : "";
  }

  /// Of a project folder, whose backend has yet to name it.
  Optional<ProjectName> declaredName() {
    return pyproject().tableOrEmpty("project").parsedIfAny("name", ProjectName::of);
  }

  public TomlTableReader pyproject() {
    return TomlTableReader.parse(source.subject() + ": pyproject.toml", own("pyproject.toml"), "");
  }

  private boolean requires(String word) {
    return source.requires().stream()
        .anyMatch(text -> Requirement.parse(text).name().value().contains(word));
  }

  private String script() {
    return own("setup.py");
  }

  private String own(String name) {
    return text(source.inProject(name));
  }

  private Optional<Digest> file(String path) {
    return new MerkleTreeStore(store).file(source.tree(), path);
  }

  private String text(String path) {
    return file(path).filter(file -> file.size() <= LONGEST_SCRIPT).map(store::readText).orElse("");
  }
}
