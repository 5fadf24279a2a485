package org.asaman.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// A PostgreSQL server of a test, on the loopback address, with its data in the test's folder.
public final class Postgres implements AutoCloseable {
  private static final String VERSIONS = "/usr/lib/postgresql";
  private static final String USER = "nobody";

  private final Path programs;
  private final Path data;
  private final int port;

  public Postgres(Path folder) {
    Optional<Path> found = programs();
    Needed.require(found.isPresent(), "PostgreSQL, as Debian has it");
    programs = found.orElseThrow();
    data = folder.resolve("data");
    if (isRoot()) {
      // It refuses to run as root.
      run("install", "-d", "-o", USER, folder.toString());
    }
    run(
        asUser(
            "initdb",
            "-D",
            data.toString(),
            "-U",
            "asaman",
            "--auth=trust",
            "--encoding=UTF8",
            "--no-sync"));
    port = freePort();
    String options = "-p " + port + " -k '' -c listen_addresses=127.0.0.1 -c fsync=off";
    run(asUser("pg_ctl", "-D", data.toString(), "-w", "-l", data + "/log", "-o", options, "start"));
  }

  public String url() {
    return "jdbc:postgresql://127.0.0.1:" + port + "/postgres?user=asaman";
  }

  private static Optional<Path> programs() {
    try (Stream<Path> versions = Files.list(Path.of(VERSIONS))) {
      return versions.map(version -> version.resolve("bin")).filter(Files::isDirectory).findFirst();
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  private static boolean isRoot() {
    try {
      return Files.getAttribute(Path.of("/proc/self"), "unix:uid").equals(0);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static int freePort() {
    try (ServerSocket socket = new ServerSocket(0)) {
      return socket.getLocalPort();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private String[] asUser(String program, String... arguments) {
    List<String> words = new ArrayList<>();
    if (isRoot()) {
      words.addAll(List.of("setpriv", "--reuid=" + USER, "--clear-groups"));
    }
    words.add(programs.resolve(program).toString());
    words.addAll(List.of(arguments));
    return words.toArray(String[]::new);
  }

  private static void run(String... words) {
    try {
      Path said = Files.createTempFile("postgres", ".log");
      try {
        Process process =
            new ProcessBuilder(words)
                .directory(new java.io.File("/"))
                .redirectErrorStream(true)
                .redirectOutput(said.toFile())
                .start();
        int exitCode = process.waitFor();
        assertThat(exitCode).as(() -> read(said)).isZero();
      } finally {
        Files.delete(said);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      return e.toString();
    }
  }

  @Override
  public void close() {
    run(asUser("pg_ctl", "-D", data.toString(), "-w", "-m", "immediate", "stop"));
  }
}
