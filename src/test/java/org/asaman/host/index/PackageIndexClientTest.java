package org.asaman.host.index;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.host.index.settings.IndexUrl;
import org.asaman.host.index.settings.PackageIndexOptions;
import org.asaman.testing.FakeIndex;
import org.asaman.testing.FileOwnerChanger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class PackageIndexClientTest {
  private static final String JSON_MEDIA_TYPE = "application/vnd.pypi.simple.v1+json";
  private static final ProjectName FOO = ProjectName.of("Foo");
  private static final byte[] CONTENT = {1, 2, 3};

  @TempDir Path folder;
  private final FakeIndex server = new FakeIndex();

  @AfterEach
  void close() {
    server.close();
  }

  private PackageIndexClient createClient(IndexUrl... indexes) {
    return new PackageIndexClient(
        IndexOptionsFixture.DEFAULT, () -> IndexConfiguration.of(indexes), Map.of());
  }

  private List<DistributionFile> listFiles() {
    return createClient(server.indexUrl()).findProject(FOO).orElseThrow().files();
  }

  @ParameterizedTest
  @EnumSource
  void parsesJsonAndHtmlPages(FakeIndex.PageFormat form) {
    server
        .setPageFormat(form)
        .add("foo", "foo-1.0.tar.gz", CONTENT, Map.of("requires-python", ">=3.6,<4"))
        .add("foo", "foo-0.9.tar.gz", CONTENT, Map.of("yanked", "broken & bad"));

    List<DistributionFile> files = listFiles();

    assertThat(files)
        .extracting(DistributionFile::filename)
        .containsExactly("foo-0.9.tar.gz", "foo-1.0.tar.gz");
    assertThat(files)
        .extracting(DistributionFile::yanked)
        .containsExactly(Optional.of("broken & bad"), Optional.empty());
    DistributionFile file = files.getLast();
    assertThat(file.url()).isEqualTo(server.url("/files/foo-1.0.tar.gz"));
    assertThat(file.hashes()).containsExactly(new Hash("sha256", FakeIndex.sha256(CONTENT)));
    assertThat(file.requiresPython()).contains(">=3.6,<4");
  }

  /// The index entry has an sdist's `filename` but a wheel's `url`. pip goes by the URL and uv by
  /// the file name, so they would install it differently.
  @Test
  void rejectsFilenameThatDiffersFromUrl() {
    server.add(
        "foo", "foo-1.0.tar.gz", CONTENT, Map.of("url", "../../files/foo-1.0-py3-none-any.whl"));
    assertThatThrownBy(this::listFiles)
        .isInstanceOf(AsamanException.class)
        .hasMessageContaining("the file name foo-1.0.tar.gz does not match its URL ");
  }

  /// A link with thousands of path segments must be skipped, because resolving it could take
  /// extremely long.
  @Test
  void ignoresExtremelyLongLinkOnIndexPage() {
    server.addPage(
        "/simple/foo/",
        "text/html",
        "<a href='" + "a/".repeat(5_000) + "foo-1.tar.gz'>x</a><a href='foo-2.tar.gz'>y</a>");

    assertThat(listFiles()).extracting(DistributionFile::filename).containsExactly("foo-2.tar.gz");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "application/vnd.pypi.simple.v2+json | {} | version 2",
        "application/vnd.pypi.simple.v1+json | {\"meta\":{\"api-version\":\"2.0\"},\"files\":[]} | version 2",
        "text/html | <meta name='pypi:repository-version' content='2.1'> | version 2",
        "application/vnd.pypi.simple.v1+json | {\"files\": {}} | `files` list is missing",
        "application/vnd.pypi.simple.v1+json | {\"files\": [ | invalid JSON",
        "application/vnd.pypi.simple.v1+json | '' | `files` list is missing",
        "application/zip | PK | content type",
      })
  void rejectsMalformedOrUnsupportedPage(
      String contentType, String content, String expectedMessage) {
    server.addPage("/simple/foo/", contentType, content);

    assertThatThrownBy(this::listFiles)
        .isInstanceOf(AsamanException.class)
        .hasMessageContaining(server.url("/simple/foo/").toString())
        .hasMessageContaining(expectedMessage);
    assertThat(server.countRequests("/simple/foo/")).isOne();
  }

  @Test
  void rejectsDeeplyNestedJson() {
    server.addPage("/simple/foo/", JSON_MEDIA_TYPE, "[".repeat(100_000));

    assertThatThrownBy(this::listFiles)
        .isInstanceOf(AsamanException.class)
        .hasMessageContaining("invalid JSON");
  }

  @Test
  void rejectsPageOverDecompressedSizeLimit() {
    server.add("foo", "foo-1.tar.gz", CONTENT, Map.of("padding", " ".repeat(65 << 20)));

    assertThatThrownBy(this::listFiles)
        .isInstanceOf(AsamanException.class)
        .hasMessageContaining("64 MiB");
  }

  @Test
  void downloadsFromIndexInLocalFolder() throws IOException {
    Path projectFolder = Files.createDirectories(folder.resolve("simple/foo"));
    Files.write(projectFolder.resolve("foo-1.0.tar.gz"), CONTENT);
    Files.writeString(projectFolder.resolve("index.html"), "<a href='foo-1.0.tar.gz'>x</a>");
    PackageIndexClient index = createClient(IndexUrl.of(folder.resolve("simple").toString()));

    DistributionFile file = index.findProject(FOO).orElseThrow().files().getFirst();
    index.download(file, List.of(), folder.resolve("target"));

    assertThat(folder.resolve("target")).hasBinaryContent(CONTENT);
    assertThat(index.findProject(ProjectName.of("bar"))).isEmpty();
  }

  @Test
  void readsFindLinksFolderWithoutLoadingPipConfig() {
    PackageIndexOptions options = IndexOptionsFixture.onlyFindLinks(folder.toUri());
    PackageIndexClient index =
        new PackageIndexClient(
            options,
            () -> {
              throw new AssertionError("asked for the configuration");
            },
            Map.of());

    assertThat(index.findProject(FOO)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"foo-1.0.tar.gz", "Foo-1.0-py3-none-any.whl", "foo-1.0.zip"})
  void listsProjectArchivesInFindLinksFolder(String fileName) throws IOException {
    Files.write(folder.resolve(fileName), CONTENT);
    Files.write(folder.resolve("other-1.0.tar.gz"), CONTENT);
    Files.createDirectory(folder.resolve("foo-2.0.tar.gz"));

    List<DistributionFile> files = listFindLinksFiles(folder.toString());

    assertThat(files).extracting(DistributionFile::filename).containsExactly(fileName);
    assertThat(files.getFirst().url()).isEqualTo(folder.resolve(fileName).toUri());
    assertThat(files.getFirst().hashes()).contains(new Hash("sha256", FakeIndex.sha256(CONTENT)));
  }

  @Test
  void rejectsSdistOwnedByAnotherUserInWorldWritableFolder() throws IOException {
    Path otherUsersFile = Files.write(folder.resolve("foo-1.0.tar.gz"), CONTENT);
    Files.write(folder.resolve("bar-1.0.tar.gz"), CONTENT);
    FileOwnerChanger.assignToOtherUser(otherUsersFile);
    assertThat(listFindLinksFiles(folder.toString())).hasSize(1);
    Files.setAttribute(folder, "unix:mode", 01777);
    assertThatThrownBy(() -> listFindLinksFiles(folder.toString()))
        .isInstanceOf(AsamanException.class)
        .hasMessageContainingAll(otherUsersFile + ": refusing to use", "it belongs to ");
    assertThat(listFindLinksFiles(otherUsersFile.toString())).as("it is named itself").hasSize(1);
  }

  @Test
  void findLinksAcceptsHtmlPageOrSingleArchive() throws IOException {
    Files.write(folder.resolve("foo-1.tar.gz"), CONTENT);
    Path page = Files.writeString(folder.resolve("page.html"), "<a href='foo-1.tar.gz'>x</a>");
    server.addPage(
        "/links", "text/html", "<a href='foo-2.tar.gz'>x</a><a href='bar-2.tar.gz'>y</a>");

    assertThat(listFindLinksFiles(page.toString()))
        .extracting(DistributionFile::filename)
        .containsExactly("foo-1.tar.gz");
    assertThat(listFindLinksFiles(folder.resolve("foo-1.tar.gz").toUri().toString())).hasSize(1);
    assertThat(listFindLinksFiles(server.url("/links").toString()))
        .extracting(DistributionFile::filename)
        .containsExactly("foo-2.tar.gz");
  }

  @Test
  void rejectsMissingFindLinksLocation() {
    assertThatThrownBy(() -> listFindLinksFiles(folder.resolve("missing").toString()))
        .isInstanceOf(AsamanException.class)
        .hasMessageContaining("--find-links");
    assertThatThrownBy(() -> listFindLinksFiles(server.url("/missing").toString()))
        .isInstanceOf(AsamanException.class)
        .hasMessageContaining("--find-links");
  }

  private List<DistributionFile> listFindLinksFiles(String location) {
    PackageIndexOptions options =
        IndexOptionsFixture.onlyFindLinks(PackageIndexOptions.parseLocation(location));
    return new PackageIndexClient(
            options, () -> IndexConfiguration.of().withOptions(options), Map.of())
        .findProject(FOO)
        .orElseThrow()
        .files();
  }
}
