/// Compares files and archives. `equivalence` decides whether two wheels match, `diff` shows how
/// they differ, and `machinecode` compares compiled code.
package org.asaman.check.compare;
