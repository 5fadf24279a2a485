package org.asaman.sync.install;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.requirements.PortablePath;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.host.files.AtomicFile;

/// The editable installs that `setup.py develop` made in an environment. They have no `RECORD`.
record LegacyEditables(Path site, List<EggLink> links) {
  /// Adds the source folders to `sys.path`. Installers leave this file behind when it is empty.
  private static final String PATH_FILE = "easy-install.pth";

  private static final int MAX_BYTES = 1 << 20;

  /// An `.egg-link` file. Line 1 is the source folder, and line 2 the path from it to the project.
  record EggLink(Path file, String sourceFolder, Optional<Path> project) {
    String name() {
      return DisplayTextSanitizer.escape(
          String.valueOf(file.getFileName()).replace(".egg-link", ""));
    }
  }

  static LegacyEditables find(Path site) {
    List<EggLink> links = new ArrayList<>();
    for (Path file : ProjectDependencyFiles.glob(site, "*.egg-link")) {
      List<String> lines = lines(file);
      // Require an absolute path, because Python executes `.pth` lines that start with `import`.
      Optional<Path> source = lines.stream().findFirst().flatMap(PortablePath::parse);
      if (source.filter(Path::isAbsolute).isPresent()) {
        Optional<Path> project =
            PortablePath.parse(String.join("/", lines))
                .map(site::resolve)
                .map(PathCanonicalizer::of);
        links.add(new EggLink(file, lines.getFirst(), project));
      }
    }
    return new LegacyEditables(site, links);
  }

  List<Path> projects() {
    return links.stream().flatMap(link -> link.project().stream()).toList();
  }

  /// Whether `setup.py develop` wrote this file: an `.egg-link`, `easy-install.pth` or a script.
  boolean ownsFile(VerificationFinding stray) {
    Path file = site.resolve(stray.path());
    if (links.isEmpty() || stray.type() != FindingType.INSTALLED_STRAY) {
      return false;
    }
    return stray.path().equals(PATH_FILE)
        ? (file.toFile().length() < MAX_BYTES
            && links.stream().map(EggLink::sourceFolder).toList().containsAll(lines(file)))
        : (links.stream().map(EggLink::file).anyMatch(file::equals)
            || (stray.path().matches("(\\.\\./)+bin/[^/.]+")
                && lines(file).stream()
                    .limit(3)
                    .anyMatch(line -> line.matches("# EASY-INSTALL-[A-Z-]+: '.*"))));
  }

  /// Removes the legacy installs of these projects. Call it after they have been reinstalled.
  void remove(Collection<Path> projects) {
    Path pth = site.resolve(PATH_FILE);
    if (pth.toFile().length() >= MAX_BYTES) {
      return;
    }
    List<String> before = lines(pth);
    List<String> kept = new ArrayList<>(before);
    List<EggLink> obsolete =
        links.stream()
            .filter(link -> link.project().filter(projects::contains).isPresent())
            .toList();
    obsolete.forEach(link -> kept.removeIf(link.sourceFolder()::equals));
    try {
      if (kept.isEmpty()) {
        Files.deleteIfExists(pth);
      } else if (!kept.equals(before)) {
        AtomicFile.replace(pth, out -> out.write((String.join("\n", kept) + "\n").getBytes(UTF_8)));
      }
      for (EggLink link : obsolete) {
        Files.deleteIfExists(link.file());
      }
    } catch (IOException e) {
      throw AsamanException.badFile(
          pth,
          "failed to remove an old editable install",
          e,
          Hint.of("check the permissions of its directory"));
    }
  }

  private static List<String> lines(Path file) {
    return ProjectDependencyFiles.readPrefix(file, MAX_BYTES)
        .lines()
        .map(String::strip)
        .filter(line -> !line.isEmpty())
        .toList();
  }
}
