package org.asaman.formats.requirements;

/// A hash and the file name that a lock gives to it. An installer chooses by the name and checks
/// the hash.
public record LockedFile(String name, Hash hash) {}
