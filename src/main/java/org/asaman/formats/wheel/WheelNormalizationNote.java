package org.asaman.formats.wheel;

/// One change that asaman made when it repacked a wheel deterministically, such as sorting its
/// files. Repacking changes no file contents, except in RECORD and SBOMs.
///
/// Do not rename these fields: they are JSON keys in `.build.json` files.
///
/// @param id a stable, machine-readable identifier, such as `order`
/// @param sentence a human-readable description, without a full stop
public record WheelNormalizationNote(String id, String sentence) {}
