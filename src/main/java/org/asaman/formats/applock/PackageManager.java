package org.asaman.formats.applock;

import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.formats.project.InlineScriptMetadata;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.requirements.PipedInputBuffer;
import org.asaman.formats.toml.TomlTableReader;

/// The package managers whose projects asaman reads.
///
/// To support a new one, extend [LockFileAdapter], and implement `PackageManagerSettingsAdapter`
/// and `EnvironmentAdapter`.
///
/// Lock file formats are tried in the order of these constants. Keep [#PIP] last, or `poetry.lock`
/// would be mistaken for `pylock.toml`: both have a `lock-version` key.
public enum PackageManager {
  UV,
  POETRY,
  PDM,
  PIPENV,
  /// pip or `uv pip`. Also covers the tool-neutral formats: requirements files and `pylock.toml`.
  PIP;

  private static final Pattern CREATED_BY_PATTERN =
      Pattern.compile("(?m)^created-by *= *[\"']([\\w-]+)[\"']");

  public LockFileAdapter lockAdapter() {
    return switch (this) {
      case UV -> new UvLockFileAdapter();
      case POETRY -> new PoetryLockFileAdapter();
      case PDM -> new PdmLockFileAdapter();
      case PIPENV -> new PipenvLockFileAdapter();
      case PIP -> new PipLockFileAdapter();
    };
  }

  public static Stream<LockFileAdapter> lockAdapters() {
    return Stream.of(values()).map(PackageManager::lockAdapter);
  }

  /// Returns the package manager for a dependency file, such as [#UV] for `uv.lock`. Returns [#PIP]
  /// for requirements files and `pylock.toml`.
  public static PackageManager of(Path input) {
    return ofLockName(DependencyFileReader.withStandardLockName(input))
        .orElseGet(() -> InlineScriptMetadata.readForLock(input).isPresent() ? UV : PIP);
  }

  /// Returns the package manager that maintains a lock or requirements file. Several tools write
  /// `pylock.toml`, so that file's `created-by` key is checked first.
  public static PackageManager ownerOf(Path input) {
    String header =
        input.toString().endsWith(".toml")
            ? ProjectDependencyFiles.readPrefix(input, 64 << 10)
            : "";
    return CREATED_BY_PATTERN
        .matcher(header)
        .results()
        .flatMap(match -> ofPylockCreator(match.group(1)).stream())
        .findFirst()
        .orElseGet(() -> of(input));
  }

  /// Returns the package manager whose standard lock file has this name, such as Poetry for
  /// `poetry.lock`. Returns empty for other names, including `pylock.toml` and `script.py.lock`.
  public static Optional<PackageManager> ofLockName(Path file) {
    String name = String.valueOf(file.getFileName());
    return find(manager -> manager != PIP && manager.lockAdapter().lockName().equals(name));
  }

  /// Returns the package manager named by `created-by` in a `pylock.toml`, if it can use that file
  /// as its main lock file. For example, returns empty for uv, whose main lock file is always
  /// `uv.lock`.
  static Optional<PackageManager> ofPylockCreator(String createdBy) {
    return ofExecutableName(createdBy)
        .filter(manager -> manager.lockAdapter().canUsePylockAsMainLock());
  }

  static Optional<PackageManager> ofExecutableName(String name) {
    return find(manager -> manager.executableName().equals(name));
  }

  /// Detects the format of an application's lock file by its name, such as `uv.lock`. Piped input
  /// is detected by its content. Returns empty for any other kind of file.
  static Optional<LockFileAdapter> detectFormat(Path file) {
    return lockAdapters()
        .filter(adapter -> adapter.recognizesName(file))
        .findFirst()
        .or(() ->
            PipedInputBuffer.capturedText(file)
                .flatMap(text ->
                    lockAdapters().filter(adapter -> adapter.recognizesContent(text)).findFirst()));
  }

  private static Optional<PackageManager> find(Predicate<PackageManager> condition) {
    return Stream.of(values()).filter(condition).findFirst();
  }

  public String executableName() {
    return name().toLowerCase(Locale.ROOT);
  }

  /// Returns whether the project is built as a package, if `table` says so.
  ///
  /// @param table this tool's table of `pyproject.toml`, such as `[tool.uv]`
  public Optional<Boolean> readPackageMode(TomlTableReader table) {
    // Old versions of PDM have `package-type` instead.
    return lockAdapter()
        .packageModeKey()
        .filter(table::has)
        .map(table::isTrue)
        .or(() -> table.optionalString("package-type").map(type -> !type.equals("application")));
  }

  public Path lockIn(Path project) {
    return project.resolve(lockAdapter().lockName());
  }

  /// Returns true for this package manager's project lock, such as `uv.lock`. Returns false for a
  /// script's lock, such as `tool.py.lock`.
  public boolean isProjectLock(Path file) {
    return file.endsWith(lockAdapter().lockName());
  }
}
