package org.asaman.proof.rules;

import java.util.List;
import java.util.Optional;
import org.asaman.proof.model.Rule;

/// The harmless differences, in the order in which they are tried. Whatever none of these explains
/// is a finding.
public final class FileRules {
  static final List<NamedRule> ALL =
      List.of(
          InfoFiles.OWN_RECORD,
          InfoFiles.WHEEL_FILE,
          InfoFiles.SBOM,
          InfoFiles.BUILD_NOTE,
          DeclaredMetadata.DECLARED_REQUIREMENTS,
          DeclaredMetadata.DECLARED_ENTRY_POINTS,
          SourceDocument.RULE,
          LineEnds.RULE,
          ConvertedFile.RULE,
          TaggedVersion.RULE,
          MarkerFiles.DROPPED_TOOL_FILE,
          MarkerFiles.EMPTY_MARKER,
          Gzip.RULE,
          VersionFile.RULE,
          FilledTemplate.RULE,
          VersionModule.RULE,
          MessageCatalog.RULE,
          ScriptInterpreter.RULE,
          LoaderPatch.RULE,
          WrittenFile.RULE,
          LeftOutFile.NAMESPACE_INIT,
          LeftOutFile.UNUSED_FILE,
          DeclaredCode.RULE,
          CopiedFile.RULE,
          RebuiltCode.PURE_FALLBACK,
          RebuiltCode.OTHER_COMPILER,
          InfoFiles.EGG_INFO_NOTE,
          SetupConfig.RULE,
          Manifests.RULE,
          GeneratedSetup.RULE,
          CheckoutFile.RULE,
          StrayFile.RULE);

  private FileRules() {}

  /// Why a difference is harmless.
  public record Explanation(String name, Rule rule, Optional<String> source) {}

  public static Optional<Explanation> explain(Sides sides, String path) {
    if (sides.isDisguised(path)) {
      return Optional.empty();
    }
    return ALL.stream()
        .filter(rule -> rule.links().contains(sides.link) && rule.check().explains(sides, path))
        .findFirst()
        .map(rule -> new Explanation(rule.name(), rule.kind(), rule.check().source(sides, path)));
  }
}
