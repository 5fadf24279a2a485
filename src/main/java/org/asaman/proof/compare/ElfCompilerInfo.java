package org.asaman.proof.compare;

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
import org.asaman.engine.source.crates.RegistryCrate;
import org.asaman.formats.requirements.Version;

/// What an ELF file says of its own build. A publisher can forge all of it.
///
/// @param unstableRustVersion such as `1.93.0-nightly`
/// @param gccOptions of GCC; empty without debug information
/// @param compilationDirectory the folder in which the compiler ran
/// @param pythonIncludeDirectory the folder of Python's headers
/// @param cargoRegistryDirectory the folder in which Cargo unpacked crates
/// @param cargoGitCheckouts the same for each repository with crates
/// @param crateVersions the folders of the crates that its messages name, such as `memchr-2.7.5`
/// @param cythonVersion the version of Cython that wrote the C source
/// @param mypycModules the Python modules that mypyc compiled into it, in their order and as C
///   names
/// @param sourceFileStems the source files without their suffixes, in the order in which they were
///   linked
/// @param buildMarkers whether it names each of a few libraries and functions that reveal options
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

  /// Rust's strings have no end mark, so only known beginnings show where a path starts.
  private static final String CARGO_HOME_REGEX =
      "(?:/root|/home/[\\w.-]{1,32}|/github/home|/usr/local|/opt)/\\.?cargo";

  private static final Pattern CARGO_REGISTRY_DIRECTORY =
      Pattern.compile("(" + CARGO_HOME_REGEX + "/registry/src/[\\w.-]{1,80})/");
  private static final Pattern CARGO_GIT_CHECKOUT =
      Pattern.compile("(" + CARGO_HOME_REGEX + "/git/checkouts/[\\w.-]{1,80}/[0-9a-f]{7,40})/");
  private static final Pattern CYTHON_VERSION =
      Pattern.compile("_cython_(\\d{1,2}_\\d{1,2}_\\d{1,2})[.\0]");

  /// A name in a table of symbols, or a piece of code.
  public enum BuildMarker {
    /// The manylinux images have its GCC.
    RED_HAT(".comment", " (Red Hat "),
    THREADS(".dynstr", "libpthread.so.0\0"),
    ASSERTIONS(".dynstr", "__assert_fail\0"),
    /// `std::string` in the layout from before C++11.
    OLD_STRINGS(".dynstr", "\0_ZNSs"),
    /// A copy of this function is left only without optimisation.
    NOT_INLINED(".strtab", "\0Py_TYPE\0"),

    /// The first constant of GCC's function that counts bits, in its form without vector registers.
    PLAIN_BIT_COUNT(".text", "H\272UUUUUUUU"),
    /// The last instructions of the start-up code of a distribution's GCC.
    ALIGNED_START_UP(".text", "\303\017\037\200\0\0\0\0\351\173\377\377\377"),
    /// The same with protection of the control flow.
    LONG_START_UP(".text", "\363\017\036\372\351\167\377\377\377");

    private final String sectionName;
    private final String bytePattern;

    BuildMarker(String sectionName, String bytePattern) {
      this.sectionName = sectionName;
      this.bytePattern = bytePattern;
    }

    /// Newer Pythons export `Py_TYPE`. An import of it says nothing about optimisation.
    private boolean isPresentIn(Function<String, String> sections) {
      return sections.apply(sectionName).contains(bytePattern)
          && !(this == NOT_INLINED && sections.apply(".dynstr").contains(bytePattern));
    }
  }

  /// Empty unless it is a readable ELF file for x86-64.
  public static Optional<ElfCompilerInfo> of(byte[] file) {
    Map<String, ElfSectionReader.Section> sections;
    try {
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
    String readOnlyData = sectionText.apply(".rodata");

    return Optional.of(
        new ElfCompilerInfo(
            // The C library's start-up files name an older GCC.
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

  /// The version of Python's headers, if their folder names it.
  public Optional<String> pythonVersion() {
    return pythonIncludeDirectory.flatMap(
        directory -> findMatches(PYTHON_VERSION, directory).findFirst());
  }

  private static Stream<String> findMatches(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(match -> match.group(1));
  }
}
