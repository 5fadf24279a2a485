package org.asaman.rebuild.service;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.asaman.check.compare.filetree.WheelFileTree;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.check.rules.NonRuntimeFileDetector;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.wheel.FileKind;
import org.asaman.formats.wheel.MachineCode;
import org.asaman.formats.wheel.WheelPath;
import org.asaman.gate.facts.FileExecutionRisk;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.QuickVerificationResult;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.WheelFileOrigin;

/// Exempts native binaries from verification in a published wheel that the user selected with
/// `only-binary`. The user chose not to compile the package, and so trusts its binaries. The
/// wheel's Python code must still match the sdist.
///
/// @param binaryPaths the wheel's extension modules, executables and bundled libraries
record NativeCodeVerificationExemption(ProjectName project, Set<String> binaryPaths) {
  private static final Set<FindingType> ADDED_FILE_FINDING_TYPES =
      Set.of(
          FindingType.ADDED_FILE, FindingType.MISPLACED_FILE, FindingType.UNEXPECTED_MACHINE_CODE);

  /// Returns an exemption from verification for the wheel's native binaries. Returns empty unless
  /// the wheel has binaries and the user listed the package in `only-binary`.
  static Optional<NativeCodeVerificationExemption> forWheel(
      WheelsFromAsamanSync.OnlyBinaryWheel wheel) {
    if (!wheel.isNamedInSettings() || wheel.name().hasAnyPlatformTag()) {
      return Optional.empty();
    }
    try (WheelFileTree tree = new WheelFileTree(wheel.name().fileName(), wheel.file())) {
      Set<String> binaryPaths =
          tree.paths().stream().filter(tree::isMachineCode).collect(Collectors.toSet());
      return binaryPaths.isEmpty()
          ? Optional.empty()
          : Optional.of(new NativeCodeVerificationExemption(wheel.name().name(), binaryPaths));
    } catch (AsamanException _) {
      // A corrupt wheel is reported later, when it is compared with its sdist.
      return Optional.empty();
    }
  }

  /// Returns a copy of the result in which findings about compiler output, such as extension
  /// modules, are only informational.
  WheelVerificationResult downgradeBuildOutputFindings(WheelVerificationResult result) {
    if (!(result.wheelComparison() instanceof QuickVerificationResult quickCheck)) {
      return result;
    }
    Set<String> packageDirectories =
        quickCheck.memberSources().stream()
            .filter(memberSource ->
                memberSource.kind() == WheelFileOrigin.Kind.COPIED
                    || memberSource.kind() == WheelFileOrigin.Kind.MACHINE_CODE)
            .flatMap(memberSource -> WheelPath.of(memberSource.path()).packageDirectory().stream())
            .collect(Collectors.toSet());
    List<VerificationFinding> findings =
        quickCheck.findings().stream()
            .map(
                finding -> isBuildOutput(finding, packageDirectories) ? finding.asMinor() : finding)
            .sorted(VerificationFinding.WORST_FIRST)
            .toList();
    QuickVerificationResult updatedQuickCheck =
        new QuickVerificationResult(
            findings,
            quickCheck.memberSources(),
            true,
            quickCheck.hasDynamicFileList(),
            quickCheck.buildHook(),
            Optional.empty(),
            Optional.empty());
    return result
        .withWheelComparison(updatedQuickCheck)
        .withQuickCheck(Optional.of(updatedQuickCheck));
  }

  /// Returns true if the finding is about normal output of compiling this project, such as an
  /// extension module or a Cython-generated header.
  private boolean isBuildOutput(VerificationFinding finding, Set<String> packageDirectories) {
    String path = finding.path();
    boolean isAdded = ADDED_FILE_FINDING_TYPES.contains(finding.type());
    if ((!isAdded && finding.type() != FindingType.CHANGED_FILE)
        || FileKind.mayRunAtPythonStartup(path)) {
      return false;
    }
    // A file is not exempt if it replaces a script or is inside another project's package.
    boolean isInPackage =
        WheelPath.of(path).packageDirectory().filter(packageDirectories::contains).isPresent();
    if (binaryPaths.contains(path)) {
      // Allow changed libraries too, because auditwheel and strip modify prebuilt libraries that
      // come from the sdist.
      return (isAdded || MachineCode.hasSharedOrStaticLibraryName(path))
          && (isInPackage || isProjectBinaryOutsidePackages(path, packageDirectories));
    }
    return isInPackage
        && finding.executionRisk() == FileExecutionRisk.DATA
        && (isAdded || NonRuntimeFileDetector.isStubOrCompilerInput(path));
  }

  /// Returns true if a binary belongs to the project despite lying outside the project's package
  /// directories. For example, `numpy.libs/libopenblas.so` belongs to numpy.
  private boolean isProjectBinaryOutsidePackages(String path, Set<String> packageDirectories) {
    WheelPath file = WheelPath.of(path);
    boolean isScript = file.scheme() == WheelPath.Scheme.SCRIPTS;
    String name = ArchiveMemberPaths.topLevelName(isScript ? file.installedPath() : path);
    boolean hasProjectName = (ProjectName.normalize(name) + "-").startsWith(project.value() + "-");
    if (isScript ? !file.installedPath().contains("/") : path.matches("[^/]+\\.(dy)?libs/[^/]+")) {
      return hasProjectName || packageDirectories.contains(name + "/");
    }
    // A private top-level module, such as `_cffi_backend`, need not be named after the project.
    boolean isPrivate = name.startsWith("_") || name.endsWith("__mypyc");
    return !path.contains("/")
        && (hasProjectName || isPrivate)
        && !FileKind.isImportedAtPythonStartup(name);
  }
}
