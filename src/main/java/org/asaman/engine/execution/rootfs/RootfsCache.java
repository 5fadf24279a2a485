package org.asaman.engine.execution.rootfs;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.asaman.engine.execution.action.VerifiedDirectoryCache;
import org.asaman.engine.execution.sandbox.RootfsDirectory;
import org.asaman.engine.index.registry.OciRegistryClient;
import org.asaman.engine.host.cache.FileDigestCache;
import org.asaman.engine.host.files.FileTimeNormalizer;
import org.asaman.engine.host.cache.HostFileCache;
import org.asaman.engine.host.cache.ScratchFolder;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.archive.RootfsArchiveReader;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;

/// Root file systems of users, each laid out once as `roots/DIGEST` of the store.
///
/// A folder and a tar of it have one digest, and what builds see is the copy in the store: files
/// that everyone may read, of fixed times, and no change of the original reaches a run.
public record RootfsCache(CacheStore store) {
  private static final String PART = "roots";

  /// The root that a folder or a tar archive holds, itself or as a container image, or that is the
  /// image at an `oci://` address.
  ///
  /// @param environment the caller's variables, which may name a proxy
  public RootfsDirectory open(String where, Map<String, String> environment) {
    try {
      if (where.startsWith(OciRegistryClient.SCHEME)) {
        return ofRegistry(OciRegistryClient.of(where, environment));
      }
      Path path = Path.of(where);
      if (Files.isDirectory(path)) {
        return ofFolder(path.toRealPath());
      }
      if (Files.isRegularFile(path)) {
        return ofTar(path.toRealPath());
      }
    } catch (IOException e) {
      throw unusable(where, e);
    } catch (UncheckedIOException e) {
      throw unusable(where, Objects.requireNonNull(e.getCause()));
    }
    throw AsamanException.badFile(
        where,
        "not found",
        "name a folder, a tar or " + OciRegistryClient.SCHEME + "HOST/NAME@sha256:… with --root");
  }

  private RootfsDirectory ofRegistry(OciRegistryClient registry) throws IOException {
    return once(
        Digest.ofUtf8("image sha256:" + registry.digest()),
        folder -> {
          ContainerImage.Parts parts =
              (sha256, kind) -> {
                Path part = folder.resolve(sha256);
                if (!Files.exists(part)) {
                  registry.download(sha256, kind, part);
                }
                return part;
              };
          return ofImage(
              ContainerImage.of(
                  ContainerImage.json(parts.file(registry.digest(), OciRegistryClient.PartKind.MANIFEST)),
                  parts));
        });
  }

  /// An image is unpacked once, as long as it says of itself that it is the same.
  private RootfsDirectory ofImage(ContainerImage image) throws IOException {
    return once(
        Digest.ofUtf8("image " + image.id()),
        folder -> {
          image.unpack(folder);
          return layOut(folder);
        });
  }

  /// Makes a root by way of an empty folder.
  private interface Making {
    RootfsDirectory in(Path folder) throws IOException;
  }

  private RootfsDirectory once(Digest key, Making making) throws IOException {
    Optional<RootfsDirectory> remembered = remembered(key);
    if (remembered.isPresent()) {
      return remembered.get();
    }
    try (ScratchFolder folder = store.createScratchFolder("image")) {
      RootfsDirectory root = making.in(folder.path());
      store.putValue(key, root.digest());
      return root;
    }
  }

  private Optional<RootfsDirectory> remembered(Digest key) {
    return store.findDigest(key).flatMap(this::there);
  }

  /// The root of a folder is read each time; what is in the store already is not copied again.
  private RootfsDirectory ofFolder(Path path) throws IOException {
    if (ContainerImage.isIn(path)) {
      return ofImage(ContainerImage.in(path));
    }
    RootfsTreeBuilder tree = new RootfsTreeBuilder(Optional.empty());
    RootfsDirectoryReader.read(path, tree);
    Digest digest = tree.digest();
    Optional<RootfsDirectory> there = there(digest);
    if (there.isPresent()) {
      return there.get();
    }
    RootfsDirectory copy = layOut(path);
    if (!copy.digest().equals(digest)) {
      throw AsamanException.badFile(path, "was changed while it was read", "run the command again");
    }
    return copy;
  }

  private RootfsDirectory ofTar(Path path) throws IOException {
    Optional<Digest> key = key(path);
    Optional<RootfsDirectory> remembered = key.flatMap(this::remembered);
    if (remembered.isPresent()) {
      return remembered.get();
    }
    RootfsDirectory root = layOut(path);
    if (key.isPresent() && key.equals(key(path))) {
      store.putValue(key.get(), root.digest());
    }
    return root;
  }

  private static Optional<Digest> key(Path tar) throws IOException {
    return HostFileCache.fingerprint(tar).map(identity -> Digest.ofUtf8("root of " + identity));
  }

  /// Copies what a folder or a tar holds to its place; a tar may hold an image instead of a root.
  private RootfsDirectory layOut(Path path) throws IOException {
    Path temporary = store.createTempFolder("root");
    try {
      RootfsTreeBuilder tree = new RootfsTreeBuilder(Optional.of(temporary));
      if (Files.isDirectory(path)) {
        RootfsDirectoryReader.read(path, tree);
      } else {
        RootfsArchiveReader.read(path, RootfsArchiveReader.LIMITS, tree);
        if (ContainerImage.isIn(temporary)) {
          return ofImage(ContainerImage.in(temporary));
        }
      }
      Digest digest = tree.digest();
      FileTimeNormalizer.normalizeTree(temporary);
      return new RootfsDirectory(
          checked(digest).keep(temporary, digest.hash(), tree.contents(temporary)), digest);
    } finally {
      store.discard(temporary);
    }
  }

  private Optional<RootfsDirectory> there(Digest digest) {
    return checked(digest).find(digest.hash()).map(folder -> new RootfsDirectory(folder, digest));
  }

  private VerifiedDirectoryCache checked(Digest root) {
    return new VerifiedDirectoryCache(store, PART, new FileDigestCache(store, root.hash()));
  }

  private static AsamanException unusable(String where, IOException e) {
    return AsamanException.badFile(where, "cannot be used as a root", e, "");
  }
}
