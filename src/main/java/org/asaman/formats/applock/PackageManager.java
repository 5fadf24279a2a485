package org.asaman.formats.applock;

import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.formats.project.InlineScript;
import org.asaman.formats.project.ProjectFiles;
import org.asaman.formats.requirements.PipedInput;

/// The package managers whose projects asaman reads.
///
/// Each has three adapters: a [FormatAdapter] for its files and commands, a `SettingsAdapter` for
/// its indexes and build settings, and an `EnvironmentAdapter` for its virtual environment.
///
/// If several managers recognize a file or project, the first wins. [#PIP] must stay last, because
/// Poetry's lock also has the `lock-version` key that identifies `pylock.toml`.
public enum PackageManager {
  UV,
  POETRY,
  PDM,
  PIPENV,
  /// pip or `uv pip`. Also covers the tool-neutral formats: requirements files and `pylock.toml`.
  PIP;

  private static final Pattern CREATED_BY_PATTERN =
      Pattern.compile("(?m)^created-by *= *[\"']([\\w-]+)[\"']");

  public FormatAdapter format() {
    return switch (this) {
      case UV -> new UvFormatAdapter();
      case POETRY -> new PoetryFormatAdapter();
      case PDM -> new PdmFormatAdapter();
      case PIPENV -> new PipenvFormatAdapter();
      case PIP -> new PipFormatAdapter();
    };
  }

  public static Stream<FormatAdapter> formats() {
    return Stream.of(values()).map(PackageManager::format);
  }

  /// Returns the manager whose build settings apply to a lock or requirements file.
  public static PackageManager of(Path input) {
    return ofLockName(DependencyFileReader.withStandardLockName(input))
        .orElseGet(() -> InlineScript.readForLock(input).isPresent() ? UV : PIP);
  }

  /// Returns the package manager that manages the virtual environment for this file. Unlike [#of],
  /// this considers which tool wrote a `pylock.toml`.
  public static PackageManager ownerOf(Path input) {
    String header =
        input.toString().endsWith(".toml") ? ProjectFiles.readPrefix(input, 64 << 10) : "";
    return CREATED_BY_PATTERN
        .matcher(header)
        .results()
        .flatMap(match -> ofPylockCreator(match.group(1)).stream())
        .findFirst()
        .orElseGet(() -> of(input));
  }

  /// Returns the package manager for a tool-specific lock name, such as `poetry.lock`. Returns
  /// empty for `pylock.toml`, script locks and requirements files.
  public static Optional<PackageManager> ofLockName(Path file) {
    String name = String.valueOf(file.getFileName());
    return find(manager -> manager != PIP && manager.format().lockName().equals(name));
  }

  /// Returns the package manager that a `created-by` value names, if it uses `pylock.toml` as its
  /// primary lock.
  static Optional<PackageManager> ofPylockCreator(String createdBy) {
    return find(
        manager -> manager.format().ownsPylock() && manager.executableName().equals(createdBy));
  }

  /// Detects a lock's format from its name or, if it is piped, from its content. Returns empty if
  /// the file is not a lock.
  static Optional<FormatAdapter> detectFormat(Path file) {
    return formats()
        .filter(format -> format.recognizesName(file))
        .findFirst()
        .or(() ->
            PipedInput.capturedText(file)
                .flatMap(text ->
                    formats()
                        .filter(format -> format.lockSignature().matcher(text).find())
                        .findFirst()));
  }

  private static Optional<PackageManager> find(Predicate<PackageManager> condition) {
    return Stream.of(values()).filter(condition).findFirst();
  }

  public String executableName() {
    return name().toLowerCase(Locale.ROOT);
  }

  /// Returns the path of the manager's lock in a project folder.
  public Path lockIn(Path project) {
    return project.resolve(format().lockName());
  }

  /// Returns true if the file is this package manager's lock for a project, as opposed to a script.
  public boolean isProjectLock(Path file) {
    return file.endsWith(format().lockName());
  }
}
