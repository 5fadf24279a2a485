package org.asaman.apps.sync;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.asaman.engine.store.Store;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.project.ProjectFiles;
import org.asaman.formats.toml.Table;
import org.asaman.proof.check.installed.VirtualEnvironment;

/// uv deletes a package's `RECORD` before some of its files. With a copy, the next run can finish a
/// removal that was stopped.
record RecordCopies(Store store) {
  void save(VirtualEnvironment environment) {
    for (Path file : records(environment)) {
      String text = ProjectFiles.start(file, (int) Table.LOCK_LIMIT);
      if (!text.isEmpty()) {
        store.cache(key(file), text.getBytes(UTF_8));
      }
    }
  }

  /// Returns whether one was put back.
  boolean restore(VirtualEnvironment environment) {
    boolean any = false;
    for (Path file : records(environment)) {
      Optional<byte[]> copy =
          Files.notExists(file, LinkOption.NOFOLLOW_LINKS)
              ? store.cached(key(file))
              : Optional.empty();
      if (copy.isPresent()) {
        try {
          Files.write(file, copy.get());
          any = true;
        } catch (IOException e) {
          throw AsamanException.badFile(file, "cannot be written", e, "delete the environment");
        }
      }
    }
    return any;
  }

  private static List<Path> records(VirtualEnvironment environment) {
    return environment.releases().stream()
        .map(release -> environment.info(release).resolve("RECORD"))
        .toList();
  }

  private static Digest key(Path file) {
    return Digest.ofUtf8("installed RECORD 1\n" + file.toAbsolutePath());
  }
}
