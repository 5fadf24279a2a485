package org.asaman.proof.rules;

import static org.asaman.proof.rules.Link.CONTENTS;
import static org.asaman.proof.rules.Link.REBUILD;
import static org.asaman.proof.rules.Link.SOURCE;

import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.asaman.proof.model.Rule;

/// The harmless differences, for all links. Whatever none of these explains is a finding.
public final class FileRules {
  private static final Set<Link> ALL = EnumSet.allOf(Link.class);
  private static final Set<Link> WHEELS = EnumSet.of(CONTENTS, REBUILD);

  private record Listed(Rule id, Set<Link> links, FileRule rule) {}

  private static final List<Listed> RULES =
      List.of(
          new Listed(Rule.RECORD, WHEELS, InfoFiles::isOwnRecord),
          new Listed(Rule.WHEEL_TAGS, WHEELS, InfoFiles::isWheelFile),
          new Listed(Rule.SBOM, WHEELS, InfoFiles::isSbom),
          new Listed(Rule.BUILD_NOTE, WHEELS, InfoFiles::isBuildNote),
          new Listed(Rule.METADATA, ALL, DeclaredMetadata::hasRequirements),
          new Listed(Rule.ENTRY_POINTS_FORMAT, ALL, DeclaredMetadata::hasEntryPoints),
          new Listed(Rule.SOURCE_DOCUMENT, WHEELS, new SourceDocument()),
          new Listed(Rule.LINE_ENDS, ALL, new LineEnds()),
          new Listed(Rule.TEMPLATE, Set.of(SOURCE, CONTENTS), new ConvertedFile()),
          new Listed(Rule.TEMPLATE, Set.of(SOURCE, CONTENTS), new TaggedVersion()),
          new Listed(Rule.HIDDEN_FILE, ALL, MarkerFiles::isDroppedToolFile),
          new Listed(Rule.EMPTY_MARKER, ALL, MarkerFiles::isAddedEmpty),
          new Listed(Rule.GZIP, WHEELS, new Gzip()),
          new Listed(Rule.TEMPLATE, ALL, new VersionFile()),
          new Listed(Rule.TEMPLATE, WHEELS, new FilledTemplate()),
          new Listed(Rule.TEMPLATE, ALL, new VersionModule()),
          new Listed(Rule.TEMPLATE, ALL, new MessageCatalog()),
          new Listed(Rule.TEMPLATE, WHEELS, new ScriptInterpreter()),
          new Listed(Rule.TEMPLATE, WHEELS, new LoaderPatch()),
          new Listed(Rule.TEMPLATE, WHEELS, new WrittenFile()),
          new Listed(Rule.UNUSED_FILE, ALL, LeftOutFile::isOfNamespace),
          new Listed(Rule.UNUSED_FILE, WHEELS, LeftOutFile::isUnused),
          new Listed(Rule.BUILT_CODE, Set.of(CONTENTS), new DeclaredCode()),
          new Listed(Rule.COPY, Set.of(CONTENTS), new CopiedFile()),
          new Listed(Rule.PURE_FALLBACK, Set.of(REBUILD), RebuiltCode::isLeftOutOfPureWheel),
          new Listed(Rule.OTHER_COMPILER, Set.of(REBUILD), RebuiltCode::isOfOtherCompiler),
          new Listed(Rule.BUILD_NOTE, Set.of(SOURCE), InfoFiles::isEggNote),
          new Listed(Rule.TEMPLATE, Set.of(SOURCE), new SetupConfig()),
          new Listed(Rule.TEMPLATE, Set.of(SOURCE), new Manifests()),
          new Listed(Rule.TEMPLATE, Set.of(SOURCE), new GeneratedSetup()),
          new Listed(Rule.TEMPLATE, Set.of(SOURCE), new CheckoutFile()),
          new Listed(Rule.STRAY_FILE, Set.of(SOURCE), new StrayFile()));

  private FileRules() {}

  /// Why a difference is harmless.
  public record Explanation(Rule rule, Optional<String> source) {}

  public static Optional<Explanation> explain(Sides sides, String path) {
    if (sides.isDisguised(path)) {
      return Optional.empty();
    }
    return RULES.stream()
        .filter(
            listed -> listed.links().contains(sides.link) && listed.rule().explains(sides, path))
        .findFirst()
        .map(listed -> new Explanation(listed.id(), listed.rule().source(sides, path)));
  }
}
