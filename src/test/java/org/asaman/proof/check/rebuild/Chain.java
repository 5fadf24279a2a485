package org.asaman.proof.check.rebuild;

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
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.source.git.CachedGitClone;
import org.asaman.engine.source.git.GitCloneCache;
import org.asaman.engine.source.git.GitCommitTree;
import org.asaman.engine.source.git.GitHostAllowlist;
import org.asaman.engine.source.git.GitRefs;
import org.asaman.engine.source.git.GitRemote;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.check.content.ContentCheck;
import org.asaman.proof.check.source.SourceComparison;
import org.asaman.proof.check.source.SourceScreen;
import org.asaman.proof.model.Finding;
import org.asaman.proof.project.Project;
import org.asaman.proof.tree.ReleaseFiles;
import org.asaman.proof.tree.SdistTree;
import org.asaman.proof.tree.WheelTree;

/// Runs the checks of each link on `demo` 1.0. Files are maps of texts, with one character for each
/// byte.
public final class Chain {
  public static final Release RELEASE = Release.parse("demo==1.0");

  private Chain() {}

  public static Path zip(Path folder, String top, Map<String, String> files) throws IOException {
    Path path = Files.createTempFile(folder, "", ".zip");
    try (ZipOutputStream out =
        new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(path)))) {
      for (Map.Entry<String, String> file : files.entrySet()) {
        out.putNextEntry(new ZipEntry(top + file.getKey()));
        out.write(file.getValue().getBytes(ISO_8859_1));
      }
    }
    return path;
  }

  public static SdistTree sdist(DiskCacheStore store, Path sdist) {
    return SdistTree.read(sdist.getFileName().toString(), sdist, store);
  }

  public static List<Finding> quick(DiskCacheStore store, Path sdist, WheelName name, Path wheel) {
    try (SdistTree source = sdist(store, sdist);
        WheelTree files = new WheelTree(name.fileName(), wheel)) {
      return ContentCheck.compare(name, files, Project.read(source, RELEASE)).findings();
    }
  }

  public static List<Finding> rebuild(
      DiskCacheStore store, Path sdist, WheelName name, Path wheel, Path built) {
    try (SdistTree source = sdist(store, sdist);
        WheelTree left = new WheelTree("published", wheel);
        WheelTree right = new WheelTree("rebuilt", built)) {
      WheelPair pair =
          new WheelPair(
              name, left, right, new SdistContent(Map.of()), () -> Project.read(source, RELEASE));
      return Findings.of(pair, WheelFacts.of(wheel), WheelFacts.of(built), List.of()).stream()
          .filter(finding -> finding.isNote() || finding.differs())
          .toList();
    }
  }

  /// @param repository has one commit
  public static List<Finding> repository(
      DiskCacheStore store, Path repository, Path sdist, Path wheel) throws Exception {
    try (CachedGitClone copy =
            new GitCloneCache(
                    store, Map.of("PATH", System.getenv("PATH")), new GitHostAllowlist(List.of()))
                .open(GitRemote.fromUser(repository.toString()));
        ReleaseFiles files = ReleaseFiles.read(sdist.getFileName().toString(), sdist, store);
        WheelTree installed = new WheelTree("wheel", wheel)) {
      List<GitRefs.Ref> branches = copy.refs().branches();
      copy.fetchHistory(branches);
      GitCommitTree tree =
          copy.openTree(
              copy.findCommit(branches.getFirst().commit()).orElseThrow(), Optional.empty());
      SourceComparison.Outcome outcome = SourceScreen.compare(RELEASE, files, tree, "");
      return Stream.of(outcome.findings(), outcome.unchecked(), outcome.strays().in(installed))
          .flatMap(List::stream)
          .toList();
    }
  }
}
