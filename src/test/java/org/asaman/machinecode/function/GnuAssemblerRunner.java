package org.asaman.machinecode.function;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.asaman.host.process.ChildProcess;

/// Assembles many x86-64 functions in one run of the GNU assembler.
///
/// The sources use Intel syntax, with `;` between instructions and `@` before labels. They may
/// refer to the symbols in [X86FunctionFixture#SYMBOL_OFFSETS].
final class GnuAssemblerRunner {
  private static final Pattern SYMBOL_NAME =
      Pattern.compile(String.join("|", X86FunctionFixture.SYMBOL_OFFSETS.keySet()));
  private static final Pattern ERROR_LINE = Pattern.compile("all\\.s:(\\d+): Error");

  private GnuAssemblerRunner() {}

  /// Assembles each source into one function. A source with an invalid instruction, such as `mov
  /// ah, sil`, yields an empty function.
  static List<X86FunctionFixture> assemble(Path directory, List<String> sources) throws Exception {
    List<String> bodies = new ArrayList<>(sources);
    ChildProcess.ProcessResult result = runAssembler(directory, bodies);
    if (result.exitCode() != 0) {
      ERROR_LINE
          .matcher(result.stderr())
          .results()
          .forEach(error -> bodies.set(Integer.parseInt(error.group(1)) - 1, ""));
      result = runAssembler(directory, bodies);
    }
    assertThat(result.exitCode()).as(result.stderr()).isZero();
    var _ =
        CompilerAndEmulatorRunner.runAndReadStdout(
            directory, "", "objcopy", "-Obinary", "-j.text", "all.o", "all.bin");
    ByteBuffer machineCode =
        ByteBuffer.wrap(Files.readAllBytes(directory.resolve("all.bin")))
            .order(ByteOrder.LITTLE_ENDIAN);
    List<X86FunctionFixture> functions = new ArrayList<>();
    while (machineCode.hasRemaining()) {
      byte[] code = new byte[machineCode.getShort()];
      machineCode.get(code);
      functions.add(new X86FunctionFixture(code));
    }
    assertThat(functions).hasSameSizeAs(sources);
    return functions;
  }

  /// Assembles the given function bodies into `all.o`, where each function is preceded by its size
  /// in 2 bytes.
  private static ChildProcess.ProcessResult runAssembler(Path directory, List<String> bodies)
      throws Exception {
    // Put each function on its own line, so that an error's line number identifies the function.
    List<String> lines = new ArrayList<>();
    for (String body : bodies) {
      String resolvedBody =
          SYMBOL_NAME
              .matcher(body)
              .replaceAll(symbolMatch ->
                  "@start+" + X86FunctionFixture.SYMBOL_OFFSETS.get(symbolMatch.group()));
      lines.add(
          (".intel_syntax noprefix; .short @end-@start; @start: " + resolvedBody + "; @end:")
              .replace("@", ".L" + lines.size() + "_"));
    }
    Files.write(directory.resolve("all.s"), lines);
    return CompilerAndEmulatorRunner.run(directory, "", "as", "-W", "-o", "all.o", "all.s");
  }
}
