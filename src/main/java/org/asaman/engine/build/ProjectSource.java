package org.asaman.engine.build;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.asaman.engine.exec.ActionResult;
import org.asaman.engine.fetch.SdistRequest;
import org.asaman.engine.fetch.SourcePackage;
import org.asaman.engine.source.CanonicalSdist;
import org.asaman.formats.archive.CanonicalTarGz;
import org.asaman.formats.archive.CanonicalTarGz.Item;
import org.asaman.formats.config.Config;
import org.asaman.formats.problem.AsamanException;

/// Makes the source distribution of a project's folder: its own build backend does, in a sandbox.
record ProjectSource(RunParts parts) {
  /// Folders that hold what tools made, besides those with a tag or a virtual environment.
  private static final Set<String> MADE = Set.of("__pycache__", "node_modules", ".tox", ".nox");

  private static final String SDIST = "sdist";

  /// What a project is called before its build backend has said its name.
  static final String NAME = "project";

  Path sdist(Path project) throws InterruptedException {
    Path folder = parts.store.temporaryFolder("project");
    SourcePackage source =
        parts.sources.get(new SdistRequest.File(packed(project, folder), Config.NONE));
    return sdist(source, parts.resolved(source, Optional.empty()), BuildVariant.NONE, folder);
  }

  Path sdist(SourcePackage source, RequirementSource tools, BuildVariant variant, Path folder)
      throws InterruptedException {
    ActionResult result =
        parts.attempts.build(source, tools, parts.offered, variant.telling(SDIST, true)).result();
    String name =
        Backend.json(result, "result.json", parts.store)
            .map(answer -> answer.path(SDIST).asString(""))
            .filter(text -> text.matches("[^/]+\\.tar\\.gz"))
            .orElse("");
    if (name.isEmpty() || result.output(BuildActions.OUTPUT + "/" + name).isEmpty()) {
      String what =
          result.exitCode() != 0
                  && Backend.answer(result, parts.store) instanceof Backend.Failed(String why)
              ? why
              : "the build backend made no source distribution";
      throw parts.logs.failed(source, result, what);
    }
    Path made = folder.resolve(name);
    try {
      parts.store.place(
          result.output(BuildActions.OUTPUT + "/" + name).orElseThrow().digest(), made, false);
      Path canonical = Files.createDirectory(folder.resolve("canonical"));
      return CanonicalSdist.write(made, canonical, parts.settings.epoch()).file();
    } catch (IOException e) {
      throw AsamanException.badFile(made, "cannot be written", e, "");
    }
  }

  /// The project as an archive. What has a PKG-INFO says itself which version it is.
  private Path packed(Path project, Path folder) {
    boolean says = Files.exists(project.resolve("PKG-INFO"));
    return pack(project, folder, says ? "source.tar.gz" : NAME + "-0.tar.gz");
  }

  Path pack(Path project, Path folder, String name) {
    Path archive = folder.resolve(name);
    try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(archive))) {
      CanonicalTarGz.write(
          out, members(project), folder.resolve("members"), parts.settings.epoch());
      return archive;
    } catch (IOException e) {
      throw AsamanException.badFile(project, "cannot be read as a project", e, "");
    }
  }

  private static SortedMap<String, Item> members(Path project) throws IOException {
    SortedMap<String, Item> members = new TreeMap<>();
    Files.walkFileTree(
        project,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes facts) {
            boolean made =
                MADE.contains(String.valueOf(folder.getFileName()))
                    || Stream.of("CACHEDIR.TAG", "pyvenv.cfg")
                        .anyMatch(file -> Files.exists(folder.resolve(file)));
            return made && !folder.equals(project)
                ? FileVisitResult.SKIP_SUBTREE
                : FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes facts)
              throws IOException {
            String name = "project/" + project.relativize(file);
            if (facts.isRegularFile()) {
              members.put(name, new Item.File(file, Files.isExecutable(file)));
            } else if (facts.isSymbolicLink() && !Files.readSymbolicLink(file).isAbsolute()) {
              members.put(name, new Item.Link(Files.readSymbolicLink(file).toString()));
            }
            return FileVisitResult.CONTINUE;
          }
        });
    return members;
  }
}
