package org.asaman.engine.index;

import org.asaman.engine.index.settings.IndexUrl;
import org.asaman.engine.index.settings.IndexOptions;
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
import org.asaman.testing.FakeIndex;
import org.asaman.testing.OtherUser;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class IndexClientTest {
  private static final String JSON = "application/vnd.pypi.simple.v1+json";
  private static final ProjectName FOO = ProjectName.of("Foo");
  private static final byte[] CONTENT = {1, 2, 3};

  @TempDir Path folder;
  private final FakeIndex fake = new FakeIndex();

  @AfterEach
  void close() {
    fake.close();
  }

  private IndexClient index(IndexUrl... indexes) {
    return new IndexClient(UsualIndex.OPTIONS, () -> IndexConfiguration.of(indexes), Map.of());
  }

  private List<DistributionFile> files() {
    return index(fake.index()).project(FOO).orElseThrow().files();
  }

  @ParameterizedTest
  @EnumSource
  void readsBothFormsOfTheApi(FakeIndex.Form form) {
    fake.serving(form)
        .add("foo", "foo-1.0.tar.gz", CONTENT, Map.of("requires-python", ">=3.6,<4"))
        .add("foo", "foo-0.9.tar.gz", CONTENT, Map.of("yanked", "broken & bad"));

    List<DistributionFile> files = files();

    assertThat(files)
        .extracting(DistributionFile::filename)
        .containsExactly("foo-0.9.tar.gz", "foo-1.0.tar.gz");
    assertThat(files)
        .extracting(DistributionFile::yanked)
        .containsExactly(Optional.of("broken & bad"), Optional.empty());
    DistributionFile file = files.getLast();
    assertThat(file.url()).isEqualTo(fake.url("/files/foo-1.0.tar.gz"));
    assertThat(file.hashes()).containsExactly(new Hash("sha256", FakeIndex.sha256(CONTENT)));
    assertThat(file.requiresPython()).contains(">=3.6,<4");
  }

  /// pip would install the file under the one name, and uv under the other.
  @Test
  void aFileWithTwoNamesIsRefused() {
    fake.add(
        "foo", "foo-1.0.tar.gz", CONTENT, Map.of("url", "../../files/foo-1.0-py3-none-any.whl"));
    assertThatThrownBy(this::files)
        .isInstanceOf(AsamanException.class)
        .hasMessageContaining("it lists foo-1.0.tar.gz at ");
  }

  /// Some make the resolving of a path take for ever.
  @Test
  void aLinkThatIsLongerThanServersTakeIsIgnored() {
    fake.page(
        "/simple/foo/",
        "text/html",
        "<a href='" + "a/".repeat(5_000) + "foo-1.tar.gz'>x</a><a href='foo-2.tar.gz'>y</a>");

    assertThat(files()).extracting(DistributionFile::filename).containsExactly("foo-2.tar.gz");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "application/vnd.pypi.simple.v2+json | {} | version 2",
        "application/vnd.pypi.simple.v1+json | {\"meta\":{\"api-version\":\"2.0\"},\"files\":[]} | version 2",
        "text/html | <meta name='pypi:repository-version' content='2.1'> | version 2",
        "application/vnd.pypi.simple.v1+json | {\"files\": {}} | lists no files",
        "application/vnd.pypi.simple.v1+json | {\"files\": [ | not JSON",
        "application/vnd.pypi.simple.v1+json | '' | lists no files",
        "application/zip | PK | content type",
      })
  void refusesWhatItDoesNotUnderstand(String type, String content, String explanation) {
    fake.page("/simple/foo/", type, content);

    assertThatThrownBy(this::files)
        .isInstanceOf(AsamanException.class)
        .hasMessageContaining(fake.url("/simple/foo/").toString())
        .hasMessageContaining(explanation);
    assertThat(fake.requestsFor("/simple/foo/")).isOne();
  }

  @Test
  void refusesDeeplyNestedJson() {
    fake.page("/simple/foo/", JSON, "[".repeat(100_000));

    assertThatThrownBy(this::files)
        .isInstanceOf(AsamanException.class)
        .hasMessageContaining("not JSON");
  }

  @Test
  void refusesAPageThatUnpacksToTooMuch() {
    fake.add("foo", "foo-1.tar.gz", CONTENT, Map.of("padding", " ".repeat(65 << 20)));

    assertThatThrownBy(this::files)
        .isInstanceOf(AsamanException.class)
        .hasMessageContaining("64 MiB");
  }

  @Test
  void anIndexMayLieOnThisMachine() throws IOException {
    Path page = Files.createDirectories(folder.resolve("simple/foo"));
    Files.write(page.resolve("foo-1.0.tar.gz"), CONTENT);
    Files.writeString(page.resolve("index.html"), "<a href='foo-1.0.tar.gz'>x</a>");
    IndexClient index = index(IndexUrl.of(folder.resolve("simple").toString()));

    DistributionFile file = index.project(FOO).orElseThrow().files().getFirst();
    index.download(file, List.of(), folder.resolve("target"));

    assertThat(folder.resolve("target")).hasBinaryContent(CONTENT);
    assertThat(index.project(ProjectName.of("bar"))).isEmpty();
  }

  @Test
  void nothingIsAskedBeforeItIsNeeded() {
    IndexOptions options = UsualIndex.onlyFindLinks(folder.toUri());
    IndexClient index =
        new IndexClient(
            options,
            () -> {
              throw new AssertionError("asked for the configuration");
            },
            Map.of());

    assertThat(index.project(FOO)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"foo-1.0.tar.gz", "Foo-1.0-py3-none-any.whl", "foo-1.0.zip"})
  void findLinksListsTheArchivesOfAFolder(String fileName) throws IOException {
    Files.write(folder.resolve(fileName), CONTENT);
    Files.write(folder.resolve("other-1.0.tar.gz"), CONTENT);
    Files.createDirectory(folder.resolve("foo-2.0.tar.gz"));

    List<DistributionFile> files = linked(folder.toString());

    assertThat(files).extracting(DistributionFile::filename).containsExactly(fileName);
    assertThat(files.getFirst().url()).isEqualTo(folder.resolve(fileName).toUri());
    assertThat(files.getFirst().hashes()).contains(new Hash("sha256", FakeIndex.sha256(CONTENT)));
  }

  @Test
  void aFileThatAStrangerPutIntoASharedFolderIsRefused() throws IOException {
    Path theirs = Files.write(folder.resolve("foo-1.0.tar.gz"), CONTENT);
    Files.write(folder.resolve("bar-1.0.tar.gz"), CONTENT);
    OtherUser.owns(theirs);
    assertThat(linked(folder.toString())).hasSize(1);
    Files.setAttribute(folder, "unix:mode", 01777);
    assertThatThrownBy(() -> linked(folder.toString()))
        .isInstanceOf(AsamanException.class)
        .hasMessageContaining(theirs + ": belongs to ");
    assertThat(linked(theirs.toString())).as("it is named itself").hasSize(1);
  }

  @Test
  void findLinksReadsPagesAndSingleFiles() throws IOException {
    Files.write(folder.resolve("foo-1.tar.gz"), CONTENT);
    Path page = Files.writeString(folder.resolve("page.html"), "<a href='foo-1.tar.gz'>x</a>");
    fake.page("/links", "text/html", "<a href='foo-2.tar.gz'>x</a><a href='bar-2.tar.gz'>y</a>");

    assertThat(linked(page.toString()))
        .extracting(DistributionFile::filename)
        .containsExactly("foo-1.tar.gz");
    assertThat(linked(folder.resolve("foo-1.tar.gz").toUri().toString())).hasSize(1);
    assertThat(linked(fake.url("/links").toString()))
        .extracting(DistributionFile::filename)
        .containsExactly("foo-2.tar.gz");
  }

  @Test
  void findLinksThatLeadNowhereAreAProblem() {
    assertThatThrownBy(() -> linked(folder.resolve("missing").toString()))
        .isInstanceOf(AsamanException.class)
        .hasMessageContaining("--find-links");
    assertThatThrownBy(() -> linked(fake.url("/missing").toString()))
        .isInstanceOf(AsamanException.class)
        .hasMessageContaining("--find-links");
  }

  private List<DistributionFile> linked(String location) {
    IndexOptions options = UsualIndex.onlyFindLinks(IndexOptions.location(location));
    return new IndexClient(options, () -> IndexConfiguration.of().with(options), Map.of())
        .project(FOO)
        .orElseThrow()
        .files();
  }
}
