package org.asaman.proof.project;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.source.git.GitTestCommands;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.check.rebuild.VerificationStagesFixture;
import org.asaman.proof.model.ResultAndFindingFormatter;
import org.asaman.proof.model.VerificationFinding;
import org.asaman.proof.tree.ArchiveMemberPaths;
import org.asaman.proof.tree.FileContentClassifier;
import org.asaman.proof.tree.FileTree;
import org.asaman.proof.tree.SdistFileTree;
import org.asaman.proof.tree.WheelFileTree;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The real backend judges its model, on random projects. `-Dcases=300` runs the long form, and
/// `-Dseed=N` other projects. `-Dbackends=flit,pdm` chooses among the backends.
class BuildBackendSimulatorPropertyTest {
  private static final int CASES = Integer.getInteger("cases", 4);
  private static final int SEED = Integer.getInteger("seed", 1);

  @TempDir static Path tools;
  @TempDir Path folder;
  private int inexact;

  @BeforeAll
  static void installBackends() throws Exception {
    run("python3", "-m", "venv", tools.toString());
    run(tools + "/bin/pip", "install", "-q", "--no-deps", "-r", "src/test/python/backends.txt");
  }

  static String[] backends() {
    return System.getProperty("backends", "setuptools,hatchling,flit,poetry,pdm,uv,maturin")
        .split(",");
  }

  private static void run(String... command) throws Exception {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as("%s", output).isZero();
  }

  @ParameterizedTest
  @MethodSource("backends")
  void plansWhatTheBackendBuildsAndPassesNothingElse(String backend) throws Exception {
    run(
        tools + "/bin/python",
        "src/test/python/random_projects.py",
        backend,
        "" + SEED,
        "" + CASES,
        folder.toString());
    SoftAssertions softly = new SoftAssertions();
    try (DiskCacheStore store = DiskCacheStore.open(folder.resolve("store"))) {
      for (int i = 0; i < CASES; i++) {
        check(
            softly,
            store,
            folder.resolve("" + i),
            new Random(SEED + i),
            backend + ", seed " + SEED + ", project " + i);
      }
    }
    System.out.println(backend + ": " + inexact + " of " + CASES + " plans leave a file in doubt");
    softly.assertThat(inexact).isLessThanOrEqualTo(1 + CASES / 3);
    softly.assertAll();
  }

  private void check(
      SoftAssertions softly, DiskCacheStore store, Path project, Random random, String label)
      throws Exception {
    Path repository = project.resolve("repository");
    run("git", "init", "-q", repository.toString());
    run("git", "-C", repository.toString(), "add", "-f", ".");
    GitTestCommands.commitAll(repository);
    Path sdist = project.resolve("honest/demo-1.0.tar.gz");
    Path wheel = project.resolve("honest/wheel.zip");
    WheelName name = WheelName.parse(Files.readString(project.resolve("honest/name")));
    String about = label + "\n" + Files.readString(project.resolve("settings"));
    Map<String, String> honest = installed(wheel);
    Map<String, String> ofCommit = installed(project.resolve("commit/wheel.zip"));
    Map<String, String> sources;
    // Versions of a backend, or two runs of it, disagree on these.
    Set<String> doubtful = new HashSet<>();
    boolean open;
    try (SdistFileTree source = VerificationStagesFixture.sdist(store, sdist)) {
      PredictedWheelContents plan =
          StaticallyAnalyzedProject.read(source, VerificationStagesFixture.RELEASE).plan();
      sources = texts(source);
      open = plan.isOpen();
      plan.files().keySet().stream()
          .filter(path -> plan.files().get(path).need() == PredictedWheelContents.Need.OPTIONAL)
          .forEach(doubtful::add);
      inexact += plan.isOpen() || !doubtful.isEmpty() ? 1 : 0;
      softly
          .assertThat(without(doubtful, plan.files()).keySet())
          .as(about)
          .containsExactlyInAnyOrderElementsOf(
              without(doubtful, honest).keySet().stream()
                  .filter(path -> !honest.get(path).startsWith("\177ELF"))
                  .toList());
    }
    softly
        .assertThat(names(VerificationStagesFixture.quick(store, sdist, name, wheel)))
        .as(about)
        .isEmpty();
    softly
        .assertThat(names(VerificationStagesFixture.repository(store, repository, sdist, wheel)))
        .as(about)
        .isEmpty();
    for (int i = 0; i < 8; i++) {
      Path changed = VerificationStagesFixture.zip(folder, "", changed(wheel, sources, random));
      if (VerificationStagesFixture.quick(store, sdist, name, changed).isEmpty()) {
        Map<String, String> passed = without(doubtful, installed(changed));
        // An open plan allows further copies of the source's files.
        passed
            .entrySet()
            .removeIf(file ->
                open
                    && !honest.containsKey(file.getKey())
                    && sources.containsValue(file.getValue()));
        softly
            .assertThat(passed)
            .as("changed wheel of " + about)
            .isEqualTo(without(doubtful, honest));
      }
    }
    Path otherSdist = project.resolve("changed/demo-1.0.tar.gz");
    Path otherWheel = project.resolve("changed/wheel.zip");
    if (Files.exists(otherWheel)
        && VerificationStagesFixture.quick(store, otherSdist, name, otherWheel).isEmpty()
        && VerificationStagesFixture.repository(store, repository, otherSdist, otherWheel)
            .isEmpty()) {
      // An sdist may leave out files that a build of the commit installs. Both builds are honest.
      Map<String, String> found = code(without(doubtful, installed(otherWheel)));
      for (String path :
          Stream.concat(found.keySet().stream(), without(doubtful, honest).keySet().stream())
              .toList()) {
        softly
            .assertThat(found.get(path))
            .as(path + " of the changed sdist of " + about)
            .isIn(code(honest).get(path), code(ofCommit).get(path));
      }
    }
  }

