package org.asaman.check.rules;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.WheelFileOrigin;

/// Lists the rules that recognize harmless file differences, in the order in which they are tried.
/// A difference that matches no rule is reported to the user.
public final class HarmlessDifferenceRuleRegistry {
  static final List<NamedHarmlessDifferenceRule> RULES =
      List.of(
          forWheels(
              "own-record",
              FindingType.RECORD,
              AllowGeneratedMetadataRules::isRecordConfinedToWheel),
          forWheels(
              "wheel-file",
              FindingType.WHEEL_TAGS,
              AllowGeneratedMetadataRules::isStandardWheelMetadata),
          forWheels("sbom", FindingType.SBOM, AllowGeneratedMetadataRules::isSbom),
          forWheels(
              "build-note",
              FindingType.BUILD_NOTE,
              AllowGeneratedMetadataRules::isHarmlessBuildMetadata),
          forAll(
              "declared-requirements",
              FindingType.METADATA,
              RequirementAndEntryPointComparer::hasExpectedRequirements),
          forAll(
              "declared-entry-points",
              FindingType.ENTRY_POINTS_FORMAT,
              RequirementAndEntryPointComparer::hasExpectedEntryPoints),
          forWheels(
              "source-document", FindingType.SOURCE_DOCUMENT, new AllowDistInfoDocumentRule()),
          forAll("line-ends", FindingType.LINE_ENDS, new AllowLineEndingChangeRule()),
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
          forAll(
              "dropped-tool-file",
              FindingType.HIDDEN_FILE,
              AllowDevelopmentFileRules::isMissingDevToolFile),
          forAll(
              "empty-marker",
              FindingType.EMPTY_MARKER,
              AllowDevelopmentFileRules::isAddedEmptyMarker),
          forWheels("gzip", FindingType.GZIP, new AllowGzipCompressionRule()),
          forAll("version-file", FindingType.TEMPLATE, new AllowGeneratedVersionFileRule()),
          forWheels(
              AllowTemplateGeneratedFileRule.NAME,
              FindingType.TEMPLATE,
              new AllowTemplateGeneratedFileRule()),
          forAll(
              AllowVersionConstantsModuleRule.NAME,
              FindingType.TEMPLATE,
              new AllowVersionConstantsModuleRule()),
          forAll("message-catalog", FindingType.TEMPLATE, new AllowCompiledTranslationsRule()),
          forWheels("script-interpreter", FindingType.TEMPLATE, new AllowRewrittenShebangRule()),
          forWheels("delvewheel-loader", FindingType.TEMPLATE, new AllowDelvewheelPatchRule()),
          forWheels("written-file", FindingType.TEMPLATE, new AllowGeneratedBoilerplateRule()),
          forAll(
              "namespace-init",
              FindingType.UNUSED_FILE,
              AllowOmittingUnusedFilesRules::isMissingNamespaceInit),
          forWheels(
              "unused-file",
              FindingType.UNUSED_FILE,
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
          forSdists(
              "egg-info-note",
              FindingType.BUILD_NOTE,
              AllowGeneratedMetadataRules::isHarmlessEggInfoFile),
          forSdists("setup-cfg", FindingType.TEMPLATE, new AllowGeneratedSetupCfgRule()),
          forSdists(
              "rewritten-manifest", FindingType.TEMPLATE, new AllowRewrittenTomlManifestRule()),
          new NamedHarmlessDifferenceRule(
              "toml-values",
              FindingType.TEMPLATE,
              Set.of(FileTreeComparisonKind.SOURCE, FileTreeComparisonKind.CONTENTS),
              new AllowReformattedTomlRule()),
          forSdists("generated-setup-py", FindingType.TEMPLATE, new AllowGeneratedSetupPyRule()),
          forSdists("checkout-file", FindingType.TEMPLATE, new AllowFileCreatedByGitRule()),
          forSdists("stray-file", FindingType.STRAY_FILE, new AllowUnusedSdistFileRule()));

  private HarmlessDifferenceRuleRegistry() {}

  private static NamedHarmlessDifferenceRule forAll(
      String name, FindingType type, HarmlessDifferenceRule rule) {
    return new NamedHarmlessDifferenceRule(name, type, FileTreeComparisonKind.ALL, rule);
  }

  private static NamedHarmlessDifferenceRule forWheels(
      String name, FindingType type, HarmlessDifferenceRule rule) {
    return new NamedHarmlessDifferenceRule(
        name, type, FileTreeComparisonKind.WHEEL_COMPARISONS, rule);
  }

  private static NamedHarmlessDifferenceRule forSdists(
      String name, FindingType type, HarmlessDifferenceRule rule) {
    return new NamedHarmlessDifferenceRule(name, type, Set.of(FileTreeComparisonKind.SOURCE), rule);
  }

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
