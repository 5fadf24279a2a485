package org.asaman.formats.archive;

import static org.asaman.formats.archive.HostileArchiveCase.zip;
import static org.asaman.formats.archive.HostileTarCases.limits;
import static org.asaman.formats.archive.ZipBuilder.allocateLittleEndian;
import static org.asaman.formats.archive.ZipBuilder.entry;
import static org.asaman.formats.archive.ZipBuilder.extraField;
import static org.asaman.formats.archive.ZipBuilder.folder;
import static org.asaman.formats.archive.ZipBuilder.symlink;
import static org.asaman.formats.archive.ZipBuilder.zip;
import static org.asaman.formats.archive.ZipBuilder.zip64Field;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.asaman.formats.archive.ZipBuilder.Entry;

/// Malicious or malformed ZIP archives that the reader must reject, one for each attack.
final class HostileZipCases {
  private static final String PATH_A = "p-1/a";
  private static final String PATH_B = "p-1/b";
  private static final String HEADER_MISMATCH_ERROR = "local header that differs";

  private HostileZipCases() {}

  static Stream<HostileArchiveCase> all() {
    return Stream.of(
            pathCases(),
            duplicateCases(),
            symlinkCases(),
            memberTypeCases(),
            headerMismatchCases(),
            layoutCases(),
            extraFieldCases(),
            zip64Cases(),
            contentCases(),
            dataDescriptorCases(),
            limitCases())
        .flatMap(List::stream);
  }

  private static List<HostileArchiveCase> pathCases() {
    String traversalError = "climbs out";
    String absolutePathError = "is an absolute path";
    String badCharacterError = "has a backslash, NUL or control character";
    Entry invalidUtf8 = entry(PATH_A).utf8();
    invalidUtf8.name[4] = (byte) 0xff;
    Entry missingUtf8Flag = entry(PATH_A);
    missingUtf8Flag.name[4] = (byte) 0xfc;
    Entry overlongUtf8 = entry("p-1/abc").utf8();
    overlongUtf8.name[4] = (byte) 0xc0;
    overlongUtf8.name[5] = (byte) 0xaf;
    String deepPath = "d/".repeat(101) + "a";
    return List.of(
        zip("absolute name", zip().file("/etc/passwd"), "/etc/passwd", absolutePathError),
        zip("climbing name", zip().file("../a"), "../a", traversalError),
        zip(
            "climbing name in the middle",
            zip().file("p-1/../../a"),
            "p-1/../../a",
            traversalError),
        zip("climbing folder", zip().add(folder("p-1/../")), "p-1/..", traversalError),
        zip("dot at the start", zip().file("./p-1/a"), "./p-1/a", "has a part '.'"),
        zip("empty part", zip().file("p-1//a"), "p-1//a", "has an empty part"),
        zip("empty name", zip().file(""), "", "has no name"),
        zip("folder named slash", zip().add(folder("/")), "", "has no name"),
        zip("backslash", zip().file("p-1\\a"), "p-1\\a", badCharacterError),
        zip("climbing with backslashes", zip().file("..\\..\\a"), "..\\..\\a", badCharacterError),
        zip("drive letter", zip().file("C:/a"), "C:/a", "drive letter"),
        zip("NUL in the name", zip().file("p-1/a.py\0.txt"), "p-1/a.py\0.txt", badCharacterError),
        zip("line feed in the name", zip().file("p-1/a\n"), "p-1/a\n", badCharacterError),
        zip("terminal escape", zip().file("p-1/\u001b[2J"), "p-1/\u001b[2J", badCharacterError),
        zip("name that is not UTF-8", zip().add(invalidUtf8), "p-1/\ufffd", "that is not UTF-8"),
        zip(
            "name of an unnamed charset",
            zip().add(missingUtf8Flag),
            "p-1/\ufffd",
            "not said to be UTF-8"),
        zip("overlong slash", zip().add(overlongUtf8), "p-1/\ufffd\ufffdc", "that is not UTF-8"),
        zip(
            "long part",
            zip().file("p-1/" + "x".repeat(256)),
            "p-1/" + "x".repeat(256),
            "longer than 255"),
        zip(
            "long path",
            zip().file(("x".repeat(200) + "/").repeat(21) + "a"),
            "x".repeat(60) + "...",
            "longer than 4096"),
        zip("deep path", zip().file(deepPath), deepPath, "nested more than 100"));
  }

