package org.asaman.build.steps.patch;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.asaman.build.source.fetch.PatchedSource;
import org.asaman.build.source.patch.OutdatedCythonFiles;
import org.asaman.build.source.patch.PatchReport;
import org.asaman.formats.config.PackageBuildConfig;
import org.asaman.formats.config.PatchLocking;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.comparison.ComparisonBuild;
import org.asaman.host.comparison.WheelDigests;
import org.asaman.host.pins.RegistryCrate;
import org.asaman.host.sdist.CargoFilePaths;
import org.asaman.host.sdist.SourceTree;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/// Checks patches of a package whose build runs in memory, so that a test takes milliseconds.
///
/// The build runs [#script], and then packs the files below `src`. Texts have one character for
/// each byte. `PatchCheckTest` runs the same check with a build backend and a compiler.
abstract class PatchCheckFixture implements ComparisonBuild.Builder {
  static final String DELETED = "(deleted)";
  static final String CORE = "src/demo/core.py";
  static final String BINARY = "src/demo/_fast.so";
  static final String METADATA = "src/demo-1.0.dist-info/METADATA";
  static final String OLD = "def check():\n    return 'old'\n";
  static final String NEW = "def check():\n    return 'new'\n";
  private static final WheelName NAME = WheelName.parse("demo-1.0-py3-none-any.whl");

  @TempDir Path directory;
  DiskCacheStore store;
  final Map<String, String> sdist = new TreeMap<>(Map.of(CORE, OLD));
  final Map<SourceTree, WheelDigests> cache = new HashMap<>();
  Map<String, String> laterPatch = Map.of();
  List<String> skippedPaths = List.of();
  List<String> fixes = List.of("CVE-2099-1");
  List<String> allowUnused = List.of();
  List<RegistryCrate> crates = List.of();

  /// Adds the build's outputs to its files.
  Consumer<Map<String, String>> script = _ -> {};

  Predicate<Map<String, String>> failureCondition = _ -> false;
  boolean isConfined = true;
  int buildCount;

  @BeforeEach
  void setUp() {
    store = DiskCacheStore.open(directory.resolve("store"));
  }

  @AfterEach
  void tearDown() {
    store.close();
  }

  /// Makes the build join these files into `output`.
  void generate(String output, String... inputs) {
    script =
        script.andThen(files ->
            files.merge(
                output,
                Stream.of(inputs)
                    .map(input -> files.getOrDefault(input, ""))
                    .collect(Collectors.joining("", "X: generated\n", "")),
                String::concat));
  }

  /// Checks a patch that gives files a new text, and returns each finding as `REASON PATH`. It also
  /// asserts that a check which may not build either agrees or gives no answer.
  List<String> check(Map<String, String> changes) throws InterruptedException {
    SourceTree before = sourceWith(Map.of());
    SourceTree after = sourceWith(changes);
    SourceTree tree = edit(after, laterPatch);
    Digest digest = Digest.ofUtf8("");
    PatchedSource.Step step =
        new PatchedSource.Step(
            new PackageBuildConfig.Patch(
                "fix.patch",
                directory,
                digest,
                digest,
                fixes,
                allowUnused,
                PatchLocking.REQUIRED,
                /* isPinned= */ false),
            before,
            after,
            new PatchReport(
                "fix.patch",
                skippedPaths.stream()
                    .map(path -> new PatchReport.SkippedFile(path, new TreeMap<>(), List.of()))
                    .toList(),
                new TreeMap<>(),
                List.of(),
                List.of()),
            Optional.empty());
    ComparisonBuild comparison = newComparison(tree);
    Path wheel = directory.resolve("0.whl");
    PatchEvidence evidence =
        new PatchEvidence(
            step,
            tree,
            CargoFilePaths.find(tree, ""),
            OutdatedCythonFiles.find(before, tree, store),
            crates,
            WheelFiles.read(wheel, NAME),
            store);
    SinglePatchCheck check = new SinglePatchCheck(evidence, new WheelTextReader(wheel, NAME));
    assertThat(check.run(Optional.of(comparison))).isTrue();
    SinglePatchCheck checkWithoutBuilds =
        new SinglePatchCheck(evidence, new WheelTextReader(wheel, NAME));
    if (checkWithoutBuilds.run(Optional.empty())) {
      assertThat(checkWithoutBuilds.findings()).isEqualTo(check.findings());
    } else {
      assertThat(buildCount > 0 || !isConfined).as("the check needs a build").isTrue();
    }
    return check.findings().stream()
        .map(finding -> (finding.reason() + " " + finding.path()).strip())
        .toList();
  }

