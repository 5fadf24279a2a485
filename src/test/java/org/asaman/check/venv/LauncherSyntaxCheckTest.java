package org.asaman.check.venv;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// `test_environments.py` tests the launchers of real installers, and the shebang.
final class LauncherSyntaxCheckTest {
  private static final LauncherSyntaxCheck CHECK = new LauncherSyntaxCheck("pkg.cli", "App.run");
  private static final String SHEBANG = "#!/app/.venv/bin/python\n";
  private static final String IMPORTS = "import sys\nfrom pkg.cli import App\n";
  private static final String EXIT = "sys.exit(App.run())\n";

  private static boolean accepts(String script) {
    return CHECK.accepts(script.getBytes(UTF_8));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        IMPORTS + EXIT,
        "# Written by an installer.\r\n'''Runs it.'''\r\n" + IMPORTS + EXIT,
        "import re, sys\nif __name__ == '__main__':\n\tfrom pkg.cli import (App,)\n\t" + EXIT,
        "import sys\nlazy from pkg.cli import App\n" + EXIT,
        "import pkg.cli\nif __name__ == \"__main__\": raise SystemExit(pkg.cli.App.run())"
      })
  void acceptsOtherWaysToCallTheEntryPoint(String body) {
    assertThat(accepts(SHEBANG + body)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "sys.argv[0] = sys.argv[0].removesuffix('-script.py')",
        "sys.argv[0] = re.sub(r'(-script\\.pyw?|\\.exe)?$', '', sys.argv[0])",
        "sys.argv[0] = re.sub('(?:\\\\.exe|\\\\.cmd)$', \"\", sys.argv[0])",
        "if sys.argv[0].endswith('.exe'): sys.argv[0] = sys.argv[0][:-4]",
        "if sys.argv[0].endswith('.cmd'): sys.argv[0] = sys.argv[0].removesuffix('.cmd')"
      })
  void acceptsRemovalOfSuffix(String statement) {
    assertThat(accepts(SHEBANG + IMPORTS + statement + "\n" + EXIT)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "import this",
        "import sys, this",
        "import this as re",
        "from this import sys",
        "from pkg.cli import *",
        "from .pkg.cli import App",
        "from pkg.cli import other as App",
        "from pkg.cli import App as re",
        "App.run = print",
        "App.other()",
        "sys.exit(App.run(print(1)))",
        "sys.exit(App.run()())",
        "sys.exit(App.run() and 0)",
        "sys.exit(0)",
        "raise SystemExit(App.run()) from print(1)",
        "f'{print(1)}'",
        "'' f'{print(1)}'",
        "# comment\rprint(1)",
        "# comment\\\nprint(1)",
        "# PK\5\6",
        "sys.argv[0]: print(1) = sys.argv[0].removesuffix('.exe')",
        "sys.path[0] = sys.argv[0] = sys.argv[0].removesuffix('.exe')",
        "sys.argv[print(1) or 0] = sys.argv[0].removesuffix('.exe')",
        "sys.argv[0] += sys.argv[0].removesuffix('.exe')",
        "sys.argv[0] = '/tmp/other.py'",
        "sys.argv[0] = sys.argv[0][:-4]",
        "sys.argv[0] = sys.argv[0].removesuffix(f'.exe')",
        "sys.argv[0] = re.sub('.venv/bin/', '', sys.argv[0])",
        "sys.argv[0] = re.sub('$', '.py', sys.argv[0])",
        "sys.argv[0] = re.sub('$', print, sys.argv[0])",
        "if sys.argv[0].endswith('.exe'): sys.argv[0] = sys.argv[0][:-9]",
        "if sys.argv[0].endswith('.exe'): sys.argv[0] = sys.argv[0][:-4:print(1)]",
        "if sys.argv[0].endswith('.exe'): sys.argv[0] = sys.argv[0][:-4]\nelse: print(1)",
        "if __name__ == '__main__': import re\nelse: print(1)",
        "if __name__ == '__main__' == print(1): import re",
        "match sys:\n  case App: import re",
        "def App(a=print(1)): pass",
        "print(1"
      })
  void rejectsAnyOtherStatement(String statement) {
    assertThat(accepts(SHEBANG + IMPORTS + statement + "\n" + EXIT)).isFalse();
    assertThat(accepts(SHEBANG + IMPORTS + EXIT + statement + "\n")).isFalse();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        SHEBANG + IMPORTS,
        SHEBANG + "import sys\n" + EXIT,
        SHEBANG + IMPORTS + "if __name__ == b'__main__': " + EXIT,
        SHEBANG + "# coding: utf-7\n# +AAo-print(1)\n" + IMPORTS + EXIT,
        SHEBANG + "#+AAo-\"\"\" coding: utf-7\nprint(1)\n#\"\"\"\n" + IMPORTS + EXIT,
        SHEBANG + "# coding: unicode_escape\n# \\nprint(1)\n" + IMPORTS + EXIT,
        "#!/coding:utf-7/bin/python\n# +AAo-print(1)\n" + IMPORTS + EXIT,
        "#!/bin/sh\n'''exec' '/a''';print(1);'''/python' \"$0\" \"$@\"\n' '''\n" + IMPORTS + EXIT
      })
  void rejectsScriptThatSkipsTheEntryPointOrHidesCodeInItsHeader(String script) {
    assertThat(accepts(script)).isFalse();
  }

  @Test
  void rejectsCodeBeyondTheSizeLimit() {
    assertThat(accepts(SHEBANG + IMPORTS + EXIT + "a" + ".a".repeat(100_000) + "()\n")).isFalse();
  }

  @Test
  void acceptsInvalidModuleNameThatTheWheelDeclares() {
    byte[] script = (IMPORTS + EXIT).replace("pkg.cli", "my-tool").getBytes(UTF_8);
    assertThat(new LauncherSyntaxCheck("my-tool", "App.run").accepts(script)).isTrue();
    assertThat(CHECK.accepts(script)).isFalse();
  }

  @Test
  void quotesTheRejectedLine() {
    byte[] script = (SHEBANG + IMPORTS + EXIT + "print(1)\n").getBytes(UTF_8);
    assertThat(CHECK.findRejectedLine(script)).contains("print(1)");
  }
}
