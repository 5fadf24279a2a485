package org.asaman.engine.source.checkout;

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
import org.asaman.engine.source.git.GitRunner;
import org.asaman.formats.requirements.PortablePath;

/// Makes a self-contained `.git` for the sandbox, also of a linked work tree, a submodule or a
/// shared clone. It has history, names and index, but no hooks and no credentials.
///
/// @param detached whether to hide which branch is checked out
record SandboxGitDirectory(GitWorkTree tree, CheckoutSnapshot into, boolean detached) {

  static final int MOST_TEXT = 1 << 20;

  /// As many shared clones in a row as git follows.
  private static final int MOST_ALTERNATES = 5;

  void add(Optional<WindowsCheckoutNormalizer> windows) throws IOException {
    GitRunner git = tree.git();
    into.folder(inside("refs"));
    into.folder(inside("objects"));
    Optional<String> branch =
        detached && tree.head().isPresent()
            ? Optional.empty()
            : git.find("symbolic-ref", "--quiet", "HEAD");
    into.text(inside("HEAD"), branch.map(name -> "ref: " + name).or(tree::head).orElse("") + "\n");
    into.text(
        inside("packed-refs"),
        git.text("for-each-ref", "--format=%(objectname) %(refname)")
            .lines()
            .map(line -> line + "\n")
            .collect(Collectors.joining()));
    // Some build scripts read the branch's file themselves.
    branch.ifPresent(
        name -> tree.head().ifPresent(commit -> into.text(inside(name), commit + "\n")));
    into.text(inside("config"), settings());
    Path ignores = userIgnores();
    into.text(
        inside("info/exclude"),
        text(Files.exists(ignores) ? ignores.toRealPath() : ignores)
            + "\n"
            + text(real("info/exclude")));
    if (windows.isPresent()) {
      into.content(inside("index"), windows.get().index(into.store()), /* executable= */ false);
    } else {
      into.file(inside("index"), real("index"));
    }
    into.file(inside("shallow"), real("shallow"));
    String shared = git.text("rev-parse", "--shared-index-path");
    if (!shared.isEmpty()) {
      into.file(inside(String.valueOf(Path.of(shared).getFileName())), tree.top().resolve(shared));
    }
    objects(real("objects"), MOST_ALTERNATES);
  }

  private Path inside(String name) {
    return tree.top().resolve(".git").resolve(name);
  }

  private Path real(String name) {
    return tree.top().resolve(tree.git().text("rev-parse", "--git-path", name));
  }

  private String settings() {
    Map<String, String> settings = new LinkedHashMap<>();
    tree.git().find("config", "--get-regexp", GitConfigFilter.NAMES).stream()
        .flatMap(String::lines)
        .map(line -> line.split(" ", 2))
        .filter(words -> words.length == 2)
        .forEach(words -> settings.put(words[0], words[1]));
    return GitConfigFilter.filtered(settings);
  }

  /// The user's own list. The repository must not name a file of this machine.
  private Path userIgnores() {
    Map<String, String> variables = tree.git().environment();
    Optional<Path> home = tree.system().home(variables);
    Optional<String> named =
        home.isPresent()
            ? tree.git().find("config", "--global", "--path", "--get", "core.excludesFile")
            : Optional.empty();
    return named
        .map(Path::of)
        .orElse(
            Path.of(
                variables.getOrDefault(
                    "XDG_CONFIG_HOME", home.map(Path::toString).orElse("") + "/.config"),
                "git/ignore"));
  }

  private void objects(Path folder, int depth) throws IOException {
    if (depth < 0 || !Files.isDirectory(folder)) {
      return;
    }
    Path real = folder.toRealPath();
    try (Stream<Path> files = Files.walk(real, 2)) {
      for (Path file : files.toList()) {
        String name = PortablePath.between(real, file);
        if (name.matches("[0-9a-f]{2}/[0-9a-f]{38,62}|pack/[\\w-]+\\.(pack|idx)")) {
          into.file(inside("objects/" + name), file);
        }
      }
    }
    for (String other :
        text(real.resolve("info/alternates"))
            .lines()
            .filter(line -> !line.isBlank())
            .limit(MOST_ALTERNATES)
            .toList()) {
      objects(real.resolve(other), depth - 1);
    }
  }

  static String text(Path file) throws IOException {
    return Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS) && Files.size(file) < MOST_TEXT
        ? new String(Files.readAllBytes(file), UTF_8)
        : "";
  }
}
