/// Contains one subpackage for each check of `asaman verify`. The `rules` subpackage decides which
/// file differences are harmless.
package org.asaman.proof.check;
