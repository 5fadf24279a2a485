package org.asaman.formats.wheel;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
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
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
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

/// A wheel that agrees with itself: file name, METADATA, WHEEL and RECORD say the same, and RECORD
/// fits the content.
///
/// Opening a wheel checks all this, and refuses everything else.
public final class ValidatedWheel implements AutoCloseable {
  private static final Pattern ONE_PYTHON =
      Pattern.compile("\\.(?:cpython-[0-9]+[a-z]*-[^/.]*\\.so|cp[0-9]+-[^/.]*\\.pyd)$");

  private static final Pattern NATIVE = Pattern.compile("\\.(?:so|pyd|dylib|dll)$");

  /// METADATA holds a whole read-me; nothing honest comes near this.
  private static final int MOST_TEXT = 16 << 20;

  /// RECORD has a line for each member.
  private static final int MOST_RECORD = 64 << 20;

  /// So many wrong lines can be told one by one, however few files there are.
  private static final int MORE_LINES = 1000;

  /// A hash in RECORD; MD5 and SHA-1 prove nothing any more.
  private static final Pattern HASH = Pattern.compile("(?s)(sha256|sha384|sha512)=(.*)");

  /// The most content that [#openToRewrite] keeps in memory.
  private static final int MOST_KEPT = 8 << 20;

  private final Path file;
  private final WheelName name;
  private final ZipArchive archive;
  private final WheelErrorCollector faults;
  private final String distInfo;
  private final Map<String, ZipMember> byPath;
  private final SortedMap<String, Digest> files = new TreeMap<>(RecordFile.BYTEWISE);
  private final Set<String> elfFiles = new HashSet<>();
  private final Map<String, byte[]> kept = new HashMap<>();
  private long room;
  private boolean rootIsPurelib;

  private ValidatedWheel(Path file, WheelName name, ZipArchive archive, long room) {
    this.room = room;
    this.file = file;
    this.name = name;
    this.archive = archive;
    this.faults = new WheelErrorCollector(file.toString());
    this.distInfo = new WheelLayout(name, archive.members(), faults).check();
    this.byPath =
        archive.members().stream()
            .filter(ZipMember::isRegularFile)
            .collect(Collectors.toMap(ZipMember::name, Function.identity()));
    check();
    faults.throwIfAny();
  }

  /// Reads and checks all that stands in the wheel itself; what is wrong is reported together.
  public static ValidatedWheel open(Path file, ArchiveLimits limits) {
    return open(file, nameOf(file), limits);
  }

  /// The same for a file that is stored under another name.
  public static ValidatedWheel open(Path file, WheelName name, ArchiveLimits limits) {
    return open(file, name, limits, 0);
  }

  /// The same for a wheel that is read again at once. Files that fit in memory are inflated only
  /// once.
  public static ValidatedWheel openToRewrite(Path file, ArchiveLimits limits) {
    return open(file, nameOf(file), limits, MOST_KEPT);
  }

  private static ValidatedWheel open(Path file, WheelName name, ArchiveLimits limits, long room) {
    try {
      ZipArchive archive = ZipArchive.open(file, limits);
      try {
        return new ValidatedWheel(file, name, archive, room);
      } catch (RuntimeException e) {
        archive.close();
        throw e;
      }
    } catch (AsamanException e) {
      throw e.problem() instanceof Problem.BadArchive(String archive, String member, String what)
          ? new AsamanException(new Problem.BadWheel(archive, member, what), e)
          : e;
    }
  }

  private static WheelName nameOf(Path file) {
    try {
      return WheelName.of(file);
    } catch (IllegalArgumentException e) {
      throw new AsamanException(
          new Problem.BadWheel(file.toString(), "", String.valueOf(e.getMessage())), e);
    }
  }

  private void check() {
    DistInfoValidator texts = new DistInfoValidator(name, faults);
    String entryPoints = distInfo + "/entry_points.txt";
    check(distInfo + "/METADATA", MOST_TEXT, texts::checkMetadata);
    check(
        distInfo + "/WHEEL",
        MOST_TEXT,
        (path, content) -> rootIsPurelib = texts.checkWheel(path, content));
    if (byPath.containsKey(entryPoints)) {
      check(entryPoints, MOST_TEXT, texts::checkEntryPoints);
    }
    byPath.forEach((path, member) -> files.put(path, read(member, in -> digest(member, in))));
    check(RecordFile.path(distInfo), MOST_RECORD, (_, content) -> checkRecord(content));
  }

