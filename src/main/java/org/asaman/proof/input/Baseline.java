package org.asaman.proof.input;

import static org.asaman.formats.problem.AsamanException.refuseIf;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.asaman.engine.service.event.Listener;
import org.asaman.engine.source.git.Git;
import org.asaman.engine.source.git.Revision;
import org.asaman.engine.source.git.RevisionName;
import org.asaman.engine.host.files.Owners;
import org.asaman.formats.config.AcceptedFile;
import org.asaman.formats.config.Config;
import org.asaman.formats.applock.InputReader;
import org.asaman.formats.applock.PackageManager;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Attempt;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.Wording;
import org.asaman.formats.project.InlineScript;
import org.asaman.formats.project.ProjectFiles;
import org.asaman.formats.toml.Table;

/// Finds the earlier state of an input file.
///
/// @param reference a git revision or an older file
public record Baseline(String reference, Map<String, String> environment) {
  private static final List<String> SETTINGS =
      Stream.of(
              List.of("asaman.toml", AcceptedFile.NAME, "pyproject.toml"),
              PackageManager.formats().flatMap(format -> format.settingsFiles().stream()).toList(),
              List.of(".python-version"))
          .flatMap(List::stream)
          .toList();
  private static final long MOST_SETTINGS_BYTES = 4L << 20;

  /// An input file as it was.
  ///
  /// @param file it need not exist
  /// @param root holds the copies of the revision's files
  public record Earlier(Path file, Path root, Optional<Revision> revision) {
    /// Replaces the paths of copies with those of today's files.
    String relocate(String text) {
      return revision
          .map(one -> one.git().folder())
          .map(top ->
              text.replace(root.toUri().toString(), top.toUri().toString())
                  .replace(root.toString(), top.toString()))
          .orElse(text);
    }

    /// Copies the files that a requirements file includes, level by level.
    public void completeIncludes(InputReader reader) {
      if (revision.isPresent() && !InputReader.isLock(file)) {
        Set<Path> asked = new HashSet<>(Set.of(file));
        List<Path> open;
        do {
          open = reader.read(file, new ArrayList<>()).files().stream().filter(asked::add).toList();
          revision.get().copy(open, root);
        } while (!open.isEmpty());
      }
    }

    /// The settings of the revision, with the patches that they name.
    Config settings() {
      return settings(ProjectFiles.besideSettings(file));
    }

    /// The same for those beside a path of the copy.
    public Config settings(Path beside) {
      for (String name : List.of("asaman.toml", "pyproject.toml")) {
        Path path = beside.resolveSibling(name);
        if (Files.isRegularFile(path)) {
          Table all = Table.readSettings(path, MOST_SETTINGS_BYTES);
          Table packages =
              (name.equals("asaman.toml") ? all : all.tableOrEmpty("tool").tableOrEmpty("asaman"))
                  .tableOrEmpty("packages");
          revision
              .orElseThrow()
              .copy(
                  packages.keys().stream()
                      .flatMap(key ->
                          packages
                              .table(key)
                              .parsedAll("patches", patch -> path.resolveSibling(patch))
                              .stream())
                      .toList(),
                  root);
        }
      }
      return Owners.settingsToVerify(beside);
    }
  }

  /// Returns the earlier file, and reports the commit that it is from. Refuses an ambiguous name.
  ///
  /// @param input its folder is a real path
  /// @param scratch an empty folder
  public Earlier of(Path input, Path scratch, Listener listener) throws IOException {
    return of(input, scratch, listener, folder -> Revision.find(folder, reference, environment));
  }

  /// The file as the revision itself has it, and not as its merge base with `HEAD` does.
  public Earlier atTip(Path input, Path scratch, Listener listener) throws IOException {
    return of(input, scratch, listener, folder -> Revision.tip(folder, reference, environment));
  }

  private Earlier of(Path input, Path scratch, Listener listener, Function<Path, Revision> finder)
      throws IOException {
    Revision revision;
    try {
      revision = finder.apply(input.resolveSibling(""));
    } catch (AsamanException e) {
      if (isFile()) {
        refuseIf(
            mayMeanRevision(),
            "--since "
                + reference
                + " is ambiguous: it is a file, but may mean a revision that this clone lacks",
            "fetch the revision and delete the file, or name the file as ./" + reference);
        return ofFile(Path.of(reference), input, scratch);
      }
      throw new AsamanException(
          new Problem.Usage(
              "--since needs a git revision or a regular file: " + Wording.oneLine(e.problem()),
              ""),
          e);
    }
    requireOneMeaning(revision.git());
    listener.note("comparing with commit " + revision.commit() + " (--since " + reference + ")");
    // The search for uv's settings must end here, even if the cache lies in the project.
    Files.createFile(scratch.resolve("pyproject.toml"));
    Path root = Files.createDirectory(scratch.resolve("repository"));
    Path file = root.resolve(revision.pathOf(revision.git().folder().relativize(input)));
    List<Path> files = new ArrayList<>(List.of(file));
    for (Path folder = file.getParent();
        folder != null && folder.startsWith(root);
        folder = folder.getParent()) {
      SETTINGS.stream().map(folder::resolve).forEach(files::add);
    }
    InlineScript.ofLock(input).flatMap(_ -> InlineScript.scriptOf(file)).ifPresent(files::add);
    revision.copy(files, root);
    return new Earlier(file, root, Optional.of(revision));
  }

  private boolean isFile() {
    return Attempt.parse(() -> Path.of(reference)).filter(Files::isRegularFile).isPresent();
  }

  /// The change under review could add a file named `main` to a clone that lacks this branch.
  private boolean mayMeanRevision() {
    Path file = Path.of(reference);
    return !file.isAbsolute()
        && !reference.matches("\\..*|.*\\.(txt|in|lock|toml|old|bak|orig)\\b[^/]*")
        && (RevisionName.in(reference).stream().anyMatch(RevisionName::isConventional)
            || Revision.mayBeCommitted(file, environment));
  }

  private void requireOneMeaning(Git git) {
    for (RevisionName name : RevisionName.in(reference)) {
      List<String> meanings = name.conflicts(git);
      refuseIf(
          !meanings.isEmpty(),
          "--since " + reference + " is ambiguous: it can mean " + String.join(" or ", meanings),
          "delete the tag or branch that you do not mean, or give a full ref name or commit hash");
    }
    refuseIf(
        isFile(),
        "--since " + reference + " is ambiguous: it is both a git revision and a file",
        "give a full ref name or commit hash, or name the file as ./" + reference);
  }

  /// A copy such as `uv.lock.old` has the format of today's file.
  private Earlier ofFile(Path older, Path input, Path scratch) throws IOException {
    refuseIf(
        Files.exists(input) && Files.isSameFile(older, input),
        "--since " + reference + " is the file to verify",
        "name an older copy or a git revision");
    boolean renamed =
        InputReader.isLock(input) && !InputReader.isLock(older) && !reference.endsWith(".txt");
    return new Earlier(
        renamed ? Files.copy(older, scratch.resolve(String.valueOf(input.getFileName()))) : older,
        scratch,
        Optional.empty());
  }

  @Override
  public String toString() {
    return reference;
  }
}
