package org.asaman.build.source.patch;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.sdist.AuxiliaryFiles;
import org.asaman.host.sdist.SourceTree;
import org.asaman.host.sdist.SourceTree.Entry;
import org.asaman.host.sdist.SourceTreeEditor;

/// Applies a patch, such as an upstream commit, to the files of an sdist.
///
/// Every change must fit, except those to a changelog, documentation or tests. These are skipped,
/// and the [PatchReport] names them.
public final class PatchApplier {
  static final Hint CONFLICT_HINT =
      Hint.of("adapt the patch to this version, or remove it if this version has the fix");
  private static final Hint REMOVE_HINT = Hint.of("remove the patch from `patches`");

  private final SourceTreeEditor editor;
  private final DiskCacheStore store;
  private final List<FileChange> changes;
  private final Strictness strictness;
  private final SourcePathFinder paths;
  private final Set<String> changedFiles = new HashSet<>();
  private final SortedMap<String, PatchReport.SkippedFile> skippedFiles = new TreeMap<>();
  private final SortedMap<String, String> movedFiles = new TreeMap<>();
  private final List<String> inexactHunks = new ArrayList<>();
  private final Set<String> doubts = new LinkedHashSet<>();

  /// The patched files, and what to tell the user.
  public record Result(SourceTree tree, PatchReport report) {}

  private PatchApplier(
      SourceTree source, List<FileChange> changes, DiskCacheStore store, Strictness strictness) {
    this.strictness = strictness;
    this.editor = new SourceTreeEditor(source);
    this.store = store;
    this.changes = changes;
    this.paths = new SourcePathFinder(source, changes, strictness);
  }

  /// Applies the whole patch.
  ///
  /// @throws PatchException if a change to code does not fit, or if the patch changes nothing
  public static Result apply(String name, byte[] patch, SourceTree source, DiskCacheStore store) {
    return apply(name, patch, source, store, Strictness.STRICT);
  }

  /// Applies a patch as earlier versions of asaman did, because their build locks pin the result.
  /// This may drop a change, or apply it in the wrong place.
  ///
  /// @throws PatchException if the earlier versions also rejected the patch
  public static Result applyLeniently(
      String name, byte[] patch, SourceTree source, DiskCacheStore store) {
    return apply(name, patch, source, store, Strictness.LENIENT);
  }

  private static Result apply(
      String name, byte[] patch, SourceTree source, DiskCacheStore store, Strictness strictness) {
    PatchReader.Contents contents = new PatchReader(source, store).read(patch, strictness);
    List<FileChange> changes = contents.changes();
    PatchApplier applier = new PatchApplier(source, changes, store, strictness);
    try {
      applier.applyAll();
    } catch (PatchException e) {
      if (isAlreadyApplied(changes, source, store)) {
        throw alreadyAppliedError();
      }
      throw e.explanation().hints().isEmpty()
          ? new PatchException(e.explanation().withHints(CONFLICT_HINT))
          : e;
    }
    applier.doubts.addAll(contents.doubts());
    SourceTree tree = applier.editor.build();
    if (tree.equals(source)) {
      throw isAlreadyApplied(changes, source, store)
          ? alreadyAppliedError()
          : new PatchException(
              Message.of("the patch changes nothing", CONFLICT_HINT)
                  .withAbbreviatedDetails(
                      applier.skippedFiles.keySet().stream()
                          .map("does not fit: "::concat)
                          .toList()));
    }
    return new Result(
        tree,
        new PatchReport(
            name,
            List.copyOf(applier.skippedFiles.values()),
            applier.movedFiles,
            applier.inexactHunks,
            List.copyOf(applier.doubts)));
  }

  /// Whether the source has the patch: nothing that it changes is left, and undoing it succeeds.
  private static boolean isAlreadyApplied(
      List<FileChange> changes, SourceTree source, DiskCacheStore store) {
    List<FileChange> codeChanges =
        changes.stream()
            .filter(change -> change.paths().anyMatch(AuxiliaryFiles::mayBeCode))
            .toList();
    SourcePathFinder paths = new SourcePathFinder(source, changes, Strictness.STRICT);
    for (FileChange change : codeChanges) {
      for (String path : change.oldPath().map(paths::candidates).orElse(List.of())) {
        Optional<List<String>> lines = source.findFile(path).map(store::read).map(Hunk::splitLines);
        if (lines.isPresent()
            && (change.newPath().isEmpty()
                || !change.hunks().stream()
                    .allMatch(hunk -> hunk.leavesNothingToDoIn(lines.get())))) {
          return false;
        }
      }
    }
    PatchApplier applier =
        new PatchApplier(
            source,
            (codeChanges.isEmpty() ? changes : codeChanges)
                .reversed().stream().map(FileChange::reversed).toList(),
            store,
            Strictness.STRICT);
    try {
      applier.applyAll();
      return applier.skippedFiles.isEmpty() && !applier.editor.build().equals(source);
    } catch (PatchException _) {
      return false;
    }
  }

