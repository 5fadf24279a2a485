package org.asaman.engine.execution.remote;

import java.util.SortedMap;
import java.util.TreeMap;
import org.asaman.engine.execution.action.BuildAction;
import org.asaman.engine.execution.action.ExecutionProperties;
import org.asaman.engine.host.cache.CacheStore;

/// The state shared by all calls to one remote build server: the connection, capabilities, uploader
/// and downloader.
final class RemoteServerSession {
  /// The `--remote-property` key that selects a container image for remote builds. Users need it if
  /// their server cannot use the root file system that asaman uploads.
  private static final String CONTAINER_IMAGE_PROPERTY = "container-image";

  final GrpcConnection connection;
  final GrpcRetrier retrier;
  final RemoteServerCapabilities capabilities;
  final CacheStore store;
  final BlobUploader uploader;
  final ActionResultDownloader resultDownloader;

  RemoteServerSession(
      GrpcConnection connection, RemoteServerCapabilities capabilities, CacheStore store) {
    ContentAddressableStorageClient cas =
        new ContentAddressableStorageClient(connection, capabilities, store);
    this.connection = connection;
    this.retrier = connection.retrier;
    this.capabilities = capabilities;
    this.store = store;
    this.uploader = new BlobUploader(cas, store);
    this.resultDownloader = new ActionResultDownloader(store, cas, retrier);
  }

  /// Serializes an action for the server, adding the user's `--remote-property` values. Any such
  /// value changes the action's digest.
  UploadableBlob serializeAction(BuildAction action) {
    return UploadableBlob.of(action.toBytes(platformProperties(action)));
  }

  private SortedMap<String, String> platformProperties(BuildAction action) {
    SortedMap<String, String> userProperties = connection.options.platformProperties();
    SortedMap<String, String> properties = new TreeMap<>(action.executionProperties().overrides());
    if (userProperties.containsKey(CONTAINER_IMAGE_PROPERTY)) {
      properties.remove(ExecutionProperties.ROOTFS_DIGEST);
    }
    properties.putAll(userProperties);
    return properties;
  }

  /// Returns true if the action has a root file system that must be uploaded. No upload is needed
  /// if the user set a `container-image` for the remote workers.
  boolean needsRootfsUpload(BuildAction action) {
    return platformProperties(action).containsKey(ExecutionProperties.ROOTFS_DIGEST);
  }
}
