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
/// @param files the extension modules, programs and bundled libraries, by their paths in the wheel
record OnlyBinaryMachineCodeExemption(ProjectName project, Set<String> files) {
  private static final Set<FindingType> ADDITIONS =
      Set.of(
          FindingType.ADDED_FILE, FindingType.MISPLACED_FILE, FindingType.UNEXPECTED_MACHINE_CODE);
  private static final Pattern PACKAGE_FOLDER =
      Pattern.compile("([^/]+\\.data/(pure|plat)lib/)?\\w+/");
  private static final Pattern LIBRARY = Pattern.compile(".*\\.(so(\\.[\\d.]+)?|dylib|dll|pyd|a)");

  /// The modules that the `.pth` files of virtualenv, uv and setuptools import at every start.
  private static final Pattern STARTUP_MODULE =
      Pattern.compile("_virtualenv|_distutils_hack|__editable__.*");

  /// Returns empty for a wheel whose rebuild needs no compiler, and for one that only asaman's lock
  /// chooses.
  static Optional<OnlyBinaryMachineCodeExemption> in(SyncedWheelsToVerify.Published wheel) {
    if (!wheel.stated() || wheel.name().tags().stream().anyMatch(WheelTag::isAnyPlatform)) {
      return Optional.empty();
    }
    try (WheelFileTree tree = new WheelFileTree(wheel.name().fileName(), wheel.file())) {
      Set<String> files =
          tree.paths().stream()
              .filter(path -> DeclaredMachineCodeRule.isMachineCode(tree, path))
              .collect(Collectors.toSet());
      return files.isEmpty()
          ? Optional.empty()
          : Optional.of(new OnlyBinaryMachineCodeExemption(wheel.name().name(), files));
    } catch (AsamanException _) {
      return Optional.empty(); // The comparison reports a damaged wheel.
    }
  }

  /// Turns the findings that only a compilation could explain into notes.
  WheelVerificationResult excuse(WheelVerificationResult result) {
    if (!(result.outcome() instanceof QuickCheckResult screening)) {
      return result;
    }
    Set<String> packages =
        screening.origins().stream()
            .filter(origin ->
                origin.kind() == WheelMemberSource.Kind.COPIED
                    || origin.kind() == WheelMemberSource.Kind.MACHINE_CODE)
            .map(origin -> packageFolder(origin.path()))
            .filter(folder -> !folder.isEmpty())
            .collect(Collectors.toSet());
    List<VerificationFinding> findings =
        screening.findings().stream()
            .map(finding -> isBuildOutput(finding, packages) ? finding.asNote() : finding)
            .sorted(VerificationFinding.WORST_FIRST)
            .toList();
    QuickCheckResult excused =
        new QuickCheckResult(
            findings, screening.origins(), true, screening.openPlan(), screening.buildHook());
    return result.with(excused).withScreening(Optional.of(excused));
  }

  /// Whether a file is machine code, or data that a compilation writes beside it, such as a header
  /// of Cython. It must not replace a script, or lie in the folder of another project's package.
  private boolean isBuildOutput(VerificationFinding finding, Set<String> packages) {
    String path = finding.member();
    boolean isAdded = ADDITIONS.contains(finding.rule());
    if ((!isAdded && finding.rule() != FindingType.CHANGED_FILE)
        || FileExecutionRisk.mayRunAtStart(path)) {
      return false;
    }
    boolean isInPackage = packages.contains(packageFolder(path));
    if (files.contains(path)) {
      // auditwheel and strip change a library that the sdist already contains.
      return (isAdded || LIBRARY.matcher(path).matches())
          && (isInPackage || isBesidePackage(path, packages));
    }
    return isInPackage
        && finding.role() == FileExecutionRisk.DATA
        && (isAdded || NeverLoadedFileDetector.isForDevelopers(path));
  }

  /// Whether a file outside the wheel's packages belongs to its project: a bundled library, a
  /// program or module with the project's name, or a private module such as `_cffi_backend`.
  private boolean isBesidePackage(String path, Set<String> packages) {
    String name = ArchiveMemberPaths.topName(path.replaceFirst("^[^/]+\\.data/scripts/", ""));
    boolean hasProjectName = (ProjectName.normalize(name) + "-").startsWith(project.value() + "-");
    if (path.matches("[^/]+\\.(libs|dylibs|data/scripts)/[^/]+")) {
      return hasProjectName || packages.contains(name + "/");
    }
    boolean isPrivate = name.startsWith("_") || name.endsWith("__mypyc");
    return !path.contains("/")
        && (hasProjectName || isPrivate)
        && !STARTUP_MODULE.matcher(name).matches();
  }

  /// Returns the folder of the top-level package that contains this file, or an empty string.
  private static String packageFolder(String path) {
    Matcher folder = PACKAGE_FOLDER.matcher(path);
    return folder.lookingAt() ? folder.group() : "";
  }
}
