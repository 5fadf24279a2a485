package org.asaman.engine.conda;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.asaman.engine.execution.action.LazyBuildInputDirectory;
import org.asaman.engine.execution.action.MerkleTreeBuilder;
import org.asaman.engine.execution.action.MerkleTreeStore;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.host.cache.ScratchFolder;
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;

/// A set of compilers that is unpacked in the cache, ready for use in a sandboxed build.
public final class InstalledToolchain implements LazyBuildInputDirectory {
  private static final String FOLDER = "/toolchain";
  private final DiskCacheStore store;
  private final CondaFileLocator fileLocator;
  private final Digest directory;
  private final Lazy<Path> folder = new Lazy<>(this::findOrMaterialize);
  private volatile boolean blobsStored;

  InstalledToolchain(DiskCacheStore store, CondaFileLocator fileLocator, Digest directory) {
    this.store = store;
    this.fileLocator = fileLocator;
    this.directory = directory;
  }

  /// Returns the folder of the compilers inside the sandbox, for use in a build's `PATH`.
  public static String pathEntry(String workingDirectory) {
    return "/" + workingDirectory + FOLDER + "/" + ToolchainFolderAssembler.PROGRAMS_FOLDER;
  }

  @Override
  public Digest directory() {
    return directory;
  }

  public void addTo(MerkleTreeBuilder inputs, String workingDirectory) {
    inputs.addDirectory(workingDirectory + FOLDER, directory);
  }

  @Override
  public void storeFiles() {
    if (!blobsStored) {
      fileLocator.storeBlobs(directory);
      blobsStored = true;
    }
  }

  @Override
  public Optional<LocalForm> localForm() {
    return Optional.of(new OnDisk(folder.get(), new TreeMap<>()));
  }

  private Path findOrMaterialize() {
    return fileLocator
        .directoryCache("trees")
        .find(directory.hash())
        .orElseGet(() -> materialize(store, directory, "trees", fileLocator));
  }

  /// Writes a toolchain's file tree to a folder below `cacheSubfolder`, and returns that folder.
  static Path materialize(
      DiskCacheStore store, Digest directory, String cacheSubfolder, CondaFileLocator fileLocator) {
    try (ScratchFolder scratch = store.createScratchFolder("toolchain")) {
      Path folder = scratch.resolve("tree");
      Map<Path, Digest> digestsByPath = new HashMap<>();
      new MerkleTreeStore(store)
          .materialize(
              directory,
              folder,
              (content, target, executable) -> {
                fileLocator.materialize(content, target, executable);
                digestsByPath.put(target, content);
              });
      return fileLocator
          .directoryCache(cacheSubfolder)
          .put(folder, directory.hash(), digestsByPath);
    } catch (IOException e) {
      throw AsamanException.badFile(
          store.root(),
          "failed to install the compiler toolchain into the cache",
          e,
          DiskCacheStore.ioErrorHints());
    }
  }
}
