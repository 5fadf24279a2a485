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
import org.asaman.engine.service.request.BuildRequest;
import org.asaman.engine.service.request.RemoteServerOptions;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.requirements.LineLocation;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.input.PublishedDistributionFetcher;
import org.asaman.proof.model.VerificationCoverage;
import org.asaman.proof.policy.VerificationRunResult;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/// `asaman survey`, see [LegacyCommandTranslator]: verifies the newest release of each project in a
/// list.
@Command(
    name = "survey",
    hidden = true,
    customSynopsis = "asaman survey LIST [OPTIONS]",
    header = "An old command: use asaman verify --html FILE with pinned requirements.",
    exitCodeList = {
      "0:the survey is complete, whatever it found",
      "1:an index or a tool did not answer"
    })
final class LegacySurveyCommand extends AbstractLegacyVerifyCommand {
  LegacySurveyCommand(LegacyCommandForwarder program) {
    super(program);
  }

  @Parameters(paramLabel = "LIST", description = "A file with one project name on each line.")
  Path list = Path.of("");

  @Option(
      names = {"-o", "--output"},
      paramLabel = "DIR",
      description = "Write the reports and recipes here (default: survey).")
  Path output = Path.of("survey");

  @Option(names = "--most", paramLabel = "N", description = "Verify up to N projects.")
  int most = Integer.MAX_VALUE;

  @Option(names = "--title", paramLabel = "TEXT", description = "The title of the page.")
  String title = "";

  /// The releases that the first run chose; later runs keep them.
  ///
  /// @param list the digest of what was asked for
  record Plan(String schema, String list, List<String> wheels, List<Skipped> skipped) {
    Plan {
      wheels = wheels.stream().map(text -> Release.parse(text).toString()).toList();
      skipped = List.copyOf(skipped);
    }
  }

  record Skipped(String name, String why) {}

  @Override
  public Optional<Path> project() {
    return Optional.of(Path.of("pyproject.toml"));
  }

  @Override
  public Integer call() throws InterruptedException {
    throwUsageIf(most < 1, "--most " + most + " is too few", Hint.of("use 1 or more"));
    Plan plan = plan(names());
    List<String> arguments = new ArrayList<>(plan.wheels());
    if (kind.isEmpty()) {
      arguments.add("--wheels=pure");
    }
    VerificationReport empty =
        VerificationReport.of(new VerificationRunResult(List.of(), VerificationCoverage.NONE));
    ObjectNode report =
        (ObjectNode)
            JsonMapper.shared().readTree(VerificationJsonFormatter.of(AsamanVersion.text(), empty));
    if (!plan.wheels().isEmpty()) {
      Verified verified = verify(arguments, output.resolve("recipes"));
      if (verified.report().isEmpty()) {
        return verified.exitCode();
      }
      report = verified.report().get();
    }
    report.set("skipped", JsonMapper.shared().valueToTree(plan.skipped()));
    ReportFileWriter.write(output.resolve("survey.json"), graded(report), "--output");
    Path page = output.resolve("index.html");
    ReportFileWriter.write(
        page, HtmlReportFormatter.of(report.put("title", title).toString()), "--output");
    if (!common.quiet) {
      console.line("the report is " + page);
    }
    return report.path("causes").has("no-answer") ? ExitCode.FAILED : ExitCode.OK;
  }

  private List<ProjectName> names() {
    Set<ProjectName> names = new LinkedHashSet<>();
    int number = 0;
    try {
      for (String line : Files.readAllLines(list)) {
        number++;
        String name = line.replaceFirst("#.*", "").strip();
        if (!name.isEmpty()) {
          names.add(ProjectName.of(name));
        }
      }
    } catch (IOException e) {
      throw AsamanException.unreadable(list, e);
    } catch (IllegalArgumentException e) {
      throw new LineLocation(list.toString(), number)
          .error(String.valueOf(e.getMessage()), Hint.of("write one project name on each line"));
    }
    throwUsageIf(names.isEmpty(), list + " names no project", Hint.of("write one on each line"));
    return List.copyOf(names);
  }

  private Plan plan(List<ProjectName> names) throws InterruptedException {
    String key = Digest.ofUtf8(most + "\n" + names).hash();
    Path file = output.resolve("plan.json");
    try {
      Files.createDirectories(output);
      Plan earlier = JsonMapper.shared().readValue(file, Plan.class);
      if (earlier != null && key.equals(earlier.list())) {
        return earlier;
      }
    } catch (JacksonException _) {
      // There is no usable plan yet.
    } catch (IOException e) {
      throw AsamanException.badFile(output, "cannot be made", e, Hint.of("name another --output"));
    }
    BuildRequest request = common.request(List.of(), RemoteServerOptions.NONE);
    Plan plan =
        engine(
            common,
            (service, progress) -> choose(names, key, service.sdistIndex(request, progress)));
    ReportFileWriter.write(file, JsonMapper.shared().writeValueAsString(plan) + "\n", "--output");
    return plan;
  }

  private Plan choose(List<ProjectName> names, String key, PackageIndexClient index) {
    List<String> wheels = new ArrayList<>();
    List<Skipped> skipped = new ArrayList<>();
    for (ProjectName name : names) {
      if (wheels.size() < most) {
        newest(name, index)
            .ifPresentOrElse(
                release -> wheels.add(release.toString()),
                () ->
                    skipped.add(
                        new Skipped(
                            name.value(), "has no newest release with source and such a wheel")));
      }
    }
    return new Plan("asaman/survey-plan/1", key, wheels, skipped);
  }

  private Optional<Release> newest(ProjectName name, PackageIndexClient index) {
    List<DistributionFile> files =
        index.findProject(name).stream()
            .flatMap(project -> project.files().stream())
            .filter(file -> file.yanked().isEmpty())
            .toList();
    var newest =
        files.stream()
            .flatMap(file -> file.version(name).stream())
            .filter(version -> !version.isPrerelease())
            .max(Comparator.naturalOrder());
    List<DistributionFile> own =
        files.stream().filter(file -> file.version(name).equals(newest)).toList();
    return own.stream().anyMatch(this::isMeant) && !own.stream().allMatch(DistributionFile::isWheel)
        ? newest.map(version -> new Release(name, version))
        : Optional.empty();
  }

  private boolean isMeant(DistributionFile file) {
    boolean pure = file.filename().endsWith("-none-any.whl");
    return switch (kind.orElse(PublishedDistributionFetcher.Kind.PURE)) {
      case BEST -> file.isWheel();
      case PURE -> pure;
      case NATIVE -> file.isWheel() && !pure;
    };
  }
}
