package org.asaman.proof.check.rules;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.asaman.proof.result.FindingType;
import org.asaman.proof.result.WheelFileOrigin;

/// Lists the rules that recognize harmless file differences, in the order in which they are tried.
/// A difference that matches no rule is reported to the user.
public final class HarmlessDifferenceRuleRegistry {
  static final List<NamedHarmlessDifferenceRule> RULES =
      List.of(
          new NamedHarmlessDifferenceRule(
              "own-record",
              FindingType.RECORD,
              FileTreeComparisonKind.WHEEL_COMPARISONS,
              AllowGeneratedMetadataRules::isRecordConfinedToWheel),
          new NamedHarmlessDifferenceRule(
              "wheel-file",
              FindingType.WHEEL_TAGS,
              FileTreeComparisonKind.WHEEL_COMPARISONS,
              AllowGeneratedMetadataRules::isStandardWheelMetadata),
          new NamedHarmlessDifferenceRule(
              "sbom",
              FindingType.SBOM,
              FileTreeComparisonKind.WHEEL_COMPARISONS,
              AllowGeneratedMetadataRules::isSbom),
          new NamedHarmlessDifferenceRule(
              "build-note",
              FindingType.BUILD_NOTE,
              FileTreeComparisonKind.WHEEL_COMPARISONS,
              AllowGeneratedMetadataRules::isHarmlessBuildMetadata),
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
              new AllowDistInfoDocumentRule()),
          new NamedHarmlessDifferenceRule(
              "line-ends",
              FindingType.LINE_ENDS,
              FileTreeComparisonKind.ALL,
              new AllowLineEndingChangeRule()),
          new NamedHarmlessDifferenceRule(
              "git-attributes",
              FindingType.TEMPLATE,
              Set.of(FileTreeComparisonKind.SOURCE, FileTreeComparisonKind.CONTENTS),
              new AllowGitAttributesConversionRule()),
          new NamedHarmlessDifferenceRule(
              "tagged-version",
              FindingType.TEMPLATE,
              Set.of(FileTreeComparisonKind.SOURCE, FileTreeComparisonKind.CONTENTS),
              new AllowVersionFromGitTagRule()),
          new NamedHarmlessDifferenceRule(
              "dropped-tool-file",
              FindingType.HIDDEN_FILE,
              FileTreeComparisonKind.ALL,
              AllowDevelopmentFileRules::isMissingDevToolFile),
          new NamedHarmlessDifferenceRule(
              "empty-marker",
              FindingType.EMPTY_MARKER,
              FileTreeComparisonKind.ALL,
              AllowDevelopmentFileRules::isAddedEmptyMarker),
          new NamedHarmlessDifferenceRule(
              "gzip",
              FindingType.GZIP,
              FileTreeComparisonKind.WHEEL_COMPARISONS,
              new AllowGzipCompressionRule()),
          new NamedHarmlessDifferenceRule(
              "version-file",
              FindingType.TEMPLATE,
              FileTreeComparisonKind.ALL,
              new AllowGeneratedVersionFileRule()),
          new NamedHarmlessDifferenceRule(
              "filled-template",
              FindingType.TEMPLATE,
              FileTreeComparisonKind.WHEEL_COMPARISONS,
              new AllowTemplateGeneratedFileRule()),
          new NamedHarmlessDifferenceRule(
              "version-module",
              FindingType.TEMPLATE,
              FileTreeComparisonKind.ALL,
              new AllowVersionConstantsModuleRule()),
          new NamedHarmlessDifferenceRule(
              "message-catalog",
              FindingType.TEMPLATE,
              FileTreeComparisonKind.ALL,
              new AllowCompiledTranslationsRule()),
          new NamedHarmlessDifferenceRule(
              "script-interpreter",
              FindingType.TEMPLATE,
              FileTreeComparisonKind.WHEEL_COMPARISONS,
              new AllowRewrittenShebangRule()),
          new NamedHarmlessDifferenceRule(
              "delvewheel-loader",
              FindingType.TEMPLATE,
              FileTreeComparisonKind.WHEEL_COMPARISONS,
              new AllowDelvewheelPatchRule()),
          new NamedHarmlessDifferenceRule(
              "written-file",
              FindingType.TEMPLATE,
              FileTreeComparisonKind.WHEEL_COMPARISONS,
              new AllowGeneratedBoilerplateRule()),
          new NamedHarmlessDifferenceRule(
              "namespace-init",
              FindingType.UNUSED_FILE,
              FileTreeComparisonKind.ALL,
              AllowOmittingUnusedFilesRules::isMissingNamespaceInit),
          new NamedHarmlessDifferenceRule(
              "unused-file",
              FindingType.UNUSED_FILE,
              FileTreeComparisonKind.WHEEL_COMPARISONS,
              AllowOmittingUnusedFilesRules::isMissingTestOrBuildHelper),
          new NamedHarmlessDifferenceRule(
              "declared-machine-code",
              FindingType.BUILT_CODE,
              Set.of(FileTreeComparisonKind.CONTENTS),
              new AllowDeclaredNativeBinaryRule()),
          new NamedHarmlessDifferenceRule(
              WheelFileOrigin.COPIED_FILE_RULE,
              FindingType.COPY,
              Set.of(FileTreeComparisonKind.CONTENTS),
              new AllowCopiedSourceFileRule()),
          new NamedHarmlessDifferenceRule(
              "pure-fallback",
              FindingType.PURE_FALLBACK,
              Set.of(FileTreeComparisonKind.REBUILD),
              AllowRebuiltBinaryDifferenceRules::isOmittedFromPureWheel),
          new NamedHarmlessDifferenceRule(
              "other-compiler",
              FindingType.OTHER_COMPILER,
              Set.of(FileTreeComparisonKind.REBUILD),
              AllowRebuiltBinaryDifferenceRules::mayDifferOnlyByCompiler),
          new NamedHarmlessDifferenceRule(
              "egg-info-note",
              FindingType.BUILD_NOTE,
              Set.of(FileTreeComparisonKind.SOURCE),
              AllowGeneratedMetadataRules::isHarmlessEggInfoFile),
          new NamedHarmlessDifferenceRule(
              "setup-cfg",
              FindingType.TEMPLATE,
              Set.of(FileTreeComparisonKind.SOURCE),
              new AllowGeneratedSetupCfgRule()),
          new NamedHarmlessDifferenceRule(
              "rewritten-manifest",
              FindingType.TEMPLATE,
              Set.of(FileTreeComparisonKind.SOURCE),
              new AllowRewrittenTomlManifestRule()),
          new NamedHarmlessDifferenceRule(
              "generated-setup-py",
              FindingType.TEMPLATE,
              Set.of(FileTreeComparisonKind.SOURCE),
              new AllowGeneratedSetupPyRule()),
          new NamedHarmlessDifferenceRule(
              "checkout-file",
              FindingType.TEMPLATE,
              Set.of(FileTreeComparisonKind.SOURCE),
              new AllowFileCreatedByGitRule()),
          new NamedHarmlessDifferenceRule(
              "stray-file",
              FindingType.STRAY_FILE,
              Set.of(FileTreeComparisonKind.SOURCE),
              new AllowUnusedSdistFileRule()));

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
