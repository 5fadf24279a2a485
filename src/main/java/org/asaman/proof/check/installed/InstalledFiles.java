package org.asaman.proof.check.installed;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.commons.io.IOUtils;
import org.asaman.engine.process.ChildProcess;
import org.asaman.engine.process.OperatingSystem;
import org.asaman.engine.python.Interpreter;
import org.asaman.engine.python.PythonRequest;
import org.asaman.engine.store.Resource;
import org.asaman.formats.archive.Limits;
import org.asaman.formats.archive.ZipArchive;
import org.asaman.formats.archive.ZipMember;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Printable;
import org.asaman.formats.project.DirectUrl;
import org.asaman.formats.project.LocalProjects;
import org.asaman.formats.requirements.PortablePath;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Target;
import org.asaman.formats.wheel.RecordFile;
import org.asaman.proof.model.Fact;
import org.asaman.proof.model.FileRole;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.Rule;
import org.asaman.proof.rules.InertFile;
import org.asaman.proof.rules.Ledger;
import org.asaman.proof.tree.Content;
import org.asaman.proof.tree.FilePaths;
import org.asaman.proof.tree.WheelTree;

/// The packages of a virtual environment: what was changed, added or lost after their wheels were
/// installed.
///
/// @param root the environment's folder
/// @param packages where its modules are
/// @param python the minor version of its Python
public record InstalledFiles(Path root, Path packages, String python) {
  private static final Duration LIMIT = Duration.ofMinutes(5);
  private static final int MOST_NOTE = 64 << 20;
  private static final int MOST_COMPARED = 4 << 20;

  /// What installers write, and what they leave out of their lists.
  private static final Pattern WRITTEN =
      Pattern.compile(
          "[^/]+\\.dist-info/(INSTALLER|REQUESTED|RECORD|direct_url\\.json|uv_(cache|build)\\.json)");

  /// What virtualenv puts there: `_virtualenv.pth`, and `_virtualenv.py` of its releases from 20.0
  /// on.
  private static final Set<String> OF_VIRTUALENV =
      Set.of(
          "69ac3d8f27e679c81b94ab30b3b56e9cd138219b1ba94a1fa3606d5a76a1433d",
          "684b8c07932ba4a84ac2e5ae9afe49ef04e92bac3d8d4191d455cf09d093e5fc",
          "6cf30c56faf2a55228914dbbd17f8088ed371ebb08f5e7fa6fd931f913fcaf1d", // of uv
          "ce57d5e0d9b5d7356cb42da7450ba8f9359bdf693e335f4c921626943c77e64d",
          "c9199315871b11b12df226f890a38e66e63191e1adbfb11a66e6861151b33fca",
          "0aeb86546345c1d0fada097536e35525714d5cdbcc2d8eb3f9912a955044fcff",
          "0f20351ea7e90039c46d3fabdef991f28b1e3ff33eb13ee6f0d5cd21ea0e8b14",
          "bec6155ff7bfc88f8e79e481f27fd7ee0a3b40eeca9bfeb41f4c4b997b2f8100");

  private static final Pattern BYTECODE =
      Pattern.compile("(.*/|)__pycache__/([^/]+)\\.cpython-3\\d+(?:\\.opt-(\\d))?\\.pyc");

  private static final Pattern OUTSIDE = Pattern.compile("[^/]+\\.data/(scripts|data)/(.+)");

  /// The second form is for paths that are long or have spaces.
  private static final Pattern SHEBANG =
      Pattern.compile(
          "#!(?:/bin/sh\n'{3}exec' (?:'([^'\n]+)'|\"([^\"$`\\\\\n]+)\"|([\\w/.+@-]+)) \"\\$0\" \"\\$@\"\n' '{3}|([^\r\n]+))\r?\n");

  /// What pytest writes for itself, with its checks in it.
  private static final Pattern OF_PYTEST =
      Pattern.compile("(.*/|)__pycache__/([^/]+)\\.cpython-3\\d+-pytest-[0-9.]+\\.pyc");

  /// Something that is not as a wheel left it.
  ///
  /// @param release whose file it is; empty for one that belongs to no package
  public record Change(Optional<Release> release, Finding finding) {
    Change(Optional<Release> release, String file, Rule rule) {
      this(release, Finding.of(rule, file));
    }
  }

