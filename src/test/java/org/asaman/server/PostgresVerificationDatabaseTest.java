package org.asaman.server;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.atomic.AtomicInteger;
import org.asaman.testing.PostgresTestServer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class PostgresVerificationDatabaseTest extends WheelVerificationDatabaseTest {
  private final AtomicInteger schemaCounter = new AtomicInteger();
  private PostgresTestServer server;

  @BeforeAll
  void startPostgres(@TempDir Path tempDir) {
    server = new PostgresTestServer(tempDir);
  }

  @AfterAll
  void stopPostgres() {
    if (server != null) {
      server.close();
    }
  }

  @Override
  String createDatabaseLocation() {
    String schema = "test" + schemaCounter.incrementAndGet();
    try (Connection connection = DriverManager.getConnection(server.jdbcUrl());
        Statement statement = connection.createStatement()) {
      boolean _ = statement.execute("create schema " + schema);
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
    return server.jdbcUrl() + "&currentSchema=" + schema;
  }
}
