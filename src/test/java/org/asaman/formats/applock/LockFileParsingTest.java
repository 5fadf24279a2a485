package org.asaman.formats.applock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.LockedFile;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.requirements.Version;
import org.asaman.testing.RequirementsFixture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Tests local, git, invalid and platform-specific packages in every lock format.
final class LockFileParsingTest {
  private static final GroupAndExtraSelection INSTALL_SELECTION =
      GroupAndExtraSelection.toBuild(Set.of(), Set.of()).withInstallMode();
  private static final Map<String, String> LOCKS_BY_FILE_NAME =
      Map.of(
          "uv.lock",
              """
              version = 1
              package = [
                {name='app', source={editable='.'}, dependencies=[{name='good'}, {name='odd'}, {name='repo'}, {name='win', marker='os_name == "nt"'}]},
                {name='good', version='1', source={registry='https://i.example'}, sdist={url='good-1.tar.gz', hash='sha256:HASH', upload-time='2024-01-02T03:04:05Z'}},
                {name='odd', version='x y', source=3},
                {name='repo', version='2', source={git='x'}},
                {name='win', version='3', source={registry='https://i.example'}},
              ]
              """,
          "pylock.toml",
              """
              lock-version = '1.0'
              packages = [
                {name='app', directory={path='.'}},
                {name='good', version='1', index='https://i.example', sdist={name='good-1.tar.gz', hashes={sha256='HASH'}, upload-time=2024-01-02T03:04:05Z}},
                {name='odd', directory={path='.'}, vcs={}},
                {name='repo', version='2', vcs={}},
                {name='win', version='3', marker='os_name == "nt"', wheels=[{hashes={sha256='HASH'}}]},
              ]
              """,
          "poetry.lock",
              """
              metadata = {lock-version='2.1'}
              package = [
                {name='app', develop=true, source={type='directory', url='libs/app'}},
                {name='good', version='1', source={type='legacy', url='https://i.example'}, files=[{file='good-1.tar.gz', hash='sha256:HASH'}]},
                {name='odd', groups=3},
                {name='repo', version='2', develop=true, source={type='directory', url='../repo'}},
                {name='win', version='3', markers='os_name == "nt"'},
              ]
              """,
          "pdm.lock",
              """
              metadata = {lock_version='4.5.0'}
              package = [
                {name='app', path='.'},
                {name='good', version='1', files=[{file='good-1.tar.gz', hash='sha256:HASH'}]},
                {name='odd', marker='os_name ~= "x"'},
                {name='repo', version='2', git='x', path='.'},
                {name='win', version='3', marker='os_name == "nt"'},
              ]
              """,
          "Pipfile.lock",
              """
              {"_meta": {"pipfile-spec": 6, "sources": [{"url": "https://me:secret@i.example"}], "requires": {"python_version": "3.9"}},
               "default": {
                "app": {"path": ".", "editable": true},
                "good": {"version": "==1", "hashes": ["sha256:HASH"], "markers": "'dev' in dependency_groups"},
                "odd": null,
                "repo": {"version": "==2", "git": "x"},
                "win": {"version": "==3", "markers": "os_name == 'nt'"}}}
              """);

  @TempDir Path folder;
  private final List<Problem> problems = new ArrayList<>();

  static Set<String> lockFileNames() {
    return new TreeSet<>(LOCKS_BY_FILE_NAME.keySet());
  }

  private Path write(String fileName, String text) throws IOException {
    return Files.writeString(folder.resolve(fileName), text.replace("HASH", "ab".repeat(32)));
  }

