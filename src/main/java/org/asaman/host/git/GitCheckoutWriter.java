package org.asaman.host.git;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.asaman.formats.archive.ZlibWriter;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.requirements.Version;

/// Checks out a commit with a minimal `.git` directory, because many build backends run git to get
/// their file list and version. The output is byte-for-byte reproducible.
public record GitCheckoutWriter(CachedGitClone repository, GitCommit commit, Path target) {
  private static final int MAX_HISTORY_COMMITS = 2000;
  static final int MAX_FILE_BYTES = 256 << 20;

  /// Fetches a commit, and returns a writer that can check it out into the empty folder `target`.
  public static GitCheckoutWriter fetch(CachedGitClone repository, String id, Path target) {
    repository.fetchHistory(List.of(new GitRefs.Ref("", id, id)));
    return new GitCheckoutWriter(
        repository,
        repository.findCommit(id).orElseThrow(() -> repository.error("has no commit " + id)),
        target);
  }

  public Instant commitTime() {
    return commit.time();
  }

  /// Checks out the commit and its submodules without history, like a clone of depth 1. Throws if a
  /// submodule cannot be fetched.
  ///
  /// @param tags the tags to create on the commit
  public void write(List<String> tags) throws IOException {
    GitCommitTree files = new GitCommitTree(repository, commit, Optional.empty());
    writeAvailable(files, tags);
    requireSubmodules(files);
  }

  /// Writes a shallow checkout: the commit's files and the given tags, without earlier commits.
  /// Skips unavailable submodules instead of failing.
  void writeAvailable(GitCommitTree files, List<String> tags) throws IOException {
    writeFiles(files);
    writeHistory(
        Set.of(commit.id()),
        tags.stream().map(tag -> new GitRefs.Ref(tag, commit.id(), commit.id())).toList());
  }

  /// Checks out the commit with its recent history and tags. The result can change over time,
  /// because the repository's owner can add or move tags.
  ///
  /// @param hiddenTagCount how many tags to omit, starting with those nearest to the commit. This
  ///   recreates the repository as it was before they were added
  public void writeWithHistory(int hiddenTagCount) throws IOException {
    GitCommitTree files = new GitCommitTree(repository, commit, Optional.empty());
    writeFiles(files);
    requireSubmodules(files);
    Map<String, Integer> distances = new HashMap<>();
    repository.walkHistory(
        List.of(new GitRefs.Ref("", commit.id(), commit.id())),
        Optional.empty(),
        MAX_HISTORY_COMMITS,
        (ancestor, _) -> distances.putIfAbsent(ancestor.id(), distances.size()));
    List<GitRefs.Ref> tags = new ArrayList<>(repository.refs().tags());
    tags.removeIf(tag -> !distances.containsKey(tag.commit()));
    tags.removeAll(
        tags.stream()
            .sorted(
                Comparator.comparing((GitRefs.Ref tag) -> distances.getOrDefault(tag.commit(), 0))
                    .thenComparing(
                        tag ->
                            Version.tryParse(tag.name().replaceFirst("^\\D*", ""))
                                .orElse(Version.parse("0")),
                        Comparator.reverseOrder()))
            .limit(hiddenTagCount)
            .toList());
    writeHistory(distances.keySet(), tags);
  }

  private void requireSubmodules(GitCommitTree files) {
    for (GitCommitTree.Submodule submodule : files.visitedSubmodules()) {
      if (submodule.unavailableReason().isPresent()) {
        throw repository.contentError(
            "its submodule "
                + submodule.path()
                + " cannot be fetched ("
                + submodule.unavailableReason().get()
                + ")");
      }
    }
  }

  private void writeFiles(GitCommitTree files) throws IOException {
    files.export(target);
    writeGitFolder();
    for (GitCommitTree.Submodule submodule : files.visitedSubmodules()) {
      if (submodule.unavailableReason().isPresent()) {
        continue;
      }
      CachedGitClone submoduleClone = files.cloneContaining(submodule.path());
      GitCheckoutWriter submoduleWriter =
          new GitCheckoutWriter(
              submoduleClone,
              submoduleClone.fetchPinnedCommit(submodule.commit()),
              target.resolve(submodule.path()));
      if (Files.isDirectory(submoduleWriter.target, LinkOption.NOFOLLOW_LINKS)) {
        submoduleWriter.writeGitFolder();
        submoduleWriter.writeHistory(Set.of(submodule.commit()), List.of());
      }
    }
  }