  public static boolean isEnvironment(Path folder) {
    return Files.isRegularFile(folder.resolve("pyvenv.cfg"));
  }

  public static InstalledFiles of(Path root) {
    Path onWindows = root.resolve("Lib/site-packages");
    if (OperatingSystem.isWindows() && Files.isDirectory(onWindows)) {
      return new InstalledFiles(
          root,
          onWindows,
          PythonRequest.ofEnvironment(root)
              .map(PythonRequest::minor)
              .orElseThrow(() ->
                  AsamanException.badFile(
                      root.resolve("pyvenv.cfg"),
                      "names no version of Python",
                      "make the environment again")));
    }
    try (DirectoryStream<Path> all = Files.newDirectoryStream(root.resolve("lib"), "python*")) {
      List<Path> versions = new ArrayList<>();
      all.forEach(versions::add);
      if (versions.size() > 1) {
        throw AsamanException.badFile(
            root, "has several folders lib/python*", "remove those that its Python does not use");
      }
      for (Path version : versions) {
        Path packages = version.resolve("site-packages");
        if (Files.isDirectory(packages)) {
          String python = String.valueOf(version.getFileName()).replace("python", "");
          return new InstalledFiles(root, packages, python);
        }
      }
    } catch (IOException e) {
      throw AsamanException.unreadable(root, e);
    }
    throw AsamanException.badFile(root, "is a virtual environment without packages", "");
  }

  /// The releases that are installed there.
  ///
  /// @param elsewhere those that were installed from a folder, a checkout or a file, as their
  ///   installer noted, or all others
  public List<Release> releases(boolean elsewhere) {
    return infos().entrySet().stream()
        .filter(info -> isFromElsewhere(info.getKey()) == elsewhere)
        .map(Map.Entry::getValue)
        .toList();
  }

  private static boolean isFromElsewhere(Path info) {
    return Files.exists(info.resolve("direct_url.json"));
  }

  /// The `.dist-info` folders.
  private Map<Path, Release> infos() {
    Map<Path, Release> infos = new TreeMap<>();
    try (DirectoryStream<Path> all = Files.newDirectoryStream(packages, "*-*.dist-info")) {
      all.forEach(info -> release(info).ifPresent(release -> infos.put(info, release)));
    } catch (IOException e) {
      throw AsamanException.unreadable(packages, e);
    }
    return infos;
  }

