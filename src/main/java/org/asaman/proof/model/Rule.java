package org.asaman.proof.model;

import java.util.Locale;

/// The kind of a [Finding]. Reports name it by an id that never changes.
public enum Rule {
  ADDED_FILE(Concern.NOT_IN_SDIST),
  CHANGED_FILE(Concern.OTHER_CODE),
  FILE_TYPE(Concern.OTHER_CODE),
  EXECUTABLE_BIT(Concern.OTHER_CODE),
  EMPTY_FOLDER(Concern.OTHER_CODE),
  SHARED_DESTINATION(Concern.OTHER_CODE),
  NOT_BUILT_FROM_COMMIT(Concern.OTHER_CODE),
  OTHER_RECIPE(Concern.OTHER_CODE),
  BROKEN_SDIST(Concern.OTHER_CODE),
  FOREIGN_RECORD(Concern.OTHER_CODE),
  MACHINE_CODE(Concern.MACHINE_CODE),
  CRATE_VERSION(Concern.MACHINE_CODE),
  BUNDLED_LIBRARY(Concern.GRAFTED),
  ENTRY_POINTS(Concern.ENTRY_POINTS),
  REQUIREMENTS(Concern.REQUIREMENTS),
  SOURCE_FILE(Concern.MORE_FILES),
  MISSING_CONTENT(Concern.LESS),
  LINE_ENDS(Concern.METADATA),
  OTHER_COMPILER(Concern.COMPILED),
  EQUIVALENT_CODE(Concern.EQUIVALENT),
  GZIP(Concern.COMPRESSED),
  METADATA(Concern.METADATA),
  ENTRY_POINTS_FORMAT(Concern.METADATA),
  WHEEL_TAGS(Concern.METADATA),
  SBOM(Concern.METADATA),
  BUILD_NOTE(Concern.METADATA),
  SOURCE_DOCUMENT(Concern.METADATA),
  PURE_FALLBACK(Concern.METADATA),
  HIDDEN_FILE(Concern.METADATA),
  EMPTY_MARKER(Concern.METADATA),
  TEMPLATE(Concern.METADATA),
  STRAY_FILE(Concern.METADATA),
  UNUSED_FILE(Concern.METADATA),
  COPY(Concern.METADATA),
  BUILT_CODE(Concern.COMPILED),
  RECORD(Concern.RECORD),
  ARCHIVE(Concern.ARCHIVE),
  MISPLACED_FILE(Concern.NOT_IN_SDIST),
  UNEXPECTED_MACHINE_CODE(Concern.NOT_IN_SDIST),
  MISSING_MODULE(Concern.LESS),
  GENERATED_FILE(Concern.OTHER_CODE),
  MALFORMED_METADATA(Concern.OTHER_CODE),
  LINK(Concern.OTHER_CODE),
  INSTALLED_CHANGED(Concern.OTHER_CODE),
  INSTALLED_REMOVED(Concern.OTHER_CODE),
  INSTALLED_STRAY(Concern.OTHER_CODE),
  INSTALLED_LINK(Concern.OTHER_CODE),
  INSTALLED_BYTECODE(Concern.OTHER_CODE),
  INSTALLED_LAUNCHER(Concern.OTHER_CODE),
  INSTALLED_OWN_FILE(Concern.OTHER_CODE),
  INSTALLED_PYTHON(Concern.OTHER_CODE),
  NOT_IN_COMMIT(Concern.NOT_IN_SDIST),
  CHANGED_SINCE_COMMIT(Concern.OTHER_CODE),
  ONLY_IN_COMMIT(Concern.LESS),
  CHANGED_SINCE_ACCEPTED(Concern.OTHER_CODE),
  NEW_IN_UPDATE(Concern.ENTRY_POINTS),
  NOT_DECLARED_IN_COMMIT(Concern.REQUIREMENTS),
  NOT_CHECKED(Concern.OTHER_CODE),
  OTHER_BUILDER(Concern.OTHER_CODE),
  /// From a stored report that names no rule.
  UNNAMED(Concern.OTHER_CODE);

  /// The version of the rules. Raise it when they get stricter: stored results are then checked
  /// again.
  public static final int VERSION = 12;

  private final Concern concern;

  Rule(Concern concern) {
    this.concern = concern;
  }

  public Concern concern() {
    return concern;
  }

  /// Whether it is about an archive's entries, and about no file's content.
  public boolean isAboutEntries() {
    return this == EXECUTABLE_BIT || this == EMPTY_FOLDER || this == SHARED_DESTINATION;
  }

  /// The id, such as `added-file`.
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
