package org.asaman.build.source.fetch;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.asaman.build.execution.action.LazyBuildInputDirectory;
import org.asaman.build.execution.action.MerkleTreeBuilder;
import org.asaman.build.execution.action.MerkleTreeDirectory;
import org.asaman.build.execution.action.MerkleTreeStore;
import org.asaman.build.source.fetch.SourcePackage.SdistFile;
import org.asaman.build.source.patch.OutdatedCythonFiles;
import org.asaman.build.source.patch.PatchException;
import org.asaman.build.source.patch.PatchReport;
import org.asaman.formats.config.PackageBuildConfig;
import org.asaman.formats.config.PackageBuildConfig.ExtraSource;
import org.asaman.formats.config.PackageBuildConfig.Patch;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.requirements.Release;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.cache.JsonCache;
import org.asaman.host.sdist.CargoFilePaths;
import org.asaman.host.sdist.PkgInfoReader;
import org.asaman.host.sdist.PyprojectBuildSystem;
import org.asaman.host.sdist.SdistReader;
import org.asaman.host.sdist.SourceFileTimes;
import org.asaman.host.sdist.SourceTree;
import org.asaman.host.sdist.SourceTreeEditor;
import org.asaman.host.sdist.UncompressedSdistTarball;

/// Unpacks downloaded sdists into the cache. Adds any extra files that the user configured, and
/// then applies the user's patches.
record SdistUnpacker(DiskCacheStore store, Function<ExtraSource, Digest> extraSourceFetcher) {

  /// Returns an sdist's metadata from the cache, or unpacks the sdist on a cache miss.
  ///
  /// For an sdist with Rust code, a cache hit also requires that all unpacked files are still
  /// cached, because asaman reads the Cargo files later.
  ///
  /// @param settingsFile the file that `config` came from, for error messages
  SdistMetadata loadMetadata(SdistFile sdist, PackageBuildConfig config, String settingsFile) {
    return JsonCache.find(store, metadataKey(sdist, config), SdistMetadata.class)
        .filter(metadata ->
            metadata.cargo().isEmpty() || MerkleTreeBuilder.isFullyCached(metadata.tree(), store))
        .filter(metadata ->
            metadata.cythonFiles().unpatchedSources().values().stream().allMatch(store::has))
        .filter(metadata -> config.changesSource() || hasMetadataFiles(metadata.tree()))
        .or(() -> config.changesSource() ? Optional.empty() : repackAsTarball(sdist))
        .orElseGet(() -> unpack(sdist, config, settingsFile).metadata());
  }

  /// Returns true if the metadata files extracted from an sdist, such as `pyproject.toml`, are
  /// still cached.
  ///
  /// They can be evicted while the sdist's tarball stays cached. A build from the tarball does not
  /// mark the extracted files as recently used, and does not cache them again.
  private boolean hasMetadataFiles(Digest tree) {
    try {
      return new MerkleTreeStore(store)
          .readEntries(tree).entrySet().stream()
              .filter(entry -> UncompressedSdistTarball.METADATA_FILES.contains(entry.getKey()))
              .allMatch(entry ->
                  !(entry.getValue() instanceof MerkleTreeDirectory.Node.File file)
                      || store.has(file.content()));
    } catch (AsamanException _) {
      return false; // The cached directory listing is missing or corrupt.
    }
  }

  LazyBuildInputDirectory inputDirectory(SourcePackage source) {
    return new LazyBuildInputDirectory() {
      @Override
      public Digest directory() {
        return source.tree();
      }

      @Override
      public void storeFiles() {
        if (!source.isFolder() && !MerkleTreeBuilder.isFullyCached(source.tree(), store)) {
          UnpackedSdist _ = unpack(source.sdist(), source.config(), source.subject());
        }
      }

      @Override
      public Optional<LocalForm> localForm() {
        return store.findDigest(tarKey(source.tree())).filter(store::has).map(TarArchive::new);
      }
    };
  }

  /// Returns the cached file modification times of an sdist. On a cache miss, unpacks it again.
  SourceFileTimes loadFileTimes(SourcePackage source) {
    return JsonCache.find(store, fileTimesKey(source.sdist(), source.tree()), SourceFileTimes.class)
        .orElseGet(() -> unpack(source.sdist(), source.config(), source.subject()).times());
  }

  private static Digest fileTimesKey(SdistFile sdist, Digest tree) {
    return Digest.ofLines("file times 1", sdist.digest().toString(), tree.toString());
  }

  private static Digest tarKey(Digest tree) {
    return Digest.ofUtf8("tar of source 1\n" + tree);
  }

  private Optional<SdistMetadata> repackAsTarball(SdistFile sdist) {
    return UncompressedSdistTarball.repack(sdist.fileName(), sdist.digest(), store)
        .map(tarball -> {
          Digest treeDigest = SourceFetcher.toMerkleTree(tarball.files()).storeTopLevel(store);
          store.putValue(tarKey(treeDigest), tarball.tar());
          JsonCache.put(store, fileTimesKey(sdist, treeDigest), tarball.times());
          PackageBuildConfig config = PackageBuildConfig.NONE;
          return JsonCache.put(
              store,
              metadataKey(sdist, config),
              parseMetadata(
                  sdist, config, tarball.files(), treeDigest, List.of(), OutdatedCythonFiles.NONE));
        });
  }

