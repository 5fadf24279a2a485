package org.asaman.engine.buildenv.resolver;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.index.settings.IndexUrl;
import org.asaman.engine.index.IndexConfiguration;
import org.asaman.engine.host.concurrent.OnceMap;
import org.asaman.engine.index.IndexClient;
import org.asaman.engine.host.process.ChildProcess;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.engine.host.cache.CachePolicy;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.Version;

/// Turns build requirements into pins with hashes, as of a date. [FastPathResolver] answers where it
/// can, and uv otherwise.
///
/// What was resolved is remembered in the store under all that went in, so that doing it again
/// needs neither uv nor a network. One resolver serves one run: what was refused is not tried
/// again.
public final class BuildRequirementResolver {

  /// What came of asking uv.
  private sealed interface Resolution {

    /// It cannot be done as of that moment, or, as when no index answers, at any.
    record Refused(UvError refusal, boolean atAnyTime) implements Resolution {}

    record Resolved(List<PinnedBuildRequirement> pins, SortedSet<ProjectName> undated) implements Resolution {
      String text() {
        String names = undated.stream().map(ProjectName::value).collect(Collectors.joining(" "));
        return Stream.concat(Stream.of(names), pins.stream().map(PinnedBuildRequirement::toString))
            .collect(Collectors.joining("\n"));
      }

      /// Reads the undated projects on a line, and a line for each pin; anything else is empty, so
      /// that it is made anew.
      static Optional<Resolution> parse(String text) {
        String[] lines = text.split("\n", -1);
        try {
          SortedSet<ProjectName> undated = new TreeSet<>();
          Stream.of(lines[0].split(" "))
              .filter(name -> !name.isEmpty())
              .forEach(name -> undated.add(ProjectName.of(name)));
          return Optional.of(
              new Resolved(Stream.of(lines).skip(1).map(PinnedBuildRequirement::parse).toList(), undated));
        } catch (IllegalArgumentException _) {
          return Optional.empty();
        }
      }
    }
  }

  /// What uv is asked.
  ///
  /// @param cutoffs the tools that have another moment than `asOf`
  private record Query(
      List<String> texts,
      Instant asOf,
      SortedMap<ProjectName, Instant> cutoffs,
      BuildToolConstraints limits) {}

  private final UvRunner uv;
  private final CacheStore store;
  private final IndexClient index;
  private final FastPathResolver plain;
  private final Interpreter interpreter;
  private final InstantSource clock;
  private final CachePolicy cachePolicy;
  private final OnceMap<String, Resolution> resolutions = new OnceMap<>();

  /// @param index the run's client for the indexes that `uv` is configured with
  /// @param cachePolicy whether earlier runs' answers are passed over
  public BuildRequirementResolver(
      UvRunner uv,
      IndexClient index,
      Interpreter interpreter,
      InstantSource clock,
      CachePolicy cachePolicy) {
    this.cachePolicy = cachePolicy;
    this.uv = uv;
    this.index = index.withoutLinks();
    this.plain = new FastPathResolver(index, uv.store(), interpreter);
    this.store = uv.store();
    this.interpreter = interpreter;
    this.clock = clock;
  }

  /// Resolves the requirements that apply to the interpreter, as of the first of `choices` at which
  /// that can be done.
  ///
  /// @param choices asked for only if there is something to resolve
  public ResolvedBuildRequirements resolve(
      String subject, List<Requirement> requirements, CutoffCandidates choices, BuildToolConstraints limits) {
    List<Requirement> asked =
        requirements.stream()
            .filter(requirement -> applies(subject, requirement))
            .distinct()
            .toList();
    if (asked.isEmpty()) {
      return ResolvedBuildRequirements.NONE;
    }
    refuseUrls(subject, asked);
    List<ResolutionCutoff> moments = new ArrayList<>(List.of(choices.first()));
    for (int i = 0; i < moments.size(); i++) {
      ResolutionCutoff asOf = moments.get(i).within(limits.settings().cooldown(), clock.instant());
      switch (resolve(
          asked,
          new Query(
              texts(asked),
              asOf.instant(),
              limits.cutoffs(moments.get(i), clock.instant()),
              limits))) {
        case Resolution.Resolved(List<PinnedBuildRequirement> pins, SortedSet<ProjectName> undated) -> {
          return new ResolvedBuildRequirements(
              asked,
              pins.stream().map(pin -> limits.narrowed(subject, pin)).toList(),
              Optional.of(asOf),
              undated);
        }
        case Resolution.Refused(UvError refusal, boolean atAnyTime) -> {
          if (i == 0 && !atAnyTime) {
            choices.all().stream().skip(1).forEach(moments::add);
            moments.addAll(limits.laterThan(moments.getFirst(), index, clock.instant()));
            moments.subList(1, moments.size()).sort(Comparator.comparing(ResolutionCutoff::instant));
            moments.addAll(limits.lastResort(moments.getFirst(), index, clock.instant()));
          }
          if (atAnyTime || i == moments.size() - 1) {
            throw refusal.about(subject);
          }
        }
      }
    }
    throw new IllegalArgumentException("no moment as of which to resolve");
  }

