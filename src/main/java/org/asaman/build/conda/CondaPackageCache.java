package org.asaman.build.conda;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.build.execution.action.MerkleTreeBuilder;
import org.asaman.build.execution.action.MerkleTreeStore;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.requirements.PortablePath;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.cache.ScratchFolder;
import org.asaman.host.files.AtomicFile;
import org.asaman.host.files.FilePermissions;
import org.asaman.host.pins.CondaPackage;

/// Unpacks each conda package into its own cache folder, which all toolchains share.
///
/// Hashes every unpacked file for use in build cache keys. The hashes in a package's manifest are
/// ignored, because a malicious package could fake them.
///
/// @param forRootfs true if the packages will form the sandbox's root file system; false if they
///   only add compilers to an existing system
record CondaPackageCache(
    DiskCacheStore store,
    RattlerCondaClient client,
    CondaFileLocator fileLocator,
    boolean forRootfs) {
  /// Matches files that builds do not need: metadata, manuals, locales and compilers for other
  /// languages.
  private static final Pattern UNUSED_FILES =
      Pattern.compile(
          "(info|share|etc|man)/.*|.*/sysroot/usr/(share|lib64/(locale|gconv))/.*|lib/gcc/.*/plugin/.*|.*/cc1obj(plus)?");

  /// Matches the files to omit from a sandbox's root file system, such as manuals and translations.
  /// Program data, the C.UTF-8 locale, licences and package file lists are kept.
  private static final Pattern UNUSED_ROOTFS_FILES =
      Pattern.compile(
          "info/(?!licenses/|LICENSE\\.txt|index\\.json|files$|paths\\.json).*|(man|share/(doc|gtk-doc|info|locale|man))/.*|.*/sysroot/usr/(share/.*|lib64/locale/locale-archive.*)|lib/gcc/.*/plugin/.*|.*/cc1obj(plus)?");

  private static final Pattern BYTECODE_PATTERN =
      Pattern.compile("(.*/)__pycache__/([^/.]+)\\.[^/]+\\.pyc");

  private static final String CACHE_SUBFOLDER = "trees";
  private static final long MAX_PATCHED_FILE_BYTES = 512L << 20;

  boolean contains(CondaPackage pkg) {
    return store.findDigest(cacheKey(pkg)).flatMap(this::findFolder).isPresent();
  }

  Optional<Digest> findTree(CondaPackage pkg) {
    return store.findDigest(cacheKey(pkg)).filter(this::tryReuse);
  }

  private Optional<Path> findFolder(Digest tree) {
    return store.findFolder(CACHE_SUBFOLDER, folderName(tree));
  }

  private static String folderName(Digest tree) {
    return "conda-" + tree.hash();
  }

  /// Tries to reuse an unpacked conda package from the cache. On success, tells the
  /// [CondaFileLocator] where the package's files are.
  ///
  /// Returns false if the package's folder is missing or corrupt. A corrupt folder is deleted.
  private boolean tryReuse(Digest tree) {
    Optional<Path> folder =
        findIntactFolder(tree).filter(_ -> new MerkleTreeStore(store).hasAllDirectories(tree));
    folder.ifPresent(path -> fileLocator.addPackage(tree, path, /* verified= */ true));
    return folder.isPresent();
  }

  private Optional<Path> findIntactFolder(Digest tree) {
    return fileLocator.directoryCache(CACHE_SUBFOLDER).findWithExactFiles(folderName(tree), tree);
  }

  /// Unpacks a downloaded package into the cache, and returns the digest of its file tree.
  ///
  /// @param archive the package's file, whose hash has been checked
  /// @param sizeLimiter limits the total unpacked size of all conda packages in the toolchain
  Digest unpack(CondaPackage pkg, Path archive, UnpackedSizeLimiter sizeLimiter) {
    try (ScratchFolder scratch = store.createScratchFolder("toolchain")) {
      Path unpackedFolder = scratch.resolve("files");
      DiskCacheStore.linkOrCopy(archive, scratch.resolve(pkg.fileName()), /* executable= */ false);
      client.unpack(
          scratch.resolve(pkg.fileName()),
          unpackedFolder,
          () -> sizeLimiter.check(pkg, unpackedFolder));
      sizeLimiter.add(pkg, unpackedFolder);
      Digest tree = prepareFiles(unpackedFolder);
      Optional<Path> cachedFolder = findIntactFolder(tree);
      Path folder =
          cachedFolder.isPresent()
              ? cachedFolder.get()
              : store.commitFolder(unpackedFolder, CACHE_SUBFOLDER, folderName(tree));
      // The last argument says whether `folder` is known to be intact. It is false if commitFolder
      // did not move our copy, because another process cached the package first.
      fileLocator.addPackage(
          tree, folder, cachedFolder.isPresent() || Files.notExists(unpackedFolder));
      store.putValue(cacheKey(pkg), tree);
      return tree;
    } catch (IOException e) {
      throw AsamanException.badFile(
          pkg.fileName(),
          "failed to unpack this build dependency from conda-forge",
          e,
          e instanceof FileSystemException
              ? DiskCacheStore.ioErrorHints()
              : new Hint[] {RattlerCondaClient.FAULTY_PACKAGE_HINT});
    }
  }

  /// Prepares an unpacked conda package for use in builds, and returns the folder's digest. Deletes
  /// files that builds do not need, such as manuals, and rewrites hard-coded install paths.
  private Digest prepareFiles(Path folder) throws IOException {
    MerkleTreeBuilder tree = new MerkleTreeBuilder();
    CondaPrefixRelocator relocator =
        forRootfs ? CondaPrefixRelocator.read(folder) : new CondaPrefixRelocator(Map.of());
    FileTime now = FileTime.from(Instant.now());
    try (Stream<Path> entries =
        Files.find(folder, Integer.MAX_VALUE, (_, attributes) -> !attributes.isDirectory())) {
      for (Path file : entries.toList()) {
        String path = PortablePath.relativize(folder, file);
        if ((forRootfs ? UNUSED_ROOTFS_FILES : UNUSED_FILES).matcher(path).matches()) {
          Files.delete(file);
        } else if (Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
          boolean executable = FilePermissions.isExecutable(file);
          patchFile(path, file, relocator);
          FilePermissions.makeReadOnly(file, executable);
          Files.setLastModifiedTime(file, now);
          tree.addFile(path, fileLocator.digest(file), executable);
        } else if (Files.isSymbolicLink(file)) {
          tree.addSymlink(path, Files.readSymbolicLink(file).toString());
        }
      }
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    return tree.store(store);
  }

  private void patchFile(String path, Path file, CondaPrefixRelocator relocator)
      throws IOException {
    if (relocator.needsRelocation(path)) {
      try (InputStream in = Files.newInputStream(requirePatchableSize(file))) {
        replaceFile(file, out -> relocator.relocate(path, in, out));
      }
    }
    if (path.startsWith("lib/gcc/") && path.endsWith("/specs") && Files.size(file) < 1 << 20) {
      removeRpath(file);
    }
    Matcher bytecode = BYTECODE_PATTERN.matcher(path);
    if (forRootfs && path.endsWith(".pyc") && bytecode.matches()) {
      disableTimestampCheck(
          file, relocator.needsRelocation(bytecode.group(1) + bytecode.group(2) + ".py"));
    }
  }

  /// Deletes and recreates the file, because writing in place would also change its hard links.
  private static void replaceFile(Path file, AtomicFile.ContentWriter content) throws IOException {
    Files.delete(file);
    try (OutputStream out = Files.newOutputStream(file)) {
      content.writeTo(out);
    }
  }

  private static Path requirePatchableSize(Path file) throws IOException {
    if (Files.size(file) > MAX_PATCHED_FILE_BYTES) {
      throw new IOException(file.getFileName() + " is larger than 512 MiB");
    }
    return file;
  }

  /// Edits a `.pyc` file so that Python uses it regardless of the `.py` file's timestamp (PEP 552).
  /// This is needed because the cache does not preserve timestamps.
  ///
  /// @param isSourcePatched true if asaman modifies the `.py` file. The outdated `.pyc` file is
  ///   then emptied, so that Python ignores it
  private static void disableTimestampCheck(Path bytecode, boolean isSourcePatched)
      throws IOException {
    byte[] content =
        isSourcePatched ? new byte[0] : Files.readAllBytes(requirePatchableSize(bytecode));
    if (content.length > 4) {
      content[4] = 1;
    }
    replaceFile(bytecode, out -> out.write(content));
  }

  /// Removes `-rpath` from a GCC specs file. Otherwise, the libraries in a built wheel would look
  /// for their dependencies in a conda environment at run time.
  private static void removeRpath(Path specs) throws IOException {
    String text = Files.readString(specs).replaceAll("-rpath /[^\\s}]*", "");
    replaceFile(specs, out -> out.write(text.getBytes(StandardCharsets.UTF_8)));
  }

  private Digest cacheKey(CondaPackage pkg) {
    return Digest.ofUtf8(
        (forRootfs ? "conda package in a root 2\n" : "conda package 1\n") + pkg.content());
  }
}
