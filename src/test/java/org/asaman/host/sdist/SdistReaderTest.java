package org.asaman.host.sdist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.asaman.formats.archive.CanonicalZipWriter;
import org.asaman.formats.archive.CanonicalZipWriter.Content;
import org.asaman.formats.archive.CanonicalZipWriter.Item;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.sdist.SourceTree.Entry;
import org.asaman.testing.FileSystemStyle;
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

  private DiskCacheStore store;

  @BeforeEach
  void setUp() {
    store = DiskCacheStore.open(folder.resolve("store"));
  }

  @AfterEach
  void tearDown() {
    store.close();
  }

  @Test
  void readsOrderOfFileTimesFromTarAndZip() throws Exception {
    SourceTree _ = createAndReadTar("add('p-1/old', mtime=-5)\nadd('p-1/new', mtime=1700000000.5)");
    Path zip = folder.resolve("p-1.zip");
    try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(zip))) {
      for (int second : List.of(0, 4)) {
        ZipEntry entry = new ZipEntry("p-1/" + second);
        entry.setTimeLocal(LocalDateTime.of(2024, 1, 1, 0, 0, second));
        out.putNextEntry(entry);
      }
    }

    assertThat(readAges(folder.resolve("p-1.tar.gz")))
        .isEqualTo(Map.of("old", 120_000_000L, "new", 59_500_000L));
    assertThat(readAges(zip)).isEqualTo(Map.of("0", 64_000_000L, "4", 60_000_000L));
  }

  private Map<String, Long> readAges(Path sdist) {
    return SdistReader.readWithTimes(sdist.toString(), store.putFile(sdist), store).times().ages();
  }

  @Test
  void stripsTopLevelFolderFromPaths() throws Exception {
    SourceTree tree =
        createAndReadTar(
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
    expected.put("link", new Entry.Symlink("run"));
    expected.put("empty", new Entry.Folder());
    assertThat(tree.entries()).isEqualTo(expected);
    assertThat(store.read(Digest.ofUtf8("setup")))
        .isEqualTo("setup".getBytes(StandardCharsets.UTF_8));
  }

  @ParameterizedTest
  @EnumSource
  void readsSdistOnUnixAndWindowsFileSystems(FileSystemStyle style) throws IOException {
    Path styledFolder = style.createInMemoryFolder();
    Path sdist = new SdistBuilder("demo", "1.0").file("sub/folder/file", "x").write(styledFolder);
    try (DiskCacheStore styledStore = DiskCacheStore.open(styledFolder.resolve("store"))) {
      SourceTree tree =
          SdistReader.read("demo-1.0.tar.gz", "demo", styledStore.putFile(sdist), styledStore);

      assertThat(tree.entries().keySet()).contains("backend/own.py", "sub/folder/file");
      assertThat(PyprojectBuildSystem.read(tree, styledStore, "demo").backend()).isEqualTo("own");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"%s/planted.tar.gz", "../../../planted.tar.gz", "no/such/folder.tar.gz"})
  void archiveFileNameCannotCausePathTraversal(String name) throws IOException {
    Path sdist = new SdistBuilder("demo", "1.0").write(folder);
    String path = name.formatted(folder);

    SourceTree tree = SdistReader.read(path, "demo", store.putFile(sdist), store);

    assertThat(tree.entries().keySet()).contains("backend/own.py");
    assertThat(SdistFileListing.read(path, store.putFile(sdist), store).files())
        .containsKey("backend/own.py");
    assertThat(folder.resolve("planted.tar.gz")).doesNotExist();
  }

  @Test
  void readsZipArchives() throws IOException {
    Path file = writeZip("p-1/setup.py", "p-1/d/a");

    SourceTree tree = read(file);

    assertThat(tree.entries().keySet()).containsExactly("d/a", "setup.py");
  }

  @Test
  void rejectsMultipleTopLevelFolders() throws IOException {
    Path file = writeZip("p-1/setup.py", "q-1/setup.py");

    assertRejected(file, "q-1/setup.py", "beside the top folder 'p-1'");
  }

  @Test
  void rejectsFilesOutsideTopLevelFolder() throws IOException {
    assertRejected(writeZip("p-1/setup.py", "setup.py"), "setup.py", "beside the top folder");
    assertRejected(writeZip("setup.py"), "setup.py", "beside the top folder");
  }

  @Test
  void rejectsEmptyArchive() throws IOException {
    assertRejected(writeZip(), "", "holds no source");
    assertThatThrownBy(() -> createAndReadTar("")).hasMessageContaining("holds no source");
    assertThatThrownBy(() -> createAndReadTar("add('p-1', type=tarfile.DIRTYPE)"))
        .hasMessageContaining("holds no source");
  }

  @Test
  void cleansUpTemporaryFilesAfterCorruptArchive() throws IOException {
    Path file = writeZip("p-1/a");
    byte[] bytes = Files.readAllBytes(file);
    // Corrupt the first content byte, after the 30-byte zip header and the 5-byte name.
    bytes[30 + 5] ^= 1;
    Files.write(file, bytes);

    assertRejected(file, "p-1/a", "CRC-32");
    try (Stream<Path> tempFiles = Files.walk(store.root().resolve("tmp"))) {
      assertThat(tempFiles.filter(Files::isRegularFile))
          .allSatisfy(path -> assertThat(path).isEmptyFile());
    }
  }

  private void assertRejected(Path file, String member, String message) {
    assertThatThrownBy(() -> read(file))
        .isInstanceOf(AsamanException.class)
        .hasMessageContaining(member)
        .hasMessageContaining(message);
  }

  private SourceTree read(Path file) {
    String name = file.getFileName().toString();
    return SdistReader.read(name, name, store.putFile(file), store);
  }

  private Path writeZip(String... names) throws IOException {
    Path file = folder.resolve("p-1.zip");
    List<Item> items =
        Stream.of(names)
            .map(name -> new Item(name, Content.of(name.getBytes(StandardCharsets.UTF_8))))
            .toList();
    CanonicalZipWriter.write(file, items, 0);
    return file;
  }

  private SourceTree createAndReadTar(String addMembersScript) throws Exception {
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
            + addMembersScript.indent(4);
    Process python =
        new ProcessBuilder("python3", "-c", script, file.toString()).inheritIO().start();
    assertThat(python.waitFor()).isZero();
    return read(file);
  }
}
