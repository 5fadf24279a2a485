package org.asaman.build.source.patch;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.asaman.formats.config.PackageBuildConfig;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.sdist.AuxiliaryFiles;
import org.asaman.host.sdist.SourceTree;

/// Parses the bytes of a patch into a list of file changes.
///
/// [PatchDecoder] decodes the text, [CommitDiffFinder] skips the commit messages, [PatchParser]
/// parses the diffs, and [UnreadLineCheck] checks that the parser missed no change. In
/// [Strictness#LENIENT] mode, only the parser runs.
record PatchReader(SourceTree source, DiskCacheStore store) {
  private static final int MAX_DOUBTS = 20;

  /// @param changes the changes in the order of the patch. A file may have several
  /// @param doubts warnings that the changes may not be what the patch's author meant
  record Contents(List<FileChange> changes, List<String> doubts) {}

  /// @throws PatchException with the line number, if the patch is malformed
  Contents read(byte[] patch, Strictness strictness) {
    // Normalize the line ends first. The build lock pins the hash of the normalized bytes, so two
    // patches with the same hash must give the same result.
    byte[] pinnedBytes = PackageBuildConfig.Patch.withoutConvertedLineEnds(patch);
    boolean isStrict = strictness == Strictness.STRICT;
    PatchSection text =
        isStrict
            ? PatchDecoder.decode(pinnedBytes)
            : PatchSection.of(Hunk.splitLines(pinnedBytes), /* gotFinalNewline= */ false);
    List<FileChange> changes = new ArrayList<>();
    List<String> doubts = new ArrayList<>();
    for (PatchSection diff : isStrict ? CommitDiffFinder.find(text) : List.of(text)) {
      PatchParser parser = new PatchParser(diff, source, strictness);
      changes.addAll(parser.parse());
      if (isStrict) {
        for (String path : new UnreadLineCheck(diff, parser.readLines()).run()) {
          doubts.add("the patch names " + path + " without its content, which `diff -N` adds");
        }
        for (String path : parser.uncertainDeletions()) {
          doubts.add(path + " was deleted, but its date of 1970 may also mean that it is empty");
        }
      }
    }
    if (changes.isEmpty()) {
      throw PatchException.atLine(
          0, "expected a unified diff, with '--- ' and '+++ ' lines", PatchParser.RECREATE_HINT);
    }
    List<FileChange> result = isStrict ? createMissingFiles(changes) : changes;
    // A patch that has CRLF in only some lines states its line ends itself.
    boolean isCrlf =
        text.lines().stream().noneMatch(line -> line.endsWith("\r\n")) && editOnlyCrlfFiles(result);
    return new Contents(
        isCrlf ? result.stream().map(FileChange::withCrlf).toList() : result,
        doubts.stream().limit(MAX_DOUBTS).toList());
  }

  /// Turns a change that adds lines to an empty file into one that creates the file, if the source
  /// has no such file. Handwritten patches often show new files this way.
  private List<FileChange> createMissingFiles(List<FileChange> changes) {
    if (changes.stream().noneMatch(FileChange::fillsEmptyFile)) {
      return changes;
    }
    SourcePathFinder paths = new SourcePathFinder(source, changes, Strictness.STRICT);
    Set<String> earlierPaths = new HashSet<>();
    List<FileChange> result = new ArrayList<>();
    for (FileChange change : changes) {
      boolean isNew =
          change.fillsEmptyFile()
              && AuxiliaryFiles.mayBeCode(change.path())
              && !earlierPaths.contains(change.path())
              && paths.candidates(change.path()).stream()
                  .noneMatch(path -> source.findFile(path).isPresent());
      result.add(isNew ? change.asNewFile() : change);
      change.paths().forEach(earlierPaths::add);
    }
    return result;
  }

  /// Whether every file that the patch edits has CRLF line ends. If so, new files get CRLF too.
  private boolean editOnlyCrlfFiles(List<FileChange> changes) {
    List<FileChange> edits =
        changes.stream().filter(change -> change.oldPath().isPresent()).toList();
    return !edits.isEmpty()
        && edits.stream()
            .allMatch(change ->
                source
                    .findFile(change.path())
                    .map(store::read)
                    .map(Hunk::splitLines)
                    .filter(Hunk::areCrlf)
                    .isPresent());
  }
}
