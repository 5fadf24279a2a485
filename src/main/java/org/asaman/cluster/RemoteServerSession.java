package org.asaman.cluster;

import java.util.SortedMap;
import java.util.TreeMap;
import org.asaman.build.execution.action.BuildAction;
import org.asaman.build.execution.action.SandboxExecutionSettings;
import org.asaman.host.cache.DiskCacheStore;

/// The state shared by all calls to one remote build server: the connection, capabilities, uploader
/// and downloader.
final class RemoteServerSession {
  /// The key in `--remote-property container-image=IMAGE`. This option makes the server build in
  /// that image, for servers that cannot use an uploaded root file system.
  private static final String CONTAINER_IMAGE_PROPERTY = "container-image";

  final GrpcConnection connection;
  final GrpcRetrier retrier;
  final RemoteServerCapabilities capabilities;
  final DiskCacheStore store;
  final BlobUploader uploader;
  final RemoteBuildResultDownloader resultDownloader;

  RemoteServerSession(
      GrpcConnection connection, RemoteServerCapabilities capabilities, DiskCacheStore store) {
    ContentAddressableStorageClient cas =
        new ContentAddressableStorageClient(connection, capabilities, store);
    this.connection = connection;
    this.retrier = connection.retrier;
    this.capabilities = capabilities;
    this.store = store;
    this.uploader = new BlobUploader(cas, store);
    this.resultDownloader = new RemoteBuildResultDownloader(store, cas, retrier);
  }

  /// Serializes a build step for the remote server. The result includes the user's
  /// `--remote-property` options, so its digest can differ from `action.digest()`.
  UploadableBlob serializeAction(BuildAction action) {
    return UploadableBlob.of(action.toBytes(platformProperties(action)));
  }

  private SortedMap<String, String> platformProperties(BuildAction action) {
    SortedMap<String, String> userProperties = connection.options.platformProperties();
    SortedMap<String, String> properties = new TreeMap<>(action.executionProperties().overrides());
    if (userProperties.containsKey(CONTAINER_IMAGE_PROPERTY)) {
      properties.remove(SandboxExecutionSettings.ROOTFS_DIGEST);
    }
    properties.putAll(userProperties);
    return properties;
  }

  /// Returns true if this build step's root file system must be uploaded to the server. No upload
  /// is needed with `--remote-property container-image=IMAGE`, because the server then builds in
  /// that image.
  boolean needsRootfsUpload(BuildAction action) {
    return platformProperties(action).containsKey(SandboxExecutionSettings.ROOTFS_DIGEST);
  }
}