  private static List<HostileArchiveCase> duplicateCases() {
    String duplicateError = "appears more than once";
    String collisionError = "only in case or Unicode form";
    return List.of(
        zip(
            "other content in the last copy",
            zip().file(PATH_A).file(PATH_A).add(entry(PATH_A, "x")),
            PATH_A,
            duplicateError),
        zip(
            "same file twice with other content",
            zip().file(PATH_A).add(entry(PATH_A, "x")),
            PATH_A,
            duplicateError),
        zip("same folder twice", zip().add(folder("p-1/"), folder("p-1/")), "p-1", duplicateError),
        zip("file, then folder", zip().file(PATH_A).add(folder("p-1/a/")), PATH_A, duplicateError),
        zip("folder, then file", zip().add(folder("p-1/a/")).file(PATH_A), PATH_A, duplicateError),
        zip(
            "file under a file",
            zip().file(PATH_A).file("p-1/a/b"),
            "p-1/a/b",
            "lies under a file"),
        zip(
            "implied folder, then file",
            zip().file("p-1/a/b").file(PATH_A),
            PATH_A,
            duplicateError),
        zip("same but for case", zip().file(PATH_A).file("P-1/a"), "P-1/a", collisionError),
        zip(
            "same but for folding",
            zip().add(entry("p-1/\u00df").utf8()).file("p-1/SS"),
            "p-1/SS",
            collisionError),
        zip(
            "same but for composition",
            zip().add(entry("p-1/\u00e9").utf8(), entry("p-1/e\u0301").utf8()),
            "p-1/e\u0301",
            collisionError));
  }

  private static List<HostileArchiveCase> symlinkCases() {
    String escapeError = "may leave its tree";
    Entry nonUtf8Symlink = symlink(PATH_A, "b");
    nonUtf8Symlink.content[0] = (byte) 0xff;
    return List.of(
        zip("absolute link", zip().add(symlink(PATH_A, "/etc")), PATH_A, "absolute path"),
        zip("climbing link", zip().add(symlink(PATH_A, "../../etc")), PATH_A, escapeError),
        zip(
            "link that climbs late",
            zip().add(symlink("p-1/d/a", "b/../../../etc")),
            "p-1/d/a",
            escapeError),
        zip("link of the top folder", zip().add(symlink("p-1", "..")), "p-1", escapeError),
        zip("empty link", zip().add(symlink(PATH_A, "")), PATH_A, "empty or malformed target"),
        zip(
            "link with a NUL",
            zip().add(symlink(PATH_A, "b\0c")),
            PATH_A,
            "empty or malformed target"),
        zip("link that is not UTF-8", zip().add(nonUtf8Symlink), PATH_A, "malformed target"),
        zip("very long link", zip().add(symlink(PATH_A, "../".repeat(2000))), PATH_A, "too long"),
        zip(
            "file through a link",
            zip().add(symlink("p-1/d", "e")).file("p-1/d/a"),
            "p-1/d/a",
            "lies under a link"),
        zip(
            "file through a later link",
            zip().file("p-1/d/a").add(symlink("p-1/d", "e")),
            "p-1/d",
            "appears more than once"));
  }

  private static List<HostileArchiveCase> memberTypeCases() {
    String deviceError = "is a device, FIFO or socket";
    String typeMismatchError = "has a type that does not fit its name";
    return List.of(
        zip("character device", zip().add(entry(PATH_A).mode(0020644)), PATH_A, deviceError),
        zip("block device", zip().add(entry(PATH_A).mode(0060644)), PATH_A, deviceError),
        zip("FIFO", zip().add(entry(PATH_A).mode(0010644)), PATH_A, deviceError),
        zip("socket", zip().add(entry(PATH_A).mode(0140644)), PATH_A, deviceError),
        zip("type of no file", zip().add(entry(PATH_A).mode(0170644)), PATH_A, deviceError),
        zip(
            "file with a folder's mode",
            zip().add(entry(PATH_A).mode(0040755)),
            PATH_A,
            typeMismatchError),
        zip(
            "folder with a file's mode",
            zip().add(folder("p-1/a/").mode(0100644)),
            PATH_A,
            typeMismatchError),
        zip(
            "folder with a link's mode",
            zip().add(folder("p-1/a/").mode(0120777)),
            PATH_A,
            typeMismatchError),
        zip(
            "folder with content",
            zip().add(entry("p-1/a/").mode(0040755)),
            PATH_A,
            "is a folder with content"));
  }

