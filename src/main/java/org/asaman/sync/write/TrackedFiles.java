package org.asaman.sync.write;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.project.ProjectRootFinder;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.git.GitRunner;
import org.asaman.sync.read.ProjectGit;

/// What git has of the files in the wheel folder.
public final class TrackedFiles {
  private final GitRunner git;
  private final Supplier<Map<String, String>> blobIds;

  public TrackedFiles(Path folder, Map<String, String> environment) {
    git = new ProjectGit(folder, environment).git();
    blobIds = new Lazy<>(this::readBlobIds);
  }

  /// Returns the given files that git tracks.
  public List<Path> among(List<Path> files) {
    if (files.isEmpty() || !isInRepository()) {
      return List.of();
    }
    List<String> names = listNames();
    return files.stream()
        .filter(file -> names.contains(String.valueOf(file.getFileName())))
        .toList();
  }

  /// Whether git tracks a build record in the folder, even one that was deleted from disk.
  boolean hasBuildRecords() {
    return isInRepository()
        && ExceptionTranslator.tryGet(this::listNames).orElse(List.of()).stream()
            .anyMatch(name -> name.endsWith(BuildRecord.SUFFIX));
  }

  private List<String> listNames() {
    return git.runForEntries("ls-files", "-z");
  }

  /// Whether the current commit has this file with exactly its present bytes.
  boolean canRestore(Path file) {
    String id = isInRepository() ? blobIds.get().get(String.valueOf(file.getFileName())) : null;
    return id != null && ProjectGit.hasBlobId(file, id);
  }

  /// Maps file names to git's blob IDs. It is empty if git fails, as before the first commit.
  private Map<String, String> readBlobIds() {
    return ExceptionTranslator.tryGet(() -> git.runForEntries("ls-tree", "-z", "HEAD")).stream()
        .flatMap(List::stream)
        .map(entry -> entry.split("[ \t]", 4)) // mode, type, ID, name
        .filter(fields -> fields.length == 4)
        .collect(Collectors.toMap(fields -> fields[3], fields -> fields[2], (first, _) -> first));
  }

  private boolean isInRepository() {
    return ProjectRootFinder.isInRepository(git.folder());
  }
}
