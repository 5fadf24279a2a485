package org.asaman.formats.wheel;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.commons.io.function.IOFunction;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.archive.ZipArchive;
import org.asaman.formats.archive.ZipMember;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;

/// An open wheel that is internally consistent: its file name, METADATA and WHEEL agree, and RECORD
/// matches its files.
///
/// Opening a wheel validates it, and throws if it is invalid.
public final class ValidatedWheel implements AutoCloseable {
  private static final Pattern VERSIONED_EXTENSION_PATTERN =
      Pattern.compile("\\.(?:cpython-[0-9]+[a-z]*-[^/.]*\\.so|cp[0-9]+-[^/.]*\\.pyd)$");

  /// The size limit for METADATA. It is generous, because METADATA includes the whole README.
  private static final int MAX_METADATA_BYTES = 16 << 20;

  /// The size limit for RECORD, which can be large because it has a line for each file.
  private static final int MAX_RECORD_BYTES = 64 << 20;

  /// RECORD may have at most `2 * fileCount + EXTRA_RECORD_LINES` lines. The limit is generous, so
  /// that a few stray lines get specific error messages instead of just "too many lines".
  private static final int EXTRA_RECORD_LINES = 1000;

  /// Matches a hash in RECORD. MD5 and SHA-1 are rejected as insecure.
  private static final Pattern HASH_PATTERN = Pattern.compile("(?s)(sha256|sha384|sha512)=(.*)");

  /// The maximum total size of the files that [#openToRewrite] caches in memory.
  private static final int MAX_CACHED_BYTES = 8 << 20;

  private final Path file;
  private final WheelName name;
  private final ZipArchive archive;
  private final WheelErrorCollector errors;
  private final String distInfo;
  private final Map<String, ZipMember> membersByPath;
  private final SortedMap<String, Digest> files = new TreeMap<>(WheelRecordFile.UTF8_ORDER);
  private final Map<String, WheelMember> scannedMembers = new HashMap<>();
  private final Map<String, byte[]> contentCache = new HashMap<>();
  private long freeCacheBytes;
  private boolean rootIsPurelib;

  private ValidatedWheel(Path file, WheelName name, ZipArchive archive, long maxCachedBytes) {
    this.freeCacheBytes = maxCachedBytes;
    this.file = file;
    this.name = name;
    this.archive = archive;
    this.errors = new WheelErrorCollector(file.toString());
    this.distInfo = new WheelLayoutValidator(name, archive.members(), errors).validate();
    this.membersByPath = archive.regularFiles();
    validate();
    errors.throwIfAny();
  }

  /// Opens and validates a wheel. All errors are reported together, in one exception.
  public static ValidatedWheel open(Path file, ArchiveLimits limits) {
    return open(file, parseName(file), limits);
  }

  /// Opens and validates a wheel that is stored under another file name, as in a cache. `name` is
  /// its original `.whl` name.
  public static ValidatedWheel open(Path file, WheelName name, ArchiveLimits limits) {
    return open(file, name, limits, 0);
  }

  /// Opens and validates a wheel that the caller will repack. Keeps small files in memory, so that
  /// repacking need not decompress them again.
  public static ValidatedWheel openToRewrite(Path file, ArchiveLimits limits) {
    return open(file, parseName(file), limits, MAX_CACHED_BYTES);
  }

  private static ValidatedWheel open(
      Path file, WheelName name, ArchiveLimits limits, long maxCachedBytes) {
    try {
      ZipArchive archive = ZipArchive.open(file, limits);
      try {
        return new ValidatedWheel(file, name, archive, maxCachedBytes);
      } catch (RuntimeException e) {
        archive.close();
        throw e;
      }
    } catch (AsamanException e) {
      throw e.problem()
              instanceof Problem.BadArchive(String archive, String member, String message, _)
          ? new AsamanException(new Problem.BadWheel(archive, member, message), e)
          : e;
    }
  }

  private static WheelName parseName(Path file) {
    try {
      return WheelName.of(file);
    } catch (IllegalArgumentException e) {
      throw new AsamanException(
          new Problem.BadWheel(file.toString(), "", String.valueOf(e.getMessage())), e);
    }
  }

  private void validate() {
    DistInfoValidator validator = new DistInfoValidator(name, errors);
    String entryPointsPath = distInfo + "/entry_points.txt";
    checkRequiredFile(distInfo + "/METADATA", MAX_METADATA_BYTES, validator::checkMetadata);
    checkRequiredFile(
        distInfo + "/WHEEL",
        MAX_METADATA_BYTES,
        (path, content) -> rootIsPurelib = validator.checkWheel(path, content));
    if (membersByPath.containsKey(entryPointsPath)) {
      checkRequiredFile(entryPointsPath, MAX_METADATA_BYTES, validator::checkEntryPoints);
    }
    membersByPath.values().forEach(this::scanMember);
    checkRequiredFile(
        WheelRecordFile.path(distInfo), MAX_RECORD_BYTES, (_, content) -> checkRecord(content));
  }

