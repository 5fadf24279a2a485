package org.asaman.check.compare.diff;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.wheel.ElfSectionReader;
import org.asaman.host.pins.RegistryCrate;

/// The compiler versions, options and build paths found in an ELF file. These values are untrusted,
/// because the file's publisher can forge them.
///
/// @param unstableRustVersion a Rust pre-release, such as `1.93.0-nightly`
/// @param gccOptions empty if the file has no debug information
/// @param crateVersions the Rust crates, such as `memchr-2.7.5`
/// @param mypycModules the modules compiled by mypyc, in order of appearance; mypyc writes `a.b` as
///   `a___b`
/// @param sourceFileStems the source file names without extensions, in symbol table order, which is
///   usually the link order
public record ElfCompilerInfo(
    Optional<String> gccVersion,
    Optional<String> rustVersion,
    Optional<String> clangVersion,
    Optional<String> unstableRustVersion,
    List<String> gccOptions,
    Optional<String> compilationDirectory,
    Optional<String> pythonIncludeDirectory,
    Optional<String> cargoRegistryDirectory,
    List<String> cargoGitCheckouts,
    List<String> crateVersions,
    Optional<String> cythonVersion,
    List<String> mypycModules,
    List<String> sourceFileStems,
    Set<BuildMarker> buildMarkers) {
  private static final int EM_X86_64 = 62;
  private static final int SYMBOL_ENTRY_BYTES = 24;
  private static final int STT_FILE = 4;
  private static final int MAX_FILES = 200;
  private static final int MAX_NAMES = 1000;
  private static final Pattern SOURCE_FILE =
      Pattern.compile("^(\\w[\\w.+-]{0,79})\\.(?:c|cc|cpp|cxx)$");
  private static final String VERSION_REGEX = "(\\d{1,2}\\.\\d{1,3}\\.\\d{1,2})\\b";
  private static final Pattern DWARF_PRODUCER_VERSION =
      Pattern.compile("^GNU C\\S* " + VERSION_REGEX);
  private static final Pattern GCC_VERSION =
      Pattern.compile("GCC: \\([^\0]{1,100}?\\) " + VERSION_REGEX);
  private static final Pattern RUST_VERSION = Pattern.compile("rustc version " + VERSION_REGEX);
  private static final Pattern UNSTABLE_RUST_VERSION =
      Pattern.compile("rustc version ([\\d.]{5,9}-(?:nightly|beta|dev))");
  private static final Pattern CLANG_VERSION = Pattern.compile("clang version " + VERSION_REGEX);
  private static final Pattern CRATE_DIRECTORY =
      Pattern.compile("/registry/src/[\\w.-]{1,80}/(" + RegistryCrate.FOLDER_REGEX + ")/");
  private static final Pattern MYPYC_MODULE = Pattern.compile("__mypyc\\.init_(\\w{1,200})\0");
  private static final Pattern PYTHON_INCLUDE_DIRECTORY =
      Pattern.compile("[\0\1](/[\\w./+-]{1,150}/include/python3\\.\\d{1,2}[mt]?)[/\0]");
  private static final Pattern PYTHON_VERSION =
      Pattern.compile("[/-](3\\.\\d{1,2}\\.\\d{1,2})[/-]");

  /// Matches the usual locations of `CARGO_HOME`, such as `/root/.cargo`.
  private static final String CARGO_HOME_REGEX =
      "(?:/root|/home/[\\w.-]{1,32}|/github/home|/usr/local|/opt)/\\.?cargo";

  private static final Pattern CARGO_REGISTRY_DIRECTORY =
      Pattern.compile("(" + CARGO_HOME_REGEX + "/registry/src/[\\w.-]{1,80})/");
  private static final Pattern CARGO_GIT_CHECKOUT =
      Pattern.compile("(" + CARGO_HOME_REGEX + "/git/checkouts/[\\w.-]{1,80}/[0-9a-f]{7,40})/");
  private static final Pattern CYTHON_VERSION =
      Pattern.compile("_cython_(\\d{1,2}_\\d{1,2}_\\d{1,2})[.\0]");

  /// A string or instruction sequence whose presence in an ELF section reveals how the file was
  /// built.
  public enum BuildMarker {
    /// The file was compiled by Red Hat's GCC, which the manylinux images use.
    RED_HAT(".comment", " (Red Hat "),
    THREADS(".dynstr", "libpthread.so.0\0"),
    ASSERTIONS(".dynstr", "__assert_fail\0"),
    /// The binary uses the old (pre-C++11) `std::string`, whose symbol names start with `_ZNSs`.
    OLD_STRINGS(".dynstr", "\0_ZNSs"),
    /// The file contains a copy of the inline function `Py_TYPE`, which happens only in unoptimized
    /// builds.
    NOT_INLINED(".strtab", "\0Py_TYPE\0"),

    /// The binary contains the plain (non-SIMD) version of GCC's bit-counting function. The byte
    /// pattern is the instruction that loads the function's mask, `0x5555555555555555`.
    PLAIN_BIT_COUNT(".text", "H\272UUUUUUUU"),
    /// The binary's startup code contains alignment padding, which is typical of the GCC in Linux
    /// distributions. The byte pattern is the machine code for `ret; nop; jmp`.
    ALIGNED_START_UP(".text", "\303\017\037\200\0\0\0\0\351\173\377\377\377"),
    /// The binary's startup code is lengthened by the `endbr64` instructions that GCC's
    /// `-fcf-protection` adds. The byte pattern is the machine code for `endbr64; jmp`.
    LONG_START_UP(".text", "\363\017\036\372\351\167\377\377\377");

    private final String sectionName;
    private final String bytePattern;

    BuildMarker(String sectionName, String bytePattern) {
      this.sectionName = sectionName;
      this.bytePattern = bytePattern;
    }

    private boolean isPresentIn(Function<String, String> sectionContentByName) {
      // Newer Python versions export `Py_TYPE`, so importing that symbol is no sign of an
      // unoptimized build.
      return sectionContentByName.apply(sectionName).contains(bytePattern)
          && !(this == NOT_INLINED && sectionContentByName.apply(".dynstr").contains(bytePattern));
    }
  }

  /// Extracts the compiler information, or returns empty if `file` is not a readable x86-64 ELF
  /// file.
  public static Optional<ElfCompilerInfo> of(byte[] file) {
    Map<String, ElfSectionReader.Section> sections;
    try {
      JvmHeapTrimmer.collectGarbageIfHeapGrew();
      sections = ElfSectionReader.readSections(file);
    } catch (IOException _) {
      return Optional.empty();
    }
    if (file[4] != 2 || file[18] != EM_X86_64 || file[19] != 0) {
      return Optional.empty();
    }
    Function<String, byte[]> sectionBytes =
        name ->
            Optional.ofNullable(sections.get(name))
                .map(section -> section.content)
                .orElse(new byte[0]);
    Function<String, String> sectionText =
        sectionBytes.andThen(bytes -> "\0" + new String(bytes, ISO_8859_1));
    Optional<DwarfCompileUnit> unit = DwarfCompileUnit.findFirstGccUnit(sectionBytes);
    String producer = unit.map(DwarfCompileUnit::producer).orElse("");
    String comment = sectionText.apply(".comment");
    // Rust stores strings without separators, so only a known prefix such as `/root/.cargo` shows
    // where a path starts.
    String readOnlyData = sectionText.apply(".rodata");

    return Optional.of(
        new ElfCompilerInfo(
            // Without debug information, take the newest GCC in `.comment`, because libc's startup
            // files add an older version.
            findMatches(DWARF_PRODUCER_VERSION, producer)
                .findFirst()
                .or(() ->
                    findMatches(GCC_VERSION, comment).max(Comparator.comparing(Version::parse))),
            findMatches(RUST_VERSION, comment).findFirst(),
            findMatches(CLANG_VERSION, comment).findFirst(),
            findMatches(UNSTABLE_RUST_VERSION, comment).findFirst(),
            Stream.of(producer.split(" ")).filter(argument -> argument.startsWith("-")).toList(),
            unit.map(DwarfCompileUnit::compilationDirectory),
            Stream.of(".debug_line_str", ".debug_line", ".rodata")
                .flatMap(name -> findMatches(PYTHON_INCLUDE_DIRECTORY, sectionText.apply(name)))
                .findFirst(),
            findMatches(CARGO_REGISTRY_DIRECTORY, readOnlyData).findFirst(),
            findMatches(CARGO_GIT_CHECKOUT, readOnlyData).distinct().limit(MAX_FILES).toList(),
            findMatches(CRATE_DIRECTORY, readOnlyData).distinct().limit(MAX_NAMES).toList(),
            findMatches(CYTHON_VERSION, readOnlyData)
                .findFirst()
                .map(name -> name.replace('_', '.')),
            findMatches(MYPYC_MODULE, readOnlyData).distinct().limit(MAX_NAMES).toList(),
            readSourceFileStems(sectionBytes.apply(".symtab"), sectionBytes.apply(".strtab")),
            Stream.of(BuildMarker.values())
                .filter(marker -> marker.isPresentIn(sectionText))
                .collect(Collectors.toSet())));
  }

  private static List<String> readSourceFileStems(byte[] symbols, byte[] stringTable) {
    ByteBuffer symbolTable = ByteBuffer.wrap(symbols).order(ByteOrder.LITTLE_ENDIAN);
    return IntStream.range(0, symbols.length / SYMBOL_ENTRY_BYTES)
        .map(index -> index * SYMBOL_ENTRY_BYTES)
        .filter(entryOffset -> symbolTable.get(entryOffset + 4) == STT_FILE)
        .map(symbolTable::getInt)
        .filter(nameOffset -> nameOffset >= 0 && nameOffset < stringTable.length)
        .mapToObj(nameOffset -> ElfSectionReader.readCString(stringTable, nameOffset, 100))
        .flatMap(name -> findMatches(SOURCE_FILE, name))
        .filter(name -> !name.equals("crtstuff"))
        .limit(MAX_FILES)
        .toList();
  }

  /// Returns the Python version that the ELF file was compiled against, such as `3.11.9`, if known.
  public Optional<String> pythonVersion() {
    return pythonIncludeDirectory.flatMap(
        directory -> findMatches(PYTHON_VERSION, directory).findFirst());
  }

  private static Stream<String> findMatches(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(match -> match.group(1));
  }
}
