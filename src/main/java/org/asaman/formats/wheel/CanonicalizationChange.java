package org.asaman.formats.wheel;

/// One thing that canonical writing changed against the bytes that the build backend wrote.
///
/// What a file holds is never changed, but for RECORD, of which it was proved before that it fits
/// the files, and for bills of materials, which tell of the build itself.
///
/// @param id a short name that stays, for machines
/// @param sentence what was changed, for people, without a full stop
public record CanonicalizationChange(String id, String sentence) {}
