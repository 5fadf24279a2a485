package org.asaman.cli.commands;

import java.io.PrintWriter;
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
import org.asaman.build.buildenv.resolver.ExcludeNewerCutoff;
import org.asaman.build.execution.action.BuildTimeouts;
import org.asaman.build.plan.BuildPlan;
import org.asaman.build.request.BuildRequest;
import org.asaman.build.request.RemoteServerOptions;
import org.asaman.build.service.WheelBuildService;
import org.asaman.build.steps.scheduler.PackageBuildOutcome;
import org.asaman.check.input.InstallableWheelFinder;
import org.asaman.check.input.PublishedDistributionFetcher;
import org.asaman.check.input.SkippedRequirementCollector;
import org.asaman.check.result.DependencyToVerify;
import org.asaman.check.result.VerificationScope;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.check.result.json.WheelVerificationResultJson;
import org.asaman.check.result.policy.VerificationPolicy;
import org.asaman.cli.terminal.AsamanVersion;
import org.asaman.cli.terminal.ProgressDisplay;
import org.asaman.evidence.AttestationAuthor;
import org.asaman.evidence.AttestationDirectory;
import org.asaman.evidence.VerificationAttestationWriter;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.config.BooleanVerificationSetting;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.evidence.SigningKey;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.formats.wheel.WheelName;
import org.asaman.gate.facts.GitRepositoryCheckResult;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.event.ProgressEvent;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.files.SettingsFiles;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.SharedIndexPages;
import org.asaman.host.pins.WheelRepairSettings;
import org.asaman.host.python.PythonInterpreter;
import org.asaman.rebuild.service.VerifyOptions;
import org.asaman.rebuild.service.WheelVerificationService;
import org.asaman.report.VerificationReport;
import org.asaman.report.VerificationReportTextPrinter;
import org.asaman.server.BuildAndVerifyJobExecutor;
import org.asaman.server.PackageIndexServer;
import org.asaman.server.StoredWheelVerification;
import org.asaman.server.UnverifiedWheelServingPolicy;
import org.asaman.server.WheelVerificationDatabase;

/// Runs the package index server of `asaman serve`, and executes the verification and build jobs
/// that the server queues.
final class PackageIndexServerRunner implements BuildAndVerifyJobExecutor {
  private static final int STARTUP_QUEUE_PRIORITY = 10;
  private static final long POLL_INTERVAL_MILLIS = 300;

  private final ServeCommand options;
  private final CommonCommandOptions commonOptions;
  private final WheelVerificationDatabase database;
  private final Path attestationDirectory;
  private final SigningKey key;
  private final WheelBuildService service;
  private final ProgressDisplay progress;
  private volatile ProgressListener listener;
  private final RemoteServerOptions servers;
  private final VerificationPolicy policy;
  private final Set<ProgressEvent> reportedMessages = ConcurrentHashMap.newKeySet();

  /// Provides access to the package index, the Python interpreter and the parsed requirements
  /// files.
  private final WheelBuildService.RebuildSession lookupSession;

  private final InstallableWheelFinder wheelFinder;

  PackageIndexServerRunner(
      ServeCommand options,
      WheelVerificationDatabase database,
      Path attestationDirectory,
      SigningKey key,
      WheelBuildService service,
      ProgressDisplay progress)
      throws InterruptedException {
    SharedIndexPages.turnOff();
    this.options = options;
    this.commonOptions = options.commonOptions;
    commonOptions.localServerPort = OptionalInt.of(options.port);
    this.database = database;
    this.attestationDirectory = attestationDirectory;
    this.key = key;
    this.service = service;
    this.progress = progress;
    this.listener = progress;
    this.servers = options.remoteOptions.toServerOptions(options.console.environment());
    this.policy =
        VerificationPolicy.of(
            Optional.empty(),
            SettingsFiles.forChecksOf(options.projectFile())
                .verify()
                .withFlagIf(BooleanVerificationSetting.REPOSITORY, options.requireRepositoryMatch)
                .withFlagIf(
                    BooleanVerificationSetting.STRICT,
                    options.policy == UnverifiedWheelServingPolicy.STRICT));
    options.machineCodeOption.checkEnabledIfRequired(policy);
    // Untrusted clients trigger these builds, so limit the total run time. The default idle timeout
    // restarts whenever a build prints output.
    commonOptions.timeoutSeconds =
        commonOptions.timeoutSeconds.or(
            () -> Optional.of(BuildTimeouts.DEFAULT.idle().toSeconds()));
    this.lookupSession = createVerifier(RemoteServerOptions.NONE).openRebuildSession();

    this.wheelFinder =
        new InstallableWheelFinder(
            service.store(),
            lookupSession.index(),
            lookupSession.python(),
            PublishedDistributionFetcher.WheelFilter.BEST);
    BuildRequest request = commonOptions.createRequest(List.of(), servers);
    BuildPlan plan = lookupSession.rebuilders().getFirst().plan();
    if (servers.equals(RemoteServerOptions.NONE)
        || servers
            .selectServer(request, plan.system(), plan.configs())
            .filter(RemoteServerOptions.Server::executes)
            .isEmpty()) {
      service.requireSandbox(request);
    }
  }

