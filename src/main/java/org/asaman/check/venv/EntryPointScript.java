package org.asaman.check.venv;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.check.compare.filetree.FileTree;
import org.asaman.check.input.venv.VirtualEnvironment;
import org.asaman.check.rules.FindingCollector;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.host.process.OperatingSystem;

/// The script that an installer writes for an entry point.
record EntryPointScript(String name, String module, String function) {
  private static final Pattern ENTRY_POINT_PATTERN =
      Pattern.compile("(?U)\\[(?:console|gui)_scripts] (.+?) = ([\\w.-]+):([\\w.]+)(?:\\[.*])?");

  /// Returns the scripts that an installer may write for the given entry points.
  ///
  /// @param entryPoints lines such as `[console_scripts] tool = pkg.cli:main`
  /// @param pythonVersion a version such as `3.12`, for aliases such as `pip3.12`
  static List<EntryPointScript> fromEntryPoints(Stream<String> entryPoints, String pythonVersion) {
    return entryPoints
        .map(ENTRY_POINT_PATTERN::matcher)
        .filter(Matcher::matches)
        .flatMap(entry -> {
          String name = entry.group(1);
          boolean hasVersionedAliases = name.matches("(pip|easy_install|wheel)[-0-9.]*");
          return (hasVersionedAliases
                  ? Stream.of("", "3", pythonVersion, "-" + pythonVersion)
                  : Stream.of(""))
              .map(suffix -> new EntryPointScript(name + suffix, entry.group(2), entry.group(3)));
        })
        .toList();
  }

  String path() {
    return VirtualEnvironment.scriptsDirectory() + name;
  }

  /// Returns the possible paths of this script's `.exe` and `.cmd` launchers on Windows, and
  /// nothing on other systems.
  Stream<String> listWindowsLauncherPaths() {
    // asaman does not check the content of these launchers, and reports them as unchecked.
    return Stream.of(
            path() + ".exe", path() + ".cmd", path().replaceFirst("\\.py\\w?$", "") + ".exe")
        .filter(_ -> OperatingSystem.isWindows());
  }

  /// Returns a finding unless the installed script only runs the entry point, with this
  /// environment's Python. A missing script passes, because it cannot run any code.
  Optional<VerificationFinding> check(VirtualEnvironment environment) {
    if (!environment.files().hasFile(path())) {
      return Optional.empty();
    }
    byte[] script = environment.files().readFirstBytes(path(), FileTree.MAX_CONTENT_BYTES);
    LauncherSyntaxCheck syntax = new LauncherSyntaxCheck(module, function);
    boolean usesOwnPython =
        new InstalledScriptShebangParser(environment).readBody(path()).isPresent();
    if (usesOwnPython && syntax.accepts(script)) {
      return InstalledWheelComparer.checkExecutable(environment, path());
    }
    Optional<String> line =
        usesOwnPython
            ? syntax.findRejectedLine(script)
            : FindingCollector.findFirstAddedLine(script, "#!/bin/sh".getBytes(UTF_8));
    return Optional.of(environment.createFinding(FindingType.INSTALLED_LAUNCHER, path(), line));
  }
}
