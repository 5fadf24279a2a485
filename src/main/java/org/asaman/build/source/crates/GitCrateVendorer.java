package org.asaman.build.source.crates;

import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.asaman.build.execution.action.MerkleTreeBuilder;
import org.asaman.build.execution.action.MerkleTreeStore;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.formats.toml.TomlValueFormatter;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.git.CachedGitClone;
import org.asaman.host.git.GitCheckoutWriter;
import org.asaman.host.git.GitCloneCache;
import org.asaman.host.git.GitHostAllowlist;
import org.asaman.host.git.GitObjectImporter;
import org.asaman.host.sdist.GitCommitArchiver;
import org.asaman.host.sdist.SdistReader;

/// Vendors crates from git repositories, so that Cargo can build them offline.
///
/// Checks out the whole repository, because a crate can inherit settings from its Cargo workspace.
/// Cargo is then given a folder with a symlink to each crate.
///
/// @param offlineLocation where an offline build expects to find its crates, as text for error
///   messages. Downloads are allowed only if this is empty
record GitCrateVendorer(
    DiskCacheStore store, Map<String, String> environment, Optional<String> offlineLocation) {
  private static final int MAX_COMMITS = 50;
  private static final String MANIFEST = "Cargo.toml";

  /// Adds a checkout of each crate's commit to `vendorTree`. Returns the TOML that makes Cargo use
  /// these checkouts instead of the git URLs.
  String addTo(MerkleTreeBuilder vendorTree, List<GitCrate> crates, String displayName) {
    Map<String, List<GitCrate>> cratesByCommit =
        crates.stream()
            .collect(Collectors.groupingBy(GitCrate::commit, TreeMap::new, Collectors.toList()));
    if (cratesByCommit.size() > MAX_COMMITS) {
      throw AsamanException.badFile(
          displayName,
          "the package uses Rust crates from more than " + MAX_COMMITS + " git commits",
          Hint.of("to use its published wheel, add the package to the `only-binary` setting"),
          Hint.of("or use a release with fewer git dependencies"));
    }
    Set<String> configTables = new LinkedHashSet<>();
    cratesByCommit.forEach((commit, commitCrates) -> {
      vendorTree.addDirectory("." + commit, vendorCommit(commitCrates));
      configTables.add("[source.%1$s]\ndirectory = \"crates/.%1$s/.asaman\"\n".formatted(commit));
      commitCrates.forEach(crate -> configTables.add(renderSourceReplacement(crate)));
    });
    return String.join("", configTables);
  }

  private static String renderSourceReplacement(GitCrate crate) {
    String[] reference = crate.reference().split("=", 2);
    return "[source.%s]\ngit = %s\n%sreplace-with = \"%s\"\n"
        .formatted(
            TomlValueFormatter.string(crate.url() + "?" + crate.reference()),
            TomlValueFormatter.string(crate.url()),
            reference.length == 2
                ? reference[0] + " = " + TomlValueFormatter.string(reference[1]) + "\n"
                : "",
            crate.commit());
  }

  private Digest vendorCommit(List<GitCrate> crates) {
    GitCrate firstCrate = crates.getFirst();
    Digest commitTree;
    try {
      commitTree = fetchCommit(firstCrate);
    } catch (AsamanException e) {
      throw new AsamanException(
          new Problem.BuildDependencyFailed("the crate " + firstCrate.name(), e.problem()), e);
    }
    MerkleTreeStore treeStore = new MerkleTreeStore(store);
    CargoFileReader fileReader = new CargoFileReader(store, firstCrate.remote().toString());
    Set<String> missingNames =
        crates.stream().map(GitCrate::name).collect(Collectors.toCollection(TreeSet::new));
    MerkleTreeBuilder overlay = new MerkleTreeBuilder();
    for (String path :
        treeStore.listFiles(commitTree, "").stream()
            .filter(file -> ("/" + file).endsWith("/" + MANIFEST))
            .sorted(Comparator.comparingInt(String::length))
            .toList()) {
      String name =
          parseCrateName(fileReader.read(path, treeStore.findFile(commitTree, path).orElseThrow()));
      if (missingNames.remove(name)) {
        String folder = path.substring(0, path.length() - MANIFEST.length());
        overlay.addSymlink(".asaman/" + name, ("../" + folder).replaceFirst("/$", ""));
        overlay.addFile(folder + ".cargo-checksum.json", store.putText("{\"files\":{}}"));
      }
    }
    if (!missingNames.isEmpty() || treeStore.readEntries(commitTree).containsKey(".asaman")) {
      throw AsamanException.badFile(
          firstCrate.remote(),
          Message.of(
                  "the repository does not have the Rust crates that Cargo.lock lists",
                  Hint.of(
                      "use another version of the package that needs them, and tell its maintainers"))
              .withDetail("commit: " + firstCrate.commit())
              .withDetail(
                  missingNames.isEmpty()
                      ? "it contains the path .asaman, which asaman reserves for the crates"
                      : "missing: "
                          + ProblemFormatter.abbreviateList(List.copyOf(missingNames), 5)));
    }
    return treeStore.merge(commitTree, overlay.store(store));
  }

  /// Returns the package name in a `Cargo.toml`. Returns an empty string for a workspace-only
  /// manifest or an invalid one, such as a test fixture or template.
  private static String parseCrateName(String manifest) {
    return ExceptionTranslator.tryFind(() ->
            TomlTableReader.parse(MANIFEST, manifest)
                .tableOrEmpty("package")
                .optionalString("name"))
        .orElse("");
  }

  private Digest fetchCommit(GitCrate crate) {
    Digest key = Digest.ofUtf8("git crates 1\n" + crate.commit());
    return CrateVendorer.storeTreeOnce(
        store,
        key,
        () -> {
          Digest archive = pack(crate, GitCommitArchiver.GitDirectory.EXCLUDE);
          return SdistReader.readCrate(crate.remote().toString(), archive, store);
        });
  }

  /// Packs a crate's commit. A bundle needs the `.git` folder, whose objects prove the commit id.
  Digest pack(GitCrate crate, GitCommitArchiver.GitDirectory gitDirectory) {
    GitCloneCache clones = new GitCloneCache(store, environment, new GitHostAllowlist(List.of()));
    if (offlineLocation.isPresent()) {
      clones =
          GitObjectImporter.importArchive(
              clones,
              crate.name(),
              GitObjectImporter.findOfferedArchive(store, crate.commit())
                  .orElseThrow(() ->
                      AsamanException.badFile(
                          crate.remote(),
                          "this git repository is not " + offlineLocation.get(),
                          Hint.of("create the bundle again with `asaman bundle`"))));
    }
    try (CachedGitClone repository = clones.open(crate.remote())) {
      return GitCommitArchiver.packCommit(
              store,
              0,
              gitDirectory,
              tree -> {
                GitCheckoutWriter.fetch(repository, crate.commit(), tree).write(List.of());
                return tree;
              })
          .archive();
    }
  }
}
