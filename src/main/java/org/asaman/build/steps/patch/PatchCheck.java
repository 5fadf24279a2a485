package org.asaman.build.steps.patch;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.asaman.build.source.fetch.PatchedSource;
import org.asaman.build.source.fetch.SourceFetcher;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.steps.patch.PatchCheckResult.Finding;
import org.asaman.formats.config.PackageBuildConfig;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.cache.JsonCache;
import org.asaman.host.comparison.ComparisonBuild;
import org.asaman.host.pins.RegistryCrate;

/// Checks that every change in a package's patches has reached its wheel.
///
/// @param crates the Rust crates that were vendored for the build
public record PatchCheck(
    SourceFetcher fetcher,
    SourcePackage source,
    List<RegistryCrate> crates,
    WheelName name,
    Path wheelFile,
    Digest wheelDigest) {
  /// Returns the result of an earlier check of this wheel on this machine.
  public static Optional<PatchCheckResult> findCached(
      Digest wheel, String sdistSha256, PackageBuildConfig config, DiskCacheStore store) {
    return JsonCache.find(store, cacheKey(wheel, sdistSha256, config), PatchCheckResult.class);
  }

  private static Digest cacheKey(Digest wheel, String sdistSha256, PackageBuildConfig config) {
    return Digest.ofLines(
        "patch check 3",
        wheel.toString(),
        sdistSha256,
        config.sourceLockLines().toString(),
        config.patches().stream()
            .map(patch -> List.of(patch.content(), patch.allowUnused(), patch.fixes().isEmpty()))
            .toList()
            .toString());
  }

  /// Runs the check, and caches its result.
  ///
  /// @param comparison runs builds without the patches; empty if building is not allowed
  /// @return empty if the check needs such a build, but `comparison` is empty
  public Optional<PatchCheckResult> run(Optional<ComparisonBuild> comparison)
      throws InterruptedException {
    PatchedSource patched = fetcher.readPatched(source);
    WheelFiles wheel = WheelFiles.read(wheelFile, name);
    List<Finding> findings = new ArrayList<>();
    for (PatchedSource.Step step : patched.steps()) {
      SinglePatchCheck check =
          new SinglePatchCheck(
              new PatchEvidence(
                  step,
                  patched.tree(),
                  source.cargo(),
                  source.cythonFiles(),
                  crates,
                  wheel,
                  fetcher.store()),
              new WheelTextReader(wheelFile, name));
      if (!check.run(comparison)) {
        return Optional.empty();
      }
      findings.addAll(check.findings());
    }
    PatchCheckResult result = new PatchCheckResult(findings);
    // Do not cache findings from builds without a sandbox or with a network, as they may be
    // transient.
    if (findings.isEmpty() || comparison.map(ComparisonBuild::isConfined).orElse(true)) {
      JsonCache.put(
          fetcher.store(),
          cacheKey(wheelDigest, source.sdist().digest().hash(), source.config()),
          result);
    }
    return Optional.of(result);
  }
}
