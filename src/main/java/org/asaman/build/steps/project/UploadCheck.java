package org.asaman.build.steps.project;

import java.util.List;
import java.util.Optional;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.project.GitLfsPointerDetector;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.checkout.LocalProjectCheckout;
import org.asaman.host.checkout.PackedFileCheck;
import org.asaman.host.checkout.ReleaseContents;
import org.asaman.host.concurrent.ValueOrProblem;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.sdist.PkgInfoReader;
import org.asaman.host.sdist.SourceTree;

/// Refuses the sdist of a release that should not be uploaded. Its wheels are built from it.
record UploadCheck(String fileName, SourceTree members, DiskCacheStore store) {
  /// @param files empty if the project is an unpacked sdist
  /// @param nameWithoutGit builds the sdist without git's history, and returns its file name
  void run(
      Optional<PackedFileCheck> files,
      LocalProjectCheckout checkout,
      ValueOrProblem.Step<Optional<String>> nameWithoutGit,
      ProgressListener listener)
      throws InterruptedException {
    Optional<Version> version =
        PkgInfoReader.readRelease(members, store, fileName).map(Release::version);
    if (version.isPresent()) {
      if (checkout.isShallowWithoutTag(version.get()) && isFromGit(version.get(), nameWithoutGit)) {
        throw AsamanException.usage(
            Message.of("the build guessed the version " + version.get() + " in a shallow clone")
                .withCause("the version comes from git, and this clone has no such tag")
                .withHints(
                    Hint.command("to get the tags, run", "git", "fetch", "--unshallow", "--tags"),
                    Hint.of("in GitHub Actions, set `fetch-depth: 0` for actions/checkout")));
      }
      AsamanException.throwUsageIf(
          !version.get().equals(version.get().withoutLocal()),
          "the public index refuses the local version " + version.get(),
          Hint.of("if the version comes from git, commit your changes and tag the commit"),
          Hint.of("for an index that takes local versions, run a plain `asaman build .`"));
    }
    requireNoLfsPointer();
    if (files.isPresent()) {
      ReleaseContents contents = new ReleaseContents(files.get(), members);
      contents.requireAllowedFiles(fileName);
      contents.warnOfHiddenAssets(listener);
    }
  }

  /// Whether the version depends on git's history. Version 0 counts too, as backends fall back to
  /// it when they find no tag.
  private boolean isFromGit(Version version, ValueOrProblem.Step<Optional<String>> nameWithoutGit)
      throws InterruptedException {
    return version.equals(Version.parse("0"))
        || !nameWithoutGit.run().equals(Optional.of(fileName));
  }

  private void requireNoLfsPointer() {
    List<String> pointers =
        GitLfsPointerDetector.findPointers(
            members.entries().keySet(),
            (path, maxBytes) ->
                members.findFile(path).filter(file -> file.size() <= maxBytes).map(store::read));
    if (!pointers.isEmpty()) {
      throw AsamanException.usage(
          Message.of(fileName + " would contain Git LFS pointers instead of the files")
              .withAbbreviatedDetails(pointers)
              .withHints(GitLfsPointerDetector.PULL_HINTS));
    }
  }
}
