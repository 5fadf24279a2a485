package org.asaman.generate;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.asaman.build.plan.ParsedProjectFileCache;
import org.asaman.build.request.BuildRequest;
import org.asaman.check.input.AvailableWheelInventory;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.applock.GroupAndExtraSelection;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementsFile;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.python.PythonInterpreter;
import org.asaman.rebuild.service.TrustedBuilders;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.ProjectLayout;
import org.asaman.sync.read.ProjectReader;
import org.asaman.sync.read.SavedOptions;
import org.asaman.sync.read.SyncRequest;
import org.asaman.sync.verifiedfile.VerifiedComments;
import org.asaman.sync.verifiedfile.VerifiedFile;

/// The hashes of the wheels that `asaman build` wrote into a folder, in a project that does not use
/// `asaman sync`.
final class FolderHashes implements HashSource {
  private final DependencyFileReader.ParsedFile input;
  private final ParsedProjectFileCache.LazyLock lock;
  private final Map<String, String> variables;
  private final Supplier<PythonInterpreter> host;
  private final ProgressListener listener;
  private final Lazy<AvailableWheelInventory> folder;

  /// Says which wheel belongs to which target. Empty unless the build lock has several.
  private final Optional<SyncPlan> plan;

  FolderHashes(
      ProjectLayout layout,
      Path wheels,
      Map<String, String> variables,
      Supplier<PythonInterpreter> host,
      ProgressListener listener)
      throws InterruptedException {
    ParsedProjectFileCache files =
        new ParsedProjectFileCache(variables, GroupAndExtraSelection.BUILD_DEFAULTS);
    this.input = files.parse(layout.input());
    this.lock = files.lockOf(layout.input());
    this.variables = variables;
    this.host = host;
    this.listener = listener;
    // A synced project gets here after `[tool.asaman.sync]` was deleted, and then has no plan.
    if (lock.hermeticToolchains().size() < 2 || layout.isSynced()) {
      this.plan = Optional.empty();
    } else {
      BuildRequest build = BuildRequest.of(layout.input(), wheels);
      SavedOptions options =
          SavedOptions.of(layout, build, SyncRequest.Mode.VERIFY, variables, host);
      this.plan = Optional.of(SyncPlan.of(ProjectReader.read(options)));
    }
    this.folder = new Lazy<>(() -> open(wheels, layout));
  }

  private AvailableWheelInventory open(Path wheels, ProjectLayout layout) {
    // A package may be built from source on one platform, and `only-binary` on another.
    Set<String> published =
        plan.map(SyncPlan::wheels).orElse(List.of()).stream()
            .filter(planned -> !planned.line().wheelHashes().isEmpty())
            .flatMap(planned -> planned.published().stream())
            .map(DistributionFile::filename)
            .collect(Collectors.toSet());
    return AvailableWheelInventory.scan(
        wheels,
        layout.input(),
        VerifiedComments.readBuiltWheels(List.of(layout.verifiedFile()))
            .or(file -> published.contains(String.valueOf(file.getFileName()))));
  }

  @Override
  public DependencyFileReader.ParsedFile input() {
    return input;
  }

  @Override
  public Optional<GroupAndExtraSelection> savedSelection() {
    return Optional.empty();
  }

  @Override
  public List<MarkerEnvironment> environments() {
    return lock.hermeticToolchains().isEmpty()
        ? List.of(MarkerEnvironment.of(host))
        : lock.content().get().orElseThrow().locks().stream()
            .map(target ->
                new MarkerEnvironment(
                    new Lazy<>(() -> target.interpreter().markers(host)),
                    Optional.of(target.target())))
            .toList();
  }

  @Override
  public AvailableWheelInventory wheels(MarkerEnvironment environment) {
    return plan.isEmpty() ? folder.get() : environment.select(folder.get(), plan.get());
  }

  @Override
  public List<Release> releasesBeside(GroupAndExtraSelection selection) {
    return List.of();
  }

  @Override
  public void checkProvenance(
      VerifiedFile content,
      RequirementsFile requirements,
      MarkerEnvironment environment,
      Optional<TrustedBuilders> builders) {
    new WheelProvenanceCheck(requirements, variables, environment.markers(), listener)
        .require(content, builders);
  }
}
