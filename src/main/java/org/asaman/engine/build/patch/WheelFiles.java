package org.asaman.engine.build.patch;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.source.patch.AuxiliaryFiles;
import org.asaman.engine.source.patch.PatchReport;
import org.asaman.engine.source.sdist.SourceTree;
import org.asaman.engine.source.sdist.SourceTree.Entry;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.archive.ZipMember;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.wheel.ElfSectionReader;
import org.asaman.formats.wheel.ValidatedWheel;
import org.asaman.formats.wheel.WheelName;
import org.asaman.formats.wheel.WheelPath;
import org.jspecify.annotations.Nullable;

/// The files of a wheel, with methods that match them to files in the source.
///
/// @param files the digest of each file except `RECORD`, by its path in the wheel
/// @param machineCode the digest of what each binary loads into memory. It leaves out debug
///   information, which changes whenever lines move
public record WheelFiles(SortedMap<String, Digest> files, SortedMap<String, Digest> machineCode) {
  private static final int SHF_ALLOC = 2;

  /// A larger binary is compared by its file hash, so that it need not be loaded into memory.
  private static final long MAX_PARSED_BYTES = 256 << 20;

  public static WheelFiles read(Path file, WheelName name) {
    try (ValidatedWheel wheel = ValidatedWheel.open(file, name, ArchiveLimits.DEFAULT)) {
      SortedMap<String, Digest> files = new TreeMap<>(wheel.files());
      files.remove(wheel.distInfo() + "/RECORD");
      SortedMap<String, Digest> machineCode = wheel.nativeFiles();
      for (ZipMember member : wheel.members()) {
        if (machineCode.containsKey(member.name()) && member.size() <= MAX_PARSED_BYTES) {
          ExceptionTranslator.tryRead(() -> hashLoadedSections(wheel, member))
              .ifPresent(digest -> machineCode.put(member.name(), digest));
        }
      }
      return new WheelFiles(files, machineCode);
    }
  }

  private static Digest hashLoadedSections(ValidatedWheel wheel, ZipMember member)
      throws IOException {
    try (InputStream in = wheel.read(member)) {
      return Digest.ofLines(
          ElfSectionReader.readSections(in.readAllBytes()).entrySet().stream()
              .filter(section ->
                  (section.getValue().flags & SHF_ALLOC) != 0
                      && !section.getKey().equals(".note.gnu.build-id"))
              .map(section ->
                  section.getKey()
                      + " "
                      + section.getValue().size
                      + " "
                      + Digest.of(section.getValue().content))
              .toArray(String[]::new));
    }
  }

  /// Returns the paths at which the two wheels differ.
  SortedSet<String> changesFrom(WheelFiles other) {
    return Stream.concat(files.keySet().stream(), other.files.keySet().stream())
        .filter(path -> !Objects.equals(effectiveContent(path), other.effectiveContent(path)))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private @Nullable Digest effectiveContent(String path) {
    return machineCode.getOrDefault(path, files.get(path));
  }

  /// Returns the wheel's copy of a source file, found by content. If the file is empty, or another
  /// source file has the same content, the paths must match too.
  Optional<String> findCopy(String path, SourceTree source) {
    Optional<Digest> content = source.findFile(path);
    List<String> copies =
        files.keySet().stream()
            .filter(name -> content.equals(Optional.ofNullable(files.get(name))))
            .toList();
    return copies.stream()
        .filter(copy -> ("/" + path).endsWith("/" + installedPath(copy)))
        .findFirst()
        .or(() -> copies.stream().findFirst().filter(_ -> isUnique(content.orElseThrow(), source)));
  }

  private static boolean isUnique(Digest content, SourceTree source) {
    return content.size() > 0
        && source.entries().values().stream()
                .filter(entry -> entry instanceof Entry.File file && file.content().equals(content))
                .count()
            == 1;
  }

  /// Whether Python would import an extension module instead of this file of the wheel.
  boolean isShadowed(String path) {
    return path.endsWith(".py")
        && machineCode.keySet().stream()
            .anyMatch(binary ->
                withoutExtension(installedPath(binary))
                    .equals(withoutExtension(installedPath(path))));
  }

  /// Whether this is a template such as `rules.py.in`, and the wheel has `rules.py` too.
  boolean hasOutputOfTemplate(String path) {
    String output = path.replaceFirst("\\.(in|j2|jinja2?|tpl|tmpl|template)$", "");
    return !output.equals(path) && files.containsKey(output);
  }

  /// Returns the wheel's file that may come from the source file `path`. That is a module with the
  /// same name, possibly compiled, or a file in any directory with the same name and `content`.
  Optional<String> findCounterpart(String path, Digest content) {
    return findInstalled(name ->
        endsWith(withoutExtension(path), withoutExtension(installedPath(name)))
            || (ArchiveMemberPaths.fileName(path).equals(ArchiveMemberPaths.fileName(name))
                && content.size() > 0
                && content.equals(files.get(name))));
  }

  /// Returns the installed file that a skipped part of a patch would have changed. If the sdist
  /// lacks the target file, returns any installed file in the directory where it belongs.
  public Optional<String> findSkipped(PatchReport.SkippedFile file) {
    if (file.sourceFiles().isEmpty()) {
      return findInstalled(name ->
          AuxiliaryFiles.isPython(file.path())
              && installedPath(name).contains("/")
              && endsWith(
                  ArchiveMemberPaths.parent(file.path()),
                  ArchiveMemberPaths.parent(installedPath(name))));
    }
    return file.sourceFiles().entrySet().stream()
        .flatMap(source -> findCounterpart(source.getKey(), source.getValue()).stream())
        .findFirst();
  }

  private Optional<String> findInstalled(Predicate<String> filter) {
    return files.keySet().stream()
        .filter(name -> !WheelPath.isInDistInfo(name) && filter.test(name))
        .map(WheelFiles::installedPath)
        .findFirst();
  }

  private static String installedPath(String path) {
    return WheelPath.of(path).installedPath();
  }

  /// Whether `path` is `installedPath` below a directory such as `src`. One such as `tests` does
  /// not count.
  private static boolean endsWith(String path, String installedPath) {
    return ("/" + path).endsWith("/" + installedPath)
        && !AuxiliaryFiles.isInAuxiliaryDirectory(
            path.substring(0, path.length() - installedPath.length()));
  }

  private static String withoutExtension(String path) {
    return path.replaceFirst("\\.(py|pyx|pyc|pyd|so|[^./]+\\.(so|pyd))$", "");
  }
}
