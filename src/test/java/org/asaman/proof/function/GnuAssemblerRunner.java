package org.asaman.proof.function;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.asaman.engine.host.process.ChildProcess;

/// Assembles many functions in one run of GNU as. Their text has Intel's syntax, with `;` between
/// instructions, `@` before a label, and the names of [X86FunctionFixture#SYMBOL_OFFSETS].
final class GnuAssemblerRunner {
  private static final Pattern SYMBOL_NAME =
      Pattern.compile(String.join("|", X86FunctionFixture.SYMBOL_OFFSETS.keySet()));
  private static final Pattern ERROR_LINE = Pattern.compile("all\\.s:(\\d+): Error");

  private GnuAssemblerRunner() {}

  /// A function with an instruction that does not exist, such as `mov ah, sil`, is empty.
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

  /// Each function is one line, and begins with its size.
  private static ChildProcess.ProcessResult runAssembler(Path directory, List<String> bodies)
      throws Exception {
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
