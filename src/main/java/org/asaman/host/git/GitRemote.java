package org.asaman.host.git;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.SecretRedactor;
import org.asaman.formats.problem.SentenceFragments;

/// The URL or absolute path of a git repository.
///
/// Git gets the user's logins only for URLs that the user specified. Otherwise a malicious package
/// could name one of the user's private repositories, and asaman could leak that code in its
/// output.
///
/// @param fromUser true if the user specified the URL; false if a package did
public record GitRemote(String url, boolean fromUser) {
  /// Matches the start of a URL, or of an SSH address such as `git@host:path`.
  private static final Pattern HOST_PATTERN =
      Pattern.compile("(?:[\\w+]+://|(?=[^/]{2,}:(?!//)))(?:[^/]*@)?([^/:]+)");

  public static GitRemote fromUser(String url) {
    return new GitRemote(url, /* fromUser= */ true);
  }

  /// Returns a remote for an untrusted URL that a package supplied, for example in its metadata.
  public static GitRemote fromPackage(String url) {
    return new GitRemote(url, /* fromUser= */ false);
  }

  /// Returns the URL without credentials, normalized for comparison. HTTPS URLs are lowercased and
  /// lose a trailing `.git`, because git hosts ignore both differences.
  public String canonicalUrl() {
    String redactedUrl = toString();
    return redactedUrl.startsWith("https://")
        ? redactedUrl.toLowerCase(Locale.ROOT).replaceFirst("(\\.git)?/?$", "")
        : redactedUrl;
  }

  /// Whether both URLs name the same repository, without following redirects.
  public boolean isSameAs(GitRemote other) {
    return canonicalUrl().equals(other.canonicalUrl());
  }

  /// Returns the URL without credentials.
  @Override
  public String toString() {
    return withoutCredentials(url);
  }

  public static String withoutCredentials(String url) {
    return SecretRedactor.withoutCredentials(url);
  }

  /// Returns the name of the host in lower case, or empty for a local repository.
  public Optional<String> host() {
    Matcher matcher = HOST_PATTERN.matcher(url);
    return matcher.lookingAt()
        ? Optional.of(matcher.group(1).toLowerCase(Locale.ROOT))
        : Optional.empty();
  }

  /// Returns the server of `url` as `https://host/`, without credentials. For an SSH address such
  /// as `git@host:path`, returns `git@host`.
  static String toServerUrl(String url) {
    return url.replaceFirst("(://)(?:[^/]*@)?([^/]*/).*", "$1$2")
        .replaceFirst("^([^/:]{2,}):(?!//).*", "$1")
        .toLowerCase(Locale.ROOT);
  }

  /// Creates an error about this repository. The terminal shows a full message with the hint.
  /// Reports show only `reason`, and SARIF fingerprints hash it, so do not reword it.
  AsamanException error(String reason, Hint hint) {
    return AsamanException.badFile(
        this,
        Message.of("cannot use this git repository", hint)
            .withCause(SentenceFragments.withSubject("it", reason)),
        Message.of(reason));
  }

  /// Returns a copy of `error` for which [#isNotFoundError] is true.
  AsamanException asNotFoundError(AsamanException error) {
    return new AsamanException(error.problem(), new RepositoryNotFoundException(canonicalUrl()));
  }

  /// Returns true if the server answered that this repository does not exist. Hosts give the same
  /// answer for a private repository.
  public boolean isNotFoundError(AsamanException error) {
    return error.getCause() instanceof RepositoryNotFoundException cause
        && cause.canonicalUrl.equals(canonicalUrl());
  }

  /// Returns a copy of `error` for which [#isUnansweredError] is true.
  static AsamanException asUnansweredError(AsamanException error) {
    return new AsamanException(error.problem(), new NoAnswerException());
  }

  /// Returns true if a server gave no answer, or kept failing.
  static boolean isUnansweredError(AsamanException error) {
    return error.getCause() instanceof NoAnswerException;
  }

  private static final class NoAnswerException extends Exception {
    private static final long serialVersionUID = 1L;
  }

  private static final class RepositoryNotFoundException extends Exception {
    private static final long serialVersionUID = 1L;
    private final String canonicalUrl;

    RepositoryNotFoundException(String canonicalUrl) {
      this.canonicalUrl = canonicalUrl;
    }
  }

  /// Creates the error for a repository that exceeds a size limit. [#isLimitError] tells this
  /// permanent error apart from a network failure, which is worth retrying.
  AsamanException limitError(String message) {
    Message explanation =
        Message.of(
                "cannot use the git repository " + this,
                Hint.of("use a published source distribution of the package, or another commit"))
            .withCause(SentenceFragments.withSubject("it", message));
    return AsamanException.badArchive(toString(), "", message, explanation);
  }

  public boolean isLimitError(Problem problem) {
    return problem instanceof Problem.BadArchive badArchive
        && badArchive.archive().equals(toString());
  }
}
