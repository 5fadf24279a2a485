package org.asaman.build.execution.sandbox;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.build.execution.sandbox.SandboxSpec.BindMount;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.project.DirectoryLister;
import org.asaman.host.files.FilePermissions;

/// The read-only mounts that provide the operating system inside a sandbox.
///
/// By default they come from the host: directories such as `/usr`, a few files in `/etc`, and the
/// installations of Python and the compilers. With `--root` or `--hermetic`, they come from a
/// separate root file system (rootfs).
///
/// @param networkBinds the mounts for DNS configuration and certificates, used only if the sandbox
///   has network access
/// @param libfaketime the path of the library that fakes a build's clock, if the rootfs has that
///   library
record SandboxSystemMounts(
    List<BindMount> binds,
    List<BindMount> networkBinds,
    Map<String, String> symlinks,
    Optional<Path> libfaketime) {
  private static final List<String> SYSTEM_DIRECTORIES =
      List.of("/usr", "/bin", "/sbin", "/lib", "/lib32", "/lib64", "/libx32");

  private static final Path ETC = Path.of("/etc");

  /// Matches the linker and compiler configuration in `/etc`, and the files that Debian's Python
  /// and Perl read at startup.
  private static final String TOOLCHAIN_CONFIG_GLOB =
      "{alternatives,ld.so.cache,ld.so.conf,ld.so.conf.d,debian_version,os-release,perl,python3,python3.[0-9]*}";

  private static final String NETWORK_CONFIG_GLOB = "{resolv.conf,ssl,pki,ca-certificates}";

  /// The files to mount from an installation of Python, PyPy, conda or a compiler, as a map from
  /// subdirectory to glob.
  ///
  /// Python may be installed directly in a project or home directory, so mounting the whole
  /// installation could expose private files.
  private static final Map<String, String> PREFIX_GLOBS =
      Map.of(
          "",
          "{bin,lib,lib64,include,libexec,pyvenv.cfg,lib-python,lib_pypy,pypy,compiler_compat,"
              + "*-linux-gnu}",
          "share",
          "{pkgconfig,cmake*}",
          "ssl",
          "{cacert.pem,cert.pem,openssl.cnf}");

  /// The files in `/etc` that asaman may mount over, for example to fake the user name or the
  /// clock.
  private static final List<String> OVERRIDABLE_ETC_FILES =
      List.of("passwd group hosts nsswitch.conf resolv.conf ld.so.preload faketimerc".split(" "));

  /// Returns the mounts for a build that uses the host's operating system.
  ///
  /// @param prefixes installations of Python or compilers to mount as well, such as `/opt/python`.
  ///   If such a path contains symlinks, they are recreated in the sandbox.
  static SandboxSystemMounts forHost(List<Path> prefixes) {
    List<Path> links = new ArrayList<>();
    Set<Path> realPrefixes = new LinkedHashSet<>();
    for (Path prefix : prefixes) {
      realPrefixes.add(RootfsDirectory.resolve(Path.of("/"), prefix.toString(), links::add));
    }
    Stream<Path> prefixEntries =
        realPrefixes.stream()
            .filter(Files::isDirectory)
            .flatMap(prefix ->
                PREFIX_GLOBS.entrySet().stream()
                    .flatMap(glob -> listMatching(prefix.resolve(glob.getKey()), glob.getValue())))
            .filter(entry -> SYSTEM_DIRECTORIES.stream().noneMatch(entry::startsWith))
            .distinct()
            .sorted();
    return of(
            SYSTEM_DIRECTORIES.stream().map(Path::of),
            bindAtSamePaths(Stream.concat(listMatching(ETC, TOOLCHAIN_CONFIG_GLOB), prefixEntries)),
            bindAtSamePaths(listMatching(ETC, NETWORK_CONFIG_GLOB)),
            Optional.empty())
        .withSymlinks(links);
  }

  private SandboxSystemMounts withSymlinks(List<Path> links) {
    Map<String, String> mergedSymlinks = new TreeMap<>(symlinks);
    links.stream()
        .filter(link -> !link.equals(Path.of("/tmp"))) // The sandbox has its own /tmp.
        .filter(link -> binds.stream().noneMatch(bind -> link.startsWith(bind.target())))
        .forEach(link -> mergedSymlinks.put(link.toString(), RootfsDirectory.readSymlink(link)));
    return new SandboxSystemMounts(binds, networkBinds, mergedSymlinks, libfaketime);
  }

  /// Returns the mounts for a build that uses `rootfs` instead of the host's operating system. Only
  /// `resolv.conf` comes from the host, and only if the build has network access.
  ///
  /// @param etcCopy a new directory that receives a copy of the rootfs's `/etc`
  static SandboxSystemMounts forRootfs(Path etcCopy, RootfsDirectory rootfs) throws IOException {
    copyEtc(rootfs.folder().resolve("etc"), FilePermissions.createPublicFolder(etcCopy));
    return of(
        listMatching(rootfs.folder(), "*")
            .filter(entry -> !entry.endsWith("etc"))
            .filter(entry ->
                !RootfsDirectory.EXCLUDED_DIRECTORIES.contains(
                    String.valueOf(entry.getFileName()))),
        List.of(new BindMount(etcCopy, "/etc")),
        bindAtSamePaths(listMatching(ETC, "resolv.conf")),
        LibfaketimeLocator.findInRootfs(rootfs));
  }

  /// Copies the `/etc` of a root file system, with empty placeholders for files such as `passwd`.
  ///
  /// asaman later mounts its own files over the placeholders. A mount needs an existing target
  /// file, and none can be created once `/etc` is mounted read-only.
  private static void copyEtc(Path source, Path target) throws IOException {
    if (Files.isDirectory(source, LinkOption.NOFOLLOW_LINKS)) {
      for (Path file : DirectoryLister.walk(source).stream().skip(1).toList()) {
        Path relativePath = source.relativize(file);
        if (!OVERRIDABLE_ETC_FILES.contains(relativePath.getName(0).toString())) {
          copy(file, target.resolve(relativePath));
        }
      }
    }
    for (String name : OVERRIDABLE_ETC_FILES) {
      FilePermissions.makeWorldReadable(Files.createFile(target.resolve(name)));
    }
  }

  private static void copy(Path source, Path target) throws IOException {
    Path _ =
        Files.isDirectory(source, LinkOption.NOFOLLOW_LINKS)
            ? FilePermissions.createPublicFolder(target)
            : Files.copy(
                source, target, LinkOption.NOFOLLOW_LINKS, StandardCopyOption.COPY_ATTRIBUTES);
  }

  /// Creates mounts that place each of `topLevelEntries` directly under `/`. An entry that is a
  /// symlink stays a symlink.
  private static SandboxSystemMounts of(
      Stream<Path> topLevelEntries,
      List<BindMount> extraBinds,
      List<BindMount> networkBinds,
      Optional<Path> libfaketime) {
    List<BindMount> binds = new ArrayList<>();
    Map<String, String> symlinks = new TreeMap<>();
    topLevelEntries.forEach(entry -> {
      String mountPoint = "/" + entry.getFileName();
      if (Files.isSymbolicLink(entry)) {
        symlinks.put(mountPoint, RootfsDirectory.readSymlink(entry));
      } else if (Files.exists(entry)) {
        binds.add(new BindMount(entry, mountPoint));
      }
    });
    binds.addAll(extraBinds);
    return new SandboxSystemMounts(binds, networkBinds, symlinks, libfaketime);
  }

  /// Lists the entries of `folder` that match `glob`, or nothing if the folder does not exist.
  static Stream<Path> listMatching(Path folder, String glob) {
    try {
      return DirectoryLister.glob(folder, glob).stream();
    } catch (NoSuchFileException | NotDirectoryException _) {
      return Stream.empty();
    } catch (IOException e) {
      throw AsamanException.unreadable(folder, e);
    }
  }

  private static List<BindMount> bindAtSamePaths(Stream<Path> paths) {
    return paths.filter(Files::exists).map(path -> new BindMount(path, path.toString())).toList();
  }

  /// Returns a copy with the extra mounts that `spec` needs, such as a generated `/etc/passwd`.
  ///
  /// @param scratch receives the generated files
  SandboxSystemMounts forSandbox(SandboxSpec spec, Path scratch) throws IOException {
    List<BindMount> sandboxBinds = new ArrayList<>(binds);
    if (spec.settings().hasNetwork()) {
      sandboxBinds.addAll(networkBinds);
    }
    sandboxBinds.addAll(
        new SandboxSystemInfoFaker(spec.settings()).writeSystemFiles(scratch, libfaketime));
    sandboxBinds.addAll(spec.systemBinds());
    return new SandboxSystemMounts(sandboxBinds, List.of(), symlinks, libfaketime);
  }

  /// Returns the parent directories of all mount points and symlinks, for the caller to create. If
  /// bubblewrap created them implicitly, only root could access them.
  SortedSet<String> parentDirectories() {
    return Stream.concat(binds.stream().map(BindMount::target), symlinks.keySet().stream())
        .map(path -> String.valueOf(Path.of(path).getParent()))
        .filter(parent -> !parent.equals("/"))
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
