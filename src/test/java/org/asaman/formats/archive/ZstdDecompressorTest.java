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
import org.asaman.engine.host.process.ExecutableSearchPath;
import org.asaman.formats.problem.AsamanException;
import org.asaman.testing.Needed;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Reads what the real `zstd` writes.
class ZstdDecompressorTest {
  private static final byte[] SKIPPABLE = {0x50, 0x2a, 0x4d, 0x18, 2, 0, 0, 0, 7, 7};

  @TempDir Path folder;

  private byte[] compressed(byte[] content, String options) throws Exception {
    Needed.require(ExecutableSearchPath.of(System.getenv()).find("zstd").isPresent(), "zstd");
    Files.write(folder.resolve("in"), content);
    Process zstd =
        new ProcessBuilder("sh", "-c", "zstd -qc " + options + " in")
            .directory(folder.toFile())
            .start();
    byte[] bytes = zstd.getInputStream().readAllBytes();
    assertThat(zstd.waitFor()).isZero();
    return bytes;
  }

  private static byte[] read(byte[]... parts) throws IOException {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    Arrays.stream(parts).forEach(all::writeBytes);
    ArchiveReadContext reading = new ArchiveReadContext("layer", ArchiveKind.ROOT, RootfsArchiveReader.LIMITS);
    try (var in = new ZstdDecompressor(new ByteArrayInputStream(all.toByteArray()), reading)) {
      return in.readAllBytes();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"-3", "-1 <", "-19 <", "--no-check"})
  void readsSeveralFramesAndPassesOverSkippableOnes(String options) throws Exception {
    byte[] noise = new byte[300_000];
    new Random(1).nextBytes(noise);
    byte[] content = Arrays.copyOf(noise, 900_000);
    assertThat(
            read(
                SKIPPABLE,
                compressed(Arrays.copyOf(content, 9), options),
                SKIPPABLE,
                compressed(new byte[0], options),
                compressed(Arrays.copyOfRange(content, 9, content.length), options),
                SKIPPABLE))
        .isEqualTo(content);
  }

  @Test
  void rejectsWhatIsCutShortDamagedOrTooWide() throws Exception {
    byte[] tar = TarBuilder.tar().file("a").end();
    byte[] whole = compressed(tar, "<");
    for (int at = 1; at < whole.length; at++) {
      byte[] cut = Arrays.copyOf(whole, at);
      assertThatThrownBy(() -> read(cut)).isInstanceOf(IOException.class);
      byte[] damaged = whole.clone();
      damaged[at] = (byte) ~whole[at];
      assertThatThrownBy(() -> read(damaged), "byte %d", at)
          .isInstanceOfAny(IOException.class, AsamanException.class);
    }
    assertThatThrownBy(() -> read(whole, new byte[4])).hasMessageContaining("bytes after");
    assertThatThrownBy(() -> read(compressed(tar, "--long <")))
        .hasMessageContaining("limit of 8 MiB");
  }
}
