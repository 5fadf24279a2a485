package org.asaman.proof.compare;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.wheel.BundledLibrary;

/// What can be seen of an ELF file without running it, whichever compiler wrote it: what it
/// exports, imports and needs, how its sections may be used, and its texts.
///
/// Two files that agree in all of that may still differ in what their functions do.
public final class ElfSymbolAndStringComparer {
  private static final int LOADED = 1;
  private static final int DYNAMIC = 2;
  private static final int STRINGS = 5;
  private static final int SYMBOLS = 6;
  private static final int NEEDED = 1;
  private static final int RPATH = 15;
  private static final int RUNPATH = 29;
  private static final int WEAK = 2;
  private static final int WRITE = 1;
  private static final int IN_MEMORY = 2;
  private static final int EXECUTE = 4;

  /// Texts shorter than this come about by chance, or are put into instructions.
  private static final int SHORTEST = 6;

  private static final int PART = 4;

  /// Longer texts are data, and no place of a source file.
  private static final int LONGEST_PLACE = 4096;

  /// Sections that hold no text of the program's: tables of compilers and linkers.
  private static final Pattern TABLES =
      Pattern.compile(
          "\\.(dynamic|dynstr|dynsym|hash|interp|gcc_except_table|(gnu|rela?|eh_frame|note|got|plt|init|fini|ctors|dtors)\\b.*)");

  /// A word has one seam for so many characters at most.
  private static final int LONG_ENOUGH = 9;

  /// The C and C++ libraries, of which some systems have more files than others.
  private static final Pattern SYSTEM_LIBRARY =
      Pattern.compile("lib(c|m|dl|rt|util|pthread|gcc_s|stdc\\+\\+)\\.so\\.\\d+|ld-linux.*");

  /// Libraries that publishers link into machine code, by a text or an export that each has; some
  /// tell their version.
  private static final Map<String, Pattern> LIBRARIES =
      Map.of(
          "OpenSSL",
          Pattern.compile("OpenSSL (\\d+\\.\\d+\\.\\d+[a-z]?) +\\d+ [A-Z][a-z]{2} \\d{4}"),
          "zlib",
          Pattern.compile("(?:in|de)flate (\\d+\\.[0-9.]+) Copyright"),
          "libpng",
          Pattern.compile("libpng version (\\d+\\.\\d+\\.\\d+)"),
          "expat",
          Pattern.compile("expat_(\\d+\\.\\d+\\.\\d+)"),
          "SQLite",
          Pattern.compile("SQLite format 3()"),
          "libxml2",
          Pattern.compile("Start tag expected, '<' not found()"),
          "libyaml",
          Pattern.compile("did not find expected <document start>()"),
          "parts of libstdc++",
          Pattern.compile("_ZGTtNKSt11logic_error4whatEv()"),
          "libffi",
          Pattern.compile("cffistatic_ffi_call()"));

  private static final Pattern GRAFTED_FOLDER =
      Pattern.compile("\\$ORIGIN/(\\.\\./)*[\\w.-]+\\.libs");

  /// What compilers, the C library and Cython put in, each in their own way.
  private static final Pattern OF_COMPILER =
      Pattern.compile(
          "_(init|fini|edata|end|start|ITM_.*|_gmon_start__|_cxa_finalize|_bss_start|Jv_.*)"
              + "|__(stack_chk_fail|[fl]?x?stat(at)?(64)?|errno_location|isoc\\d+_.*|libc_start_main)"
              + "|(floor|ceil|trunc|rint|nearbyint|round|sqrt|fabs|copysign|fma|fmod)f?|_{0,2}environ"
              + "|f?l?stat(64)?|f?put(s|char|c)|fwrite|mem(cpy|move|set|cmp|chr)|str(len|cpy|cat|cmp|chr|ncpy)|abort|_Unwind_.*"
              + "|__(pthread_key_create|rawmemchr|strdup|finite|isinff?|isnanf?|fpclassifyf?|signbitf?|strtok_r)"
              + "|_ZT[VIST]+S.*|_ZSt(ls|\\d*__throw).*|_ZNK?S[os].*|_ZNK?St\\d+(__cxx11|basic_string|basic_ios).*"
              + "|_?Py(Unicode|Long|Float|Tuple|List|Dict|Set|Bytes|Bool|Slice)_[A-Za-z]+"
              + "|_ZNK?St\\d+(exception|bad_|logic_|runtime_|out_of_|length_).*|_Zd[la].*|_Zn[wa].*|__gxx_personality_v0|__cxa_.*|__gcc_.*");