  /// Empty for a folder such as `~ip-24.0.dist-info`: its files then belong to no package.
  private static Optional<Release> release(Path info) {
    String name = String.valueOf(info.getFileName()).replaceFirst("\\.dist-info$", "");
    try {
      return Optional.of(Release.parse(name.replaceFirst("-", "==")));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  /// The releases that were installed from the user's own project folders.
  public List<Release> ownProjects() {
    LocalProjects local = new LocalProjects(Path.of(""), root);
    return infos().entrySet().stream()
        .filter(info ->
            DirectUrl.folder(info.getKey(), info.getValue().name())
                .flatMap(local::identify)
                .filter(Target.OwnProject.class::isInstance)
                .isPresent())
        .map(Map.Entry::getValue)
        .toList();
  }

  /// Compares everything that is there with the wheels that it came from.
  ///
  /// @param wheels the published wheel of each release; what has none is not looked at
  /// @param interpreter compiles modules, to compare their bytecode
  public List<Change> changes(Map<Release, Path> wheels, Interpreter interpreter) {
    try {
      Map<String, Digest> there = files();
      List<Change> changes = new ArrayList<>();
      Map<String, Release> owners = new HashMap<>();
      for (Map.Entry<Release, Path> wheel : wheels.entrySet()) {
        contents(wheel.getValue())
            .forEach((path, digest) -> {
              owners.put(path, wheel.getKey());
              Digest installed = there.get(path);
              if (!digest.equals(installed) && !isInstallerNote(path)) {
                Rule rule = installed == null ? Rule.INSTALLED_REMOVED : Rule.INSTALLED_CHANGED;
                changes.add(
                    new Change(
                        Optional.of(wheel.getKey()),
                        Finding.of(rule, path)
                            .naming(
                                installed == null
                                    ? Optional.empty()
                                    : firstNewLine(wheel.getValue(), path)
                                        .map(Fact.AddedLine::new))));
              }
            });
      }
      Set<String> others = ofOthers(wheels.keySet());
      Map<String, String> compiled = new TreeMap<>();
      for (Map.Entry<String, Digest> file : there.entrySet()) {
        String path = file.getKey();
        Matcher bytecode = BYTECODE.matcher(path);
        if (bytecode.matches() && there.containsKey(source(bytecode))) {
          compiled.put(path, source(bytecode));
        } else if (!owners.containsKey(path)
            && !isOfPytest(path, there.keySet())
            && !others.contains(path)
            && !isLitter(path)
            && !isOfVirtualenv(path, file.getValue().hash())
            && !isInstallerNote(path)) {
          changes.add(new Change(Optional.empty(), path, Rule.INSTALLED_STRAY));
        }
      }
      try (Stream<Path> all = Files.walk(packages)) {
        all.filter(Files::isSymbolicLink)
            .map(link -> PortablePath.between(packages, link))
            .map(path -> new Change(Optional.empty(), path, Rule.INSTALLED_LINK))
            .forEach(changes::add);
      }
      importableAtTop()
          .forEach(path -> changes.add(new Change(Optional.empty(), path, Rule.INSTALLED_STRAY)));
      for (String path : otherBytecode(compiled, interpreter)) {
        String source = compiled.get(path);
        Optional<Release> owner = Optional.ofNullable(owners.get(source));
        changes.add(
            new Change(
                owner,
                Finding.of(Rule.INSTALLED_BYTECODE, path)
                    .naming(Optional.ofNullable(source).map(Fact.SourceFile::new))));
      }
      return changes;
    } catch (IOException e) {
      throw AsamanException.unreadable(packages, e);
    }
  }

  /// On Windows, Python also imports from the top of an environment.
  private List<String> importableAtTop() throws IOException {
    if (!OperatingSystem.isWindows()) {
      return List.of();
    }
    try (Stream<Path> all = Files.walk(root, 2)) {
      return all.map(file -> PortablePath.between(root, file))
          .filter(path -> path.matches("(?i)[^/]+\\.(pth|start|py[cwd]?)|[^/]+/__init__\\.[^/]+"))
          .map("../../"::concat)
          .toList();
    }
  }

  /// The first line of an installed text that the wheel's file lacks.
  private Optional<String> firstNewLine(Path wheel, String path) {
    Path file = packages.resolve(path);
    if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
      return Optional.empty();
    }
    try (WheelTree published = new WheelTree(String.valueOf(wheel.getFileName()), wheel);
        InputStream in = Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS)) {
      byte[] installed = in.readNBytes(MOST_COMPARED);
      return published
          .content(path, MOST_COMPARED)
          .flatMap(bytes -> Ledger.firstAdded(installed, bytes))
          .map(line -> Printable.cut(line.strip(), 1000));
    } catch (IOException e) {
      throw AsamanException.unreadable(file, e);
    }
  }

  private boolean isInstallerNote(String path) {
    if (!WRITTEN.matcher(path).matches()) {
      return false;
    }
    Path file = packages.resolve(path);
    if (!Files.isRegularFile(file)) {
      return true;
    }
    try (InputStream in = Files.newInputStream(file)) {
      byte[] content = in.readNBytes(MOST_NOTE);
      return in.read() < 0
          && (path.endsWith(".json") ? Content.isJson(content) : Content.isPlainText(content));
    } catch (IOException e) {
      throw AsamanException.unreadable(file, e);
    }
  }

