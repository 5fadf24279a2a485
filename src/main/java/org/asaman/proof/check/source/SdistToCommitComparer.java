package org.asaman.proof.check.source;

import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.engine.lock.file.BuildLockFile;
import org.asaman.engine.lock.file.BuildLockHeader;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.proof.model.FileExecutionRisk;
import org.asaman.proof.model.FindingType;
import org.asaman.proof.project.DeclaredProjectMetadata;
import org.asaman.proof.project.EggInfoMetadata;
import org.asaman.proof.project.PredictedWheelContents;
import org.asaman.proof.project.RequirementSetComparer;
import org.asaman.proof.project.StaticallyAnalyzedProject;
import org.asaman.proof.rules.ArchiveMemberFindingFactory;
import org.asaman.proof.rules.HarmlessDifferenceRuleRegistry;
import org.asaman.proof.rules.PublishedAndExpectedFileTrees;
import org.asaman.proof.tree.ArchiveMemberPaths;
import org.asaman.proof.tree.CommitFileTree;
import org.asaman.proof.tree.SdistFileTree;

/// Compares a source distribution with a commit, without a build. Only the commit's settings grant
/// anything, and a build of either must install the same.
record SdistToCommitComparer(
    SdistFileTree sdist,
    CommitFileTree commit,
    StaticallyAnalyzedProject trusted,
    ReleaseToCommitFindingCollector left) {

  void run() {
    StaticallyAnalyzedProject published = published();
    PublishedAndExpectedFileTrees sides =
        PublishedAndExpectedFileTrees.ofSource(published, trusted);
    commit.prefetch(
        sdist.paths().stream()
            .flatMap(path -> Stream.of(path, path.replaceFirst("\\.mo$", ".po")))
            .toList());
    for (String path : sdist.paths()) {
      if (!commit.has(path) || !commit.fingerprint(path).equals(sdist.fingerprint(path))) {
        commit.unavailable(path).ifPresentOrElse(left::unavailable, () -> explain(sides, path));
      }
    }
    sdist.links().forEach(this::checkLink);
    comparePlans(sides, published.plan());
    compareSettings(published);
    requirePins();
    compareEntries(sides);
    left.ledger.identify(finding -> sides.identify(finding, sdist, finding.member()));
  }

  /// Settings that cannot be read differ from the commit's, which is a finding itself.
  private StaticallyAnalyzedProject published() {
    try {
      return StaticallyAnalyzedProject.read(sdist, trusted.release());
    } catch (AsamanException e) {
      left.ledger.undeclared("pyproject.toml", ProblemFormatter.oneLine(e.problem()));
      return trusted.withFiles(sdist);
    }
  }

  private void explain(PublishedAndExpectedFileTrees sides, String path) {
    Optional<FindingType> rule =
        HarmlessDifferenceRuleRegistry.explain(sides, path)
            .map(HarmlessDifferenceRuleRegistry.Explanation::rule);
    if (rule.equals(Optional.of(FindingType.STRAY_FILE))) {
      left.stray(path);
    } else if (rule.isPresent()) {
      left.explained(path);
    } else if (left.ledger.metadata(sides, path, path)) {
      return;
    } else if (commit.has(path)) {
      left.ledger.changed(FindingType.CHANGED_SINCE_COMMIT, sides, path, path);
      left.ledger.noteIfInert(sides, path, path);
    } else if (CythonGeneratedFileDetector.hasSource(path, commit)
        && sdist
            .content(path)
            .map(content -> CythonGeneratedFileDetector.version(content).isPresent())
            .orElse(true)) {
      left.ledger.notChecked(path, "it may be Cython's output, which only a build can confirm");
    } else {
      left.ledger.add(FindingType.NOT_IN_COMMIT, path);
      left.ledger.noteIfInert(sides, path, path);
    }
  }

  private void checkLink(String path, String target) {
    // Code that asks where it is gets the place of a link's target.
    if (sdist.isLink(path)
        && !left.isStray(path)
        && !commit
            .link(path)
            .map(text -> ArchiveMemberPaths.join(ArchiveMemberPaths.folder(path), text))
            .equals(Optional.of(target))) {
      undeclared(path, "a link to " + target);
    }
  }

  private void compareEntries(PublishedAndExpectedFileTrees sides) {
    sdist.paths().stream()
        .filter(path ->
            !left.ledger.has(path) && ArchiveMemberFindingFactory.becameExecutable(sides, path))
        .forEach(path -> left.ledger.add(ArchiveMemberFindingFactory.executableBit(path, true)));
    for (String folder : sdist.emptyFolders()) {
      String path = ArchiveMemberPaths.normal(folder);
      if (!commit.hasFolder(folder)
          && !commit.isSubmodule(path)
          && trusted.code().mayUse(ArchiveMemberPaths.name(path))) {
        left.ledger.add(ArchiveMemberFindingFactory.emptyFolder(folder, true, _ -> true));
      }
    }
  }

  private void comparePlans(PublishedAndExpectedFileTrees sides, PredictedWheelContents published) {
    PredictedWheelContents plan = trusted.plan();
    published
        .files()
        .forEach((installed, entry) -> {
          PredictedWheelContents.Entry own = plan.files().get(installed);
          if (own == null ? commit.has(entry.source()) : !own.source().equals(entry.source())) {
            undeclared(entry.source(), "the source distribution installs it as " + installed);
          }
        });
    plan.compiled()
        .sourcesBeyond(published.compiled())
        .filter(path -> commit.has(path) && !sdist.has(path))
        .forEach(path -> left.ledger.missing(FindingType.ONLY_IN_COMMIT, path));
    plan.files()
        .forEach((installed, entry) -> {
          String source = entry.source();
          PredictedWheelContents.Entry other = published.files().get(installed);
          if (!sdist.has(source)) {
            if (isExpected(installed, entry)
                && !plan.isUnpacked(source)
                && HarmlessDifferenceRuleRegistry.explain(sides, source).isEmpty()) {
              left.ledger.missing(FindingType.ONLY_IN_COMMIT, source);
            }
          } else if (isSelected(entry)
              && (other == null
                  || (!isSelected(other) && !FileExecutionRisk.isTestOrSample(installed)))) {
            undeclared(source, "the source distribution does not install it");
          }
        });
  }

  private static boolean isSelected(PredictedWheelContents.Entry entry) {
    return entry.need() == PredictedWheelContents.Need.ALWAYS
        || entry.need() == PredictedWheelContents.Need.LISTED;
  }

  /// Where only code selects the data files, an sdist has all that are in a package.
  private boolean isExpected(String installed, PredictedWheelContents.Entry entry) {
    return isSelected(entry)
        || (trusted.plan().owns(installed)
            && !FileExecutionRisk.isTestOrSample(installed)
            && ((installed.endsWith(".py") && !isData(entry))
                || (trusted.uses("meson-python", "scikit-build-core", "unknown")
                    && !installed.contains("/."))));
  }

  /// setuptools packs a module in a folder that is no package only if the settings list it.
  private boolean isData(PredictedWheelContents.Entry module) {
    return trusted.uses("setuptools")
        && module.need() == PredictedWheelContents.Need.OPTIONAL
        && ArchiveMemberPaths.above(module.source()).stream()
            .filter(folder -> trusted.plan().isInPackage(folder + "__init__.py"))
            .anyMatch(folder -> !commit.has(folder + "__init__.py"));
  }

  /// Without a file that it reads, a build of the sdist may do something else.
  private void compareSettings(StaticallyAnalyzedProject published) {
    DeclaredProjectMetadata own = trusted.metadata();
    DeclaredProjectMetadata other = EggInfoMetadata.of(published).complete(published.metadata());
    boolean same =
        trusted.backend().equals(published.backend())
            && trusted.tools().toList().equals(published.tools().toList())
            && trusted.code().files().equals(published.code().files())
            && trusted.plan().isOpen() == published.plan().isOpen()
            && trusted.plan().compiled().includes(published.plan().compiled())
            && new HashSet<>(other.entryPoints().certain()).containsAll(own.entryPoints().certain())
            && new RequirementSetComparer(
                    other.requirements().certain(), trusted.release().name(), own.pythons())
                .lacks(own.requirements().certain())
                .isEmpty();
    Stream.concat(trusted.read().stream(), trusted.code().files().stream())
        .filter(path -> commit.has(path) && !sdist.has(path))
        .filter(path -> !same || trusted.code().files().contains(path) || decides(path))
        .forEach(path -> left.ledger.missing(FindingType.ONLY_IN_COMMIT, path));
  }

  /// Without the commit's hermetic lock, a rebuild would not compare machine code byte for byte.
  private void requirePins() {
    String path = BuildLockFile.PROJECT_LOCK_NAME;
    if (!sdist.has(path)
        && commit.has(path)
        && commit
            .content(path)
            .map(bytes -> new String(bytes, StandardCharsets.ISO_8859_1))
            .map(BuildLockHeader::isHermetic)
            .orElse(true)) {
      left.ledger.missing(FindingType.ONLY_IN_COMMIT, path);
    }
  }

  private boolean decides(String settings) {
    TomlTableReader pyproject = trusted.pyproject();
    return settings.equals("pyproject.toml")
        ? pyproject.has("project") || pyproject.tableAt("build-system").has("build-backend")
        : settings.equals("setup.cfg") || settings.equals("hatch.toml");
  }

  private void undeclared(String path, String fact) {
    if (!left.ledger.has(path)) {
      left.ledger.undeclared(path, fact);
    }
  }
}
