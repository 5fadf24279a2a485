package org.asaman.apps.cli;

import static org.asaman.apps.cli.SyncedProjectFixture.DEMO;
import static org.asaman.apps.cli.SyncedProjectFixture.ends;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.regex.Pattern;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A sync keeps a copy of each wheel that it deletes or replaces.
final class SyncWheelBackupTest {
  private static final Pattern NOTE = Pattern.compile("saved a copy of \\S+\\s+as\\s+(\\S+)");

  @TempDir Path folder;

  @Test
  void namesAnIntactCopyUnlessGitHasTheSameBytes() throws Exception {
    try (SyncedProjectFixture world = new SyncedProjectFixture(folder)) {
      world.syncMarked();
      assertThat(dropDemo(world)).isEmpty();
      world.reset();
      for (String change :
          List.of(
              world.forgery(),
              world.forgery() + "; git add -A",
              "git rm -q --cached " + DEMO + "; git commit -qm untracked")) {
        world.reset();
        world.shell(change);
        byte[] content = Files.readAllBytes(world.app.resolve(DEMO));
        List<Path> copies = dropDemo(world);
        assertThat(copies).as(change).hasSize(1);
        assertThat(copies.getFirst()).hasBinaryContent(content);
        // The next sync must not rely on this damaged copy.
        Files.write(copies.getFirst(), new byte[content.length]);
      }
    }
  }

  @Test
  void theCopyOutlivesTheDailyCleaningAndChangesOfTheOriginal() throws Exception {
    Path wheel = Files.writeString(folder.resolve("demo.whl"), "edited");
    Path copy;
    Path blob;
    try (DiskCacheStore store = DiskCacheStore.open(folder.resolve("cache"))) {
      blob = store.verifiedPath(store.putFile(wheel));
      Files.delete(blob);
      Files.createLink(blob, wheel);
      copy = store.backUp(wheel);
      Files.writeString(wheel, "broken");
      store.cleaner().writeSizeLimit(1);
      Files.setLastModifiedTime(store.root().resolve("limit"), FileTime.fromMillis(0));
    }
    assertThat(blob).doesNotExist();
    assertThat(copy).hasContent("edited");
  }

  /// Syncs without `demo`, and returns the copies that the output names.
  private static List<Path> dropDemo(SyncedProjectFixture world) throws Exception {
    world.shell("sed -i /^demo/d requirements.txt");
    String output = ends(0, world.sync());
    assertThat(world.app.resolve(DEMO)).doesNotExist();
    return NOTE.matcher(output).results().map(match -> Path.of(match.group(1))).toList();
  }
}