  private static Digest metadataKey(SdistFile sdist, PackageBuildConfig config) {
    return Digest.ofUtf8(
        config.changesSource()
            ? "changed source 8\n"
                + sdist.digest()
                + "\n"
                + String.join("\n", config.sourceLockLines())
                + config.patches().stream().map(Patch::content).toList()
            : "source 6\n" + sdist.digest());
  }

  record UnpackedSdist(SdistMetadata metadata, SourceFileTimes times) {}

  private UnpackedSdist unpack(SdistFile sdist, PackageBuildConfig config, String settingsFile) {
    PatchedSource patched = applyPatches(sdist, config, settingsFile);
    UnpackedSdist unpacked = store(sdist, config, patched, patched.tree());
    JsonCache.put(store, metadataKey(sdist, config), unpacked.metadata());
    return unpacked;
  }

  PatchedSource applyPatches(SdistFile sdist, PackageBuildConfig config, String settingsFile) {
    SdistReader.Contents original =
        SdistReader.readWithTimes(sdist.fileName(), sdist.digest(), store);
    SourceTreeEditor editor = new SourceTreeEditor(original.tree());
    config.sources().forEach(source -> addExtraSource(editor, source, sdist, settingsFile));
    SourceTree unpatched = editor.build();
    List<PatchedSource.Step> steps = new ArrayList<>();
    for (Patch patch : config.patches()) {
      steps.add(
          applyPatch(
              steps.isEmpty() ? unpatched : steps.getLast().after(), patch, sdist, settingsFile));
    }
    return new PatchedSource(original, unpatched, steps);
  }

  /// Caches `tree` and its file times, as the source of a build.
  UnpackedSdist store(
      SdistFile sdist, PackageBuildConfig config, PatchedSource patched, SourceTree tree) {
    Digest treeDigest = SourceFetcher.storeTree(tree, store);
    SourceFileTimes times = patched.sdist().times().afterChange(patched.sdist().tree(), tree);
    JsonCache.put(store, fileTimesKey(sdist, treeDigest), times);
    OutdatedCythonFiles cythonFiles =
        patched.steps().isEmpty()
            ? OutdatedCythonFiles.NONE
            : OutdatedCythonFiles.find(patched.unpatched(), tree, store);
    return new UnpackedSdist(
        parseMetadata(sdist, config, tree, treeDigest, patched.reports(), cythonFiles), times);
  }

  private SdistMetadata parseMetadata(
      SdistFile sdist,
      PackageBuildConfig config,
      SourceTree tree,
      Digest treeDigest,
      List<PatchReport> patches,
      OutdatedCythonFiles cythonFiles) {
    return new SdistMetadata(
        treeDigest,
        PkgInfoReader.readRelease(tree, store, sdist.fileName()).map(Release::toString),
        PkgInfoReader.readRequiresPython(tree, store),
        PyprojectBuildSystem.read(tree.subtree(config.directory()), store, sdist.fileName()),
        CargoFilePaths.find(tree, ""),
        patches,
        cythonFiles);
  }

  private void addExtraSource(
      SourceTreeEditor editor, ExtraSource source, SdistFile sdist, String settingsFile) {
    Digest digest = extraSourceFetcher.apply(source);
    try {
      if (source.unpack()) {
        String name = SourceFetcher.safeFileName(source.url());
        editor.addTree(source.destination(), SdistReader.read(name, name, digest, store));
      } else {
        editor.addFile(source.destination(), new SourceTree.Entry.File(digest));
      }
    } catch (IllegalArgumentException e) {
      throw cannotApply(
          settingsFile,
          "the extra source '" + source.destination() + "'",
          sdist,
          Message.of(
              String.valueOf(e.getMessage()),
              Hint.of("correct the part that the cause names, or remove it from the settings")));
    }
  }

  private PatchedSource.Step applyPatch(
      SourceTree tree, Patch patch, SdistFile sdist, String settingsFile) {
    String description = "the patch '" + patch.name() + "'";
    Optional<byte[]> content = patch.readIfUnchanged();
    if (content.isEmpty()) {
      throw cannotApply(
          settingsFile,
          description,
          sdist,
          Message.of(
              "the patch file changed while asaman was running", Hint.of("run the command again")));
    }
    try {
      return PatchedSource.Step.apply(patch, content.get(), tree, store);
    } catch (PatchException e) {
      throw cannotApply(settingsFile, description, sdist, e.explanation());
    }
  }

  private static AsamanException cannotApply(
      String settingsFile, String description, SdistFile sdist, Message cause) {
    return AsamanException.badFile(
        settingsFile,
        Message.of("failed to apply " + description + " to " + sdist.fileName()).withCause(cause));
  }
}
