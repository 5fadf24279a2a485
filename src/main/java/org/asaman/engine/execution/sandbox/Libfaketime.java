package org.asaman.engine.execution.sandbox;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/// Locates libfaketime, which gives a sandbox a fake clock.
///
/// Statically linked programs still see the real clock, and the kernel still sets real file
/// timestamps. The Rust compiler hangs under libfaketime.
public final class Libfaketime {
  private static final String LIBRARY_NAME = "libfaketimeMT.so.1";

  private Libfaketime() {}

  /// Returns an installation hint if the host lacks libfaketime, and otherwise empty.
  public static Optional<String> unavailableReason() {
    return findOnHost().isPresent() ? Optional.empty() : Optional.of("install libfaketime");
  }

  /// Finds libfaketime in a rootfs made of conda packages.
  static Optional<Path> findInRootfs(RootfsDirectory rootfs) {
    return Optional.of(rootfs.resolve("/usr/lib/faketime/" + LIBRARY_NAME))
        .filter(Files::isRegularFile);
  }

  public static Optional<Path> findOnHost() {
    return Stream.of("/usr/lib", "/usr/lib64", "/usr/local/lib")
        .map(Path::of)
        .flatMap(folder ->
            Stream.concat(Stream.of(folder), HostMounts.listMatching(folder, "*-linux-*")))
        .flatMap(folder ->
            Stream.of(
                folder.resolve("faketime").resolve(LIBRARY_NAME), folder.resolve(LIBRARY_NAME)))
        .filter(Files::isRegularFile)
        .findFirst();
  }
}
