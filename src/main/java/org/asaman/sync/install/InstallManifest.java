package org.asaman.sync.install;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.asaman.engine.store.WholeFile;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.project.ProjectFiles;
import org.asaman.formats.project.RealPath;
import org.asaman.formats.requirements.PortablePath;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.toml.Table;
import org.asaman.proof.check.installed.VirtualEnvironment;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// What asaman installed in an environment. It lies there, and so outlives the cache. It proves
/// nothing: it only lets asaman remove things.
final class InstallManifest {
  private final Path file;
  private final String input;
  private String saved;

  /// For each input file, its installations by their [#identity]. A bare release was about to be
  /// installed.
  private final Map<String, Set<String>> packages = new TreeMap<>();

  /// Their files, and those that a stopped run was about to write or remove.
  private final Set<String> files = new TreeSet<>();

  /// The packages that the advice about uv has named.
  private final Set<String> advised = new TreeSet<>();

  /// A file that is missing or damaged lists nothing.
  InstallManifest(Path environment, Path input) {
    this.file = environment.resolve(VirtualEnvironment.MANIFEST);
    this.input = PortablePath.between(RealPath.of(environment), RealPath.ofEntry(input));
    this.saved = ProjectFiles.start(file, (int) Table.LOCK_LIMIT);
    try {
      JsonNode root = JsonMapper.shared().readTree(saved);
      root.path("packages").forEachEntry((name, all) -> packages.put(name, texts(all)));
      files.addAll(texts(root.path("files")));
      advised.addAll(texts(root.path("advised")));
    } catch (JacksonException _) {
      packages.clear();
    }
  }

  private static Set<String> texts(JsonNode array) {
    return array
        .valueStream()
        .map(node -> node.asString(""))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /// Another installer's copy of the same release has another `RECORD`.
  private static String identity(VirtualEnvironment environment, Release release) {
    String record =
        ProjectFiles.start(environment.info(release).resolve("RECORD"), (int) Table.LOCK_LIMIT);
    return release + " " + Digest.ofUtf8(record).hash();
  }

  /// Whether asaman installed it for this input file.
  boolean isOurs(VirtualEnvironment environment, Release release) {
    Set<String> ours = packages.getOrDefault(input, Set.of());
    return ours.contains(release.toString()) || ours.contains(identity(environment, release));
  }

  /// Whether asaman keeps it for another input file.
  boolean isOfOtherInput(VirtualEnvironment environment, Release release) {
    Map<String, Set<String>> others = new HashMap<>(packages);
    others.remove(input);
    others
        .keySet()
        .removeIf(name ->
            PortablePath.parse(name)
                .map(RealPath.of(file)::resolveSibling)
                .filter(Files::exists)
                .isEmpty());
    return others.values().stream().anyMatch(all -> all.contains(identity(environment, release)));
  }

  /// As `RECORD` names them.
  Set<String> files() {
    return files;
  }

  /// Call it before these releases are installed, and these files are written or removed.
  void expect(List<Release> releases, List<String> members) {
    releases.forEach(
        one -> packages.computeIfAbsent(input, _ -> new TreeSet<>()).add(one.toString()));
    files.addAll(members);
    save();
  }

  /// Adds the `taken` packages to this input's, and forgets all that is no longer installed.
  void finish(VirtualEnvironment environment, Predicate<Release> taken) {
    Map<String, Release> installed =
        environment.releases().stream()
            .collect(
                Collectors.toMap(release -> identity(environment, release), release -> release));
    Set<String> ours = packages.computeIfAbsent(input, _ -> new TreeSet<>());
    installed.forEach((identity, release) -> {
      if (ours.contains(release.toString()) || taken.test(release)) {
        ours.add(identity);
      }
    });
    packages.values().forEach(all -> all.retainAll(installed.keySet()));
    files.clear();
    packages.values().stream()
        .flatMap(Set::stream)
        .map(installed::get)
        .forEach(release -> files.addAll(environment.recorded(release)));
    save();
  }

  /// Returns whether one of the names is new.
  boolean advise(Collection<String> names) {
    boolean any = advised.addAll(names);
    save();
    return any;
  }

  private void save() {
    String text =
        JsonMapper.shared()
            .writeValueAsString(
                new TreeMap<>(Map.of("packages", packages, "files", files, "advised", advised)));
    if (text.equals(saved)) {
      return;
    }
    try {
      WholeFile.publish(file, out -> out.write(text.getBytes(UTF_8)));
      saved = text;
    } catch (IOException e) {
      throw AsamanException.badFile(file, "cannot be written", e, "check its folder's permissions");
    }
  }
}
