package org.asaman.apps.serve;

import java.util.List;
import java.util.Map;
import org.asaman.proof.model.WheelMatchLevel;

/// The results of the wheels that somebody asked for, or of all others.
record ServerWheelResultQueries(WheelVerificationDatabase wheels, boolean requested) {
  private static final String GROUP = "(priority > 0) = :requested and ";

  Map<WheelMatchLevel, Long> results() {
    return wheels.results(GROUP + "result <> ''", Map.of("requested", requested));
  }

  /// Those that do not match their source or their repository, the worst first.
  List<WheelVerificationRow> withoutMatch() {
    return select(
        "result <> '' and (result <> 'match' or repository <> '' and repository not like '%\"result\":\"verified\"%')"
            + " order by result = 'differs' desc, unexplained desc, changed desc, filename");
  }

  List<WheelVerificationRow> latest(int most) {
    return select("state in ('done', 'built') order by changed desc, filename limit " + most);
  }

  private List<WheelVerificationRow> select(String condition) {
    return wheels.select(GROUP + condition, Map.of("requested", requested));
  }
}
