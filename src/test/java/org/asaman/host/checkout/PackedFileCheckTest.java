package org.asaman.host.checkout;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.asaman.host.git.GitTestCommands.commitAll;
import static org.asaman.host.git.GitTestCommands.git;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.host.sdist.SourceTree;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests which files of a project may be in its archives.
final class PackedFileCheckTest {
  @TempDir Path folder;

  @BeforeEach
  void createRepository() throws Exception {
    write(".gitignore", ".env\nbuild/\n_version.py\n");
    write("module.py", "tracked");
    write("wheels/private-1-py3-none-any.whl", "wheel");
    git(project(), "init", "-q");
    commitAll(project());
  }

  @Test
  void findsFilesThatAnyRuleIgnores() throws Exception {
    write("../config/git/ignore", "*.pem\n");
    write("lib/.gitignore", "*.key\n");
    git(project().resolve("lib"), "init", "-q");
    commitAll(project().resolve("lib"));
    commitAll(project());
    List<String> files = List.of(".env", "a.pem", "lib/b.key", "new/.env", "new/module.py");
    for (String file : files) {
      write(file, file);
    }
    assertThat(findPacked(false, files))
        .containsExactly(".env IGNORED", "a.pem IGNORED", "lib/b.key IGNORED", "new/.env IGNORED");
    assertThat(findPacked(true, List.of("lib/.gitignore", "module.py", "new/module.py")))
        .containsExactly("new/module.py UNTRACKED");
  }

  @Test
  void appliesItsRulesInsideAnUntrackedRepository() throws Exception {
    write("nested/.env", "secret");
    write("nested/module.py", "other");
    git(project().resolve("nested"), "init", "-q");

    assertThat(findPacked(false, List.of("nested/.env", "nested/module.py")))
        .containsExactly("nested/.env IGNORED");
  }

  @Test
  void followsLinksUnlessTheSettingNamesThem() throws Exception {
    write(".env", "secret");
    write("../LICENSE", "outside");
    Files.createSymbolicLink(project().resolve("link"), Path.of(".env"));
    Files.createSymbolicLink(project().resolve("LICENSE"), Path.of("../LICENSE"));
    commitAll(project());
    String wheel = "wheels/private-1-py3-none-any.whl";
    List<String> files = List.of("LICENSE", "link", wheel);
    assertThat(findPacked(false, files))
        .containsExactly("LICENSE OUTSIDE", "link IGNORED", wheel + " WHEELS");
    write("asaman.toml", "allow-in-archives = ['LICENSE', '.env', 'wheels/**']\n");
    assertThat(findPacked(false, files)).isEmpty();
  }

  @Test
  void skipsAnUnpackedSdistInsideTheRepository() throws Exception {
    write("demo-1.0/PKG-INFO", "");
    assertThat(open(project().resolve("demo-1.0"), true)).isEmpty();
  }

  @Test
  void copyForTheBackendLacksIgnoredFilesAlsoBehindALink() throws Exception {
    write(".env", "secret");
    write("build/asset.js", "asset");
    write("../outside.txt", "secret");
    write("assets/.gitignore", "*.js\n");
    write("assets/app.js", "asset");
    write("asaman.toml", "allow-in-archives = ['assets/*.js']\n");
    Files.createSymbolicLink(project().resolve("link"), Path.of(".env"));
    Files.createSymbolicLink(project().resolve("LICENSE"), Path.of("../outside.txt"));
    commitAll(project());

    Path copy =
        new WrappedBuild(open(project(), true).orElseThrow())
            .copyProject(Files.createDirectory(folder.resolve("copy")), System.getenv(), _ -> {});

    assertThat(Stream.of(".env", "link", "LICENSE", "build/asset.js", "assets/app.js", "module.py"))
        .filteredOn(file -> Files.exists(copy.resolve(file)))
        .containsExactly("assets/app.js", "module.py");
  }

  @Test
  void releaseFollowsGitignoreWithoutARepository() throws Exception {
    write("../plain/.gitignore", ".env\n");
    write("../plain/.env", "secret");
    write("../plain/module.py", "");
    Path plain = folder.resolve("plain").toRealPath();
    PackedFileCheck check = open(plain, true).orElseThrow();

    assertThat(check.hides(plain.resolve(".env"))).isTrue();
    assertThat(check.hides(plain.resolve("module.py"))).isFalse();
  }

  @Test
  void refusesARepositoryThatBelongsToAnotherDirectory() throws Exception {
    write("../stranger/.git", "gitdir: ../project/.git\n");
    assertThatThrownBy(() -> open(folder.resolve("stranger"), true))
        .isInstanceOf(AsamanException.class);
  }

  @Test
  void failsIfGitCannotReadTheRepository() throws Exception {
    write(".git/config", "[core]\nrepositoryformatversion = 1\n[extensions]\nunknown = true\n");
    assertThatThrownBy(() -> open(project(), /* forRelease= */ false))
        .isInstanceOf(AsamanException.class);
  }

  private Path project() {
    return folder.resolve("project");
  }

  private void write(String file, String text) throws IOException {
    Path path = project().resolve(file).normalize();
    Files.createDirectories(path.resolveSibling(""));
    Files.writeString(path, text, UTF_8);
  }

  private Optional<PackedFileCheck> open(Path directory, boolean forRelease) {
    return PackedFileCheck.of(
        directory,
        forRelease,
        Map.of(
            "PATH", System.getenv().getOrDefault("PATH", ""),
            "HOME", folder.toString(),
            "XDG_CONFIG_HOME", folder.resolve("config").toString()));
  }

  /// Checks an archive that has each of these files under another name.
  private List<String> findPacked(boolean forRelease, List<String> files) throws IOException {
    Map<String, Digest> inputs = new TreeMap<>();
    SortedMap<String, SourceTree.Entry> members = new TreeMap<>();
    for (String file : files) {
      Digest content = Digest.ofFile(project().resolve(file));
      inputs.put(file, content);
      members.put(file + ".copy", new SourceTree.Entry.File(content));
    }
    return open(project(), forRelease).orElseThrow().find(new SourceTree(members), inputs).stream()
        .map(file -> file.file() + " " + file.reason())
        .toList();
  }
}
