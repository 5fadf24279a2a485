package org.asaman.proof.input;

/// A package now comes from another index, which has none of the files of its old index. It may be
/// an unrelated project with the same name.
///
/// @param before the URL of the old index, without credentials
public record IndexChange(String before, String after) {}
