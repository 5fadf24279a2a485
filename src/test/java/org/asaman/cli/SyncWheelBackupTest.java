package org.asaman.cli;

import static org.asaman.cli.SyncedProjectFixture.DEMO_WHEEL;
import static org.asaman.cli.SyncedProjectFixture.assertExitCode;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.regex.Pattern;
import org.asaman.host.cache.DiskCacheStore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests that `asaman sync` backs up a wheel before deleting it, unless Git can restore the wheel.
final class SyncWheelBackupTest {
  private static final Pattern BACKUP_MESSAGE =
      Pattern.compile("saved a copy of \\S+\\s+as\\s+(\\S+)");

  @TempDir Path tempDir;

  @Test
  void backsUpUncommittedWheelBeforeDeletion() throws Exception {
    try (SyncedProjectFixture fixture = new SyncedProjectFixture(tempDir)) {
      fixture.createTamperedCopy();
      assertThat(removeDemoAndSync(fixture)).isEmpty();
      fixture.reset();
      for (String script :
          List.of(
              fixture.createWheelForgeryScript(),
              fixture.createWheelForgeryScript() + "; git add -A",
              "git rm -q --cached " + DEMO_WHEEL + "; git commit -qm untracked")) {
        fixture.reset();
        fixture.runShell(script);
        byte[] content = Files.readAllBytes(fixture.projectDir.resolve(DEMO_WHEEL));
        List<Path> backups = removeDemoAndSync(fixture);
        assertThat(backups).as(script).hasSize(1);
        assertThat(backups.getFirst()).hasBinaryContent(content);
        // Corrupt the backup, to check that the next sync does not reuse a damaged file.
        Files.write(backups.getFirst(), new byte[content.length]);
      }
    }
  }

  @Test
  void keepsBackupIntactAfterCacheCleanup() throws Exception {
    Path wheel = Files.writeString(tempDir.resolve("demo.whl"), "edited");
    Path backup;
    Path blob;
    try (DiskCacheStore store = DiskCacheStore.open(tempDir.resolve("cache"))) {
      blob = store.verifiedPath(store.putFile(wheel));
      Files.delete(blob);
      Files.createLink(blob, wheel);
      backup = store.backUp(wheel);
      Files.writeString(wheel, "broken");
      store.cleaner().writeSizeLimit(1);
      Files.setLastModifiedTime(store.root().resolve("limit"), FileTime.fromMillis(0));
    }
    assertThat(blob).doesNotExist();
    assertThat(backup).hasContent("edited");
  }

  /// Removes `demo` from the requirements, runs `asaman sync`, and returns the backup paths that
  /// the command prints. The sync uses a cache that did not build the wheel.
  private static List<Path> removeDemoAndSync(SyncedProjectFixture fixture) throws Exception {
    fixture.runShell("sed -i /^demo/d requirements.txt");
    String output =
        assertExitCode(
            0,
            fixture.buildFixture.runWithCache(
                "empty", "sync", fixture.projectDir.toString(), "--no-install"));
    assertThat(fixture.projectDir.resolve(DEMO_WHEEL)).doesNotExist();
    return BACKUP_MESSAGE.matcher(output).results().map(match -> Path.of(match.group(1))).toList();
  }
}
