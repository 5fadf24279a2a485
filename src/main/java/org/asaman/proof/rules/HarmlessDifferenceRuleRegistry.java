package org.asaman.proof.rules;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.asaman.proof.model.FindingType;

/// The harmless differences, in the order in which they are tried. Whatever none of these explains
/// is a finding.
public final class HarmlessDifferenceRuleRegistry {
  static final List<NamedHarmlessDifferenceRule> ALL =
      List.of(
          new NamedHarmlessDifferenceRule(
              "own-record",
              FindingType.RECORD,
              FileTreeComparisonKind.WHEELS,
              DistInfoAndEggInfoFileRules::isOwnRecord),
          new NamedHarmlessDifferenceRule(
              "wheel-file",
              FindingType.WHEEL_TAGS,
              FileTreeComparisonKind.WHEELS,
              DistInfoAndEggInfoFileRules::isWheelFile),
          new NamedHarmlessDifferenceRule(
              "sbom",
              FindingType.SBOM,
              FileTreeComparisonKind.WHEELS,
              DistInfoAndEggInfoFileRules::isSbom),
          new NamedHarmlessDifferenceRule(
              "build-note",
              FindingType.BUILD_NOTE,
              FileTreeComparisonKind.WHEELS,
              DistInfoAndEggInfoFileRules::isBuildNote),
          new NamedHarmlessDifferenceRule(
              "declared-requirements",
              FindingType.METADATA,
              FileTreeComparisonKind.ALL,
              RequirementAndEntryPointComparer::hasRequirements),
          new NamedHarmlessDifferenceRule(
              "declared-entry-points",
              FindingType.ENTRY_POINTS_FORMAT,
              FileTreeComparisonKind.ALL,
              RequirementAndEntryPointComparer::hasEntryPoints),
          new NamedHarmlessDifferenceRule(
              "source-document",
              FindingType.SOURCE_DOCUMENT,
              FileTreeComparisonKind.WHEELS,
              new DistInfoDocumentRule()),
          new NamedHarmlessDifferenceRule(
              "line-ends",
              FindingType.LINE_ENDS,
              FileTreeComparisonKind.ALL,
              new LineEndingDifferenceRule()),
          new NamedHarmlessDifferenceRule(
              "git-attributes",
              FindingType.TEMPLATE,
              Set.of(FileTreeComparisonKind.SOURCE, FileTreeComparisonKind.CONTENTS),
              new GitAttributesConversionRule()),
          new NamedHarmlessDifferenceRule(
              "tagged-version",
              FindingType.TEMPLATE,
              Set.of(FileTreeComparisonKind.SOURCE, FileTreeComparisonKind.CONTENTS),
              new VersionFromGitTagRule()),
          new NamedHarmlessDifferenceRule(
              "dropped-tool-file",
              FindingType.HIDDEN_FILE,
              FileTreeComparisonKind.ALL,
              DevToolMarkerFileRules::isDroppedToolFile),
          new NamedHarmlessDifferenceRule(
              "empty-marker",
              FindingType.EMPTY_MARKER,
              FileTreeComparisonKind.ALL,
              DevToolMarkerFileRules::isAddedEmpty),
          new NamedHarmlessDifferenceRule(
              "gzip", FindingType.GZIP, FileTreeComparisonKind.WHEELS, new GzippedTextFileRule()),
          new NamedHarmlessDifferenceRule(
              "version-file",
              FindingType.TEMPLATE,
              FileTreeComparisonKind.ALL,
              new GeneratedVersionFileRule()),
          new NamedHarmlessDifferenceRule(
              "filled-template",
              FindingType.TEMPLATE,
              FileTreeComparisonKind.WHEELS,
              new TemplateGeneratedFileRule()),
          new NamedHarmlessDifferenceRule(
              "version-module",
              FindingType.TEMPLATE,
              FileTreeComparisonKind.ALL,
              new LiteralOnlyVersionModuleRule()),
          new NamedHarmlessDifferenceRule(
              "message-catalog",
              FindingType.TEMPLATE,
              FileTreeComparisonKind.ALL,
              new CompiledGettextCatalogRule()),
          new NamedHarmlessDifferenceRule(
              "script-interpreter",
              FindingType.TEMPLATE,
              FileTreeComparisonKind.WHEELS,
              new RewrittenShebangRule()),
          new NamedHarmlessDifferenceRule(
              "delvewheel-loader",
              FindingType.TEMPLATE,
              FileTreeComparisonKind.WHEELS,
              new DelvewheelPatchRule()),
          new NamedHarmlessDifferenceRule(
              "written-file",
              FindingType.TEMPLATE,
              FileTreeComparisonKind.WHEELS,
              new GeneratedBoilerplateFileRule()),
          new NamedHarmlessDifferenceRule(
              "namespace-init",
              FindingType.UNUSED_FILE,
              FileTreeComparisonKind.ALL,
              HarmlessMissingFileRules::isOfNamespace),
          new NamedHarmlessDifferenceRule(
              "unused-file",
              FindingType.UNUSED_FILE,
              FileTreeComparisonKind.WHEELS,
              HarmlessMissingFileRules::isUnused),
          new NamedHarmlessDifferenceRule(
              "declared-machine-code",
              FindingType.BUILT_CODE,
              Set.of(FileTreeComparisonKind.CONTENTS),
              new DeclaredMachineCodeRule()),
          new NamedHarmlessDifferenceRule(
              "copied-file",
              FindingType.COPY,
              Set.of(FileTreeComparisonKind.CONTENTS),
              new CopiedSourceFileRule()),
          new NamedHarmlessDifferenceRule(
              "pure-fallback",
              FindingType.PURE_FALLBACK,
              Set.of(FileTreeComparisonKind.REBUILD),
              RebuiltMachineCodeRules::isLeftOutOfPureWheel),
          new NamedHarmlessDifferenceRule(
              "other-compiler",
              FindingType.OTHER_COMPILER,
              Set.of(FileTreeComparisonKind.REBUILD),
              RebuiltMachineCodeRules::isOfOtherCompiler),
          new NamedHarmlessDifferenceRule(
              "egg-info-note",
              FindingType.BUILD_NOTE,
              Set.of(FileTreeComparisonKind.SOURCE),
              DistInfoAndEggInfoFileRules::isEggNote),
          new NamedHarmlessDifferenceRule(
              "setup-cfg",
              FindingType.TEMPLATE,
              Set.of(FileTreeComparisonKind.SOURCE),
              new GeneratedSetupCfgRule()),
          new NamedHarmlessDifferenceRule(
              "rewritten-manifest",
              FindingType.TEMPLATE,
              Set.of(FileTreeComparisonKind.SOURCE),
              new RewrittenTomlManifestRule()),
          new NamedHarmlessDifferenceRule(
              "generated-setup-py",
              FindingType.TEMPLATE,
              Set.of(FileTreeComparisonKind.SOURCE),
              new GeneratedSetupPyRule()),
          new NamedHarmlessDifferenceRule(
              "checkout-file",
              FindingType.TEMPLATE,
              Set.of(FileTreeComparisonKind.SOURCE),
              new GitCheckoutArtifactRule()),
          new NamedHarmlessDifferenceRule(
              "stray-file",
              FindingType.STRAY_FILE,
              Set.of(FileTreeComparisonKind.SOURCE),
              new HarmlessStrayFileRule()));

  private HarmlessDifferenceRuleRegistry() {}

  /// Why a difference is harmless.
  public record Explanation(String name, FindingType rule, Optional<String> source) {}

  public static Optional<Explanation> explain(PublishedAndExpectedFileTrees sides, String path) {
    if (sides.isDisguised(path)) {
      return Optional.empty();
    }
    return ALL.stream()
        .filter(rule -> rule.links().contains(sides.link) && rule.check().explains(sides, path))
        .findFirst()
        .map(rule -> new Explanation(rule.name(), rule.kind(), rule.check().source(sides, path)));
  }
}