  private List<RequirementLine> read(Path lock, GroupAndExtraSelection selection) {
    DependencyFileReader reader =
        new DependencyFileReader(Map.of(), () -> RequirementsFixture.LINUX_MARKERS, selection);
    return reader
        .selectWithOmissions(reader.parse(lock), problems)
        .file()
        .applicableLines(RequirementsFixture.LINUX_MARKERS);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          uv.lock     | ""                                         | dev
          uv.lock     | tool.uv.default-groups = ['Docs', 'empty'] | docs
          uv.lock     | tool.uv.default-groups = 'all'             | dev docs
          uv.lock     | tool.uv.default-groups = []                | ""
          poetry.lock | ""                                         | dev docs
          poetry.lock | tool.poetry.group.Docs.optional = true     | dev
          pdm.lock    | ""                                         | dev more
          """)
  void findsTheGroupsOfAPlainInstall(String fileName, String settings, String expected)
      throws IOException {
    Map<String, String> locks =
        Map.of(
            "uv.lock",
            "version = 1\npackage = [{name='app', source={virtual='.'}, dev-dependencies={dev=[{name='a'}], docs=[{name='a'}], empty=[]}}]",
            "poetry.lock",
            "metadata = {lock-version='2.1'}\npackage = [{name='a', groups=['main', 'dev', 'docs']}]",
            "pdm.lock",
            "metadata = {lock_version='4.5.0', groups=['default', 'dev', 'empty', 'more']}");
    write(
        "pyproject.toml",
        """
        project = {name='app', optional-dependencies={more=['a']}}
        dependency-groups = {dev=['a'], docs=['a'], empty=[]}
        """
            + settings);
    DependencyFileReader reader = new DependencyFileReader(Map.of(), Map::of, INSTALL_SELECTION);
    Set<String> groups = reader.parse(write(fileName, locks.get(fileName))).defaultGroups();
    assertThat(String.join(" ", groups)).isEqualTo(expected);
  }

  @ParameterizedTest
  @MethodSource("lockFileNames")
  void listsLockedPackagesExceptWorkspaceProjects(String fileName) throws IOException {
    Path lock = write(fileName, LOCKS_BY_FILE_NAME.get(fileName));
    List<RequirementLine> lines = read(lock, INSTALL_SELECTION);
    assertThat(problems).isEmpty();
    assertThat(lines)
        .map(SkippedDependencyReport::displayName)
        .containsExactly("good 1", "odd", "repo 2");
    assertThat(lines).map(line -> line.origin().line()).containsExactly(4, 5, 6);
    assertThat(lines.get(1).target()).isInstanceOf(RequirementTarget.Invalid.class);
    assertThat(lines.get(2).target()).isInstanceOf(RequirementTarget.NonIndexDependency.class);
    assertThat(
            LockedPackageSelector.distinctDependencies(DependencyFileReader.readAllEntries(lock)))
        .map(SkippedDependencyReport::displayName)
        .containsExactly("good 1", "odd", "repo 2", "win 3");
  }

  @ParameterizedTest
  @MethodSource("lockFileNames")
  void reportsInvalidEntryWithoutLosingValidOnes(String fileName) throws IOException {
    assertThat(
            read(
                write(fileName, LOCKS_BY_FILE_NAME.get(fileName)),
                GroupAndExtraSelection.BUILD_DEFAULTS))
        .map(SkippedDependencyReport::displayName)
        // The sample poetry.lock declares the package "repo" as a local folder, so a build leaves
        // it out.
        .isEqualTo(
            fileName.equals("poetry.lock") ? List.of("good 1") : List.of("good 1", "repo 2"));
    assertThat(problems).singleElement().isInstanceOf(Problem.InvalidInput.class);
  }

  @ParameterizedTest
  @CsvSource({
    "uv.lock,2024-01-02T03:04:05Z",
    "pylock.toml,2024-01-02T03:04:05Z",
    "poetry.lock,",
    "Pipfile.lock,"
  })
  void readsIndexUrlAndUploadTimeOfPackage(String fileName, Instant uploadTime) throws IOException {
    for (GroupAndExtraSelection selection :
        List.of(INSTALL_SELECTION, GroupAndExtraSelection.BUILD_DEFAULTS)) {
      RequirementLine line =
          read(write(fileName, LOCKS_BY_FILE_NAME.get(fileName)), selection).getFirst();
      assertThat(line.index().orElseThrow()).hasToString("https://i.example");
      assertThat(line.files().stream().findFirst().flatMap(LockedFile::uploaded))
          .isEqualTo(Optional.ofNullable(uploadTime));
    }
  }

  @Test
  void rejectsTruncatedPipfileLock() throws IOException {
    String content = LOCKS_BY_FILE_NAME.get("Pipfile.lock").strip();
    assertThat(DependencyFileReader.preferredPython(write("Pipfile.lock", content)))
        .contains("3.9");
    for (int end = 0; end < content.length(); end += 7) {
      Path truncatedLock = write("Pipfile.lock", content.substring(0, end));
      assertThatThrownBy(() -> read(truncatedLock, INSTALL_SELECTION))
          .isInstanceOf(AsamanException.class);
    }
  }

  @Test
  void picksCorrectSdistIfOldPoetryLockHasTwoVersionsOfPackage() throws IOException {
    Path lock =
        write(
            "poetry.lock",
            """
            package = [{name='A', version='1'}, {name='A', version='2'}]
            [metadata]
            lock-version = '1.1'
            files.a = [{file='A-1.tar.gz', hash='sha256:HASH'}, {file='A-2.tar.gz', hash='sha256:HASH'}]
            """);
    assertThat(read(lock, INSTALL_SELECTION))
        .map(SkippedDependencyReport::displayName)
        .containsExactly("a 1", "a 2");
    write(
        "pyproject.toml",
        "[tool.poetry.dependencies]\na = [{version='^1', platform='!=win32'}, {version='^2', platform='win32'}]");
    assertThat(read(lock, INSTALL_SELECTION))
        .flatMap(RequirementLine::files)
        .map(LockedFile::name)
        .containsExactly("A-1.tar.gz");
  }

  @ParameterizedTest
  @CsvSource({
    "^1.2,1.9,2",
    "^0.2.3,0.2.9,0.3",
    "^0.0,0.0.5,0.1",
    "~1.2.3,1.2.9,1.3",
    "~1,1.9,2",
    "1.2.*,1.2.7,1.3",
    ">= 1 < 2 || 3,3,2",
    "~=1.2,1.9,2"
  })
  void parsesPoetryVersionConstraints(
      String constraint, String allowedVersion, String rejectedVersion) {
    assertThat(PoetryVersionConstraint.parse(constraint).allows(Version.parse(allowedVersion)))
        .isTrue();
    assertThat(PoetryVersionConstraint.parse(constraint).allows(Version.parse(rejectedVersion)))
        .isFalse();
  }
}
