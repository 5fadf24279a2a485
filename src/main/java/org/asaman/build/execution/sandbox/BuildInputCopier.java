package org.asaman.build.execution.sandbox;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.asaman.build.execution.action.LazyBuildInputDirectory;
import org.asaman.build.execution.action.MerkleTreeDirectory.Node;
import org.asaman.build.execution.action.MerkleTreeStore;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.archive.ArchiveMemberSink;
import org.asaman.formats.archive.RootfsArchiveReader;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.project.DirectoryLister;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.files.ExtractionDirectory;
import org.asaman.host.files.FilePermissions;
import org.asaman.host.files.WindowsFileOperationRetrier;
import org.asaman.host.process.OperatingSystem;

/// Copies a build's input files into its build directory on the host. Landlock builds and
/// unsandboxed builds need copies, because they cannot mount the inputs.
///
/// Windows has no executable bit, so there the executables are listed in a file named
/// `executables`. Most Windows users cannot create symlinks, so each symlink is replaced by a copy
/// of its target.
final class BuildInputCopier {
  private static final ArchiveLimits ARCHIVE_LIMITS =
      new ArchiveLimits(Long.MAX_VALUE, Integer.MAX_VALUE, 1000);

  /// Limits how many files are copied to emulate symlinks on Windows. A symlink can point to a
  /// directory with more symlinks, so the copies can multiply.
  private static final int MAX_SYMLINK_COPIES = 100_000;

  private final DiskCacheStore store;
  private final Path folder;
  private final boolean isWindows;
  private final Set<Path> executables = new TreeSet<>();
  private int symlinkCopyCount;

  BuildInputCopier(DiskCacheStore store, Path folder, OperatingSystem operatingSystem) {
    this.store = store;
    this.folder = folder;
    this.isWindows = operatingSystem == OperatingSystem.WINDOWS;
  }

  /// Copies a build's input files from the cache into the build directory.
  void copyInputs(Digest inputRootDigest, Map<Digest, LazyBuildInputDirectory> lazyInputs)
      throws IOException {
    for (var input : new MerkleTreeStore(store).readEntries(inputRootDigest).entrySet()) {
      Path target = folder.resolve(input.getKey());
      switch (input.getValue()) {
        case Node.File(Digest content, boolean _) ->
            WindowsFileOperationRetrier.copy(store.verifiedPath(content), target);
        case Node.Folder(Digest directory) ->
            materializeDirectory(directory, Optional.ofNullable(lazyInputs.get(directory)), target);
        case Node.Link _ -> {}
      }
    }
    if (isWindows) {
      Files.write(
          folder.resolve("executables"),
          executables.stream().map(file -> folder.relativize(file).toString()).toList());
    }
  }

  private void materializeDirectory(
      Digest directory, Optional<LazyBuildInputDirectory> lazyInput, Path target)
      throws IOException {
    InputSink sink =
        new InputSink(
            new ArchiveExtractor(
                new ExtractionDirectory(FilePermissions.createPublicFolder(target))));
    switch (lazyInput.flatMap(LazyBuildInputDirectory::localForm).orElse(null)) {
      case LazyBuildInputDirectory.OnDisk(Path source, SortedMap<String, Path> mounts) -> {
        copyTree(source, target);
        for (var mount : mounts.entrySet()) {
          copyTree(mount.getValue(), target.resolve(mount.getKey()));
        }
      }
      case LazyBuildInputDirectory.TarArchive(Digest tar) -> {
        try (InputStream archive =
            new BufferedInputStream(Files.newInputStream(store.verifiedPath(tar)))) {
          RootfsArchiveReader.readTarStream(archive, "the source", ARCHIVE_LIMITS, sink);
        }
      }
      case null -> {
        lazyInput.ifPresent(LazyBuildInputDirectory::storeFiles);
        streamTree(directory, "", sink);
      }
    }
    copySymlinkTargets(sink.pendingSymlinks, target);
  }

