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
    SourceFileAttributes sourceFiles,
    int zipSystem,
    boolean extensions,
    @JsonSetter(nulls = Nulls.AS_EMPTY) List<String> switches,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) @JsonSetter(nulls = Nulls.AS_EMPTY)
        List<String> mypyc,
    Optional<String> platform,
    @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Long> canonicalTime,
    @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> folder) {
  /// Where publishers have the source in an image: cibuildwheel, and scripts for manylinux.
  public static final List<String> COMMON_SOURCE_DIRECTORIES = List.of("/project", "/io");

  public static final String STABLE_ABI_OPTION = "--py-limited-api";

  /// What Python says of most files on Windows. No wheel may choose to lose an executable bit that
  /// way.
  private static final int WINDOWS_FILE_MODE = 0666;

  /// What a search may have found out: no other option of `bdist_wheel` is handed on.
  public static final String PYTHON_TAG_REGEX = "(py|cp|pp)[0-9]{1,3}";

  private static final String BDIST_WHEEL_OPTION_REGEX =
      "--universal|--python-tag|--py-limited-api|" + PYTHON_TAG_REGEX;

  public static final String PLATFORM_TAG_REGEX =
      "(manylinux(1|2010|2014|_\\d+_\\d+)|musllinux_\\d+_\\d+)_[a-z0-9_]+";

  /// The path of a module in a wheel.
  public static final String MODULE_PATH_REGEX = "(?:\\w{1,100}/){0,20}\\w{1,100}\\.py";

  public PublisherBuildSettings {
    options = List.copyOf(options);
    switches = List.copyOf(switches);
    mypyc = List.copyOf(mypyc);
    mypyc.forEach(path -> RebuildRecipe.requireMatch(path, MODULE_PATH_REGEX));
    switches.forEach(name -> RebuildRecipe.requireMatch(name, PackagePins.SWITCH_REGEX));
    options.forEach(option -> RebuildRecipe.requireMatch(option, BDIST_WHEEL_OPTION_REGEX));
    if (canonicalTime.filter(time -> time < 0 || time > BuildSettings.MAX_EPOCH).isPresent()) {
      throw new IllegalArgumentException("no wheel has that time");
    }
    RebuildRecipe.requireMatch(umask, "0[0-7]{2}");
    folder.ifPresent(
        path -> RebuildRecipe.requireMatch(path, RebuildCompilerSettings.DIRECTORY_REGEX));
    platform.ifPresent(tag -> RebuildRecipe.requireMatch(tag, PLATFORM_TAG_REGEX));
  }

  /// The build that asaman makes by itself.
  public static PublisherBuildSettings ofCanonicalBuild(long epoch) {
    return createDefault(epoch, SourceFileAttributes.PLAIN, Optional.of(epoch));
  }

  /// The build that pip makes: the files keep the modes and times of the sdist.
  public static PublisherBuildSettings ofPipBuild() {
    return createDefault(
        BuildSettings.DEFAULT_EPOCH, SourceFileAttributes.FILTERED, Optional.empty());
  }

  private static PublisherBuildSettings createDefault(
      long epoch, SourceFileAttributes fileAttributes, Optional<Long> canonicalTime) {
    return new PublisherBuildSettings(
        FrontEnd.PEP517,
        List.of(),
        Optional.of(epoch),
        "022",
        fileAttributes,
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
  public enum SourceFileAttributes {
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
  /// @param sdistListing gives the source's files their modes and times
  /// @param publisherBuildTime the moment of the publisher's build
  public PublishedWheelRebuilder.RebuiltWheel build(
      PublishedWheelRebuilder rebuilder,
      SourcePackage source,
      SdistFileListing sdistListing,
      PublishedWheelRebuilder.ToolSelection tools,
      Optional<Instant> publisherBuildTime,
      Optional<RebuildCompilerSettings> compilerSettings)
      throws InterruptedException {
    BuildVariant variant = createBuildVariant(source, sdistListing);
    PublishedWheelRebuilder.RebuiltWheel rebuiltWheel =
        compilerSettings
            .flatMap(RebuildCompilerSettings::parseToolchain)
            .map(rebuilder::withToolchain)
            .orElse(rebuilder)
            .build(
                BuildToolVersionConstrainer.addBuildConstraints(source, tools),
                BuildToolVersionConstrainer.selectAdditionalTools(
                    source, tools, impliedBuildTools(source)),
                compilerSettings
                    .map(settings -> settings.applyTo(variant, source.cargo(), publisherBuildTime))
                    .orElse(variant));
    return canonicalTime
        .map(time -> rebuilder.canonicalize(source, rebuiltWheel, time))
        .orElse(rebuiltWheel);
  }

  /// Refuses tools that neither the source nor this way of building needs.
  public void validateBuildTools(
      PublishedWheelRebuilder rebuilder,
      SourcePackage source,
      SdistFileListing sdistListing,
      PublishedWheelRebuilder.ToolSelection.Exact tools)
      throws InterruptedException {
    rebuilder.checkUntrustedTools(
        source, tools, impliedBuildTools(source), createBuildVariant(source, sdistListing));
  }

  /// The tools that this way of building needs, even if the source does not name them.
  private Set<String> impliedBuildTools(SourcePackage source) {
    Set<String> tools = new HashSet<>(PackagePins.impliedBuildTools(switches, source.name()));
    if (!mypyc.isEmpty()) {
      tools.add("mypy");
    }
    if (!mypyc.isEmpty() || source.buildSystem().backend().startsWith("setuptools")) {
      tools.addAll(List.of("setuptools", "wheel"));
    }
    return tools;
  }

  private BuildVariant createBuildVariant(SourcePackage source, SdistFileListing sdistListing) {
    BuildVariant variant =
        BuildVariant.NONE
            .withUmask(umask)
            .withRunnerOption("members", collectModesAndTimestamps(sdistListing))
            .withRunnerOption("zip_system", zipSystem)
            .withRunnerOption("extensions", extensions)
            .withoutVariable("SOURCE_DATE_EPOCH");
    if (frontEnd == FrontEnd.BDIST_WHEEL) {
      variant = variant.withRunnerOption("bdist_wheel", options);
    }
    if (options.contains(STABLE_ABI_OPTION)) {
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
      String variablePrefix = source.name().value().toUpperCase(Locale.ROOT).replace('-', '_');
      variant =
          variant.withVariable("PURE", "1").withVariable(variablePrefix + "_NO_EXTENSIONS", "1");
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
                      + folder.orElse(COMMON_SOURCE_DIRECTORIES.getFirst()));
    }
    return variant;
  }

  /// Permission bits and time of the source's files by path, where they are not the plain ones.
  private SortedMap<String, List<Long>> collectModesAndTimestamps(SdistFileListing sdistListing) {
    SortedMap<String, List<Long>> attributesByPath = new TreeMap<>();
    if (sourceFiles != SourceFileAttributes.PLAIN) {
      sdistListing
          .files()
          .forEach((path, member) ->
              member
                  .mode()
                  .ifPresent(mode ->
                      attributesByPath.put(
                          path, List.of((long) toExtractedMode(mode), member.time().orElse(0L)))));
    }
    return attributesByPath;
  }

  private int toExtractedMode(int sdistMode) {
    return zipSystem == 0
        ? WINDOWS_FILE_MODE | (sdistMode & 0111)
        : sourceFiles == SourceFileAttributes.FILTERED ? sdistMode & ~022 : sdistMode;
  }

  /// As if `setup.py bdist_wheel` had been called.
  public PublisherBuildSettings withBdistWheel(List<String> arguments) {
    return copyWith(copy -> {
      copy.frontEnd = FrontEnd.BDIST_WHEEL;
      copy.options = arguments;
    });
  }

  /// As if mypyc had compiled these modules of the wheel.
  public PublisherBuildSettings withMypyc(List<String> modules) {
    return copyWith(copy -> {
      copy.extensions = true;
      copy.mypyc = modules;
    });
  }

  public PublisherBuildSettings withSourceDirectory(String directory) {
    return copyWith(copy -> copy.sourceDirectory = Optional.of(directory));
  }

  public PublisherBuildSettings withoutSourceDateEpoch() {
    return copyWith(copy -> copy.epoch = Optional.empty());
  }

  /// Zip archives have even seconds alone.
  public PublisherBuildSettings withEpochOneSecondLater() {
    return copyWith(copy -> copy.epoch = sourceDateEpoch.map(time -> time + 1));
  }

  /// As if the wheel had been left as it was built.
  public PublisherBuildSettings withoutRepair() {
    return copyWith(copy -> copy.platform = Optional.empty());
  }

  public PublisherBuildSettings withFileModes(
      String newUmask, SourceFileAttributes fileAttributes) {
    return copyWith(copy -> {
      copy.umask = newUmask;
      copy.sourceFiles = fileAttributes;
    });
  }

  /// As if the package had no extension modules, or as if they had been asked for by these
  /// variables.
  public PublisherBuildSettings withExtensions(
      boolean buildExtensions, List<String> enablingVariables) {
    return copyWith(copy -> {
      copy.extensions = buildExtensions;
      copy.switches = enablingVariables;
    });
  }

  /// The same build as pip or uv would start it. The time stays, as honest builds write it into
  /// files, and so do the steps after the build.
  public PublisherBuildSettings withInstallerDefaults() {
    return copyWith(copy -> {
      copy.frontEnd = FrontEnd.PEP517;
      copy.options = List.of();
      copy.umask = "022";
      copy.sourceFiles = SourceFileAttributes.FILTERED;
      copy.zipSystem = 3;
      copy.extensions = true;
      copy.switches = List.of();
      copy.mypyc = List.of();
    });
  }

  /// Whether it asks for other extension modules than an installer gets.
  public boolean customizesExtensionModules() {
    return !extensions
        || !switches.isEmpty()
        || !mypyc.isEmpty()
        || options.contains(STABLE_ABI_OPTION);
  }

  private PublisherBuildSettings copyWith(Consumer<MutableCopy> modifier) {
    MutableCopy copy = new MutableCopy();
    modifier.accept(copy);
    return new PublisherBuildSettings(
        copy.frontEnd,
        copy.options,
        copy.epoch,
        copy.umask,
        copy.sourceFiles,
        copy.zipSystem,
        copy.extensions,
        copy.switches,
        copy.mypyc,
        copy.platform,
        canonicalTime,
        copy.sourceDirectory);
  }

  private final class MutableCopy {
    FrontEnd frontEnd = frontEnd();
    List<String> options = options();
    Optional<Long> epoch = sourceDateEpoch();
    String umask = umask();
    SourceFileAttributes sourceFiles = sourceFiles();
    int zipSystem = zipSystem();
    boolean extensions = extensions();
    List<String> switches = switches();
    List<String> mypyc = mypyc();
    Optional<String> platform = platform();
    Optional<String> sourceDirectory = folder();
  }
}
