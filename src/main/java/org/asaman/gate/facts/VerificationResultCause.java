package org.asaman.gate.facts;

import java.util.Locale;

/// A reason why a published wheel differs from its rebuild or could not be verified, such as
/// different line endings or a missing sdist.
public enum VerificationResultCause {
  LINE_ENDINGS("line endings differ: the wheel or the source distribution was made on Windows"),
  VERSION_FILE("a file with the version was generated from the project's repository"),
  CHECKOUT("the wheel was built from a checkout, not from the source distribution"),
  TOOLS("it was built with other versions of the build tools, which wrote different metadata"),
  SBOM("a software bill of materials was added, or describes the publisher's machine"),
  COMPRESSED("files were compressed after the build"),
  GENERATED("a file that the build generates has different content"),
  EXTENSION_MODULES("only one of the two wheels contains machine code"),
  COMPILER("machine code was made by another compiler or linker, or on another system"),
  FROM_COMMIT(
      "its source distribution does not build, so it was compared with a build of its commit"),
  OTHER_INSTRUCTIONS(
      "some functions are equivalent but use different instructions, which fails `--strict`"),
  NOT_PROVEN("`--machine-code` did not prove all of its machine code"),
  REPAIRED("auditwheel changed the wheel after its build: it set the tag and wrote the archive"),
  GRAFTED("shared libraries of another system were added after the build"),
  EDITED("the wheel was changed after it was built"),
  NOT_REBUILT("it was not rebuilt here, and no trusted builder can have signed this file"),
  SCREENED_ONLY("it was compared with its source distribution, but not rebuilt"),
  NO_TOOLS("its build tools can no longer be installed together"),
  OLD_PYTHON("its build tools need an older Python than those that were found"),
  BUILD_FAILS("the source distribution does not build here"),
  NOT_IN_INDEX("no configured index has a file that the input lists"),
  QUARANTINED("the index has quarantined the project"),
  DIRECT_REFERENCE("it comes from a repository, a URL or a path"),
  NO_SDIST("there is no source distribution"),
  NO_RECORD("it has no build record (.build.json), so asaman did not build it"),
  OTHER_INPUTS("its recorded build inputs do not match your project files or its source"),
  CHANGED("it was changed after its build: two rebuilds agree with each other, and not with it"),
  NOT_IN_PLAN("a generated file does not match your lock file and settings"),
  NO_WHEEL("no such wheel is published: pip builds it from the source distribution"),
  UNREADABLE("the wheel or the source distribution is damaged, or has the wrong hash"),
  NO_ANSWER("an index or a tool did not answer"),

  // Causes that concern only the zip format are listed after the others.
  CLOCK("file timestamps differ: the build had no SOURCE_DATE_EPOCH"),
  MODES("permission bits of files differ"),
  ORDER("the files are in another order"),
  COMPRESSION("the archive was compressed by another zlib or at another level"),
  ARCHIVE("the zip headers differ"),
  UNEXPLAINED("no cause was found");

  private final String description;

  VerificationResultCause(String description) {
    this.description = description;
  }

  public String description() {
    return description;
  }

  /// Returns the ID used in reports, such as `version-file`.
  @Override
  public String toString() {
    return this == SCREENED_ONLY ? "not-run" : name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