  private static List<HostileArchiveCase> headerMismatchCases() {
    return List.of(
        zip(
            "other name in the local header",
            zip().add(entry(PATH_A).patchLocal(header -> header.put(34, (byte) 'b'))),
            PATH_A,
            HEADER_MISMATCH_ERROR),
        zip(
            "shorter name in the local header",
            zip().add(entry(PATH_A).patchLocal(header -> header.putShort(26, (short) 4))),
            PATH_A,
            HEADER_MISMATCH_ERROR),
        zip(
            "longer name in the local header",
            zip().add(entry(PATH_A).patchLocal(header -> header.putShort(26, (short) 9))),
            PATH_A,
            "overlaps"),
        zip(
            "other size in the local header",
            zip().add(entry(PATH_A).patchLocal(header -> header.putInt(22, 1))),
            PATH_A,
            HEADER_MISMATCH_ERROR),
        zip(
            "other packed size in the local header",
            zip().add(entry(PATH_A).patchLocal(header -> header.putInt(18, 1))),
            PATH_A,
            HEADER_MISMATCH_ERROR),
        zip(
            "no sizes in the local header",
            zip().add(entry(PATH_A).patchLocal(header -> header.putInt(18, 0).putInt(22, 0))),
            PATH_A,
            HEADER_MISMATCH_ERROR),
        zip(
            "other CRC in the local header",
            zip().add(entry(PATH_A).patchLocal(header -> header.putInt(14, 1))),
            PATH_A,
            HEADER_MISMATCH_ERROR),
        zip(
            "other method in the local header",
            zip().add(entry(PATH_A).patchLocal(header -> header.putShort(8, (short) 0))),
            PATH_A,
            HEADER_MISMATCH_ERROR),
        zip(
            "other flags in the local header",
            zip().add(entry(PATH_A).patchLocal(header -> header.putShort(6, (short) 2))),
            PATH_A,
            HEADER_MISMATCH_ERROR),
        zip(
            "encryption in the local header only",
            zip().add(entry(PATH_A).patchLocal(header -> header.putShort(6, (short) 1))),
            PATH_A,
            HEADER_MISMATCH_ERROR),
        zip(
            "descriptor in the local header only",
            zip().add(entry(PATH_A).patchLocal(header -> header.putShort(6, (short) 8))),
            PATH_A,
            HEADER_MISMATCH_ERROR),
        zip(
            "other time in the local header",
            zip().add(entry(PATH_A).patchLocal(header -> header.putShort(10, (short) 9))),
            PATH_A,
            HEADER_MISMATCH_ERROR),
        zip(
            "other date in the local header",
            zip().add(entry(PATH_A).patchLocal(header -> header.putShort(12, (short) 33))),
            PATH_A,
            HEADER_MISMATCH_ERROR),
        zip(
            "no signature of the local header",
            zip().file(PATH_A).add(entry(PATH_B).patchLocal(header -> header.putInt(0, 0))),
            PATH_B,
            "has no local header"),
        zip(
            "central entry without a local header",
            zip().file(PATH_A).add(modify(entry(PATH_B), entry -> entry.hasLocalHeader = false)),
            PATH_B,
            "overlaps"),
        zip(
            "two central entries of one local header",
            zip()
                .file(PATH_A)
                .add(
                    modify(
                        entry(PATH_B).patchCentral(header -> header.putInt(42, 0)),
                        entry -> entry.hasLocalHeader = false)),
            PATH_A,
            "overlaps"),
        zip(
            "local header without a central entry",
            zip().file(PATH_A).add(modify(entry(PATH_B), entry -> entry.hasCentralHeader = false)),
            "",
            "hidden bytes before its central directory"),
        zip(
            "local header in the middle without a central entry",
            zip()
                .file(PATH_A)
                .add(modify(entry(PATH_B), entry -> entry.hasCentralHeader = false))
                .file("p-1/c"),
            "p-1/c",
            "hidden bytes before it"),
        zip(
            "first local header without a central entry",
            zip().add(modify(entry(PATH_B), entry -> entry.hasCentralHeader = false)).file(PATH_A),
            PATH_A,
            "hidden bytes before it"));
  }

  private static Entry modify(Entry entry, Consumer<Entry> change) {
    change.accept(entry);
    return entry;
  }

