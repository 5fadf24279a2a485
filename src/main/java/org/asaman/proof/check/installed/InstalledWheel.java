package org.asaman.proof.check.installed;

import java.nio.file.Path;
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
import org.asaman.formats.wheel.EntryPoints;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.Rule;
import org.asaman.proof.rules.Ledger;
import org.asaman.proof.tree.Content;
import org.asaman.proof.tree.FileTree;
import org.asaman.proof.tree.FolderTree;
import org.asaman.proof.tree.WheelTree;

/// Compares the files of one wheel with those that are installed in their places.
public final class InstalledWheel {
  private static final Pattern DATA = Pattern.compile("(?s)[^/]+\\.data/([^/]+)/(.+)");

  private final VirtualEnvironment environment;
  private final Set<String> paths = new HashSet<>();
  private final Map<String, Finding> changes = new TreeMap<>();
  private final List<Launcher> launchers;

  public InstalledWheel(VirtualEnvironment environment, Release release, Path file) {
    InstalledPackage installed = environment.installed(release);
    this.environment = environment;
    try (WheelTree wheel = new WheelTree(String.valueOf(file.getFileName()), file)) {
      for (String member : wheel.paths()) {
        place(member, installed.site())
            .filter(path -> !installed.isInstallerNote(path))
            .ifPresent(path -> compare(wheel, member, path));
      }
      launchers = launchers(environment, release, wheel);
    }
  }

  private static List<Launcher> launchers(
      VirtualEnvironment environment, Release release, WheelTree wheel) {
    return Launcher.of(
        EntryPoints.lines(wheel.text(wheel.infoFolder(release) + "entry_points.txt")),
        environment.python());
  }

  /// The files that installing a wheel would write, named from `site-packages`.
  public static List<String> members(VirtualEnvironment environment, Release release, Path file) {
    try (WheelTree wheel = new WheelTree(String.valueOf(file.getFileName()), file)) {
      return Stream.concat(
              wheel.paths().stream().flatMap(member -> place(member, environment.site()).stream()),
              launchers(environment, release, wheel).stream().map(Launcher::path))
          .map(environment::member)
          .toList();
    }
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

  private void compare(WheelTree wheel, String member, String path) {
    FolderTree files = environment.files();
    paths.add(path);
    if (!files.has(path)) {
      changes.put(path, environment.finding(Rule.INSTALLED_REMOVED, path));
    } else if (files.isLink(path)) {
      changes.put(path, environment.finding(Rule.INSTALLED_LINK, path));
    } else if (!files.hasHash(path, wheel.fingerprint(member).sha256())) {
      byte[] packed = wheel.head(member, FileTree.MOST_TEXT + 1);
      byte[] found = files.head(path, FileTree.MOST_TEXT);
      if (path.startsWith(VirtualEnvironment.bin())
          && Content.text(packed).startsWith("#!python")) {
        found = new Shebang(environment).restore(path, packed).orElse(found);
        if (found.length < FileTree.MOST_TEXT && Arrays.equals(found, packed)) {
          return;
        }
      }
      changes.put(
          path,
          environment.finding(Rule.INSTALLED_CHANGED, path, Ledger.firstAdded(found, packed)));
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
  Map<String, Finding> changes() {
    return changes;
  }

  List<Launcher> launchers() {
    return launchers;
  }
}
