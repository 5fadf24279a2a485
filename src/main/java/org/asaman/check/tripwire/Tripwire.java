package org.asaman.check.tripwire;

import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.check.compare.filetree.FileTree;
import org.asaman.check.compare.filetree.FileTreeWithRenamedPaths;
import org.asaman.check.result.UpdateRemark;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.wheel.FileKind;
import org.asaman.formats.wheel.InstalledLayout;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.host.cache.FactCache;
import org.asaman.host.concurrent.Lazy;

/// Finds dangerous behavior that is new in a release's Python code: starting a process or opening a
/// connection on import, or running decoded code. All file trees must use installed paths.
public final class Tripwire {
  private final Release release;
  private final FileTree files;
  private final FactCache facts;
  private final Predicate<String> isUnchanged;
  private final Supplier<ReleaseBehavior> behavior;
  private final Supplier<Optional<Baseline>> oldRelease;
  private final Supplier<ReleaseBehavior> oldBehavior = new Lazy<>(this::analyzeOldRelease);
  private final Supplier<List<NewCall>> newCalls;

  /// The release that the update replaces.
  public record Baseline(Version version, FileTree files) {}

  /// @param oldRelease opens the old release, which may need a build. It is called only if this
  ///   release has a call with an [Effect], or a module that cannot be read. Without an old
  ///   release, every such call counts as new
  /// @param isUnchanged tests whether the installed file at a path is identical in the old release
  public Tripwire(
      Release release,
      FileTree files,
      Supplier<Optional<Baseline>> oldRelease,
      Predicate<String> isUnchanged,
      FactCache facts) {
    this.facts = facts;
    this.release = release;
    this.files = files;
    this.oldRelease = new Lazy<>(oldRelease);
    this.isUnchanged = isUnchanged;
    this.behavior = new Lazy<>(() -> simulateImports(files));
    this.newCalls = new Lazy<>(() -> findNewCalls(behavior.get()));
  }

  private ReleaseBehavior simulateImports(FileTree tree) {
    return ReleaseBehavior.of(tree, isUnchanged, /* ofAllCode= */ false, facts);
  }

  private ReleaseBehavior analyzeOldRelease() {
    return simulateImports(oldFiles());
  }

  private FileTree oldFiles() {
    return oldRelease
        .get()
        .map(Baseline::files)
        .orElseGet(() -> new FileTreeWithRenamedPaths(files, new TreeMap<>()));
  }

  private List<NewCall> findNewCalls(ReleaseBehavior current) {
    return current.occurrences.isEmpty() ? List.of() : compare(current, oldBehavior.get()).find();
  }

  private NewCallFinder compare(ReleaseBehavior current, ReleaseBehavior old) {
    return new NewCallFinder(
        current,
        old,
        Stream.concat(
                Stream.of(release.version()), oldRelease.get().map(Baseline::version).stream())
            .toList());
  }

  /// Looks for anything new that the release can do when it is used, and not only on import. New
  /// code that the tripwire cannot read counts too.
  ///
  /// @return a clause such as `demo/cli.py now starts a process`; empty if there is nothing new
  public Optional<String> findNewAbility() {
    FileTree old = oldFiles();
    Optional<String> program =
        files.paths().stream()
            .filter(path ->
                files.isMachineCode(path)
                    || (FileKind.of(path) == FileKind.OTHER_CODE && files.isExecutable(path))
                    || path.startsWith(InstalledLayout.SCRIPTS))
            .filter(
                path -> !files.hasSameFile(old, path) && PackageModule.of(files, path).isEmpty())
            .findFirst();
    if (program.isPresent()) {
      return program.map("%s is a new or changed program"::formatted);
    }
    ReleaseBehavior current = ReleaseBehavior.of(files, isUnchanged, /* ofAllCode= */ true, facts);
    return Optional.of(current)
        .filter(_ -> !current.occurrences.isEmpty())
        .flatMap(_ ->
            compare(current, ReleaseBehavior.of(old, isUnchanged, /* ofAllCode= */ true, facts))
                .findAnywhere())
        .map(call -> call.module() + " now " + call.effect().kind().action)
        .or(() ->
            current.unreadable.stream()
                .filter(path -> !files.hasSameLines(old, path))
                .findFirst()
                .map("%s has too many calls to follow"::formatted));
  }

