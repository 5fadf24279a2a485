/// Reads the text resources that are packaged with asaman, such as Python scripts and data tables.
///
/// Start at [ClasspathResources].
///
/// The scripts and tables are in `src/main/resources`, and Java loads them by their paths. Their
/// directories do not mirror the Java packages.
package org.asaman.formats.resource;
