package org.asaman.host.checkout;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.config.PathGlob;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.requirements.PortablePath;
import org.asaman.host.files.SettingsFiles;
import org.asaman.host.process.OperatingSystem;
import org.asaman.host.sdist.SourceTree;

/// Finds the files in a project's sdist or wheel that its author has not chosen to publish.
///
/// It compares the contents of the archive with the files that the build could read. So it works
/// with any backend, and finds a file under any name. It cannot find a file that the build has
/// changed or embedded in another, so a release also keeps ignored files from its build: see
/// [#hides].
public final class PackedFileCheck {
  /// A file of this size may be just a line break, which does not tell where it came from.
  private static final int MAX_BLANK_BYTES = 2;

  private static final int MAX_SUGGESTED_FILES = 5;

  private final Path project;
  private final Path root;
  private final boolean hasRepository;
  private final boolean forRelease;
  private final ProjectConfig config;
  private final List<Path> wheelFolders;
  private final UntrackedPaths untracked = new UntrackedPaths();

  /// Why a file may not be packed.
  public enum Reason {
    IGNORED("git ignores it"),
    UNTRACKED("git does not track it"),
    OUTSIDE("it links to a file outside the repository"),
    WHEELS("it is in the directory of built wheels");

    private final String description;

    Reason(String description) {
      this.description = description;
    }
  }

  /// A file that may not be packed, and the member of the archive that has its content.
  ///
  /// @param file the path relative to the project
  public record PackedFile(String member, String file, Reason reason) {
    /// Whether the member is at the file's own place, as opposed to being a renamed copy.
    public boolean isInPlace() {
      return placesOf(member).contains(file);
    }

    private String describe() {
      return file + (isInPlace() ? "" : " (packed as " + member + ")") + ": " + reason.description;
    }
  }

  private PackedFileCheck(
      Path project,
      Optional<GitWorkTree> workTree,
      boolean forRelease,
      Map<String, String> environment) {
    this.project = project;
    this.root = workTree.map(GitWorkTree::root).orElse(project);
    this.hasRepository = workTree.isPresent();
    this.forRelease = forRelease;
    this.config = SettingsFiles.in(project);
    this.wheelFolders =
        Stream.concat(
                Stream.of(project.resolve("wheels")),
                config.syncConfigs().stream().map(sync -> config.forInput(sync.input()).output()))
            .map(PathCanonicalizer::of)
            .filter(folder -> !project.startsWith(folder))
            .toList();
    workTree.ifPresent(untracked::add);
    if (workTree.isEmpty() && forRelease && Files.exists(project.resolve(".gitignore"))) {
      untracked.addIgnoredWithoutRepository(project, environment);
    }
  }

  /// Returns the check for a project, or empty for an unpacked sdist. Its build has chosen its
  /// files, whatever a repository around it ignores.
  ///
  /// @param forRelease true to refuse untracked files too
  /// @throws AsamanException if git cannot read the repository
  public static Optional<PackedFileCheck> of(
      Path folder, boolean forRelease, Map<String, String> environment) {
    Path project = ExceptionTranslator.read(folder, () -> folder.toRealPath());
    boolean hasSdistMetadata = Files.exists(project.resolve("PKG-INFO"));
    Optional<GitWorkTree> workTree = Optional.empty();
    try {
      workTree =
          GitWorkTree.findRoot(project)
              .map(root -> GitWorkTree.open(root, environment, OperatingSystem.current()))
              .filter(tree -> tree.owns(project));
    } catch (AsamanException e) {
      Message message =
          Message.of("cannot tell whether the build packs files that git ignores")
              .withCause(ProblemFormatter.message(e.problem()))
              .withHints(
                  Hint.of("make `git status` work in the project, or build a copy without `.git`"));
      if (!hasSdistMetadata) {
        throw AsamanException.usage(message, e);
      }
    }
    return hasSdistMetadata && workTree.filter(tree -> tree.tracksFileIn(project)).isEmpty()
        ? Optional.empty()
        : Optional.of(new PackedFileCheck(project, workTree, forRelease, environment));
  }

  Path project() {
    return project;
  }

  ProjectConfig config() {
    return config;
  }

  /// Returns true for a file that git ignores or that lies outside the repository, unless
  /// `allow-in-archives` names it.
  public boolean hides(Path file) {
    return findReason(PortablePath.relativize(project, file))
        .filter(reason ->
            reason == Reason.WHEELS ? untracked.isIgnored(file) : reason != Reason.UNTRACKED)
        .isPresent();
  }

  /// Returns the paths in a project at which a member of its archives usually lies.
  static List<String> placesOf(String member) {
    return List.of(member, "src/" + member);
  }

