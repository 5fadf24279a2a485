package org.asaman.host.checkout;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Collectors;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.cache.ScratchFolder;
import org.asaman.host.git.GitBlobId;
import org.asaman.host.git.GitRunner;

/// Makes a Windows checkout look like a Linux checkout to the build, by restoring LF line endings,
/// executable bits and symlinks.
///
/// @param convertedPaths the files that git converted from LF to CRLF. Files marked `eol=crlf` in
///   `.gitattributes` are excluded, because they have CRLF on Linux too
record WindowsCheckoutNormalizer(GitWorkTree workTree, Set<String> convertedPaths) {
  private static final String SYMLINK_MODE = "120000";
  private static final int MAX_TEXT_BYTES = 64 << 20;

  static WindowsCheckoutNormalizer of(GitWorkTree workTree) {
    return new WindowsCheckoutNormalizer(
        workTree,
        workTree.git().runForEntries("ls-files", "--eol", "-z").stream()
            .map(line -> line.split("\t", 2))
            .filter(parts -> parts[0].matches("i/lf +w/crlf .*") && !parts[0].contains("eol=crlf"))
            .map(parts -> parts[1])
            .collect(Collectors.toSet()));
  }

  /// Adds a tracked regular file to `collector`, as git would have checked it out on Linux.
  void addFile(String path, GitWorkTree.Entry entry, CheckoutFileCollector collector)
      throws IOException {
    Path file = workTree.root().resolve(path);
    boolean executable = entry.mode().equals("100755");
    if (entry.mode().equals(SYMLINK_MODE)) {
      collector.addSymlink(file, SandboxGitDirectoryWriter.readTextOrEmpty(file));
    } else if (isConverted(path)) {
      collector.addBytes(file, readWithLfEndings(file), executable);
    } else {
      collector.addFile(file, file, executable);
    }
  }

  /// Returns true if the file differs from its committed version only by git's CRLF conversion.
  boolean matchesAfterNormalizing(String path, GitWorkTree.Entry entry) throws IOException {
    return isConverted(path)
        && GitBlobId.matches(entry.id(), readWithLfEndings(workTree.root().resolve(path)));
  }

  private boolean isConverted(String path) throws IOException {
    return convertedPaths.contains(path)
        && Files.size(workTree.root().resolve(path)) < MAX_TEXT_BYTES;
  }

  static byte[] readWithLfEndings(Path file) throws IOException {
    return GitBlobId.withLfEndings(Files.readAllBytes(file));
  }

  /// Creates a new `.git/index`, so that git in the sandbox does not report unchanged files as
  /// modified.
  ///
  /// The user's index cannot be reused. It stores file sizes, which change when asaman converts
  /// CRLF to LF.
  ///
  /// The new index marks symlinks as `--assume-unchanged`, because asaman may replace them with
  /// copies of their targets.
  byte[] createIndex(DiskCacheStore store) throws IOException {
    try (ScratchFolder folder = store.createScratchFolder("index")) {
      GitRunner git =
          new GitRunner(
              folder.path(), workTree.git().environment(), workTree.git().timeout(), 1 << 20);
      var _ =
          git.run(
              "init",
              "--quiet",
              "--template=",
              "--object-format=" + workTree.git().run("rev-parse", "--show-object-format"));
      StringBuilder indexInfo = new StringBuilder();
      StringBuilder symlinkPaths = new StringBuilder();
      workTree
          .indexEntries()
          .forEach((path, entry) -> {
            indexInfo.append(entry.mode() + " " + entry.id() + "\t" + path + "\0");
            symlinkPaths.append(entry.mode().equals(SYMLINK_MODE) ? path + "\0" : "");
          });
      git.runStreaming(
          indexInfo.toString(),
          _ -> {},
          "update-index",
          "--no-split-index",
          "--force-write-index",
          "-z",
          "--index-info");
      git.runStreaming(
          symlinkPaths.toString(), _ -> {}, "update-index", "--assume-unchanged", "-z", "--stdin");
      return Files.readAllBytes(folder.resolve(".git/index"));
    }
  }
}
