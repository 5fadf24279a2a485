package org.asaman.host.index;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.host.concurrent.Backoff;
import org.asaman.testing.FakeIndex;
import org.asaman.testing.FakeIndex.Fault;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ResumableDownloadTest {
  private static final String FILE_PATH = "/files/foo-1.0.tar.gz";
  private static final byte[] CONTENT = randomBytes(300_000);
  private static final Hash CORRECT_HASH = new Hash("sha256", FakeIndex.sha256(CONTENT));
  private static final Hash WRONG_HASH = new Hash("sha256", "00".repeat(32));

  @TempDir Path folder;
  private final FakeIndex server = new FakeIndex();

  @AfterEach
  void close() {
    server.close();
  }

  private static byte[] randomBytes(int size) {
    byte[] content = new byte[size];
    new Random(1).nextBytes(content);
    return content;
  }

  private PackageIndexClient createClient() {
    return new PackageIndexClient(
        IndexOptionsFixture.DEFAULT,
        () -> IndexConfiguration.of(server.indexUrl()),
        Map.of(),
        new Backoff(Duration.ofMillis(1), Duration.ofMillis(2)),
        Optional.empty());
  }

  private void download(Map<String, Object> entry, Hash... expectedHashes) {
    server.add("foo", "foo-1.0.tar.gz", CONTENT, entry);
    PackageIndexClient index = createClient();
    DistributionFile file =
        index.findProject(ProjectName.of("foo")).orElseThrow().files().getFirst();
    index.download(file, List.of(expectedHashes), folder.resolve("target"));
  }

  private static Map<String, Object> withoutSize(Map<String, Object> fields) {
    Map<String, Object> entry = new HashMap<>(fields);
    entry.put("size", "unknown");
    return entry;
  }

  private void assertNoFilesRemain() {
    assertThat(folder).isEmptyDirectory();
  }

  private void assertDownloaded() {
    assertThat(folder.resolve("target")).hasBinaryContent(CONTENT);
    assertThat(folder).isDirectoryNotContaining(path -> !path.endsWith("target"));
  }

  @Test
  void acceptsFileMatchingAnyExpectedHash() {
    download(Map.of(), WRONG_HASH, CORRECT_HASH);

    assertDownloaded();
  }

  @ParameterizedTest
  @ValueSource(strings = {"sha256", "sha384", "sha512"})
  void verifiesEachSupportedHashAlgorithm(String algorithm) {
    String correctHex =
        HexFormat.of().formatHex(Digest.newMessageDigest(algorithm).digest(CONTENT));

    download(Map.of(), WRONG_HASH, new Hash(algorithm, correctHex));

    assertDownloaded();
    String wrongHex = correctHex.replace('0', '1');
    assertThatThrownBy(() -> download(Map.of(), new Hash(algorithm, wrongHex)))
        .hasMessageContaining(correctHex);
  }

  @Test
  void discardsDownloadOnHashMismatch() {
    assertThatThrownBy(() -> download(Map.of(), WRONG_HASH))
        .isInstanceOfSatisfying(
            AsamanException.class,
            e ->
                assertThat(e.problem())
                    .isEqualTo(
                        new Problem.HashMismatch(
                            "foo-1.0.tar.gz",
                            List.of(WRONG_HASH.toString()),
                            CORRECT_HASH.toString())));
    assertNoFilesRemain();
    assertThat(server.countRequests(FILE_PATH)).isOne();
  }

  @Test
  void rejectsFileIfIndexListsWrongHash() {
    assertThatThrownBy(
            () -> download(Map.of("hashes", Map.of("sha256", WRONG_HASH.hex())), CORRECT_HASH))
        .isInstanceOfSatisfying(
            AsamanException.class,
            e -> assertThat(e.problem()).isInstanceOf(Problem.HashMismatch.class));
    assertNoFilesRemain();
  }

  @Test
  void rejectsTamperedContent() {
    server.injectFaults(FILE_PATH, new Fault.WrongContent(randomBytes(300_001)));

    assertThatThrownBy(() -> download(withoutSize(Map.of()), CORRECT_HASH))
        .isInstanceOfSatisfying(
            AsamanException.class,
            e -> assertThat(e.problem()).isInstanceOf(Problem.HashMismatch.class));
    assertNoFilesRemain();
  }

  @Test
  void abortsDownloadLargerThanSizeListedOnIndex() {
    server.injectFaults(FILE_PATH, new Fault.WrongContent(randomBytes(400_000)));

    assertThatThrownBy(() -> download(Map.of(), CORRECT_HASH))
        .isInstanceOf(AsamanException.class)
        .hasMessageContaining("larger than the expected 300000 bytes");
    assertNoFilesRemain();
    assertThat(server.countRequests(FILE_PATH)).isOne();
  }

  @Test
  void resumesInterruptedDownloadWithRangeRequest() {
    server.injectFaults(
        FILE_PATH, new Fault.TruncatedBody(100_000), new Fault.TruncatedBody(50_000));

    download(Map.of(), CORRECT_HASH);

    assertDownloaded();
    assertThat(server.requests().getLast().header("range")).isPresent();
    assertThat(server.countRequests(FILE_PATH)).isEqualTo(3);
  }

  @Test
  void restartsDownloadIfFileChangedOnServer() {
    byte[] oldContent = CONTENT.clone();
    oldContent[0]++;
    server.injectFaults(FILE_PATH, new Fault.ReplacedFile(oldContent, 100_000));

    download(Map.of(), CORRECT_HASH);

    assertDownloaded();
    // The resume offset varies, because bytes in transit may be lost when the connection drops.
    assertThat(server.requests().getLast().header("range").orElse("")).matches("bytes=[1-9]\\d*-");
  }

  @Test
  void deletesPartialFileAfterLastRetry() {
    for (int i = 0; i < 6; i++) {
      server.injectFaults(FILE_PATH, new Fault.TruncatedBody(10));
    }

    assertThatThrownBy(() -> download(withoutSize(Map.of()), CORRECT_HASH))
        .isInstanceOf(AsamanException.class)
        .hasMessageContaining("the connection was lost")
        .hasMessageContaining("tried 6 times");
    assertNoFilesRemain();
  }

  @Test
  void reportsNotFoundIfDownloadReturns404() {
    server.injectFaults("/files/foo-1.0.tar.gz", new FakeIndex.Fault.Status(404, Map.of()));
    assertThatThrownBy(() -> download(Map.of(), CORRECT_HASH))
        .isInstanceOfSatisfying(
            AsamanException.class,
            e -> assertThat(e.problem()).isInstanceOf(Problem.NotFound.class));
    assertNoFilesRemain();
  }

  @Test
  void reportsLocalWriteErrorWithoutRetry() {
    server.add("foo", "foo-1.0.tar.gz", CONTENT);
    PackageIndexClient index = createClient();
    Path target = folder.resolve("missing/target");

    assertThatThrownBy(() ->
            index.download(
                DistributionFile.of(server.url(FILE_PATH)), List.of(CORRECT_HASH), target))
        .isInstanceOfSatisfying(
            AsamanException.class, e -> assertThat(e.problem()).isInstanceOf(Problem.BadFile.class))
        .hasMessageContaining(target.toString());
    assertThat(server.countRequests(FILE_PATH)).isOne();
  }

  @Test
  void rejectsUnsupportedUrls() {
    PackageIndexClient index = createClient();

    for (String url : List.of("ftp://h/x", "http://a_b/x", "git+https://h/x", "mailto:x")) {
      assertThatThrownBy(() ->
              index.download(
                  DistributionFile.of(URI.create(url)), List.of(), folder.resolve("target")))
          .isInstanceOf(AsamanException.class)
          .hasMessageContaining("expected an http, https or file URL");
    }
  }

  @Test
  void verifiesHashInUrlFragment() {
    server.add("foo", "foo-1.0.tar.gz", CONTENT);
    PackageIndexClient index = createClient();

    assertThatThrownBy(() ->
            index.download(
                DistributionFile.of(server.url(FILE_PATH + "#sha256=" + WRONG_HASH.hex())),
                List.of(),
                folder.resolve("target")))
        .isInstanceOfSatisfying(
            AsamanException.class,
            e -> assertThat(e.problem()).isInstanceOf(Problem.HashMismatch.class));
    assertNoFilesRemain();
  }
}
