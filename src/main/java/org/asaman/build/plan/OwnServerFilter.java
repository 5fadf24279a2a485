package org.asaman.build.plan;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.URI;
import java.util.OptionalInt;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.host.index.IndexConfiguration;
import org.asaman.host.index.http.Urls;

/// Prevents `asaman serve` from using itself as its upstream index, which would make each request
/// wait for itself. This could happen if the machine's pip or uv is configured to use the server.
///
/// @param port the port that this process listens on; empty for all other commands
record OwnServerFilter(OptionalInt port) {
  /// Returns true if the URL points to this process.
  boolean matches(URI url) {
    return port.isPresent()
        && url.getHost() != null
        && port.getAsInt() == Urls.port(url)
        && isLocalHost(url.getHost());
  }

  /// Removes this server from the indexes. Throws if no index remains: falling back to PyPI could
  /// serve a stranger's package under the name of a private one.
  IndexConfiguration apply(IndexConfiguration configuration) {
    IndexConfiguration filtered = configuration.withoutIndexes(this::matches);
    if (filtered.indexes().isEmpty() && !configuration.indexes().isEmpty()) {
      throw AsamanException.usage(
          Message.of("the server cannot use itself as its package index")
              .withCause(
                  "your options or pip's configuration name " + configuration.indexes().getFirst())
              .withHints(
                  Hint.of("pass the upstream index, as in `--index-url https://pypi.org/simple`")));
    }
    return filtered;
  }

  private static boolean isLocalHost(String host) {
    try {
      for (InetAddress address : InetAddress.getAllByName(host)) {
        if (address.isLoopbackAddress()
            || address.isAnyLocalAddress()
            || NetworkInterface.getByInetAddress(address) != null) {
          return true;
        }
      }
      return false;
    } catch (IOException _) {
      return false;
    }
  }
}
