package org.asaman.engine.toolchain;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.TreeMap;
import org.asaman.engine.exec.Directory;
import org.asaman.engine.exec.Directory.Node;
import org.asaman.engine.exec.Folders;
import org.asaman.engine.exec.RootFolder;
import org.asaman.engine.exec.Tree;
import org.asaman.engine.platform.Platform;
import org.asaman.engine.store.Resource;
import org.asaman.engine.store.Store;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;

/// Makes a Linux system of conda's packages: they lie in `/usr`, and glibc comes from the sysroot.
/// A change here can change the bytes of hermetic wheels.
record RootLayout(Store store) {
  private static final String TARGET = ToolchainLayout.TARGET;
  private static final String SYSROOT = TARGET + "/sysroot";

  /// Links by their paths. All are relative, so they also work where the root is only a folder.
  private static final Map<String, String> LINKS =
      Map.ofEntries(
          Map.entry("bin", "usr/bin"),
          Map.entry("lib", "usr/lib"),
          Map.entry(Platform.PINNED.loaderFolder(), "usr/" + SYSROOT + "/lib64"),
          Map.entry("etc/pki/tls/cert.pem", "../../../usr/ssl/cacert.pem"),
          Map.entry("etc/ssl/certs/ca-certificates.crt", "../../../usr/ssl/cacert.pem"),
          Map.entry("usr/bin/sh", "bash"),
          Map.entry("usr/bin/getconf", "../" + SYSROOT + "/usr/bin/getconf"),
          Map.entry("usr/bin/ldd", "../" + SYSROOT + "/usr/bin/ldd"),
          Map.entry("usr/lib64", "lib"),
          Map.entry("usr/lib/gconv", "../" + SYSROOT + "/usr/lib64/gconv"),
          Map.entry("usr/lib/locale", "../" + SYSROOT + "/usr/lib64/locale"),
          // GCC and the linker look only in the sysroot.
          Map.entry("usr/" + SYSROOT + "/usr/local/include", "../../../../include"),
          Map.entry("usr/" + SYSROOT + "/usr/local/lib", "../../../../lib"));

  /// Changes with each file that asaman adds to a root.
  static String additions(BuildRules rules) {
    return RootFolder.listings()
        + (rules.configuresCompilers() ? text("hardening.specs") + text("rustc.sh") : "");
  }

  private static String text(String name) {
    return Resource.text(RootLayout.class, name);
  }

  /// @param unpacked the files of each package, in the order in which they cover each other
  Digest of(SequencedMap<CondaPackage, Digest> unpacked, ToolchainSpec spec) {
    Folders folders = new Folders(store);
    Tree added = new Tree();
    SequencedMap<CondaPackage, Digest> packages = new LinkedHashMap<>();
    unpacked.forEach((one, files) -> {
      SortedMap<String, Node> top = folders.read(files);
      if (top.remove("info") instanceof Node.Folder(Digest info) && spec.rules().shipsFiles()) {
        added.directory("usr/conda-info/" + one.name(), info);
      }
      packages.put(one, store.put(new Directory(top).toBytes()));
    });
    Digest merged = packages.values().stream().reduce(folders::merge).orElseThrow();
    Tree names = new Tree();
    if (folders.read(merged).get("bin") instanceof Node.Folder(Digest bin)) {
      folders.read(bin).keySet().stream()
          .filter(name -> name.matches(TARGET + "-\\w.*"))
          .forEach(name -> names.symlink("bin/" + name.substring(TARGET.length() + 1), name));
    }
    Tree root = new Tree();
    root.directory("usr", folders.merge(names.store(store), merged));
    if (spec.rules().configuresCompilers()) {
      configureCompilers(merged, added);
    }
    LINKS.forEach(added::symlink);
    added.file(
        "usr/lib/python" + spec.python() + "/sitecustomize.py", put(RootFolder.listings()), false);
    added.file(RootFolder.LIBRARIES, put(libraries(packages)), false);
    return folders.merge(root.store(store), added.store(store));
  }

  /// Builds often ignore CFLAGS, so the compilers themselves get the hardening and the fixed
  /// processor.
  private void configureCompilers(Digest usr, Tree added) {
    Folders folders = new Folders(store);
    for (String path : folders.files(usr, "lib/gcc")) {
      if (path.endsWith("/specs")) {
        String specs =
            new String(
                store.read(folders.file(usr, "lib/gcc/" + path).orElseThrow()),
                StandardCharsets.UTF_8);
        added.file(
            "usr/lib/gcc/" + path,
            put(specs.stripTrailing() + "\n\n" + text("hardening.specs")),
            false);
      }
    }
    folders
        .file(usr, "bin/rustc")
        .ifPresent(rustc -> {
          added.file("usr/bin/rustc.real", rustc, true);
          added.file("usr/bin/rustc", put(text("rustc.sh")), true);
        });
  }

  private String libraries(SequencedMap<CondaPackage, Digest> packages) {
    SortedMap<String, String> lines = new TreeMap<>();
    packages.forEach((one, files) ->
        new Folders(store)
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

  private Digest put(String text) {
    return store.put(text.getBytes(StandardCharsets.UTF_8));
  }

  /// Lays a root out as `roots/DIGEST`. Roots share their files as hard links.
  RootFolder write(Digest root) {
    Path work = store.temporaryFolder("root");
    try {
      new Folders(store).write(root, work.resolve("tree"), store::share);
      return new RootFolder(store.keepFolder(work.resolve("tree"), "roots", root.hash()), root);
    } catch (IOException e) {
      throw AsamanException.badFile(
          store.root(), "cannot hold the toolchain", e, "choose another folder with --cache-dir");
    } finally {
      store.discard(work);
    }
  }
}
