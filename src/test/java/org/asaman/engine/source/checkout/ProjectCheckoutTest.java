package org.asaman.engine.source.checkout;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.asaman.engine.source.git.Repositories.commit;
import static org.asaman.engine.source.git.Repositories.git;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.asaman.engine.host.process.ChildProcess;
import org.asaman.engine.host.process.OperatingSystem;
import org.asaman.engine.source.sdist.SdistListing;
import org.asaman.engine.source.sdist.SourceTree;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.digest.Digest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A build gets the history of each repository in a project, and never its logins.
final class ProjectCheckoutTest {
  private static final String SECRET = "s3cret";
  private static final String ORIGIN = "https://me:" + SECRET + "@code.example/demo";
  private static final Map<String, String> WITH_GIT = Map.of("PATH", System.getenv("PATH"));

  @TempDir Path folder;

  private Path repository(String name) throws Exception {
    Path top = Files.createDirectories(folder.resolve(name));
    Files.writeString(top.resolve("module.py"), "");
    commit(top);
    git(top, "tag", "v1.3");
    git(top, "remote", "add", "origin", ORIGIN);
    git(top, "config", "http.extraheader", "AUTHORIZATION: " + SECRET);
    for (String file : List.of("FETCH_HEAD", "config.worktree", "logs/HEAD", "credentials")) {
      Files.writeString(top.resolve(".git").resolve(file), ORIGIN);
    }
    return top;
  }

  /// Writes out what a build sees, and checks that no file has the login.
  private Path seen(Path project, Map<String, String> environment) throws IOException {
    try (CacheStore store = CacheStore.open(folder.resolve("store"))) {
      return written(
          ProjectCheckout.read(
                  project,
                  folder.resolve("out"),
                  /* detached= */ false,
                  store,
                  environment,
                  _ -> {},
                  OperatingSystem.current())
              .files(),
          store);
    }
  }

  private Path written(SourceTree files, CacheStore store) throws IOException {
    Path copy = folder.resolve("copy");
    for (var entry : files.entries().entrySet()) {
      Path path = copy.resolve(entry.getKey());
      if (entry.getValue() instanceof SourceTree.Entry.File file) {
        byte[] content = store.read(file.content());
        assertThat(new String(content, UTF_8)).as(entry.getKey()).doesNotContain(SECRET);
        Files.createDirectories(path.resolveSibling(""));
        Files.write(path, content);
      } else {
        Files.createDirectories(path);
      }
    }
    return copy;
  }

  @Test
  void undoesWhatGitDoesToAWorkTreeOnWindows() throws Exception {
    Path origin = Files.createDirectories(folder.resolve("origin"));
    Map<String, String> texts =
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
    for (var text : texts.entrySet()) {
      Files.writeString(origin.resolve(text.getKey()), text.getValue());
    }
    assertThat(origin.resolve("run").toFile().setExecutable(true)).isTrue();
    Files.createSymbolicLink(origin.resolve("link"), Path.of("module.py"));
    commit(origin);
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
    Path windows = folder.resolve("windows");
    git(windows, "config", "core.filemode", "false");
    assertThat(windows.resolve("run").toFile().setExecutable(false)).isTrue();
    assertThat(windows.resolve("module.py")).content().isEqualTo("a = 1\r\n");

    try (CacheStore store = CacheStore.open(folder.resolve("store"))) {
      Path out = folder.resolve("out");
      SourceTree expected =
          ProjectCheckout.read(
                  folder.resolve("linux"),
                  out,
                  /* detached= */ false,
                  store,
                  WITH_GIT,
                  _ -> {},
                  OperatingSystem.current())
              .files();
      ProjectCheckout read =
          ProjectCheckout.read(
              windows,
              out,
              /* detached= */ false,
              store,
              WITH_GIT,
              _ -> {},
              OperatingSystem.WINDOWS);
      assertThat(read.uncommitted()).isEmpty();
      expected
          .entries()
          .forEach((path, entry) ->
              assertThat(path.startsWith(".git/") || entry.equals(read.files().entries().get(path)))
                  .as(path)
                  .isTrue());
      assertThat(version(written(read.files(), store))).startsWith("v1.3").doesNotContain("dirty");

      Files.writeString(windows.resolve("module.py"), "a = 2\r\n");
      assertThat(read.uncommitted()).containsExactly("module.py");
    }
  }

  /// As setuptools-scm asks for it.
  private static String version(Path top) throws Exception {
    return new ChildProcess(
            List.of("git", "describe", "--dirty", "--tags"),
            WITH_GIT,
            top,
            "",
            Duration.ofMinutes(1))
        .run()
        .output()
        .strip();
  }