  private static List<HostileArchiveCase> layoutCases() {
    String hiddenBytesError = "hidden bytes before it";
    String layoutError = "bytes between, before or after its parts";
    String trailingBytesError = "comment or other bytes after the end";
    String multiDiskError = "one part of a zip archive in several files";
    byte[] junk = "hidden".getBytes(StandardCharsets.US_ASCII);
    byte[] validZip = zip().file(PATH_A).build();
    byte[] concatenatedZips = concat(validZip, validZip);
    byte[] concatenatedWithOffset =
        concat(
            validZip,
            zip()
                .file(PATH_B)
                .patchEndRecord(
                    endRecord -> endRecord.putInt(16, endRecord.getInt(16) + validZip.length))
                .build());
    return List.of(
        zip(
            "bytes between members",
            zip().file(PATH_A).add(modify(entry(PATH_B), entry -> entry.leadingBytes = junk)),
            PATH_B,
            hiddenBytesError),
        zip(
            "bytes after a member",
            zip().add(modify(entry(PATH_A), entry -> entry.trailingBytes = junk)).file(PATH_B),
            PATH_B,
            hiddenBytesError),
        zip(
            "bytes before the central directory",
            zip().file(PATH_A).beforeDirectory(junk),
            "",
            "hidden bytes before its central directory"),
        zip(
            "bytes after the central directory",
            zip().file(PATH_A).beforeEnd(junk),
            "",
            layoutError),
        zip("bytes after the end", concat(validZip, junk), "", trailingBytesError),
        zip("NULs after the end", concat(validZip, new byte[40]), "", trailingBytesError),
        zip("a second archive after the end", concatenatedZips, "", layoutError),
        zip(
            "a second archive that counts the first",
            concatenatedWithOffset,
            PATH_B,
            HEADER_MISMATCH_ERROR),
        zip("comment", zip().file(PATH_A).comment(junk), "", trailingBytesError),
        zip("comment that holds an archive", zip().file(PATH_A).comment(validZip), "", layoutError),
        zip(
            "comment shorter than it says",
            zip().file(PATH_A).patchEndRecord(endRecord -> endRecord.putShort(20, (short) 9)),
            "",
            trailingBytesError),
        zip(
            "member's comment",
            zip().add(modify(entry(PATH_A), entry -> entry.centralComment = junk)),
            PATH_A,
            "has a comment"),
        zip(
            "another local header at the start",
            zip()
                .add(
                    modify(
                        entry(PATH_A), entry -> entry.leadingBytes = Arrays.copyOf(validZip, 60))),
            PATH_A,
            hiddenBytesError),
        zip(
            "cut in the end record",
            Arrays.copyOf(validZip, validZip.length - 1),
            "",
            "is not a zip archive"),
        zip(
            "cut in the central directory",
            Arrays.copyOf(validZip, validZip.length - 30),
            "",
            "is not a zip archive"),
        zip("cut after the first member", Arrays.copyOf(validZip, 50), "", "is not a zip archive"),
        zip("first bytes only", Arrays.copyOf(validZip, 4), "", "is not a zip archive"),
        zip(
            "fewer members than there are",
            zip()
                .file(PATH_A)
                .file(PATH_B)
                .patchEndRecord(
                    endRecord -> endRecord.putShort(8, (short) 1).putShort(10, (short) 1)),
            "",
            "more in its central directory"),
        zip(
            "more members than there are",
            zip()
                .file(PATH_A)
                .patchEndRecord(
                    endRecord -> endRecord.putShort(8, (short) 2).putShort(10, (short) 2)),
            "",
            "central directory that is too short"),
        zip(
            "other counts on this disk",
            zip().file(PATH_A).patchEndRecord(endRecord -> endRecord.putShort(8, (short) 0)),
            "",
            multiDiskError),
        zip(
            "second disk",
            zip().file(PATH_A).patchEndRecord(endRecord -> endRecord.putShort(4, (short) 1)),
            "",
            multiDiskError),
        zip(
            "central directory on another disk",
            zip().file(PATH_A).patchEndRecord(endRecord -> endRecord.putShort(6, (short) 1)),
            "",
            multiDiskError),
        zip(
            "member on another disk",
            zip().add(entry(PATH_A).patchCentral(header -> header.putShort(34, (short) 1))),
            PATH_A,
            "lies in another file"),
        zip(
            "central directory too early",
            zip().file(PATH_A).patchEndRecord(endRecord -> endRecord.putInt(16, 0)),
            "",
            layoutError),
        zip(
            "central directory too late",
            zip().file(PATH_A).patchEndRecord(endRecord -> endRecord.putInt(16, 100_000)),
            "",
            layoutError),
        zip(
            "central directory too large",
            zip().file(PATH_A).patchEndRecord(endRecord -> endRecord.putInt(12, 0x7fffffff)),
            "",
            layoutError),
        zip(
            "central directory too small",
            zip().file(PATH_A).patchEndRecord(endRecord -> endRecord.putInt(12, 46)),
            "",
            layoutError),
        zip(
            "no signature in the central directory",
            zip().add(entry(PATH_A).patchCentral(header -> header.putInt(0, 0))),
            "",
            "malformed central directory"),
        zip(
            "name past the central directory",
            zip().add(entry(PATH_A).patchCentral(header -> header.putShort(28, (short) 6000))),
            "",
            "central directory that is too short"),
        zip(
            "offset past the end",
            zip().add(entry(PATH_A).patchCentral(header -> header.putInt(42, 0x7fffffff))),
            PATH_A,
            hiddenBytesError),
        zip(
            "offset in the middle",
            zip().file(PATH_A).add(entry(PATH_B).patchCentral(header -> header.putInt(42, 20))),
            PATH_A,
            "overlaps"),
        zip("member inside another's content", zipWithOverlappingMembers(), PATH_A, "overlaps"),
        zip(
            "packed size past the next member",
            zip()
                .add(
                    entry(PATH_A)
                        .patchHeaders(
                            header -> header.putInt(18, 4000), header -> header.putInt(20, 4000)))
                .file(PATH_B),
            PATH_A,
            "overlaps"));
  }

