package org.asaman.build.lock.file;

import java.net.URI;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import org.asaman.formats.problem.UrlVariables;
import org.asaman.formats.requirements.PortablePath;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.toml.TomlValueFormatter;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.pins.HermeticBuildRules;

/// Serializes a build lock as TOML. The output is sorted and has one item per line, which keeps
/// diffs small.
///
/// Wheels and sdists are described with the same keys as in `pylock.toml` (PEP 751).
public final class BuildLockWriter {
  /// Format 2.0 has one `[[targets]]` table per Python version and platform. It lists the build
  /// tools separately under each package, even if packages share a tool. This avoids git conflicts
  /// when two branches change different packages.
  static final String FORMAT = "2.0";

  static final String HEADER =
      """
      # Every input of the builds of a requirements file: made by asaman lock, used by asaman build.
      # asaman lock --upgrade renews it.
      """;

  static final String SYNC_HEADER =
      "# Written by asaman sync: every input of the builds. asaman sync --upgrade renews it.\n";

  private static final String PROJECT_HEADER =
      "# The build tools of this project. To renew them, run asaman lock . --upgrade\n";

  private final StringBuilder text = new StringBuilder();
  private final Optional<Path> folder;

  private final BuildLock lock;

  /// The array of tables that this lock goes into: `targets` or `build-pythons`.
  private final String section;

  private BuildLockWriter(BuildLock lock, Optional<Path> folder, String section) {
    this.section = section;
    this.lock = lock;
    this.folder = folder;
  }

  /// Returns the TOML text of a build lock file.
  ///
  /// @param folder the folder that will hold the file. Local paths are written relative to this
  ///   folder
  public static String render(
      MultiTargetBuildLock lock, DependencySelectionOptions selection, Path folder) {
    return render(lock, selection, Optional.of(folder.toAbsolutePath().normalize()));
  }

  /// Returns the TOML text of a build lock file that can be moved to another folder or machine. A
  /// local path such as `vendor/a.tar.gz` is written as just `a.tar.gz`.
  public static String renderPortable(BuildLock lock) {
    return renderPortable(new MultiTargetBuildLock(List.of(lock)));
  }

  public static String renderPortable(MultiTargetBuildLock lock) {
    return render(lock, DependencySelectionOptions.DEFAULT, Optional.empty());
  }

  private static String render(
      MultiTargetBuildLock lock, DependencySelectionOptions selection, Optional<Path> folder) {
    StringBuilder text =
        new StringBuilder(new BuildLockWriter(lock.first(), folder, "").renderHeader(selection));
    for (BuildLock target : lock.locks()) {
      text.append(new BuildLockWriter(target, folder, "targets").renderTarget());
      for (OwnProjectPins pins : lock.projects()) {
        if (pins.lock().target().equals(target.target())) {
          text.append(new BuildLockWriter(pins.lock(), folder, "targets").renderOwnProject(pins));
        }
      }
    }
    for (BuildLock builder : lock.buildPythons()) {
      text.append(new BuildLockWriter(builder, folder, "build-pythons").renderTarget());
    }
    return text.toString();
  }

  private String renderHeader(DependencySelectionOptions selection) {
    text.append(
        lock.packages().values().stream().anyMatch(entry -> entry.source().isEmpty())
            ? PROJECT_HEADER
            : selection.isSynced() ? SYNC_HEADER : HEADER);
    writeString("lock-version", FORMAT);
    writeString("created-by", selection.createdBy());
    writeString("build-deps", lock.fromSource() ? "source" : "binary");
    writeValue("build-rules", lock.rules().toString());
    if (!selection.options().isEmpty()) {
      writeValue("options", TomlValueFormatter.array(selection.options()));
    }
    return text.toString();
  }

