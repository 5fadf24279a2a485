package org.asaman.engine.execution.remote;

import java.util.SortedMap;
import java.util.TreeMap;
import org.asaman.engine.execution.action.Action;
import org.asaman.engine.execution.action.Conditions;
import org.asaman.engine.host.cache.Store;

/// One server as a run uses it: the connection, what it can do, and what it is known to have.
final class Server {
  /// Names a container image on servers that know no [Conditions#ROOT].
  private static final String IMAGE = "container-image";

  final Connection connection;
  final Retry retry;
  final ServerFacts facts;
  final Store store;
  final Uploads uploads;
  final Results results;

  Server(Connection connection, ServerFacts facts, Store store) {
    Cas cas = new Cas(connection, facts, store);
    this.connection = connection;
    this.retry = connection.retry;
    this.facts = facts;
    this.store = store;
    this.uploads = new Uploads(cas, store);
    this.results = new Results(store, cas, retry);
  }

  /// An action as this server gets it: with the properties that the user wants it to have there.
  /// Without any it has the very digest that it has here.
  Blob sent(Action action) {
    return Blob.of(action.toBytes(properties(action)));
  }

  private SortedMap<String, String> properties(Action action) {
    SortedMap<String, String> wanted = connection.access.properties();
    SortedMap<String, String> properties = new TreeMap<>(action.conditions().properties());
    if (wanted.containsKey(IMAGE)) {
      properties.remove(Conditions.ROOT);
    }
    properties.putAll(wanted);
    return properties;
  }

  /// Whether the root file system of an action travels with it.
  boolean sendsRoot(Action action) {
    return properties(action).containsKey(Conditions.ROOT);
  }
}