  /// Has a file looked at that must be there; a fault if it cannot be read.
  private void check(String path, int most, BiConsumer<String, byte[]> reader) {
    ZipMember member = byPath.get(path);
    if (member == null) {
      faults.add(path, "is missing");
      return;
    }
    if (member.size() > most) {
      faults.add(path, "is of " + member.size() + " bytes; more than " + most + " are not read");
      return;
    }
    try {
      reader.accept(path, read(member, InputStream::readAllBytes));
    } catch (IllegalArgumentException e) {
      faults.add(path, String.valueOf(e.getMessage()));
    }
  }

  private <T> T read(ZipMember member, IOFunction<InputStream, T> reader) {
    return ExceptionTranslator.read(file, () -> read(member), reader);
  }

  /// Compares RECORD with the files of the wheel: all of them listed, nothing else, each with its
  /// right hash and size.
  private void checkRecord(byte[] content) {
    Set<String> withoutHash = RecordFile.withoutHash(distInfo);
    Set<String> listed = new HashSet<>();
    for (RecordFile.Entry entry : RecordFile.parse(content, 2 * files.size() + MORE_LINES)) {
      String path = entry.path();
      if (!listed.add(path)) {
        wrong(entry, "lists '" + path + "' a second time");
      } else if (!files.containsKey(path)) {
        wrong(entry, "lists '" + path + "', which " + whereabouts(path));
      } else if (!withoutHash.contains(path)) {
        checkHashAndSize(entry);
      } else if (!entry.hash().isEmpty() || !entry.size().isEmpty()) {
        wrong(entry, "gives '" + path + "' a hash or size, which it cannot know");
      }
    }
    for (String path : files.keySet()) {
      boolean signature = withoutHash.contains(path) && !path.equals(RecordFile.path(distInfo));
      faults.addIf(!signature && !listed.contains(path), path, "is not listed in RECORD");
    }
  }

  private static String whereabouts(String path) {
    boolean climbs = List.of(path.split("[/\\\\]", -1)).contains("..");
    boolean absolute = path.startsWith("/") || path.startsWith("\\") || path.matches("[A-Za-z]:.*");
    return climbs || absolute ? "lies outside the wheel" : "is not a file of the wheel";
  }

  private void checkHashAndSize(RecordFile.Entry entry) {
    Matcher hash = HASH.matcher(entry.hash());
    long size = Objects.requireNonNull(files.get(entry.path())).size();
    if (entry.hash().isEmpty()) {
      wrong(entry, "gives no hash of '" + entry.path() + "'");
    } else if (!hash.matches()) {
      wrong(entry, "'" + entry.hash() + "' is not a hash by sha256, sha384 or sha512");
    } else if (!hash.group(2).equals(RecordFile.base64(hash(entry.path(), hash.group(1))))) {
      faults.add(entry.path(), "its content does not have the hash that RECORD gives");
    } else if (!entry.size().isEmpty() && Long.parseLong(entry.size()) != size) {
      faults.add(entry.path(), "is of " + size + " bytes, but RECORD says " + entry.size());
    }
  }

  private byte[] hash(String path, String algorithm) {
    if (algorithm.equals("sha256")) {
      return HexFormat.of().parseHex(Objects.requireNonNull(files.get(path)).hash());
    }
    MessageDigest digest = Digest.by(algorithm);
    ZipMember member = Objects.requireNonNull(byPath.get(path));
    OutputStream out = new DigestOutputStream(OutputStream.nullOutputStream(), digest);
    long _ = read(member, in -> in.transferTo(out));
    return digest.digest();
  }

  private void wrong(RecordFile.Entry entry, String what) {
    faults.add(RecordFile.path(distInfo), "line " + entry.line() + " " + what);
  }

  public Path file() {
    return file;
  }

  public WheelName name() {
    return name;
  }

  /// The name of the `.dist-info` folder.
  public String distInfo() {
    return distInfo;
  }

  /// The members as the archive has them, folders included.
  public List<ZipMember> members() {
    return archive.members();
  }

