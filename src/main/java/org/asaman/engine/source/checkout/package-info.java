/// Takes the snapshot of a local project that its build backend sees. The snapshot includes the
/// tracked files and git history of the enclosing repository, but no git credentials, hooks or
/// outputs of earlier builds.
///
/// Start at [ProjectCheckout].
package org.asaman.engine.source.checkout;