  /// Returns a ZIP archive whose second member lies inside the content of the first. Some zip bombs
  /// overlap their members this way.
  private static byte[] zipWithOverlappingMembers() {
    byte[] innerZip = zip().file(PATH_B).build();
    byte[] innerMember = Arrays.copyOf(innerZip, innerZip.length - 22 - 46 - PATH_B.length());
    Entry outerEntry = new Entry(PATH_A, innerMember).stored();
    return zip()
        .add(
            outerEntry,
            modify(
                entry(PATH_B).patchCentral(header -> header.putInt(42, 30 + PATH_A.length())),
                entry -> entry.hasLocalHeader = false))
        .build();
  }

  private static List<HostileArchiveCase> extraFieldCases() {
    String malformedError = "malformed extra field";
    byte[] timestampField = extraField(0x5455, new byte[] {1, 0, 0, 0, 0});
    return List.of(
        zip(
            "extra field twice",
            zip().add(entry(PATH_A).extra(concat(timestampField, timestampField))),
            PATH_A,
            "extra field 0x5455 twice"),
        zip(
            "extra field twice in the local header",
            zip()
                .add(
                    modify(
                        entry(PATH_A),
                        entry -> entry.localExtra = concat(timestampField, timestampField))),
            PATH_A,
            "extra field 0x5455 twice"),
        zip(
            "ZIP64 field twice",
            zip().add(entry(PATH_A).extra(concat(zip64Field(1, 2), zip64Field(3, 4)))),
            PATH_A,
            "ZIP64 field that does not fit"),
        zip(
            "Unicode path",
            zip().add(entry(PATH_A).extra(extraField(0x7075, new byte[9]))),
            PATH_A,
            "second name"),
        zip(
            "Unicode path in the local header",
            zip()
                .add(
                    modify(
                        entry(PATH_A),
                        entry -> entry.localExtra = extraField(0x7075, new byte[9]))),
            PATH_A,
            "second name"),
        zip(
            "extra field of one byte",
            zip().add(entry(PATH_A).extra(new byte[1])),
            PATH_A,
            malformedError),
        zip(
            "extra field of three bytes",
            zip().add(entry(PATH_A).extra(new byte[3])),
            PATH_A,
            malformedError),
        zip(
            "extra field past its end",
            zip().add(entry(PATH_A).extra(new byte[] {1, 2, 9, 0, 0})),
            PATH_A,
            malformedError),
        zip(
            "bytes after the extra field",
            zip().add(entry(PATH_A).extra(concat(timestampField, new byte[2]))),
            PATH_A,
            malformedError),
        zip(
            "extra length past the header",
            zip().add(entry(PATH_A).patchLocal(header -> header.putShort(28, (short) 9000))),
            PATH_A,
            "overlaps"));
  }

