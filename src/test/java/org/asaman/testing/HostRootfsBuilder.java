package org.asaman.testing;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.host.process.ChildProcess;

/// Builds a minimal root file system from this machine's files. It contains a shell, basic programs
/// for asaman's build sandbox, and optionally Python with pip.
public final class HostRootfsBuilder {
  private static final Path PYTHON = Path.of("/usr/bin/python3");

  private static final List<String> REQUIRED_PROGRAMS =
      List.of(
          "sh",
          "tar",
          "cp",
          "mkdir",
          "rm",
          "mv",
          "chmod",
          "prlimit",
          "env",
          "true",
          "date",
          "chroot",
          "setsid",
          "hostname");

  private static final Set<String> EXCLUDED_PYTHON_FOLDERS =
      Set.of("test", "idlelib", "lib2to3", "__pycache__");

  private static final Pattern LDD_LIBRARY_PATTERN = Pattern.compile("(?:.* => )?(/\\S+) \\(0x.*");

  private final Path root;

  private HostRootfsBuilder(Path root) {
    this.root = root;
  }

  /// Creates a root file system with Python and pip in `folder`, which must not exist yet.
  public static Path createWithPython(Path folder) throws IOException {
    TestPrerequisites.require(Files.isExecutable(PYTHON), "the system's own Python, " + PYTHON);
    new HostRootfsBuilder(createWithoutPython(folder)).copyPython();
    return folder;
  }

  /// Creates a root file system in `folder`. It contains only a shell and basic programs, such as
  /// `tar` and `cp`.
  public static Path createWithoutPython(Path folder) throws IOException {
    HostRootfsBuilder builder = new HostRootfsBuilder(folder);
    for (String name : List.of("bin", "sbin", "lib", "lib64")) {
      Path hostPath = Path.of("/", name);
      if (Files.isSymbolicLink(hostPath)) {
        Files.createDirectories(folder);
        Files.createSymbolicLink(folder.resolve(name), Files.readSymbolicLink(hostPath));
      }
    }
    for (String name : REQUIRED_PROGRAMS) {
      builder.copyProgram(name);
    }
    Files.createDirectories(folder.resolve("etc"));
    Files.writeString(folder.resolve("etc/os-release"), "PRETTY_NAME=\"A small root\"\n");
    return folder;
  }

  private void copyProgram(String name) throws IOException {
    Path file =
        List.of("/usr/bin", "/bin", "/usr/sbin", "/sbin").stream()
            .map(folder -> Path.of(folder, name))
            .filter(Files::isExecutable)
            .findFirst()
            .orElseThrow(() -> new IOException("no program " + name));
    copyIntoRootfs(file);
    copySharedLibraries(List.of(file));
  }

  private void copyPython() throws IOException {
    copyIntoRootfs(PYTHON);
    String script =
        "import sysconfig, pip; print(sysconfig.get_path('stdlib')); print(*pip.__path__)";
    String[] packageFolders =
        runAndReadStdout(List.of(PYTHON.toString(), "-I", "-c", script)).split("\n", -1);
    TestPrerequisites.require(packageFolders.length > 1, "the pip of the system's own Python");
    List<Path> binaries = new ArrayList<>(List.of(PYTHON));
    for (String packageFolder : List.of(packageFolders[0], packageFolders[1])) {
      Files.walkFileTree(
          Path.of(packageFolder),
          new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
              String name = String.valueOf(folder.getFileName());
              return EXCLUDED_PYTHON_FOLDERS.contains(name) || name.startsWith("config-")
                  ? FileVisitResult.SKIP_SUBTREE
                  : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
                throws IOException {
              copyIntoRootfs(file);
              if (file.toString().endsWith(".so")) {
                binaries.add(file);
              }
              return FileVisitResult.CONTINUE;
            }
          });
    }
    // uv will run inside the new root file system, so copy the shared libraries of uv as well.
    binaries.add(TestPrerequisites.findUv());
    copySharedLibraries(binaries);
  }

  private void copySharedLibraries(List<Path> files) throws IOException {
    List<String> command = new ArrayList<>(List.of("ldd"));
    files.forEach(file -> command.add(file.toString()));
    for (String line : runAndReadStdout(command).split("\n", -1)) {
      Matcher library = LDD_LIBRARY_PATTERN.matcher(line.strip());
      if (library.matches()) {
        copyIntoRootfs(Path.of(library.group(1)));
      }
    }
  }

  /// Copies a file of this machine to the same path in the new root file system, after resolving
  /// any symlinks in its parent folders. If the file itself is a symlink, the copy is a regular
  /// file with the target's content.
  private void copyIntoRootfs(Path file) throws IOException {
    Path folder = Objects.requireNonNull(file.getParent()).toRealPath();
    Path targetFolder =
        root.resolve("/".equals(folder.toString()) ? "" : folder.toString().substring(1));
    Files.createDirectories(targetFolder);
    Path targetFile = targetFolder.resolve(Objects.requireNonNull(file.getFileName()));
    if (!Files.exists(targetFile, LinkOption.NOFOLLOW_LINKS) && Files.isRegularFile(file)) {
      Path _ = Files.copy(file, targetFile);
    }
  }

  private static String runAndReadStdout(List<String> command) throws IOException {
    try {
      Map<String, String> environment = Map.of("PATH", "/usr/bin:/bin", "LC_ALL", "C.UTF-8");
      return new ChildProcess(command, environment, Path.of("/"), "", Duration.ofSeconds(30))
          .run()
          .stdout();
    } catch (TimeoutException e) {
      throw new IOException(e);
    }
  }
}
