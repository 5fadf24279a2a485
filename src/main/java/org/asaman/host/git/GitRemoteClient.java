package org.asaman.host.git;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.host.cache.ScratchFolder;
import org.asaman.host.concurrent.Backoff;
import org.asaman.host.concurrent.HostWait;
import org.asaman.host.git.GitServerResponse.Kind;
import org.asaman.host.process.ChildProcess;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Sends git requests to one remote repository. Handles redirects, retries and rate limits, and
/// decides when the user's token may be sent.
///
/// The URL is passed with each request instead of being saved in `.git/config`. That stops other
/// git commands from fetching on their own and bypassing these rules.
final class GitRemoteClient {
  static final String REMOTE_NAME = "asaman";
  private static final Duration LIST_REFS_TIMEOUT = Duration.ofMinutes(1);
  private static final int MAX_REDIRECTS = 3;
  private static final int MAX_RETRIES = 3;
  private static final Backoff TRANSIENT_ERROR_BACKOFF =
      new Backoff(Duration.ofMillis(500), Duration.ofSeconds(10));
  private static final Backoff FAIL_FAST_BACKOFF =
      new Backoff(Duration.ofMillis(250), Duration.ofSeconds(1));
  private static final String GITHUB_API_URL = "https://api.github.com/";
  private static final String GITHUB_URL = "https://github.com/";

  /// The GitHub page that is requested anonymously to test whether a repository is public. The page
  /// loads only for visitors who may read the code.
  private static final String PROBE_PAGE_PATH = "/tags";

  private final GitCloneCache cache;
  private final SharedGitClientState sharedState;
  private final GitRemote remote;
  private final boolean allowPrivate;
  private final GitRunner metadataGit;
  private String remoteUrl;
  private List<String> rewriteConfig = List.of();
  private @Nullable String effectiveUrl;
  private @Nullable Map<String, String> anonymousEnvironment;
  private boolean onGitHub;
  private int redirectCount;
  private boolean tokenForbidden;

  /// Creates a client, without contacting the server.
  ///
  /// @param allowPrivate true to allow reading a private repository with the user's access token.
  ///   Requests for a public repository may always use the token, to get a higher rate limit
  /// @param git a runner whose working directory and environment this client reuses
  GitRemoteClient(GitCloneCache cache, GitRemote remote, boolean allowPrivate, GitRunner git) {
    this.cache = cache;
    this.sharedState = cache.sharedState();
    this.remote = remote;
    this.allowPrivate = allowPrivate;
    this.metadataGit =
        new GitRunner(
            git.folder(),
            git.environment(),
            Collections.min(List.of(LIST_REFS_TIMEOUT, cache.timeout())),
            32 << 20);
    this.remoteUrl = remote.url();
    this.onGitHub = remote.canonicalUrl().startsWith(GITHUB_URL);
  }

  GitRefs listRefs() {
    boolean isUserClone = remote.fromUser() && isLocal();
    String[] command =
        isUserClone
            ? new String[] {"ls-remote", "--symref", REMOTE_NAME}
            : new String[] {"ls-remote", "--heads", "--tags", REMOTE_NAME};
    return GitRefs.parse(execute(metadataGit, "", command), isUserClone);
  }

  /// Returns whether `other` is the same repository as this remote, or has the same owner. Only
  /// this remote's server is asked for redirects, because the owner of `other` could redirect it
  /// anywhere.
  ///
  /// @throws AsamanException if the server does not say whether the repository was renamed
  RepositoryRelation relateTo(GitRemote other) {
    String target = normalizeLocation(applyInsteadOf(other.url()));
    String original = normalizeLocation(applyInsteadOf(remote.url()));
    GitRefs _ = listRefs();
    String current = normalizeLocation(effectiveUrl());
    if (!current.equals(target) && isHttp()) {
      current =
          askGitHubApi()
              .flatMap(GitHubRepository::fullName)
              .map(name -> normalizeLocation(applyInsteadOf(GITHUB_URL + name)))
              .or(this::findPageRedirect)
              .orElse(current);
    }
    if (current.equals(target)) {
      return RepositoryRelation.SAME;
    }
    // If the repository has moved to another owner, anybody may have registered the old owner's
    // name. A matching owner in the two URLs then proves nothing.
    return RepositoryRelation.findOwner(current).equals(RepositoryRelation.findOwner(original))
        ? RepositoryRelation.ofNames(remote, other)
        : RepositoryRelation.UNRELATED;
  }

