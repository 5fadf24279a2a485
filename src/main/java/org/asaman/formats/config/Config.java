package org.asaman.formats.config;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.asaman.formats.project.ProjectRoot;
import org.asaman.formats.project.RealPath;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.SpecifierSet;
import org.asaman.formats.requirements.Version;

/// The settings that count for a requirements file: those of single packages, and of the chain that
/// builds them.
///
/// @param seeds projects that may break a cycle of packages that need each other to be built
/// @param binaries projects that may be taken as wheels in a chain built from source
/// @param onlyBinary projects whose published wheels are taken
/// @param options of the command line that hold unless it says otherwise, as it words them
public record Config(
    String file,
    List<Entry> entries,
    Set<ProjectName> seeds,
    Set<ProjectName> binaries,
    Set<ProjectName> onlyBinary,
    VerifyConfig verify,
    Optional<TrustConfig> trust,
    List<String> options,
    Optional<RemoteConfig> remote,
    List<SyncTable> sync) {

  private static final String AUTO_BUILD_TAG = "--build-tag=auto";

  public static final Config NONE = empty("");

  /// No settings, with the file where they would go.
  static Config empty(String file) {
    return new Config(
        file,
        List.of(),
        Set.of(),
        Set.of(),
        Set.of(),
        VerifyConfig.NONE,
        Optional.empty(),
        List.of(),
        Optional.empty(),
        List.of());
  }

  /// The same, or `asaman.toml` as the place for settings where there is no file yet.
  public Config orNewFile() {
    return Files.exists(Path.of(file))
        ? this
        : empty(Path.of(file).resolveSibling(ConfigReader.FILE).toString());
  }

  /// The settings of one table, and the versions of the project that they are for.
  public record Entry(ProjectName name, SpecifierSet versions, PackageConfig settings) {
    public boolean appliesTo(ProjectName project, Version version) {
      return name.equals(project) && versions.contains(version);
    }
  }

  /// All settings that count for this version of the project, later tables over earlier ones.
  public PackageConfig of(ProjectName name, Version version) {
    return entries.stream()
        .filter(e -> e.appliesTo(name, version))
        .map(Entry::settings)
        .reduce(
            file.isEmpty()
                ? PackageConfig.NONE
                : PackageConfig.empty(PackageSettingsFile.withoutTable(file)),
            PackageConfig::with);
  }

  /// The same for a dependency, with the options of its `line`. Only dependencies get an automatic
  /// build tag, so a release of the user's own project never has one.
  public PackageConfig of(Release release, Optional<RequirementLine> line) {
    PackageConfig named = of(release.name(), release.version());
    return line.map(dependency -> named.withLine(dependency).withAutoBuildTag(hasAutoBuildTag()))
        .orElse(named);
  }

  /// Whether the settings have `build-tag = "auto"`.
  public boolean hasAutoBuildTag() {
    return options.contains(AUTO_BUILD_TAG);
  }

  public Config withAutoBuildTag(boolean on) {
    List<String> words = new ArrayList<>(options);
    words.remove(AUTO_BUILD_TAG);
    if (on) {
      words.add(AUTO_BUILD_TAG);
    }
    return with(words, sync);
  }

  /// The value that the settings give to an option such as `--output`. That of a switch is empty
  /// text.
  public Optional<String> option(String name) {
    return options.stream()
        .filter(word -> word.equals(name) || word.startsWith(name + "="))
        .map(word -> word.replaceFirst("[^=]*=?", ""))
        .findFirst();
  }

  /// The table of `asaman sync` for a lock or requirements file.
  public Optional<SyncTable> tableOf(Path input) {
    return sync.stream()
        .filter(table -> RealPath.resolveParent(table.input()).equals(RealPath.resolveParent(input)))
        .findFirst();
  }

  /// These settings with the options of that table, if there is one. Its wheels lie at the
  /// project's root.
  public Config forInput(Path input) {
    return tableOf(input)
        .map(table -> {
          List<String> words = new ArrayList<>(options);
          words.removeIf(table::hides);
          words.addAll(table.options());
          if (words.stream().noneMatch(word -> word.startsWith("--output="))) {
            words.add("--output=" + ProjectRoot.find(input).resolve("wheels"));
          }
          return with(words, sync);
        })
        .orElse(this);
  }

  /// Returns a copy in which the Pythons for `input` build in the order of these minor versions.
  public Config withBuildOrder(Path input, List<String> minors) {
    Optional<SyncTable> own = tableOf(input);
    return with(
        options,
        sync.stream()
            .map(table -> own.equals(Optional.of(table)) ? table.withBuildOrder(minors) : table)
            .toList());
  }

  Config with(List<String> words, List<SyncTable> tables) {
    return new Config(
        file, entries, seeds, binaries, onlyBinary, verify, trust, words, remote, tables);
  }

  /// Where `asaman build` writes its wheels.
  public Path output() {
    return Path.of(option("--output").orElse("./wheels"));
  }

  /// Whether both call the same wheels good.
  public boolean judgesLike(Config other) {
    return verify.unordered().equals(other.verify.unordered())
        && trust.map(TrustConfig::unordered).equals(other.trust.map(TrustConfig::unordered));
  }

  public Config with(VerifyConfig other) {
    return new Config(
        file, entries, seeds, binaries, onlyBinary, other, trust, options, remote, sync);
  }

  /// These settings with what the command line adds to them.
  public Config with(Set<ProjectName> moreSeeds, Set<ProjectName> moreBinaries) {
    return new Config(
        file,
        entries,
        union(seeds, moreSeeds),
        union(binaries, moreBinaries),
        onlyBinary,
        verify,
        trust,
        options,
        remote,
        sync);
  }

  private static Set<ProjectName> union(Set<ProjectName> one, Set<ProjectName> other) {
    Set<ProjectName> union = new TreeSet<>(one);
    union.addAll(other);
    return union;
  }
}