  /// Passes a file to `validator`. Adds an error if the file is missing, too large or malformed.
  private void checkRequiredFile(String path, int maxBytes, BiConsumer<String, byte[]> validator) {
    ZipMember member = membersByPath.get(path);
    if (member == null) {
      errors.add(path, "is missing");
      return;
    }
    if (member.size() > maxBytes) {
      errors.add(
          path, "is of " + member.size() + " bytes; more than " + maxBytes + " are not read");
      return;
    }
    try {
      validator.accept(path, read(member, InputStream::readAllBytes));
    } catch (IllegalArgumentException e) {
      errors.add(path, String.valueOf(e.getMessage()));
    }
  }

  private <T> T read(ZipMember member, IOFunction<InputStream, T> reader) {
    return ExceptionTranslator.read(file, () -> read(member), reader);
  }

  /// Checks that RECORD lists exactly the files of the wheel, each with the correct hash and size.
  private void checkRecord(byte[] content) {
    Set<String> unhashedPaths = WheelRecordFile.unhashedPaths(distInfo);
    Set<String> listedPaths = new HashSet<>();
    for (WheelRecordFile.Entry entry :
        WheelRecordFile.parse(content, 2 * files.size() + EXTRA_RECORD_LINES)) {
      String path = entry.path();
      if (!listedPaths.add(path)) {
        addRecordError(entry, "lists '" + path + "' a second time");
      } else if (!files.containsKey(path)) {
        addRecordError(entry, "lists '" + path + "', which " + describeUnknownPath(path));
      } else if (!unhashedPaths.contains(path)) {
        checkHashAndSize(entry);
      } else if (!entry.hash().isEmpty() || !entry.size().isEmpty()) {
        addRecordError(entry, "gives '" + path + "' a hash or size, which it cannot know");
      }
    }
    for (String path : files.keySet()) {
      boolean isSignature =
          unhashedPaths.contains(path) && !path.equals(WheelRecordFile.path(distInfo));
      errors.addIf(!isSignature && !listedPaths.contains(path), path, "is not listed in RECORD");
    }
  }

  private static String describeUnknownPath(String path) {
    boolean hasParentSegment = List.of(path.split("[/\\\\]", -1)).contains("..");
    boolean isAbsolute =
        path.startsWith("/") || path.startsWith("\\") || path.matches("[A-Za-z]:.*");
    return hasParentSegment || isAbsolute ? "lies outside the wheel" : "is not a file of the wheel";
  }

  private void checkHashAndSize(WheelRecordFile.Entry entry) {
    Matcher hashMatcher = HASH_PATTERN.matcher(entry.hash());
    long size = Objects.requireNonNull(files.get(entry.path())).size();
    if (entry.hash().isEmpty()) {
      addRecordError(entry, "gives no hash of '" + entry.path() + "'");
    } else if (!hashMatcher.matches()) {
      addRecordError(entry, "'" + entry.hash() + "' is not a hash by sha256, sha384 or sha512");
    } else if (!hashMatcher
        .group(2)
        .equals(WheelRecordFile.encodeHash(computeHash(entry.path(), hashMatcher.group(1))))) {
      errors.add(entry.path(), "its content does not have the hash that RECORD gives");
    } else if (!entry.size().isEmpty() && Long.parseLong(entry.size()) != size) {
      errors.add(entry.path(), "is of " + size + " bytes, but RECORD says " + entry.size());
    }
  }

  private byte[] computeHash(String path, String algorithm) {
    if (algorithm.equals("sha256")) {
      return HexFormat.of().parseHex(Objects.requireNonNull(files.get(path)).hash());
    }
    MessageDigest digest = Digest.newMessageDigest(algorithm);
    ZipMember member = Objects.requireNonNull(membersByPath.get(path));
    OutputStream out = new DigestOutputStream(OutputStream.nullOutputStream(), digest);
    long _ = read(member, in -> in.transferTo(out));
    return digest.digest();
  }

  private void addRecordError(WheelRecordFile.Entry entry, String message) {
    errors.add(WheelRecordFile.path(distInfo), "line " + entry.line() + " " + message);
  }

  public Path file() {
    return file;
  }

  public WheelName name() {
    return name;
  }

  /// Returns the name of the `.dist-info` folder.
  public String distInfo() {
    return distInfo;
  }

  /// Returns all ZIP entries in archive order, including folders.
  public List<ZipMember> members() {
    return archive.members();
  }

