package org.asaman.engine.source.git;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.engine.source.git.GitServerResponse.Kind;
import org.asaman.engine.host.concurrent.Backoff;
import org.asaman.engine.host.process.ChildProcess;
import org.asaman.engine.host.cache.ScratchFolder;
import org.asaman.formats.problem.AsamanException;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Sends git's requests to one repository: follows redirects, waits for a server that throttles,
/// and decides when the token may be used.
///
/// The address is never written into a copy. So no other git command can fetch on its own.
final class GitRemoteClient implements AutoCloseable {
  static final String NAME = "asaman";
  private static final Duration LISTING_TIME = Duration.ofMinutes(1);
  private static final int MOST_REDIRECTS = 3;
  private static final int MOST_PAUSES = 3;
  private static final Backoff AFTER_FAULT =
      new Backoff(Duration.ofMillis(500), Duration.ofSeconds(10));
  private static final String API = "https://api.github.com/";
  private static final String GITHUB = "https://github.com/";

  /// GitHub shows this page of a repository only to those who may read its code.
  private static final String PAGE = "/tags";

  private final GitCache cache;
  private final GitRemoteState contacts;
  private final GitRemote remote;
  private final boolean mayBePrivate;
  private final GitRunner lister;
  private String address;
  private List<String> rewriting = List.of();
  private @Nullable String url;
  private boolean onGitHub;
  private int redirects;
  private boolean tokenBarred;
  private @Nullable GitHttpSession session;

  /// The address and the variables with which the session began.
  private List<Object> sessionKey = List.of();

  /// Contacts nobody yet.
  ///
  /// @param mayBePrivate whether the token may be used without a sign that the repository is public
  /// @param git runs in any copy
  GitRemoteClient(GitCache cache, GitRemote remote, boolean mayBePrivate, GitRunner git) {
    this.cache = cache;
    this.contacts = cache.contacts();
    this.remote = remote;
    this.mayBePrivate = mayBePrivate;
    this.lister =
        new GitRunner(
            git.folder(),
            git.environment(),
            Collections.min(List.of(LISTING_TIME, cache.limit())),
            32 << 20);
    this.address = remote.address();
    this.onGitHub = remote.identity().startsWith(GITHUB);
  }

  GitRefs refs() {
    boolean ownClone = remote.fromUser() && isLocal();
    String[] command =
        ownClone
            ? new String[] {"ls-remote", "--symref", NAME}
            : new String[] {"ls-remote", "--heads", "--tags", NAME};
    return GitRefs.parse(
        ask(
            lister,
            git ->
                session(git)
                    .flatMap(open -> open.list(git.limit()))
                    .orElseGet(() -> git.attempt(remote, "", command))),
        ownClone);
  }

  /// The open connection to an HTTP server, or a new one.
  ///
  /// @param git as [#ask] has prepared it
  Optional<GitHttpSession> session(GitRunner git) {
    if (!isHttp()) {
      return Optional.empty();
    }
    List<Object> key = List.of(url(), git.environment());
    if (session == null || !session.isUsable() || !key.equals(sessionKey)) {
      close();
      try {
        session = new GitHttpSession(git);
      } catch (IOException e) {
        throw AsamanException.badFile("git", "cannot be started", e, "");
      }
      sessionKey = key;
    }
    return Optional.of(session);
  }

  @Override
  public void close() {
    if (session != null) {
      session.close();
    }
  }

  private boolean isHttp() {
    return url().matches("https?://.*");
  }

  boolean isLocal() {
    return url().matches("(file://|/|[A-Za-z]:[/\\\\]).*");
  }

  /// The address after the user's `insteadOf` settings.
  private String url() {
    if (url == null) {
      url = rewritten(address);
    }
    return url;
  }

  private String rewritten(String to) {
    return lister.with(settings(to), lister.environment()).text("ls-remote", "--get-url", NAME);
  }

  /// As `https://host/`, without a login.
  private String server() {
    return url().replaceFirst("(://)(?:[^/]*@)?([^/]*/).*", "$1$2").toLowerCase(Locale.ROOT);
  }

