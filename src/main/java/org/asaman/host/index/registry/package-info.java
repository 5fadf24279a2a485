/// Clients for conda channels and OCI container registries. They handle retries, credentials and
/// proxies with the same HTTP code as the client for Python package indexes.
///
/// Start at [CondaChannelClient] or [OciRegistryClient].
package org.asaman.host.index.registry;
