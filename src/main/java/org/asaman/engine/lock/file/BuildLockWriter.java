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

/// A build lock as text: sorted, one fact a line, so that what changes is what a diff shows.
///
/// Files are described in the words of PEP 751.
public final class BuildLockWriter {
  static final String FORMAT = "1.0";

  /// The format of hermetic locks. Each Python on each platform is a target, and each package lists
  /// the files of its own tools. So changes to two packages share no line.
  static final String WITH_TARGETS = "2.0";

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
    this.hasTargets = lock.rules().hasLockTargets();
  }

  /// The text of a lock.
  ///
  /// @param folder where it will lie: files of this machine are named relative to it
  public static String text(MultiTargetLock lock, PackageSelection choice, Path folder) {
    return text(lock, choice, Optional.of(folder.toAbsolutePath().normalize()));
  }

  /// The text of a lock that may lie anywhere: files of this machine are named without a folder.
  public static String portable(BuildLock lock) {
    return text(new MultiTargetLock(List.of(lock)), PackageSelection.DEFAULT, Optional.empty());
  }

  private static String text(MultiTargetLock lock, PackageSelection choice, Optional<Path> folder) {
    return new BuildLockWriter(lock.first(), folder).start(choice)
        + lock.all().stream()
            .map(one -> new BuildLockWriter(one, folder).target())
            .collect(Collectors.joining());
  }

  private String start(PackageSelection choice) {
    text.append(
        lock.packages().values().stream().anyMatch(one -> one.source().isEmpty())
            ? PROJECT_HEADER
            : choice.synced() ? SYNC_HEADER : HEADER);
    string("lock-version", hasTargets ? WITH_TARGETS : FORMAT);
    string("created-by", choice.author());
    string("build-deps", lock.fromSource() ? "source" : "binary");
    if (hasTargets) {
      line("build-rules", lock.rules().toString());
    }
    if (!choice.options().isEmpty()) {
      // Earlier versions of asaman read the first format, and refuse a key that they do not know.
      line(hasTargets ? "options" : "# options", TomlLiterals.array(choice.options()));
    }
    return text.toString();
  }

  private String target() {
    if (hasTargets) {
      text.append("\n[[targets]]\n");
    }
    linesIfAny("only-binary", lock.published(), this::file);
    header("[%s]", "interpreter");
    string("implementation", lock.interpreter().implementation());
    string("version", lock.interpreter().version());
    string("platform", lock.interpreter().platform());
    if (lock.interpreter().freeThreaded()) {
      line("free-threaded", "true");
    }
    lock.toolchain()
        .ifPresent(toolchain -> {
          header("[%s]", "toolchain");
          string("spec", toolchain.spec().with(HermeticBuildRules.FIRST));
          lines("packages", toolchain.packages(), TomlLiterals::string);
        });
    lock.packages().values().forEach(this::write);
    if (!hasTargets) {
      lock.requirements().values().forEach(tool -> write(tool, ""));
    }
    return text.toString();
  }

  private void write(LockedPackage locked) {
    if (locked.source().isEmpty()) {
      header("[%s]", "project");
    } else {
      header("[[%s]]", "packages");
      string("name", locked.release().name());
      string("version", locked.release().version());
      line("requested", Boolean.toString(locked.requested()));
      line("sdist", file(locked.sdist()));
    }
    string("build-backend", locked.backend());
    arrayIfAny("backend-path", locked.backendPath());
    line("requires", TomlLiterals.array(locked.requires()));
    line("dynamic-requires", TomlLiterals.array(locked.dynamicRequires()));
    if (locked.asOf().isPresent()) {
      line("as-of", locked.asOf().get().instant().toString());
      string("as-of-reason", locked.asOf().get().reason());
    }
    arrayIfAny("undated", locked.undated());
    if (!hasTargets) {
      lines("build-requirements", locked.buildRequirements(), TomlLiterals::string);
    }
    linesIfAny("crates", locked.crates().crates(), TomlLiterals::string);
    linesIfAny("cargo-locks", locked.crates().madeLocks().entrySet(), BuildLockWriter::cargoLock);
    linesIfAny("toolchain", locked.pins().packages(), TomlLiterals::string);
    arrayIfAny("switches", locked.pins().switches());
    linesIfAny("wraps", locked.pins().wraps(), TomlLiterals::string);
    if (!locked.settings().isEmpty()) {
      lock.defaults()
          .reasons(locked.release())
          .forEach(reason -> text.append("# With asaman's defaults. " + reason + "\n"));
      lines("settings", locked.settings(), TomlLiterals::string);
    }
    linesIfAny("installer-settings", locked.installer().entries(), TomlLiterals::string);
    if (hasTargets) {
      lock.pins(locked)
          .forEach(pin ->
              write(
                  new LockedRequirement(
                      pin.release(),
                      lock.files(pin).orElseThrow(),
                      lock.requirement(pin.release()).binary()),
                  locked.source().isEmpty() ? "project." : "packages."));
    }
  }

  private static String cargoLock(Map.Entry<String, String> lock) {
    Map<String, String> fields = new LinkedHashMap<>();
    fields.put("path", TomlLiterals.string(lock.getKey()));
    fields.put("text", TomlLiterals.string(lock.getValue()));
    return TomlLiterals.inline(fields);
  }

  private void write(LockedRequirement requirement, String parent) {
    header("[[%s]]", parent + "build-requirements");
    string("name", requirement.release().name());
    string("version", requirement.release().version());
    if (requirement.isFromProject()) {
      line("from-project", "true");
    }
    requirement.binary().ifPresent(why -> string("binary", why));
    requirement.files().stream()
        .filter(file -> !file.isWheel())
        .findFirst()
        .ifPresent(sdist -> line("sdist", file(sdist)));
    lines(
        "wheels",
        requirement.files().stream()
            .filter(DistributionFile::isWheel)
            .filter(this::isListed)
            .toList(),
        this::file);
  }

  /// A target lists only the wheels for its builder's processor and version of Python.
  private boolean isListed(DistributionFile wheel) {
    return !hasTargets
        || WheelName.tryParse(wheel.filename()).stream()
            .flatMap(name -> name.tags().stream())
            .anyMatch(lock.toolPython()::hasVersionOf);
  }

  private void header(String brackets, String table) {
    text.append("\n" + brackets.formatted((hasTargets ? "targets." : "") + table) + "\n");
  }

  private String file(DistributionFile file) {
    Map<String, String> fields = new LinkedHashMap<>();
    fields.put("name", TomlLiterals.string(file.filename()));
    file.uploadTime().ifPresent(time -> fields.put("upload-time", time.toString()));
    URI url = file.url();
    if ("file".equalsIgnoreCase(url.getScheme())) {
      String path =
          folder.map(f -> PortablePath.between(f, Path.of(url))).orElseGet(file::filename);
      fields.put("path", TomlLiterals.string(path));
    } else {
      fields.put("url", TomlLiterals.string(url));
    }
    file.size().ifPresent(size -> fields.put("size", Long.toString(size)));
    fields.put("hashes", TomlLiterals.hashes(file.hashes()));
    return TomlLiterals.inline(fields);
  }

  private <T> void lines(String key, Collection<T> values, Function<T, String> toml) {
    line(key, TomlLiterals.lines(values.stream().map(toml).toList()));
  }

  private <T> void linesIfAny(String key, Collection<T> values, Function<T, String> toml) {
    if (!values.isEmpty()) {
      lines(key, values, toml);
    }
  }

  private void arrayIfAny(String key, Collection<?> values) {
    if (!values.isEmpty()) {
      line(key, TomlLiterals.array(values));
    }
  }

  private void string(String key, Object value) {
    line(key, TomlLiterals.string(value));
  }

  private void line(String key, String value) {
    text.append(key).append(" = ").append(value).append('\n');
  }
}