  ComparisonBuild newComparison(SourceTree tree) {
    buildCount = 0;
    WheelDigests wheel = writeWheel(readFiles(tree));
    return new ComparisonBuild(this, () -> tree, () -> wheel);
  }

  SourceTree sourceWith(Map<String, String> changes) {
    return edit(edit(new SourceTree(new TreeMap<>()), sdist), changes);
  }

  private SourceTree edit(SourceTree tree, Map<String, String> changes) {
    SortedMap<String, SourceTree.Entry> entries = new TreeMap<>(tree.entries());
    changes.forEach((path, text) ->
        entries.put(path, new SourceTree.Entry.File(store.put(text.getBytes(ISO_8859_1)))));
    entries.keySet().removeIf(path -> DELETED.equals(changes.get(path)));
    return new SourceTree(entries);
  }

  @Override
  public boolean isConfined() {
    return isConfined;
  }

  @Override
  public boolean needsOtherTools(SourceTree tree) {
    return tree.entries().containsKey("other-tools");
  }

  @Override
  public Optional<WheelDigests> findCached(SourceTree tree) {
    return Optional.ofNullable(cache.get(tree));
  }

  @Override
  public Optional<WheelDigests> build(SourceTree tree) {
    buildCount++;
    return Optional.of(readFiles(tree)).filter(failureCondition.negate()).map(this::writeWheel);
  }

  private Map<String, String> readFiles(SourceTree tree) {
    Map<String, String> files = new TreeMap<>();
    tree.entries()
        .keySet()
        .forEach(path ->
            files.put(path, new String(store.read(tree.findFile(path).orElseThrow()), ISO_8859_1)));
    return files;
  }

  private WheelDigests writeWheel(Map<String, String> files) {
    files.put(METADATA, "Metadata-Version: 2.1\nName: demo\nVersion: 1.0\n");
    files.put(
        "src/demo-1.0.dist-info/WHEEL",
        "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n");
    script.accept(files);
    Map<String, String> members = new TreeMap<>();
    StringBuilder rows = new StringBuilder();
    files.forEach((path, text) -> {
      if (path.startsWith("src/")) {
        byte[] hash = HexFormat.of().parseHex(Digest.of(text.getBytes(ISO_8859_1)).hash());
        members.put(path.substring(4), text);
        rows.append(
            "%s,sha256=%s,%d\n"
                .formatted(
                    path.substring(4),
                    Base64.getUrlEncoder().withoutPadding().encodeToString(hash),
                    text.length()));
      }
    });
    members.put("demo-1.0.dist-info/RECORD", rows + "demo-1.0.dist-info/RECORD,,\n");
    Path wheel = directory.resolve(buildCount + ".whl");
    ExceptionTranslator.write(wheel, () -> Files.writeString(wheel, zip(members), ISO_8859_1));
    return WheelDigests.read(wheel, NAME);
  }

  static String zip(Map<String, String> files) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ZipOutputStream out = new ZipOutputStream(bytes)) {
      for (Map.Entry<String, String> file : files.entrySet()) {
        out.putNextEntry(new ZipEntry(file.getKey()));
        out.write(file.getValue().getBytes(ISO_8859_1));
      }
    }
    return bytes.toString(ISO_8859_1);
  }
}
