package org.asaman.cli;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.InvokeDynamicEntry;
import java.lang.classfile.constantpool.MethodHandleEntry;
import java.lang.classfile.constantpool.MethodTypeEntry;
import java.lang.invoke.MethodHandleInfo;
import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A build-time tool that lists the classes for the JVM's class data sharing (CDS) archive, which
/// speeds up asaman's startup.
public final class ClassDataSharingListGenerator {
  /// Matches the names of the classes to put in the JVM's class data sharing archive.
  private static final Pattern ARCHIVED_CLASSES =
      Pattern.compile(
          "(org/asaman|picocli|com/jcraft|tools/jackson|com/fasterxml|org/tomlj|org/antlr|com/google/protobuf|org/slf4j)/.*"
              + "|org/apache/hc/(?!.*(nio|async|reactor|http2|[cC]ookie|entity/(mime|compress))).*"
              + "|(sun/security/(ssl|x509|util|rsa|ec)|java/util/(stream|regex)|java/time/format|sun/nio/fs)/[^/]*"
              + "|(java/util/(function|concurrent|concurrent/locks)|java/lang/(invoke|runtime)|sun/security/(pkcs|jca|validator)|build/bazel/remote/execution/v2)/[^/]*"
              + "|(java/(io|lang|lang/reflect|math|net|nio/(channels|file|file/attribute)|security|security/cert|time|util|util/zip)|sun/nio/ch)/[^/]*"
              + "|(sun/(security/provider|util/(calendar|cldr|locale|locale/provider|resources))|sun/reflect/generics/.*|com/sun/crypto/provider)/[^/]*"
              + "|(jdk/internal/(math|platform.*|reflect|util|vm)|java/lang/management|(com/)?sun/management(/internal|/spi)?)/[^/]*");

  private static final Pattern CLASSES_WITH_ARCHIVED_LAMBDAS =
      Pattern.compile(
          "org/asaman/(?!server/).*|tools/jackson/(core/util|databind(/ext/javatime/.*|/introspect|/util)?)/[^/]*|"
              + "org/tomlj/[^/]*|org/apache/hc/.*|sun/security/(pkcs|util)/.*"
              + "|java/util/(function|regex|stream)/(?!Double|Long|Gather).*"
              + "|java/lang/(Process|Virtual).*|sun/nio/fs/.*|jdk/internal/platform/.*|sun/util/(cldr|locale)/.*");

  private ClassDataSharingListGenerator() {}

  /// Writes the class list to the file `args[0]`. The remaining arguments are the jars or class
  /// directories to scan.
  public static void main(String[] args) throws IOException {
    // Select classes by name pattern. Observing which classes a real run loads would need a network
    // and a sandbox, and would not be reproducible.
    SortedSet<String> lines = new TreeSet<>();
    for (String module : List.of("java.base", "java.management", "jdk.management")) {
      addClassesUnder(Path.of(URI.create("jrt:/" + module)), lines);
    }
    for (Path root : Stream.of(args).skip(1).map(Path::of).toList()) {
      if (Files.isDirectory(root)) {
        addClassesUnder(root, lines);
      } else {
        try (FileSystem jar = FileSystems.newFileSystem(root)) {
          addClassesUnder(jar.getPath("/"), lines);
        }
      }
    }

    Files.write(Path.of(args[0]), lines);
  }

  private static void addClassesUnder(Path root, Set<String> lines) throws IOException {
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.filter(path -> path.toString().endsWith(".class")).toList()) {
        String className = root.relativize(file).toString().replaceFirst("\\.class$", "");
        if (ARCHIVED_CLASSES.matcher(className).matches()) {
          lines.add(className);

          if (CLASSES_WITH_ARCHIVED_LAMBDAS.matcher(className).matches()) {
            addLambdas(className, ClassFile.of().parse(file), lines);
          }
        }
      }
    }
  }

  /// Adds a class-list entry to `lines` for each lambda in the class, so that the JVM can archive
  /// the lambda instead of generating it on every run.
  private static void addLambdas(String className, ClassModel model, Set<String> lines) {
    for (var entry : model.constantPool()) {
      if (entry instanceof InvokeDynamicEntry callSite
          && callSite.bootstrap().bootstrapMethod().reference().name().equalsString("metafactory")
          && callSite.bootstrap().arguments().get(0) instanceof MethodTypeEntry erasedType
          && callSite.bootstrap().arguments().get(1) instanceof MethodHandleEntry implementation
          && callSite.bootstrap().arguments().get(2) instanceof MethodTypeEntry instantiatedType) {
        // This is the line format that `-XX:DumpLoadedClassList` writes.
        lines.add(
            String.join(
                " ",
                "@lambda-proxy",
                className,
                callSite.name(),
                callSite.type(),
                erasedType.descriptor(),
                "REF_" + MethodHandleInfo.referenceKindToString(implementation.kind()),
                implementation.reference().owner().asInternalName(),
                implementation.reference().name(),
                implementation.reference().type(),
                instantiatedType.descriptor()));
      }
    }
  }
}
