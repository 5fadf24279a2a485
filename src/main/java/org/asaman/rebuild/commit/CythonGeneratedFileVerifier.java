package org.asaman.rebuild.commit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.commons.io.FilenameUtils;
import org.asaman.build.buildenv.BuildVariant;
import org.asaman.build.steps.rebuild.PublishedWheelRebuilder;
import org.asaman.check.commit.ReleaseToCommitDifferenceCollector;
import org.asaman.check.compare.filetree.CommitFileTree;
import org.asaman.check.compare.filetree.FileContentClassifier;
import org.asaman.check.compare.filetree.SdistFileTree;
import org.asaman.check.compare.filetree.SdistOrWheelWithGitBlobIds;
import org.asaman.formats.config.PackageBuildConfig;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.python.CythonOutput;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.resource.ClasspathResources;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.VerificationFinding;

/// Verifies the Cython-generated C and C++ files in an sdist by regenerating them from the Git
/// commit's `.pyx` files in a sandbox. A file passes if the output is byte-identical.
record CythonGeneratedFileVerifier(
    Release release,
    SdistOrWheelWithGitBlobIds releaseFiles,
    CommitFileTree commitFiles,
    PublishedWheelRebuilder rebuilder,
    ReleaseToCommitDifferenceCollector collector) {
  /// Matches C and C++ file paths that Cython cannot mistake for a command-line option or a glob.
  private static final Pattern SAFE_OUTPUT_PATH = Pattern.compile("\\w[\\w./-]*\\.(c|cpp)");

  private static final List<String> LANGUAGE_LEVEL_OPTIONS = List.of("", "-3");
  private static final String BACKEND_FILE_NAME = "cython_backend.py";

  private record CythonJob(String outputPath, Version cythonVersion, boolean usesCythonize) {
    /// Formats this Cython job as one line: the output path, followed by the command. An example is
    /// `a.c cython -3 a.pyx`.
    String formatJobLine(String languageLevelOption) {
      // `cython_backend.py` reads these lines in the sandbox.
      String compiler = outputPath.endsWith(".cpp") ? "cython --cplus" : "cython";
      return String.join(
          " ",
          outputPath,
          usesCythonize ? "Cython.Build.Cythonize" : compiler,
          languageLevelOption,
          toPyxPath(outputPath));
    }
  }

  /// Runs Cython on the Git commit, and marks each published C or C++ file as verified if Cython
  /// reproduces it exactly.
  ///
  /// @param alreadyBuiltPaths the files to skip, because a normal build of the commit already
  ///   produced them
  void verify(Set<String> alreadyBuiltPaths, Path workDirectory)
      throws IOException, InterruptedException {
    // The untrusted sdist determines only the Cython version and which of a few fixed commands
    // runs.
    List<CythonJob> jobs = findJobs(alreadyBuiltPaths);
    if (jobs.isEmpty()) {
      return;
    }
    // Use only one Cython version. Otherwise a release could trigger an unlimited number of builds.
    Version cythonVersion = jobs.getFirst().cythonVersion();
    jobs.removeIf(job -> !job.cythonVersion().equals(cythonVersion));
    PublishedWheelRebuilder.ToolSelection.Resolved buildDependencies =
        new PublishedWheelRebuilder.ToolSelection.Resolved(
            List.of("cython==" + cythonVersion, "setuptools"),
            commitFiles.commit().time().plus(Duration.ofDays(1)));
    Path wrapperProject = createWrapperProject(workDirectory);
    for (String languageLevelOption : LANGUAGE_LEVEL_OPTIONS) {
      Files.write(
          wrapperProject.resolve("jobs"),
          jobs.stream().map(job -> job.formatJobLine(languageLevelOption)).toList());
      Path outputDirectory = Files.createTempDirectory(workDirectory, "out");
      Path archive =
          rebuilder.buildSdist(
              rebuilder.readFolder(
                  wrapperProject, release, PackageBuildConfig.NONE, outputDirectory),
              buildDependencies,
              BuildVariant.NONE,
              outputDirectory);
      try (SdistOrWheelWithGitBlobIds output =
          SdistOrWheelWithGitBlobIds.read(
              String.valueOf(archive.getFileName()), archive, rebuilder.store())) {
        for (CythonJob job : List.copyOf(jobs)) {
          String path = job.outputPath();
          if (!output.files().hasFile(path)) {
            continue;
          }
          if (output.files().fingerprint(path).equals(releaseFiles.files().fingerprint(path))) {
            collector.markHarmless(path);
            jobs.remove(job);
          } else {
            collector.findings.addUncheckedFile(
                path, "Cython " + cythonVersion + " gives other content");
          }
        }
      }
      if (jobs.isEmpty()) {
        return;
      }
    }
  }

  private List<CythonJob> findJobs(Set<String> alreadyBuiltPaths) {
    Set<String> paths =
        collector.findings.sortedFindings().stream()
            .filter(finding -> finding.type() == FindingType.NOT_CHECKED)
            .map(VerificationFinding::path)
            .filter(SAFE_OUTPUT_PATH.asMatchPredicate())
            .filter(
                path -> !alreadyBuiltPaths.contains(path) && commitFiles.hasFile(toPyxPath(path)))
            .collect(Collectors.toSet());
    List<CythonJob> jobs = new ArrayList<>();
    if (releaseFiles.files() instanceof SdistFileTree sdist && !paths.isEmpty()) {
      for (String path : sdist.regularFiles().stream().filter(paths::contains).toList()) {
        byte[] head =
            ExceptionTranslator.read(
                path, () -> sdist.openWhole(path), in -> in.readNBytes(CythonOutput.HEAD_BYTES));
        boolean usesCythonize =
            FileContentClassifier.decodeLatin1(head).contains("BEGIN: Cython Metadata");
        CythonOutput.parseVersion(head)
            .ifPresent(version -> jobs.add(new CythonJob(path, version, usesCythonize)));
      }
    }
    return jobs;
  }

  private static String toPyxPath(String outputPath) {
    return FilenameUtils.removeExtension(outputPath) + ".pyx";
  }

  /// Wraps the commit's files in a temporary Python project, so that building this project runs
  /// Cython in the sandbox.
  private Path createWrapperProject(Path workDirectory) throws IOException {
    Path wrapperProject = Files.createDirectory(workDirectory.resolve("cython"));
    commitFiles.commit().export(Files.createDirectory(wrapperProject.resolve("tree")));
    Files.writeString(
        wrapperProject.resolve(BACKEND_FILE_NAME),
        ClasspathResources.text("proof/check/source/" + BACKEND_FILE_NAME));
    Files.writeString(
        wrapperProject.resolve("pyproject.toml"),
        "[build-system]\nrequires = []\nbuild-backend = 'cython_backend'\nbackend-path = ['.']\n");
    Files.writeString(
        wrapperProject.resolve("PKG-INFO"),
        "Metadata-Version: 2.1\nName: %s\nVersion: %s\n"
            .formatted(release.name().value(), release.version()));
    Files.writeString(
        wrapperProject.resolve("name"),
        release.name().value().replace('-', '_') + "-" + release.version());
    Files.writeString(wrapperProject.resolve("folder"), commitFiles.projectDirectory());
    return wrapperProject;
  }
}
