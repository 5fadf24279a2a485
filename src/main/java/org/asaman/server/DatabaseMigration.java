package org.asaman.server;

import org.asaman.formats.resource.ClasspathResources;
import org.flywaydb.core.api.MigrationVersion;
import org.flywaydb.core.api.migration.Context;
import org.flywaydb.core.api.migration.JavaMigration;
import org.jdbi.v3.core.Jdbi;

/// A Flyway schema migration that runs an SQL script from the resource directory `server/db/`.
record DatabaseMigration(int versionNumber, String name) implements JavaMigration {
  @Override
  public MigrationVersion getVersion() {
    return MigrationVersion.fromVersion("" + versionNumber);
  }

  @Override
  public String getDescription() {
    return name;
  }

  @Override
  public Integer getChecksum() {
    return readSql().hashCode();
  }

  @Override
  public boolean canExecuteInTransaction() {
    return true;
  }

  private String readSql() {
    // Load the script here, because Flyway finds SQL files only in directories and jars. An
    // installed asaman stores its resources in a jlink runtime image.
    return ClasspathResources.text("server/db/%d-%s.sql".formatted(versionNumber, name));
  }

  @Override
  public void migrate(Context context) {
    Jdbi.create(context.getConnection())
        .useHandle(handle -> {
          int[] _ = handle.createScript(readSql()).execute();
        });
  }
}
