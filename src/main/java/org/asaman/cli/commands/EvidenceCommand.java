package org.asaman.cli.commands;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import org.asaman.build.request.RemoteServerOptions;
import org.asaman.build.service.WheelBuildService;
import org.asaman.build.steps.patch.PatchCheck;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.check.result.policy.VerificationRunResult;
import org.asaman.check.result.recipe.BuildInputOrigin;
import org.asaman.check.result.recipe.LocalRebuildSummary;
import org.asaman.check.result.recipe.RebuildRecipe;
import org.asaman.check.result.recipe.RebuiltWheelInfo;
import org.asaman.cli.terminal.AsamanVersion;
import org.asaman.cli.terminal.ProgressDisplay;
import org.asaman.evidence.AuditEvidenceArchiveWriter;
import org.asaman.evidence.SbomPythonPackage;
import org.asaman.evidence.SbomWheelEntry;
import org.asaman.evidence.VerificationAttestationWriter;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.config.AppliedPatch;
import org.asaman.formats.config.PackageBuildConfig;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.evidence.SigningKey;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.wheel.WheelTimes;
import org.asaman.gate.facts.DistributionFileId;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.host.pins.BuildToolWheel;
import org.asaman.host.pins.CondaPackage;
import org.asaman.host.pins.MesonWrapArchive;
import org.asaman.host.pins.PinnedToolchain;
import org.asaman.host.pins.RegistryCrate;
import org.asaman.host.project.WheelWithBuildRecord;
import org.asaman.report.VerificationJsonFormatter;
import org.asaman.report.VerificationReport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Implements `asaman evidence`, which verifies an application's wheels and writes a zip file for
/// auditors. The zip holds the results, the sdists and an SBOM.
@Command(
    name = "evidence",
    customSynopsis = "asaman evidence [TARGET...] -o FILE.zip [OPTIONS]",
    header = "Export proof of your wheels' origin for an audit.",
    description =
        "Verifies the wheels like `asaman verify`, and writes one zip file. It contains a"
            + " CycloneDX SBOM with build dependencies and licenses, the results, how each"
            + " wheel was built, the source distributions and your patches. It can be checked"
            + " without asaman.",
    exitCodeList = {
      "0:every wheel passed (see `--require`)",
      "1:at least one wheel failed verification"
    },
    footer = {
      "asaman evidence wheels --sign key.pem     for the wheels that you built",
      "asaman evidence uv.lock --sign key.pem    for the published wheels"
    })
public final class EvidenceCommand extends VerifyCommand {
  @Option(
      names = {"-o", "--output"},
      paramLabel = "FILE",
      description = "The output file (default: ${DEFAULT-VALUE}).")
  private Path archiveFile = Path.of("evidence.zip");

  public EvidenceCommand() {
    alwaysRebuild = true; // Only a local rebuild reveals the build inputs for the SBOM.
  }

  @Override
  protected void adaptSharedOptions() {
    super.adaptSharedOptions();
    removeOptions(
        "--bundle",
        "--bundle-hash",
        "--rebuild",
        "--no-rebuild",
        "--evidence",
        "--quick",
        "--all-platforms",
        "--accept",
        "--reason");
  }

  @Override
  boolean isForAudit() {
    return true;
  }

  @Override
  Hint ownWheelsHint(Path wheels) {
    return Hint.of("for your own wheels, run the command with `" + wheels + "` as its only target");
  }

