package org.asaman.build.execution.sandbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.asaman.formats.problem.Hint;
import org.asaman.host.cache.DiskCacheStore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SandboxSetupAdvisorTest {
  @TempDir Path fileSystemRoot;

  @ParameterizedTest
  @CsvSource({
    ".dockerenv=, start the container with these options: --security-opt seccomp=unconfined --security-opt apparmor=",
    "run/.containerenv=, start the container with these options: --security-opt seccomp=unconfined --security-opt unmask=",
    "proc/sys/kernel/apparmor_restrict_unprivileged_userns=1, 'to allow user namespaces, run `sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0`'",
    "proc/sys/kernel/apparmor_restrict_unprivileged_userns=0, allow user namespaces",
    "proc/sys/kernel/unprivileged_userns_clone=0 .dockerenv=, 'to allow user namespaces, run on the host `sudo sysctl -w kernel.unprivileged_userns_clone=1`; start'"
  })
  void suggestsFixWhenUserNamespacesAreBlocked(String files, String expectedHint)
      throws IOException {
    Files.createSymbolicLink(fileSystemRoot.resolve("usr"), Path.of("/usr"));
    for (String file : files.split(" ")) {
      String[] pathAndContent = file.split("=", -1);
      Files.createDirectories(fileSystemRoot.resolve(pathAndContent[0]).getParent());
      Files.writeString(fileSystemRoot.resolve(pathAndContent[0]), pathAndContent[1] + "\n");
    }
    assertThat(Hint.join(new SandboxSetupAdvisor(fileSystemRoot, Map.of()).suggestFixes()))
        .startsWith(expectedHint);
    assertThat(
            Hint.join(
                new SandboxSetupAdvisor(fileSystemRoot, Map.of("KUBERNETES_SERVICE_HOST", "set"))
                    .suggestFixes()))
        .contains("the pod's `securityContext`")
        .endsWith("appArmorProfile: {type: Unconfined}");
    Files.delete(fileSystemRoot.resolve("usr"));
    assertThat(Hint.join(new SandboxSetupAdvisor(fileSystemRoot, Map.of()).suggestFixes()))
        .isEqualTo("install util-linux and tar");
  }

  @ParameterizedTest
  @CsvSource({
    "proc/cpuinfo, vendor_id : VirtualApple",
    "proc/cpuinfo, CPU implementer : 0x61",
    "proc/sys/kernel/arch, aarch64"
  })
  void suggestsNoContainerOptionUnderEmulator(String file, String line) throws IOException {
    Files.createFile(fileSystemRoot.resolve(".dockerenv"));
    Files.createDirectories(fileSystemRoot.resolve("proc/sys/kernel"));
    Files.writeString(fileSystemRoot.resolve(file), line + "\n");

    assertThat(Hint.join(new SandboxSetupAdvisor(fileSystemRoot, Map.of()).suggestFixes()))
        .startsWith("use a real x86-64 machine")
        .doesNotContain("--security-opt");
  }

  @Test
  void requiresRecentBubblewrapOnlyForCustomRootfs() throws IOException {
    Path outdatedBwrap =
        Files.writeString(
            fileSystemRoot.resolve("bwrap"),
            "#!/bin/sh\n[ $1 = --version ] && echo bubblewrap 0.6.1\n");
    assertThat(outdatedBwrap.toFile().setExecutable(true, false)).isTrue();
    try (DiskCacheStore store = DiskCacheStore.open(fileSystemRoot.resolve("store"))) {
      SandboxPreflightCheck check =
          new SandboxPreflightCheck(store, Map.of("PATH", fileSystemRoot.toString()));
      check.requireAvailable(SandboxKind.AUTO, /* forRootfs= */ false);
      assertThatThrownBy(() -> check.requireAvailable(SandboxKind.AUTO, /* forRootfs= */ true))
          .hasMessage(
              "cannot start the sandbox that isolates builds:"
                  + " bubblewrap 0.6.1 is too old for `--root`; install bubblewrap 0.7 or later");
    }
  }
}
