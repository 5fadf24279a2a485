package org.asaman.check.tripwire;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.asaman.check.compare.filetree.WheelFileTree;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ModuleNamesTest {
  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          import re; re.sub(1)  | import re; a = re.sub(2); b = a                | true
          x = len               | def f(y): return len(f(y))                     | true
          x = 1                 | class A:\\n def f(self): self.n = self.f(A.f)  | true
          from os import *      | from os import *; a = 1; a                     | true
          import re             | import os                                      | false
          from os import sep    | from os import system                          | false
          import os; os.sep     | import os; os.system                           | false
          import os             | import os\\ndef system(): os.system()          | false
          x = 1                 | print = print                                  | false
          x = 1                 | x = f"{open(1)}"                               | false
          x = 1                 | x: exec(1) = 1                                 | false
          x = 1                 | class A:\\n def f(self): self.__class__        | false
          from os import *      | from os import *; system(1)                    | false
          x = 1                 | def __globals__(self): self.__globals__        | false
          x = 1                 | print 1                                        | false
          """)
  void findsImportsBuiltinsAndAttributesThatTheOldModuleLacked(
      String before, String after, boolean hasOnlyOldNames) throws IOException {
    try (WheelFileTree old = createWheel(before);
        WheelFileTree update = createWheel(after)) {
      assertThat(ModuleNames.usesOnlyOldNames(update, old, "a.py")).isEqualTo(hasOnlyOldNames);
    }
  }

  private WheelFileTree createWheel(String module) throws IOException {
    Path file = Files.createTempFile(directory, "demo", ".whl");
    try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(file))) {
      out.putNextEntry(new ZipEntry("a.py"));
      out.write((module.replace("\\n", "\n") + "\n").getBytes(StandardCharsets.UTF_8));
    }
    return new WheelFileTree("demo.whl", file);
  }
}