  /// Returns the URL that the repository's web page redirects to, if any. After a rename, GitHub
  /// and GitLab redirect the web page, but still answer git requests at the old URL.
  private Optional<String> findPageRedirect() {
    return Optional.of(fetchPageWithRetries(remoteUrl.replaceFirst("(\\.git)?/?$", "/")))
        .filter(response -> response.kind() == Kind.MOVED)
        .flatMap(response -> response.header("location"))
        .map(url -> url.replaceFirst("/?(\\?.*)?$", ""))
        .map(url -> url.matches("/[^/].*") ? serverUrl() + url.substring(1) : url)
        .filter(url -> url.matches("https?://.*"))
        // `serverUrl()` is the result of git's `insteadOf` rules, so a redirect to the same server
        // must not be rewritten a second time.
        .map(url -> normalizeLocation(url.startsWith(serverUrl()) ? url : applyInsteadOf(url)));
  }

  /// Requests the page of a repository that git can read, and throws if the server keeps failing.
  /// This retries even if the policy is to fail fast, because a failure stops an update.
  private GitServerResponse fetchPageWithRetries(String url) {
    for (int retries = 0; ; retries++) {
      GitServerResponse response = fetchPage(url);
      boolean hasFailed =
          switch (response.kind()) {
            case DONE, PAGE, MOVED, NOT_FOUND -> false;
            // GitHub shows the page of every public repository. Other servers may have no pages.
            case UNAUTHORIZED, FORBIDDEN -> onGitHub;
            case FAILED -> response.isUnanswered();
            case THROTTLED, BUSY -> true;
          };
      if (!hasFailed) {
        return response;
      }
      if (!TRANSIENT_ERROR_BACKOFF.awaitRetry(retries, MAX_RETRIES, response.retryAfter())) {
        throw toException(response);
      }
    }
  }

  private static String normalizeLocation(String url) {
    return url.matches("(file://)?/.*")
        ? PathCanonicalizer.of(Path.of(url.replaceFirst("^file://", ""))).toString()
        : GitRemote.fromPackage(url).canonicalUrl();
  }

  private boolean isHttp() {
    return effectiveUrl().matches("https?://.*");
  }

  boolean isLocal() {
    return effectiveUrl().matches("(file://|/|[A-Za-z]:[/\\\\]).*");
  }

  /// Returns the remote's URL after applying the user's `insteadOf` git config.
  private String effectiveUrl() {
    if (effectiveUrl == null) {
      effectiveUrl = applyInsteadOf(remoteUrl);
    }
    return effectiveUrl;
  }

  private String applyInsteadOf(String url) {
    return metadataGit
        .withConfig(remoteConfig(url), remoteEnvironment())
        .run("ls-remote", "--get-url", REMOTE_NAME);
  }

  /// Returns git's environment, which has the user's logins only if the user named the remote.
  private Map<String, String> remoteEnvironment() {
    if (remote.fromUser()) {
      return metadataGit.environment();
    }
    if (anonymousEnvironment == null) {
      anonymousEnvironment = AnonymousGitEnvironment.create(metadataGit);
    }
    return anonymousEnvironment;
  }

  /// Returns a copy of `git` with the environment for a request about this remote.
  private GitRunner withRemoteEnvironment(GitRunner git) {
    if (remote.fromUser() || !isLocal()) {
      return git.withConfig(List.of(), remoteEnvironment());
    }
    // The git that serves a local copy reads settings such as `safe.directory` only from the user's
    // own config files. No login can be sent, because every other protocol is turned off.
    Map<String, String> environment = new HashMap<>(git.environment());
    environment.put("GIT_ALLOW_PROTOCOL", "file");
    return git.withConfig(List.of(), environment);
  }

  private String serverUrl() {
    return GitRemote.toServerUrl(effectiveUrl());
  }

