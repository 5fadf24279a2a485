package org.asaman.engine.source.fetch;

import java.io.IOException;
import java.util.Optional;
import java.util.function.Function;
import org.asaman.engine.execution.action.MerkleDirectory;
import org.asaman.engine.execution.action.MerkleTreeStore;
import org.asaman.engine.execution.action.LazyInputDirectory;
import org.asaman.engine.execution.action.MerkleTreeBuilder;
import org.asaman.engine.source.fetch.SourcePackage.SdistFile;
import org.asaman.engine.source.sdist.BuildSystemTable;
import org.asaman.engine.source.sdist.CargoFilePaths;
import org.asaman.engine.source.sdist.SourceTarball;
import org.asaman.engine.source.sdist.PkgInfo;
import org.asaman.engine.source.sdist.SdistReader;
import org.asaman.engine.source.sdist.SourceTree;
import org.asaman.engine.source.sdist.SourceTreeEditor;
import org.asaman.engine.host.cache.JsonCache;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.config.PackageConfig;
import org.asaman.formats.config.PackageConfig.ExtraSource;
import org.asaman.formats.config.PackageConfig.Patch;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Release;

/// Reads sdists of the store, each once, as they are or with what the user's settings change: extra
/// sources first, then patches.
record SdistUnpacker(CacheStore store, Function<ExtraSource, Digest> fetch) {

  /// What is remembered of a source, or is read now. Whether the store still holds all of it is
  /// looked at before it is built ([#input]), or here where Cargo's files are read before that.
  ///
  /// @param settings the file that the settings stand in, for messages
  SdistMetadata facts(SdistFile file, PackageConfig config, String settings) {
    return JsonCache.find(store, key(file, config), SdistMetadata.class)
        .filter(facts -> facts.cargo().isEmpty() || MerkleTreeBuilder.isFullyCached(facts.tree(), store))
        .filter(facts -> config.changesSource() || hasTop(facts.tree()))
        .or(() -> config.changesSource() ? Optional.empty() : readPacked(file))
        .orElseGet(() -> read(file, config, settings));
  }

  /// Whether the store has the files that asaman reads itself. A build from the tar neither
  /// restores them nor marks them as used.
  private boolean hasTop(Digest tree) {
    try {
      return new MerkleTreeStore(store)
          .readEntries(tree).entrySet().stream()
              .filter(top -> SourceTarball.READ_HERE.contains(top.getKey()))
              .allMatch(top ->
                  !(top.getValue() instanceof MerkleDirectory.Node.File file)
                      || store.has(file.content()));
    } catch (AsamanException _) {
      return false; // the listing is lost or damaged
    }
  }

  LazyInputDirectory input(SourcePackage source) {
    return new LazyInputDirectory() {
      @Override
      public Digest directory() {
        return source.tree();
      }

      @Override
      public void storeFiles() {
        if (!source.isFolder() && !MerkleTreeBuilder.isFullyCached(source.tree(), store)) {
          SdistMetadata _ = read(source.sdist(), source.config(), source.subject());
        }
      }

      @Override
      public Optional<LocalForm> localForm() {
        return store.findDigest(tarKey(source.tree())).filter(store::has).map(TarArchive::new);
      }
    };
  }

  private static Digest tarKey(Digest tree) {
    return Digest.ofUtf8("tar of source 1\n" + tree);
  }

  private Optional<SdistMetadata> readPacked(SdistFile file) {
    return SourceTarball.read(file.fileName(), file.digest(), store)
        .map(packed -> {
          Digest directory = SourceFetcher.tree(packed.files()).storeTopLevel(store);
          store.putValue(tarKey(directory), packed.tar());
          return remember(file, PackageConfig.NONE, packed.files(), directory);
        });
  }

  private static Digest key(SdistFile file, PackageConfig config) {
    return Digest.ofUtf8(
        config.changesSource()
            ? "changed source 5\n" + file.digest() + "\n" + String.join("\n", config.sourceLockLines())
            : "source 6\n" + file.digest());
  }

  private SdistMetadata read(SdistFile file, PackageConfig config, String settings) {
    SourceTreeEditor edit = new SourceTreeEditor(tree(file.fileName(), file.digest()), store);
    config.sources().forEach(source -> add(edit, source, file, settings));
    config.patches().forEach(patch -> apply(edit, patch, file, settings));
    SourceTree tree = edit.result();
    return remember(file, config, tree, SourceFetcher.store(tree, store));
  }

  private SdistMetadata remember(
      SdistFile file, PackageConfig config, SourceTree tree, Digest directory) {
    SdistMetadata facts =
        new SdistMetadata(
            directory,
            PkgInfo.read(tree, store, file.fileName()).map(Release::toString),
            PkgInfo.requiresPython(tree, store),
            BuildSystemTable.read(tree.below(config.directory()), store, file.fileName()),
            CargoFilePaths.of(tree, ""));
    JsonCache.put(store, key(file, config), facts);
    return facts;
  }

  private void add(SourceTreeEditor edit, ExtraSource source, SdistFile file, String settings) {
    Digest digest = fetch.apply(source);
    try {
      if (source.unpack()) {
        edit.add(source.destination(), tree(SourceFetcher.fileName(source.url()), digest));
      } else {
        edit.add(source.destination(), digest);
      }
    } catch (IllegalArgumentException e) {
      throw refuse(settings, "the extra source '" + source.destination() + "'", file, e);
    }
  }

  private void apply(SourceTreeEditor edit, Patch patch, SdistFile file, String settings) {
    try {
      byte[] bytes = Patch.read(patch.file());
      if (!Digest.of(bytes).equals(patch.digest())) {
        throw new IllegalArgumentException("it was changed while this ran");
      }
      edit.apply(bytes);
    } catch (IOException e) {
      throw AsamanException.unreadable(patch.file(), e);
    } catch (IllegalArgumentException e) {
      throw refuse(settings, "the patch '" + patch.name() + "'", file, e);
    }
  }

  private static AsamanException refuse(
      String settings, String what, SdistFile file, IllegalArgumentException e) {
    return new AsamanException(
        new Problem.BadFile(
            settings, what + " does not fit " + file.fileName() + ": " + e.getMessage(), ""),
        e);
  }

  private SourceTree tree(String fileName, Digest content) {
    return SdistReader.read(fileName, fileName, content, store);
  }
}
