package org.asaman.sync.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.asaman.check.input.VerifyCommandArgumentParser;
import org.asaman.check.input.venv.LockedProjectDependencies;
import org.asaman.host.files.UnixFileOwnership;
import org.asaman.testing.FileOwnerChanger;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the searches for a lock in a sticky directory, to which another user has added one.
final class PlantedLockTest {
  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"uv.lock", "requirements.txt", "Pipfile.lock"})
  void refusesLockOfAnotherUser(String name) throws IOException {
    Path lock = Files.createFile(folder.resolve(name));
    Files.setAttribute(folder, "unix:mode", 01777);
    assertThat(ProjectFinder.onlyInput(folder)).contains(lock);
    FileOwnerChanger.assignToOtherUser(lock);
    for (ThrowingCallable search :
        List.<ThrowingCallable>of(
            () -> ProjectFinder.find(folder),
            () -> ProjectFinder.onlyInput(folder),
            () -> VerifyCommandArgumentParser.findProjectTargets(folder),
            () -> LockedProjectDependencies.findInDirectory(folder))) {
      assertThatThrownBy(search).hasMessageContaining(lock + ": refusing to use");
    }
    Files.setAttribute(folder, "unix:mode", 0755);
    assertThat(ProjectFinder.onlyInput(folder)).contains(lock);
  }

  @Test
  void refusesScriptLockOfAnotherUser() throws IOException {
    Path script = Files.createFile(folder.resolve("tool.py"));
    Path lock = Files.createFile(folder.resolve("tool.py.lock"));
    Files.setAttribute(folder, "unix:mode", 01777);
    assertThat(UnixFileOwnership.resolveDependencyFile(script)).isEqualTo(lock);
    FileOwnerChanger.assignToOtherUser(lock);
    assertThatThrownBy(() -> UnixFileOwnership.resolveDependencyFile(script))
        .hasMessageContaining(lock + ": refusing to use");
  }
}
