package org.asaman.check.tripwire;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.check.tripwire.NewCall.Change;
import org.asaman.check.tripwire.NewCall.Place;
import org.asaman.check.tripwire.NewCall.Signature;
import org.asaman.check.tripwire.ReleaseBehavior.Occurrence;
import org.asaman.formats.requirements.Version;

/// Finds the calls of [WatchedApi] functions that a release has and the old release lacks. Calls
/// are matched by their string literals, so moved code is not reported.
final class NewCallFinder {
  private static final int MAX_INDIRECT_INPUTS = 8;

  /// Replaces the string literals that identify a call, if the call opens a local file and not a
  /// URL. It cannot equal real literals, which always contain a letter or digit.
  private static final List<String> LOCAL_FILE = List.of("/");

  /// The maximum number of new calls to describe in detail, because each description parses a
  /// module again.
  static final int MAX_DESCRIBED_CALLS = 20;

  private final ReleaseBehavior current;
  private final ReleaseBehavior old;
  private final Pattern versions;

  /// @param versions the version numbers of both releases, which may appear in a call's arguments
  NewCallFinder(ReleaseBehavior current, ReleaseBehavior old, List<Version> versions) {
    this.current = current;
    this.old = old;
    this.versions =
        Pattern.compile(
            versions.stream()
                .map(version -> Pattern.quote(version.toString()))
                .collect(Collectors.joining("|", "(?<!\\d\\.?)(", ")(?!\\.?\\d)")));
  }

  /// Returns the new calls. A call in the old release's tests matches only a call in the new
  /// release's tests. Otherwise an attacker could add a call to a test in one release, and move it
  /// to any module in the next.
  List<NewCall> find() {
    Map<Boolean, List<Occurrence>> byTest =
        current.occurrences.stream().collect(Collectors.partitioningBy(this::isInTest));
    List<NewCall> calls =
        compare(
            byTest.getOrDefault(false, List.of()),
            old.occurrences.stream().filter(call -> !old.tests.contains(call.module())).toList());
    compare(byTest.getOrDefault(true, List.of()), old.occurrences).stream()
        // Calls from tests are followed only a few levels deep, so a refactoring can change which
        // calls they reach. Therefore ignore an indirect call if the old release had the same line.
        .filter(call -> call.occurrence().functions().isEmpty() || !isOldLine(call.place()))
        .forEach(calls::add);
    calls.sort(
        Comparator.comparing((NewCall call) -> call.place().path())
            .thenComparingInt(call -> call.place().offset()));
    return calls;
  }

  /// Returns a call that the old release did not make, or made less often, whatever leads to it. A
  /// call in a test counts too, but none in the old release's tests excuses one elsewhere.
  Optional<Occurrence> findAnywhere() {
    return Stream.of(false, true)
        .flatMap(isTest ->
            findAdded(
                current.occurrences.stream().filter(call -> isInTest(call) == isTest).toList(),
                old.occurrences.stream()
                    .filter(call -> isTest || !old.tests.contains(call.module()))
                    .toList()))
        .min(Comparator.comparing(call -> current.files.hasSameLines(old.files, call.module())));
  }

  private Stream<Occurrence> findAdded(List<Occurrence> now, List<Occurrence> earlier) {
    Map<Signature, List<Occurrence>> oldCalls = groupBySignature(earlier);
    return groupBySignature(now).entrySet().stream()
        .flatMap(calls -> {
          List<Occurrence> before = oldCalls.getOrDefault(calls.getKey(), List.of());
          return countPlaces(calls.getValue()) <= countPlaces(before)
              ? Stream.empty()
              : calls.getValue().stream()
                  .filter(call ->
                      countIn(call.module(), calls.getValue()) > countIn(call.module(), before));
        });
  }

  private boolean isInTest(Occurrence call) {
    return current.isTest(call.module(), old);
  }

