package org.asaman.engine.execution.sandbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.asaman.engine.host.cache.CacheStore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SandboxDiagnosticsTest {
  @TempDir Path top;

  @ParameterizedTest
  @CsvSource({
    ".dockerenv=, start the container with --security-opt seccomp=unconfined --security-opt apparmor=",
    "run/.containerenv=, start the container with --security-opt seccomp=unconfined --security-opt unmask=",
    "proc/sys/kernel/apparmor_restrict_unprivileged_userns=1, run sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0",
    "proc/sys/kernel/apparmor_restrict_unprivileged_userns=0, allow user namespaces",
    "proc/sys/kernel/unprivileged_userns_clone=0 .dockerenv=, run sudo sysctl -w kernel.unprivileged_userns_clone=1 on the host and start"
  })
  void namesTheRemedyForThePlace(String files, String remedy) throws IOException {
    Files.createSymbolicLink(top.resolve("usr"), Path.of("/usr"));
    for (String file : files.split(" ")) {
      String[] parts = file.split("=", -1);
      Files.createDirectories(top.resolve(parts[0]).getParent());
      Files.writeString(top.resolve(parts[0]), parts[1] + "\n");
    }
    assertThat(new SandboxDiagnostics(top, Map.of()).remedy()).startsWith(remedy);
    assertThat(new SandboxDiagnostics(top, Map.of("KUBERNETES_SERVICE_HOST", "set")).remedy())
        .endsWith("securityContext");
    Files.delete(top.resolve("usr"));
    assertThat(new SandboxDiagnostics(top, Map.of()).remedy()).isEqualTo("install util-linux and tar");
  }

  @Test
  void anOldBubblewrapStopsOnlyRunsThatNeedIt() throws IOException {
    Path old =
        Files.writeString(
            top.resolve("bwrap"), "#!/bin/sh\n[ $1 = --version ] && echo bubblewrap 0.6.1\n");
    assertThat(old.toFile().setExecutable(true, false)).isTrue();
    try (CacheStore store = CacheStore.open(top.resolve("store"))) {
      SandboxPreflightCheck check = new SandboxPreflightCheck(store, Map.of("PATH", top.toString()));
      check.require(SandboxKind.AUTO, /* forRoot= */ false);
      assertThatThrownBy(() -> check.require(SandboxKind.AUTO, /* forRoot= */ true))
          .hasMessage(
              "bubblewrap 0.6.1 is too old; install bubblewrap 0.7 or later: --root needs it");
    }
  }
}
