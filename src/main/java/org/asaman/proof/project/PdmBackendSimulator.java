package org.asaman.proof.project;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.proof.tree.ArchiveMemberPaths;

/// pdm-backend collects the files that its patterns name. The more specific pattern wins.
final class PdmBackendSimulator implements BuildBackendSimulator {
  private static final Comparator<String> WEIGHT =
      Comparator.comparingInt((String pattern) -> parts(pattern).size())
          .thenComparingInt(pattern ->
              -parts(pattern).stream()
                  .mapToInt(
                      part -> part.equals("**") ? 2 : BoundedGlobMatcher.isPattern(part) ? 1 : 0)
                  .sum());

  @Override
  public DeclaredProjectMetadata read(BuildSimulationContext build) {
    TrackingProjectFileReader folder = build.folder();
    PredictedWheelContents plan = build.plan();
    TomlTableReader pdm = build.pyproject().tableAt("tool.pdm");
    // pdm-pep517 had these options one table higher, and `build` named a script.
    TomlTableReader settings = pdm.isTable("build") ? pdm.table("build") : pdm;
    List<String> includes = new ArrayList<>(settings.strings("includes"));
    List<String> excludes = new ArrayList<>(settings.strings("excludes"));
    boolean inSrc =
        includes.isEmpty()
            ? folder.hasFolder("src")
            : includes.stream().anyMatch(path -> parts(path).getFirst().equals("src"))
                && !excludes.contains("src")
                && !excludes.contains("src/");
    String root = settings.optionalString("package-dir").orElse(inSrc ? "src" : "");
    if (includes.isEmpty()) {
      folder.children(root).stream()
          .filter(path ->
              folder.has(path + "/__init__.py")
                  || (path.endsWith("-stubs") && folder.has(path + "/__init__.pyi")))
          .forEach(includes::add);
    }
    if (includes.isEmpty()) {
      includes.add(ArchiveMemberPaths.join(root, "*.py"));
    }
    List<String> sourceOnly =
        settings.strings("source-includes").isEmpty()
            ? List.of("tests")
            : settings.strings("source-includes");
    includes.addAll(sourceOnly);
    Set<String> packed = collect(folder, includes, excludes, WEIGHT.reversed());
    plan.unpacked = path -> !packed.contains(path);
    excludes.addAll(sourceOnly);
    // If several patterns name a path, chance decides which one counts.
    collect(folder, includes, excludes, WEIGHT)
        .forEach(path ->
            plan.install(
                TrackingProjectFileReader.inside(root, path),
                path,
                PredictedWheelContents.Need.OPTIONAL));
    collect(folder, includes, excludes, WEIGHT.reversed())
        .forEach(path -> plan.install(TrackingProjectFileReader.inside(root, path), path));
    installWheelData(folder, plan, settings.tableAt("wheel-data"));
    pdm.tableAt("version")
        .optionalString("write_to")
        .ifPresent(path -> plan.versionFiles.add(ArchiveMemberPaths.join(root, path)));
    build.code().add(settings.optionalString("custom-hook").orElse("pdm_build.py"));
    if (settings.isTrue("run-setuptools")) {
      build.code().add("setup.py");
    }
    DeclaredProjectMetadata metadata =
        DeclaredProjectMetadata.of(build.pyproject(), DeclaredProjectMetadata.UNKNOWN);
    if (build.code().files().isEmpty()
        && !settings.isTrue("run-setuptools")
        && build.tools().stream()
            .allMatch(tool -> tool.matches("pdm-(backend|pep517)|wheel|setuptools"))) {
      return metadata;
    }
    plan.open();
    plan.compiled.assumeFromSources(folder);
    // A hook may change even static metadata.
    return metadata.plus(PartiallyKnownList.unknown(), PartiallyKnownList.of(List.of()));
  }

  private static void installWheelData(
      TrackingProjectFileReader folder, PredictedWheelContents plan, TomlTableReader data) {
    for (String scheme : data.keys()) {
      data.mapStringsAndTables(
              scheme,
              path -> List.of(path, ""),
              entry ->
                  List.of(entry.string("path"), entry.optionalString("relative-to").orElse("")))
          .forEach(entry ->
              folder
                  .globFiles(entry.getFirst(), true)
                  .forEach(path ->
                      plan.install(
                          ".data/"
                              + scheme
                              + "/"
                              + (entry.getLast().isEmpty()
                                  ? ArchiveMemberPaths.name(path)
                                  : TrackingProjectFileReader.inside(entry.getLast(), path)),
                          path)));
    }
  }

  /// @param order by which the greatest of the includes that name a path counts
  private static Set<String> collect(
      TrackingProjectFileReader folder,
      List<String> includes,
      List<String> excludes,
      Comparator<String> order) {
    Map<String, String> excluded = expand(folder, excludes, order.reversed());
    Map<String, String> included = expand(folder, includes, order);
    included
        .entrySet()
        .removeIf(path ->
            excluded.containsKey(path.getKey())
                && WEIGHT.compare(path.getValue(), excluded.getOrDefault(path.getKey(), "")) <= 0);
    excluded.keySet().removeAll(included.keySet());
    return included.keySet().stream()
        .flatMap(path ->
            folder.files(path).stream()
                .filter(file ->
                    file.equals(path)
                        || (!file.endsWith(".pyc")
                            && Stream.concat(
                                    Stream.of(file),
                                    ArchiveMemberPaths.above(file).stream()
                                        .map(ArchiveMemberPaths::normal))
                                .noneMatch(excluded::containsKey))))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /// The pattern that names each path.
  private static Map<String, String> expand(
      TrackingProjectFileReader folder, List<String> patterns, Comparator<String> order) {
    Map<String, String> paths = new HashMap<>();
    patterns.stream()
        .sorted(order)
        .forEach(pattern -> folder.glob(pattern, false).forEach(path -> paths.put(path, pattern)));
    return paths;
  }

  private static List<String> parts(String pattern) {
    return List.of(ArchiveMemberPaths.normal(pattern).split("/"));
  }
}
