package org.asaman.proof.verify;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.wheel.WheelTag;
import org.asaman.proof.input.SyncedWheelsToVerify;
import org.asaman.proof.model.FileExecutionRisk;
import org.asaman.proof.model.FindingType;
import org.asaman.proof.model.QuickCheckResult;
import org.asaman.proof.model.VerificationFinding;
import org.asaman.proof.model.WheelMemberSource;
import org.asaman.proof.model.WheelVerificationResult;
import org.asaman.proof.rules.DeclaredMachineCodeRule;
import org.asaman.proof.rules.NeverLoadedFileDetector;
import org.asaman.proof.tree.ArchiveMemberPaths;
import org.asaman.proof.tree.WheelFileTree;

/// The machine code in a published wheel that the settings of a synced project name.
///
/// The user chose that wheel to avoid compiling it, and so trusts its machine code. Its Python code
/// must still be that of its sdist.
///
/// @param binaryPaths the extension modules, programs and bundled libraries, by their paths in the
///   wheel
record OnlyBinaryMachineCodeExemption(ProjectName project, Set<String> binaryPaths) {
  private static final Set<FindingType> ADDED_FILE_FINDING_TYPES =
      Set.of(
          FindingType.ADDED_FILE, FindingType.MISPLACED_FILE, FindingType.UNEXPECTED_MACHINE_CODE);
  private static final Pattern PACKAGE_DIRECTORY_PATTERN =
      Pattern.compile("([^/]+\\.data/(pure|plat)lib/)?\\w+/");
  private static final Pattern NATIVE_LIBRARY_PATTERN =
      Pattern.compile(".*\\.(so(\\.[\\d.]+)?|dylib|dll|pyd|a)");

  /// The modules that the `.pth` files of virtualenv, uv and setuptools import at every start.
  private static final Pattern STARTUP_MODULE_PATTERN =
      Pattern.compile("_virtualenv|_distutils_hack|__editable__.*");

  /// Returns empty for a wheel whose rebuild needs no compiler, and for one that only asaman's lock
  /// chooses.
  static Optional<OnlyBinaryMachineCodeExemption> forWheel(
      SyncedWheelsToVerify.OnlyBinaryWheel wheel) {
    if (!wheel.isNamedInSettings()
        || wheel.name().tags().stream().anyMatch(WheelTag::isAnyPlatform)) {
      return Optional.empty();
    }
    try (WheelFileTree tree = new WheelFileTree(wheel.name().fileName(), wheel.file())) {
      Set<String> binaryPaths =
          tree.paths().stream()
              .filter(path -> DeclaredMachineCodeRule.isMachineCode(tree, path))
              .collect(Collectors.toSet());
      return binaryPaths.isEmpty()
          ? Optional.empty()
          : Optional.of(new OnlyBinaryMachineCodeExemption(wheel.name().name(), binaryPaths));
    } catch (AsamanException _) {
      return Optional.empty(); // The comparison reports a damaged wheel.
    }
  }

  /// Turns the findings that only a compilation could explain into notes.
  WheelVerificationResult downgradeBuildOutputFindings(WheelVerificationResult result) {
    if (!(result.wheelComparison() instanceof QuickCheckResult quickCheck)) {
      return result;
    }
    Set<String> packageDirectories =
        quickCheck.memberSources().stream()
            .filter(memberSource ->
                memberSource.kind() == WheelMemberSource.Kind.COPIED
                    || memberSource.kind() == WheelMemberSource.Kind.MACHINE_CODE)
            .map(memberSource -> findPackageDirectory(memberSource.path()))
            .filter(directory -> !directory.isEmpty())
            .collect(Collectors.toSet());
    List<VerificationFinding> findings =
        quickCheck.findings().stream()
            .map(finding -> isBuildOutput(finding, packageDirectories) ? finding.asNote() : finding)
            .sorted(VerificationFinding.WORST_FIRST)
            .toList();
    QuickCheckResult updatedQuickCheck =
        new QuickCheckResult(
            findings,
            quickCheck.memberSources(),
            true,
            quickCheck.hasDynamicFileList(),
            quickCheck.buildHook());
    return result
        .withWheelComparison(updatedQuickCheck)
        .withQuickCheck(Optional.of(updatedQuickCheck));
  }

  /// Whether a file is machine code, or data that a compilation writes beside it, such as a header
  /// of Cython. It must not replace a script, or lie in the folder of another project's package.
  private boolean isBuildOutput(VerificationFinding finding, Set<String> packageDirectories) {
    String path = finding.path();
    boolean isAdded = ADDED_FILE_FINDING_TYPES.contains(finding.type());
    if ((!isAdded && finding.type() != FindingType.CHANGED_FILE)
        || FileExecutionRisk.mayRunAtPythonStartup(path)) {
      return false;
    }
    boolean isInPackage = packageDirectories.contains(findPackageDirectory(path));
    if (binaryPaths.contains(path)) {
      // auditwheel and strip change a library that the sdist already contains.
      return (isAdded || NATIVE_LIBRARY_PATTERN.matcher(path).matches())
          && (isInPackage || isProjectBinaryOutsidePackages(path, packageDirectories));
    }
    return isInPackage
        && finding.executionRisk() == FileExecutionRisk.DATA
        && (isAdded || NeverLoadedFileDetector.isStubOrCompilerInput(path));
  }

  /// Whether a file outside the wheel's packages belongs to its project: a bundled library, a
  /// program or module with the project's name, or a private module such as `_cffi_backend`.
  private boolean isProjectBinaryOutsidePackages(String path, Set<String> packageDirectories) {
    String name = ArchiveMemberPaths.topLevelName(path.replaceFirst("^[^/]+\\.data/scripts/", ""));
    boolean hasProjectName = (ProjectName.normalize(name) + "-").startsWith(project.value() + "-");
    if (path.matches("[^/]+\\.(libs|dylibs|data/scripts)/[^/]+")) {
      return hasProjectName || packageDirectories.contains(name + "/");
    }
    boolean isPrivate = name.startsWith("_") || name.endsWith("__mypyc");
    return !path.contains("/")
        && (hasProjectName || isPrivate)
        && !STARTUP_MODULE_PATTERN.matcher(name).matches();
  }

  /// Returns the folder of the top-level package that contains this file, or an empty string.
  private static String findPackageDirectory(String path) {
    Matcher matcher = PACKAGE_DIRECTORY_PATTERN.matcher(path);
    return matcher.lookingAt() ? matcher.group() : "";
  }
}
