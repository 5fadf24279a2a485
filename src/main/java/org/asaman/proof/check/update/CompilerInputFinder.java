package org.asaman.proof.check.update;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.engine.source.patch.AuxiliaryFiles;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.wheel.WheelPath;
import org.asaman.proof.check.commit.GeneratedSourceFileVerifier;
import org.asaman.proof.compare.filetree.FileTree;
import org.asaman.proof.compare.filetree.SdistOrWheelWithGitBlobIds;
import org.asaman.proof.result.VerificationFinding;

/// Finds the differences between an sdist and its commit that may have changed a wheel's machine
/// code. A wheel does not show which sources were compiled, so any file that a build could read
/// counts as a compiler input.
final class CompilerInputFinder {
  private final FileTree wheel;
  private final PreviousRelease previous;
  private final Supplier<Set<String>> machineCode;
  private final Supplier<Map<String, String>> previousSource;

  CompilerInputFinder(FileTree wheel, PreviousRelease previous) {
    this.wheel = wheel;
    this.previous = previous;
    this.machineCode = new Lazy<>(() -> findMachineCode(wheel));
    this.previousSource = new Lazy<>(previous::sourceHashes);
  }

  private static Set<String> findMachineCode(FileTree files) {
    return files.paths().stream().filter(files::isMachineCode).collect(Collectors.toSet());
  }

  /// Returns the paths of the wheel's compiled files.
  Set<String> machineCode() {
    return machineCode.get();
  }

  List<VerificationFinding> find(
      SdistOrWheelWithGitBlobIds source, List<VerificationFinding> differences) {
    if (source.isWheel() || machineCode().isEmpty()) {
      return List.of();
    }
    FileTree sdist = source.files();
    return differences.stream()
        .filter(finding ->
            sdist.hasFile(finding.path())
                && mayBeInput(sdist, finding.path())
                && !isInherited(sdist, finding.path()))
        .toList();
  }

  private boolean mayBeInput(FileTree sdist, String path) {
    if (sdist.isMachineCode(path)) {
      return true;
    }
    // Ignore only top-level directories such as `test`. A nested one may be part of a library.
    if (AuxiliaryFiles.isCompiled(path)) {
      return !AuxiliaryFiles.isInAuxiliaryDirectory(
          ArchiveMemberPaths.topLevelDirectory(path) + ArchiveMemberPaths.fileName(path));
    }
    // Of the metadata files, only `entry_points.txt` can affect the build: setuptools loads plugins
    // from the project's own entry points.
    if (GeneratedSourceFileVerifier.isMetadata(path)) {
      return path.endsWith("/entry_points.txt");
    }
    return !AuxiliaryFiles.isOutsideWheels(path) && !isInstalledInPackage(sdist, path);
  }

  /// Whether the wheel has an identical copy of this sdist file inside a package. Such a file is
  /// already checked when the wheel is compared with the commit.
  private boolean isInstalledInPackage(FileTree sdist, String path) {
    return Stream.of(path, path.substring(path.indexOf('/') + 1))
        .anyMatch(copy ->
            copy.contains("/")
                && !WheelPath.isInDistInfo(copy)
                && wheel.hasFile(copy)
                && wheel.fingerprint(copy).equals(sdist.fingerprint(path)));
  }

  /// Whether the previous sdist has the same file, and the previous release also had machine code.
  /// If that release compiled nothing, the file was never checked as a compiler input.
  private boolean isInherited(FileTree sdist, String path) {
    return sdist.fingerprint(path).sha256().equals(previousSource.get().get(path))
        && previous.installedFiles().filter(old -> !findMachineCode(old).isEmpty()).isPresent();
  }
}
