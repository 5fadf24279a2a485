package org.asaman.machinecode;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.asaman.gate.facts.ElfComparisonSide;

/// Compiles a small shared library in two variants, "published" and "rebuilt", whose linker options
/// place the code at different addresses.
final class ElfLibraryPairFixture {
  static final String C_SOURCE =
      """
      #include <stdio.h>
      #include <stdlib.h>
      #include <string.h>
      #define OWN __attribute__((noipa)) static
      static __thread int calls = 5;
      static int total;
      int limits[] = {10, 20, 30};
      OWN int twice(int n) { return n * 2; }
      OWN int thrice(int n) { return n * 3; }
      int (*steps[])(int) = {twice, thrice};
      const char *const words[] = {"granted", "refused"};
      __attribute__((constructor)) OWN void begin(void) { total = 7; }
      OWN void leave(int *n) { total += *n; }
      int choose(int n) {
        switch (n) {
          case 0: return twice(total) + 1;
          case 1: return puts("granted") + 2;
          case 2: return puts("refused") + 3;
          case 3: return steps[total & 1](n) + 4;
          case 4: return limits[total] + calls++;
          case 5: srand(n); putchar(n); return 9;
          default: return 0;
        }
      }
      int pay(int amount) {
        __attribute__((cleanup(leave))) int fee = thrice(twice(amount));
        char *text = getenv("CURRENCY");
        if (amount < 0) exit(strcmp(text, "granted"));
        printf("pays %d of %s", fee, text);
        /* more */
        return amount;
      }
      /* end */
      """;

  private ElfLibraryPairFixture() {}

  static byte[] compileAsPublished(Path directory, String source, String... options)
      throws IOException, InterruptedException {
    return compile(directory, source, "-Wl,--build-id,--hash-style=both", options);
  }

  static byte[] compileAsRebuilt(Path directory, String source, String... options)
      throws IOException, InterruptedException {
    return compile(
        directory,
        source,
        "-Wl,--emit-relocs,--build-id=none,-rpath,/tools/lib,-Ttext=0x1400",
        options);
  }

  /// Compiles C source to assembly text. [#compileAsPublished] and [#compileAsRebuilt] accept that
  /// text in place of C source.
  static String compileToAssembly(Path directory, String source)
      throws IOException, InterruptedException {
    return new String(compile(directory, source, "-S"), ISO_8859_1);
  }

  private static byte[] compile(
      Path directory, String source, String variantOption, String... options)
      throws IOException, InterruptedException {
    String sourceFileName = source.startsWith("\t.file") ? "sample.s" : "sample.c";
    Files.writeString(directory.resolve(sourceFileName), source);
    List<String> command =
        new ArrayList<>(
            List.of(
                "gcc",
                "-O2",
                "-fPIC",
                "-fexceptions",
                "-shared",
                sourceFileName,
                "-o",
                "sample.so",
                variantOption));
    command.addAll(List.of(options));
    Process gcc =
        new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true).start();
    String output = new String(gcc.getInputStream().readAllBytes(), ISO_8859_1);
    assertThat(gcc.waitFor()).as(output).isZero();
    return Files.readAllBytes(directory.resolve("sample.so"));
  }

  static ElfSectionsAndSymbols.SectionHeader findSection(byte[] file, String name) {
    return ElfSectionsAndSymbols.read(new ElfMemoryImage(file, ElfComparisonSide.PUBLISHED))
        .headers()
        .stream()
        .filter(header -> header.name().equals(name))
        .findFirst()
        .orElseThrow();
  }
}
