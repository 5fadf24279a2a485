package org.asaman.formats.requirements;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.testing.FileSystemStyle;
import org.asaman.testing.RequirementsFixture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Tests edge cases and error messages. [PipParserCompatibilityTest] checks compatibility with pip.
class RequirementsReaderTest {
  private static final String HASH_A = "a".repeat(64);
  private static final String HASH_B = "b".repeat(64);
  private static final Map<String, String> POSIX = Map.of("os_name", "posix");

  @TempDir private Path folder;

  @Test
  void reportsAllInvalidLinesAcrossIncludes() throws IOException {
    write("other.txt", "ok==1\n-e .\n");
    write(
        "r.txt",
        """
        fine==1.0
        foo=1.0
        -r other.txt
        git+https://h.example/x.git
        -r https://h.example/r.txt
        -r missing.txt
        --nonsense
        """);
    String correctLineHint = "; correct or remove this line";
    String useReleaseHint =
        "; require a released version with `==`, or a source archive with its hash";
    assertThat(readErrorMessages())
        .containsExactly(
            "r.txt:2: 'foo=1.0': expected '==' rather than '=' at '=1.0'" + correctLineHint,
            "other.txt:2: an editable requirement cannot be built reproducibly" + useReleaseHint,
            "r.txt:4: the version control URL is not pinned to a Git commit;"
                + " use a Git URL that ends in `@` and a full commit hash"
                + useReleaseHint,
            "r.txt:5: cannot include a requirements file from a URL, because its content can"
                + " change; download the file, and include it by its path",
            "r.txt:6: 'missing.txt': file not found; check the path and its permissions",
            "r.txt:7: '--nonsense' is not a supported option in a requirements file"
                + correctLineHint);
  }

  /// The first `-r` path is quoted because, as in pip, Windows backslashes are lost outside quotes.
  @ParameterizedTest
  @EnumSource
  void resolvesWindowsAndUnixPathsInRequirementsFile(FileSystemStyle style) throws IOException {
    Path root = style.createInMemoryFolder();
    String separator = root.getFileSystem().getSeparator();
    Path subfolder = Files.createDirectory(root.resolve("sub"));
    Files.writeString(subfolder.resolve("one.txt"), "-r two.txt\n--find-links links\n");
    Files.writeString(subfolder.resolve("two.txt"), "two==2\n");
    Files.writeString(subfolder.resolve("three.txt"), "three==3\n");
    Files.createDirectory(subfolder.resolve("links"));
    Path archive = Files.createFile(subfolder.resolve("four-4.tar.gz"));
    Path file = root.resolve("r.txt");
    Files.writeString(
        file,
        "-r 'sub%1$sone.txt'\n-r sub/three.txt\nsub%1$sfour-4.tar.gz\nfile://%2$s\n"
            .formatted(separator, archive.toUri().getRawPath()));
    RequirementsFile requirements = RequirementsFixture.read(file, POSIX, root);
    assertThat(requirements.lines().stream().map(line -> line.target().toString()))
        .containsExactly("two==2", "three==3", archive.toString(), archive.toString());
    assertThat(requirements.options().findLinks())
        .containsExactly(subfolder.resolve("links").toString());
  }

  @Test
  void reportsMissingFile() {
    assertThat(readErrorMessages())
        .containsExactly("r.txt: file not found; check the path and its permissions");
  }

  @Test
  void rejectsUnclosedBracketsWithoutHanging() throws IOException {
    Path file = Files.writeString(folder.resolve("r.txt"), "[".repeat(500_000));
    assertTimeoutPreemptively(
        Duration.ofMinutes(1),
        () ->
            assertThatExceptionOfType(AsamanException.class)
                .isThrownBy(() -> RequirementsFixture.read(file, Map.of(), folder)));
  }

  @Test
  void rejectsCircularInclude() throws IOException {
    write("r.txt", "-r sub/x.txt\n");
    write("sub/x.txt", "\n-r ../r.txt\n");
    assertThat(readErrorMessages())
        .containsExactly("sub/x.txt:2: 'sub/../r.txt' includes itself; remove the line");
  }

  @Test
  void limitsNumberOfIncludedFiles() throws IOException {
    for (int i = 0; i < 20; i++) {
      write(i == 0 ? "r.txt" : i + ".txt", "-r %1$d.txt\n-r ./%1$d.txt\n".formatted(i + 1));
    }
    write("20.txt", "");
    assertThat(readErrorMessages())
        .anySatisfy(problem ->
            assertThat(problem).contains("more than 1000 files are included; use fewer"));
    assertThat(readErrorMessages()).hasSizeLessThan(50);
  }