  private List<NewCall> compare(List<Occurrence> now, List<Occurrence> earlier) {
    Map<Signature, List<Occurrence>> oldCalls = groupBySignature(earlier);
    Map<Signature, List<Occurrence>> newCalls = groupBySignature(now);
    List<Signature> removed = new ArrayList<>(oldCalls.keySet());
    removed.removeIf(newCalls::containsKey);
    List<NewCall> found = new ArrayList<>();
    newCalls.forEach((signature, calls) -> {
      Signature counterpart =
          oldCalls.containsKey(signature) ? signature : takeLongerForm(signature, removed);
      List<Occurrence> before = oldCalls.getOrDefault(counterpart, List.of());
      Occurrence last = calls.getLast();
      if (!before.isEmpty() && countPlaces(listCounted(calls)) <= countPlaces(before)) {
        if (signature.kind() != Effect.Kind.DECODED_CODE && !isInTest(last)) {
          findNewTrigger(signature, calls, before)
              .or(() -> findFirstImport(signature, calls))
              .ifPresent(found::add);
        }
      } else if (found.size() < MAX_DESCRIBED_CALLS) {
        found.add(
            describe(
                signature,
                before.isEmpty() ? calls : listCounted(calls),
                before,
                removed.stream().flatMap(gone -> oldCalls.getOrDefault(gone, List.of()).stream())));
      } else {
        found.add(
            new NewCall(
                signature,
                last,
                nameOf(last.module()),
                Place.ofEffect(last),
                Change.ADDED,
                List.of()));
      }
    });
    return found;
  }

  /// Finds an old signature in `removed` that has all the literals of `signature` and more, as when
  /// a command drops an option. Removes it from the list and returns it, or returns `signature` if
  /// there is none.
  private static Signature takeLongerForm(Signature signature, List<Signature> removed) {
    for (int i = 0; i < removed.size() && !signature.inputs().isEmpty(); i++) {
      if (removed.get(i).kind() == signature.kind()
          && removed.get(i).inputs().containsAll(signature.inputs())) {
        return removed.remove(i);
      }
    }
    return signature;
  }

  /// Returns the calls except those in newly added [plugins][ReleaseBehavior#isPlugin], so that a
  /// new plugin is not reported for a call that the old release also makes.
  private List<Occurrence> listCounted(List<Occurrence> calls) {
    return calls.stream()
        .filter(call -> old.files.hasFile(call.module()) || !current.isPlugin(call.module()))
        .toList();
  }

  private Map<Signature, List<Occurrence>> groupBySignature(List<Occurrence> calls) {
    return calls.stream()
        .collect(
            Collectors.groupingBy(
                call -> toSignature(call, findIdentifyingInputs(call)),
                LinkedHashMap::new,
                Collectors.toList()));
  }

  private Signature toSignature(Occurrence call, List<String> inputs) {
    return new Signature(
        call.effect().kind(),
        inputs.stream()
            .map(input -> versions.matcher(input).replaceAll("VERSION"))
            .sorted()
            .toList());
  }

  private static List<String> findIdentifyingInputs(Occurrence call) {
    return call.effect().lacksUrl()
        ? LOCAL_FILE
        : isVague(call) ? List.of() : call.effect().inputs();
  }

  /// Whether the call's literals are useless for identifying it, because many reach it through
  /// other functions and they change with most releases. The client of a web service is an example.
  private static boolean isVague(Occurrence call) {
    return call.effect().kind() != Effect.Kind.DECODED_CODE
        && call.effect().inputs().size() > MAX_INDIRECT_INPUTS
        && !Place.ofEffect(call).equals(Place.ofStatement(call));
  }

  /// Counts the distinct source locations of the calls. If a call has no identifying literals,
  /// counts the statements that lead to it instead.
  private static long countPlaces(List<Occurrence> calls) {
    return calls.stream()
        .map(call ->
            call.effect().kind() != Effect.Kind.DECODED_CODE
                    && findIdentifyingInputs(call).isEmpty()
                ? Place.ofStatement(call)
                : Place.ofEffect(call))
        .distinct()
        .count();
  }

  private static long countIn(String module, List<Occurrence> calls) {
    return calls.stream().filter(call -> call.module().equals(module)).count();
  }

  private static Set<String> modulesOf(List<Occurrence> calls) {
    return calls.stream().map(Occurrence::module).collect(Collectors.toSet());
  }

