package org.asaman.build.source.crates;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.asaman.build.execution.action.MerkleTreeStore;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.host.cache.DiskCacheStore;

/// Creates a copy of an untrusted source tree that is safe for `cargo fetch`.
///
/// Many `Cargo.toml` keys can make Cargo contact any URL, even on localhost, so only allowlisted
/// keys are copied. The copy refers only to its own folders and to the default registry. Rust files
/// are emptied, because Cargo only needs them to exist.
record CargoWorkspaceSanitizer(DiskCacheStore store) {
  private static final Set<String> ALLOWED_TABLES =
      splitKeys(
          "package project workspace features lib bin target patch replace dependencies"
              + " dev-dependencies dev_dependencies build-dependencies build_dependencies");

  /// The `Cargo.toml` keys that hold the path of a workspace or of its members.
  private static final Set<String> WORKSPACE_PATH_KEYS =
      splitKeys("package.workspace project.workspace workspace.members workspace.default-members");

  private static final Set<String> ALLOWED_DEPENDENCY_KEYS =
      splitKeys(
          "version path package workspace optional features default-features default_features"
              + " public");

  /// Matches the path segment `..`, and Cargo globs such as `.*` that could expand to it.
  private static final Pattern PARENT_SEGMENT_PATTERN = Pattern.compile("\\.[.*?\\[].*");

  private static final String DEFAULT_REGISTRY = "crates-io";

  /// The SHA-256 of the URL of Cargo's default registry, as written in the `source` fields of
  /// `Cargo.lock`. Cargo writes this URL even when it downloads from a mirror.
  private static final String DEFAULT_SOURCE_SHA256 =
      "c19b7c6f923b580ac259164a89f2577984ad5ab09ee9d583b888f934adbbe8d0";

  private static final Pattern SOURCE_URL_PATTERN = Pattern.compile("[a-z]+\\+[a-z]+:[^\\s\"()]+");

  private static Set<String> splitKeys(String text) {
    return Set.of(text.split(" "));
  }

  Digest sanitize(String displayName, Digest sourceTree) {
    CargoFileReader fileReader = new CargoFileReader(store, displayName);
    return new MerkleTreeStore(store)
        .transformFiles(sourceTree, (path, content) -> sanitizeFile(path, content, fileReader));
  }

  private Optional<Digest> sanitizeFile(String path, Digest content, CargoFileReader fileReader) {
    String fileName = ArchiveMemberPaths.fileName(path);
    Optional<String> text =
        switch (fileName) {
          case "Cargo.toml", "Cargo.lock" ->
              Optional.of(sanitizeToml(path, fileName, fileReader.read(path, content)));
          default -> fileName.endsWith(".rs") ? Optional.of("") : Optional.empty();
        };
    return text.map(store::putText);
  }

  /// Returns the sanitized text of a `Cargo.toml` or `Cargo.lock`.
  ///
  /// For an unsafe or invalid file, returns an error message as the file's new text, instead of
  /// throwing. If Cargo needs the file, Cargo fails and prints that message. This way an unused
  /// file, such as a test fixture, cannot fail the build.
  private static String sanitizeToml(String path, String fileName, String text) {
    int depth = path.split("/", -1).length - 1;
    try {
      return fileName.equals("Cargo.lock")
          ? sanitizeLock(text)
          : TomlTableReader.parse(path, text)
              .toToml((keys, table) -> isAllowedKey(keys, table, depth));
    } catch (AsamanException e) {
      return "not taken: " + e.getMessage() + "\n";
    }
  }

