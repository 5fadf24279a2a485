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
import org.asaman.formats.snapshot.FileSnapshot;

/// What the user's settings change in the build of one package; [#facts] lists all of it that can
/// change the wheel.
///
/// @param values the values that differ from their defaults, by key; read them with [#get]
/// @param autoBuildTag whether the finished wheel gets a build tag from its content. This is a
///   setting of the whole project and changes no build, so asaman's lock does not list it
public record PackageConfig(
    SortedMap<String, Object> values, boolean autoBuildTag, PackageSettingsFile file) {

  /// A unified diff that is applied to a source before it is built.
  ///
  /// @param name the path as the settings have it
  /// @param digest of the bytes that were there when the settings were read
  public record Patch(String name, Path file, Digest digest) {
    /// On Windows, git gives a patch CRLF, which then fits no source. Its headers show that.
    public static byte[] read(Path file) throws IOException {
      String text = new String(FileSnapshot.read(file, Integer.MAX_VALUE), ISO_8859_1);
      boolean converted =
          file.getFileSystem().getSeparator().equals("\\")
              && Pattern.compile("\n\\+\\+\\+ [^\n]*\r\n").matcher(text).find();
      return (converted ? text.replace("\r\n", "\n") : text).getBytes(ISO_8859_1);
    }

    String fact() {
      return "patch " + name + " sha256:" + digest.hash();
    }
  }

  /// A file that a source lacks: fetched, checked and put into it before it is built.
  ///
  /// @param hashes of which its bytes must have one; at least one, sorted
  /// @param unpack whether it is an archive whose top folder becomes the folder `to`
  public record ExtraSource(String to, URI url, List<Hash> hashes, boolean unpack) {
    String fact() {
      return "source "
          + to
          + (unpack ? " unpacked from " : " from ")
          + hashes.stream().map(Hash::toString).collect(Collectors.joining(" "));
    }
  }

  /// Nothing changed.
  public static final PackageConfig NONE = empty(PackageSettingsFile.USUAL);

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

  public boolean network() {
    return get(PackageSettings.ALLOW_NETWORK);
  }

  public Optional<List<String>> libraries() {
    return get(PackageSettings.LIBRARIES);
  }

  public SortedMap<String, String> includedPaths() {
    return get(PackageSettings.INCLUDE).orElseGet(TreeMap::new);
  }

  /// Returns the settings that differ from their defaults, in declaration order.
  List<PackageSetting<?>> configured() {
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

  /// Merges later settings into these, each as its declaration says.
  PackageConfig with(PackageConfig later) {
    PackageConfig result =
        new PackageConfig(values, autoBuildTag || later.autoBuildTag, later.file);
    for (PackageSetting<?> setting : later.configured()) {
      result = result.merge(setting, later);
    }
    return result;
  }

  private <T> PackageConfig merge(PackageSetting<T> setting, PackageConfig later) {
    return with(setting, setting.merge().apply(get(setting), later.get(setting)));
  }

  /// Keeps only the settings of these stages, and drops the automatic build tag.
  public PackageConfig only(Stage... stages) {
    PackageConfig result = empty(file);
    for (PackageSetting<?> setting : configured()) {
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

  /// These defaults without the libraries that the user names, and without what the installer's
  /// settings give.
  PackageConfig without(PackageConfig user, InstallerSettings installer) {
    SortedMap<String, String> variables = new TreeMap<>(environment());
    variables.keySet().removeAll(installer.variables().keySet());
    SortedMap<String, List<String>> settings = new TreeMap<>(configSettings());
    settings.keySet().removeAll(installer.configSettings().keySet());
    List<String> named =
        user.libraries().orElse(List.of()).stream().map(PackageConfig::libraryName).toList();
    return with(PackageSettings.ENVIRONMENT, variables)
        .with(PackageSettings.CONFIG_SETTINGS, settings)
        .with(
            PackageSettings.LIBRARIES,
            libraries()
                .map(all ->
                    all.stream().filter(text -> !named.contains(libraryName(text))).toList()));
  }

  PackageConfig withLibraries(UnaryOperator<String> change) {
    return with(
        PackageSettings.LIBRARIES, libraries().map(all -> all.stream().map(change).toList()));
  }

  /// The name in a requirement of conda's, such as `libpq=17` or `!libavif`.
  public static String libraryName(String requirement) {
    return requirement.replaceFirst("^!?([a-z0-9_.+-]+).*", "$1");
  }

  /// These settings with those of a requirements line over them.
  PackageConfig withLine(RequirementLine line) {
    return with(
        empty(file)
            .with(PackageSettings.CONFIG_SETTINGS, new TreeMap<>(line.configSettings()))
            .with(
                PackageSettings.DIRECTORY,
                line.target() instanceof RequirementTarget.Git git ? git.source().directory() : ""));
  }

  PackageConfig withAutoBuildTag(boolean on) {
    return new PackageConfig(values, on, file);
  }

  /// The build requirements that they name.
  public List<String> namedTools() {
    return Stream.concat(buildRequires().orElse(List.of()).stream(), extraBuildRequires().stream())
        .toList();
  }

  /// Whether the source itself is another one than the sdist's.
  public boolean changesSource() {
    return !sourceFacts().isEmpty();
  }

  /// What changes the source, a line each: equal lines mean equal changes.
  public List<String> sourceFacts() {
    return only(Stage.FETCH, Stage.PREPARE).facts();
  }

  /// All inputs that the settings are, a line each, fit to be read and compared.
  public List<String> facts() {
    return configured().stream()
        .sorted(Comparator.comparing(PackageSetting::stage))
        .flatMap(setting -> setting.lockLines(this))
        .toList();
  }

  public List<String> libraryFacts() {
    return NONE.with(PackageSettings.LIBRARIES, libraries()).facts();
  }

  /// Returns the lines of [#facts] that apply after the backend has written the wheel.
  public List<String> wheelFacts() {
    return only(Stage.WHEEL).facts();
  }

  public static <T> SortedMap<String, T> merged(Map<String, T> first, Map<String, T> second) {
    SortedMap<String, T> all = new TreeMap<>(first);
    all.putAll(second);
    return all;
  }

  /// The settings as a build record lists them: these, then the installer's.
  public List<String> factsWith(InstallerSettings installer) {
    return Stream.concat(facts().stream(), installer.facts().stream()).toList();
  }
}