  /// The output of a request, made with a git that knows the remote [#NAME].
  ///
  /// @throws SetupException if the server keeps throttling, or refuses the token
  String ask(GitRunner git, Function<GitRunner, ChildProcess.Ended> request) {
    int pauses = 0;
    int faults = 0;
    redirects = 0;
    while (true) {
      if (hasToken() && !mayBePrivate && contacts.limiting.contains(server())) {
        var _ = lookUp();
      }
      boolean withToken = hasToken() && (mayBePrivate || isPublic());
      GitServerResponse reply = new GitServerResponse(request.apply(prepare(git, address, withToken, remote.fromUser())));
      switch (reply.kind()) {
        case DONE -> {
          if (!remote.fromUser()) {
            contacts.shownPublic.add(url());
          }
          return reply.ended().output();
        }
        case MOVED -> follow(reply, "/info/refs");
        case UNAUTHORIZED, THROTTLED -> {
          if (withToken || !mayUseTokenAfter(reply)) {
            pause(pauses++, reply, withToken);
          }
        }
        case FORBIDDEN -> {
          if (!withToken) {
            throw failure(reply);
          }
          // An organisation may refuse other people's tokens, and still serve its public code.
          tokenBarred = true;
        }
        case BUSY -> {
          if (!AFTER_FAULT.again(faults++, MOST_PAUSES, reply.retryAfter())) {
            throw failure(reply);
          }
        }
        case PAGE, NOT_FOUND, FAILED -> throw failure(reply);
      }
    }
  }

  /// Tells throttling from a repository that is missing or private: GitHub answers both with 401.
  private boolean mayUseTokenAfter(GitServerResponse refusal) {
    boolean unauthorized = refusal.kind() == Kind.UNAUTHORIZED;
    if (!unauthorized && !hasToken()) {
      return false;
    }
    Kind page = lookUp();
    if (page == Kind.NOT_FOUND || (unauthorized && !isPublic() && page != Kind.THROTTLED)) {
      throw AsamanException.badFile(
          remote,
          tokenBarred ? "refuses the token (status 403)" : "does not exist, or needs a login",
          tokenBarred ? "check what the token may read" : "");
    }
    contacts.limiting.add(server());
    return hasToken() && isPublic();
  }

  private void pause(int earlier, GitServerResponse reply, boolean withToken) {
    GitRateLimiter throttle = contacts.throttle(server());
    String host = server().replaceAll(".*://|/", "");
    if (withToken && reply.kind() == Kind.UNAUTHORIZED) {
      throw throttle.giveUp(
          AsamanException.badFile(host, "refuses the token", "check " + GitHostTokens.VARIABLE));
    }
    if (earlier == MOST_PAUSES || !throttle.pause(earlier, reply.retryAfter())) {
      throw throttle.giveUp(
          AsamanException.badFile(
              host,
              "is limiting git requests from this machine",
              contacts.tokens.has(server())
                  ? "try again later; what was fetched is kept"
                  : "set %s to %s=TOKEN, or try again later".formatted(GitHostTokens.VARIABLE, host)));
    }
  }

  private boolean hasToken() {
    return !tokenBarred && contacts.tokens.has(server());
  }

  private boolean isPublic() {
    return contacts.shownPublic.contains(url());
  }

  /// Finds out whether the repository is public. GitHub limits anonymous pages too, so its API
  /// comes first.
  private Kind lookUp() {
    Optional<Boolean> isPrivate =
        !isPublic() && onGitHub && hasToken() ? isPrivateByApi() : Optional.empty();
    if (isPrivate.isEmpty()) {
      return lookAtPage();
    }
    if (isPrivate.get()) {
      return Kind.NOT_FOUND;
    }
    contacts.shownPublic.add(url());
    return Kind.PAGE;
  }

  /// Empty if the API does not say. The token of a mirror stays on that mirror.
  private Optional<Boolean> isPrivateByApi() {
    String api = rewritten(API);
    Matcher name = Pattern.compile("/([\\w-]+/[\\w.-]+?)(\\.git)?/?$").matcher(url());
    if (!name.find() || !api.startsWith(server().equals(GITHUB) ? API : server())) {
      return Optional.empty();
    }
    GitRunner plain = prepareAnonymous(api);
    Map<String, String> variables = new HashMap<>(plain.environment());
    contacts.tokens.addForApi(variables, server(), api);
    GitRunner git = plain.with(List.of("http." + api + ".followRedirects=false"), variables);
    try (ScratchFolder folder = cache.store().scratchFolder("api")) {
      Path file = folder.resolve("first");
      GitServerResponse reply = download(git, api + "repos/" + name.group(1), file);
      Optional<String> renamed =
          reply
              .header("location")
              .filter(to -> to.matches(Pattern.quote(api) + "repositories/\\d+"));
      if (renamed.isPresent()) {
        file = folder.resolve("second"); // git would resume the first
        reply = download(git, renamed.get(), file);
      }
      if (reply.kind() != Kind.DONE) {
        return reply.tracesNotFound() ? Optional.of(true) : Optional.empty();
      }
      return Optional.of(JsonMapper.shared().readTree(file).path("private"))
          .filter(JsonNode::isBoolean)
          .map(JsonNode::booleanValue);
    } catch (JacksonException | AsamanException _) {
      return Optional.empty();
    }
  }

