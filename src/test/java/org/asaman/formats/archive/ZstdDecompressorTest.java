package org.asaman.formats.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.asaman.formats.problem.AsamanException;
import org.asaman.host.process.ExecutableSearchPath;
import org.asaman.testing.TestPrerequisites;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the decompressor on data compressed by the `zstd` command-line tool.
class ZstdDecompressorTest {
  private static final byte[] SKIPPABLE_FRAME = {0x50, 0x2a, 0x4d, 0x18, 2, 0, 0, 0, 7, 7};

  @TempDir Path folder;

  private byte[] compress(byte[] content, String options) throws Exception {
    TestPrerequisites.require(
        ExecutableSearchPath.of(System.getenv()).find("zstd").isPresent(), "zstd");
    Files.write(folder.resolve("in"), content);
    Process zstd =
        new ProcessBuilder("sh", "-c", "zstd -qc " + options + " in")
            .directory(folder.toFile())
            .start();
    byte[] bytes = zstd.getInputStream().readAllBytes();
    assertThat(zstd.waitFor()).isZero();
    return bytes;
  }

  private static byte[] decompress(byte[]... parts) throws IOException {
    ByteArrayOutputStream input = new ByteArrayOutputStream();
    Arrays.stream(parts).forEach(input::writeBytes);
    ArchiveValidationRules rules =
        new ArchiveValidationRules(
            "layer", ArchiveValidationMode.ROOTFS, RootfsArchiveReader.LIMITS);
    try (var in = new ZstdDecompressor(new ByteArrayInputStream(input.toByteArray()), rules)) {
      return in.readAllBytes();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"-3", "-1 <", "-19 <", "--no-check"})
  void ignoresSkippableFramesBetweenDataFrames(String options) throws Exception {
    byte[] randomBytes = new byte[300_000];
    new Random(1).nextBytes(randomBytes);
    byte[] content = Arrays.copyOf(randomBytes, 900_000);
    assertThat(
            decompress(
                SKIPPABLE_FRAME,
                compress(Arrays.copyOf(content, 9), options),
                SKIPPABLE_FRAME,
                compress(new byte[0], options),
                compress(Arrays.copyOfRange(content, 9, content.length), options),
                SKIPPABLE_FRAME))
        .isEqualTo(content);
  }

  @Test
  void rejectsCorruptOrUnsupportedInput() throws Exception {
    byte[] tar = TarBuilder.tar().file("a").build();
    byte[] validFrame = compress(tar, "<");
    for (int offset = 1; offset < validFrame.length; offset++) {
      byte[] truncatedFrame = Arrays.copyOf(validFrame, offset);
      assertThatThrownBy(() -> decompress(truncatedFrame)).isInstanceOf(IOException.class);
      byte[] corruptFrame = validFrame.clone();
      corruptFrame[offset] = (byte) ~validFrame[offset];
      assertThatThrownBy(() -> decompress(corruptFrame), "byte %d", offset)
          .isInstanceOfAny(IOException.class, AsamanException.class);
    }
    assertThatThrownBy(() -> decompress(validFrame, new byte[4]))
        .hasMessageContaining("bytes after");
    assertThatThrownBy(() -> decompress(compress(tar, "--long <")))
        .hasMessageContaining("limit of 8 MiB");
  }
}
