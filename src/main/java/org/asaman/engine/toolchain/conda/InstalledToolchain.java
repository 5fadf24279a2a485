package org.asaman.engine.toolchain.conda;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.asaman.engine.execution.action.MerkleTreeStore;
import org.asaman.engine.execution.action.LazyInputDirectory;
import org.asaman.engine.execution.action.MerkleTreeBuilder;
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.engine.host.cache.ScratchFolder;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;

/// A toolchain in the store, ready to be an input of actions.
public final class InstalledToolchain implements LazyInputDirectory {
  private static final String FOLDER = "/toolchain";
  private final CacheStore store;
  private final CondaFileLocator files;
  private final Digest directory;
  private final Lazy<Path> folder = new Lazy<>(this::layOut);
  private volatile boolean stored;

  InstalledToolchain(CacheStore store, CondaFileLocator files, Digest directory) {
    this.store = store;
    this.files = files;
    this.directory = directory;
  }

  /// The entry of PATH for an action with this working directory.
  public static String programs(String work) {
    return "/" + work + FOLDER + "/" + ToolchainLayout.PROGRAMS;
  }

  @Override
  public Digest directory() {
    return directory;
  }

  public void addTo(MerkleTreeBuilder inputs, String work) {
    inputs.directory(work + FOLDER, directory);
  }

  @Override
  public void storeFiles() {
    if (!stored) {
      files.storeBlobs(directory);
      stored = true;
    }
  }

  @Override
  public Optional<Form> here() {
    return Optional.of(new OnDisk(folder.get(), new TreeMap<>()));
  }

  private Path layOut() {
    return files
        .folders("trees")
        .find(directory.hash())
        .orElseGet(() -> keep(store, directory, "trees", files));
  }

  /// Writes the files of a toolchain into a part of the store, and returns their folder.
  static Path keep(CacheStore store, Digest directory, String part, CondaFileLocator files) {
    try (ScratchFolder work = store.scratchFolder("toolchain")) {
      Path folder = work.resolve("tree");
      Map<Path, Digest> contents = new HashMap<>();
      new MerkleTreeStore(store)
          .write(
              directory,
              folder,
              (content, target, executable) -> {
                files.place(content, target, executable);
                contents.put(target, content);
              });
      return files.folders(part).keep(folder, directory.hash(), contents);
    } catch (IOException e) {
      throw AsamanException.badFile(
          store.root(), "cannot hold the toolchain", e, "choose another folder with --cache-dir");
    }
  }
}
