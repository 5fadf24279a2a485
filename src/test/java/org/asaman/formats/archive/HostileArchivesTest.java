package org.asaman.formats.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Checks that each malicious or malformed archive in the corpus is rejected with the expected
/// error.
class HostileArchivesTest {
  /// The most memory that reading a malicious archive may allocate. This also applies to
  /// decompression bombs.
  private static final long MAX_ALLOCATED_BYTES = 32L << 20;

  private static final ThreadMXBean THREAD_BEAN =
      (ThreadMXBean) ManagementFactory.getThreadMXBean();

  @TempDir Path folder;

  private static final List<HostileArchiveCase> CORPUS =
      Stream.of(HostileTarCases.all(), HostileZipCases.all(), HostileCompressionCases.all())
          .flatMap(archives -> archives)
          .toList();

  static List<HostileArchiveCase> corpus() {
    return CORPUS;
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("corpus")
  void rejectsEachMaliciousArchiveWithSpecificErrorMessage(HostileArchiveCase archive)
      throws IOException {
    Path file = Files.write(folder.resolve(archive.fileName()), archive.bytes());

    long allocatedBefore = THREAD_BEAN.getCurrentThreadAllocatedBytes();

    Throwable thrown =
        catchThrowable(() -> SourceArchiveReader.read(file, archive.limits(), new IgnoringSink()));

    assertThat(THREAD_BEAN.getCurrentThreadAllocatedBytes() - allocatedBefore)
        .isLessThan(MAX_ALLOCATED_BYTES);
    assertThat(thrown).isInstanceOf(AsamanException.class);
    assertThat(((AsamanException) thrown).problem())
        .isInstanceOfSatisfying(
            Problem.BadArchive.class,
            problem -> {
              assertThat(problem.message()).contains(archive.expectedMessage());
              assertThat(problem.member()).isEqualTo(archive.expectedMember());
              assertThat(problem.archive()).isEqualTo(file.toString());
            });
    assertThat(thrown.getMessage()).doesNotContain("\n");
  }

  @Test
  void testCasesHaveUniqueNames() {
    assertThat(CORPUS.stream().map(archive -> archive.fileName() + " " + archive.attack()))
        .doesNotHaveDuplicates()
        .hasSizeGreaterThan(440);
  }

  /// Consumes only three bytes of each file. The archive reader must still detect corruption in the
  /// unread bytes.
  private static final class IgnoringSink implements ArchiveMemberSink {
    @Override
    public void directory(String path) {}

    @Override
    public void file(String path, boolean executable, InputStream content) throws IOException {
      content.skip(3);
    }

    @Override
    public void symlink(String path, String target) {}

    @Override
    public void hardLink(String path, String target) {}
  }
}
