package org.asaman.engine.build.rebuild;

import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.asaman.engine.build.wheel.BuildToolSelector;
import org.asaman.engine.build.wheel.BuiltWheel;
import org.asaman.engine.build.wheel.CanonicalWheelCache;
import org.asaman.engine.build.wheel.WheelBuilder;
import org.asaman.engine.source.checkout.GeneratedDirectories;
import org.asaman.engine.buildenv.resolver.ResolutionCutoff;
import org.asaman.engine.buildenv.resolver.PinnedBuildRequirement;
import org.asaman.engine.buildenv.resolver.BuildToolWheel;
import org.asaman.engine.buildenv.resolver.UvRunner;
import org.asaman.engine.execution.action.Action;
import org.asaman.engine.execution.sandbox.RootfsDirectory;
import org.asaman.engine.execution.sandbox.RootfsExecutionContext;
import org.asaman.engine.execution.sandbox.SystemToolchain;
import org.asaman.engine.source.fetch.SdistRequest;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.source.fetch.SourceFetcher;
import org.asaman.engine.build.frontend.BackendResponse;
import org.asaman.engine.build.frontend.BuildEnvironmentVariables;
import org.asaman.engine.build.frontend.BuildVariant;
import org.asaman.engine.build.frontend.BuildFrontend;
import org.asaman.engine.build.frontend.CrateProvider;
import org.asaman.engine.build.frontend.BuildRequirementProvider;
import org.asaman.engine.source.git.CommitTree;
import org.asaman.engine.toolchain.hermetic.MesonWrapFetcher;
import org.asaman.engine.toolchain.hermetic.NativeDependencyScanner;
import org.asaman.engine.lock.file.BuildLockFile;
import org.asaman.engine.plan.BuildPlan;
import org.asaman.engine.plan.TargetSystemFactory;
import org.asaman.engine.build.project.BackendSdistBuilder;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.engine.build.repair.RepairedWheel;
import org.asaman.engine.service.request.BuildSettings;
import org.asaman.engine.source.sdist.CommitArchive;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.engine.toolchain.BuildContext;
import org.asaman.engine.toolchain.WheelRepairSettings;
import org.asaman.engine.toolchain.conda.CondaToolchainProvider;
import org.asaman.engine.toolchain.conda.PinnedToolchain;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.config.PackageConfig;
import org.asaman.formats.config.PackageSetting;
import org.asaman.formats.config.PackageSettings;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.PinFile;
import org.asaman.formats.requirements.Release;

