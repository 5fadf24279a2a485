package org.asaman.proof.check.source;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.commons.io.FilenameUtils;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Requirement;
import org.asaman.proof.check.content.CoreMetadata;
import org.asaman.proof.check.content.DeclaredEntryPoints;
import org.asaman.proof.check.content.DeclaredRequirements;
import org.asaman.proof.check.content.EntryPoints;
import org.asaman.proof.check.content.FilePaths;
import org.asaman.proof.check.content.InfoFormats;
import org.asaman.proof.check.content.SdistFiles;
import org.asaman.proof.model.FileRole;
import org.asaman.proof.model.Rule;

/// Checks `PKG-INFO` and `.egg-info`. The uploader writes them, so the commit must declare all that
/// they would install.
final class GeneratedMetadata {
  private static final Pattern PATHS = Pattern.compile("PKG-INFO|.*\\.egg-info/[^/]+");
  private final Release release;
  private final SdistFiles source;
  private final Leftovers left;
  private final CommitRequirements requirements;

  GeneratedMetadata(Release release, SdistFiles source, ProjectTree project, Leftovers left) {
    this.release = release;
    this.source = source;
    this.left = left;
    requirements = new CommitRequirements(source, project);
  }

  static boolean covers(String path) {
    return PATHS.matcher(path).matches();
  }

  void check(String path, byte[] content) {
    left.explained(path);
    String text = new String(content, UTF_8);
    String name = FilePaths.name(path);
    switch (name) {
      case "PKG-INFO", "METADATA" ->
          CoreMetadata.parse(content)
              .readings()
              .forEach(reading -> {
                checkRequirements(path, reading.requirements());
                refuse(
                    path,
                    reading.names().stream()
                        .filter(other -> !other.equals(release.name().value()))
                        .map("Name: "::concat));
              });
      case "requires.txt" -> checkRequirements(path, DeclaredRequirements.eggRequirements(text));
      case "entry_points.txt" ->
          EntryPoints.parse(content)
              .ifPresentOrElse(
                  points -> checkEntryPoints(path, points), () -> left.added(path, content));
      // setuptools packs what this file lists.
      case "SOURCES.txt" ->
          refuse(
              path,
              text.lines()
                  .filter(line ->
                      !line.isEmpty()
                          && !source.has(
                              String.valueOf(
                                  FilenameUtils.normalize(line.replace('\0', '?'), true)))
                          && !line.matches("(?!/|.*\\.\\./)[\\w./ +@-]+")));
      case "top_level.txt" ->
          refuse(
              path,
              text.lines()
                  .filter(
                      line -> !line.matches("[\\w./-]*") || FileRole.runsAtStart(line + ".py")));
      case "namespace_packages.txt" ->
          refuse(
              path,
              text.lines()
                  .filter(line ->
                      !line.isBlank()
                          && !(source.buildFiles().mentions("namespace_packages")
                              && source.buildFiles().mentions(line))));
      default -> {
        if (!InfoFormats.isBuildNote(name, content, _ -> false)) {
          left.added(path, content);
        }
      }
    }
  }

  boolean mayRequire(String line) {
    return requirements.lists(line);
  }

  /// Whether `pyproject.toml` declares `name = target` in any group.
  boolean mayDefine(String entry) {
    return DeclaredEntryPoints.ofProject(source.buildFiles()).stream()
        .anyMatch(line -> line.endsWith("] " + entry));
  }

  private void checkRequirements(String path, Collection<String> lines) {
    List<String> others = lines.stream().filter(line -> !requirements.allows(line)).toList();
    others.stream()
        .findFirst()
        .ifPresent(line ->
            left.add(
                Rule.NOT_CHECKED, path, "only a build can confirm that setup.py requires " + line));
    if (!lines.isEmpty()) { // Older backends list none.
      Set<ProjectName> listed = names(lines.stream()).collect(Collectors.toSet());
      refuse(
          path,
          names(
                  source
                      .buildFiles()
                      .texts("project.dependencies")
                      .filter(line -> !line.contains(";")))
              .filter(name -> !listed.contains(name))
              .map(name -> "without " + name));
    }
    refuse(path, others.stream().filter(line -> !requirements.mayCompute(line)));
  }

  private void checkEntryPoints(String path, EntryPoints points) {
    Set<String> declared = DeclaredEntryPoints.declared(source.buildFiles());
    Set<String> written =
        Stream.concat(
                PythonTokens.of(source.settings("setup.py")).stream()
                    .filter(PythonTokens::isString)
                    .map(PythonTokens::unquoted),
                SetupConfig.options(source.settings("setup.cfg"))
                    .orElse(Map.of())
                    .values()
                    .stream())
            .flatMap(String::lines)
            .map(line -> line.replaceAll("\\s", ""))
            .collect(Collectors.toSet());
    refuse(
        path,
        DeclaredEntryPoints.lines(points).stream()
            .filter(line -> {
              String[] parts = line.substring(1).split("]", 2);
              return !declared.contains(line)
                  && !(source.buildFiles().mentions(parts[0])
                      && written.contains(parts[1].replace(" ", "")));
            }));
  }

  private void refuse(String path, Stream<String> undeclared) {
    undeclared.findFirst().ifPresent(fact -> left.add(Rule.NOT_DECLARED_IN_COMMIT, path, fact));
  }

  private static Stream<ProjectName> names(Stream<String> lines) {
    return lines.flatMap(line -> CommitRequirements.parse(line).stream()).map(Requirement::name);
  }
}
