package org.asaman.engine.execution.sandbox;

import org.asaman.engine.execution.action.Action;
import org.asaman.engine.execution.action.ActionResult;
import org.asaman.engine.execution.action.ActionCommand;
import org.asaman.engine.execution.action.ExecutionProperties;
import org.asaman.engine.execution.action.MerkleTreeBuilder;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.asaman.engine.host.process.ChildProcess;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.digest.Digest;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What a build sees of the folder that its interpreter is installed to.
final class PrefixTest {
  @TempDir Path folder;

  /// A virtual environment is often made in the folder of a project, and a Python installed to a
  /// home.
  @ParameterizedTest
  @CsvSource({
    "BWRAP,python3",
    "UNSHARE,python3",
    "BWRAP,/usr/bin/python3",
    "UNSHARE,/usr/bin/python3"
  })
  void holdsNothingElseThatABuildCouldRead(SandboxKind choice, String python) throws Exception {
    Path project = folder.resolve("a project");
    command(python, "-m", "venv", "--without-pip", project.toString());
    for (String secret : List.of(".ssh/key", "share/keyrings/login", "ssl/private.pem", "notes")) {
      Path file = project.resolve(secret);
      Path _ = Files.createDirectories(file.getParent());
      Path _ = Files.writeString(file, "secret\n");
    }
    command("mkfifo", project.resolve("pipe").toString());
    Interpreter own = Interpreter.probe(project.resolve("bin/python").toString(), System.getenv());
    assertThat(own.prefix()).isEqualTo(project);

    String said =
        run(
            choice,
            own,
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

    assertThat(said.lines())
        .containsExactly(own.prefix() + " " + own.basePrefix(), "True", "bin lib pyvenv.cfg");
  }

  private static void command(String... words) throws Exception {
    ChildProcess.ProcessResult ended =
        new ChildProcess(List.of(words), System.getenv(), Path.of("/"), "", Duration.ofMinutes(2))
            .run();
    assertThat(ended.exitCode()).as(ended.stdout()).isZero();
  }

  private String run(SandboxKind choice, Interpreter python, String script) throws Exception {
    try (CacheStore store = CacheStore.open(folder.resolve("store"))) {
      MerkleTreeBuilder tree = new MerkleTreeBuilder();
      tree.file("tmp/work/script.py", store.put(script.getBytes(UTF_8)));
      ActionCommand command =
          new ActionCommand(
              List.of(python.executable().toString(), "script.py"),
              new TreeMap<>(Map.of("PATH", "/usr/bin:/bin")),
              "tmp/work",
              List.of("out"));
      Digest stored = store.put(command.toBytes());
      LocalExecutor executor =
          LocalExecutor.start(
              store,
              choice,
              List.of(python.basePrefix(), python.prefix()),
              SystemToolchain.NONE,
              System.getenv());
      ActionResult result =
          executor.execute(
              new Action(stored, tree.store(store), "", ExecutionProperties.USUAL, Duration.ofMinutes(1)),
              "");
      return new String(store.read(result.log()), UTF_8);
    }
  }
}
