package org.asaman.proof.check.update;

import static java.util.Map.entry;

import java.util.List;
import java.util.Map;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;

/// Rewrites download error messages into a canonical wording that must stay the same in every
/// asaman version. The errors that a user has chosen to ignore are saved in `asaman-accepted.toml`
/// as hashes of this wording.
final class DownloadErrorMessageNormalizer {
  /// The regex replacements, applied in order, that turn an error message into its canonical
  /// wording. Never edit the replacement texts: users' lists of ignored errors depend on them.
  private static final List<Map.Entry<String, String>> REPLACEMENTS =
      List.of(
          // Missing releases
          entry("check the version and the index URL", "check the version"),
          entry(
              "check the package name and the index URL",
              "check its name and which index is configured"),
          entry(
              "this version has only wheels;[^`]*`([^`]*)`",
              "it has only wheels; take the published wheel with $1"),
          entry("page not found; check the `--find-links` URL", "not found; correct --find-links"),
          // HTTP statuses
          entry("the server denied access", "refuses the request"),
          entry(
              "credentials in the index URL, your \\.netrc file or",
              "credentials: in the index's address, in the netrc file, or in"),
          entry("the server returned HTTP status", "answers with status"),
          entry("; check the URL, or report this to the server's administrator", ""),
          // Connections
          entry("the request failed( \\(tried \\d+ times\\))?: (.*); ", "$2$1; "),
          entry(
              "check your network connection, the URL and your proxy settings",
              "check the network and pip's configuration (index-url, proxy)"),
          entry("the connection timed out", "cannot be reached in time"),
          entry("the server cannot be reached", "cannot be reached"),
          entry("timed out after (\\d+) s without data", "sends nothing for $1 s"),
          entry("the proxy refused the HTTPS tunnel", "the proxy refuses the tunnel"),
          entry("the TLS connection failed", "no secure connection"),
          entry(
              "no CA certificates were found on this machine",
              "there are no certificates to check servers against"),
          entry(
              "if the server uses a private CA, .*",
              "name the authority's certificate with pip's 'cert' or SSL_CERT_FILE"),
          // URLs and redirects
          entry("invalid URL, expected an (.*) URL", "is not an $1 address"),
          entry("the path (is not a regular file); check the path in the URL", "$1"),
          entry("plain HTTP (is not secure[^;]*);[^`]*`([^`]*)`", "$1; use https, or $2"),
          entry("the server redirects more than", "redirects more than"),
          entry(
              "the server redirects to an invalid URL",
              "redirects to something that is not an address"),
          entry(
              "the server's redirect is not a valid http or https URL",
              "redirects to something that is no web address"),
          entry("refusing to follow a remote server's redirect", "redirects"),
          entry(
              "the server redirects from https [^:]*: the redirect leads to (\\S+); [^`]*`([^`]*)`.*",
              "redirects from https to http, to $1; pass $2 only if that host may be trusted"),
          // Downloads
          entry(
              "the index links to the file, but the server does not have it; .*",
              "the index lists it but does not have it;"
                  + " try again later, or use another --index-url"),
          entry(
              "; no other copy with the locked hash was found; .*",
              ", and nowhere else with its hash;"
                  + " name a folder that has it with --find-links DIR, or run asaman lock again"),
          entry(
              "the download is larger than the expected (\\d+) bytes",
              "sends more than the $1 bytes that are expected"),
          entry("received only (\\d+ of \\d+) bytes", "$1 bytes were sent"),
          entry(
              "the server failed to resume the download",
              "no useful answer to a request for the rest"),
          // Index pages
          entry(
              "the response is not a valid package index page(.*); check the index URL.*",
              "is not a page of a package index$1; check the index url"),
          entry("the response has an unsupported content encoding", "sends an unknown encoding"),
          entry("unexpected content type", "its content type is"),
          entry("invalid JSON", "not JSON"),
          entry(
              "unsupported version (\\S+) of the simple repository API, expected version 1",
              "it is of version $1 of the repository API; version 1 is understood"),
          entry("with an invalid file name or URL", "by an invalid name or address"),
          entry("the `files` list is missing", "it lists no files"),
          entry("the file name (.*) does not match its URL", "it lists $1 at"));

  private DownloadErrorMessageNormalizer() {}

  static String normalize(Problem problem) {
    // The result is only hashed, never shown. When you reword an error message, update only its
    // regex in REPLACEMENTS.
    String text = ProblemFormatter.oneLine(problem);
    if (problem instanceof Problem.IndexFailed || problem instanceof Problem.NotFound) {
      for (Map.Entry<String, String> replacement : REPLACEMENTS) {
        text = text.replaceFirst(replacement.getKey(), replacement.getValue());
      }
    }
    return text;
  }
}