  /// Returns the findings that stop the update.
  ///
  /// @param isCommitted tests whether an installed file comes from the release's git commit
  public List<VerificationFinding> findStops(Predicate<String> isCommitted) {
    return new NewCallFormatter(release, files).toFindings(listStops(isCommitted).toList());
  }

  /// Like [#findStops], but returns only the findings that the release also has without the user's
  /// patches. So a patch neither stops the update, nor hides a finding in the file that it changes.
  ///
  /// @param patchedFiles the SHA-256 of each patched file, by its path in the sdist
  public List<VerificationFinding> findStopsWithoutPatches(
      Predicate<String> isCommitted, FileTree sdist, Map<String, String> patchedFiles) {
    Set<NewCall.Signature> upstream =
        findNewCalls(simulateImports(new UnpatchedFiles(files, sdist, patchedFiles))).stream()
            .map(NewCall::signature)
            .collect(Collectors.toSet());
    return new NewCallFormatter(release, files)
        .toFindings(
            listStops(isCommitted).filter(call -> upstream.contains(call.signature())).toList());
  }

  private Stream<NewCall> listStops(Predicate<String> isCommitted) {
    return newCalls.get().stream().filter(call -> !isInCommittedTest(call, isCommitted));
  }

  private boolean isInCommittedTest(NewCall call, Predicate<String> isCommitted) {
    return behavior.get().isTest(call.occurrence().module(), oldBehavior.get())
        && isCommitted.test(call.occurrence().module())
        && isCommitted.test(call.occurrence().effect().path());
  }

  /// Returns remarks on the new calls that only the tests from the release's git commit make, one
  /// for each kind of call. Such calls do not stop the update.
  public List<UpdateRemark> findCallsOfTests(Predicate<String> isCommitted) {
    Map<UpdateRemark.Kind, UpdateRemark> remarks = new EnumMap<>(UpdateRemark.Kind.class);
    for (NewCall call : newCalls.get()) {
      UpdateRemark.Kind kind =
          switch (call.signature().kind()) {
            case PROCESS -> UpdateRemark.Kind.TEST_PROCESS;
            case CONNECTION -> UpdateRemark.Kind.TEST_CONNECTION;
            case DECODED_CODE -> UpdateRemark.Kind.TEST_DECODED_CODE;
          };
      if (isInCommittedTest(call, isCommitted)) {
        remarks.putIfAbsent(kind, new UpdateRemark(kind, call.occurrence().module()));
      }
    }
    return List.copyOf(remarks.values());
  }

  /// Returns the new or changed modules that could not be parsed, or that exceeded the limits of
  /// the simulation.
  public Set<String> findUnreadableModules() {
    Set<String> paths = new TreeSet<>(behavior.get().unreadable);
    if (!paths.isEmpty()) {
      oldRelease
          .get()
          .ifPresent(old -> paths.removeIf(path -> files.hasSameLines(old.files(), path)));
    }
    return paths;
  }

  /// Returns remarks on each feature that this release uses and `old` did not (the network,
  /// processes or native libraries), and on new or changed modules that cannot be read. Each
  /// remark's subject is the path of a module.
  public List<UpdateRemark> findRemarks(FileTree old) {
    ReleaseBehavior current = behavior.get();
    Set<UpdateRemark.Kind> firstUses = EnumSet.noneOf(UpdateRemark.Kind.class);
    current.users.forEach((use, paths) -> {
      if (paths.stream().noneMatch(path -> files.hasSameLines(old, path))) {
        firstUses.add(use);
      }
    });
    if (!firstUses.isEmpty()) {
      // Start with the modules that use these features now, as they most likely used them before.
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
                .filter(path -> !files.hasSameLines(old, path))
                .map(path -> new UpdateRemark(UpdateRemark.Kind.UNREADABLE_MODULE, path)))
        .toList();
  }

  /// Scans the old release's modules at `paths` for uses of the network, processes and native
  /// libraries. Stops once it has found all the `wanted` kinds.
  private Set<UpdateRemark.Kind> findUses(
      FileTree old, List<String> paths, Set<UpdateRemark.Kind> wanted) {
    Set<UpdateRemark.Kind> uses = EnumSet.noneOf(UpdateRemark.Kind.class);
    for (int i = 0; i < paths.size() && !uses.containsAll(wanted); i++) {
      PackageModule.of(old, paths.get(i))
          .filter(module -> !files.hasSameLines(old, module.path))
          .flatMap(PackageModule::parse)
          .ifPresent(tree -> uses.addAll(new ModuleMentions(tree).uses));
    }
    return uses;
  }
}
