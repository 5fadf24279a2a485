package org.asaman.apps.cli.commands;

import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.apps.cli.terminal.AsamanVersion;
import org.asaman.apps.cli.terminal.ProgressDisplay;
import org.asaman.apps.report.VerificationReport;
import org.asaman.apps.report.VerificationTextFormatter;
import org.asaman.apps.serve.PackageIndexServer;
import org.asaman.apps.serve.ServerJobExecutor;
import org.asaman.apps.serve.UnverifiedWheelServingPolicy;
import org.asaman.apps.serve.WheelVerificationDatabase;
import org.asaman.apps.serve.WheelVerificationRow;
import org.asaman.engine.build.scheduler.PackageBuildOutcome;
import org.asaman.engine.buildenv.resolver.ExcludeNewerCutoff;
import org.asaman.engine.execution.action.BuildTimeouts;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.host.files.UnixFileOwnership;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.plan.BuildPlan;
import org.asaman.engine.service.WheelBuildService;
import org.asaman.engine.service.event.ProgressEvent;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.service.request.BuildRequest;
import org.asaman.engine.service.request.OutputFolderLayout;
import org.asaman.engine.service.request.RemoteServerOptions;
import org.asaman.engine.toolchain.WheelRepairSettings;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.config.BooleanVerificationSetting;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.evidence.SigningKey;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.evidence.AttestationFolder;
import org.asaman.proof.input.InstallableWheelFinder;
import org.asaman.proof.input.PublishedDistributionFetcher;
import org.asaman.proof.input.SkippedRequirementCollector;
import org.asaman.proof.model.DependencyToVerify;
import org.asaman.proof.model.GitRepositoryCheckResult;
import org.asaman.proof.model.VerificationCoverage;
import org.asaman.proof.model.WheelVerificationResult;
import org.asaman.proof.policy.VerificationPolicy;
import org.asaman.proof.verify.VerificationAttestationWriter;
import org.asaman.proof.verify.VerifyOptions;
import org.asaman.proof.verify.WheelVerificationResultJson;
import org.asaman.proof.verify.WheelVerificationService;

/// A server, from its start until somebody stops it.
final class PackageIndexServerRunner implements ServerJobExecutor {
  private static final int LISTED = 10;
  private static final long LOOK = 300;

  private final ServeCommand options;
  private final WheelVerificationDatabase wheels;
  private final Path evidence;
  private final SigningKey key;
  private final WheelBuildService service;
  private final ProgressDisplay progress;
  private volatile ProgressListener shown;
  private final RemoteServerOptions servers;
  private final VerificationPolicy policy;
  private final Set<ProgressEvent> notes = ConcurrentHashMap.newKeySet();

  /// What installers take; nothing is built with it.
  private final WheelBuildService.RebuildSession listed;

  private final InstallableWheelFinder selector;

  PackageIndexServerRunner(
      ServeCommand options,
      WheelVerificationDatabase wheels,
      Path evidence,
      SigningKey key,
      WheelBuildService service,
      ProgressDisplay progress)
      throws InterruptedException {
    this.options = options;
    options.common.ownPort = OptionalInt.of(options.port);
    this.wheels = wheels;
    this.evidence = evidence;
    this.key = key;
    this.service = service;
    this.progress = progress;
    this.shown = progress;
    this.servers = options.remote.choice(options.console.environment());
    this.policy =
        VerificationPolicy.of(
            Optional.empty(),
            UnixFileOwnership.readVerifyConfig(
                    ProjectDependencyFiles.settingsLookupPath(options.settings()))
                .verify()
                .withFlagIf(BooleanVerificationSetting.REPOSITORY, options.repository)
                .withFlagIf(
                    BooleanVerificationSetting.STRICT,
                    options.policy == UnverifiedWheelServingPolicy.STRICT));
    options.machineCode.check(policy);
    // A server builds what strangers ask for, so output earns a build no more time.
    options.common.timeout =
        options.common.timeout.or(() -> Optional.of(BuildTimeouts.DEFAULT.idle().toSeconds()));
    this.listed = verifier(RemoteServerOptions.NONE).builds();

    this.selector =
        new InstallableWheelFinder(
            service.store(),
            listed.index(),
            listed.python(),
            PublishedDistributionFetcher.Kind.BEST);
    BuildRequest request = options.common.request(List.of(), servers);
    BuildPlan plan = listed.rebuilders().getFirst().plan();
    if (servers.equals(RemoteServerOptions.NONE)
        || servers
            .selectServer(request, plan.system(), plan.configs())
            .filter(RemoteServerOptions.Server::executes)
            .isEmpty()) {
      service.requireSandbox(request);
    }
  }

  private WheelVerificationService verifier(RemoteServerOptions where) {
    return new WheelVerificationService(
        service,
        VerifyOptions.ofServer(
            AsamanVersion.text(),
            options.common.request(options.requirements, where),
            options.scope.selection(true, List.of(), List.of()),
            options.machineCode.enabled,
            policy),
        once());
  }

