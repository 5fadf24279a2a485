package org.asaman.engine.source.checkout;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.source.git.GitRunner;
import org.asaman.engine.host.cache.ScratchFolder;
import org.asaman.engine.host.cache.CacheStore;

/// Undoes what git does to a work tree on Windows, so that a build sees the files of a checkout on
/// Linux: line feeds, executable files and links.
///
/// @param converted the files that got CRLF from `core.autocrlf` or `core.eol`, and not by an
///   attribute
record WindowsCheckoutNormalizer(GitWorkTree tree, Set<String> converted) {
  private static final String LINK = "120000";
  private static final int MOST_TEXT = 64 << 20;

  static WindowsCheckoutNormalizer of(GitWorkTree tree) {
    return new WindowsCheckoutNormalizer(
        tree,
        Stream.of(tree.git().text("ls-files", "--eol", "-z").split("\0"))
            .map(line -> line.split("\t", 2))
            .filter(parts -> parts[0].matches("i/lf +w/crlf .*") && !parts[0].contains("eol=crlf"))
            .map(parts -> parts[1])
            .collect(Collectors.toSet()));
  }

  /// Adds a tracked regular file.
  void add(String path, GitWorkTree.Item item, CheckoutSnapshot into) throws IOException {
    Path file = tree.top().resolve(path);
    boolean executable = item.mode().equals("100755");
    if (item.mode().equals(LINK)) {
      into.link(file, SandboxGitDirectory.text(file));
    } else if (isConverted(path)) {
      into.content(file, withLineFeeds(file), executable);
    } else {
      into.file(file, file, executable);
    }
  }

  /// Whether a regular file has the commit's content, but for what git has done to it.
  boolean holds(String path, GitWorkTree.Item item) throws IOException {
    return isConverted(path) && GitWorkTree.holds(item, withLineFeeds(tree.top().resolve(path)));
  }

  private boolean isConverted(String path) throws IOException {
    return converted.contains(path) && Files.size(tree.top().resolve(path)) < MOST_TEXT;
  }

  static byte[] withLineFeeds(Path file) throws IOException {
    return Files.readString(file, ISO_8859_1).replace("\r\n", "\n").getBytes(ISO_8859_1);
  }

  /// An index for these files. Git would call a file changed whose size is not that in the user's
  /// index, and so a link that has become a copy.
  byte[] index(CacheStore store) throws IOException {
    try (ScratchFolder folder = store.scratchFolder("index")) {
      GitRunner git = new GitRunner(folder.path(), tree.git().environment(), tree.git().limit(), 1 << 20);
      var _ =
          git.text(
              "init",
              "--quiet",
              "--template=",
              "--object-format=" + tree.git().text("rev-parse", "--show-object-format"));
      StringBuilder entries = new StringBuilder();
      StringBuilder links = new StringBuilder();
      tree.tracked()
          .forEach((path, item) -> {
            entries.append(item.mode() + " " + item.id() + "\t" + path + "\0");
            links.append(item.mode().equals(LINK) ? path + "\0" : "");
          });
      git.stream(
          entries.toString(),
          _ -> {},
          "update-index",
          "--no-split-index",
          "--force-write-index",
          "-z",
          "--index-info");
      git.stream(links.toString(), _ -> {}, "update-index", "--assume-unchanged", "-z", "--stdin");
      return Files.readAllBytes(folder.resolve(".git/index"));
    }
  }
}
