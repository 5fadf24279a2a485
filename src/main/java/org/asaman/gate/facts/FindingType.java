package org.asaman.gate.facts;

import java.util.Locale;

/// The type of a [VerificationFinding]. Reports identify each type by a stable ID, such as
/// `added-file`.
public enum FindingType {
  ADDED_FILE(FindingCategory.NOT_IN_SDIST),
  CHANGED_FILE(FindingCategory.OTHER_CODE),
  FILE_TYPE(FindingCategory.OTHER_CODE),
  EXECUTABLE_BIT(FindingCategory.OTHER_CODE),
  EMPTY_FOLDER(FindingCategory.OTHER_CODE),
  SHARED_DESTINATION(FindingCategory.OTHER_CODE),
  NOT_BUILT_FROM_COMMIT(FindingCategory.OTHER_CODE),
  OTHER_RECIPE(FindingCategory.OTHER_CODE),
  BROKEN_SDIST(FindingCategory.OTHER_CODE),
  FOREIGN_RECORD(FindingCategory.OTHER_CODE),
  MACHINE_CODE(FindingCategory.MACHINE_CODE),
  CRATE_VERSION(FindingCategory.MACHINE_CODE),
  BUNDLED_LIBRARY(FindingCategory.GRAFTED),
  ENTRY_POINTS(FindingCategory.ENTRY_POINTS),
  REQUIREMENTS(FindingCategory.REQUIREMENTS),
  SOURCE_FILE(FindingCategory.MORE_FILES),
  MISSING_CONTENT(FindingCategory.LESS),
  LINE_ENDS(FindingCategory.METADATA),
  OTHER_COMPILER(FindingCategory.COMPILED),
  EQUIVALENT_CODE(FindingCategory.EQUIVALENT),
  GZIP(FindingCategory.COMPRESSED),
  METADATA(FindingCategory.METADATA),
  ENTRY_POINTS_FORMAT(FindingCategory.METADATA),
  WHEEL_TAGS(FindingCategory.METADATA),
  SBOM(FindingCategory.METADATA),
  BUILD_NOTE(FindingCategory.METADATA),
  SOURCE_DOCUMENT(FindingCategory.METADATA),
  PURE_FALLBACK(FindingCategory.METADATA),
  HIDDEN_FILE(FindingCategory.METADATA),
  EMPTY_MARKER(FindingCategory.METADATA),
  TEMPLATE(FindingCategory.METADATA),
  STRAY_FILE(FindingCategory.METADATA),
  UNUSED_FILE(FindingCategory.METADATA),
  COPY(FindingCategory.METADATA),
  BUILT_CODE(FindingCategory.COMPILED),
  RECORD(FindingCategory.RECORD),
  ARCHIVE(FindingCategory.ARCHIVE),
  MISPLACED_FILE(FindingCategory.NOT_IN_SDIST),
  UNEXPECTED_MACHINE_CODE(FindingCategory.NOT_IN_SDIST),
  MISSING_MODULE(FindingCategory.LESS),
  GENERATED_FILE(FindingCategory.OTHER_CODE),
  MALFORMED_METADATA(FindingCategory.OTHER_CODE),
  LINK(FindingCategory.OTHER_CODE),
  INSTALLED_CHANGED(FindingCategory.OTHER_CODE),
  INSTALLED_REMOVED(FindingCategory.OTHER_CODE),
  INSTALLED_STRAY(FindingCategory.OTHER_CODE),
  INSTALLED_LINK(FindingCategory.OTHER_CODE),
  INSTALLED_BYTECODE(FindingCategory.OTHER_CODE),
  INSTALLED_LAUNCHER(FindingCategory.OTHER_CODE),
  INSTALLED_OWN_FILE(FindingCategory.OTHER_CODE),
  INSTALLED_PYTHON(FindingCategory.OTHER_CODE),
  NOT_IN_COMMIT(FindingCategory.NOT_IN_SDIST),
  CHANGED_SINCE_COMMIT(FindingCategory.OTHER_CODE),
  ONLY_IN_COMMIT(FindingCategory.LESS),
  CHANGED_SINCE_ACCEPTED(FindingCategory.OTHER_CODE),
  NEW_IN_UPDATE(FindingCategory.ENTRY_POINTS),
  NOT_DECLARED_IN_COMMIT(FindingCategory.REQUIREMENTS),
  NOT_CHECKED(FindingCategory.OTHER_CODE),
  OTHER_BUILDER(FindingCategory.OTHER_CODE),
  /// The fallback for a finding that was saved without a type. It counts as a code change.
  UNNAMED(FindingCategory.OTHER_CODE);

  /// The version of the verification rules. Increment this number when the rules get stricter, so
  /// that wheels with cached results are verified again.
  public static final int RULES_VERSION = 14;

  private final FindingCategory category;

  FindingType(FindingCategory category) {
    this.category = category;
  }

  public FindingCategory category() {
    return category;
  }

  /// Returns true if this type concerns permissions, empty directories or install paths, rather
  /// than file content.
  public boolean isAboutArchiveStructure() {
    return this == EXECUTABLE_BIT || this == EMPTY_FOLDER || this == SHARED_DESTINATION;
  }

  /// Returns the ID used in reports, such as `added-file`.
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
