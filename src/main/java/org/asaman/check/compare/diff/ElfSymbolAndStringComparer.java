package org.asaman.check.compare.diff;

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
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.wheel.BundledLibrary;
import org.asaman.formats.wheel.ElfSectionReader;
import org.asaman.gate.facts.VerificationMessageFormatter;

/// Compares ELF files by properties that do not depend on the compiler: exports, imports, needed
/// libraries, section permissions and strings.
///
/// Two files that match in these properties may still behave differently.
public final class ElfSymbolAndStringComparer {
  private static final int PT_LOAD = 1;
  private static final int PT_DYNAMIC = 2;
  private static final int DT_STRTAB = 5;
  private static final int DT_SYMTAB = 6;
  private static final int DT_NEEDED = 1;
  private static final int DT_RPATH = 15;
  private static final int DT_RUNPATH = 29;
  private static final int STB_WEAK = 2;
  private static final int SHF_WRITE = 1;
  private static final int SHF_ALLOC = 2;
  private static final int SHF_EXECINSTR = 4;

  /// The minimum number of consecutive printable characters that count as a word in a binary.
  private static final int MIN_WORD_CHARS = 6;

  private static final int NGRAM_CHARS = 4;

  /// A longer word counts as data, even if it looks like the path of a source file.
  private static final int MAX_SOURCE_PATH_CHARS = 4096;

  /// Matches the names of sections that hold compiler and linker tables rather than the program's
  /// strings.
  private static final Pattern TOOLCHAIN_SECTION =
      Pattern.compile(
          "\\.(dynamic|dynstr|dynsym|hash|interp|gcc_except_table|(gnu|rela?|eh_frame|note|got|plt|init|fini|ctors|dtors)\\b.*)");

  private static final int CHARS_PER_TOLERATED_JOIN = 9;

  /// Matches the file names of the C and C++ runtime libraries, such as `libc.so.6`.
  private static final Pattern C_RUNTIME_LIBRARY =
      Pattern.compile("lib(c|m|dl|rt|util|pthread|gcc_s|stdc\\+\\+)\\.so\\.\\d+|ld-linux.*");

  /// The patterns that detect a statically linked library in a binary, by library name. Group 1
  /// captures the library's version, if available.
  private static final Map<String, Pattern> LIBRARY_SIGNATURES =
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

  /// Limits how many components a file full of version texts can add to an SBOM.
  private static final int MAX_TEXTS_PER_LIBRARY = 100;

  private static final Pattern BUNDLED_LIBRARY_RPATH =
      Pattern.compile("\\$ORIGIN/(\\.\\./)*[\\w.-]+\\.libs");

  /// Matches symbols whose presence depends on the compiler, libc or Cython rather than on the
  /// source code.
  private static final Pattern TOOLCHAIN_SYMBOL =
      Pattern.compile(
          "_(init|fini|edata|end|start|ITM_.*|_gmon_start__|_cxa_finalize|_bss_start|Jv_.*)"
              + "|__(stack_chk_fail|[fl]?x?stat(at)?(64)?|errno_location|isoc\\d+_.*|libc_start_main)"
              + "|(floor|ceil|trunc|rint|nearbyint|round|sqrt|fabs|copysign|fma|fmod)f?|_{0,2}environ"
              + "|f?l?stat(64)?|f?put(s|char|c)|fwrite|mem(cpy|move|set|cmp|chr)|str(len|cpy|cat|cmp|chr|ncpy)|abort|_Unwind_.*"
              + "|__(pthread_key_create|rawmemchr|strdup|finite|isinff?|isnanf?|fpclassifyf?|signbitf?|strtok_r)"
              + "|_ZT[VIST]+S.*|_ZSt(ls|\\d*__throw).*|_ZNK?S[os].*|_ZNK?St\\d+(__cxx11|basic_string|basic_ios).*"
              + "|_?Py(Unicode|Long|Float|Tuple|List|Dict|Set|Bytes|Bool|Slice)_[A-Za-z]+"
              + "|_ZNK?St\\d+(exception|bad_|logic_|runtime_|out_of_|length_).*|_Zd[la].*|_Zn[wa].*|__gxx_personality_v0|__cxa_.*|__gcc_.*");

  /// Matches strings that vary between builds: source file paths and error messages of the C++
  /// standard library.
  private static final Pattern BUILD_DEPENDENT_STRING =
      Pattern.compile(
          "(?!.*://).*/.*\\.(rs|c|h|cc|cpp|cxx|hpp|pyx|pxd|pxi|py)\\b.*|basic_string::.*|vector::.*");