  /// Every wheel is verified as if it was the only one: what is true of all is said once.
  private ProgressListener once() {
    return event -> {
      if (!(event instanceof ProgressEvent.Note || event instanceof ProgressEvent.Warning)
          || notes.add(event)) {
        shown.onEvent(event);
      }
    };
  }

  void serve() throws InterruptedException {
    try (listed;
        ServeCommand.Log log = options.new Log();
        PackageIndexServer server =
            new PackageIndexServer(
                new PackageIndexServer.Place(
                    options.host, options.port, options.certificate, options.certificateKey),
                new PackageIndexServer.Rules(options.policy, policy.require(), policy.config()),
                new PackageIndexServer.Parts(
                    wheels,
                    this,
                    listed.index(),
                    service.store(),
                    evidence,
                    AsamanVersion.text(),
                    jobs(),
                    InstantSource.system(),
                    log))) {
      String address = address(server.port());
      shown.note(
          "listening on " + address + ", with packages " + listed.index().describeLocations());
      if (!options.requirements.isEmpty()) {
        verifyListed(server);
      }
      settle();
      if (!options.common.quiet) {
        options.console.line(
            "pip install -i "
                + address
                + "simple/ "
                + (options.requirements.isEmpty()
                        || DependencyFileReader.isLock(options.requirements.getFirst())
                    ? "PACKAGE"
                    : "-r " + options.requirements.getFirst()));
      }
      while (server.isRunning()) {
        Thread.sleep(LOOK);
      }
      throw AsamanException.usage(
          "the server stopped listening", Hint.of("see how many files it may open"));
    }
  }

  /// Where this machine reaches it.
  private String address(int port) {
    String host =
        switch (options.host) {
          case "0.0.0.0", "::" -> "127.0.0.1";
          case String other when other.contains(":") -> "[" + other + "]";
          case String other -> other;
        };
    return (options.certificate.isPresent() ? "https://" : "http://") + host + ":" + port + "/";
  }

  /// A build server is given more to do than this machine could.
  private int jobs() {
    return options.remote.addresses.isEmpty()
        ? options.common.jobs
        : Math.max(
            options.common.jobs, options.remote.jobs.orElse(RemoteServerOptions.DEFAULT_JOBS));
  }

  /// Waits until all that the files list is verified, by whatever server, and reports it.
  private void verifyListed(PackageIndexServer server) throws InterruptedException {
    List<RequirementLine> lines =
        listed.inputs().stream().flatMap(input -> input.lines().stream()).toList();
    shown.onEvent(new ProgressEvent.WorkPlanned(lines.size()));
    List<String> hashes =
        lines.stream().flatMap(line -> ask(server, line).stream()).distinct().toList();
    while (hashes.stream().anyMatch(wheels::isWaiting)) {
      Thread.sleep(LOOK);
    }
    wheels.queue(Integer.MAX_VALUE).stream()
        .filter(wheel -> hashes.contains(wheel.sha256()))
        .forEach(
            wheel -> shown.warn(wheel.filename() + " is tried again later: " + wheel.summary()));
    List<WheelVerificationResult> results =
        hashes.stream()
            .flatMap(hash -> wheels.report(hash).stream())
            .map(WheelVerificationResultJson::read)
            .toList();
    VerificationCoverage coverage =
        new SkippedRequirementCollector(
                listed.inputs(),
                listed.python(),
                new PublishedDistributionFetcher(service.store(), listed.index()),
                shown)
            .report(
                results,
                lines.stream()
                    .flatMap(line -> DependencyToVerify.of(line).stream())
                    .flatMap(this::otherWheels)
                    .toList());
    settle();
    String built =
        hashes.stream()
            .flatMap(hash -> wheels.builtSource(hash).stream())
            .map(wheel -> wheel.project() + " " + wheel.version())
            .collect(Collectors.joining(", "));
    if (!built.isEmpty() && !options.common.quiet) {
      options.console.line("built from source, as the index has no wheel: " + built);
    }
    new VerificationTextFormatter(
            options.console::line, options.common.quiet, options.common.verbose)
        .print(VerificationReport.of(policy.decide(results, coverage)));
  }

  private Stream<VerificationCoverage.LeftOut> otherWheels(DependencyToVerify dependency) {
    try {
      InstallableWheelFinder.Selected selected = selector.select(dependency);
      selected
          .missing()
          .forEach(file -> shown.warn(dependency.release().displayName() + ": " + file.describe()));
      return selected.leftOut().stream();
    } catch (AsamanException _) {
      return Stream.empty(); // asking the server for it has reported this
    }
  }

  /// Ends the rows of what runs: from now on, each result is a line.
  private void settle() {
    progress.close();
    shown =
        options.common.quiet
            ? _ -> {}
            : ProgressDisplay.plain(options.console, options.common.verbose);
  }

