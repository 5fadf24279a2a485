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
import org.asaman.proof.model.FileRole;
import org.asaman.proof.model.Rule;
import org.asaman.proof.project.EggInfo;
import org.asaman.proof.project.Metadata;
import org.asaman.proof.project.Plan;
import org.asaman.proof.project.Project;
import org.asaman.proof.project.RequirementSet;
import org.asaman.proof.rules.Entries;
import org.asaman.proof.rules.FileRules;
import org.asaman.proof.rules.Sides;
import org.asaman.proof.tree.CommitFiles;
import org.asaman.proof.tree.FilePaths;
import org.asaman.proof.tree.SdistTree;

/// Compares a source distribution with a commit, without a build. Only the commit's settings grant
/// anything, and a build of either must install the same.
record SdistComparison(SdistTree sdist, CommitFiles commit, Project trusted, Leftovers left) {

  void run() {
    Project published = published();
    Sides sides = Sides.ofSource(published, trusted);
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
  private Project published() {
    try {
      return Project.read(sdist, trusted.release());
    } catch (AsamanException e) {
      left.ledger.undeclared("pyproject.toml", ProblemFormatter.oneLine(e.problem()));
      return trusted.withFiles(sdist);
    }
  }

  private void explain(Sides sides, String path) {
    Optional<Rule> rule = FileRules.explain(sides, path).map(FileRules.Explanation::rule);
    if (rule.equals(Optional.of(Rule.STRAY_FILE))) {
      left.stray(path);
    } else if (rule.isPresent()) {
      left.explained(path);
    } else if (left.ledger.metadata(sides, path, path)) {
      return;
    } else if (commit.has(path)) {
      left.ledger.changed(Rule.CHANGED_SINCE_COMMIT, sides, path, path);
      left.ledger.noteIfInert(sides, path, path);
    } else if (CythonOutput.hasSource(path, commit)
        && sdist
            .content(path)
            .map(content -> CythonOutput.version(content).isPresent())
            .orElse(true)) {
      left.ledger.notChecked(path, "it may be Cython's output, which only a build can confirm");
    } else {
      left.ledger.add(Rule.NOT_IN_COMMIT, path);
      left.ledger.noteIfInert(sides, path, path);
    }
  }

  private void checkLink(String path, String target) {
    // Code that asks where it is gets the place of a link's target.
    if (sdist.isLink(path)
        && !left.isStray(path)
        && !commit
            .link(path)
            .map(text -> FilePaths.join(FilePaths.folder(path), text))
            .equals(Optional.of(target))) {
      undeclared(path, "a link to " + target);
    }
  }

  private void compareEntries(Sides sides) {
    sdist.paths().stream()
        .filter(path -> !left.ledger.has(path) && Entries.becameExecutable(sides, path))
        .forEach(path -> left.ledger.add(Entries.executableBit(path, true)));
    for (String folder : sdist.emptyFolders()) {
      String path = FilePaths.normal(folder);
      if (!commit.hasFolder(folder)
          && !commit.isSubmodule(path)
          && trusted.code().mayUse(FilePaths.name(path))) {
        left.ledger.add(Entries.emptyFolder(folder, true, _ -> true));
      }
    }
  }

  private void comparePlans(Sides sides, Plan published) {
    Plan plan = trusted.plan();
    published
        .files()
        .forEach((installed, entry) -> {
          Plan.Entry own = plan.files().get(installed);
          if (own == null ? commit.has(entry.source()) : !own.source().equals(entry.source())) {
            undeclared(entry.source(), "the source distribution installs it as " + installed);
          }
        });
    plan.compiled()
        .sourcesBeyond(published.compiled())
        .filter(path -> commit.has(path) && !sdist.has(path))
        .forEach(path -> left.ledger.missing(Rule.ONLY_IN_COMMIT, path));
    plan.files()
        .forEach((installed, entry) -> {
          String source = entry.source();
          Plan.Entry other = published.files().get(installed);
          if (!sdist.has(source)) {
            if (isExpected(installed, entry)
                && !plan.isUnpacked(source)
                && FileRules.explain(sides, source).isEmpty()) {
              left.ledger.missing(Rule.ONLY_IN_COMMIT, source);
            }
          } else if (isSelected(entry)
              && (other == null || (!isSelected(other) && !FileRole.isTestOrSample(installed)))) {
            undeclared(source, "the source distribution does not install it");
          }
        });
  }

  private static boolean isSelected(Plan.Entry entry) {
    return entry.need() == Plan.Need.ALWAYS || entry.need() == Plan.Need.LISTED;
  }

  /// Where only code selects the data files, an sdist has all that are in a package.
  private boolean isExpected(String installed, Plan.Entry entry) {
    return isSelected(entry)
        || (trusted.plan().owns(installed)
            && !FileRole.isTestOrSample(installed)
            && ((installed.endsWith(".py") && !isData(entry))
                || (trusted.uses("meson-python", "scikit-build-core", "unknown")
                    && !installed.contains("/."))));
  }

  /// setuptools packs a module in a folder that is no package only if the settings list it.
  private boolean isData(Plan.Entry module) {
    return trusted.uses("setuptools")
        && module.need() == Plan.Need.OPTIONAL
        && FilePaths.above(module.source()).stream()
            .filter(folder -> trusted.plan().isInPackage(folder + "__init__.py"))
            .anyMatch(folder -> !commit.has(folder + "__init__.py"));
  }

  /// Without a file that it reads, a build of the sdist may do something else.
  private void compareSettings(Project published) {
    Metadata own = trusted.metadata();
    Metadata other = EggInfo.of(published).complete(published.metadata());
    boolean same =
        trusted.backend().equals(published.backend())
            && trusted.tools().toList().equals(published.tools().toList())
            && trusted.code().files().equals(published.code().files())
            && trusted.plan().isOpen() == published.plan().isOpen()
            && trusted.plan().compiled().includes(published.plan().compiled())
            && new HashSet<>(other.entryPoints().certain()).containsAll(own.entryPoints().certain())
            && new RequirementSet(
                    other.requirements().certain(), trusted.release().name(), own.pythons())
                .lacks(own.requirements().certain())
                .isEmpty();
    Stream.concat(trusted.read().stream(), trusted.code().files().stream())
        .filter(path -> commit.has(path) && !sdist.has(path))
        .filter(path -> !same || trusted.code().files().contains(path) || decides(path))
        .forEach(path -> left.ledger.missing(Rule.ONLY_IN_COMMIT, path));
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
      left.ledger.missing(Rule.ONLY_IN_COMMIT, path);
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
