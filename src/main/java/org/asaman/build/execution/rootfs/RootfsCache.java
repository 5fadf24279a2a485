package org.asaman.build.execution.rootfs;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.commons.io.function.IOFunction;
import org.asaman.build.execution.action.ExtractedDirectoryCache;
import org.asaman.build.execution.sandbox.RootfsDirectory;
import org.asaman.formats.archive.RootfsArchiveReader;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.cache.FileDependentResultCache;
import org.asaman.host.cache.FileDigestCache;
import org.asaman.host.cache.ScratchFolder;
import org.asaman.host.files.FileTimeNormalizer;
import org.asaman.host.index.registry.OciRegistryClient;

/// Copies each root file system given with `--root` into the cache, as `roots/DIGEST`. The digest
/// is the same whether the files come from a folder or a tar archive.
///
/// Builds use only the copy, so changes to the original cannot affect a running build. The copy is
/// world-readable and has fixed timestamps.
public record RootfsCache(DiskCacheStore store) {
  private static final String CACHE_FOLDER = "roots";

  /// Returns the cached copy of a rootfs, creating it if necessary.
  ///
  /// @param location an `oci://` URL, or a folder or tar archive that holds a rootfs or a container
  ///   image
  /// @param environment the caller's environment variables, which may configure a proxy
  public RootfsDirectory open(String location, Map<String, String> environment) {
    try {
      if (location.startsWith(OciRegistryClient.SCHEME)) {
        return openRegistryImage(OciRegistryClient.of(location, environment));
      }
      Path path = Path.of(location);
      if (Files.isDirectory(path)) {
        return openFolder(path.toRealPath());
      }
      if (Files.isRegularFile(path)) {
        return openTar(path.toRealPath());
      }
    } catch (IOException e) {
      throw invalidRootfs(location, e);
    } catch (UncheckedIOException e) {
      throw invalidRootfs(location, Objects.requireNonNull(e.getCause()));
    }
    throw AsamanException.badFile(
        location,
        "the root file system to build in was not found",
        Hint.of(
            "pass `--root` a directory, a tar archive or `"
                + OciRegistryClient.SCHEME
                + "HOST/NAME@sha256:HASH`"));
  }

  private RootfsDirectory openRegistryImage(OciRegistryClient registry) throws IOException {
    return getOrCreate(
        Digest.ofUtf8("image sha256:" + registry.digest()),
        folder -> {
          ContainerImage.BlobSource blobSource =
              (sha256, kind) -> {
                Path blob = folder.resolve(sha256);
                if (!Files.exists(blob)) {
                  registry.download(sha256, kind, blob);
                }
                return blob;
              };
          return openImage(
              ContainerImage.fromManifest(
                  ContainerImage.readJson(
                      blobSource.fetch(registry.digest(), OciRegistryClient.PartKind.MANIFEST)),
                  blobSource));
        });
  }

  /// Unpacks an image, unless one with the same configuration and layer hashes is already cached.
  private RootfsDirectory openImage(ContainerImage image) throws IOException {
    return getOrCreate(
        Digest.ofUtf8("image " + image.id()),
        folder -> {
          image.unpack(folder);
          return copyIntoCache(folder);
        });
  }

  /// @param factory creates the rootfs, using an empty scratch folder that is deleted afterwards
  private RootfsDirectory getOrCreate(Digest key, IOFunction<Path, RootfsDirectory> factory)
      throws IOException {
    Optional<RootfsDirectory> cachedRootfs = findByKey(key);
    if (cachedRootfs.isPresent()) {
      return cachedRootfs.get();
    }
    try (ScratchFolder folder = store.createScratchFolder("image")) {
      RootfsDirectory rootfs = factory.apply(folder.path());
      store.putValue(key, rootfs.digest());
      return rootfs;
    }
  }

  private Optional<RootfsDirectory> findByKey(Digest key) {
    return store.findDigest(key).flatMap(this::findByDigest);
  }

  /// Returns the cached copy of a folder that holds a root file system or a container image. Hashes
  /// the files on every call, and copies them only on a cache miss.
  private RootfsDirectory openFolder(Path path) throws IOException {
    if (ContainerImage.isImageFolder(path)) {
      return openImage(ContainerImage.fromFolder(path));
    }
    RootfsMerkleTreeBuilder tree = new RootfsMerkleTreeBuilder(Optional.empty());
    RootfsDirectoryReader.read(path, tree);
    Digest digest = tree.digest();
    Optional<RootfsDirectory> cachedRootfs = findByDigest(digest);
    if (cachedRootfs.isPresent()) {
      return cachedRootfs.get();
    }
    RootfsDirectory copy = copyIntoCache(path);
    if (!copy.digest().equals(digest)) {
      throw AsamanException.badFile(
          path,
          "the directory changed while asaman was reading it",
          Hint.of("run the command again"));
    }
    return copy;
  }

  private RootfsDirectory openTar(Path path) throws IOException {
    Optional<Digest> key = tarCacheKey(path);
    Optional<RootfsDirectory> cachedRootfs = key.flatMap(this::findByKey);
    if (cachedRootfs.isPresent()) {
      return cachedRootfs.get();
    }
    RootfsDirectory rootfs = copyIntoCache(path);
    if (key.isPresent() && key.equals(tarCacheKey(path))) {
      store.putValue(key.get(), rootfs.digest());
    }
    return rootfs;
  }

  private static Optional<Digest> tarCacheKey(Path tar) throws IOException {
    return FileDependentResultCache.fingerprint(tar)
        .map(fingerprint -> Digest.ofUtf8("root of " + fingerprint));
  }

  /// Copies a folder or extracts a tar into the cache. If the tar holds a container image, unpacks
  /// that image.
  private RootfsDirectory copyIntoCache(Path path) throws IOException {
    try (ScratchFolder scratch = store.createScratchFolder("root")) {
      Path stagingFolder = scratch.path();
      RootfsMerkleTreeBuilder tree = new RootfsMerkleTreeBuilder(Optional.of(stagingFolder));
      if (Files.isDirectory(path)) {
        RootfsDirectoryReader.read(path, tree);
      } else {
        RootfsArchiveReader.read(path, RootfsArchiveReader.LIMITS, tree);
        if (ContainerImage.isImageFolder(stagingFolder)) {
          return openImage(ContainerImage.fromFolder(stagingFolder));
        }
      }
      Digest digest = tree.digest();
      FileTimeNormalizer.normalizeTree(stagingFolder);
      return new RootfsDirectory(
          directoryCache(digest).put(stagingFolder, digest.hash(), tree.fileDigests(stagingFolder)),
          digest);
    }
  }

  private Optional<RootfsDirectory> findByDigest(Digest digest) {
    return directoryCache(digest)
        .find(digest.hash())
        .map(folder -> new RootfsDirectory(folder, digest));
  }

  private ExtractedDirectoryCache directoryCache(Digest digest) {
    return new ExtractedDirectoryCache(
        store, CACHE_FOLDER, new FileDigestCache(store, digest.hash()));
  }

  private static AsamanException invalidRootfs(String location, IOException e) {
    return AsamanException.badFile(
        location,
        "failed to load the root file system to build in",
        e,
        Hint.of("pass another image with `--root`"),
        Hint.of("or, if this one is damaged, build or export it again"));
  }
}