  private static final Pattern CARGO_PATH_PREFIX =
      Pattern.compile("(/root|/home/[^/]+)?/\\.cargo/(registry/src|git/checkouts)/[^/]+/");

  /// Matches system paths that Rust's standard library embeds in binaries, and that are therefore
  /// not suspicious.
  private static final Pattern RUST_STDLIB_SYSTEM_PATH =
      Pattern.compile("/proc/self/(maps|exe|cgroup|mountinfo)|/etc/localtime");

  /// Matches the Cython version embedded in generated code, such as `_cython_3_0_11.`.
  private static final Pattern CYTHON_VERSION_MARKER = Pattern.compile("_cython_\\d+(_\\w+)?\\.");

  /// Matches the leading and trailing punctuation of a word, such as `@` and `!` in `@hello!`.
  private static final Pattern SURROUNDING_PUNCTUATION =
      Pattern.compile("^[^\\w/.$%~-]+|[^\\w/.)%~-]+$");

  private static final Pattern TOP_LEVEL_DOMAIN =
      Pattern.compile("\\.(com|net|org|io|sh|dev|me|example)(/|:|$)");

  /// Matches a URL, a host name, or a system path such as `/bin/sh`.
  private static final Pattern EXTERNAL_RESOURCE =
      Pattern.compile(
          "(https?|[a-z]{2,4})://[\\w.-]*|/(bin|etc|tmp|home|proc|var)/[\\w./-]*"
              + "|[\\w.-]+\\.(com|net|org|io|sh|example)\\b");

  private static final Pattern RISKY_IMPORT =
      Pattern.compile(
          "system|popen|v?fork|clone3?|daemon|f?exec[lv]p?e?|execveat|posix_spawnp?|socket|connect|bind|listen|sendto|getaddrinfo|gethostbyname\\w*|dlm?open|mprotect|ptrace|memfd_create|PyRun_\\w+|Py_CompileString\\w*");
  private static final Pattern URL =
      Pattern.compile(
          "(?:https?|ftp|wss?)://(?:[\\w.:%-]{1,100}+@)?([\\w-]{1,63}+(?:\\.[\\w-]{1,63}+){1,10})");
  private static final Pattern PRINTABLE_STRING = Pattern.compile("[ -~]{" + NGRAM_CHARS + ",}");
  private static final Pattern WORD = Pattern.compile("[!-~]{" + MIN_WORD_CHARS + ",}");

  private final Map<String, ElfSectionReader.Section> sections;
  private final ByteOrder byteOrder;
  private final boolean is64Bit;

  private ElfSymbolAndStringComparer(byte[] content) throws IOException {
    JvmHeapTrimmer.collectGarbageIfHeapGrew();
    sections = ElfSectionReader.readSections(content);
    is64Bit = content[4] == 2;
    byteOrder = content[5] == 2 ? ByteOrder.BIG_ENDIAN : ByteOrder.LITTLE_ENDIAN;
    requireSectionsMatchSegments(ByteBuffer.wrap(content).order(byteOrder));
  }

  /// Throws if the section headers disagree with the segments that are loaded into memory. The
  /// loader ignores section headers, so forged ones could hide code from this comparison.
  private void requireSectionsMatchSegments(ByteBuffer file) throws IOException {
    int programHeadersOffset = Math.toIntExact(is64Bit ? file.getLong(32) : file.getInt(28));
    int entrySize = file.getShort(is64Bit ? 54 : 42);
    Set<ElfSectionReader.Section> loadedSections = new HashSet<>();
    for (int i = 0; i < file.getShort(is64Bit ? 56 : 44); i++) {
      int headerOffset = programHeadersOffset + i * entrySize;
      long offset = is64Bit ? file.getLong(headerOffset + 8) : file.getInt(headerOffset + 4);
      long address = is64Bit ? file.getLong(headerOffset + 16) : file.getInt(headerOffset + 8);
      long length = is64Bit ? file.getLong(headerOffset + 32) : file.getInt(headerOffset + 16);
      if (file.getInt(headerOffset) == PT_LOAD) {
        sections.values().stream()
            .filter(section ->
                section.address - address == section.offset - offset
                    && section.offset >= offset
                    && (long) section.offset + section.content.length <= offset + length)
            .forEach(loadedSections::add);
      } else if (file.getInt(headerOffset) == PT_DYNAMIC
          && (offset != requireSection(".dynamic").offset
              || address != requireSection(".dynamic").address)) {
        throw new IOException("hides what is loaded");
      }
    }
    if (sections.values().stream()
        .anyMatch(section ->
            (section.flags & SHF_ALLOC) != 0
                && section.content.length > 0
                && !loadedSections.contains(section))) {
      throw new IOException("hides what is loaded");
    }
    ByteBuffer entries = readSection(".dynamic");
    while (entries.remaining() >= (is64Bit ? 16 : 8)) {
      long tag = is64Bit ? entries.getLong() : entries.getInt();
      long value = is64Bit ? entries.getLong() : entries.getInt();
      if ((tag == DT_STRTAB && value != requireSection(".dynstr").address)
          || (tag == DT_SYMTAB && value != requireSection(".dynsym").address)) {
        throw new IOException("hides what is loaded");
      }
    }
  }