  private static <T> Map<String, T> without(Set<String> paths, Map<String, T> files) {
    Map<String, T> rest = new TreeMap<>(files);
    rest.keySet().removeAll(paths);
    return rest;
  }

  private static List<String> names(List<VerificationFinding> findings) {
    return findings.stream()
        .map(one -> one.member() + " " + ResultAndFindingFormatter.what(one))
        .toList();
  }

  /// Two builds of a program need not have the same bytes.
  private static Map<String, String> code(Map<String, String> files) {
    Map<String, String> code = new TreeMap<>(files);
    code.replaceAll((_, text) -> text.startsWith("\177ELF") ? "" : text);
    return code;
  }

  /// Adds, drops, moves or swaps a file. Machine code is not checked, so it stays.
  private static Map<String, String> changed(
      Path wheel, Map<String, String> sources, Random random) {
    try (WheelFileTree tree = new WheelFileTree("wheel", wheel)) {
      Map<String, String> files = texts(tree);
      List<String> paths =
          files.keySet().stream()
              .filter(path ->
                  !VerificationFinding.isInfo(path) && !files.get(path).startsWith("\177ELF"))
              .toList();
      String path = paths.get(random.nextInt(paths.size()));
      String source = List.copyOf(sources.keySet()).get(random.nextInt(sources.size()));
      switch (random.nextInt(5)) {
        case 0 -> files.put(source.replaceFirst("^src/", ""), sources.get(source));
        case 1 ->
            files.put(
                ArchiveMemberPaths.folder(path) + ArchiveMemberPaths.name(source),
                sources.get(source));
        case 2 -> files.remove(path);
        case 3 -> files.put("demo/moved/" + ArchiveMemberPaths.name(path), files.remove(path));
        default -> files.put(path, sources.get(source));
      }
      return files;
    }
  }

  private static Map<String, String> installed(Path wheel) {
    try (WheelFileTree tree = new WheelFileTree("wheel", wheel)) {
      Map<String, String> files = texts(tree.installed(VerificationStagesFixture.RELEASE));
      files.keySet().removeIf(path -> path.startsWith(WheelFileTree.INFO));
      return files;
    }
  }

  private static Map<String, String> texts(FileTree tree) {
    Map<String, String> texts = new TreeMap<>();
    tree.paths()
        .forEach(path ->
            texts.put(path, FileContentClassifier.text(tree.head(path, Integer.MAX_VALUE))));
    return texts;
  }
}
