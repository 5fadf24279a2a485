package org.asaman.sync.verifiedfile;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.asaman.check.input.AvailableWheelInventory;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.applock.GroupAndExtraSelection;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.Marker;
import org.asaman.formats.requirements.PortablePath;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.VersionSpecifierSet;
import org.asaman.formats.toml.TomlValueFormatter;

/// The content of a verified file, the requirements file that asaman generates: pip options, then
/// pinned requirements with their wheel hashes.
///
/// @param wheelComments the data of the `# wheel:` comments, by file name; empty for
///   `asaman-generate`, which writes none
/// @param checkComments the results of the update check, by name and public version
public record VerifiedFile(
    List<String> options,
    SortedSet<Line> lines,
    GroupAndExtraSelection selection,
    Optional<Map<String, WheelComment>> wheelComments,
    Map<Release, CheckComment> checkComments) {
  private static final String PURPOSE =
      ": the hashes are those of wheels that were built from source.";
  private static final String BY_SYNC = DependencyFileReader.GENERATED_HEADER + " sync" + PURPOSE;
  private static final String BY_GENERATE =
      DependencyFileReader.GENERATED_HEADER + "-generate" + PURPOSE;

  static final Comparator<Line> ORDER =
      Comparator.comparing(Line::release).thenComparing(Line::toText);

  /// A requirement that is pinned to one version, with the wheels of that version.
  ///
  /// @param published whether any of the wheels is a published one that asaman did not build
  /// @param exact whether the pin has `===`, which no local version meets
  public record Line(
      Release release,
      SortedSet<String> extras,
      Optional<Marker> marker,
      List<AvailableWheelInventory.CheckedWheel> wheels,
      boolean published,
      boolean exact) {
    Line with(Optional<Marker> newMarker, boolean isExact) {
      return new Line(release, extras, newMarker, wheels, published, isExact);
    }

    SortedSet<Hash> hashes() {
      return wheels.stream()
          .map(AvailableWheelInventory.CheckedWheel::hash)
          .collect(Collectors.toCollection(TreeSet::new));
    }

    /// Renders the requirement like pip-compile, with one hash per line.
    String toText() {
      VersionSpecifierSet pin =
          exact
              ? VersionSpecifierSet.parse("===" + release.version())
              : VersionSpecifierSet.pinnedTo(release.version());
      return new Requirement(release.name(), extras, pin, Optional.empty(), Optional.empty())
          + marker.map(marker -> " ; " + marker).orElse("")
          + hashes().stream().map(hash -> " \\\n    --hash=" + hash).collect(Collectors.joining())
          + "\n";
    }
  }

  /// Merges the verified files of several Pythons and platforms into one. A requirement that
  /// applies to only some of them gets a marker.
  ///
  /// @param markers returns the marker variables for the file at an index
  public static VerifiedFile join(
      List<VerifiedFile> files,
      IntFunction<Map<String, String>> markers,
      GroupAndExtraSelection selection) {
    SortedSet<Line> lines = new TreeSet<>(ORDER);
    List<String> varying =
        Stream.of("python_version", "platform_machine")
            .filter(name ->
                IntStream.range(0, files.size())
                        .mapToObj(index -> markers.apply(index).get(name))
                        .distinct()
                        .count()
                    > 1)
            .toList();
    List<String> conditions =
        IntStream.range(0, files.size())
            .mapToObj(index ->
                varying.stream()
                    .map(name -> name + " == '" + markers.apply(index).get(name) + "'")
                    .collect(Collectors.joining(" and ")))
            .toList();
    for (Line line : files.stream().flatMap(file -> file.lines.stream()).toList()) {
      List<Integer> containing =
          IntStream.range(0, files.size())
              .filter(index -> files.get(index).lines.contains(line))
              .boxed()
              .toList();
      if (containing.size() == files.size()) {
        lines.add(line);
        continue;
      }
      List<String> fitting = containing.stream().map(conditions::get).toList();
      throwUsageIf(
          conditions.stream().filter(fitting::contains).count() > containing.size(),
          "cannot list different versions of "
              + line.release().name()
              + " for the standard and the free-threaded Python",
          Hint.of("pin one version with `==`, since no marker tells these Pythons apart"),
          Hint.command("or update both with", "asaman", "sync", "--upgrade"));
      String condition = fitting.stream().distinct().collect(Collectors.joining(" or "));
      Marker marker =
          Marker.parse(
              line.marker()
                  .map(existing -> "(" + existing + ") and (" + condition + ")")
                  .orElse(condition));
      lines.add(line.with(Optional.of(marker), line.exact()));
    }
    return new VerifiedFile(files.getFirst().options, lines, selection, Optional.empty(), Map.of());
  }

  /// Returns a copy for a folder or index that also has these releases. For `==2`, pip would pick
  /// `2+cpu` there.
  public VerifiedFile beside(Collection<Release> others) {
    return mapLines(line ->
        line.with(
            line.marker(),
            others.stream()
                .anyMatch(
                    other -> !other.equals(line.release()) && other.isBuildOf(line.release()))));
  }

  VerifiedFile mapLines(Function<Line, Line> mapper) {
    SortedSet<Line> mapped = new TreeSet<>(ORDER);
    for (Line line : lines) {
      mapped.add(mapper.apply(line));
    }
    return new VerifiedFile(options, mapped, selection, wheelComments, checkComments);
  }

  /// Returns a copy with the [WheelComment]s and [CheckComment]s that `asaman sync` writes.
  public VerifiedFile withComments(
      Map<String, WheelComment> newWheelComments, Map<Release, CheckComment> newCheckComments) {
    return new VerifiedFile(
        options, lines, selection, Optional.of(newWheelComments), newCheckComments);
  }

  public List<Release> published() {
    return lines.stream().filter(Line::published).map(Line::release).distinct().toList();
  }

  static String publishedComment(Release published) {
    return "# Except "
        + published
        + ": the published wheel, not built from source (only-binary).\n";
  }

  /// Whether this is the first line that `asaman sync` or `asaman-generate` writes.
  public static boolean isHeader(String line) {
    return line.equals(BY_SYNC) || line.equals(BY_GENERATE);
  }

  private String header() {
    return (wheelComments.isPresent() ? BY_SYNC : BY_GENERATE)
        + "\n"
        + VerifiedComments.of(selection)
        + published().stream().map(VerifiedFile::publishedComment).collect(Collectors.joining());
  }

  /// The number of wheels whose hashes are listed.
  public long hashes() {
    return lines.stream().flatMap(line -> line.hashes().stream()).distinct().count();
  }

  /// Renders the requirements format. Blank lines let git merge changes to adjacent packages.
  public String toText() {
    return header()
        + options.stream().map(option -> option + "\n").collect(Collectors.joining())
        + lines.stream()
            .map(line ->
                line.toText()
                    + wheelComments.map(known -> VerifiedComments.of(line, known)).orElse("")
                    + formatCheckComment(line))
            .collect(Collectors.joining(wheelComments.isPresent() ? "\n" : ""));
  }

  /// Renders the check comment that goes below `line`. If a release has several lines with
  /// different markers, only the first gets the comment.
  private String formatCheckComment(Line line) {
    Release release = line.release().withoutLocal();
    SortedSet<Line> earlier = lines.headSet(line);
    return Stream.ofNullable(checkComments.get(release))
        .filter(_ -> earlier.isEmpty() || !earlier.last().release().withoutLocal().equals(release))
        .flatMap(comment -> CheckCommentFormat.format(comment).stream())
        .map(comment -> "    " + comment + "\n")
        .collect(Collectors.joining());
  }

  /// Renders a `pylock.toml` (PEP 751) that lists only local wheel files, and no sdists or URLs.
  ///
  /// @param target the file's destination, which the wheel paths are relative to
  String toPylock(Path target) {
    Path folder = target.toAbsolutePath().normalize().resolveSibling("");
    StringBuilder text = new StringBuilder(header());
    text.append("lock-version = \"1.0\"\ncreated-by = \"asaman\"\n");
    for (Line line : lines) {
      text.append("\n[[packages]]\n");
      text.append("name = " + TomlValueFormatter.string(line.release().name()) + "\n");
      text.append("version = " + TomlValueFormatter.string(line.release().version()) + "\n");
      line.marker()
          .ifPresent(marker -> text.append("marker = " + TomlValueFormatter.string(marker) + "\n"));
      List<String> wheels =
          line.wheels().stream().map(wheel -> toTomlTable(wheel, folder)).sorted().toList();
      text.append("wheels = " + TomlValueFormatter.multilineArray(wheels) + "\n");
    }
    return text.toString();
  }

  private static String toTomlTable(AvailableWheelInventory.CheckedWheel wheel, Path folder) {
    Path path = wheel.file().toAbsolutePath().normalize();
    Map<String, String> fields = new LinkedHashMap<>();
    fields.put("name", TomlValueFormatter.string(String.valueOf(path.getFileName())));
    fields.put("path", TomlValueFormatter.string(PortablePath.relativize(folder, path)));
    fields.put("size", Long.toString(wheel.size()));
    fields.put("hashes", TomlValueFormatter.hashes(List.of(wheel.hash())));
    return TomlValueFormatter.inlineTable(fields);
  }
}
