package org.asaman.sync.verifiedfile;

import static org.asaman.sync.verifiedfile.TestWheelWriter.hash;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.asaman.check.input.AvailableWheelInventory;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.host.event.ProgressEvent;
import org.asaman.testing.FileOwnerChanger;
import org.asaman.testing.FileSystemStyle;
import org.asaman.testing.RequirementsFixture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class VerifiedFileGeneratorTest {
  @TempDir private Path tempDir;
  private TestWheelWriter wheelWriter;
  private final List<ProgressEvent> events = new ArrayList<>();

  @BeforeEach
  void setUpWheelDirectory() {
    wheelWriter = new TestWheelWriter(tempDir.resolve("wheels"));
  }

  @Test
  void matchesWheelsByNormalizedProjectName() throws IOException {
    for (String name : new String[] {"foo", "gamma.core", "A_.b", "Ruamel_Yaml"}) {
      wheelWriter.add(name.replace("_.", "_"), "1.0");
    }
    Files.move(
        tempDir.resolve("wheels/A_b-1.0-py3-none-any.whl"),
        tempDir.resolve("wheels/a_b-1.0-py3-none-any.whl"));
    wheelWriter.add("a_b-1.0-py3-none-any.whl", "A_.b", "1.0");
    writeRequirements("FOO==1.0\ngamma-core==1.0\nA_.b==1.0\nruamel.yaml==1.0\n");
    assertThat(generatePinnedRequirements())
        .containsExactly("a-b==1.0", "foo==1.0", "gamma-core==1.0", "ruamel-yaml==1.0");
  }

  @Test
  void omitsHashesOfOtherVersionsOfPinnedPackage() throws IOException {
    Path exactVersionWheel = wheelWriter.add("foo", "1.0");
    for (String otherVersion :
        new String[] {"1.0.1", "1.0.post1", "1.0rc1", "1.0+local", "1.01", "10", "1.0.dev0"}) {
      wheelWriter.add("foo", otherVersion);
    }
    writeRequirements("foo==1.0\n");
    assertThat(generate().toText()).contains(hash(exactVersionWheel)).containsOnlyOnce("--hash");
  }

  @Test
  void doesNotMatchWheelVersionByPrefix() throws IOException {
    wheelWriter.add("foo", "1.0.1");
    wheelWriter.add("bar", "1.10");
    writeRequirements("foo==1.0\nbar==1.1\n");
    assertThat(captureErrorLines())
        .containsExactly(
            "r.txt:1: wheel of foo==1.0: not found in wheels; build it with asaman, or pass the"
                + " directory that contains it with `-w`",
            "r.txt:2: wheel of bar==1.1: not found in wheels; build it with asaman, or pass the"
                + " directory that contains it with `-w`");
  }

  @Test
  void normalizesVersionsInRequirements() throws IOException {
    wheelWriter.add("a", "1");
    wheelWriter.add("b", "2.0rc1");
    wheelWriter.add("c", "1.0.post1");
    wheelWriter.add("d", "1.0+deb.1");
    wheelWriter.add("e", "2.0.dev5");
    writeRequirements("a == v1.0.0\nb (==2.0-RC.1)\nc==01.0-1\nd===1.0+DEB_1\ne==2.0dev5\n");
    assertThat(generatePinnedRequirements())
        .containsExactly("a==1.0.0", "b==2.0rc1", "c==1.0.post1", "d==1.0+deb.1", "e==2.0.dev5");
  }

  @Test
  void rejectsWheelOwnedByAnotherUserInSharedDirectory() throws IOException {
    Path otherUsersWheel = wheelWriter.add("foo", "1.0");
    Path currentUsersWheel = wheelWriter.add("bar", "1.0");
    writeRequirements("foo==1.0\nbar==1.0\n");
    FileOwnerChanger.assignToOtherUser(otherUsersWheel);
    assertThat(generate().toText()).contains(hash(otherUsersWheel), hash(currentUsersWheel));
    Files.setAttribute(tempDir.resolve("wheels"), "unix:mode", 01777);
    assertThat(captureErrorLines())
        .singleElement()
        .asString()
        .startsWith("wheels/foo-1.0-py3-none-any.whl: refusing to use")
        .contains("it belongs to ");
    FileOwnerChanger.assignToOtherUser(tempDir.resolve("wheels"));
    assertThat(captureErrorLines()).hasSize(1);
    FileOwnerChanger.assignToOtherUser(tempDir.resolve("r.txt"));
    assertThat(generate().toText()).contains(hash(otherUsersWheel), hash(currentUsersWheel));
  }

  /// Tests that wheels are rejected if another user owns their directory, as when an attacker
  /// creates `/tmp/wheels` first.
  @Test
  void rejectsWheelInDirectoryOwnedByAnotherUser() throws IOException {
    Path otherUsersWheel = wheelWriter.add("foo", "1.0");
    writeRequirements("foo==1.0\n");
    FileOwnerChanger.assignToOtherUser(otherUsersWheel);
    FileOwnerChanger.assignToOtherUser(tempDir.resolve("wheels"));
    Files.setAttribute(tempDir, "unix:mode", 01777);
    assertThat(captureErrorLines())
        .singleElement()
        .asString()
        .startsWith("wheels/foo-1.0-py3-none-any.whl: ")
        .contains("belongs to ");
  }

  @Test
  void preservesExtrasAndMarkersOfRequirement() throws IOException {
    Path wheel = wheelWriter.add("foo", "1.0");
    writeRequirements("foo[b,A] == 1.0 ; os_name == 'nt' and (extra == 'x' or os_name == 'q')\n");
    assertThat(generate().toText())
        .endsWith(
            "foo[A,b]==1.0 ; os_name == \"nt\" and (extra == \"x\" or os_name == \"q\") \\\n"
                + "    --hash="
                + hash(wheel)
                + "\n");
  }

  @Test
  void listsSortedHashesOfAllWheelsOfPinnedVersion() throws IOException {
    List<String> hashes =
        List.of(
            hash(wheelWriter.add("foo-1.0-cp311-cp311-linux_x86_64.whl", "foo", "1.0")),
            hash(wheelWriter.add("foo-1.0.0-2-cp312-cp312-linux_x86_64.whl", "foo", "1.0.0")),
            hash(wheelWriter.add("Foo-1.0-py3-none-any.whl", "Foo", "1.0")));
    writeRequirements("foo==1.0\n");
    assertThat(generate().toText())
        .endsWith(
            "foo==1.0"
                + String.join(
                    "",
                    hashes.stream()
                        .sorted()
                        .map(wheelHash -> " \\\n    --hash=" + wheelHash)
                        .toList())
                + "\n");
  }

  @Test
  void skipsExcludedProjectsByFullNameRatherThanPrefix() throws IOException {
    wheelWriter.add("foo_bar", "1.0");
    writeRequirements("foo==1.0\nfoo-bar==1.0\nBaz_Qux==1\n");
    assertThat(generatePinnedRequirements("foo", "baz-qux")).containsExactly("foo-bar==1.0");
  }

  @Test
  void toleratesMissingWheelForRequirementOfOtherPlatform() throws IOException {
    wheelWriter.add("bar", "1.0");
    writeRequirements("foo==1.0 ; os_name == 'nt'\nbar==1.0 ; os_name == 'nt'\n");
    assertThat(generatePinnedRequirements()).containsExactly("bar==1.0; os_name == \"nt\"");
    assertThat(events)
        .containsExactly(
            new ProgressEvent.Note(
                tempDir
                    + "/r.txt:1: 'foo==1.0' is skipped, as it has no wheel and its marker is false"
                    + " here"));
    writeRequirements("foo==1.0 ; os_name == 'posix'\n");
    assertThat(captureErrorLines()).hasSize(1);
  }

  @Test
  void rejectsCorruptWheelAndWheelWithMismatchedMetadata() throws IOException {
    Files.createDirectories(tempDir.resolve("wheels"));
    Files.writeString(tempDir.resolve("wheels/foo-1.0-py3-none-any.whl"), "no zip");
    wheelWriter.add("bar-1.0-py3-none-any.whl", "evil", "1.0");
    wheelWriter.add("baz-1.0-py3-none-any.whl", "baz", "1.1");
    writeRequirements("foo==1.0\nbar==1.0\nbaz==1.0\nfoo==1.0\n");
    assertThat(captureErrorLines())
        .hasSize(3)
        .satisfiesExactly(
            message -> assertThat(message).startsWith("wheels/foo-1.0-py3-none-any.whl: "),
            message ->
                assertThat(message)
                    .startsWith("wheels/bar-1.0-py3-none-any.whl: ")
                    .contains("evil"),
            message ->
                assertThat(message)
                    .startsWith("wheels/baz-1.0-py3-none-any.whl: ")
                    .contains("1.1"));
  }

  @Test
  void reportsEveryMissingWheelWhenWheelDirectoryIsAbsent() throws IOException {
    writeRequirements("foo==1.0\nbar>=2\nbaz @ https://h.example/baz-3.0.tar.gz\n");
    assertThat(captureErrorLines())
        .extracting(message -> message.replaceFirst(": not found.*", ""))
        .containsExactly(
            "r.txt:1: wheel of foo==1.0", "r.txt:2: wheel of bar>=2", "r.txt:3: wheel of baz==3.0");
  }

  @Test
  void inlinesIncludedRequirementsAndAppliesConstraints() throws IOException {
    wheelWriter.add("foo", "1.0");
    wheelWriter.add("foo", "2.0");
    wheelWriter.add("bar", "1.0");
    Files.writeString(tempDir.resolve("n.txt"), "bar==1.0\n");
    Files.writeString(tempDir.resolve("c.txt"), "foo<2\nunused==1\n");
    writeRequirements("-r n.txt\n-c c.txt\nfoo\nbar==1.0\n");
    assertThat(generatePinnedRequirements()).containsExactly("bar==1.0", "foo==1.0");
  }

  @Test
  void pinsVersionRangeToNewestAllowedWheel() throws IOException {
    wheelWriter.add("foo", "1.0");
    wheelWriter.add("foo", "1.5");
    wheelWriter.add("foo", "2.0rc1");
    writeRequirements("foo>=1\n");
    assertThat(generatePinnedRequirements()).containsExactly("foo==1.5");
    writeRequirements("--pre\nfoo>=1\n");
    assertThat(generatePinnedRequirements()).containsExactly("foo==2.0rc1");
  }

  @Test
  void matchesUrlAndArchiveRequirementsToWheelsByName() throws IOException {
    wheelWriter.add("foo_bar", "1.0");
    wheelWriter.add("baz", "2.0");
    wheelWriter.add("qux", "3.0");
    Files.writeString(tempDir.resolve("baz-2.0.tar.gz"), "");
    writeRequirements(
        """
        https://h.example/foo-bar-1.0.tar.gz#egg=foo-bar
        ./baz-2.0.tar.gz[x] ; os_name == 'posix'
        qux @ https://h.example/archive/main.zip
        """);
    assertThat(generatePinnedRequirements())
        .containsExactly("baz[x]==2.0; os_name == \"posix\"", "foo-bar==1.0", "qux==3.0");
    wheelWriter.add("qux", "4.0");
    writeRequirements("https://h.example/main.zip\nqux @ https://h.example/archive/main.zip\n");
    assertThat(captureErrorLines())
        .containsExactly(
            "r.txt:1: 'main.zip' does not say which project it is (expected `NAME @ URL`)",
            "r.txt:2: 'main.zip' does not say which version it is,"
                + " and wheels has several: [3.0, 4.0]");
  }

  @Test
  void copiesPipIndexOptionsToOutput() throws IOException {
    Files.createDirectories(tempDir.resolve("sub/links"));
    Files.writeString(tempDir.resolve("sub/n.txt"), "--find-links links\n--pre\n");
    writeRequirements(
        """
        --index-url https://${USER}:${PASS}@h.example/simple  # comment
        --no-binary :all:
        --find-links https://h.example/links
        -r sub/n.txt
        """);
    assertThat(generate().options())
        .containsExactly(
            "--index-url https://${USER}:${PASS}@h.example/simple",
            "--find-links https://h.example/links",
            "--find-links 'sub/links'",
            "--pre");
    writeRequirements("--pre --no-binary foo\n");
    assertThat(captureErrorLines())
        .containsExactly(
            "r.txt:1: cannot rewrite `--no-binary` on a line that has other options;"
                + " move the option to a line of its own");
  }

  @Test
  void generatesSameOutputRegardlessOfRequirementOrder() throws IOException {
    wheelWriter.add("foo", "1.0");
    wheelWriter.add("bar", "1.0");
    writeRequirements("foo==1.0\nbar==1.0 ; os_name == 'posix'\nbar==1.0\nfoo[x]==1.0\n");
    String firstOutput = generate().toText();
    writeRequirements("# other\nfoo[x]==1.0\nbar==1.0\n\nFoo == 1.0\nBAR==1.0;os_name=='posix'\n");
    assertThat(generate().toText()).isEqualTo(firstOutput);
  }

  @ParameterizedTest
  @EnumSource
  void writesForwardSlashPathsOnEveryOperatingSystem(FileSystemStyle style) throws IOException {
    Path directory = style.createInMemoryFolder();
    Path wheel = new TestWheelWriter(directory.resolve("wheels")).add("foo", "1.0");
    Files.createDirectories(directory.resolve("in/links"));
    Path input = Files.writeString(directory.resolve("in/r.txt"), "--find-links links\nfoo==1.0\n");
    Path outputPath = directory.resolve("verified-r.txt");
    Files.writeString(outputPath, "what was there");
    VerifiedFile file =
        new VerifiedFileGenerator(
                AvailableWheelInventory.scan(directory.resolve("wheels"), input, _ -> false),
                Set.of(),
                Map::of,
                events::add)
            .generate(RequirementsFixture.read(input, Map.of(), directory), outputPath);
    OutputFormat.write(outputPath, OutputFormat.REQUIREMENTS.text(file, outputPath));
    Path pylock = directory.resolve("pylock.toml");
    OutputFormat.write(pylock, OutputFormat.PYLOCK.text(file, pylock));
    assertThat(outputPath)
        .content()
        .contains("--find-links 'in/links'\n", "foo==1.0 \\\n    --hash=" + hash(wheel));
    assertThat(directory.resolve("pylock.toml"))
        .content()
        .contains("path = \"wheels/foo-1.0-py3-none-any.whl\"");
  }

  @Test
  void reportsIgnoredWheelWithInvalidFileName() throws IOException {
    wheelWriter.add("foo", "1.0");
    Files.writeString(tempDir.resolve("wheels/nonsense.whl"), "");
    writeRequirements("foo==1.0\n");
    generate();
    assertThat(events).singleElement().asString().contains("nonsense.whl").contains("ignoring");
  }

  private void writeRequirements(String content) throws IOException {
    Files.writeString(tempDir.resolve("r.txt"), content);
  }

  private VerifiedFile generate(String... skippedProjects) {
    Set<ProjectName> names =
        Set.copyOf(List.of(skippedProjects).stream().map(ProjectName::of).toList());
    return new VerifiedFileGenerator(
            AvailableWheelInventory.scan(
                tempDir.resolve("wheels"), tempDir.resolve("r.txt"), _ -> false),
            names,
            () -> Map.of("os_name", "posix"),
            events::add)
        .generate(
            RequirementsFixture.read(
                tempDir.resolve("r.txt"), Map.of("USER", "me", "PASS", "secret"), tempDir),
            tempDir.resolve("verified-r.txt"));
  }

  private List<String> generatePinnedRequirements(String... skippedProjects) {
    return generate(skippedProjects).lines().stream().map(line -> formatRequirement(line)).toList();
  }

  private static String formatRequirement(VerifiedFile.Line line) {
    String markerSuffix = line.marker().map(marker -> "; " + marker).orElse("");
    String extras = line.extras().isEmpty() ? "" : line.extras().toString();
    return line.release().name() + extras + "==" + line.release().version() + markerSuffix;
  }

  private List<String> captureErrorLines() {
    AsamanException exception = catchThrowableOfType(AsamanException.class, this::generate);
    return ProblemFormatter.lines(exception.problem()).stream()
        .map(line -> line.replace(tempDir + "/", ""))
        .toList();
  }

  @Test
  void matchesPinnedVersionToWheelWithLocalVersionSuffix() throws IOException {
    wheelWriter.add("foo", "1.0+local");
    wheelWriter.add("foo", "1.0.1");
    writeRequirements("foo==1.0\n");
    assertThat(generatePinnedRequirements()).containsExactly("foo==1.0+local");
  }
}