  /// Runs a git command that contacts the remote, and returns its stdout. Adds the remote's URL and
  /// credentials to `git`, and handles retries and redirects.
  ///
  /// @throws MachineSetupException if rate limiting persists, or the server rejects the token
  String execute(GitRunner git, String input, String... arguments) {
    sharedState.throwIfUnreachable(effectiveUrl());
    try (HostWait wait =
        HostWait.begin(isLocal() ? "git" : serverUrl().replaceAll(".*[@/](?=[^/]+/?$)|/", ""))) {
      return executeWithRetries(withRemoteEnvironment(git), wait, input, arguments);
    }
  }

  private boolean failsFast() {
    return sharedState.retryPolicy == GitRetryPolicy.FAIL_FAST && !isLocal();
  }

  /// Runs one attempt of a command. If the policy is to fail fast, throws if the server does not
  /// start to respond in time.
  private ChildProcess.ProcessResult attempt(GitRunner git, String input, String... arguments) {
    if (!failsFast()) {
      return git.runAllowingFailure(remote, input, arguments);
    }
    return runWithin(GitResponseTimeout.LIMIT, git, input, arguments)
        .or(() ->
            isServerDown()
                ? Optional.empty()
                : runWithin(GitResponseTimeout.RETRY_LIMIT, git, input, arguments))
        .orElseThrow(() -> markUnreachable(timeoutError()));
  }

  /// Runs a command. Returns empty if the server does not start to respond within `limit`.
  private Optional<ChildProcess.ProcessResult> runWithin(
      Duration limit, GitRunner git, String input, String... arguments) {
    try (ScratchFolder folder = cache.store().createScratchFolder("trace")) {
      GitResponseTimeout timeout = new GitResponseTimeout(folder.resolve("packets"), limit);
      try {
        return Optional.of(timeout.applyTo(git).runAllowingFailure(remote, input, arguments));
      } catch (AsamanException e) {
        if (timeout.hasExpired()) {
          return Optional.empty();
        }
        throw e;
      }
    }
  }

  /// Returns true if the whole server is down or blocked. Failing repositories cannot show that,
  /// because an uploader can name their own. So this asks for a repository with a random name,
  /// which a working server denies at once.
  boolean isServerDown() {
    if (isLocal()) {
      return false;
    }
    if (sharedState.outages.containsKey(serverUrl())) {
      return true;
    }
    String root = effectiveUrl().replaceFirst("(://[^/]*/|:(?!//)).*", "$1");
    String url = root + UUID.randomUUID() + "/" + UUID.randomUUID();
    GitRunner git =
        prepare(metadataGit, url, /* withToken= */ false, /* withCredentialHelpers= */ false)
            // The user's `insteadOf` rules have produced this URL, and must not rewrite it again.
            .withConfig(
                "url.%1$s.insteadOf=%1$s".formatted(url),
                "http." + GitRemote.withoutCredentials(url) + ".followRedirects=false");
    Optional<GitServerResponse> response =
        runWithin(GitResponseTimeout.RETRY_LIMIT, git, "", "ls-remote", REMOTE_NAME)
            .map(GitServerResponse::new);
    // After any other failure, keep asking for each repository. Some servers forbid unknown names.
    if (response.filter(found -> !isHttp() || !found.isUnanswered()).isEmpty()) {
      sharedState.outages.putIfAbsent(
          serverUrl(), response.map(_ -> noAnswerError()).orElseGet(this::timeoutError));
    }
    return response
        .map(GitServerResponse::kind)
        .filter(Set.of(Kind.NOT_FOUND, Kind.UNAUTHORIZED, Kind.THROTTLED)::contains)
        .isEmpty();
  }

  /// Names only the server, as the error stands for all its repositories.
  private AsamanException noAnswerError() {
    return AsamanException.badFile(
        serverUrl(),
        Message.of("git cannot reach this server", Hint.of("check your network, and try again")));
  }

  private AsamanException timeoutError() {
    return AsamanException.badFile(
        serverUrl(),
        Message.of(
            "the server did not answer within "
                + GitResponseTimeout.RETRY_LIMIT.toSeconds()
                + " seconds",
            Hint.of("check your network, and try again")));
  }

