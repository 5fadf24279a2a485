/// Reads the text resources that are packaged with asaman, such as Python scripts and data tables.
///
/// Start at [ClasspathResources].
///
/// The scripts and tables are below `src/main/resources/org/asaman`, in directories that do not
/// mirror the Java packages. Each `package-info.java` gives its scripts' paths from there.
package org.asaman.formats.resource;