  private ElfSectionReader.Section requireSection(String sectionName) throws IOException {
    ElfSectionReader.Section section = sections.get(sectionName);
    if (section == null) {
      throw new IOException("has no section " + sectionName);
    }
    return section;
  }

  /// Describes the libraries, symbols, strings and writable code that `elfFile` has but
  /// `referenceElfFile` lacks. An example message is `imports fopen`.
  public static List<String> findAdditions(byte[] elfFile, byte[] referenceElfFile) {
    try {
      return new ElfSymbolAndStringComparer(elfFile)
          .findAdditionsOver(new ElfSymbolAndStringComparer(referenceElfFile));
    } catch (IOException | RuntimeException e) {
      return List.of(VerificationMessageFormatter.UNREADABLE_CODE_PREFIX + e.getMessage());
    }
  }

  /// The properties of an ELF file in which a change between releases may indicate malicious code.
  ///
  /// @param readable false if the file could not be parsed
  /// @param riskyImports the imported functions that run code or use the network, such as `system`
  ///   and `connect`
  /// @param hosts the host names of the URLs in the file
  /// @param libraries the shared libraries that the file loads
  /// @param constructorCount the number of functions that run automatically when the file is loaded
  public record RiskIndicators(
      boolean readable,
      Set<String> riskyImports,
      Set<String> hosts,
      Set<String> libraries,
      int constructorCount) {}

  public static RiskIndicators scanRiskIndicators(byte[] file) {
    try {
      ElfSymbolAndStringComparer elf = new ElfSymbolAndStringComparer(file);
      return new RiskIndicators(
          true,
          elf.readDynamicSymbols(false).stream()
              .filter(RISKY_IMPORT.asMatchPredicate())
              .collect(Collectors.toCollection(TreeSet::new)),
          URL.matcher(elf.concatenateDataSections(""))
              .results()
              .map(url -> url.group(1).toLowerCase(Locale.ROOT))
              .collect(Collectors.toCollection(TreeSet::new)),
          elf.readNeededLibraries(),
          Stream.of(".init_array", ".preinit_array", ".ctors")
                  .mapToInt(name -> elf.readSection(name).limit())
                  .sum()
              / (elf.is64Bit ? 8 : 4));
    } catch (IOException | RuntimeException _) {
      return new RiskIndicators(false, Set.of(), Set.of(), Set.of(), 0);
    }
  }

  /// Returns the well-known libraries that are statically linked into an ELF file, with the version
  /// if detectable, such as `zlib 1.3.1`.
  public static Set<String> findStaticLibraries(byte[] file) {
    return readOrEmpty(file, ElfSymbolAndStringComparer::detectStaticLibraries);
  }

  /// Like [#findStaticLibraries], but lists each version if the file has several copies of a
  /// library.
  public static Set<String> findAllStaticLibraries(byte[] file) {
    return readOrEmpty(file, elf -> elf.detectStaticLibraries(MAX_TEXTS_PER_LIBRARY));
  }

  /// Returns the shared libraries that an ELF file needs beyond the C and C++ runtime, such as
  /// `libz.so.1`. The result also includes any custom RPATH, such as `path /opt/lib`.
  public static Set<String> findNeededLibraries(byte[] file) {
    return readOrEmpty(file, ElfSymbolAndStringComparer::readNeededLibraries);
  }

  private static Set<String> readOrEmpty(
      byte[] file, Function<ElfSymbolAndStringComparer, Set<String>> reader) {
    try {
      return reader.apply(new ElfSymbolAndStringComparer(file));
    } catch (IOException | RuntimeException _) {
      return Set.of();
    }
  }

