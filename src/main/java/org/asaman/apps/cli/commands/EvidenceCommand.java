package org.asaman.apps.cli.commands;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import org.asaman.apps.cli.terminal.AsamanVersion;
import org.asaman.apps.cli.terminal.Console;
import org.asaman.apps.cli.terminal.ProgressDisplay;
import org.asaman.apps.report.VerificationJsonFormatter;
import org.asaman.apps.report.VerificationReport;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.PackageIndexClient;
import org.asaman.engine.plan.buildrecord.WheelWithBuildRecord;
import org.asaman.engine.service.WheelBuildService;
import org.asaman.engine.service.request.BuildSettings;
import org.asaman.engine.service.request.RemoteServerOptions;
import org.asaman.engine.source.crates.RegistryCrate;
import org.asaman.engine.toolchain.conda.CondaPackage;
import org.asaman.engine.toolchain.conda.MesonWrapArchive;
import org.asaman.engine.toolchain.conda.PinnedToolchain;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.evidence.SigningKey;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.proof.evidence.AuditEvidenceArchiveWriter;
import org.asaman.proof.evidence.SbomPythonPackage;
import org.asaman.proof.evidence.SbomWheelWithBuildInputs;
import org.asaman.proof.model.WheelVerificationResult;
import org.asaman.proof.policy.VerificationRunResult;
import org.asaman.proof.recipe.RebuildRecipe;
import org.asaman.proof.recipe.RebuiltWheelInfo;
import org.asaman.proof.recipe.UsedRebuildInputs;
import org.asaman.proof.verify.VerificationAttestationWriter;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `asaman evidence`: all that somebody else needs to check the wheels of an application.
@Command(
    name = "evidence",
    customSynopsis = "asaman evidence [TARGET...] -o FILE.zip [OPTIONS]",
    header = "Pack everything that proves where your wheels come from into one file.",
    description =
        "Verifies the wheels like asaman verify. The archive holds a bill of materials (CycloneDX)"
            + " with build tools and licences, the results, how each wheel was built, and the source"
            + " distributions. Nobody needs asaman to check it.",
    exitCodeList = {"0:every wheel is as good as --require asks", "1:at least one wheel is worse"},
    footer = "asaman evidence uv.lock --sign key.pem -o evidence.zip")
public final class EvidenceCommand extends VerifyCommand {
  @Option(
      names = {"-o", "--output"},
      paramLabel = "FILE",
      description = "Write the archive here (default: ${DEFAULT-VALUE}).")
  private Path output = Path.of("evidence.zip");

  public EvidenceCommand() {
    rebuild = true; // or there would be no word on how a wheel is built
  }

  @Override
  public CommandLine in(Console caller) {
    return without(
        super.in(caller),
        "--rebuild",
        "--no-rebuild",
        "--evidence",
        "--quick",
        "--all-platforms",
        "--accept",
        "--reason");
  }

  @Override
  void finish(
      WheelBuildService service,
      ProgressDisplay progress,
      VerificationRunResult verification,
      VerificationAttestationWriter results,
      Optional<SigningKey> key)
      throws InterruptedException {
    PackageIndexClient index =
        service.sdistIndex(common.request(List.of(), RemoteServerOptions.NONE), progress);
    Download download = new Download(index, service.store(), new TreeSet<>());
    AuditEvidenceArchiveWriter archive =
        new AuditEvidenceArchiveWriter(
            service.store(), download, AttestationSigningOptions.author(key));
    results.writeTo(archive.statements());
    results.wheels().stream()
        .filter(wheel -> wheel.artifact().release().isPresent()) // a folder is no package
        .forEach(
            wheel -> archive.add(shipped(wheel, results, download), wheel.artifact().filename()));
    archive.add(
        "verification.json",
        VerificationJsonFormatter.of(AsamanVersion.text(), VerificationReport.of(verification)));
    List<String> lines =
        results.wheels().stream()
            .map(wheel ->
                "%-9s %s %s  %s"
                        .formatted(
                            wheel.result(),
                            wheel.artifact().name(),
                            wheel.artifact().version(),
                            wheel.summary())
                        .stripTrailing()
                    + (results.isForeign(wheel)
                        ? " (the published wheel, not built from source)"
                        : "")
                    + wheel.repository().map(outcome -> " (" + outcome.word() + ")").orElse(""))
            .toList();
    archive.write(output, lines, BuildSettings.DEFAULT_EPOCH);
    if (!download.missing().isEmpty()) {
      console.status(
          "not in the archive, because they could not be downloaded: " + download.missing());
    }
    console.status("wrote " + output);
  }