  /// Compares the scripts and data files of a wheel, which lie outside the folder of modules.
  public List<Finding> changesOutside(Path wheel) {
    List<Finding> findings = new ArrayList<>();
    try (ZipArchive archive = ZipArchive.open(wheel, Limits.DEFAULT)) {
      for (ZipMember member : archive.members()) {
        Matcher place = OUTSIDE.matcher(member.name());
        if (member.regular() && place.matches()) {
          boolean script = place.group(1).equals("scripts");
          Path file =
              root.resolve(script ? OperatingSystem.current().scripts() : "")
                  .resolve(place.group(2));
          if (!Files.isRegularFile(file) || !isInstalled(archive, member, file, script)) {
            findings.add(
                Finding.of(
                    Files.exists(file) ? Rule.INSTALLED_CHANGED : Rule.INSTALLED_REMOVED,
                    PortablePath.between(packages, file)));
          }
        }
      }
    } catch (IOException e) {
      throw AsamanException.unreadable(root, e);
    }
    return findings;
  }

  /// Installers put the path of their Python into the first line of a script.
  private boolean isInstalled(ZipArchive archive, ZipMember member, Path file, boolean script)
      throws IOException {
    try (InputStream packed = archive.read(member);
        InputStream there = Files.newInputStream(file)) {
      if (!script || Math.max(member.size(), Files.size(file)) > MOST_COMPARED) {
        return IOUtils.contentEquals(packed, there);
      }
      String wanted = new String(packed.readAllBytes(), StandardCharsets.ISO_8859_1);
      String found = new String(there.readAllBytes(), StandardCharsets.ISO_8859_1);
      Matcher start = SHEBANG.matcher(found);
      return wanted.equals(found)
          || (wanted.startsWith("#!python")
              && start.lookingAt()
              && IntStream.rangeClosed(1, start.groupCount())
                  .mapToObj(start::group)
                  .filter(Objects::nonNull)
                  .allMatch(this::isOwnPython)
              && wanted.substring(wanted.indexOf('\n') + 1).equals(found.substring(start.end())));
    }
  }

  private boolean isOwnPython(String bytes) {
    try {
      Path program = Path.of(new String(bytes.getBytes(StandardCharsets.ISO_8859_1), UTF_8));
      return program.isAbsolute()
          && Files.isSameFile(program, root.resolve(OperatingSystem.current().script("python")));
    } catch (IOException | InvalidPathException _) {
      return false;
    }
  }

  /// The files that the installer wrote for a release, if all are still as its `RECORD` says.
  /// Anybody can rewrite that list, so it proves nothing.
  public Optional<Set<String>> asInstalled(Release release) {
    return infos().entrySet().stream()
        .filter(info -> info.getValue().equals(release))
        .findFirst()
        .flatMap(info -> RecordFile.ofUnchanged(info.getKey()));
  }

  /// How many files of a wheel are not installed as it has them.
  public long distance(Path wheel) {
    try {
      long others = 0;
      for (Map.Entry<String, Digest> file : contents(wheel).entrySet()) {
        Path installed = packages.resolve(file.getKey());
        if (!WRITTEN.matcher(file.getKey()).matches()
            && (!Files.isRegularFile(installed)
                || !Digest.ofFile(installed).equals(file.getValue()))) {
          others++;
        }
      }
      return others;
    } catch (IOException e) {
      throw AsamanException.unreadable(packages, e);
    }
  }

  private static String source(Matcher bytecode) {
    return bytecode.group(1) + bytecode.group(2) + ".py";
  }