  /// The place of a source file, and what the C++ library says.
  private static final Pattern OF_BUILD =
      Pattern.compile(
          "(?!.*://).*/.*\\.(rs|c|h|cc|cpp|cxx|hpp|pyx|pxd|pxi|py)\\b.*|basic_string::.*|vector::.*");

  private static final Pattern CARGO =
      Pattern.compile("(/root|/home/[^/]+)?/\\.cargo/(registry/src|git/checkouts)/[^/]+/");

  /// What the standard library of Rust reads.
  private static final Pattern OF_RUST =
      Pattern.compile("/proc/self/(maps|exe|cgroup|mountinfo)|/etc/localtime");

  /// The release of Cython that made the C code.
  private static final Pattern OF_CYTHON = Pattern.compile("_cython_\\d+(_\\w+)?\\.");

  /// Signs around a word are often no part of it, but numbers beside it.
  private static final Pattern SIGNS = Pattern.compile("^[^\\w/.$%~-]+|[^\\w/.)%~-]+$");

  private static final Pattern HOST =
      Pattern.compile("\\.(com|net|org|io|sh|dev|me|example)(/|:|$)");

  /// An address, a command or a file of the system.
  private static final Pattern REACHES_OUT =
      Pattern.compile(
          "(https?|[a-z]{2,4})://[\\w.-]*|/(bin|etc|tmp|home|proc|var)/[\\w./-]*"
              + "|[\\w.-]+\\.(com|net|org|io|sh|example)\\b");

  private static final Pattern RISKY =
      Pattern.compile(
          "system|popen|v?fork|clone3?|daemon|f?exec[lv]p?e?|execveat|posix_spawnp?|socket|connect|bind|listen|sendto|getaddrinfo|gethostbyname\\w*|dlm?open|mprotect|ptrace|memfd_create|PyRun_\\w+|Py_CompileString\\w*");
  private static final Pattern URL =
      Pattern.compile(
          "(?:https?|ftp|wss?)://(?:[\\w.:%-]{1,100}+@)?([\\w-]{1,63}+(?:\\.[\\w-]{1,63}+){1,10})");
  private static final Pattern TEXT = Pattern.compile("[ -~]{" + PART + ",}");
  private static final Pattern WORD = Pattern.compile("[!-~]{" + SHORTEST + ",}");

  private final Map<String, ElfSectionReader.Section> sections;
  private final ByteOrder order;
  private final boolean wide;

  private ElfSymbolAndStringComparer(byte[] content) throws IOException {
    sections = ElfSectionReader.sections(content);
    wide = content[4] == 2;
    order = content[5] == 2 ? ByteOrder.BIG_ENDIAN : ByteOrder.LITTLE_ENDIAN;
    requireLoaded(ByteBuffer.wrap(content).order(order));
  }

  /// Only people read the table of sections; what a system loads stands elsewhere, and must be the
  /// same.
  private void requireLoaded(ByteBuffer file) throws IOException {
    int headers = Math.toIntExact(wide ? file.getLong(32) : file.getInt(28));
    int size = file.getShort(wide ? 54 : 42);
    Set<ElfSectionReader.Section> placed = new HashSet<>();
    for (int i = 0; i < file.getShort(wide ? 56 : 44); i++) {
      int header = headers + i * size;
      long offset = wide ? file.getLong(header + 8) : file.getInt(header + 4);
      long address = wide ? file.getLong(header + 16) : file.getInt(header + 8);
      long length = wide ? file.getLong(header + 32) : file.getInt(header + 16);
      if (file.getInt(header) == LOADED) {
        sections.values().stream()
            .filter(section ->
                section.address - address == section.offset - offset
                    && section.offset >= offset
                    && (long) section.offset + section.content.length <= offset + length)
            .forEach(placed::add);
      } else if (file.getInt(header) == DYNAMIC
          && (offset != at(".dynamic").offset || address != at(".dynamic").address)) {
        throw new IOException("hides what is loaded");
      }
    }
    if (sections.values().stream()
        .anyMatch(section ->
            (section.flags & IN_MEMORY) != 0
                && section.content.length > 0
                && !placed.contains(section))) {
      throw new IOException("hides what is loaded");
    }
    ByteBuffer entries = content(".dynamic");
    while (entries.remaining() >= (wide ? 16 : 8)) {
      long tag = wide ? entries.getLong() : entries.getInt();
      long value = wide ? entries.getLong() : entries.getInt();
      if ((tag == STRINGS && value != at(".dynstr").address)
          || (tag == SYMBOLS && value != at(".dynsym").address)) {
        throw new IOException("hides what is loaded");
      }
    }
  }

