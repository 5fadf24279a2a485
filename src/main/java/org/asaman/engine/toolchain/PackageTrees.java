package org.asaman.engine.toolchain;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.engine.exec.Tree;
import org.asaman.engine.store.Permissions;
import org.asaman.engine.store.ScratchFolder;
import org.asaman.engine.store.Store;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.PortablePath;

/// Unpacks conda packages into the store, each on its own, so that toolchains share them.
///
/// @param forRoot whether they are to lie in `/usr` of a root, or in any folder beside a system
record PackageTrees(Store store, Rattler client, boolean forRoot) {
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

  private static final long LARGEST_CHANGED = 512L << 20;

  boolean isKnown(CondaPackage one) {
    return store.cachedDigest(key(one)).isPresent();
  }

  Optional<Digest> cached(CondaPackage one) {
    return store.cachedDigest(key(one)).filter(tree -> Tree.isWhole(tree, store));
  }

  /// @param size counts what the toolchain has unpacked
  Digest unpack(CondaPackage one, UnpackedSize size) {
    try (ScratchFolder work = store.scratchFolder("toolchain")) {
      Path files = work.resolve("files");
      store.place(one.content(), work.resolve(one.fileName()), false);
      client.unpack(work.resolve(one.fileName()), files, () -> size.check(one, files));
      size.add(one, files);
      Digest tree = read(files);
      store.cache(key(one), tree);
      return tree;
    } catch (IOException e) {
      throw AsamanException.badFile(one.fileName(), "cannot be unpacked", e, "check the disk");
    }
  }

  private Digest read(Path folder) throws IOException {
    Tree tree = new Tree();
    Relocation relocation = forRoot ? Relocation.of(folder) : new Relocation(Map.of());
    // Files can be hard links of each other, so all modes are read before the store changes any.
    Map<String, Boolean> executable = new TreeMap<>();
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.toList()) {
        String path = PortablePath.between(folder, file);
        if ((forRoot ? UNUSED_IN_ROOT : UNUSED).matcher(path).matches()) {
          continue;
        }
        if (Files.isSymbolicLink(file)) {
          tree.symlink(path, Files.readSymbolicLink(file).toString());
        } else if (Files.isRegularFile(file)) {
          executable.put(path, Permissions.isExecutable(file));
        }
      }
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    for (var file : executable.entrySet()) {
      tree.file(
          file.getKey(),
          content(file.getKey(), folder.resolve(file.getKey()), file.getValue(), relocation),
          file.getValue());
    }
    return tree.store(store);
  }

  private Digest content(String path, Path file, boolean executable, Relocation relocation)
      throws IOException {
    if (relocation.changes(path)) {
      try (InputStream from = Files.newInputStream(bounded(file))) {
        Files.delete(file); // it may be a hard link of another file
        try (OutputStream to = Files.newOutputStream(file)) {
          relocation.apply(path, from, to);
        }
      }
    }
    if (path.startsWith("lib/gcc/") && path.endsWith("/specs") && Files.size(file) < 1 << 20) {
      return withoutRunPath(file);
    }
    Matcher bytecode = BYTECODE.matcher(path);
    return forRoot && bytecode.matches()
        ? timeless(file, relocation.changes(bytecode.group(1) + bytecode.group(2) + ".py"))
        : store.moveIn(file, executable);
  }

  private static Path bounded(Path file) throws IOException {
    if (Files.size(file) > LARGEST_CHANGED) {
      throw new IOException(file.getFileName() + " has more than 512 MiB");
    }
    return file;
  }

  /// Files of the store have any time, so Python must not compare the bytecode with its module (PEP
  /// 552). It ignores an empty file.
  private Digest timeless(Path bytecode, boolean stale) throws IOException {
    byte[] content = stale ? new byte[0] : Files.readAllBytes(bounded(bytecode));
    if (content.length > 4) {
      content[4] = 1;
    }
    return store.put(content);
  }

  /// Conda's GCC makes every library search the conda environment at run time. A wheel must not.
  private Digest withoutRunPath(Path specs) throws IOException {
    return store.putText(Files.readString(specs).replaceAll("-rpath /[^\\s}]*", ""));
  }

  private Digest key(CondaPackage one) {
    return Digest.ofUtf8(
        (forRoot ? "conda package in a root 2\n" : "conda package 1\n") + one.content());
  }
}
