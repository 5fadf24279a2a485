/// The user interfaces: the command line, the reports and the server.
///
/// `cli` is the command line, `report` has the output formats of a verification, and `serve` is the
/// package index of `asaman serve`.
package org.asaman.apps;
