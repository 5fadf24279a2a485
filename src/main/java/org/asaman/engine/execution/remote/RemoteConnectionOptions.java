package org.asaman.engine.execution.remote;

import java.nio.file.Path;
import java.util.Optional;
import java.util.SortedMap;

/// How a server is reached: where it is, and what it is shown.
///
/// @param headers sent with every call; their values are secrets and are never printed
/// @param authorities the certificates that the server's is checked against; empty for those that
///   the Java platform trusts
/// @param certificate the client's own certificate, and `key` its private key, both as PEM
/// @param properties platform properties that every action gets on its way there
public record RemoteConnectionOptions(
    RemoteAddress address,
    SortedMap<String, String> headers,
    Optional<Path> authorities,
    Optional<Path> certificate,
    Optional<Path> key,
    SortedMap<String, String> properties) {

  public RemoteConnectionOptions withAuthorities(Optional<Path> others) {
    return new RemoteConnectionOptions(address, headers, others, certificate, key, properties);
  }

  @Override
  public String toString() {
    return address.toString();
  }
}
