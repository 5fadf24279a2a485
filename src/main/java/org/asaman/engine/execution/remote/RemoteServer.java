package org.asaman.engine.execution.remote;

import java.util.SortedMap;
import java.util.TreeMap;
import org.asaman.engine.execution.action.Action;
import org.asaman.engine.execution.action.ExecutionProperties;
import org.asaman.engine.host.cache.CacheStore;

/// One server as a run uses it: the connection, what it can do, and what it is known to have.
final class RemoteServer {
  /// Names a container image on servers that know no [ExecutionProperties#ROOT].
  private static final String IMAGE = "container-image";

  final GrpcConnection connection;
  final GrpcRetrier retry;
  final RemoteCapabilities facts;
  final CacheStore store;
  final BlobUploader uploads;
  final ActionResultDownloader results;

  RemoteServer(GrpcConnection connection, RemoteCapabilities facts, CacheStore store) {
    CasClient cas = new CasClient(connection, facts, store);
    this.connection = connection;
    this.retry = connection.retry;
    this.facts = facts;
    this.store = store;
    this.uploads = new BlobUploader(cas, store);
    this.results = new ActionResultDownloader(store, cas, retry);
  }

  /// An action as this server gets it: with the properties that the user wants it to have there.
  /// Without any it has the very digest that it has here.
  UploadBlob sent(Action action) {
    return UploadBlob.of(action.toBytes(properties(action)));
  }

  private SortedMap<String, String> properties(Action action) {
    SortedMap<String, String> wanted = connection.access.properties();
    SortedMap<String, String> properties = new TreeMap<>(action.conditions().properties());
    if (wanted.containsKey(IMAGE)) {
      properties.remove(ExecutionProperties.ROOT);
    }
    properties.putAll(wanted);
    return properties;
  }

  /// Whether the root file system of an action travels with it.
  boolean sendsRoot(Action action) {
    return properties(action).containsKey(ExecutionProperties.ROOT);
  }
}
