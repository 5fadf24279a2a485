package org.asaman.formats.wheel;

/// One change that asaman made when it repacked a wheel deterministically, such as sorting its
/// files. Repacking changes the contents of only RECORD (after validating it), SBOMs, and WHEEL if
/// a build tag is set.
///
/// Do not rename these fields: they are JSON keys in `.build.json` files.
///
/// @param id a stable, machine-readable identifier, such as `order`
/// @param sentence a human-readable description, without a full stop
public record WheelNormalization(String id, String sentence) {}
