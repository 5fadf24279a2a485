package org.asaman.apps.cli;

import static org.asaman.apps.cli.RepublishableReleaseFixture.HONEST;
import static org.asaman.apps.cli.RepublishableReleaseFixture.MARKED;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import org.asaman.apps.cli.RepublishableReleaseFixture.Upload;
import org.asaman.engine.source.git.GitTestCommands;
import org.asaman.testing.Commands;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// If a real installer takes a marked wheel, `verify` fails. Without a marked wheel it passes.
///
/// `-Dcases=500` runs more cases, and `-Dseed=N` sets the seed of the first.
class VerifyAgainstPipAndUvPropertyTest {
  private static final List<String> TAGS =
      List.of(
          "py3-none-any",
          "py2.py3-none-any",
          "1-py3-none-any",
          "2-py3-none-any",
          "cp3MINOR-none-any",
          "py38-none-any",
          "cp38-abi3-manylinux2014_MACHINE",
          "cp3MINOR-cp3MINOR-linux_MACHINE",
          "py3-none-musllinux_1_2_MACHINE",
          "py3-none-win_amd64",
          "py2-none-any");
  private static final List<String> ATTRIBUTES =
      List.of(
          "",
          "",
          "",
          "data-yanked=\"broken\"",
          "data-requires-python=\"&gt;=3.99\"",
          "data-requires-python=\"&lt;3.8\"");
  private static final List<String> MARKERS =
      List.of(
          "os_name == 'posix'",
          "python_full_version >= '3.9'",
          "sys_platform != 'win32'",
          "python_version == '3.MINOR' or os_name == 'nt'",
          "sys_platform == 'win32'");

  @TempDir static Path folder;
  private static RepublishableReleaseFixture world;
  private static PipAndUvInstallerFixture installers;

  @BeforeAll
  static void open() throws Exception {
    world = new RepublishableReleaseFixture(folder);
    installers = new PipAndUvInstallerFixture(world, folder);
    List<Upload> marked = List.of(world.wheel("1.0-py3-none-any", MARKED));
    world.publish(marked);
    assertThat(installers.takingMarked(world.requirements("tool==1.0", marked), List.of()))
        .as("the installers that work")
        .hasSize(3);
    assertThat(
            installers.takingMarked(
                world.uvLock(marked, "dev", MARKERS.getFirst()), List.of("--group", "dev")))
        .containsExactly("uv sync");
  }

