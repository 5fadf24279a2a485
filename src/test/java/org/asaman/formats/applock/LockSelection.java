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

/// Prints what asaman selects from locks, for `./check lockfiles` and `bench/locks.py`. Each line
/// of input is a query in JSON.
public final class LockSelection {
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
            System.out.println(json.writeValueAsString(answer(json.readValue(line, Query.class)))));
  }

  private static Map<String, Object> answer(Query query) {
    var thread = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long time = thread.getCurrentThreadCpuTime();
    long bytes = thread.getCurrentThreadAllocatedBytes();
    List<String> packages = select(query);
    return Map.of(
        "packages",
        packages,
        "seconds",
        (thread.getCurrentThreadCpuTime() - time) / 1e9,
        "bytes",
        thread.getCurrentThreadAllocatedBytes() - bytes);
  }

  private static List<String> select(Query query) {
    DependencySelection selection =
        DependencySelection.toInstall(query.groups(), query.extras()).withAll(query.all(), query.all());
    try {
      return new DependencyFileReader(Map.of(), query::markers, selection)
              .readWithOmissions(Path.of(query.lock()), new ArrayList<>())
              .file()
              .applying(query.markers())
              .stream()
              .filter(line -> !(line.target() instanceof RequirementTarget.OwnProject))
              .map(line ->
                  switch (line.target()) {
                    case RequirementTarget.Named(Requirement named) ->
                        named.name().value() + named.specifier();
                    case RequirementTarget.Odd odd -> ProblemFormatter.oneLine(odd.problem());
                    default -> line.target().toString().replace(" ", "==");
                  })
              .toList();
    } catch (AsamanException e) {
      return List.of(ProblemFormatter.oneLine(e.problem()));
    }
  }
}