  private ElfSectionReader.Section at(String section) throws IOException {
    ElfSectionReader.Section found = sections.get(section);
    if (found == null) {
      throw new IOException("has no section " + section);
    }
    return found;
  }

  /// What the first file has and the second does not explain, a line each; empty if they agree.
  public static List<String> unexplained(byte[] one, byte[] other) {
    try {
      return new ElfSymbolAndStringComparer(one).beyond(new ElfSymbolAndStringComparer(other));
    } catch (IOException | RuntimeException e) {
      return List.of("its machine code cannot be read: " + e.getMessage());
    }
  }

  /// The few traits of a file that rarely change from one honest release to the next.
  ///
  /// @param imports those that start processes, open sockets, or load or run other code
  public record Signs(
      boolean readable,
      Set<String> imports,
      Set<String> hosts,
      Set<String> libraries,
      int constructors) {}

  public static Signs signs(byte[] file) {
    try {
      ElfSymbolAndStringComparer code = new ElfSymbolAndStringComparer(file);
      return new Signs(
          true,
          code.symbols(false).stream()
              .filter(RISKY.asMatchPredicate())
              .collect(Collectors.toCollection(TreeSet::new)),
          URL.matcher(code.text(""))
              .results()
              .map(url -> url.group(1).toLowerCase(Locale.ROOT))
              .collect(Collectors.toCollection(TreeSet::new)),
          code.needed(),
          Stream.of(".init_array", ".preinit_array", ".ctors")
                  .mapToInt(name -> code.content(name).limit())
                  .sum()
              / (code.wide ? 8 : 4));
    } catch (IOException | RuntimeException _) {
      return new Signs(false, Set.of(), Set.of(), Set.of(), 0);
    }
  }

  /// The known libraries that are linked into a file, each with its version if it shows.
  public static Set<String> librariesIn(byte[] file) {
    try {
      return new ElfSymbolAndStringComparer(file).libraries();
    } catch (IOException | RuntimeException _) {
      return Set.of();
    }
  }

  /// The libraries that a file loads, without the C and C++ libraries.
  public static Set<String> neededBy(byte[] file) {
    try {
      return new ElfSymbolAndStringComparer(file).needed();
    } catch (IOException | RuntimeException _) {
      return Set.of();
    }
  }

  private List<String> beyond(ElfSymbolAndStringComparer other) {
    List<String> more = new ArrayList<>();
    add(more, "contains ", libraries(), other.libraries());
    add(more, "needs the library ", needed(), other.needed());
    add(more, "exports ", symbols(true), other.symbols(true));
    add(more, "imports ", symbols(false), other.symbols(false));
    add(more, "has a section of another kind: ", kinds(), other.kinds());
    BitSet known = other.parts();
    boolean rust = other.isOfRust();
    words().stream()
        .filter(word ->
            rust
                ? REACHES_OUT
                    .matcher(withoutRust(word))
                    .results()
                    .anyMatch(part -> !isMadeOf(part.group(), known))
                : !isMadeOf(word, known))
        .forEach(word -> more.add("has the text " + word));
    return more;
  }

  private Set<String> libraries() {
    String text = text(".dynstr");
    Set<String> found = new TreeSet<>();
    LIBRARIES.forEach((name, pattern) -> {
      Matcher library = pattern.matcher(text);
      if (library.find()) {
        found.add((name + " " + library.group(1)).strip());
      }
    });
    return found;
  }

  private static String withoutRust(String word) {
    return OF_RUST.matcher(CARGO.matcher(word).replaceAll("")).replaceAll("");
  }

  private static void add(List<String> more, String what, Set<String> one, Set<String> other) {
    one.stream()
        .filter(name -> !other.contains(name) && !OF_COMPILER.matcher(name).matches())
        .forEach(name -> more.add(what + name));
  }

  /// Whether another file has each part of a word, but for a few that lie over a seam: some
  /// compilers put texts together without anything between them, in any order.
  private static boolean isMadeOf(String word, BitSet known) {
    int seams = 0;
    int missing = 0;
    for (int i = 0; i + PART <= word.length(); i++) {
      if (known.get(part(word, i))) {
        missing = 0;
      } else if (missing++ == 0) {
        seams++;
      } else if (missing >= PART) {
        return false;
      }
    }
    return seams <= word.length() / LONG_ENOUGH;
  }

