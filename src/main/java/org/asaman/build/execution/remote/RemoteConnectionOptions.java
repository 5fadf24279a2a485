package org.asaman.build.execution.remote;

import java.nio.file.Path;
import java.util.Optional;
import java.util.SortedMap;

/// The settings for connecting to a Remote Execution API server.
///
/// @param headers sent with every call; their values are secrets and are never printed
/// @param caCertificates used to verify the server's certificate; empty to use Java's trust store
/// @param clientCertificate a PEM file for mutual TLS
/// @param clientKey the PEM file with the private key of `clientCertificate`
/// @param platformProperties key-value pairs that tell the server which kind of worker to use
public record RemoteConnectionOptions(
    RemoteServerUrl url,
    SortedMap<String, String> headers,
    Optional<Path> caCertificates,
    Optional<Path> clientCertificate,
    Optional<Path> clientKey,
    SortedMap<String, String> platformProperties) {

  public RemoteConnectionOptions withCaCertificates(Optional<Path> newCaCertificates) {
    return new RemoteConnectionOptions(
        url, headers, newCaCertificates, clientCertificate, clientKey, platformProperties);
  }

  @Override
  public String toString() {
    return url.toString();
  }
}