  /// Returns the files that `archive` contains although it may not.
  ///
  /// @param inputs the content of the files that the build could read, by path relative to the
  ///   project
  public List<PackedFile> find(SourceTree archive, Map<String, Digest> inputs) {
    Set<Digest> packed = new HashSet<>();
    archive.entries().keySet().forEach(member -> archive.findFile(member).ifPresent(packed::add));
    Set<Digest> publishable = new HashSet<>();
    Map<Digest, Map<String, Reason>> refused = new HashMap<>();
    inputs.forEach((file, content) -> {
      if (packed.contains(content) && !isGitData(file)) {
        findReason(file)
            .ifPresentOrElse(
                reason -> refused.computeIfAbsent(content, _ -> new TreeMap<>()).put(file, reason),
                () -> publishable.add(content));
      }
    });
    List<PackedFile> found = new ArrayList<>();
    archive
        .entries()
        .forEach((member, entry) -> {
          if (entry instanceof SourceTree.Entry.File(Digest content, _)) {
            // Content that may be published anyway counts only at the refused file's own place.
            boolean isDistinctive =
                content.size() > MAX_BLANK_BYTES && !publishable.contains(content);
            List<PackedFile> origins =
                refused.getOrDefault(content, Map.of()).entrySet().stream()
                    .map(file -> new PackedFile(member, file.getKey(), file.getValue()))
                    .toList();
            // Of several files with this content, blame the one at the member's place.
            boolean mayBeCopy = isDistinctive && origins.stream().noneMatch(PackedFile::isInPlace);
            origins.stream().filter(file -> mayBeCopy || file.isInPlace()).forEach(found::add);
          } else if (entry instanceof SourceTree.Entry.Symlink
              && Files.isSymbolicLink(project.resolve(member))) {
            findReason(member)
                .ifPresent(reason -> found.add(new PackedFile(member, member, reason)));
          }
        });
    return found;
  }

  private static boolean isGitData(String file) {
    return ("/" + file + "/").contains("/.git/");
  }

  /// Judges both the file and, if it is reached through a symlink, the file behind that.
  private Optional<Reason> findReason(String file) {
    Path path = project.resolve(file).normalize();
    Path target = ExceptionTranslator.tryRead(() -> path.toRealPath()).orElse(path);
    if (isAllowed(path) || isAllowed(target)) {
      return Optional.empty();
    }
    if (!target.startsWith(root)) {
      // Without a repository, nothing tells whether a licence above the project belongs to it.
      return !hasRepository && CheckoutFileSelector.isDocumentInParentFolder(target, project)
          ? Optional.empty()
          : Optional.of(Reason.OUTSIDE);
    }
    if (isBuiltWheel(target)) {
      return Optional.of(Reason.WHEELS);
    }
    if (untracked.isIgnored(target)
        || (Files.isSymbolicLink(path)
            && untracked.isIgnored(PathCanonicalizer.resolveParent(path)))) {
      return Optional.of(Reason.IGNORED);
    }
    return forRelease && (untracked.contains(path) || untracked.contains(target))
        ? Optional.of(Reason.UNTRACKED)
        : Optional.empty();
  }

  private boolean isAllowed(Path file) {
    return file.startsWith(project)
        && config.allowInArchives().stream()
            .anyMatch(glob -> glob.matches(PortablePath.relativize(project, file)));
  }

  boolean isBuiltWheel(Path file) {
    return wheelFolders.stream().anyMatch(file::startsWith)
        && Stream.of(".whl", ".tar.gz", BuildRecord.SUFFIX).anyMatch(file.toString()::endsWith);
  }

  /// Returns the error for an archive that contains these files.
  public AsamanException refuse(String archiveName, List<PackedFile> files) {
    boolean hasUntracked = files.stream().anyMatch(file -> file.reason() == Reason.UNTRACKED);
    List<String> paths =
        files.stream()
            .map(PackedFile::file)
            .filter(file -> !file.startsWith("../"))
            .distinct()
            .toList();
    return AsamanException.usage(
        Message.of(archiveName + " would contain files that may be private")
            .withAbbreviatedDetails(files.stream().map(PackedFile::describe).distinct().toList())
            .withHints(Hint.onlyIf(hasUntracked, "commit the files that belong to the project"))
            .withHints(
                Hint.of(
                    "exclude private files in your build backend's settings, or move them away"),
                allowHint(paths)));
  }

  Hint allowHint(List<String> paths) {
    List<String> globs =
        paths.size() <= MAX_SUGGESTED_FILES
            ? paths
            : paths.stream().map(file -> file.replaceFirst("/[^/]+$", "/*")).distinct().toList();
    return config
        .settingsFile()
        .globalHint(
            "to publish them, as you would generated assets",
            "allow-in-archives",
            Stream.concat(config.allowInArchives().stream().map(PathGlob::text), globs.stream())
                .toList());
  }
}
