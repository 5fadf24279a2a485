/// The user interfaces: the command line, the reports and the server.
package org.asaman.apps;