/// Rebuilds published wheels from recipes, with one Python. They keep the bytes that the backend
/// wrote.
///
/// @param forPlan gives the same for a plan with another system
public record RecipeRebuilder(
    BuildPlan plan,
    BuildContext host,
    UvRunner uv,
    SourceFetcher sources,
    BuildToolSelector buildTools,
    BuildFrontend frontend,
    WheelBuilder builder,
    BackendSdistBuilder maker,
    Supplier<SystemToolchain> toolchains,
    TargetSystemFactory systems,
    Function<BuildPlan, RecipeRebuilder> forPlan) {

  /// What a wheel is built with.
  public sealed interface Tools {
    /// What the source asks for, and these pins beside it, resolved as of a moment.
    record Resolved(List<String> pins, Instant asOf) implements Tools {}

    /// Exactly these, as a recipe names them; nobody is asked for more.
    ///
    /// @param from the recipe's file, for messages
    record Exact(List<PinnedBuildRequirement> pins, Path from) implements Tools {}
  }

  /// A wheel that was made.
  ///
  /// @param action the digest of the action that gave it
  /// @param crates of Rust, as `NAME VERSION sha256:HASH`
  /// @param libraries what a hermetic build bundled
  public record Made(
      String fileName,
      Digest wheel,
      List<BuildToolWheel> installed,
      Digest action,
      List<String> crates,
      List<BuildRecord.Graft> libraries) {
    public Made named(String other) {
      return new Made(other, wheel, installed, action, crates, libraries);
    }
  }

  public Interpreter interpreter() {
    return plan.python();
  }

  /// The root file system that builds run in, if it is not this machine's.
  public Optional<RootfsDirectory> root() {
    return plan.system().rootfs().map(RootfsExecutionContext::root);
  }

  /// What identifies the compilers and libraries that builds use.
  public String toolchain() {
    return toolchains.get().fingerprint();
  }

  /// The toolchains on offer, with their versions and download sizes.
  public CondaToolchainProvider condaForge() {
    return systems.channel(plan);
  }

  /// Builds that use this toolchain. The first one downloads it.
  public RecipeRebuilder with(PinnedToolchain toolchain) {
    return forPlan.apply(systems.pin(plan, toolchain));
  }

  /// Builds that see only these packages, whatever root was named.
  public RecipeRebuilder hermetic(PinnedToolchain toolchain, long epoch) {
    return forPlan.apply(
        systems.pin(plan.with(plan.request().settings().withEpoch(epoch)), toolchain));
  }

  /// Where a build has its source.
  public static String sourceFolder(SourcePackage source) {
    return "/" + BuildEnvironmentVariables.workingDirectory(source.release(), BuildVariant.NONE) + "/src";
  }

  /// Fetches and reads an sdist.
  public SourcePackage source(SdistRequest wanted) {
    return sources.get(wanted);
  }

  /// Reads a folder as the source of a release. Temporary files go to `work`.
  public SourcePackage source(Path project, Release release, PackageConfig config, Path work) {
    String name = "repository.tar.gz";
    return sources.get(
        new CommitArchive(plan.request().settings().epoch(), GeneratedDirectories::includes)
            .pack(project, work, name),
        release,
        config);
  }

  /// Reads a commit with its `.git` folder as the source of a release. The cache keeps it by the
  /// commit's id.
  public SourcePackage source(CommitTree commit, Release release, PackageConfig config) {
    String name = "commit.tar.gz";
    List<String> tags = List.of(commit.tag().orElse("v" + release.version()));
    Digest key = Digest.ofUtf8("checkout 1\n" + commit.commit() + tags);
    Digest archive = store().cachedDigest(key).filter(store()::has).orElse(null);
    if (archive == null) {
      CommitArchive.Packed<Boolean> packed =
          CommitArchive.ofCommit(
              store(),
              BuildSettings.DEFAULT_EPOCH,
              CommitArchive.GitDirectory.INCLUDE,
              tree -> commit.checkOut(tree, tags));
      archive = packed.archive();
      // A submodule that is missing today may be there tomorrow.
      if (packed.result()) {
        store().cache(key, archive);
      }
    }
    return sources.get(
        SourcePackage.Kind.COMMIT,
        new SourcePackage.SdistFile(name, archive, Optional.empty(), Optional.of(commit.time())),
        release,
        config);
  }

  /// Reads an sdist that is in the store.
  public SourcePackage source(
      String filename, Digest sdist, Release release, PackageConfig config) {
    return sources.get(
        SourcePackage.Kind.ARCHIVE,
        new SourcePackage.SdistFile(filename, sdist, Optional.empty(), Optional.empty()),
        release,
        config);
  }

  /// Has the backend make a source distribution, and places it in `work`.
  public Path sdist(SourcePackage source, Tools.Resolved tools, BuildVariant variant, Path work)
      throws InterruptedException {
    SourcePackage pinned = with(source, tools);
    return maker.place(
        maker.make(
            pinned,
            buildTools.asOf(pinned, tools.asOf(), Instant.now().truncatedTo(ChronoUnit.DAYS)),
            variant),
        work);
  }

  public CacheStore store() {
    return sources.store();
  }

  /// Refuses the tools of a stranger's recipe, unless the source asks for them and the index has
  /// them.
  ///
  /// @param allowed what this way of building needs beside the source's requirements
  public void check(
      SourcePackage source, Tools.Exact tools, Set<String> allowed, BuildVariant variant)
      throws InterruptedException {
    frontend.check(
        source,
        buildTools.ofUntrustedRecipe(tools.from(), tools.pins(), List.copyOf(allowed)),
        new BuildVariant(
            variant.folder(), variant.variables(), new TreeMap<>(), variant.conditions()));
  }

  /// Builds; what was built the same way before is not built again.
  public Made build(SourcePackage original, Tools tools, BuildVariant variant)
      throws InterruptedException {
    SourcePackage source = with(original, tools);
    BuildFrontend.Attempt attempt = frontend.build(source, requirements(source, tools), variant);
    BackendResponse.Built built = frontend.logs().built(source, attempt.result());
    Action action = frontend.remember(attempt, built.isForAnyPlatform());
    Made made = made(built, attempt, action, List.of());
    return source.buildSystem().canonical()
        ? canonical(
            source,
            made,
            variant.variable("SOURCE_DATE_EPOCH").map(Long::valueOf).orElse(BuildSettings.DEFAULT_EPOCH))
        : made;
  }

  /// Builds and repairs as `asaman build` does.
  public Made release(SourcePackage source, Tools tools, WheelRepairSettings repair)
      throws InterruptedException {
    SourcePackage pinned =
        new MesonWrapFetcher(sources, with(source, tools), MesonWrapFetcher.AllowedHosts.PUBLIC)
            .fetchPinned(
                new PinFile(Path.of(BuildLockFile.OF_PROJECT), PinFile.Kind.RECORD_OR_RECIPE),
                new NativeDependencyScanner(source, store())
                    .readProjectLock()
                    .map(lock -> lock.nearest(plan.python().target()).project().pins().wraps())
                    .orElse(List.of()));
    BuiltWheel wheel =
        host.withSourceLock(source.tree(), () -> builder.build(pinned, requirements(pinned, tools), repair));
    return made(
        new BackendResponse.Built(wheel.fileName(), wheel.digest()),
        wheel.attempt(),
        wheel.action(),
        wheel.repaired().map(RepairedWheel::grafted).orElse(List.of()));
  }

  private Made made(
      BackendResponse.Built built,
      BuildFrontend.Attempt attempt,
      Action action,
      List<BuildRecord.Graft> libraries) {
    return new Made(
        built.fileName(),
        built.wheel(),
        attempt.wheels(),
        action.digest(),
        CrateProvider.locked(attempt.crates(), store()).crates().stream()
            .map(Object::toString)
            .toList(),
        libraries);
  }

  private BuildRequirementProvider requirements(SourcePackage source, Tools tools) {
    return switch (tools) {
      case Tools.Resolved resolved -> buildTools.asOf(source, resolved.asOf());
      case Tools.Exact(List<PinnedBuildRequirement> pins, Path from) ->
          buildTools.ofTrustedRecipe(
              from, pins, pins.stream().map(pin -> pin.name().value()).toList());
    };
  }

  private static SourcePackage with(SourcePackage source, Tools tools) {
    PackageConfig config =
        source
            .config()
            .filterByStage(
                PackageSetting.Stage.FETCH,
                PackageSetting.Stage.PREPARE,
                PackageSetting.Stage.BUILD);
    return source.with(
        switch (tools) {
          case Tools.Resolved(List<String> pins, Instant _) ->
              config.with(PackageSettings.EXTRA_BUILD_REQUIRES, pins);
          case Tools.Exact _ ->
              config
                  .with(PackageSettings.BUILD_REQUIRES, Optional.of(List.of()))
                  .reset(PackageSettings.EXTRA_BUILD_REQUIRES);
        });
  }

  /// The date for build tools that the user named.
  public Optional<Instant> askedDate() {
    return plan.request().settings().asOf().map(ResolutionCutoff::instant);
  }

  /// The canonical form of a rebuilt wheel.
  public Made canonical(SourcePackage source, Made made, long epoch) {
    Digest wheel =
        new CanonicalWheelCache(store(), epoch)
            .of(source, new BackendResponse.Built(made.fileName(), made.wheel()))
            .digest();
    return new Made(
        made.fileName(), wheel, made.installed(), made.action(), made.crates(), made.libraries());
  }
}
