package org.asaman.sync.read;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.build.plan.TargetSystemFactory;
import org.asaman.build.plan.VerificationPythonFinder;
import org.asaman.formats.applock.PackageManager;
import org.asaman.formats.config.PythonVersionName;
import org.asaman.formats.problem.AsamanException;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.project.ProjectPythonFinder;
import org.asaman.host.project.PythonPreference;
import org.asaman.host.python.PythonInterpreter;
import org.asaman.host.python.RequestedPythonVersion;

/// Chooses the minor version of Python for a project whose settings name none yet.
///
/// @param environment finds the project's virtual environment
record FirstSyncPython(PythonFinder pythons, Supplier<Optional<Path>> environment) {
  /// Chooses among the Pythons of this machine, for builds that are not hermetic.
  String chooseInstalled() {
    return pythons
        .planner()
        .systemFactory()
        .findVerificationPythons(pythons.request().build(), VerificationPythonFinder.Scope.TARGET)
        .getFirst()
        .name()
        .minor();
  }

  /// Returns the Python version of the project's virtual environment or `.python-version`. Falls
  /// back to the version in a file such as a `Dockerfile`, and then to this machine's Python.
  /// Prints a note that says which file was used.
  String chooseHermetic(ProgressListener listener) {
    Optional<RequestedPythonVersion> requested = findRequested();
    if (requested.isPresent() && !requested.get().isRange()) {
      listener.note(PythonPreference.of(requested.get()).usedNote(requested.get().minor()));
      return requested.get().minor();
    }
    return ProjectPythonFinder.findPreference(
            pythons.request().input(),
            requested.isPresent() ? pythons.requested().toList() : List.of())
        .map(preference -> follow(preference, listener))
        .orElseGet(this::machineVersion);
  }

  private Optional<RequestedPythonVersion> findRequested() {
    SyncRequest request = pythons.request();
    Optional<RequestedPythonVersion> requested =
        Stream.concat(
                environment
                    .get()
                    .flatMap(RequestedPythonVersion::fromVirtualEnvironment)
                    .filter(_ -> request.installer() != PackageManager.UV)
                    .stream(),
                pythons.requested())
            .filter(python -> python.minors().stream().anyMatch(pythons::isSupported))
            .findFirst();
    requested.ifPresent(python ->
        AsamanException.throwUsageIf(
            !python.implementation().equals("cpython"),
            python.file()
                + " requests "
                + python.displayName()
                + ", but asaman's locked compilers support only CPython",
            request
                .settingsFile()
                .tableHint(
                    "to use this machine's Python and compilers",
                    List.of("sync", SettingsUpdate.tableName(request)),
                    Map.of("hermetic", false))));
    return requested;
  }

  /// Returns a Python version that satisfies `preference`. If asaman cannot build with any such
  /// version, or none is installed for the virtual environment, warns and returns this machine's
  /// version.
  private String follow(PythonPreference preference, ProgressListener listener) {
    List<String> minors = preference.hermeticMinors();
    if (minors.isEmpty()) {
      String fallback = machineVersion();
      listener.warn(preference.notHermeticWarning(fallback));
      return fallback;
    }
    if (!preference.isExact() && minors.contains(machineVersion())) {
      return machineVersion();
    }
    // Builds download their Python, so only the virtual environment needs an installed one.
    boolean installs = pythons.request().install().isPresent();
    Optional<String> usable =
        installs || !preference.isExact() ? findInstalled(minors) : Optional.empty();
    if (usable.isEmpty() && installs && findInstalled(List.of(machineVersion())).isPresent()) {
      listener.warn(
          preference
              .missingWarning(machineVersion())
              .withHints(
                  pythons
                      .request()
                      .syncHint("then switch to it with", List.of("--python", minors.getFirst()))));
      return machineVersion();
    }
    String minor = usable.orElse(minors.getFirst());
    listener.note(preference.usedNote(minor));
    return minor;
  }

  private Optional<String> findInstalled(List<String> minors) {
    TargetSystemFactory machine = pythons.planner().systemFactory();
    Predicate<PythonInterpreter> isUsable =
        python -> python.isStable() && python.implementation().equals("cpython");
    Stream<PythonInterpreter> installed =
        minors.size() == 1
            ? machine.findInstalledPython(minors.getFirst(), isUsable).stream()
            : machine.findInstalledPythons().stream().filter(isUsable);
    return installed.map(python -> python.name().minor()).filter(minors::contains).findFirst();
  }

  private String machineVersion() {
    List<String> supported =
        PythonVersionName.HERMETIC_VERSIONS.stream().filter(pythons::isSupported).toList();
    try {
      String installed = pythons.defaultPython().minorVersion();
      return supported.isEmpty() || supported.contains(installed)
          ? installed
          : supported.getFirst();
    } catch (AsamanException e) {
      // asaman downloads the Python for these builds, so none needs to be installed.
      return supported.stream().findFirst().orElseThrow(() -> e);
    }
  }
}
