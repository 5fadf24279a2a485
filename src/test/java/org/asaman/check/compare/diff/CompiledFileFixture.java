package org.asaman.check.compare.diff;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeoutException;
import org.asaman.host.process.ChildProcess;
import org.asaman.testing.RandomSeed;
import org.asaman.testing.TestPrerequisites;

/// Compiles shared libraries with the installed GCC, and corrupts files at random for robustness
/// tests.
public final class CompiledFileFixture {
  private CompiledFileFixture() {}

  /// A parser under test, which must terminate on any input.
  interface ContentParser {
    void parse(byte[] content) throws Exception;
  }

  private static void run(Path directory, String... command) throws IOException, TimeoutException {
    ChildProcess.ProcessResult result =
        new ChildProcess(List.of(command), System.getenv(), directory, "", Duration.ofSeconds(60))
            .run();
    if (result.exitCode() != 0) {
      throw new AssertionError(List.of(command) + ": " + result.stderr());
    }
  }

  /// Compiles a shared library whose only function returns `text`, and returns the library's bytes.
  public static byte[] compileLibraryWithString(Path directory, String text, String... options)
      throws Exception {
    return compileLibrary(
        directory, "const char *text(void) { return \"" + text + "\"; }\n", options);
  }

  /// Compiles C code to the shared library `x.so` in `directory`, and returns the library's bytes.
  public static byte[] compileLibrary(Path directory, String code, String... options)
      throws Exception {
    TestPrerequisites.require(isInstalled("gcc"), "gcc");
    Files.createDirectories(directory);
    Files.writeString(directory.resolve("x.c"), code);
    List<String> command =
        new ArrayList<>(
            List.of("gcc", "-g", "-shared", "-fPIC", "-Wl,--build-id", "-o", "x.so", "x.c"));
    command.addAll(List.of(options));
    run(directory, command.toArray(String[]::new));
    return Files.readAllBytes(directory.resolve("x.so"));
  }

  private static boolean isInstalled(String program) {
    try {
      run(Path.of("/"), program, "--version");
      return true;
    } catch (IOException | TimeoutException | AssertionError _) {
      return false;
    }
  }

  /// Passes randomly corrupted copies of `content` to `parser`. Fails if the parser throws anything
  /// other than [IOException].
  static void fuzzParser(byte[] content, long seedOffset, int iterations, ContentParser parser) {
    long seed = RandomSeed.VALUE + seedOffset;
    Random random = new Random(seed);
    for (int i = 0; i < iterations; i++) {
      byte[] corruptedBytes =
          random.nextInt(4) == 0
              ? Arrays.copyOf(content, random.nextInt(content.length))
              : content.clone();
      int mutationCount = corruptedBytes.length == 0 ? 0 : 1 + random.nextInt(6);
      for (int mutation = 0; mutation < mutationCount; mutation++) {
        int offset =
            random.nextInt(
                random.nextBoolean() ? Math.min(64, corruptedBytes.length) : corruptedBytes.length);
        corruptedBytes[offset] = (byte) random.nextInt(256);
      }
      try {
        parser.parse(corruptedBytes);
      } catch (IOException _) {
        // IOException is the expected way to reject corrupt input.
      } catch (Exception | StackOverflowError | OutOfMemoryError e) {
        throw new AssertionError("seed " + seed + ", round " + i, e);
      }
    }
  }
}