  /// See `get` in gitremote-helpers(7). Git has it from 2.38.
  private GitServerResponse download(GitRunner git, String from, Path file) {
    return new GitServerResponse(
        git.attempt(
            remote,
            "get " + from + " " + file.toAbsolutePath() + "\n\n",
            "remote-https",
            NAME,
            from));
  }

  /// Notes the repository as public if its page is there without a login, while that of a made-up
  /// one is not. Only on GitHub: elsewhere, a public project can have private code.
  private Kind lookAtPage() {
    while (!isPublic() && onGitHub) {
      String plain = address.replaceFirst("(\\.git)?/?$", "");
      GitServerResponse page = page(plain);
      if (page.kind() == Kind.MOVED && isRenamed(page)) {
        follow(page, PAGE);
      } else if (page.kind() == Kind.DONE || page.kind() == Kind.PAGE) {
        Kind madeUp = page(plain + "-" + UUID.randomUUID()).kind();
        if (madeUp != Kind.NOT_FOUND) {
          return madeUp;
        }
        contacts.shownPublic.add(url());
      } else {
        return page.kind();
      }
    }
    return Kind.PAGE;
  }

  private static boolean isRenamed(GitServerResponse page) {
    return page.header("location")
        .filter(to -> to.matches("[^?]*" + PAGE + "(\\?.*)?"))
        .isPresent();
  }

  /// Git fetches the page, so that its proxy and certificates apply. What it appends to the address
  /// lands in the query.
  private GitServerResponse page(String repository) {
    return new GitServerResponse(
        prepareAnonymous(repository + PAGE + "?").attempt(remote, "", "ls-remote", NAME));
  }

  /// Git itself would follow to any host. The same server is fine, since it may be the user's
  /// mirror.
  private void follow(GitServerResponse reply, String suffix) {
    if (++redirects > MOST_REDIRECTS) {
      throw failure(reply);
    }
    String location =
        reply
            .header("location")
            .map(to -> to.replaceFirst("\\?.*", ""))
            .filter(to -> to.endsWith(suffix))
            .map(to -> to.substring(0, to.length() - suffix.length()))
            .orElseThrow(() ->
                AsamanException.badFile(remote, "redirects to a page that is no repository", ""));
    String server = server();
    String target = location.matches("/[^/].*") ? server + location.substring(1) : location;
    if (target.startsWith(server)) {
      // Keep the login, and keep git from rewriting the address twice.
      address = url().replaceFirst("(://[^/]*/).*", "$1") + target.substring(server.length());
    } else if (cache
        .hosts()
        .repository(target)
        .filter(known -> target.equals(known) || target.equals(known + ".git"))
        .isPresent()) {
      address = target;
      onGitHub = target.startsWith(GITHUB);
    } else {
      throw AsamanException.badFile(
          remote,
          "redirects to "
              + GitRemote.withoutCredentials(target)
              + ", which is not on a known code host",
          "");
    }
    rewriting = List.of("url.%1$s.insteadOf=%1$s".formatted(server));
    url = null;
  }

  private GitRunner prepareAnonymous(String to) {
    return prepare(lister, to, /* withToken= */ false, /* withHelpers= */ false);
  }

  /// Waits until the server may be asked.
  private GitRunner prepare(GitRunner git, String to, boolean withToken, boolean withHelpers) {
    contacts.throttle(server()).await();
    List<String> settings = settings(to);
    if (!withHelpers || withToken) {
      settings.add("credential.helper=");
    }
    Map<String, String> variables = new HashMap<>(git.environment());
    // Git shows headers nowhere else. The trace goes to standard error, so it stays in memory.
    variables.putAll(
        Map.of("GIT_TRACE_CURL", "2", "GIT_TRACE_CURL_NO_DATA", "1", "GIT_TRACE_REDACT", "1"));
    // A small pack can hold a huge object.
    variables.put("GIT_ALLOC_LIMIT", "1g");
    if (withToken) {
      contacts.tokens.addTo(variables, server());
    }
    if (isHttp()) {
      // The user's setting for a URL would outrank a general one.
      settings.add("http." + GitRemote.withoutCredentials(url()) + ".followRedirects=false");
    }
    return git.with(settings, variables);
  }

  private List<String> settings(String to) {
    List<String> settings = new ArrayList<>(rewriting);
    settings.addAll(
        List.of(
            "remote." + NAME + ".url=" + to,
            "remote." + NAME + ".promisor=true",
            "remote." + NAME + ".partialCloneFilter=blob:none",
            "protocol.version=2",
            "http.followRedirects=false",
            "http.lowSpeedLimit=1",
            "http.lowSpeedTime=60"));
    return settings;
  }

  private AsamanException failure(GitServerResponse reply) {
    return GitRunner.failure(remote, reply.ended());
  }
}
