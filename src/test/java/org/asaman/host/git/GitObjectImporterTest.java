package org.asaman.host.git;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.asaman.formats.archive.ZlibWriter;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.sdist.GitCommitArchiver;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class GitObjectImporterTest {
  private static final GitRemote REMOTE = GitRemote.fromPackage("https://github.com/team/demo");

  @TempDir Path tempDir;

  /// Changes a checkout before it is packed.
  private interface Edit {
    void apply(Path checkout) throws IOException;
  }

  private static Digest pack(GitCloneCache clones, String commit, Edit edit) {
    try (CachedGitClone repository = clones.open(REMOTE)) {
      return GitCommitArchiver.packCommit(
              clones.store(),
              0,
              GitCommitArchiver.GitDirectory.INCLUDE,
              tree -> {
                GitCheckoutWriter.fetch(repository, commit, tree).write(List.of("v1"));
                edit.apply(tree);
                return tree;
              })
          .archive();
    }
  }

  private static Digest checkOutOffline(GitCloneCache clones, String commit, Digest archive) {
    return pack(GitObjectImporter.importArchive(clones, "demo", archive), commit, _ -> {});
  }

  @Test
  void givesFilesOfCommitOrNone() throws Exception {
    try (DiskCacheStore store = DiskCacheStore.open(tempDir.resolve("cache"));
        FakeGitServer server = new FakeGitServer(Files.createDirectory(tempDir.resolve("host")))) {
      String commit = server.commit("team/demo", Map.of("a.py", "honest"));
      GitCloneCache clones =
          new GitCloneCache(store, server.createEnvironment(""), new GitHostAllowlist(List.of()));
      String blob =
          GitBlobId.compute(commit, 6, new ByteArrayInputStream("honest".getBytes(UTF_8)));
      Digest honest = pack(clones, commit, _ -> {});
      Digest editedFile =
          pack(clones, commit, tree -> Files.writeString(tree.resolve("a.py"), "forged"));
      Digest editedObject =
          pack(
              clones,
              commit,
              tree -> {
                try (OutputStream out =
                    Files.newOutputStream(
                        tree.resolve(
                            ".git/objects/" + blob.substring(0, 2) + "/" + blob.substring(2)))) {
                  ZlibWriter.write("blob 6\0forged".getBytes(UTF_8), out);
                }
              });
      String laterCommit = server.commit("team/demo", Map.of("a.py", "later"));
      server.requests.clear();

      assertThat(checkOutOffline(clones, commit, honest)).isEqualTo(honest);
      assertThat(checkOutOffline(clones, commit, editedFile)).isEqualTo(honest);
      assertThatThrownBy(() -> checkOutOffline(clones, commit, editedObject))
          .isInstanceOf(AsamanException.class)
          .hasMessageContaining("has no blob " + blob);
      assertThatThrownBy(() -> checkOutOffline(clones, laterCommit, honest))
          .hasMessageContaining("has no commit");
      assertThat(server.requests).isEmpty();
    }
  }
}
