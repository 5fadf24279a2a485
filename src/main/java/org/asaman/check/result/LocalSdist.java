package org.asaman.check.result;

/// A local sdist that a wheel was compared with. Such a result says nothing about the files on the
/// index.
///
/// @param path the path as the user would type it
/// @param named true if the user named the file, and false if asaman found it beside the wheel of a
///   release that is not on the index
public record LocalSdist(String path, String sha256, boolean named) {}
