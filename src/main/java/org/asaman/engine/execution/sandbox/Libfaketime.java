package org.asaman.engine.execution.sandbox;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/// libfaketime, with which a box can have another clock.
///
/// Programs that are not linked dynamically, and file times, which the kernel sets, go on with the
/// machine's clock. Rust's compiler hangs with it.
public final class Libfaketime {
  private static final String LIBRARY = "libfaketimeMT.so.1";

  private Libfaketime() {}

  /// Why this machine cannot show another clock.
  public static Optional<String> missing() {
    return library().isPresent() ? Optional.empty() : Optional.of("install libfaketime");
  }

  /// The library that a root of conda's packages has.
  static Optional<Path> in(RootfsDirectory root) {
    return Optional.of(root.at("/usr/lib/faketime/" + LIBRARY)).filter(Files::isRegularFile);
  }

  public static Optional<Path> library() {
    return Stream.of("/usr/lib", "/usr/lib64", "/usr/local/lib")
        .map(Path::of)
        .flatMap(
            folder -> Stream.concat(Stream.of(folder), HostMounts.entries(folder, "*-linux-*")))
        .flatMap(folder ->
            Stream.of(folder.resolve("faketime").resolve(LIBRARY), folder.resolve(LIBRARY)))
        .filter(Files::isRegularFile)
        .findFirst();
  }
}