  private void streamTree(Digest directory, String prefix, ArchiveMemberSink sink)
      throws IOException {
    for (var node : new MerkleTreeStore(store).readEntries(directory).entrySet()) {
      String path = prefix + node.getKey();
      switch (node.getValue()) {
        case Node.File(Digest content, boolean executable) -> {
          try (InputStream in = Files.newInputStream(store.verifiedPath(content))) {
            sink.file(path, executable, in);
          }
        }
        case Node.Folder(Digest subdirectory) -> {
          sink.directory(path);
          streamTree(subdirectory, path + "/", sink);
        }
        case Node.Link(String target) -> sink.symlink(path, target);
      }
    }
  }

  /// Emulates each symlink with a copy of its target. Skips symlinks that dangle, form a cycle or
  /// point outside `inputDirectory`.
  ///
  /// This can take several passes: if a target directory contains symlinks, those are handled
  /// first.
  private void copySymlinkTargets(SortedMap<Path, Path> pendingSymlinks, Path inputDirectory)
      throws IOException {
    for (int previousCount = -1; previousCount != pendingSymlinks.size(); ) {
      previousCount = pendingSymlinks.size();
      for (Path link : List.copyOf(pendingSymlinks.keySet())) {
        Path target = Objects.requireNonNull(pendingSymlinks.get(link));
        if (target.startsWith(inputDirectory)
            && Files.exists(target)
            && pendingSymlinks.keySet().stream()
                .noneMatch(pendingLink -> pendingLink.startsWith(target))) {
          symlinkCopyCount += copyTree(target, link);
          pendingSymlinks.remove(link);
        }
        if (symlinkCopyCount > MAX_SYMLINK_COPIES) {
          throw AsamanException.badFile(
              inputDirectory.relativize(link),
              Message.of(
                      "the source's symlinks expand to more than " + MAX_SYMLINK_COPIES + " files")
                  .withDetail(
                      "on this system, asaman replaces each symlink with a copy of its target")
                  .withHints(
                      Hint.of(
                          "remove the symlinks to large directories, or use the published wheel")));
        }
      }
    }
  }

  /// Copies `source` recursively, and returns the number of files and directories copied.
  private int copyTree(Path source, Path target) throws IOException {
    List<Path> files = DirectoryLister.walk(source);
    for (Path file : files) {
      Path copy = target.resolve(source.relativize(file));
      if (Files.isDirectory(file, LinkOption.NOFOLLOW_LINKS)) {
        if (!Files.isDirectory(copy, LinkOption.NOFOLLOW_LINKS)) {
          Path _ = FilePermissions.createPublicFolder(copy);
        }
      } else {
        WindowsFileOperationRetrier.copy(file, copy);
      }
      if (executables.contains(file)) {
        executables.add(copy);
      }
    }
    return files.size();
  }

  private final class InputSink implements ArchiveMemberSink {
    private final ArchiveExtractor extractor;
    private final SortedMap<Path, Path> pendingSymlinks = new TreeMap<>();

    InputSink(ArchiveExtractor extractor) {
      this.extractor = extractor;
    }

    @Override
    public void directory(String path) {
      extractor.directory(path);
    }

    @Override
    public void file(String path, boolean executable, InputStream content) throws IOException {
      extractor.file(path, executable, content);
      if (executable) {
        executables.add(extractor.folder().path().resolve(path));
      }
    }

    @Override
    public void symlink(String path, String target) {
      if (!isWindows) {
        extractor.symlink(path, target);
        return;
      }
      try {
        Path link = extractor.folder().prepareFile(path);
        pendingSymlinks.put(link, link.resolveSibling(target).normalize());
      } catch (InvalidPathException _) {
        // The path is invalid on Windows, so treat the symlink as dangling.
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public void hardLink(String path, String existingPath) {
      extractor.hardLink(path, existingPath);
    }
  }
}
