package org.asaman.engine.source.crates;

import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.asaman.engine.execution.action.MerkleTreeStore;
import org.asaman.engine.execution.action.MerkleTreeBuilder;
import org.asaman.engine.source.fetch.SourceFetcher;
import org.asaman.engine.source.git.CachedClone;
import org.asaman.engine.source.git.GitHostAllowlist;
import org.asaman.engine.source.git.CommitCheckout;
import org.asaman.engine.source.git.GitCache;
import org.asaman.engine.source.sdist.CommitArchive;
import org.asaman.engine.source.sdist.SdistReader;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.formats.toml.TomlLiterals;

/// Lays out crates from git for a Cargo without a network.
///
/// Each commit lies whole in a hidden folder beside the other crates, since a crate inherits from
/// its workspace. Its subfolder `.asaman` has a link to each crate, and replaces the repository.
///
/// @param offline where everything is taken from, if no network is used
record GitCrateVendorer(CacheStore store, Map<String, String> environment, Optional<String> offline) {
  private static final int MOST_COMMITS = 50;
  private static final String MANIFEST = "Cargo.toml";

  /// Adds the commits to the folder of crates, and returns Cargo's configuration for them.
  String addTo(MerkleTreeBuilder vendored, List<GitCrate> crates, String shown) {
    Map<String, List<GitCrate>> byCommit =
        crates.stream()
            .collect(Collectors.groupingBy(GitCrate::commit, TreeMap::new, Collectors.toList()));
    if (byCommit.size() > MOST_COMMITS) {
      throw AsamanException.badFile(
          shown, "has crates from more than " + MOST_COMMITS + " commits", "");
    }
    Set<String> tables = new LinkedHashSet<>();
    byCommit.forEach((commit, some) -> {
      vendored.addDirectory("." + commit, withLinks(some));
      tables.add("[source.%1$s]\ndirectory = \"crates/.%1$s/.asaman\"\n".formatted(commit));
      some.forEach(crate -> tables.add(replacement(crate)));
    });
    return String.join("", tables);
  }

  private static String replacement(GitCrate crate) {
    String[] reference = crate.reference().split("=", 2);
    return "[source.%s]\ngit = %s\n%sreplace-with = \"%s\"\n"
        .formatted(
            TomlLiterals.string(crate.url() + "?" + crate.reference()),
            TomlLiterals.string(crate.url()),
            reference.length == 2
                ? reference[0] + " = " + TomlLiterals.string(reference[1]) + "\n"
                : "",
            crate.commit());
  }

  private Digest withLinks(List<GitCrate> crates) {
    GitCrate first = crates.getFirst();
    Digest files;
    try {
      files = files(first);
    } catch (AsamanException e) {
      throw new AsamanException(new Problem.BuildDependencyFailed("the crate " + first.name(), e.problem()), e);
    }
    MerkleTreeStore folders = new MerkleTreeStore(store);
    CargoFileReader texts = new CargoFileReader(store, first.remote().toString());
    Set<String> wanted =
        crates.stream().map(GitCrate::name).collect(Collectors.toCollection(TreeSet::new));
    MerkleTreeBuilder added = new MerkleTreeBuilder();
    for (String path :
        folders.listFiles(files, "").stream()
            .filter(one -> ("/" + one).endsWith("/" + MANIFEST))
            .sorted(Comparator.comparingInt(String::length))
            .toList()) {
      String name = name(texts.read(path, folders.findFile(files, path).orElseThrow()));
      if (wanted.remove(name)) {
        String folder = path.substring(0, path.length() - MANIFEST.length());
        added.addSymlink(".asaman/" + name, ("../" + folder).replaceFirst("/$", ""));
        added.addFile(folder + ".cargo-checksum.json", store.putText("{\"files\":{}}"));
      }
    }
    if (!wanted.isEmpty() || folders.readEntries(files).containsKey(".asaman")) {
      throw AsamanException.badFile(
          first.remote(),
          "does not have the crates of Cargo.lock at " + first.commit(),
          "tell the maintainers of the package");
    }
    return folders.merge(files, added.store(store));
  }

  /// Empty for a workspace, and for the broken manifests of tests and templates.
  private static String name(String manifest) {
    return ExceptionTranslator.tryGet(() ->
            TomlTableReader.parse(MANIFEST, manifest, "")
                .tableOrEmpty("package")
                .optionalString("name")
                .orElse(""))
        .orElse("");
  }

  private Digest files(GitCrate crate) {
    Digest key = Digest.ofUtf8("git crates 1\n" + crate.commit());
    Optional<Digest> known = store.findDigest(key).filter(folder -> MerkleTreeBuilder.isFullyCached(folder, store));
    if (known.isPresent()) {
      return known.get();
    }
    if (offline.isPresent()) {
      throw AsamanException.badFile(
          crate.remote(), "is not " + offline.get(), "a crate from git needs the network");
    }

    try (CachedClone repository =
        new GitCache(store, environment, new GitHostAllowlist(List.of())).open(crate.remote())) {
      Digest archive =
          CommitArchive.ofCommit(
                  store,
                  0,
                  CommitArchive.GitDirectory.EXCLUDE,
                  tree -> {
                    CommitCheckout.fetch(repository, crate.commit(), tree).write(List.of());
                    return tree;
                  })
              .archive();
      Digest files =
          SourceFetcher.store(SdistReader.readCrate(crate.remote().toString(), archive, store), store);
      store.putValue(key, files);
      return files;
    }
  }
}
