package org.asaman.engine.index;

import java.util.List;
import java.util.Optional;

/// The index options of a user who passes none.
public final class UsualIndex {
  public static final IndexOptions OPTIONS =
      new IndexOptions(Optional.empty(), List.of(), List.of(), false, List.of(), List.of());

  private UsualIndex() {}
}
