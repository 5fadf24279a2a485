package org.asaman.formats.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.config.PackageSetting.Stage;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.snapshot.FileAccessTracker;

/// The user's build settings for one package. [#lockLines] lists all settings that can affect the
/// wheel.
///
/// @param values the values that differ from their defaults, by key; read them with [#get]
/// @param autoBuildTag whether the finished wheel gets a build tag derived from its content. This
///   is a project-wide setting that does not affect the build, so the build lock omits it
public record PackageConfig(
    SortedMap<String, Object> values, boolean autoBuildTag, PackageSettingsFile file) {

  /// A unified diff that is applied to the source before the build.
  ///
  /// @param name the path as written in the settings
  /// @param digest the digest of the patch at the time when the settings were read
  public record Patch(String name, Path file, Digest digest) {
    /// Reads a patch file. On Windows, git may check it out with CRLF line endings, so that it no
    /// longer applies. This method detects that from the `+++` headers and restores LF.
    public static byte[] read(Path file) throws IOException {
      String text = new String(FileAccessTracker.read(file, Integer.MAX_VALUE), ISO_8859_1);
      boolean hasCrlfHeaders =
          file.getFileSystem().getSeparator().equals("\\")
              && Pattern.compile("\n\\+\\+\\+ [^\n]*\r\n").matcher(text).find();
      return (hasCrlfHeaders ? text.replace("\r\n", "\n") : text).getBytes(ISO_8859_1);
    }

    String lockLine() {
      return "patch " + name + " sha256:" + digest.hash();
    }
  }

  /// An additional file that is downloaded, verified and added to the source tree before the build.
  ///
  /// @param destination the path inside the source tree
  /// @param hashes the accepted hashes, sorted and never empty; the file must match one of them
  /// @param unpack whether the file is an archive whose top-level folder is extracted as
  ///   `destination`
  public record ExtraSource(String destination, URI url, List<Hash> hashes, boolean unpack) {
    String lockLine() {
      return "source "
          + destination
          + (unpack ? " unpacked from " : " from ")
          + hashes.stream().map(Hash::toString).collect(Collectors.joining(" "));
    }
  }

  /// The configuration in which every setting has its default value.
  public static final PackageConfig NONE = empty(PackageSettingsFile.DEFAULT);

  static PackageConfig empty(PackageSettingsFile file) {
    return new PackageConfig(Collections.emptySortedMap(), /* autoBuildTag= */ false, file);
  }

  /// Returns the value of a setting, or its default.
  @SuppressWarnings("unchecked") // with(setting, value) stores only values of the setting's type.
  public <T> T get(PackageSetting<T> setting) {
    return (T) values.getOrDefault(setting.key(), setting.defaultValue());
  }

  public Optional<List<String>> buildRequires() {
    return get(PackageSettings.BUILD_REQUIRES);
  }

  public List<String> extraBuildRequires() {
    return get(PackageSettings.EXTRA_BUILD_REQUIRES);
  }

  public SortedMap<String, String> environment() {
    return get(PackageSettings.ENVIRONMENT);
  }

  public SortedMap<String, List<String>> configSettings() {
    return get(PackageSettings.CONFIG_SETTINGS);
  }

  public List<Patch> patches() {
    return get(PackageSettings.PATCHES);
  }

  public List<ExtraSource> sources() {
    return get(PackageSettings.SOURCES);
  }

  public String directory() {
    return get(PackageSettings.DIRECTORY);
  }

  public Optional<Duration> timeout() {
    return get(PackageSettings.TIMEOUT);
  }

  public boolean allowsNetwork() {
    return get(PackageSettings.ALLOW_NETWORK);
  }

  public Optional<List<String>> libraries() {
    return get(PackageSettings.LIBRARIES);
  }

  public SortedMap<String, String> includedPaths() {
    return get(PackageSettings.INCLUDE).orElseGet(TreeMap::new);
  }

  /// Returns the settings that differ from their defaults, in declaration order.
  List<PackageSetting<?>> nonDefaultSettings() {
    return PackageSettings.all().stream()
        .filter(setting -> values.containsKey(setting.key()))
        .toList();
  }

  /// Returns a copy in which a setting has this value.
  public <T> PackageConfig with(PackageSetting<T> setting, T value) {
    SortedMap<String, Object> copy = new TreeMap<>(values);
    if (value.equals(setting.defaultValue())) {
      copy.remove(setting.key());
    } else {
      copy.put(setting.key(), value);
    }
    return new PackageConfig(Collections.unmodifiableSortedMap(copy), autoBuildTag, file);
  }

  /// Returns a copy with `overrides` applied on top, using the merge function of each setting.
  PackageConfig mergedWith(PackageConfig overrides) {
    PackageConfig result =
        new PackageConfig(values, autoBuildTag || overrides.autoBuildTag, overrides.file);
    for (PackageSetting<?> setting : overrides.nonDefaultSettings()) {
      result = result.merge(setting, overrides);
    }
    return result;
  }

  private <T> PackageConfig merge(PackageSetting<T> setting, PackageConfig overrides) {
    return with(setting, setting.merge().apply(get(setting), overrides.get(setting)));
  }

  /// Returns a copy with only the settings of these build stages, and without the automatic build
  /// tag.
  public PackageConfig filterByStage(Stage... stages) {
    PackageConfig result = empty(file);
    for (PackageSetting<?> setting : nonDefaultSettings()) {
      if (List.of(stages).contains(setting.stage())) {
        result = result.merge(setting, this);
      }
    }
    return result;
  }

  /// Returns a copy in which a setting has its default value.
  public <T> PackageConfig reset(PackageSetting<T> setting) {
    return with(setting, setting.defaultValue());
  }

  /// Treats these settings as defaults, and returns them without the libraries that `userConfig`
  /// lists and without the variables and config settings that `installer` sets.
  PackageConfig withoutOverridden(PackageConfig userConfig, InstallerSettings installer) {
    SortedMap<String, String> variables = new TreeMap<>(environment());
    variables.keySet().removeAll(installer.variables().keySet());
    SortedMap<String, List<String>> settings = new TreeMap<>(configSettings());
    settings.keySet().removeAll(installer.configSettings().keySet());
    List<String> userLibraries =
        userConfig.libraries().orElse(List.of()).stream().map(PackageConfig::libraryName).toList();
    return with(PackageSettings.ENVIRONMENT, variables)
        .with(PackageSettings.CONFIG_SETTINGS, settings)
        .with(
            PackageSettings.LIBRARIES,
            libraries()
                .map(libraries ->
                    libraries.stream()
                        .filter(library -> !userLibraries.contains(libraryName(library)))
                        .toList()));
  }

  PackageConfig mapLibraries(UnaryOperator<String> mapper) {
    return with(
        PackageSettings.LIBRARIES,
        libraries().map(libraries -> libraries.stream().map(mapper).toList()));
  }

  /// Returns the package name of a conda requirement such as `libpq=17` or `!libavif`.
  public static String libraryName(String requirement) {
    return requirement.replaceFirst("^!?([a-z0-9_.+-]+).*", "$1");
  }

  /// Returns a copy overridden by the `--config-settings` and the git subdirectory of a
  /// requirement.
  PackageConfig withRequirementOptions(RequirementLine line) {
    return mergedWith(
        empty(file)
            .with(PackageSettings.CONFIG_SETTINGS, new TreeMap<>(line.configSettings()))
            .with(
                PackageSettings.DIRECTORY,
                line.target() instanceof RequirementTarget.Git git
                    ? git.source().subdirectory()
                    : ""));
  }

  PackageConfig withAutoBuildTag(boolean enabled) {
    return new PackageConfig(values, enabled, file);
  }

  /// Returns the requirements from both `build-requires` and `extra-build-requires`.
  public List<String> allBuildRequires() {
    return Stream.concat(buildRequires().orElse(List.of()).stream(), extraBuildRequires().stream())
        .toList();
  }

  /// Returns true if these settings patch the sdist, add files to it, or select a subdirectory of
  /// it.
  public boolean changesSource() {
    return !sourceLockLines().isEmpty();
  }

  /// Returns the [#lockLines] of the settings that modify the source. Equal lines imply equal
  /// modifications.
  public List<String> sourceLockLines() {
    return filterByStage(Stage.FETCH, Stage.PREPARE).lockLines();
  }

  /// Returns every setting that can affect the wheel, as the human-readable lines that build locks
  /// and build records store and compare.
  public List<String> lockLines() {
    return nonDefaultSettings().stream()
        .sorted(Comparator.comparing(PackageSetting::stage))
        .flatMap(setting -> setting.lockLines(this))
        .toList();
  }

  public List<String> libraryLockLines() {
    return NONE.with(PackageSettings.LIBRARIES, libraries()).lockLines();
  }

  /// Returns the [#lockLines] of the settings that apply after the backend has written the wheel.
  public List<String> wheelLockLines() {
    return filterByStage(Stage.WHEEL).lockLines();
  }

  public static <T> SortedMap<String, T> mergeMaps(Map<String, T> first, Map<String, T> second) {
    SortedMap<String, T> result = new TreeMap<>(first);
    result.putAll(second);
    return result;
  }

  /// Returns [#lockLines] followed by the lines of the installer's settings, as a build record
  /// lists them.
  public List<String> lockLinesWith(InstallerSettings installer) {
    return Stream.concat(lockLines().stream(), installer.lockLines().stream()).toList();
  }
}
