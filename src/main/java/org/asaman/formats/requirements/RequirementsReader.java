package org.asaman.formats.requirements;

import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;

/// Reads requirements files as pip does, and reports all their bad lines at once.
///
/// Stricter than pip on purpose: refused are editables, checkouts from version control, folders and
/// subdirectories of archives (they cannot be built reproducibly); `-r` and `-c` of an http URL
/// (what it says can change); hashes of the wrong length and weak ones in a URL's fragment; text
/// that is not UTF-8 and declares no other encoding, since pip takes the locale's encoding then;
/// constraints that are not a name and versions; and what pip passes over in silence: words that
/// belong to no option, global options on the line of a requirement, options beside `-r` or `-c`,
/// options of a requirement on a line without one.
///
/// @param workingFolder where relative paths of archives begin
/// @param installed whether it lists what is installed and not built: folders and checkouts are no
///   mistake then
public record RequirementsReader(
    Map<String, String> environment, Path workingFolder, boolean installed) {
  private static final long LARGEST = 16L << 20;
  private static final int MOST_FILES = 1000;
  private static final Pattern OTHER_SCHEME = Pattern.compile("(?i)https?:.*");

  /// Reads what can be read of a file and all that it names; every problem there is goes to the
  /// list.
  public RequirementsFile read(Path file, List<Problem> problems) {
    Reading reading = new Reading(problems);
    reading.file(file, new Origin(file.toString(), 0), false);
    return new RequirementsFile(
        file, reading.files, reading.lines, reading.constraints, reading.optionLines);
  }

  /// The requirements in a text that is shown as `file`.
  ///
  /// @throws AsamanException with every problem there is
  public List<RequirementLine> lines(Path file, String text) {
    Reading reading = new Reading(new ArrayList<>());
    reading.text(file, text, false);
    AsamanException.throwIfAny(reading.problems);
    return reading.lines;
  }

  private final class Reading {
    private final List<RequirementLine> lines = new ArrayList<>();
    private final List<RequirementLine> constraints = new ArrayList<>();
    private final List<OptionLine> optionLines = new ArrayList<>();
    private final List<Problem> problems;
    private final Deque<Path> open = new ArrayDeque<>();
    private final List<Path> files = new ArrayList<>();

    Reading(List<Problem> problems) {
      this.problems = problems;
    }

    private void file(Path file, Origin namedBy, boolean constraint) {
      Path key = file.toAbsolutePath().normalize();
      if (open.contains(key)) {
        problems.add(namedBy.problem("'" + file + "' includes itself", "remove the line"));
        return;
      }
      files.add(file);
      if (files.size() > MOST_FILES) {
        throw namedBy.refuse("more than " + MOST_FILES + " files are included", "");
      }
      open.push(key);
      try {
        text(file, content(file), constraint);
      } catch (IOException e) {
        problems.add(
            namedBy.line() == 0
                ? new Problem.BadFile(file.toString(), unreadable(file), "")
                : namedBy.problem("'" + file + "': " + unreadable(file), ""));
      } catch (IllegalArgumentException e) {
        Origin whole = new Origin(file.toString(), 0);
        problems.add(whole.problem(String.valueOf(e.getMessage()), "save it as UTF-8"));
      }
      open.pop();
    }

    private void text(Path file, String text, boolean constraint) {
      for (LogicalLine line : LogicalLine.of(text, environment)) {
        Origin origin = new Origin(file.toString(), line.number());
        try {
          line(line, origin, file, constraint);
        } catch (AsamanException e) {
          problems.add(e.problem());
        } catch (IllegalArgumentException e) {
          problems.add(origin.problem(String.valueOf(e.getMessage()), ""));
        }
      }
    }

    private void line(LogicalLine line, Origin origin, Path file, boolean constraint) {
      int options = optionsStart(line.text());
      String requirement = PythonText.strip(line.text().substring(0, options));
      List<LineOption.Use> uses =
          LineOption.parse(ShellWords.split(line.text().substring(options)));
      if (has(uses, LineOption.EDITABLE) && installed) {
        Target target = Target.Url.elsewhere(uses.getFirst().value());
        lines.add(new RequirementLine(origin, target, List.of(), Map.of()));
        return;
      }
      if (has(uses, LineOption.EDITABLE)) {
        throw origin.refuse(
            "an editable requirement cannot be built reproducibly",
            "name a release (NAME==VERSION) or an archive with its hash");
      }
      if (!requirement.isEmpty()) {
        RequirementLine parsed = requirement(requirement, uses, origin);
        (constraint ? constraints : lines).add(constraint ? checkedConstraint(parsed) : parsed);
      } else if (has(uses, LineOption.REQUIREMENT) || has(uses, LineOption.CONSTRAINT)) {
        nested(uses, origin, file);
      } else {
        refuseFirst(
            uses.stream().filter(u -> u.option() == LineOption.FIND_LINKS).skip(1),
            origin,
            "must stand on a line of its own");
        refuseFirst(
            uses.stream().filter(u -> u.option().isPerRequirement()),
            origin,
            "stands on a line without a requirement");
        optionLines.add(
            new OptionLine(
                origin, line.written(), uses.stream().map(use -> beside(file, use)).toList()));
      }
    }

    private RequirementLine requirement(String text, List<LineOption.Use> uses, Origin origin) {
      refuseFirst(
          uses.stream().filter(u -> !u.option().isPerRequirement()),
          origin,
          "must stand on a line of its own");
      List<Hash> hashes = new ArrayList<>();
      Target target;
      try {
        target = new TargetParser(workingFolder, origin, hashes).parse(text);
      } catch (AsamanException e) {
        if (!installed) {
          throw e;
        }
        target = Target.Url.elsewhere(text);
      }
      Map<String, List<String>> settings = new LinkedHashMap<>();
      for (LineOption.Use use : uses) {
        if (use.option() == LineOption.HASH) {
          hashes.add(Hash.parse(use.value()));
        } else if (use.option() == LineOption.CONFIG_SETTINGS) {
          String[] setting = use.value().split("=", 2);
          if (setting.length < 2) {
            throw new IllegalArgumentException("'" + use.value() + "' is not KEY=VALUE");
          }
          settings.computeIfAbsent(setting[0], _ -> new ArrayList<>()).add(setting[1]);
        }
      }
      return new RequirementLine(origin, target, hashes.stream().distinct().toList(), settings);
    }

    private void nested(List<LineOption.Use> uses, Origin origin, Path file) {
      if (uses.size() > 1) {
        throw origin.refuse("-r and -c stand alone on their line", "split the line");
      }
      LineOption.Use only = uses.getFirst();
      file(nestedPath(only.value(), origin, file), origin, only.option() == LineOption.CONSTRAINT);
    }

    private Path nestedPath(String name, Origin origin, Path file) {
      if (OTHER_SCHEME.matcher(name).matches()) {
        throw origin.refuse(
            "a requirements file is not read from the network: it can change",
            "download it and name the file");
      }
      try {
        return name.toLowerCase(Locale.ROOT).startsWith("file:")
            ? Path.of(new URI(name))
            : file.resolveSibling(name);
      } catch (InvalidPathException | URISyntaxException e) {
        throw new IllegalArgumentException("'" + name + "' is not the name of a file", e);
      }
    }
  }

  private static boolean has(List<LineOption.Use> uses, LineOption option) {
    return uses.stream().anyMatch(use -> use.option() == option);
  }

  /// A `--find-links` folder that lies beside the file is known by its whole path.
  private static LineOption.Use beside(Path file, LineOption.Use use) {
    if (use.option() == LineOption.FIND_LINKS) {
      try {
        Path place = file.resolveSibling(use.value()).toAbsolutePath().normalize();
        return Files.exists(place) ? new LineOption.Use(use.option(), place.toString()) : use;
      } catch (InvalidPathException _) {
        // It is a URL.
      }
    }
    return use;
  }

  private static void refuseFirst(Stream<LineOption.Use> uses, Origin origin, String why) {
    uses.findFirst()
        .ifPresent(use -> {
          throw origin.refuse("'" + use.option() + "' " + why, "");
        });
  }

  private static RequirementLine checkedConstraint(RequirementLine line) {
    if (!(line.target() instanceof Target.Named) || !line.target().extras().isEmpty()) {
      throw line.origin().refuse("a constraint has no extras and no URL", "write NAME==VERSION");
    }
    return line;
  }

  /// Where the first word that begins with a dash begins; words are parted by single spaces.
  private static int optionsStart(String line) {
    int start = 0;
    while (start < line.length() && line.charAt(start) != '-') {
      int space = line.indexOf(' ', start);
      start = space < 0 ? line.length() : space + 1;
    }
    return start;
  }

  private static String content(Path file) throws IOException {
    if (Files.size(file) > LARGEST) {
      throw new IllegalArgumentException("larger than " + (LARGEST >> 20) + " MiB");
    }
    return FileText.decode(Files.readAllBytes(file));
  }

  private static String unreadable(Path file) {
    return Files.notExists(file) ? "not found" : "not a file that can be read";
  }
}
