package org.asaman.engine.source.git;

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
import org.asaman.formats.requirements.Version;

/// Writes a commit as a small clone would have it, since many backends ask git for their files and
/// their version. The same commit gives the same bytes.
public record CommitCheckout(CachedClone repository, GitCommit commit, Path target) {
  private static final int MOST_HISTORY = 2000;
  private static final int LARGEST_FILE = 256 << 20;

  /// Fetches the commit.
  ///
  /// @param target an empty folder
  public static CommitCheckout of(CachedClone repository, String id, Path target) {
    repository.fetchHistory(List.of(new GitRefs.Ref("", id, id)));
    return new CommitCheckout(
        repository,
        repository.commit(id).orElseThrow(() -> repository.refusal("has no commit " + id)),
        target);
  }

  public Instant time() {
    return commit.time();
  }

  /// Writes its files and submodules, without history.
  public void write(List<String> tags) throws IOException {
    LazyCommitTree files = new LazyCommitTree(repository, commit, Optional.empty());
    write(files, tags);
    requireSubmodules(files);
  }

  /// The same without the submodules that cannot be fetched.
  void write(LazyCommitTree files, List<String> tags) throws IOException {
    writeFiles(files);
    writeHistory(
        Set.of(commit.id()),
        tags.stream().map(tag -> new GitRefs.Ref(tag, commit.id(), commit.id())).toList());
  }

  /// The same with its recent ancestors and their tags, which the repository's owner can change.
  ///
  /// @param hiddenTags how many of the tags nearest to the commit are left out
  public void writeWithHistory(int hiddenTags) throws IOException {
    LazyCommitTree files = new LazyCommitTree(repository, commit, Optional.empty());
    writeFiles(files);
    requireSubmodules(files);
    Map<String, Integer> distances = new HashMap<>();
    repository.history(
        List.of(new GitRefs.Ref("", commit.id(), commit.id())),
        Optional.empty(),
        MOST_HISTORY,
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
            .limit(hiddenTags)
            .toList());
    writeHistory(distances.keySet(), tags);
  }

  private void requireSubmodules(LazyCommitTree files) {
    for (CommitTree.Submodule inner : files.submodules()) {
      if (inner.unavailable().isPresent()) {
        throw repository.refusal(
            "its submodule "
                + inner.path()
                + " cannot be fetched ("
                + inner.unavailable().get()
                + ")");
      }
    }
  }

  private void writeFiles(LazyCommitTree files) throws IOException {
    files.export(target);
    writeGitFolder();
    for (CommitTree.Submodule inner : files.submodules()) {
      if (inner.unavailable().isPresent()) {
        continue;
      }
      CachedClone copy = files.owner(inner.path());
      CommitCheckout checkout =
          new CommitCheckout(copy, copy.pinned(inner.commit()), target.resolve(inner.path()));
      if (Files.isDirectory(checkout.target, LinkOption.NOFOLLOW_LINKS)) {
        checkout.writeGitFolder();
        checkout.writeHistory(Set.of(inner.commit()), List.of());
      }
    }
  }

  private void writeGitFolder() throws IOException {
    if (Files.exists(target.resolve(".git"), LinkOption.NOFOLLOW_LINKS)) {
      throw repository.refusal("has a file named .git");
    }

    StringBuilder index = new StringBuilder();
    writeFolder(commit.tree(), "", index);
    text("HEAD", commit.id() + "\n");
    String format =
        GitObjectFormat.of(commit.id()) == GitObjectFormat.SHA1
            ? ""
            : "[core]\nrepositoryformatversion = 1\n[extensions]\nobjectformat = sha256\n";
    text("config", format + "[submodule]\nactive = .\n");
    text("refs/locked", commit.id() + "\n");
    // The user's settings must not change the form of the index.
    new GitRunner(target, repository.cache().environment(), repository.cache().limit(), 1 << 20)
            .with(
                List.of(
                    "index.skipHash=false",
                    "index.threads=1",
                    "core.untrackedCache=false",
                    "core.splitIndex=false",
                    "core.ignoreStat=false"),
                repository.cache().environment())
            .stream(
                index.toString(),
                _ -> {},
                "update-index",
                "--index-version=2",
                "-z",
                "--index-info");
  }

  private void writeFolder(String tree, String path, StringBuilder index) throws IOException {
    copy(tree, "tree");
    for (CommitTree.Entry entry : repository.folder(tree).values()) {
      if (entry.mode() == CommitTree.Mode.FOLDER) {
        writeFolder(entry.id(), path + entry.path() + "/", index);
        continue;
      }
      if (entry.isBlob()) {
        copy(entry.id(), "blob");
      }
      String mode =
          switch (entry.mode()) {
            case EXECUTABLE -> "100755";
            case LINK -> "120000";
            case SUBMODULE -> "160000";
            default -> "100644";
          };
      index.append(mode + " " + entry.id() + "\t" + path + entry.path() + "\0");
    }
  }

  private void writeHistory(Set<String> commits, List<GitRefs.Ref> tags) throws IOException {
    StringBuilder shallow = new StringBuilder();
    for (String id : new TreeSet<>(commits)) {
      if (new String(copy(id, "commit"), UTF_8)
          .lines()
          .skip(1)
          .takeWhile(line -> line.startsWith("parent "))
          .anyMatch(line -> !commits.contains(line.substring("parent ".length())))) {
        shallow.append(id).append('\n');
      }
    }
    if (!shallow.isEmpty()) {
      text("shallow", shallow.toString());
    }
    text(
        "packed-refs",
        tags.stream()
            .map(tag -> tag.commit() + " refs/tags/" + tag.name() + "\n")
            .collect(Collectors.joining()));
  }

  /// Git would compress with the system's zlib, whose bytes differ between machines.
  private byte[] copy(String id, String type) throws IOException {
    byte[] content =
        repository
            .read(id, type, LARGEST_FILE)
            .orElseThrow(() ->
                repository
                    .remote()
                    .overLimit("has a file of more than " + (LARGEST_FILE >> 20) + " MiB"));
    byte[] header = (type + " " + content.length + "\0").getBytes(UTF_8);
    try (OutputStream out =
        Files.newOutputStream(file("objects/" + id.substring(0, 2) + "/" + id.substring(2)))) {
      ZlibWriter.write(
          ByteBuffer.allocate(header.length + content.length).put(header).put(content).array(),
          out);
    }
    return content;
  }

  private void text(String name, String content) throws IOException {
    Files.writeString(file(name), content);
  }

  private Path file(String name) throws IOException {
    Path file = target.resolve(".git").resolve(name);
    Files.createDirectories(file.resolveSibling(""));
    return file;
  }
}