  @Override
  void exportResults(
      WheelBuildService service,
      ProgressDisplay progress,
      VerificationRunResult verification,
      VerificationAttestationWriter attestationWriter,
      ProjectConfig config,
      Optional<SigningKey> key)
      throws InterruptedException {
    PackageIndexClient index =
        service.sdistIndex(
            commonOptions.createRequest(List.of(), RemoteServerOptions.NONE), progress);
    List<BuildRecord.Sdist> builtSources =
        verification.results().stream()
            .flatMap(wheel -> rebuildRecordOf(wheel).stream())
            .map(record -> record.inputs().sdist())
            .toList();
    DistributionDownloader downloader =
        new DistributionDownloader(index, service.store(), builtSources, new TreeSet<>());
    AuditEvidenceArchiveWriter archive =
        new AuditEvidenceArchiveWriter(
            service.store(), downloader, AttestationSigningOptions.createAuthor(key));
    attestationWriter.writeTo(archive.attestations());
    verification.results().stream()
        .filter(wheel -> wheel.artifact().release().isPresent()) // Skip directories.
        .forEach(wheel ->
            archive.addWheel(
                createSbomEntry(wheel, attestationWriter, downloader, config),
                wheel.artifact().filename()));
    List<String> missingPatches = archive.addPatches(config);
    archive.addTextFile(
        "verification.json",
        VerificationJsonFormatter.format(
            AsamanVersion.nameAndVersion(), VerificationReport.of(verification)));
    List<String> summaryLines =
        verification.results().stream().map(wheel -> summarize(wheel, attestationWriter)).toList();
    archive.write(archiveFile, summaryLines, WheelTimes.DEFAULT_EPOCH);
    if (!downloader.failedDownloads().isEmpty()) {
      console.warning(
          Message.of("these files failed to download, and are missing from " + archiveFile)
              .withDetails(List.copyOf(downloader.failedDownloads()))
              .withHints(
                  Hint.of("check that your index is reachable and has them, and try again")));
    }
    if (!missingPatches.isEmpty()) {
      console.warning(
          Message.of("these patches are missing from " + archiveFile)
              .withCause("they have changed, or are in the settings of another project")
              .withDetails(missingPatches)
              .withHints(Hint.of("run the command once for each project")));
    }
    console.status("wrote " + archiveFile);
  }

  private static String summarize(
      WheelVerificationResult wheel, VerificationAttestationWriter attestationWriter) {
    DistributionFileId file = wheel.artifact();
    return "%-9s %s %s  %s"
            .formatted(wheel.matchLevel(), file.name(), file.version(), wheel.summary())
            .stripTrailing()
        + (attestationWriter.isDownloadedWheelInWheelhouse(wheel)
            ? " (the published wheel, not built from source)"
            : "")
        + wheel.repositoryCheck().map(outcome -> " (" + outcome.label() + ")").orElse("");
  }

  /// Downloads distributions from the package index by their SHA-256 hash.
  ///
  /// @param builtSources the source archives of the rebuilt wheels. They come from the cache,
  ///   because no index has the archive of a git commit
  /// @param failedDownloads collects the names of the files that could not be downloaded
  private record DistributionDownloader(
      PackageIndexClient index,
      DiskCacheStore store,
      List<BuildRecord.Sdist> builtSources,
      SortedSet<String> failedDownloads)
      implements AuditEvidenceArchiveWriter.SdistFetcher {
    SbomPythonPackage downloadBuildDependency(
        String name, String version, String fileName, String sha256, List<AppliedPatch> patches) {
      Optional<Path> file = fetch(name, fileName, sha256, Optional.empty());
      return new SbomPythonPackage(name, version, sha256, file, Optional.empty(), patches);
    }

    @Override
    public Optional<Path> fetch(String project, String fileName, String sha256, Optional<URI> url) {
      if (sha256.isEmpty()) {
        return Optional.empty();
      }
      Optional<Digest> cachedSource =
          builtSources.stream()
              .filter(source -> source.sha256().equals(sha256))
              .map(source -> new Digest(sha256, source.size()))
              .filter(store::has)
              .findFirst();
      DistributionFile file =
          new DistributionFile(
              fileName, PackageIndexClient.sanitizeUntrustedUrl(url), List.of(Hash.sha256(sha256)));
      try {
        return Optional.of(
            store.verifiedPath(
                cachedSource.orElseGet(
                    () -> index.downloadPinned(ProjectName.of(project), file, store))));
      } catch (AsamanException _) {
        failedDownloads.add(fileName);
        return Optional.empty();
      }
    }
  }

  private static Optional<BuildRecord> rebuildRecordOf(WheelVerificationResult wheel) {
    return wheel.localRebuild().provenance().flatMap(BuildInputOrigin::rebuildRecord);
  }

  private static PackageBuildConfig settingsOf(String name, String version, ProjectConfig config) {
    return config.forPackage(ProjectName.of(name), Version.parse(version));
  }