  /// The digest of every file by its path, RECORD included, in bytewise order.
  public SortedMap<String, Digest> files() {
    return files;
  }

  public InputStream read(ZipMember member) {
    byte[] content = kept.get(member.name());
    return content == null ? archive.read(member) : new ByteArrayInputStream(content);
  }

  /// Whether the wheel is the same for every machine: all of it is `purelib`, no tag names a
  /// platform, and it holds no machine code.
  public boolean isPure() {
    return callsItselfPure() && machineCode().isEmpty();
  }

  private boolean callsItselfPure() {
    return rootIsPurelib && name.isForAnyPlatform();
  }

  /// The files with machine code, by their names or their first bytes.
  public SortedMap<String, Digest> machineCode() {
    SortedMap<String, Digest> found = new TreeMap<>(files);
    found.keySet().removeIf(path -> !hasNativeName(path) && !elfFiles.contains(path));
    return found;
  }

  private static boolean hasNativeName(String path) {
    return NATIVE
        .matcher(path)
        .region(Math.max(0, path.lastIndexOf('.')), path.length())
        .lookingAt();
  }

  /// What is odd, but no reason to refuse: sentences for the user.
  public List<String> remarks() {
    Optional<String> binary =
        callsItselfPure() ? machineCode().keySet().stream().findFirst() : Optional.empty();
    return Stream.concat(
            binary.stream()
                .map(path -> "is tagged as pure Python, but contains machine code: " + path),
            Stream.concat(forOnePython().stream(), ownProcessor().stream()))
        .toList();
  }

  /// The first module that CPython of one version alone loads, in a wheel for many.
  private Optional<String> forOnePython() {
    if (!name.tags().stream().allMatch(tag -> tag.abi().equals("abi3"))) {
      return Optional.empty();
    }
    return files.keySet().stream()
        .filter(path -> ONE_PYTHON.matcher(path).find())
        .findFirst()
        .map(path -> "is tagged abi3, but contains a module for one Python version only: " + path);
  }

  /// The first file that was compiled for the processor of the machine that built it.
  private Optional<String> ownProcessor() {
    for (ZipMember member : members()) {
      Optional<String> processor =
          elfFiles.contains(member.name()) ? read(member, CpuSpecificCodeDetector::of) : Optional.empty();
      if (processor.isPresent()) {
        return Optional.of(
            member.name()
                + " was compiled for the processor of this machine (its debug information has "
                + processor.get()
                + "): it may crash on other machines");
      }
    }
    return Optional.empty();
  }

  public void checkRequested(ProjectName project, Version version) {
    WheelErrorCollector others = new WheelErrorCollector(file.toString());
    others.addIf(
        !name.name().equals(project), "", "is a wheel of " + name.name() + ", not " + project);
    others.addIf(
        !name.release().isBuildOf(new Release(name.name(), version)),
        "",
        "is of version " + name.version() + ", not " + version);
    others.throwIfAny();
  }

  @Override
  public void close() {
    archive.close();
  }

  /// The RECORD of the installed wheel, with the files that an installer adds.
  public byte[] installedRecord(Map<String, Digest> added) {
    SortedMap<String, Digest> all = new TreeMap<>(files);
    all.putAll(added);
    return RecordFile.canonical(distInfo, all);
  }

  /// The content of METADATA or entry_points.txt, whose sizes were checked; empty if there is none.
  public byte[] info(String name) {
    ZipMember member = byPath.get(distInfo + "/" + name);
    return member == null ? new byte[0] : read(member, in -> in.readNBytes(MOST_TEXT));
  }

  /// Hashes a member, and notes on the way whether it is machine code.
  private Digest digest(ZipMember member, InputStream content) throws IOException {
    boolean keeps = member.size() < room;
    byte[] start = content.readNBytes(keeps ? Integer.MAX_VALUE : 4);
    if (CpuSpecificCodeDetector.isElf(new ByteArrayInputStream(start))) {
      elfFiles.add(member.name());
    }
    if (keeps) {
      room -= start.length;
      kept.put(member.name(), start);
      return Digest.of(start);
    }
    return Digest.copy(
        new SequenceInputStream(new ByteArrayInputStream(start), content),
        OutputStream.nullOutputStream());
  }
}
