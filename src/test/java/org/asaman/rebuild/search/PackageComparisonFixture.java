package org.asaman.rebuild.search;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.asaman.check.buildsystem.StaticallyAnalyzedProject;
import org.asaman.check.commit.ReleaseToCommitComparer;
import org.asaman.check.commit.ReleaseToCommitComparerFixture;
import org.asaman.check.compare.filetree.SdistFileTree;
import org.asaman.check.compare.filetree.SdistOrWheelWithGitBlobIds;
import org.asaman.check.compare.filetree.WheelFileTree;
import org.asaman.check.quick.WheelToSdistComparer;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.WheelName;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.git.CachedGitClone;
import org.asaman.host.git.GitCloneCache;
import org.asaman.host.git.GitCommitTree;
import org.asaman.host.git.GitHostAllowlist;
import org.asaman.host.git.GitRefs;
import org.asaman.host.git.GitRemote;

/// Runs three comparisons on the test package `demo` 1.0: sdist with Git commit, wheel with sdist,
/// and wheel with rebuilt wheel.
public final class PackageComparisonFixture {
  public static final Release RELEASE = Release.parse("demo==1.0");

  private PackageComparisonFixture() {}

  /// Writes a temporary zip file and returns its path.
  ///
  /// @param files the content of each file by path, with one character per byte (ISO-8859-1)
  public static Path writeZip(Path directory, String pathPrefix, Map<String, String> files)
      throws IOException {
    Path path = Files.createTempFile(directory, "", ".zip");
    try (ZipOutputStream out =
        new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(path)))) {
      for (Map.Entry<String, String> file : files.entrySet()) {
        out.putNextEntry(new ZipEntry(pathPrefix + file.getKey()));
        out.write(file.getValue().getBytes(ISO_8859_1));
      }
    }
    return path;
  }

  public static SdistFileTree readSdist(DiskCacheStore store, Path sdist) {
    return SdistFileTree.read(sdist.getFileName().toString(), sdist, store);
  }

  public static List<VerificationFinding> runQuickCheck(
      DiskCacheStore store, Path sdist, WheelName name, Path wheel) {
    try (SdistFileTree source = readSdist(store, sdist);
        WheelFileTree files = new WheelFileTree(name.fileName(), wheel)) {
      return WheelToSdistComparer.compare(
              name, files, StaticallyAnalyzedProject.analyze(source, RELEASE))
          .findings();
    }
  }

  public static List<VerificationFinding> compareWithRebuiltWheel(
      DiskCacheStore store, Path sdist, WheelName name, Path wheel, Path rebuiltWheel) {
    try (SdistFileTree source = readSdist(store, sdist);
        WheelFileTree publishedFiles = new WheelFileTree("published", wheel);
        WheelFileTree rebuiltFiles = new WheelFileTree("rebuilt", rebuiltWheel)) {
      PublishedAndRebuiltWheels pair =
          new PublishedAndRebuiltWheels(
              name,
              publishedFiles,
              rebuiltFiles,
              new SdistPathsByHash(Map.of()),
              () -> StaticallyAnalyzedProject.analyze(source, RELEASE));
      return RebuildDifferenceClassifier.createFindings(
              pair,
              WheelArchiveProperties.read(wheel),
              WheelArchiveProperties.read(rebuiltWheel),
              List.of())
          .stream()
          .filter(finding -> finding.isMinor() || finding.isMismatch())
          .toList();
    }
  }

  /// Compares the sdist with the only commit in `repository` and returns the findings.
  public static List<VerificationFinding> compareWithCommit(
      DiskCacheStore store, Path repository, Path sdist, Path wheel) throws Exception {
    try (CachedGitClone clone =
            new GitCloneCache(
                    store, Map.of("PATH", System.getenv("PATH")), new GitHostAllowlist(List.of()))
                .open(GitRemote.fromUser(repository.toString()));
        SdistOrWheelWithGitBlobIds files =
            SdistOrWheelWithGitBlobIds.read(sdist.getFileName().toString(), sdist, store);
        WheelFileTree wheelFiles = new WheelFileTree("wheel", wheel)) {
      List<GitRefs.Ref> branches = clone.refs().branches();
      clone.fetchHistory(branches);
      GitCommitTree tree =
          clone.openTree(
              clone.findCommit(branches.getFirst().commit()).orElseThrow(), Optional.empty());
      ReleaseToCommitComparer.ComparisonResult outcome =
          ReleaseToCommitComparerFixture.compare(RELEASE, files, tree, "");
      return Stream.of(
              outcome.findings(),
              outcome.uncheckedFindings(),
              outcome.uncommittedFileDetector().findUncommittedFiles(wheelFiles))
          .flatMap(List::stream)
          .toList();
    }
  }
}
