package org.asaman.proof.project;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.formats.python.PythonAstNode;
import org.asaman.formats.wheel.EntryPoints;
import org.asaman.proof.model.FileExecutionRisk;
import org.asaman.proof.tree.ArchiveMemberPaths;

/// setuptools reads `pyproject.toml`, `setup.cfg`, `setup.py` and `MANIFEST.in`. The plan is exact
/// where the script only passes on literals.
final class SetuptoolsBackendSimulator implements BuildBackendSimulator {
  static final String NAME = "setuptools";

  /// Commands that have no part in building a wheel.
  private static final Pattern IDLE_COMMAND =
      Pattern.compile(
          "(?i).*(test|upload|publish|release|clean|lint|doc|sphinx|develop|sdist|verify|coverage).*");

  @Override
  public DeclaredProjectMetadata read(BuildSimulationContext build) {
    build.code().add("setup.py");
    MergedSetuptoolsOptions options =
        new MergedSetuptoolsOptions(build.folder(), build.pyproject());
    SetupPyValueToListConverter values = new SetupPyValueToListConverter(build.folder());
    PartiallyKnownList<String> commands =
        values.entries(options.get("cmdclass"), (name, _) -> PartiallyKnownList.of(List.of(name)));
    boolean custom =
        options.isOpen()
            || options.names("distclass")
            || !commands.possible().stream().allMatch(IDLE_COMMAND.asMatchPredicate());
    if (custom) {
      build.plan().open();
    }
    // versioneer's commands write the version file, and nothing else.
    boolean versioneer =
        values.all(options.get("cmdclass")).stream()
            .anyMatch(new SetupPyExpressionValue.Symbol("versioneer.get_cmdclass")::is);
    List<String> own =
        commands.possible().stream()
            .filter(
                name -> !IDLE_COMMAND.matcher(name).matches() && !(versioneer && name.equals("*")))
            .toList();
    new SetuptoolsFileSelector(build, options, !own.stream().allMatch("build_ext"::equals))
        .install();
    new SetuptoolsExtensionModuleFinder(build, options)
        .declare(
            options.isOpen()
                || options.names("distclass")
                || own.stream()
                    .anyMatch(name -> name.matches("build|build_ext|build_py|bdist_wheel|\\*")));
    versionFiles(build, options);
    options.script.filter(_ -> custom).ifPresent(script -> startFiles(build, script));
    Stream.concat(
            build
                .pyproject()
                .tableAt("tool.setuptools.dynamic.version")
                .optionalString("attr")
                .stream(),
            options
                .config
                .option("metadata", "version")
                .filter(text -> text.startsWith("attr:"))
                .map(text -> text.substring(5).strip())
                .stream())
        .forEach(build.code()::imports);
    return DeclaredProjectMetadata.of(build.pyproject(), metadata(build.folder(), options));
  }

  private static void versionFiles(BuildSimulationContext build, MergedSetuptoolsOptions options) {
    Set<String> files = build.plan().versionFiles;
    Stream.of("versionfile_source", "versionfile_build")
        .flatMap(key -> options.config.option("versioneer", key).stream())
        .map(ArchiveMemberPaths::normal)
        .forEach(files::add);
    new SetupPyValueToListConverter(build.folder())
        .inputs(options.get("use_scm_version")).stream()
            .map(ArchiveMemberPaths::normal)
            .forEach(files::add);
    if (options.get("use_scm_version") instanceof SetupPyExpressionValue.Mapping scm) {
      for (String key : List.of("write_to", "version_file")) {
        build.plan().addVersionTemplate(scm.get(key).asText(), scm.get(key + "_template").asText());
      }
    }
    // The script may write the file itself, or have setuptools-scm write it.
    options.script.stream()
        .flatMap(script -> script.walk().stream())
        .filter(node ->
            node.kind() == PythonAstNode.Kind.STRING
                && node.text().matches("(?i)[\\w./-]*version[\\w.-]*"))
        .forEach(node -> files.add(ArchiveMemberPaths.normal(node.text())));
  }

