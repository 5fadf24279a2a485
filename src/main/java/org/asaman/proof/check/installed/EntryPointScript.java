package org.asaman.proof.check.installed;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.engine.host.process.OperatingSystem;
import org.asaman.proof.model.FindingType;
import org.asaman.proof.model.VerificationFinding;
import org.asaman.proof.rules.FindingCollector;
import org.asaman.proof.tree.FileTree;

/// The script that an installer writes for an entry point.
record EntryPointScript(String name, String module, String function) {
  private static final Pattern ENTRY_POINT_PATTERN =
      Pattern.compile("(?U)\\[(?:console|gui)_scripts] (.+?) = ([\\w.-]+):([\\w.]+)(?:\\[.*])?");

  /// What follows the first line, with the module, the imported name and the function left open.
  private static final List<String> SCRIPT_TEMPLATES =
      List.of(
          // pip up to 25.1; with double quotes, Poetry, PDM and early versions of uv
          """
          # -*- coding: utf-8 -*-
          import re
          import sys
          from %s import %s
          if __name__ == '__main__':
              sys.argv[0] = re.sub(r'(-script\\.pyw|\\.exe)?$', '', sys.argv[0])
              sys.exit(%s())
          """,
          // distlib 0.4, which virtualenv uses
          """
          # -*- coding: utf-8 -*-
          import re
          import sys
          if __name__ == '__main__':
              from %s import %s
              sys.argv[0] = re.sub(r'(-script\\.pyw|\\.exe)?$', '', sys.argv[0])
              sys.exit(%s())
          """,
          // pip 25.2 and 25.3
          """
          import sys
          from %s import %s
          if __name__ == '__main__':
              if sys.argv[0].endswith('.exe'):
                  sys.argv[0] = sys.argv[0][:-4]
              sys.exit(%s())
          """,
          // pip 26
          """
          import sys
          from %s import %s
          if __name__ == '__main__':
              sys.argv[0] = sys.argv[0].removesuffix('.exe')
              sys.exit(%s())
          """,
          // uv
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
          // Poetry, for the project itself
          """
          import sys
          from %s import %s

          if __name__ == '__main__':
              sys.exit(%s())
          """);

  /// The launchers for entry points in the form of [EntryPoints#lines()].
  ///
  /// @param pythonVersion the minor version, which installers add to the commands of seed packages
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

  /// The programs that stand for it on Windows, which asaman does not read.
  Stream<String> windowsLauncherPaths() {
    return Stream.of(
            path() + ".exe", path() + ".cmd", path().replaceFirst("\\.py\\w?$", "") + ".exe")
        .filter(_ -> OperatingSystem.isWindows());
  }

  /// Empty if the installed file has a known form. A missing launcher runs nothing, and passes too.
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