  /// The time limit of `git` covers all attempts together.
  private String executeWithRetries(
      GitRunner git, HostWait wait, String input, String... arguments) {
    int rateLimitRetries = 0;
    int errorRetries = 0;
    redirectCount = 0;
    while (true) {
      if (hasToken() && !allowPrivate && sharedState.rateLimitingServers.contains(serverUrl())) {
        var _ = probeVisibility();
      }
      boolean withToken = hasToken() && (allowPrivate || isKnownPublic());
      GitServerResponse response =
          new GitServerResponse(
              attempt(
                  prepare(git.afterUsing(wait.elapsed()), remoteUrl, withToken, remote.fromUser()),
                  input,
                  arguments));
      switch (response.kind()) {
        case DONE -> {
          if (!remote.fromUser()) {
            sharedState.publicRepositories.add(effectiveUrl());
          }
          return response.result().stdout();
        }
        case MOVED -> followRedirect(response, "/info/refs");
        case UNAUTHORIZED, THROTTLED -> {
          if (withToken || !canRetryWithToken(response)) {
            pauseOrGiveUp(rateLimitRetries++, response, withToken);
          }
        }
        case FORBIDDEN -> {
          if (!withToken) {
            throw toException(response);
          }
          // Retry without the token: an organization may reject outsiders' tokens but still serve
          // its public code anonymously.
          tokenForbidden = true;
        }
        case BUSY, FAILED -> {
          if (response.kind() == Kind.FAILED && !(isHttp() && response.isUnanswered())) {
            throw toException(response);
          }
          boolean shouldRetry =
              failsFast()
                  ? awaitQuickRetry(errorRetries++, response)
                  : TRANSIENT_ERROR_BACKOFF.awaitRetry(
                      errorRetries++, MAX_RETRIES, response.retryAfter());
          if (!shouldRetry) {
            throw markUnreachable(toException(response));
          }
        }
        case NOT_FOUND -> throw remote.asNotFoundError(toException(response));

        case PAGE -> throw toException(response);
      }
    }
  }

  /// Returns `error` for the caller to throw. If the policy is to fail fast, later requests for
  /// this repository fail at once, and those for its server if that is down.
  private AsamanException markUnreachable(AsamanException error) {
    if (failsFast()) {
      sharedState.outages.putIfAbsent(effectiveUrl(), error);
      boolean _ = isServerDown();
    }
    return GitRemote.asUnansweredError(error);
  }

  /// Sleeps and returns true before the only retry that [GitRetryPolicy#FAIL_FAST] allows. Returns
  /// false if the server asks for a longer pause.
  private static boolean awaitQuickRetry(int previousRetries, GitServerResponse response) {
    Optional<Duration> retryAfter = response.retryAfter();
    return retryAfter.orElse(Duration.ZERO).compareTo(FAIL_FAST_BACKOFF.maxDelay()) <= 0
        && FAIL_FAST_BACKOFF.awaitRetry(previousRetries, 1, retryAfter);
  }

  /// Returns true if a rate-limited anonymous request may be retried with the user's access token.
  /// The repository must be public.
  ///
  /// GitHub sends status 401 both for rate limiting and for private repositories. This method
  /// therefore checks the repository's visibility with an extra request, and throws if the
  /// repository is private or missing.
  private boolean canRetryWithToken(GitServerResponse response) {
    boolean unauthorized = response.kind() == Kind.UNAUTHORIZED;
    if (!unauthorized && !hasToken()) {
      return false;
    }
    Kind visibility = probeVisibility();
    if (visibility == Kind.NOT_FOUND
        || (unauthorized && !isKnownPublic() && visibility != Kind.THROTTLED)) {
      if (tokenForbidden) {
        throw AsamanException.badFile(
            remote,
            Message.of(
                "the server denied access with your token (status 403)",
                Hint.of(
                    "let the token in `"
                        + GitHostTokens.ENVIRONMENT_VARIABLE
                        + "` read this repository")),
            Message.of("refuses the token (status 403)", Hint.of("check what the token may read")));
      }
      AsamanException error =
          remote.error(
              "does not exist, or needs a login",
              Hint.of("check the URL, and whether the repository is private"));
      // Report "not found" only if `probeVisibility` got an answer. Otherwise git's status 401 may
      // have meant a rate limit.
      throw visibility == Kind.BUSY || visibility == Kind.FAILED
          ? markUnreachable(error)
          : remote.asNotFoundError(error);
    }
    sharedState.rateLimitingServers.add(serverUrl());
    return hasToken() && isKnownPublic();
  }