  private boolean applies(String subject, Requirement requirement) {
    try {
      return requirement.appliesTo(interpreter.markers(), Set.of());
    } catch (IllegalArgumentException e) {
      throw new AsamanException(
          new Problem.Unresolved(
              subject,
              List.of(requirement + ": " + e.getMessage()),
              "its marker is invalid; tell the maintainers"),
          e);
    }
  }

  private static void refuseUrls(String subject, List<Requirement> asked) {
    List<String> urls =
        asked.stream().filter(r -> r.url().isPresent()).map(r -> r.name().value()).toList();
    if (!urls.isEmpty()) {
      throw unresolved(
          subject,
          "required from an address instead of an index: " + String.join(", ", urls),
          "such build tools have no hash and can change at any time");
    }
  }

  private static List<String> texts(List<Requirement> asked) {
    return asked.stream()
        .map(r -> new Requirement(r.name(), r.extras(), r.specifier(), Optional.empty(), r.url()))
        .map(Requirement::toString)
        .distinct()
        .sorted()
        .toList();
  }

  private Resolution resolve(List<Requirement> asked, Query query) {
    String question = question(query);
    return resolutions.get(
        question,
        () -> {
          Optional<Resolution> remembered =
              cachePolicy == CachePolicy.REFRESH ? Optional.empty() : remembered(question);
          return remembered.isPresent() ? remembered.get() : ask(asked, query, question);
        });
  }

  /// Everything that the answer depends on.
  private String question(Query query) {
    IndexConfiguration configuration = uv.indexes().get();
    List<String> lines = new ArrayList<>(List.of("resolution 2", "uv " + uv.version()));
    query.texts().forEach(text -> lines.add("requirement " + text));
    query.limits().lines().forEach(text -> lines.add("constraint " + text));
    query.limits().built().forEach(wheel -> lines.add("built " + wheel.pin()));
    query.cutoffs().forEach((name, time) -> lines.add("cutoff " + name + " " + time));
    lines.add("as-of " + query.asOf());
    lines.add("platform_release " + interpreter.markers().get("platform_release"));
    lines.add("platform_version " + interpreter.markers().get("platform_version"));
    lines.add(interpreter.fingerprint());
    lines.add("no-index " + UvRunner.isWithoutIndex(configuration));
    configuration.indexes().forEach(index -> lines.add("index " + index));
    lines.addAll(configuration.routes().shown());
    configuration.findLinks().forEach(link -> lines.addAll(offered(link)));
    return String.join("\n", lines);
  }

  /// What a find-links location offers, as far as it can be told without a network.
  private static List<String> offered(URI location) {
    List<String> lines = new ArrayList<>(List.of("find-links " + new IndexUrl(location)));
    if ("file".equalsIgnoreCase(location.getScheme())) {
      Path path = Path.of(location);
      try (Stream<Path> files = Files.walk(path, 1)) {
        for (Path file : files.sorted().toList()) {
          lines.add(file + " " + Files.size(file) + " " + Files.getLastModifiedTime(file));
        }
      } catch (IOException e) {
        throw AsamanException.badFile(path, "cannot be read", e, "--find-links needs a folder");
      }
    }
    return lines;
  }

  /// An answer in which some projects have no upload times holds for a day: those without any date
  /// are taken as of today.
  private Digest key(String question, boolean dated) {
    return Digest.ofUtf8(
        dated
            ? question
            : question + "\nguessed on " + clock.instant().truncatedTo(ChronoUnit.DAYS));
  }

  private Optional<Resolution> remembered(String question) {
    return store
        .cachedText(key(question, /* dated= */ true))
        .or(() -> store.cachedText(key(question, /* dated= */ false)))
        .flatMap(Resolution.Resolved::parse);
  }

