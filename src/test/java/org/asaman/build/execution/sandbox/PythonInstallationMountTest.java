package org.asaman.build.execution.sandbox;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.asaman.build.execution.action.BuildAction;
import org.asaman.build.execution.action.BuildActionCommand;
import org.asaman.build.execution.action.BuildActionResult;
import org.asaman.build.execution.action.MerkleTreeBuilder;
import org.asaman.build.execution.action.SandboxExecutionSettings;
import org.asaman.formats.digest.Digest;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.process.ChildProcess;
import org.asaman.host.python.PythonInterpreter;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests which files under Python's `sys.prefix` a sandboxed build can see.
final class PythonInstallationMountTest {
  @TempDir Path folder;

  /// A build must not see all of Python's `sys.prefix`. That folder is often a project or home
  /// directory, and can contain secrets.
  @ParameterizedTest
  @CsvSource({
    "BWRAP,python3",
    "UNSHARE,python3",
    "BWRAP,/usr/bin/python3",
    "UNSHARE,/usr/bin/python3"
  })
  void hidesPrivateFilesInVirtualenvFromBuild(SandboxKind kind, String python) throws Exception {
    Path project = folder.resolve("a project");
    runOnHost(python, "-m", "venv", "--without-pip", project.toString());
    for (String secret : List.of(".ssh/key", "share/keyrings/login", "ssl/private.pem", "notes")) {
      Path file = project.resolve(secret);
      Path _ = Files.createDirectories(file.getParent());
      Path _ = Files.writeString(file, "secret\n");
    }
    runOnHost("mkfifo", project.resolve("pipe").toString());
    PythonInterpreter interpreter =
        PythonInterpreter.probe(project.resolve("bin/python").toString(), System.getenv());
    assertThat(interpreter.prefix()).isEqualTo(project);

    String output =
        runInSandbox(
            kind,
            interpreter,
            """
            import ensurepip, os, ssl, sys, sysconfig
            print(sys.prefix, sys.base_prefix)
            print(os.path.exists(sysconfig.get_path("include") + "/Python.h"))
            for folder, folders, files in os.walk(sys.prefix):
                if folder == sys.prefix:
                    print(*sorted(set(folders + files) - {"lib64", "include"}))
                    folders[:] = set(folders) - {"lib", "lib64", "bin"}
                elif files:
                    print("also", folder, files)
            """);

    assertThat(output.lines())
        .containsExactly(
            interpreter.prefix() + " " + interpreter.basePrefix(), "True", "bin lib pyvenv.cfg");
  }

  private static void runOnHost(String... arguments) throws Exception {
    ChildProcess.ProcessResult result =
        new ChildProcess(
                List.of(arguments), System.getenv(), Path.of("/"), "", Duration.ofMinutes(2))
            .run();
    assertThat(result.exitCode()).as(result.stdout()).isZero();
  }

  private String runInSandbox(SandboxKind kind, PythonInterpreter python, String script)
      throws Exception {
    try (DiskCacheStore store = DiskCacheStore.open(folder.resolve("store"))) {
      MerkleTreeBuilder tree = new MerkleTreeBuilder();
      tree.addFile("tmp/work/script.py", store.put(script.getBytes(UTF_8)));
      BuildActionCommand command =
          new BuildActionCommand(
              List.of(python.executable().toString(), "script.py"),
              new TreeMap<>(Map.of("PATH", "/usr/bin:/bin")),
              "tmp/work",
              List.of("out"));
      Digest commandDigest = store.put(command.toBytes());
      LocalActionExecutor executor =
          LocalActionExecutor.create(
              store,
              kind,
              List.of(python.basePrefix(), python.prefix()),
              SystemToolchain.NONE,
              System.getenv());
      BuildActionResult result =
          executor.execute(
              new BuildAction(
                  commandDigest,
                  tree.store(store),
                  "",
                  SandboxExecutionSettings.DEFAULT,
                  Duration.ofMinutes(1)),
              "");
      return new String(store.read(result.log()), UTF_8);
    }
  }
}