  /// Returns the patches that were applied to a wheel that this run rebuilt. Whether each patch
  /// took effect is read from the cache, where the rebuild stored its [PatchCheck] result.
  private static List<AppliedPatch> wheelPatches(
      BuildRecord record, ProjectConfig config, DiskCacheStore store) {
    BuildRecord.Inputs inputs = record.inputs();
    PackageBuildConfig settings = settingsOf(inputs.name(), inputs.version(), config);
    Digest wheel = new Digest(record.wheel().sha256(), record.wheel().size());
    return AppliedPatch.confirmedIn(
        inputs.buildSystem().settings(),
        settings,
        patch ->
            PatchCheck.findCached(wheel, inputs.sdist().sha256(), settings, store)
                .filter(result -> result.findingsOf(patch).isEmpty())
                .isPresent());
  }

  /// Returns the patches of a build tool. A rebuild applies them if it builds the tool from source.
  private static List<AppliedPatch> toolPatches(
      BuildRecord.Requirement tool, ProjectConfig config) {
    PackageBuildConfig settings = settingsOf(tool.name(), tool.version(), config);
    return tool.from().equals(BuildToolWheel.Origin.SOURCE.toString())
        ? AppliedPatch.confirmedIn(settings.lockLines(), settings, _ -> false)
        : List.of();
  }

  private static SbomWheelEntry createSbomEntry(
      WheelVerificationResult wheel,
      VerificationAttestationWriter attestationWriter,
      DistributionDownloader downloader,
      ProjectConfig config) {
    String name = wheel.artifact().name();
    String sha256 = wheel.artifact().sha256();
    String filename = wheel.artifact().filename();
    Optional<BuildRecord> record = rebuildRecordOf(wheel);
    SbomPythonPackage sbomPackage =
        new SbomPythonPackage(
            name,
            wheel.artifact().version(),
            sha256,
            attestationWriter
                .findLocallyBuiltWheel(wheel)
                .map(WheelWithBuildRecord::wheel)
                .or(() -> downloader.fetch(name, filename, sha256, Optional.empty())),
            wheel.repositoryCheck(),
            record.map(found -> wheelPatches(found, config, downloader.store())).orElse(List.of()));
    boolean isPublished = attestationWriter.isDownloadedWheelInWheelhouse(wheel);
    if (record.isPresent()) {
      BuildRecord.Inputs inputs = record.get().inputs();
      return new SbomWheelEntry(
          sbomPackage,
          Optional.of(
              new RebuildRecipe.PublishedFile(
                  inputs.sdist().filename(),
                  inputs.sdist().sha256(),
                  record.get().run().sdistUrl().map(URI::create))),
          inputs.buildRequirements().stream()
              .map(tool ->
                  downloader.downloadBuildDependency(
                      tool.name(),
                      tool.version(),
                      tool.filename(),
                      tool.sha256(),
                      toolPatches(tool, config)))
              .toList(),
          inputs.pinnedToolchain().map(BuildRecord.Compilers::packages).orElse(List.of()).stream()
              .map(CondaPackage::parse)
              .toList(),
          inputs.crates().stream().map(RegistryCrate::parse).toList(),
          /* otherCrates= */ List.of(),
          inputs.wraps().orElse(List.of()).stream().map(MesonWrapArchive::parse).toList(),
          inputs.repair().map(BuildRecord.Repair::grafted).orElse(List.of()),
          isPublished);
    }
    LocalRebuildSummary rebuild = wheel.localRebuild();
    if (rebuild.recipe().isEmpty()) {
      return SbomWheelEntry.withoutBuildInputs(
          sbomPackage, rebuild.provenance().flatMap(BuildInputOrigin::sdist), isPublished);
    }
    RebuildRecipe recipe = rebuild.recipe().get();
    return new SbomWheelEntry(
        sbomPackage,
        Optional.of(recipe.sdist()),
        recipe.tools().stream()
            .map(tool ->
                downloader.downloadBuildDependency(
                    tool.name(), tool.version(), tool.filename(), tool.sha256(), List.of()))
            .toList(),
        recipe.toolchain().map(PinnedToolchain::packages).orElse(List.of()),
        List.of(),
        List.of(),
        List.of(),
        rebuild.rebuiltWheel().map(RebuiltWheelInfo::libraries).orElse(List.of()),
        isPublished);
  }
}