  private static int part(CharSequence text, int at) {
    return text.charAt(at) << 21
        | text.charAt(at + 1) << 14
        | text.charAt(at + 2) << 7
        | text.charAt(at + 3);
  }

  /// Every four characters in a row that its texts and instructions have, as the bits of a number.
  private BitSet parts() {
    BitSet parts = new BitSet(1 << 28);
    Matcher texts = TEXT.matcher(text(".text"));
    while (texts.find()) {
      String text = texts.group();
      for (int i = 0; i + PART <= text.length(); i++) {
        parts.set(part(text, i));
      }
    }
    return parts;
  }

  private ByteBuffer content(String section) {
    ElfSectionReader.Section found = sections.get(section);
    return ByteBuffer.wrap(found == null ? new byte[0] : found.content).order(order);
  }

  private Set<String> needed() {
    ByteBuffer entries = content(".dynamic");
    Set<String> needed = new TreeSet<>();
    while (entries.remaining() >= (wide ? 16 : 8)) {
      long tag = wide ? entries.getLong() : entries.getInt();
      long value = wide ? entries.getLong() : entries.getInt();
      if (tag == NEEDED) {
        // The system has a library by its first number alone.
        String library =
            BundledLibrary.originalName(name((int) value))
                .replaceFirst("(\\.so\\.\\d+)[.0-9a-z]+$", "$1");
        if (!SYSTEM_LIBRARY.matcher(library).matches()) {
          needed.add(library);
        }
      } else if ((tag == RPATH || tag == RUNPATH)
          && !GRAFTED_FOLDER.matcher(name((int) value)).matches()) {
        needed.add("path " + name((int) value));
      }
    }
    return needed;
  }

  /// @param defined whether they are the file's own, or another's
  private Set<String> symbols(boolean defined) {
    ByteBuffer entries = content(".dynsym");
    int size = wide ? 24 : 16;
    Set<String> symbols = new TreeSet<>();
    for (int at = size; at + size <= entries.limit(); at += size) {
      boolean isDefined = entries.getShort(at + (wide ? 6 : 14)) != 0;
      boolean weak = entries.get(at + (wide ? 4 : 12)) >> 4 == WEAK; // each file may have its own
      String name = name(entries.getInt(at));
      if (isDefined == defined && !(weak && defined) && !name.isEmpty()) {
        symbols.add(name.replaceFirst("^__(\\w+)_chk$", "$1")); // the same function, with checks
      }
    }
    return symbols;
  }

  private String name(int start) {
    return ElfSectionReader.name(content(".dynstr").array(), start, Integer.MAX_VALUE);
  }

  /// Code that can be written, and data that can be run.
  private Set<String> kinds() {
    return sections.entrySet().stream()
        .filter(section -> (section.getValue().flags & (WRITE | EXECUTE)) == (WRITE | EXECUTE))
        .map(section -> section.getKey() + ", which can be written and run")
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /// Each release of Rust puts texts of its own into every file.
  private boolean isOfRust() {
    return new String(content(".comment").array(), StandardCharsets.ISO_8859_1).contains("rustc ");
  }

  /// @param also one more section
  private String text(String also) {
    StringBuilder text = new StringBuilder();
    sections.forEach((name, section) -> {
      if (name.equals(also) || isData(name, section)) {
        text.append(new String(section.content, StandardCharsets.ISO_8859_1)).append('\0');
      }
    });
    return text.toString();
  }

  private static boolean isData(String name, ElfSectionReader.Section section) {
    return (section.flags & (IN_MEMORY | EXECUTE)) == IN_MEMORY && !TABLES.matcher(name).matches();
  }

  /// The words of its texts, without places of the build.
  private Set<String> words() {
    return WORD.matcher(text(""))
        .results()
        .map(word -> SIGNS.matcher(word.group()).replaceAll(""))
        .filter(word ->
            word.length() >= SHORTEST
                && isText(word)
                && !OF_CYTHON.matcher(word).find()
                && (word.length() > LONGEST_PLACE
                    || !OF_BUILD.matcher(word).matches()
                    || HOST.matcher(word).find()))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /// Numbers look like words now and then, though not like readable ones.
  private static boolean isText(String word) {
    return 3 * word.chars().filter(Character::isLetterOrDigit).count() >= 2L * word.length();
  }
}
