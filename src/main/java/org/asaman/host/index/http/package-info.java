/// The HTTP transport for package indexes: connections, proxies, TLS certificates and timeouts. It
/// also parses and redacts URLs, and classifies network errors.
///
/// Start at [HttpConnectionPool].
///
/// [CaCertificates] is the one rule for which certificates to trust. It applies to indexes, uv,
/// Cargo and build servers alike, and does not depend on which Java runs asaman.
package org.asaman.host.index.http;