  private WheelVerificationService createVerifier(RemoteServerOptions remoteServers) {
    // The operator may have changed a setting, such as the token of an index.
    FileAccessTracker.forgetChanged();
    return new WheelVerificationService(
        service,
        VerifyOptions.forServer(
            AsamanVersion.nameAndVersion(),
            commonOptions.createRequest(options.requirementsFiles, remoteServers),
            options.selectAllOptions.toSelection(true, List.of(), List.of()),
            options.machineCodeOption.prover(),
            policy),
        createDeduplicatingListener());
  }

  /// Returns a listener that drops repeated notes and warnings. Each wheel is verified separately,
  /// so general warnings would otherwise appear once per wheel.
  private ProgressListener createDeduplicatingListener() {
    return event -> {
      if (!(event instanceof ProgressEvent.Note || event instanceof ProgressEvent.Warning)
          || reportedMessages.add(event)) {
        listener.onEvent(event);
      }
    };
  }

  void serve() throws InterruptedException {
    // `describeLocations` reads pip's configuration. Call it before the server starts to listen, so
    // that an invalid configuration fails at startup.
    String locations = lookupSession.index().describeLocations();
    try (lookupSession;
        PrintWriter logFile = options.openLogFile();
        PackageIndexServer server =
            new PackageIndexServer(
                new PackageIndexServer.ListenOptions(
                    options.host, options.port, options.tlsCertificateFile, options.tlsKeyFile),
                policy,
                options.policy,
                new PackageIndexServer.Dependencies(
                    database,
                    this,
                    lookupSession.index(),
                    service.store(),
                    attestationDirectory,
                    AsamanVersion.nameAndVersion(),
                    maxConcurrentJobs(),
                    InstantSource.system(),
                    options.logsToStdout() ? options.console::printLine : logFile::println,
                    createDeduplicatingListener()::warn))) {
      String serverUrl = formatLocalUrl(server.port());
      listener.note("listening on " + serverUrl + ", with packages " + locations);
      if (!options.requirementsFiles.isEmpty()) {
        verifyStartupRequirements(server);
      }
      switchToPlainOutput();
      if (!commonOptions.quiet) {
        String target =
            options.requirementsFiles.stream()
                .findFirst()
                .filter(file -> !DependencyFileReader.isLock(file))
                .map(file -> "-r " + file)
                .orElse("PACKAGE");
        options.console.printLine("pip install -i " + serverUrl + "simple/ " + target);
      }
      while (server.isRunning()) {
        Thread.sleep(POLL_INTERVAL_MILLIS);
      }
      throw AsamanException.usage(
          "the server stopped listening",
          Hint.of("check the limit on open files with `ulimit -n`, and restart the server"));
    }
  }

  /// Returns the URL at which a client on this machine reaches the server, such as
  /// `http://127.0.0.1:8080/`.
  private String formatLocalUrl(int port) {
    String host =
        switch (options.host) {
          case "0.0.0.0", "::" -> "127.0.0.1";
          case String hostName when hostName.contains(":") -> "[" + hostName + "]";
          case String hostName -> hostName;
        };
    String scheme = options.tlsCertificateFile.isPresent() ? "https" : "http";
    return scheme + "://" + host + ":" + port + "/";
  }

  /// Returns how many verification or build jobs the server may run at once. A remote execution
  /// server can take more jobs than this machine.
  private int maxConcurrentJobs() {
    return options.remoteOptions.serverUrls.isEmpty()
        ? commonOptions.jobs
        : Math.max(
            commonOptions.jobs,
            options.remoteOptions.jobs.orElse(RemoteServerOptions.DEFAULT_JOBS));
  }

