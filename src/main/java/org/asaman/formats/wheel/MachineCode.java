package org.asaman.formats.wheel;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.regex.Pattern;

/// Recognizes machine code by a file's name or first bytes. Each method matches slightly different
/// files, so replacing one method with another changes which files pass a check.
public final class MachineCode {
  private static final int MAX_NAME_BYTES = 255;

  static final Pattern EXTENSION_SUFFIX_PATTERN =
      Pattern.compile("(\\.(abi3t?(-[\\w-]+)?|cp[\\w-]+|pypy[\\w-]+))?\\.(so|pyd)$");

  private static final Pattern LIBRARY_SUFFIX_PATTERN =
      Pattern.compile("\\.(so|pyd|dll|dylib)(\\.[0-9.]+)?$");
  private static final Pattern LINKABLE_LIBRARY_PATTERN =
      Pattern.compile(".*\\.(so(\\.[\\d.]+)?|dylib|dll|pyd|a)");
  private static final Pattern BINARY_PATH_PATTERN =
      Pattern.compile(
          "(?is).*\\.(so(\\.\\d[\\w.+-]*)?|pyd|dll|dylib|exe|a|lib)|(.*/)?[^./]+|[^/]+\\.(dy)?libs/[^/]+");
  private static final Pattern PYTHON_FILE_PATTERN =
      Pattern.compile("(?is).*\\.(py[cwz]?|pth|start)");

  private static final byte[] ELF_MAGIC = {0x7f, 'E', 'L', 'F'};
  private static final List<String> BINARY_MAGIC_NUMBERS_HEX =
      List.of(
          "7f454c46",
          "cffaedfe",
          "cefaedfe",
          "cafebabe",
          "cafebabf",
          "0061736d",
          "213c617263683e0a");
  private static final int HEADER_BYTES = 4096;
  private static final int PE_HEADER_POINTER_OFFSET = 0x3c;

  private MachineCode() {}

  /// Returns true if the content starts with the magic number of ELF, Linux's binary format.
  public static boolean isElf(byte[] content) {
    return Arrays.equals(Arrays.copyOf(content, ELF_MAGIC.length), ELF_MAGIC);
  }

  /// Returns true if the stream starts with the ELF magic number. Consumes up to four bytes.
  public static boolean isElf(InputStream content) throws IOException {
    return isElf(content.readNBytes(ELF_MAGIC.length));
  }

  /// Returns true if both the file's name and its header identify a Linux, macOS, Windows or
  /// WebAssembly binary. Unlike [#isElf], it is false for an ELF file named `a.txt`.
  ///
  /// @param headerReader reads up to the given number of bytes from the start of the file
  public static boolean hasBinaryNameAndHeader(String path, IntFunction<byte[]> headerReader) {
    // The header alone is not enough: a Python module that starts with `MZ = 1` has the magic
    // number of a Windows binary.
    if (!BINARY_PATH_PATTERN.matcher(path).matches()
        || PYTHON_FILE_PATTERN.matcher(path).matches()) {
      return false;
    }
    return hasBinaryHeader(headerReader.apply(HEADER_BYTES));
  }

  /// Returns true if the content starts like a Linux, macOS, Windows or WebAssembly binary.
  public static boolean hasBinaryHeader(byte[] content) {
    byte[] headerBytes = Arrays.copyOf(content, Math.min(content.length, HEADER_BYTES));
    String headerText = new String(headerBytes, ISO_8859_1);
    if (headerBytes.length < PE_HEADER_POINTER_OFFSET + 4 || headerText.indexOf(0) < 0) {
      return false;
    }
    return headerText.startsWith("MZ")
        ? headerText.startsWith(
            "PE\0\0",
            ByteBuffer.wrap(headerBytes)
                .order(ByteOrder.LITTLE_ENDIAN)
                .getInt(PE_HEADER_POINTER_OFFSET))
        : BINARY_MAGIC_NUMBERS_HEX.stream()
            .anyMatch(HexFormat.of().formatHex(headerBytes, 0, 8)::startsWith);
  }

  /// Returns true for a name that ends in `.so` or `.pyd`.
  public static boolean isExtensionModule(String path) {
    return EXTENSION_SUFFIX_PATTERN.matcher(path).find();
  }

  /// Returns true for an abi3 module with the platform in its file name, which only Python 3.15 and
  /// later can import.
  public static boolean needsPython315(String path) {
    return path.matches(".*\\.abi3-[\\w-]+\\.so");
  }

  /// Returns true for the name of a shared library on any system, with or without a version.
  public static boolean hasLibraryName(String path) {
    return LIBRARY_SUFFIX_PATTERN.matcher(path).find();
  }

  /// Like [#hasLibraryName], but false for a name with a version, such as `libz.so.1`.
  static boolean hasUnversionedLibraryName(String path) {
    return hasLibraryName(path.substring(Math.max(0, path.lastIndexOf('.'))));
  }

  /// Returns true for a shared or static library name, such as `libz.so.1`, `z.dll` or `libz.a`. A
  /// version suffix is accepted only after `.so`.
  public static boolean hasSharedOrStaticLibraryName(String path) {
    return LINKABLE_LIBRARY_PATTERN.matcher(path).matches();
  }

  /// Like [#hasUnversionedLibraryName], but also true for `tool.exe`.
  public static boolean hasLibraryOrProgramName(String path) {
    return path.matches(".*\\.(so|pyd|dll|dylib|exe)");
  }

  /// Turns `a.abi3.so` or `a.cpython-314-x86_64-linux-gnu.so` into `a.so`.
  public static String withoutAbiTag(String path) {
    return EXTENSION_SUFFIX_PATTERN.matcher(path).replaceFirst(".so");
  }

  /// Passes on each C string of an ELF file that could be a name. Other files have none.
  public static void readElfStrings(InputStream content, Consumer<String> consumer)
      throws IOException {
    if (!isElf(content)) {
      return;
    }
    StringBuilder text = new StringBuilder();
    byte[] buffer = new byte[1 << 16];
    for (int length = content.read(buffer); length >= 0; length = content.read(buffer)) {
      for (int i = 0; i < length; i++) {
        if (buffer[i] > ' ' && text.length() < MAX_NAME_BYTES) {
          text.append((char) buffer[i]);
        } else {
          if (buffer[i] == 0 && text.length() > "lib.so".length()) {
            consumer.accept(text.toString());
          }
          text.setLength(0);
        }
      }
    }
  }
}
