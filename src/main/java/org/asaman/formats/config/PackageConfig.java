package org.asaman.formats.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.Target;
import org.asaman.formats.snapshot.FileSnapshot;
import org.asaman.formats.toml.TomlText;

/// What the user's settings change in the build of one package; [#facts] lists all of it that can
/// change the wheel.
///
/// @param buildRequires in place of all that the source and its backend ask for
/// @param extraBuildRequires beside that
/// @param configSettings for the backend, several values of one key in their order
/// @param directory the folder of the source that is built, '/'-separated; empty for its top
/// @param libraries packages of conda-forge that a hermetic build gets; `!NAME` leaves one out, and
///   an empty list all that asaman finds
public record PackageConfig(
    Optional<List<String>> buildRequires,
    List<String> extraBuildRequires,
    SortedMap<String, String> environment,
    SortedMap<String, List<String>> configSettings,
    List<Patch> patches,
    List<ExtraSource> sources,
    String directory,
    Optional<Duration> timeout,
    boolean network,
    Optional<List<String>> libraries,
    WheelSettings wheel,
    SettingsFile file) {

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
  public static final PackageConfig NONE = of(Map.of(), "", SettingsFile.USUAL);

  static PackageConfig of(Map<String, List<String>> settings, String directory, SettingsFile file) {
    return new PackageConfig(
        Optional.empty(),
        List.of(),
        new TreeMap<>(),
        new TreeMap<>(settings),
        List.of(),
        List.of(),
        directory,
        Optional.empty(),
        false,
        Optional.empty(),
        WheelSettings.NONE,
        file);
  }

  /// These settings with later ones over them: lists and tables grow, single values are replaced.
  PackageConfig with(PackageConfig later) {
    return new PackageConfig(
        later.buildRequires.or(() -> buildRequires),
        joined(extraBuildRequires, later.extraBuildRequires),
        merged(environment, later.environment),
        merged(configSettings, later.configSettings),
        joined(patches, later.patches),
        joined(sources, later.sources),
        later.directory.isEmpty() ? directory : later.directory,
        later.timeout.or(() -> timeout),
        network || later.network,
        later
            .libraries
            .map(more -> more.isEmpty() ? more : joined(libraries.orElse(List.of()), more))
            .or(() -> libraries),
        wheel.with(later.wheel),
        later.file);
  }

  /// These defaults without the libraries that the user names, and without what the installer's
  /// settings give.
  PackageConfig without(PackageConfig user, InstallerSettings installer) {
    SortedMap<String, String> variables = new TreeMap<>(environment);
    variables.keySet().removeAll(installer.variables().keySet());
    SortedMap<String, List<String>> settings = new TreeMap<>(configSettings);
    settings.keySet().removeAll(installer.configSettings().keySet());
    List<String> named =
        user.libraries.orElse(List.of()).stream().map(PackageConfig::libraryName).toList();
    return new PackageConfig(
        buildRequires,
        extraBuildRequires,
        variables,
        settings,
        patches,
        sources,
        directory,
        timeout,
        network,
        libraries.map(
            all -> all.stream().filter(text -> !named.contains(libraryName(text))).toList()),
        wheel,
        file);
  }

  PackageConfig withLibraries(UnaryOperator<String> change) {
    return new PackageConfig(
        buildRequires,
        extraBuildRequires,
        environment,
        configSettings,
        patches,
        sources,
        directory,
        timeout,
        network,
        libraries.map(all -> all.stream().map(change).toList()),
        wheel,
        file);
  }

  /// The name in a requirement of conda's, such as `libpq=17` or `!libavif`.
  public static String libraryName(String requirement) {
    return requirement.replaceFirst("^!?([a-z0-9_.+-]+).*", "$1");
  }

  /// These settings with those of a requirements line over them.
  PackageConfig withLine(RequirementLine line) {
    return with(
        of(
            line.configSettings(),
            line.target() instanceof Target.Git git ? git.source().directory() : "",
            file));
  }

  PackageConfig withAutoBuildTag(boolean on) {
    return new PackageConfig(
        buildRequires,
        extraBuildRequires,
        environment,
        configSettings,
        patches,
        sources,
        directory,
        timeout,
        network,
        libraries,
        wheel.withAutoBuildTag(on),
        file);
  }

  /// The build requirements that they name.
  public List<String> namedTools() {
    return joined(buildRequires.orElse(List.of()), extraBuildRequires);
  }

  /// Whether the source itself is another one than the sdist's.
  public boolean changesSource() {
    return !patches.isEmpty() || !sources.isEmpty() || !directory.isEmpty();
  }

  /// What changes the source, a line each: equal lines mean equal changes.
  public List<String> sourceFacts() {
    List<String> facts = new ArrayList<>();
    sources.forEach(source -> facts.add(source.fact()));
    patches.forEach(
        patch -> facts.add("patch " + patch.name() + " sha256:" + patch.digest().hash()));
    if (!directory.isEmpty()) {
      facts.add("directory " + directory);
    }
    return facts;
  }

  /// All inputs that the settings are, a line each, fit to be read and compared.
  public List<String> facts() {
    List<String> facts = new ArrayList<>(sourceFacts());
    buildRequires.ifPresent(list -> facts.add("build-requires " + String.join(", ", list)));
    extraBuildRequires.forEach(text -> facts.add("extra-build-requires " + text));
    environment.forEach((name, value) -> facts.add("environment " + name + "=" + value));
    configSettings.forEach((key, values) ->
        facts.add("config-settings " + TomlText.key(key) + " = " + TomlText.array(values)));
    if (network) {
      facts.add("allow-network");
    }
    facts.addAll(libraryFacts());
    facts.addAll(wheel.facts());
    return facts;
  }

  public List<String> libraryFacts() {
    return libraries.stream().map(names -> "libraries " + TomlText.array(names)).toList();
  }

  private static <T> List<T> joined(List<T> first, List<T> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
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
