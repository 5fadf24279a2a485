package org.asaman.host.checkout;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.asaman.host.git.GitTestCommands.commitAll;
import static org.asaman.host.git.GitTestCommands.git;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.process.ChildProcess;
import org.asaman.host.process.OperatingSystem;
import org.asaman.host.sdist.SourceTree;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that a build sees the git history of every repository in a project, but never its
/// credentials.
final class LocalProjectCheckoutTest {
  private static final String SECRET = "s3cret";
  private static final String URL_WITH_CREDENTIALS = "https://me:" + SECRET + "@code.example/demo";
  private static final Map<String, String> GIT_ENVIRONMENT = Map.of("PATH", System.getenv("PATH"));

  @TempDir Path folder;

  private Path createRepository(String name) throws Exception {
    Path root = Files.createDirectories(folder.resolve(name));
    Files.writeString(root.resolve("module.py"), "");
    commitAll(root);
    git(root, "tag", "v1.3");
    git(root, "remote", "add", "origin", URL_WITH_CREDENTIALS);
    git(root, "config", "http.extraheader", "AUTHORIZATION: " + SECRET);
    for (String file : List.of("FETCH_HEAD", "config.worktree", "logs/HEAD", "credentials")) {
      Files.writeString(root.resolve(".git").resolve(file), URL_WITH_CREDENTIALS);
    }
    return root;
  }

  /// Writes the project files that a build would receive into a new folder, and returns that
  /// folder. Asserts that no file contains the test's git password, [#SECRET].
  private Path createSnapshot(Path project, Map<String, String> environment) throws IOException {
    try (DiskCacheStore store = DiskCacheStore.open(folder.resolve("store"))) {
      return extractAndAssertNoSecret(
          LocalProjectCheckout.read(
                  project,
                  folder.resolve("out"),
                  /* detachHead= */ false,
                  _ -> false,
                  store,
                  environment,
                  _ -> {},
                  OperatingSystem.current())
              .files(),
          store);
    }
  }

  private Path extractAndAssertNoSecret(SourceTree files, DiskCacheStore store) throws IOException {
    Path snapshot = folder.resolve("copy");
    for (var entry : files.entries().entrySet()) {
      Path path = snapshot.resolve(entry.getKey());
      if (entry.getValue() instanceof SourceTree.Entry.File file) {
        byte[] content = store.read(file.content());
        assertThat(new String(content, UTF_8)).as(entry.getKey()).doesNotContain(SECRET);
        Files.createDirectories(path.resolveSibling(""));
        Files.write(path, content);
      } else {
        Files.createDirectories(path);
      }
    }
    return snapshot;
  }

  @Test
  void normalizesWindowsCheckoutToMatchLinux() throws Exception {
    Path origin = Files.createDirectories(folder.resolve("origin"));
    Map<String, String> contentsByPath =
        Map.of(
            "module.py",
            "a = 1\n",
            "run",
            "one\n",
            "run.bat",
            "two\n",
            "kept.txt",
            "three\r\n",
            ".gitattributes",
            "*.bat eol=crlf\n");
    for (var file : contentsByPath.entrySet()) {
      Files.writeString(origin.resolve(file.getKey()), file.getValue());
    }
    assertThat(origin.resolve("run").toFile().setExecutable(true)).isTrue();
    Files.createSymbolicLink(origin.resolve("link"), Path.of("module.py"));
    commitAll(origin);
    git(origin, "tag", "v1.3");
    git(folder, "clone", "-q", "origin", "linux");
    git(
        folder,
        "clone",
        "-q",
        "-c",
        "core.autocrlf=true",
        "-c",
        "core.symlinks=false",
        "origin",
        "windows");
    Path windowsClone = folder.resolve("windows");
    git(windowsClone, "config", "core.filemode", "false");
    assertThat(windowsClone.resolve("run").toFile().setExecutable(false)).isTrue();
    assertThat(windowsClone.resolve("module.py")).content().isEqualTo("a = 1\r\n");

    try (DiskCacheStore store = DiskCacheStore.open(folder.resolve("store"))) {
      Path outputFolder = folder.resolve("out");
      SourceTree linuxFiles =
          LocalProjectCheckout.read(
                  folder.resolve("linux"),
                  outputFolder,
                  /* detachHead= */ false,
                  _ -> false,
                  store,
                  GIT_ENVIRONMENT,
                  _ -> {},
                  OperatingSystem.current())
              .files();
      LocalProjectCheckout checkout =
          LocalProjectCheckout.read(
              windowsClone,
              outputFolder,
              /* detachHead= */ false,
              _ -> false,
              store,
              GIT_ENVIRONMENT,
              _ -> {},
              OperatingSystem.WINDOWS);
      assertThat(checkout.findUncommittedChanges()).isEmpty();
      linuxFiles
          .entries()
          .forEach((path, entry) ->
              assertThat(
                      path.startsWith(".git/")
                          || entry.equals(checkout.files().entries().get(path)))
                  .as(path)
                  .isTrue());
      assertThat(gitDescribe(extractAndAssertNoSecret(checkout.files(), store)))
          .startsWith("v1.3")
          .doesNotContain("dirty");

      Files.writeString(windowsClone.resolve("module.py"), "a = 2\r\n");
      assertThat(checkout.findUncommittedChanges()).containsExactly("module.py");
    }
  }

