package org.asaman.engine.buildenv.venv;

import org.asaman.engine.buildenv.resolver.BuildToolWheel;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.engine.index.SdistFinder;
import org.asaman.engine.host.process.OperatingSystem;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.archive.ZipMember;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.MetadataHeaders;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.wheel.ValidatedWheel;
import org.asaman.formats.wheel.WheelName;

/// Lists the files that uv would install of an ordinary wheel, without unpacking it. Only RECORD
/// and the commands are stored.
record WheelInstallListing(CacheStore store, Interpreter interpreter) {
  /// uv has its own rules for commands that are named like pip or an interpreter.
  private static final Pattern COMMAND =
      Pattern.compile("(?!pip|python|pypy|graalpy)(\\w[\\w-]*) *= *([\\w.]+):((\\w+)[\\w.]*)");

  /// These must be uv's very bytes: they are part of the digest of every cached build.
  private static byte[] script(Matcher command) {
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
        .formatted(command.group(2), command.group(4), command.group(3))
        .getBytes(UTF_8);
  }

  /// Empty if the wheel is faulty or unusual, so that uv must decide.
  Optional<List<BuildEnvironment.Entry>> entries(BuildToolWheel tool) {
    Path file = store.path(tool.digest());
    try (ValidatedWheel wheel = ValidatedWheel.open(file, WheelName.parse(tool.fileName()), BuildToolInstaller.LIMITS)) {
      return isOrdinary(wheel)
          ? commands(wheel).map(commands -> entries(wheel, commands))
          : Optional.empty();
    } catch (AsamanException | IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  private boolean isOrdinary(ValidatedWheel wheel) {
    Version python = Version.parse(interpreter.version());
    return wheel.members().stream()
            .noneMatch(member ->
                member.isSymlink()
                    || member.name().contains(".data/")
                    || member.name().contains("/RECORD."))
        && MetadataHeaders.parse(wheel.info("METADATA")).all("Requires-Python").stream()
            .allMatch(range -> SdistFinder.allows(range, python));
  }

  private Optional<Map<String, Digest>> commands(ValidatedWheel wheel) {
    Map<String, Digest> commands = new TreeMap<>();
    boolean inScripts = false;
    for (String line :
        new String(wheel.info("entry_points.txt"), UTF_8).lines().map(String::strip).toList()) {
      if (line.startsWith("[")) {
        inScripts = line.matches("\\[\\s*(console|gui)_scripts\\s*].*");
      } else if (inScripts && !line.isEmpty()) {
        Matcher command = COMMAND.matcher(line);
        // On Windows a command is a program that only uv can make.
        if (OperatingSystem.isWindows()
            || !command.matches()
            || commands.containsKey("bin/" + command.group(1))) {
          return Optional.empty();
        }
        commands.put("bin/" + command.group(1), store.put(script(command)));
      }
    }
    return Optional.of(commands);
  }

  private List<BuildEnvironment.Entry> entries(ValidatedWheel wheel, Map<String, Digest> commands) {
    String packages = interpreter.sitePackages();
    List<BuildEnvironment.Entry> entries = new ArrayList<>();
    Map<String, Digest> recorded = new HashMap<>();
    commands.forEach((path, script) -> {
      entries.add(new BuildEnvironment.Entry.File(path, /* executable= */ true, script));
      recorded.put("../".repeat(packages.split("/").length) + path, script);
    });
    String record = wheel.distInfo() + "/RECORD";
    for (ZipMember member : wheel.members()) {
      String path = packages + "/" + member.name();
      if (member.isRegularFile() && !(path + "/").contains("/__pycache__/")) {
        entries.add(
            new BuildEnvironment.Entry.File(
                path,
                member.isExecutable(),
                member.name().equals(record)
                    ? store.put(wheel.installedRecord(recorded))
                    : Objects.requireNonNull(wheel.files().get(member.name()))));
      }
    }
    return entries;
  }
}
