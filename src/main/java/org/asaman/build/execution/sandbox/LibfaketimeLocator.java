package org.asaman.build.execution.sandbox;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/// Locates libfaketime, which gives a sandbox a fake clock.
///
/// The library has limits: it affects neither statically linked programs nor the file timestamps
/// that the kernel sets, and it makes the Rust compiler hang.
public final class LibfaketimeLocator {
  private static final String LIBRARY_NAME = "libfaketimeMT.so.1";

  private LibfaketimeLocator() {}

  /// Returns the reason to display if the host lacks libfaketime, and otherwise empty.
  public static Optional<String> unavailableReason() {
    return findOnHost().isPresent()
        ? Optional.empty()
        : Optional.of("libfaketime is not installed");
  }

  /// Looks for libfaketime at the path where its conda package installs it in `rootfs`.
  static Optional<Path> findInRootfs(RootfsDirectory rootfs) {
    return Optional.of(rootfs.resolve("/usr/lib/faketime/" + LIBRARY_NAME))
        .filter(Files::isRegularFile);
  }

  public static Optional<Path> findOnHost() {
    return Stream.of("/usr/lib", "/usr/lib64", "/usr/local/lib")
        .map(Path::of)
        .flatMap(folder ->
            Stream.concat(Stream.of(folder), SandboxSystemMounts.listMatching(folder, "*-linux-*")))
        .flatMap(folder ->
            Stream.of(
                folder.resolve("faketime").resolve(LIBRARY_NAME), folder.resolve(LIBRARY_NAME)))
        .filter(Files::isRegularFile)
        .findFirst();
  }
}
