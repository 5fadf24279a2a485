package org.asaman.apps.cli.legacy;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.asaman.apps.cli.terminal.AsamanVersion;
import org.asaman.apps.cli.terminal.ExitCode;
import org.asaman.apps.cli.terminal.ReportFileWriter;
import org.asaman.apps.report.HtmlReportFormatter;
import org.asaman.apps.report.VerificationJsonFormatter;
import org.asaman.apps.report.VerificationReport;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.PackageIndexClient;
import org.asaman.engine.request.BuildRequest;
import org.asaman.engine.request.RemoteServerOptions;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.requirements.LineLocation;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.input.PublishedDistributionFetcher;
import org.asaman.proof.result.VerificationScope;
import org.asaman.proof.result.policy.VerificationRunResult;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/// Implements the hidden legacy command `asaman survey`, which verifies the newest release of each
/// project in a list.
@Command(
    name = "survey",
    hidden = true,
    customSynopsis = "asaman survey LIST [OPTIONS]",
    header = "Legacy command: use `asaman verify --html FILE` with a lock file instead.",
    exitCodeList = {
      "0:the survey is complete, whatever it found",
      "1:an index or a tool did not respond"
    })
final class LegacyVerifyLatestReleasesCommand extends AbstractLegacyVerifyCommand {
  LegacyVerifyLatestReleasesCommand(LegacyCommandForwarder forwarder) {
    super(forwarder);
  }

  @Parameters(paramLabel = "LIST", description = "A file with one project name on each line.")
  Path projectListFile = Path.of("");

  @Option(
      names = {"-o", "--output"},
      paramLabel = "DIR",
      description = "The output directory (default: survey).")
  Path outputDirectory = Path.of("survey");

  @Option(names = "--most", paramLabel = "N", description = "Verify up to N projects.")
  int maxProjects = Integer.MAX_VALUE;

  @Option(names = "--title", paramLabel = "TEXT", description = "The title of the HTML report.")
  String title = "";

  /// The releases that `asaman survey` chose to verify, saved in `plan.json` so that the next run
  /// verifies the same versions.
  ///
  /// @param list a hash that detects changes to the project list or to the `--most` option
  /// @param wheels the wheels to verify, as requirements such as `six==1.16.0`
  record SurveyPlan(String schema, String list, List<String> wheels, List<SkippedProject> skipped) {
    SurveyPlan {
      wheels = wheels.stream().map(text -> Release.parse(text).toString()).toList();
      skipped = List.copyOf(skipped);
    }
  }

  record SkippedProject(String name, String why) {}

  @Override
  public Optional<Path> settingsLookupPath() {
    return Optional.of(Path.of("pyproject.toml"));
  }

  @Override
  public Integer call() throws InterruptedException {
    throwUsageIf(maxProjects < 1, "`--most` must be at least 1, but is " + maxProjects);
    SurveyPlan plan = loadOrCreatePlan(readProjectNames());
    List<String> arguments = new ArrayList<>(plan.wheels());
    if (wheelKind.isEmpty()) {
      arguments.add("--wheels=pure");
    }
    VerificationReport emptyReport =
        VerificationReport.of(new VerificationRunResult(List.of(), VerificationScope.NONE));
    ObjectNode report =
        (ObjectNode)
            JsonMapper.shared()
                .readTree(
                    VerificationJsonFormatter.format(AsamanVersion.nameAndVersion(), emptyReport));
    if (!plan.wheels().isEmpty()) {
      VerifyOutcome outcome = runVerify(arguments, outputDirectory.resolve("recipes"));
      if (outcome.report().isEmpty()) {
        return outcome.exitCode();
      }
      report = outcome.report().get();
    }
    report.set("skipped", JsonMapper.shared().valueToTree(plan.skipped()));
    ReportFileWriter.writeFile(
        outputDirectory.resolve("survey.json"), formatLegacyReport(report), "--output");
    Path htmlFile = outputDirectory.resolve("index.html");
    ReportFileWriter.writeFile(
        htmlFile, HtmlReportFormatter.render(report.put("title", title).toString()), "--output");
    if (!commonOptions.quiet) {
      console.printLine("wrote the report to " + htmlFile);
    }
    return report.path("causes").has("no-answer") ? ExitCode.FAILED : ExitCode.OK;
  }

