package org.asaman.host.index;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.host.index.settings.IndexUrl;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HtmlUploadTimeTest {
  @Test
  void parsesUploadTimesAndIgnoresMalformedOnes(@TempDir Path folder) throws IOException {
    Files.writeString(
        Files.createDirectory(folder.resolve("a")).resolve("index.html"),
        "<a href='a-1.tar.gz' data-upload-time='2024-01-02T03:04:05.678Z'>a-1.tar.gz</a>"
            + "<a href='a-2.tar.gz' data-upload-time='soon'>a-2.tar.gz</a>");
    var index =
        new PackageIndexClient(
            IndexOptionsFixture.DEFAULT,
            () -> IndexConfiguration.of(new IndexUrl(folder.toUri())),
            Map.of());
    assertThat(index.findProject(ProjectName.of("a")).orElseThrow().files())
        .extracting(DistributionFile::uploadTime)
        .containsExactly(Optional.of(Instant.parse("2024-01-02T03:04:05.678Z")), Optional.empty());
  }
}
