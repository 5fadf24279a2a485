package org.asaman.check.update;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import javax.net.ssl.SSLException;
import org.apache.hc.client5.http.ConnectTimeoutException;
import org.asaman.check.buildsystem.StaticallyAnalyzedProject;
import org.asaman.check.compare.filetree.WheelFileTree;
import org.asaman.check.input.PublishedDistributionFetcher;
import org.asaman.check.input.WheelToVerify;
import org.asaman.check.result.VerificationErrorClassification;
import org.asaman.check.rules.FindingCollector;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.CodedReason;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.problem.ReasonCode;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.concurrent.Backoff;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.IndexConfiguration;
import org.asaman.host.index.IndexHttpClient;
import org.asaman.host.index.IndexOptionsFixture;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.host.index.SdistFinder;
import org.asaman.testing.FakeIndex;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests that the fingerprint (identifying hash) of each finding stays the same across asaman
/// versions. Users store fingerprints in `asaman-accepted.toml`, so never update an expected value.
///
/// A new decision stores the hash of a code and its fields. An older decision has the hash of a
/// sentence, which is the fingerprint's `legacySha256`.
class FindingFingerprintStabilityTest {
  private static final ProjectName FOO = ProjectName.of("foo");
  private static final Release PREVIOUS = new Release(FOO, Version.parse("1"));
  private static final String WHEEL = "foo-1-py3-none-any.whl";
  private static final String NETWORK_HINT =
      "; check the network and pip's configuration (index-url, proxy)";

  private final FakeIndex server = new FakeIndex();
  private final IndexConfiguration configuration = IndexConfiguration.of(server.indexUrl());
  @TempDir Path tempDir;
  private DiskCacheStore store;

  @BeforeEach
  void open() {
    store = DiskCacheStore.open(tempDir.resolve("cache"));
  }

  @AfterEach
  void close() {
    server.close();
    store.close();
  }

  @ParameterizedTest
  @CsvSource({
    "foo.pth, import foo, c82f52a6b3bb7ebe",
    "foo-2.dist-info/METADATA, Requires-Dist: bar, a7bdccf9a5991ec7",
    "foo-2.dist-info/METADATA, Requires-Dist: bar @ file:///bar.zip, a60c7fac242a7a86",
    "foo-2.dist-info/entry_points.txt, [console_scripts]|foo = foo:main, d8e410f5ebb981d7",
    "../outside.py, pass, bda983a55da26d07"
  })
  void keepsFingerprintsOfRiskyUpdateWarningsStable(String path, String content, String expected)
      throws IOException {
    assertFingerprintsHashTo(compareWithEmptyWheel(path, content.replace('|', '\n')), expected);
  }

  @ParameterizedTest
  @CsvSource({"foo/native.so, 399befd4962dc18d", "foo.libs/libbar.so, eb4bec09638e5ea2"})
  void keepsFingerprintOfNewNativeLibraryWarningStable(String path, String expected)
      throws IOException {
    assertFingerprintsHashTo(compareWithEmptyWheel(path, "\177ELF" + "\0".repeat(100)), expected);
  }

  @Test
  void keepsFingerprintsOfProvenanceWarningsStable() throws IOException {
    WheelToVerify.Published first = publish("1", "a.py", "");
    WheelToVerify.Published second = publish("2", "b.py", "");
    attest("1", "one/foo");
    assertFingerprintsHashTo(compare(second, List.of()), "f1fa2f8c36254fe8");
    assertFingerprintsHashTo(compare(second, List.of(first)), "b3212e9a48fb03c5");
    attest("2", "other/foo");
    WheelToVerify.Published withSdist =
        new WheelToVerify.Published(WHEEL, first.sha256(), Optional.of("0".repeat(64)));
    assertFingerprintsHashTo(compare(second, List.of(withSdist)), "d55f166f9e33f715");
  }

