/// Defines the model of a wheel that the rest of asaman uses. Also validates untrusted wheels, and
/// rewrites a wheel in a canonical form, so that equal contents give equal bytes.
///
/// Start at [ValidatedWheel] and [CanonicalWheel].
///
/// [WheelContents] lists the files of a local or remote wheel, and a [WheelMember] is a file whose
/// content was read. [WheelPath] and [InstalledLayout] give a file's install location. [FileKind],
/// [MachineCode] and [TestFiles] classify files. Different checks need slightly different
/// definitions, for example of a test file, so these classes have one method per definition.
///
/// [BundledLibrary] is a shared library that was copied into a wheel, as by `auditwheel repair`.
/// [RuntimeLibraries] lists the libraries that every Linux system has.
package org.asaman.formats.wheel;
