package org.asaman.build.plan;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.asaman.build.lock.file.LockedInterpreter;
import org.asaman.formats.config.PythonVersionName;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.host.project.InterpreterFilteredRequirements;

/// The requirements whose `build-python` setting names the same Python.
///
/// @param python a minor version, such as `3.11`
/// @param wheelTargets for each requirement, the Pythons that will install its wheel
record BuildPythonPackages(
    String python, Map<RequirementLine, List<LockedInterpreter>> wheelTargets) {

  /// Groups the requirements of all targets by their `build-python`. Only a lock for several
  /// Pythons can pin these. With any other, [org.asaman.build.steps.wheel.SourceCodePreparer]
  /// reports the setting.
  static List<BuildPythonPackages> of(List<BuildPlan> targets) {
    SortedMap<String, BuildPythonPackages> groups = new TreeMap<>(PythonVersionName.OLDEST_FIRST);
    for (BuildPlan plan : targets) {
      for (InterpreterFilteredRequirements input : plan.inputs()) {
        for (RequirementLine line : input.lines()) {
          pythonFor(plan, input, line)
              .ifPresent(python ->
                  groups
                      .computeIfAbsent(
                          python, _ -> new BuildPythonPackages(python, new LinkedHashMap<>()))
                      .wheelTargets()
                      .computeIfAbsent(line, _ -> new ArrayList<>())
                      .add(LockedInterpreter.of(plan.python())));
        }
      }
    }
    return List.copyOf(groups.values());
  }

  /// Returns the Python that builds this requirement in place of the target's own.
  static Optional<String> pythonFor(
      BuildPlan target, InterpreterFilteredRequirements input, RequirementLine line) {
    return input
        .buildPython(line)
        .filter(_ ->
            target.system().rules().supportsMultiTargetLock()
                && !target
                    .request()
                    .packages()
                    .downloadsWheel(input, line, target.python().target()));
  }

  List<RequirementLine> lines() {
    return List.copyOf(wheelTargets.keySet());
  }
}
