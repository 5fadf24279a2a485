package org.asaman.sync.install;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.check.input.venv.VirtualEnvironment;
import org.asaman.check.venv.VenvDifferences;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.requirements.PortablePath;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.host.files.AtomicFile;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Lists the packages and files that asaman installed. The list is stored inside the virtual
/// environment, so that it survives when the cache is cleared. asaman uses it to decide what to
/// remove or reinstall, and never for verification.
final class InstallManifest {
  /// The hash and size that `RECORD` lists for an empty file.
  private static final String EMPTY_FILE_FIELDS =
      "sha256=47DEQpj8HBSa-_TImW-5JCeuQeRkm5NMpJWZG3hSuFU,0\n";

  private final Path file;
  private final String input;
  private String saved;

  /// Maps each lock or requirements file to the packages installed for it. An entry without a hash
  /// marks an install that has begun but not finished.
  private final Map<String, Set<String>> packages = new TreeMap<>();

  /// The installed files, and the files that an interrupted run was about to write or remove.
  private final Set<String> files = new TreeSet<>();

  /// Maps the directory of each local project to the files that building it wrote into that
  /// directory, such as `_version.py`.
  private final Map<String, Set<String>> generated = new TreeMap<>();

  /// The files that the last build of a local project installed, and that asaman cannot explain by
  /// the project's source, such as the import hook of a backend. Each entry is the package's
  /// [#identity], a space, and the file's path.
  private final Set<String> unexplained = new TreeSet<>();

  /// Reads the manifest. A missing or corrupt file counts as empty.
  InstallManifest(Path environment, Path input) {
    this.file = environment.resolve(VirtualEnvironment.MANIFEST_FILE_NAME);
    this.input =
        PortablePath.relativize(
            PathCanonicalizer.of(environment), PathCanonicalizer.resolveParent(input));
    this.saved = ProjectDependencyFiles.readText(file);
    try {
      JsonNode root = JsonMapper.shared().readTree(saved);
      root.path("packages").forEachEntry((name, entries) -> packages.put(name, strings(entries)));
      files.addAll(strings(root.path("files")));
      unexplained.addAll(strings(root.path("unexplained")));
      root.path("generated").forEachEntry((folder, paths) -> generated.put(folder, strings(paths)));
    } catch (JacksonException _) {
      packages.clear();
    }
  }

