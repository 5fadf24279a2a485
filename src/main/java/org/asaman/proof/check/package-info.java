/// The checks of `asaman verify`, one in each subpackage. `rules` holds the rules that they share.
package org.asaman.proof.check;
