package org.asaman.host.index;

import java.net.URI;
import java.util.List;
import java.util.Optional;
import org.asaman.host.index.settings.PackageIndexOptions;

/// Provides index options for tests that pass no `--index-url`.
public final class IndexOptionsFixture {
  public static final PackageIndexOptions DEFAULT = withFindLinks();

  private IndexOptionsFixture() {}

  public static PackageIndexOptions withFindLinks(URI... links) {
    return new PackageIndexOptions(
        Optional.empty(), List.of(), List.of(), /* noIndex= */ false, List.of(links), List.of());
  }

  /// Returns options equivalent to `--no-index --find-links LINK`.
  public static PackageIndexOptions onlyFindLinks(URI... links) {
    return new PackageIndexOptions(
        Optional.empty(), List.of(), List.of(), /* noIndex= */ true, List.of(links), List.of());
  }
}
