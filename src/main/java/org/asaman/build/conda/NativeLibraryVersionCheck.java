package org.asaman.build.conda;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.build.execution.action.MerkleTreeDirectory.Node;
import org.asaman.build.execution.action.MerkleTreeStore;
import org.asaman.formats.config.PackageBuildConfig;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.graph.Graphs;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Message;
import org.asaman.host.pins.CondaPackage;
import org.asaman.host.pins.ToolchainSpec;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/// Checks that a build really gets the library version that a constraint such as `libsqlite>=3.50`
/// asks for.
///
/// Checking the version of that one conda package is not enough. The library file may be in a
/// sibling package, such as `libxml2-16` for `libxml2`. An unrelated package may also ship an older
/// copy that overwrites or shadows it.
final class NativeLibraryVersionCheck {
  private static final Pattern LIBRARY_PATTERN =
      Pattern.compile("(lib/lib[^/]+?)\\.(?:a|so(?:\\.[0-9.]+)?)");

  /// Matches conda's compiler and glibc packages, such as `gxx_impl_linux-64` and
  /// `sysroot_linux-64`.
  ///
  /// Such a package can contain a file with the same name as a library's file, for example
  /// `iconv.h`. This check reports that as a conflict only if both files have the same path.
  private static final Pattern COMPILER_PACKAGE_PATTERN = Pattern.compile(".*_linux-.*");

  private final MerkleTreeStore treeStore;
  private final CondaFileLocator fileLocator;
  private final ToolchainSpec spec;
  private final SequencedMap<CondaPackage, Digest> trees;
  private final BiPredicate<CondaPackage, String> satisfies;
  private final Map<CondaPackage, Set<String>> siblingNamesCache = new HashMap<>();

  /// A regular file or symlink in a conda package.
  ///
  /// @param searchName the normalized name by which a build finds the file: `lib/libz` for both
  ///   `lib64/libz.a` and `lib/libz.so.1`
  private record PackageFile(String searchName, String path, Node node) {}

  /// Creates a check for the conda packages that a build uses for one platform.
  ///
  /// @param trees maps each conda package to the digest of its unpacked file tree
  /// @param satisfies tests whether a package meets a requirement such as `zlib >=1.3`
  NativeLibraryVersionCheck(
      MerkleTreeStore treeStore,
      CondaFileLocator fileLocator,
      ToolchainSpec spec,
      SequencedMap<CondaPackage, Digest> trees,
      BiPredicate<CondaPackage, String> satisfies) {
    this.treeStore = treeStore;
    this.fileLocator = fileLocator;
    this.spec = spec;
    this.trees = trees;
    this.satisfies = satisfies;
  }

  /// Checks the pinned conda packages against a requirement such as `libxml2 >=2.14`, and returns a
  /// message for each violation. A library that is missing entirely is not reported.
  Stream<String> findViolations(CondaRequirement requirement) {
    Set<CondaPackage> subpackages =
        findSubpackages(PackageBuildConfig.libraryName(requirement.requirement()));
    // Check only the first package of each version, such as `libxml2` but not `libxml2-devel`. The
    // requirement may include the conda build ID of `libxml2`. `libxml2-devel` has a different
    // build ID, so it would be wrongly rejected.
    Set<Optional<String>> versions = new HashSet<>();
    List<String> violations = new ArrayList<>();
    for (CondaPackage subpackage : subpackages) {
      if (versions.add(subpackage.version())
          && !satisfies.test(subpackage, subpackage.name() + requirement.versionConstraint())) {
        violations.add(subpackage.displayName() + " does not satisfy " + requirement.requirement());
      }
    }
    Map<String, List<PackageFile>> constrainedFiles =
        subpackages.stream()
            .flatMap(subpackage -> listFiles(subpackage, requirement).stream())
            .collect(Collectors.groupingBy(PackageFile::searchName));
    for (CondaPackage otherPackage : trees.keySet()) {
      if (!versions.contains(otherPackage.version())) {
        List<PackageFile> files = listFiles(otherPackage, requirement);
        for (PackageFile file : files) {
          List<PackageFile> originals = constrainedFiles.getOrDefault(file.searchName(), List.of());
          if (overwritesOrShadows(otherPackage, files, file, originals)) {
            violations.add(
                "%s contains its own %s, which must come from %s"
                    .formatted(otherPackage.displayName(), file.path(), requirement.requirement()));
            break;
          }
        }
      }
    }
    return violations.stream();
  }

