package org.asaman.engine.index;

import org.asaman.engine.index.settings.IndexOptions;
import java.net.URI;
import java.util.List;
import java.util.Optional;

/// The index options of a user who names no index.
public final class UsualIndex {
  public static final IndexOptions OPTIONS = withFindLinks();

  private UsualIndex() {}

  /// The options for `--find-links`.
  public static IndexOptions withFindLinks(URI... links) {
    return new IndexOptions(
        Optional.empty(), List.of(), List.of(), /* noIndex= */ false, List.of(links), List.of());
  }

  /// The options for `--no-index --find-links`.
  static IndexOptions onlyFindLinks(URI... links) {
    return new IndexOptions(
        Optional.empty(), List.of(), List.of(), /* noIndex= */ true, List.of(links), List.of());
  }
}