  private List<ProjectName> readProjectNames() {
    Set<ProjectName> names = new LinkedHashSet<>();
    int lineNumber = 0;
    try {
      for (String line : Files.readAllLines(projectListFile)) {
        lineNumber++;
        String name = line.replaceFirst("#.*", "").strip();
        if (!name.isEmpty()) {
          names.add(ProjectName.of(name));
        }
      }
    } catch (IOException e) {
      throw AsamanException.unreadable(projectListFile, e);
    } catch (IllegalArgumentException e) {
      throw new LineLocation(projectListFile.toString(), lineNumber)
          .error(String.valueOf(e.getMessage()), Hint.of("write one project name on each line"));
    }
    throwUsageIf(
        names.isEmpty(),
        projectListFile + " lists no projects",
        Hint.of("write one project name on each line"));
    return List.copyOf(names);
  }

  private SurveyPlan loadOrCreatePlan(List<ProjectName> names) throws InterruptedException {
    String inputHash = Digest.ofUtf8(maxProjects + "\n" + names).hash();
    Path file = outputDirectory.resolve("plan.json");
    createDirectory(outputDirectory, Hint.of("pass a writable directory with `--output`"));
    try {
      SurveyPlan savedPlan = JsonMapper.shared().readValue(file, SurveyPlan.class);
      if (savedPlan != null && inputHash.equals(savedPlan.list())) {
        return savedPlan;
      }
    } catch (JacksonException _) {
      // plan.json is missing or invalid, so create a new plan below.
    }
    BuildRequest request = commonOptions.createRequest(List.of(), RemoteServerOptions.NONE);
    SurveyPlan plan =
        runWithBuildService(
            commonOptions,
            (service, progress) ->
                selectReleases(names, inputHash, service.sdistIndex(request, progress)));
    ReportFileWriter.writeFile(
        file, JsonMapper.shared().writeValueAsString(plan) + "\n", "--output");
    return plan;
  }

  private SurveyPlan selectReleases(
      List<ProjectName> names, String inputHash, PackageIndexClient index) {
    List<String> releases = new ArrayList<>();
    List<SkippedProject> skippedProjects = new ArrayList<>();
    for (ProjectName name : names) {
      if (releases.size() < maxProjects) {
        Optional<Release> release = findNewestVerifiableRelease(name, index);
        if (release.isPresent()) {
          releases.add(release.get().toString());
        } else {
          skippedProjects.add(
              new SkippedProject(
                  name.value(), "has no newest release with source and such a wheel"));
        }
      }
    }
    return new SurveyPlan("asaman/survey-plan/1", inputHash, releases, skippedProjects);
  }

  private Optional<Release> findNewestVerifiableRelease(
      ProjectName name, PackageIndexClient index) {
    List<DistributionFile> files =
        index.findProject(name).stream()
            .flatMap(project -> project.files().stream())
            .filter(file -> file.yanked().isEmpty())
            .toList();
    var newestVersion =
        files.stream()
            .flatMap(file -> file.version(name).stream())
            .filter(version -> !version.isPrerelease())
            .max(Comparator.naturalOrder());
    List<DistributionFile> releaseFiles =
        files.stream().filter(file -> file.version(name).equals(newestVersion)).toList();
    return releaseFiles.stream().anyMatch(this::isRequestedWheelKind)
            && !releaseFiles.stream().allMatch(DistributionFile::isWheel)
        ? newestVersion.map(version -> new Release(name, version))
        : Optional.empty();
  }

  private boolean isRequestedWheelKind(DistributionFile file) {
    boolean isPure = file.filename().endsWith("-none-any.whl");
    return switch (wheelKind.orElse(PublishedDistributionFetcher.WheelFilter.PURE)) {
      case BEST -> file.isWheel();
      case PURE -> isPure;
      case NATIVE -> file.isWheel() && !isPure;
    };
  }
}
