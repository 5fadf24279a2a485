package org.asaman.engine.build;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.asaman.engine.checkout.MadeFolders;
import org.asaman.engine.environment.AsOf;
import org.asaman.engine.environment.BuildPin;
import org.asaman.engine.environment.ToolWheel;
import org.asaman.engine.environment.UvTool;
import org.asaman.engine.exec.Action;
import org.asaman.engine.exec.RootFolder;
import org.asaman.engine.exec.RootSystem;
import org.asaman.engine.fetch.SdistRequest;
import org.asaman.engine.fetch.SourcePackage;
import org.asaman.engine.git.CommitTree;
import org.asaman.engine.python.Interpreter;
import org.asaman.engine.source.CommitArchive;
import org.asaman.engine.store.Store;
import org.asaman.engine.toolchain.CondaForge;
import org.asaman.engine.toolchain.PinnedToolchain;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.config.PackageConfig;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.Release;

/// Makes wheels of another's again, as a recipe says, with one interpreter; they keep the bytes
/// that the backend gave them.
public final class RecipeBuilds {
  private final RunParts parts;

  RecipeBuilds(RunParts parts) {
    this.parts = parts;
  }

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
      List<BuildRecord.Graft> libraries) {}

  public Interpreter interpreter() {
    return parts.interpreter;
  }

  /// The root file system that builds run in, if it is not this machine's.
  public Optional<RootFolder> root() {
    return parts.setup.root().map(RootSystem::root);
  }

  /// What identifies the compilers and libraries that builds use.
  public String toolchain() {
    return parts.toolchains.get().fingerprint();
  }

  /// The toolchains on offer, with their versions and download sizes.
  public CondaForge condaForge() {
    return parts.toolchain.channel();
  }

  /// Builds that use this toolchain. The first one downloads it.
  public RecipeBuilds with(PinnedToolchain toolchain) {
    return parts.setup.with(toolchain, parts.listener).recipeBuilds(parts.listener);
  }

  /// Builds that see only these packages, whatever root was named.
  public RecipeBuilds hermetic(PinnedToolchain toolchain, long epoch) {
    Settings settings =
        parts.settings.withEpoch(epoch).with(parts.settings.toolchain().with(toolchain.spec()));
    return parts
        .setup
        .with(parts.interpreter, settings, parts.setup.root())
        .with(toolchain, parts.listener)
        .recipeBuilds(parts.listener);
  }

  /// Where a build has its source.
  public static String sourceFolder(SourcePackage source) {
    return "/" + BuildVariables.workingDirectory(source) + "/src";
  }

  /// Fetches and reads an sdist.
  public SourcePackage source(SdistRequest wanted) {
    return parts.sources.get(wanted);
  }

  /// Reads a folder as the source of a release. Temporary files go to `work`.
  public SourcePackage source(Path project, Release release, PackageConfig config, Path work) {
    String name = "repository.tar.gz";
    return parts.sources.get(
        new CommitArchive(parts.settings.epoch(), MadeFolders::includes).pack(project, work, name),
        release,
        config);
  }

  /// Reads a commit with its `.git` folder as the source of a release. The cache keeps it by the
  /// commit's id.
  public SourcePackage source(CommitTree commit, Release release, PackageConfig config) {
    String name = "commit.tar.gz";
    List<String> tags = List.of(commit.tag().orElse("v" + release.version()));
    Digest key = Digest.ofUtf8("checkout 1\n" + commit.commit() + tags);
    Digest archive = parts.store.cachedDigest(key).filter(parts.store::has).orElse(null);
    if (archive == null) {
      Path work = parts.store.temporaryFolder("commit");
      try {
        Path tree = Files.createDirectory(work.resolve("tree"));
        boolean complete = commit.checkOut(tree, tags);
        archive =
            parts.store.putFile(
                new CommitArchive(Settings.DEFAULT_EPOCH, _ -> false).pack(tree, work, name));
        if (complete) {
          parts.store.cache(key, archive);
        }
      } catch (IOException e) {
        throw parts.store.failed(e);
      } finally {
        parts.store.discard(work);
      }
    }
    return parts.sources.get(
        SourcePackage.Kind.COMMIT,
        new SourcePackage.SdistFile(name, archive, Optional.empty(), Optional.of(commit.time())),
        release,
        config);
  }

  /// Reads an sdist that is in the store.
  public SourcePackage source(
      String filename, Digest sdist, Release release, PackageConfig config) {
    return parts.sources.get(
        SourcePackage.Kind.ARCHIVE,
        new SourcePackage.SdistFile(filename, sdist, Optional.empty(), Optional.empty()),
        release,
        config);
  }

  /// Has the backend make a source distribution, and places it in `work`.
  public Path sdist(SourcePackage source, Tools.Resolved tools, BuildVariant variant, Path work)
      throws InterruptedException {
    SdistMaker maker = new SdistMaker(parts);
    return maker.place(
        maker.make(
            with(source, tools),
            new RequirementSource.Resolved(() ->
                List.of(
                    new AsOf(tools.asOf(), AsOf.Reason.ASKED),
                    new AsOf(Instant.now().truncatedTo(ChronoUnit.DAYS), AsOf.Reason.ASKED))),
            parts.offered,
            variant),
        work);
  }

  public UvTool uv() {
    return parts.uv;
  }

  public Store store() {
    return parts.store;
  }

  /// Refuses the tools of a stranger's recipe, unless the source asks for them and the index has
  /// them.
  ///
  /// @param allowed what this way of building needs beside the source's requirements
  public void check(
      SourcePackage source, Tools.Exact tools, Set<String> allowed, BuildVariant variant)
      throws InterruptedException {
    RequirementSource.Locked from =
        RequirementSource.Locked.to(
            tools.pins(), List.of(), List.copyOf(allowed), tools.from(), Optional.empty());
    parts.attempts.check(
        source,
        from,
        parts.offered.checkedBy(parts.pinnedWheels, from.file()),
        new BuildVariant(
            variant.folder(), variant.variables(), new TreeMap<>(), variant.conditions()));
  }

  /// Builds; what was built the same way before is not built again.
  public Made build(SourcePackage original, Tools tools, BuildVariant variant)
      throws InterruptedException {
    SourcePackage source = with(original, tools);
    Attempts.Attempt attempt =
        parts.attempts.build(source, requirements(tools), parts.offered, variant);
    Backend.Built built = parts.logs.built(source, attempt.result());
    Action action = parts.attempts.remember(attempt, built.isForAnyPlatform());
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
    BuiltWheel wheel =
        parts.maker.make(with(source, tools), requirements(tools), parts.offered, repair);
    return made(
        new Backend.Built(wheel.fileName(), wheel.digest()),
        wheel.attempt(),
        wheel.action(),
        wheel.repaired().map(Repaired::grafted).orElse(List.of()));
  }

  private Made made(
      Backend.Built built,
      Attempts.Attempt attempt,
      Action action,
      List<BuildRecord.Graft> libraries) {
    return new Made(
        built.fileName(),
        built.wheel(),
        attempt.wheels(),
        action.digest(),
        PackageCrates.locked(attempt.crates(), parts.store).crates().stream()
            .map(Object::toString)
            .toList(),
        libraries);
  }

  private static RequirementSource requirements(Tools tools) {
    return switch (tools) {
      case Tools.Resolved resolved ->
          new RequirementSource.Resolved(
              () -> List.of(new AsOf(resolved.asOf(), AsOf.Reason.ASKED)));
      case Tools.Exact(List<BuildPin> pins, Path from) ->
          RequirementSource.Locked.to(
              pins,
              List.of(),
              pins.stream().map(pin -> pin.name().value()).toList(),
              from,
              Optional.empty());
    };
  }

  private static SourcePackage with(SourcePackage source, Tools tools) {
    return switch (tools) {
      case Tools.Resolved(List<String> pins, Instant _) -> with(source, pins, false);
      case Tools.Exact _ -> with(source, List.of(), true);
    };
  }

  /// The source with these pins beside what it asks for, or instead of that.
  private static SourcePackage with(SourcePackage source, List<String> pins, boolean instead) {
    PackageConfig own = source.config();
    PackageConfig config =
        new PackageConfig(
            instead ? Optional.of(List.of()) : own.buildRequires(),
            pins,
            new TreeMap<>(own.environment()),
            new TreeMap<>(own.configSettings()),
            own.patches(),
            own.sources(),
            own.directory(),
            own.timeout(),
            own.network(),
            own.libraries());
    return source.with(config);
  }

  /// The date for build tools that the user named.
  public Optional<Instant> askedDate() {
    return parts.settings.asOf().map(AsOf::instant);
  }

  /// The canonical form of a rebuilt wheel.
  public Made canonical(SourcePackage source, Made made, long epoch) {
    Digest wheel =
        new CanonicalForms(parts.store, epoch)
            .of(source, new Backend.Built(made.fileName(), made.wheel()))
            .digest();
    return new Made(
        made.fileName(), wheel, made.installed(), made.action(), made.crates(), made.libraries());
  }
}
