package org.asaman.formats.problem;

import java.util.List;

/// The kinds of findings and errors that `asaman-accepted.toml` identifies by a [CodedReason].
///
/// Accepted findings store hashes of these names, fields and sentences, so changing one invalidates
/// them. No user sees the sentences. Give a new constant an empty sentence.
public enum ReasonCode {
  // Differences between an updated release and the previous release
  STARTUP_FILE(ability("is new or changed, and runs whenever Python starts", "%s")),
  OVERSIZED_METADATA(ability("is new or changed, and too large to read", "%s %s")),
  DEPENDENCY(ability("has a new dependency: %s", "")),
  URL_DEPENDENCY(ability("has a new dependency: %s from %s", "")),
  ENTRY_POINT(ability("has a new entry point: %s", "")),
  MACHINE_CODE(ability("is the package's first machine code", "")),
  BUNDLED_LIBRARY(ability("is a bundled library that is new or changed", "%s")),
  IMPORTED_SYMBOL(ability("newly imports %s", "")),
  HOST_NAME(ability("names a new host: %s", "")),
  LINKED_LIBRARY(ability("needs a new library: %s", "")),
  CONSTRUCTOR(ability("has a new constructor, which runs when it is loaded", "%s %s")),
  UNREADABLE_MACHINE_CODE(ability("is machine code that could not be read", "")),
  LOST_SDIST(ability("has no source distribution, but %s had one", "")),
  LOST_ATTESTATION(
      ability("has no attestation that could be read; the release before had one of %s", "")),
  OTHER_PUBLISHER(ability("has an attestation of another publisher: %s, not %s", "")),
  NO_PREVIOUS_WHEEL(ability("could not be compared with %s, of which the index has no wheel", "")),
  FAILED_COMPARISON(ability("could not be compared with %s: %s", "")),

  // Differences between what a release declares and what its git commit declares
  LINK("a link to %s", LegacyForm.SHORTENED),
  OTHER_INSTALL_PATH("the source distribution installs it as %s", LegacyForm.SHORTENED),
  NOT_INSTALLED("the source distribution does not install it", LegacyForm.SHORTENED),
  OTHER_PROJECT("it is the project %s", LegacyForm.SHORTENED),
  OTHER_VERSION("it has the version %s", LegacyForm.SHORTENED),
  SAMPLE_PROJECT("%s is not the project's own folder", LegacyForm.SHORTENED),
  UNREADABLE_PROJECT("%s", LegacyForm.SHORTENED),
  AMBIGUOUS_FILE("installers may read this file differently", LegacyForm.SHORTENED),
  EXTRA_ENTRY("%s", LegacyForm.SHORTENED),
  MISSING_ENTRY("without %s", LegacyForm.SHORTENED),

  // Wrappers, whose first field is another reason
  MORE_ENTRIES("%s and %s more"),
  AT_URL("%2$s: %1$s"),
  RETRIED("%s (tried %s times)"),
  NETWORK_ERROR("%s; check the network and pip's configuration (index-url, proxy)"),
  CERTIFICATE_ERROR("%s; name the authority's certificate with pip's 'cert' or SSL_CERT_FILE"),
  CONNECTION_LOST("the connection was lost (%s)"),
  INVALID_PAGE("is not a page of a package index: %s; check the index url"),

  // Missing releases and files
  UNKNOWN_PROJECT("%s: not found %s; check its name and which index is configured"),
  PROJECT_WITHOUT_FILES("%s: not found in the index; check its name and which index is configured"),
  UNKNOWN_VERSION("%s: not found %s; check the version"),
  ONLY_WHEELS(
      "source distribution of %1$s %2$s: not found %3$s; it has only wheels;"
          + " take the published wheel with --only-binary %1$s"),
  UNLISTED_FILE("%s: not found %s"),
  DEAD_LINK(
      "%s: not found at %s; the index lists it but does not have it;"
          + " try again later, or use another --index-url"),
  DEAD_LINK_WITHOUT_COPY(
      "%s: not found at %s, and nowhere else with its hash;"
          + " name a folder that has it with --find-links DIR, or run asaman lock again"),
  MISSING_FIND_LINKS("not found; correct --find-links"),
  QUARANTINED("%s: is quarantined by the index%s; do not install it"),

