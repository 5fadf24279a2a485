package org.asaman.evidence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class AttestationDirectoryTest {
  @TempDir Path tempDir;

  /// The directory may be part of an untrusted checkout, whose links can point anywhere.
  @ParameterizedTest
  @ValueSource(strings = {"demo", "demo/1.0"})
  void refusesToWriteThroughSymlinkedSubdirectory(String linkPath) throws IOException {
    Path root = tempDir.resolve("evidence");
    Path outside = Files.createDirectory(tempDir.resolve("outside"));
    Files.createDirectories(root.resolve(linkPath).getParent());
    Files.createSymbolicLink(root.resolve(linkPath), outside);
    Path attestation = Files.writeString(tempDir.resolve("attestation.json"), "{}");
    AttestationDirectory directory =
        new AttestationDirectory(
            root, new AttestationAuthor(Optional.empty(), "asaman 1", Instant.EPOCH));

    directory.copyFile("other/1.0/attestation.json", attestation);
    assertThat(root.resolve("other/1.0/attestation.json")).hasContent("{}");

    assertThatThrownBy(() -> directory.copyFile("demo/1.0/attestation.json", attestation))
        .hasMessageContaining("through a symbolic link");
    assertThat(outside).isEmptyDirectory();
  }
}
