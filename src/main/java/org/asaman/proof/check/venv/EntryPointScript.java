package org.asaman.proof.check.venv;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.engine.host.process.OperatingSystem;
import org.asaman.proof.check.rules.FindingCollector;
import org.asaman.proof.compare.filetree.FileTree;
import org.asaman.proof.input.venv.VirtualEnvironment;
import org.asaman.proof.result.FindingType;
import org.asaman.proof.result.VerificationFinding;

/// The script that an installer writes for an entry point.
record EntryPointScript(String name, String module, String function) {
  private static final Pattern ENTRY_POINT_PATTERN =
      Pattern.compile("(?U)\\[(?:console|gui)_scripts] (.+?) = ([\\w.-]+):([\\w.]+)(?:\\[.*])?");

  /// The entry point scripts that known installers write, without the shebang. For
  /// `pkg.cli:App.run`, the three `%s` placeholders become `pkg.cli`, `App` and `App.run`.
  private static final List<String> SCRIPT_TEMPLATES =
      List.of(
          // Written by pip up to 25.1. Poetry, PDM and early uv write the same script with double
          // quotes.
          """
          # -*- coding: utf-8 -*-
          import re
          import sys
          from %s import %s
          if __name__ == '__main__':
              sys.argv[0] = re.sub(r'(-script\\.pyw|\\.exe)?$', '', sys.argv[0])
              sys.exit(%s())
          """,
          // Written by distlib 0.4, which virtualenv uses.
          """
          # -*- coding: utf-8 -*-
          import re
          import sys
          if __name__ == '__main__':
              from %s import %s
              sys.argv[0] = re.sub(r'(-script\\.pyw|\\.exe)?$', '', sys.argv[0])
              sys.exit(%s())
          """,
          // Written by pip 25.2 and 25.3.
          """
          import sys
          from %s import %s
          if __name__ == '__main__':
              if sys.argv[0].endswith('.exe'):
                  sys.argv[0] = sys.argv[0][:-4]
              sys.exit(%s())
          """,
          // Written by pip 26.
          """
          import sys
          from %s import %s
          if __name__ == '__main__':
              sys.argv[0] = sys.argv[0].removesuffix('.exe')
              sys.exit(%s())
          """,
          // Written by uv.
          """
          # -*- coding: utf-8 -*-
          import sys
          from %s import %s
          if __name__ == "__main__":
              if sys.argv[0].endswith("-script.pyw"):
                  sys.argv[0] = sys.argv[0][:-11]
              elif sys.argv[0].endswith(".exe"):
                  sys.argv[0] = sys.argv[0][:-4]
              sys.exit(%s())
          """,
          // Written by Poetry for the root project.
          """
          import sys
          from %s import %s

          if __name__ == '__main__':
              sys.exit(%s())
          """);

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

  /// Returns a finding if the installed script matches no known installer's template. A missing
  /// script passes, because it cannot run any code.
  Optional<VerificationFinding> check(VirtualEnvironment environment) {
    if (!environment.files().hasFile(path())) {
      return Optional.empty();
    }
    List<String> expectedBodies =
        SCRIPT_TEMPLATES.stream()
            .flatMap(template -> Stream.of(template, template.replace('\'', '"')))
            .map(template ->
                template.formatted(module, function.replaceFirst("\\..*", ""), function))
            .toList();
    Optional<byte[]> body = new InstalledScriptShebangParser(environment).readBody(path());
    if (body.map(bytes -> new String(bytes, UTF_8).replace("\r\n", "\n"))
        .filter(expectedBodies::contains)
        .isPresent()) {
      return Optional.empty();
    }
    byte[] actualContent =
        body.orElseGet(
            () -> environment.files().readFirstBytes(path(), FileTree.MAX_CONTENT_BYTES));
    return Optional.of(
        environment.createFinding(
            FindingType.INSTALLED_LAUNCHER,
            path(),
            FindingCollector.findFirstAddedLine(
                actualContent, ("#!/bin/sh\n" + String.join("", expectedBodies)).getBytes(UTF_8))));
  }
}
