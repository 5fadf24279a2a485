/// Reads the text resources that are packaged with asaman, such as Python scripts and data tables.
///
/// Start at [ClasspathResources].
package org.asaman.formats.resource;
