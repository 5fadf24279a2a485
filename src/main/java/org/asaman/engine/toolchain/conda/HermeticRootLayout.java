package org.asaman.engine.toolchain.conda;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.TreeMap;
import org.asaman.engine.toolchain.cross.PlatformBuildStrategy;
import org.asaman.engine.execution.action.MerkleDirectory;
import org.asaman.engine.execution.action.MerkleDirectory.Node;
import org.asaman.engine.execution.action.MerkleTreeStore;
import org.asaman.engine.execution.sandbox.RootfsDirectory;
import org.asaman.engine.execution.action.MerkleTreeBuilder;
import org.asaman.engine.toolchain.platform.Platform;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.resource.Resource;

/// Makes a Linux system of conda's packages: they lie in `/usr`, and glibc comes from the sysroot.
/// A change here can change the bytes of hermetic wheels.
record HermeticRootLayout(CacheStore store, CondaFileLocator packageFiles) {
  private static final String SYSROOT = Platform.BUILD_HOST.sysroot();

  /// Links by their paths. All are relative, so they also work where the root is only a folder.
  private static final Map<String, String> LINKS =
      Map.ofEntries(
          Map.entry("bin", "usr/bin"),
          Map.entry("lib", "usr/lib"),
          Map.entry(Platform.BUILD_HOST.loaderFolder(), "usr/" + SYSROOT + "/lib64"),
          Map.entry("etc/pki/tls/cert.pem", "../../../usr/ssl/cacert.pem"),
          Map.entry("etc/ssl/certs/ca-certificates.crt", "../../../usr/ssl/cacert.pem"),
          Map.entry("usr/bin/sh", "bash"),
          Map.entry("usr/bin/getconf", "../" + SYSROOT + "/usr/bin/getconf"),
          Map.entry("usr/bin/ldd", "../" + SYSROOT + "/usr/bin/ldd"),
          Map.entry("usr/lib64", "lib"),
          Map.entry("usr/lib/gconv", "../" + SYSROOT + "/usr/lib64/gconv"),
          Map.entry("usr/lib/locale", "../" + SYSROOT + "/usr/lib64/locale"));

  /// Changes with each file that asaman adds to a root.
  static String additions(ToolchainSpec spec) {
    return siteCustomize(spec)
        + (spec.rules().configuresCompilers()
            ? text(spec, "hardening.specs") + text(spec, "rustc.sh")
            : "")
        + (spec.rules().optimizesExtensions()
            ? text(spec, "zlib.h") + text(spec, "openblas64.ld")
            : "")
        + spec.method().additions();
  }

  private static String siteCustomize(ToolchainSpec spec) {
    return spec.method().rootFile("sitecustomize.py", RootfsDirectory.listings());
  }

  private static String text(ToolchainSpec spec, String name) {
    return spec.method().rootFile(name, Resource.text("engine/toolchain/" + name));
  }

  /// @param unpacked the files of each package, in the order in which they cover each other
  Digest of(SequencedMap<CondaPackage, Digest> unpacked, ToolchainSpec spec) {
    MerkleTreeStore folders = new MerkleTreeStore(store);
    MerkleTreeBuilder added = new MerkleTreeBuilder();
    String triple = spec.platform().triple("conda");
    List<PlatformBuildStrategy.Unpacked> packages = new ArrayList<>();
    SequencedMap<CondaPackage, Digest> ofTarget = new LinkedHashMap<>();
    unpacked.forEach((one, files) -> {
      SortedMap<String, Node> top = folders.read(files);
      Node info = top.remove("info");
      Digest rest = store.put(new MerkleDirectory(top).toBytes());
      packages.add(new PlatformBuildStrategy.Unpacked(one.folder(), rest));
      if (one.runsOn(spec.platform())) {
        ofTarget.put(one, rest);
        if (info instanceof Node.Folder(Digest folder) && spec.rules().shipsFiles()) {
          added.directory("usr/conda-info/" + one.name(), folder);
        }
      }
    });
    Digest merged = spec.method().prefix(folders, packages, spec.python());
    MerkleTreeBuilder names = new MerkleTreeBuilder();
    if (folders.read(merged).get("bin") instanceof Node.Folder(Digest bin)) {
      folders.read(bin).keySet().stream()
          .filter(name -> name.matches(triple + "-\\w.*"))
          .forEach(name -> names.symlink("bin/" + name.substring(triple.length() + 1), name));
    }
    MerkleTreeBuilder root = new MerkleTreeBuilder();
    root.directory("usr", folders.merge(names.store(store), merged));
    if (spec.rules().configuresCompilers()) {
      configureCompilers(merged, spec, added);
    }
    if (spec.rules().optimizesExtensions()) {
      optimizeExtensions(merged, spec, added);
      addUsualNames(merged, spec, added);
    }
    LINKS.forEach(added::symlink);
    // GCC and the linker look only in the sysroot.
    for (String folder : List.of("include", "lib")) {
      added.symlink(
          "usr/" + spec.platform().sysroot() + "/usr/local/" + folder, "../../../../" + folder);
    }
    added.file(
        "usr/lib/python" + spec.python() + "/sitecustomize.py", store.putText(siteCustomize(spec)));
    added.file(RootfsDirectory.LIBRARIES, store.putText(libraries(ofTarget)));
    return folders.merge(root.store(store), added.store(store));
  }