  // Connections
  UNKNOWN_HOST("host name not found"),
  UNREACHABLE("cannot be reached"),
  CONNECT_TIMEOUT("cannot be reached in time"),
  READ_TIMEOUT("sends nothing for %s s"),
  TUNNEL_REFUSED("the proxy refuses the tunnel with status %s"),
  TLS_FAILED("no secure connection: %s"),
  NO_CERTIFICATES("no secure connection: %sthere are no certificates to check servers against"),

  // URLs and responses
  INVALID_URL("is not an http, https or file address"),
  NOT_A_FILE("is not a regular file"),
  PLAIN_HTTP("is not secure, and the host is not trusted; use https, or --trusted-host %s"),
  TOO_MANY_REDIRECTS("redirects more than %s times"),
  REDIRECT_TO_INVALID_URL("redirects to something that is not an address"),
  REDIRECT_TO_OTHER_SCHEME("redirects to something that is no web address"),
  REDIRECT_TO_LOCALHOST("redirects to this machine"),
  REDIRECT_TO_HTTP(
      "redirects from https to http, to %s; pass --trusted-host %s only if that host may be trusted"),
  ACCESS_DENIED(
      "refuses the request (status %s); check the credentials: in the index's address,"
          + " in the netrc file, or in pip's configuration"),
  HTTP_STATUS("answers with status %s"),
  DOWNLOAD_TOO_LARGE("sends more than the %s bytes that are expected"),
  DOWNLOAD_INCOMPLETE("%s of %s bytes were sent"),
  RESUME_FAILED("no useful answer to a request for the rest"),

  // Index pages
  PAGE_TOO_LARGE("the page is larger than %s MiB"),
  CONTENT_ENCODING("sends an unknown encoding '%s'"),
  CONTENT_TYPE("its content type is '%s'"),
  INVALID_JSON("not JSON"),
  API_VERSION("it is of version %s of the repository API; version 1 is understood"),
  INVALID_WHEEL_LINK("it links to a wheel by an invalid name or address"),
  NO_FILE_LIST("it lists no files"),
  OTHER_FILE_NAME("it lists %s at %s"),

  // Files
  HASH_MISMATCH(
      "%s: hash mismatch: expected %s, got %s; do not use this file: it is not the one that is listed"),
  BAD_ARCHIVE("%s: %s"),
  BAD_MEMBER("%s: member '%s': %s"),
  OTHER_ERROR("%2$s"),

  // Suspicious behavior that static analysis (`Tripwire`) finds in an updated release
  PROCESS_ON_IMPORT(""),
  CONNECTION_ON_IMPORT(""),
  DECODED_CODE(""),

  // An update adds a file to the lock that asaman has not examined
  UNREAD_FILE(""),

  // An update comes from a different index than the previous release
  OTHER_INDEX(""),

  // An update needs a version of a dependency that no requirements file pins
  UNPINNED_DEPENDENCY(""),

  // The project newly pins a release that the index has yanked, or has only just received
  YANKED(""),
  YOUNG("");

  /// How older versions of asaman transformed a formatted sentence before hashing it.
  private enum LegacyForm {
    UNCHANGED,
    /// Stripped, truncated and escaped, as for display.
    SHORTENED
  }

  private final String legacySentence;
  private final LegacyForm legacyForm;

  ReasonCode(String legacySentence) {
    this(legacySentence, LegacyForm.UNCHANGED);
  }

  ReasonCode(String legacySentence, LegacyForm legacyForm) {
    this.legacySentence = legacySentence;
    this.legacyForm = legacyForm;
  }

  private static String ability(String words, String key) {
    return "Ability[words=" + words + ", key=" + key + "]";
  }

  /// Returns a reason with one field for each `%s` of this code's sentence.
  public CodedReason with(Object... fields) {
    return new CodedReason(this, List.of(fields));
  }

  String formatLegacy(Object... fields) {
    String text = legacySentence.formatted(fields);
    return legacyForm == LegacyForm.SHORTENED
        ? DisplayTextSanitizer.escape(DisplayTextSanitizer.truncate(text.strip(), 200))
        : text;
  }
}
