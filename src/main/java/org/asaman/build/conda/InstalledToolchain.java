package org.asaman.build.conda;

import java.nio.file.Path;
import java.util.Optional;
import java.util.TreeMap;
import org.asaman.build.execution.action.LazyBuildInputDirectory;
import org.asaman.build.execution.action.MerkleTreeBuilder;
import org.asaman.formats.digest.Digest;
import org.asaman.host.concurrent.Lazy;

/// A set of compilers that is unpacked in the cache, ready for use in a sandboxed build.
public final class InstalledToolchain implements LazyBuildInputDirectory {
  private static final String FOLDER = "/toolchain";
  private final CondaFileLocator fileLocator;
  private final Digest directory;
  private final Lazy<Path> folder = new Lazy<>(this::findOrMaterialize);
  private volatile boolean blobsStored;

  InstalledToolchain(CondaFileLocator fileLocator, Digest directory) {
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
        .orElseGet(() -> fileLocator.materializeTree(directory, "trees"));
  }
}