  private Map<String, Digest> files() throws IOException {
    Map<String, Digest> files = new TreeMap<>();
    try (Stream<Path> all = Files.walk(packages)) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        files.put(PortablePath.between(packages, file), Digest.ofFile(file));
      }
    }
    return files;
  }

  /// What a wheel puts beside the modules, by its place there.
  private static Map<String, Digest> contents(Path wheel) throws IOException {
    Map<String, Digest> contents = new TreeMap<>();
    try (ZipArchive archive = ZipArchive.open(wheel, Limits.DEFAULT)) {
      for (ZipMember member : archive.members()) {
        String path = member.name().replaceFirst("^[^/]+\\.data/(purelib|platlib)/", "");
        if (member.regular() && !path.matches("[^/]+\\.data/.*")) {
          try (InputStream in = archive.read(member)) {
            contents.put(path, Digest.copy(in, OutputStream.nullOutputStream()));
          }
        }
      }
    }
    return contents;
  }

  /// What packages without a published wheel list as theirs. What runs when Python starts counts
  /// only for those that are not from an index, such as projects in development.
  private Set<String> ofOthers(Set<Release> known) throws IOException {
    Set<String> files = new HashSet<>();
    for (Map.Entry<Path, Release> info : infos().entrySet()) {
      Path list = info.getKey().resolve("RECORD");
      if (!known.contains(info.getValue()) && Files.isRegularFile(list)) {
        boolean elsewhere = isFromElsewhere(info.getKey());
        Files.readAllLines(list, UTF_8).stream()
            .map(line -> line.replaceFirst(",[^,]*,\\d*$", ""))
            .map(this::relative)
            .filter(path -> elsewhere || !FileRole.runsAtStart(path))
            .forEach(files::add);
      }
    }
    return files;
  }

  /// A `RECORD` may give absolute paths, as Poetry's does for the project itself.
  private String relative(String recorded) {
    try {
      Path file = Path.of(recorded);
      return file.isAbsolute()
          ? PortablePath.between(packages.toRealPath(), file.toRealPath())
          : recorded;
    } catch (IOException | IllegalArgumentException _) {
      return recorded;
    }
  }

  /// The bytecode that pytest wrote: nobody else can make the same.
  public List<String> ofPytest() {
    try {
      Set<String> there = files().keySet();
      return there.stream().filter(path -> isOfPytest(path, there)).toList();
    } catch (IOException e) {
      throw AsamanException.unreadable(packages, e);
    }
  }

  /// What a file manager has added.
  public List<String> litter() {
    try (Stream<Path> all = Files.walk(packages)) {
      List<String> found =
          new ArrayList<>(
              all.map(file -> PortablePath.between(packages, file))
                  .filter(this::isLitter)
                  .sorted()
                  .toList());
      if (!found.isEmpty()) {
        found.removeAll(ofOthers(Set.of()));
      }
      return found;
    } catch (IOException e) {
      throw AsamanException.unreadable(packages, e);
    }
  }

  /// Whatever reads all files with one suffix reads `._a.txt` too.
  private boolean isLitter(String path) {
    String name = FilePaths.name(path);
    Path file = packages.resolve(path);
    try {
      return InertFile.hasLitterName(name)
          && (!name.startsWith("._") || name.endsWith(".py"))
          && Files.isRegularFile(file)
          && Files.size(file) <= MOST_COMPARED
          && InertFile.hasLitterContent(name, Files.readAllBytes(file));
    } catch (IOException e) {
      throw AsamanException.unreadable(file, e);
    }
  }

  /// virtualenv also leaves an empty file for each package that it installs itself.
  private boolean isOfVirtualenv(String path, String hash) throws IOException {
    return (path.matches("_virtualenv\\.(py|pth)") && OF_VIRTUALENV.contains(hash))
        || (path.matches("[^/]+\\.virtualenv") && Files.size(packages.resolve(path)) == 0);
  }

  private static boolean isOfPytest(String path, Set<String> there) {
    Matcher bytecode = OF_PYTEST.matcher(path);
    return bytecode.matches() && there.contains(source(bytecode));
  }

  /// Those of the compiled modules that are not what their source compiles to. No module is run.
  private List<String> otherBytecode(Map<String, String> compiled, Interpreter interpreter)
      throws IOException {
    if (compiled.isEmpty()) {
      return List.of();
    }
    StringBuilder pairs = new StringBuilder();
    compiled.forEach((bytecode, source) -> pairs.append(bytecode + "\0" + source + "\0"));
    String script = Resource.text(InstalledFiles.class, "other_bytecode.py");
    List<String> command =
        List.of(interpreter.binary().toString(), "-I", "-S", "-Wignore", "-c", script);
    try {
      ChildProcess.Ended ended =
          new ChildProcess(
                  command,
                  interpreter.hostLibraryPath().addTo(Map.of("LC_ALL", "C.UTF-8")),
                  packages,
                  pairs.toString(),
                  LIMIT)
              .limited()
              .run();
      if (ended.exitCode() != 0) {
        return List.copyOf(compiled.keySet()); // what breaks the reader is no honest bytecode
      }
      return Stream.of(ended.output().split("\0")).filter(path -> !path.isEmpty()).toList();
    } catch (TimeoutException _) {
      return List.copyOf(compiled.keySet());
    }
  }
}
