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
/// instructions, `@` before a label, and the names of [X86FunctionFixture#DISTANCES].
final class GnuAssemblerRunner {
  private static final Pattern NAME =
      Pattern.compile(String.join("|", X86FunctionFixture.DISTANCES.keySet()));
  private static final Pattern ERROR = Pattern.compile("all\\.s:(\\d+): Error");

  private GnuAssemblerRunner() {}

  /// A function with an instruction that does not exist, such as `mov ah, sil`, is empty.
  static List<X86FunctionFixture> assemble(Path folder, List<String> texts) throws Exception {
    List<String> bodies = new ArrayList<>(texts);
    ChildProcess.ProcessResult ended = as(folder, bodies);
    if (ended.exitCode() != 0) {
      ERROR
          .matcher(ended.stderr())
          .results()
          .forEach(error -> bodies.set(Integer.parseInt(error.group(1)) - 1, ""));
      ended = as(folder, bodies);
    }
    assertThat(ended.exitCode()).as(ended.stderr()).isZero();
    var _ =
        CompilerAndEmulatorRunner.output(
            folder, "", "objcopy", "-Obinary", "-j.text", "all.o", "all.bin");
    ByteBuffer all =
        ByteBuffer.wrap(Files.readAllBytes(folder.resolve("all.bin")))
            .order(ByteOrder.LITTLE_ENDIAN);
    List<X86FunctionFixture> functions = new ArrayList<>();
    while (all.hasRemaining()) {
      byte[] code = new byte[all.getShort()];
      all.get(code);
      functions.add(new X86FunctionFixture(code));
    }
    assertThat(functions).hasSameSizeAs(texts);
    return functions;
  }

  /// Each function is one line, and begins with its size.
  private static ChildProcess.ProcessResult as(Path folder, List<String> bodies) throws Exception {
    List<String> lines = new ArrayList<>();
    for (String body : bodies) {
      String named =
          NAME.matcher(body)
              .replaceAll(name -> "@start+" + X86FunctionFixture.DISTANCES.get(name.group()));
      lines.add(
          (".intel_syntax noprefix; .short @end-@start; @start: " + named + "; @end:")
              .replace("@", ".L" + lines.size() + "_"));
    }
    Files.write(folder.resolve("all.s"), lines);
    return CompilerAndEmulatorRunner.run(folder, "", "as", "-W", "-o", "all.o", "all.s");
  }
}
