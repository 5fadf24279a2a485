package org.asaman.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.asaman.testing.CliTestRunner;
import org.asaman.testing.CliTestRunner.Result;
import org.asaman.testing.FakeIndex;
import org.asaman.testing.ScriptedSdist;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/// Tests when `asaman verify` compares a wheel with a local sdist instead of the published one.
final class VerifyWithLocalSdistTest {
  @TempDir Path tempDir;

  @Test
  void usesLocalSdistOnlyIfNamedOrIfIndexLacksRelease() throws IOException {
    try (PublishedWheelFixture fixture = new PublishedWheelFixture(tempDir)) {
      // The local files belong together, and the wheel is published, but the index has another
      // sdist.
      Path directory = Files.createDirectories(tempDir.resolve("given"));
      Path sdist = new ScriptedSdist("tool", "files['tool/extra.py'] = 'x = 1'").write(directory);
      Path raw = tempDir.resolve("other");
      assertThat(fixture.run("-s", sdist.toString(), "--raw", "-o", raw.toString()).exitCode())
          .isZero();
      byte[] bytes = Files.readAllBytes(raw.resolve(PublishedWheelFixture.WHEEL_FILE_NAME));
      Path wheel = fixture.publishWheel(bytes).writeLocalWheel(bytes);

      Result named = fixture.verify(sdist.toString(), wheel.toString());
      assertThat(named.exitCode()).as(named.out() + named.err()).isZero();
      assertThat(CliTestRunner.unwrapLines(named.out()))
          .contains("compared with the local source distribution");
      JsonNode result = fixture.readFirstResult();
      assertThat(result.path("result").asString()).isEqualTo("match");
      assertThat(result.path("published").isNull()).isTrue();
      assertThat(result.at("/local-sdist/path").asString()).isEqualTo(sdist.toString());
      assertThat(result.at("/local-sdist/sha256").asString())
          .isEqualTo(FakeIndex.sha256(Files.readAllBytes(sdist)));

      // Neither the sdist beside the wheel nor the cached match counts for the published release.
      Result published = fixture.verify(directory.toString());
      assertThat(published.err()).contains("ignoring", "asaman verify " + wheel + " " + sdist);
      assertThat(fixture.readFirstResult().path("result").asString()).isEqualTo("differs");
      assertThat(fixture.readFirstResult().has("local-sdist")).isFalse();

      Path emptyIndex = Files.createDirectories(tempDir.resolve("empty-index"));
      Result unpublished =
          fixture.verify(directory.toString(), "--index-url", emptyIndex.toUri().toString());
      assertThat(unpublished.exitCode()).as(unpublished.out() + unpublished.err()).isZero();
      assertThat(unpublished.out()).contains("not on the index, so compared with");

      // An index that was not asked says nothing, and a project's dependency is never unpublished.
      assertThat(fixture.verify(directory.toString(), "--no-index").exitCode()).isEqualTo(1);
      Files.writeString(tempDir.resolve("requirements.txt"), "tool==0.9\n");
      Result locked =
          fixture.verify(directory.toString(), "--index-url", emptyIndex.toUri().toString());
      assertThat(locked.exitCode()).as(locked.out() + locked.err()).isEqualTo(1);
    }
  }
}
