/// Reads and writes build locks (`file`) and offline bundles (`bundle`). `engine/pinning` creates
/// their content.
package org.asaman.engine.lock;
