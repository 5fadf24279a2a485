package org.asaman.build.source.fetch;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import org.asaman.build.source.patch.PatchApplier;
import org.asaman.build.source.patch.PatchException;
import org.asaman.build.source.patch.PatchReport;
import org.asaman.formats.config.PackageBuildConfig.Patch;
import org.asaman.formats.config.PatchLocking;
import org.asaman.formats.problem.Message;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.sdist.SdistReader;
import org.asaman.host.sdist.SourceTree;

/// The files of an sdist before and after each of the user's patches.
///
/// @param sdist the files of the sdist alone
/// @param unpatched the sdist with the user's extra `sources`
public record PatchedSource(SdistReader.Contents sdist, SourceTree unpatched, List<Step> steps) {
  /// The result of applying one patch.
  ///
  /// @param misreading a warning that the patch was probably misapplied. It is present if an older
  ///   build lock required the lenient patch rules, and the strict rules would reject the patch or
  ///   produce different files
  public record Step(
      Patch patch,
      SourceTree before,
      SourceTree after,
      PatchReport report,
      Optional<Message> misreading) {
    /// Applies a patch with strict or lenient rules, as its entry in the build lock specifies.
    ///
    /// @throws PatchException if the patch does not apply
    static Step apply(Patch patch, byte[] content, SourceTree before, DiskCacheStore store) {
      if (patch.locking() != PatchLocking.LENIENT) {
        byte[] bytes = patch.isPinned() ? addMissingByteOrderMark(content) : content;
        PatchApplier.Result result = PatchApplier.apply(patch.name(), bytes, before, store);
        return new Step(patch, before, result.tree(), result.report(), Optional.empty());
      }
      PatchApplier.Result result =
          PatchApplier.applyLeniently(patch.name(), content, before, store);
      Optional<Message> misreading = findMisreading(patch, content, before, result.tree(), store);
      return new Step(patch, before, result.tree(), result.report(), misreading);
    }

    /// Up to version 1.2.0, asaman read a patch as UTF-16 if exactly one of its first two bytes was
    /// NUL. A build lock that pins such a patch must keep giving the same wheel.
    private static byte[] addMissingByteOrderMark(byte[] patch) {
      if (patch.length < 2 || (patch[0] == 0) == (patch[1] == 0)) {
        return patch;
      }
      byte[] mark = "\uFEFF".getBytes(patch[0] == 0 ? UTF_16BE : UTF_16LE);
      return ByteBuffer.allocate(mark.length + patch.length).put(mark).put(patch).array();
    }

    private static Optional<Message> findMisreading(
        Patch patch,
        byte[] content,
        SourceTree before,
        SourceTree lenientResult,
        DiskCacheStore store) {
      try {
        SortedSet<String> paths =
            PatchApplier.apply(patch.name(), content, before, store)
                .tree()
                .changesFrom(lenientResult);
        return paths.isEmpty()
            ? Optional.empty()
            : Optional.of(
                Message.of("these files do not get the content that the patch gives them")
                    .withAbbreviatedDetails(List.copyOf(paths)));
      } catch (PatchException e) {
        return Optional.of(e.explanation());
      }
    }

    public SortedSet<String> changedPaths() {
      return after.changesFrom(before);
    }
  }

  /// Returns the files after the last patch.
  public SourceTree tree() {
    return steps.isEmpty() ? unpatched : steps.getLast().after();
  }

  /// Returns one report for each patch. Each report lists the files whose changes were skipped,
  /// with their final digests. The digests are taken after the last patch, because a later patch
  /// may change those files.
  public List<PatchReport> reports() {
    return steps.stream().map(step -> step.report().withContentsOf(tree())).toList();
  }
}
