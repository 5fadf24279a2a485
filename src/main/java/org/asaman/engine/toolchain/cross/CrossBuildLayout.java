package org.asaman.engine.toolchain.cross;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.asaman.engine.execution.action.MerkleDirectory;
import org.asaman.engine.execution.action.MerkleDirectory.Node;
import org.asaman.engine.execution.action.MerkleTreeStore;
import org.asaman.engine.execution.action.MerkleTreeBuilder;
import org.asaman.engine.toolchain.platform.Platform;
import org.asaman.formats.config.PythonName;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.resource.Resource;

/// Lays out one `/usr` for two processors: `bin` has the builder's programs, and `include` and
/// `lib` have the target's headers and libraries. So a build finds the right ones wherever it
/// looks.
///
/// The builder's own libraries lie beside its glibc. Each loader passes over the other's files. The
/// two Pythons are of one release, and share their standard library.
record CrossBuildLayout(MerkleTreeStore folders, Platform target) {
  private static final String OWN = "libexec/asaman/";
  static final List<String> FILES = List.of("disguise.sh", "disguise.c", "emulator.sh");
  static final String DISGUISE = OWN + "disguise.sh";
  static final String EMULATOR = OWN + "emulator.sh";
  static final String PYTHON = "bin/python-of-target";

  private static final String LIBRARY = ".*\\.so(\\.[^/]*)?";

  /// rustc finds its other files by the place of these.
  private static final String OF_RUST = "librustc_driver-.*|libLLVM.*rust.*|libstd-.*";

  static String text(String name) {
    return Resource.text("engine/cross/" + name);
  }

  /// A free-threaded Python has a `t` in the names of its folder and its configuration.
  private static String text(String name, PythonName python) {
    return python.freeThreaded()
        ? text(name)
            .replace("_sysconfigdata__", "_sysconfigdata_t_")
            .replace("python3.??", "python3.??t")
        : text(name);
  }

  Digest of(List<PlatformBuildStrategy.Unpacked> packages, String python) {
    Digest builder = merged(packages, Platform.BUILD_HOST.condaSubdir());
    Digest ofTarget = merged(packages, target.condaSubdir());
    Digest neutral = merged(packages, "noarch");
    MerkleTreeBuilder programs = new MerkleTreeBuilder();
    // A script such as xml2-config describes a library, so the target's counts.
    programs.directory("bin", store(only(builder, "bin", name -> !name.matches(".*[-_]config"))));
    MerkleTreeBuilder added = new MerkleTreeBuilder();
    added.executableFile(PYTHON, program(ofTarget, "python" + python));
    Digest _ = program(builder, "qemu-execve-" + target.machine());
    for (String name : FILES) {
      added.executableFile(OWN + name, folders.store().putText(text(name, PythonName.of(python))));
    }
    return List.of(
            glibc(neutral),
            neutral,
            withoutLibraries(builder),
            ofTarget,
            programs.store(folders.store()),
            added.store(folders.store()))
        .stream()
        .reduce(folders::merge)
        .orElseThrow();
  }

  private Digest merged(List<PlatformBuildStrategy.Unpacked> packages, String folder) {
    return packages.stream()
        .filter(one -> one.folder().equals(folder))
        .map(PlatformBuildStrategy.Unpacked::files)
        .reduce(store(new TreeMap<>()), folders::merge);
  }

  private Digest program(Digest prefix, String name) {
    return folders
        .file(prefix, "bin/" + name)
        .orElseThrow(() ->
            AsamanException.badFile(
                "the hermetic lock",
                "has no program " + name + ", which builds for " + target + " need",
                "renew it with asaman lock --upgrade"));
  }

  /// The builder's packages without anything that a build could compile or link with.
  private Digest withoutLibraries(Digest builder) {
    SortedMap<String, Node> top = folders.read(builder);
    top.remove("include");
    top.put(
        "lib",
        new Node.Folder(
            store(
                only(
                    builder,
                    "lib",
                    name ->
                        name.matches(OF_RUST)
                            || !name.matches(LIBRARY + "|.*\\.a|pkgconfig|cmake")))));
    SortedMap<String, Node> libraries =
        only(builder, "lib", name -> name.matches(LIBRARY) && !name.matches(OF_RUST));
    // Only a linker asks for a link without a version.
    libraries
        .entrySet()
        .removeIf(one -> one.getKey().endsWith(".so") && one.getValue() instanceof Node.Link);
    MerkleTreeBuilder moved = new MerkleTreeBuilder();
    moved.directory(Platform.BUILD_HOST.sysroot() + "/lib64", store(libraries));
    return folders.merge(store(top), moved.store(folders.store()));
  }

  /// Links in `lib` to the target's glibc, for its loader and for builds that search there.
  private Digest glibc(Digest sysroots) {
    MerkleTreeBuilder links = new MerkleTreeBuilder();
    for (String folder : List.of(target.sysroot() + "/usr/lib64", target.sysroot() + "/lib64")) {
      only(sysroots, folder, name -> name.matches(LIBRARY))
          .keySet()
          .forEach(name -> links.symlink("lib/" + name, "../" + folder + "/" + name));
    }
    return links.store(folders.store());
  }

  private SortedMap<String, Node> only(Digest prefix, String folder, Predicate<String> wanted) {
    SortedMap<String, Node> nodes =
        folders.at(prefix, folder).orElse(null) instanceof Node.Folder(Digest found)
            ? folders.read(found)
            : new TreeMap<>();
    nodes.keySet().removeIf(wanted.negate());
    return nodes;
  }

  private Digest store(SortedMap<String, Node> nodes) {
    return folders.store().put(new MerkleDirectory(nodes).toBytes());
  }
}