  private String renderTarget() {
    text.append("\n[[" + section + "]]\n");
    lock.publishedPlatform().ifPresent(platform -> writeString("plat", platform));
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
          writeMultiline("packages", toolchain.packages(), TomlValueFormatter::string);
        });
    SortedSet<Release> releases = new TreeSet<>(lock.packages().keySet());
    releases.addAll(lock.builders().keySet());
    for (Release release : releases) {
      Optional.ofNullable(lock.packages().get(release))
          .ifPresentOrElse(this::writePackage, () -> writeSharedPackage(release));
    }
    return text.toString();
  }

  private String renderOwnProject(OwnProjectPins pins) {
    writeTableHeader("[[%s]]", "projects");
    writeString("path", pins.path());
    writeInputs(pins.entry(), "projects.");
    return text.toString();
  }

  /// Writes a reference to the entry of the Python that builds this package.
  private void writeSharedPackage(Release release) {
    writeTableHeader("[[%s]]", "packages");
    writeString("name", release.name());
    writeString("version", release.version());
    writeString("built-with", lock.builderOf(release).python());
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
    writeInputs(entry, entry.source().isEmpty() ? "project." : "packages.");
  }

  private void writeInputs(LockedPackage entry, String tablePrefix) {
    writeString("build-backend", entry.backend());
    writeArrayIfAny("backend-path", entry.backendPath());
    writeValue("requires", TomlValueFormatter.array(entry.requires()));
    writeValue("dynamic-requires", TomlValueFormatter.array(entry.dynamicRequires()));
    if (entry.cutoff().isPresent()) {
      writeValue("as-of", entry.cutoff().get().instant().toString());
      writeString("as-of-reason", entry.cutoff().get().reason());
    }
    writeArrayIfAny("undated", entry.undatedTools());
    writeMultilineIfAny("crates", entry.crates().crates(), TomlValueFormatter::string);
    writeMultilineIfAny("other-crates", entry.crates().otherCrates(), TomlValueFormatter::string);
    writeMultilineIfAny(
        "cargo-locks",
        entry.crates().generatedLocks().entrySet(),
        BuildLockWriter::formatCargoLock);
    writeMultilineIfAny("toolchain", entry.pins().packages(), TomlValueFormatter::string);
    writeArrayIfAny("switches", entry.pins().switches());
    writeMultilineIfAny("wraps", entry.pins().wraps(), TomlValueFormatter::string);
    if (!entry.settings().isEmpty()) {
      lock.defaults()
          .reasons(entry.release())
          .forEach(reason -> text.append("# With asaman's defaults. " + reason + "\n"));
      writeMultiline("settings", entry.settings(), TomlValueFormatter::string);
    }
    writeMultilineIfAny(
        "installer-settings", entry.installer().entries(), TomlValueFormatter::string);
    lock.listedToolPins(entry)
        .forEach(pin ->
            writeRequirement(
                new LockedBuildRequirement(
                    pin.release(),
                    lock.filesFor(pin).orElseThrow(),
                    lock.requirement(pin.release()).prebuiltWheelReason()),
                tablePrefix));
  }

  private static String formatCargoLock(Map.Entry<String, String> lock) {
    Map<String, String> fields = new LinkedHashMap<>();
    fields.put("path", TomlValueFormatter.string(lock.getKey()));
    fields.put("text", TomlValueFormatter.string(lock.getValue()));
    return TomlValueFormatter.inlineTable(fields);
  }

  private void writeRequirement(LockedBuildRequirement requirement, String tablePrefix) {
    writeTableHeader("[[%s]]", tablePrefix + "build-requirements");
    writeString("name", requirement.release().name());
    writeString("version", requirement.release().version());
    if (requirement.isFromProject()) {
      writeValue("from-project", "true");
    }
    requirement.prebuiltWheelReason().ifPresent(origin -> writeString("binary", origin));
    requirement.files().stream()
        .filter(file -> !file.isWheel())
        .findFirst()
        .ifPresent(sdist -> writeValue("sdist", formatFile(sdist)));
    // List only the wheels for the locked Python on the build machine, even when cross-compiling.
    writeMultiline(
        "wheels",
        requirement.files().stream().filter(lock::fitsToolPython).toList(),
        this::formatFile);
  }

  private void writeTableHeader(String brackets, String table) {
    text.append("\n" + brackets.formatted(section + "." + table) + "\n");
  }

  private String formatFile(DistributionFile file) {
    Map<String, String> fields = new LinkedHashMap<>();
    fields.put("name", TomlValueFormatter.string(file.filename()));
    file.uploadTime().ifPresent(time -> fields.put("upload-time", time.toString()));
    URI url = file.url();
    if ("file".equalsIgnoreCase(url.getScheme())) {
      String path =
          folder.map(base -> PortablePath.relativize(base, Path.of(url))).orElseGet(file::filename);
      fields.put("path", TomlValueFormatter.string(path));
    } else {
      fields.put("url", TomlValueFormatter.string(UrlVariables.format(url)));
    }
    file.size().ifPresent(size -> fields.put("size", Long.toString(size)));
    fields.put("hashes", TomlValueFormatter.hashes(file.hashes()));
    return TomlValueFormatter.inlineTable(fields);
  }

  private <T> void writeMultiline(String key, Collection<T> values, Function<T, String> formatter) {
    writeValue(key, TomlValueFormatter.multilineArray(values.stream().map(formatter).toList()));
  }

  private <T> void writeMultilineIfAny(
      String key, Collection<T> values, Function<T, String> formatter) {
    if (!values.isEmpty()) {
      writeMultiline(key, values, formatter);
    }
  }

  private void writeArrayIfAny(String key, Collection<?> values) {
    if (!values.isEmpty()) {
      writeValue(key, TomlValueFormatter.array(values));
    }
  }

  private void writeString(String key, Object value) {
    writeValue(key, TomlValueFormatter.string(value));
  }

  private void writeValue(String key, String value) {
    text.append(key).append(" = ").append(value).append('\n');
  }
}
