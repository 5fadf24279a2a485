package org.asaman.engine.host.cache;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.apache.commons.io.function.IORunnable;
import org.asaman.engine.host.process.OperatingSystem;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.Problem;

/// Programs of the tests as processes of their own, which need nothing but the store.
///
/// @param classes a copy that every user may read
public record JavaProcess(Path classes) {
  private static final String LIBRARY = "commons-io.jar";
  private static final List<String> ORDINARY =
      List.of("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups", "--");

  public static JavaProcess in(Path folder) throws Exception {
    Path classes = folder.resolve("classes");
    for (Class<?> each :
        List.of(
            CacheStore.class, Digest.class, Problem.class, OperatingSystem.class, JavaProcess.class)) {
      Path root = Path.of(each.getProtectionDomain().getCodeSource().getLocation().toURI());
      copy(root, root.resolve(each.getPackageName().replace('.', '/')), classes);
    }
    Files.copy(
        Path.of(IORunnable.class.getProtectionDomain().getCodeSource().getLocation().toURI()),
        classes.resolve(LIBRARY));
    return new JavaProcess(classes);
  }

  private static void copy(Path root, Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file :
          files.filter(Files::isRegularFile).sorted(Comparator.naturalOrder()).toList()) {
        Path target = to.resolve(root.relativize(file).toString());
        Files.createDirectories(target.getParent());
        Files.copy(file, target);
      }
    }
  }

  /// Starts a program as this user, or where that is root as one without any rights.
  public Process start(boolean ordinary, Class<?> program, Object... arguments) throws IOException {
    List<String> line = new ArrayList<>();
    if (ordinary && Files.getAttribute(Path.of("/proc/self"), "unix:uid").equals(0)) {
      line.addAll(ORDINARY);
    }
    line.add(Path.of(System.getProperty("java.home"), "bin/java").toString());
    line.addAll(List.of("-Xmx256m", "--enable-native-access=ALL-UNNAMED"));
    line.addAll(List.of("-cp", classes + ":" + classes.resolve(LIBRARY), program.getName()));
    Stream.of(arguments).map(Object::toString).forEach(line::add);
    return new ProcessBuilder(line).redirectErrorStream(true).start();
  }

  /// Waits until a program has ended well.
  public static void finish(Process process) throws Exception {
    String said = new String(process.getInputStream().readAllBytes());
    assertThat(process.waitFor()).as(said).isZero();
  }
}
