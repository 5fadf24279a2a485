package org.asaman.host.index.registry;

import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.requirements.Hash;
import org.asaman.host.concurrent.Backoff;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.IndexConfiguration;
import org.asaman.host.index.IndexHttpClient;
import org.asaman.host.index.ResumableDownload;
import org.asaman.host.index.http.HttpResponse;
import org.asaman.host.index.http.NetworkErrorClassifier;
import org.asaman.host.index.http.Urls;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/// Downloads the manifests and blobs of one container image, following the OCI distribution
/// specification. Credentials come from the netrc file.
///
/// @param digest the SHA-256 of the image's manifest, or of its multi-platform manifest list
public record OciRegistryClient(
    IndexHttpClient httpClient, URI registryUrl, String repository, String digest) {
  /// The prefix that marks a reference to a container image.
  public static final String SCHEME = "oci://";

  private static final Pattern IMAGE_REFERENCE_PATTERN =
      Pattern.compile(
          SCHEME
              + "(?<host>[A-Za-z0-9.-]+(:[0-9]+)?|\\[[0-9a-f:]+](:[0-9]+)?)/(?<name>[a-z0-9][a-z0-9._/-]*)"
              + "(:(?<tag>\\w[\\w.-]{0,127}))?(@sha256:(?<digest>[0-9a-f]{64}))?");

  private static final Pattern CHALLENGE_PARAMETER_PATTERN =
      Pattern.compile("(realm|service)=\"([^\"]*)\"");

  private static final String ACCEPT =
      "application/vnd.oci.image.index.v1+json, application/vnd.oci.image.manifest.v1+json,"
          + " application/vnd.docker.distribution.manifest.list.v2+json,"
          + " application/vnd.docker.distribution.manifest.v2+json";

  private static final int MAX_JSON_BYTES = 4 << 20;
  private static final Hint FORMAT_HINT = Hint.of("use the form " + SCHEME + "HOST/NAME@sha256:…");

  /// Creates a client for an image reference such as `oci://registry.example/name@sha256:0123...`.
  /// The digest is required, because a tag could later point to another image.
  public static OciRegistryClient of(String reference, Map<String, String> environment) {
    Matcher matcher = IMAGE_REFERENCE_PATTERN.matcher(reference);
    if (!matcher.matches()) {
      throw AsamanException.badFile(reference, "invalid container image reference", FORMAT_HINT);
    }
    String host = matcher.group("host");
    if (!Urls.isValidHttpUrl(Urls.parse("http://" + host))) {
      throw AsamanException.badFile(
          reference, "the image reference has no valid registry host", FORMAT_HINT);
    }
    boolean isLocal = Urls.isLocalhost(URI.create("http://" + host));
    OciRegistryClient client =
        new OciRegistryClient(
            new IndexHttpClient(
                IndexConfiguration.of(), environment, Backoff.DEFAULT, Map.of("Accept", ACCEPT)),
            URI.create((isLocal ? "http://" : "https://") + host + "/v2/"),
            matcher.group("name"),
            Optional.ofNullable(matcher.group("digest")).orElse(""));
    if (client.digest.isEmpty()) {
      String tag = Optional.ofNullable(matcher.group("tag")).orElse("latest");
      throw AsamanException.badFile(
          reference,
          "the image needs a digest, because a tag can change",
          Hint.snippet(
              "use this reference instead",
              List.of(
                  "%s%s/%s@sha256:%s"
                      .formatted(SCHEME, host, client.repository, client.resolveTag(tag)))));
    }
    return client;
  }

  /// Downloads a manifest or blob to `target`, and verifies its SHA-256.
  public void download(String sha256, PartKind kind, Path target) {
    DistributionFile file =
        new DistributionFile(
            "sha256:" + sha256,
            endpointUrl(kind == PartKind.MANIFEST ? "manifests" : "blobs", "sha256:" + sha256),
            List.of(Hash.sha256(sha256)));
    try (ResumableDownload download = new ResumableDownload(file, List.of(), target, _ -> {})) {
      httpClient.get(file.url(), download, authenticate());
    }
  }

  private URI endpointUrl(String kind, String reference) {
    return registryUrl.resolve(repository + "/" + kind + "/" + reference);
  }

  private String resolveTag(String tag) {
    return Digest.of(
            httpClient.get(
                endpointUrl("manifests", tag), OciRegistryClient::readJsonBody, authenticate()))
        .hash();
  }

  /// Returns the `Authorization` header for the registry: a bearer token if the registry demands
  /// one, or else the user's credentials.
  private Optional<String> authenticate() {
    return httpClient
        .get(registryUrl, new BearerChallengeRequest())
        .map(challenge -> {
          Map<String, String> parameters = new HashMap<>();
          CHALLENGE_PARAMETER_PATTERN
              .matcher(challenge)
              .results()
              .forEach(match -> parameters.put(match.group(1), match.group(2)));
          return "Bearer " + fetchToken(parameters);
        })
        .or(() -> httpClient.authorizationFor(registryUrl));
  }

  private String fetchToken(Map<String, String> parameters) {
    URI realm = parseSafeRealm(parameters.getOrDefault("realm", ""));
    String query =
        "service=%s&scope=repository:%s:pull"
            .formatted(
                URLEncoder.encode(parameters.getOrDefault("service", ""), StandardCharsets.UTF_8),
                repository);
    // The registry can name any host as its token server. Send only the credentials for the
    // registry, never those that the user has stored for that other host.
    byte[] response =
        httpClient.get(
            URI.create(realm + "?" + query),
            OciRegistryClient::readJsonBody,
            httpClient.authorizationFor(registryUrl));
    try {
      var json = new JsonMapper().readTree(response);
      String token = json.path("token").asString(json.path("access_token").asString(""));
      if (token.matches("[!-~]+")) {
        return token;
      }
    } catch (JacksonException _) {
      // Invalid JSON leads to the error below.
    }
    throw NetworkErrorClassifier.requestError(
        realm,
        "the registry returned no access token for " + repository,
        Hint.of("check the image name, and the registry's credentials in your .netrc file"));
  }

  private URI parseSafeRealm(String url) {
    String reason = "it is not a valid http or https URL";
    try {
      URI realm = Urls.parse(url);
      if (Urls.isValidHttpUrl(realm)) {
        if (realm.getRawQuery() != null
            || realm.getRawFragment() != null
            || realm.getRawUserInfo() != null) {
          reason = "it must not contain a query, a fragment or credentials";
        } else if (!Urls.isHttps(realm) && !Urls.isLocalhost(realm)) {
          reason = "it uses insecure http, expected https";
        } else if (!Urls.isLinkAllowed(registryUrl, realm)) {
          reason = "a remote registry must not send requests to this machine";
        } else {
          return realm;
        }
      }
    } catch (IllegalArgumentException _) {
      // A malformed URL leads to the error below.
    }
    throw NetworkErrorClassifier.requestError(
        registryUrl,
        Message.of(
                "cannot use the registry's authentication URL '"
                    + DisplayTextSanitizer.truncate(Urls.redact(url), 200)
                    + "'",
                Hint.of("report this to the registry's administrator, or use another registry"))
            .withCause(reason));
  }

  /// Reads the registry's `WWW-Authenticate: Bearer` challenge. The result is empty if the registry
  /// demands no token.
  private static final class BearerChallengeRequest
      implements IndexHttpClient.Request<Optional<String>> {
    @Override
    public boolean handlesStatus(int status) {
      return status == 401;
    }

    @Override
    public Optional<String> read(HttpResponse response) {
      return response
          .header("WWW-Authenticate")
          .filter(
              header -> response.status() == 401 && header.regionMatches(true, 0, "Bearer ", 0, 7));
    }
  }

  /// Returns the raw body of a manifest or token response. Throws if it is missing or too large.
  private static byte[] readJsonBody(HttpResponse response) throws IOException {
    if (response.isNotFound()) {
      throw NetworkErrorClassifier.requestError(
          response.url(),
          "the registry has no such image",
          Hint.of("check the image's name and its tag or digest"));
    }
    byte[] body = response.body().readNBytes(MAX_JSON_BYTES + 1);
    if (body.length > MAX_JSON_BYTES) {
      throw NetworkErrorClassifier.requestError(
          response.url(),
          Message.of(
                  "the registry's response is larger than " + (MAX_JSON_BYTES >> 20) + " MiB",
                  Hint.of("report this to the registry's administrator, or use another image"))
              .withDetail(
                  "that is asaman's limit for a container image's metadata or access token"));
    }
    return body;
  }

  /// The kinds of file that make up a container image. A registry serves them under `/manifests/`
  /// and `/blobs/`.
  public enum PartKind {
    /// A manifest, or a list of manifests.
    MANIFEST,
    /// A layer or an image configuration.
    BLOB
  }
}
