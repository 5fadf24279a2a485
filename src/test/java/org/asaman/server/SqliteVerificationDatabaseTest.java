package org.asaman.server;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import org.asaman.formats.problem.AsamanException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SqliteVerificationDatabaseTest extends WheelVerificationDatabaseTest {
  @TempDir Path tempDir;

  @Override
  String createDatabaseLocation() {
    return tempDir.resolve("asaman.db").toString();
  }

  @Test
  void throwsWhenDatabaseCannotBeOpened() {
    assertThatThrownBy(() ->
            WheelVerificationDatabase.open(tempDir.resolve("no/such/folder.db").toString(), false))
        .isInstanceOf(AsamanException.class)
        .hasMessageContaining("failed to open the server's database");
  }
}
