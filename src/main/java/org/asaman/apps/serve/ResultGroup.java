package org.asaman.apps.serve;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.asaman.proof.model.Result;
import org.jdbi.v3.core.Jdbi;

/// The results of the wheels that somebody asked for, or of all others.
record ResultGroup(Jdbi database, ResultView view, boolean requested) {
  private static final String FROM = " from wheel where (priority > 0) = :requested and ";

  Map<Result, Long> results() {
    Map<Result, Long> counts = new EnumMap<>(Result.class);
    database.useHandle(handle ->
        handle
            .createQuery(
                "select result, count(*) as wheels" + FROM + "result <> '' group by result")
            .bind("requested", requested)
            .map((row, _) ->
                counts.merge(
                    view.result(row.getString("result")), row.getLong("wheels"), Long::sum))
            .list());
    return counts;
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
    return database.withHandle(handle ->
        handle
            .createQuery("select " + Wheels.COLUMNS + FROM + condition)
            .bind("requested", requested)
            .map(view::wheel)
            .list());
  }
}
