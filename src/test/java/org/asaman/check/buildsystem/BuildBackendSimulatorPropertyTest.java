package org.asaman.check.buildsystem;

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
import org.asaman.check.compare.filetree.FileContentClassifier;
import org.asaman.check.compare.filetree.FileTree;
import org.asaman.check.compare.filetree.SdistFileTree;
import org.asaman.check.compare.filetree.WheelFileTree;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.wheel.InstalledLayout;
import org.asaman.formats.wheel.WheelName;
import org.asaman.formats.wheel.WheelPath;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.VerificationMessageFormatter;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.git.GitTestCommands;
import org.asaman.rebuild.search.PackageComparisonFixture;
import org.asaman.testing.RandomSeed;
import org.asaman.testing.TestVenv;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Builds random projects with real build backends, and checks that asaman predicts the wheel
/// contents correctly.
///
/// Use `-Dcases=300` for a longer run, `-Dseed=N` for different projects, and `-Dbackends=flit,pdm`
/// to select backends.
class BuildBackendSimulatorPropertyTest {
  private static final int CASE_COUNT = Integer.getInteger("cases", 4);
  private static final int SEED = RandomSeed.VALUE;

  @TempDir static Path venvDirectory;
  @TempDir Path tempDir;
  private int inexactPredictionCount;

  @BeforeAll
  static void installBackends() throws Exception {
    TestVenv.create(venvDirectory, "src/test/python/backends.txt");
  }

  static String[] backends() {
    return System.getProperty("backends", "setuptools,hatchling,flit,poetry,pdm,uv,maturin")
        .split(",");
  }

  private static void run(String... command) throws Exception {
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    // Without saved bytecode, each hook of a backend would compile its modules again.
    builder.environment().remove("PYTHONDONTWRITEBYTECODE");
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as("%s", output).isZero();
  }

  @ParameterizedTest
  @MethodSource("backends")
  void predictsWhichFilesRealBackendPutsInWheel(String backend) throws Exception {
    run(
        venvDirectory + "/bin/python",
        "src/test/python/random_projects.py",
        backend,
        "" + SEED,
        "" + CASE_COUNT,
        tempDir.toString());
    SoftAssertions softly = new SoftAssertions();
    try (DiskCacheStore store = DiskCacheStore.open(tempDir.resolve("store"))) {
      for (int i = 0; i < CASE_COUNT; i++) {
        checkProject(
            softly,
            store,
            tempDir.resolve("" + i),
            new Random(SEED + i),
            backend + ", seed " + SEED + ", project " + i);
      }
    }
    System.out.println(
        backend
            + ": "
            + inexactPredictionCount
            + " of "
            + CASE_COUNT
            + " plans leave a file in doubt");
    softly.assertThat(inexactPredictionCount).isLessThanOrEqualTo(1 + CASE_COUNT / 3);
    softly.assertAll();
  }

  private void checkProject(
      SoftAssertions softly, DiskCacheStore store, Path project, Random random, String label)
      throws Exception {
    Path repository = project.resolve("repository");
    run("git", "init", "-q", repository.toString());
    run("git", "-C", repository.toString(), "add", "-f", ".");
    GitTestCommands.commitAll(repository);
    Path sdist = project.resolve("honest/demo-1.0.tar.gz");
    Path wheel = project.resolve("honest/wheel.zip");
    WheelName name = WheelName.parse(Files.readString(project.resolve("honest/name")));
    String description = label + "\n" + Files.readString(project.resolve("settings"));
    Map<String, String> originalFiles = readInstalledFiles(wheel);
    Map<String, String> commitWheelFiles = readInstalledFiles(project.resolve("commit/wheel.zip"));
    Map<String, String> sdistFiles;
    // The files that the wheel may or may not contain, depending on the backend version or the run.
    Set<String> optionalPaths = new HashSet<>();
    boolean isPredictionIncomplete;
    try (SdistFileTree source = PackageComparisonFixture.readSdist(store, sdist)) {
      PredictedWheelContents prediction =
          StaticallyAnalyzedProject.analyze(source, PackageComparisonFixture.RELEASE)
              .predictedContents();
      sdistFiles = readAllFiles(source);
      isPredictionIncomplete = prediction.isIncomplete();
      prediction.files().keySet().stream()
          .filter(path ->
              prediction.files().get(path).presence()
                  == PredictedWheelContents.ExpectedPresence.OPTIONAL)
          .forEach(optionalPaths::add);
      inexactPredictionCount += prediction.isIncomplete() || !optionalPaths.isEmpty() ? 1 : 0;
      softly
          .assertThat(excludePaths(optionalPaths, prediction.files()).keySet())
          .as(description)
          .containsExactlyInAnyOrderElementsOf(
              excludePaths(optionalPaths, originalFiles).keySet().stream()
                  .filter(path -> !originalFiles.get(path).startsWith("\177ELF"))
                  .toList());
    }
    softly
        .assertThat(
            describeFindings(PackageComparisonFixture.runQuickCheck(store, sdist, name, wheel)))
        .as(description)
        .isEmpty();
    softly
        .assertThat(
            describeFindings(
                PackageComparisonFixture.compareWithCommit(store, repository, sdist, wheel)))
        .as(description)
        .isEmpty();
    for (int i = 0; i < 8; i++) {
      Path tamperedWheel =
          PackageComparisonFixture.writeZip(
              tempDir, "", tamperWithWheel(wheel, sdistFiles, random));
      if (PackageComparisonFixture.runQuickCheck(store, sdist, name, tamperedWheel).isEmpty()) {
        Map<String, String> acceptedFiles =
            excludePaths(optionalPaths, readInstalledFiles(tamperedWheel));
        // If the predicted file list is incomplete, the wheel may contain additional copies of
        // sdist files.
        acceptedFiles
            .entrySet()
            .removeIf(file ->
                isPredictionIncomplete
                    && !originalFiles.containsKey(file.getKey())
                    && sdistFiles.containsValue(file.getValue()));
        softly
            .assertThat(acceptedFiles)
            .as("changed wheel of " + description)
            .isEqualTo(excludePaths(optionalPaths, originalFiles));
      }
    }
    Path modifiedSdist = project.resolve("changed/demo-1.0.tar.gz");
    Path modifiedWheel = project.resolve("changed/wheel.zip");
    if (Files.exists(modifiedWheel)
        && PackageComparisonFixture.runQuickCheck(store, modifiedSdist, name, modifiedWheel)
            .isEmpty()
        && PackageComparisonFixture.compareWithCommit(
                store, repository, modifiedSdist, modifiedWheel)
            .isEmpty()) {
      // An sdist may legitimately omit files of the commit. Each file may therefore match the wheel
      // built from either the original sdist or the commit.
      Map<String, String> modifiedFiles =
          blankElfContents(excludePaths(optionalPaths, readInstalledFiles(modifiedWheel)));
      for (String path :
          Stream.concat(
                  modifiedFiles.keySet().stream(),
                  excludePaths(optionalPaths, originalFiles).keySet().stream())
              .toList()) {
        softly
            .assertThat(modifiedFiles.get(path))
            .as(path + " of the changed sdist of " + description)
            .isIn(
                blankElfContents(originalFiles).get(path),
                blankElfContents(commitWheelFiles).get(path));
      }
    }
  }

