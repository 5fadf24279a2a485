package org.asaman.engine.toolchain.cross;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.asaman.engine.execution.action.MerkleDirectory;
import org.asaman.engine.execution.action.MerkleDirectory.Node;
import org.asaman.engine.execution.action.MerkleTreeBuilder;
import org.asaman.engine.execution.action.MerkleTreeStore;
import org.asaman.engine.toolchain.platform.LinuxTargetPlatform;
import org.asaman.formats.config.PythonName;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.resource.Resource;

/// Assembles the `/usr` of a cross-build from packages for two architectures. `bin` holds programs
/// for the build machine, while `include` and `lib` hold the target's headers and libraries, so a
/// build finds the right files in the standard locations.
///
/// The build machine's libraries are moved next to its glibc. Each dynamic loader skips libraries
/// of the other architecture. Both Pythons have the same version and share one standard library.
record CrossBuildLayout(MerkleTreeStore treeStore, LinuxTargetPlatform target) {
  private static final String HELPER_FOLDER = "libexec/asaman/";
  static final List<String> HELPER_FILES = List.of("disguise.sh", "disguise.c", "emulator.sh");
  static final String DISGUISE_SCRIPT = HELPER_FOLDER + "disguise.sh";
  static final String EMULATOR_SCRIPT = HELPER_FOLDER + "emulator.sh";
  static final String TARGET_PYTHON = "bin/python-of-target";

  private static final String SHARED_LIBRARY_REGEX = ".*\\.so(\\.[^/]*)?";

  /// Matches Rust's own libraries, which must stay in `lib` because rustc locates its other files
  /// relative to them.
  private static final String RUST_LIBRARY_REGEX = "librustc_driver-.*|libLLVM.*rust.*|libstd-.*";

  static String readResource(String name) {
    return Resource.text("engine/cross/" + name);
  }

  /// Reads a helper file and adapts it to `python`. A free-threaded Python has a `t` in the names
  /// of its library folder and its sysconfig module.
  private static String readResource(String name, PythonName python) {
    return python.freeThreaded()
        ? readResource(name)
            .replace("_sysconfigdata__", "_sysconfigdata_t_")
            .replace("python3.??", "python3.??t")
        : readResource(name);
  }

  Digest buildTree(List<PlatformBuildStrategy.UnpackedPackage> packages, String python) {
    Digest builderTree = mergePackages(packages, LinuxTargetPlatform.BUILD_HOST.condaSubdir());
    Digest targetTree = mergePackages(packages, target.condaSubdir());
    Digest noarchTree = mergePackages(packages, "noarch");
    MerkleTreeBuilder programs = new MerkleTreeBuilder();
    // Scripts such as xml2-config describe a library, so they must come from the target's packages.
    programs.addDirectory(
        "bin",
        storeDirectory(listEntries(builderTree, "bin", name -> !name.matches(".*[-_]config"))));
    MerkleTreeBuilder overlay = new MerkleTreeBuilder();
    overlay.addExecutable(TARGET_PYTHON, requireProgram(targetTree, "python" + python));
    Digest _ = requireProgram(builderTree, "qemu-execve-" + target.machine());
    for (String name : HELPER_FILES) {
      overlay.addExecutable(
          HELPER_FOLDER + name,
          treeStore.store().putText(readResource(name, PythonName.of(python))));
    }
    return List.of(
            linkTargetGlibc(noarchTree),
            noarchTree,
            hideLibraries(builderTree),
            targetTree,
            programs.store(treeStore.store()),
            overlay.store(treeStore.store()))
        .stream()
        .reduce(treeStore::merge)
        .orElseThrow();
  }

  private Digest mergePackages(
      List<PlatformBuildStrategy.UnpackedPackage> packages, String subdir) {
    return packages.stream()
        .filter(pkg -> pkg.subdir().equals(subdir))
        .map(PlatformBuildStrategy.UnpackedPackage::tree)
        .reduce(storeDirectory(new TreeMap<>()), treeStore::merge);
  }

  private Digest requireProgram(Digest tree, String name) {
    return treeStore
        .findFile(tree, "bin/" + name)
        .orElseThrow(() ->
            AsamanException.badFile(
                "the hermetic lock",
                "has no program " + name + ", which builds for " + target + " need",
                "renew it with asaman lock --upgrade"));
  }

  /// Removes the build machine's headers and libraries from the locations that compilers search.
  /// Shared libraries move to its sysroot, where its programs can still load them.
  private Digest hideLibraries(Digest builderTree) {
    SortedMap<String, Node> topLevelEntries = treeStore.readEntries(builderTree);
    topLevelEntries.remove("include");
    topLevelEntries.put(
        "lib",
        new Node.Folder(
            storeDirectory(
                listEntries(
                    builderTree,
                    "lib",
                    name ->
                        name.matches(RUST_LIBRARY_REGEX)
                            || !name.matches(SHARED_LIBRARY_REGEX + "|.*\\.a|pkgconfig|cmake")))));
    SortedMap<String, Node> libraries =
        listEntries(
            builderTree,
            "lib",
            name -> name.matches(SHARED_LIBRARY_REGEX) && !name.matches(RUST_LIBRARY_REGEX));
    // Drop unversioned symlinks such as libz.so, which only a linker uses.
    libraries
        .entrySet()
        .removeIf(entry -> entry.getKey().endsWith(".so") && entry.getValue() instanceof Node.Link);
    MerkleTreeBuilder movedLibraries = new MerkleTreeBuilder();
    movedLibraries.addDirectory(
        LinuxTargetPlatform.BUILD_HOST.sysroot() + "/lib64", storeDirectory(libraries));
    return treeStore.merge(
        storeDirectory(topLevelEntries), movedLibraries.store(treeStore.store()));
  }

  /// Returns a tree of symlinks from `lib` to the target's glibc, for the target's dynamic loader
  /// and for builds that search `lib`.
  private Digest linkTargetGlibc(Digest sysroots) {
    MerkleTreeBuilder links = new MerkleTreeBuilder();
    for (String folder : List.of(target.sysroot() + "/usr/lib64", target.sysroot() + "/lib64")) {
      listEntries(sysroots, folder, name -> name.matches(SHARED_LIBRARY_REGEX))
          .keySet()
          .forEach(name -> links.addSymlink("lib/" + name, "../" + folder + "/" + name));
    }
    return links.store(treeStore.store());
  }

  private SortedMap<String, Node> listEntries(
      Digest tree, String folder, Predicate<String> nameFilter) {
    SortedMap<String, Node> nodes =
        treeStore.findNode(tree, folder).orElse(null) instanceof Node.Folder(Digest subtree)
            ? treeStore.readEntries(subtree)
            : new TreeMap<>();
    nodes.keySet().removeIf(nameFilter.negate());
    return nodes;
  }

  private Digest storeDirectory(SortedMap<String, Node> nodes) {
    return treeStore.store().put(new MerkleDirectory(nodes).toBytes());
  }
}
