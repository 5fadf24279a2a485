package org.asaman.proof.tree;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.asaman.engine.source.git.GitCommitTree;
import org.asaman.engine.source.git.GitCommitTree.Entry;
import org.asaman.engine.source.git.GitCommitTree.Mode;
import org.asaman.formats.problem.AsamanException;

/// The files of a project's folder in a commit. Links are followed inside the repository.
///
/// Content that the release has too is taken from there, so git fetches only what differs.
public final class CommitFileTree implements FileTree {
  private static final int MOST_LINKS = 16;
  private static final int MOST_FILES = 500_000;
  private static final int MOST_TARGET_BYTES = 4096;

  private final GitCommitTree tree;
  private final String folder;
  private final ReleaseFilesWithGitBlobIds release;
  private final NavigableMap<String, Entry> files = new TreeMap<>();
  private final Map<String, String> submodules = new TreeMap<>();
  private final Set<String> outside = new HashSet<>();
  private int visited;

  /// The folder of the repository at which the release starts.
  private String top;

  private CommitFileTree(GitCommitTree tree, ReleaseFilesWithGitBlobIds release, String folder) {
    this.tree = tree;
    this.folder = ArchiveMemberPaths.asFolder(folder);
    this.top = this.folder;
    this.release = release;
  }

  /// Only these files of a folder.
  public static CommitFileTree some(
      GitCommitTree tree, String folder, List<String> names, ReleaseFilesWithGitBlobIds release) {
    CommitFileTree some = new CommitFileTree(tree, release, folder);
    names.forEach(name ->
        some.resolve(some.folder + name)
            .filter(Entry::isBlob)
            .ifPresent(file -> some.files.put(name, file)));
    return some;
  }

  /// Lists the folder, and the submodules that the release has files of.
  ///
  /// @param folder of the project in the repository; empty for the top
  public CommitFileTree(GitCommitTree tree, String folder, ReleaseFilesWithGitBlobIds release) {
    this(tree, release, folder);
    list(this.folder, "", true);
    enter(path -> release.files().hasFolder(path + "/"));
    // Backends pack the nearest licence or `.gitignore` of a folder above the project.
    for (String outer : ArchiveMemberPaths.above(this.folder)) {
      for (Entry entry : tree.list(ArchiveMemberPaths.normal(outer))) {
        String name = ArchiveMemberPaths.name(entry.path());
        if (ArchiveMemberPaths.isDocument(name) || name.equals(".gitignore")) {
          resolve(entry.path())
              .filter(Entry::isBlob)
              .ifPresent(file -> files.putIfAbsent(name, file));
        }
      }
    }
  }

  /// Adds a file or folder under another path. It may lie outside the project's folder.
  public void include(String source, String path) {
    resolve(folder + source)
        .filter(_ -> !source.startsWith("/"))
        .ifPresent(entry -> {
          if (entry.isBlob()) {
            files.put(ArchiveMemberPaths.normal(path), entry);
          } else {
            list(
                ArchiveMemberPaths.asFolder(entry.path()), ArchiveMemberPaths.asFolder(path), true);
          }
        });
  }

  /// Starts the tree at a folder above the project's, and puts some of the project's files there
  /// too.
  public void moveTo(String outer, Predicate<String> moved) {
    Map<String, Entry> own = new TreeMap<>(files);
    files.clear();
    submodules.clear();
    top = outer;
    list(outer, "", true);
    enter(path -> release.files().hasFolder(path + "/"));

    outside.addAll(files.keySet());
    own.forEach((path, entry) -> {
      if (moved.test(path) && !(ArchiveMemberPaths.isDocument(path) && isInRelease(path))) {
        files.put(path, entry);
        outside.remove(path);
      }
    });
  }

  /// Whether only [#moveTo] brought a file to its path.
  public boolean isOutside(String path) {
    return outside.contains(path);
  }

  /// Where the tree has a path of the project's settings. That differs only after [#moveTo].
  public String packed(String path) {
    return ArchiveMemberPaths.normal(path).startsWith("../")
        ? fromTop(path)
        : ArchiveMemberPaths.normal(path);
  }

  /// The path from the top of the tree to a path of the project's folder.
  public String fromTop(String path) {
    return ArchiveMemberPaths.join(folder.substring(top.length()), path);
  }

  /// The path of a file in the repository.
  public String place(String path) {
    return has(path) ? Objects.requireNonNull(files.get(path)).path() : top + path;
  }

  /// Git's id of a file, which must exist.
  public String id(String path) {
    return Objects.requireNonNull(files.get(path), path).id();
  }

  /// Whether the release has a file with the same path and content.
  public boolean isInRelease(String path) {
    return has(path) && id(path).equals(release.blobIds(tree.commit()).get(path));
  }

  /// The text of a file at a path of the repository; empty if it is missing or too large.
  public String textAt(String place) {
    return tree.findEntry(place)
        .filter(entry -> entry.isBlob() && entry.mode() != Mode.LINK)
        .flatMap(entry -> content(entry, MOST_TEXT))
        .map(bytes -> new String(bytes, UTF_8))
        .orElse("");
  }

