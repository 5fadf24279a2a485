package org.asaman.proof.check.tripwire;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.ReasonCode;
import org.asaman.formats.python.PythonSource;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;
import org.asaman.proof.check.rules.FindingCollector;
import org.asaman.proof.check.tripwire.ReleaseBehavior.Occurrence;
import org.asaman.proof.compare.filetree.FileTree;
import org.asaman.proof.result.FindingFingerprint;
import org.asaman.proof.result.FindingType;
import org.asaman.proof.result.UpdateRemark;
import org.asaman.proof.result.VerificationFinding;
import org.asaman.proof.result.VerificationFindingDetail.NewBehavior;

/// Finds what the Python code of a release newly does. All file trees have the installed layout.
public final class Tripwire {
  /// A long line is shown from this many characters before its call.
  private static final int MAX_CHARS_BEFORE_CALL = 80;

  private static final int MAX_CHARS_AFTER_CALL = 1000;

  private static final int MAX_INDIRECT_INPUTS = 8;

  /// Further stops are merged into the last one.
  private static final int MAX_STOPS = 20;

  private final Release release;
  private final FileTree files;
  private final Supplier<ReleaseBehavior> behavior;

  /// What identifies a call in any release.
  private record Signature(Effect.Kind kind, List<String> inputs) {}

  private record Place(String path, int offset) {}

  /// A new call, with the module to blame and the line to show.
  private record Stop(Signature signature, String module, Place place) {}

  /// The release that the update replaces.
  public record Baseline(Version version, FileTree files) {}

  /// Opens the old release, which may need a build.
  public interface BaselineLoader {
    /// Returns empty if there is no old release. Everything is new then.
    Optional<Baseline> load(FileTree newFiles);
  }

  public Tripwire(Release release, FileTree files) {
    this.release = release;
    this.files = files;
    this.behavior = new Lazy<>(() -> ReleaseBehavior.of(files));
  }

  /// Returns the findings that stop the update.
  ///
  /// @param baseline is called only if this release has a call that could stop it
  public List<VerificationFinding> findStops(BaselineLoader baseline) {
    return toFindings(compare(behavior.get(), baseline));
  }

  /// Like [#findStops], but returns only the stops that the release also has without the user's
  /// patches. So a patch neither causes a stop nor hides one in the same file.
  ///
  /// @param patchedFiles the SHA-256 of each patched file, by its path in the sdist
  public List<VerificationFinding> findStopsWithoutPatches(
      BaselineLoader baseline, FileTree sdist, Map<String, String> patchedFiles) {
    Set<Signature> upstream =
        compare(ReleaseBehavior.of(new UnpatchedFiles(files, sdist, patchedFiles)), baseline)
            .stream()
            .map(Stop::signature)
            .collect(Collectors.toSet());
    return toFindings(
        compare(behavior.get(), baseline).stream()
            .filter(stop -> upstream.contains(stop.signature()))
            .toList());
  }

  private List<VerificationFinding> toFindings(List<Stop> stops) {
    Map<List<?>, List<Stop>> groups = new LinkedHashMap<>();
    for (Stop stop : stops) {
      List<?> key = List.of(stop.signature().kind(), stop.place());
      groups
          .computeIfAbsent(groups.size() < MAX_STOPS ? key : List.of(), _ -> new ArrayList<>())
          .add(stop);
    }
    return groups.values().stream().map(this::createFinding).toList();
  }

  private List<Stop> compare(ReleaseBehavior current, BaselineLoader oldRelease) {
    if (current.occurrences.isEmpty()) {
      return List.of();
    }
    Optional<Baseline> baseline = oldRelease.load(files);
    ReleaseBehavior old =
        baseline
            .map(found -> ReleaseBehavior.of(found.files()))
            .orElseGet(() -> new ReleaseBehavior(files));
    Pattern versions =
        Pattern.compile(
            Stream.concat(Stream.of(release.version()), baseline.map(Baseline::version).stream())
                .map(version -> Pattern.quote(version.toString()))
                .collect(Collectors.joining("|", "(?<!\\d\\.?)(", ")(?!\\.?\\d)")));
    Map<Signature, List<Occurrence>> oldCalls = groupBySignature(old, versions);
    Map<Signature, List<Occurrence>> newCalls = groupBySignature(current, versions);
    List<Signature> removed = new ArrayList<>(oldCalls.keySet());
    removed.removeIf(newCalls::containsKey);
    List<Stop> stops = new ArrayList<>();
    newCalls.forEach((signature, calls) -> {
      Signature counterpart =
          oldCalls.containsKey(signature) ? signature : takeLongerForm(signature, removed);
      List<Occurrence> before = oldCalls.getOrDefault(counterpart, List.of());
      if (countPlaces(calls) > countPlaces(before)) {
        // Each description reads a module again, and only the first stops are shown.
        Occurrence last = calls.getLast();
        stops.add(
            stops.size() < MAX_STOPS
                ? describeNewCall(signature, calls, before, current, baseline)
                : new Stop(
                    signature,
                    current.names.getOrDefault(last.module(), last.module()),
                    placeOfEffect(last)));
      } else if (signature.kind() != Effect.Kind.DECODED_CODE) {
        findNewTrigger(signature, calls, before, current, old).ifPresent(stops::add);
      }
    });
    stops.sort(
        Comparator.comparing((Stop stop) -> stop.place().path())
            .thenComparingInt(stop -> stop.place().offset()));
    return stops;
  }