  private void pauseOrGiveUp(int previousPauses, GitServerResponse response, boolean withToken) {
    GitRateLimiter rateLimiter = sharedState.rateLimiter(serverUrl());
    String host = serverUrl().replaceAll(".*://|/", "");
    if (withToken && response.kind() == Kind.UNAUTHORIZED) {
      throw rateLimiter.giveUp(
          AsamanException.badFile(
              host,
              Message.of(
                  "the git server rejected your access token",
                  Hint.of("put a valid token into `" + GitHostTokens.ENVIRONMENT_VARIABLE + "`")),
              Message.of(
                  "refuses the token", Hint.of("check " + GitHostTokens.ENVIRONMENT_VARIABLE))));
    }
    boolean shouldRetry =
        previousPauses < MAX_RETRIES && rateLimiter.tryPause(previousPauses, response.retryAfter());
    if (!shouldRetry) {
      Hint hint =
          sharedState.tokens.hasToken(serverUrl())
              ? Hint.of("try again later; what was fetched is kept")
              : Hint.of(
                  "set %s to %s=TOKEN, or try again later"
                      .formatted(GitHostTokens.ENVIRONMENT_VARIABLE, host));
      String reason = "is limiting git requests from this machine";
      AsamanException error =
          AsamanException.badFile(
              host, Message.of("the server " + reason, hint), Message.of(reason, hint));
      throw rateLimiter.giveUp(error);
    }
  }

  private boolean hasToken() {
    return !tokenForbidden && sharedState.tokens.hasToken(serverUrl());
  }

  private boolean isKnownPublic() {
    return sharedState.publicRepositories.contains(effectiveUrl());
  }

  /// Checks whether a GitHub repository is public. Public repositories are remembered.
  ///
  /// Asks GitHub's API first if the user has a token. Loading the repository's web page is only the
  /// fallback, because GitHub rate-limits such anonymous requests.
  private Kind probeVisibility() {
    Optional<GitHubRepository> repository =
        !isKnownPublic() && hasToken() ? askGitHubApi() : Optional.empty();
    if (repository.isEmpty()) {
      return probeWebPage();
    }
    if (repository.get().isPrivate()) {
      return Kind.NOT_FOUND;
    }
    sharedState.publicRepositories.add(effectiveUrl());
    return Kind.PAGE;
  }

  /// What GitHub's API says about a repository.
  ///
  /// @param isPrivate also true if the repository does not exist
  /// @param fullName the current `owner/name`, which differs from the URL's after a rename
  private record GitHubRepository(boolean isPrivate, Optional<String> fullName) {}