  private Resolution ask(List<Requirement> asked, Query query, String question) {
    Instant asOf = query.asOf();
    Resolution first =
        Optional.of(plain)
            .filter(_ -> query.limits().built().isEmpty())
            .flatMap(fast -> fast.resolve(asked, asOf))
            .filter(pins ->
                pins.stream()
                    .allMatch(pin ->
                        query.limits().allows(pin) && !query.cutoffs().containsKey(pin.name())))
            .<Resolution>map(pins -> new Resolution.Resolved(pins, new TreeSet<>()))
            .orElseGet(() -> compile(query, Set.of(), List.of()));
    if (!(first instanceof Resolution.Resolved newest)) {
      return first;
    }
    Resolution.Resolved resolved =
        asOf.isBefore(clock.instant().truncatedTo(ChronoUnit.DAYS))
            ? backdated(newest, query)
            : newest;
    store.cache(key(question, resolved.undated().isEmpty()), resolved.text());
    return resolved;
  }

  /// Limits each undated project to the version that its archives date before `asOf`. These dates
  /// are guesses, so a limit that contradicts the requirements is dropped.
  private Resolution.Resolved backdated(Resolution.Resolved newest, Query query) {
    ReleaseDateFinder dates = new ReleaseDateFinder(store, index);
    Resolution.Resolved best = newest;
    List<String> limits = new ArrayList<>();
    Set<ProjectName> limited = new HashSet<>();
    Deque<PinnedBuildRequirement> open = new ArrayDeque<>(best.pins());
    while (!open.isEmpty()) {
      PinnedBuildRequirement pin = open.remove();
      Instant asOf = query.cutoffs().getOrDefault(pin.name(), query.asOf());
      if (!best.undated().contains(pin.name())
          || dates.of(pin.release()).filter(asOf::isBefore).isEmpty()
          || !limited.add(pin.name())) {
        continue;
      }
      Optional<Version> version = dates.newestAt(pin.name(), asOf);
      if (version.isEmpty()) {
        continue;
      }
      limits.add(pin.name().value() + "<=" + version.get().toString().replaceFirst("\\+.*", ""));
      switch (compile(query, best.undated(), limits)) {
        case Resolution.Resolved older -> {
          best = older;
          open = new ArrayDeque<>(older.pins());
        }
        case Resolution.Refused(UvError refusal, boolean atAnyTime) -> {
          if (atAnyTime) {
            throw refusal.about(pin.release().subject());
          }
          limits.removeLast();
        }
      }
    }
    return best;
  }

  private Resolution compile(Query query, Set<ProjectName> knownUndated, List<String> byDate) {
    List<BuildToolWheel> built = query.limits().built();
    List<String> limits = new ArrayList<>(byDate);
    limits.addAll(query.limits().lines());
    built.forEach(wheel ->
        limits.add(
            wheel.name() + " @ " + store.withName(wheel.digest(), wheel.fileName()).toUri()));
    SortedSet<ProjectName> undated = new TreeSet<>(knownUndated);
    while (true) {
      List<String> options = options(query, undated);
      if (!limits.isEmpty()) {
        Digest file = store.putText(String.join("\n", limits));
        // uv splits this argument at spaces, which a URI does not have.
        options.addAll(List.of("--constraints", store.path(file).toUri().toString()));
      }
      ChildProcess.Ended ended =
          uv.compile(index, interpreter.hostLibraryPath(), options, query.texts());
      if (ended.exitCode() == 0) {
        Stream<String> pins =
            ended.output().replace("\\\n", " ").lines().filter(line -> !line.matches("\\s*|#.*"));
        return new Resolution.Resolved(pins.map(line -> pin(line, built)).toList(), undated);
      }
      UvError refusal = UvError.of(ended);
      if (refusal.isFailure() || !undated.addAll(refusal.undated(index))) {
        return new Resolution.Refused(refusal, refusal.isFailure());
      }
    }
  }

  private static PinnedBuildRequirement pin(String line, List<BuildToolWheel> built) {
    return built.stream()
        .filter(wheel -> line.startsWith(wheel.name() + " @ "))
        .findFirst()
        .map(BuildToolWheel::pin)
        .orElseGet(() -> PinnedBuildRequirement.parse(line));
  }

  private List<String> options(Query query, SortedSet<ProjectName> undated) {
    List<String> options =
        new ArrayList<>(List.of("-", "--generate-hashes", "--no-header", "--no-annotate"));
    options.addAll(UvTargetOptions.options(interpreter));
    options.addAll(
        List.of("--format", "requirements.txt", "--exclude-newer", query.asOf().toString()));
    SortedMap<ProjectName, Object> cutoffs = new TreeMap<>(query.cutoffs());
    undated.forEach(name -> cutoffs.put(name, false));
    cutoffs.forEach(
        (name, cutoff) -> options.addAll(List.of("--exclude-newer-package", name + "=" + cutoff)));
    return options;
  }

  /// The error for build requirements of `subject` that cannot be met.
  public static AsamanException unresolved(String subject, String what, String hint) {
    return new AsamanException(new Problem.Unresolved(subject, List.of(what), hint));
  }
}