  private static PatchException alreadyAppliedError() {
    return new PatchException(
        "this version already has the change, so the patch can go", REMOVE_HINT);
  }

  private void applyAll() {
    for (FileChange change : changes) {
      try {
        applyChange(change);
      } catch (PatchException e) {
        change.paths().forEach(path -> skipOrThrow(path, e));
      }
    }
  }

  private void skipOrThrow(String path, PatchException conflict) {
    SortedMap<String, Digest> sourceFiles = new TreeMap<>();
    Stream.concat(paths.candidates(path).stream(), Stream.ofNullable(movedFiles.get(path)))
        .forEach(candidate ->
            editor
                .findFile(candidate)
                .ifPresent(file -> sourceFiles.put(candidate, file.content())));
    if (!AuxiliaryFiles.contains(path)
        || (AuxiliaryFiles.isCompiled(path) && !sourceFiles.isEmpty())) {
      throw conflict;
    }
    skippedFiles.putIfAbsent(
        path, new PatchReport.SkippedFile(path, sourceFiles, conflict.explanation().output()));
  }

  /// Applies one change, or throws before it has modified anything.
  private void applyChange(FileChange change) {
    Optional<String> locatedPath = change.oldPath().map(this::locate);
    Optional<String> newPath = change.newPath().map(this::locate);
    // A patch that appears to create a file may really edit an existing empty file. `diff -N` marks
    // a new file with the date 1970, but an empty file can have that date too.
    Optional<String> oldPath =
        locatedPath.or(
            () -> newPath.filter(path -> !change.hunks().isEmpty() && isReplaceable(path)));
    String path = oldPath.or(() -> newPath).orElseThrow();
    Optional<Entry.File> oldFile = oldPath.flatMap(editor::findFile);
    if (oldPath.isPresent()
        && oldFile.isEmpty()
        && !(change.content() instanceof FileChange.Unsupported)) {
      throw new PatchException(
          "the source has no file '" + path + "'",
          CONFLICT_HINT,
          Hint.of("if the source distribution never has that file, remove its part of the patch"));
    }
    if (change.isCopy() && changedFiles.contains(path)) {
      throw new PatchException(
          "the patch both changes and copies '" + path + "'",
          Hint.of("create the patch again, without the option `-C`"));
    }
    byte[] content =
        newContent(
            change, path, oldFile.map(file -> store.read(file.content())).orElse(new byte[0]));
    if (newPath.isEmpty() && content.length > 0) {
      throw new PatchException(
          "the patch deletes '" + path + "', but does not list all of its lines");
    }
    if (newPath.isPresent()) {
      boolean executable =
          change.executable().or(() -> oldFile.map(Entry.File::executable)).orElse(false);
      write(newPath.get(), new Entry.File(store.put(content), executable), newPath.equals(oldPath));
    }
    if (oldPath.isPresent() && !oldPath.equals(newPath) && !change.isCopy()) {
      editor.remove(path);
    }
  }

  private boolean isReplaceable(String path) {
    return strictness == Strictness.STRICT
        && editor.findFile(path).filter(file -> file.content().size() == 0).isPresent();
  }

  private String locate(String path) {
    String sourcePath = paths.find(path);
    if (!sourcePath.equals(path)) {
      movedFiles.put(path, sourcePath);
    }
    return sourcePath;
  }

  private byte[] newContent(FileChange change, String path, byte[] oldContent) {
    return switch (change.content()) {
      case FileChange.Unsupported(String reason) ->
          throw new PatchException(
              "'" + path + "' " + reason,
              Hint.of("create a patch without that change, and add other files with `sources`"));
      case FileChange.Binary binary -> binary.forward().applyTo(path, oldContent);
      case FileChange.Text(List<Hunk> hunks) -> {
        HunkApplier applier = new HunkApplier(path, oldContent, strictness);
        byte[] content = applier.apply(hunks);
        if (AuxiliaryFiles.mayBeCode(path)) {
          inexactHunks.addAll(applier.inexactHunks());
          doubts.addAll(applier.doubts());
        }
        yield content;
      }
    };
  }

  private void write(String path, Entry.File file, boolean replaces) {
    if (replaces) {
      editor.remove(path);
    } else if (AuxiliaryFiles.mayBeCode(path)) {
      paths
          .findSimilarDirectory(path)
          .ifPresent(
              directory -> doubts.add("the new file " + path + " may belong in " + directory));
    }
    try {
      editor.addFile(path, file);
    } catch (IllegalArgumentException e) {
      throw new PatchException(String.valueOf(e.getMessage()));
    }
    changedFiles.add(path);
  }
}
