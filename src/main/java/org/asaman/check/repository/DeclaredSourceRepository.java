package org.asaman.check.repository;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.requirements.PackageMetadataHeaders;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.gate.facts.GitRepositoryCheckResult.RepositoryUrlSource;
import org.asaman.host.git.GitHostAllowlist;
import org.asaman.host.git.GitRemote;
import org.asaman.host.index.PublisherAttestation;

/// The Git repository that is declared as the source of a release.
///
/// @param declaredBy where the repository's URL was found, such as in the package metadata
/// @param attestedCommit the commit that the release's attestation names, if any
public record DeclaredSourceRepository(
    GitRemote remote, RepositoryUrlSource declaredBy, Optional<String> attestedCommit) {
  public DeclaredSourceRepository(GitRemote remote, RepositoryUrlSource declaredBy) {
    this(remote, declaredBy, Optional.empty());
  }

  private static final Pattern URL_PATTERN = Pattern.compile("https?://[\\w./~-]{1,200}(?<!\\.)");

  /// Patterns for `Project-URL` labels, ordered by how likely the URL is to be the repository.
  /// Funding links are excluded, because they often lead to another project.
  private static final List<Pattern> URL_LABEL_PATTERNS =
      Stream.of(
              "(github|gitlab|git)?(sources?(code)?|repo(sitory)?|code)?",
              "home(page)?",
              "(?!.*(fund|sponsor|donat|conduct)).*")
          .map(Pattern::compile)
          .toList();

  /// Returns the repositories that a release's attestation and metadata name, in that order. Skips
  /// repositories on hosts that are not allowed.
  static List<DeclaredSourceRepository> findDeclaredRepositories(
      Optional<PublisherAttestation> attestation,
      PackageMetadataHeaders metadata,
      GitHostAllowlist allowedHosts) {
    Map<String, DeclaredSourceRepository> claims = new LinkedHashMap<>();
    Stream.of(
            attestation
                .flatMap(PublisherAttestation::repository)
                .flatMap(allowedHosts::toRepositoryUrl)
                .map(repositoryUrl ->
                    new DeclaredSourceRepository(
                        GitRemote.fromPackage(repositoryUrl),
                        RepositoryUrlSource.ATTESTATION,
                        attestation.flatMap(PublisherAttestation::commit))),
            listProjectUrls(metadata).stream()
                .flatMap(link -> allowedHosts.toRepositoryUrl(link).stream())
                .findFirst()
                .map(repositoryUrl ->
                    new DeclaredSourceRepository(
                        GitRemote.fromPackage(repositoryUrl), RepositoryUrlSource.METADATA)))
        .flatMap(Optional::stream)
        .forEach(claim -> claims.putIfAbsent(claim.remote().canonicalUrl(), claim));
    return List.copyOf(claims.values());
  }

  /// Returns the URLs in the metadata fields, with the most likely repository URL first. Ignores
  /// the description, which may link to unrelated projects.
  private static List<String> listProjectUrls(PackageMetadataHeaders metadata) {
    return URL_LABEL_PATTERNS.stream()
        .flatMap(label -> findUrlsWithLabel(metadata, label))
        .distinct()
        .toList();
  }

  /// Searches a package's description for a link to a repository named after the project. Returns
  /// empty unless there is exactly one such repository.
  static Optional<String> findInDescription(
      String description, ProjectName project, GitHostAllowlist allowedHosts) {
    List<String> matchingUrls =
        URL_PATTERN
            .matcher(description)
            .results()
            .flatMap(link -> allowedHosts.toRepositoryUrl(link.group()).stream())
            .filter(repositoryUrl ->
                ProjectName.normalize(ArchiveMemberPaths.fileName(repositoryUrl))
                    .replaceAll("^python-|-(python|py)$", "")
                    .equals(project.value().replaceAll("^python-|-(python|py)$", "")))
            .toList();
    return matchingUrls.stream()
        .findFirst()
        .filter(firstUrl -> matchingUrls.stream().allMatch(firstUrl::equalsIgnoreCase));
  }

  /// Returns the first `Project-URL` with a label such as `Source` or `Repository`.
  static Optional<String> findSourceUrl(PackageMetadataHeaders metadata) {
    // Do not filter by the allowlist of Git hosts, because callers report the URLs on other hosts.
    return findUrlsWithLabel(metadata, URL_LABEL_PATTERNS.getFirst()).findFirst();
  }

  private static Stream<String> findUrlsWithLabel(PackageMetadataHeaders metadata, Pattern label) {
    return Stream.concat(
            metadata.values("Project-URL").stream(),
            Stream.of("Home-page", "Download-URL")
                .flatMap(field -> metadata.values(field).stream().map(url -> field + "," + url)))
        .map(line -> line.split(",", 2))
        .filter(labelAndUrl ->
            labelAndUrl.length == 2
                && label
                    .matcher(labelAndUrl[0].toLowerCase(Locale.ROOT).replaceAll("[^a-z]", ""))
                    .matches())
        .map(labelAndUrl -> labelAndUrl[1].strip())
        .filter(url -> !url.contains("\n"));
  }
}
