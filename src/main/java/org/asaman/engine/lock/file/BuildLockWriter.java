package org.asaman.engine.lock.file;

import java.net.URI;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.toolchain.conda.HermeticBuildRules;
import org.asaman.formats.requirements.PortablePath;
import org.asaman.formats.toml.TomlLiterals;
import org.asaman.formats.wheel.WheelName;

/// Serializes a build lock as TOML. The output is sorted and has one item per line, which keeps
/// diffs small.
///
/// Wheels and sdists are described with the same keys as in `pylock.toml` (PEP 751).
public final class BuildLockWriter {
  static final String SINGLE_TARGET_FORMAT = "1.0";

  /// The lock format with one `[[targets]]` table per Python version and platform, used with
  /// `--hermetic`.
  ///
  /// Each package has its own copy of its build tool entries. This avoids git conflicts when two
  /// branches change different packages.
  static final String MULTI_TARGET_FORMAT = "2.0";

  private static final String HEADER =
      """
      # Every input of the builds of a requirements file: made by asaman lock, used by asaman build.
      # asaman lock --upgrade renews it.
      """;

  private static final String SYNC_HEADER =
      "# Written by asaman sync: every input of the builds. asaman sync --upgrade renews it.\n";

  private static final String PROJECT_HEADER =
      "# The build tools of this project. To renew them, run asaman lock . --upgrade\n";

  private final StringBuilder text = new StringBuilder();
  private final Optional<Path> folder;

  private final BuildLock lock;
  private final boolean hasTargets;

  private BuildLockWriter(BuildLock lock, Optional<Path> folder) {
    this.lock = lock;
    this.folder = folder;
    this.hasTargets = lock.rules().supportsMultiTargetLock();
  }

  /// Returns the lock as TOML.
  ///
  /// @param folder the lock file's folder; local paths are written relative to it
  public static String render(MultiTargetBuildLock lock, PackageSelection selection, Path folder) {
    return render(lock, selection, Optional.of(folder.toAbsolutePath().normalize()));
  }

  /// Returns the lock as TOML that can be moved to another folder or machine. A local path such as
  /// `vendor/a.tar.gz` is written as just `a.tar.gz`.
  public static String renderPortable(BuildLock lock) {
    return render(
        new MultiTargetBuildLock(List.of(lock)), PackageSelection.DEFAULT, Optional.empty());
  }

  private static String render(
      MultiTargetBuildLock lock, PackageSelection selection, Optional<Path> folder) {
    return new BuildLockWriter(lock.first(), folder).renderHeader(selection)
        + lock.locks().stream()
            .map(target -> new BuildLockWriter(target, folder).renderTarget())
            .collect(Collectors.joining());
  }

  private String renderHeader(PackageSelection selection) {
    text.append(
        lock.packages().values().stream().anyMatch(entry -> entry.source().isEmpty())
            ? PROJECT_HEADER
            : selection.isSynced() ? SYNC_HEADER : HEADER);
    writeString("lock-version", hasTargets ? MULTI_TARGET_FORMAT : SINGLE_TARGET_FORMAT);
    writeString("created-by", selection.createdBy());
    writeString("build-deps", lock.fromSource() ? "source" : "binary");
    if (hasTargets) {
      writeValue("build-rules", lock.rules().toString());
    }
    if (!selection.options().isEmpty()) {
      // Format 1.0 stores the options in a comment, because older versions of asaman reject unknown
      // keys.
      writeValue(hasTargets ? "options" : "# options", TomlLiterals.array(selection.options()));
    }
    return text.toString();
  }

  private String renderTarget() {
    if (hasTargets) {
      text.append("\n[[targets]]\n");
    }
    writeMultilineIfAny("only-binary", lock.publishedWheels(), this::formatFile);
    writeTableHeader("[%s]", "interpreter");
    writeString("implementation", lock.interpreter().implementation());
    writeString("version", lock.interpreter().version());
    writeString("platform", lock.interpreter().platform());
    if (lock.interpreter().freeThreaded()) {
      writeValue("free-threaded", "true");
    }
    lock.toolchain()
        .ifPresent(toolchain -> {
          writeTableHeader("[%s]", "toolchain");
          writeString("spec", toolchain.spec().with(HermeticBuildRules.FIRST));
          writeMultiline("packages", toolchain.packages(), TomlLiterals::string);
        });
    lock.packages().values().forEach(this::writePackage);
    if (!hasTargets) {
      lock.requirements().values().forEach(tool -> writeRequirement(tool, ""));
    }
    return text.toString();
  }

