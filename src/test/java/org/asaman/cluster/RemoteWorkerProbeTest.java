package org.asaman.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import build.bazel.remote.execution.v2.Reapi.ActionResult;
import com.google.protobuf.ByteString;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.asaman.build.execution.action.DigestProtobufConverter;
import org.asaman.build.execution.action.MerkleTreeBuilder;
import org.asaman.build.execution.action.SandboxExecutionSettings;
import org.asaman.build.execution.remote.BuildServer.WorkerRequirements;
import org.asaman.build.execution.sandbox.RootfsDirectory;
import org.asaman.build.execution.sandbox.SystemToolchain;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.host.python.PythonLdLibraryPath;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the probe that checks remote workers before anything is built on them.
final class RemoteWorkerProbeTest {
  private RemoteServerFixture fixture;
  private RemoteBuildClient client;
  private Path python;
  private WorkerRequirements requirements;

  @BeforeEach
  void setUp(@TempDir Path folder) throws Exception {
    fixture = new RemoteServerFixture(folder);
    client = fixture.connectForExecution(fixture.connectionOptions());
    python = Files.writeString(folder.resolve("python"), "the interpreter");
    requirements =
        new WorkerRequirements(
            "/usr/bin/python3", PythonLdLibraryPath.NONE, List.of(python), Optional.empty());
  }

  @AfterEach
  void tearDown() {
    client.close();
    fixture.close();
  }

  private void stubWorkerReport(
      String folder, String pythonContent, boolean network, String... toolOutputs) {
    String hashesJson = "{\"%s\": \"%s\"}".formatted(python, Digest.ofUtf8(pythonContent).hash());
    stubWorkerReport(
        folder, hashesJson, network, "[\"" + String.join("\", \"", toolOutputs) + "\"]");
  }

  private void stubWorkerReport(
      String folder, String hashesJson, boolean network, String toolOutputsJson) {
    String json =
        "{\"folder\": \"%s\", \"files\": %s, \"network\": %s, \"answers\": %s}"
            .formatted(folder, hashesJson, network, toolOutputsJson);
    fixture.fakeServer.actionRunner =
        _ ->
            RemoteServerFixture.resultWithFile(
                "out/answer.json", fixture.fakeServer.cas.put(json.getBytes(UTF_8)));
  }

  private String probeError() {
    return fixture.expectServerError(() -> client.toolchain(requirements));
  }

  @Test
  void queriesWorkerCompilerVersionsOnlyOnce() {
    stubWorkerReport(
        "/tmp/asaman-workers",
        "the interpreter",
        /* network= */ false,
        "rustc 1.80.0",
        "cc 12.2\\nmore");
    assertThat(client.toolchain(requirements).fingerprint())
        .isEqualTo("rustc: rustc 1.80.0\ncc: cc 12.2\ncc: more");
    assertThat(client.toolchain(requirements)).isEqualTo(client.toolchain(requirements));
    assertThat(fixture.fakeServer.countCalls("Execute")).isEqualTo(1);
    assertThat(fixture.warnings).isEmpty();
  }

  @Test
  void rejectsWorkerWithDifferentPython() {
    stubWorkerReport("/tmp/asaman-workers", "another", /* network= */ false);
    String expectedMessage =
        fixture.fakeServer.address()
            + ": the server's workers do not match the local build environment"
            + ": they have a different "
            + python
            + "; pass `--python` with an interpreter that the workers also have"
            + "; or pass `--root` with a container image to build in";
    assertThat(probeError()).isEqualTo(expectedMessage);
    assertThat(probeError()).isEqualTo(expectedMessage);
    assertThat(fixture.fakeServer.countCalls("Execute")).isEqualTo(1);
  }

  @Test
  void rejectsWorkerWithUnexpectedWorkingDirectory() {
    stubWorkerReport(
        "/worker/build/1/root/tmp/asaman-workers", "the interpreter", /* network= */ false);
    assertThat(probeError())
        .contains(
            "workers run builds in the wrong directory",
            "found /worker/build/1/root/tmp/asaman-workers");
  }

  @Test
  void warnsIfWorkerHasNetworkAccess() {
    stubWorkerReport("/tmp/asaman-workers", "the interpreter", /* network= */ true);
    assertThat(client.toolchain(requirements)).isNotNull();
    assertThat(fixture.warnings).singleElement().asString().contains("have network access");
  }

  @Test
  void reportsLastLogLineIfInterpreterFailsToStart() {
    fixture.fakeServer.actionRunner =
        _ ->
            ActionResult.newBuilder()
                .setExitCode(127)
                .setStderrRaw(ByteString.copyFromUtf8("first\nno such file\n"))
                .build();
    assertThat(catchThrowable(() -> client.toolchain(requirements)))
        .isInstanceOfSatisfying(
            AsamanException.class,
            e -> {
              Message message = ProblemFormatter.message(e.problem());
              assertThat(message.summary())
                  .isEqualTo(
                      fixture.fakeServer.address()
                          + ": the server's workers cannot start /usr/bin/python3");
              assertThat(message.output()).containsExactly("no such file");
            });
  }

