package org.asaman.formats.config;

import java.nio.file.Path;
import java.util.Collections;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;

/// The connection settings for a remote execution server, as in the `[remote]` table. The component
/// names are part of the last-run cache key.
///
/// @param place the location that defines these settings, such as `FILE:LINE`, for messages
/// @param address the URL of a server that executes builds
/// @param cache the URL of a server that is only used as a remote cache
/// @param authorities the CA certificates that verify the server's certificate
/// @param certificate the TLS client certificate
/// @param key the private key of the client certificate
public record RemoteConfig(
    String place,
    Optional<String> address,
    Optional<String> cache,
    SortedMap<String, String> headers,
    SortedMap<String, String> properties,
    Optional<Path> authorities,
    Optional<Path> certificate,
    Optional<Path> key,
    OptionalLong jobs) {

  /// The configuration in which no remote setting is present.
  public static final RemoteConfig NONE =
      new RemoteConfig(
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
