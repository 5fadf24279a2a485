package org.asaman.apps.serve;

import java.util.List;
import java.util.Map;
import org.asaman.proof.result.WheelMatchLevel;

/// Queries the database for the wheels to show on the server's home page.
///
/// @param selectsRequestedWheels true for the wheels that users asked for; false for the wheels
///   that the server queued automatically
record HomePageDatabaseQueries(WheelVerificationDatabase database, boolean selectsRequestedWheels) {
  private static final String REQUESTED_FILTER_SQL = "(priority > 0) = :requested and ";

  Map<WheelMatchLevel, Long> countByResult() {
    return database.countByResult(
        REQUESTED_FILTER_SQL + "result <> ''", Map.of("requested", selectsRequestedWheels));
  }

  /// Returns the wheels whose verification or Git repository check found a difference or was
  /// inconclusive, most severe first.
  List<StoredWheelVerification> findNonMatching() {
    return select(
        "result <> '' and (result <> 'match' or repository <> '' and repository not like '%\"result\":\"verified\"%')"
            + " order by result = 'differs' desc, unexplained desc, changed desc, filename");
  }

  List<StoredWheelVerification> findRecentlyFinished(int limit) {
    return select("state in ('done', 'built') order by changed desc, filename limit " + limit);
  }

  private List<StoredWheelVerification> select(String condition) {
    return database.select(
        REQUESTED_FILTER_SQL + condition, Map.of("requested", selectsRequestedWheels));
  }
}
