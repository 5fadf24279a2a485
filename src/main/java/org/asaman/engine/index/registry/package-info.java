/// Downloads from servers other than Python package indexes: conda channels and OCI container
/// registries. Both clients reuse the index transport for retries, credentials and proxies.
///
/// Start at [CondaChannelClient] or [OciRegistryClient].
package org.asaman.engine.index.registry;
