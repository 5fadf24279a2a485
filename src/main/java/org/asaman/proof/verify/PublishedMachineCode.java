package org.asaman.proof.verify;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.wheel.Tag;
import org.asaman.proof.input.SyncedWheels;
import org.asaman.proof.model.FileOrigin;
import org.asaman.proof.model.FileRole;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.Rule;
import org.asaman.proof.model.Screening;
import org.asaman.proof.model.VerificationResult;
import org.asaman.proof.rules.DeclaredCode;
import org.asaman.proof.rules.InertFile;
import org.asaman.proof.tree.WheelTree;

/// The machine code in a published wheel that the settings of a synced project name.
///
/// The user chose that wheel to avoid compiling it, and so trusts its machine code. Its Python code
/// must still be that of its sdist.
///
/// @param files the extension modules, programs and bundled libraries, by their paths in the wheel
record PublishedMachineCode(Set<String> files) {
  private static final Set<Rule> ADDITIONS =
      Set.of(Rule.ADDED_FILE, Rule.MISPLACED_FILE, Rule.UNEXPECTED_MACHINE_CODE);
  private static final Pattern LIBRARY = Pattern.compile(".*\\.(so(\\.[\\d.]+)?|dylib|dll|pyd|a)");

  /// A bundled library, or a private extension module such as `_cffi_backend`.
  private static final Pattern BESIDE_PACKAGE = Pattern.compile("[^/]+\\.(dy)?libs/[^/]+|_[^/]+");

  /// Returns empty for a wheel whose rebuild needs no compiler, and for one that only asaman's lock
  /// chooses.
  static Optional<PublishedMachineCode> in(SyncedWheels.Published wheel) {
    if (!wheel.stated() || wheel.name().tags().stream().anyMatch(Tag::isAnyPlatform)) {
      return Optional.empty();
    }
    try (WheelTree tree = new WheelTree(wheel.name().fileName(), wheel.file())) {
      Set<String> files =
          tree.paths().stream()
              .filter(path -> DeclaredCode.isMachineCode(tree, path))
              .collect(Collectors.toSet());
      return files.isEmpty() ? Optional.empty() : Optional.of(new PublishedMachineCode(files));
    } catch (AsamanException _) {
      return Optional.empty(); // The comparison reports a damaged wheel.
    }
  }

  /// Turns the findings that only a compilation could explain into notes.
  VerificationResult excuse(VerificationResult result) {
    if (!(result.outcome() instanceof Screening screening)) {
      return result;
    }
    Set<String> packages =
        screening.origins().stream()
            .filter(origin ->
                origin.kind() == FileOrigin.Kind.COPIED
                    || origin.kind() == FileOrigin.Kind.MACHINE_CODE)
            .map(origin -> topFolder(origin.path()))
            .filter(folder -> folder.matches("\\w+/"))
            .collect(Collectors.toSet());
    List<Finding> findings =
        screening.findings().stream()
            .map(finding -> isBuildOutput(finding, packages) ? finding.asNote() : finding)
            .sorted(Finding.WORST_FIRST)
            .toList();
    Screening excused =
        new Screening(
            findings, screening.origins(), true, screening.openPlan(), screening.buildHook());
    return result.with(excused).withScreening(Optional.of(excused));
  }

  /// Whether a file is machine code, or data that a compilation writes beside it, such as a header
  /// of Cython. It must not replace a script, or lie in the folder of another project's package.
  private boolean isBuildOutput(Finding finding, Set<String> packages) {
    String path = finding.member();
    boolean isAdded = ADDITIONS.contains(finding.rule());
    if ((!isAdded && finding.rule() != Rule.CHANGED_FILE) || FileRole.mayRunAtStart(path)) {
      return false;
    }
    boolean isInPackage = packages.contains(topFolder(path));
    if (files.contains(path)) {
      // auditwheel and strip change a library that the sdist already contains.
      return (isAdded || LIBRARY.matcher(path).matches())
          && (isInPackage || BESIDE_PACKAGE.matcher(path).matches());
    }
    return isInPackage
        && finding.role() == FileRole.DATA
        && (isAdded || InertFile.isForDevelopers(path));
  }

  private static String topFolder(String path) {
    return path.substring(0, path.indexOf('/') + 1);
  }
}