  /// Verifies the packages in the requirements files passed to `asaman serve -r`, and prints a
  /// report.
  private void verifyStartupRequirements(PackageIndexServer server) throws InterruptedException {
    List<RequirementLine> lines =
        lookupSession.inputs().stream().flatMap(input -> input.lines().stream()).toList();
    listener.onEvent(new ProgressEvent.WorkPlanned(lines.size()));
    // Use the database's job queue, so that other servers that share the database can do part of
    // the work.
    List<String> hashes =
        lines.stream()
            .flatMap(line -> enqueueRequirement(server, line).stream())
            .distinct()
            .toList();
    while (hashes.stream().anyMatch(database::isRunningOrDue)) {
      Thread.sleep(POLL_INTERVAL_MILLIS);
    }
    List<String> postponedWheels =
        database.findPending(Integer.MAX_VALUE).stream()
            .filter(wheel -> hashes.contains(wheel.sha256()))
            .map(wheel -> wheel.filename() + ": " + wheel.summary())
            .toList();
    if (!postponedWheels.isEmpty()) {
      listener.warn(
          Message.of("failed to verify these wheels, will retry later")
              .withAbbreviatedDetails(postponedWheels));
    }
    List<WheelVerificationResult> results =
        hashes.stream()
            .flatMap(hash -> database.findReportJson(hash).stream())
            .map(WheelVerificationResultJson::deserialize)
            .toList();
    VerificationScope coverage =
        new SkippedRequirementCollector(
                lookupSession.inputs(),
                lookupSession.python(),
                new PublishedDistributionFetcher(service.store(), lookupSession.index()),
                listener)
            .reportSkippedItems(
                results,
                DependencyToVerify.listPins(lines).flatMap(this::findSkippedWheels).toList());
    switchToPlainOutput();
    String sourceBuiltReleases =
        hashes.stream()
            .flatMap(hash -> database.findBuiltSdist(hash).stream())
            .map(wheel -> wheel.project() + " " + wheel.version())
            .collect(Collectors.joining(", "));
    if (!sourceBuiltReleases.isEmpty() && !commonOptions.quiet) {
      options.console.printLine(
          "built from source, as the index has no wheel: " + sourceBuiltReleases);
    }
    new VerificationReportTextPrinter(
            options.console.resultReportOutput(), commonOptions.quiet, commonOptions.verbose)
        .print(VerificationReport.of(policy.evaluate(results, coverage)));
  }

  private Stream<VerificationScope.SkippedItem> findSkippedWheels(DependencyToVerify dependency) {
    try {
      InstallableWheelFinder.WheelSelection selection = wheelFinder.select(dependency);
      selection
          .missing()
          .forEach(file ->
              listener.warn(
                  file.describe(dependency.release()).at(dependency.release().displayName())));
      return selection.leftOut().stream();
    } catch (AsamanException _) {
      return Stream.empty(); // enqueueRequirement already reported this error.
    }
  }

  /// Closes the live progress display. Later events are printed as plain lines.
  private void switchToPlainOutput() {
    progress.close();
    listener =
        commonOptions.quiet
            ? _ -> {}
            : ProgressDisplay.createPlainText(options.console, commonOptions.verbose);
  }

  /// Queues the requirement's distribution files for verification, and returns their SHA-256
  /// hashes. Returns an empty list for a requirement that does not come from an index.
  private List<String> enqueueRequirement(PackageIndexServer server, RequirementLine line) {
    if (line.target() instanceof RequirementTarget.Unbuildable unbuildableTarget) {
      listener.warn(
          unbuildableTarget instanceof RequirementTarget.Invalid invalidTarget
              ? ProblemFormatter.message(invalidTarget.problem())
              : Message.of(
                      unbuildableTarget + " does not come from an index, and is not served",
                      Hint.of("install it separately, or upload it to your index"))
                  .at(line.origin()));
    }
    if (!(line.target() instanceof RequirementTarget.Named(Requirement requirement))
        || requirement.url().isPresent()) {
      return List.of();
    }
    try {
      List<String> queuedHashes =
          DependencyToVerify.of(line)
              .map(dependency -> server.enqueue(dependency, STARTUP_QUEUE_PRIORITY))
              .orElseGet(() -> server.enqueue(requirement, STARTUP_QUEUE_PRIORITY));
      if (queuedHashes.isEmpty()) {
        listener.warn(
            Message.of(line.origin() + ": " + requirement + " is not verified")
                .withCause("no matching file was found to verify at startup")
                .withHints(
                    Hint.of(
                        "use `==` with a version that the index has for Python "
                            + pythonVersion())));
      }
      return queuedHashes;
    } catch (AsamanException e) {
      listener.warn(
          Message.of("failed to verify " + requirement)
              .withCause(ProblemFormatter.message(e.problem())));
      return List.of();
    }
  }

  @Override
  public org.asaman.formats.requirements.Version pythonVersion() {
    return org.asaman.formats.requirements.Version.parse(lookupSession.python().version());
  }

