package org.asaman.check.input;

/// A package's move to a different index that shares no files with its previous index. The package
/// there may be an unrelated project with the same name.
///
/// @param before the URL of the old index, without credentials
public record IndexChange(String before, String after) {}
