package org.asaman.formats.wheel;

/// One difference between the wheel that the build backend wrote and its canonical form.
///
/// Canonicalization changes the contents only of RECORD, which is first validated against the
/// files, and of SBOMs, which hold build-specific details. The component names are stored in build
/// records.
///
/// @param id a stable, machine-readable identifier, such as `order`
/// @param sentence a human-readable description, without a full stop
public record CanonicalizationChange(String id, String sentence) {}