  @Override
  public List<DistributionFile> selectInstallableFiles(DependencyToVerify dependency) {
    return wheelFinder.listInstallableFiles(dependency);
  }

  /// Verifies one wheel, writes a signed attestation and returns the result.
  @Override
  public WheelVerificationResult verify(StoredWheelVerification wheel) throws InterruptedException {
    try (DiskCacheStore _ = openCacheHandle()) {
      boolean needsOnlyRepositoryCheck =
          policy.requiresRepository()
              && wheel
                  .repositoryResult()
                  .map(GitRepositoryCheckResult::isTransientFailure)
                  .orElse(true);
      // Create a new verifier for each wheel, because a verifier's in-memory caches would go stale
      // in a long-running server.
      WheelVerificationResult result =
          createVerifier(servers)
              .verifyPublishedWheel(
                  WheelName.parse(wheel.filename()),
                  wheel.sha256(),
                  wheel.result().isPresent() && !needsOnlyRepositoryCheck);
      synchronized (this) { // Writing also updates the directory's shared index pages.
        AttestationAuthor author = AttestationSigningOptions.createAuthor(Optional.of(key));
        new VerificationAttestationWriter(List.of(result), List.of(), service.store())
            .writeTo(new AttestationDirectory(attestationDirectory, author));
      }
      return result;
    } catch (AsamanException e) {
      listener.warn(
          Message.of(wheel.filename() + " was not verified")
              .withCause(ProblemFormatter.message(e.problem())));
      throw e;
    }
  }

  @Override
  public WheelVerificationResult checkQuickly(WheelName wheel, String sha256)
      throws InterruptedException {
    try (DiskCacheStore _ = openCacheHandle()) {
      return createVerifier(RemoteServerOptions.NONE).checkPublishedWheelQuickly(wheel, sha256);
    }
  }

  /// Opens a handle to the disk cache. While the handle is open, cache cleanup does not delete the
  /// files that the current job uses.
  private DiskCacheStore openCacheHandle() {
    return DiskCacheStore.open(service.store().root());
  }

  private DistributionFile findFileInIndex(StoredWheelVerification wheel) {
    return lookupSession.index().listFiles(ProjectName.of(wheel.project())).stream()
        .map(wheel::addHashIfMissing)
        .filter(file -> file.sha256().equals(Optional.of(wheel.sha256())))
        .findFirst()
        .orElseThrow(() ->
            AsamanException.notFound(
                wheel.filename(),
                "in the index",
                Hint.of("check whether the file was removed from the index or replaced")));
  }

  @Override
  public Path build(StoredWheelVerification job, Path directory) throws InterruptedException {
    try (DiskCacheStore _ = openCacheHandle()) {
      DistributionFile file = findFileInIndex(job);
      ProjectName name = ProjectName.of(job.project());
      Digest sdistDigest = lookupSession.index().downloadPinned(name, file, service.store());
      Path sdist = directory.resolve(file.filename());
      ExceptionTranslator.write(sdist, () -> service.store().materialize(sdistDigest, sdist));
      BuildInputOptions inputOptions = new BuildInputOptions();
      inputOptions.sdistFiles = List.of(sdist);
      PythonInterpreter python = lookupSession.python();
      List<ExcludeNewerCutoff> cutoffs =
          ExcludeNewerCutoff.candidates(file.uploadTime(), Optional.empty(), python, Instant.now());
      BuildRequest request =
          commonOptions
              .createRequest(
                  inputOptions, directory.resolve("wheels"), WheelRepairSettings.NONE, servers)
              .withPython(python.executable())
              .withDefaultCutoff(cutoffs.getFirst());
      List<PackageBuildOutcome> outcomes = service.run(request, _ -> {}).outcomes();
      if (outcomes.getFirst() instanceof PackageBuildOutcome.Failed failure) {
        throw new AsamanException(failure.problem());
      }
      String subject = job.project() + " " + job.version();
      listener.onEvent(
          new ProgressEvent.Finished(subject, ProgressEvent.Outcome.BUILT, "from source"));
      return PackageBuildOutcome.builtWheels(outcomes).getFirst().file();
    }
  }

  @Override
  public Optional<GitRepositoryCheckResult> compareWithRepository(StoredWheelVerification job)
      throws InterruptedException {
    if (!policy.requiresRepository()) {
      return Optional.empty();
    }
    try (DiskCacheStore _ = openCacheHandle()) {
      return Optional.of(
          createVerifier(servers)
              .compareSdistWithRepository(
                  Release.parse(job.project() + "==" + job.version()), job.sha256()));
    }
  }
}
