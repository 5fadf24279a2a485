package org.asaman.build.steps.check;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class OptionalProgramFinderTest {
  @Test
  void findsKnownProgramsThatTheLogCallsMissing() {
    String log =
        """
        warning: msgfmt not found, skipping translations
        Program pandoc found: NO
        warning: no files found matching 'npm'
        warning: file 'go/cmake.txt' is missing
        /bin/sh: 1: git: not found
        unknown-tool is not installed
        running swig
        a.c:1:2: warning: missing initializer for field 'node' [-Wmissing-field-initializers]
        README not found, make sure that it exists
        Could not find npm, so the assets are left out
        """;

    assertThat(OptionalProgramFinder.findInLog(log)).containsExactly("msgfmt", "pandoc", "npm");
  }

  @Test
  void findsKnownProgramsThatAScriptLooksForOrStarts() {
    String script =
        """
        if shutil.which("msgfmt"):
            subprocess.check_call(['npm', 'run', 'build'])
        os.system(f"git describe {option}")
        keywords = ["pandoc"]
        """;

    assertThat(OptionalProgramFinder.findInScript(script)).containsExactly("msgfmt", "npm");
  }
}
