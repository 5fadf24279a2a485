package org.asaman.engine.build.output;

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
        """;

    assertThat(OptionalProgramFinder.findInLog(log)).containsExactly("msgfmt", "pandoc");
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
