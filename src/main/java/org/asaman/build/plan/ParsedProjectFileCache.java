package org.asaman.build.plan;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.build.lock.bundle.OfflineBundle;
import org.asaman.build.lock.file.BuildLock;
import org.asaman.build.lock.file.BuildLockFile;
import org.asaman.build.lock.file.BuildLockHeader;
import org.asaman.build.lock.file.DependencySelectionOptions;
import org.asaman.build.lock.file.MultiTargetBuildLock;
import org.asaman.build.request.BuildRequest;
import org.asaman.formats.applock.GroupAndExtraSelection;
import org.asaman.formats.config.PythonVersionName;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.PinnedBuildInputsFile;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.project.BuildLockPaths;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.requirements.RequirementsFile;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.concurrent.ComputeOnceMap;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.pins.ToolchainSpec;
import org.asaman.host.project.DependencyFileCache;
import org.asaman.host.project.ProjectPythonFinder;
import org.asaman.host.python.PythonInterpreter;

/// Caches each dependency file's build lock (`*.build.toml`), in addition to the requirements and
/// settings that [DependencyFileCache] caches.
public final class ParsedProjectFileCache extends DependencyFileCache {
  private final ComputeOnceMap<Path, Optional<BuildLock>> bundleLocks = new ComputeOnceMap<>();
  private final Map<Path, LazyLock> locks = new ConcurrentHashMap<>();

  public ParsedProjectFileCache(Map<String, String> environment, GroupAndExtraSelection selection) {
    super(environment, selection);
  }

  /// A build lock file that is parsed on first use. The file may be missing or corrupt.
  ///
  /// @param content supplies the parsed file, and throws if it is corrupt
  /// @param contentForUpdate supplies the parsed file even if it has Git merge conflicts.
  ///   Conflicting entries are left out, so that the update regenerates them
  public record LazyLock(
      PinnedBuildInputsFile file,
      Supplier<BuildLockHeader> header,
      Supplier<Optional<MultiTargetBuildLock>> content,
      Supplier<Optional<MultiTargetBuildLock>> contentForUpdate) {
    /// Returns the Python and compiler versions that the build lock was created for. The list is
    /// empty unless it was created with `--hermetic`.
    public List<ToolchainSpec> hermeticToolchains() {
      return header.get().hermeticSpecs();
    }

    /// Returns the parsed build lock, or empty if its file is missing or corrupt. Parse errors are
    /// ignored, so that a corrupt build lock can still be replaced.
    public Optional<MultiTargetBuildLock> tryRead() {
      return ExceptionTranslator.tryFind(contentForUpdate);
    }

    public Optional<BuildLock> bestMatch(PythonInterpreter python) {
      return content.get().map(lock -> lock.bestMatch(python.target()));
    }
  }

  public LazyLock lockOf(Path requirements) {
    Path file = BuildLockPaths.pathFor(requirements);
    return cachedLock(file, PinnedBuildInputsFile.Kind.REQUIREMENTS_LOCK, requirements);
  }

  LazyLock lockOfProject(Path folder) {
    Path file = BuildLockPaths.pathForProject(folder);
    return cachedLock(file, PinnedBuildInputsFile.Kind.PROJECT_LOCK, folder);
  }

  private LazyLock cachedLock(Path file, PinnedBuildInputsFile.Kind kind, Path input) {
    return locks.computeIfAbsent(
        file,
        _ -> {
          Lazy<Optional<MultiTargetBuildLock>> content =
              new Lazy<>(() -> BuildLockFile.read(file, input));
          return new LazyLock(
              new PinnedBuildInputsFile(file, kind),
              new Lazy<>(() -> BuildLockFile.readHeader(file, content)),
              content,
              new Lazy<>(() ->
                  ExceptionTranslator.tryGet(content)
                      .orElseGet(() -> BuildLockFile.readForUpdate(file, input))));
        });
  }

  /// Writes a build lock to `file`, and discards the cached copy of that file.
  ///
  /// @return true if the file changed
  public boolean writeLock(
      MultiTargetBuildLock lock, DependencySelectionOptions packageSelection, Path file) {
    locks.remove(file);
    return BuildLockFile.write(lock, packageSelection, file);
  }

  public List<LazyLock> locks(BuildRequest request) {
    return Stream.concat(
            request.requirements().stream().map(this::lockOf),
            request.projects().stream().map(this::lockOfProject))
        .toList();
  }

  /// Imports the files of the `--bundle` archive into the cache, and returns the build lock file
  /// from that archive. Returns empty without `--bundle`, or if the bundle has several targets.
  Optional<BuildLock> loadBundle(BuildRequest request, DiskCacheStore store) {
    return request
        .bundle()
        .flatMap(file ->
            bundleLocks.get(
                file, () -> OfflineBundle.importIntoCache(file, store).readSingleTargetLock()));
  }

  /// Checks the requirements files early, before a Python is downloaded. Throws only for errors
  /// that apply to every Python version, such as a syntax error.
  void validate(BuildRequest request) {
    List<Problem> problems = new ArrayList<>();
    for (Path path : request.requirements()) {
      problems.addAll(parse(path).problems());
      RequirementsFile file = parse(path).requirements().orElse(null);
      if (file != null) {
        List<RequirementLine> lines =
            file.lines().stream()
                .filter(line -> line.target().marker().isEmpty())
                .filter(line -> !(line.target() instanceof RequirementTarget.WorkspaceProject))
                .toList();
        boolean needsHashes = !request.noHash() || file.options().requireHashes();
        problems.addAll(
            findUnbuildable(path, lines, () -> findRequestedPython(request, path), needsHashes));
      }
    }
    AsamanException.throwIfAny(problems);
  }

  /// Returns the version, such as `3.12`, that `--python` or the project's files ask for.
  private Optional<String> findRequestedPython(BuildRequest request, Path input) {
    return request.pythons().stream()
        .filter(PythonVersionName::isValid)
        .map(version -> PythonVersionName.of(version).languageVersion())
        .findFirst()
        .or(() -> new ProjectPythonFinder(List.of(input), environment()).findStatedPython(input));
  }
}
