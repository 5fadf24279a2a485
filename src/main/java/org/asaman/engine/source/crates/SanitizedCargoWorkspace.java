package org.asaman.engine.source.crates;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.asaman.engine.execution.action.MerkleTreeStore;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.toml.TomlTableReader;

/// What Cargo gets of a source while it has the network: manifests and locks written here, which
/// lead to folders of the source and to Cargo's own registry.
///
/// A manifest may name any address, such as one of this machine, in many places. So what is known
/// to be harmless is taken over, and nothing else. Code is not read: its files are there, and
/// empty.
record SanitizedCargoWorkspace(CacheStore store) {
  private static final Set<String> TABLES =
      words(
          "package project workspace features lib bin target patch replace dependencies"
              + " dev-dependencies dev_dependencies build-dependencies build_dependencies");

  /// Where Cargo is told of folders that hold more manifests.
  private static final Set<String> FOLDERS =
      words("package.workspace project.workspace workspace.members workspace.default-members");

  /// What a dependency may say.
  private static final Set<String> DEPENDENCY =
      words(
          "version path package workspace optional features default-features default_features"
              + " public");

  /// Parts of a path that lead upwards, also as a pattern of Cargo's.
  private static final Pattern UP = Pattern.compile("\\.[.*?\\[].*");

  private static final String REGISTRY = "crates-io";

  /// The SHA-256 of the name that Cargo's own registry has in locks, whatever stands in for it.
  private static final String REGISTRY_IN_LOCKS =
      "c19b7c6f923b580ac259164a89f2577984ad5ab09ee9d583b888f934adbbe8d0";

  private static final Pattern SOURCE = Pattern.compile("[a-z]+\\+[a-z]+:[^\\s\"()]+");

  private static Set<String> words(String text) {
    return Set.of(text.split(" "));
  }

  Digest of(String shown, Digest source) {
    CargoFileReader texts = new CargoFileReader(store, shown);
    return new MerkleTreeStore(store).transformFiles(source, (path, content) -> file(path, content, texts));
  }

  private Optional<Digest> file(String path, Digest content, CargoFileReader texts) {
    String name = path.substring(path.lastIndexOf('/') + 1);
    Optional<String> text =
        switch (name) {
          case "Cargo.toml", "Cargo.lock" ->
              Optional.of(harmless(path, name, texts.read(path, content)));
          default -> name.endsWith(".rs") ? Optional.of("") : Optional.empty();
        };
    return text.map(store::putText);
  }

  /// Most sources have manifests that Cargo never reads, as for tests. So one that cannot be taken
  /// over is no error here: Cargo stumbles over the words that stand in its place, and shows them.
  private static String harmless(String path, String name, String text) {
    int depth = path.split("/", -1).length - 1;
    try {
      return name.equals("Cargo.lock")
          ? lock(text)
          : TomlTableReader.parse(path, text, "").toToml((keys, around) -> isWanted(keys, around, depth));
    } catch (AsamanException e) {
      return "not taken: " + e.getMessage() + "\n";
    }
  }

  /// Nothing in a lock may be an address but the name of the registry, however it is written. A
  /// comment takes the place of each repository, and `fetch.py` looks for it.
  private static String lock(String text) {
    String plain =
        text.replaceAll("(?m)^#.*", "")
            .replaceAll("(?m)^source = \"git\\+.*", "# from git")
            .replaceAll(" \\(git\\+[^\\s\"()]+\\)", "");
    boolean harmless =
        SOURCE.splitAsStream(plain).noneMatch(part -> part.contains(":") || part.contains("\\"));
    boolean known =
        SOURCE
            .matcher(plain)
            .results()
            .allMatch(name -> Digest.ofUtf8(name.group()).hash().equals(REGISTRY_IN_LOCKS));
    return harmless && known ? plain : "not taken: it names another registry than Cargo's own\n";
  }

  /// @param depth how many folders of the source the manifest lies in
  private static boolean isWanted(List<String> path, TomlTableReader around, int depth) {
    String first = path.getFirst();
    if (!TABLES.contains(first)) {
      return false;
    }
    if (first.equals("patch") && path.size() == 2) {
      return path.getLast().equals(REGISTRY);
    }
    if (FOLDERS.contains(String.join(".", path))) {
      checkFolders(path.getLast(), around, depth);
    }
    int keysOfDependencies =
        switch (first) {
          case "target" -> 4; // target.PLATFORM.dependencies.NAME
          case "patch", "workspace" -> 3;
          default -> 2;
        };
    if (path.size() <= keysOfDependencies) {
      return true;
    }
    if (path.get(keysOfDependencies).equals("path")) {
      checkFolders("path", around, depth);
    }
    return DEPENDENCY.contains(path.get(keysOfDependencies)) && !isElsewhere(around);
  }

  /// Beside the source there may be manifests that nobody has checked, such as those of crates.
  private static void checkFolders(String key, TomlTableReader around, int depth) {
    if (around.stringOrStrings(key).stream().anyMatch(folder -> leaves(folder, depth))) {
      throw around.error(key, "'" + key + "' leads out of the source", "");
    }
  }

  private static boolean leaves(String folder, int depth) {
    int below = depth;
    for (String part : folder.split("/", -1)) {
      if (UP.matcher(part).matches()) {
        below--;
      } else if (!part.isEmpty() && !part.equals(".") && !part.equals("**")) {
        below++;
      }
      if (below < 0) {
        return true;
      }
    }
    return folder.startsWith("/");
  }

  /// Nothing is left of such a dependency, so that Cargo refuses it instead of taking a crate of
  /// the same name.
  private static boolean isElsewhere(TomlTableReader dependency) {
    return dependency.has("git")
        || dependency.has("registry-index")
        || !dependency.optionalString("registry").orElse(REGISTRY).equals(REGISTRY);
  }
}
