package org.asaman.proof.check.update;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.engine.source.patch.AuxiliaryFiles;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.wheel.FileKind;
import org.asaman.formats.wheel.InstalledLayout;
import org.asaman.proof.compare.filetree.FileContentClassifier;
import org.asaman.proof.compare.filetree.FileTree;

/// Recognizes the installed files that no code of the package loads: manual pages, other documents
/// outside `site-packages`, and the files of a wheel that has only type stubs. Any other data file
/// may change what the package does.
final class UnloadedFiles {
  private static final Pattern MANUAL_PAGE_PATTERN =
      Pattern.compile("(share/)?man/([\\w.@-]+/)?man\\w+/[^/]+\\.\\d\\w*(\\.gz)?");

  /// Matches the roff requests that run a command or write a file.
  private static final Pattern UNSAFE_REQUEST_PATTERN =
      Pattern.compile("(?m)^[.'][ \t]*+(do[ \t]++)?(sy|pso|pi|opena?)\\b");

  private static final Pattern STUB_DIRECTORY_PATTERN = Pattern.compile("[\\w.-]+-stubs/");

  private final FileTree installed;
  private final Supplier<Boolean> hasOnlyStubs = new Lazy<>(this::checkOnlyStubs);

  /// @param installed the wheel's files, by installed path
  UnloadedFiles(FileTree installed) {
    this.installed = installed;
  }

  boolean contains(String path) {
    if (!isData(path) || !ArchiveMemberPaths.hasOnlyPlainSegments(path)) {
      return false;
    }
    if (isInStubPackage(path)) {
      return hasOnlyStubs.get()
          && (path.endsWith(".pyi")
              ? AssetKind.of(installed, path).equals(Optional.of(AssetKind.STUB))
              : readText(path).isPresent());
    }
    if (!path.startsWith(InstalledLayout.ENVIRONMENT_ROOT) || installed.isExecutable(path)) {
      return false;
    }
    return MANUAL_PAGE_PATTERN.matcher(InstalledLayout.withoutScheme(path)).matches()
        ? readText(path).filter(UnloadedFiles::isManualPage).isPresent()
        : InstalledLayout.isInEnvironmentDirectory(path, "share/doc")
            && AuxiliaryFiles.isDocument(path)
            && readText(path).isPresent();
  }

  private static boolean isManualPage(String text) {
    String content = text.stripLeading();
    return (content.startsWith(".") || content.startsWith("'\\\""))
        && !UNSAFE_REQUEST_PATTERN.matcher(text).find();
  }

  /// Whether the wheel consists only of `-stubs` packages and metadata, so that it has no code that
  /// could read its own files.
  private boolean checkOnlyStubs() {
    return installed.paths().stream()
        .allMatch(path ->
            path.startsWith(InstalledLayout.DIST_INFO)
                ? FileKind.of(path) != FileKind.OTHER_CODE
                : isInStubPackage(path) && isData(path));
  }

  /// Whether the file is in a `-stubs` directory, which no `import` can name because of the hyphen.
  private static boolean isInStubPackage(String path) {
    return STUB_DIRECTORY_PATTERN.matcher(ArchiveMemberPaths.topLevelDirectory(path)).matches();
  }

  private boolean isData(String path) {
    return FileKind.of(path) == FileKind.DATA
        && !FileKind.mayRunAtPythonStartup(path)
        && !installed.isSymlink(path);
  }

  /// Reads a text file, and decompresses it if its name ends in `.gz`. Returns empty for binary
  /// content, and for a program such as a Python script.
  private Optional<String> readText(String path) {
    return installed
        .readBytes(path)
        .filter(content -> AssetKind.of(path, content).isPresent())
        .flatMap(
            content -> path.endsWith(".gz") ? AssetKind.decompress(content) : Optional.of(content))
        .filter(FileContentClassifier::isPlainText)
        .map(content -> new String(content, UTF_8));
  }
}
