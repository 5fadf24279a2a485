package org.asaman.engine.plan;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.engine.service.event.ProgressEvent;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.execution.sandbox.RootfsExecutionContext;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.engine.service.request.BuildRequest;
import org.asaman.engine.host.cache.HostFileCache;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.SpecifierSet;
import org.asaman.formats.requirements.Version;

/// The interpreters of a verification.
public record VerificationInterpreters(
    BuildRequest request,
    Map<String, String> environment,
    HostFileCache files,
    Optional<RootfsExecutionContext> root) {
  /// Which interpreters to find.
  public enum Scope {
    /// Only the interpreter that the wheels are for.
    TARGET,
    /// Also the other interpreters that may have built the wheels.
    ALL;

    public static Scope allIf(boolean mayRebuild) {
      return mayRebuild ? ALL : TARGET;
    }
  }

  /// First the one that the wheels are for, then others that may have built them.
  List<Interpreter> find(ProgressListener listener) {
    return find(Scope.ALL, listener);
  }

  /// The one that the wheels are for. Looks for others only if the project rules out the default
  /// one.
  Interpreter target(ProgressListener listener) {
    try {
      List<ProgressEvent> events = new ArrayList<>();
      Interpreter usual = find(Scope.TARGET, events::add).getFirst();
      events.forEach(listener::onEvent);
      return usual;
    } catch (AsamanException _) {
      return find(listener).getFirst();
    }
  }

  private List<Interpreter> find(Scope scope, ProgressListener listener) {
    ProjectPythonFinder project = new ProjectPythonFinder(request.requirements(), environment);
    Map<String, String> trusted = project.trustedEnvironment();
    List<Interpreter> all =
        new ArrayList<>(
            request.pythonsOrDefault().equals(List.of(BuildRequest.DEFAULT_PYTHON))
                ? discovered(project, trusted, scope, listener)
                : request.pythons().stream().map(name -> probe(name, trusted)).distinct().toList());
    Interpreter chosen = fitting(request.requirements(), all);
    if (!chosen.equals(all.getFirst())) {
      listener.note(
          "using Python %s, because %s does not support %s"
              .formatted(
                  chosen.minorVersion(),
                  request.requirements().getFirst(),
                  all.getFirst().minorVersion()));
      all.remove(chosen);
      all.addFirst(chosen);
    }
    return all;
  }

  private List<Interpreter> discovered(
      ProjectPythonFinder project, Map<String, String> trusted, Scope scope, ProgressListener listener) {
    List<Interpreter> others =
        scope == Scope.ALL ? new PythonDiscovery(trusted, files, root).all() : List.of();
    Interpreter usual =
        usual(
            root.isPresent() ? BuildRequest.DEFAULT_PYTHON : project.defaultProgram(),
            trusted,
            others);
    // With an explicit python3, the files of the project have no say.
    ProjectPythonFinder deciding =
        request.pythons().isEmpty() ? project : new ProjectPythonFinder(List.of(), environment);
    Interpreter first =
        deciding
            .choose(
                Stream.concat(Stream.of(usual), others.stream()).toList(), root.isEmpty(), listener)
            .orElse(usual);
    return Stream.concat(
            Stream.of(first, usual).distinct(), PythonDiscovery.onePerMinor(others).stream())
        .toList();
  }

  /// The newest stands in where PATH has no working `python3`, as in images for building wheels.
  private Interpreter usual(String program, Map<String, String> trusted, List<Interpreter> others) {
    try {
      return probe(program, trusted);
    } catch (AsamanException e) {
      return PythonDiscovery.newestStable(others).orElseThrow(() -> e);
    }
  }

  private Interpreter probe(String program, Map<String, String> trusted) {
    return new PythonDiscovery(trusted, files, root).named(program);
  }

  /// The first interpreter that all lock files are for.
  public static Interpreter fitting(List<Path> files, List<Interpreter> all) {
    List<Interpreter> left = all;
    for (Path file : files) {
      Optional<SpecifierSet> versions = DependencyFileReader.requiresPython(file);
      if (versions.isPresent()) {
        left =
            left.stream()
                .filter(one -> versions.get().contains(Version.parse(one.version())))
                .toList();
        if (left.isEmpty()) {
          throw AsamanException.badFile(
              file,
              "needs Python " + versions.get() + ", which was not found",
              "pass its path with --python");
        }
      }
    }
    return left.getFirst();
  }
}
