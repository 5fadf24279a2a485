package org.asaman.engine.execution.remote;

import java.util.SortedMap;
import java.util.TreeMap;
import org.asaman.engine.execution.action.Action;
import org.asaman.engine.execution.action.ExecutionProperties;
import org.asaman.engine.host.cache.CacheStore;

/// Holds a run's state for one server: the connection, the server's capabilities, and the uploader
/// that tracks which blobs it has.
final class RemoteServer {
  /// The platform property that selects a container image on servers that do not support
  /// [ExecutionProperties#ROOTFS_DIGEST].
  private static final String CONTAINER_IMAGE_PROPERTY = "container-image";

  final GrpcConnection connection;
  final GrpcRetrier retrier;
  final RemoteCapabilities capabilities;
  final CacheStore store;
  final BlobUploader uploader;
  final ActionResultDownloader resultDownloader;

  RemoteServer(GrpcConnection connection, RemoteCapabilities capabilities, CacheStore store) {
    CasClient cas = new CasClient(connection, capabilities, store);
    this.connection = connection;
    this.retrier = connection.retrier;
    this.capabilities = capabilities;
    this.store = store;
    this.uploader = new BlobUploader(cas, store);
    this.resultDownloader = new ActionResultDownloader(store, cas, retrier);
  }

  /// Serializes an action with the user's platform properties added. Without such properties, its
  /// digest equals the local action digest.
  UploadBlob serializeAction(Action action) {
    return UploadBlob.of(action.toBytes(platformProperties(action)));
  }

  private SortedMap<String, String> platformProperties(Action action) {
    SortedMap<String, String> userProperties = connection.options.platformProperties();
    SortedMap<String, String> properties = new TreeMap<>(action.executionProperties().overrides());
    if (userProperties.containsKey(CONTAINER_IMAGE_PROPERTY)) {
      properties.remove(ExecutionProperties.ROOTFS_DIGEST);
    }
    properties.putAll(userProperties);
    return properties;
  }

  /// Returns true if the action has a rootfs and the user has not replaced it with a container
  /// image.
  boolean needsRootfsUpload(Action action) {
    return platformProperties(action).containsKey(ExecutionProperties.ROOTFS_DIGEST);
  }
}
