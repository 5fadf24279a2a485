package org.asaman.engine.source.checkout;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.asaman.engine.source.sdist.SourceTree;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.archive.ArchiveMemberSink;
import org.asaman.formats.archive.SourceArchiveReader;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.requirements.PortablePath;
import org.asaman.formats.wheel.ValidatedWheel;

/// Applies [PackedFileCheck] to an archive that `asaman.backend` has built in the project's own
/// folder. There, the build's inputs lie among its outputs, and the files' times tell them apart.
///
/// @param started when the build began
public record InPlaceBuildCheck(PackedFileCheck check, Instant started) {
  /// Throws if the wheel or sdist contains a file that may not be published.
  public void requirePublishable(Path archive) {
    SourceTree members = new SourceTree(readMembers(archive));
    List<PackedFileCheck.PackedFile> packed =
        check.find(members, ExceptionTranslator.read(check.project(), () -> readInputs(members)));
    if (!packed.isEmpty()) {
      throw check.refuse(String.valueOf(archive.getFileName()), packed);
    }
  }

  /// Hashes those files of the project that may be in the archive, except for the build's outputs.
  private Map<String, Digest> readInputs(SourceTree members) throws IOException {
    Set<Long> sizes = new HashSet<>();
    Set<String> files = listProject();
    for (String member : members.entries().keySet()) {
      members.findFile(member).ifPresent(content -> sizes.add(content.size()));
      // listProject skips generated directories, so also add the paths this member may come from.
      files.addAll(PackedFileCheck.placesOf(member));
    }
    Map<String, Digest> inputs = new TreeMap<>();
    Set<Digest> written = new HashSet<>();
    Set<Digest> compiled = new HashSet<>();
    for (String file : files) {
      Path path = check.project().resolve(file);
      if (!Files.isRegularFile(path)
          || !Files.isReadable(path)
          || !sizes.contains(Files.size(path))
          || file.matches("(.*/)?[^/]+\\.(egg|dist)-info/.*")) {
        continue;
      }
      Digest content = Digest.ofFile(path);
      if (isCompilerOutput(file)) {
        compiled.add(content);
      } else if (!wasWrittenByBuild(path)) {
        inputs.put(file, content);
      } else if (!file.startsWith("build/")) {
        written.add(content);
      }
    }
    // Earlier builds leave copies of their outputs, such as `build/lib/demo/_version.py`, or an
    // extension module beside its sources.
    inputs
        .entrySet()
        .removeIf(input ->
            compiled.contains(input.getValue())
                || (input.getKey().startsWith("build/") && written.contains(input.getValue())));
    return inputs;
  }

  /// Whether this is an extension module in `build/`, or the C file of a Cython module. A build
  /// writes neither again while it is up to date.
  private boolean isCompilerOutput(String file) {
    return file.matches("build/.*\\.(so|pyd)")
        || (file.matches(".*\\.(c|cpp)")
            && Files.exists(check.project().resolve(file.replaceFirst("[a-z]+$", "pyx"))));
  }

  /// Also checks the time of creation, because a copy may keep its original's modification time.
  private boolean wasWrittenByBuild(Path file) throws IOException {
    BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
    return Stream.of(attributes.lastModifiedTime(), attributes.creationTime())
        .map(FileTime::toInstant)
        .anyMatch(time -> !time.isBefore(started) && !time.isAfter(Instant.now()));
  }

  private Set<String> listProject() throws IOException {
    Set<String> files = new TreeSet<>();
    Files.walkFileTree(
        check.project(),
        Set.of(FileVisitOption.FOLLOW_LINKS),
        Integer.MAX_VALUE,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
            return !folder.equals(check.project())
                    && (folder.endsWith(".git") || GeneratedDirectoryDetector.isGenerated(folder))
                ? FileVisitResult.SKIP_SUBTREE
                : FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            files.add(PortablePath.relativize(check.project(), file));
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFileFailed(Path file, IOException error) {
            // The backend could not read it either.
            return FileVisitResult.CONTINUE;
          }
        });
    return files;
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
