package org.asaman.proof.input;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.LockedFile;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.proof.model.DependencyToVerify;
import org.asaman.proof.model.SettingsLoosenedSinceBaseline;

/// Tells new files from those that an earlier state of the input installed too. A pin without
/// hashes counts by its version.
///
/// @param known the earlier dependencies for which the same settings still hold
/// @param lines all that the input listed earlier
/// @param direct those of them from a repository or a URL for which the same settings still hold
public record BaselineLockFileDiff(
    SettingsLoosenedSinceBaseline since,
    List<DependencyToVerify> known,
    List<RequirementLine> lines,
    List<RequirementLine> direct) {
  /// Whether a dependency that no index has is pinned to the same commit or hashes as before.
  public boolean isUnchanged(RequirementLine now) {
    boolean pinned =
        now.target() instanceof RequirementTarget.NonIndexDependency other
            ? other.source().isPinned()
            : now.target() instanceof RequirementTarget.Url && !now.hashes().isEmpty();
    return pinned
        && direct.stream()
            .anyMatch(
                old -> old.target().equals(now.target()) && old.hashes().equals(now.hashes()));
  }

  /// The release that an update replaces: the nearest older one, or else the oldest newer one.
  public Optional<DependencyToVerify> before(Release now) {
    List<DependencyToVerify> all =
        lines.stream()
            .flatMap(line -> DependencyToVerify.of(line).stream())
            .filter(old -> old.release().name().equals(now.name()))
            .sorted(Comparator.comparing(old -> old.release().version()))
            .toList();
    return all.reversed().stream()
        .filter(old -> old.release().version().compareTo(now.version()) <= 0)
        .findFirst()
        .or(() -> all.stream().findFirst());
  }

  /// Whether exactly these files were permitted. This needs no index.
  public boolean isUnchanged(DependencyToVerify now) {
    return earlier(now)
        .anyMatch(old ->
            Set.copyOf(old.hashes()).equals(Set.copyOf(now.hashes()))
                && files(old, _ -> true).equals(files(now, _ -> true)));
  }

  /// Whether this wheel of a changed dependency was permitted, with the same name and source.
  public boolean isUnchanged(DependencyToVerify now, WheelToVerify.Published wheel) {
    Predicate<String> relevant = name -> name.equals(wheel.filename()) || !name.endsWith(".whl");
    return earlier(now)
        .anyMatch(old ->
            lists(old, wheel.sha256())
                && lists(now, wheel.sha256())
                && wheel.source().filter(hash -> lists(old, hash) != lists(now, hash)).isEmpty()
                && files(old, relevant).equals(files(now, relevant))
                // Without names, a hash that is gone may be that of the earlier source.
                && (!old.files().isEmpty() || now.hashes().containsAll(old.hashes())));
  }

  private Stream<DependencyToVerify> earlier(DependencyToVerify now) {
    return known.stream()
        .filter(old -> old.release().equals(now.release()) && old.index().equals(now.index()));
  }

  private static boolean lists(DependencyToVerify dependency, String sha256) {
    return dependency.hashes().contains(Hash.sha256(sha256));
  }

  /// Without upload times, which a newer tool adds to the same lock.
  private static Set<LockedFile> files(DependencyToVerify dependency, Predicate<String> names) {
    return dependency.files().stream()
        .filter(file -> names.test(file.name()))
        .map(file -> new LockedFile(file.name(), file.hash()))
        .collect(Collectors.toSet());
  }
}
