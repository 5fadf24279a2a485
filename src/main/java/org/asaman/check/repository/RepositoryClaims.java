package org.asaman.check.repository;

import java.util.List;
import java.util.Optional;
import org.asaman.formats.requirements.PackageMetadataHeaders;
import org.asaman.host.git.GitHostAllowlist;
import org.asaman.host.git.GitRemote;
import org.asaman.host.index.PublisherAttestation;

/// What one file of a release says about its source repository.
///
/// @param repositories the repositories on allowed hosts, in the order in which to try them
/// @param disallowedUrl the source URL on another host; present only if `repositories` is empty
public record RepositoryClaims(
    List<DeclaredSourceRepository> repositories, Optional<String> disallowedUrl) {
  public static final RepositoryClaims NONE = of(List.of());

  public static RepositoryClaims of(List<DeclaredSourceRepository> repositories) {
    return new RepositoryClaims(repositories, Optional.empty());
  }

  static RepositoryClaims read(
      Optional<PublisherAttestation> attestation,
      PackageMetadataHeaders metadata,
      GitHostAllowlist allowedHosts) {
    List<DeclaredSourceRepository> repositories =
        DeclaredSourceRepository.findDeclaredRepositories(attestation, metadata, allowedHosts);
    return new RepositoryClaims(
        repositories,
        DeclaredSourceRepository.findSourceUrl(metadata)
            .filter(_ -> repositories.isEmpty())
            .map(GitRemote::withoutCredentials));
  }

  /// Whether the file declares no repository at all, not even on a disallowed host.
  public boolean isEmpty() {
    return equals(NONE);
  }

  public List<GitRemote> remotes() {
    return repositories.stream().map(DeclaredSourceRepository::remote).toList();
  }

  public boolean has(GitRemote remote) {
    return remotes().stream().anyMatch(remote::isSameAs);
  }
}
