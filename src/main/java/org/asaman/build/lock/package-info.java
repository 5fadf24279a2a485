/// Reads and writes build locks (subpackage `file`) and offline bundles (subpackage `bundle`). The
/// package `pinning` decides what they contain.
package org.asaman.build.lock;
