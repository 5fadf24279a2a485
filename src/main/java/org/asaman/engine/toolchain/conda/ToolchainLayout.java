package org.asaman.engine.toolchain.conda;

import java.util.List;
import org.asaman.engine.execution.action.MerkleDirectory.Node;
import org.asaman.engine.execution.action.MerkleTreeStore;
import org.asaman.engine.execution.action.MerkleTreeBuilder;
import org.asaman.engine.toolchain.platform.Platform;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.resource.Resource;

/// Merges unpacked packages into one folder, and gives their programs the usual names.
record ToolchainLayout(CacheStore store) {
  /// The folder that builds have on their PATH.
  static final String PROGRAMS = "path";

  static final String TARGET = Platform.BUILD_HOST.triple("conda");
  private static final List<String> PREFIXES =
      List.of("", Platform.BUILD_HOST.multiarch() + "-", Platform.BUILD_HOST.triple("pc") + "-");
  private static final List<String> COMPILERS = List.of("cc", "gcc", "c++", "g++");
  private static final List<String> RUST = List.of("cargo", "rustc", "rustdoc");

  Digest of(List<Digest> packages) {
    MerkleTreeStore folders = new MerkleTreeStore(store);
    Digest merged = packages.stream().reduce(folders::merge).orElseThrow();
    MerkleTreeBuilder added = new MerkleTreeBuilder();
    if (folders.read(merged).get("bin") instanceof Node.Folder(Digest bin)) {
      for (String name : folders.read(bin).keySet()) {
        if (RUST.contains(name)) {
          added.symlink(PROGRAMS + "/" + name, "../bin/" + name);
        } else if (name.matches(TARGET + "-\\w.*")) {
          PREFIXES.forEach(prefix ->
              added.symlink(
                  PROGRAMS + "/" + prefix + name.substring(TARGET.length() + 1), "../bin/" + name));
        }
      }
    }
    Digest script =
        store.putText(
            Resource.text("engine/toolchain/compiler.sh")
                .replace("@TRIPLE@", Platform.BUILD_HOST.triple("conda"))
                .replace("@MULTIARCH@", Platform.BUILD_HOST.multiarch()));
    PREFIXES.forEach(prefix ->
        COMPILERS.forEach(name -> added.executableFile(PROGRAMS + "/" + prefix + name, script)));
    // Debian keeps one of Python's headers among those of the system, where this compiler does not
    // look.
    for (int minor = 8; minor < 30; minor++) {
      String header =
          "/usr/include/" + Platform.BUILD_HOST.multiarch() + "/python3." + minor + "/pyconfig.h";
      added.file(
          Platform.BUILD_HOST.sysroot() + header, store.putText("#include \"" + header + "\"\n"));
    }
    return folders.merge(merged, added.store(store));
  }
}