  private void writeGitFolder() throws IOException {
    if (Files.exists(target.resolve(".git"), LinkOption.NOFOLLOW_LINKS)) {
      throw repository
          .remote()
          .error(
              "has a file named .git",
              Hint.of("do not use this commit, since such a file can make git run commands"));
    }

    StringBuilder indexInfo = new StringBuilder();
    writeTree(commit.treeId(), "", indexInfo);
    writeGitFile("HEAD", commit.id() + "\n");
    String formatConfig =
        GitObjectFormat.fromObjectId(commit.id()) == GitObjectFormat.SHA1
            ? ""
            : "[core]\nrepositoryformatversion = 1\n[extensions]\nobjectformat = sha256\n";
    writeGitFile("config", formatConfig + "[submodule]\nactive = .\n");
    writeGitFile("refs/locked", commit.id() + "\n");
    // Set these options explicitly, so that `.git/index` has the same bytes regardless of the
    // user's git config.
    new GitRunner(target, repository.cache().environment(), repository.cache().timeout(), 1 << 20)
        .withConfig(
            "index.skipHash=false",
            "index.threads=1",
            "core.untrackedCache=false",
            "core.splitIndex=false",
            "core.ignoreStat=false")
        .runStreaming(
            indexInfo.toString(),
            _ -> {},
            "update-index",
            "--index-version=2",
            "-z",
            "--index-info");
  }

  private void writeTree(String treeId, String pathPrefix, StringBuilder indexInfo)
      throws IOException {
    writeLooseObject(treeId, "tree");
    for (GitCommitTree.Entry entry : repository.readTree(treeId).values()) {
      if (entry.mode() == GitCommitTree.Mode.FOLDER) {
        writeTree(entry.id(), pathPrefix + entry.path() + "/", indexInfo);
        continue;
      }
      if (entry.isBlob()) {
        writeLooseObject(entry.id(), "blob");
      }
      String mode =
          switch (entry.mode()) {
            case EXECUTABLE -> "100755";
            case LINK -> "120000";
            case SUBMODULE -> "160000";
            default -> "100644";
          };
      indexInfo.append(mode + " " + entry.id() + "\t" + pathPrefix + entry.path() + "\0");
    }
  }

  private void writeHistory(Set<String> commits, List<GitRefs.Ref> tags) throws IOException {
    StringBuilder shallowCommits = new StringBuilder();
    for (String id : new TreeSet<>(commits)) {
      if (new String(writeLooseObject(id, "commit"), UTF_8)
          .lines()
          .skip(1)
          .takeWhile(line -> line.startsWith("parent "))
          .anyMatch(line -> !commits.contains(line.substring("parent ".length())))) {
        shallowCommits.append(id).append('\n');
      }
    }
    if (!shallowCommits.isEmpty()) {
      writeGitFile("shallow", shallowCommits.toString());
    }
    writeGitFile(
        "packed-refs",
        tags.stream()
            .map(tag -> tag.commit() + " refs/tags/" + tag.name() + "\n")
            .collect(Collectors.joining()));
  }

  /// Writes a loose git object and returns its content. Git itself is not used, because it
  /// compresses with the system's zlib, whose output differs between machines.
  private byte[] writeLooseObject(String id, String type) throws IOException {
    byte[] content =
        repository
            .readObject(id, type, MAX_FILE_BYTES)
            .orElseThrow(() ->
                repository
                    .remote()
                    .limitError("has a file of more than " + (MAX_FILE_BYTES >> 20) + " MiB"));
    byte[] header = (type + " " + content.length + "\0").getBytes(UTF_8);
    try (OutputStream out =
        Files.newOutputStream(
            prepareGitFile("objects/" + id.substring(0, 2) + "/" + id.substring(2)))) {
      ZlibWriter.write(
          ByteBuffer.allocate(header.length + content.length).put(header).put(content).array(),
          out);
    }
    return content;
  }

  private void writeGitFile(String name, String content) throws IOException {
    Files.writeString(prepareGitFile(name), content);
  }

  private Path prepareGitFile(String name) throws IOException {
    Path file = target.resolve(".git").resolve(name);
    Files.createDirectories(file.resolveSibling(""));
    return file;
  }
}