  /// Removes the git URLs from a `Cargo.lock`, so that Cargo cannot contact those servers. Each git
  /// `source` line becomes `# from git`, so that asaman's `fetch.py` can still detect git
  /// dependencies.
  ///
  /// Replaces the whole text with an error message if the rest of the file contains:
  /// - a URL other than that of the default registry
  /// - a backslash, because an escape sequence could hide a URL
  private static String sanitizeLock(String text) {
    String strippedText =
        text.replaceAll("(?m)^#.*", "")
            .replaceAll("(?m)^source = \"git\\+.*", "# from git")
            .replaceAll(" \\(git\\+[^\\s\"()]+\\)", "");
    boolean hasNoOtherUrls =
        SOURCE_URL_PATTERN
            .splitAsStream(strippedText)
            .noneMatch(part -> part.contains(":") || part.contains("\\"));
    boolean usesDefaultRegistry =
        SOURCE_URL_PATTERN
            .matcher(strippedText)
            .results()
            .allMatch(match -> Digest.ofUtf8(match.group()).hash().equals(DEFAULT_SOURCE_SHA256));
    return hasNoOtherUrls && usesDefaultRegistry
        ? strippedText
        : "not taken: it names another registry than Cargo's own\n";
  }

  /// Returns true if a key from an untrusted `Cargo.toml` is safe to pass to `cargo fetch`.
  ///
  /// @param table the TOML table that contains the key
  /// @param depth how deep the file is in the source tree, such as 1 for `rust/Cargo.toml`
  private static boolean isAllowedKey(List<String> keyPath, TomlTableReader table, int depth) {
    String topLevelKey = keyPath.getFirst();
    if (!ALLOWED_TABLES.contains(topLevelKey)) {
      return false;
    }
    if (topLevelKey.equals("patch") && keyPath.size() == 2) {
      return keyPath.getLast().equals(DEFAULT_REGISTRY);
    }
    if (WORKSPACE_PATH_KEYS.contains(String.join(".", keyPath))) {
      requireInsideSource(keyPath.getLast(), table, depth);
    }
    int dependencyKeyIndex =
        switch (topLevelKey) {
          // Find the zero-based position of a dependency's field in the dotted key. For example,
          // `version` is at 2 in `dependencies.NAME.version`, and at 4 in
          // `target.PLATFORM.dependencies.NAME.version`.
          case "target" -> 4;
          case "patch", "workspace" -> 3;
          default -> 2;
        };
    if (keyPath.size() <= dependencyKeyIndex) {
      return true;
    }
    if (keyPath.get(dependencyKeyIndex).equals("path")) {
      requireInsideSource("path", table, depth);
    }
    return ALLOWED_DEPENDENCY_KEYS.contains(keyPath.get(dependencyKeyIndex))
        && !usesGitOrOtherRegistry(table);
  }

  /// Throws if a path in a `Cargo.toml` points outside the source tree. Cargo must not read
  /// manifests out there, because asaman has not removed their unsafe settings.
  private static void requireInsideSource(String key, TomlTableReader table, int depth) {
    if (table.stringOrStrings(key).stream().anyMatch(folder -> escapesSource(folder, depth))) {
      throw table.error(
          key,
          "'" + key + "' leads out of the source",
          Hint.of("ask the package's maintainers to include that Rust crate in the sdist"),
          Hint.of("until then, use another version of the package"));
    }
  }

  private static boolean escapesSource(String folder, int depth) {
    int currentDepth = depth;
    for (String segment : folder.split("/", -1)) {
      if (PARENT_SEGMENT_PATTERN.matcher(segment).matches()) {
        currentDepth--;
      } else if (!segment.isEmpty() && !segment.equals(".") && !segment.equals("**")) {
        currentDepth++;
      }
      if (currentDepth < 0) {
        return true;
      }
    }
    return folder.startsWith("/");
  }

  /// Returns true for a dependency from git or a custom registry. Cargo must not contact those
  /// servers.
  ///
  /// The caller removes all fields of such a dependency, which makes Cargo reject it. If only the
  /// URL were removed, Cargo would download an unrelated crate of the same name from the default
  /// registry.
  private static boolean usesGitOrOtherRegistry(TomlTableReader dependency) {
    return dependency.has("git")
        || dependency.has("registry-index")
        || !dependency.optionalString("registry").orElse(DEFAULT_REGISTRY).equals(DEFAULT_REGISTRY);
  }
}