  /// Asks GitHub's API about the repository, with the user's token if there is one. Returns empty
  /// if the repository is on another host, or if the API gives no answer.
  private Optional<GitHubRepository> askGitHubApi() {
    String apiUrl = applyInsteadOf(GITHUB_API_URL);
    Matcher repositoryMatcher =
        Pattern.compile("/([\\w-]+/[\\w.-]+?)(\\.git)?/?$").matcher(effectiveUrl());
    // Send the access token only to the server that it is for. If git's `insteadOf` setting
    // replaces GitHub with a mirror, the token is for the mirror and must not reach api.github.com.
    if (!onGitHub
        || !repositoryMatcher.find()
        || sharedState.outages.containsKey(apiUrl)
        || !apiUrl.startsWith(serverUrl().equals(GITHUB_URL) ? GITHUB_API_URL : serverUrl())) {
      return Optional.empty();
    }
    GitRunner anonymousGit = prepareAnonymous(apiUrl);
    Map<String, String> environment = new HashMap<>(anonymousGit.environment());
    if (hasToken()) {
      sharedState.tokens.addBearerAuth(environment, serverUrl(), apiUrl);
    }
    GitRunner git =
        anonymousGit.withConfig(List.of("http." + apiUrl + ".followRedirects=false"), environment);
    try (ScratchFolder folder = cache.store().createScratchFolder("api")) {
      Path file = folder.resolve("first");
      GitServerResponse response =
          download(git, apiUrl + "repos/" + repositoryMatcher.group(1), file);
      Optional<String> redirectUrl =
          response
              .header("location")
              .filter(url -> url.matches(Pattern.quote(apiUrl) + "repositories/\\d+"));
      if (redirectUrl.isPresent()) {
        // Follow the redirect, and save the response under a new file name. Git would mistake the
        // first request's file for a partial download, and resume it.
        file = folder.resolve("second");
        response = download(git, redirectUrl.get(), file);
      }
      if (response.kind() != Kind.DONE) {
        return response.serverStatus() == 404
            ? Optional.of(new GitHubRepository(/* isPrivate= */ true, Optional.empty()))
            : Optional.empty();
      }
      JsonNode json = JsonMapper.shared().readTree(file);
      return json.path("private")
          .booleanValueOpt()
          .map(isPrivate ->
              new GitHubRepository(isPrivate, json.path("full_name").stringValueOpt()));
    } catch (AsamanException e) {
      if (failsFast()) {
        sharedState.outages.putIfAbsent(apiUrl, e);
      }
      return Optional.empty();
    } catch (JacksonException _) {
      return Optional.empty();
    }
  }

  /// Downloads `url` with the `get` command of gitremote-helpers(7), which requires git 2.38.
  private GitServerResponse download(GitRunner git, String url, Path file) {
    return new GitServerResponse(
        git.runAllowingFailure(
            remote,
            "get " + url + " " + file.toAbsolutePath() + "\n\n",
            "remote-https",
            REMOTE_NAME,
            url));
  }

  /// Marks a GitHub repository as public if its web page loads without credentials. Other hosts are
  /// skipped, because they may show a repository's page even if its code is private.
  ///
  /// Some servers return a page for every URL. To rule that out, this method also requests a
  /// made-up repository and expects a 404.
  private Kind probeWebPage() {
    while (!isKnownPublic() && onGitHub) {
      String repositoryUrl = remoteUrl.replaceFirst("(\\.git)?/?$", "");
      GitServerResponse response = fetchPage(repositoryUrl + PROBE_PAGE_PATH);
      if (response.kind() == Kind.MOVED && isRenameRedirect(response)) {
        followRedirect(response, PROBE_PAGE_PATH);
      } else if (response.kind() == Kind.DONE || response.kind() == Kind.PAGE) {
        Kind nonexistentPageKind =
            fetchPage(repositoryUrl + "-" + UUID.randomUUID() + PROBE_PAGE_PATH).kind();
        if (nonexistentPageKind != Kind.NOT_FOUND) {
          return nonexistentPageKind;
        }
        sharedState.publicRepositories.add(effectiveUrl());
      } else {
        return response.kind();
      }
    }
    return Kind.PAGE;
  }

  private static boolean isRenameRedirect(GitServerResponse response) {
    return response
        .header("location")
        .filter(url -> url.matches("[^?]*" + PROBE_PAGE_PATH + "(\\?.*)?"))
        .isPresent();
  }

  /// Requests a web page through git, so that git's proxy and certificate settings apply.
  ///
  /// Git appends `/info/refs` to every URL. Ending the URL with `?` turns that suffix into a
  /// harmless query string.
  private GitServerResponse fetchPage(String url) {
    GitRunner git = prepareAnonymous(url + "?");
    try {
      return new GitServerResponse(git.runAllowingFailure(remote, "", "ls-remote", REMOTE_NAME));
    } catch (AsamanException e) {
      throw markUnreachable(e);
    }
  }

