package org.asaman.proof.rules;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.asaman.proof.model.Rule;

/// The harmless differences, in the order in which they are tried. Whatever none of these explains
/// is a finding.
public final class FileRules {
  static final List<NamedRule> ALL =
      List.of(
          new NamedRule("own-record", Rule.RECORD, Link.WHEELS, InfoFiles::isOwnRecord),
          new NamedRule("wheel-file", Rule.WHEEL_TAGS, Link.WHEELS, InfoFiles::isWheelFile),
          new NamedRule("sbom", Rule.SBOM, Link.WHEELS, InfoFiles::isSbom),
          new NamedRule("build-note", Rule.BUILD_NOTE, Link.WHEELS, InfoFiles::isBuildNote),
          new NamedRule(
              "declared-requirements", Rule.METADATA, Link.ALL, DeclaredMetadata::hasRequirements),
          new NamedRule(
              "declared-entry-points",
              Rule.ENTRY_POINTS_FORMAT,
              Link.ALL,
              DeclaredMetadata::hasEntryPoints),
          new NamedRule("source-document", Rule.SOURCE_DOCUMENT, Link.WHEELS, new SourceDocument()),
          new NamedRule("line-ends", Rule.LINE_ENDS, Link.ALL, new LineEnds()),
          new NamedRule(
              "git-attributes",
              Rule.TEMPLATE,
              Set.of(Link.SOURCE, Link.CONTENTS),
              new ConvertedFile()),
          new NamedRule(
              "tagged-version",
              Rule.TEMPLATE,
              Set.of(Link.SOURCE, Link.CONTENTS),
              new TaggedVersion()),
          new NamedRule(
              "dropped-tool-file", Rule.HIDDEN_FILE, Link.ALL, MarkerFiles::isDroppedToolFile),
          new NamedRule("empty-marker", Rule.EMPTY_MARKER, Link.ALL, MarkerFiles::isAddedEmpty),
          new NamedRule("gzip", Rule.GZIP, Link.WHEELS, new Gzip()),
          new NamedRule("version-file", Rule.TEMPLATE, Link.ALL, new VersionFile()),
          new NamedRule("filled-template", Rule.TEMPLATE, Link.WHEELS, new FilledTemplate()),
          new NamedRule("version-module", Rule.TEMPLATE, Link.ALL, new VersionModule()),
          new NamedRule("message-catalog", Rule.TEMPLATE, Link.ALL, new MessageCatalog()),
          new NamedRule("script-interpreter", Rule.TEMPLATE, Link.WHEELS, new ScriptInterpreter()),
          new NamedRule("delvewheel-loader", Rule.TEMPLATE, Link.WHEELS, new LoaderPatch()),
          new NamedRule("written-file", Rule.TEMPLATE, Link.WHEELS, new WrittenFile()),
          new NamedRule("namespace-init", Rule.UNUSED_FILE, Link.ALL, LeftOutFile::isOfNamespace),
          new NamedRule("unused-file", Rule.UNUSED_FILE, Link.WHEELS, LeftOutFile::isUnused),
          new NamedRule(
              "declared-machine-code", Rule.BUILT_CODE, Set.of(Link.CONTENTS), new DeclaredCode()),
          new NamedRule("copied-file", Rule.COPY, Set.of(Link.CONTENTS), new CopiedFile()),
          new NamedRule(
              "pure-fallback",
              Rule.PURE_FALLBACK,
              Set.of(Link.REBUILD),
              RebuiltCode::isLeftOutOfPureWheel),
          new NamedRule(
              "other-compiler",
              Rule.OTHER_COMPILER,
              Set.of(Link.REBUILD),
              RebuiltCode::isOfOtherCompiler),
          new NamedRule(
              "egg-info-note", Rule.BUILD_NOTE, Set.of(Link.SOURCE), InfoFiles::isEggNote),
          new NamedRule("setup-cfg", Rule.TEMPLATE, Set.of(Link.SOURCE), new SetupConfig()),
          new NamedRule("rewritten-manifest", Rule.TEMPLATE, Set.of(Link.SOURCE), new Manifests()),
          new NamedRule(
              "generated-setup-py", Rule.TEMPLATE, Set.of(Link.SOURCE), new GeneratedSetup()),
          new NamedRule("checkout-file", Rule.TEMPLATE, Set.of(Link.SOURCE), new CheckoutFile()),
          new NamedRule("stray-file", Rule.STRAY_FILE, Set.of(Link.SOURCE), new StrayFile()));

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
