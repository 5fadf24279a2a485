package org.asaman.sync.install;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.asaman.engine.store.WholeFile;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Printable;
import org.asaman.formats.project.ProjectFiles;
import org.asaman.formats.project.RealPath;
import org.asaman.formats.requirements.PortablePath;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.Rule;

/// The editable installs that `setup.py develop` made in an environment. They have no `RECORD`.
record DevelopInstalls(Path site, List<Link> links) {
  /// Lists their folders of modules. Installers leave it behind when they remove its last line.
  static final String PATH_FILE = "easy-install.pth";

  private static final int MOST_BYTES = 1 << 20;

  /// One `.egg-link`. Its second line leads from the modules to the project.
  record Link(Path file, String modules, Optional<Path> project) {
    String name() {
      return Printable.of(String.valueOf(file.getFileName()).replace(".egg-link", ""));
    }
  }

  static DevelopInstalls in(Path site) {
    List<Link> links = new ArrayList<>();
    for (Path file : ProjectFiles.matching(site, "*.egg-link")) {
      List<String> lines = lines(file);
      // Python runs a line of the list that starts with `import`, so only a whole path counts.
      if (lines.stream()
          .findFirst()
          .flatMap(PortablePath::parse)
          .filter(Path::isAbsolute)
          .isPresent()) {
        links.add(
            new Link(
                file,
                lines.getFirst(),
                PortablePath.parse(String.join("/", lines)).map(site::resolve).map(RealPath::of)));
      }
    }
    return new DevelopInstalls(site, links);
  }

  List<Path> projects() {
    return links.stream().flatMap(link -> link.project().stream()).toList();
  }

  /// Whether a file of no package is one of theirs: a link, the list of their folders, or a
  /// command.
  boolean have(Finding stray) {
    Path file = site.resolve(stray.member());
    if (links.isEmpty() || stray.rule() != Rule.INSTALLED_STRAY) {
      return false;
    }
    return stray.member().equals(PATH_FILE)
        ? (file.toFile().length() < MOST_BYTES
            && links.stream().map(Link::modules).toList().containsAll(lines(file)))
        : (links.stream().map(Link::file).anyMatch(file::equals)
            || (stray.member().matches("(\\.\\./)+bin/[^/.]+")
                && lines(file).stream()
                    .limit(3)
                    .anyMatch(line -> line.matches("# EASY-INSTALL-[A-Z-]+: '.*"))));
  }

  /// Removes the installs of these projects, once they are installed in today's form.
  void remove(Collection<Path> projects) {
    Path list = site.resolve(PATH_FILE);
    if (list.toFile().length() >= MOST_BYTES) {
      return;
    }
    List<String> before = lines(list);
    List<String> left = new ArrayList<>(before);
    List<Link> going =
        links.stream()
            .filter(link -> link.project().filter(projects::contains).isPresent())
            .toList();
    going.forEach(link -> left.removeIf(link.modules()::equals));
    try {
      if (left.isEmpty()) {
        Files.deleteIfExists(list);
      } else if (!left.equals(before)) {
        WholeFile.replace(list, out -> out.write((String.join("\n", left) + "\n").getBytes(UTF_8)));
      }
      for (Link link : going) {
        Files.deleteIfExists(link.file());
      }
    } catch (IOException e) {
      throw AsamanException.badFile(list, "cannot be changed", e, "check its folder's permissions");
    }
  }

  private static List<String> lines(Path file) {
    return ProjectFiles.start(file, MOST_BYTES)
        .lines()
        .map(String::strip)
        .filter(line -> !line.isEmpty())
        .toList();
  }
}
