package org.asaman.formats.applock;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.management.ThreadMXBean;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementTarget;
import tools.jackson.databind.json.JsonMapper;

/// A test program that prints which packages asaman selects from a lock file such as `uv.lock`. It
/// reads one JSON query per line from standard input.
///
/// Two scripts run this program. `./check lockfiles` checks that asaman selects the same packages
/// as uv, Poetry and other tools. `bench/sync/locks.py` is a benchmark.
public final class LockSelection {
  /// A request to list the packages that a lock file such as `uv.lock` needs for the given groups
  /// and extras.
  ///
  /// Do not rename these fields: they are the JSON keys.
  ///
  /// @param all true to select all groups and extras
  public record Query(
      String lock,
      Map<String, String> markers,
      Set<String> groups,
      Set<String> extras,
      boolean all) {}

  private LockSelection() {}

  public static void main(String[] arguments) {
    JsonMapper json = new JsonMapper();
    new BufferedReader(new InputStreamReader(System.in, UTF_8))
        .lines()
        .forEach(line ->
            System.out.println(
                json.writeValueAsString(runQuery(json.readValue(line, Query.class)))));
  }

  private static Map<String, Object> runQuery(Query query) {
    var threadBean = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long startCpuNanos = threadBean.getCurrentThreadCpuTime();
    long startAllocatedBytes = threadBean.getCurrentThreadAllocatedBytes();
    List<String> packages = selectPackages(query);
    return Map.of(
        "packages",
        packages,
        "seconds",
        (threadBean.getCurrentThreadCpuTime() - startCpuNanos) / 1e9,
        "bytes",
        threadBean.getCurrentThreadAllocatedBytes() - startAllocatedBytes);
  }

  private static List<String> selectPackages(Query query) {
    GroupAndExtraSelection selection =
        GroupAndExtraSelection.toBuild(query.groups(), query.extras())
            .withInstallMode()
            .withAll(query.all(), query.all());
    try {
      DependencyFileReader reader = new DependencyFileReader(Map.of(), query::markers, selection);
      return reader
          .selectWithOmissions(reader.parse(Path.of(query.lock())), new ArrayList<>())
          .file()
          .applicableLines(query.markers())
          .stream()
          .filter(line -> !(line.target() instanceof RequirementTarget.WorkspaceProject))
          .map(line ->
              switch (line.target()) {
                case RequirementTarget.Named(Requirement requirement) ->
                    requirement.name().value() + requirement.specifier();
                case RequirementTarget.Invalid invalidEntry ->
                    ProblemFormatter.oneLine(invalidEntry.problem());
                default -> line.target().toString().replace(" ", "==");
              })
          .toList();
    } catch (AsamanException e) {
      return List.of(ProblemFormatter.oneLine(e.problem()));
    }
  }
}
