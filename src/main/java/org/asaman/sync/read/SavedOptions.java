package org.asaman.sync.read;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.asaman.build.lock.file.DependencySelectionOptions;
import org.asaman.build.lock.file.LockedInterpreter;
import org.asaman.build.lock.file.MultiTargetBuildLock;
import org.asaman.build.plan.ParsedProjectFileCache;
import org.asaman.build.request.BuildRequest;
import org.asaman.formats.config.PythonVersionName;
import org.asaman.formats.config.SettingKey;
import org.asaman.formats.problem.AsamanException;
import org.asaman.host.pins.BuildLockOptions;
import org.asaman.host.python.PythonInterpreter;

/// Takes all choices from the project's own files, for `verify wheels`, `affected` and
/// `asaman-generate`. No command-line option can override them.
///
/// @param host this machine's Python, which is started only if a marker needs it
public record SavedOptions(
    SyncRequest request, ParsedProjectFileCache files, Supplier<PythonInterpreter> host)
    implements ProjectOptions {
  /// Creates the options. `base` supplies the general ones, such as the output folder and the
  /// index.
  public static SavedOptions of(
      ProjectLayout layout,
      BuildRequest base,
      SyncRequest.Mode mode,
      Map<String, String> variables,
      Supplier<PythonInterpreter> host) {
    DependencySelectionOptions choice = layout.storedChoice();
    boolean noHash =
        !layout.hasTable()
            || base.noHash()
            || layout.settings().option(SettingKey.NO_HASH).isPresent();
    BuildRequest build =
        base.withRequirementsAndSettings(
                List.of(layout.input()), base.settings().withConfig(layout.settings()))
            .withPackages(choice)
            .withNoHash(noHash);
    return new SavedOptions(
        SyncRequest.of(layout, build, mode),
        new ParsedProjectFileCache(variables, choice.selection()),
        host);
  }

  @Override
  public BuildMatrix resolve() throws InterruptedException {
    MultiTargetBuildLock lock =
        files
            .lockOf(request.input())
            .content()
            .get()
            .orElseThrow(() -> unusableLock("the build lock is missing"));
    DependencySelectionOptions choice = request.build().packages();
    BuildLockOptions kind =
        choice
            .syncSettings()
            .map(DependencySelectionOptions.SyncSettings::lockOptions)
            .orElseGet(() -> lock.options());
    ProjectLayout layout = request.layout();
    if (layout.source() == ProjectLayout.ChoiceSource.DELETED_TABLE
        || kind.pythons().isEmpty()
        || !kind.pythons().stream().allMatch(PythonVersionName::isValid)) {
      throw unusableLock(
          "the build lock's sync options are missing from " + layout.rootSettings().file());
    }
    // A proof must not let the lock name the system that markers see.
    RequirementSelector selector =
        new RequirementSelector(
            files,
            () ->
                request.verifies() ? LockedInterpreter.of(host.get()) : lock.first().interpreter(),
            host);
    SyncRequest resolved =
        layout.hasTable()
            ? request.with(kind)
            : selector.withFullVersions(
                SyncTableConverter.withRecordedOptions(request).with(kind), lock);
    return new BuildMatrix(resolved, selector.select(resolved, Optional.of(lock)));
  }

  private AsamanException unusableLock(String problem) {
    return AsamanException.outdated(request.lockFile(), problem, List.of(), request.updateHint());
  }
}
