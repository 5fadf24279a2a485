package org.asaman.build.steps.check;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.archive.ZipArchive;
import org.asaman.formats.archive.ZipMember;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.graph.Graphs;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.wheel.MachineCode;

/// Which binaries of a wheel link to which of its bundled libraries.
///
/// auditwheel gives each bundled library a name with a hash. So a binary links to it exactly if it
/// contains that name, and the untrusted ELF structures need no parsing.
///
/// @param modules the links of the package's own binaries, taken together
record WheelLinkGraph(Links modules, Map<BuildRecord.Graft, Links> libraries) {
  private static final Pattern SYMBOL_VERSION_PATTERN =
      Pattern.compile("[A-Z]+_\\d{1,4}([._]\\d{1,4}){1,2}");

  /// What a binary needs.
  ///
  /// @param symbolVersions names such as `OPENSSL_3.2.0`. A library also lists those that it
  ///   defines
  record Links(Set<BuildRecord.Graft> libraries, Set<String> symbolVersions) {}

  static WheelLinkGraph read(Path wheel, List<BuildRecord.Graft> grafts) {
    // The files of the `include` setting have no soname, and count as the package's own.
    Map<String, BuildRecord.Graft> graftsByName = new HashMap<>();
    grafts.stream()
        .filter(graft -> !graft.sonames().isEmpty())
        .forEach(graft -> graftsByName.put(ArchiveMemberPaths.fileName(graft.file()), graft));
    Links modules = new Links(new HashSet<>(), new HashSet<>());
    Map<BuildRecord.Graft, Links> libraries = new HashMap<>();
    graftsByName
        .values()
        .forEach(graft -> libraries.put(graft, new Links(new HashSet<>(), new HashSet<>())));
    try (ZipArchive archive = ZipArchive.open(wheel, ArchiveLimits.DEFAULT)) {
      for (ZipMember member : archive.members()) {
        // Other files beside the bundled libraries are their plugins, which leave with them.
        Links links =
            member.name().matches("[^/]+\\.libs/.*")
                ? libraries.get(graftsByName.get(ArchiveMemberPaths.fileName(member.name())))
                : modules;
        if (links != null) {
          try (InputStream content = archive.read(member)) {
            MachineCode.readElfStrings(
                content,
                text -> {
                  if (graftsByName.containsKey(text)) {
                    links.libraries().add(graftsByName.get(text));
                  } else if (SYMBOL_VERSION_PATTERN.matcher(text).matches()) {
                    links.symbolVersions().add(text);
                  }
                });
          }
        }
      }
    } catch (IOException e) {
      throw AsamanException.unreadable(wheel, e);
    }
    return new WheelLinkGraph(modules, libraries);
  }

  Links linksOf(BuildRecord.Graft library) {
    return Objects.requireNonNull(libraries.get(library));
  }

  /// Returns the libraries that the modules need, directly or through others. It does not follow
  /// the links of a library that `isLeaf` accepts.
  Set<BuildRecord.Graft> findReachable(Predicate<BuildRecord.Graft> isLeaf) {
    Set<BuildRecord.Graft> reachable = new TreeSet<>(Comparator.comparing(BuildRecord.Graft::file));
    reachable.addAll(
        Graphs.findReachable(
            modules.libraries().stream(),
            library ->
                isLeaf.test(library) ? Stream.empty() : linksOf(library).libraries().stream()));
    return reachable;
  }
}
