package org.asaman.apps.cli;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.asaman.apps.report.ReportJson;
import org.asaman.apps.serve.IndexServer;
import org.asaman.apps.serve.Verifier;
import org.asaman.apps.serve.Wheel;
import org.asaman.apps.serve.Wheels;
import org.asaman.engine.build.Outcome;
import org.asaman.engine.build.Repair;
import org.asaman.engine.environment.AsOf;
import org.asaman.engine.event.Event;
import org.asaman.engine.event.Listener;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.python.Interpreter;
import org.asaman.engine.service.BuildRequest;
import org.asaman.engine.service.BuildService;
import org.asaman.engine.service.ServerChoice;
import org.asaman.engine.store.Owners;
import org.asaman.engine.store.Store;
import org.asaman.formats.config.Config;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.evidence.SigningKey;
import org.asaman.formats.otherlocks.Selection;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.Wording;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.Target;
import org.asaman.formats.wheel.Tag;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.evidence.EvidenceFolder;
import org.asaman.proof.verify.HostedWheels;
import org.asaman.proof.verify.Original;
import org.asaman.proof.verify.Result;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// A server, from its start until somebody stops it.
final class ServeRun implements Verifier {
  private static final int LISTED = 10;
  private static final long LOOK = 300;

  private final ServeCommand options;
  private final Wheels wheels;
  private final Path evidence;
  private final SigningKey key;
  private final BuildService service;
  private final Progress progress;
  private volatile Listener shown;
  private final ServerChoice servers;
  private final Config config;
  private final Result require;
  private final Set<Event> notes = ConcurrentHashMap.newKeySet();

  /// What installers take; nothing is built with it.
  private final BuildService.HostedBuilds listed;

  private final HostedWheels hosted;

  ServeRun(
      ServeCommand options,
      Wheels wheels,
      Path evidence,
      SigningKey key,
      BuildService service,
      Progress progress)
      throws InterruptedException {
    this.options = options;
    this.wheels = wheels;
    this.evidence = evidence;
    this.key = key;
    this.service = service;
    this.progress = progress;
    this.shown = progress;
    this.servers = options.remote.choice(options.console.environment());
    this.config = Owners.settings(options.settings());
    this.require = config.verify().require().map(Result::of).orElse(Result.COMPILED);
    this.listed = builds(ServerChoice.NONE);
    this.hosted = hosted(listed);
    BuildRequest request = options.common.request(new SourceOptions(), Repair.NONE, servers);
    if (servers.equals(ServerChoice.NONE)
        || servers.one(request, listed.inputs()).filter(ServerChoice.Server::executes).isEmpty()) {
      service.requireSandbox(request);
    }
  }

  private BuildService.HostedBuilds builds(ServerChoice where) throws InterruptedException {
    SourceOptions what = new SourceOptions();
    what.requirements = options.requirements;
    return service.hosted(
        options.common.request(what, Repair.NONE, where),
        new Selection(true, Set.of(), Set.of()),
        once());
  }

  /// Every wheel is verified as if it was the only one: what is true of all is said once.
  private Listener once() {
    return event -> {
      if (!(event instanceof Event.Note || event instanceof Event.Warning) || notes.add(event)) {
        shown.on(event);
      }
    };
  }

  private HostedWheels hosted(BuildService.HostedBuilds builds) {
    return VerifyRun.hosted(
        service, builds, builds.builds().getFirst().interpreter(), HostedWheels.Kind.BEST);
  }

