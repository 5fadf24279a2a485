package org.asaman.engine.execution.sandbox;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.resource.Resource;

/// A root file system, laid out as a folder of this machine that nobody writes to.
///
/// @param folder the folder; links in it mean what they mean where it is the root
/// @param digest of its tree, as REAPI's `Directory`
public record RootfsDirectory(Path folder, Digest digest) {
  /// What a root has no part in: the kernel's file systems and what belongs to a running machine.
  public static final List<String> NOT_SHOWN =
      List.of("proc", "sys", "dev", "run", "tmp", "home", "root");

  /// As many links as the kernel follows.
  private static final int MOST_LINKS = 40;

  /// Where a root has the variables that its programs need, `NAME=VALUE` in each line; an image
  /// brings its own.
  public static final String VARIABLES = "etc/asaman/environment";

  /// Where a root of conda's packages lists its libraries, `PATH PACKAGE VERSION` in each line.
  public static final String LIBRARIES = "etc/asaman/libraries";

  /// The folders that programs of the root are looked up in, if it does not say.
  static final String PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

  private static final int MOST_FOLDERS = 100;

  /// The kernel starts no program with more.
  private static final long MOST_VARIABLES = 1L << 20;

  private static final Pattern VARIABLE = Pattern.compile("([A-Za-z_][A-Za-z0-9_]*)=(.*)");

  /// A Python module that makes the order of listings independent of the disk.
  public static String listings() {
    return Resource.text("engine/exec/listings.py");
  }

  /// The variables that its programs need beside the usual ones.
  public SortedMap<String, String> variables() {
    SortedMap<String, String> variables = new TreeMap<>();
    Path file = at(VARIABLES);
    if (Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
      try {
        if (Files.size(file) > MOST_VARIABLES) {
          throw AsamanException.badFile(file, "is longer than variables can be", "");
        }
        Files.readString(file)
            .lines()
            .map(VARIABLE::matcher)
            .filter(Matcher::matches)
            .forEach(line -> variables.put(line.group(1), line.group(2)));
      } catch (IOException e) {
        throw AsamanException.unreadable(file, e);
      }
    }
    return variables;
  }

  /// The file or folder at a path of the root, all links followed as they lead there; nothing need
  /// be there. Whatever the path and the links, it lies in the folder.
  public Path at(String path) {
    Deque<String> left = parts(path);
    Path found = folder;
    int links = 0;
    while (!left.isEmpty()) {
      String part = left.pop();
      if (part.equals("..")) {
        found = found.equals(folder) ? folder : Objects.requireNonNull(found.getParent());
        continue;
      }
      Path next = found.resolve(part);
      if (!Files.isSymbolicLink(next)) {
        found = next;
        continue;
      }
      if (++links > MOST_LINKS) {
        return folder.resolve(".too-many-links"); // which is not there
      }
      String target = target(next);
      Deque<String> more = parts(target);
      while (!more.isEmpty()) {
        left.push(more.removeLast());
      }
      found = target.startsWith("/") ? folder : found;
    }
    return found;
  }

  /// The file of a program that can be started by its name.
  public Optional<Path> program(String name) {
    return Stream.of(variables().getOrDefault("PATH", PATH).split(":"))
        .distinct()
        .limit(MOST_FOLDERS)
        .map(folder -> at(folder + "/" + name))
        .filter(file -> Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS))
        .filter(Files::isExecutable)
        .findFirst();
  }

  static String target(Path link) {
    // A link that cannot be read leads nowhere.
    return ExceptionTranslator.tryRead(() -> Files.readSymbolicLink(link).toString()).orElse("");
  }

  private static Deque<String> parts(String path) {
    return new ArrayDeque<>(
        Arrays.stream(path.split("/")).filter(p -> !p.isEmpty() && !p.equals(".")).toList());
  }
}
