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
  /// pip or `uv pip`. It stands for the formats that any tool may write: requirements files and
  /// `pylock.toml`.
  PIP;

  private static final Pattern CREATED_BY =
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
    return ofLockName(DependencyFileReader.withUsualName(input))
        .orElseGet(() -> InlineScript.ofLock(input).isPresent() ? UV : PIP);
  }

  /// Returns the manager that owns the file's environment. Unlike [#of], this considers which tool
  /// wrote a `pylock.toml`.
  public static PackageManager ownerOf(Path input) {
    String header = input.toString().endsWith(".toml") ? ProjectFiles.start(input, 64 << 10) : "";
    return CREATED_BY
        .matcher(header)
        .results()
        .flatMap(match -> ofPylockAuthor(match.group(1)).stream())
        .findFirst()
        .orElseGet(() -> of(input));
  }

  /// Returns the manager whose own project lock has this file name. Empty for `pylock.toml`, script
  /// locks and requirements files.
  public static Optional<PackageManager> ofLockName(Path file) {
    String name = String.valueOf(file.getFileName());
    return find(manager -> manager != PIP && manager.format().lockName().equals(name));
  }

  /// Returns the manager that owns a `pylock.toml` with this `created-by` value.
  static Optional<PackageManager> ofPylockAuthor(String author) {
    return find(manager -> manager.format().ownsPylock() && manager.program().equals(author));
  }

  /// Recognizes a lock by its name or, if it is piped, by its content. Empty for any other file.
  static Optional<FormatAdapter> detectFormat(Path file) {
    return formats()
        .filter(format -> format.recognizesName(file))
        .findFirst()
        .or(() ->
            PipedInput.text(file)
                .flatMap(text ->
                    formats()
                        .filter(format -> format.lockSignature().matcher(text).find())
                        .findFirst()));
  }

  private static Optional<PackageManager> find(Predicate<PackageManager> condition) {
    return Stream.of(values()).filter(condition).findFirst();
  }

  /// Returns the name of the manager's executable.
  public String program() {
    return name().toLowerCase(Locale.ROOT);
  }

  /// Returns the path of the manager's lock in a project folder.
  public Path lockIn(Path project) {
    return project.resolve(format().lockName());
  }

  /// Whether the file is this manager's lock of a project, as opposed to a script.
  public boolean isProjectLock(Path file) {
    return file.endsWith(format().lockName());
  }
}
