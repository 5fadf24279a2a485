package org.asaman.apps.cli;

import static org.asaman.apps.cli.SyncedProjectFixture.DEMO;
import static org.asaman.apps.cli.SyncedProjectFixture.LOCK;
import static org.asaman.apps.cli.SyncedProjectFixture.ends;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Each test puts together the files that a killed sync leaves, from those before and after a whole
/// sync. The next sync must then give the files of the whole one.
final class InterruptedSyncTest {
  private static final String RECORD = DEMO + ".build.json";

  @TempDir Path folder;

  @Test
  void finishesReplacingAnOwnWheel() throws Exception {
    try (SyncedProjectFixture world = new SyncedProjectFixture(folder)) {
      world.write("uv.toml", "no-binary-package = ['tool']\n");
      finishesAfterEachStep(world, List.of(copy("uv.toml"), copy(LOCK), copy(RECORD), copy(DEMO)));
      ends(0, world.verify());
    }
  }

  @Test
  void finishesSwitchingToAndFromAPublishedWheel() throws Exception {
    try (SyncedProjectFixture world = new SyncedProjectFixture(folder)) {
      String settings = world.read("asaman.toml");
      world.write("asaman.toml", settings.replace("\"closed\"", "\"closed\", \"demo\""));
      finishesAfterEachStep(
          world, List.of(copy("asaman.toml"), copy(LOCK), copy(DEMO), "rm " + RECORD));
      world.commit();
      world.write("asaman.toml", settings);
      finishesAfterEachStep(
          world, List.of(copy("asaman.toml"), copy(LOCK), copy(RECORD), copy(DEMO)));
      ends(0, world.verify());
    }
  }

  @Test
  void finishesAddingBuildTags() throws Exception {
    try (SyncedProjectFixture world = new SyncedProjectFixture(folder)) {
      world.write("asaman.toml", "build-tag = 'auto'\n" + world.read("asaman.toml"));
      finishesAfterEachStep(
          world,
          List.of(
              copy("asaman.toml"),
              copy("wheels/*.json"),
              copy("wheels/*.whl"),
              "rm " + RECORD,
              "rm " + DEMO));
      ends(0, world.verify());
    }
  }

  @Test
  void removesTemporaryFilesEvenIfNothingElseChanged() throws Exception {
    try (SyncedProjectFixture world = new SyncedProjectFixture(folder)) {
      ends(0, world.sync());
      String name = ".asaman-" + UUID.randomUUID();
      for (String parent : List.of("", "wheels/")) {
        world.write(parent + name + "/" + name, "half a file");
        world.write(".asaman-running", "");
        assertThat(ends(0, world.sync())).doesNotContain("warning");
        world.shell("test -z \"$(git clean -ndx)\"");
      }
      ends(0, world.verify());
    }
  }

  private static String copy(String files) {
    return "(cd ../finished; cp --parents " + files + " ../app)";
  }

  private static void finishesAfterEachStep(SyncedProjectFixture world, List<String> steps)
      throws Exception {
    ends(0, world.sync());
    world.shell("rm -rf ../finished; cp -r . ../finished");
    for (int count = 1; count <= steps.size(); count++) {
      String script = String.join("; ", steps.subList(0, count));
      world.reset();
      world.shell(script);
      assertThat(ends(0, world.sync()))
          .as(script)
          .doesNotContain("who changed", "no verified file");
      world.shell("diff -r -x .git . ../finished # after " + script);
    }
  }
}