  /// Follows an HTTP redirect to an allowed host. Redirects within the same server are followed
  /// too, so that private mirrors work.
  ///
  /// Git's own redirect handling is disabled, because git would follow redirects to any host.
  private void followRedirect(GitServerResponse response, String suffix) {
    if (++redirectCount > MAX_REDIRECTS) {
      throw toException(response);
    }
    String location =
        response
            .header("location")
            .map(url -> url.replaceFirst("\\?.*", ""))
            .filter(url -> url.endsWith(suffix))
            .map(url -> url.substring(0, url.length() - suffix.length()))
            .orElseThrow(() ->
                remote.error(
                    "redirects to a page that is no repository",
                    Hint.of("open the URL in a browser to see whether the repository has moved")));
    String server = serverUrl();
    String target = location.matches("/[^/].*") ? server + location.substring(1) : location;
    if (target.startsWith(server)) {
      // The server is the same, so replace only the path and keep any credentials in the URL.
      remoteUrl =
          effectiveUrl().replaceFirst("(://[^/]*/).*", "$1") + target.substring(server.length());
    } else if (cache
        .allowedHosts()
        .toRepositoryUrl(target)
        .filter(allowedUrl -> target.equals(allowedUrl) || target.equals(allowedUrl + ".git"))
        .isPresent()) {
      remoteUrl = target;
      onGitHub = target.startsWith(GITHUB_URL);
    } else {
      throw remote.error(
          "redirects to "
              + GitRemote.withoutCredentials(target)
              + ", which is not on a known code host",
          Hint.of("if you trust the new location, use its URL instead"));
    }
    // The user's `insteadOf` rules already produced this server's URL. Map the URL to itself, so
    // that git does not rewrite it a second time.
    rewriteConfig = List.of("url.%1$s.insteadOf=%1$s".formatted(server));
    effectiveUrl = null;
  }

  /// Returns a runner for a web page or an API request, which sends no token and asks no credential
  /// helper.
  private GitRunner prepareAnonymous(String url) {
    GitRunner git = failsFast() ? metadataGit.withTimeout(GitResponseTimeout.LIMIT) : metadataGit;
    return prepare(
        withRemoteEnvironment(git),
        url,
        /* withToken= */ false,
        /* withCredentialHelpers= */ false);
  }

  /// Waits for the server's rate limiter, and then returns a runner that is configured for a
  /// request to `url`.
  private GitRunner prepare(
      GitRunner git, String url, boolean withToken, boolean withCredentialHelpers) {
    sharedState.rateLimiter(serverUrl()).await();
    List<String> config = remoteConfig(url);
    if (!withCredentialHelpers || withToken) {
      config.add("credential.helper=");
    }
    Map<String, String> environment = new HashMap<>(git.environment());
    // Enable git's curl trace, which is the only way to see HTTP response headers. The value 2
    // sends the trace to stderr rather than to a file.
    environment.putAll(
        Map.of("GIT_TRACE_CURL", "2", "GIT_TRACE_CURL_NO_DATA", "1", "GIT_TRACE_REDACT", "1"));
    // Limit git's memory allocations, because a small pack can decompress to a huge object.
    environment.put("GIT_ALLOC_LIMIT", "1g");
    if (withToken) {
      sharedState.tokens.addBasicAuth(environment, serverUrl());
    }
    if (isHttp()) {
      // Set `followRedirects=false` for this exact URL. The global setting is not enough, because a
      // per-URL setting in the user's git config would override it.
      config.add("http." + GitRemote.withoutCredentials(effectiveUrl()) + ".followRedirects=false");
    }
    return git.withConfig(config, environment);
  }

  private List<String> remoteConfig(String url) {
    List<String> config = new ArrayList<>(rewriteConfig);
    config.addAll(
        List.of(
            "remote." + REMOTE_NAME + ".url=" + url,
            "remote." + REMOTE_NAME + ".promisor=true",
            "remote." + REMOTE_NAME + ".partialCloneFilter=blob:none",
            "protocol.version=2",
            "http.followRedirects=false",
            "http.lowSpeedLimit=1",
            "http.lowSpeedTime=60"));
    return config;
  }

  private AsamanException toException(GitServerResponse response) {
    return GitRunner.toException(remote, response.result());
  }
}
