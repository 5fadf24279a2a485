package org.asaman.build.conda;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.asaman.build.execution.action.MerkleTreeBuilder;
import org.asaman.build.execution.action.MerkleTreeStore;
import org.asaman.formats.digest.Digest;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.pins.CondaPackage;
import org.asaman.host.pins.ToolchainSpec;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class NativeLibraryVersionCheckTest {
  @TempDir Path folder;

  /// The build requires the conda package `libdb=2`, which depends on version 2 of `libdb-core`.
  /// Each row adds one more package. The columns are:
  /// - the added package, as `NAME-VERSION`
  /// - the file that it contains
  /// - the package that it depends on, if any
  /// - the expected error, if any
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          db-1          | lib/libdb.so.2     | ''        | db 1 contains its own lib/libdb.so.2
          old-1         | lib/libdb.a        | ''        | old 1 contains its own lib/libdb.a
          old-1         | lib64/libdb.so     | ''        | old 1 contains its own lib64/libdb.so
          old-1         | include/db/db.h    | ''        | old 1 contains its own include/db/db.h
          old-1         | bin/db-config      | ''        | old 1 contains its own bin/db-config
          old-1         | x86_64-conda-linux-gnu/sysroot/usr/include/db/db.h | '' | old 1 contains its own
          libdb-core-1  | lib/libcore.so     | ''        | libdb-core 1 does not satisfy libdb=2
          libdb-devel-1 | include/more.h     | libdb 1 0 | libdb-devel 1 does not satisfy libdb=2
          libdb-devel-1 | include/more.h     | libdb[version=\\"==1\\"]      | libdb-devel 1 does not satisfy
          libdb-devel-1 | include/more.h     | libdb[build=0, version=1]  | libdb-devel 1 does not satisfy
          user-1        | lib/libuser.so     | libdb[version=\\"1.*\\"]      | ''
          user-1        | lib/libuser.so     | libdb[version=\\">=1\\"]      | ''
          libdb-devel-2 | lib/libdb.so       | libdb 2 0 | ''
          libdb1-1      | lib/libdb.so.1     | ''        | ''
          user-1        | lib/libuser.so     | libdb >=1 | ''
          sysroot_linux-64-1 | x86_64-conda-linux-gnu/sysroot/usr/include/db/db.h | '' | ''
          """)
  void detectsPackageThatShipsWrongLibraryVersion(
      String release, String file, String dependency, String expectedViolation) throws IOException {
    try (DiskCacheStore store = DiskCacheStore.open(folder.resolve("store"))) {
      SequencedMap<CondaPackage, Digest> trees = new LinkedHashMap<>();
      trees.put(
          pin("libdb-2"),
          storePackageTree(
              store, "libdb-core 2 0", "lib/libdb.so.2", "include/db/db.h", "bin/db-config"));
      trees.put(pin(release), storePackageTree(store, dependency, file));
      NativeLibraryVersionCheck versionCheck =
          new NativeLibraryVersionCheck(
              new MerkleTreeStore(store),
              new CondaFileLocator(store),
              ToolchainSpec.DEFAULT,
              trees,
              (pin, requirement) -> requirement.equals(pin.displayName().replace(' ', '=')));
      assertThat(versionCheck.findViolations(CondaRequirement.Kind.NAMED.of("libdb=2")))
          .hasSize(expectedViolation.isEmpty() ? 0 : 1)
          .allMatch(message -> message.startsWith(expectedViolation));
    }
  }

  private static CondaPackage pin(String release) {
    return new CondaPackage("linux-64/" + release + "-0.conda", Digest.ofUtf8(release));
  }

  private static Digest storePackageTree(DiskCacheStore store, String dependency, String... files) {
    MerkleTreeBuilder tree = new MerkleTreeBuilder();
    tree.addFile("info/index.json", store.putText("{\"depends\": [\"" + dependency + "\"]}"));
    for (String file : files) {
      tree.addFile(file, store.putText(file + dependency));
    }
    return tree.store(store);
  }
}
