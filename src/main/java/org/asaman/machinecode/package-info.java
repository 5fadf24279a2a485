/// Proves that a published shared library is equivalent to its rebuild although their bytes differ.
///
/// Start at [ElfEquivalenceProver]. The subpackage `function` handles functions whose instructions
/// differ, and lists what that proof assumes about the rebuild.
///
/// The published library is read as the loader reads it. Its section headers and full symbol table
/// are only hints, so it may be stripped. The rebuilt library shows where functions and pointers
/// are, because it keeps its symbols and is linked with `--emit-relocs`.
///
/// The proof requires the following:
///
/// - Functions have the same instructions in the same order, or instructions that behave the same.
///   Each reference leads to the same place in the corresponding function or data, or to the same
///   import. Adjacent functions are equally far apart, except at an alignment of 32 bytes or more.
/// - Each data section has the same bytes, alignment and permissions. Each pointer and each entry
///   of a jump table leads to the corresponding place.
/// - Each relocation belongs to a pointer that was compared.
/// - Imports and exports have the same names, versions and attributes. The loader's hash tables
///   find exactly these names.
/// - Each stub of the procedure linkage table (PLT) has a known form, and each symbol has at most
///   one stub.
/// - The startup code has a known form from GCC or glibc. Other initializers are compared like any
///   function.
/// - Each function has the same unwind rules and exception handlers.
/// - The dynamic section and the program headers have the same libraries, flags, thread-local
///   storage and stack permissions, and no new search path. An unknown entry fails the proof.
/// - All other bytes of a segment are zeros. Between functions, they may also be `nop` or `int3`.
///
/// The proof does not compare three things:
///
/// - Some hardening. The PLT's slots may stay writable, and the loader may miss the note that turns
///   on control-flow protection.
/// - A function's alignment above 16 bytes, which matters to code that stores a tag in an address.
/// - Which library must supply a versioned import. With the wrong one, the library fails to load.
///
/// The table "What may differ" in bench/machine-code.md lists the main fields that may differ, and
/// `ElfByteMutationTest` reads it. The following differences are allowed too:
///
/// - The value under a relocation may be zero or the addend, because the loader overwrites it.
/// - The published library may list other parts of glibc, if none changes its load order relative
///   to the project's libraries. It may not add a part if it searches a directory other than that
///   of its bundled libraries, because that directory could hold a fake.
/// - The published library may lack all absolute search paths, including those that the project
///   sets, because the rebuild's compiler adds its own.
/// - The notes of used processor features may differ, because the loader ignores them. The notes of
///   required features are compared.
/// - Inside a function, adjacent `nop` instructions may be in another order.
/// - The startup code may have another known form, because all of them behave the same.
/// - The rest of a writable page may hold any bytes. They lie outside every segment, cannot run,
///   and nothing refers to them.
/// - The published library may load a library that auditwheel bundled and renamed, and search its
///   directory. Apart from auditwheel's hash, the names must agree up to the first dot. That
///   directory may contain only libraries.
/// - patchelf may leave the letter `X` or `Z` where a table used to be, 4 KiB of old names, and any
///   bytes after all code and data in writable segments. These bytes cannot run, and nothing refers
///   to them.
///
/// The proof assumes that `FunctionPointerArithmeticDetector` finds all arithmetic on function
/// addresses, because `function + 16` could lead to different instructions in the two libraries.
/// The detector follows an address through registers, local and static variables, the first 64
/// bytes of static arrays, and calls of static functions. It loses an address that passes through
/// the heap or another pointer.
///
/// The proof also assumes the following about hand-written assembly in the rebuilt library:
///
/// - No constant, computed address or exception handler lies inside a run of `nop` instructions.
/// - The offsets in a table count from the table's start.
package org.asaman.machinecode;
