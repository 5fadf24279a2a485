package org.asaman.engine.execution.sandbox;

import org.asaman.engine.execution.action.MerkleDirectory;
import org.asaman.engine.execution.action.MerkleTreeStore;
import org.asaman.engine.execution.action.LazyInputDirectory;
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
import org.asaman.engine.execution.action.MerkleDirectory.Node;
import org.asaman.engine.host.process.OperatingSystem;
import org.asaman.engine.host.files.WindowsFileRetry;
import org.asaman.engine.host.files.ConfinedDirectory;
import org.asaman.engine.host.files.FilePermissions;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.archive.ArchiveMemberSink;
import org.asaman.formats.archive.RootfsArchiveReader;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.project.FolderListing;

/// Lays out what a sandbox would mount, as copies in the folder of a [HostBuildDirectory].
///
/// Windows has neither executable files nor, for most users, links. There the file `executables`
/// lists the former, and a link becomes a copy of what it leads to.
final class HostInputCopier {
  private static final ArchiveLimits LIMITS = new ArchiveLimits(Long.MAX_VALUE, Integer.MAX_VALUE, 1000);

  /// Links can lead to folders with links, so that copies multiply.
  private static final int MOST_LINKED = 100_000;

  private final CacheStore store;
  private final Path folder;
  private final boolean isWindows;
  private final Set<Path> executables = new TreeSet<>();
  private int linked;

  HostInputCopier(CacheStore store, Path folder, OperatingSystem system) {
    this.store = store;
    this.folder = folder;
    this.isWindows = system == OperatingSystem.WINDOWS;
  }

  /// Writes the content of a folder of an action.
  void write(Digest inputs, Map<Digest, LazyInputDirectory> offered) throws IOException {
    for (var input : new MerkleTreeStore(store).read(inputs).entrySet()) {
      Path target = folder.resolve(input.getKey());
      switch (input.getValue()) {
        case Node.File(Digest content, boolean _) -> WindowsFileRetry.copy(store.verifiedPath(content), target);
        case Node.Folder(Digest directory) ->
            write(directory, Optional.ofNullable(offered.get(directory)), target);
        case Node.Link _ -> {}
      }
    }
    if (isWindows) {
      Files.write(
          folder.resolve("executables"),
          executables.stream().map(file -> folder.relativize(file).toString()).toList());
    }
  }

  private void write(Digest directory, Optional<LazyInputDirectory> input, Path target)
      throws IOException {
    Members members = new Members(new ArchiveExtractor(new ConfinedDirectory(FilePermissions.createPublicFolder(target))));
    switch (input.flatMap(LazyInputDirectory::here).orElse(null)) {
      case LazyInputDirectory.OnDisk(Path source, SortedMap<String, Path> mounts) -> {
        copy(source, target);
        for (var mount : mounts.entrySet()) {
          copy(mount.getValue(), target.resolve(mount.getKey()));
        }
      }
      case LazyInputDirectory.Packed(Digest tar) -> {
        try (InputStream archive = new BufferedInputStream(Files.newInputStream(store.verifiedPath(tar)))) {
          RootfsArchiveReader.readTarStream(archive, "the source", LIMITS, members);
        }
      }
      case null -> {
        input.ifPresent(LazyInputDirectory::storeFiles);
        send(directory, "", members);
      }
    }
    copyLinks(members.links, target);
  }

  private void send(Digest directory, String above, ArchiveMemberSink sink) throws IOException {
    for (var node : new MerkleTreeStore(store).read(directory).entrySet()) {
      String path = above + node.getKey();
      switch (node.getValue()) {
        case Node.File(Digest content, boolean executable) -> {
          try (InputStream in = Files.newInputStream(store.verifiedPath(content))) {
            sink.file(path, executable, in);
          }
        }
        case Node.Folder(Digest inner) -> {
          sink.directory(path);
          send(inner, path + "/", sink);
        }
        case Node.Link(String target) -> sink.symlink(path, target);
      }
    }
  }

  /// A link waits for the links in its target. One that leads nowhere, outside or in a circle is
  /// left out.
  private void copyLinks(SortedMap<Path, Path> links, Path top) throws IOException {
    for (int before = -1; before != links.size(); ) {
      before = links.size();
      for (Path link : List.copyOf(links.keySet())) {
        Path target = Objects.requireNonNull(links.get(link));
        if (target.startsWith(top)
            && Files.exists(target)
            && links.keySet().stream().noneMatch(other -> other.startsWith(target))) {
          linked += copy(target, link);
          links.remove(link);
        }
        if (linked > MOST_LINKED) {
          throw new IOException("its links stand for more than " + MOST_LINKED + " files");
        }
      }
    }
  }

  /// Returns the number of files and folders.
  private int copy(Path source, Path target) throws IOException {
    List<Path> all = FolderListing.walk(source);
    for (Path file : all) {
      Path copy = target.resolve(source.relativize(file));
      if (Files.isDirectory(file, LinkOption.NOFOLLOW_LINKS)) {
        if (!Files.isDirectory(copy, LinkOption.NOFOLLOW_LINKS)) {
          Path _ = FilePermissions.createPublicFolder(copy);
        }
      } else {
        WindowsFileRetry.copy(file, copy);
      }
      if (executables.contains(file)) {
        executables.add(copy);
      }
    }
    return all.size();
  }

  private final class Members implements ArchiveMemberSink {
    private final ArchiveExtractor writer;
    private final SortedMap<Path, Path> links = new TreeMap<>();

    Members(ArchiveExtractor writer) {
      this.writer = writer;
    }

    @Override
    public void directory(String path) {
      writer.directory(path);
    }

    @Override
    public void file(String path, boolean executable, InputStream content) throws IOException {
      writer.file(path, executable, content);
      if (executable) {
        executables.add(writer.folder().path().resolve(path));
      }
    }

    @Override
    public void symlink(String path, String target) {
      if (!isWindows) {
        writer.symlink(path, target);
        return;
      }
      try {
        Path link = writer.folder().prepareFile(path);
        links.put(link, link.resolveSibling(target).normalize());
      } catch (InvalidPathException _) {
        // No file has that name here.
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public void hardLink(String path, String existing) {
      writer.hardLink(path, existing);
    }
  }
}
