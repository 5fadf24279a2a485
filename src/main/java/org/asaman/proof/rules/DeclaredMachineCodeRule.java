package org.asaman.proof.rules;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.WheelTag;
import org.asaman.proof.model.FileExecutionRisk;
import org.asaman.proof.project.DeclaredCompileTargets;
import org.asaman.proof.project.PredictedWheelContents;
import org.asaman.proof.tree.ArchiveMemberPaths;
import org.asaman.proof.tree.FileContentClassifier;
import org.asaman.proof.tree.FileTree;

/// Machine code where the project declares something to compile. Its content is not checked.
public final class DeclaredMachineCodeRule implements HarmlessDifferenceRule {
  private static final Pattern NAME =
      Pattern.compile(
          "(?is).*\\.(so(\\.\\d[\\w.+-]*)?|pyd|dll|dylib|exe|a|lib)|(.*/)?[^./]+|[^/]+\\.(dy)?libs/[^/]+");
  private static final Pattern PYTHON = Pattern.compile("(?is).*\\.(py[cwz]?|pth|start)");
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

  @Override
  public boolean explains(PublishedAndExpectedFileTrees sides, String path) {
    PredictedWheelContents plan = sides.project().plan();
    DeclaredCompileTargets compiled = plan.compiled();
    if (!compiled.anything()
        || FileExecutionRisk.runsAtStart(path)
        || sides.wheel.orElseThrow().tags().stream().anyMatch(WheelTag::isAnyPlatform)) {
      return false;
    }
    boolean named = ArchiveMemberPaths.module(path).filter(compiled::hasModule).isPresent();
    if (sides.isDropped(path)) {
      return named
          && sides
              .rivals(path)
              .anyMatch(other -> sides.found.has(other) && isMachineCode(sides.found, other));
    }
    if (sides.expected.has(path) || !isMachineCode(sides.found, path)) {
      return false;
    }
    if (named) {
      return true;
    }
    if (sides
            .rivals(path)
            .anyMatch(other -> sides.expected.has(other) || !other.matches(".*\\.(so|pyd)"))
        || sides.hidesFolder(path)) {
      return false;
    }
    String top = ArchiveMemberPaths.topName(path);
    boolean own = plan.owns(path) || sides.isProjectName(top);
    if (path.startsWith(".data/scripts/")) {
      String name = ArchiveMemberPaths.topName(ArchiveMemberPaths.name(path));
      return compiled.hasProgram(name)
          || (compiled.isUnnamed()
              && (ProjectName.normalize(name).startsWith(sides.release().name().value())
                  || sides.project().code().mentions(name)
                  || sides.project().uses("meson-python", "scikit-build-core")));
    }
    return isLibrary(sides.release(), path)
        || path.matches("[^/]+\\.dll")
        || (own && path.matches(".*/\\.(dy)?libs/[^/]+"))
        || (compiled.usesMypyc()
            && (own || !path.contains("/"))
            && ArchiveMemberPaths.topName(ArchiveMemberPaths.name(path)).endsWith("__mypyc"))
        || (compiled.isUnnamed()
            && (own || (top.startsWith("_") && sides.project().code().mentions(top))));
  }

  @Override
  public Optional<String> source(PublishedAndExpectedFileTrees sides, String path) {
    return Optional.empty();
  }

  /// Whether a file is in the folder that auditwheel, delocate or delvewheel adds.
  public static boolean isLibrary(Release release, String path) {
    String folder = ArchiveMemberPaths.folder(path);
    return folder.matches("[^/]+\\.(dy)?libs/")
        && ProjectName.normalize(folder.substring(0, folder.lastIndexOf('.')))
            .equals(release.name().value());
  }

  /// For Linux, macOS, Windows or WebAssembly. Both name and header must fit: a Python module can
  /// start with `MZ` too.
  public static boolean isMachineCode(FileTree tree, String path) {
    if (!NAME.matcher(path).matches() || PYTHON.matcher(path).matches()) {
      return false;
    }
    byte[] head = tree.head(path, 4096);
    String text = FileContentClassifier.text(head);
    if (head.length < PE_OFFSET + 4 || text.indexOf(0) < 0) {
      return false;
    }
    return text.startsWith("MZ")
        ? text.startsWith(
            "PE\0\0", ByteBuffer.wrap(head).order(ByteOrder.LITTLE_ENDIAN).getInt(PE_OFFSET))
        : MAGIC.stream().anyMatch(HexFormat.of().formatHex(head, 0, 8)::startsWith);
  }
}
