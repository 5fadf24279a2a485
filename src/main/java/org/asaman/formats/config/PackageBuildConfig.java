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
import org.asaman.formats.config.PackageSettingDefinition.Stage;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.snapshot.InputFile;

/// The user's build settings for one package, from `[packages.NAME]`.
///
/// @param values the settings that differ from their defaults, by TOML key
/// @param autoBuildTag whether to add a content hash to the wheel's file name (`build-tag =
///   "auto"`). This does not affect the build itself, so it is not saved in the build lock
public record PackageBuildConfig(
    SortedMap<String, Object> values, boolean autoBuildTag, PackageSettingsFile file) {

  /// A unified diff that is applied to the source before the build.
  ///
  /// @param name the path as written in the settings
  /// @param digest the hash that the build lock pins. For a patch that edits existing files, CRLF
  ///   is converted to LF before hashing
  /// @param content the digest of the file when the settings were read
  /// @param fixes the advisories that the user says the patch fixes, such as `CVE-2025-27516`. They
  ///   do not affect the wheel, so the build lock stores only whether there are any
  /// @param allowUnused the sorted files and directories whose changes may be absent from the wheel
  /// @param isPinned whether a build lock or a build record already has this patch's hash
  public record Patch(
      String name,
      Path file,
      Digest digest,
      Digest content,
      List<String> fixes,
      List<String> allowUnused,
      PatchLocking locking,
      boolean isPinned) {
    private static final Pattern CRLF_HEADER_PATTERN = Pattern.compile("\n\\+\\+\\+ [^\n]*\r\n");
    private static final Pattern EDITING_HUNK_PATTERN = Pattern.compile("\n@@ -[1-9]");

    static Patch of(String name, Path file, List<String> fixes, List<String> allowUnused)
        throws IOException {
      byte[] bytes = read(file);

      return new Patch(
          name,
          file,
          Digest.of(withoutConvertedLineEnds(bytes)),
          Digest.of(bytes),
          fixes,
          allowUnused.stream().distinct().sorted().toList(),
          fixes.isEmpty() ? PatchLocking.APPLIED : PatchLocking.REQUIRED,
          /* isPinned= */ false);
    }

    /// Reads a patch file. On Windows, where git usually converts line ends, it restores them.
    public static byte[] read(Path file) throws IOException {
      byte[] bytes = InputFile.of(file).read(Integer.MAX_VALUE);
      String text = new String(bytes, ISO_8859_1);
      boolean isConverted =
          file.getFileSystem().getSeparator().equals("\\")
              && CRLF_HEADER_PATTERN.matcher(text).find();
      return isConverted ? text.replace("\r\n", "\n").getBytes(ISO_8859_1) : bytes;
    }

    /// Reads the file again. Returns empty if it has changed since asaman read the settings.
    public Optional<byte[]> readIfUnchanged() {
      byte[] bytes = ExceptionTranslator.read(file, () -> read(file));
      return Digest.of(bytes).equals(content) ? Optional.of(bytes) : Optional.empty();
    }

    /// Replaces CRLF with LF if a patch edits files and every line has it, as after a checkout with
    /// `core.autocrlf`.
    ///
    /// A patch that only creates files keeps its line ends, as no file of the source shows which
    /// are meant.
    public static byte[] withoutConvertedLineEnds(byte[] patch) {
      String text = new String(patch, ISO_8859_1);
      boolean isConverted =
          EDITING_HUNK_PATTERN.matcher(text).find() && !text.replace("\r\n", "").contains("\n");
      return isConverted ? text.replace("\r\n", "\n").getBytes(ISO_8859_1) : patch;
    }

    /// Returns a copy whose digest and [PatchLocking] match the build lock. They can differ from
    /// the defaults if an older asaman wrote the lock: it hashed patches without normalizing line
    /// ends, and parsed them leniently.
    Patch asLockedIn(List<String> lockLines) {
      return new Patch(
          name,
          file,
          lockLines.contains(lockLine(content)) ? content : digest,
          content,
          fixes,
          allowUnused,
          PatchLocking.read(this, lockLines),
          lockLines.contains(lockLine(content)) || lockLines.contains(lockLine(digest)));
    }

    /// Whether `allow-unused` names this file of the source, or one of its directories.
    public boolean allowsUnused(String path) {
      return allowUnused.stream().anyMatch(allowed -> (path + "/").startsWith(allowed + "/"));
    }

    /// Whether `asaman sync` checked the locked wheels for this patch as strictly as the settings
    /// require today. It did not if, for example, the user added `fixes` after that sync.
    public boolean isCheckedByLock() {
      return locking == (fixes.isEmpty() ? PatchLocking.APPLIED : PatchLocking.REQUIRED);
    }

    /// Whether the build lock pins this patch with LF line ends, but the file counts with its CRLF.
    public boolean differsInLineEndsFrom(List<String> lockLines) {
      String text = new String(ExceptionTranslator.read(file, () -> read(file)), ISO_8859_1);
      Digest converted = Digest.of(text.replace("\r\n", "\n").getBytes(ISO_8859_1));
      return !converted.equals(digest) && lockLines.contains(lockLine(converted));
    }

    String lockLine() {
      return lockLine(digest);
    }

    private String lockLine(Digest pinnedDigest) {
      return "patch " + name + " sha256:" + pinnedDigest.hash();
    }
  }

  /// An additional file that is downloaded, verified and added to the source tree before the build.
  ///
  /// @param destination the path inside the source tree
  /// @param hashes the accepted hashes, sorted and never empty; the file must match one of them
  /// @param unpack true to extract the file as an archive. The contents of its top-level folder go
  ///   into `destination`
  public record ExtraSource(String destination, URI url, List<Hash> hashes, boolean unpack) {
    String lockLine() {
      return "source "
          + destination
          + (unpack ? " unpacked from " : " from ")
          + hashes.stream().map(Hash::toString).collect(Collectors.joining(" "));
    }
  }

  /// The configuration in which every setting has its default value.
  public static final PackageBuildConfig NONE = empty(PackageSettingsFile.DEFAULT);

  static PackageBuildConfig empty(PackageSettingsFile file) {
    return new PackageBuildConfig(Collections.emptySortedMap(), /* autoBuildTag= */ false, file);
  }

  /// Returns the value of a setting, or its default.
  @SuppressWarnings("unchecked") // with(setting, value) stores only values of the setting's type.
  public <T> T get(PackageSettingDefinition<T> setting) {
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

  /// Returns a copy in which each patch has the digest and [PatchLocking] given by `lockLines`,
  /// which come from a build lock or a build record.
  public PackageBuildConfig withPatchesAsLockedIn(List<String> lockLines) {
    return with(
        PackageSettings.PATCHES,
        patches().stream().map(patch -> patch.asLockedIn(lockLines)).toList());
  }

  public boolean readsPatchesLeniently() {
    return patches().stream().anyMatch(patch -> patch.locking() == PatchLocking.LENIENT);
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

  public Optional<String> buildPython() {
    return get(PackageSettings.BUILD_PYTHON);
  }

  public SortedMap<String, String> includedPaths() {
    return get(PackageSettings.INCLUDE).orElseGet(TreeMap::new);
  }

  /// Returns the settings that differ from their defaults, in declaration order.
  List<PackageSettingDefinition<?>> nonDefaultSettings() {
    return PackageSettings.all().stream()
        .filter(setting -> values.containsKey(setting.key()))
        .toList();
  }

  public <T> PackageBuildConfig with(PackageSettingDefinition<T> setting, T value) {
    SortedMap<String, Object> copy = new TreeMap<>(values);
    if (value.equals(setting.defaultValue())) {
      copy.remove(setting.key());
    } else {
      copy.put(setting.key(), value);
    }
    return new PackageBuildConfig(Collections.unmodifiableSortedMap(copy), autoBuildTag, file);
  }

  /// Returns a copy with `overrides` applied on top, using the merge function of each setting.
  PackageBuildConfig mergedWith(PackageBuildConfig overrides) {
    PackageBuildConfig result =
        new PackageBuildConfig(values, autoBuildTag || overrides.autoBuildTag, overrides.file);
    for (PackageSettingDefinition<?> setting : overrides.nonDefaultSettings()) {
      result = result.merge(setting, overrides);
    }
    return result;
  }

  private <T> PackageBuildConfig merge(
      PackageSettingDefinition<T> setting, PackageBuildConfig overrides) {
    return with(setting, setting.merge().apply(get(setting), overrides.get(setting)));
  }

  /// Returns a copy with only the settings that affect the given build stages. The copy has
  /// `autoBuildTag` turned off.
  public PackageBuildConfig filterByStage(Stage... stages) {
    PackageBuildConfig result = empty(file);
    for (PackageSettingDefinition<?> setting : nonDefaultSettings()) {
      if (List.of(stages).contains(setting.stage())) {
        result = result.merge(setting, this);
      }
    }
    return result;
  }

  /// Returns a copy in which a setting has its default value.
  public <T> PackageBuildConfig reset(PackageSettingDefinition<T> setting) {
    return with(setting, setting.defaultValue());
  }

  /// Returns a copy without the libraries that `userConfig` names, and without the environment
  /// variables and `config-settings` that uv or pip sets. Call this on asaman's built-in settings
  /// for a package.
  PackageBuildConfig withoutOverridden(
      PackageBuildConfig userConfig, InstallerBuildSettings installerSettings) {
    SortedMap<String, String> variables = new TreeMap<>(environment());
    variables.keySet().removeAll(installerSettings.variables().keySet());
    SortedMap<String, List<String>> settings = new TreeMap<>(configSettings());
    settings.keySet().removeAll(installerSettings.configSettings().keySet());
    List<String> userLibraries =
        userConfig.libraries().orElse(List.of()).stream()
            .map(PackageBuildConfig::libraryName)
            .toList();
    return with(PackageSettings.ENVIRONMENT, variables)
        .with(PackageSettings.CONFIG_SETTINGS, settings)
        .mapLibraries(names -> names.filter(name -> !userLibraries.contains(libraryName(name))));
  }

  PackageBuildConfig mapLibraries(UnaryOperator<Stream<String>> mapper) {
    return with(
        PackageSettings.LIBRARIES, libraries().map(names -> mapper.apply(names.stream()).toList()));
  }

  /// Returns the package name in a conda requirement: `libpq=17` gives `libpq`. Also strips a
  /// leading `!`, which marks an excluded library.
  public static String libraryName(String requirement) {
    return requirement.replaceFirst("^!?([a-z0-9_.+-]+).*", "$1");
  }

  /// Returns a copy that applies the options on a requirement line: `--config-settings`, and the
  /// `#subdirectory=` of a git URL or an archive.
  PackageBuildConfig withRequirementOptions(RequirementLine line) {
    return mergedWith(
        empty(file)
            .with(PackageSettings.CONFIG_SETTINGS, new TreeMap<>(line.configSettings()))
            .with(
                PackageSettings.DIRECTORY,
                switch (line.target()) {
                  case RequirementTarget.Git git -> git.source().subdirectory();
                  case RequirementTarget.Archive archive -> archive.subdirectory();
                  default -> "";
                }));
  }

  PackageBuildConfig withAutoBuildTag(boolean enabled) {
    return new PackageBuildConfig(values, enabled, file);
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

  /// Formats the `sources`, `patches` and `directory` settings as lines for the build lock. Compare
  /// these lines to tell whether two builds modify an sdist in the same way.
  public List<String> sourceLockLines() {
    return filterByStage(Stage.FETCH, Stage.PREPARE).lockLines();
  }

  /// Formats every setting that can affect the wheel as a line of text, such as `environment
  /// CC=gcc`. Build locks and build records store these lines to detect changed settings.
  public List<String> lockLines() {
    return nonDefaultSettings().stream()
        .sorted(Comparator.comparing(PackageSettingDefinition::stage))
        .flatMap(setting -> setting.lockLines(this))
        .toList();
  }

  public List<String> libraryLockLines() {
    return NONE.with(PackageSettings.LIBRARIES, libraries()).lockLines();
  }

  /// Formats the settings that post-process the built wheel, such as `build-tag`, as lines for the
  /// build lock.
  public List<String> wheelLockLines() {
    return filterByStage(Stage.WHEEL).lockLines();
  }

  public static <T> SortedMap<String, T> mergeMaps(Map<String, T> first, Map<String, T> second) {
    SortedMap<String, T> result = new TreeMap<>(first);
    result.putAll(second);
    return result;
  }

  /// Formats the package's asaman settings and its uv or pip settings as lines for a build record.
  public List<String> toBuildRecordLines(InstallerBuildSettings installer) {
    return Stream.concat(lockLines().stream(), installer.lockLines().stream()).toList();
  }
}
