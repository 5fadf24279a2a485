package org.asaman.check.compare.diff;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.wheel.FileKind;
import org.asaman.formats.wheel.WheelPath;
import org.asaman.formats.wheel.WheelRecordFile;

/// Computes the full diff between two wheels or sdists, for a person who reviews an update.
///
/// Unlike [ArchiveComparer], this class treats `demo-1.0.dist-info/` and `demo-1.1.dist-info/` as
/// the same directory, and ignores timestamps and compression. The archives are untrusted, so the
/// diff has size limits. A file that exceeds a limit is listed without its diff.
public final class ChangedFileFinder {

  private static final int MAX_FILE_LINES = 500_000;
  private static final int MAX_TOTAL_CHARS = 64_000_000;
  private static final int MAX_TOTAL_LINES = 1_000_000;
  static final String FILE_LIMIT = "16 MB or 500,000 lines";
  static final String TOTAL_LIMIT = "64 MB or 1,000,000 lines";

  private long totalChars;

  private long totalLines;

  private ChangedFileFinder() {}

  public static ChangedFiles find(Path left, Path right) {
    Digest leftDigest = ArchiveComparer.hashFile(left);
    Digest rightDigest = ArchiveComparer.hashFile(right);
    if (leftDigest.equals(rightDigest)) {
      return new ChangedFiles(leftDigest, rightDigest, ArchiveSimilarityLevel.IDENTICAL, List.of());
    }
    try (DiffableArchive leftArchive = ArchiveComparer.open(left);
        DiffableArchive rightArchive = ArchiveComparer.open(right)) {
      List<MemberPair> pairs = pairMembers(leftArchive, rightArchive);
      ChangedFileFinder finder = new ChangedFileFinder();
      List<ChangedFile> files = new ArrayList<>();
      boolean changesOnlyMetadata = true;
      for (MemberPair pair : pairs) {
        Optional<ChangedFile> file = finder.compare(pair);
        file.ifPresent(files::add);
        changesOnlyMetadata &= file.isEmpty() || pair.isMetadata();
      }
      ArchiveSimilarityLevel grade =
          files.isEmpty()
              ? ArchiveSimilarityLevel.EQUIVALENT
              : changesOnlyMetadata
                  ? ArchiveSimilarityLevel.METADATA_ONLY
                  : ArchiveSimilarityLevel.DIFFERENT;
      return new ChangedFiles(leftDigest, rightDigest, grade, files);
    }
  }

  /// A file or link in an archive.
  private record Member(DiffableArchive archive, String path) {
    ArchiveMemberAttributes attributes() {
      return archive.member(path);
    }

    boolean isLink() {
      return attributes().type() == ArchiveMemberAttributes.MemberType.LINK;
    }

    String describe() {
      return DisplayTextSanitizer.escape(attributes().describe())
          + (isLink() ? "" : ", SHA-256 " + attributes().digest().hash());
    }

    byte[] read() {
      return isLink() ? attributes().linkTarget().getBytes(UTF_8) : archive.read(path);
    }
  }

  /// The old (`left`) and new (`right`) version of a file. One is empty if the file was added or
  /// removed.
  private record MemberPair(String path, Optional<Member> left, Optional<Member> right) {
    Stream<Member> members() {
      return Stream.concat(left.stream(), right.stream());
    }

    boolean hasSameContent() {
      return left.map(member -> member.attributes().digest())
          .equals(right.map(member -> member.attributes().digest()));
    }

    boolean isMetadata() {
      return members()
          .allMatch(member ->
              ArchiveContentsComparer.isMetadata(member.path(), isWheel(member.archive())));
    }
  }

  private static boolean isWheel(DiffableArchive archive) {
    return archive.file.toString().endsWith(".whl");
  }

