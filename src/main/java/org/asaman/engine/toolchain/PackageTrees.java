package org.asaman.engine.toolchain;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.engine.exec.Tree;
import org.asaman.engine.store.Permissions;
import org.asaman.engine.store.Store;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.PortablePath;

/// Unpacks conda packages into the store, each on its own, so that toolchains share them.
record PackageTrees(Store store, Rattler client) {
  /// Metadata, manuals, locales and compilers of other languages.
  private static final Pattern UNUSED =
      Pattern.compile(
          "(info|share|etc|man)/.*|.*/sysroot/usr/(share|lib64/(locale|gconv))/.*|lib/gcc/.*/plugin/.*|.*/cc1obj(plus)?");

  Optional<Digest> cached(CondaPackage one) {
    return store.cachedDigest(key(one)).filter(tree -> Tree.isWhole(tree, store));
  }

  Digest unpack(CondaPackage one) {
    Path work = store.temporaryFolder("toolchain");
    try {
      store.place(one.content(), work.resolve(one.fileName()), false);
      var _ = client.run(Rattler.Task.UNPACK, List.of(one.fileName(), "files"), work);
      Digest tree = read(work.resolve("files"));
      store.cache(key(one), tree);
      return tree;
    } catch (IOException e) {
      throw AsamanException.badFile(one.fileName(), "cannot be unpacked", e, "check the disk");
    } finally {
      store.discard(work);
    }
  }

  private Digest read(Path folder) throws IOException {
    Tree tree = new Tree();
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.toList()) {
        String path = PortablePath.between(folder, file);
        if (UNUSED.matcher(path).matches()) {
          continue;
        }
        if (Files.isSymbolicLink(file)) {
          tree.symlink(path, Files.readSymbolicLink(file).toString());
        } else if (Files.isRegularFile(file)) {
          boolean specs =
              path.startsWith("lib/gcc/") && path.endsWith("/specs") && Files.size(file) < 1 << 20;
          tree.file(
              path,
              specs ? withoutRunPath(file) : store.putFile(file),
              Permissions.isExecutable(file));
        }
      }
    }
    return tree.store(store);
  }

  /// Conda's GCC makes every library search the conda environment at run time. A wheel must not.
  private Digest withoutRunPath(Path specs) throws IOException {
    return store.put(
        Files.readString(specs)
            .replaceAll("-rpath /[^\\s}]*", "")
            .getBytes(StandardCharsets.UTF_8));
  }

  private static Digest key(CondaPackage one) {
    return Digest.ofUtf8("conda package 1\n" + one.content());
  }
}
