/// Is the model of a wheel that all layers use. Also validates wheels as untrusted input, and
/// rewrites a wheel in a canonical form, so that equal contents give equal bytes.
///
/// Start at [ValidatedWheel] and [CanonicalWheel].
///
/// [WheelContents] lists the files of a local or remote wheel, and a [WheelMember] is a file whose
/// content was read. [WheelPath] and [InstalledLayout] tell where an installer puts a file.
/// [FileKind], [MachineCode] and [TestFiles] tell what it is. Where checks need different
/// definitions, each has a method whose comment says how it differs.
///
/// [BundledLibrary] is a shared library that the repair has copied into a wheel. [RuntimeLibraries]
/// lists those that every Linux system has.
package org.asaman.formats.wheel;
