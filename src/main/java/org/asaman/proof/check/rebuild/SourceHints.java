package org.asaman.proof.check.rebuild;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.engine.environment.AsOf;
import org.asaman.engine.exec.Folders;
import org.asaman.engine.fetch.SourcePackage;
import org.asaman.engine.lockfile.LockFile;
import org.asaman.engine.lockfile.LockReader;
import org.asaman.engine.store.Store;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.proof.model.Imitation;

/// What the files at the top of a source say about the publisher's build.
record SourceHints(Store store, SourcePackage source) {
  private static final Pattern WORD = Pattern.compile("[\"']([A-Z][A-Z0-9_]{2,60})[\"']");

  private static final int MOST_SWITCHES = 5;

  private static final long MOST_SCRIPT = 1L << 20;

  /// The variables by which the source's build script is asked for extension modules.
  List<String> switches() {
    Folders folders = new Folders(store);
    return Stream.concat(
            folders.file(source.tree(), "setup.py").stream()
                .flatMap(script -> WORD.matcher(text(script)).results())
                .map(found -> found.group(1))
                .filter(name -> name.matches(Imitation.SWITCH)),
            folders.file(source.tree(), "pyproject.toml").stream()
                .filter(project -> text(project).contains("hatch-mypyc"))
                .map(_ -> "HATCH_BUILD_HOOKS_ENABLE"))
        .distinct()
        .limit(MOST_SWITCHES)
        .toList();
  }

  private String text(Digest file) {
    return file.size() > MOST_SCRIPT ? "" : new String(store.read(file), StandardCharsets.UTF_8);
  }

  /// The date of the build tools that the project pinned. Only the date is taken, so its lock can
  /// add no tool.
  Optional<Instant> lockDate() {
    try {
      return new Folders(store)
          .file(source.tree(), LockFile.OF_PROJECT)
          .flatMap(file -> LockReader.readProject(text(file)).project().asOf())
          .map(AsOf::instant);
    } catch (AsamanException _) {
      return Optional.empty(); // the upload time is the next best
    }
  }
}