  @Test
  void doesNotExpandSecretEnvironmentVariables() throws IOException {
    write("r.txt", "--index-url https://h.example/${ASAMAN_GIT_TOKENS}\n");
    assertThat(
            RequirementsFixture.read(
                    folder.resolve("r.txt"), Map.of("ASAMAN_GIT_TOKENS", "marker"), folder)
                .options()
                .indexUrl()
                .orElseThrow())
        .doesNotContain("marker");
  }

  @Test
  void doesNotLeakPasswordFromEnvironmentVariable() throws IOException {
    write(
        "r.txt",
        """
        --index-url https://${USER}:${PASS}@h.example/simple # comment
        foo @ https://${USER}:${PASS}@h.example/foo-1.0.tar.gz
        """);
    RequirementsFile file =
        RequirementsFixture.read(
            folder.resolve("r.txt"), Map.of("USER", "me", "PASS", "secret"), folder);
    assertThat(file.options().indexUrl()).contains("https://me:secret@h.example/simple");
    assertThat(file.optionLines().getFirst().rawText())
        .isEqualTo("--index-url https://${USER}:${PASS}@h.example/simple");
    assertThat(file.lines().getFirst().target()).hasToString("foo-1.0.tar.gz");
    assertThat(
            ProblemFormatter.oneLine(
                validateForBuild(file.lines(), /* hashesRequired= */ true).getFirst()))
        .doesNotContain("secret");
  }

  @Test
  void doesNotLeakSecretsFromInvalidOptionLines() throws IOException {
    for (String line :
        List.of("--pre ${TOKEN}", "--${TOKEN}", "--pre https://me:secret@h.example/simple")) {
      write("r.txt", line + "\n");
      assertThatExceptionOfType(AsamanException.class)
          .isThrownBy(() ->
              RequirementsFixture.read(folder.resolve("r.txt"), Map.of("TOKEN", "secret"), folder))
          .satisfies(e ->
              assertThat(String.join("\n", ProblemFormatter.lines(e.problem())))
                  .contains("r.txt:1: ")
                  .doesNotContain("secret"));
    }
  }

  @Test
  void appliesVersionsAndHashesFromConstraints() throws IOException {
    write("r.txt", "-c c.txt\nFoo_Bar>=1\nother==2 --hash=sha256:" + HASH_A + "\n");
    write(
        "c.txt",
        "foo.bar==1.5 --hash=sha256:" + HASH_B + "\nfoo-bar==9 ; os_name == 'nt'\nnever==1\n");
    List<RequirementLine> lines = read().applicableLines(POSIX);
    assertThat(lines)
        .extracting(line -> line.target().toString())
        .containsExactly("foo-bar==1.5,>=1", "other==2");
    assertThat(lines.getFirst().hashes()).containsExactly(Hash.parse("sha256:" + HASH_B));
  }

  @Test
  void keepsOnlyHashesListedInBothRequirementAndConstraint() throws IOException {
    write("r.txt", "-c c.txt\nfoo==1 --hash=sha256:" + HASH_A + " --hash=sha256:" + HASH_B + "\n");
    write("c.txt", "foo --hash=sha256:" + HASH_B + "\n");
    assertThat(read().applicableLines(POSIX).getFirst().hashes())
        .containsExactly(Hash.parse("sha256:" + HASH_B));
    write("r.txt", "-c c.txt\nfoo==1 --hash=sha256:" + HASH_A + "\n");
    assertThat(catchThrowableOfType(AsamanException.class, () -> read().applicableLines(POSIX)))
        .hasMessageEndingWith(
            "r.txt:2: none of the hashes of 'foo==1' is allowed by its constraint;"
                + " compare them with "
                + folder
                + "/c.txt:1, and correct the wrong ones");
  }

  @Test
  void skipsRequirementWhoseMarkerDoesNotMatch() throws IOException {
    write("r.txt", "foo ; os_name == 'nt'\nbar==1\n");
    RequirementsFile file = read();
    assertThat(file.lines()).hasSize(2);
    assertThat(file.applicableLines(POSIX)).hasSize(1);
  }

  @Test
  void reportsLineNumberOfInvalidMarker() throws IOException {
    write("r.txt", "foo ; python_version ~= 'x'\n");
    assertThat(
            catchThrowableOfType(
                AsamanException.class,
                () -> read().applicableLines(Map.of("python_version", "3.11"))))
        .hasMessageContaining("r.txt:1: ");
  }

