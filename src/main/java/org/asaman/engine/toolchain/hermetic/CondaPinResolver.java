package org.asaman.engine.toolchain.hermetic;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.asaman.engine.toolchain.cross.PlatformBuildStrategy;
import org.asaman.engine.service.event.ProgressEvent;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.IndexClient;
import org.asaman.engine.host.cache.CachePolicy;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.engine.toolchain.conda.HermeticBuildRules;
import org.asaman.engine.toolchain.conda.CondaToolchainProvider;
import org.asaman.engine.toolchain.conda.CondaPackage;
import org.asaman.engine.toolchain.conda.CondaRequirement;
import org.asaman.engine.toolchain.conda.PackagePins;
import org.asaman.engine.toolchain.conda.PinnedToolchain;
import org.asaman.engine.toolchain.conda.CondaSolution;
import org.asaman.engine.toolchain.conda.ToolchainSpec;
import org.asaman.formats.config.PackageConfig;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.Version;

/// Chooses what the hermetic build of one package gets. No other package has a say in it.
///
/// @param shared the packages that all builds get
/// @param index of the source distributions, and of the wheels beside them
/// @param cachePolicy whether earlier answers of conda-forge are ignored
public record CondaPinResolver(
    CacheStore store,
    CondaToolchainProvider channel,
    PinnedToolchain shared,
    IndexClient index,
    Map<String, String> markers,
    CachePolicy cachePolicy,
    ProgressListener listener) {
  private static final int MOST_ROUNDS = 12;

  public PackagePins of(SourcePackage source) {
    NativeDependencyScanner needs = new NativeDependencyScanner(source, store);
    CondaRequirementCollector wanted = new CondaRequirementCollector(source, needs, markers);
    List<String> tools = new ArrayList<>(wanted.git());
    List<CondaRequirement> libraries = new ArrayList<>(wanted.added());
    boolean compiles =
        publishesMachineCode(source)
            .orElseGet(() ->
                needs.hasNativeCode()
                    || !needs.speedUps().isEmpty()
                    || needs.external(markers).isPresent());
    if (compiles || !libraries.isEmpty() || !source.config().includedPaths().isEmpty()) {
      tools.addAll(wanted.compilers(shared.spec()));
      libraries.addAll(wanted.found(channel::libraries));
    }
    if (tools.isEmpty()) {
      return PackagePins.NONE;
    }
    mentionNewerDefaults(source);
    List<CondaPackage> chosen = choose(wanted, tools, libraries).packages();
    for (CondaPackage one : chosen) {
      if (wanted.leftOut().contains(one.name())) {
        warn(
            source,
            "\"!%s\" has no effect, as Python or another library needs that package; to keep it out of the wheel, set system-libraries = [\"%s\"] in %s"
                .formatted(one.name(), one.name(), source.settingsTable()));
      }
    }
    return new PackagePins(
        chosen.stream().filter(one -> !shared.packages().contains(one)).toList(),
        compiles ? needs.speedUps() : List.of());
  }

  /// Whether the release has a wheel for some platform; empty if it has no wheel at all.
  private Optional<Boolean> publishesMachineCode(SourcePackage source) {
    if (source.kind() != SourcePackage.Kind.ARCHIVE) {
      return Optional.empty();
    }
    List<String> files =
        index.files(source.name()).stream()
            .filter(file -> file.isOf(source.release()))
            .map(DistributionFile::filename)
            .toList();
    List<String> wheels = files.stream().filter(name -> name.endsWith(".whl")).toList();
    return wheels.isEmpty() || !files.contains(source.sdist().fileName())
        ? Optional.empty()
        : Optional.of(wheels.stream().anyMatch(name -> !name.endsWith("-any.whl")));
  }

  /// Solves again until no two packages own one library, and pkg-config finds all that the
  /// libraries require.
  private PinnedToolchain choose(
      CondaRequirementCollector wanted, List<String> tools, List<CondaRequirement> libraries) {
    SourcePackage source = wanted.source();
    Set<CondaRequirement> requests = new LinkedHashSet<>(CondaPinCheck.tools(tools));
    requests.addAll(libraries);
    for (int round = 0; round < MOST_ROUNDS; round++) {
      CondaSolution solution = solve(source, requests);
      if (libraries.isEmpty()) {
        return new PinnedToolchain(shared.spec(), solution.packages());
      }
      PinnedToolchain pinned =
          withoutReplaced(shared.with(new PackagePins(solution.packages(), List.of())), requests);
      LibraryCompatibilityCheck found = new LibraryCompatibilityCheck(channel.contents(pinned));
      Optional<LibraryCompatibilityCheck.Clash> clash = found.clash();
      if (clash.isPresent()) {
        CondaPackage older = clash.get().older();
        if (!requests.add(
            CondaRequirement.Kind.BOUND.of(older.name() + " >" + older.version().orElse("0")))) {
          throw AsamanException.badFile(
              source.subject(),
              "%s and %s of conda-forge both have %s"
                  .formatted(older.subject(), clash.get().newer().subject(), clash.get().file()),
              correction(source));
        }
      } else if (!requests.addAll(wanted.providers(found.missing(libraries)))) {
        report(source, solution, found, libraries);
        return pinned;
      }
    }
    throw AsamanException.badFile(
        source.subject(), "its libraries keep asking for others", correction(source));
  }

  /// Leaves out an old package that only another package asks for, if its library has moved to a
  /// newer one: `sqlite` beside `libsqlite`.
  private PinnedToolchain withoutReplaced(PinnedToolchain pinned, Set<CondaRequirement> requests) {
    List<String> names = requests.stream().flatMap(CondaRequirement::namesWithHeaders).toList();
    return new LibraryCompatibilityCheck(channel.contents(pinned))
        .clash()
        .filter(clash ->
            clash.newer().name().equals("lib" + clash.older().name())
                && !names.contains(clash.older().name()))
        .map(clash -> pinned.without(List.of(clash.older())))
        .map(rest ->
            withoutReplaced(rest.without(channel.unneeded(rest, requests, cachePolicy)), requests))
        .orElse(pinned);
  }

  private CondaSolution solve(SourcePackage source, Set<CondaRequirement> requests) {
    try {
      return channel.resolve(shared, requests, cachePolicy);
    } catch (AsamanException e) {
      if (!(e.problem() instanceof Problem.NotFound missing)) {
        throw e;
      }
      throw new AsamanException(
          missingOwnVersion(source, requests)
              .orElseGet(() ->
                  new Problem.NotFound(
                      source.subject()
                          + ": "
                          + shared.spec().method().failure("its compilers and libraries"),
                      missing.where(),
                      correction(source))),
          e);
    }
  }

  /// A package such as pyarrow needs a library of its own version, which may reach the channel
  /// later.
  private Optional<Problem> missingOwnVersion(SourcePackage source, Set<CondaRequirement> requests) {
    Version version = source.release().version().withoutLocal();
    PlatformBuildStrategy method = shared.spec().method();
    for (CondaRequirement request : requests) {
      String library = PackageConfig.libraryName(request.requirement());
      if (!request.requirement().equals(library + "==" + version)) {
        continue;
      }
      List<Version> offered = channel.versions(library, shared.spec().platform());
      if (!offered.contains(version)) {
        String takeWheel = method.takeWheel(source.name());
        return Optional.of(
            new Problem.BuildFailed(
                source.subject(),
                method.failure(
                    "needs "
                        + library
                        + " "
                        + version
                        + ", which conda-forge lacks"
                        + channel.cutoffPhrase()),
                List.of(),
                "",
                offered.isEmpty()
                    ? takeWheel
                    : "its newest is %s, so lock that version of %s, or %s"
                        .formatted(offered.getLast(), source.name(), takeWheel)));
      }
    }
    return Optional.empty();
  }

  /// Names what the newest build rules would change for a package that joins an older lock.
  private void mentionNewerDefaults(SourcePackage source) {
    ToolchainSpec spec = shared.spec();
    if (spec.rules() != HermeticBuildRules.FIRST && !source.isOwnProject()) {
      spec.with(HermeticBuildRules.NEWEST).defaults().reasons(source.release()).stream()
          .filter(reason -> !spec.defaults().reasons(source.release()).contains(reason))
          .forEach(reason ->
              listener.note(
                  "%s: newer build rules have a default for it. %s asaman lock --upgrade takes those rules, and renews all pins and wheels"
                      .formatted(source.subject(), reason)));
    }
  }

  private static String correction(SourcePackage source) {
    return "correct the setting 'libraries' in "
        + source.settingsTable()
        + ", where \"!NAME\" leaves one out";
  }

  private void report(
      SourcePackage source,
      CondaSolution solution,
      LibraryCompatibilityCheck found,
      List<CondaRequirement> libraries) {
    String setting = "; if the build fails, set 'libraries' in " + source.settingsTable();
    solution
        .relaxed()
        .forEach(bound ->
            remark(
                source,
                "nothing fits the bound '"
                    + bound
                    + "', so asaman takes another version"
                    + setting));
    solution
        .dropped()
        .forEach(name ->
            remark(
                source,
                "conda-forge has no " + name + " that fits, so asaman leaves it out" + setting));
    libraries.stream()
        .filter(one -> one.kind() == CondaRequirement.Kind.GUESSED)
        .flatMap(one ->
            one.names()
                .filter(name ->
                    found.packages().keySet().stream()
                        .anyMatch(
                            pin -> pin.name().equals(name) && !shared.packages().contains(pin)))
                .limit(1))
        .forEach(name ->
            listener.on(
                new ProgressEvent.Remark(
                    source.subject()
                        + ": takes conda-forge's "
                        + name
                        + ", as its build names such a library")));
    List<String> missing = found.missing(libraries);
    if (!missing.isEmpty()) {
      listener.on(
          new ProgressEvent.Remark(
              source.subject()
                  + ": pkg-config will not find "
                  + ProblemFormatter.some(missing, 5)
                  + ", which its libraries require"
                  + setting));
    }
    for (CondaSolution.HeldBack held : solution.heldBack()) {
      String cause = held.cause(libraries);
      found.packages().keySet().stream()
          .filter(one ->
              one.name().equals(held.name())
                  && found.hasSharedLibrary(one)
                  && !shared.packages().contains(one))
          .forEach(one ->
              listener.on(
                  new ProgressEvent.Remark(
                      "%s: its library %s is held behind %s, as %s"
                          .formatted(source.subject(), one.subject(), held.newest(), cause))));
    }
  }

  private void warn(SourcePackage source, String text) {
    listener.warn(source.subject() + ": " + text);
  }

  /// For what matters only if the build fails.
  private void remark(SourcePackage source, String text) {
    listener.on(new ProgressEvent.Remark(new ProgressEvent.Warning(source.subject() + ": " + text)));
  }
}
