package org.asaman.host.checkout;

import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.config.PathGlob;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.project.DirectoryLister;
import org.asaman.formats.requirements.PortablePath;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.sdist.SourceTree;

/// Finds what a release lacks, by comparing its archive with the project's folder.
public final class ReleaseContents {
  private final PackedFileCheck check;
  private final SourceTree archive;
  private final Supplier<List<String>> projectFiles = new Lazy<>(this::listProject);

  public ReleaseContents(PackedFileCheck check, SourceTree archive) {
    this.check = check;
    this.archive = archive;
  }

  List<String> projectFiles() {
    return projectFiles.get();
  }

  /// Warns of the ignored files inside a Python package, as they may be generated assets. Compiled
  /// files and names such as `.env` do not count.
  public void warnOfHiddenAssets(ProgressListener listener) {
    Set<String> packed =
        archive.entries().keySet().stream()
            .flatMap(member -> PackedFileCheck.placesOf(member).stream())
            .collect(Collectors.toSet());
    List<String> packages =
        packed.stream()
            .filter(path -> path.endsWith("/__init__.py"))
            .map(ArchiveMemberPaths::parentDirectory)
            .toList();
    List<String> assets =
        projectFiles().stream()
            .filter(file -> !isDotFile(file) && !packed.contains(file))
            .filter(file -> !file.matches("(?s).*\\.(py[cod]|so|dylib|o|c|cpp)"))
            .filter(file -> packages.stream().anyMatch(file::startsWith))
            .filter(file -> check.hides(check.project().resolve(file)))
            .toList();
    if (!assets.isEmpty()) {
      listener.warn(
          Message.of("the release lacks these files of your package, because git ignores them")
              .withAbbreviatedDetails(assets)
              .withHints(check.allowHint(assets)));
    }
  }

  /// Throws if a pattern of `allow-in-archives` matches nothing, or names a file that is not
  /// packed.
  public void requireAllowedFiles(String archiveName) {
    Set<Digest> contents =
        archive.entries().keySet().stream()
            .flatMap(member -> archive.findFile(member).stream())
            .collect(Collectors.toSet());
    Set<String> missing = new TreeSet<>();
    for (PathGlob glob : check.config().allowInArchives()) {
      List<String> files = projectFiles().stream().filter(glob::matches).toList();
      if (files.isEmpty() && archive.entries().keySet().stream().noneMatch(glob::matches)) {
        missing.add(glob.text() + ": no file matches");
      }
      for (String file : files) {
        Path path = check.project().resolve(file);
        // A wildcard also matches strays such as `.DS_Store`, which backends leave out.
        if (!archive.entries().containsKey(file)
            && (!isDotFile(file) || file.equals(glob.text()))
            && !contents.contains(ExceptionTranslator.read(path, () -> Digest.ofFile(path)))) {
          missing.add(file + ": the build backend leaves it out");
        }
      }
    }
    if (!missing.isEmpty()) {
      throw AsamanException.usage(
          Message.of(archiveName + " lacks files that `allow-in-archives` names")
              .withAbbreviatedDetails(List.copyOf(missing))
              .withHints(
                  Hint.of(
                      "generate them, and include them in your backend's settings, such as hatchling's `artifacts`"),
                  Hint.of("or change `allow-in-archives` so that it no longer names them")));
    }
  }

  private static boolean isDotFile(String path) {
    return ("/" + path).contains("/.");
  }

  private List<String> listProject() {
    List<String> files = new ArrayList<>();
    addFiles(check.project(), files);
    return files;
  }

  private void addFiles(Path folder, List<String> files) {
    for (Path path :
        ExceptionTranslator.tryRead(() -> DirectoryLister.list(folder)).orElse(List.of())) {
      if (Files.isRegularFile(path)) {
        files.add(PortablePath.relativize(check.project(), path));
      } else if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)
          && !path.endsWith(".git")
          && !GeneratedDirectoryDetector.isGenerated(path)) {
        addFiles(path, files);
      }
    }
  }
}