  @ParameterizedTest
  @ValueSource(strings = {"PATH", "GIT_TEST_ASSUME_DIFFERENT_OWNER"})
  void keepsTheVersionIfGitIsMissingOrRefuses(String variable) throws Exception {
    Path project = repository("project");
    var _ = repository("project/vendor/lib");
    git(project, "submodule", "add", "https://code.example/lib", "vendor/lib");
    git(project, "submodule", "absorbgitdirs");
    commit(project);
    git(project, "tag", "v2.0");
    git(project, "pack-refs", "--all");
    Map<String, String> environment = new HashMap<>(WITH_GIT);
    environment.put(variable, "1");
    Path copy = seen(project, environment);
    assertThat(version(copy)).isEqualTo("v2.0");
    assertThat(version(copy.resolve("vendor/lib"))).isEqualTo("v1.3");
    assertThat(copy.resolve(".git/config")).content().contains("https://code.example/demo");
  }

  @Test
  void filtersUntrackedRepositories() throws Exception {
    Path project = repository("project");
    git(repository("project/nested"), "tag", "-am", "release", "v3.0");
    Files.move(repository("other").resolve(".git"), project.resolve("mirror"));
    git(project, "init", "--bare", "sample");
    Path copy = seen(project, WITH_GIT);
    assertThat(version(copy)).isEqualTo("v1.3");
    assertThat(version(copy.resolve("nested"))).isEqualTo("v3.0");
    assertThat(copy.resolve("mirror/refs/tags/v1.3")).exists();
    assertThat(copy.resolve("sample/config"))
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
  void filtersABareRepositoryWithALoginOutsideItsSettings(String file) throws Exception {
    Path project = repository("project");
    git(project, "clone", "--bare", ".", "mirror");
    Path login = project.resolve("mirror").resolve(file);
    Files.createDirectories(login.getParent());
    Files.writeString(login, "fetch " + ORIGIN);
    assertThat(seen(project, WITH_GIT).resolve("mirror/packed-refs")).content().contains("v1.3");
  }

  @Test
  void keepsABareRepositoryWithLargeFilesAndLeavesOutAReftable() throws Exception {
    Path project = repository("project");
    git(project, "init", "--bare", "large");
    Files.write(
        Files.createDirectories(project.resolve("large/lfs/objects")).resolve("data"),
        new byte[2 << 20]);
    git(project, "init", "--bare", "table");
    Files.writeString(
        Files.createDirectory(project.resolve("table/reftable")).resolve("tables.list"), "");
    Path copy = seen(project, WITH_GIT);
    assertThat(copy.resolve("large/lfs/objects/data")).hasSize(2 << 20);
    assertThat(copy.resolve("table/HEAD")).doesNotExist();
  }

  @Test
  void namesUntrackedCopiesAndLinksButNotGeneratedFiles() throws Exception {
    Path project = repository("project");
    Files.writeString(project.resolve("new.py"), "");
    Files.writeString(project.resolve("PKG-INFO"), "old");
    Files.createSymbolicLink(project.resolve("link.py"), Path.of("module.py"));
    var empty =
        new SdistListing.Member(Digest.ofUtf8("").hash(), Optional.empty(), Optional.empty());
    var sdist =
        new SdistListing(
            new TreeMap<>(Map.of("module.py", empty, "new.py", empty, "PKG-INFO", empty)),
            Set.of("link.py"));
    try (CacheStore store = CacheStore.open(folder.resolve("store"))) {
      assertThat(
              ProjectCheckout.read(
                      project,
                      folder,
                      /* detached= */ true,
                      store,
                      WITH_GIT,
                      _ -> {},
                      OperatingSystem.current())
                  .untrackedIn(sdist))
          .containsExactly("link.py", "new.py");
    }
  }

  /// The link stands for a file system that ignores case.
  @Test
  void refusesAReleaseWithAFolderThatGitSpellsDifferently() throws Exception {
    Path project = repository("project");
    Path data = Files.createDirectory(project.resolve("data"));
    Files.writeString(data.resolve("a"), "");
    commit(project);
    Files.move(data, project.resolve("Data"));
    Files.createSymbolicLink(data, Path.of("Data"));
    assertThat(seen(project, WITH_GIT).resolve("Data/a")).exists();
    try (CacheStore store = CacheStore.open(folder.resolve("store"))) {
      assertThatThrownBy(() ->
              ProjectCheckout.read(
                  project,
                  folder,
                  /* detached= */ true,
                  store,
                  WITH_GIT,
                  _ -> {},
                  OperatingSystem.current()))
          .hasMessageContaining("is spelled data in git");
    }
  }
}
