package org.asaman.cli;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.asaman.cli.terminal.Console;
import org.asaman.cli.terminal.ExitCode;
import tools.jackson.databind.json.JsonMapper;

/// Runs the asaman commands of the end-to-end tests one after another in one JVM. A new JVM would
/// spend most of a short command on loading and compiling classes.
///
/// `src/e2e/harness/resident_jvm.py` starts this server. `resident_client.py` sends it one line of
/// JSON for each command, and gets the exit code back as one byte.
public final class ResidentJvmServer {
  private static final MethodHandle CHDIR =
      bindLibc("chdir", FunctionDescriptor.of(JAVA_INT, ADDRESS));
  private static final MethodHandle SETENV =
      bindLibc("setenv", FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS, JAVA_INT));

  /// One command to run.
  ///
  /// @param pid the client's process ID; the command uses the standard streams of that process
  /// @param properties the system properties that asaman's launcher sets for this command
  record Request(
      long pid,
      String program,
      List<String> arguments,
      Map<String, String> environment,
      String directory,
      Map<String, String> properties) {}

  private ResidentJvmServer() {}

  /// Listens on the Unix socket `args[0]` until the process is killed.
  public static void main(String[] args) throws IOException {
    try (ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      server.bind(UnixDomainSocketAddress.of(args[0]));
      while (true) {
        try (SocketChannel client = server.accept()) {
          String line = new BufferedReader(Channels.newReader(client, UTF_8)).readLine();
          if (line == null) {
            // The launcher's code has answered the command itself.
            continue;
          }
          Request request = JsonMapper.shared().readValue(line, Request.class);
          // Each command gets a new thread, so that it inherits no interrupt and no thread-local.
          int exitCode =
              CompletableFuture.supplyAsync(() -> run(request), Thread.ofPlatform()::start).join();
          client.write(ByteBuffer.wrap(new byte[] {(byte) exitCode}));
        }
      }
    }
  }

  private static int run(Request request) {
    String streams = "/proc/" + request.pid() + "/fd/";
    try (InputStream in = new FileInputStream(streams + 0);
        PrintStream out = openForAppend(streams + 1);
        PrintStream err = openForAppend(streams + 2)) {
      System.setIn(in);
      System.setOut(out);
      System.setErr(err);
      request.properties().forEach(System::setProperty);
      try {
        changeDirectory(request.directory());
        changeSearchPath(request.environment().get("PATH"));
        return new CommandLineRunner(
                request.program(), new Console(request.environment(), out, err))
            .run(request.arguments().toArray(String[]::new));
      } catch (Throwable e) {
        e.printStackTrace(err);
        return ExitCode.BUG;
      } finally {
        request.properties().keySet().forEach(System::clearProperty);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static PrintStream openForAppend(String file) throws IOException {
    return new PrintStream(new FileOutputStream(file, /* append= */ true), true, UTF_8);
  }

  /// Changes the working directory. Java has no API for that, and remembers the first working
  /// directory in two private fields.
  private static void changeDirectory(String directory) throws Throwable {
    try (Arena arena = Arena.ofConfined()) {
      if ((int) CHDIR.invoke(arena.allocateFrom(directory)) != 0) {
        throw new IOException("cannot change to " + directory);
      }
    }
    findField("sun.nio.fs.UnixFileSystem", "defaultDirectory")
        .set(FileSystems.getDefault(), directory.getBytes(UTF_8));
    findField("java.io.UnixFileSystem", "userDir")
        .set(findField("java.io.File", "FS").get(null), directory);
    if (!Path.of("").toAbsolutePath().toString().equals(directory)) {
      throw new IllegalStateException("this JDK keeps its working directory elsewhere");
    }
  }

  /// Changes the `PATH` on which Java looks for the programs that it starts. Java reads that
  /// variable only in `ProcessImpl.init`.
  private static void changeSearchPath(String path) throws Throwable {
    try (Arena arena = Arena.ofConfined()) {
      var _ =
          (int)
              SETENV.invoke(
                  arena.allocateFrom("PATH"), arena.allocateFrom(path), /* overwrite= */ 1);
    }
    Method init = Class.forName("java.lang.ProcessImpl").getDeclaredMethod("init");
    init.setAccessible(true);
    init.invoke(null);
  }

  private static Field findField(String className, String fieldName)
      throws ReflectiveOperationException {
    Field field = Class.forName(className).getDeclaredField(fieldName);
    field.setAccessible(true);
    return field;
  }

  @SuppressWarnings("restricted")
  private static MethodHandle bindLibc(String function, FunctionDescriptor signature) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(linker.defaultLookup().findOrThrow(function), signature);
  }
}