  private static <T> Map<String, T> excludePaths(Set<String> paths, Map<String, T> files) {
    Map<String, T> remainingFiles = new TreeMap<>(files);
    remainingFiles.keySet().removeAll(paths);
    return remainingFiles;
  }

  private static List<String> describeFindings(List<VerificationFinding> findings) {
    return findings.stream()
        .map(
            finding -> finding.path() + " " + VerificationMessageFormatter.describeFinding(finding))
        .toList();
  }

  /// Returns a copy of `files` with the content of ELF binaries emptied, because two compilations
  /// may produce different bytes.
  private static Map<String, String> blankElfContents(Map<String, String> files) {
    Map<String, String> normalizedFiles = new TreeMap<>(files);
    normalizedFiles.replaceAll((_, text) -> text.startsWith("\177ELF") ? "" : text);
    return normalizedFiles;
  }

  /// Returns the wheel's files with one random file added, removed, moved or replaced.
  private static Map<String, String> tamperWithWheel(
      Path wheel, Map<String, String> sdistFiles, Random random) {
    try (WheelFileTree tree = new WheelFileTree("wheel", wheel)) {
      Map<String, String> files = readAllFiles(tree);
      // Leave ELF binaries untouched, because a comparison without a build cannot check machine
      // code.
      List<String> paths =
          files.keySet().stream()
              .filter(
                  path -> !WheelPath.isInDistInfo(path) && !files.get(path).startsWith("\177ELF"))
              .toList();
      String path = paths.get(random.nextInt(paths.size()));
      String source = List.copyOf(sdistFiles.keySet()).get(random.nextInt(sdistFiles.size()));
      switch (random.nextInt(5)) {
        case 0 -> files.put(source.replaceFirst("^src/", ""), sdistFiles.get(source));
        case 1 ->
            files.put(
                ArchiveMemberPaths.parentDirectory(path) + ArchiveMemberPaths.fileName(source),
                sdistFiles.get(source));
        case 2 -> files.remove(path);
        case 3 -> files.put("demo/moved/" + ArchiveMemberPaths.fileName(path), files.remove(path));
        default -> files.put(path, sdistFiles.get(source));
      }
      return files;
    }
  }

  private static Map<String, String> readInstalledFiles(Path wheel) {
    try (WheelFileTree tree = new WheelFileTree("wheel", wheel)) {
      Map<String, String> files =
          readAllFiles(tree.toInstalledLayout(PackageComparisonFixture.RELEASE));
      files.keySet().removeIf(path -> path.startsWith(InstalledLayout.DIST_INFO));
      return files;
    }
  }

  private static Map<String, String> readAllFiles(FileTree tree) {
    Map<String, String> contentByPath = new TreeMap<>();
    tree.paths()
        .forEach(path ->
            contentByPath.put(
                path,
                FileContentClassifier.decodeLatin1(tree.readFirstBytes(path, Integer.MAX_VALUE))));
    return contentByPath;
  }
}
