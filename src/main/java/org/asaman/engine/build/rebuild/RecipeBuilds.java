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
import org.asaman.engine.build.wheel.BuildTools;
import org.asaman.engine.build.wheel.BuiltWheel;
import org.asaman.engine.build.wheel.CanonicalForms;
import org.asaman.engine.build.wheel.WheelBuilder;
import org.asaman.engine.source.checkout.MadeFolders;
import org.asaman.engine.buildenv.resolver.AsOf;
import org.asaman.engine.buildenv.resolver.BuildPin;
import org.asaman.engine.buildenv.resolver.ToolWheel;
import org.asaman.engine.buildenv.resolver.UvTool;
import org.asaman.engine.execution.action.Action;
import org.asaman.engine.execution.sandbox.RootFolder;
import org.asaman.engine.execution.sandbox.RootSystem;
import org.asaman.engine.execution.sandbox.Toolchains;
import org.asaman.engine.source.fetch.SdistRequest;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.source.fetch.Sources;
import org.asaman.engine.build.frontend.Backend;
import org.asaman.engine.build.frontend.BuildVariables;
import org.asaman.engine.build.frontend.BuildVariant;
import org.asaman.engine.build.frontend.Frontend;
import org.asaman.engine.build.frontend.PackageCrates;
import org.asaman.engine.build.frontend.RequirementSource;
import org.asaman.engine.source.git.CommitTree;
import org.asaman.engine.toolchain.hermetic.MesonWraps;
import org.asaman.engine.toolchain.hermetic.SourceNeeds;
import org.asaman.engine.lock.file.LockFile;
import org.asaman.engine.plan.BuildPlan;
import org.asaman.engine.plan.Systems;
import org.asaman.engine.build.project.SdistMaker;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.engine.build.repair.Repaired;
import org.asaman.engine.service.request.Settings;
import org.asaman.engine.source.sdist.CommitArchive;
import org.asaman.engine.host.cache.Store;
import org.asaman.engine.toolchain.BuildHost;
import org.asaman.engine.toolchain.Repair;
import org.asaman.engine.toolchain.conda.CondaForge;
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
public record RecipeBuilds(
    BuildPlan plan,
    BuildHost host,
    UvTool uv,
    Sources sources,
    BuildTools buildTools,
    Frontend frontend,
    WheelBuilder builder,
    SdistMaker maker,
    Supplier<Toolchains> toolchains,
    Systems systems,
    Function<BuildPlan, RecipeBuilds> forPlan) {

  /// What a wheel is built with.
  public sealed interface Tools {
    /// What the source asks for, and these pins beside it, resolved as of a moment.
    record Resolved(List<String> pins, Instant asOf) implements Tools {}

    /// Exactly these, as a recipe names them; nobody is asked for more.
    ///
    /// @param from the recipe's file, for messages
    record Exact(List<BuildPin> pins, Path from) implements Tools {}
  }

  /// A wheel that was made.
  ///
  /// @param action the digest of the action that gave it
  /// @param crates of Rust, as `NAME VERSION sha256:HASH`
  /// @param libraries what a hermetic build bundled
  public record Made(
      String fileName,
      Digest wheel,
      List<ToolWheel> installed,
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
  public Optional<RootFolder> root() {
    return plan.system().root().map(RootSystem::root);
  }

  /// What identifies the compilers and libraries that builds use.
  public String toolchain() {
    return toolchains.get().fingerprint();
  }

  /// The toolchains on offer, with their versions and download sizes.
  public CondaForge condaForge() {
    return systems.channel(plan);
  }

  /// Builds that use this toolchain. The first one downloads it.
  public RecipeBuilds with(PinnedToolchain toolchain) {
    return forPlan.apply(systems.pin(plan, toolchain));
  }

  /// Builds that see only these packages, whatever root was named.
  public RecipeBuilds hermetic(PinnedToolchain toolchain, long epoch) {
    return forPlan.apply(
        systems.pin(plan.with(plan.request().settings().withEpoch(epoch)), toolchain));
  }

  /// Where a build has its source.
  public static String sourceFolder(SourcePackage source) {
    return "/" + BuildVariables.workingDirectory(source.release(), BuildVariant.NONE) + "/src";
  }

  /// Fetches and reads an sdist.
  public SourcePackage source(SdistRequest wanted) {
    return sources.get(wanted);
  }

  /// Reads a folder as the source of a release. Temporary files go to `work`.
  public SourcePackage source(Path project, Release release, PackageConfig config, Path work) {
    String name = "repository.tar.gz";
    return sources.get(
        new CommitArchive(plan.request().settings().epoch(), MadeFolders::includes)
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
              Settings.DEFAULT_EPOCH,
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

  public Store store() {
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
    Frontend.Attempt attempt = frontend.build(source, requirements(source, tools), variant);
    Backend.Built built = frontend.logs().built(source, attempt.result());
    Action action = frontend.remember(attempt, built.isForAnyPlatform());
    Made made = made(built, attempt, action, List.of());
    return source.buildSystem().canonical()
        ? canonical(
            source,
            made,
            variant.variable("SOURCE_DATE_EPOCH").map(Long::valueOf).orElse(Settings.DEFAULT_EPOCH))
        : made;
  }

  /// Builds and repairs as `asaman build` does.
  public Made release(SourcePackage source, Tools tools, Repair repair)
      throws InterruptedException {
    SourcePackage pinned =
        new MesonWraps(sources, with(source, tools), MesonWraps.Hosts.PUBLIC)
            .fetch(
                new PinFile(Path.of(LockFile.OF_PROJECT), PinFile.Kind.RECORD_OR_RECIPE),
                new SourceNeeds(source, store())
                    .lock()
                    .map(lock -> lock.nearest(plan.python().target()).project().pins().wraps())
                    .orElse(List.of()));
    BuiltWheel wheel =
        host.alone(source.tree(), () -> builder.build(pinned, requirements(pinned, tools), repair));
    return made(
        new Backend.Built(wheel.fileName(), wheel.digest()),
        wheel.attempt(),
        wheel.action(),
        wheel.repaired().map(Repaired::grafted).orElse(List.of()));
  }

  private Made made(
      Backend.Built built,
      Frontend.Attempt attempt,
      Action action,
      List<BuildRecord.Graft> libraries) {
    return new Made(
        built.fileName(),
        built.wheel(),
        attempt.wheels(),
        action.digest(),
        PackageCrates.locked(attempt.crates(), store()).crates().stream()
            .map(Object::toString)
            .toList(),
        libraries);
  }

  private RequirementSource requirements(SourcePackage source, Tools tools) {
    return switch (tools) {
      case Tools.Resolved resolved -> buildTools.asOf(source, resolved.asOf());
      case Tools.Exact(List<BuildPin> pins, Path from) ->
          buildTools.ofTrustedRecipe(
              from, pins, pins.stream().map(pin -> pin.name().value()).toList());
    };
  }

  private static SourcePackage with(SourcePackage source, Tools tools) {
    PackageConfig config =
        source
            .config()
            .only(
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
    return plan.request().settings().asOf().map(AsOf::instant);
  }

  /// The canonical form of a rebuilt wheel.
  public Made canonical(SourcePackage source, Made made, long epoch) {
    Digest wheel =
        new CanonicalForms(store(), epoch)
            .of(source, new Backend.Built(made.fileName(), made.wheel()))
            .digest();
    return new Made(
        made.fileName(), wheel, made.installed(), made.action(), made.crates(), made.libraries());
  }
}