  void serve() throws InterruptedException {
    try (listed;
        ServeCommand.Log log = options.new Log();
        IndexServer server =
            new IndexServer(
                new IndexServer.Place(
                    options.host, options.port, options.certificate, options.certificateKey),
                new IndexServer.Rules(options.policy, require, config.verify()),
                new IndexServer.Parts(
                    wheels,
                    this,
                    listed.index(),
                    service.store(),
                    evidence,
                    Version.text(),
                    jobs(),
                    InstantSource.system(),
                    log))) {
      String address = address(server.port());
      shown.on(
          new Event.Note("listening on " + address + ", with packages " + listed.index().places()));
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
                    ? "PACKAGE"
                    : "-r " + options.requirements.getFirst()));
      }
      while (server.isRunning()) {
        Thread.sleep(LOOK);
      }
      throw new AsamanException(
          new Problem.Usage("the server stopped listening", "see how many files it may open"));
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
        : Math.max(options.common.jobs, options.remote.jobs.orElse(ServerChoice.USUAL_JOBS));
  }

  /// Waits until all that the files list is verified, by whatever server, and reports it.
  private void verifyListed(IndexServer server) throws InterruptedException {
    List<RequirementLine> lines =
        listed.inputs().stream().flatMap(input -> input.lines().stream()).toList();
    shown.on(new Event.Planned(lines.size()));
    List<String> hashes = lines.stream().flatMap(line -> ask(server, line).stream()).toList();
    while (hashes.stream().anyMatch(wheels::isWaiting)) {
      Thread.sleep(LOOK);
    }
    wheels.queue(Integer.MAX_VALUE).stream()
        .filter(wheel -> hashes.contains(wheel.sha256()))
        .forEach(wheel ->
            shown.on(
                new Event.Warning(wheel.filename() + " is tried again later: " + wheel.summary())));
    List<JsonNode> results =
        hashes.stream()
            .flatMap(hash -> wheels.report(hash).stream())
            .map(JsonMapper.shared()::readTree)
            .toList();
    settle();
    String built =
        hashes.stream()
            .flatMap(hash -> wheels.builtSource(hash).stream())
            .map(wheel -> wheel.project() + " " + wheel.version())
            .collect(Collectors.joining(", "));
    if (!built.isEmpty() && !options.common.quiet) {
      options.console.line("built from source, as the index has no wheel: " + built);
    }
    int _ =
        new VerifyReport(
                options.console,
                options.common.quiet,
                options.common.verbose,
                require,
                config.verify())
            .of(results, new ResultFiles());
  }

  /// Ends the rows of what runs: from now on, each result is a line.
  private void settle() {
    progress.close();
    shown =
        options.common.quiet ? _ -> {} : Progress.plain(options.console, options.common.verbose);
  }

  /// Nothing is asked of what no index has.
  private Optional<String> ask(IndexServer server, RequirementLine line) {
    if (!(line.target() instanceof Target.Named(Requirement named)) || named.url().isPresent()) {
      return Optional.empty();
    }
    try {
      return named
          .specifier()
          .pin()
          .map(version ->
              server.ask(
                  new Original.Listed(
                      new Release(named.name(), version), line.hashes(), line.files()),
                  LISTED))
          .orElseGet(() -> server.ask(named, LISTED));
    } catch (AsamanException e) {
      shown.on(new Event.Warning(named + ": " + Wording.oneLine(e.problem())));
      return Optional.empty();
    }
  }

  @Override
  public org.asaman.formats.requirements.Version python() {
    return org.asaman.formats.requirements.Version.parse(
        listed.builds().getFirst().interpreter().version());
  }

  @Override
  public Optional<DistributionFile> choose(Original.Listed wanted) {
    return hosted.best(wanted);
  }

  /// With new builds each time: what they remember is right for minutes, not for months.
  @Override
  public JsonNode verify(Wheel wheel) throws InterruptedException {
    try (Store _ = inUse()) {
      return verified(wheel);
    } catch (AsamanException e) {
      String why = Wording.oneLine(e.problem());
      shown.on(new Event.Warning(wheel.filename() + " was not verified: " + why));
      throw e;
    }
  }

  /// What is used from now on stays in the store until this is closed.
  private Store inUse() {
    return Store.open(service.store().root());
  }

  private JsonNode verified(Wheel wheel) throws InterruptedException {
    WheelName name = WheelName.parse(wheel.filename());
    if (name.tags().stream().noneMatch(ServeRun::isMadeHere)) {
      return ReportJson.failed(
          name, wheel.sha256(), "is for another system, which has to verify it");
    }
    try (BuildService.HostedBuilds builds = builds(servers)) {
      Interpreter interpreter = builds.builds().getFirst().interpreter();
      VerifyRun run =
          VerifyRun.of(
              builds,
              interpreter,
              hosted(builds),
              VerifyCommand.TRIES,
              Optional.empty(), // what a checkout trusts is not for all who use this server
              Rebuild.ALWAYS,
              wheel.result().isPresent(),
              event -> shown.on(event));
      Digest content =
          builds
              .index()
              .downloadKnown(ProjectName.of(wheel.project()), file(builds, wheel), service.store());
      JsonNode result = run.verify(new Original.OnDisk(service.store().path(content), name));
      synchronized (this) { // the pages of the folder list what is there
        new SignedResults(List.of(result), List.of(), service.store())
            .writeTo(new EvidenceFolder(evidence, EvidenceOptions.author(Optional.of(key))));
      }
      return result;
    }
  }

  /// Whether a build on this system can give such a wheel.
  private static boolean isMadeHere(Tag tag) {
    String processor = System.getProperty("os.arch").replace("amd64", "x86_64");
    return tag.isAnyPlatform() || tag.platform().matches("(many)?linux.*_" + processor);
  }

  private static DistributionFile file(BuildService.HostedBuilds builds, Wheel wheel) {
    return builds.index().project(ProjectName.of(wheel.project())).stream()
        .flatMap(project -> project.files().stream())
        .filter(file -> file.sha256().equals(Optional.of(wheel.sha256())))
        .findFirst()
        .orElseThrow(
            () -> new AsamanException(new Problem.NotFound(wheel.filename(), "in the index", "")));
  }

  @Override
  public Path build(Wheel source, Path folder) throws InterruptedException {
    try (Store _ = inUse()) {
      return built(source, folder);
    }
  }

  private Path built(Wheel source, Path folder) throws InterruptedException {
    DistributionFile file = file(listed, source);
    Digest content =
        listed.index().downloadKnown(ProjectName.of(source.project()), file, service.store());
    Path sdist = folder.resolve(file.filename());
    try {
      service.store().place(content, sdist, false);
    } catch (IOException e) {
      throw AsamanException.badFile(sdist, "cannot be written", e, "");
    }
    SourceOptions what = new SourceOptions();
    what.sources = List.of(sdist);
    BuildRequest request =
        options
            .common
            .request(what, folder.resolve("wheels"), false, false, Repair.NONE, servers)
            .asOf(
                AsOf.choices(
                        file.uploadTime(),
                        Optional.empty(),
                        listed.builds().getFirst().interpreter(),
                        Instant.now())
                    .getFirst());
    return switch (service.run(request, _ -> {}).outcomes().getFirst()) {
      case Outcome.Wheel wheel -> {
        String subject = source.project() + " " + source.version();
        shown.on(new Event.Finished(subject, Event.Outcome.BUILT, "from source"));
        yield wheel.file();
      }
      case Outcome.Failed failed -> throw new AsamanException(failed.problem());
    };
  }
}