  /// Returns the files that were added, removed or changed, with the metadata files last.
  private static List<MemberPair> pairMembers(DiffableArchive left, DiffableArchive right) {
    Map<String, Member> leftMembers = listMembers(left);
    Map<String, Member> rightMembers = listMembers(right);
    Map<String, String> newDirectories =
        findRenamedDirectories(leftMembers.keySet(), rightMembers.keySet());
    List<MemberPair> pairs = new ArrayList<>();
    leftMembers.forEach((path, member) -> {
      String directory = ArchiveMemberPaths.topLevelDirectory(path);
      String newPath =
          newDirectories.getOrDefault(directory, directory) + path.substring(directory.length());
      Member newMember = rightMembers.remove(newPath);
      if (newMember == null) {
        pairs.add(new MemberPair(path, Optional.of(member), Optional.empty()));
      } else if (!member.attributes().isEquivalentTo(newMember.attributes())) {
        pairs.add(new MemberPair(newPath, Optional.of(member), Optional.of(newMember)));
      }
    });
    rightMembers.forEach(
        (path, member) -> pairs.add(new MemberPair(path, Optional.empty(), Optional.of(member))));
    pairs.sort(Comparator.comparing(MemberPair::isMetadata).thenComparing(MemberPair::path));
    return pairs;
  }

  /// Returns the archive's files and links by path. For an sdist, strips the top-level directory,
  /// such as `demo-1.0/`, from each path.
  private static Map<String, Member> listMembers(DiffableArchive archive) {
    List<String> paths =
        archive.members.keySet().stream()
            .filter(path -> !archive.member(path).isDirectory())
            .toList();
    List<String> directories =
        paths.stream().map(ArchiveMemberPaths::topLevelDirectory).distinct().toList();
    int prefixLength =
        !isWheel(archive) && directories.size() == 1 ? directories.getFirst().length() : 0;
    Map<String, Member> members = new HashMap<>();
    paths.forEach(path -> members.put(path.substring(prefixLength), new Member(archive, path)));
    return members;
  }

  /// Maps each directory with a version in its name to its new name, such as `demo-1.0.dist-info/`
  /// to `demo-1.1.dist-info/`. Skips a suffix such as `.dist-info` if an archive has several
  /// directories with it, because two files could otherwise be mapped to the same path.
  private static Map<String, String> findRenamedDirectories(
      Set<String> leftPaths, Set<String> rightPaths) {
    Map<String, Set<String>> rightDirectories = groupVersionedDirectories(rightPaths);
    Map<String, String> newDirectories = new HashMap<>();
    groupVersionedDirectories(leftPaths)
        .forEach((suffix, oldNames) -> {
          Set<String> newNames = rightDirectories.getOrDefault(suffix, Set.of());
          if (oldNames.size() == 1 && newNames.size() == 1) {
            newDirectories.put(oldNames.iterator().next(), newNames.iterator().next());
          }
        });
    return newDirectories;
  }

  private static Map<String, Set<String>> groupVersionedDirectories(Set<String> paths) {
    return paths.stream()
        .filter(path ->
            WheelPath.isInDistInfo(path) || WheelPath.of(path).scheme() != WheelPath.Scheme.ROOT)
        .map(ArchiveMemberPaths::topLevelDirectory)
        .collect(
            Collectors.groupingBy(
                directory -> directory.substring(directory.lastIndexOf('.')), Collectors.toSet()));
  }

