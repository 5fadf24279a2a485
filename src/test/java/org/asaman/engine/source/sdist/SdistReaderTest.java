package org.asaman.engine.source.sdist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.asaman.engine.source.sdist.SourceTree.Entry;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.archive.CanonicalZipWriter;
import org.asaman.formats.archive.CanonicalZipWriter.Content;
import org.asaman.formats.archive.CanonicalZipWriter.Item;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.testing.PathStyle;
import org.asaman.testing.SdistBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class SdistReaderTest {
  @TempDir Path folder;

  private CacheStore store;

  @BeforeEach
  void open() {
    store = CacheStore.open(folder.resolve("store"));
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void readsTheTreeBelowTheTopFolderIntoTheStore() throws Exception {
    SourceTree tree =
        read(
            """
            add('p-1', type=tarfile.DIRTYPE)
            add('p-1/setup.py', b'setup')
            add('p-1/run', b'run', mode=0o755)
            add('p-1/same', type=tarfile.LNKTYPE, linkname='p-1/run')
            add('p-1/link', type=tarfile.SYMTYPE, linkname='./run')
            add('p-1/empty', type=tarfile.DIRTYPE)
            """);

    TreeMap<String, Entry> expected = new TreeMap<>();
    expected.put("setup.py", new Entry.File(Digest.ofUtf8("setup")));
    expected.put("run", new Entry.File(Digest.ofUtf8("run"), /* executable= */ true));
    expected.put("same", new Entry.File(Digest.ofUtf8("run"), /* executable= */ true));
    expected.put("link", new Entry.Link("run"));
    expected.put("empty", new Entry.Folder());
    assertThat(tree.entries()).isEqualTo(expected);
    assertThat(store.read(Digest.ofUtf8("setup")))
        .isEqualTo("setup".getBytes(StandardCharsets.UTF_8));
  }

  @ParameterizedTest
  @EnumSource
  void readsTheSameTreeWithThePathsOfEverySystem(PathStyle style) throws IOException {
    Path other = style.newFolder();
    Path sdist = new SdistBuilder("demo", "1.0").file("sub/folder/file", "x").write(other);
    try (CacheStore kept = CacheStore.open(other.resolve("store"))) {
      SourceTree tree = SdistReader.read("demo-1.0.tar.gz", "demo", kept.putFile(sdist), kept);

      assertThat(tree.entries().keySet()).contains("backend/own.py", "sub/folder/file");
      assertThat(BuildSystemTable.read(tree, kept, "demo").backend()).isEqualTo("own");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"%s/planted.tar.gz", "../../../planted.tar.gz", "no/such/folder.tar.gz"})
  void aNameLeadsNowhere(String name) throws IOException {
    Path sdist = new SdistBuilder("demo", "1.0").write(folder);
    String path = name.formatted(folder);

    SourceTree tree = SdistReader.read(path, "demo", store.putFile(sdist), store);

    assertThat(tree.entries().keySet()).contains("backend/own.py");
    assertThat(SdistListing.read(path, store.putFile(sdist), store).files())
        .containsKey("backend/own.py");
    assertThat(folder.resolve("planted.tar.gz")).doesNotExist();
  }

  @Test
  void readsZips() throws IOException {
    Path file = zip("p-1/setup.py", "p-1/d/a");

    SourceTree tree = read(file);

    assertThat(tree.entries().keySet()).containsExactly("d/a", "setup.py");
  }

  @Test
  void refusesTwoTopFolders() throws IOException {
    Path file = zip("p-1/setup.py", "q-1/setup.py");

    assertRefused(file, "q-1/setup.py", "beside the top folder 'p-1'");
  }

  @Test
  void refusesFilesBesideTheTopFolder() throws IOException {
    assertRefused(zip("p-1/setup.py", "setup.py"), "setup.py", "beside the top folder");
    assertRefused(zip("setup.py"), "setup.py", "beside the top folder");
  }

  @Test
  void refusesAnArchiveOfNothing() throws IOException {
    assertRefused(zip(), "", "holds no source");
    assertThatThrownBy(() -> read("")).hasMessageContaining("holds no source");
    assertThatThrownBy(() -> read("add('p-1', type=tarfile.DIRTYPE)"))
        .hasMessageContaining("holds no source");
  }

  @Test
  void leavesNoTemporaryFileOfWhatIsRefused() throws IOException {
    Path file = zip("p-1/a");
    byte[] bytes = Files.readAllBytes(file);
    bytes[30 + 5] ^= 1; // the content, after its header and name
    Files.write(file, bytes);

    assertRefused(file, "p-1/a", "CRC-32");
    try (Stream<Path> all = Files.walk(store.root().resolve("tmp"))) {
      assertThat(all.filter(Files::isRegularFile))
          .allSatisfy(path -> assertThat(path).isEmptyFile());
    }
  }

  private void assertRefused(Path file, String member, String what) {
    assertThatThrownBy(() -> read(file))
        .isInstanceOf(AsamanException.class)
        .hasMessageContaining(member)
        .hasMessageContaining(what);
  }

  private SourceTree read(Path file) {
    String name = file.getFileName().toString();
    return SdistReader.read(name, name, store.putFile(file), store);
  }

  private Path zip(String... names) throws IOException {
    Path file = folder.resolve("p-1.zip");
    List<Item> items =
        Stream.of(names)
            .map(name -> new Item(name, Content.of(name.getBytes(StandardCharsets.UTF_8))))
            .toList();
    CanonicalZipWriter.write(file, items, 0);
    return file;
  }

  private SourceTree read(String members) throws Exception {
    Path file = folder.resolve("p-1.tar.gz");
    String script =
        """
        import io, sys, tarfile
        with tarfile.open(sys.argv[1], 'w:gz') as t:
            def add(name, content=b'', **fields):
                member = tarfile.TarInfo(name)
                member.size = len(content)
                for key, value in fields.items():
                    setattr(member, key, value)
                t.addfile(member, io.BytesIO(content))
        """
            + members.indent(4);
    Process python =
        new ProcessBuilder("python3", "-c", script, file.toString()).inheritIO().start();
    assertThat(python.waitFor()).isZero();
    return read(file);
  }
}
