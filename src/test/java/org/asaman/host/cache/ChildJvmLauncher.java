package org.asaman.host.cache;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.apache.commons.io.function.IORunnable;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.project.DirectoryLister;
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.host.concurrent.Backoff;
import org.asaman.host.files.AtomicFile;
import org.asaman.host.process.OperatingSystem;

/// Runs a test helper's `main` method in a separate JVM. The helper can use only asaman's cache
/// classes and their dependencies.
///
/// @param classesFolder holds world-readable copies of the class files, so that the JVM can run as
///   another user
public record ChildJvmLauncher(Path classesFolder) {
  private static final String COMMONS_IO_JAR = "commons-io.jar";
  private static final List<String> RUN_AS_NOBODY =
      List.of("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups", "--");

  public static ChildJvmLauncher prepareIn(Path folder) throws Exception {
    Path classesFolder = folder.resolve("classes");
    for (Class<?> type :
        List.of(
            DiskCacheStore.class,
            AtomicFile.class,
            Backoff.class,
            DirectoryLister.class,
            Digest.class,
            FileAccessTracker.class,
            Problem.class,
            OperatingSystem.class,
            ChildJvmLauncher.class)) {
      Path root = Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
      copyPackage(root, root.resolve(type.getPackageName().replace('.', '/')), classesFolder);
    }
    Files.copy(
        Path.of(IORunnable.class.getProtectionDomain().getCodeSource().getLocation().toURI()),
        classesFolder.resolve(COMMONS_IO_JAR));
    return new ChildJvmLauncher(classesFolder);
  }

  private static void copyPackage(Path root, Path packageFolder, Path targetRoot)
      throws IOException {
    try (Stream<Path> files = Files.walk(packageFolder)) {
      for (Path file :
          files.filter(Files::isRegularFile).sorted(Comparator.naturalOrder()).toList()) {
        Path target = targetRoot.resolve(root.relativize(file).toString());
        Files.createDirectories(target.getParent());
        Files.copy(file, target);
      }
    }
  }

  /// Starts a JVM that runs `mainClass`.
  ///
  /// @param unprivileged true to run as `nobody` if the tests are running as root
  public Process start(boolean unprivileged, Class<?> mainClass, Object... arguments)
      throws IOException {
    List<String> command = new ArrayList<>();
    if (unprivileged && Files.getAttribute(Path.of("/proc/self"), "unix:uid").equals(0)) {
      command.addAll(RUN_AS_NOBODY);
    }
    command.add(Path.of(System.getProperty("java.home"), "bin/java").toString());
    command.addAll(List.of("-Xmx256m", "--enable-native-access=ALL-UNNAMED"));
    command.addAll(
        List.of(
            "-cp",
            classesFolder + ":" + classesFolder.resolve(COMMONS_IO_JAR),
            mainClass.getName()));
    Stream.of(arguments).map(Object::toString).forEach(command::add);
    return new ProcessBuilder(command).redirectErrorStream(true).start();
  }

  /// Waits for the process to exit, and asserts that its exit code is 0.
  public static void assertSucceeds(Process process) throws Exception {
    String output = new String(process.getInputStream().readAllBytes());
    assertThat(process.waitFor()).as(output).isZero();
  }
}
