package org.asaman.engine.fetch;

import java.util.Optional;
import org.asaman.engine.source.BuildSystem;
import org.asaman.engine.source.CargoFiles;
import org.asaman.engine.store.Store;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.Release;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/// What reading an sdist told.
///
/// @param stated the release that its PKG-INFO names, if it has one, as `NAME==VERSION`
/// @param requiresPython the interpreters that it is for, if it says so
record SourceFacts(
    Digest tree,
    Optional<String> stated,
    Optional<String> requiresPython,
    BuildSystem buildSystem,
    CargoFiles cargo) {

  private static final JsonMapper JSON = JsonMapper.shared();

  Optional<Release> release() {
    return stated.map(Release::parse);
  }

  static void remember(Digest key, Object facts, Store store) {
    store.cache(key, JSON.writeValueAsBytes(facts));
  }

  static <T> Optional<T> remembered(Digest key, Class<T> type, Store store) {
    try {
      return store.cached(key).map(bytes -> JSON.readValue(bytes, type));
    } catch (JacksonException _) {
      return Optional.empty(); // of another version of this program
    }
  }
}
