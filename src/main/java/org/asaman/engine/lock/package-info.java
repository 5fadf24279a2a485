/// Reads and writes build locks (subpackage `file`) and offline bundles (subpackage `bundle`). The
/// package `engine.pinning` decides what they contain.
package org.asaman.engine.lock;
