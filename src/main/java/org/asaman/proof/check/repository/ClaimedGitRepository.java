package org.asaman.proof.check.repository;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.engine.index.PublisherAttestation;
import org.asaman.engine.source.git.GitHostAllowlist;
import org.asaman.engine.source.git.GitRemote;
import org.asaman.formats.requirements.PackageMetadataHeaders;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.proof.model.GitRepositoryCheckResult.RepositoryUrlSource;
import org.asaman.proof.tree.ArchiveMemberPaths;

/// A repository, and who says that a release comes from it.
///
/// @param attestedCommit the one that an attestation names
record ClaimedGitRepository(
    GitRemote remote, RepositoryUrlSource claimedBy, Optional<String> attestedCommit) {
  ClaimedGitRepository(GitRemote remote, RepositoryUrlSource claimedBy) {
    this(remote, claimedBy, Optional.empty());
  }

  private static final Pattern URL_PATTERN = Pattern.compile("https?://[\\w./~-]{1,200}(?<!\\.)");

  /// Labels of links, the most telling first. Funding links often lead to another project.
  private static final List<Pattern> URL_LABEL_PATTERNS =
      Stream.of(
              "(github|gitlab|git)?(sources?(code)?|repo(sitory)?|code)?",
              "home(page)?",
              "(?!.*(fund|sponsor|donat|conduct)).*")
          .map(Pattern::compile)
          .toList();

  /// That of the attestation, then that of the metadata, as far as they are on known hosts.
  static List<ClaimedGitRepository> findClaims(
      Optional<PublisherAttestation> attestation,
      List<String> metadataUrls,
      GitHostAllowlist allowedHosts) {
    Map<String, ClaimedGitRepository> claims = new LinkedHashMap<>();
    Stream.of(
            attestation
                .flatMap(PublisherAttestation::repository)
                .flatMap(allowedHosts::toRepositoryUrl)
                .map(repositoryUrl ->
                    new ClaimedGitRepository(
                        GitRemote.fromPackage(repositoryUrl),
                        RepositoryUrlSource.ATTESTATION,
                        attestation.flatMap(PublisherAttestation::commit))),
            metadataUrls.stream()
                .flatMap(link -> allowedHosts.toRepositoryUrl(link).stream())
                .findFirst()
                .map(repositoryUrl ->
                    new ClaimedGitRepository(
                        GitRemote.fromPackage(repositoryUrl), RepositoryUrlSource.METADATA)))
        .flatMap(Optional::stream)
        .forEach(claim -> claims.putIfAbsent(claim.remote().canonicalUrl(), claim));
    return List.copyOf(claims.values());
  }

  /// The URL fields, the likeliest repository first. A release's own description is no source: it
  /// links to anything.
  static List<String> listProjectUrls(PackageMetadataHeaders metadata) {
    return URL_LABEL_PATTERNS.stream()
        .flatMap(label -> findUrlsWithLabel(metadata, label))
        .distinct()
        .toList();
  }

  /// The repository that a description links to, if it is the only one with the project's name.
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

  /// The link that is labelled as the source, whatever its host.
  static Optional<String> findSourceUrl(PackageMetadataHeaders metadata) {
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
