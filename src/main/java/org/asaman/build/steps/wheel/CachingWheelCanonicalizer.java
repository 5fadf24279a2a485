package org.asaman.build.steps.wheel;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.steps.frontend.BuildBackendResponse;
import org.asaman.build.steps.frontend.BuildHints;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.config.PackageSettings;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.wheel.CanonicalWheel;
import org.asaman.formats.wheel.ValidatedWheel;
import org.asaman.formats.wheel.WheelBuildTag;
import org.asaman.formats.wheel.WheelName;
import org.asaman.formats.wheel.WheelNormalization;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.cache.JsonCache;
import org.asaman.host.cache.ScratchFolder;
import org.asaman.host.sdist.SdistFileListing;

/// Validates the wheels that backends build and rewrites them in canonical, reproducible form.
/// Results are cached, so each wheel is processed only once.
public record CachingWheelCanonicalizer(DiskCacheStore store, long epoch) {

  /// A validated wheel, rewritten in reproducible form. Do not rename these fields: they are the
  /// JSON keys in the cache.
  ///
  /// @param remarks warnings from validating the wheel
  /// @param compiled the binaries, such as `.so` files, that were compiled during the build
  /// @param copied the binaries that were copied unchanged from the sdist
  public record CanonicalForm(
      String fileName,
      Digest digest,
      boolean pure,
      List<WheelNormalization> changes,
      List<String> remarks,
      List<String> compiled,
      List<String> copied) {
    BuildBackendResponse.Built wheel() {
      return new BuildBackendResponse.Built(fileName, digest);
    }
  }

  /// Returns a wheel's canonical form, after checking that the wheel is internally consistent and
  /// has the expected name and version.
  public CanonicalForm canonicalize(SourcePackage source, BuildBackendResponse.Built rawWheel) {
    Digest key = cacheKey(source, rawWheel);
    return JsonCache.find(store, key, CanonicalForm.class)
        .filter(form -> store.has(form.digest()))
        .orElseGet(() -> JsonCache.put(store, key, validateAndRewrite(source, rawWheel)));
  }

  /// Returns a copy of the wheel with a build tag in its name, as in
  /// `demo-1.0-TAG-py3-none-any.whl`. The tag is derived from the wheel's hash. Used for the
  /// setting `build-tag = "auto"`.
  public BuildBackendResponse.Built withAutoBuildTag(BuildBackendResponse.Built untaggedWheel) {
    WheelName name = WheelName.parse(untaggedWheel.fileName());
    WheelBuildTag tag = WheelBuildTag.automatic(name, untaggedWheel.digest());
    Digest key =
        Digest.ofLines(
            "tagged wheel 1",
            untaggedWheel.digest().toString(),
            untaggedWheel.fileName(),
            Long.toString(epoch));
    Digest taggedDigest = store.findDigest(key).filter(store::has).orElse(null);
    if (taggedDigest == null) {
      taggedDigest = writeWithTag(untaggedWheel, tag);
      store.putValue(key, taggedDigest);
    }
    return new BuildBackendResponse.Built(name.withBuildTag(tag).fileName(), taggedDigest);
  }

  private Digest writeWithTag(BuildBackendResponse.Built untaggedWheel, WheelBuildTag tag) {
    try (ScratchFolder folder = store.createScratchFolder("wheel");
        ValidatedWheel wheel =
            ValidatedWheel.open(
                store.materializeTempFile(untaggedWheel.digest(), untaggedWheel.fileName()),
                ArchiveLimits.DEFAULT)) {
      return store.putFile(
          CanonicalWheel.write(wheel, folder.path(), epoch, Optional.of(tag)).file());
    }
  }

  private Digest cacheKey(SourcePackage source, BuildBackendResponse.Built rawWheel) {
    return Digest.ofLines(
        "canonical wheel 4",
        source.sdist().digest().toString(),
        source.config().get(PackageSettings.BUILD_TAG).toString(),
        rawWheel.digest().toString(),
        rawWheel.fileName(),
        source.subject(),
        Long.toString(epoch));
  }

  private CanonicalForm validateAndRewrite(
      SourcePackage source, BuildBackendResponse.Built rawWheel) {
    Path folder = store.createTempFolder("wheel");
    Path rawFile = folder.resolve(rawWheel.fileName());
    try {
      store.materialize(rawWheel.digest(), rawFile);
      try (ValidatedWheel wheel = ValidatedWheel.openToRewrite(rawFile, ArchiveLimits.DEFAULT)) {
        wheel.requireRelease(source.name(), source.version());
        CanonicalWheel canonicalWheel =
            CanonicalWheel.write(
                wheel,
                folder.resolve("canonical"),
                epoch,
                source.config().get(PackageSettings.BUILD_TAG));
        Map<String, Digest> nativeFiles = wheel.nativeFiles();
        Set<String> sdistHashes =
            nativeFiles.isEmpty() || source.isFolder()
                ? Set.of()
                : SdistFileListing.read(source.sdist().fileName(), source.sdist().digest(), store)
                    .hashes();
        List<String> copied =
            nativeFiles.entrySet().stream()
                .filter(file -> sdistHashes.contains(file.getValue().hash()))
                .map(Map.Entry::getKey)
                .toList();
        copied.forEach(nativeFiles::remove);
        return new CanonicalForm(
            String.valueOf(canonicalWheel.file().getFileName()),
            store.putFile(canonicalWheel.file()),
            wheel.isPure(),
            canonicalWheel.changes(),
            wheel.warnings(),
            List.copyOf(nativeFiles.keySet()),
            copied);
      }
    } catch (AsamanException e) {
      throw new AsamanException(withPackageName(e.problem(), folder + "/", source.subject()), e);
    } catch (IOException e) {
      throw AsamanException.badFile(
          rawFile, "failed to write the wheel to asaman's cache", e, BuildHints.CHECK_CACHE);
    } finally {
      store.deleteTempFolder(folder);
    }
  }

  /// Rewrites a validation error to show the package's name instead of the temporary folder, which
  /// means nothing to the user.
  private static Problem withPackageName(Problem problem, String folder, String subject) {
    return switch (problem) {
      case Problem.BadWheel(String wheel, String member, String message, _) ->
          new Problem.BadWheel(subject + ": " + wheel.replace(folder, ""), member, message);
      case Problem.Multiple(List<Problem> problems) ->
          new Problem.Multiple(
              problems.stream()
                  .map(nestedProblem -> withPackageName(nestedProblem, folder, subject))
                  .toList());
      default -> problem;
    };
  }
}
