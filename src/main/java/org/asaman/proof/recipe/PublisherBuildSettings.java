package org.asaman.proof.recipe;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.asaman.engine.build.frontend.BuildVariant;
import org.asaman.engine.build.rebuild.PublishedWheelRebuilder;
import org.asaman.engine.service.request.BuildSettings;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.source.sdist.SdistFileListing;
import org.asaman.engine.toolchain.conda.PackagePins;

/// How somebody else's build went about its work, as far as it shows in the wheel.
///
/// @param sourceDateEpoch SOURCE_DATE_EPOCH; without one the variable is not set
/// @param sourceFiles which modes and times the source's files have
/// @param zipSystem the system that zip entries name: 3 is Unix, 0 FAT
/// @param extensions whether extension modules are built, where the package has some
/// @param switches variables that are 1, by which a build script is asked for extension modules
/// @param mypyc the modules that mypyc compiles, where the source has no switch for that
/// @param platform the tag that the root's auditwheel repairs the wheel to, as cibuildwheel has it
/// @param canonicalTime the time of all files, if asaman wrote the wheel in its canonical form
/// @param folder where the publisher had the source in its image, if not in `/project`
public record PublisherBuildSettings(
    FrontEnd frontEnd,
    List<String> options,
    @JsonInclude Optional<Long> sourceDateEpoch,
    String umask,
    SourceFiles sourceFiles,
    int zipSystem,
    boolean extensions,
    @JsonSetter(nulls = Nulls.AS_EMPTY) List<String> switches,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) @JsonSetter(nulls = Nulls.AS_EMPTY)
        List<String> mypyc,
    Optional<String> platform,
    @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Long> canonicalTime,
    @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> folder) {
  /// Where publishers have the source in an image: cibuildwheel, and scripts for manylinux.
  public static final List<String> FOLDERS = List.of("/project", "/io");

  public static final String STABLE_ABI = "--py-limited-api";

  /// What Python says of most files on Windows. No wheel may choose to lose an executable bit that
  /// way.
  private static final int WINDOWS_MODE = 0666;

  /// What a search may have found out: no other option of `bdist_wheel` is handed on.
  public static final String LANGUAGE = "(py|cp|pp)[0-9]{1,3}";

  private static final String OPTION = "--universal|--python-tag|--py-limited-api|" + LANGUAGE;

  public static final String PLATFORM =
      "(manylinux(1|2010|2014|_\\d+_\\d+)|musllinux_\\d+_\\d+)_[a-z0-9_]+";

  /// The path of a module in a wheel.
  public static final String MODULE = "(?:\\w{1,100}/){0,20}\\w{1,100}\\.py";

  public PublisherBuildSettings {
    options = List.copyOf(options);
    switches = List.copyOf(switches);
    mypyc = List.copyOf(mypyc);
    mypyc.forEach(path -> RebuildRecipe.check(path, MODULE));
    switches.forEach(name -> RebuildRecipe.check(name, PackagePins.SWITCH_REGEX));
    options.forEach(option -> RebuildRecipe.check(option, OPTION));
    if (canonicalTime.filter(time -> time < 0 || time > BuildSettings.MAX_EPOCH).isPresent()) {
      throw new IllegalArgumentException("no wheel has that time");
    }
    RebuildRecipe.check(umask, "0[0-7]{2}");
    folder.ifPresent(path -> RebuildRecipe.check(path, RebuildCompilerSettings.FOLDER));
    platform.ifPresent(tag -> RebuildRecipe.check(tag, PLATFORM));
  }

  /// The build that asaman makes by itself.
  public static PublisherBuildSettings canonical(long epoch) {
    return plain(epoch, SourceFiles.PLAIN, Optional.of(epoch));
  }

  /// The build that pip makes: the files keep the modes and times of the sdist.
  public static PublisherBuildSettings ofInstaller() {
    return plain(BuildSettings.DEFAULT_EPOCH, SourceFiles.FILTERED, Optional.empty());
  }

  private static PublisherBuildSettings plain(
      long epoch, SourceFiles files, Optional<Long> canonicalTime) {
    return new PublisherBuildSettings(
        FrontEnd.PEP517,
        List.of(),
        Optional.of(epoch),
        "022",
        files,
        3,
        true,
        List.of(),
        List.of(),
        Optional.empty(),
        canonicalTime,
        Optional.empty());
  }

  /// What is called to build a wheel.
  public enum FrontEnd {
    /// The backend's hooks (PEP 517), as pip and build do.
    PEP517,
    /// `setup.py bdist_wheel`.
    BDIST_WHEEL;

    /// As recipes spell it.
    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// Which permission bits and times the source's files have when a wheel is built of them.
  public enum SourceFiles {
    /// Those that the sdist states, without the right to write for others than the owner: so Python
    /// unpacks by its "data" filter.
    FILTERED,
    /// Those that the sdist states.
    AS_PACKED,
    /// 0644 or 0755, and one time for all.
    PLAIN;

    /// As recipes spell it.
    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /// Builds in this way.
  ///
  /// @param listing gives the source's files their modes and times
  /// @param asOf the moment of the publisher's build
  public PublishedWheelRebuilder.RebuiltWheel build(
      PublishedWheelRebuilder builds,
      SourcePackage source,
      SdistFileListing listing,
      PublishedWheelRebuilder.ToolSelection tools,
      Optional<Instant> asOf,
      Optional<RebuildCompilerSettings> compilation)
      throws InterruptedException {
    BuildVariant variant = variant(source, listing);
    PublishedWheelRebuilder.RebuiltWheel made =
        compilation
            .flatMap(RebuildCompilerSettings::pinned)
            .map(builds::withToolchain)
            .orElse(builds)
            .build(
                BuildToolVersionConstrainer.constrain(source, tools),
                BuildToolVersionConstrainer.added(source, tools, neededTools(source)),
                compilation.map(one -> one.applyTo(variant, source.cargo(), asOf)).orElse(variant));
    return canonicalTime.map(time -> builds.canonicalize(source, made, time)).orElse(made);
  }

  /// Refuses tools that neither the source nor this way of building needs.
  public void check(
      PublishedWheelRebuilder builds,
      SourcePackage source,
      SdistFileListing listing,
      PublishedWheelRebuilder.ToolSelection.Exact tools)
      throws InterruptedException {
    builds.checkUntrustedTools(source, tools, neededTools(source), variant(source, listing));
  }

  /// The tools that this way of building needs, even if the source does not name them.
  private Set<String> neededTools(SourcePackage source) {
    Set<String> tools = new HashSet<>(PackagePins.impliedBuildTools(switches, source.name()));
    if (!mypyc.isEmpty()) {
      tools.add("mypy");
    }
    if (!mypyc.isEmpty() || source.buildSystem().backend().startsWith("setuptools")) {
      tools.addAll(List.of("setuptools", "wheel"));
    }
    return tools;
  }

  private BuildVariant variant(SourcePackage source, SdistFileListing listing) {
    BuildVariant variant =
        BuildVariant.NONE
            .withUmask(umask)
            .withRunnerOption("members", members(listing))
            .withRunnerOption("zip_system", zipSystem)
            .withRunnerOption("extensions", extensions)
            .withoutVariable("SOURCE_DATE_EPOCH");
    if (frontEnd == FrontEnd.BDIST_WHEEL) {
      variant = variant.withRunnerOption("bdist_wheel", options);
    }
    if (options.contains(STABLE_ABI)) {
      variant =
          variant
              .withVariable("EXTENSION_HELPERS_PY_LIMITED_API", options.getLast())
              .withVariable("SKBUILD_WHEEL_PY_API", options.getLast());
    }
    if (sourceDateEpoch.isPresent()) {
      variant = variant.withVariable("SOURCE_DATE_EPOCH", sourceDateEpoch.get().toString());
    }
    if (!extensions) {
      // What build scripts commonly understand as the wish for no extension modules.
      String name = source.name().value().toUpperCase(Locale.ROOT).replace('-', '_');
      variant = variant.withVariable("PURE", "1").withVariable(name + "_NO_EXTENSIONS", "1");
    }
    for (String name : switches) {
      variant = variant.withVariable(name, "1");
    }
    if (!mypyc.isEmpty()) {
      variant = variant.withRunnerOption("with_mypyc", mypyc);
    }
    if (platform.isPresent()) {
      variant =
          variant
              .withRunnerOption("platform", platform.get())
              .withVariable(
                  "CPPFLAGS",
                  "-ffile-prefix-map="
                      + PublishedWheelRebuilder.sourceFolder(source)
                      + "="
                      + folder.orElse(FOLDERS.getFirst()));
    }
    return variant;
  }

  /// Permission bits and time of the source's files by path, where they are not the plain ones.
  private SortedMap<String, List<Long>> members(SdistFileListing listing) {
    SortedMap<String, List<Long>> members = new TreeMap<>();
    if (sourceFiles != SourceFiles.PLAIN) {
      listing
          .files()
          .forEach((path, member) ->
              member
                  .mode()
                  .ifPresent(mode ->
                      members.put(path, List.of((long) mode(mode), member.time().orElse(0L)))));
    }
    return members;
  }

  private int mode(int stated) {
    return zipSystem == 0
        ? WINDOWS_MODE | (stated & 0111)
        : sourceFiles == SourceFiles.FILTERED ? stated & ~022 : stated;
  }

  /// As if `setup.py bdist_wheel` had been called.
  public PublisherBuildSettings byBdistWheel(List<String> arguments) {
    return changed(draft -> {
      draft.frontEnd = FrontEnd.BDIST_WHEEL;
      draft.options = arguments;
    });
  }

  /// As if mypyc had compiled these modules of the wheel.
  public PublisherBuildSettings withMypyc(List<String> modules) {
    return changed(draft -> {
      draft.extensions = true;
      draft.mypyc = modules;
    });
  }

  public PublisherBuildSettings in(String other) {
    return changed(draft -> draft.folder = Optional.of(other));
  }

  public PublisherBuildSettings withoutEpoch() {
    return changed(draft -> draft.epoch = Optional.empty());
  }

  /// Zip archives have even seconds alone.
  public PublisherBuildSettings oneSecondLater() {
    return changed(draft -> draft.epoch = sourceDateEpoch.map(time -> time + 1));
  }

  /// As if the wheel had been left as it was built.
  public PublisherBuildSettings withoutRepair() {
    return changed(draft -> draft.platform = Optional.empty());
  }

  public PublisherBuildSettings withModes(String mask, SourceFiles files) {
    return changed(draft -> {
      draft.umask = mask;
      draft.sourceFiles = files;
    });
  }

  /// As if the package had no extension modules, or as if they had been asked for by these
  /// variables.
  public PublisherBuildSettings withExtensions(boolean built, List<String> asked) {
    return changed(draft -> {
      draft.extensions = built;
      draft.switches = asked;
    });
  }

  /// The same build as pip or uv would start it. The time stays, as honest builds write it into
  /// files, and so do the steps after the build.
  public PublisherBuildSettings asInstaller() {
    return changed(draft -> {
      draft.frontEnd = FrontEnd.PEP517;
      draft.options = List.of();
      draft.umask = "022";
      draft.sourceFiles = SourceFiles.FILTERED;
      draft.zipSystem = 3;
      draft.extensions = true;
      draft.switches = List.of();
      draft.mypyc = List.of();
    });
  }

  /// Whether it asks for other extension modules than an installer gets.
  public boolean choosesModules() {
    return !extensions || !switches.isEmpty() || !mypyc.isEmpty() || options.contains(STABLE_ABI);
  }

  private PublisherBuildSettings changed(Consumer<Draft> change) {
    Draft draft = new Draft();
    change.accept(draft);
    return new PublisherBuildSettings(
        draft.frontEnd,
        draft.options,
        draft.epoch,
        draft.umask,
        draft.sourceFiles,
        draft.zipSystem,
        draft.extensions,
        draft.switches,
        draft.mypyc,
        draft.platform,
        canonicalTime,
        draft.folder);
  }

  private final class Draft {
    FrontEnd frontEnd = frontEnd();
    List<String> options = options();
    Optional<Long> epoch = sourceDateEpoch();
    String umask = umask();
    SourceFiles sourceFiles = sourceFiles();
    int zipSystem = zipSystem();
    boolean extensions = extensions();
    List<String> switches = switches();
    List<String> mypyc = mypyc();
    Optional<String> platform = platform();
    Optional<String> folder = folder();
  }
}
