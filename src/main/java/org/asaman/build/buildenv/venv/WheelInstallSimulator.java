package org.asaman.build.buildenv.venv;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.PackageMetadataHeaders;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.wheel.ValidatedWheel;
import org.asaman.formats.wheel.WheelMember;
import org.asaman.formats.wheel.WheelName;
import org.asaman.formats.wheel.WheelPath;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.index.SdistFinder;
import org.asaman.host.pins.BuildToolWheel;
import org.asaman.host.process.OperatingSystem;
import org.asaman.host.python.PythonInterpreter;

/// Predicts which files uv would install from a wheel, without extracting the wheel. Generated
/// files (console scripts and `RECORD`) are written to the cache.
///
/// Only simple wheels are supported. For any other wheel, the caller must run uv.
record WheelInstallSimulator(DiskCacheStore store, PythonInterpreter interpreter) {
  /// Matches an entry point of the form `name = module:function`. Names such as `pip3` or `python`
  /// do not match, because uv has special rules for them.
  private static final Pattern ENTRY_POINT_PATTERN =
      Pattern.compile("(?!pip|python|pypy|graalpy)(\\w[\\w-]*) *= *([\\w.]+):((\\w+)[\\w.]*)");

  /// Returns the script that uv would generate for a console entry point. It must match byte for
  /// byte, because the installed files are part of a build's cache key.
  private static byte[] renderScript(Matcher entryPoint) {
    return """
    #!/bin/sh
    '''exec' "$(dirname -- "$(realpath -- "$0")")"/'python' "$0" "$@"
    ' '''
    # -*- coding: utf-8 -*-
    import sys
    from %s import %s
    if __name__ == "__main__":
        if sys.argv[0].endswith("-script.pyw"):
            sys.argv[0] = sys.argv[0][:-11]
        elif sys.argv[0].endswith(".exe"):
            sys.argv[0] = sys.argv[0][:-4]
        sys.exit(%s())
    """
        .formatted(entryPoint.group(2), entryPoint.group(4), entryPoint.group(3))
        .getBytes(UTF_8);
  }

  /// Returns the files that installing the wheel would create. Returns empty if the wheel is
  /// invalid or uses an unsupported feature, such as symlinks. The caller must then install it with
  /// uv.
  Optional<List<BuildEnvironment.Entry>> listEntries(BuildToolWheel tool) {
    Path file = store.verifiedPath(tool.digest());
    try (ValidatedWheel wheel =
        ValidatedWheel.open(
            file, WheelName.parse(tool.fileName()), BuildToolInstaller.WHEEL_LIMITS)) {
      return isSupported(wheel)
          ? generateScripts(wheel).map(scripts -> listEntries(wheel, scripts))
          : Optional.empty();
    } catch (AsamanException | IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  private boolean isSupported(ValidatedWheel wheel) {
    Version pythonVersion = Version.parse(interpreter.version());
    return wheel.members().stream()
            .noneMatch(member ->
                member.isSymlink()
                    || WheelPath.mayBeInDataDirectory(member.name())
                    || member.name().contains("/RECORD."))
        && PackageMetadataHeaders.parse(wheel.readDistInfoFile("METADATA"))
            .values("Requires-Python")
            .stream()
            .allMatch(range -> SdistFinder.allowsPython(range, pythonVersion));
  }

  private Optional<Map<String, Digest>> generateScripts(ValidatedWheel wheel) {
    Map<String, Digest> scripts = new TreeMap<>();
    boolean inScriptsSection = false;
    for (String line :
        new String(wheel.readDistInfoFile("entry_points.txt"), UTF_8)
            .lines()
            .map(String::strip)
            .toList()) {
      if (line.startsWith("[")) {
        inScriptsSection = line.matches("\\[\\s*(console|gui)_scripts\\s*].*");
      } else if (inScriptsSection && !line.isEmpty()) {
        Matcher entryPoint = ENTRY_POINT_PATTERN.matcher(line);
        // On Windows, console scripts are `.exe` files, which this class cannot generate.
        if (OperatingSystem.isWindows()
            || !entryPoint.matches()
            || scripts.containsKey("bin/" + entryPoint.group(1))) {
          return Optional.empty();
        }
        scripts.put("bin/" + entryPoint.group(1), store.put(renderScript(entryPoint)));
      }
    }
    return Optional.of(scripts);
  }

  private List<BuildEnvironment.Entry> listEntries(
      ValidatedWheel wheel, Map<String, Digest> scripts) {
    String sitePackages = interpreter.sitePackages();
    List<BuildEnvironment.Entry> entries = new ArrayList<>();
    Map<String, Digest> extraRecordEntries = new HashMap<>();
    scripts.forEach((path, script) -> {
      entries.add(new BuildEnvironment.Entry.File(path, /* executable= */ true, script));
      extraRecordEntries.put("../".repeat(sitePackages.split("/").length) + path, script);
    });
    String recordPath = wheel.distInfo() + "/RECORD";
    for (WheelMember member : wheel.regularFiles()) {
      String path = sitePackages + "/" + member.path();
      if (!(path + "/").contains("/__pycache__/")) {
        Digest content =
            member.path().equals(recordPath)
                ? store.put(wheel.installedRecord(extraRecordEntries))
                : member.digest();
        entries.add(new BuildEnvironment.Entry.File(path, member.entry().isExecutable(), content));
      }
    }
    return entries;
  }
}
