package org.asaman.check.input.venv;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.check.compare.filetree.DiskFileTree;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.project.DirectoryLister;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.requirements.LocalProjectFolder;
import org.asaman.formats.requirements.Release;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.VerificationFindingDetail;
import org.asaman.host.cache.FileFactCache;
import org.asaman.host.cache.TreeSnapshot;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.process.OperatingSystem;
import org.asaman.host.python.RequestedPythonVersion;

/// The layout, files and installed packages of a Python virtual environment. String paths are
/// relative to the environment's root unless stated otherwise.
public final class VirtualEnvironment {
  public static final String CONFIG_FILE_NAME = "pyvenv.cfg";

  /// The file in which `asaman sync` lists the packages that it installed.
  public static final String MANIFEST_FILE_NAME = "asaman-installed.json";

  private final Path root;
  private final Path realRoot;
  private final String pythonVersion;
  private final List<String> sitePackagesPaths;
  private final DiskFileTree files;
  private final NavigableMap<Release, InstalledDistInfo> packages = new TreeMap<>();
  private final Supplier<List<InstalledUserProject>> firstPartyProjects =
      new Lazy<>(() -> InstalledUserProject.findAll(this));

  private final Map<Release, List<String>> installedFiles = new ConcurrentHashMap<>();

  private VirtualEnvironment(
      Path root,
      String pythonVersion,
      List<String> sitePackagesPaths,
      Function<Path, DiskFileTree> scanner) {
    this.root = root;
    this.realRoot = PathCanonicalizer.of(root);
    this.pythonVersion = pythonVersion;
    this.sitePackagesPaths = sitePackagesPaths;
    this.files = scanner.apply(realRoot);
    for (String sitePackagesPath : sitePackagesPaths) {
      files.pathsUnder(sitePackagesPath).stream()
          .map(path ->
              ArchiveMemberPaths.topLevelDirectory(path.substring(sitePackagesPath.length())))
          .distinct()
          .flatMap(directory ->
              InstalledDistInfo.fromDirectory(files, sitePackagesPath, directory).stream())
          .forEach(distInfo -> packages.putIfAbsent(distInfo.release(), distInfo));
    }
  }

  public static boolean isEnvironment(Path directory) {
    return Files.isRegularFile(directory.resolve(CONFIG_FILE_NAME));
  }

  public static VirtualEnvironment of(Path root) {
    return of(root, DiskFileTree::scanUntrusted);
  }

  /// Opens an environment whose unchanged files need not be read again.
  ///
  /// @param snapshot a fresh snapshot of `root`. If it is empty, every file is read
  public static VirtualEnvironment of(
      Path root, Optional<TreeSnapshot> snapshot, FileFactCache facts) {
    return snapshot.isEmpty()
        ? of(root)
        : of(root, realRoot -> DiskFileTree.ofSnapshot(realRoot, snapshot.get(), facts));
  }

  private static VirtualEnvironment of(Path root, Function<Path, DiskFileTree> scanner) {
    if (OperatingSystem.isWindows() && Files.isDirectory(root.resolve("Lib/site-packages"))) {
      RequestedPythonVersion pythonVersion =
          RequestedPythonVersion.fromVirtualEnvironment(root)
              .orElseThrow(() ->
                  AsamanException.badFile(
                      root.resolve(CONFIG_FILE_NAME),
                      "the Python version is missing",
                      Hint.of("recreate the virtual environment")));
      return new VirtualEnvironment(
          root,
          pythonVersion.minor(),
          List.of("Lib/site-packages/", "lib/site-packages/"),
          scanner);
    }
    List<String> pythonDirectoryNames = new ArrayList<>();
    ExceptionTranslator.read(root, () -> DirectoryLister.glob(root.resolve("lib"), "python*"))
        .forEach(directory -> pythonDirectoryNames.add(String.valueOf(directory.getFileName())));
    if (pythonDirectoryNames.size() > 1) {
      throw AsamanException.badFile(
          root,
          Message.of("the virtual environment has several lib/python* directories")
              .withAbbreviatedDetails(pythonDirectoryNames.stream().map("lib/"::concat).toList())
              .withHints(Hint.of("keep only the one for the Python version in its pyvenv.cfg")));
    }
    String pythonDirectoryName =
        pythonDirectoryNames.stream()
            .filter(name -> Files.isDirectory(root.resolve("lib", name, "site-packages")))
            .findFirst()
            .orElseThrow(() ->
                AsamanException.badFile(
                    root,
                    "the virtual environment has no site-packages directory",
                    Hint.of("recreate it, and install your packages")));
    return new VirtualEnvironment(
        root,
        pythonDirectoryName.replace("python", ""),
        Stream.of("lib/", "lib64/")
            .map(lib -> lib + pythonDirectoryName + "/site-packages/")
            .toList(),
        scanner);
  }