  @Test
  void rejectsMalformedOrMissingProbeOutput() {
    for (String report : List.of("", "[", "[]", "7")) {
      fixture.fakeServer.actionRunner =
          _ ->
              RemoteServerFixture.resultWithFile(
                  "out/answer.json", fixture.fakeServer.cas.put(report.getBytes(UTF_8)));
      try (RemoteBuildClient freshClient =
          fixture.connectForExecution(fixture.connectionOptions())) {
        assertThat(fixture.expectServerError(() -> freshClient.toolchain(requirements)))
            .contains("the server's workers");
      } catch (InterruptedException e) {
        throw new IllegalStateException(e);
      }
    }
    fixture.fakeServer.actionRunner = _ -> ActionResult.getDefaultInstance();
    assertThat(probeError()).contains("failed to inspect the server's workers");
  }

  /// Creates a small root file system with three files and a symlink.
  private RootfsDirectory createRootfs(Path folder) throws Exception {
    Files.createDirectories(folder.resolve("usr/bin"));
    Files.createSymbolicLink(folder.resolve("bin"), Path.of("usr/bin"));
    MerkleTreeBuilder tree = new MerkleTreeBuilder();
    tree.addSymlink("bin", "usr/bin");
    for (int i = 0; i < 3; i++) {
      String content = "program " + i;
      Path file = Files.writeString(folder.resolve("usr/bin/p" + i), content);
      assertThat(file.toFile().setExecutable(i == 0)).isTrue();
      tree.addFile("usr/bin/p" + i, Digest.ofUtf8(content), i == 0);
    }
    return new RootfsDirectory(folder, tree.digest());
  }

  @Test
  void acceptsWorkerThatUsesUploadedRootfs(@TempDir Path folder) throws Exception {
    RootfsDirectory rootfs = createRootfs(folder);
    requirements =
        new WorkerRequirements(
            "/usr/bin/p0", PythonLdLibraryPath.NONE, List.of(), Optional.of(rootfs));
    stubWorkerReport(
        "/tmp/asaman-workers", rootfsHashesJson("program 2"), /* network= */ false, "[]");
    assertThat(client.toolchain(requirements)).isEqualTo(SystemToolchain.NONE);
    assertThat(fixture.fakeServer.cas.blobs.get(rootfs.digest())).isNotNull();
    for (int i = 0; i < 3; i++) {
      assertThat(fixture.fakeServer.cas.blobs.get(Digest.ofUtf8("program " + i))).isNotNull();
    }
    byte[] actionBytes =
        fixture.fakeServer.cas.blobs.get(
            DigestProtobufConverter.fromProto(
                fixture.fakeServer.executeRequests.getFirst().getActionDigest()));
    assertThat(new String(actionBytes, UTF_8))
        .contains(SandboxExecutionSettings.ROOTFS_DIGEST, rootfs.digest().toString());
  }

  @Test
  void rejectsWorkerWhoseFilesDifferFromUploadedRootfs(@TempDir Path folder) throws Exception {
    requirements =
        new WorkerRequirements(
            "/usr/bin/p0", PythonLdLibraryPath.NONE, List.of(), Optional.of(createRootfs(folder)));
    stubWorkerReport(
        "/tmp/asaman-workers", rootfsHashesJson("the worker's own"), /* network= */ false, "[]");
    assertThat(probeError())
        .contains("they have a different /usr/bin/p2;", "supports the `chrootRootDigest`");
  }

  private static String rootfsHashesJson(String lastFileContent) {
    return "{\"/usr/bin/p0\": \"%s\", \"/usr/bin/p1\": \"%s\", \"/usr/bin/p2\": \"%s\"}"
        .formatted(
            Digest.ofUtf8("program 0").hash(),
            Digest.ofUtf8("program 1").hash(),
            Digest.ofUtf8(lastFileContent).hash());
  }

  @Test
  void failsIfCachedRootfsWasTamperedWith(@TempDir Path folder) throws Exception {
    RootfsDirectory rootfs = createRootfs(folder);
    Path _ = Files.writeString(folder.resolve("usr/bin/p1"), "altered");
    requirements =
        new WorkerRequirements(
            "/usr/bin/p0", PythonLdLibraryPath.NONE, List.of(), Optional.of(rootfs));
    assertThat(catchThrowable(() -> client.toolchain(requirements)))
        .hasMessageContaining("its files were changed in the cache");
    assertThat(fixture.fakeServer.countCalls("Execute")).isZero();
  }

  @Test
  void uploadsNewRootfsWhenRequiredRootfsChanges(@TempDir Path folder) throws Exception {
    for (String name : List.of("one", "other")) {
      Path program = Files.createDirectories(folder.resolve(name)).resolve("program");
      Path _ = Files.writeString(program, name);
      MerkleTreeBuilder tree = new MerkleTreeBuilder();
      tree.addFile("program", Digest.ofUtf8(name));
      RootfsDirectory rootfs = new RootfsDirectory(folder.resolve(name), tree.digest());
      requirements =
          new WorkerRequirements(
              "/program", PythonLdLibraryPath.NONE, List.of(), Optional.of(rootfs));
      stubWorkerReport(
          "/tmp/asaman-workers",
          "{\"/program\": \"%s\"}".formatted(Digest.ofUtf8(name).hash()),
          /* network= */ false,
          "[]");
      assertThat(client.toolchain(requirements)).isEqualTo(SystemToolchain.NONE);
      assertThat(fixture.fakeServer.cas.blobs).containsKey(Digest.ofUtf8(name));
    }
  }
}
