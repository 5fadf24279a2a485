package org.asaman.build.conda;

import java.util.List;
import org.asaman.build.execution.action.MerkleTreeBuilder;
import org.asaman.build.execution.action.MerkleTreeStore;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.resource.ClasspathResources;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.platform.LinuxTargetPlatform;

/// Merges unpacked conda packages into one toolchain folder, and exposes their programs under
/// standard names, such as `gcc` for `x86_64-conda-linux-gnu-gcc`.
record ToolchainFolderAssembler(DiskCacheStore store) {
  /// The toolchain subfolder that is put on a build's `PATH`.
  static final String PROGRAMS_FOLDER = "path";

  static final String TARGET_TRIPLE = LinuxTargetPlatform.BUILD_HOST.triple("conda");
  private static final String MULTIARCH = LinuxTargetPlatform.BUILD_HOST.multiarch();
  private static final List<String> PROGRAM_PREFIXES =
      List.of("", MULTIARCH + "-", LinuxTargetPlatform.BUILD_HOST.triple("pc") + "-");
  private static final List<String> COMPILERS = List.of("cc", "gcc", "c++", "g++");
  private static final List<String> RUST_PROGRAMS = List.of("cargo", "rustc", "rustdoc");

  Digest buildTree(List<Digest> packageTrees) {
    MerkleTreeStore treeStore = new MerkleTreeStore(store);
    Digest mergedTree = packageTrees.stream().reduce(treeStore::merge).orElseThrow();
    MerkleTreeBuilder overlay = new MerkleTreeBuilder();
    for (String name : treeStore.readEntries(mergedTree, "bin").keySet()) {
      if (RUST_PROGRAMS.contains(name)) {
        overlay.addSymlink(PROGRAMS_FOLDER + "/" + name, "../bin/" + name);
      } else if (name.matches(TARGET_TRIPLE + "-\\w.*")) {
        PROGRAM_PREFIXES.forEach(prefix ->
            overlay.addSymlink(
                PROGRAMS_FOLDER + "/" + prefix + name.substring(TARGET_TRIPLE.length() + 1),
                "../bin/" + name));
      }
    }
    Digest compilerWrapper =
        store.putText(
            ClasspathResources.text("engine/toolchain/compiler.sh")
                .replace("@TRIPLE@", TARGET_TRIPLE)
                .replace("@MULTIARCH@", MULTIARCH));
    PROGRAM_PREFIXES.forEach(prefix ->
        COMPILERS.forEach(
            name -> overlay.addExecutable(PROGRAMS_FOLDER + "/" + prefix + name, compilerWrapper)));
    // Debian keeps pyconfig.h under /usr/include/x86_64-linux-gnu, but conda's GCC searches only
    // its own sysroot. Add a stub pyconfig.h to that sysroot for each Python from 3.8 to 3.29. Each
    // stub has just an `#include` of Debian's header.
    for (int minor = 8; minor < 30; minor++) {
      String header = "/usr/include/" + MULTIARCH + "/python3." + minor + "/pyconfig.h";
      overlay.addFile(
          LinuxTargetPlatform.BUILD_HOST.sysroot() + header,
          store.putText("#include \"" + header + "\"\n"));
    }
    return treeStore.merge(mergedTree, overlay.store(store));
  }
}