  /// Finds the old form of a call that has only lost literals, such as an option, and takes it out
  /// of the removed calls. Returns the signature itself if there is none.
  private static Signature takeLongerForm(Signature signature, List<Signature> removed) {
    for (int i = 0; i < removed.size() && !signature.inputs().isEmpty(); i++) {
      if (removed.get(i).kind() == signature.kind()
          && removed.get(i).inputs().containsAll(signature.inputs())) {
        return removed.remove(i);
      }
    }
    return signature;
  }

  /// @param versions matches the versions of both releases, which a call may pass along
  private static Map<Signature, List<Occurrence>> groupBySignature(
      ReleaseBehavior behavior, Pattern versions) {
    return behavior.occurrences.stream()
        .collect(
            Collectors.groupingBy(
                occurrence ->
                    new Signature(
                        occurrence.effect().kind(),
                        findIdentifyingInputs(occurrence).stream()
                            .map(input -> versions.matcher(input).replaceAll("VERSION"))
                            .sorted()
                            .toList()),
                LinkedHashMap::new,
                Collectors.toList()));
  }

  private static List<String> findIdentifyingInputs(Occurrence call) {
    return isVague(call) ? List.of() : call.effect().inputs();
  }

  /// Whether so many literals reach a call through the package's functions that they change with
  /// most releases, as in a client of a web service.
  private static boolean isVague(Occurrence call) {
    return call.effect().kind() != Effect.Kind.DECODED_CODE
        && call.effect().inputs().size() > MAX_INDIRECT_INPUTS
        && !placeOfEffect(call).equals(new Place(call.module(), call.offset()));
  }

  /// Counts the watched calls. If no literals tell their uses apart, it counts those uses.
  private static long countPlaces(List<Occurrence> calls) {
    return calls.stream()
        .map(call ->
            call.effect().kind() != Effect.Kind.DECODED_CODE
                    && findIdentifyingInputs(call).isEmpty()
                ? new Place(call.module(), call.offset())
                : placeOfEffect(call))
        .distinct()
        .count();
  }

  private static Place placeOfEffect(Occurrence call) {
    return new Place(call.effect().path(), call.effect().offset());
  }

  private static Set<String> modulesOf(List<Occurrence> calls) {
    return calls.stream().map(Occurrence::module).collect(Collectors.toSet());
  }

  /// Shows the watched call. If the old release had that line, as in a helper that runs any
  /// command, it shows the statement that leads to it.
  private Stop describeNewCall(
      Signature signature,
      List<Occurrence> calls,
      List<Occurrence> before,
      ReleaseBehavior current,
      Optional<Baseline> baseline) {
    Set<String> oldModules = modulesOf(before);
    Occurrence call =
        calls.stream()
            .filter(candidate -> !oldModules.contains(candidate.module()))
            .findFirst()
            .orElse(calls.getLast());
    Place place = placeOfEffect(call);
    String path = place.path();
    String line = PackageModule.read(current.files, path).orElseThrow().findLine(place.offset());
    if (call.offset() > 0
        && baseline
            .flatMap(old -> PackageModule.read(old.files(), path))
            .filter(source -> source.text().lines().anyMatch(line::equals))
            .isPresent()) {
      place = new Place(call.module(), call.offset());
    }
    String module =
        signature.kind() == Effect.Kind.DECODED_CODE
            ? place.path()
            : current.findTriggers(List.of(call)).keySet().stream()
                .filter(trigger -> isTopLevel(trigger, current))
                .findFirst()
                .orElse(call.module());
    return new Stop(signature, current.names.getOrDefault(module, module), place);
  }

  /// Finds a module of both releases whose import newly leads to a call that both have. If the call
  /// has moved, so have the imports that lead to it, and then only a top-level module counts.
  private static Optional<Stop> findNewTrigger(
      Signature signature,
      List<Occurrence> calls,
      List<Occurrence> before,
      ReleaseBehavior current,
      ReleaseBehavior old) {
    Set<String> oldTriggers =
        old.findTriggers(before).keySet().stream()
            .map(path -> old.names.getOrDefault(path, ""))
            .collect(Collectors.toSet());
    Set<String> oldNames = Set.copyOf(old.names.values());
    boolean hasMoved = !modulesOf(calls).containsAll(modulesOf(before));
    return current.findTriggers(calls).entrySet().stream()
        .filter(trigger -> !hasMoved || isTopLevel(trigger.getKey(), current))
        .map(trigger ->
            new Stop(
                signature,
                current.names.getOrDefault(trigger.getKey(), ""),
                new Place(trigger.getKey(), trigger.getValue())))
        .filter(stop -> oldNames.contains(stop.module()) && !oldTriggers.contains(stop.module()))
        .findFirst();
  }