  @ParameterizedTest
  @CsvSource({
    "a = [, 62628258ee00f78e",
    "a = ?, d61cd3f4c1193ab9",
    "build-system.build-backend = 1, a459dd80fdddc373"
  })
  void keepsFingerprintsOfPyprojectErrorsStable(String toml, String expected) throws IOException {
    try (WheelFileTree files = openWheel(publish("1", "pyproject.toml", toml))) {
      Problem problem = catchProblem(() -> StaticallyAnalyzedProject.analyze(files, PREVIOUS));
      FindingCollector collector = new FindingCollector();
      collector.addUndeclaredInCommit(
          "pyproject.toml",
          ReasonCode.UNREADABLE_PROJECT.with(CodedReason.of(problem)),
          ProblemFormatter.oneLine(problem));
      collector.attachMissingFingerprints(
          finding -> FindingCollector.attachFingerprint(finding, files, files));
      assertFingerprintsHashTo(collector.sortedFindings(), expected);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "LINK, 6845d9d7aecdf4ad",
    "FILE_TYPE, 5b20a5b839c27809",
    "EXECUTABLE_BIT, f94bf6b40756f3d6",
    "EMPTY_FOLDER, 94acb59a037d6c45",
    "SHARED_DESTINATION, c5eeca7f937eb3c6"
  })
  void keepsFingerprintsOfFileAttributeFindingsStable(FindingType type, String expected)
      throws IOException {
    try (WheelFileTree files = openWheel(publish("1", "a.py", ""))) {
      VerificationFinding finding = VerificationFinding.of(type, "a.py");
      assertFingerprintsHashTo(
          List.of(FindingCollector.attachFingerprint(finding, files, files)), expected);
    }
  }

  @Test
  void keepsFingerprintsOfReleaseNotFoundErrorsStable() throws IOException {
    Runnable lookup =
        () ->
            new SdistFinder(createFetcher().index()).findPinned(FOO, PREVIOUS.version(), List.of());
    String notFound = ": not found in " + server.indexUrl() + "; ";
    assertErrorFingerprintUsesText(
        lookup, "foo" + notFound + "check its name and which index is configured");
    publish("2", "a.py", "");
    assertErrorFingerprintUsesText(lookup, "foo 1" + notFound + "check the version");
    publish("1", "a.py", "");
    assertErrorFingerprintUsesText(
        lookup,
        "source distribution of foo 1"
            + notFound
            + "it has only wheels; take the published wheel with --only-binary foo");
  }

  @Test
  void keepsFingerprintsOfDownloadErrorsStable() throws IOException {
    WheelToVerify.Published wheel = publish("1", "a.py", "");
    String path = "/files/" + WHEEL;
    String url = server.url(path).toString();
    Map.of(
            403,
                url
                    + ": refuses the request (status 403); check the credentials: in the index's"
                    + " address, in the netrc file, or in pip's configuration",
            451, url + ": answers with status 451",
            404,
                WHEEL
                    + ": not found at "
                    + url
                    + "; the index lists it but does not have it;"
                    + " try again later, or use another --index-url")
        .forEach((status, text) -> {
          FakeIndex.Fault fault = new FakeIndex.Fault.Status(status, Map.of());
          server.injectFaults(path, fault, fault);
          assertErrorFingerprintUsesText(() -> createFetcher().download(wheel), text);
        });
  }

  @Test
  void keepsFingerprintOfDeletedFileErrorStable() {
    URI url = server.url("/files/" + WHEEL);
    DistributionFile file = new DistributionFile(WHEEL, url, List.of(Hash.sha256("0".repeat(64))));
    assertErrorFingerprintUsesText(
        () -> createFetcher().download(FOO, file),
        WHEEL
            + ": not found at "
            + url
            + ", and nowhere else with its hash;"
            + " name a folder that has it with --find-links DIR, or run asaman lock again");
  }

