package org.asaman.host.index;

import java.net.URI;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.asaman.formats.problem.CommandScope;
import org.asaman.host.concurrent.ParallelTasks;
import org.asaman.host.concurrent.PerKeyMutex;

/// The project pages that a command has fetched, so that all its clients fetch and parse each page
/// once. Nothing here outlasts the command, because an index can change any page.
public final class SharedIndexPages {
  private record Page(IndexPageVersionFilter filter, IndexPageReader.Listing listing) {}

  private final Map<URI, Page> pages = new ConcurrentHashMap<>();
  private final PerKeyMutex<URI> locks = new PerKeyMutex<>();
  private volatile boolean isOff;

  private SharedIndexPages() {}

  private static SharedIndexPages current() {
    return CommandScope.get(SharedIndexPages.class, SharedIndexPages::new);
  }

  /// Lets each client of this command fetch its own pages, for a server that must see new releases.
  public static void turnOff() {
    current().isOff = true;
  }

  /// Returns a page with at least the versions of `filter`. A missing page is not shared, as
  /// another client may have the credentials for it.
  static Optional<IndexPageReader.Listing> get(
      URI url, IndexPageVersionFilter filter, Supplier<Optional<IndexPageReader.Listing>> fetcher) {
    SharedIndexPages shared = current();
    return shared.isOff
        ? fetcher.get()
        : ParallelTasks.withLock(
            shared.locks.forKey(url),
            () -> {
              Page known = shared.pages.get(url);
              if (known != null && known.filter().includes(filter)) {
                return Optional.of(known.listing());
              }
              Optional<IndexPageReader.Listing> page = fetcher.get();
              page.filter(listing -> !listing.notModified())
                  .ifPresent(listing -> shared.pages.put(url, new Page(filter, listing)));
              return page;
            });
  }
}
