/// Reads the text resources that are packaged with asaman, such as Python scripts and data tables.
///
/// Start at [ClasspathResources].
///
/// The scripts and tables are below `src/main/resources/org/asaman`, in directories that do not
/// mirror the Java packages. Script paths in each `package-info.java` are relative to that root.
package org.asaman.formats.resource;
