package org.asaman.build.conda;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.TreeMap;
import org.asaman.build.conda.cross.NativeOrCrossBuildStrategy;
import org.asaman.build.execution.action.MerkleTreeBuilder;
import org.asaman.build.execution.action.MerkleTreeDirectory.Node;
import org.asaman.build.execution.action.MerkleTreeStore;
import org.asaman.build.execution.sandbox.RootfsDirectory;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.resource.ClasspathResources;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.pins.CondaPackage;
import org.asaman.host.pins.ToolchainSpec;
import org.asaman.host.platform.LinuxTargetPlatform;

/// Assembles a Linux root file system from conda packages. The packages are merged into `/usr`, and
/// glibc comes from the sysroot package.
///
/// Edit with care: any change to the layout can change the bytes of the wheels built in it.
record CondaRootfsAssembler(
    DiskCacheStore store, CondaFileLocator fileLocator, ToolchainSpec spec) {
  private static final String SYSROOT = LinuxTargetPlatform.BUILD_HOST.sysroot();

  /// Maps each symlink's path to its target. The targets are relative, so they also resolve when
  /// the rootfs is not mounted at `/`.
  private static final Map<String, String> SYMLINKS =
      Map.ofEntries(
          Map.entry("bin", "usr/bin"),
          Map.entry("lib", "usr/lib"),
          Map.entry(LinuxTargetPlatform.BUILD_HOST.loaderFolder(), "usr/" + SYSROOT + "/lib64"),
          Map.entry("etc/pki/tls/cert.pem", "../../../usr/ssl/cacert.pem"),
          Map.entry("etc/ssl/certs/ca-certificates.crt", "../../../usr/ssl/cacert.pem"),
          Map.entry("usr/bin/sh", "bash"),
          Map.entry("usr/bin/getconf", "../" + SYSROOT + "/usr/bin/getconf"),
          Map.entry("usr/bin/ldd", "../" + SYSROOT + "/usr/bin/ldd"),
          Map.entry("usr/lib64", "lib"),
          Map.entry("usr/lib/gconv", "../" + SYSROOT + "/usr/lib64/gconv"),
          Map.entry("usr/lib/locale", "../" + SYSROOT + "/usr/lib64/locale"));

  /// Returns the contents of the files that asaman adds to the root file system, such as
  /// `rustc.sh`, for use in a cache key.
  String addedFilesFingerprint() {
    return siteCustomize()
        + (spec.rules().configuresCompilers()
            ? readResource("hardening.specs") + readResource("rustc.sh")
            : "")
        + (spec.rules().optimizesExtensions()
            ? readResource("zlib.h") + readResource("openblas64.ld")
            : "")
        + NativeOrCrossBuildStrategy.of(spec.platform()).addedFilesFingerprint();
  }

  private String siteCustomize() {
    return NativeOrCrossBuildStrategy.of(spec.platform())
        .adaptRootfsFile("sitecustomize.py", RootfsDirectory.sortedListingsScript());
  }

  private String readResource(String name) {
    return NativeOrCrossBuildStrategy.of(spec.platform())
        .adaptRootfsFile(name, ClasspathResources.text("engine/toolchain/" + name));
  }

  /// Builds the Merkle tree of the rootfs, and returns its digest.
  ///
  /// @param packageTrees the file tree of each package; later packages overwrite earlier ones
  Digest buildTree(SequencedMap<CondaPackage, Digest> packageTrees) {
    MerkleTreeStore treeStore = new MerkleTreeStore(store);
    MerkleTreeBuilder overlay = new MerkleTreeBuilder();
    String triple = spec.platform().triple("conda");
    List<NativeOrCrossBuildStrategy.UnpackedPackage> packages = new ArrayList<>();
    SequencedMap<CondaPackage, Digest> targetTrees = new LinkedHashMap<>();
    packageTrees.forEach((pkg, tree) -> {
      SortedMap<String, Node> topLevelEntries = treeStore.readEntries(tree);
      Node info = topLevelEntries.remove("info");
      Digest treeWithoutInfo = treeStore.putDirectory(topLevelEntries);
      packages.add(new NativeOrCrossBuildStrategy.UnpackedPackage(pkg.subdir(), treeWithoutInfo));
      if (pkg.runsOn(spec.platform())) {
        targetTrees.put(pkg, treeWithoutInfo);
        if (info instanceof Node.Folder(Digest folder) && spec.rules().bundlesExtraFiles()) {
          overlay.addDirectory("usr/conda-info/" + pkg.name(), folder);
        }
      }
    });
    Digest usr =
        NativeOrCrossBuildStrategy.of(spec.platform())
            .buildUsrTree(treeStore, packages, spec.python());
    MerkleTreeBuilder toolAliases = new MerkleTreeBuilder();
    treeStore.readEntries(usr, "bin").keySet().stream()
        .filter(name -> name.matches(triple + "-\\w.*"))
        .forEach(
            name -> toolAliases.addSymlink("bin/" + name.substring(triple.length() + 1), name));
    MerkleTreeBuilder rootfs = new MerkleTreeBuilder();
    rootfs.addDirectory("usr", treeStore.merge(toolAliases.store(store), usr));
    if (spec.rules().configuresCompilers()) {
      configureCompilers(usr, overlay);
    }
    if (spec.rules().optimizesExtensions()) {
      optimizeExtensions(usr, overlay);
      addLibraryAliases(usr, overlay);
    }
    SYMLINKS.forEach(overlay::addSymlink);
    // Conda's GCC and linker look for headers and libraries only in their sysroot folder. Add
    // symlinks there that point to /usr/include and /usr/lib.
    for (String folder : List.of("include", "lib")) {
      overlay.addSymlink(
          "usr/" + spec.platform().sysroot() + "/usr/local/" + folder, "../../../../" + folder);
    }
    overlay.addFile(
        "usr/lib/python" + spec.python() + "/sitecustomize.py", store.putText(siteCustomize()));
    overlay.addFile(RootfsDirectory.LIBRARIES_FILE, store.putText(formatLibraryIndex(targetTrees)));
    return treeStore.merge(rootfs.store(store), overlay.store(store));
  }

  /// Makes GCC and rustc always use hardening flags and a fixed target CPU. Build scripts often
  /// ignore CFLAGS, so the flags go into GCC's specs file and a rustc wrapper.
  private void configureCompilers(Digest usr, MerkleTreeBuilder overlay) {
    MerkleTreeStore treeStore = new MerkleTreeStore(store);
    for (String path : treeStore.listFiles(usr, "lib/gcc")) {
      boolean forTarget =
          spec.platform() == LinuxTargetPlatform.BUILD_HOST
              || path.startsWith(spec.platform().machine());
      if (forTarget && path.endsWith("/specs")) {
        String specs =
            fileLocator.readText(treeStore.findFile(usr, "lib/gcc/" + path).orElseThrow());
        overlay.addFile(
            "usr/lib/gcc/" + path,
            store.putText(specs.stripTrailing() + "\n\n" + readResource("hardening.specs")));
      }
    }
    treeStore
        .findFile(usr, "bin/rustc")
        .ifPresent(rustc -> {
          overlay.addExecutable("usr/bin/rustc.real", rustc);
          overlay.addExecutable("usr/bin/rustc", store.putText(readResource("rustc.sh")));
        });
  }

  /// Makes setuptools compile with `-O3`, like the wheels on PyPI. setuptools takes its flags from
  /// Python's sysconfig data, where conda-forge sets `-O2`.
  private void optimizeExtensions(Digest usr, MerkleTreeBuilder overlay) {
    String stdlibPath = "lib/python" + spec.python();
    for (var entry : new MerkleTreeStore(store).readEntries(usr, stdlibPath).entrySet()) {
      if (entry.getKey().matches("_sysconfigdata.*\\.py")
          && entry.getValue() instanceof Node.File file) {
        String text = fileLocator.readText(file.content()).replace("-O2", "-O3");
        overlay.addFile("usr/" + stdlibPath + "/" + entry.getKey(), store.putText(text));
      }
    }
  }

  /// Makes zlib-ng and 64-bit OpenBLAS available under the file names that builds look for.
  private void addLibraryAliases(Digest usr, MerkleTreeBuilder overlay) {
    MerkleTreeStore treeStore = new MerkleTreeStore(store);
    if (treeStore.findNode(usr, "include/zlib-ng.h").isPresent()) {
      overlay.addFile("usr/include/zlib-ng/zlib.h", store.putText(readResource("zlib.h")));
    }
    if (treeStore.findNode(usr, "lib/libopenblas64_.so").isPresent()) {
      overlay.addFile("usr/lib/libopenblas64.so", store.putText(readResource("openblas64.ld")));
    }
  }

  private String formatLibraryIndex(SequencedMap<CondaPackage, Digest> packages) {
    SortedMap<String, String> lines = new TreeMap<>();
    packages.forEach((pkg, tree) -> {
      for (String path : new MerkleTreeStore(store).listFiles(tree, "")) {
        if (path.matches("\\S*\\.so(\\.[^/\\s]*)?")) {
          lines.put(
              path, "/usr/" + path + " " + pkg.name() + " " + pkg.version().orElse("") + "\n");
        }
      }
    });
    return String.join("", lines.values());
  }
}
