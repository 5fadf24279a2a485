package org.asaman.engine.lock.file;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.toolchain.platform.PythonTarget;
import org.asaman.engine.host.files.FileOwnership;
import org.asaman.formats.config.Config;
import org.asaman.formats.config.OnlyBinary;
import org.asaman.formats.config.SyncTable;
import org.asaman.formats.applock.DependencySelection;
import org.asaman.formats.requirements.RequirementLine;

/// Which packages of the user's lock are wanted, and which of them are not built.
///
/// @param onlyBinary those that sync's table or the command line add to the setting
/// @param stated what else the settings of a synced project demand
public record PackageSelection(
    DependencySelection selection, Set<OnlyBinary> onlyBinary, LockAuthor author, Optional<Stated> stated) {
  public static final PackageSelection DEFAULT =
      new PackageSelection(DependencySelection.BUILD_DEFAULTS, Set.of(), LockAuthor.LOCK, Optional.empty());

  private static final String ONLY_BINARY = "--only-binary=";

  /// What sync's table demands beyond the packages.
  ///
  /// @param output the folder of the wheels, which must supply no input of a build
  public record Stated(LockOptions kind, Path output) {}

  /// What the settings choose for a file or, without a table there, what an earlier sync recorded.
  public static PackageSelection of(Path input) {
    Config settings = LockOptions.withLockedOrder(FileOwnership.readConfigBeside(input), input);
    return settings
        .findSyncTable(input)
        .map(table -> of(table, settings))
        .or(() ->
            Optional.of(BuildLockFile.choice(BuildLockFile.of(input)))
                .filter(recorded -> recorded.author == LockAuthor.EARLIER_SYNC))
        .orElse(DEFAULT);
  }

  public static PackageSelection of(SyncTable table, Config settings) {
    return new PackageSelection(
        table.selection(),
        table.onlyBinary(),
        LockAuthor.SYNC,
        Optional.of(
            new Stated(LockOptions.of(table, settings), settings.forInput(table.input()).output())));
  }

  /// Whether `asaman sync` keeps the lock.
  public boolean synced() {
    return author != LockAuthor.LOCK;
  }

  public PackageSelection with(DependencySelection chosen, Set<OnlyBinary> published) {
    return new PackageSelection(chosen, published, author, stated);
  }

  /// Reads what [#options] gives.
  static PackageSelection parse(List<String> options, LockAuthor author) {
    return new PackageSelection(
        DependencySelection.parse(options.stream().filter(word -> !word.startsWith(ONLY_BINARY)).toList()),
        options.stream()
            .filter(word -> word.startsWith(ONLY_BINARY))
            .map(word -> OnlyBinary.parse(word.substring(ONLY_BINARY.length())))
            .collect(Collectors.toCollection(TreeSet::new)),
        author,
        Optional.empty());
  }

  /// The options that choose it.
  public List<String> options() {
    return Stream.concat(
            selection.toOptions().stream(),
            onlyBinary.stream().sorted().map(name -> ONLY_BINARY + name))
        .toList();
  }

  /// Whether the published wheel of a line is taken for a target.
  public boolean isBinary(RequirementLine line, Config config, PythonTarget target) {
    return line.project()
        .filter(name ->
            config.onlyBinary().contains(name)
                || onlyBinary.stream()
                    .anyMatch(one -> one.name().equals(name) && target.isCoveredBy(one)))
        .isPresent();
  }

  /// The same with those of the lines whose published wheels a lock pins.
  public PackageSelection withPublishedOf(List<BuildLock> targets, List<RequirementLine> lines) {
    Set<OnlyBinary> names = new TreeSet<>(onlyBinary);
    for (RequirementLine line : lines) {
      List<BuildLock> taking =
          targets.stream()
              .filter(lock ->
                  lock.published(line).isPresent() && !isBinary(line, Config.NONE, lock.target()))
              .toList();
      boolean builtElsewhere =
          targets.stream()
              .filter(lock -> lock.requested().stream().anyMatch(entry -> entry.isAbout(line)))
              .anyMatch(lock ->
                  taking.stream()
                      .noneMatch(other -> other.target().platform() == lock.target().platform()));
      taking.forEach(lock ->
          names.add(
              new OnlyBinary(
                  line.project().orElseThrow(),
                  Optional.of(lock.target().platform().toString()).filter(_ -> builtElsewhere))));
    }
    return with(selection, names);
  }
}