  /// Nothing is asked of what no index has.
  private List<String> ask(PackageIndexServer server, RequirementLine line) {
    if (line.target() instanceof RequirementTarget.Unbuildable other) {
      shown.warn(
          other instanceof RequirementTarget.Invalid odd
              ? ProblemFormatter.oneLine(odd.problem())
              : line.origin() + ": " + other + " does not come from an index, and is not served");
    }
    if (!(line.target() instanceof RequirementTarget.Named(Requirement named))
        || named.url().isPresent()) {
      return List.of();
    }
    try {
      List<String> queued =
          DependencyToVerify.of(line)
              .map(dependency -> server.ask(dependency, LISTED))
              .orElseGet(() -> server.ask(named, LISTED));
      if (queued.isEmpty()) {
        shown.warn(
            line.origin()
                + ": "
                + named
                + " is not verified; pin a version that the index has for this Python");
      }
      return queued;
    } catch (AsamanException e) {
      shown.warn(named + ": " + ProblemFormatter.oneLine(e.problem()));
      return List.of();
    }
  }

  @Override
  public org.asaman.formats.requirements.Version python() {
    return org.asaman.formats.requirements.Version.parse(listed.python().version());
  }

  @Override
  public List<DistributionFile> choose(DependencyToVerify wanted) {
    return selector.listed(wanted);
  }

  /// With new builds each time: what they remember is right for minutes, not for months.
  @Override
  public WheelVerificationResult verify(WheelVerificationRow wheel) throws InterruptedException {
    try (DiskCacheStore _ = inUse()) {
      boolean onlyRepository =
          policy.requiresRepository()
              && wheel.repository().map(GitRepositoryCheckResult::isTemporary).orElse(true);
      WheelVerificationResult result =
          verifier(servers)
              .verify(
                  WheelName.parse(wheel.filename()),
                  wheel.sha256(),
                  wheel.result().isPresent() && !onlyRepository);
      synchronized (this) { // the pages of the folder list what is there
        new VerificationAttestationWriter(List.of(result), List.of(), service.store())
            .writeTo(
                new AttestationFolder(
                    evidence, AttestationSigningOptions.author(Optional.of(key))));
      }
      return result;
    } catch (AsamanException e) {
      String why = ProblemFormatter.oneLine(e.problem());
      shown.warn(wheel.filename() + " was not verified: " + why);
      throw e;
    }
  }

  /// What is used from now on stays in the store until this is closed.
  private DiskCacheStore inUse() {
    return DiskCacheStore.open(service.store().root());
  }

  private DistributionFile file(WheelVerificationRow wheel) {
    return listed.index().listFiles(ProjectName.of(wheel.project())).stream()
        .map(wheel::withHash)
        .filter(file -> file.sha256().equals(Optional.of(wheel.sha256())))
        .findFirst()
        .orElseThrow(() -> AsamanException.notFound(wheel.filename(), "in the index"));
  }

  @Override
  public Path build(WheelVerificationRow source, Path folder) throws InterruptedException {
    try (DiskCacheStore _ = inUse()) {
      DistributionFile file = file(source);
      Digest content =
          listed.index().downloadPinned(ProjectName.of(source.project()), file, service.store());
      Path sdist = folder.resolve(file.filename());
      ExceptionTranslator.write(sdist, () -> service.store().materialize(content, sdist));
      BuildInputOptions what = new BuildInputOptions();
      what.sources = List.of(sdist);
      BuildRequest request =
          options
              .common
              .request(
                  what,
                  folder.resolve("wheels"),
                  false,
                  OutputFolderLayout.WHEELS,
                  WheelRepairSettings.NONE,
                  servers)
              .withPython(listed.python().executable())
              .withDefaultCutoff(
                  ExcludeNewerCutoff.candidates(
                          file.uploadTime(), Optional.empty(), listed.python(), Instant.now())
                      .getFirst());
      return switch (service.run(request, _ -> {}).outcomes().getFirst()) {
        case PackageBuildOutcome.Published _ ->
            throw new IllegalStateException("only a source was asked for");
        case PackageBuildOutcome.Wheel wheel -> {
          String subject = source.project() + " " + source.version();
          shown.onEvent(
              new ProgressEvent.Finished(subject, ProgressEvent.Outcome.BUILT, "from source"));
          yield wheel.file();
        }
        case PackageBuildOutcome.Failed failed -> throw new AsamanException(failed.problem());
      };
    }
  }

  @Override
  public Optional<GitRepositoryCheckResult> compare(WheelVerificationRow source)
      throws InterruptedException {
    if (!policy.requiresRepository()) {
      return Optional.empty();
    }
    try (DiskCacheStore _ = inUse()) {
      return Optional.of(
          verifier(servers)
              .compareSource(
                  Release.parse(source.project() + "==" + source.version()), source.sha256()));
    }
  }
}
