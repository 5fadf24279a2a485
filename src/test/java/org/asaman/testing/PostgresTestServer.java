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

/// A temporary PostgreSQL server on the loopback interface, which stores its data in a test's
/// folder.
public final class PostgresTestServer implements AutoCloseable {
  private static final String INSTALLATIONS_FOLDER = "/usr/lib/postgresql";
  private static final String UNPRIVILEGED_USER = "nobody";

  private final Path binFolder;
  private final Path dataFolder;
  private final int port;

  public PostgresTestServer(Path folder) {
    Optional<Path> installedBinFolder = findPostgresBinFolder();
    TestPrerequisites.require(installedBinFolder.isPresent(), "PostgreSQL, as Debian has it");
    binFolder = installedBinFolder.orElseThrow();
    dataFolder = folder.resolve("data");
    if (isRunningAsRoot()) {
      // PostgreSQL refuses to run as root, so an unprivileged user must own the folder.
      runAndAssertSuccess("install", "-d", "-o", UNPRIVILEGED_USER, folder.toString());
    }
    runAndAssertSuccess(
        createNonRootCommand(
            "initdb",
            "-D",
            dataFolder.toString(),
            "-U",
            "asaman",
            "--auth=trust",
            "--encoding=UTF8",
            "--no-sync"));
    port = findFreePort();
    String options = "-p " + port + " -k '' -c listen_addresses=127.0.0.1 -c fsync=off";
    runAndAssertSuccess(
        createNonRootCommand(
            "pg_ctl",
            "-D",
            dataFolder.toString(),
            "-w",
            "-l",
            dataFolder + "/log",
            "-o",
            options,
            "start"));
  }

  public String jdbcUrl() {
    return "jdbc:postgresql://127.0.0.1:" + port + "/postgres?user=asaman";
  }

  private static Optional<Path> findPostgresBinFolder() {
    try (Stream<Path> versions = Files.list(Path.of(INSTALLATIONS_FOLDER))) {
      return versions.map(version -> version.resolve("bin")).filter(Files::isDirectory).findFirst();
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  private static boolean isRunningAsRoot() {
    try {
      return Files.getAttribute(Path.of("/proc/self"), "unix:uid").equals(0);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static int findFreePort() {
    try (ServerSocket socket = new ServerSocket(0)) {
      return socket.getLocalPort();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private String[] createNonRootCommand(String program, String... arguments) {
    List<String> command = new ArrayList<>();
    if (isRunningAsRoot()) {
      command.addAll(List.of("setpriv", "--reuid=" + UNPRIVILEGED_USER, "--clear-groups"));
    }
    command.add(binFolder.resolve(program).toString());
    command.addAll(List.of(arguments));
    return command.toArray(String[]::new);
  }

  private static void runAndAssertSuccess(String... command) {
    try {
      Path logFile = Files.createTempFile("postgres", ".log");
      try {
        Process process =
            new ProcessBuilder(command)
                .directory(new java.io.File("/"))
                .redirectErrorStream(true)
                .redirectOutput(logFile.toFile())
                .start();
        int exitCode = process.waitFor();
        assertThat(exitCode).as(() -> readLog(logFile)).isZero();
      } finally {
        Files.delete(logFile);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private static String readLog(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      return e.toString();
    }
  }

  @Override
  public void close() {
    runAndAssertSuccess(
        createNonRootCommand(
            "pg_ctl", "-D", dataFolder.toString(), "-w", "-m", "immediate", "stop"));
  }
}
