package org.asaman.engine.service;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.asaman.engine.build.BuildHost;
import org.asaman.engine.build.BuildSetup;
import org.asaman.engine.build.Job;
import org.asaman.engine.build.OutputLayout;
import org.asaman.engine.build.PublishedWheels;
import org.asaman.engine.build.RunMemory;
import org.asaman.engine.build.Settings;
import org.asaman.engine.event.Event;
import org.asaman.engine.event.Listener;
import org.asaman.engine.exec.RootSystem;
import org.asaman.engine.fetch.SdistRequest;
import org.asaman.engine.index.IndexOptions;
import org.asaman.engine.installer.InstallerConfig;
import org.asaman.engine.installer.InstallerReader;
import org.asaman.engine.lockfile.BuildLock;
import org.asaman.engine.python.Interpreter;
import org.asaman.engine.remote.Cluster;
import org.asaman.engine.store.HostFiles;
import org.asaman.formats.otherlocks.Selection;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.RequirementsFile;

/// One interpreter, and what of a request applies to it.
///
/// @param bundled the lock of the request's bundle, if there is one
record Turn(
    BuildHost host,
    BuildRequest request,
    Optional<RootSystem> root,
    Interpreter interpreter,
    List<RequirementsInput> inputs,
    Optional<BuildLock> bundled) {

  static Turn of(
      BuildHost host,
      BuildRequest request,
      Optional<RootSystem> root,
      Interpreter interpreter,
      Selection selection,
      Optional<BuildLock> bundled) {
    return new Turn(
        host,
        request,
        root,
        interpreter,
        RequirementsInput.read(
            request.requirements(), request.noHash(), interpreter, host.environment(), selection),
        bundled);
  }

  boolean isEmpty() {
    return request.sources().isEmpty()
        && request.projects().isEmpty()
        && inputs.stream().allMatch(input -> input.lines().isEmpty());
  }

  /// All that is to be built: the lines of requirements files, each with its place in the lock
  /// beside its file, and the sdists that were named.
  Work work(Listener listener) throws InterruptedException {
    return work(List.of(), listener);
  }

  /// The same, with the sdists that earlier jobs made of project folders.
  Work work(List<Job> earlier, Listener listener) throws InterruptedException {
    nameWhatIsLeftOut(listener);
    List<Job> jobs = new ArrayList<>();
    List<PublishedWheels.Request> published = new ArrayList<>();
    List<Problem> problems = new ArrayList<>();
    for (RequirementsInput input : inputs) {
      try {
        Work own = new Locks(input, interpreter, request, bundled).work(listener);
        jobs.addAll(own.jobs());
        published.addAll(own.published());
      } catch (AsamanException e) {
        problems.add(e.problem());
      }
    }
    AsamanException.throwIfAny(problems);
    if (!request.sources().isEmpty()) {
      InstallerConfig installer = installer(Path.of(""), listener);
      request
          .sources()
          .forEach(file ->
              jobs.add(
                  new Job(
                      new SdistRequest.File(file, installer.config()),
                      Optional.empty(),
                      installer)));
    }
    for (Path project : request.projects()) {
      Optional<Job> made = earlier.stream().filter(job -> job.builds(project)).findFirst();
      jobs.add(
          setup(Optional.empty())
              .job(
                  project,
                  installer(project, listener),
                  request.lockedBy(),
                  false,
                  made,
                  listener));
    }
    return new Work(jobs, published);
  }

  /// Names the packages and settings of the inputs that this run does not use.
  void nameWhatIsLeftOut(Listener listener) {
    for (RequirementsInput input : inputs) {
      input.omissions().notes(input.path()).forEach(text -> listener.on(new Event.Note(text)));
      input.installer().warnings().forEach(text -> listener.on(new Event.Warning(text)));
    }
    request.packages().onlyBinary().stream()
        .filter(name -> inputs.stream().allMatch(input -> input.installer().line(name).isEmpty()))
        .forEach(name ->
            listener.on(new Event.Warning("--only-binary " + name + ": no line has this project")));
  }

  /// The installer's settings in a project's folder; warns of those that are not applied.
  InstallerConfig installer(Path project, Listener listener) {
    InstallerConfig installer =
        InstallerReader.ofProject(project, host.environment(), interpreter.markers());
    installer.warnings().forEach(text -> listener.on(new Event.Warning(text)));
    return installer;
  }

  /// What such a turn gave before; empty where it may give something else each time.
  Optional<RunMemory> memory(Listener listener) {
    Settings settings = request.settings();
    if (root.isPresent()
        || request.bundle().isPresent()
        || !request.projects().isEmpty()
        || !settings.isolation()
        || settings.layout() != OutputLayout.WHEELS
        || !settings.toolchain().options().isEmpty()
        || !settings.repair().isNone()) {
      return Optional.empty();
    }
    BuildSetup setup = setup(settings, Optional.empty());
    RunInputs read =
        new RunInputs(
            request, inputs, setup.sdistIndex().findLinks(), HostFiles.remembered(host.store()));
    Optional<String> before = read.state();
    String ofSdists = request.sources().isEmpty() ? "" : installer(Path.of(""), _ -> {}).state();
    return before.map(
        state -> setup.memory(state + ofSdists, () -> read.state().equals(before), listener));
  }

  BuildSetup setup(Optional<Cluster> cluster) {
    return setup(request.settings(), cluster);
  }

  BuildSetup setup(Settings settings, Optional<Cluster> cluster) {
    List<RequirementsFile> files = inputs.stream().map(RequirementsInput::file).toList();
    IndexOptions sdists =
        request
            .index()
            .sdists(files, ProjectIndexes.read(request, inputs, host, interpreter.markers()));
    return new BuildSetup(
        host,
        interpreter,
        settings,
        request.sandbox(),
        root,
        cluster,
        sdists,
        request.index().buildRequirements(sdists),
        request.bundle().map(file -> "in " + file),
        name -> files.stream().anyMatch(file -> file.options().prereleases(name)));
  }
}