  @Test
  void reportsUnpinnedUnhashedOrUnsupportedRequirements() throws IOException {
    write("foo-1.0.tar.gz", "");
    write("foo-1.0-py3-none-any.whl", "");
    write(
        "r.txt",
        """
        foo==1.0 --hash=sha256:%1$s
        foo==1.0
        foo>=1 --hash=sha256:%1$s
        foo==1.* --hash=sha256:%1$s
        ./foo-1.0.tar.gz
        ./foo-1.0.tar.gz --hash=sha256:%1$s
        ./foo-1.0-py3-none-any.whl --hash=sha256:%1$s
        https://h.example/foo.tar.lz#sha256=%1$s
        https://h.example/foo.zip#sha256=%1$s
        """
            .formatted(HASH_A));
    List<RequirementLine> lines = read().lines();
    assertThat(validateForBuild(lines, /* hashesRequired= */ true))
        .extracting(problem ->
            ProblemFormatter.oneLine(problem).replaceFirst(";.*", "").replace(folder + "/", ""))
        .containsExactly(
            "r.txt:2: 'foo==1.0' has no hash",
            "r.txt:3: 'foo' is not pinned to an exact version",
            "r.txt:4: 'foo' is not pinned to an exact version",
            "r.txt:5: 'foo-1.0.tar.gz' has no hash",
            "r.txt:8: 'foo.tar.lz' has an unsupported archive format");
    assertThat(validateForBuild(lines, /* hashesRequired= */ false)).hasSize(1);
  }

  @Test
  void indexUrlInIncludedFileReplacesEarlierIndexes() throws IOException {
    write("r.txt", "--extra-index-url https://lost.example\n-r s.txt\n--pre\n--only-final foo\n");
    write("s.txt", "-i https://one.example\n--extra-index-url https://two.example\n");
    RequirementsFileOptions options = read().options();
    assertThat(options.indexUrl()).contains("https://one.example");
    assertThat(options.extraIndexUrls()).containsExactly("https://two.example");
    assertThat(options.prereleaseMode(ProjectName.of("bar"))).isEqualTo(PrereleaseMode.ALLOW);
    assertThat(options.prereleaseMode(ProjectName.of("Foo"))).isEqualTo(PrereleaseMode.IF_NEEDED);
  }

  private static List<Problem> validateForBuild(
      List<RequirementLine> lines, boolean hashesRequired) {
    return lines.stream()
        .flatMap(line -> line.validateForBuild(hashesRequired, List::of).stream())
        .toList();
  }

  private RequirementsFile read() {
    return RequirementsFixture.read(folder.resolve("r.txt"), Map.of(), folder);
  }

  private List<String> readErrorMessages() {
    AsamanException exception = catchThrowableOfType(AsamanException.class, this::read);
    return ProblemFormatter.lines(exception.problem()).stream()
        .map(line -> line.replace(folder + "/", ""))
        .toList();
  }

  private void write(String name, String content) throws IOException {
    Path file = folder.resolve(name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, content);
  }

  @Test
  void reportsSingleErrorForTomlJsonOrYamlFile() throws IOException {
    for (String text :
        List.of(
            "[project]\nname = 'a'\nversion = '1'\n",
            "{\"a\": 1}",
            "name: a\ndependencies:\n  - six\n  - idna\n")) {
      write("r.txt", text);
      assertThat(readErrorMessages())
          .singleElement()
          .asString()
          .startsWith("r.txt: this is not a requirements file");
    }
  }

  @Test
  void rejectsDeclaredEncodingThatHidesALineFromPipButNotFromUv() throws IOException {
    String forPip = new String("\u2028demo".getBytes(UTF_16LE), ISO_8859_1);
    Files.writeString(folder.resolve("r.txt"), "#\0 coding: utf-16le \nother\n###" + forPip);
    assertThat(readErrorMessages()).singleElement().asString().contains("and uv as UTF-8");
    Files.writeString(folder.resolve("r.txt"), "# coding: latin-1\nsix  # caf\u00e9");
    assertThat(read().lines()).hasSize(1);
  }

  @Test
  void namesEncodingAsCauseForUtf16WithoutByteOrderMark() throws IOException {
    Files.writeString(folder.resolve("r.txt"), "six==1.16.0\n", UTF_16LE);
    assertThat(readErrorMessages())
        .singleElement()
        .asString()
        .contains("is not UTF-8 text", "save it as UTF-8");
  }

  @Test
  void rejectsInvalidUtf8UnlessAnotherEncodingIsDeclared() throws IOException {
    for (String line : List.of("-f caf\u00e9", "# caf\u00e9")) {
      Files.writeString(folder.resolve("r.txt"), "six\n" + line, ISO_8859_1);
      assertThat(readErrorMessages())
          .containsExactly(
              "r.txt: line 2 is not UTF-8 text;"
                  + " check that it is a requirements file, and save it as UTF-8");
      Files.writeString(folder.resolve("r.txt"), "# coding: latin-1\nsix\n" + line, ISO_8859_1);
      assertThat(read().lines()).hasSize(1);
    }
  }
}