  @Test
  void keepsFingerprintsOfConnectionErrorsStable() {
    IndexHttpClient client =
        new IndexHttpClient(
            configuration,
            Map.of(),
            new Backoff(Duration.ofMillis(1), Duration.ofMillis(2)),
            Map.of());
    String suffix = " (tried " + (configuration.retries() + 1) + " times)" + NETWORK_HINT;
    Map.of(
            new ConnectException(), "cannot be reached" + suffix,
            new ConnectTimeoutException(""), "cannot be reached in time" + suffix,
            new UnknownHostException(), "host name not found" + suffix,
            new SocketTimeoutException(),
                "sends nothing for " + configuration.timeout().toSeconds() + " s" + suffix,
            new IOException("reset"), "the connection was lost (reset)" + suffix,
            new SSLException("expired", new CertificateException()),
                "no secure connection: expired; name the authority's certificate with pip's"
                    + " 'cert' or SSL_CERT_FILE")
        .forEach((error, text) ->
            assertErrorFingerprintUsesText(
                () ->
                    client.get(
                        server.url("/file"),
                        _ -> {
                          throw error;
                        }),
                server.url("/file") + ": " + text));
  }

  @ParameterizedTest
  @CsvSource({
    "text/plain, x, its content type is 'text/plain'",
    "application/vnd.pypi.simple.v1+json, x, not JSON",
    "application/vnd.pypi.simple.v1+json, {}, it lists no files",
    "text/html, <a href=a%zz%00.whl>, it links to a wheel by an invalid name or address"
  })
  void keepsFingerprintsOfIndexParsingErrorsStable(String contentType, String body, String reason) {
    server.addPage("/simple/foo/", contentType, body);
    assertErrorFingerprintUsesText(
        () -> createFetcher().index().listFiles(FOO),
        server.url("/simple/foo/")
            + ": is not a page of a package index: "
            + reason
            + "; check the index url");
  }

  @ParameterizedTest
  @CsvSource({
    "METADATA, Requires-Dist: bar, DEPENDENCY(3:bar)",
    "METADATA, Requires-Dist: bar @ file:///b.zip, 'URL_DEPENDENCY(3:bar,13:file:///b.zip)'",
    "entry_points.txt, [a]|b = c:d, ENTRY_POINT(11:[a] b = c:d)"
  })
  void hashesCodeAndFieldsForNewDecision(String file, String content, String encodedReason)
      throws IOException {
    assertThat(compareWithEmptyWheel("foo-2.dist-info/" + file, content.replace('|', '\n')))
        .map(finding -> finding.fingerprint().orElseThrow().sha256())
        .containsExactly(
            Digest.ofUtf8(new Release(FOO, Version.parse("2")) + "\n\0" + encodedReason).hash());
  }

  @Test
  void keepsBothHashesWhenDownloadErrorIsReworded() {
    FakeIndex.Fault fault = new FakeIndex.Fault.Status(451, Map.of());
    server.injectFaults("/simple/foo/", fault, fault);
    Problem.IndexFailed error =
        (Problem.IndexFailed) catchProblem(() -> createFetcher().index().listFiles(FOO));
    VerificationFinding finding = createFindingForError(error);
    VerificationFinding rewordedFinding =
        createFindingForError(
            new Problem.IndexFailed(error.url(), Message.of("other words"), error.reason()));
    assertThat(rewordedFinding.messageDetail()).isNotEqualTo(finding.messageDetail());
    assertThat(rewordedFinding.fingerprint()).isEqualTo(finding.fingerprint());
  }

  @Test
  void keepsErrorCodeForMissingSdistStable() throws IOException {
    WheelToVerify.Published wheel =
        new WheelToVerify.Published(
            WHEEL, publish("1", "a.py", "").sha256(), Optional.of("0".repeat(64)));
    Problem problem = catchProblem(() -> createFetcher().findWheelAndSdist(wheel));
    assertThat(VerificationErrorClassification.classify(problem).cause()).hasToString("no-sdist");
  }

  @ParameterizedTest
  @CsvSource({
    "METADATA, Requires-Dist: bar, 4, has a new dependency: bar",
    "entry_points.txt, [console_scripts]|foo = foo:main, 4, has a new entry point",
    "METADATA, Requires-Dist: bar, 16, too large to read",
    "entry_points.txt, [console_scripts]|foo = foo:main, 16, too large to read"
  })
  void flagsUpdateThatHidesNewDependencyInHugeMetadataFile(
      String file, String content, int mebibytes, String expected) throws IOException {
    String paddedContent = content.replace('|', '\n') + "\n\n" + "#".repeat(mebibytes << 20);
    assertThat(compareWithEmptyWheel("foo-2.dist-info/" + file, paddedContent))
        .map(finding -> finding.messageDetail().orElseThrow().text())
        .anyMatch(text -> text.contains(expected));
  }

