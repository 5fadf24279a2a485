package org.asaman.proof.check.installed;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.engine.host.process.OperatingSystem;
import org.asaman.engine.toolchain.python.RequestedPythonVersion;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.project.DirectoryLister;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.requirements.LocalProjectFolder;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.model.FindingHeadlineDetail;
import org.asaman.proof.model.FindingType;
import org.asaman.proof.model.VerificationFinding;
import org.asaman.proof.tree.ArchiveMemberPaths;
import org.asaman.proof.tree.DiskFileTree;

/// The layout and the files of a virtual environment. Paths start at its folder.
public final class VirtualEnvironment {
  public static final String CONFIG = "pyvenv.cfg";

  /// Where `asaman sync` lists what it installed.
  public static final String MANIFEST = "asaman-installed.json";

  private final Path root;
  private final Path realRoot;
  private final String python;
  private final List<String> sites;
  private final DiskFileTree files;
  private final NavigableMap<Release, InstalledDistInfo> packages = new TreeMap<>();
  private final Supplier<List<InstalledFirstPartyProject>> ownProjects =
      new Lazy<>(() -> InstalledFirstPartyProject.in(this));

  private VirtualEnvironment(Path root, String python, List<String> sites) {
    this.root = root;
    this.realRoot = PathCanonicalizer.of(root);
    this.python = python;
    this.sites = sites;
    this.files = DiskFileTree.untrusted(realRoot);
    for (String site : sites) {
      files.below(site).stream()
          .map(path -> ArchiveMemberPaths.top(path.substring(site.length())))
          .distinct()
          .flatMap(folder -> InstalledDistInfo.at(files, site, folder).stream())
          .forEach(found -> packages.putIfAbsent(found.release(), found));
    }
  }

  public static boolean isEnvironment(Path folder) {
    return Files.isRegularFile(folder.resolve(CONFIG));
  }

  public static VirtualEnvironment of(Path root) {
    if (OperatingSystem.isWindows() && Files.isDirectory(root.resolve("Lib/site-packages"))) {
      RequestedPythonVersion python =
          RequestedPythonVersion.fromVirtualEnvironment(root)
              .orElseThrow(() ->
                  AsamanException.badFile(
                      root.resolve(CONFIG),
                      "names no version of Python",
                      Hint.of("make the environment again")));
      return new VirtualEnvironment(
          root, python.minor(), List.of("Lib/site-packages/", "lib/site-packages/"));
    }
    List<String> versions = new ArrayList<>();
    ExceptionTranslator.read(root, () -> DirectoryLister.glob(root.resolve("lib"), "python*"))
        .forEach(folder -> versions.add(String.valueOf(folder.getFileName())));
    if (versions.size() > 1) {
      throw AsamanException.badFile(
          root,
          "has several folders lib/python*",
          Hint.of("remove those that its Python does not use"));
    }
    String version =
        versions.stream()
            .filter(name -> Files.isDirectory(root.resolve("lib", name, "site-packages")))
            .findFirst()
            .orElseThrow(
                () -> AsamanException.badFile(root, "is a virtual environment without packages"));
    return new VirtualEnvironment(
        root,
        version.replace("python", ""),
        Stream.of("lib/", "lib64/").map(lib -> lib + version + "/site-packages/").toList());
  }

  /// Its folder, as the user named it.
  public Path root() {
    return root;
  }

  Path realRoot() {
    return realRoot;
  }

  /// The minor version of its Python.
  public String python() {
    return python;
  }

  public Path sitePackages() {
    return realRoot.resolve(sites.getFirst());
  }

  /// The `site-packages` that holds a path. Some systems have a second one for machine code.
  Optional<String> siteOf(String path) {
    return sites.stream().filter(path::startsWith).findFirst();
  }

  /// The folder of commands.
  static String bin() {
    return OperatingSystem.current().scriptsFolder() + "/";
  }

  DiskFileTree files() {
    return files;
  }

  List<InstalledDistInfo> packages() {
    return List.copyOf(packages.values());
  }

  public List<Release> releases() {
    return List.copyOf(packages.keySet());
  }

  /// The release must be installed.
  InstalledDistInfo installed(Release release) {
    return Objects.requireNonNull(packages.get(release));
  }

  /// The files that the installer wrote for a release, if all are still as its `RECORD` says.
  /// Anybody can rewrite that list, so it proves nothing.
  public Optional<Set<String>> asInstalled(Release release) {
    return installed(release)
        .unchanged()
        .map(paths -> paths.stream().map(this::member).collect(Collectors.toSet()));
  }

  /// The files that a release's `RECORD` lists and that are there, named from `site-packages`.
  public List<String> recorded(Release release) {
    return installed(release).recorded().stream().map(this::member).toList();
  }

  String site() {
    return sites.getFirst();
  }

  /// The `.dist-info` folder of an installed release.
  public Path info(Release release) {
    return realRoot.resolve(installed(release).info());
  }

  /// The folder that its installer noted as the origin of a release.
  public Optional<LocalProjectFolder> origin(Release release) {
    return installed(release)
        .origin()
        .flatMap(note ->
            note.resolveFolder(Path.of(""))
                .map(folder ->
                    new LocalProjectFolder(PathCanonicalizer.of(folder), note.editable())));
  }

  List<InstalledFirstPartyProject> ownProjects() {
    return ownProjects.get();
  }

  /// The releases that were installed from the user's own project folders.
  public List<Release> ownReleases() {
    return ownProjects().stream().map(InstalledFirstPartyProject::release).toList();
  }

  /// The releases whose installer noted no folder, checkout or file as their origin.
  public List<Release> fromIndex() {
    return packages.values().stream()
        .filter(one -> !one.hasDirectUrl())
        .map(InstalledDistInfo::release)
        .toList();
  }

  /// Findings name a file as `RECORD` does: from `site-packages`.
  String member(String path) {
    String site = sites.getFirst();
    return path.startsWith(site)
        ? path.substring(site.length())
        : site.replaceAll("[^/]+", "..") + path;
  }

  VerificationFinding finding(FindingType rule, String path) {
    return VerificationFinding.of(rule, member(path));
  }

  /// A finding that shows the line at fault.
  VerificationFinding finding(FindingType rule, String path, Optional<String> line) {
    return finding(rule, path)
        .naming(
            line.map(text ->
                new FindingHeadlineDetail.AddedLine(
                    DisplayTextSanitizer.truncate(text.strip(), 1000))));
  }
}