  private static List<HostileArchiveCase> zip64Cases() {
    String fieldMismatchError = "ZIP64 field that does not fit";
    String missingFieldError = "lacks the ZIP64 field";
    String badEndRecordError = "missing or malformed ZIP64 end record";
    String endMismatchError = "ZIP64 end record that does not fit";
    Consumer<ByteBuffer> markLocalZip64 = header -> header.putInt(18, -1).putInt(22, -1);
    Consumer<ByteBuffer> markCentralZip64 = header -> header.putInt(20, -1).putInt(24, -1);
    Consumer<ByteBuffer> markEndZip64 = endRecord -> endRecord.putInt(16, -1);
    return List.of(
        zip(
            "ZIP64 field without need",
            zip().add(entry(PATH_A).extra(zip64Field(24, 12))),
            PATH_A,
            fieldMismatchError),
        zip(
            "ZIP64 field in the local header without need",
            zip().add(modify(entry(PATH_A), entry -> entry.localExtra = zip64Field(24, 12))),
            PATH_A,
            fieldMismatchError),
        zip(
            "empty ZIP64 field",
            zip().add(entry(PATH_A).extra(zip64Field())),
            PATH_A,
            fieldMismatchError),
        zip(
            "ZIP64 field missing",
            zip().add(entry(PATH_A).patchHeaders(markLocalZip64, markCentralZip64)),
            PATH_A,
            missingFieldError),
        zip(
            "ZIP64 field missing in the local header",
            zip().add(entry(PATH_A).patchLocal(markLocalZip64)),
            PATH_A,
            missingFieldError),
        zip(
            "ZIP64 field too short",
            zip()
                .add(
                    entry(PATH_A)
                        .extra(zip64Field(24))
                        .patchHeaders(markLocalZip64, markCentralZip64)),
            PATH_A,
            fieldMismatchError),
        zip(
            "ZIP64 field too long",
            zip()
                .add(
                    entry(PATH_A)
                        .extra(zip64Field(24, 12, 0, 0))
                        .patchHeaders(markLocalZip64, markCentralZip64)),
            PATH_A,
            fieldMismatchError),
        zip(
            "negative ZIP64 size",
            zip()
                .add(
                    entry(PATH_A)
                        .extra(zip64Field(-1, 12))
                        .patchHeaders(markLocalZip64, markCentralZip64)),
            PATH_A,
            "negative size"),
        zip(
            "negative ZIP64 packed size",
            zip()
                .add(
                    entry(PATH_A)
                        .extra(zip64Field(24, -12))
                        .patchHeaders(markLocalZip64, markCentralZip64)),
            PATH_A,
            "negative size"),
        zip(
            "largest ZIP64 size",
            zip()
                .add(
                    entry(PATH_A)
                        .extra(zip64Field(Long.MAX_VALUE, 12))
                        .patchHeaders(markLocalZip64, markCentralZip64)),
            PATH_A,
            "expands past the limit"),
        zip(
            "largest ZIP64 packed size",
            zip()
                .add(
                    entry(PATH_A)
                        .extra(zip64Field(24, Long.MAX_VALUE))
                        .patchHeaders(markLocalZip64, markCentralZip64)),
            PATH_A,
            "overlaps"),
        zip(
            "ZIP64 sizes that differ",
            zip()
                .add(
                    modify(
                        entry(PATH_A).patchHeaders(markLocalZip64, markCentralZip64),
                        entry -> {
                          entry.localExtra = zip64Field(24, 13);
                          entry.centralExtra = zip64Field(24, entry.compressed.length);
                        })),
            PATH_A,
            HEADER_MISMATCH_ERROR),
        zip(
            "ZIP64 offset elsewhere",
            zip()
                .add(
                    modify(
                        entry(PATH_A).patchCentral(header -> header.putInt(42, -1)),
                        entry -> entry.centralExtra = zip64Field(5000))),
            PATH_A,
            "hidden bytes before it"),
        zip(
            "ZIP64 end record missing",
            zip().file(PATH_A).patchEndRecord(markEndZip64),
            "",
            badEndRecordError),
        zip(
            "ZIP64 end record of nothing",
            zip().file(PATH_A).beforeEnd(new byte[76]).patchEndRecord(markEndZip64),
            "",
            badEndRecordError),
        zip(
            "ZIP64 end record without need",
            zipWithZip64End(_ -> {}, endRecord -> endRecord.putInt(16, -1)),
            "",
            endMismatchError),
        zip(
            "ZIP64 end record that nothing asks for",
            zipWithZip64End(_ -> {}, _ -> {}),
            "",
            "bytes between, before or after its parts"),
        zip(
            "ZIP64 end record of another length",
            zipWithZip64End(records -> records.putLong(4, 60), markEndZip64),
            "",
            badEndRecordError),
        zip(
            "ZIP64 end record on another disk",
            zipWithZip64End(records -> records.putInt(16, 1), markEndZip64),
            "",
            badEndRecordError),
        zip(
            "ZIP64 end record with two counts",
            zipWithZip64End(records -> records.putLong(24, 2), markEndZip64),
            "",
            badEndRecordError),
        zip(
            "ZIP64 end record of another count",
            zipWithZip64End(
                records -> records.putLong(24, 9).putLong(32, 9).putLong(48, 5L << 32),
                markEndZip64),
            "",
            endMismatchError),
        zip(
            "ZIP64 end record past the file",
            zipWithZip64End(records -> records.putLong(48, 5L << 32), markEndZip64),
            "",
            "bytes between, before or after its parts"),
        zip(
            "negative ZIP64 directory",
            zipWithZip64End(
                records -> records.putLong(32, -1).putLong(24, -1),
                endRecord -> endRecord.putShort(8, (short) -1).putShort(10, (short) -1)),
            "",
            endMismatchError),
        zip(
            "ZIP64 locator that points elsewhere",
            zipWithZip64End(records -> records.putLong(64, 0), markEndZip64),
            "",
            badEndRecordError),
        zip(
            "ZIP64 locator of two disks",
            zipWithZip64End(records -> records.putInt(72, 2), markEndZip64),
            "",
            badEndRecordError),
        zip(
            "ZIP64 locator of another disk",
            zipWithZip64End(records -> records.putInt(60, 1), markEndZip64),
            "",
            badEndRecordError));
  }

