package org.asaman.apps.serve;

import org.asaman.formats.resource.ClasspathResources;
import org.flywaydb.core.api.MigrationVersion;
import org.flywaydb.core.api.migration.Context;
import org.flywaydb.core.api.migration.JavaMigration;
import org.jdbi.v3.core.Jdbi;

/// A Flyway schema migration that runs an SQL resource from `apps/serve/db/`. Flyway finds SQL
/// files only in directories and jars, and an installed asaman stores its resources in neither.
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
    return ClasspathResources.text("apps/serve/db/%d-%s.sql".formatted(versionNumber, name));
  }

  @Override
  public void migrate(Context context) {
    Jdbi.create(context.getConnection())
        .useHandle(handle -> {
          int[] _ = handle.createScript(readSql()).execute();
        });
  }
}