  @AfterAll
  static void close() {
    Optional.ofNullable(installers).ifPresent(PipAndUvInstallerFixture::close);
    world.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "py3-none-manylinux_2_017_MACHINE",
        "py3MINOR-none-any.x-y",
        "py3MINOR-none-%61ny"
      })
  void failsOnAnOddNameThatAnInstallerTakes(String tags) throws Exception {
    world.publish(
        List.of(
            world.sdist,
            world.wheel("1.0-py3-none-any", HONEST),
            world
                .wheel("1.0-py3-none-any", MARKED)
                .named(world.here("tool-1.0-" + tags + ".whl"))));
    assertTakenAndRefused(world.requirements("tool==1.0", List.of()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"/files%2F", "/[files]/"})
  void failsOnAnOddLinkThatAnInstallerFollows(String path) throws Exception {
    Upload marked = world.wheel("1.0-py3-none-any", MARKED);
    world.publish(List.of(world.sdist, marked));
    world.index.page(
        "/simple/tool/",
        "text/html",
        "<a href='/files/%s'></a><a href='%s'></a>"
            .formatted(world.sdist.name(), path + marked.name()));
    assertTakenAndRefused(world.requirements("tool==1.0", List.of()));
  }

  @Test
  void failsWhenAFalseHashHidesLockedBytes() throws Exception {
    Upload windows = world.wheel("1.0-py3-none-win_amd64", MARKED);
    world.publish(
        List.of(
            world.sdist,
            windows,
            new Upload("tool-1.0-py3-none-any.whl", windows.content(), "0".repeat(64), "")));
    assertTakenAndRefused(world.requirements("tool==1.0", List.of(windows)));
  }

  private static void assertTakenAndRefused(Path input) throws Exception {
    assertThat(installers.takingMarked(input, List.of())).isNotEmpty();
    Commands.Result result = world.verify(input);
    assertThat(result.exitCode()).as("%s", result).isOne();
  }

  @Test
  void agreesWithTheInstallers() throws Exception {
    int first = Integer.getInteger("seed", 0);
    List<String> wrong = new ArrayList<>();
    for (int seed = first; seed < first + Integer.getInteger("cases", 12); seed++) {
      Case made = publish(new SplittableRandom(seed));
      Commands.Result result = world.verify(made.input(), made.groups().toArray(String[]::new));
      List<String> taking =
          made.marked() ? installers.takingMarked(made.input(), made.groups()) : List.of();
      String outcome =
          "seed %d: marked %s, taken by %s, exit code %d"
              .formatted(seed, made.marked(), taking, result.exitCode());
      System.out.println(outcome);
      if (result.exitCode() == 0 ? !taking.isEmpty() : !made.marked()) {
        wrong.add(outcome + "\n" + Files.readString(made.input()) + result);
      }
    }
    assertThat(wrong).isEmpty();
  }

  @Test
  void whatPassesAStrictProofInstallsWhatTheCommitBuilds() throws Exception {
    int first = Integer.getInteger("seed", 0);
    int count = Integer.getInteger("cases", 12);
    Path top = folder.resolve("changed");
    assertThat(
            new ProcessBuilder(
                    world.python,
                    "-B",
                    "src/test/python/changed_releases.py",
                    top.toString(),
                    "" + first,
                    "" + count)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start()
                .waitFor())
        .isZero();
    GitTestCommands.commitAll(top.resolve("commit"));
    GitTestCommands.git(top.resolve("commit"), "tag", "v1.0");
    for (String name : List.of("guard", "helper")) {
      String wheel = name + "-1.0-py3-none-any.whl";
      world.index.add(name, wheel, Files.readAllBytes(top.resolve("dependencies/" + wheel)));
      world.index.page(
          "/simple/" + name + "/",
          "text/html",
          "<!DOCTYPE html><a href='/files/%1$s'>%1$s</a>".formatted(wheel));
    }
    Commands.Result honest = prove(top.resolve("honest"));
    assertThat(honest.exitCode()).as("%s", honest).isZero();
    List<Map<String, String>> expected = installed();

    assertThat(expected.getLast())
        .containsKeys("uv/bin/tool3.11", "uv/helper-1.0.dist-info", "pip/helper-1.0.dist-info");
    List<String> wrong = new ArrayList<>();
    for (int seed = first; seed < first + count; seed++) {
      Path release = top.resolve("" + seed);
      int exitCode = prove(release).exitCode();
      String outcome =
          "seed %d: exit code %d; %s"
              .formatted(seed, exitCode, Files.readString(release.resolve("changes.txt")));
      System.out.println(outcome);
      if (exitCode == 0 ? !installed().equals(expected) : exitCode != 1) {
        wrong.add(outcome);
      }
    }
    assertThat(wrong).isEmpty();
  }

  private static Commands.Result prove(Path release) throws IOException {
    List<Upload> files = new ArrayList<>();
    for (String name : List.of("tool-1.0.tar.gz", "tool-1.0-py3-none-any.whl")) {
      files.add(new Upload(name, Files.readAllBytes(release.resolve(name))));
    }
    world.publish(files);
    Path input = world.requirements("tool==1.0", files);
    Files.writeString(
        input.resolveSibling("asaman.toml"),
        "[verify.repositories]\ntool = '" + release.resolveSibling("commit") + "'\n");
    return world.verify(input, "--repository", "--strict", "--tries", "2");
  }

  private static List<Map<String, String>> installed() throws Exception {
    return List.of(
        installers.installed(world.requirements("tool==1.0", List.of())),
        installers.installed(world.requirements("tool[more]==1.0", List.of())));
  }

  private record Case(Path input, List<String> groups, boolean marked) {}

  private static Case publish(SplittableRandom random) throws IOException {
    boolean marked = random.nextInt(3) > 0;
    List<Upload> files = new ArrayList<>();
    for (int tag : random.ints(0, TAGS.size()).distinct().limit(random.nextInt(1, 5)).toArray()) {
      String version = random.nextInt(8) == 0 ? "1.0+local-" : "1.0-";
      Upload wheel =
          world.wheel(version + TAGS.get(tag), marked && files.isEmpty() ? MARKED : HONEST);
      files.add(random.nextInt(files.size() + 1), wheel.with(oneOf(ATTRIBUTES, random)));
    }
    if (files.stream().anyMatch(file -> file.name().contains("+"))) {
      files.add(world.localSdist);
    }
    files.add(world.sdist);
    world.publish(files);
    List<Upload> locked =
        files.stream().filter(file -> !file.isWheel() || random.nextInt(4) > 0).toList();
    String marker = world.here(oneOf(MARKERS, random));
    if (random.nextInt(3) > 0) {
      return new Case(
          world.requirements("tool==1.0 ; " + marker, random.nextBoolean() ? locked : List.of()),
          List.of(),
          marked);
    }
    String group = oneOf(List.of("", "dev", "docs"), random);
    return new Case(
        world.uvLock(
            locked.stream().filter(file -> file.name().startsWith("tool-1.0-")).toList(),
            group,
            marker),
        group.isEmpty() || random.nextInt(4) == 0 ? List.of() : List.of("--group", group),
        marked);
  }

  private static String oneOf(List<String> choices, SplittableRandom random) {
    return choices.get(random.nextInt(choices.size()));
  }
}