  /// Creates the description of a new call. It points to the line of the call. If the old release
  /// already had that line, as in a helper that runs any command, it points to the top-level
  /// statement that leads there.
  ///
  /// @param removed the old release's calls that match no call of the new release
  private NewCall describe(
      Signature signature,
      List<Occurrence> calls,
      List<Occurrence> before,
      Stream<Occurrence> removed) {
    Set<String> oldModules = modulesOf(before);
    Occurrence call =
        calls.stream()
            .filter(candidate -> !oldModules.contains(candidate.module()))
            .findFirst()
            .or(() ->
                calls.reversed().stream()
                    .filter(candidate ->
                        countIn(candidate.module(), calls) > countIn(candidate.module(), before))
                    .findFirst())
            .orElse(calls.getLast());
    String path = call.effect().path();
    Place place =
        call.offset() > 0 && isOldLine(Place.ofEffect(call))
            ? Place.ofStatement(call)
            : Place.ofEffect(call);
    String module =
        signature.kind() == Effect.Kind.DECODED_CODE
            ? place.path()
            : current.findTriggers(List.of(call)).keySet().stream()
                .filter(current::isTopLevel)
                .findFirst()
                .orElse(call.module());
    Optional<Occurrence> altered =
        removed
            .filter(gone ->
                signature.kind() != Effect.Kind.DECODED_CODE
                    && gone.effect().kind() == signature.kind())
            .filter(
                gone -> gone.module().equals(call.module()) && gone.effect().path().equals(path))
            .findFirst();
    return new NewCall(
        // Use all the literals here, even for a call that `lacksUrl`, because entries in
        // `asaman-accepted.toml` contain a hash of this signature.
        toSignature(call, isVague(call) ? List.of() : call.effect().inputs()),
        call,
        nameOf(module),
        place,
        altered.isPresent() ? Change.ALTERED : before.isEmpty() ? Change.ADDED : Change.REPEATED,
        altered.map(gone -> gone.effect().inputs()).orElse(List.of()));
  }

  /// Finds a module whose import runs an existing call in the new release, but did not in the old
  /// one. Searches all modules if the call has no literal arguments and has not moved to another
  /// module, and otherwise only top-level modules.
  private Optional<NewCall> findNewTrigger(
      Signature signature, List<Occurrence> calls, List<Occurrence> before) {
    Set<String> oldTriggers =
        old.findTriggers(before).keySet().stream()
            .map(path -> old.names.getOrDefault(path, ""))
            .collect(Collectors.toSet());
    Set<String> oldNames = Set.copyOf(old.names.values());
    boolean hasMoved = !modulesOf(calls).containsAll(modulesOf(before));
    return current.findTriggers(calls).entrySet().stream()
        .filter(trigger ->
            current.isTopLevel(trigger.getKey()) || (signature.inputs().isEmpty() && !hasMoved))
        .map(trigger ->
            new NewCall(
                signature,
                calls.stream()
                    .filter(call -> call.module().equals(trigger.getKey()))
                    .findFirst()
                    .orElse(calls.getFirst()),
                current.names.getOrDefault(trigger.getKey(), ""),
                new Place(trigger.getKey(), trigger.getValue()),
                Change.IMPORTED,
                List.of()))
        .filter(call -> oldNames.contains(call.module()) && !oldTriggers.contains(call.module()))
        .findFirst();
  }

  /// Finds a module that newly imports an existing [plugin][ReleaseBehavior#isPlugin], if the
  /// plugin makes a call without literals. Such a call could run any command, and [#listCounted]
  /// may have skipped it when the plugin was added.
  private Optional<NewCall> findFirstImport(Signature signature, List<Occurrence> calls) {
    return calls.stream()
        .filter(call ->
            signature.inputs().isEmpty()
                && old.files.hasFile(call.module())
                && old.isPlugin(call.module()))
        .flatMap(call ->
            current.findTriggers(List.of(call)).entrySet().stream()
                .skip(1)
                .map(importer ->
                    new NewCall(
                        signature,
                        call,
                        nameOf(importer.getKey()),
                        new Place(importer.getKey(), importer.getValue()),
                        Change.IMPORTED,
                        List.of())))
        .findFirst();
  }

  /// Whether the source line at `place` also occurs in the old release's version of that file.
  private boolean isOldLine(Place place) {
    String line =
        PackageModule.read(current.files, place.path()).orElseThrow().findLine(place.offset());
    return PackageModule.read(old.files, place.path())
        .filter(source -> source.text().lines().anyMatch(line::equals))
        .isPresent();
  }

  private String nameOf(String path) {
    return current.names.getOrDefault(path, path);
  }
}
