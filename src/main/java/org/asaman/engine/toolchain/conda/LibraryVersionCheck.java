package org.asaman.engine.toolchain.conda;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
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
import org.asaman.engine.execution.action.MerkleDirectory.Node;
import org.asaman.engine.execution.action.MerkleTreeStore;
import org.asaman.formats.config.PackageConfig;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Checks a version bound such as `libsqlite>=3.50` against the files that end up in a build's
/// root.
///
/// A pin of that name and version is not enough. The library may lie in another package of the same
/// project, and an unrelated pin may overwrite it or come first in a search path.
final class LibraryVersionCheck {
  private static final Pattern LIBRARY =
      Pattern.compile("(lib/lib[^/]+?)\\.(?:a|so(?:\\.[0-9.]+)?)");

  /// Compilers and glibc, which honestly have their own `iconv.h` or `libgomp.so` in other folders.
  private static final Pattern COMPILER_PACKAGE = Pattern.compile(".*_linux-.*");

  private final MerkleTreeStore folders;
  private final CondaFileLocator packageFiles;
  private final ToolchainSpec spec;
  private final SequencedMap<CondaPackage, Digest> trees;
  private final BiPredicate<CondaPackage, String> meets;
  private final Map<CondaPackage, Set<String>> siblings = new HashMap<>();

  /// A file or link of a package.
  ///
  /// @param name what a build asks for: `lib/libz` stands for `lib64/libz.a` and `lib/libz.so.1`
  ///   alike
  private record Member(String name, String path, Node node) {}

  /// @param trees the unpacked packages of one platform
  /// @param meets tells whether a package meets a requirement in conda's syntax
  LibraryVersionCheck(
      MerkleTreeStore folders,
      CondaFileLocator packageFiles,
      ToolchainSpec spec,
      SequencedMap<CondaPackage, Digest> trees,
      BiPredicate<CondaPackage, String> meets) {
    this.folders = folders;
    this.packageFiles = packageFiles;
    this.spec = spec;
    this.trees = trees;
    this.meets = meets;
  }

  /// Describes each pin that breaks a request. A request for a package that is not pinned has none.
  Stream<String> violations(CondaRequirement request) {
    Set<CondaPackage> parts = parts(PackageConfig.libraryName(request.requirement()));
    // Parts of one version differ in their build strings, so only the first of each version is
    // judged.
    Set<Optional<String>> versions = new HashSet<>();
    List<String> violations = new ArrayList<>();
    for (CondaPackage part : parts) {
      if (versions.add(part.version()) && !meets.test(part, part.name() + request.bound())) {
        violations.add(part.subject() + " does not meet " + request.requirement());
      }
    }
    Map<String, List<Member>> bounded =
        parts.stream()
            .flatMap(part -> members(part, request).stream())
            .collect(Collectors.groupingBy(Member::name));
    for (CondaPackage other : trees.keySet()) {
      if (!versions.contains(other.version())) {
        List<Member> members = members(other, request);
        members.stream()
            .filter(member ->
                replaces(other, members, member, bounded.getOrDefault(member.name(), List.of())))
            .findFirst()
            .ifPresent(member ->
                violations.add(
                    "%s brings its own %s, which must come from %s"
                        .formatted(other.subject(), member.path(), request.requirement())));
      }
    }
    return violations.stream();
  }

  /// Whether a file overwrites one of `originals`, or could be found in its place. A library with
  /// another ABI number harms nothing, unless its package also offers it to the linker.
  private static boolean replaces(
      CondaPackage owner, List<Member> ownerFiles, Member member, List<Member> originals) {
    if (originals.isEmpty()) {
      return false;
    }
    boolean canShadow =
        member.node() instanceof Node.File
            && !COMPILER_PACKAGE.matcher(owner.name()).matches()
            && ownerFiles.stream()
                .anyMatch(
                    file -> file.name().equals(member.name()) && !file.path().contains(".so."));
    return originals.stream().noneMatch(original -> original.node().equals(member.node()))
        && originals.stream()
            .anyMatch(original -> canShadow || original.path().equals(member.path()));
  }

  /// Returns the named package first, and then the other packages that conda-forge has split its
  /// project into, such as `libxml2-16` and `libxml2-devel`. The bound on GCC names its C++
  /// compiler, which a lock may leave out.
  private Set<CondaPackage> parts(String name) {
    Deque<CondaPackage> pending =
        Stream.of(name, name.replaceFirst("^gxx_impl_", "gcc_impl_"))
            .flatMap(start -> trees.keySet().stream().filter(pin -> pin.name().equals(start)))
            .collect(Collectors.toCollection(ArrayDeque::new));
    Set<CondaPackage> parts = new LinkedHashSet<>();
    while (!pending.isEmpty()) {
      CondaPackage part = pending.remove();
      if (parts.add(part)) {
        trees.keySet().stream()
            .filter(other ->
                siblings(part).contains(other.name()) || siblings(other).contains(part.name()))
            .forEach(pending::add);
      }
    }
    return parts;
  }

  /// Returns the names of the packages that a package requires in exactly its own version. Its own
  /// metadata says that, which unlike the channel's index never changes.
  private Set<String> siblings(CondaPackage pin) {
    return siblings.computeIfAbsent(
        pin,
        _ -> {
          Pattern sameVersion =
              Pattern.compile("\\S+ (==)?" + Pattern.quote(pin.version().orElse("")) + "( .*)?");
          return dependencies(pin)
              .filter(sameVersion.asMatchPredicate())
              .map(PackageConfig::libraryName)
              .collect(Collectors.toSet());
        });
  }

  private Stream<String> dependencies(CondaPackage pin) {
    try {
      return folders
          .file(tree(pin), "info/index.json")
          .map(file -> JsonMapper.shared().readTree(packageFiles.text(file)).path("depends"))
          .stream()
          .flatMap(JsonNode::valueStream)
          .filter(JsonNode::isString)
          .map(JsonNode::asString);
    } catch (JacksonException _) {
      throw AsamanException.badArchive(pin.fileName(), "info/index.json", "is not valid JSON");
    }
  }

  /// Lists a package's files in the search paths of a build. For a compiler or Python only programs
  /// count, because newer versions of their runtime libraries are packages of their own.
  private List<Member> members(CondaPackage pin, CondaRequirement request) {
    String sysroot = spec.platform().sysroot();
    List<Member> members = new ArrayList<>();
    for (String prefix :
        List.of("", spec.platform().triple("conda") + "/", sysroot + "/", sysroot + "/usr/")) {
      for (String folder :
          request.isTool()
              ? List.of("bin")
              : List.of("lib", "lib64", "lib/pkgconfig", "include", "bin")) {
        if (folders.at(tree(pin), prefix + folder).orElse(null)
            instanceof Node.Folder(Digest content)) {
          collect(prefix, folder, content, members);
        }
      }
    }
    return members;
  }

  private void collect(String prefix, String folder, Digest content, List<Member> members) {
    folders
        .read(content)
        .forEach((name, node) -> {
          String path = folder + "/" + name;
          if (!(node instanceof Node.Folder(Digest inner))) {
            members.add(new Member(searchName(path), prefix + path, node));
          } else if (folder.startsWith("include")) {
            collect(prefix, path, inner, members);
          }
        });
  }

  private String searchName(String path) {
    String name =
        path.replace("lib64/", "lib/")
            .replace("bin/" + spec.platform().triple("conda") + "-", "bin/");
    Matcher library = LIBRARY.matcher(name);
    return library.matches() ? library.group(1) : name;
  }

  private Digest tree(CondaPackage pin) {
    return Objects.requireNonNull(trees.get(pin));
  }
}
