package org.asaman.formats.config;

import java.nio.file.Path;
import java.util.Collections;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;

/// The connection settings for a remote execution server, as in the `[remote]` table.
///
/// @param origin where the user configured the server, such as `asaman.toml:12`; shown in messages
/// @param executorUrl the URL of a server that executes builds
/// @param cacheUrl the URL of a server that only caches build results
public record RemoteExecutionConfig(
    String origin,
    Optional<String> executorUrl,
    Optional<String> cacheUrl,
    SortedMap<String, String> headers,
    SortedMap<String, String> properties,
    Optional<Path> caCertificates,
    Optional<Path> clientCertificate,
    Optional<Path> clientKey,
    OptionalLong jobs) {

  public static final RemoteExecutionConfig NONE =
      new RemoteExecutionConfig(
          "",
          Optional.empty(),
          Optional.empty(),
          Collections.emptySortedMap(),
          Collections.emptySortedMap(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          OptionalLong.empty());
}