  /// Runs `git describe`, as setuptools-scm does to determine the version.
  private static String gitDescribe(Path root) throws Exception {
    return new ChildProcess(
            List.of("git", "describe", "--dirty", "--tags"),
            GIT_ENVIRONMENT,
            root,
            "",
            Duration.ofMinutes(1))
        .run()
        .stdout()
        .strip();
  }

  @ParameterizedTest
  @ValueSource(strings = {"PATH", "GIT_TEST_ASSUME_DIFFERENT_OWNER"})
  void copiesGitTagsEvenIfGitCannotRun(String variable) throws Exception {
    Path project = createRepository("project");
    var _ = createRepository("project/vendor/lib");
    git(project, "submodule", "add", "https://code.example/lib", "vendor/lib");
    git(project, "submodule", "absorbgitdirs");
    commitAll(project);
    git(project, "tag", "v2.0");
    git(project, "pack-refs", "--all");
    Map<String, String> environment = new HashMap<>(GIT_ENVIRONMENT);
    environment.put(variable, "1");
    Path snapshot = createSnapshot(project, environment);
    assertThat(gitDescribe(snapshot)).isEqualTo("v2.0");
    assertThat(gitDescribe(snapshot.resolve("vendor/lib"))).isEqualTo("v1.3");
    assertThat(snapshot.resolve(".git/config")).content().contains("https://code.example/demo");
  }

  @ParameterizedTest
  @ValueSource(strings = {".env", ".config/token"})
  void followsSymlinkToUntrackedFileOfRepositoryUnlessFileIsHidden(String hiddenFile)
      throws Exception {
    Path root = createRepository("demo");
    Files.createDirectories(root.resolve(hiddenFile).getParent());
    Files.writeString(root.resolve(hiddenFile), SECRET);
    Files.writeString(root.resolve("shared.txt"), "shared");
    Path project = Files.createDirectory(root.resolve("package"));
    Files.createSymbolicLink(project.resolve("leak.txt"), Path.of("..", hiddenFile));
    Files.createSymbolicLink(project.resolve("data.txt"), Path.of("../shared.txt"));

    Path snapshot = createSnapshot(project, GIT_ENVIRONMENT);

    assertThat(snapshot.resolve("shared.txt")).hasContent("shared");
    assertThat(snapshot.resolve(hiddenFile)).doesNotExist();
  }

  @Test
  void stripsCredentialsFromNestedGitRepositories() throws Exception {
    Path project = createRepository("project");
    git(createRepository("project/nested"), "tag", "-am", "release", "v3.0");
    Files.move(createRepository("other").resolve(".git"), project.resolve("mirror"));
    git(project, "init", "--bare", "sample");
    Path snapshot = createSnapshot(project, GIT_ENVIRONMENT);
    assertThat(gitDescribe(snapshot)).isEqualTo("v1.3");
    assertThat(gitDescribe(snapshot.resolve("nested"))).isEqualTo("v3.0");
    assertThat(snapshot.resolve("mirror/refs/tags/v1.3")).exists();
    assertThat(snapshot.resolve("sample/config"))
        .hasSameBinaryContentAs(project.resolve("sample/config"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "logs/refs/heads/main",
        "FETCH_HEAD",
        "hooks/post-update",
        "objects/info/http-alternates"
      })
  void copiesBareGitRepositoryWithoutLeakingCredentials(String file) throws Exception {
    Path project = createRepository("project");
    git(project, "clone", "--bare", ".", "mirror");
    Path credentialsFile = project.resolve("mirror").resolve(file);
    Files.createDirectories(credentialsFile.getParent());
    Files.writeString(credentialsFile, "fetch " + URL_WITH_CREDENTIALS);
    assertThat(createSnapshot(project, GIT_ENVIRONMENT).resolve("mirror/packed-refs"))
        .content()
        .contains("v1.3");
  }

  @Test
  void copiesBareRepositoryUnlessItUsesReftableFormat() throws Exception {
    Path project = createRepository("project");
    git(project, "init", "--bare", "large");
    Files.write(
        Files.createDirectories(project.resolve("large/lfs/objects")).resolve("data"),
        new byte[2 << 20]);
    git(project, "init", "--bare", "table");
    Files.writeString(
        Files.createDirectory(project.resolve("table/reftable")).resolve("tables.list"), "");
    Path snapshot = createSnapshot(project, GIT_ENVIRONMENT);
    assertThat(snapshot.resolve("large/lfs/objects/data")).hasSize(2 << 20);
    assertThat(snapshot.resolve("table/HEAD")).doesNotExist();
  }

  /// Simulates a case-insensitive file system with a symlink from `data` to `Data`.
  @Test
  void releaseBuildFailsIfFolderNameCaseDiffersFromGit() throws Exception {
    Path project = createRepository("project");
    Path data = Files.createDirectory(project.resolve("data"));
    Files.writeString(data.resolve("a"), "");
    commitAll(project);
    Files.move(data, project.resolve("Data"));
    Files.createSymbolicLink(data, Path.of("Data"));
    assertThat(createSnapshot(project, GIT_ENVIRONMENT).resolve("Data/a")).exists();
    try (DiskCacheStore store = DiskCacheStore.open(folder.resolve("store"))) {
      assertThatThrownBy(() ->
              LocalProjectCheckout.read(
                  project,
                  folder,
                  /* detachHead= */ true,
                  _ -> false,
                  store,
                  GIT_ENVIRONMENT,
                  _ -> {},
                  OperatingSystem.current()))
          .hasMessageContaining("is spelled data in git");
    }
  }
}
