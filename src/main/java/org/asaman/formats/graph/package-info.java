/// Walks dependency graphs.
///
/// Start at [Graphs].
package org.asaman.formats.graph;