  private static void assertFingerprintsHashTo(
      List<VerificationFinding> findings, String expectedHashPrefix) {
    List<String> fingerprints =
        findings.stream()
            .map(finding -> finding.fingerprint().orElseThrow())
            .map(fingerprint ->
                fingerprint.path() + " " + fingerprint.legacySha256().orElse(fingerprint.sha256()))
            .toList();
    assertThat(Digest.ofUtf8(fingerprints.toString()).hash())
        .as("%s", findings)
        .startsWith(expectedHashPrefix);
  }

  /// Asserts that the fingerprint of a download error is computed from `text`.
  private void assertErrorFingerprintUsesText(Runnable failingFetch, String text) {
    // A fixed hash cannot be expected here, because the text contains the server's random port.
    Problem problem = catchProblem(failingFetch);
    String hashedText =
        new Release(FOO, Version.parse("2"))
            + "\nAbility[words=could not be compared with 1: "
            + text
            + ", key=]";
    assertThat(createFindingForError(problem).fingerprint().orElseThrow().legacySha256())
        .as("'%s' is hashed as '%s'", ProblemFormatter.oneLine(problem), text)
        .contains(Digest.ofUtf8(hashedText).hash());
  }

  private VerificationFinding createFindingForError(Problem problem) {
    return new RiskyPackageUpdateDetector(createFetcher())
        .findNewCapabilities(
            new WheelToVerify.Published("foo-2-py3-none-any.whl", "0".repeat(64), Optional.empty()),
            PREVIOUS,
            () -> {
              throw new AsamanException(problem);
            })
        .getFirst();
  }

  private static Problem catchProblem(Runnable action) {
    return catchThrowableOfType(AsamanException.class, action::run).problem();
  }

  private PublishedDistributionFetcher createFetcher() {
    return new PublishedDistributionFetcher(
        store, new PackageIndexClient(IndexOptionsFixture.DEFAULT, () -> configuration, Map.of()));
  }

  private WheelFileTree openWheel(WheelToVerify.Published wheel) {
    return new WheelFileTree(wheel.filename(), store.verifiedPath(createFetcher().download(wheel)));
  }

  private List<VerificationFinding> compareWithEmptyWheel(String path, String content)
      throws IOException {
    return compare(publish("2", path, content), List.of(publish("1", "empty.py", "")));
  }

  private List<VerificationFinding> compare(
      WheelToVerify.Published wheel, List<WheelToVerify.Published> previousWheels) {
    return new RiskyPackageUpdateDetector(createFetcher())
        .findNewCapabilities(wheel, PREVIOUS, () -> previousWheels);
  }

  private void attest(String version, String repository) {
    server.addPage(
        "/provenance/" + version,
        "application/json",
        """
        {"attestation_bundles": [{"publisher": {"kind": "GitHub", "repository": "%s"}}]}
        """
            .formatted(repository));
  }

  private WheelToVerify.Published publish(String version, String path, String content)
      throws IOException {
    ByteArrayOutputStream buffer = new ByteArrayOutputStream();
    try (ZipOutputStream zip = new ZipOutputStream(buffer)) {
      zip.setLevel(Deflater.NO_COMPRESSION);
      zip.putNextEntry(new ZipEntry(path));
      zip.write(content.getBytes(UTF_8));
    }
    byte[] bytes = buffer.toByteArray();
    String filename = "foo-" + version + "-py3-none-any.whl";
    server.add(
        "foo",
        filename,
        bytes,
        Map.of("provenance", server.url("/provenance/" + version).toString()));
    return new WheelToVerify.Published(filename, FakeIndex.sha256(bytes), Optional.empty());
  }
}
