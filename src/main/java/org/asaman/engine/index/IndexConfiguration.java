package org.asaman.engine.index;

import org.asaman.engine.index.auth.CredentialProvider;
import org.asaman.engine.index.auth.Keyring;
import org.asaman.engine.index.auth.Netrc;
import org.asaman.engine.index.auth.UvCredentialStore;
import org.asaman.engine.index.http.CaCertificates;
import org.asaman.engine.index.http.ConnectionSettings;
import org.asaman.engine.index.http.TrustedHosts;
import org.asaman.engine.index.http.Urls;
import org.asaman.engine.index.settings.IndexUrl;
import org.asaman.engine.index.settings.IndexAuthPolicy;
import org.asaman.engine.index.settings.IndexOptions;
import org.asaman.engine.index.settings.IndexRouter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Where packages come from and how they are reached: pip's configuration and what the user said
/// over it.
///
/// `indexes` are in the order in which they are asked; `notTaken` holds lines that say what of
/// pip's configuration is not used.
public record IndexConfiguration(
    List<IndexUrl> indexes,
    CaCertificates caCertificates,
    Optional<Path> clientCert,
    Optional<URI> proxy,
    List<String> trustedHosts,
    Duration timeout,
    int retries,
    boolean noIndex,
    List<URI> findLinks,
    List<String> notTaken,
    IndexRouter routes,
    Keyring keyring)
    implements ConnectionSettings {
  /// pip's own defaults.
  static final Duration TIMEOUT = Duration.ofSeconds(15);

  /// More never helps, whatever pip is configured to do.
  static final int RETRIES = 5;

  /// Only the given indexes, with pip's defaults for everything else.
  public static IndexConfiguration of(IndexUrl... indexes) {
    return new IndexConfiguration(
        List.of(indexes),
        CaCertificates.DEFAULT,
        Optional.empty(),
        Optional.empty(),
        List.of(),
        TIMEOUT,
        RETRIES,
        /* noIndex= */ false,
        List.of(),
        List.of(),
        IndexRouter.NONE,
        Keyring.NONE);
  }

  /// This configuration with what the user said over it: an index replaces pip's own and its extra
  /// ones, everything else is added.
  public IndexConfiguration with(IndexOptions options) {
    List<IndexUrl> asked = new ArrayList<>();
    if (!options.noIndex()) {
      options.index().ifPresentOrElse(asked::add, () -> asked.addAll(indexes));
      asked.addAll(options.extraIndexes());
    }
    return new IndexConfiguration(
        asked.stream().distinct().toList(),
        caCertificates,
        clientCert,
        proxy,
        Stream.concat(trustedHosts.stream(), options.trustedHosts().stream()).distinct().toList(),
        timeout,
        retries,
        noIndex || options.noIndex(),
        Stream.concat(findLinks.stream(), options.findLinks().stream()).distinct().toList(),
        notTaken,
        routes,
        keyring);
  }

  /// The same with the logins of the netrc file in the addresses, so that whoever gets them from
  /// here sends them to these places and to no other that a page links to.
  public IndexConfiguration withLogins(Map<String, String> environment) {
    Netrc netrc = Netrc.load(environment);
    return new IndexConfiguration(
        indexes.stream().map(index -> new IndexUrl(keyring.addCredentials(netrc.addCredentials(index.url())))).toList(),
        caCertificates,
        clientCert,
        proxy,
        trustedHosts,
        timeout,
        retries,
        noIndex,
        findLinks.stream().map(netrc::addCredentials).map(keyring::addCredentials).toList(),
        notTaken,
        routes,
        keyring);
  }

  /// Without the proxy's credentials.
  @Override
  public String toString() {
    return "IndexConfiguration[indexes=%s, proxy=%s, findLinks=%s]"
        .formatted(indexes, proxy.map(Urls::redact), findLinks.stream().map(Urls::redact).toList());
  }

  /// Whether a list of simple indexes cannot express where packages come from.
  public boolean needsRouting() {
    return !noIndex
        && (!routes.shown().isEmpty()
            || indexes.stream().anyMatch(IndexUrl::flat)
            || routes.sources().stream()
                .anyMatch(source -> !source.access().equals(IndexAuthPolicy.USUAL)));
  }

  /// Whether `uv auth login` has stored a login for one of the indexes.
  public boolean hasStoredLogin(Map<String, String> environment) {
    UvCredentialStore stored = new UvCredentialStore(environment);
    return indexes.stream().anyMatch(index -> stored.authorization(index.url(), "").isPresent());
  }

  /// Whether nobody can read or change what goes to an address, or the user trusts its host.
  boolean isSecure(URI url) {
    return Urls.isFile(url)
        || Urls.isHttps(url)
        || Urls.isLocalhost(url)
        || TrustedHosts.contains(trustedHosts, url.getHost(), Urls.port(url));
  }

  /// The same for one more place that the user named. It gets their login, as an index does.
  public IndexConfiguration alsoAt(URI place) {
    return routed(
        Stream.concat(Stream.of(place).filter(Urls::isValidHttpUrl).map(IndexUrl::new), indexes.stream())
            .toList(),
        routes,
        keyring);
  }

  IndexConfiguration routed(List<IndexUrl> general, IndexRouter rules, Keyring logins) {
    return new IndexConfiguration(
        general.stream().map(rules::withLogin).distinct().toList(),
        caCertificates,
        clientCert,
        proxy,
        trustedHosts,
        timeout,
        retries,
        noIndex,
        findLinks,
        notTaken,
        rules,
        logins);
  }

  /// uv takes folders and pages as links, and no single archive.
  public List<URI> linksForUv() {
    return findLinks.stream()
        .filter(link ->
            IndexOptions.path(link)
                .filter(file -> Files.isRegularFile(file) && !file.toString().matches(".*\\.html?"))
                .isEmpty())
        .toList();
  }

  public CredentialProvider credentials(Map<String, String> environment) {
    Stream<URI> indexUrls =
        Stream.concat(indexes.stream(), routes.indexes(_ -> true).stream()).map(IndexUrl::url);
    return new CredentialProvider(
        Stream.concat(indexUrls, findLinks.stream()).toList(), routes, keyring, environment);
  }
}
