package org.asaman.proof.check.content;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.model.FileRole;

/// Recognises machine code for Linux, macOS, Windows and WebAssembly, and where a build may put it.
final class NativeFiles {
  private static final Pattern NAME =
      Pattern.compile("(?i).*\\.(so(\\.\\d[\\d.]*)?|pyd|dll|dylib|exe|a|lib)|[^.]+");
  private static final Pattern SOURCE =
      Pattern.compile("(?i)\\.(c|cc|cpp|cxx|m|mm|rs|pyx|go|f|f90|zig|cu|nim)$");
  private static final List<String> MAGIC =
      List.of(
          "7f454c46",
          "cffaedfe",
          "cefaedfe",
          "cafebabe",
          "cafebabf",
          "0061736d",
          "213c617263683e0a");
  private static final int PE_OFFSET = 0x3c;

  private final Layout layout;
  private final BuildFiles build;
  private final WheelName name;
  private final boolean compiles;

  NativeFiles(WheelName name, SdistFiles sdist, Layout layout) {
    this.name = name;
    this.layout = layout;
    build = sdist.buildFiles();
    compiles =
        name.tags().stream().noneMatch(tag -> tag.platform().equals("any"))
            && !build.uses("flit|uv_build")
            && (Stream.of(
                        "mypycify",
                        "hatch-mypyc",
                        "cythonize",
                        "Cython",
                        "cython",
                        "cffi_modules",
                        "ext_modules")
                    .anyMatch(build::mentions)
                || sdist
                    .below("")
                    .filter(SOURCE.asPredicate())
                    .anyMatch(path -> !Layout.isTestOrSample(path)));
  }

  /// Both name and header must fit: a Python module can start with `MZ` too.
  static boolean isMachineCode(WheelFiles wheel, String path) {
    if (!NAME.matcher(FilePaths.name(path)).matches()) {
      return false;
    }
    byte[] head = wheel.head(path, 4096);
    String text = Content.text(head);
    if (head.length < PE_OFFSET + 4 || text.indexOf(0) < 0) {
      return false;
    }
    return text.startsWith("MZ")
        ? text.startsWith(
            "PE\0\0", ByteBuffer.wrap(head).order(ByteOrder.LITTLE_ENDIAN).getInt(PE_OFFSET))
        : MAGIC.stream().anyMatch(HexFormat.of().formatHex(head, 0, 8)::startsWith);
  }

  /// Whether the project compiles anything, and this is a place of its own.
  boolean isExpected(String installed) {
    String top = FilePaths.topName(installed);
    return compiles
        && !FileRole.runsAtStart(installed)
        && (layout.owns(installed)
            || isLibrary(installed)
            || installed.startsWith(".data/scripts/")
            || installed.matches("[^/]*__mypyc\\.[^/]+|[^/]+\\.dll")
            || (top.startsWith("_") && build.mentions(top)));
  }

  /// Whether a file is in the folder that auditwheel, delocate or delvewheel adds.
  boolean isLibrary(String installed) {
    String folder = ProjectName.normalise(FilePaths.folder(installed));
    return folder.equals(name.name() + "-libs/") || folder.equals(name.name() + "-dylibs/");
  }
}
