package org.asaman.proof.check.content;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.commons.compress.compressors.gzip.GzipCompressorInputStream;
import org.apache.commons.io.input.BoundedInputStream;
// nothing.
import org.asaman.formats.archive.Limits;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.model.ContentOutcome;
import org.asaman.proof.model.FileRole;
import org.asaman.proof.model.Rule;

/// Finds the origin of every file of a wheel in its source distribution. Builds nothing and runs
public final class ContentCheck {
  /// Files are streamed, so a wheel may be larger than one that is rebuilt.
  private static final Limits LIMITS =
      new Limits(
          16L << 30, Limits.DEFAULT.members(), Limits.DEFAULT.ratio(), Duration.ofMinutes(10));

  private static final int GZIP_HAS_NAME = 8;

  private final WheelName name;
  private final WheelFiles wheel;
  private final SdistFiles sdist;
  private final Layout layout;
  private final NativeFiles natives;
  private final Templates templates;
  private final Origins origins = new Origins();

  /// The files that only the content of a source can explain, by that source.
  private final Map<String, List<String>> pending = new TreeMap<>();

  private ContentCheck(WheelName name, WheelFiles wheel, SdistFiles sdist) {
    this.name = name;
    this.wheel = wheel;
    this.sdist = sdist;
    layout = new Layout(name.name(), sdist);
    natives = new NativeFiles(name, sdist, layout);
    templates = new Templates(name, wheel, sdist, layout, natives);
  }

  /// Compares a wheel with its source distribution.
  ///
  /// @throws AsamanException if the wheel or the build settings cannot be read
  public static ContentOutcome compare(WheelName name, Path wheel, SdistFiles sdist) {
    try (WheelFiles files = new WheelFiles(wheel, LIMITS)) {
      return new ContentCheck(name, files, sdist).run();
    }
  }

  private ContentOutcome run() {
    String info =
        wheel.infoFolders().stream()
            .filter(folder -> isOwn(folder, ".dist-info/"))
            .findFirst()
            .orElse(name.name() + "-" + name.version() + ".dist-info/");
    new InfoCheck(name, wheel, sdist, info, origins).run();
    for (String path : wheel.paths().toList()) {
      String top = path.substring(0, path.indexOf('/') + 1);
      if (wheel.isLink(path)) {
        origins.unexplained(Rule.LINK, path, Optional.empty());
      } else if (top.endsWith(".data/") && !isOwn(top, ".data/")) {
        origins.unexplained(Rule.ADDED_FILE, path, Optional.empty());
      } else if (!top.equals(info)) {
        trace(path);
      }
    }
    sdist.visit(
        pending.keySet(),
        (source, input) ->
            pending
                .getOrDefault(source, List.of())
                .forEach(path ->
                    wheel
                        .bytes(path, SdistFiles.MOST_TEXT)
                        .ifPresent(content -> compareContent(path, content, source, input))));
    new MissingModules(wheel, sdist, layout)
        .paths()
        .forEach(path -> origins.missing(Rule.MISSING_MODULE, path, Optional.empty()));
    return origins.outcome(wheel);
  }

  private boolean isOwn(String folder, String suffix) {
    String stem = folder.substring(0, folder.length() - suffix.length());
    int dash = stem.lastIndexOf('-');
    return dash > 0
        && ProjectName.normalise(stem.substring(0, dash)).equals(name.name().value())
        && Version.tryParse(stem.substring(dash + 1)).equals(Optional.of(name.version()));
  }

  private void trace(String path) {
    String installed = Layout.installed(path);
    Optional<String> source = source(installed);
    if (source.isPresent()) {
      if (isCopy(path, source.get())) {
        origins.copied(path, source.get());
      } else {
        origins.unexplained(Rule.CHANGED_FILE, path, Optional.empty(), source);
        defer(path, source.get());
      }
    } else if (NativeFiles.isMachineCode(wheel, path)) {
      if (natives.isExpected(installed)) {
        origins.machineCode(path);
      } else {
        origins.unexplained(Rule.UNEXPECTED_MACHINE_CODE, path, Optional.empty());
      }
    } else {
      traceGenerated(path, installed);
    }
  }

  private Optional<String> source(String installed) {
    Optional<String> source = layout.source(installed).filter(sdist::has);
    if (source.isPresent()) {
      return source;
    }
    String top = FilePaths.topName(installed);
    if (installed.equals(top + "/__init__.pyi")
        && layout.owns(installed)
        && sdist.buildFiles().uses("maturin")) {
      return Optional.of(top + ".pyi").filter(sdist::has);
    }
    return sdist.named(FilePaths.name(installed)).stream()
        .filter(path -> layout.declares(installed, path))
        .findFirst();
  }

