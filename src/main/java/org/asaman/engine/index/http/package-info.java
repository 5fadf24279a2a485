/// The HTTP transport for package indexes: connections, proxies, TLS certificates and timeouts. It
/// also parses and redacts URLs, and classifies network errors.
///
/// Start at [HttpConnectionPool].
package org.asaman.engine.index.http;