  /// Builds a ZIP64 archive with one file, and lets the caller corrupt its end records.
  ///
  /// @param zip64Patch modifies the ZIP64 end record and its locator
  /// @param endPatch modifies the regular end record
  private static byte[] zipWithZip64End(
      Consumer<ByteBuffer> zip64Patch, Consumer<ByteBuffer> endPatch) {
    ByteBuffer validZip =
        ByteBuffer.wrap(zip().file(PATH_A).build()).order(ByteOrder.LITTLE_ENDIAN);
    long size = validZip.getInt(validZip.limit() - 10);
    long offset = validZip.getInt(validZip.limit() - 6);
    ByteBuffer records = allocateLittleEndian(76);
    records.putInt(0x06064b50).putLong(44).putShort((short) 45).putShort((short) 45);
    records.putInt(0).putInt(0).putLong(1).putLong(1).putLong(size).putLong(offset);
    records.putInt(0x07064b50).putInt(0).putLong(offset + size).putInt(1);
    zip64Patch.accept(records);
    return zip().file(PATH_A).beforeEnd(records.array()).patchEndRecord(endPatch).build();
  }

  private static List<HostileArchiveCase> contentCases() {
    Entry trailingBytesEntry = entry(PATH_A);
    trailingBytesEntry.compressed = concat(trailingBytesEntry.compressed, new byte[] {1, 2, 3});
    Entry truncatedEntry = entry(PATH_A);
    truncatedEntry.compressed =
        Arrays.copyOf(truncatedEntry.compressed, truncatedEntry.compressed.length - 4);
    Entry corruptEntry = entry(PATH_A);
    corruptEntry.compressed[0] = (byte) 0xff;
    Entry emptyEntry = entry(PATH_A, "");
    emptyEntry.compressed = new byte[0];
    Entry bomb = new Entry(PATH_A, new byte[20_000_000]);
    Entry storedEntry = entry(PATH_A).stored();
    storedEntry.compressed = concat(storedEntry.content, new byte[1]);
    return List.of(
        zip(
            "wrong CRC",
            zip()
                .add(
                    entry(PATH_A)
                        .patchHeaders(
                            header -> header.putInt(14, 1), header -> header.putInt(16, 1))),
            PATH_A,
            "does not fit its CRC-32"),
        zip(
            "wrong CRC of nothing",
            zip()
                .add(
                    entry(PATH_A, "")
                        .stored()
                        .patchHeaders(
                            header -> header.putInt(14, 1), header -> header.putInt(16, 1))),
            PATH_A,
            "does not fit its CRC-32"),
        zip(
            "size too small",
            zip()
                .add(
                    entry(PATH_A)
                        .patchHeaders(
                            header -> header.putInt(22, 3), header -> header.putInt(24, 3))),
            PATH_A,
            "unpacks to more"),
        zip(
            "size too large",
            zip()
                .add(
                    entry(PATH_A)
                        .patchHeaders(
                            header -> header.putInt(22, 99), header -> header.putInt(24, 99))),
            PATH_A,
            "unpacks to less"),
        zip(
            "bomb that says it is small",
            zip()
                .add(
                    bomb.patchHeaders(
                        header -> header.putInt(22, 9), header -> header.putInt(24, 9))),
            PATH_A,
            "unpacks to more"),
        zip(
            "bytes after the deflate stream",
            zip().add(trailingBytesEntry),
            PATH_A,
            "has hidden bytes after its content"),
        zip(
            "deflate stream without an end",
            zip().add(truncatedEntry),
            PATH_A,
            "damaged or truncated"),
        zip("damaged deflate stream", zip().add(corruptEntry), PATH_A, "damaged or truncated"),
        zip("deflate stream of no bytes", zip().add(emptyEntry), PATH_A, "damaged or truncated"),
        zip("stored with two sizes", zip().add(storedEntry), PATH_A, "two different sizes"),
        zip(
            "encrypted",
            zip().add(modify(entry(PATH_A), entry -> entry.flags = 1)),
            PATH_A,
            "is encrypted"),
        zip(
            "strongly encrypted",
            zip().add(modify(entry(PATH_A), entry -> entry.flags = 1 << 6 | 1)),
            PATH_A,
            "is encrypted"),
        zip(
            "patch data",
            zip().add(modify(entry(PATH_A), entry -> entry.flags = 1 << 5)),
            PATH_A,
            "not supported"),
        zip(
            "masked headers",
            zip().add(modify(entry(PATH_A), entry -> entry.flags = 1 << 13)),
            PATH_A,
            "not supported"),
        zip(
            "enhanced deflate flag",
            zip().add(modify(entry(PATH_A), entry -> entry.flags = 1 << 4)),
            PATH_A,
            "not supported"),
        zip(
            "version to come",
            zip().add(entry(PATH_A).patchCentral(header -> header.putShort(6, (short) 64))),
            PATH_A,
            "not supported"),
        zip(
            "version to come in the local header",
            zip().add(entry(PATH_A).patchLocal(header -> header.putShort(4, (short) 64))),
            PATH_A,
            HEADER_MISMATCH_ERROR),
        zip("shrunk", zipWithMethod(1), PATH_A, "method 1;"),
        zip("deflate64", zipWithMethod(9), PATH_A, "method 9;"),
        zip("bzip2", zipWithMethod(12), PATH_A, "method 12;"),
        zip("LZMA", zipWithMethod(14), PATH_A, "method 14;"),
        zip("Zstandard", zipWithMethod(93), PATH_A, "method 93;"),
        zip("xz", zipWithMethod(95), PATH_A, "method 95;"),
        zip("AES", zipWithMethod(99), PATH_A, "method 99;"));
  }