  /// Builds often ignore CFLAGS, so the compilers themselves get the hardening and the fixed
  /// processor.
  private void configureCompilers(Digest usr, ToolchainSpec spec, MerkleTreeBuilder added) {
    MerkleTreeStore folders = new MerkleTreeStore(store);
    for (String path : folders.files(usr, "lib/gcc")) {
      boolean forTarget =
          spec.platform() == Platform.BUILD_HOST || path.startsWith(spec.platform().machine());
      if (forTarget && path.endsWith("/specs")) {
        String specs = packageFiles.text(folders.file(usr, "lib/gcc/" + path).orElseThrow());
        added.file(
            "usr/lib/gcc/" + path,
            store.putText(specs.stripTrailing() + "\n\n" + text(spec, "hardening.specs")));
      }
    }
    folders
        .file(usr, "bin/rustc")
        .ifPresent(rustc -> {
          added.executableFile("usr/bin/rustc.real", rustc);
          added.executableFile("usr/bin/rustc", store.putText(text(spec, "rustc.sh")));
        });
  }

  /// setuptools compiles with Python's own flags. conda-forge's have `-O2`, where the Pythons that
  /// build published wheels have `-O3`.
  private void optimizeExtensions(Digest usr, ToolchainSpec spec, MerkleTreeBuilder added) {
    MerkleTreeStore folders = new MerkleTreeStore(store);
    String library = "lib/python" + spec.python();
    if (folders.at(usr, library).orElse(null) instanceof Node.Folder(Digest modules)) {
      for (String name : folders.read(modules).keySet()) {
        if (name.matches("_sysconfigdata.*\\.py")) {
          folders
              .file(modules, name)
              .map(file -> store.putText(packageFiles.text(file).replace("-O2", "-O3")))
              .ifPresent(file -> added.file("usr/" + library + "/" + name, file));
        }
      }
    }
  }

  /// Offers two libraries under the names that builds look for.
  private void addUsualNames(Digest usr, ToolchainSpec spec, MerkleTreeBuilder added) {
    MerkleTreeStore folders = new MerkleTreeStore(store);
    if (folders.at(usr, "include/zlib-ng.h").isPresent()) {
      added.file("usr/include/zlib-ng/zlib.h", store.putText(text(spec, "zlib.h")));
    }
    if (folders.at(usr, "lib/libopenblas64_.so").isPresent()) {
      added.file("usr/lib/libopenblas64.so", store.putText(text(spec, "openblas64.ld")));
    }
  }

  private String libraries(SequencedMap<CondaPackage, Digest> packages) {
    SortedMap<String, String> lines = new TreeMap<>();
    packages.forEach((one, files) ->
        new MerkleTreeStore(store)
            .files(files, "").stream()
                .filter(path -> path.matches("\\S*\\.so(\\.[^/\\s]*)?"))
                .forEach(path ->
                    lines.put(
                        path,
                        "/usr/"
                            + path
                            + " "
                            + one.name()
                            + " "
                            + one.version().orElse("")
                            + "\n")));
    return String.join("", lines.values());
  }

  /// Lays a root out as `roots/DIGEST`. Roots share their files as hard links.
  RootfsDirectory write(Digest root) {
    return new RootfsDirectory(InstalledToolchain.keep(store, root, "roots", packageFiles), root);
  }
}
