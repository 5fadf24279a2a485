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
/// @param unstableRust such as `1.93.0-nightly`
/// @param options of GCC; empty without debug information
/// @param source the folder in which the compiler ran
/// @param headers the folder of Python's headers
/// @param crates the folder in which Cargo unpacked crates
/// @param checkouts the same for each repository with crates
/// @param crateVersions the folders of the crates that its messages name, such as `memchr-2.7.5`
/// @param cython the version of Cython that wrote the C source
/// @param mypyc the Python modules that mypyc compiled into it, in their order and as C names
/// @param files the source files without their suffixes, in the order in which they were linked
/// @param links whether it names each of a few libraries and functions that reveal options
public record ElfCompilerInfo(
    Optional<String> gcc,
    Optional<String> rust,
    Optional<String> clang,
    Optional<String> unstableRust,
    List<String> options,
    Optional<String> source,
    Optional<String> headers,
    Optional<String> crates,
    List<String> checkouts,
    List<String> crateVersions,
    Optional<String> cython,
    List<String> mypyc,
    List<String> files,
    Set<Link> links) {
  private static final int X86_64 = 62;
  private static final int SYMBOL_SIZE = 24;
  private static final int FILE_SYMBOL = 4;
  private static final int MOST_FILES = 200;
  private static final int MOST_NAMES = 1000;
  private static final Pattern SOURCE_FILE =
      Pattern.compile("^(\\w[\\w.+-]{0,79})\\.(?:c|cc|cpp|cxx)$");
  private static final String VERSION = "(\\d{1,2}\\.\\d{1,3}\\.\\d{1,2})\\b";
  private static final Pattern PRODUCER = Pattern.compile("^GNU C\\S* " + VERSION);
  private static final Pattern GCC = Pattern.compile("GCC: \\([^\0]{1,100}?\\) " + VERSION);
  private static final Pattern RUST = Pattern.compile("rustc version " + VERSION);
  private static final Pattern UNSTABLE_RUST =
      Pattern.compile("rustc version ([\\d.]{5,9}-(?:nightly|beta|dev))");
  private static final Pattern CLANG = Pattern.compile("clang version " + VERSION);
  private static final Pattern CRATE =
      Pattern.compile("/registry/src/[\\w.-]{1,80}/(" + RegistryCrate.FOLDER_REGEX + ")/");
  private static final Pattern MYPYC = Pattern.compile("__mypyc\\.init_(\\w{1,200})\0");
  private static final Pattern HEADERS =
      Pattern.compile("[\0\1](/[\\w./+-]{1,150}/include/python3\\.\\d{1,2}[mt]?)[/\0]");
  private static final Pattern PYTHON = Pattern.compile("[/-](3\\.\\d{1,2}\\.\\d{1,2})[/-]");

  /// Rust's strings have no end mark, so only known beginnings show where a path starts.
  private static final String CARGO_HOME =
      "(?:/root|/home/[\\w.-]{1,32}|/github/home|/usr/local|/opt)/\\.?cargo";

  private static final Pattern CRATES =
      Pattern.compile("(" + CARGO_HOME + "/registry/src/[\\w.-]{1,80})/");
  private static final Pattern CHECKOUT =
      Pattern.compile("(" + CARGO_HOME + "/git/checkouts/[\\w.-]{1,80}/[0-9a-f]{7,40})/");
  private static final Pattern CYTHON =
      Pattern.compile("_cython_(\\d{1,2}_\\d{1,2}_\\d{1,2})[.\0]");

  /// A name in a table of symbols, or a piece of code.
  public enum Link {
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

    private final String table;
    private final String symbol;

    Link(String table, String symbol) {
      this.table = table;
      this.symbol = symbol;
    }

    /// Newer Pythons export `Py_TYPE`. An import of it says nothing about optimisation.
    private boolean isIn(Function<String, String> sections) {
      return sections.apply(table).contains(symbol)
          && !(this == NOT_INLINED && sections.apply(".dynstr").contains(symbol));
    }
  }

  /// Empty unless it is a readable ELF file for x86-64.
  public static Optional<ElfCompilerInfo> of(byte[] file) {
    Map<String, ElfSectionReader.Section> sections;
    try {
      sections = ElfSectionReader.sections(file);
    } catch (IOException _) {
      return Optional.empty();
    }
    if (file[4] != 2 || file[18] != X86_64 || file[19] != 0) {
      return Optional.empty();
    }
    Function<String, byte[]> content =
        name ->
            Optional.ofNullable(sections.get(name))
                .map(section -> section.content)
                .orElse(new byte[0]);
    Function<String, String> text = content.andThen(bytes -> "\0" + new String(bytes, ISO_8859_1));
    Optional<DwarfCompileUnit> unit = DwarfCompileUnit.first(content);
    String producer = unit.map(DwarfCompileUnit::producer).orElse("");
    String comment = text.apply(".comment");
    String strings = text.apply(".rodata");

    return Optional.of(
        new ElfCompilerInfo(
            // The C library's start-up files name an older GCC.
            all(PRODUCER, producer)
                .findFirst()
                .or(() -> all(GCC, comment).max(Comparator.comparing(Version::parse))),
            all(RUST, comment).findFirst(),
            all(CLANG, comment).findFirst(),
            all(UNSTABLE_RUST, comment).findFirst(),
            Stream.of(producer.split(" ")).filter(word -> word.startsWith("-")).toList(),
            unit.map(DwarfCompileUnit::folder),
            Stream.of(".debug_line_str", ".debug_line", ".rodata")
                .flatMap(name -> all(HEADERS, text.apply(name)))
                .findFirst(),
            all(CRATES, strings).findFirst(),
            all(CHECKOUT, strings).distinct().limit(MOST_FILES).toList(),
            all(CRATE, strings).distinct().limit(MOST_NAMES).toList(),
            all(CYTHON, strings).findFirst().map(name -> name.replace('_', '.')),
            all(MYPYC, strings).distinct().limit(MOST_NAMES).toList(),
            files(content.apply(".symtab"), content.apply(".strtab")),
            Stream.of(Link.values()).filter(link -> link.isIn(text)).collect(Collectors.toSet())));
  }

  private static List<String> files(byte[] symbols, byte[] names) {
    ByteBuffer table = ByteBuffer.wrap(symbols).order(ByteOrder.LITTLE_ENDIAN);
    return IntStream.range(0, symbols.length / SYMBOL_SIZE)
        .map(index -> index * SYMBOL_SIZE)
        .filter(at -> table.get(at + 4) == FILE_SYMBOL)
        .map(table::getInt)
        .filter(name -> name >= 0 && name < names.length)
        .mapToObj(name -> ElfSectionReader.name(names, name, 100))
        .flatMap(name -> all(SOURCE_FILE, name))
        .filter(name -> !name.equals("crtstuff"))
        .limit(MOST_FILES)
        .toList();
  }

  /// The version of Python's headers, if their folder names it.
  public Optional<String> python() {
    return headers.flatMap(folder -> all(PYTHON, folder).findFirst());
  }

  private static Stream<String> all(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(found -> found.group(1));
  }
}