  /// Gets files by their hashes, from wherever the index lists them now.
  private record Download(PackageIndexClient index, DiskCacheStore store, SortedSet<String> missing)
      implements AuditEvidenceArchiveWriter.Source {
    SbomPythonPackage tool(String name, String version, String fileName, String sha256) {
      return new SbomPythonPackage(
          name, version, sha256, file(name, fileName, sha256, Optional.empty()), Optional.empty());
    }

    @Override
    public Optional<Path> file(String project, String name, String sha256, Optional<URI> url) {
      if (sha256.isEmpty()) {
        return Optional.empty();
      }
      DistributionFile file =
          new DistributionFile(
              name, PackageIndexClient.sanitizeUntrustedUrl(url), List.of(Hash.sha256(sha256)));
      try {
        return Optional.of(
            store.verifiedPath(index.downloadPinned(ProjectName.of(project), file, store)));
      } catch (AsamanException _) {
        missing.add(name);
        return Optional.empty();
      }
    }
  }

  private static SbomWheelWithBuildInputs shipped(
      WheelVerificationResult wheel, VerificationAttestationWriter results, Download download) {
    String name = wheel.artifact().name();
    String sha256 = wheel.artifact().sha256();
    String filename = wheel.artifact().filename();
    Optional<BuildRecord> record = wheel.attempt().inputs().flatMap(UsedRebuildInputs::rebuilt);
    SbomPythonPackage part =
        new SbomPythonPackage(
            name,
            wheel.artifact().version(),
            sha256,
            results
                .built(wheel)
                .map(WheelWithBuildRecord::wheel)
                .or(() -> download.file(name, filename, sha256, Optional.empty())),
            wheel.repository());
    boolean isPublished = results.isForeign(wheel);
    if (record.isPresent()) {
      BuildRecord.Inputs inputs = record.get().inputs();
      return new SbomWheelWithBuildInputs(
          part,
          Optional.of(
              new RebuildRecipe.ListedFile(
                  inputs.sdist().filename(),
                  inputs.sdist().sha256(),
                  record.get().run().sdistUrl().map(URI::create))),
          inputs.buildRequirements().stream()
              .map(tool ->
                  download.tool(tool.name(), tool.version(), tool.filename(), tool.sha256()))
              .toList(),
          inputs.pinnedToolchain().map(BuildRecord.Compilers::packages).orElse(List.of()).stream()
              .map(CondaPackage::parse)
              .toList(),
          inputs.crates().stream().map(RegistryCrate::parse).toList(),
          inputs.wraps().orElse(List.of()).stream().map(MesonWrapArchive::parse).toList(),
          inputs.repair().map(BuildRecord.Repair::grafted).orElse(List.of()),
          isPublished);
    }
    return wheel
        .attempt()
        .recipe()
        .map(recipe ->
            new SbomWheelWithBuildInputs(
                part,
                Optional.of(recipe.sdist()),
                recipe.tools().stream()
                    .map(tool ->
                        download.tool(tool.name(), tool.version(), tool.filename(), tool.sha256()))
                    .toList(),
                recipe.toolchain().map(PinnedToolchain::packages).orElse(List.of()),
                List.of(),
                List.of(),
                wheel.attempt().rebuilt().map(RebuiltWheelInfo::libraries).orElse(List.of()),
                isPublished))
        .orElseGet(() ->
            SbomWheelWithBuildInputs.withoutBuild(
                part, wheel.attempt().inputs().flatMap(UsedRebuildInputs::sdist), isPublished));
  }
}