  /// Diffs the two versions of a file. Returns empty for a `RECORD` file whose only changes are the
  /// correct hashes and sizes of other files.
  private Optional<ChangedFile> compare(MemberPair pair) {
    List<String> notes = new ArrayList<>(describeAttributeChanges(pair));
    if (pair.hasSameContent()) {
      return Optional.of(createFile(pair, notes, Optional.empty(), List.of()));
    }
    if (totalChars >= MAX_TOTAL_CHARS || totalLines >= MAX_TOTAL_LINES) {
      return omit(pair, notes, ChangedFile.Omission.TOTAL_LIMIT);
    }
    if (pair.members()
        .anyMatch(member -> member.attributes().digest().size() > LineAligner.MAX_FILE_BYTES)) {
      boolean isLibrary = FileKind.of(pair.path()) == FileKind.MACHINE_CODE;
      return omit(
          pair, notes, isLibrary ? ChangedFile.Omission.BINARY : ChangedFile.Omission.FILE_LIMIT);
    }
    Optional<String> leftText =
        pair.left().map(ChangedFileFinder::readText).orElse(Optional.of(""));
    Optional<String> rightText =
        pair.right().map(ChangedFileFinder::readText).orElse(Optional.of(""));
    if (rightText.isEmpty() || (leftText.isEmpty() && pair.right().isEmpty())) {
      return omit(pair, notes, ChangedFile.Omission.BINARY);
    }
    if (leftText.isEmpty()) {
      notes.add("the old file is binary, so all lines count as added");
    }
    String oldText = leftText.orElse("");
    String newText = rightText.get();
    if (Math.max(oldText.lines().count(), newText.lines().count()) > MAX_FILE_LINES) {
      return omit(pair, notes, ChangedFile.Omission.FILE_LIMIT);
    }
    List<String> lines =
        TextLineComparer.formatCompleteDiff(
                splitLines(oldText, pair.left()), splitLines(newText, pair.right()))
            .stream()
            .map(line -> DisplayTextSanitizer.escape(line.replace("\t", "    ")))
            .toList();
    totalLines += lines.size();
    totalChars += lines.stream().mapToLong(String::length).sum();
    if (lines.isEmpty() && notes.isEmpty()) {
      if (pair.members().allMatch(ChangedFileFinder::isRecord)) {
        return Optional.empty();
      }
      boolean hasBothVersions = pair.members().count() == 2;
      notes.add(hasBothVersions ? "only the line endings or the encoding differ" : "it is empty");
    } else if (pair.members().anyMatch(ChangedFileFinder::isRecord)) {
      notes.add("the lines that describe the wheel's files correctly are left out");
    }
    return Optional.of(createFile(pair, notes, Optional.empty(), lines));
  }

  private static List<String> describeAttributeChanges(MemberPair pair) {
    List<String> notes = new ArrayList<>();
    boolean wasExecutable = pair.left().filter(old -> old.attributes().executable()).isPresent();
    pair.right()
        .filter(member -> member.attributes().executable() != wasExecutable)
        .ifPresent(
            _ -> notes.add(wasExecutable ? "it is no longer executable" : "it is now executable"));
    pair.left().filter(Member::isLink).ifPresent(link -> notes.add("it was " + link.describe()));
    pair.right().filter(Member::isLink).ifPresent(link -> notes.add("it is " + link.describe()));
    return notes;
  }

  private static Optional<String> readText(Member member) {
    return LineAligner.decode(member.path(), member.read());
  }

  private static boolean isRecord(Member member) {
    return isWheel(member.archive()) && ArchiveFileNameMatcher.isRecordFile(member.path());
  }

  private static List<String> splitLines(String text, Optional<Member> member) {
    List<String> lines = LineAligner.splitLines(text);
    member
        .filter(ChangedFileFinder::isRecord)
        .ifPresent(recordFile -> lines.removeAll(listExpectedRecordLines(recordFile)));
    return lines;
  }

  /// Returns the lines that a correct `RECORD` file would contain, computed from the wheel's files.
  private static Set<String> listExpectedRecordLines(Member recordFile) {
    Set<String> lines = new HashSet<>(Set.of(recordFile.path() + ",,"));
    recordFile
        .archive()
        .members
        .forEach((path, attributes) -> {
          Digest digest = attributes.digest();
          String hash = WheelRecordFile.encodeHash(HexFormat.of().parseHex(digest.hash()));
          lines.add(path + ",sha256=" + hash + "," + digest.size());
        });
    return lines;
  }

  private static Optional<ChangedFile> omit(
      MemberPair pair, List<String> notes, ChangedFile.Omission omission) {
    return Optional.of(createFile(pair, notes, Optional.of(omission), List.of()));
  }

  private static ChangedFile createFile(
      MemberPair pair,
      List<String> notes,
      Optional<ChangedFile.Omission> omission,
      List<String> lines) {
    return new ChangedFile(
        DisplayTextSanitizer.escape(pair.path()),
        pair.left().isEmpty()
            ? ChangedFile.Status.ADDED
            : pair.right().isEmpty() ? ChangedFile.Status.REMOVED : ChangedFile.Status.CHANGED,
        pair.left().map(Member::describe).orElse(""),
        pair.right().map(Member::describe).orElse(""),
        notes,
        omission,
        lines);
  }
}
