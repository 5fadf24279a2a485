package org.asaman.proof.check.source;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.commons.io.FilenameUtils;
import org.asaman.engine.build.frontend.BuildVariant;
import org.asaman.engine.build.rebuild.PublishedWheelRebuilder;
import org.asaman.formats.config.PackageBuildConfig;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.resource.ClasspathResources;
import org.asaman.proof.model.FindingType;
import org.asaman.proof.model.VerificationFinding;
import org.asaman.proof.tree.CommitFileTree;
import org.asaman.proof.tree.FileContentClassifier;
import org.asaman.proof.tree.FileContentFingerprint;
import org.asaman.proof.tree.ReleaseFilesWithGitBlobIds;
import org.asaman.proof.tree.SdistFileTree;

/// Runs Cython in the sandbox on the commit's `.pyx` files, as publishers do before they build.
/// Clears the leftovers that come out equal byte for byte.
///
/// The release decides only the version of Cython, and which of a few fixed commands runs.
record CythonGeneratedFileVerifier(
    Release release,
    ReleaseFilesWithGitBlobIds files,
    CommitFileTree project,
    PublishedWheelRebuilder builds,
    ReleaseToCommitFindingCollector left) {
  /// Cython cannot take such a path for an option or a pattern.
  private static final Pattern OUTPUT = Pattern.compile("\\w[\\w./-]*\\.(c|cpp)");

  private static final List<String> LANGUAGE_LEVELS = List.of("", "-3");
  private static final int HEAD_BYTES = 100;
  private static final String BACKEND = "cython_backend.py";

  private record Job(String output, Version cython, boolean cythonize) {
    /// The output, then a Python module and its arguments.
    String line(String level) {
      String compiler = output.endsWith(".cpp") ? "cython --cplus" : "cython";
      return String.join(
          " ", output, cythonize ? "Cython.Build.Cythonize" : compiler, level, source(output));
    }
  }

  /// @param built the paths that the commit's own build gives, and so decides
  void run(Set<String> built, Path work) throws IOException, InterruptedException {
    List<Job> jobs = jobs(built);
    if (jobs.isEmpty()) {
      return;
    }
    // One version only, or a release could ask for any number of builds.
    Version cython = jobs.getFirst().cython();
    jobs.removeIf(job -> !job.cython().equals(cython));
    PublishedWheelRebuilder.ToolSelection.Resolved tools =
        new PublishedWheelRebuilder.ToolSelection.Resolved(
            List.of("cython==" + cython, "setuptools"),
            project.commit().time().plus(Duration.ofDays(1)));
    Path wrapper = wrap(work);
    for (String level : LANGUAGE_LEVELS) {
      Files.write(wrapper.resolve("jobs"), jobs.stream().map(job -> job.line(level)).toList());
      Path out = Files.createTempDirectory(work, "out");
      Path archive =
          builds.buildSdist(
              builds.readFolder(wrapper, release, PackageBuildConfig.NONE, out),
              tools,
              BuildVariant.NONE,
              out);
      Map<String, FileContentFingerprint> made;
      try (ReleaseFilesWithGitBlobIds output =
          ReleaseFilesWithGitBlobIds.read(
              String.valueOf(archive.getFileName()), archive, builds.store())) {
        made =
            output.files().paths().stream()
                .collect(Collectors.toMap(path -> path, output.files()::fingerprint));
      }
      for (Job job : List.copyOf(jobs)) {
        FileContentFingerprint file = made.get(job.output());
        if (file != null && file.equals(files.files().fingerprint(job.output()))) {
          left.explained(job.output());
          jobs.remove(job);
        } else if (file != null) {
          left.ledger.notChecked(job.output(), "Cython " + cython + " gives other content");
        }
      }
      if (jobs.isEmpty()) {
        return;
      }
    }
  }

  private List<Job> jobs(Set<String> built) {
    Set<String> paths =
        left.ledger.all().stream()
            .filter(found -> found.rule() == FindingType.NOT_CHECKED)
            .map(VerificationFinding::member)
            .filter(OUTPUT.asMatchPredicate())
            .filter(path -> !built.contains(path) && project.has(source(path)))
            .collect(Collectors.toSet());
    List<Job> jobs = new ArrayList<>();
    if (files.files() instanceof SdistFileTree sdist && !paths.isEmpty()) {
      sdist.pass((path, in) -> {
        if (paths.contains(path)) {
          byte[] head = in.readNBytes(HEAD_BYTES);
          boolean cythonize = FileContentClassifier.text(head).contains("BEGIN: Cython Metadata");
          CythonGeneratedFileDetector.version(head)
              .ifPresent(version -> jobs.add(new Job(path, version, cythonize)));
        }
      });
    }
    return jobs;
  }

  private static String source(String output) {
    return FilenameUtils.removeExtension(output) + ".pyx";
  }

  /// Puts the commit inside a project whose backend runs the jobs.
  private Path wrap(Path work) throws IOException {
    Path wrapper = Files.createDirectory(work.resolve("cython"));
    project.commit().export(Files.createDirectory(wrapper.resolve("tree")));
    Files.writeString(
        wrapper.resolve(BACKEND), ClasspathResources.text("proof/check/source/" + BACKEND));
    Files.writeString(
        wrapper.resolve("pyproject.toml"),
        "[build-system]\nrequires = []\nbuild-backend = 'cython_backend'\nbackend-path = ['.']\n");
    Files.writeString(
        wrapper.resolve("PKG-INFO"),
        "Metadata-Version: 2.1\nName: %s\nVersion: %s\n"
            .formatted(release.name().value(), release.version()));
    Files.writeString(
        wrapper.resolve("name"),
        release.name().value().replace('-', '_') + "-" + release.version());
    Files.writeString(wrapper.resolve("folder"), project.folder());
    return wrapper;
  }
}
