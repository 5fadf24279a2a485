/// Finds the credentials for package indexes in URLs, netrc, keyring and uv's credential store. It
/// also decides which origins may receive them.
///
/// Start at [CredentialProvider].
package org.asaman.host.index.auth;
