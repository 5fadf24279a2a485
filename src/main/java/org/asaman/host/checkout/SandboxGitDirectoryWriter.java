package org.asaman.host.checkout;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.requirements.PortablePath;
import org.asaman.host.git.GitRunner;

/// Copies a repository's `.git` directory for use in the sandbox, leaving out hooks and
/// credentials. The copy is self-contained, even if the original refers to other folders, as with
/// `git worktree`.
///
/// @param detached if true, the copy gets a detached `HEAD`, so that the build cannot tell which
///   branch is checked out
record SandboxGitDirectoryWriter(
    GitWorkTree workTree, CheckoutFileCollector collector, boolean detached) {

  static final int MAX_TEXT_BYTES = 1 << 20;

  /// The longest chain of repositories that borrow objects from each other through
  /// `objects/info/alternates`. Git has the same limit.
  private static final int MAX_ALTERNATES = 5;

  void write(Optional<WindowsCheckoutNormalizer> normalizer) throws IOException {
    GitRunner git = workTree.git();
    collector.addFolder(targetPath("refs"));
    collector.addFolder(targetPath("objects"));
    Optional<String> branch =
        detached && workTree.head().isPresent()
            ? Optional.empty()
            : git.runOptional("symbolic-ref", "--quiet", "HEAD");
    collector.addText(
        targetPath("HEAD"),
        branch.map(name -> "ref: " + name).or(workTree::head).orElse("") + "\n");
    collector.addText(
        targetPath("packed-refs"),
        git.run("for-each-ref", "--format=%(objectname) %(refname)")
            .lines()
            .map(line -> line + "\n")
            .collect(Collectors.joining()));
    // Some build scripts read the branch's loose ref file directly, without running git.
    branch.ifPresent(name ->
        workTree.head().ifPresent(commit -> collector.addText(targetPath(name), commit + "\n")));
    collector.addText(targetPath("config"), renderConfig());
    Path excludesFile = findGlobalExcludesFile();
    collector.addText(
        targetPath("info/exclude"),
        readTextOrEmpty(Files.exists(excludesFile) ? excludesFile.toRealPath() : excludesFile)
            + "\n"
            + readTextOrEmpty(resolveGitPath("info/exclude")));
    if (normalizer.isPresent()) {
      collector.addBytes(
          targetPath("index"),
          normalizer.get().createIndex(collector.store()),
          /* executable= */ false);
    } else {
      collector.addFile(targetPath("index"), resolveGitPath("index"));
    }
    collector.addFile(targetPath("shallow"), resolveGitPath("shallow"));
    String sharedIndex = git.run("rev-parse", "--shared-index-path");
    if (!sharedIndex.isEmpty()) {
      collector.addFile(
          targetPath(String.valueOf(Path.of(sharedIndex).getFileName())),
          workTree.root().resolve(sharedIndex));
    }
    addObjects(resolveGitPath("objects"), MAX_ALTERNATES);
  }

  private Path targetPath(String name) {
    return workTree.root().resolve(".git").resolve(name);
  }

  private Path resolveGitPath(String name) {
    return workTree.root().resolve(workTree.git().run("rev-parse", "--git-path", name));
  }

  private String renderConfig() {
    Map<String, String> settings = new LinkedHashMap<>();
    workTree
        .git()
        .runOptional("config", "--get-regexp", GitConfigFilter.ALLOWED_KEYS_REGEX)
        .stream()
        .flatMap(String::lines)
        .map(line -> line.split(" ", 2))
        .filter(keyAndValue -> keyAndValue.length == 2)
        .forEach(keyAndValue -> settings.put(keyAndValue[0], keyAndValue[1]));
    return GitConfigFilter.renderAllowed(settings);
  }

  /// Returns the path of the user's global gitignore file, for copying into the sandbox.
  ///
  /// Reads `core.excludesFile` only from the global git config. A malicious repository could
  /// otherwise use that setting to get a secret file copied.
  private Path findGlobalExcludesFile() {
    GitRunner git = workTree.git();
    Map<String, String> environment = git.environment();
    Optional<Path> home = workTree.operatingSystem().home(environment);
    return home.flatMap(
            _ -> git.runOptional("config", "--global", "--path", "--get", "core.excludesFile"))
        .map(Path::of)
        .orElse(
            Path.of(
                environment.getOrDefault(
                    "XDG_CONFIG_HOME", home.map(Path::toString).orElse("") + "/.config"),
                "git/ignore"));
  }

  private void addObjects(Path folder, int remainingDepth) throws IOException {
    if (remainingDepth < 0 || !Files.isDirectory(folder)) {
      return;
    }
    Path realFolder = folder.toRealPath();
    try (Stream<Path> files = Files.walk(realFolder, 2)) {
      for (Path file : files.toList()) {
        String name = PortablePath.relativize(realFolder, file);
        if (name.matches("[0-9a-f]{2}/[0-9a-f]{38,62}|pack/[\\w-]+\\.(pack|idx)")) {
          collector.addFile(targetPath("objects/" + name), file);
        }
      }
    }
    for (String alternate :
        readTextOrEmpty(realFolder.resolve("info/alternates"))
            .lines()
            .filter(line -> !line.isBlank())
            .limit(MAX_ALTERNATES)
            .toList()) {
      addObjects(realFolder.resolve(alternate), remainingDepth - 1);
    }
  }

  static String readTextOrEmpty(Path file) throws IOException {
    return Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS) && Files.size(file) < MAX_TEXT_BYTES
        ? new String(Files.readAllBytes(file), UTF_8)
        : "";
  }
}
