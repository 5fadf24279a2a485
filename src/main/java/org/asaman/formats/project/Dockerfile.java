package org.asaman.formats.project;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.problem.ExceptionTranslator;

/// The base images in a project's `Dockerfile` or `Containerfile`.
///
/// @param images the image of each stage, in order. A stage that starts from an earlier stage has
///   the image of that stage
public record Dockerfile(Path file, List<String> images) {
  private static final int MAX_FILE_BYTES = 256 << 10;
  private static final Pattern ARGUMENT =
      Pattern.compile("(?im)^\\h*+ARG\\h++(\\w++)=[\"']?([^\\s\"']{0,200}+)");
  private static final Pattern VARIABLE = Pattern.compile("\\$\\{?(\\w++)(?::-([^}]*+))?}?");
  private static final Pattern STAGE =
      Pattern.compile("(?im)^\\h*+FROM\\h++(?:--\\S++\\h++)?(\\S{1,500}+)(?:\\h++AS\\h++(\\S++))?");

  /// Matches `python:3.12-slim`, and uv's `uv:python3.12-bookworm`, from any registry.
  private static final Pattern PYTHON_IMAGE =
      Pattern.compile("(?:^|/)(?:python:|uv:(?:[\\d.]++-)?python)(3\\.\\d{1,2})(?!\\d)");

  /// Matches `alpine:3.21`, `python:3.12-alpine3.21` and `musllinux_1_2`. Only the last path
  /// segment is tested, so `alpine/git` does not match.
  private static final Pattern MUSL_IMAGE =
      Pattern.compile("(?<![a-z])(?:alpine|musl(?:linux)?)(?![a-z])[^/]*+$");

  /// Matches the base images in which a stage is likely to run Python: `python`, `pypy`, `uv`, and
  /// `alpine`, where Python is often installed with `apk`.
  private static final Pattern PYTHON_HOST_IMAGE =
      Pattern.compile("(?:^|/)(?:python|pypy|uv|alpine)(?:[:@][^/]*+)?$");

  /// Reads `Dockerfile`, `Containerfile` and `docker/Dockerfile` in each folder. Skips files that
  /// are absent or unreadable.
  public static List<Dockerfile> findIn(List<Path> folders) {
    return folders.stream()
        .flatMap(folder ->
            Stream.of("Dockerfile", "Containerfile", "docker/Dockerfile").map(folder::resolve))
        .map(Dockerfile::read)
        .filter(dockerfile -> !dockerfile.images.isEmpty())
        .toList();
  }

  private static Dockerfile read(Path file) {
    String text =
        ExceptionTranslator.tryGet(() -> ProjectDependencyFiles.readPrefix(file, MAX_FILE_BYTES))
            .orElse("");
    Map<String, String> arguments =
        ARGUMENT
            .matcher(text)
            .results()
            .collect(
                Collectors.toMap(
                    match -> match.group(1), match -> match.group(2), (first, _) -> first));
    List<String> images = new ArrayList<>();
    Map<String, String> imagesByStage = new HashMap<>();
    for (MatchResult stage : STAGE.matcher(text).results().toList()) {
      String base =
          VARIABLE
              .matcher(stage.group(1))
              .replaceAll(variable ->
                  Matcher.quoteReplacement(
                      arguments.getOrDefault(
                          variable.group(1), Objects.requireNonNullElse(variable.group(2), ""))));
      images.add(imagesByStage.getOrDefault(base.toLowerCase(Locale.ROOT), base));
      if (stage.group(2) != null) {
        imagesByStage.put(stage.group(2).toLowerCase(Locale.ROOT), images.getLast());
      }
    }
    return new Dockerfile(file, List.copyOf(images));
  }

  /// Returns the Python version of the last stage that uses a Python image, such as `3.12` for
  /// `python:3.12-slim`. The last such stage is the most likely to run the application.
  public Optional<String> pythonVersion() {
    return images.stream()
        .flatMap(image -> PYTHON_IMAGE.matcher(image).results())
        .reduce((_, last) -> last)
        .map(match -> match.group(1));
  }

  /// Returns the final stage's image if its name indicates the musl C library, as with Alpine.
  ///
  /// Returns empty if Python runs only in an earlier stage without musl. For example, `python:3.12`
  /// may build a website that a final `nginx:alpine` stage serves.
  public Optional<String> findMuslImage() {
    String pythonHost =
        images.reversed().stream()
            .filter(PYTHON_HOST_IMAGE.asPredicate())
            .findFirst()
            .orElse(images.getLast());
    return Optional.of(images.getLast())
        .filter(image -> Stream.of(image, pythonHost).allMatch(MUSL_IMAGE.asPredicate()));
  }
}