  private void writePackage(LockedPackage entry) {
    if (entry.source().isEmpty()) {
      writeTableHeader("[%s]", "project");
    } else {
      writeTableHeader("[[%s]]", "packages");
      writeString("name", entry.release().name());
      writeString("version", entry.release().version());
      writeValue("requested", Boolean.toString(entry.requested()));
      writeValue("sdist", formatFile(entry.sdist()));
    }
    writeString("build-backend", entry.backend());
    writeArrayIfAny("backend-path", entry.backendPath());
    writeValue("requires", TomlLiterals.array(entry.requires()));
    writeValue("dynamic-requires", TomlLiterals.array(entry.dynamicRequires()));
    if (entry.cutoff().isPresent()) {
      writeValue("as-of", entry.cutoff().get().instant().toString());
      writeString("as-of-reason", entry.cutoff().get().reason());
    }
    writeArrayIfAny("undated", entry.undatedTools());
    if (!hasTargets) {
      writeMultiline("build-requirements", entry.buildRequirements(), TomlLiterals::string);
    }
    writeMultilineIfAny("crates", entry.crates().crates(), TomlLiterals::string);
    writeMultilineIfAny(
        "cargo-locks",
        entry.crates().generatedLocks().entrySet(),
        BuildLockWriter::formatCargoLock);
    writeMultilineIfAny("toolchain", entry.pins().packages(), TomlLiterals::string);
    writeArrayIfAny("switches", entry.pins().switches());
    writeMultilineIfAny("wraps", entry.pins().wraps(), TomlLiterals::string);
    if (!entry.settings().isEmpty()) {
      lock.defaults()
          .reasons(entry.release())
          .forEach(reason -> text.append("# With asaman's defaults. " + reason + "\n"));
      writeMultiline("settings", entry.settings(), TomlLiterals::string);
    }
    writeMultilineIfAny("installer-settings", entry.installer().entries(), TomlLiterals::string);
    if (hasTargets) {
      lock.toolPins(entry)
          .forEach(pin ->
              writeRequirement(
                  new LockedBuildRequirement(
                      pin.release(),
                      lock.filesFor(pin).orElseThrow(),
                      lock.requirement(pin.release()).binaryOrigin()),
                  entry.source().isEmpty() ? "project." : "packages."));
    }
  }

  private static String formatCargoLock(Map.Entry<String, String> lock) {
    Map<String, String> fields = new LinkedHashMap<>();
    fields.put("path", TomlLiterals.string(lock.getKey()));
    fields.put("text", TomlLiterals.string(lock.getValue()));
    return TomlLiterals.inlineTable(fields);
  }

  private void writeRequirement(LockedBuildRequirement requirement, String tablePrefix) {
    writeTableHeader("[[%s]]", tablePrefix + "build-requirements");
    writeString("name", requirement.release().name());
    writeString("version", requirement.release().version());
    if (requirement.isFromProject()) {
      writeValue("from-project", "true");
    }
    requirement.binaryOrigin().ifPresent(origin -> writeString("binary", origin));
    requirement.files().stream()
        .filter(file -> !file.isWheel())
        .findFirst()
        .ifPresent(sdist -> writeValue("sdist", formatFile(sdist)));
    writeMultiline(
        "wheels",
        requirement.files().stream()
            .filter(DistributionFile::isWheel)
            .filter(this::shouldList)
            .toList(),
        this::formatFile);
  }

  /// Returns true if the build lock should list this wheel of a build tool. The old lock format
  /// lists every wheel. The multi-target format lists only wheels that match the build's Python
  /// version and platform.
  private boolean shouldList(DistributionFile wheel) {
    return !hasTargets
        || WheelName.tryParse(wheel.filename()).stream()
            .flatMap(name -> name.tags().stream())
            .anyMatch(lock.toolPython()::matchesIgnoringThreading);
  }

  private void writeTableHeader(String brackets, String table) {
    text.append("\n" + brackets.formatted((hasTargets ? "targets." : "") + table) + "\n");
  }

  private String formatFile(DistributionFile file) {
    Map<String, String> fields = new LinkedHashMap<>();
    fields.put("name", TomlLiterals.string(file.filename()));
    file.uploadTime().ifPresent(time -> fields.put("upload-time", time.toString()));
    URI url = file.url();
    if ("file".equalsIgnoreCase(url.getScheme())) {
      String path =
          folder.map(base -> PortablePath.relativize(base, Path.of(url))).orElseGet(file::filename);
      fields.put("path", TomlLiterals.string(path));
    } else {
      fields.put("url", TomlLiterals.string(url));
    }
    file.size().ifPresent(size -> fields.put("size", Long.toString(size)));
    fields.put("hashes", TomlLiterals.hashes(file.hashes()));
    return TomlLiterals.inlineTable(fields);
  }

  private <T> void writeMultiline(String key, Collection<T> values, Function<T, String> formatter) {
    writeValue(key, TomlLiterals.multilineArray(values.stream().map(formatter).toList()));
  }

  private <T> void writeMultilineIfAny(
      String key, Collection<T> values, Function<T, String> formatter) {
    if (!values.isEmpty()) {
      writeMultiline(key, values, formatter);
    }
  }

  private void writeArrayIfAny(String key, Collection<?> values) {
    if (!values.isEmpty()) {
      writeValue(key, TomlLiterals.array(values));
    }
  }

  private void writeString(String key, Object value) {
    writeValue(key, TomlLiterals.string(value));
  }

  private void writeValue(String key, String value) {
    text.append(key).append(" = ").append(value).append('\n');
  }
}
