package org.asaman.host.sdist;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.asaman.formats.digest.Digest;
import org.asaman.host.cache.DiskCacheStore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UncompressedSdistTarballTest {
  @TempDir Path folder;

  private void runShell(String script) throws Exception {
    Process shell =
        new ProcessBuilder("sh", "-ec", script)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(shell.getInputStream().readAllBytes(), UTF_8);
    assertThat(shell.waitFor()).as(output).isZero();
  }

  private Digest createSdist(DiskCacheStore store, String script) throws Exception {
    runShell("mkdir a-1; cd a-1; echo x > setup.py; " + script + "; cd ..; tar czf a-1.tar.gz a-1");
    return store.putFile(folder.resolve("a-1.tar.gz"));
  }

  @Test
  void extractingWithTarRestoresOriginalFiles() throws Exception {
    try (DiskCacheStore store = DiskCacheStore.open(folder.resolve("store"))) {
      Digest sdist =
          createSdist(
              store,
              "mkdir empty sub; for n in 95 96 97 200; do f=sub/$(printf %0${n}d 0); head -c $((n + 416)) /dev/zero > $f; ln -s $f l$n; done;"
                  + " ln -s ../setup.py sub/up; echo y > \"$(printf 'gr\\303\\274n x')\"; echo z > run; chmod +x run");
      UncompressedSdistTarball tarball =
          UncompressedSdistTarball.repack("a-1.tar.gz", sdist, store).orElseThrow();
      runShell(
          "mkdir out; LC_ALL=C tar -C out -xmf '"
              + store.verifiedPath(tarball.tar())
              + "'; diff -r --no-dereference a-1 out; test -x out/run; test ! -x out/setup.py");
      assertThat(store.has(tarball.files().findFile("setup.py").orElseThrow())).isTrue();
      assertThat(store.has(tarball.files().findFile("run").orElseThrow())).isFalse();
      assertThat(tarball.files()).isEqualTo(SdistReader.read("a-1.tar.gz", "a", sdist, store));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "touch Cargo.toml",
        "ln setup.py same.py",
        "ln -s setup.py PKG-INFO",
        "head -c 9000000 /dev/zero > large"
      })
  void skipsSdistWithCargoTomlHugeFileOrUnsupportedLink(String script) throws Exception {
    try (DiskCacheStore store = DiskCacheStore.open(folder.resolve("store"))) {
      assertThat(UncompressedSdistTarball.repack("a-1.tar.gz", createSdist(store, script), store))
          .isEmpty();
    }
  }
}
