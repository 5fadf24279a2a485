package org.asaman.proof.check.installed;

import java.nio.file.Path;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.formats.wheel.EntryPoints;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.model.FileExecutionRisk;
import org.asaman.proof.model.FindingType;
import org.asaman.proof.model.VerificationFinding;
import org.asaman.proof.project.StaticallyAnalyzedProject;
import org.asaman.proof.rules.DeclaredMachineCodeRule;
import org.asaman.proof.rules.FindingCollector;
import org.asaman.proof.rules.HarmlessDifferenceRuleRegistry;
import org.asaman.proof.rules.PublishedAndExpectedFileTrees;
import org.asaman.proof.tree.DiskFileTree;
import org.asaman.proof.tree.FileContentClassifier;
import org.asaman.proof.tree.FileTree;
import org.asaman.proof.tree.PathMappedFileTree;
import org.asaman.proof.tree.WheelFileTree;

/// Checks that each installed file of the user's own project is a copy from that project, or only
/// leads into it.
final class FirstPartyInstalledFileCheck {
  private static final Pattern FINDER_IMPORT =
      Pattern.compile("import (_\\w+)(; \\1\\.install\\(\\))?");

  private final VirtualEnvironment environment;
  private final DiskFileTree files;
  private final InstalledFirstPartyProject project;
  private final InstalledDistInfo installed;
  private final Optional<Path> wheels;
  private final PublishedAndExpectedFileTrees sides;

  /// @param wheels a folder that is no part of the project, even if it lies there
  FirstPartyInstalledFileCheck(
      VirtualEnvironment environment, InstalledFirstPartyProject project, Optional<Path> wheels) {
    this.environment = environment;
    this.files = environment.files();
    this.project = project;
    this.installed = project.installed();
    this.wheels = wheels;
    NavigableMap<String, String> places = new TreeMap<>();
    installed.recorded().forEach(path -> places.put(wheelPath(path), path));
    StaticallyAnalyzedProject settings = project.settings();
    // An install is for one platform, so the rules let it have the machine code that is declared.
    WheelName name =
        WheelName.parse(
            "%s-%s-py3-none-local.whl"
                .formatted(
                    project.release().name().value().replace('-', '_'),
                    project.release().version()));
    this.sides =
        PublishedAndExpectedFileTrees.ofContents(
            name,
            new PathMappedFileTree(files, places),
            settings.plan().applyTo(settings.files()),
            settings);
  }

  /// The path of an installed file as in [WheelFileTree#installed].
  private String wheelPath(String path) {
    if (path.startsWith(installed.site())) {
      return path.substring(installed.site().length());
    }
    String bin = VirtualEnvironment.bin();
    return WheelFileTree.DATA
        + (path.startsWith(bin) ? "scripts/" + path.substring(bin.length()) : "data/" + path);
  }

  List<EntryPointScript> launchers() {
    return EntryPointScript.of(
        entryPoints().orElse(List.of()).stream().filter(project::declares), environment.python());
  }

  private Optional<List<String>> entryPoints() {
    return files
        .metadata(installed.info() + "entry_points.txt")
        .flatMap(EntryPoints::parse)
        .map(EntryPoints::lines);
  }

  /// Empty if the project explains a file that its `RECORD` lists.
  Optional<VerificationFinding> check(String path) {
    if (path.equals(installed.info() + "entry_points.txt")) {
      return firstFault(path, entryPoints(), project::declares);
    }
    // pdm-backend packs the .gitignore of its build folder into an editable wheel.
    boolean isMetadata = path.startsWith(installed.info()) || wheelPath(path).equals(".gitignore");
    if (isMetadata
        ? FileExecutionRisk.of(wheelPath(path)) == FileExecutionRisk.DATA
        : isCopy(path) || rule(path).isPresent()) {
      return Optional.empty();
    }
    Optional<PthFile> pth = PthFile.at(environment, path);
    return pth.isPresent()
        ? firstFault(path, pth.map(PthFile::lines), this::leadsIntoProject)
        : firstFault(
            path,
            finderTargets(path),
            target -> PthFile.path(target).filter(this::isModuleOfProject).isPresent());
  }

  /// Whether it is machine code that the project declares. Only a build could check its content.
  boolean isCompiled(String path) {
    return DeclaredMachineCodeRule.isMachineCode(files, path)
        && rule(path).equals(Optional.of(FindingType.BUILT_CODE));
  }

  /// @param parts what the file leads to; empty if it has no known form
  private Optional<VerificationFinding> firstFault(
      String path, Optional<List<String>> parts, Predicate<String> allowed) {
    Optional<String> fault =
        parts.isPresent()
            ? parts.get().stream().filter(allowed.negate()).findFirst()
            : sources(path)
                .findFirst()
                .flatMap(source ->
                    FindingCollector.firstAdded(files.head(path, FileTree.MOST_TEXT), source));
    return parts.isPresent() && fault.isEmpty()
        ? Optional.empty()
        : Optional.of(environment.finding(FindingType.INSTALLED_OWN_FILE, path, fault));
  }

  private Stream<byte[]> sources(String path) {
    return project
        .sources(wheelPath(path))
        .flatMap(source -> project.settings().files().content(source).stream());
  }

  private boolean isCopy(String path) {
    return project
            .sources(wheelPath(path))
            .anyMatch(source ->
                files.hasHash(path, project.settings().files().fingerprint(source).sha256()))
        || (path.startsWith(VirtualEnvironment.bin())
            && sources(path)
                .anyMatch(source ->
                    FileContentClassifier.text(source).startsWith("#!")
                        && new InstalledScriptShebangParser(environment)
                            .restore(path, source)
                            .filter(script -> FileContentClassifier.sameLines(script, source))
                            .isPresent()));
  }

  /// The rule for a file that a build writes, such as a version module. No rule may judge a script:
  /// in a wheel, its first line means something else.
  private Optional<FindingType> rule(String path) {
    return HarmlessDifferenceRuleRegistry.explain(sides, wheelPath(path))
        .map(HarmlessDifferenceRuleRegistry.Explanation::rule)
        .filter(rule -> rule == FindingType.BUILT_CODE || path.startsWith(installed.site()));
  }

  private boolean leadsIntoProject(String line) {
    Matcher finder = FINDER_IMPORT.matcher(line);
    return finder.matches()
        ? finderTargets(installed.site() + finder.group(1) + ".py").isPresent()
        : PthFile.path(line).map(Path::normalize).filter(this::isInProject).isPresent();
  }

  private Optional<List<String>> finderTargets(String path) {
    return wheelPath(path).matches("_\\w+\\.py")
        ? EditableImportHookParser.targets(files.text(path))
        : Optional.empty();
  }

  /// setuptools also tries the path with `.py` added, so a link into the project is not enough.
  private boolean isModuleOfProject(Path path) {
    return path.equals(project.folder())
        || (isInProject(path) && isInProject(path.resolveSibling("")));
  }

  private boolean isInProject(Path path) {
    return project.contains(path, wheels);
  }
}