  private List<String> findAdditionsOver(ElfSymbolAndStringComparer reference) {
    List<String> additions = new ArrayList<>();
    reportExtraNames(
        additions, "contains ", detectStaticLibraries(), reference.detectStaticLibraries());
    reportExtraNames(
        additions, "needs the library ", readNeededLibraries(), reference.readNeededLibraries());
    reportExtraNames(
        additions, "exports ", readDynamicSymbols(true), reference.readDynamicSymbols(true));
    reportExtraNames(
        additions, "imports ", readDynamicSymbols(false), reference.readDynamicSymbols(false));
    reportExtraNames(
        additions,
        "has a section of another kind: ",
        describeWritableCodeSections(),
        reference.describeWritableCodeSections());
    BitSet knownNgrams = reference.collectNgrams();
    // Each Rust version embeds different strings, so compare only URLs, host names and system paths
    // in a Rust binary.
    boolean isRust = reference.isCompiledByRust();
    extractWords().stream()
        .filter(word ->
            isRust
                ? EXTERNAL_RESOURCE
                    .matcher(stripRustPaths(word))
                    .results()
                    .anyMatch(match -> !hasMostlyKnownNgrams(match.group(), knownNgrams))
                : !hasMostlyKnownNgrams(word, knownNgrams))
        .forEach(word -> additions.add("has the text " + word));
    return additions;
  }

  private Set<String> detectStaticLibraries() {
    return detectStaticLibraries(/* maxTextsPerLibrary= */ 1);
  }

  private Set<String> detectStaticLibraries(int maxTextsPerLibrary) {
    String text = concatenateDataSections(".dynstr");
    Set<String> libraries = new TreeSet<>();
    LIBRARY_SIGNATURES.forEach((name, pattern) -> {
      Matcher matcher = pattern.matcher(text);
      for (int i = 0; i < maxTextsPerLibrary && matcher.find(); i++) {
        libraries.add((name + " " + matcher.group(1)).strip());
      }
    });
    return libraries;
  }

  private static String stripRustPaths(String word) {
    return RUST_STDLIB_SYSTEM_PATH
        .matcher(CARGO_PATH_PREFIX.matcher(word).replaceAll(""))
        .replaceAll("");
  }

  private static void reportExtraNames(
      List<String> additions, String messagePrefix, Set<String> names, Set<String> referenceNames) {
    names.stream()
        .filter(name -> !referenceNames.contains(name) && !TOOLCHAIN_SYMBOL.matcher(name).matches())
        .forEach(name -> additions.add(messagePrefix + name));
  }

  /// Returns true if `knownNgrams` contains the 4-character substrings (n-grams) of `word`, apart
  /// from a few short gaps.
  private static boolean hasMostlyKnownNgrams(String word, BitSet knownNgrams) {
    // Some compilers join string literals in any order without separators. Sequences that span a
    // join are unknown, so tolerate a few short runs of misses. For example, an 18-character word
    // may contain two joins.
    int joinCount = 0;
    int consecutiveMisses = 0;
    for (int i = 0; i + NGRAM_CHARS <= word.length(); i++) {
      if (knownNgrams.get(encodeNgram(word, i))) {
        consecutiveMisses = 0;
      } else if (consecutiveMisses++ == 0) {
        joinCount++;
      } else if (consecutiveMisses >= NGRAM_CHARS) {
        return false;
      }
    }
    return joinCount <= word.length() / CHARS_PER_TOLERATED_JOIN;
  }

  private static int encodeNgram(CharSequence text, int index) {
    return text.charAt(index) << 21
        | text.charAt(index + 1) << 14
        | text.charAt(index + 2) << 7
        | text.charAt(index + 3);
  }

  /// Returns the set of all printable 4-character sequences (n-grams) in the binary. [#encodeNgram]
  /// gives the bit index of a sequence.
  private BitSet collectNgrams() {
    BitSet ngrams = new BitSet(1 << 28);
    Matcher matcher = PRINTABLE_STRING.matcher(concatenateDataSections(".text"));
    while (matcher.find()) {
      String text = matcher.group();
      for (int i = 0; i + NGRAM_CHARS <= text.length(); i++) {
        ngrams.set(encodeNgram(text, i));
      }
    }
    return ngrams;
  }

  private ByteBuffer readSection(String sectionName) {
    ElfSectionReader.Section section = sections.get(sectionName);
    return ByteBuffer.wrap(section == null ? new byte[0] : section.content).order(byteOrder);
  }

