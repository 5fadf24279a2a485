package org.asaman.proof.check.installed;

import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.model.FindingType;
import org.asaman.proof.model.VerificationFinding;
import org.asaman.proof.rules.FindingCollector;
import org.asaman.proof.tree.DiskFileTree;
import org.asaman.proof.tree.FileContentClassifier;
import org.asaman.proof.tree.FileTree;
import org.asaman.proof.tree.WheelFileTree;

/// Compares the files of one wheel with those that are installed in their places.
public final class InstalledWheelComparer {
  private static final Pattern DATA = Pattern.compile("(?s)[^/]+\\.data/([^/]+)/(.+)");

  private final VirtualEnvironment environment;
  private final Set<String> paths = new HashSet<>();
  private final Map<String, VerificationFinding> changes = new TreeMap<>();
  private final List<EntryPointScript> launchers;

  public InstalledWheelComparer(
      VirtualEnvironment environment, Release release, WheelFileHashes wheel) {
    InstalledDistInfo installed = environment.installed(release);
    this.environment = environment;
    this.launchers = wheel.launchers(environment);
    Map<String, String> differing = new TreeMap<>();
    wheel
        .sha256()
        .forEach((member, sha256) ->
            place(member, installed.site())
                .filter(path -> !installed.isInstallerNote(path))
                .ifPresent(path -> {
                  paths.add(path);
                  if (!environment.files().hasHash(path, sha256)) {
                    differing.put(member, path);
                  }
                }));
    if (!differing.isEmpty()) {
      try (WheelFileTree archive = WheelFileHashes.open(wheel.file())) {
        differing.forEach((member, path) -> explain(archive, member, path));
      }
    }
  }

  /// The files that installing a wheel would write, named from `site-packages`.
  public static List<String> members(VirtualEnvironment environment, WheelFileHashes wheel) {
    return Stream.concat(
            wheel.sha256().keySet().stream()
                .flatMap(member -> place(member, environment.site()).stream()),
            wheel.launchers(environment).stream().map(EntryPointScript::path))
        .map(environment::member)
        .toList();
  }

  /// Empty for C headers, which each installer puts elsewhere.
  private static Optional<String> place(String member, String site) {
    Matcher data = DATA.matcher(member);
    if (!data.matches()) {
      return Optional.of(site + member);
    }
    return switch (data.group(1)) {
      case "purelib", "platlib" -> Optional.of(site + data.group(2));
      case "scripts" -> Optional.of(VirtualEnvironment.bin() + data.group(2));
      case "data" -> Optional.of(data.group(2));
      default -> Optional.empty();
    };
  }

  /// Records how a file differs, unless the installer has only set the first line of a script.
  private void explain(WheelFileTree wheel, String member, String path) {
    DiskFileTree files = environment.files();
    if (!files.has(path)) {
      changes.put(path, environment.finding(FindingType.INSTALLED_REMOVED, path));
    } else if (files.isLink(path)) {
      changes.put(path, environment.finding(FindingType.INSTALLED_LINK, path));
    } else {
      byte[] packed = wheel.head(member, FileTree.MOST_TEXT + 1);
      byte[] found = files.head(path, FileTree.MOST_TEXT);
      if (path.startsWith(VirtualEnvironment.bin())
          && FileContentClassifier.text(packed).startsWith("#!python")) {
        found = new InstalledScriptShebangParser(environment).restore(path, packed).orElse(found);
        if (found.length < FileTree.MOST_TEXT && Arrays.equals(found, packed)) {
          return;
        }
      }
      changes.put(
          path,
          environment.finding(
              FindingType.INSTALLED_CHANGED, path, FindingCollector.firstAdded(found, packed)));
    }
  }

  /// How many files of the wheel are not installed as it has them.
  public int distance() {
    return changes.size();
  }

  Set<String> paths() {
    return paths;
  }

  /// The finding for each path that differs.
  Map<String, VerificationFinding> changes() {
    return changes;
  }

  List<EntryPointScript> launchers() {
    return launchers;
  }
}
