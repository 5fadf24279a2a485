package org.asaman.build.conda.cross;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.asaman.build.execution.action.MerkleTreeBuilder;
import org.asaman.build.execution.action.MerkleTreeDirectory.Node;
import org.asaman.build.execution.action.MerkleTreeStore;
import org.asaman.build.execution.sandbox.RootfsProgramRunner;
import org.asaman.formats.config.PythonVersionName;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.resource.ClasspathResources;
import org.asaman.host.platform.LinuxTargetPlatform;

/// Assembles the `/usr` folder for cross-compiling Arm wheels on x86-64. The folder mixes conda
/// packages of both architectures:
/// - `/usr/include` and `/usr/lib` contain the Arm headers and libraries that the compiler uses.
/// - `/usr/bin` has x86-64 programs. They ignore the Arm libraries, and find their own next to the
///   x86-64 glibc.
/// - The same Python version is installed for both architectures, with one shared standard library.
record CrossBuildRootfsAssembler(MerkleTreeStore treeStore, LinuxTargetPlatform target) {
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
    return ClasspathResources.text("engine/cross/" + name);
  }

  /// Reads a helper script. For a free-threaded Python, adjusts the paths in the script: for
  /// example, `python3.14` becomes `python3.14t`.
  private static String readResource(String name, PythonVersionName python) {
    return python.freeThreaded()
        ? readResource(name)
            .replace("_sysconfigdata__", "_sysconfigdata_t_")
            .replace("python3.??", "python3.??t")
        : readResource(name);
  }

  Digest buildTree(List<NativeOrCrossBuildStrategy.UnpackedPackage> packages, String python) {
    Digest buildHostTree = mergePackages(packages, LinuxTargetPlatform.BUILD_HOST.condaSubdir());
    Digest targetTree = mergePackages(packages, target.condaSubdir());
    Digest noarchTree = mergePackages(packages, "noarch");
    MerkleTreeBuilder programs = new MerkleTreeBuilder();
    // Programs must run on this CPU, so take them from the build machine's packages. Scripts such
    // as xml2-config are the exception. They print compiler flags, so they must come from the
    // target platform's packages.
    programs.addDirectory(
        "bin",
        treeStore.putDirectory(
            listEntries(buildHostTree, "bin", name -> !name.matches(".*[-_]config"))));
    MerkleTreeBuilder overlay = new MerkleTreeBuilder();
    overlay.addExecutable(TARGET_PYTHON, requireProgram(targetTree, "python" + python));
    Digest _ = requireProgram(buildHostTree, "qemu-execve-" + target.machine());
    for (String name : HELPER_FILES) {
      overlay.addExecutable(
          HELPER_FOLDER + name,
          treeStore.store().putText(readResource(name, PythonVersionName.of(python))));
    }
    return List.of(
            linkTargetGlibc(noarchTree),
            noarchTree,
            hideLibraries(buildHostTree),
            targetTree,
            programs.store(treeStore.store()),
            overlay.store(treeStore.store()))
        .stream()
        .reduce(treeStore::merge)
        .orElseThrow();
  }

  private Digest mergePackages(
      List<NativeOrCrossBuildStrategy.UnpackedPackage> packages, String subdir) {
    return packages.stream()
        .filter(pkg -> pkg.subdir().equals(subdir))
        .map(NativeOrCrossBuildStrategy.UnpackedPackage::tree)
        .reduce(treeStore.putDirectory(new TreeMap<>()), treeStore::merge);
  }

  private Digest requireProgram(Digest tree, String name) {
    return treeStore
        .findFile(tree, "bin/" + name)
        .orElseThrow(() ->
            AsamanException.badFile(
                "the locked toolchain",
                "the program `" + name + "` is missing, and builds for " + target + " need it",
                RootfsProgramRunner.UPGRADE_LOCK_HINT));
  }

  /// Hides the x86-64 headers and libraries, so that the Arm cross-compiler cannot pick them up.
  /// The build tools still need the shared libraries to run, so those are moved to a separate
  /// folder.
  private Digest hideLibraries(Digest buildHostTree) {
    SortedMap<String, Node> topLevelEntries = treeStore.readEntries(buildHostTree);
    topLevelEntries.remove("include");
    SortedMap<String, Node> keptEntries =
        listEntries(
            buildHostTree,
            "lib",
            name ->
                name.matches(RUST_LIBRARY_REGEX)
                    || !name.matches(SHARED_LIBRARY_REGEX + "|.*\\.a|pkgconfig|cmake"));
    topLevelEntries.put("lib", new Node.Folder(treeStore.putDirectory(keptEntries)));
    SortedMap<String, Node> libraries =
        listEntries(
            buildHostTree,
            "lib",
            name -> name.matches(SHARED_LIBRARY_REGEX) && !name.matches(RUST_LIBRARY_REGEX));
    // Drop unversioned symlinks such as libz.so, which only a linker uses.
    libraries
        .entrySet()
        .removeIf(entry -> entry.getKey().endsWith(".so") && entry.getValue() instanceof Node.Link);
    MerkleTreeBuilder movedLibraries = new MerkleTreeBuilder();
    movedLibraries.addDirectory(
        LinuxTargetPlatform.BUILD_HOST.sysroot() + "/lib64", treeStore.putDirectory(libraries));
    return treeStore.merge(
        treeStore.putDirectory(topLevelEntries), movedLibraries.store(treeStore.store()));
  }

  /// Creates a `lib` folder with symlinks to the Arm glibc libraries, and returns the digest of the
  /// resulting file tree. The Arm dynamic loader and some build scripts expect these libraries in
  /// `lib`.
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
    SortedMap<String, Node> nodes = treeStore.readEntries(tree, folder);
    nodes.keySet().removeIf(nameFilter.negate());
    return nodes;
  }
}