  private Set<String> readNeededLibraries() {
    ByteBuffer entries = readSection(".dynamic");
    Set<String> libraries = new TreeSet<>();
    while (entries.remaining() >= (is64Bit ? 16 : 8)) {
      long tag = is64Bit ? entries.getLong() : entries.getInt();
      long value = is64Bit ? entries.getLong() : entries.getInt();
      if (tag == DT_NEEDED) {
        // Keep only the major version, as system library names do: libz.so.1.3 becomes libz.so.1.
        String library =
            BundledLibrary.originalName(readDynamicString((int) value))
                .replaceFirst("(\\.so\\.\\d+)[.0-9a-z]+$", "$1");
        // Leave out the C and C++ runtime libraries, because they vary by system. For example,
        // newer glibc versions merge `libpthread` into `libc`.
        if (!C_RUNTIME_LIBRARY.matcher(library).matches()) {
          libraries.add(library);
        }
      } else if ((tag == DT_RPATH || tag == DT_RUNPATH)
          && !BUNDLED_LIBRARY_RPATH.matcher(readDynamicString((int) value)).matches()) {
        libraries.add("path " + readDynamicString((int) value));
      }
    }
    return libraries;
  }

  /// Returns the exported symbol names if `selectExports` is true, and the imported symbol names
  /// otherwise.
  private Set<String> readDynamicSymbols(boolean selectExports) {
    ByteBuffer entries = readSection(".dynsym");
    int entrySize = is64Bit ? 24 : 16;
    Set<String> symbols = new TreeSet<>();
    for (int entryOffset = entrySize;
        entryOffset + entrySize <= entries.limit();
        entryOffset += entrySize) {
      boolean isDefined = entries.getShort(entryOffset + (is64Bit ? 6 : 14)) != 0;
      // Weak definitions vary between builds.
      boolean isWeak = entries.get(entryOffset + (is64Bit ? 4 : 12)) >> 4 == STB_WEAK;
      String name = readDynamicString(entries.getInt(entryOffset));
      if (isDefined == selectExports && !(isWeak && selectExports) && !name.isEmpty()) {
        // Treat a fortified function such as __memcpy_chk as plain memcpy.
        symbols.add(name.replaceFirst("^__(\\w+)_chk$", "$1"));
      }
    }
    return symbols;
  }

  private String readDynamicString(int start) {
    return ElfSectionReader.readCString(readSection(".dynstr").array(), start, Integer.MAX_VALUE);
  }

  /// Returns a description of each section that is both writable and executable.
  private Set<String> describeWritableCodeSections() {
    return sections.entrySet().stream()
        .filter(section ->
            (section.getValue().flags & (SHF_WRITE | SHF_EXECINSTR)) == (SHF_WRITE | SHF_EXECINSTR))
        .map(section -> section.getKey() + ", which can be written and run")
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private boolean isCompiledByRust() {
    return new String(readSection(".comment").array(), StandardCharsets.ISO_8859_1)
        .contains("rustc ");
  }

  /// Returns the contents of the ELF data sections as one NUL-separated string.
  ///
  /// @param extraSectionName a non-data section to include too, such as `.text`; empty for none
  private String concatenateDataSections(String extraSectionName) {
    StringBuilder text = new StringBuilder();
    sections.forEach((name, section) -> {
      if (name.equals(extraSectionName) || isDataSection(name, section)) {
        text.append(new String(section.content, StandardCharsets.ISO_8859_1)).append('\0');
      }
    });
    return text.toString();
  }

  private static boolean isDataSection(String name, ElfSectionReader.Section section) {
    return (section.flags & (SHF_ALLOC | SHF_EXECINSTR)) == SHF_ALLOC
        && !TOOLCHAIN_SECTION.matcher(name).matches();
  }

  /// Returns the readable words in the data sections, except build-dependent ones such as source
  /// file paths.
  private Set<String> extractWords() {
    // Short words are unreliable: random bytes can spell them, and compilers may store them inside
    // instructions instead of in a data section.
    return WORD.matcher(concatenateDataSections(""))
        .results()
        // Punctuation around a word is often binary data that happens to be printable.
        .map(match -> SURROUNDING_PUNCTUATION.matcher(match.group()).replaceAll(""))
        .filter(word ->
            word.length() >= MIN_WORD_CHARS
                && looksLikeText(word)
                && !CYTHON_VERSION_MARKER.matcher(word).find()
                && (word.length() > MAX_SOURCE_PATH_CHARS
                    || !BUILD_DEPENDENT_STRING.matcher(word).matches()
                    || TOP_LEVEL_DOMAIN.matcher(word).find()))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /// Returns true if at least two thirds of the characters are letters or digits. This filters out
  /// binary data that happens to be printable.
  private static boolean looksLikeText(String word) {
    return 3 * word.chars().filter(Character::isLetterOrDigit).count() >= 2L * word.length();
  }
}