  private static ZipBuilder zipWithMethod(int method) {
    return zip().add(modify(entry(PATH_A), entry -> entry.method = method));
  }

  private static List<HostileArchiveCase> dataDescriptorCases() {
    String lengthError = "not followed by its data descriptor alone";
    String mismatchError = "data descriptor that differs";
    return List.of(
        zip(
            "descriptor missing",
            zip()
                .add(
                    modify(
                        entry(PATH_A).withDataDescriptor(),
                        entry -> entry.trailingBytes = new byte[0]))
                .file(PATH_B),
            PATH_A,
            lengthError),
        zip(
            "descriptor, then bytes",
            zip()
                .add(
                    modify(
                        entry(PATH_A).withDataDescriptor(),
                        entry -> entry.trailingBytes = concat(entry.trailingBytes, new byte[9]))),
            PATH_A,
            lengthError),
        zip(
            "descriptor of ZIP64 sizes without need",
            zip()
                .add(
                    modify(
                        entry(PATH_A).withDataDescriptor(),
                        entry -> entry.trailingBytes = new byte[24])),
            PATH_A,
            lengthError),
        zip("descriptor of another CRC", zipWithCorruptDescriptor(4), PATH_A, mismatchError),
        zip(
            "descriptor of another packed size",
            zipWithCorruptDescriptor(8),
            PATH_A,
            mismatchError),
        zip("descriptor of another size", zipWithCorruptDescriptor(12), PATH_A, mismatchError),
        zip("descriptor of another signature", zipWithCorruptDescriptor(0), PATH_A, mismatchError),
        zip(
            "descriptor without a signature of another CRC",
            zip()
                .add(
                    modify(
                        entry(PATH_A).withDataDescriptor(),
                        entry -> entry.trailingBytes = new byte[12])),
            PATH_A,
            mismatchError),
        zip(
            "descriptor and other sizes in the header",
            zip()
                .add(entry(PATH_A).withDataDescriptor().patchLocal(header -> header.putInt(22, 5))),
            PATH_A,
            HEADER_MISMATCH_ERROR),
        zip(
            "descriptor and only the CRC in the header",
            zip()
                .add(
                    modify(
                        entry(PATH_A),
                        entry -> {
                          entry.withDataDescriptor();
                          entry.patchLocal(header -> header.putInt(18, 0).putInt(22, 0));
                        })),
            PATH_A,
            HEADER_MISMATCH_ERROR),
        zip(
            "stored, its size in the descriptor",
            zip().add(entry(PATH_A).stored().withDataDescriptor()),
            PATH_A,
            "size only after the content"));
  }

  private static ZipBuilder zipWithCorruptDescriptor(int byteOffset) {
    return zip()
        .add(
            modify(
                entry(PATH_A).withDataDescriptor(), entry -> entry.trailingBytes[byteOffset] ^= 1));
  }

  private static List<HostileArchiveCase> limitCases() {
    ZipBuilder manyFiles = zip();
    for (int i = 0; i < 20; i++) {
      manyFiles.file("p-1/" + i);
    }
    String sizeLimitError = "expands past the limit";
    return List.of(
        zip("too many members", manyFiles, "", "limit of 10 members")
            .withLimits(limits(1 << 30, 10)),
        zip(
                "too many folders",
                zip().file("d/".repeat(12) + "a"),
                "d/".repeat(12) + "a",
                "limit of 10 members")
            .withLimits(limits(1 << 30, 10)),
        zip("too many bytes", manyFiles, "p-1/4", sizeLimitError).withLimits(limits(100, 100)),
        zip(
            "too high a ratio",
            zip().add(new Entry(PATH_A, new byte[20_000_000])),
            PATH_A,
            sizeLimitError));
  }

  static byte[] concat(byte[] first, byte[] second) {
    return ByteBuffer.allocate(first.length + second.length).put(first).put(second).array();
  }
}
