package org.asaman.engine.execution.sandbox;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.execution.sandbox.SandboxSpec.Bind;
import org.asaman.engine.host.files.FilePermissions;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.project.FolderListing;

/// What every box shows, read-only: of the host the system folders, of /etc only what toolchains
/// read, and the [parts][#PARTS] of an interpreter and of toolchains that lie elsewhere; or all of
/// a root.
///
/// @param network what is shown beside that in a box with a network: names and certificates
/// @param fakeTime the libfaketime of a root, if it has one
record HostMounts(
    List<Bind> binds, List<Bind> network, Map<String, String> symlinks, Optional<Path> fakeTime) {
  private static final List<String> FOLDERS =
      List.of("/usr", "/bin", "/sbin", "/lib", "/lib32", "/lib64", "/libx32");

  private static final Path ETC = Path.of("/etc");

  /// Linker and compiler configuration, and what Debian's Python and Perl read when they start.
  private static final String CONFIGURATION =
      "{alternatives,ld.so.cache,ld.so.conf,ld.so.conf.d,debian_version,os-release,perl,python3,python3.[0-9]*}";

  private static final String NETWORK = "{resolv.conf,ssl,pki,ca-certificates}";

  /// What is shown of a folder that Python, PyPy, conda or Rust is installed to, by subfolder. Such
  /// a folder may be a project or somebody's home, which hold much that is no build's business.
  private static final Map<String, String> PARTS =
      Map.of(
          "",
          "{bin,lib,lib64,include,libexec,pyvenv.cfg,lib-python,lib_pypy,pypy,compiler_compat,"
              + "*-linux-gnu}",
          "share",
          "{pkgconfig,cmake*}",
          "ssl",
          "{cacert.pem,cert.pem,openssl.cnf}");

  /// What a box may have its own of in `/etc`.
  private static final List<String> OWN_ETC =
      List.of("passwd group hosts nsswitch.conf resolv.conf ld.so.preload faketimerc".split(" "));

  /// The system of this machine, with the parts of `roots` that are not below a system folder. They
  /// keep their real paths, and the links that lead to them are links in the sandbox too.
  static HostMounts of(List<Path> roots) {
    List<SymlinkChain> linked = roots.stream().distinct().map(SymlinkChain::of).toList();
    Stream<Path> parts =
        linked.stream()
            .map(SymlinkChain::real)
            .filter(Files::isDirectory)
            .flatMap(root ->
                PARTS.entrySet().stream()
                    .flatMap(part -> entries(root.resolve(part.getKey()), part.getValue())))
            .filter(part -> FOLDERS.stream().noneMatch(part::startsWith))
            .distinct()
            .sorted();
    return of(
            FOLDERS.stream().map(Path::of),
            same(Stream.concat(entries(ETC, CONFIGURATION), parts)),
            same(entries(ETC, NETWORK)),
            Optional.empty())
        .withLinks(linked);
  }

  private HostMounts withLinks(List<SymlinkChain> paths) {
    Map<String, String> all = new TreeMap<>(symlinks);
    paths.stream()
        .flatMap(path -> path.links().stream())
        .filter(link -> !link.equals(Path.of("/tmp"))) // a sandbox has its own
        .filter(link -> binds.stream().noneMatch(bind -> link.startsWith(bind.target())))
        .forEach(link -> all.put(link.toString(), RootfsDirectory.target(link)));
    return new HostMounts(binds, network, all, fakeTime);
  }

  /// The system that a root is; of this machine boxes with a network show where names are asked.
  ///
  /// @param etc a folder that is made for the `/etc` of the boxes
  static HostMounts ofRoot(Path etc, RootfsDirectory root) throws IOException {
    copyEtc(root.folder().resolve("etc"), FilePermissions.createPublicFolder(etc));
    return of(
        entries(root.folder(), "*")
            .filter(entry -> !entry.endsWith("etc"))
            .filter(entry -> !RootfsDirectory.NOT_SHOWN.contains(String.valueOf(entry.getFileName()))),
        List.of(new Bind(etc, "/etc")),
        same(entries(ETC, "resolv.conf")),
        Libfaketime.in(root));
  }

  /// Copies a root's own `/etc`, but for an empty file in place of each that boxes have their own
  /// of: a file can be bound over one that is there, and none made in a folder that is read-only.
  private static void copyEtc(Path original, Path folder) throws IOException {
    if (Files.isDirectory(original, LinkOption.NOFOLLOW_LINKS)) {
      try (Stream<Path> all = Files.walk(original)) {
        for (Path file : all.skip(1).toList()) {
          Path path = original.relativize(file);
          if (!OWN_ETC.contains(path.getName(0).toString())) {
            copy(file, folder.resolve(path));
          }
        }
      }
    }
    for (String name : OWN_ETC) {
      FilePermissions.makeWorldReadable(Files.createFile(folder.resolve(name)));
    }
  }

  private static void copy(Path from, Path to) throws IOException {
    Path _ =
        Files.isDirectory(from, LinkOption.NOFOLLOW_LINKS)
            ? FilePermissions.createPublicFolder(to)
            : Files.copy(from, to, LinkOption.NOFOLLOW_LINKS, StandardCopyOption.COPY_ATTRIBUTES);
  }

  /// @param top what is at the top of the system, which may be links
  private static HostMounts of(
      Stream<Path> top, List<Bind> others, List<Bind> network, Optional<Path> fakeTime) {
    List<Bind> binds = new ArrayList<>();
    Map<String, String> symlinks = new TreeMap<>();
    top.forEach(entry -> {
      String name = "/" + entry.getFileName();
      if (Files.isSymbolicLink(entry)) {
        symlinks.put(name, RootfsDirectory.target(entry));
      } else if (Files.exists(entry)) {
        binds.add(new Bind(entry, name));
      }
    });
    binds.addAll(others);
    return new HostMounts(binds, network, symlinks, fakeTime);
  }

  /// What a folder has by these names, if it is there.
  static Stream<Path> entries(Path folder, String names) {
    try {
      return FolderListing.glob(folder, names).stream();
    } catch (NoSuchFileException | NotDirectoryException _) {
      return Stream.empty();
    } catch (IOException e) {
      throw AsamanException.unreadable(folder, e);
    }
  }

  private static List<Bind> same(Stream<Path> paths) {
    return paths.filter(Files::exists).map(path -> new Bind(path, path.toString())).toList();
  }

  /// What one box shows.
  ///
  /// @param folder a folder of this box, for files that are its own
  HostMounts shownTo(SandboxSpec box, Path folder) throws IOException {
    List<Bind> shown = new ArrayList<>(binds);
    if (box.conditions().network()) {
      shown.addAll(network);
    }
    shown.addAll(new SimulatedMachine(box.conditions()).binds(folder, fakeTime));
    shown.addAll(box.system());
    return new HostMounts(shown, List.of(), symlinks, fakeTime);
  }

  /// The folders that hold what is bound in; bubblewrap would make them for root alone.
  SortedSet<String> parents() {
    return Stream.concat(binds.stream().map(Bind::target), symlinks.keySet().stream())
        .map(path -> String.valueOf(Path.of(path).getParent()))
        .filter(parent -> !parent.equals("/"))
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
