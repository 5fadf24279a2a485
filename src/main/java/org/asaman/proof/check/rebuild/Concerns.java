package org.asaman.proof.check.rebuild;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.asaman.formats.digest.Digest;
import org.asaman.proof.compare.Difference;
import org.asaman.proof.model.FileRole;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.Rule;

/// Says of each member that differs what that may mean.
///
/// @param roots the folders of the sdist whose files a build installs
record Concerns(
    WheelFacts hosted, WheelFacts made, SdistContent sdist, Texts texts, Set<String> roots) {
  /// What backends write into `.dist-info` of themselves.
  private static final Pattern WRITTEN =
      Pattern.compile(
          "METADATA|WHEEL|entry_points\\.txt|RECORD|RECORD\\.jws|RECORD\\.p7s|top_level\\.txt|zip-safe"
              + "|namespace_packages\\.txt|dependency_links\\.txt|pbr\\.json|metadata\\.json"
              + "|DESCRIPTION\\.rst|not-zip-safe|direct_url\\.json|sboms/.*|scm_.*\\.json");

  private static final String EMPTY = Digest.of(new byte[0]).hash();

  /// Files that say something by being there, and do nothing when they are empty.
  private static final Set<String> MARKERS = Set.of("py.typed", ".gitkeep", ".keep");

  /// As auditwheel names what it puts in: by the first digits of its hash.
  private static final Pattern GRAFTED =
      Pattern.compile("[^/]+\\.libs/[^/]+-[0-9a-f]{8}(\\.[^/]*)?\\.so[.0-9]*");

  Finding of(String member, List<Difference> differences) {
    Rule rule = rule(member, differences);
    Optional<String> added =
        switch (rule) {
          case CHANGED_FILE -> Finding.added(differences).or(() -> texts.more(member));
          case MACHINE_CODE -> texts.unexplainedCode(member).stream().findFirst();
          default -> Optional.empty();
        };
    boolean isHosted = hosted.files().containsKey(member);
    boolean isMade = made.files().containsKey(member);
    return new Finding(rule, member, added, isHosted, isMade, differences);
  }

  private Rule rule(String member, List<Difference> differences) {
    if (member.isEmpty()) {
      return Rule.ARCHIVE;
    }
    boolean isHosted = hosted.files().containsKey(member);
    boolean inSdist = isInSdist(member);
    if (Finding.isInfo(member)) {
      String name = member.substring(member.indexOf('/') + 1);
      if (name.equals("RECORD")) {
        return Rule.RECORD;
      }
      if (name.equals("entry_points.txt") && !hosted.entryPoints().equals(made.entryPoints())) {
        return Rule.ENTRY_POINTS;
      }
      if (name.equals("METADATA") && !hosted.requires().equals(made.requires())) {
        return Rule.REQUIREMENTS;
      }
      if (WRITTEN.matcher(name).matches() || inSdist || !isHosted) {
        return Rule.METADATA;
      }
    }
    if (!isHosted && fileName(member).startsWith(".")) {
      return Rule.METADATA; // such as .gitignore: no module has such a name
    }
    if (hosted.sha256(member).equals(EMPTY)
        && !made.files().containsKey(member)
        && MARKERS.contains(fileName(member))) {
      return Rule.METADATA;
    }
    if (texts.onlyPacked(member)) {
      return Rule.GZIP;
    }
    if (!isHosted) {
      return Rule.MISSING_CONTENT;
    }
    if (inSdist && !FileRole.runsAtStart(member)) {
      return Rule.SOURCE_FILE;
    }
    if (!made.files().containsKey(member)) {
      return GRAFTED.matcher(member).matches() ? Rule.BUNDLED_LIBRARY : Rule.ADDED_FILE;
    }
    if (WheelFacts.isMachineCode(member)
        || differences.stream().anyMatch(d -> d.kind() == Difference.Kind.ELF)) {
      return texts.unexplainedCode(member).isEmpty() ? Rule.OTHER_COMPILER : Rule.MACHINE_CODE;
    }
    boolean onlyLess =
        Finding.added(differences).isEmpty()
            && !Finding.lines(differences).isEmpty()
            && texts.onlyLess(member);
    return onlyLess ? Rule.MISSING_CONTENT : Rule.CHANGED_FILE;
  }

  /// Whether the sdist has it where it has what a build installs: the same content elsewhere may be
  /// anything, such as a test's data in a module's place.
  private boolean isInSdist(String member) {
    String sha256 = hosted.sha256(member);
    return Finding.isInfo(member)
        ? !sdist.roots(sha256, fileName(member)).isEmpty()
        : sdist.roots(sha256, installed(member)).stream().anyMatch(roots::contains);
  }

  static Concerns of(WheelFacts hosted, WheelFacts made, SdistContent sdist, Texts texts) {
    Set<String> all =
        made.files().entrySet().stream()
            .flatMap(file -> sdist.roots(file.getValue(), installed(file.getKey())).stream())
            .collect(Collectors.toSet());
    return new Concerns(hosted, made, sdist, texts, all);
  }

  private static String installed(String member) {
    return member.replaceFirst("^[^/]+\\.data/[^/]+/", "");
  }

  private static String fileName(String member) {
    return member.substring(member.lastIndexOf('/') + 1);
  }
}