  /// A command of the project's own may install a `.pth` file that it names, or spell one out.
  private static void startFiles(BuildSimulationContext build, PythonAstNode script) {
    for (PythonAstNode command :
        script.walk().stream().filter(node -> node.kind() == PythonAstNode.Kind.CLASS).toList()) {
      Map<String, String> constants = new HashMap<>();
      for (PythonAstNode node : command.walk()) {
        build.folder().spend(50);
        if (node.kind() == PythonAstNode.Kind.STRING && FileExecutionRisk.isSiteFile(node.text())) {
          Stream.of(node.text(), "src/" + node.text())
              .filter(build.folder()::has)
              .forEach(path ->
                  build
                      .plan()
                      .install(
                          ArchiveMemberPaths.name(path),
                          ArchiveMemberPaths.normal(path),
                          PredictedWheelContents.Need.OPTIONAL));
        } else if (node.kind() == PythonAstNode.Kind.ASSIGN
            && node.child(0).text().startsWith("_pth_")) {
          node.walk().stream()
              .filter(part -> part.kind() == PythonAstNode.Kind.STRING)
              .findFirst()
              .ifPresent(text -> constants.put(node.child(0).text(), text.text()));
        }
      }
      if (constants.containsKey("_pth_name")) {
        build
            .plan()
            .written
            .put(
                constants.get("_pth_name") + ".pth",
                constants
                    .getOrDefault("_pth_contents", "")
                    .stripIndent()
                    .stripLeading()
                    .replace("\n", "; "));
      }
    }
  }

  static DeclaredProjectMetadata metadata(
      TrackingProjectFileReader folder, MergedSetuptoolsOptions options) {
    SetupPyValueToListConverter values = new SetupPyValueToListConverter(folder);
    PartiallyKnownList<DeclaredRequirement> extras =
        values.entries(
            options.get("extras_require"),
            (extra, lines) ->
                requirements(folder, lines)
                    .map(line ->
                        extra.equals("*") ? line.when("extra != ''") : line.forExtra(extra)));
    PartiallyKnownList<String> points =
        values.any(
            options.get("entry_points").options().stream()
                .map(value ->
                    value instanceof SetupPyExpressionValue.Text(String text)
                        ? PartiallyKnownList.of(EntryPoints.parseLeniently(text).toList())
                        : values.entries(
                            value,
                            (group, lines) ->
                                values
                                    .strings(lines)
                                    .flatMap(text ->
                                        EntryPoints.parseLeniently("[" + group + "]\n" + text))))
                .toList(),
            String::equals);
    // pbr reads a section of its own.
    List<String> ofPlugIn =
        options.config.section("entry_points").entrySet().stream()
            .filter(_ -> options.isOpen())
            .flatMap(group ->
                EntryPoints.parseLeniently("[" + group.getKey() + "]\n" + group.getValue()))
            .toList();
    boolean tagged =
        options.names("use_scm_version")
            || options
                .config
                .option("egg_info", "tag_build")
                .filter(tag -> !tag.isEmpty())
                .isPresent();
    return new DeclaredProjectMetadata(
        options.get("name").asText(),
        options.get("version").asText().filter(_ -> !tagged),
        options.get("python_requires").asText().flatMap(DeclaredRequirement::specifiers),
        requirements(
                folder,
                options.names("pbr")
                    ? SetupPyExpressionValue.list(
                        Stream.of(
                            options.get("install_requires").maybe(),
                            new SetupPyExpressionValue.Unknown(
                                List.of(new SetupPyExpressionValue.Text("requirements.txt")))))
                    : options.get("install_requires"))
            .plus(extras.closed()),
        points.plus(PartiallyKnownList.of(ofPlugIn).doubtful()),
        extras.open());
  }

  /// Where code computes the list, the lines and files that it starts from are possible.
  private static PartiallyKnownList<DeclaredRequirement> requirements(
      TrackingProjectFileReader folder, SetupPyExpressionValue value) {
    SetupPyValueToListConverter values = new SetupPyValueToListConverter(folder);
    PartiallyKnownList<DeclaredRequirement> lines =
        values.strings(value).flatMap(DeclaredRequirement::lines);
    if (!lines.open() && lines.possible().stream().allMatch(DeclaredRequirement::isReadable)) {
      return lines;
    }
    return lines
        .plus(PartiallyKnownList.unknown())
        .plus(
            PartiallyKnownList.of(values.inputs(value))
                .doubtful()
                .flatMap(text ->
                    DeclaredRequirement.lines(
                        text.matches(".*\\.(txt|in|pip)") ? folder.text(text) : text)))
        .flatMap(line -> Stream.of(line).filter(DeclaredRequirement::isReadable));
  }
}
