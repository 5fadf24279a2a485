package org.asaman.engine.build.project;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.asaman.engine.build.wheel.BuildToolSelector;
import org.asaman.engine.build.wheel.BuiltWheel;
import org.asaman.engine.build.wheel.SourcePreparer;
import org.asaman.engine.build.wheel.WheelBuilder;
import org.asaman.engine.source.checkout.ProjectCheckout;
import org.asaman.engine.buildenv.resolver.ResolutionCutoff;
import org.asaman.engine.service.event.ProgressEvent;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.source.fetch.SdistRequest;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.source.fetch.SourceFetcher;
import org.asaman.engine.build.frontend.BuildVariant;
import org.asaman.engine.build.frontend.BuildRequirementProvider;
import org.asaman.engine.plan.packagemanager.InstallerConfig;
import org.asaman.engine.plan.packagemanager.InstallerConfigReader;
import org.asaman.engine.plan.PackagePlan;
import org.asaman.engine.plan.PinSource;
import org.asaman.engine.plan.ProjectPlan;
import org.asaman.engine.host.process.OperatingSystem;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.engine.service.request.OutputLayout;
import org.asaman.engine.service.request.BuildSettings;
import org.asaman.engine.source.sdist.SdistListing;
import org.asaman.engine.toolchain.BuildContext;
import org.asaman.engine.toolchain.WheelRepairSettings;
import org.asaman.formats.config.Config;
import org.asaman.formats.problem.ProblemFormatter;

/// Turns a project's folder into a source distribution, and warns of what another clone would build
/// differently.
public record ProjectSdistBuilder(
    BuildContext host,
    BuildSettings settings,
    Interpreter python,
    SourceFetcher archives,
    SourcePreparer sources,
    BuildToolSelector tools,
    BackendSdistBuilder maker,
    WheelBuilder builder,
    ProgressListener listener) {
  private static final int MOST_NAMED = 50;

  /// A project's files in the store.
  public record Folder(ProjectCheckout checkout, SourcePackage source) {}

  public Folder read(Path project) {
    ProjectCheckout checkout =
        ProjectCheckout.read(
            project,
            settings.output(),
            isRelease(),
            host.store(),
            host.environment(),
            listener,
            OperatingSystem.current());
    return new Folder(
        checkout,
        archives.get(
            checkout.files(),
            project,
            ProjectSdistSettings.forSdist(project, checkout.directory(), host.environment())));
  }

  /// Makes the source distribution, unless an earlier Python of this run has `made` it.
  public ProjectSdist sdist(ProjectPlan plan, Optional<ProjectSdist> made)
      throws InterruptedException {
    Folder folder = read(plan.folder());
    ResolutionCutoff date = plan.date().orElseGet(() -> date(plan, folder, made));
    if (made.isPresent()) {
      return new ProjectSdist(
          made.get().built(),
          made.get().file(),
          new PinSource.Project(plan, date, sources.withPins(plan, folder.source()).pins()));
    }
    ProjectSdist sdist = sdist(plan, folder, date);
    if (isRelease()) {
      warnOfLocalFiles(folder.checkout(), sdist.built());
      warnOfSettings(sources.read(sdist.wheel()));
    }
    return sdist;
  }

  /// The same with the build tools of a date, unless the plan has a lock.
  public ProjectSdist sdist(ProjectPlan plan, Folder folder, ResolutionCutoff date)
      throws InterruptedException {
    SourcePackage source = sources.withPins(plan, folder.source());
    PinSource.Project pins = new PinSource.Project(plan, date, source.pins());
    BuiltWheel built = maker.make(source, tools(pins, source), BuildVariant.NONE);
    listener.onEvent(new ProgressEvent.Waiting(source.subject()));
    return new ProjectSdist(
        built,
        new SdistRequest.File(
            maker.place(built, host.store().temporaryFolder("project")),
            plan.installer().config(),
            SourcePackage.Kind.PROJECT_SDIST),
        pins);
  }

  /// Builds a wheel straight from the folder, as uv does for a build tool.
  public BuiltWheel asTool(Path project, InstallerConfig ofUser) throws InterruptedException {
    ProjectPlan plan =
        ProjectPlan.unlocked(
            project,
            ofUser.withSourcesOf(
                InstallerConfigReader.readForProject(project, host.environment(), python.markers())));
    Folder folder = read(project);
    SourcePackage source = sources.withPins(plan, folder.source());
    return builder.build(
        source,
        tools(new PinSource.Project(plan, date(plan, folder, Optional.empty()), source.pins()), source),
        WheelRepairSettings.NONE);
  }

  private BuildRequirementProvider tools(PinSource.Project pins, SourcePackage source) {
    ProjectPlan plan = pins.plan();
    return tools.of(
        new PackagePlan(
            new SdistRequest.File(plan.folder(), Config.NONE, source.kind()),
            pins,
            plan.installer()),
        source);
  }

  private boolean isRelease() {
    return settings.layout() == OutputLayout.RELEASE;
  }

  /// The date of the build tools of a project without a lock.
  private ResolutionCutoff date(ProjectPlan plan, Folder folder, Optional<ProjectSdist> made) {
    ResolutionCutoff date =
        settings
            .asOf()
            .or(() ->
                isRelease()
                    ? folder.checkout().commitTime().map(time -> ResolutionCutoff.ofCommit(time, python))
                    : Optional.empty())
            .orElse(ResolutionCutoff.today(Instant.now()));
    // A verifier takes the date from the source distribution, so no wheel gets older tools.
    if (made.isPresent() && !made.get().pins().date().instant().isBefore(date.instant())) {
      return made.get().pins().date();
    }
    if (date.reason() == ResolutionCutoff.Reason.TODAY
        && settings.isolation()
        && !folder.source().requires().isEmpty()) {
      listener.warn(
          folder.source().subject()
              + " uses today's build tools; to pin them, run asaman lock "
              + plan.folder());
    }
    return date;
  }

  private void warnOfSettings(SourcePackage source) {
    if (!source.environment().isEmpty()
        || !source.configSettings().isEmpty()
        || !source.config().wheelLockLines().isEmpty()
        || !source.installer().extraRequires().isEmpty()) {
      listener.warn(
          "asaman verify does not apply your build variables, config-settings, include, system-libraries, build-tag or extra build dependencies, so this release may not match; move them into the build backend's own settings");
    }
  }

  private void warnOfLocalFiles(ProjectCheckout checkout, BuiltWheel sdist) {
    if (checkout.commitTime().isEmpty()) {
      listener.warn(
          sdist.subject()
              + " has no git commit, so nobody can compare this release with a repository");
      return;
    }
    name("uncommitted changes", checkout.uncommitted(), "commit or undo them");
    name(
        "untracked files in " + sdist.fileName(),
        checkout.untrackedIn(SdistListing.read(sdist.fileName(), sdist.digest(), host.store())),
        "commit or remove them");
  }

  private void name(String what, List<String> files, String remedy) {
    if (!files.isEmpty()) {

      listener.warn(
          what
              + ": "
              + ProblemFormatter.some(files, MOST_NAMED)
              + "; "
              + remedy
              + ", or another clone may give other bytes");
    }
  }
}
