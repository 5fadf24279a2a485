package org.asaman;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.constantpool.StringEntry;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.asaman.cli.Main;
import org.junit.jupiter.api.Test;

/// Checks that portable code does not hard-code Unix paths such as `/usr`, by scanning the string
/// constants of every class file.
class SystemPathsTest {
  /// The Java packages that run only on Linux, and so may hard-code Unix paths.
  private static final Set<String> LINUX_ONLY_PACKAGES = Set.of("sandbox", "rootfs");

  /// Maps each class that may hard-code a Unix path to the reason for the exemption.
  private static final Map<String, String> EXEMPTION_REASONS_BY_CLASS =
      new TreeMap<>(
          Map.ofEntries(
              Map.entry("frontend.BuildActionFactory", "what stands for /proc where there is none"),
              Map.entry("buildenv.BuildEnvironmentVariables", "paths inside the sandbox"),
              Map.entry("install.EnvironmentInstaller", "uv's PATH on Linux and macOS"),
              Map.entry("frontend.InstalledCondaPackages", "paths in a root file system"),
              Map.entry("frontend.SystemPackageAdvisor", "paths inside the sandbox"),
              Map.entry("check.OptionalProgramFinder", "paths in a root file system"),
              Map.entry("toolchain.RootfsInfoReader", "paths in a root file system"),
              Map.entry(
                  "platform.DistroPackageLookup", "tells distributions apart, if it is there"),
              Map.entry("crates.CrateFetcher", "paths inside the sandbox"),
              Map.entry(
                  "http.CaCertificates", "the files of several systems, the first that is there"),
              Map.entry(
                  "resolver.UvEnvironmentVariables",
                  "where a caller has no PATH, on Linux and macOS"),
              Map.entry("settings.PipConfigReader", "where pip has its files on each system"),
              Map.entry(
                  "service.VenvSeedPackageDetector",
                  "where Debian has the pip for new environments, if it is there"),
              Map.entry(
                  "packagemanager.UvConfigFiles",
                  "where uv has its system settings, if they are there"),
              Map.entry(
                  "process.ProcessHardResourceLimit", "tells the limits on Linux, if it is there"),
              Map.entry(
                  "project.PathCanonicalizer",
                  "where links differ for each process, if it is there"),
              Map.entry("platform.LinuxTargetPlatform", "paths in a root file system"),
              Map.entry("cluster.RemoteWorkerProbe", "files of a worker"),
              Map.entry("plan.PythonDiscovery", "where a root has more of them"),
              Map.entry("patch.PatchPaths", "what stands in patches for no file"),
              Map.entry("patch.PatchWriter", "what stands in patches for no file"),
              Map.entry("cache.PerRunTempDirectory", "tells machines apart that share a folder"),
              Map.entry("file.LockedInterpreter", "a marker's value on Linux, if it is there"),
              Map.entry("files.FilePermissions", "tells on Linux who runs this, if it is there"),
              Map.entry(
                  "conda.CondaPrefixRelocator",
                  "files of a root, and of the system that runs its libraries"),
              Map.entry("cross.CrossBuildStrategy", "paths in a root file system"),
              Map.entry("conda.CondaRootfsAssembler", "paths in a root file system"),
              Map.entry("conda.RattlerCondaClient", "where Linux has its own Python"),
              Map.entry("conda.ToolchainFolderAssembler", "where Debian has a header of Python"),
              Map.entry("reproducibility.BuildConditionVariation", "paths inside the sandbox"),
              Map.entry("diff.ElfCompilerInfo", "where publishers keep crates"),
              Map.entry("diff.ElfSymbolAndStringComparer", "what published code may name")));

  /// Matches the start of an absolute Unix path, such as `/usr`. Does not match inside a longer
  /// path, such as `%s/home`.
  private static final Pattern SYSTEM_PATH =
      Pattern.compile(
          "(?<![^\\s:;,='\"(\\[>])/(usr|etc|proc|bin|sbin|tmp|var|dev|sys|opt|lib|lib64|home|root|run"
              + "|srv|mnt|private|Library|System|Applications)(?![\\w-])");

  @Test
  void forbidsHardCodedUnixPathsInPortableCode() throws Exception {
    Path classesDirectory =
        Path.of(Main.class.getProtectionDomain().getCodeSource().getLocation().toURI())
            .resolve("org/asaman");
    Set<String> classesWithSystemPaths = new TreeSet<>();
    try (Stream<Path> files = Files.walk(classesDirectory)) {
      files
          .filter(file -> file.toString().endsWith(".class"))
          .filter(file ->
              !LINUX_ONLY_PACKAGES.contains(
                  getPackageAndFileName(classesDirectory, file).getName(0).toString()))
          .filter(file -> !findSystemPaths(file).isEmpty())
          .map(file ->
              getPackageAndFileName(classesDirectory, file)
                  .toString()
                  .replaceFirst("(\\$.*)?\\.class$", ""))
          .forEach(name -> classesWithSystemPaths.add(name.replace(File.separatorChar, '.')));
    }
    assertThat(classesWithSystemPaths)
        .as("classes that name a system path; look it up, or give the reason here")
        .isEqualTo(EXEMPTION_REASONS_BY_CLASS.keySet());
  }

  /// Returns the last two elements of a class file's path, such as `http/CaCertificates.class`.
  private static Path getPackageAndFileName(Path classesDirectory, Path file) {
    Path path = classesDirectory.relativize(file);
    return path.subpath(path.getNameCount() - 2, path.getNameCount());
  }

  @Test
  void findsUnixPathsInLiteralsAndConcatenatedStrings() throws URISyntaxException {
    Path exampleClassFile =
        Path.of(getClass().getProtectionDomain().getCodeSource().getLocation().toURI())
            .resolve("org/asaman/SystemPathsTest$Example.class");
    assertThat(findSystemPaths(exampleClassFile))
        .containsExactlyInAnyOrder("/usr/bin/env", "PATH=/bin:\1");
  }

  /// Sample input for testing the detection of hard-coded Unix paths. Two of the strings contain
  /// such a path, and the others only look similar.
  record Example(String name) {
    List<String> sampleStrings() {
      return List.of(
          "/usr/bin/env", "PATH=/bin:" + name, name + "/home", "a/usr/b", "/users", "s/etc/x/");
    }
  }

  private static List<String> findSystemPaths(Path classFile) {
    try {
      return StreamSupport.stream(
              ClassFile.of().parse(classFile).constantPool().spliterator(), false)
          .filter(StringEntry.class::isInstance)
          .map(entry -> ((StringEntry) entry).stringValue())
          .filter(text -> SYSTEM_PATH.matcher(text).find())
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
