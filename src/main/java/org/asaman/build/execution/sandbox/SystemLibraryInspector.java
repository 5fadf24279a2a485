package org.asaman.build.execution.sandbox;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.host.process.ChildProcess;
import org.asaman.host.process.ProgramRunner;

/// Hashes shared libraries, and finds the deb, rpm, apk or conda package that installed each one.
///
/// Lookups use the system's own tools, such as `dpkg-query`. The tools of a container image are
/// untrusted, so they run in a sandbox.
///
/// @param programRunner runs programs on the system to inspect: the host or a separate root file
///   system
public record SystemLibraryInspector(ProgramRunner programRunner) {
  private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(20);
  private static final long MAX_LIBRARY_BYTES = 512L << 20;
  private static final long MAX_TEXT_BYTES = 1L << 20;
  private static final Pattern DPKG_OWNER_PATTERN =
      Pattern.compile("(?m)^([a-z0-9][^\\s,]*)(?:, [^:]+)?: /");
  private static final Pattern APK_OWNER_PATTERN =
      Pattern.compile(" is owned by (\\S+)-([^\\s-]+-r[0-9]+)\\s*$");
  private static final Pattern OS_RELEASE_ID_PATTERN =
      Pattern.compile("(?m)^ID=\"?([^\"\\s]+)\"?$");

  /// A system package, identified by the components of its package URL (purl).
  ///
  /// @param type `conda`, `deb`, `rpm` or `apk`
  public record SystemPackage(String type, String distribution, String name, String version) {}

  /// Returns the digest of a system file, or empty if the file is missing, unreadable or too large.
  public Optional<Digest> digest(String path) {
    try {
      return isAbsolutePath(path)
              && Files.isRegularFile(toHostPath(path))
              && Files.size(toHostPath(path)) <= MAX_LIBRARY_BYTES
          ? Optional.of(Digest.of(Files.readAllBytes(toHostPath(path))))
          : Optional.empty();
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  /// Returns the package that owns a file, if any package database lists the file.
  public Optional<SystemPackage> findOwner(String path) {
    return !isAbsolutePath(path)
        ? Optional.empty()
        : pathAliases(path)
            .flatMap(alias ->
                Optional.ofNullable(readCondaLibraryOwners().get(alias))
                    .or(() -> findDebOwner(alias))
                    .or(() -> findRpmOwner(alias))
                    .or(() -> findApkOwner(alias))
                    .stream())
            .findFirst();
  }

  /// Returns the paths under which a package database may list a file. If `/lib` is a symlink to
  /// `/usr/lib`, the database knows only one of the two.
  private Stream<String> pathAliases(String path) {
    String usrMergeAlias =
        path.startsWith("/usr/") ? path.substring("/usr".length()) : "/usr" + path;
    String resolvedPath =
        "/" + programRunner.toHostPath(Path.of("/")).relativize(resolveSymlinks(toHostPath(path)));
    return Stream.of(path, usrMergeAlias, resolvedPath).distinct();
  }

  private static boolean isAbsolutePath(String text) {
    return text.startsWith("/") && text.indexOf('\0') < 0;
  }

  private Path toHostPath(String path) {
    return programRunner.toHostPath(Path.of(path));
  }

  /// Resolves the symlinks in a library's path. A path inside a separate root file system is
  /// returned unchanged, because [#toHostPath] has already resolved its symlinks.
  private Path resolveSymlinks(Path file) {
    // toRealPath fails for a missing file, so keep the original path in that case.
    return programRunner.isHost()
        ? ExceptionTranslator.tryRead(file::toRealPath).orElse(file)
        : file;
  }

  /// Returns the file names of the libraries in a conda-forge package. Versioned subpackages count
  /// too: `libxml2` includes `libxml2-16`.
  public List<String> listCondaLibraries(String packageName) {
    return readCondaLibraryOwners().entrySet().stream()
        .filter(entry ->
            entry.getValue().name().matches("(lib)?" + Pattern.quote(packageName) + "(-?\\d+)?"))
        .map(entry -> entry.getKey().replaceFirst(".*/", ""))
        .filter(fileName -> fileName.startsWith("lib"))
        .toList();
  }

  /// Maps the path of each library to the conda package that installed it. The map is empty except
  /// in `--hermetic` builds.
  public SortedMap<String, SystemPackage> readCondaLibraryOwners() {
    Path listFile = toHostPath("/" + RootfsDirectory.LIBRARIES_FILE);
    SortedMap<String, SystemPackage> ownersByPath = new TreeMap<>();
    ExceptionTranslator.read(listFile, () -> readText(listFile))
        .lines()
        .map(line -> line.split(" ", -1))
        .filter(fields -> fields.length == 3)
        .forEach(fields ->
            ownersByPath.put(
                fields[0], new SystemPackage("conda", "conda-forge", fields[1], fields[2])));
    return ownersByPath;
  }

  private Optional<SystemPackage> findDebOwner(String path) {
    if (!Files.isDirectory(toHostPath("/var/lib/dpkg"))) {
      return Optional.empty();
    }
    return runQuery("dpkg-query", "-S", path)
        .map(DPKG_OWNER_PATTERN::matcher)
        .filter(Matcher::find)
        .flatMap(
            match -> runQuery("dpkg-query", "-W", "-f", "${Package}\\n${Version}", match.group(1)))
        .flatMap(output -> parsePackage("deb", output));
  }

  private Optional<SystemPackage> findRpmOwner(String path) {
    return Files.isDirectory(toHostPath("/var/lib/rpm"))
            || Files.isDirectory(toHostPath("/usr/lib/sysimage/rpm"))
        ? runQuery("rpm", "-qf", "--qf", "%{NAME}\\n%{EVR}", path)
            .flatMap(output -> parsePackage("rpm", output))
        : Optional.empty();
  }

  private Optional<SystemPackage> findApkOwner(String path) {
    return Files.isDirectory(toHostPath("/lib/apk/db"))
        ? runQuery("apk", "info", "--who-owns", path)
            .map(APK_OWNER_PATTERN::matcher)
            .filter(Matcher::find)
            .flatMap(match -> parsePackage("apk", match.group(1) + "\n" + match.group(2)))
        : Optional.empty();
  }

  private Optional<SystemPackage> parsePackage(String type, String nameAndVersion) {
    List<String> lines = nameAndVersion.strip().lines().toList();
    return lines.size() == 2
        ? Optional.of(new SystemPackage(type, readDistributionId(), lines.get(0), lines.get(1)))
        : Optional.empty();
  }

  private String readDistributionId() {
    String text =
        ExceptionTranslator.tryRead(() -> readText(toHostPath("/etc/os-release"))).orElse("");
    Matcher matcher = OS_RELEASE_ID_PATTERN.matcher(text);
    return matcher.find() ? matcher.group(1) : "";
  }

  /// Returns an empty string if the file is missing or too large.
  private static String readText(Path file) throws IOException {
    return Files.isRegularFile(file) && Files.size(file) <= MAX_TEXT_BYTES
        ? Files.readString(file)
        : "";
  }

  private Optional<String> runQuery(String... command) {
    Map<String, String> environment =
        Map.of("PATH", "/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", "LC_ALL", "C.UTF-8");
    try {
      ChildProcess.ProcessResult result =
          programRunner.run(
              new ChildProcess(List.of(command), environment, Path.of("/"), "", QUERY_TIMEOUT),
              List.of());
      return result.exitCode() == 0 ? Optional.of(result.stdout()) : Optional.empty();
    } catch (IOException | TimeoutException _) {
      return Optional.empty();
    }
  }
}
