package org.asaman.engine.index.registry;

import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.ResumableDownload;
import org.asaman.engine.index.IndexConfiguration;
import org.asaman.engine.index.IndexTransport;
import org.asaman.engine.index.http.NetworkErrors;
import org.asaman.engine.index.http.HttpResponse;
import org.asaman.engine.index.http.Urls;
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
import org.asaman.engine.host.concurrent.Backoff;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.Hash;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/// Gets the parts of one container image from a registry, as the OCI distribution specification has
/// it. Whoever needs a login has it in the netrc file.
///
/// @param digest the SHA-256 of the image's manifest, or of a list with one for each kind of
///   machine
public record OciRegistryClient(IndexTransport transport, URI registry, String name, String digest) {
  /// What an image's address begins with.
  public static final String SCHEME = "oci://";

  private static final Pattern ADDRESS =
      Pattern.compile(
          SCHEME
              + "(?<host>[A-Za-z0-9.-]+(:[0-9]+)?|\\[[0-9a-f:]+](:[0-9]+)?)/(?<name>[a-z0-9][a-z0-9._/-]*)"
              + "(:(?<tag>\\w[\\w.-]{0,127}))?(@sha256:(?<digest>[0-9a-f]{64}))?");

  private static final Pattern PARAMETER = Pattern.compile("(realm|service)=\"([^\"]*)\"");

  private static final String ACCEPT =
      "application/vnd.oci.image.index.v1+json, application/vnd.oci.image.manifest.v1+json,"
          + " application/vnd.docker.distribution.manifest.list.v2+json,"
          + " application/vnd.docker.distribution.manifest.v2+json";

  private static final int MOST_JSON = 4 << 20;

  /// The registry of an image.
  ///
  /// @param address such as `oci://registry.example/group/name@sha256:0123...`; a tag alone is
  ///   refused, since it may mean another image tomorrow
  public static OciRegistryClient of(String address, Map<String, String> environment) {
    Matcher parts = ADDRESS.matcher(address);
    if (!parts.matches()) {
      throw AsamanException.badFile(
          address, "is not the address of an image", "write " + SCHEME + "HOST/NAME@sha256:…");
    }
    String host = parts.group("host");
    if (!Urls.isValidHttpUrl(Urls.parse("http://" + host))) {
      throw AsamanException.badFile(
          address, "names no host", "write " + SCHEME + "HOST/NAME@sha256:…");
    }
    boolean here = Urls.isLocalhost(URI.create("http://" + host));
    OciRegistryClient registry =
        new OciRegistryClient(
            new IndexTransport(
                IndexConfiguration.of(), environment, Backoff.DEFAULT, Map.of("Accept", ACCEPT)),
            URI.create((here ? "http://" : "https://") + host + "/v2/"),
            parts.group("name"),
            Optional.ofNullable(parts.group("digest")).orElse(""));
    if (registry.digest.isEmpty()) {
      String tag = Optional.ofNullable(parts.group("tag")).orElse("latest");
      throw AsamanException.badFile(
          address,
          "is a tag, which can change",
          "write %s%s/%s@sha256:%s instead"
              .formatted(SCHEME, host, registry.name, registry.tagged(tag)));
    }
    return registry;
  }

  /// Downloads a part, which must have its SHA-256.
  public void get(String sha256, PartKind kind, Path target) {
    DistributionFile file =
        new DistributionFile(
            "sha256:" + sha256,
            at(kind == PartKind.MANIFEST ? "manifests" : "blobs", "sha256:" + sha256),
            List.of(Hash.sha256(sha256)));
    try (ResumableDownload download = new ResumableDownload(file, List.of(), target, _ -> {})) {
      transport.get(file.url(), download, authorization());
    }
  }

  private URI at(String kind, String reference) {
    return registry.resolve(name + "/" + kind + "/" + reference);
  }

  private String tagged(String tag) {
    return Digest.of(transport.get(at("manifests", tag), OciRegistryClient::json, authorization()))
        .hash();
  }

  /// What a request needs to be answered: a token of the place that the registry names, or the
  /// login itself.
  private Optional<String> authorization() {
    return transport
        .get(registry, new Challenge())
        .map(challenge -> {
          Map<String, String> parameters = new HashMap<>();
          PARAMETER
              .matcher(challenge)
              .results()
              .forEach(found -> parameters.put(found.group(1), found.group(2)));
          return "Bearer " + token(parameters);
        })
        .or(() -> transport.login(registry));
  }

  private String token(Map<String, String> parameters) {
    URI realm = realm(parameters.getOrDefault("realm", ""));
    String query =
        "service=%s&scope=repository:%s:pull"
            .formatted(
                URLEncoder.encode(parameters.getOrDefault("service", ""), StandardCharsets.UTF_8),
                name);
    // The registry chose that place: only the login that is for the registry goes there.
    byte[] answer =
        transport.get(
            URI.create(realm + "?" + query), OciRegistryClient::json, transport.login(registry));
    try {
      var json = new JsonMapper().readTree(answer);
      String token = json.path("token").asString(json.path("access_token").asString(""));
      if (token.matches("[!-~]+")) {
        return token;
      }
    } catch (JacksonException _) {
      // It is no answer either.
    }
    throw NetworkErrors.requestError(realm, "gives no token for " + name, "");
  }

  private URI realm(String address) {
    try {
      URI realm = Urls.parse(address);
      if (Urls.isValidHttpUrl(realm)
          && realm.getRawQuery() == null
          && realm.getRawFragment() == null
          && realm.getRawUserInfo() == null
          && Urls.isLinkAllowed(registry, realm)
          && (Urls.isHttps(realm) || Urls.isLocalhost(realm))) {
        return realm;
      }
    } catch (IllegalArgumentException _) {
      // It is none.
    }
    throw NetworkErrors.requestError(registry, "asks for a login at no safe address", "");
  }

  /// Asks a registry how to log in; empty where nobody has to.
  private static final class Challenge implements IndexTransport.Exchange<Optional<String>> {
    @Override
    public boolean takes(int status) {
      return status == 401;
    }

    @Override
    public Optional<String> read(HttpResponse answer) {
      return answer
          .header("WWW-Authenticate")
          .filter(
              header -> answer.status() == 401 && header.regionMatches(true, 0, "Bearer ", 0, 7));
    }
  }

  /// A short answer as it is.
  private static byte[] json(HttpResponse answer) throws IOException {
    if (answer.isNotFound()) {
      throw NetworkErrors.requestError(answer.url(), "has no such image", "check its name");
    }
    byte[] body = answer.body().readNBytes(MOST_JSON + 1);
    if (body.length > MOST_JSON) {
      throw NetworkErrors.requestError(answer.url(), "sends more than any manifest has", "");
    }
    return body;
  }

  /// The two kinds of image parts, which a registry serves under different URLs.
  public enum PartKind {
    /// A manifest, or a list of manifests.
    MANIFEST,
    /// A layer or a configuration.
    BLOB
  }
}