  /// Returns the regular files in archive order.
  public List<WheelMember> regularFiles() {
    return members().stream()
        .flatMap(member -> Stream.ofNullable(scannedMembers.get(member.name())))
        .toList();
  }

  /// Returns the digest of every file, including RECORD, sorted bytewise by path.
  public SortedMap<String, Digest> files() {
    return files;
  }

  public InputStream read(ZipMember member) {
    byte[] content = contentCache.get(member.name());
    return content == null ? archive.read(member) : new ByteArrayInputStream(content);
  }

  /// Returns true if the wheel is platform-independent: its root is `purelib`, no tag names a
  /// platform, and it contains no machine code.
  public boolean isPure() {
    return isTaggedPure() && nativeFiles().isEmpty();
  }

  private boolean isTaggedPure() {
    return rootIsPurelib && name.isForAnyPlatform();
  }

  /// Returns the files that contain machine code, judged by file extension or ELF header.
  public SortedMap<String, Digest> nativeFiles() {
    SortedMap<String, Digest> nativeFiles = new TreeMap<>(WheelRecordFile.UTF8_ORDER);
    scannedMembers.values().stream()
        .filter(WheelMember::isElfOrUnversionedLibrary)
        .forEach(member -> nativeFiles.put(member.path(), member.digest()));
    return nativeFiles;
  }

  /// Returns messages for the user about problems that do not make the wheel invalid.
  public List<String> warnings() {
    Optional<String> nativeFile =
        isTaggedPure() ? nativeFiles().keySet().stream().findFirst() : Optional.empty();
    return Stream.concat(
            nativeFile.stream()
                .map(path -> "is tagged as pure Python, but contains machine code: " + path),
            Stream.concat(abi3MismatchWarning().stream(), cpuSpecificCodeWarning().stream()))
        .toList();
  }

  /// Returns a warning if an abi3 wheel contains an extension module that only one CPython version
  /// loads.
  private Optional<String> abi3MismatchWarning() {
    if (!name.tags().stream().allMatch(tag -> tag.abi().equals("abi3"))) {
      return Optional.empty();
    }
    return files.keySet().stream()
        .filter(path -> VERSIONED_EXTENSION_PATTERN.matcher(path).find())
        .findFirst()
        .map(path -> "is tagged abi3, but contains a module for one Python version only: " + path);
  }

  /// Returns a warning for the first file that was compiled for the build machine's CPU.
  private Optional<String> cpuSpecificCodeWarning() {
    for (WheelMember member : regularFiles()) {
      Optional<String> cpuFlag =
          member.isElf() ? read(member.entry(), CpuSpecificCodeDetector::detect) : Optional.empty();
      if (cpuFlag.isPresent()) {
        return Optional.of(
            member.path()
                + " was compiled for the processor of this machine (its debug information has "
                + cpuFlag.get()
                + "): it may crash on other machines");
      }
    }
    return Optional.empty();
  }

  public void requireRelease(ProjectName project, Version version) {
    WheelErrorCollector mismatches = new WheelErrorCollector(file.toString());
    mismatches.addIf(
        !name.name().equals(project), "", "is a wheel of " + name.name() + ", not " + project);
    mismatches.addIf(
        !name.release().isBuildOf(new Release(name.name(), version)),
        "",
        "is of version " + name.version() + ", not " + version);
    mismatches.throwIfAny();
  }

  @Override
  public void close() {
    archive.close();
  }

  /// Returns the RECORD of the installed wheel, including the files that the installer adds.
  public byte[] installedRecord(Map<String, Digest> installerFiles) {
    SortedMap<String, Digest> installedFiles = new TreeMap<>(files);
    installedFiles.putAll(installerFiles);
    return WheelRecordFile.renderCanonical(distInfo, installedFiles);
  }

  /// Reads METADATA, WHEEL or `entry_points.txt` from `.dist-info`. Returns an empty array if the
  /// file is missing.
  ///
  /// Do not pass other file names. This method reads at most 16 MiB, and only these three files
  /// were validated to fit.
  public byte[] readDistInfoFile(String fileName) {
    ZipMember member = membersByPath.get(distInfo + "/" + fileName);
    return member == null ? new byte[0] : read(member, in -> in.readNBytes(MAX_METADATA_BYTES));
  }

  /// Hashes a file, and caches its content if there is room.
  private void scanMember(ZipMember entry) {
    if (entry.size() < freeCacheBytes) {
      contentCache.put(entry.name(), read(entry, InputStream::readAllBytes));
      freeCacheBytes -= entry.size();
    }
    WheelMember member = read(entry, in -> WheelMember.read(entry, in));
    scannedMembers.put(member.path(), member);
    files.put(member.path(), member.digest());
  }
}
