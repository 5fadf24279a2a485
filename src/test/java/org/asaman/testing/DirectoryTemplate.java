package org.asaman.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.host.files.RecursiveDeleter;

/// A saved copy of a test directory. Tests copy the template instead of repeating a slow setup. The
/// template is deleted when the JVM exits.
public final class DirectoryTemplate {
  private final Path savedCopy;

  private DirectoryTemplate(Path savedCopy) {
    this.savedCopy = savedCopy;
  }

  /// Copies the current contents of `directory` to a temporary folder, and returns that copy as a
  /// template.
  public static DirectoryTemplate of(Path directory) throws IOException, InterruptedException {
    Path savedCopy = Files.createTempDirectory("asaman-template");
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(
                () -> ExceptionTranslator.runQuietly(() -> RecursiveDeleter.delete(savedCopy))));
    copyDirectoryContents(directory, savedCopy);
    return new DirectoryTemplate(savedCopy);
  }

  public void copyInto(Path directory) throws IOException, InterruptedException {
    copyDirectoryContents(savedCopy, directory);
  }

  /// Copies a directory's contents with `cp -a`, which preserves hard links, permissions and file
  /// times. A copy of asaman's cache directory needs all three.
  private static void copyDirectoryContents(Path source, Path target)
      throws IOException, InterruptedException {
    Process copy =
        new ProcessBuilder("cp", "-a", source + "/.", target.toString())
            .redirectErrorStream(true)
            .start();
    String output = new String(copy.getInputStream().readAllBytes());
    assertThat(copy.waitFor()).as(output).isZero();
  }
}