  private static boolean isTopLevel(String path, ReleaseBehavior behavior) {
    return !behavior.names.getOrDefault(path, ".").contains(".");
  }

  private VerificationFinding createFinding(List<Stop> stops) {
    Stop stop = stops.getFirst();
    Place place = stop.place();
    String description =
        switch (stop.signature().kind()) {
          case PROCESS -> "importing %s now starts a process";
          case CONNECTION -> "importing %s now opens a connection";
          case DECODED_CODE -> "%s now runs code that it decodes";
        };
    ReasonCode reason =
        switch (stop.signature().kind()) {
          case PROCESS -> ReasonCode.PROCESS_ON_IMPORT;
          case CONNECTION -> ReasonCode.CONNECTION_ON_IMPORT;
          case DECODED_CODE -> ReasonCode.DECODED_CODE;
        };
    PythonSource source = PackageModule.read(files, place.path()).orElseThrow();
    return VerificationFinding.of(FindingType.NEW_IN_UPDATE, place.path())
        .withMessageDetail(
            new NewBehavior(
                FindingCollector.sanitizeDetail(description.formatted(stop.module())),
                source.findLineNumber(place.offset()),
                quoteLine(source, place.offset())))
        .withFingerprint(
            FindingFingerprint.ofReason(
                place.path(), release + "\n", reason.with(hash(stops)), ""));
  }

  private static String hash(List<Stop> stops) {
    return Digest.ofUtf8(
            stops.stream()
                .map(Stop::signature)
                .map(signature ->
                    signature.inputs().stream()
                        .map(input -> input.length() + ":" + input)
                        .collect(Collectors.joining(",", signature.kind() + "(", ")")))
                .sorted()
                .collect(Collectors.joining()))
        .hash();
  }

  /// Returns the line of a call, without the padding or the other code that could hide the call.
  private static String quoteLine(PythonSource source, int offset) {
    String line = source.findLine(offset);
    int column = offset - source.findLineStart(offset);
    String before = line.substring(0, column).replaceAll("\\s+", " ").stripLeading();
    String after = line.substring(column, Math.min(line.length(), column + MAX_CHARS_AFTER_CALL));
    return FindingCollector.sanitizeDetail(
        (before.length() > MAX_CHARS_BEFORE_CALL
                ? "..." + before.substring(before.length() - MAX_CHARS_BEFORE_CALL)
                : before)
            + after.replaceAll("\\s{2,}", " "));
  }

  /// Returns the new or changed modules that could not be read, or followed to their end.
  ///
  /// @param baseline is called only if this release has such a module
  public Set<String> findUnreadableModules(BaselineLoader baseline) {
    Set<String> paths = new TreeSet<>(behavior.get().unreadable);
    if (!paths.isEmpty()) {
      baseline.load(files).ifPresent(old -> paths.removeIf(path -> isUnchanged(path, old.files())));
    }
    return paths;
  }

  /// Returns the package's first uses of the network, of processes and of native libraries, and the
  /// new or changed modules that cannot be read. Each remark's subject is the path of a module.
  public List<UpdateRemark> findRemarks(FileTree old) {
    ReleaseBehavior current = behavior.get();
    Set<UpdateRemark.Kind> firstUses = EnumSet.noneOf(UpdateRemark.Kind.class);
    current.users.forEach((use, paths) -> {
      if (paths.stream().noneMatch(path -> isUnchanged(path, old))) {
        firstUses.add(use);
      }
    });
    if (!firstUses.isEmpty()) {
      // The modules that have a use now most likely had it before, so they are read first.
      List<String> paths =
          Stream.concat(current.users.values().stream().flatMap(Set::stream), old.paths().stream())
              .filter(old::hasFile)
              .distinct()
              .toList();
      firstUses.removeAll(ReleaseBehavior.withLargeStack(() -> findUses(old, paths, firstUses)));
    }
    return Stream.concat(
            current.users.entrySet().stream()
                .filter(use -> firstUses.contains(use.getKey()))
                .map(use -> new UpdateRemark(use.getKey(), use.getValue().getFirst())),
            current.unreadable.stream()
                .filter(path -> !isUnchanged(path, old))
                .map(path -> new UpdateRemark(UpdateRemark.Kind.UNREADABLE_MODULE, path)))
        .toList();
  }

  /// Reads modules until it has found all wanted uses.
  private Set<UpdateRemark.Kind> findUses(
      FileTree old, List<String> paths, Set<UpdateRemark.Kind> wanted) {
    Set<UpdateRemark.Kind> uses = EnumSet.noneOf(UpdateRemark.Kind.class);
    for (int i = 0; i < paths.size() && !uses.containsAll(wanted); i++) {
      PackageModule.of(old, paths.get(i))
          .filter(module -> !isUnchanged(module.path, old))
          .flatMap(PackageModule::parse)
          .ifPresent(tree -> uses.addAll(new ModuleMentions(tree).uses));
    }
    return uses;
  }

  private boolean isUnchanged(String path, FileTree old) {
    return files.hasFile(path)
        && old.hasFile(path)
        && files.fingerprint(path).equalsIgnoringLineEndings(old.fingerprint(path));
  }
}
