package org.asaman.apps.serve;

import java.util.List;
import java.util.Map;
import org.asaman.proof.model.Result;

/// The results of the wheels that somebody asked for, or of all others.
record ResultGroup(Wheels wheels, boolean requested) {
  private static final String GROUP = "(priority > 0) = :requested and ";

  Map<Result, Long> results() {
    return wheels.results(GROUP + "result <> ''", Map.of("requested", requested));
  }

  /// Those that do not match their source or their repository, the worst first.
  List<Wheel> withoutMatch() {
    return select(
        "result <> '' and (result <> 'match' or repository <> '' and repository not like '%\"result\":\"verified\"%')"
            + " order by result = 'differs' desc, unexplained desc, changed desc, filename");
  }

  List<Wheel> latest(int most) {
    return select("state in ('done', 'built') order by changed desc, filename limit " + most);
  }

  private List<Wheel> select(String condition) {
    return wheels.select(GROUP + condition, Map.of("requested", requested));
  }
}