  /// Adds the files of these submodules, which git must fetch first. Returns whether there were
  /// any.
  public boolean enter(Predicate<String> wanted) {
    List<String> chosen = submodules.keySet().stream().filter(wanted).toList();
    for (String path : chosen) {
      list(Objects.requireNonNull(submodules.remove(path)) + "/", path + "/", true);
    }
    if (!chosen.isEmpty()) {
      enter(wanted);
    }
    return !chosen.isEmpty();
  }

  private void list(String place, String path, boolean followsFolders) {
    List<Entry> links = new ArrayList<>();
    tree.walk(
        ArchiveMemberPaths.normal(place),
        entry -> {
          if (++visited > MOST_FILES) {
            throw AsamanException.badArchive(
                "the commit", path, "exceeds the limit of " + MOST_FILES + " files");
          }
          String name = path + entry.path().substring(place.length());
          if (entry.mode() == Mode.LINK) {
            links.add(entry);
          } else if (entry.mode() == Mode.SUBMODULE) {
            submodules.put(name, entry.path());
          } else {
            files.put(name, entry);
          }
        });
    tree.prefetch(links);
    for (Entry link : links) {
      String name = path + link.path().substring(place.length());
      resolve(link.path())
          .ifPresent(target -> {
            String targetFolder = ArchiveMemberPaths.asFolder(target.path());
            if (target.isBlob()) {
              files.put(name, target);
            } else if (followsFolders && !link.path().startsWith(targetFolder)) {
              list(targetFolder, name + "/", path.isEmpty());
            }
          });
    }
  }

  /// Follows links as a file system does: `..` after a linked folder leads above its target.
  private Optional<Entry> resolve(String path) {
    Deque<String> rest = new ArrayDeque<>(List.of(path.split("/")));
    String here = "";
    int links = 0;
    while (!rest.isEmpty()) {
      String next = ArchiveMemberPaths.join(here, rest.pop());
      Optional<Entry> entry = tree.findEntry(next);
      if (entry.isPresent() && entry.get().mode() != Mode.LINK) {
        here = next;
        continue;
      }
      Optional<String> target = entry.flatMap(this::target);
      if (target.isEmpty() || ++links > MOST_LINKS) {
        return Optional.empty();
      }
      List.of(target.get().split("/")).reversed().forEach(rest::push);
    }
    return tree.findEntry(here);
  }

  private Optional<String> target(Entry link) {
    return tree.readBlob(link, MOST_TARGET_BYTES)
        .map(bytes -> new String(bytes, UTF_8))
        .filter(text -> !text.startsWith("/"));
  }

  /// The text of a link, if the commit has one at this path.
  public Optional<String> link(String path) {
    return tree.findEntry(top + path)
        .filter(entry -> entry.mode() == Mode.LINK)
        .flatMap(this::target);
  }

  public boolean isSubmodule(String path) {
    return tree.findEntry(top + path).filter(entry -> entry.mode() == Mode.SUBMODULE).isPresent();
  }

  /// The submodule that a path lies in, if git could not fetch it.
  public Optional<GitCommitTree.Submodule> unavailable(String path) {
    return tree.findSubmodule(top + path).filter(module -> module.unavailableReason().isPresent());
  }

  /// The folders above this one that have a file of this name, the nearest first.
  public List<CommitFileTree> outer(Collection<String> names) {
    return ArchiveMemberPaths.above(folder).stream()
        .filter(outer -> names.stream().anyMatch(name -> tree.findEntry(outer + name).isPresent()))
        .map(outer -> new CommitFileTree(tree, outer, release))
        .toList();
  }

  public GitCommitTree commit() {
    return tree;
  }

  /// Empty, or with its last slash.
  public String folder() {
    return folder;
  }

  @Override
  public NavigableSet<String> paths() {
    return files.navigableKeySet();
  }

  @Override
  public FileContentFingerprint fingerprint(String path) {
    String id = id(path);
    return release
        .withId(id)
        .map(release.files()::fingerprint)
        .or(() -> content(path).map(FileContentFingerprint::of))
        .orElseGet(() ->
            new FileContentFingerprint(
                id, id, MOST_TEXT + 1L, false)); // equals no file of the release
  }

  @Override
  public Optional<byte[]> content(String path, int most) {
    return Optional.ofNullable(files.get(path))
        .flatMap(entry -> content(entry, Math.min(most, MOST_TEXT)));
  }

  private Optional<byte[]> content(Entry entry, int most) {
    return release
        .withId(entry.id())
        .map(same -> release.files().content(same, most))
        .orElseGet(() -> tree.readBlob(entry, most));
  }

  @Override
  public void prefetch(Collection<String> paths) {
    tree.prefetch(
        paths.stream()
            .flatMap(path -> Stream.ofNullable(files.get(path)))
            .filter(entry -> release.withId(entry.id()).isEmpty())
            .toList());
  }

  @Override
  public boolean isExecutable(String path) {
    return Objects.requireNonNull(files.get(path), path).mode() == Mode.EXECUTABLE;
  }

  @Override
  public boolean isLink(String path) {
    return link(path).isPresent();
  }
}