  private static Set<String> strings(JsonNode array) {
    return array
        .valueStream()
        .map(node -> node.asString(""))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /// Returns the release with the hash of its `RECORD`, which changes if another tool reinstalls
  /// it.
  private static String identity(VirtualEnvironment environment, Release release) {
    Path distInfo = environment.distInfoDirectory(release);
    return release
        + " "
        + environment
            .distInfo(release)
            .describeRecord("identity", record -> hashRecord(distInfo, InstallerMark.undo(record)));
  }

  private static String hashRecord(Path distInfo, String record) {
    // `uv sync` 0.14 removes the `REQUESTED` line from an indirect dependency's `RECORD` without
    // reinstalling the package. Put the line back before hashing, so that the hash stays the same.
    String ownLine = distInfo.getFileName() + "/RECORD,,\n";
    String requested = distInfo.getFileName() + "/REQUESTED,";
    if (!record.contains(requested)) {
      record = record.replace(ownLine, ownLine + requested + EMPTY_FILE_FIELDS);
    }
    return Digest.ofUtf8(record).hash();
  }

  /// Whether asaman installed the release for this lock or requirements file.
  boolean isOurs(VirtualEnvironment environment, Release release) {
    Set<String> ours = packages.getOrDefault(input, Set.of());
    return ours.contains(release.toString()) || ours.contains(identity(environment, release));
  }

  /// Whether asaman installed the release for another requirements file that still exists.
  boolean belongsToOtherInput(VirtualEnvironment environment, Release release) {
    return packages.entrySet().stream()
        .filter(entry -> !entry.getKey().equals(input) && inputExists(entry.getKey()))
        .anyMatch(entry -> entry.getValue().contains(identity(environment, release)));
  }

  private boolean inputExists(String path) {
    return PortablePath.parse(path)
        .map(PathCanonicalizer.of(file)::resolveSibling)
        .filter(FileAccessTracker::exists)
        .isPresent();
  }

  /// Returns the paths of the files that asaman installed, in the form that `RECORD` uses.
  Set<String> files() {
    return files;
  }

  /// Returns the files that building the local `project` wrote into its directory, such as
  /// `_version.py`.
  List<Path> generatedFiles(Path project) {
    return generated.getOrDefault(projectKey(project), Set.of()).stream()
        .flatMap(path -> PortablePath.parse(path).stream())
        .map(project::resolve)
        .toList();
  }

  /// Sets the [#generatedFiles] of a project. They are written to disk when [#finish] is called.
  void setGeneratedFiles(Path project, List<Path> paths) {
    generated.put(
        projectKey(project),
        paths.stream()
            .map(path -> PortablePath.relativize(project, path))
            .collect(Collectors.toCollection(TreeSet::new)));
    generated.values().removeIf(Set::isEmpty);
  }

  private String projectKey(Path project) {
    return PortablePath.relativize(PathCanonicalizer.of(file.resolveSibling("")), project);
  }

  /// Whether a local project has a finding that a new build might mend.
  boolean isAltered(VirtualEnvironment environment, VenvDifferences drift, Release release) {
    return drift.findingsByRelease().containsKey(release)
        && !(listFindings(environment, drift, release).allMatch(unexplained::contains)
            && environment.listFilesIfUnmodified(release).isPresent());
  }

  /// Notes the findings that remain after the local projects were built. [#finish] saves them.
  void setUnexplained(
      VirtualEnvironment environment, VenvDifferences drift, List<Release> projects) {
    unexplained.clear();
    projects.forEach(
        release -> listFindings(environment, drift, release).forEach(unexplained::add));
  }

  private static Stream<String> listFindings(
      VirtualEnvironment environment, VenvDifferences drift, Release release) {
    return drift.findingsByRelease().getOrDefault(release, List.of()).stream()
        .map(finding -> identity(environment, release) + " " + finding.path());
  }

  /// Saves the releases and files that are about to change, so an interrupted run can resume.
  void begin(List<Release> releases, List<String> members) {
    releases.forEach(
        release -> packages.computeIfAbsent(input, _ -> new TreeSet<>()).add(release.toString()));
    files.addAll(members);
    save();
  }

  /// Saves the finished installs, and drops the packages that are no longer installed.
  void finish(VirtualEnvironment environment, Predicate<Release> isClaimed) {
    Map<String, Release> installed =
        environment.releases().stream()
            .collect(
                Collectors.toMap(release -> identity(environment, release), release -> release));
    Set<String> ours = packages.computeIfAbsent(input, _ -> new TreeSet<>());
    installed.forEach((identity, release) -> {
      if (ours.contains(release.toString()) || isClaimed.test(release)) {
        ours.add(identity);
      }
    });
    packages.values().forEach(entries -> entries.retainAll(installed.keySet()));
    files.clear();
    packages.values().stream()
        .flatMap(Set::stream)
        .map(installed::get)
        .forEach(release -> files.addAll(environment.listInstalledFiles(release)));
    save();
  }

  private void save() {
    Map<String, Object> fields = new TreeMap<>(Map.of("packages", packages, "files", files));
    if (!unexplained.isEmpty()) {
      fields.put("unexplained", unexplained);
    }
    if (!generated.isEmpty()) {
      fields.put("generated", generated);
    }
    String text = JsonMapper.shared().writeValueAsString(fields);
    if (text.equals(saved)) {
      return;
    }
    ExceptionTranslator.write(
        file,
        Hint.of("check the permissions of its directory"),
        () -> AtomicFile.writeWorldReadable(file, out -> out.write(text.getBytes(UTF_8))));
    saved = text;
  }
}
