/// Runs `asaman serve`: a package index that verifies the wheels of an upstream index.
///
/// Start at [PackageIndexServer].
///
/// The server answers installers from [ServerPackageCatalog], which has the pages of the upstream
/// index and what is known of each wheel. [VerificationWorkerPool] verifies wheels as `asaman
/// verify` does.
///
/// The queue is a table of [WheelVerificationDatabase]. A worker claims a wheel with one SQL
/// statement, and sends a heartbeat every 30 seconds. If the heartbeats stop, another worker takes
/// the wheel. So a server may be killed at any time, and more servers can join a PostgreSQL
/// database.
///
/// The web pages are templates in `src/main/jte`, which are compiled with the program. They can be
/// read without JavaScript. `server/live.js` refreshes the status page.
package org.asaman.server;
