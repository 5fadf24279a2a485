package org.asaman.proof.check.rebuild;

import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.MetadataHeaders;
import org.asaman.proof.check.content.Content;
import org.asaman.proof.check.content.CoreMetadata;
import org.asaman.proof.check.content.EntryPoints;
import org.asaman.proof.check.content.InfoFormats;
import org.asaman.proof.check.content.WheelFiles;
import org.asaman.proof.model.FileRole;
import org.asaman.proof.model.Rule;

/// The harmless differences between a published wheel and its rebuild. A file's name only selects a
/// rule; its content decides.
enum Stabilizer {
  /// Times, order, compression and permissions. Each file's content and type are compared
  /// separately.
  ARCHIVE(Rule.ARCHIVE) {
    @Override
    boolean excuses(WheelPair wheels, String path) {
      return path.isEmpty();
    }
  },

  /// RECORD lists nothing outside the wheel's folders. Uninstalling deletes whatever it lists.
  RECORD(Rule.RECORD) {
    @Override
    boolean excuses(WheelPair wheels, String path) {
      return wheels.infoName(path).equals("RECORD")
          && wheels.publishedIs(
              path, content -> InfoFormats.isOwnRecord(wheels.published, content));
    }
  },

  /// METADATA has the same name, requirements, extras and Pythons.
  METADATA(Rule.METADATA) {
    @Override
    boolean excuses(WheelPair wheels, String path) {
      return wheels.infoName(path).equals("METADATA")
          && wheels.both(
              path, (left, right) -> CoreMetadata.parse(left).equals(CoreMetadata.parse(right)));
    }
  },

  /// The same entry points, in another order or spacing.
  ENTRY_POINTS_FORMAT(Rule.ENTRY_POINTS_FORMAT) {
    @Override
    boolean excuses(WheelPair wheels, String path) {
      return wheels.infoName(path).equals("entry_points.txt")
          && wheels.both(
              path,
              (left, right) ->
                  Content.sameLines(left, right)
                      || (EntryPoints.parse(left).isPresent()
                          && EntryPoints.parse(left).equals(EntryPoints.parse(right))));
    }
  },

  /// WHEEL has other tags, another build number or another generator. `Root-Is-Purelib` may differ
  /// if all modules move together, as in a pure fallback wheel.
  WHEEL_TAGS(Rule.WHEEL_TAGS) {
    @Override
    boolean excuses(WheelPair wheels, String path) {
      if (!wheels.infoName(path).equals("WHEEL")) {
        return false;
      }
      boolean split =
          wheels
              .published
              .paths()
              .anyMatch(file -> file.matches("(?s)[^/]+\\.data/(pure|plat)lib/.*"));
      return wheels.both(path, (left, right) -> layout(left, split).equals(layout(right, split)));
    }

    private static List<String> layout(byte[] content, boolean split) {
      Pattern free =
          Pattern.compile("(Tag|Build|Generator" + (split ? "" : "|Root-Is-Purelib") + "):.*|");
      Stream<String> lines =
          Content.text(content).lines().filter(free.asMatchPredicate().negate()).sorted();
      // pip stops at an empty line, so a field's place counts too.
      List<String> root = split ? MetadataHeaders.parse(content).all("Root-Is-Purelib") : List.of();
      return Stream.concat(lines, root.stream()).toList();
    }
  },

  /// A bill of materials in JSON.
  SBOM(Rule.SBOM) {
    @Override
    boolean excuses(WheelPair wheels, String path) {
      return wheels.infoName(path).matches("sboms/.+\\.json")
          && wheels.publishedIs(path, Content::isJson);
    }
  },

  /// What build tools note in `.dist-info`, each in its own format.
  BUILD_NOTE(Rule.BUILD_NOTE) {
    @Override
    boolean excuses(WheelPair wheels, String path) {
      String name = wheels.infoName(path);
      return !name.isEmpty()
          && wheels.publishedIs(
              path, content -> InfoFormats.isBuildNote(name, content, wheels.rebuilt::hasFolder));
    }
  },

  /// A text in `.dist-info`, such as a licence, that comes from the source or that only the rebuild
  /// has.
  SOURCE_DOCUMENT(Rule.SOURCE_DOCUMENT) {
    @Override
    boolean excuses(WheelPair wheels, String path) {
      String name = wheels.infoName(path);
      return !name.isEmpty()
          && !InfoFormats.isReadByInstallers(name)
          && FileRole.of(path) == FileRole.DATA
          && wheels.both(
              path,
              (left, right) ->
                  Content.isPlainText(left)
                      && (!wheels.published.has(path)
                          || Arrays.equals(left, right)
                          || !wheels
                              .sdist
                              .roots(Digest.of(left).hash(), fileName(path))
                              .isEmpty()));
    }
  },

  /// A wheel for every platform lacks machine code that the rebuild compiled.
  PURE_FALLBACK(Rule.PURE_FALLBACK) {
    @Override
    boolean excuses(WheelPair wheels, String path) {
      return !wheels.published.has(path)
          && wheels.isCompiledByRebuild(path)
          && wheels.isPublishedPure();
    }
  },

  /// A hidden file that only the rebuild has, such as `.gitignore`.
  HIDDEN_FILE(Rule.HIDDEN_FILE) {
    @Override
    boolean excuses(WheelPair wheels, String path) {
      return !wheels.published.has(path)
          && fileName(path).matches("\\.(?!env).*")
          && FileRole.of(path) == FileRole.DATA
          && wheels.both(path, (_, content) -> !Content.isProgram(content));
    }
  },

  /// An added empty marker, in a package that the rebuild has too.
  EMPTY_MARKER(Rule.EMPTY_MARKER) {
    @Override
    boolean excuses(WheelPair wheels, String path) {
      return Set.of("py.typed", ".gitkeep", ".keep").contains(fileName(path))
          && !wheels.rebuilt.has(path)
          && wheels.rebuilt.hasFolder(path.substring(0, path.indexOf('/') + 1))
          && wheels.publishedIs(path, content -> content.length == 0);
    }
  },

  /// The same text data, which one wheel has packed with gzip.
  GZIP(Rule.GZIP) {
    @Override
    boolean excuses(WheelPair wheels, String path) {
      String plain = path.replaceFirst("\\.gz$", "");
      return plain.matches(".*\\.(json|txt|csv|tsv|xml)")
          && !plain.matches("(?i).*(dist|egg)-info/.*")
          && FileRole.of(plain) == FileRole.DATA
          && (isPacked(wheels.published, wheels.rebuilt, plain)
              || isPacked(wheels.rebuilt, wheels.published, plain));
    }

    private static boolean isPacked(WheelFiles packed, WheelFiles other, String plain) {
      return !packed.has(plain)
          && !other.has(plain + ".gz")
          && packed
              .gunzipped(plain + ".gz")
              .filter(Content::isPlainText)
              .flatMap(content -> other.bytes(plain).filter(bytes -> Arrays.equals(bytes, content)))
              .isPresent();
    }
  },

  /// Machine code in which nothing shows that the rebuilt code lacks.
  OTHER_COMPILER(Rule.OTHER_COMPILER) {
    @Override
    boolean excuses(WheelPair wheels, String path) {
      return wheels.isCompiled(path) && wheels.unexplainedCode(path).isEmpty();
    }
  };

  final Rule rule;

  Stabilizer(Rule rule) {
    this.rule = rule;
  }

  /// @param path a file that differs; empty for the archive itself
  abstract boolean excuses(WheelPair wheels, String path);

  private static String fileName(String path) {
    return path.substring(path.lastIndexOf('/') + 1);
  }
}
