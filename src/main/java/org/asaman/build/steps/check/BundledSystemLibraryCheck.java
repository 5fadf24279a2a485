package org.asaman.build.steps.check;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.steps.frontend.BuildHints;
import org.asaman.build.steps.wheel.BuiltWheel;
import org.asaman.build.toolchain.TargetSystem;
import org.asaman.formats.config.PackageSettings;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.event.ProgressListener;

/// Finds the hermetic wheels that bundle a [KnownSystemLibrary], and writes one note for them all.
/// pip would have linked such a wheel to the system's copy, which follows the system's settings.
public final class BundledSystemLibraryCheck implements WheelCheck<NewWheel> {
  private static final int MAX_LISTED_PACKAGES = 2;

  private final List<Finding> findings = new CopyOnWriteArrayList<>();
  private final DiskCacheStore store;
  private final TargetSystem system;

  public BundledSystemLibraryCheck(NewWheelChecker.Context context) {
    this.store = context.store();
    this.system = context.system();
  }

  /// The advice for one package, with the hint that shows its settings.
  record Finding(String name, SystemLibraryAdvice advice, Hint settingsHint) {}

  /// If the wheel bundles a library such as OpenSSL, collects advice that [#finish] prints. Skips a
  /// package with `system-libraries = []`, where the user chose to bundle everything. Also skips
  /// the user's own project, whose wheel must run on other people's systems.
  @Override
  public Optional<Problem> check(NewWheel newWheel) {
    BuiltWheel wheel = newWheel.built();
    SourcePackage source = wheel.source();
    Optional<List<String>> systemLibraries = source.config().get(PackageSettings.SYSTEM_LIBRARIES);
    if (!system.bundlesLibraries()
        || source.isLocalProject()
        || systemLibraries.filter(List::isEmpty).isPresent()
        || wheel.grafts().stream().allMatch(graft -> KnownSystemLibrary.of(graft).isEmpty())) {
      return Optional.empty();
    }
    SystemLibraryAdvice.of(WheelLinkGraph.read(store.verifiedPath(wheel.digest()), wheel.grafts()))
        .ifPresent(advice -> {
          Map<String, Object> settings =
              advice.settings(
                  systemLibraries.orElse(List.of()),
                  system.userLibraries(source),
                  source.environment());
          findings.add(
              new Finding(
                  wheel.name(), advice, source.settingsHint(describePurpose(advice), settings)));
        });
    return Optional.empty();
  }

  static String describePurpose(SystemLibraryAdvice advice) {
    return advice.fitsDebian()
        ? "to use those of Debian 12 or a newer system"
        : advice.replaceable().stream()
            .flatMap(file -> file.owner().stream())
            .map(owner -> owner.name() + ">=" + owner.version())
            .distinct()
            .collect(Collectors.joining(", ", "if your system has ", ""));
  }

  @Override
  public void finish(ProgressListener listener) {
    if (!findings.isEmpty()) {
      listener.note(
          describe(
              findings.stream().distinct().sorted(Comparator.comparing(Finding::name)).toList()));
    }
  }

  static Message describe(List<Finding> findings) {
    List<String> effects = new ArrayList<>();
    for (KnownSystemLibrary library : KnownSystemLibrary.ALL) {
      String names = listNames(findings, advice -> advice.affected().contains(library));
      if (!names.isEmpty()) {
        effects.add(names + ": " + library.effect().orElseThrow());
      }
    }
    return Message.of(
            findings.size() == 1
                ? "a built wheel uses its own libraries instead of your system's"
                : findings.size()
                    + " built wheels use their own libraries instead of your system's")
        .withDetails(effects)
        .withHints(mergeSnippets(findings.stream().map(Finding::settingsHint).toList()))
        .withHints(hintsForRemaining(findings));
  }

  /// Joins the snippets that have the same text, so that the user pastes them at once.
  private static List<Hint> mergeSnippets(List<Hint> hints) {
    Map<String, List<String>> linesByText = new LinkedHashMap<>();
    for (Hint hint : hints) {
      if (hint instanceof Hint.Snippet(String text, List<String> lines)) {
        linesByText.computeIfAbsent(text, _ -> new ArrayList<>()).addAll(lines);
      }
    }
    return linesByText.entrySet().stream()
        .map(entry -> Hint.snippet(entry.getKey(), entry.getValue()))
        .toList();
  }

  /// Returns the hints for the libraries that no setting can take from Debian 12.
  private static List<Hint> hintsForRemaining(List<Finding> findings) {
    List<String> variables =
        findings.stream()
            .flatMap(finding -> finding.advice().remaining().stream())
            .flatMap(library -> library.variable().stream())
            .distinct()
            .sorted()
            .toList();
    List<Hint> hints = new ArrayList<>();
    if (!variables.isEmpty()) {
      String names =
          listNames(
              findings,
              advice ->
                  advice.remaining().stream().anyMatch(library -> library.variable().isPresent()));
      hints.add(
          Hint.snippet("to make " + names + " read Debian's settings, set at run time", variables));
    }
    if (findings.stream().anyMatch(finding -> !finding.advice().remaining().isEmpty())) {
      hints.add(BuildHints.NON_HERMETIC);
    }
    return hints;
  }

  private static String listNames(
      List<Finding> findings, Predicate<SystemLibraryAdvice> condition) {
    return ProblemFormatter.abbreviateList(
        findings.stream()
            .filter(finding -> condition.test(finding.advice()))
            .map(Finding::name)
            .toList(),
        MAX_LISTED_PACKAGES);
  }
}