  private boolean isCopy(String path, String source) {
    Fingerprint expected = sdist.file(source).orElseThrow();
    Fingerprint found = wheel.fingerprint(path);
    return found.equals(expected) || (found.sameLines(expected) && !dependsOnLineEnds(path));
  }

  /// In a shell script, a backslash continues a line before LF but not before CRLF.
  private boolean dependsOnLineEnds(String path) {
    String first = Content.text(wheel.head(path, 100)).lines().findFirst().orElse("");
    return (path.endsWith(".sh") || first.matches("#!.*sh\\b.*"))
        && wheel
            .bytes(path, SdistFiles.MOST_TEXT)
            .map(content ->
                Content.text(content)
                    .lines()
                    .anyMatch(line -> line.endsWith("\\") || line.contains("<<")))
            .orElse(true);
  }

  private void traceGenerated(String path, String installed) {
    Optional<String> input =
        installed.endsWith(".gz") || installed.endsWith(".mo")
            ? source(installed.replaceFirst("\\.mo$", ".po").replaceFirst("\\.gz$", ""))
            : Optional.empty();
    if (input.isPresent()) {
      origins.unexplained(Rule.GENERATED_FILE, path, input);
      if (path.endsWith(".mo")) {
        defer(path, input.get());
      } else if (isCompressed(path, sdist.file(input.get()).orElseThrow())) {
        origins.generated(path, input);
      }
    } else if (templates.explains(path)) {
      origins.generated(path, Optional.empty());
    } else if (FileRole.runsAtStart(path)) {
      origins.unexplained(Rule.ADDED_FILE, path, firstAdded(wheel.head(path, 4096), new byte[0]));
    } else {
      Fingerprint content = wheel.fingerprint(path);
      Optional<String> elsewhere =
          sdist.copiesOf(content).stream().filter(_ -> content.size() > 0).findFirst();
      origins.unexplained(
          elsewhere.isPresent() ? Rule.MISPLACED_FILE : Rule.ADDED_FILE, path, elsewhere);
    }
  }

  /// Refuses comments and extra fields in the header, and anything after the data.
  private boolean isCompressed(String path, Fingerprint source) {
    byte[] head = wheel.head(path, 266);
    if (head.length < 10
        || (head[3] != 0 && (head[3] != GZIP_HAS_NAME || Content.text(head).indexOf(0, 10) < 0))) {
      return false;
    }
    try (InputStream packed = new BufferedInputStream(wheel.open(path));
        InputStream in = new GzipCompressorInputStream(packed)) {
      return Fingerprint.of(
                  BoundedInputStream.builder()
                      .setInputStream(in)
                      .setMaxCount(2 * source.size() + 1)
                      .get())
              .sameLines(source)
          && packed.read() < 0;
    } catch (IOException _) {
      return false;
    }
  }

  private void defer(String path, String source) {
    pending.computeIfAbsent(source, _ -> new ArrayList<>()).add(path);
  }

  private void compareContent(String path, byte[] content, String source, byte[] input) {
    String installed = Layout.installed(path);
    if (path.endsWith(".mo") && source.endsWith(".po")) {
      if (MessageCatalog.isCompiledFrom(content, input)) {
        origins.generated(path, Optional.of(source));
      }
    } else if ((installed.startsWith(".data/scripts/")
            && Content.text(content)
                .replace("\r\n", "\n")
                .equals(
                    Content.text(input)
                        .replace("\r\n", "\n")
                        .replaceFirst("^#!.*python[\\d.]*", "#!python"))
            && Content.text(content).startsWith("#!python"))
        || (path.endsWith(".py") && LoaderPatch.explains(content, input, name.name()))
        || (VersionFile.version(input).isPresent()
            && templates.isVersionFile(installed, content))) {
      origins.generated(path, Optional.of(source));
    } else {
      origins.unexplained(Rule.CHANGED_FILE, path, firstAdded(content, input), Optional.of(source));
      origins.showChanges(path, content, input);
    }
  }

  public static Optional<String> firstAdded(byte[] content, byte[] source) {
    String text = new String(content, UTF_8);
    Set<String> known = new String(source, UTF_8).lines().collect(Collectors.toSet());
    return text.indexOf(0) >= 0
        ? Optional.empty()
        : text.lines().filter(line -> !line.isBlank() && !known.contains(line)).findFirst();
  }
}
