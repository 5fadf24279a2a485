package org.asaman.proof.check.rules;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.asaman.proof.result.FindingType;

/// Lists the rules that recognize harmless file differences, in the order in which they are tried.
/// A difference that matches no rule is reported to the user.
public final class HarmlessDifferenceRuleRegistry {
  static final List<NamedHarmlessDifferenceRule> RULES =
      List.of(
          new NamedHarmlessDifferenceRule(
              "own-record",
              FindingType.RECORD,
              FileTreeComparisonKind.WHEEL_COMPARISONS,
              DistInfoAndEggInfoFileRules::isRecordConfinedToWheel),
          new NamedHarmlessDifferenceRule(
              "wheel-file",
              FindingType.WHEEL_TAGS,
              FileTreeComparisonKind.WHEEL_COMPARISONS,
              DistInfoAndEggInfoFileRules::isStandardWheelMetadata),
          new NamedHarmlessDifferenceRule(
              "sbom",
              FindingType.SBOM,
              FileTreeComparisonKind.WHEEL_COMPARISONS,
              DistInfoAndEggInfoFileRules::isSbom),
          new NamedHarmlessDifferenceRule(
              "build-note",
              FindingType.BUILD_NOTE,
              FileTreeComparisonKind.WHEEL_COMPARISONS,
              DistInfoAndEggInfoFileRules::isHarmlessBuildMetadata),
          new NamedHarmlessDifferenceRule(
              "declared-requirements",
              FindingType.METADATA,
              FileTreeComparisonKind.ALL,
              RequirementAndEntryPointComparer::hasExpectedRequirements),
          new NamedHarmlessDifferenceRule(
              "declared-entry-points",
              FindingType.ENTRY_POINTS_FORMAT,
              FileTreeComparisonKind.ALL,
              RequirementAndEntryPointComparer::hasExpectedEntryPoints),
          new NamedHarmlessDifferenceRule(
              "source-document",
              FindingType.SOURCE_DOCUMENT,
              FileTreeComparisonKind.WHEEL_COMPARISONS,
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
              DevToolMarkerFileRules::isMissingDevToolFile),
          new NamedHarmlessDifferenceRule(
              "empty-marker",
              FindingType.EMPTY_MARKER,
              FileTreeComparisonKind.ALL,
              DevToolMarkerFileRules::isAddedEmptyMarker),
          new NamedHarmlessDifferenceRule(
              "gzip",
              FindingType.GZIP,
              FileTreeComparisonKind.WHEEL_COMPARISONS,
              new GzippedTextFileRule()),
          new NamedHarmlessDifferenceRule(
              "version-file",
              FindingType.TEMPLATE,
              FileTreeComparisonKind.ALL,
              new GeneratedVersionFileRule()),
          new NamedHarmlessDifferenceRule(
              "filled-template",
              FindingType.TEMPLATE,
              FileTreeComparisonKind.WHEEL_COMPARISONS,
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
              FileTreeComparisonKind.WHEEL_COMPARISONS,
              new RewrittenShebangRule()),
          new NamedHarmlessDifferenceRule(
              "delvewheel-loader",
              FindingType.TEMPLATE,
              FileTreeComparisonKind.WHEEL_COMPARISONS,
              new DelvewheelPatchRule()),
          new NamedHarmlessDifferenceRule(
              "written-file",
              FindingType.TEMPLATE,
              FileTreeComparisonKind.WHEEL_COMPARISONS,
              new GeneratedBoilerplateFileRule()),
          new NamedHarmlessDifferenceRule(
              "namespace-init",
              FindingType.UNUSED_FILE,
              FileTreeComparisonKind.ALL,
              HarmlessMissingFileRules::isMissingNamespaceInit),
          new NamedHarmlessDifferenceRule(
              "unused-file",
              FindingType.UNUSED_FILE,
              FileTreeComparisonKind.WHEEL_COMPARISONS,
              HarmlessMissingFileRules::isMissingTestOrBuildHelper),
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
              RebuiltMachineCodeRules::isOmittedFromPureWheel),
          new NamedHarmlessDifferenceRule(
              "other-compiler",
              FindingType.OTHER_COMPILER,
              Set.of(FileTreeComparisonKind.REBUILD),
              RebuiltMachineCodeRules::mayDifferOnlyByCompiler),
          new NamedHarmlessDifferenceRule(
              "egg-info-note",
              FindingType.BUILD_NOTE,
              Set.of(FileTreeComparisonKind.SOURCE),
              DistInfoAndEggInfoFileRules::isHarmlessEggInfoFile),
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

  /// Identifies the rule that accepted a file difference as harmless.
  ///
  /// @param sourcePath the source file that the published file was produced from, if any
  public record RuleMatch(String ruleName, FindingType findingType, Optional<String> sourcePath) {}

  public static Optional<RuleMatch> findMatchingRule(
      PublishedAndExpectedFileTrees trees, String path) {
    if (trees.isAddedWithAmbiguousPath(path)) {
      return Optional.empty();
    }
    return RULES.stream()
        .filter(rule ->
            rule.comparisonKinds().contains(trees.comparisonKind)
                && rule.rule().isHarmless(trees, path))
        .findFirst()
        .map(rule ->
            new RuleMatch(
                rule.name(), rule.findingType(), rule.rule().findSourcePath(trees, path)));
  }
}
