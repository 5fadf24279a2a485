package org.asaman.check.result.recipe;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import org.asaman.formats.wheel.WheelTimes;
import org.asaman.host.pins.PackagePins;

/// The settings of the publisher's build, as inferred from the published wheel.
///
/// @param sourceDateEpoch the value of `SOURCE_DATE_EPOCH`; empty to leave the variable unset
/// @param sourceFiles the permissions and timestamps of the source files
/// @param zipSystem the host system stored in zip entries: 3 for Unix, 0 for FAT (Windows)
/// @param extensions true to build the package's extension modules
/// @param switches the environment variables to set to `1` to enable extension modules
/// @param mypyc the modules to compile with mypyc, if no environment variable enables mypyc
/// @param platform the platform tag for `auditwheel repair` in the build image, as in cibuildwheel
/// @param canonicalTime the timestamp of all files, if asaman normalized the published wheel
/// @param folder the source directory in the publisher's container, if not `/project`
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
  /// The usual source directories in publishers' build containers: `/project` for cibuildwheel and
  /// `/io` for manylinux scripts.
  public static final List<String> COMMON_SOURCE_DIRECTORIES = List.of("/project", "/io");

  public static final String STABLE_ABI_OPTION = "--py-limited-api";

  /// Matches a Python tag such as `py3` or `cp38`.
  public static final String PYTHON_TAG_REGEX = "(py|cp|pp)[0-9]{1,3}";

  private static final String BDIST_WHEEL_OPTION_REGEX =
      "--universal|--python-tag|--py-limited-api|" + PYTHON_TAG_REGEX;

  public static final String PLATFORM_TAG_REGEX =
      "(manylinux(1|2010|2014|_\\d+_\\d+)|musllinux_\\d+_\\d+)_[a-z0-9_]+";

  /// Matches the path of a Python module in a wheel, such as `pkg/util.py`.
  public static final String MODULE_PATH_REGEX = "(?:\\w{1,100}/){0,20}\\w{1,100}\\.py";

  public PublisherBuildSettings {
    options = List.copyOf(options);
    switches = List.copyOf(switches);
    mypyc = List.copyOf(mypyc);
    mypyc.forEach(path -> RebuildRecipe.requireMatch(path, MODULE_PATH_REGEX));
    switches.forEach(name -> RebuildRecipe.requireMatch(name, PackagePins.SWITCH_REGEX));
    // Only the options that set the wheel's Python and ABI tags may be passed to `bdist_wheel`.
    options.forEach(option -> RebuildRecipe.requireMatch(option, BDIST_WHEEL_OPTION_REGEX));
    if (canonicalTime.filter(time -> time < 0 || time > WheelTimes.MAX_EPOCH).isPresent()) {
      throw new IllegalArgumentException("the timestamp is out of range for a wheel");
    }
    RebuildRecipe.requireMatch(umask, "0[0-7]{2}");
    folder.ifPresent(
        path -> RebuildRecipe.requireMatch(path, RebuildCompilerSettings.DIRECTORY_REGEX));
    platform.ifPresent(tag -> RebuildRecipe.requireMatch(tag, PLATFORM_TAG_REGEX));
  }

  /// Returns the settings of asaman's own reproducible builds, in which every file gets the
  /// timestamp `epoch`.
  public static PublisherBuildSettings ofCanonicalBuild(long epoch) {
    return createDefault(epoch, SourceFileAttributes.PLAIN, Optional.of(epoch));
  }

  /// Returns the settings of a pip build, in which the source files keep the permissions and
  /// timestamps from the sdist.
  public static PublisherBuildSettings ofPipBuild() {
    return createDefault(WheelTimes.DEFAULT_EPOCH, SourceFileAttributes.FILTERED, Optional.empty());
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

  /// The way in which a wheel build is invoked.
  public enum FrontEnd {
    /// Calls the backend's PEP 517 hooks, as pip and `python -m build` do.
    PEP517,
    /// Runs `setup.py bdist_wheel`.
    BDIST_WHEEL;

    /// Returns the name used in JSON, such as `bdist_wheel`.
    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// Selects the permissions and timestamps that the source files have during a build.
  public enum SourceFileAttributes {
    /// Uses the permissions and timestamps from the sdist, without write permission for group and
    /// others. This matches the `data` filter of Python's `tarfile`.
    FILTERED,
    /// Uses the permissions and timestamps from the sdist unchanged.
    AS_PACKED,
    /// Uses mode 0644 or 0755, and the same timestamp for all files.
    PLAIN;

    /// Returns the name used in JSON, such as `as-packed`.
    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /// Returns a copy that builds with `setup.py bdist_wheel` and the given arguments.
  public PublisherBuildSettings withBdistWheel(List<String> arguments) {
    return copyWith(copy -> {
      copy.frontEnd = FrontEnd.BDIST_WHEEL;
      copy.options = arguments;
    });
  }

  /// Returns a copy that compiles the given modules with mypyc.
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

  /// Returns a copy with `SOURCE_DATE_EPOCH` increased by one. Zip timestamps are rounded down to
  /// even seconds, so the publisher's value may have been one second later.
  public PublisherBuildSettings withEpochOneSecondLater() {
    return copyWith(copy -> copy.epoch = sourceDateEpoch.map(time -> time + 1));
  }

  /// Returns a copy that skips `auditwheel repair`.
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

  /// Returns a copy that builds or skips the extension modules.
  ///
  /// @param enablingVariables the environment variables to set to `1` to enable extension modules
  public PublisherBuildSettings withExtensions(
      boolean buildExtensions, List<String> enablingVariables) {
    return copyWith(copy -> {
      copy.extensions = buildExtensions;
      copy.switches = enablingVariables;
    });
  }

  /// Returns a copy that builds as pip or uv does by default: through PEP 517, with umask 022 and
  /// none of the publisher's custom options.
  public PublisherBuildSettings withInstallerDefaults() {
    // Keep post-build steps such as wheel repair. Also keep `SOURCE_DATE_EPOCH`, because legitimate
    // builds embed that time in files.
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

  /// Returns true if these settings change how extension modules are built, for example by skipping
  /// them or by enabling mypyc.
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