  /// Returns true if a build could use `file` by mistake, instead of the required version of a
  /// library.
  ///
  /// For example, suppose that `libfoo.so.2` is required and another package ships `libfoo.so.1`.
  /// That alone is harmless. But if that package also ships `libfoo.so` or `libfoo.a`, the linker
  /// could pick the wrong version.
  private static boolean overwritesOrShadows(
      CondaPackage owner,
      List<PackageFile> ownerFiles,
      PackageFile file,
      List<PackageFile> requiredLibraryFiles) {
    if (requiredLibraryFiles.isEmpty()) {
      return false;
    }
    boolean canShadow =
        file.node() instanceof Node.File
            && !COMPILER_PACKAGE_PATTERN.matcher(owner.name()).matches()
            && ownerFiles.stream()
                .anyMatch(ownerFile ->
                    ownerFile.searchName().equals(file.searchName())
                        && !ownerFile.path().contains(".so."));
    return requiredLibraryFiles.stream().noneMatch(original -> original.node().equals(file.node()))
        && requiredLibraryFiles.stream()
            .anyMatch(original -> canShadow || original.path().equals(file.path()));
  }

  /// Returns the named package, followed by its sibling packages from the same project. For
  /// `libxml2`, these are `libxml2-16` and `libxml2-devel`.
  private Set<CondaPackage> findSubpackages(String name) {
    // GCC's version is constrained through its C++ package, `gxx_impl`. Check the C package,
    // `gcc_impl`, too. Otherwise a build lock file could bypass the version check by omitting
    // `gxx_impl`.
    return Graphs.findReachable(
        Stream.of(name, name.replaceFirst("^gxx_impl_", "gcc_impl_"))
            .flatMap(
                startName -> trees.keySet().stream().filter(pin -> pin.name().equals(startName))),
        subpackage ->
            trees.keySet().stream()
                .filter(otherPackage ->
                    findSiblingNames(subpackage).contains(otherPackage.name())
                        || findSiblingNames(otherPackage).contains(subpackage.name())));
  }

  /// Returns the dependencies that a conda package pins to its own version. For example, `libxml2`
  /// 2.15 requires `libxml2-16` 2.15.
  ///
  /// Reads the metadata inside the package, because the conda channel's copy can change over time.
  private Set<String> findSiblingNames(CondaPackage pin) {
    return siblingNamesCache.computeIfAbsent(
        pin,
        _ -> {
          // A dependency is spelled `name 2.15 build` or `name[version="2.15",build="build"]`.
          Pattern sameVersion =
              Pattern.compile(
                  "[^ \\[]+ (==)?%1$s([ \\[].*)?|[^\\[]+\\[(.*, *)?version=([\"']?)(==)?%1$s\\4[,\\]].*"
                      .formatted(Pattern.quote(pin.version().orElse(""))));
          return readDependencies(pin)
              .filter(sameVersion.asMatchPredicate())
              .map(PackageBuildConfig::libraryName)
              .collect(Collectors.toSet());
        });
  }

  private Stream<String> readDependencies(CondaPackage pin) {
    try {
      return fileLocator
          .readIndex(tree(pin))
          .path("depends")
          .valueStream()
          .filter(JsonNode::isString)
          .map(JsonNode::asString);
    } catch (JacksonException _) {
      Message explanation =
          Message.of("cannot use this build dependency from conda-forge")
              .at(pin.fileName())
              .withCause("its info/index.json is not valid JSON")
              .withHints(RattlerCondaClient.FAULTY_PACKAGE_HINT);
      throw AsamanException.badArchive(
          pin.fileName(), "info/index.json", "is not valid JSON", explanation);
    }
  }

  /// Lists the libraries, headers and programs in a conda package.
  ///
  /// For a compiler or Python requirement, lists only the programs, because the other files need
  /// not have the required version. For example, GCC 12 may be used with a newer libgcc.
  private List<PackageFile> listFiles(CondaPackage pin, CondaRequirement requirement) {
    String sysroot = spec.platform().sysroot();
    List<PackageFile> files = new ArrayList<>();
    for (String prefix :
        List.of("", spec.platform().triple("conda") + "/", sysroot + "/", sysroot + "/usr/")) {
      for (String folder :
          requirement.isTool()
              ? List.of("bin")
              : List.of("lib", "lib64", "lib/pkgconfig", "include", "bin")) {
        collectFiles(prefix, folder, treeStore.readEntries(tree(pin), prefix + folder), files);
      }
    }
    return files;
  }

  private void collectFiles(
      String prefix, String folder, Map<String, Node> entries, List<PackageFile> files) {
    entries.forEach((name, node) -> {
      String path = folder + "/" + name;
      if (!(node instanceof Node.Folder(Digest subtree))) {
        files.add(new PackageFile(searchName(path), prefix + path, node));
      } else if (folder.startsWith("include")) {
        collectFiles(prefix, path, treeStore.readEntries(subtree), files);
      }
    });
  }

  private String searchName(String path) {
    String name =
        path.replace("lib64/", "lib/")
            .replace("bin/" + spec.platform().triple("conda") + "-", "bin/");
    Matcher library = LIBRARY_PATTERN.matcher(name);
    return library.matches() ? library.group(1) : name;
  }

  private Digest tree(CondaPackage pin) {
    return Objects.requireNonNull(trees.get(pin));
  }
}
