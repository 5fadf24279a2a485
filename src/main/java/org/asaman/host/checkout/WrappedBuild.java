package org.asaman.host.checkout;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.archive.ArchiveMemberSink;
import org.asaman.formats.archive.SourceArchiveReader;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.wheel.ValidatedWheel;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.process.OperatingSystem;
import org.asaman.host.sdist.SourceTree;

/// Gives `asaman.backend` a copy of the project without its hidden files, and checks the archive
/// that it builds there.
public record WrappedBuild(PackedFileCheck check) {
  /// Copies the project and its repository into an empty folder, and returns the project's copy.
  public Path copyProject(Path folder, Map<String, String> environment, ProgressListener listener) {
    Path root = folder.resolve("src");
    try (DiskCacheStore store = DiskCacheStore.open(folder.resolve("cache"))) {
      LocalProjectCheckout checkout =
          LocalProjectCheckout.read(
              check.project(),
              check.project().resolve("dist"),
              /* detachHead= */ false,
              check::hides,
              store,
              environment,
              listener,
              OperatingSystem.current());
      for (var file : checkout.files().entries().entrySet()) {
        Path target = root.resolve(file.getKey());
        Files.createDirectories(target.resolveSibling(""));
        switch (file.getValue()) {
          case SourceTree.Entry.File(Digest content, boolean executable) -> {
            // A build may write to its source, so the copy must not be read-only like the cache.
            try (OutputStream out = Files.newOutputStream(target)) {
              Files.copy(store.unverifiedPath(content), out);
            }
            boolean _ = executable && target.toFile().setExecutable(true, /* ownerOnly= */ false);
          }
          case SourceTree.Entry.Symlink(String link) ->
              Files.createSymbolicLink(target, Path.of(link));
          case SourceTree.Entry.Folder _ -> Files.createDirectories(target);
        }
      }
      return root.resolve(checkout.subdirectory());
    } catch (IOException e) {
      throw AsamanException.badFile(
          folder, "failed to copy the project", e, Hint.of("free some space in this directory"));
    }
  }

  /// Throws if the wheel or sdist contains the wheels of a sync, and warns of what it may lack.
  public void checkArchive(Path archive, ProgressListener listener) {
    SourceTree members = new SourceTree(readMembers(archive));
    ReleaseContents contents = new ReleaseContents(check, members);
    Map<String, Digest> wheels = new TreeMap<>();
    for (String file : contents.projectFiles()) {
      Path path = check.project().resolve(file);
      if (check.isBuiltWheel(path)) {
        wheels.put(file, ExceptionTranslator.read(path, () -> Digest.ofFile(path)));
      }
    }
    List<PackedFileCheck.PackedFile> packed = check.find(members, wheels);
    if (!packed.isEmpty()) {
      throw check.refuse(String.valueOf(archive.getFileName()), packed);
    }
    contents.warnOfHiddenAssets(listener);
  }

  private static SortedMap<String, SourceTree.Entry> readMembers(Path archive) {
    SortedMap<String, SourceTree.Entry> members = new TreeMap<>();
    if (archive.toString().endsWith(".whl")) {
      try (ValidatedWheel wheel = ValidatedWheel.openToRewrite(archive, ArchiveLimits.DEFAULT)) {
        wheel
            .files()
            .forEach((path, content) -> members.put(path, new SourceTree.Entry.File(content)));
      }
      return members;
    }
    SourceArchiveReader.readCaseSensitive(
        archive.toString(),
        archive,
        ArchiveLimits.DEFAULT,
        new ArchiveMemberSink() {
          @Override
          public void file(String path, boolean executable, InputStream content)
              throws IOException {
            members.put(
                belowTopFolder(path),
                new SourceTree.Entry.File(
                    Digest.copyAndHash(content, OutputStream.nullOutputStream())));
          }

          @Override
          public void symlink(String path, String target) {
            members.put(belowTopFolder(path), new SourceTree.Entry.Symlink(target));
          }

          @Override
          public void hardLink(String path, String target) {
            members.put(
                belowTopFolder(path), Objects.requireNonNull(members.get(belowTopFolder(target))));
          }
        });
    return members;
  }

  private static String belowTopFolder(String path) {
    return path.substring(path.indexOf('/') + 1);
  }
}
