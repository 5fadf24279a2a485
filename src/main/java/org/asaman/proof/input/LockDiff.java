package org.asaman.proof.input;

import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.LockedFile;
import org.asaman.proof.model.Dependency;
import org.asaman.proof.model.Original;
import org.asaman.proof.model.Since;

/// Tells new files from those that an earlier state of the input installed too. Only hashes prove
/// that a file is the same.
///
/// @param known the earlier dependencies for which the same settings still hold
public record LockDiff(Since since, List<Dependency> known) {
  /// Whether exactly these files were permitted. This needs no index.
  public boolean isUnchanged(Dependency now) {
    return earlier(now)
        .anyMatch(old ->
            Set.copyOf(old.hashes()).equals(Set.copyOf(now.hashes()))
                && files(old, _ -> true).equals(files(now, _ -> true)));
  }

  /// Whether this wheel of a changed dependency was permitted, with the same name and source.
  public boolean isUnchanged(Dependency now, Original.Published wheel) {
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

  private Stream<Dependency> earlier(Dependency now) {
    return known.stream()
        .filter(old ->
            old.release().equals(now.release())
                && old.index().equals(now.index())
                && !old.hashes().isEmpty());
  }

  private static boolean lists(Dependency dependency, String sha256) {
    return dependency.hashes().contains(new Hash("sha256", sha256));
  }

  /// Without upload times, which a newer tool adds to the same lock.
  private static Set<LockedFile> files(Dependency dependency, Predicate<String> names) {
    return dependency.files().stream()
        .filter(file -> names.test(file.name()))
        .map(file -> new LockedFile(file.name(), file.hash()))
        .collect(Collectors.toSet());
  }
}
