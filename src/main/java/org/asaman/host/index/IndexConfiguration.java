package org.asaman.host.index;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.asaman.formats.problem.Message;
import org.asaman.host.index.auth.CredentialProvider;
import org.asaman.host.index.auth.Keyring;
import org.asaman.host.index.auth.Netrc;
import org.asaman.host.index.auth.UvCredentialStore;
import org.asaman.host.index.http.CaCertificates;
import org.asaman.host.index.http.HttpConnectionSettings;
import org.asaman.host.index.http.Urls;
import org.asaman.host.index.settings.ConfiguredPackageIndex;
import org.asaman.host.index.settings.IndexAuthPolicy;
import org.asaman.host.index.settings.IndexUrl;
import org.asaman.host.index.settings.PackageIndexOptions;
import org.asaman.host.index.settings.PackageIndexSelector;

/// The effective index and network settings: pip's configuration, overridden by the user's options.
///
/// @param indexes the indexes in the order in which they are queried
/// @param ignoredSettingNotes messages that tell the user which pip settings asaman ignores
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
    List<Message> ignoredSettingNotes,
    PackageIndexSelector indexSelector,
    Keyring keyring)
    implements HttpConnectionSettings {
  /// pip's default timeout.
  static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(15);

  /// The maximum number of retries, which equals pip's default. A higher value in pip's
  /// configuration is reduced to this, since more retries do not help.
  static final int MAX_RETRIES = 5;

  /// Returns a configuration with the given indexes, and pip's defaults for everything else.
  public static IndexConfiguration of(IndexUrl... indexes) {
    return new IndexConfiguration(
        List.of(indexes),
        CaCertificates.DEFAULT,
        Optional.empty(),
        Optional.empty(),
        List.of(),
        DEFAULT_TIMEOUT,
        MAX_RETRIES,
        /* noIndex= */ false,
        List.of(),
        List.of(),
        PackageIndexSelector.NONE,
        Keyring.NONE);
  }

  /// Merges the user's index options into pip's configuration. `--index-url` replaces all of pip's
  /// indexes, including the extra ones. Other options, such as `--find-links`, are appended.
  public IndexConfiguration withOptions(PackageIndexOptions options) {
    List<IndexUrl> mergedIndexes = new ArrayList<>();
    if (!options.noIndex()) {
      options.index().ifPresentOrElse(mergedIndexes::add, () -> mergedIndexes.addAll(indexes));
      mergedIndexes.addAll(options.extraIndexes());
    }
    return new IndexConfiguration(
        mergedIndexes.stream().distinct().toList(),
        caCertificates,
        clientCert,
        proxy,
        Stream.concat(trustedHosts.stream(), options.trustedHosts().stream()).distinct().toList(),
        timeout,
        retries,
        noIndex || options.noIndex(),
        Stream.concat(findLinks.stream(), options.findLinks().stream()).distinct().toList(),
        ignoredSettingNotes,
        indexSelector,
        keyring);
  }

  /// Returns a copy without the indexes whose URLs match `filter`. Indexes that are assigned to
  /// specific packages are not affected.
  public IndexConfiguration withoutIndexes(Predicate<URI> filter) {
    return withRouting(
        indexes.stream().filter(index -> !filter.test(index.url())).toList(),
        indexSelector,
        keyring);
  }

  /// Returns a copy whose index and `--find-links` URLs include `user:password@`, taken from netrc
  /// or the keyring.
  ///
  /// This is safer than giving uv the netrc file. With that file, uv would also send credentials to
  /// other hosts that an index page links to.
  public IndexConfiguration withCredentialsInUrls(Map<String, String> environment) {
    Netrc netrc = Netrc.load(environment);
    return new IndexConfiguration(
        indexes.stream()
            .map(index -> new IndexUrl(keyring.addCredentials(netrc.addCredentials(index.url()))))
            .toList(),
        caCertificates,
        clientCert,
        proxy,
        trustedHosts,
        timeout,
        retries,
        noIndex,
        findLinks.stream().map(netrc::addCredentials).map(keyring::addCredentials).toList(),
        ignoredSettingNotes,
        indexSelector,
        keyring);
  }

  /// Describes the configuration without revealing the proxy's credentials.
  @Override
  public String toString() {
    return "IndexConfiguration[indexes=%s, proxy=%s, findLinks=%s]"
        .formatted(indexes, proxy.map(Urls::redact), findLinks.stream().map(Urls::redact).toList());
  }

  /// Returns true if this configuration uses a feature that `--index-url` and `--extra-index-url`
  /// cannot express:
  /// - a package that is assigned to a specific index
  /// - a flat index (a plain list of files)
  /// - authentication settings for a specific index
  public boolean usesAdvancedIndexFeatures() {
    return !noIndex
        && (!indexSelector.describeRules().isEmpty()
            || indexes.stream().anyMatch(IndexUrl::flat)
            || indexSelector.configuredIndexes().stream()
                .anyMatch(configuredIndex ->
                    !configuredIndex.authPolicy().equals(IndexAuthPolicy.DEFAULT)));
  }

  /// Returns true if `uv auth login` has stored credentials for one of the indexes.
  public boolean hasUvCredentials(Map<String, String> environment) {
    UvCredentialStore credentialStore = new UvCredentialStore(environment);
    return indexes.stream()
        .anyMatch(index -> credentialStore.authorization(index.url(), "").isPresent());
  }

  /// Returns true if requests to the URL cannot be intercepted (it is local or uses HTTPS), or if
  /// its host is a `--trusted-host`.
  boolean isSecure(URI url) {
    return Urls.isFile(url) || Urls.isHttps(url) || Urls.isLocalhost(url) || isTrustedHost(url);
  }

  boolean isTrustedHost(URI url) {
    return isTrustedHost(url.getHost(), Urls.port(url));
  }

  /// Returns a copy with `url` as an additional package index. A URL that is not HTTP(S) is
  /// ignored.
  ///
  /// Pass only URLs that the user configured, because asaman sends the user's credentials to
  /// indexes.
  public IndexConfiguration withAdditionalIndex(URI url) {
    return withRouting(
        Stream.concat(
                Stream.of(url).filter(Urls::isValidHttpUrl).map(IndexUrl::new), indexes.stream())
            .toList(),
        indexSelector,
        keyring);
  }

  IndexConfiguration withRouting(
      List<IndexUrl> generalIndexes, PackageIndexSelector newIndexSelector, Keyring newKeyring) {
    return new IndexConfiguration(
        generalIndexes.stream().map(newIndexSelector::addCredentials).distinct().toList(),
        caCertificates,
        clientCert,
        proxy,
        trustedHosts,
        timeout,
        retries,
        noIndex,
        findLinks,
        ignoredSettingNotes,
        newIndexSelector,
        newKeyring);
  }

  /// Returns the `--find-links` locations that uv supports: folders and pages, but not single
  /// archives.
  public List<URI> findLinksForUv() {
    return findLinks.stream()
        .filter(link ->
            PackageIndexOptions.localPath(link)
                .filter(file -> Files.isRegularFile(file) && !file.toString().matches(".*\\.html?"))
                .isEmpty())
        .toList();
  }

  public CredentialProvider createCredentialProvider(Map<String, String> environment) {
    List<URI> urls =
        Stream.concat(streamAllIndexes().map(IndexUrl::url), findLinks.stream()).toList();
    return new CredentialProvider(urls, indexSelector, keyring, environment);
  }

  private Stream<IndexUrl> streamAllIndexes() {
    return Stream.concat(indexes.stream(), indexSelector.indexesMatching(_ -> true).stream());
  }

  /// Returns every index: first the general ones, and then those that are configured only for
  /// specific packages, as in `[tool.uv.sources]`. Returns an empty list with `--no-index`.
  public List<IndexUrl> listAllIndexes() {
    return noIndex ? List.of() : streamAllIndexes().distinct().toList();
  }

  /// Returns a copy that queries only `onlyIndexes`. A package's files are collected from all of
  /// them, instead of from the first index that has the package.
  IndexConfiguration onlyAt(List<IndexUrl> onlyIndexes) {
    return withRouting(
        onlyIndexes,
        new PackageIndexSelector(
            onlyIndexes.stream()
                .map(index ->
                    new ConfiguredPackageIndex(
                            "", Optional.of(index), ConfiguredPackageIndex.Role.EXTRA)
                        .withAuthPolicy(indexSelector.authPolicyFor(index.url()))
                        .withPinnedPackages(onlyIndexes.size() > 1 ? List.of("*") : List.of()))
                .toList()),
        keyring);
  }
}