  /// Returns the environment's root directory as the user specified it, without resolving symlinks.
  public Path root() {
    return root;
  }

  public Path realRoot() {
    return realRoot;
  }

  /// Returns the environment's Python version, such as `3.12`.
  public String pythonVersion() {
    return pythonVersion;
  }

  public Path sitePackages() {
    return realRoot.resolve(sitePackagesPaths.getFirst());
  }

  /// Returns the `site-packages` directory (under `lib` or `lib64`) that contains `path`, if any.
  /// Some systems install native code under `lib64`.
  public Optional<String> findContainingSitePackages(String path) {
    return sitePackagesPaths.stream().filter(path::startsWith).findFirst();
  }

  /// Returns `bin/`, or `Scripts/` on Windows.
  public static String scriptsDirectory() {
    return OperatingSystem.current().scriptsFolder() + "/";
  }

  public DiskFileTree files() {
    return files;
  }

  public List<InstalledDistInfo> packages() {
    return List.copyOf(packages.values());
  }

  public List<Release> releases() {
    return List.copyOf(packages.keySet());
  }

  /// Returns the `.dist-info` metadata of a release, which must be installed.
  public InstalledDistInfo distInfo(Release release) {
    return Objects.requireNonNull(packages.get(release));
  }

  /// Returns a package's installed files if they all match their hashes in `RECORD`, and empty
  /// otherwise. This detects only accidental changes, because an attacker can rewrite `RECORD` too.
  public Optional<Set<String>> listFilesIfUnmodified(Release release) {
    return distInfo(release)
        .listFilesIfUnmodified()
        .map(paths ->
            paths.stream().map(this::relativizeToSitePackages).collect(Collectors.toSet()));
  }

  /// Returns the existing files that a release's `RECORD` lists, relative to `site-packages`.
  public List<String> listInstalledFiles(Release release) {
    return installedFiles.computeIfAbsent(
        release,
        _ ->
            distInfo(release).listInstalledFiles().stream()
                .map(this::relativizeToSitePackages)
                .toList());
  }

  public String sitePackagesPath() {
    return sitePackagesPaths.getFirst();
  }

  /// Returns the absolute path of an installed release's `.dist-info` directory.
  public Path distInfoDirectory(Release release) {
    return realRoot.resolve(distInfo(release).distInfoPath());
  }

  /// Returns the local directory that a release was installed from, according to its
  /// `direct_url.json`.
  public Optional<LocalProjectFolder> findSourceDirectory(Release release) {
    return distInfo(release)
        .readSourceDirectory()
        .flatMap(directUrl ->
            directUrl
                .resolveFolder(Path.of(""))
                .map(directory ->
                    new LocalProjectFolder(PathCanonicalizer.of(directory), directUrl.editable())));
  }

  public List<InstalledUserProject> firstPartyProjects() {
    return firstPartyProjects.get();
  }

  /// Returns the installed first-party packages, such as a project installed with `pip install -e
  /// .`.
  public List<Release> firstPartyReleases() {
    return firstPartyProjects().stream().map(InstalledUserProject::release).toList();
  }

  /// Returns the releases that were installed from a package index, meaning that they have no
  /// `direct_url.json`.
  public List<Release> releasesFromIndex() {
    return packages.values().stream()
        .filter(distInfo -> !distInfo.hasDirectUrl())
        .map(InstalledDistInfo::release)
        .toList();
  }

  /// Converts a path relative to the environment's root into a path relative to `site-packages`, as
  /// `RECORD` uses.
  public String relativizeToSitePackages(String path) {
    String sitePackagesPath = sitePackagesPaths.getFirst();
    return path.startsWith(sitePackagesPath)
        ? path.substring(sitePackagesPath.length())
        : sitePackagesPath.replaceAll("[^/]+", "..") + path;
  }

  public VerificationFinding createFinding(FindingType findingType, String path) {
    return VerificationFinding.of(findingType, relativizeToSitePackages(path));
  }

  /// Creates a finding for a file, quoting the offending line if one is given.
  public VerificationFinding createFinding(
      FindingType findingType, String path, Optional<String> line) {
    return createFinding(findingType, path)
        .withMessageDetail(
            line.map(text ->
                new VerificationFindingDetail.AddedLine(
                    DisplayTextSanitizer.truncate(text.strip(), 1000))));
  }
}
