package org.asaman.engine.toolchain.conda;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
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
import org.asaman.engine.execution.action.MerkleTreeStore;
import org.asaman.engine.execution.action.MerkleTreeBuilder;
import org.asaman.engine.host.files.FilePermissions;
import org.asaman.engine.host.cache.ScratchFolder;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.engine.host.files.AtomicFile;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.PortablePath;

/// Unpacks each conda package into a folder of the store, which all toolchains share.
///
/// The hashes of the files identify a root in the keys of cached builds. So they are computed, and
/// not taken from the package's own list, where one package could claim those of another.
///
/// @param forRoot whether they are to lie in `/usr` of a root, or in any folder beside a system
record CondaPackageCache(CacheStore store, RattlerClient client, CondaFileLocator files, boolean forRoot) {
  /// Metadata, manuals, locales and compilers of other languages.
  private static final Pattern UNUSED =
      Pattern.compile(
          "(info|share|etc|man)/.*|.*/sysroot/usr/(share|lib64/(locale|gconv))/.*|lib/gcc/.*/plugin/.*|.*/cc1obj(plus)?");

  /// A root needs the data of its programs, the locale C.UTF-8, and the licence and file list of
  /// each package.
  private static final Pattern UNUSED_IN_ROOT =
      Pattern.compile(
          "info/(?!licenses/|LICENSE\\.txt|index\\.json|files$|paths\\.json).*|(man|share/(doc|gtk-doc|info|locale|man))/.*|.*/sysroot/usr/(share/.*|lib64/locale/locale-archive.*)|lib/gcc/.*/plugin/.*|.*/cc1obj(plus)?");

  private static final Pattern BYTECODE =
      Pattern.compile("(.*/)__pycache__/([^/.]+)\\.[^/]+\\.pyc");

  private static final String PART = "trees";
  private static final long LARGEST_CHANGED = 512L << 20;

  boolean isKnown(CondaPackage one) {
    return store.cachedDigest(key(one)).flatMap(this::folder).isPresent();
  }

  Optional<Digest> cached(CondaPackage one) {
    return store.cachedDigest(key(one)).filter(this::reuse);
  }

  private Optional<Path> folder(Digest tree) {
    return store.folder(PART, folderName(tree));
  }

  private static String folderName(Digest tree) {
    return "conda-" + tree.hash();
  }

  /// Takes the files of an intact folder, and removes a damaged one.
  private boolean reuse(Digest tree) {
    Optional<Path> folder = intactFolder(tree).filter(_ -> new MerkleTreeStore(store).hasListings(tree));
    folder.ifPresent(path -> files.add(tree, path, /* hashed= */ true));
    return folder.isPresent();
  }

  private Optional<Path> intactFolder(Digest tree) {
    return files.folders(PART).findFiles(folderName(tree), tree);
  }

  /// @param size counts what the toolchain has unpacked
  Digest unpack(CondaPackage one, UnpackedSizeLimiter size) {
    try (ScratchFolder work = store.scratchFolder("toolchain")) {
      Path unpacked = work.resolve("files");
      store.place(one.content(), work.resolve(one.fileName()));
      client.unpack(work.resolve(one.fileName()), unpacked, () -> size.check(one, unpacked));
      size.add(one, unpacked);
      Digest tree = prepare(unpacked);
      Optional<Path> existing = intactFolder(tree);
      Path folder =
          existing.isPresent()
              ? existing.get()
              : store.keepFolder(unpacked, PART, folderName(tree));
      // If another run has just stored the same package, this run has not checked that folder.
      files.add(tree, folder, existing.isPresent() || Files.notExists(unpacked));
      store.cache(key(one), tree);
      return tree;
    } catch (IOException e) {
      throw AsamanException.badFile(one.fileName(), "cannot be unpacked", e, "check the disk");
    }
  }

  /// Deletes the files that no build uses, adapts the others, and returns the digest of the folder.
  private Digest prepare(Path folder) throws IOException {
    MerkleTreeBuilder tree = new MerkleTreeBuilder();
    CondaPrefixRelocator relocation = forRoot ? CondaPrefixRelocator.of(folder) : new CondaPrefixRelocator(Map.of());
    FileTime now = FileTime.from(Instant.now());
    try (Stream<Path> entries =
        Files.find(folder, Integer.MAX_VALUE, (_, entry) -> !entry.isDirectory())) {
      for (Path file : entries.toList()) {
        String path = PortablePath.between(folder, file);
        if ((forRoot ? UNUSED_IN_ROOT : UNUSED).matcher(path).matches()) {
          Files.delete(file);
        } else if (Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
          boolean executable = FilePermissions.isExecutable(file);
          adapt(path, file, relocation);
          FilePermissions.readOnly(file, executable);
          Files.setLastModifiedTime(file, now);
          tree.file(path, files.digest(file), executable);
        } else if (Files.isSymbolicLink(file)) {
          tree.symlink(path, Files.readSymbolicLink(file).toString());
        }
      }
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    return tree.store(store);
  }

  private void adapt(String path, Path file, CondaPrefixRelocator relocation) throws IOException {
    if (relocation.changes(path)) {
      try (InputStream from = Files.newInputStream(bounded(file))) {
        replace(file, to -> relocation.apply(path, from, to));
      }
    }
    if (path.startsWith("lib/gcc/") && path.endsWith("/specs") && Files.size(file) < 1 << 20) {
      removeRunPath(file);
    }
    Matcher bytecode = BYTECODE.matcher(path);
    if (forRoot && path.endsWith(".pyc") && bytecode.matches()) {
      makeTimeless(file, relocation.changes(bytecode.group(1) + bytecode.group(2) + ".py"));
    }
  }

  /// Writes a new file, as the old one may be a hard link of another.
  private static void replace(Path file, AtomicFile.Content content) throws IOException {
    Files.delete(file);
    try (OutputStream out = Files.newOutputStream(file)) {
      content.writeTo(out);
    }
  }

  private static Path bounded(Path file) throws IOException {
    if (Files.size(file) > LARGEST_CHANGED) {
      throw new IOException(file.getFileName() + " has more than 512 MiB");
    }
    return file;
  }

  /// Files of the store have any time, so Python must not compare the bytecode with its module (PEP
  /// 552). It ignores an empty file.
  private static void makeTimeless(Path bytecode, boolean stale) throws IOException {
    byte[] content = stale ? new byte[0] : Files.readAllBytes(bounded(bytecode));
    if (content.length > 4) {
      content[4] = 1;
    }
    replace(bytecode, out -> out.write(content));
  }

  /// Conda's GCC makes every library search the conda environment at run time. A wheel must not.
  private static void removeRunPath(Path specs) throws IOException {
    String text = Files.readString(specs).replaceAll("-rpath /[^\\s}]*", "");
    replace(specs, out -> out.write(text.getBytes(StandardCharsets.UTF_8)));
  }

  private Digest key(CondaPackage one) {
    return Digest.ofUtf8(
        (forRoot ? "conda package in a root 2\n" : "conda package 1\n") + one.content());
  }
}
