package org.asaman.sync.verified;

import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.asaman.engine.output.WheelFolder;
import org.asaman.formats.otherlocks.InputReader;
import org.asaman.formats.otherlocks.Selection;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.Marker;
import org.asaman.formats.requirements.PortablePath;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.SpecifierSet;
import org.asaman.formats.toml.TomlText;

/// What a generated file says: options first, then the requirements in their order.
///
/// @param notes by file name; present if it has the [VerifiedNotes] that `asaman sync` needs
/// @param bySync whether its first line names `asaman sync`, and not `asaman-generate`
public record VerifiedFile(
    List<String> options,
    SortedSet<Line> lines,
    Selection selection,
    Optional<Map<String, WheelNote>> notes,
    boolean bySync) {
  private static final String BY_SYNC = InputReader.GENERATED + " sync";

  static final Comparator<Line> ORDER =
      Comparator.comparing(Line::release).thenComparing(Line::toText);

  /// A requirement pinned to one version with its wheels.
  ///
  /// @param published whether a wheel of it was not built by asaman
  public record Line(
      Release release,
      SortedSet<String> extras,
      Optional<Marker> marker,
      List<WheelFolder.Checked> wheels,
      boolean published) {
    SortedSet<Hash> hashes() {
      return wheels.stream()
          .map(WheelFolder.Checked::hash)
          .collect(Collectors.toCollection(TreeSet::new));
    }

    /// As pip-compile writes it: one hash a line.
    String toText() {
      SpecifierSet pin = SpecifierSet.pinnedTo(release.version());
      return new Requirement(release.name(), extras, pin, Optional.empty(), Optional.empty())
          + marker.map(m -> " ; " + m).orElse("")
          + hashes().stream().map(h -> " \\\n    --hash=" + h).collect(Collectors.joining())
          + "\n";
    }
  }

  /// One file for several Pythons and platforms. A line that only some of them have gets a marker.
  ///
  /// @param markers those of the Python of each file
  public static VerifiedFile join(
      List<VerifiedFile> files, IntFunction<Map<String, String>> markers, Selection selection) {
    SortedSet<Line> lines = new TreeSet<>(ORDER);
    List<String> deciding =
        Stream.of("python_version", "platform_machine")
            .filter(name ->
                IntStream.range(0, files.size())
                        .mapToObj(index -> markers.apply(index).get(name))
                        .distinct()
                        .count()
                    > 1)
            .toList();
    for (Line line : files.stream().flatMap(file -> file.lines.stream()).toList()) {
      List<Integer> having =
          IntStream.range(0, files.size())
              .filter(index -> files.get(index).lines.contains(line))
              .boxed()
              .toList();
      if (having.size() == files.size()) {
        lines.add(line);
        continue;
      }
      String pythons =
          having.stream()
              .map(index ->
                  deciding.stream()
                      .map(name -> name + " == '" + markers.apply(index).get(name) + "'")
                      .collect(Collectors.joining(" and ")))
              .distinct()
              .collect(Collectors.joining(" or "));
      Marker marker =
          Marker.parse(
              line.marker().map(own -> "(" + own + ") and (" + pythons + ")").orElse(pythons));
      lines.add(
          new Line(
              line.release(), line.extras(), Optional.of(marker), line.wheels(), line.published()));
    }
    return new VerifiedFile(files.getFirst().options, lines, selection, Optional.empty(), false);
  }

  /// Returns a copy with the notes and the first line of the file that it replaces.
  public VerifiedFile replacing(String text) {
    return with(
        VerifiedNotes.wheels(text).stream()
            .collect(Collectors.toMap(WheelNote::fileName, note -> note, (first, _) -> first)),
        text.startsWith(BY_SYNC));
  }

  /// Returns a copy with these notes, which are keyed by file name.
  public VerifiedFile with(Map<String, WheelNote> newNotes, boolean writtenBySync) {
    return new VerifiedFile(options, lines, selection, Optional.of(newNotes), writtenBySync);
  }

  public List<Release> published() {
    return lines.stream().filter(Line::published).map(Line::release).distinct().toList();
  }

  static String comment(Release published) {
    return "# Except "
        + published
        + ": the published wheel, not built from source (only-binary).\n";
  }

  private String header() {
    return (bySync ? BY_SYNC : InputReader.GENERATED + "-generate")
        + ": the hashes are those of wheels that were built from source.\n"
        + VerifiedNotes.of(selection)
        + published().stream().map(VerifiedFile::comment).collect(Collectors.joining());
  }

  /// The number of wheels whose hashes are listed.
  public long hashes() {
    return lines.stream().flatMap(line -> line.hashes().stream()).distinct().count();
  }

  /// An empty line after each note lets git merge changes to neighbouring packages.
  public String toText() {
    return header()
        + options.stream().map(o -> o + "\n").collect(Collectors.joining())
        + lines.stream()
            .map(line ->
                line.toText() + notes.map(known -> VerifiedNotes.of(line, known)).orElse(""))
            .collect(Collectors.joining(notes.isPresent() ? "\n" : ""));
  }

  /// As a `pylock.toml` (PEP 751), which names nothing but the wheels that were built.
  ///
  /// @param target where it will lie
  String toPylock(Path target) {
    Path folder = target.toAbsolutePath().normalize().resolveSibling("");
    StringBuilder text = new StringBuilder(header());
    text.append("lock-version = \"1.0\"\ncreated-by = \"asaman\"\n");
    for (Line line : lines) {
      text.append("\n[[packages]]\n");
      text.append("name = " + TomlText.string(line.release().name()) + "\n");
      text.append("version = " + TomlText.string(line.release().version()) + "\n");
      line.marker().ifPresent(m -> text.append("marker = " + TomlText.string(m) + "\n"));
      List<String> wheels =
          line.wheels().stream().map(wheel -> toml(wheel, folder)).sorted().toList();
      text.append("wheels = " + TomlText.lines(wheels) + "\n");
    }
    return text.toString();
  }

  private static String toml(WheelFolder.Checked wheel, Path folder) {
    Path path = wheel.file().toAbsolutePath().normalize();
    Map<String, String> fields = new LinkedHashMap<>();
    fields.put("name", TomlText.string(String.valueOf(path.getFileName())));
    fields.put("path", TomlText.string(PortablePath.between(folder, path)));
    fields.put("size", Long.toString(wheel.size()));
    fields.put("hashes", TomlText.hashes(List.of(wheel.hash())));
    return TomlText.inline(fields);
  }
}
