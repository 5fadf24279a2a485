package org.asaman.build.toolchain;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.build.execution.sandbox.RootfsDirectory;
import org.asaman.formats.buildrecord.BuildRecord;

/// Reads the OS name and the installed compiler packages from a container's root file system, to
/// document where a wheel was built. The result contains no paths of this machine.
record RootfsInfoReader(RootfsDirectory rootfs) {
  private static final Pattern PRETTY_NAME_PATTERN = Pattern.compile("PRETTY_NAME=\"?([^\"]*)\"?");
  private static final long MAX_FILE_BYTES = 64L << 20;

  private static final Pattern DPKG_FIELD_PATTERN =
      Pattern.compile("(Package|Version|Architecture): (.*)");

  /// Matches the names of Debian packages that can affect compiled code: compilers, build tools and
  /// `-dev` packages.
  private static final Pattern TOOLCHAIN_PACKAGE_PATTERN =
      Pattern.compile(
          ".*-dev|(gcc|g\\+\\+|binutils|libgcc|libstdc\\+\\+|pkgconf).*|cmake|ninja-build|pkg-config|(rustc|cargo).*");

  BuildRecord.Root read() {
    return new BuildRecord.Root(rootfs.digest().toString(), readOsName(), readToolchainPackages());
  }

  private Optional<String> readOsName() {
    return readLines("/etc/os-release")
        .map(PRETTY_NAME_PATTERN::matcher)
        .filter(Matcher::matches)
        .map(matcher -> matcher.group(1))
        .findFirst();
  }

  /// Returns the name, version and architecture of each toolchain package in dpkg's status file.
  private List<String> readToolchainPackages() {
    List<String> packages = new ArrayList<>();
    Map<String, String> fields = new LinkedHashMap<>();
    Stream.concat(readLines("/var/lib/dpkg/status"), Stream.of(""))
        .forEach(line -> {
          Matcher field = DPKG_FIELD_PATTERN.matcher(line);
          if (field.matches()) {
            fields.put(field.group(1), field.group(2).strip());
          } else if (line.isEmpty()) {
            if (TOOLCHAIN_PACKAGE_PATTERN.matcher(fields.getOrDefault("Package", "")).matches()) {
              packages.add(
                  Stream.of("Package", "Version", "Architecture")
                      .map(name -> fields.getOrDefault(name, "?"))
                      .collect(Collectors.joining(" ")));
            }
            fields.clear();
          }
        });
    return packages.stream().sorted().toList();
  }

  private Stream<String> readLines(String path) {
    Path file = rootfs.resolve(path);
    try {
      return Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)
              && Files.size(file) < MAX_FILE_BYTES
          ? new String(Files.readAllBytes(file), StandardCharsets.UTF_8).lines()
          : Stream.empty();
    } catch (IOException _) {
      // Ignore unreadable files, because the rootfs description is only informational.
      return Stream.empty();
    }
  }
}
