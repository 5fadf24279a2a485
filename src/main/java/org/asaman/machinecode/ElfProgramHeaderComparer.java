package org.asaman.machinecode;

import static org.asaman.gate.facts.ElfEquivalenceResult.Cause.LINKING;
import static org.asaman.machinecode.ElfEquivalenceNotProvenException.require;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.asaman.machinecode.ElfFunctionsAndDataSections.Block;
import org.asaman.machinecode.ElfMemoryImage.Segment;

/// Compares the program headers and note segments of the published and the rebuilt ELF file.
final class ElfProgramHeaderComparer {
  private static final int PT_INTERP = 3;
  private static final int NT_GNU_BUILD_ID = 3;
  private static final int NT_GNU_PROPERTY_TYPE_0 = 5;

  private ElfProgramHeaderComparer() {}

  /// Checks that the published file's program headers directly follow its ELF header, and that its
  /// ELF notes match those of the rebuilt file.
  static void checkHeaderTableAndNotes(PublishedToRebuiltAddressMap addressMap) {
    ElfMemoryImage publishedImage = addressMap.publishedImage;
    ElfMemoryImage rebuiltImage = addressMap.rebuiltImage;
    long tableOffset = publishedImage.readAtOffset(32, 8);
    long size = 56L * publishedImage.segments.size();
    require(
        tableOffset == 64 && publishedImage.toFileOffset(tableOffset, size) == tableOffset,
        LINKING,
        "moved program headers");
    publishedImage.markAccounted(tableOffset, size);
    require(
        readComparableNotes(publishedImage).equals(readComparableNotes(rebuiltImage)),
        LINKING,
        "notes");
  }

  static void checkSegments(PublishedToRebuiltAddressMap addressMap) {
    ElfMemoryImage publishedImage = addressMap.publishedImage;
    ElfMemoryImage rebuiltImage = addressMap.rebuiltImage;
    for (int type :
        List.of(
            PT_INTERP,
            ElfMemoryImage.PT_TLS,
            ElfMemoryImage.PT_GNU_STACK,
            ElfMemoryImage.PT_GNU_RELRO,
            ElfMemoryImage.PT_GNU_EH_FRAME)) {
      require(
          (publishedImage.findSegment(type) == null) == (rebuiltImage.findSegment(type) == null),
          LINKING,
          describeHeader(type));
    }
    require(
        countExecutableSegments(publishedImage) == countExecutableSegments(rebuiltImage),
        LINKING,
        "executable segments");
    // The first segment must be writable in both files or in neither. ElfDataSectionComparer checks
    // permissions only for data sections, and this segment contains only the dynamic loader's
    // tables.
    require(
        publishedImage.isMapped(0, 1, ElfMemoryImage.WRITE)
            == rebuiltImage.isMapped(0, 1, ElfMemoryImage.WRITE),
        LINKING,
        "writable headers");
    long maxDataAlignment =
        addressMap.rebuiltBlocks.dataBlocks.values().stream()
            .mapToLong(Block::alignment)
            .max()
            .orElse(1);
    for (Segment publishedSegment : publishedImage.segments) {
      Segment rebuiltSegment =
          Objects.requireNonNullElse(
              rebuiltImage.findSegment(publishedSegment.type()), publishedSegment);
      boolean isValid =
          switch (publishedSegment.type()) {
            case ElfMemoryImage.PT_LOAD -> publishedSegment.alignment() >= maxDataAlignment;
            case ElfMemoryImage.PT_GNU_STACK ->
                publishedSegment.flags() == rebuiltSegment.flags()
                    && publishedSegment.memorySize() == rebuiltSegment.memorySize()
                    && publishedSegment.start() == 0
                    && publishedSegment.fileOffset() == 0;
            case ElfMemoryImage.PT_TLS ->
                publishedSegment.flags() == rebuiltSegment.flags()
                    && publishedSegment.memorySize() == rebuiltSegment.memorySize()
                    && publishedSegment.fileSize() == rebuiltSegment.fileSize()
                    && publishedSegment.alignment() == rebuiltSegment.alignment()
                    && (publishedSegment.start() - rebuiltSegment.start())
                            % Math.max(1, rebuiltSegment.alignment())
                        == 0
                    && (rebuiltSegment.fileSize() == 0
                        || (hasConsistentFileOffset(publishedImage, publishedSegment)
                            && addressMap.addressesCorrespond(
                                0, rebuiltSegment.start(), publishedSegment.start())
                            && addressMap.addressesCorrespond(
                                0,
                                rebuiltSegment.start() + rebuiltSegment.fileSize() - 1,
                                publishedSegment.start() + rebuiltSegment.fileSize() - 1)));
            case ElfMemoryImage.PT_GNU_RELRO ->
                protectsStartOfSegment(publishedImage, publishedSegment);
            case ElfMemoryImage.PT_DYNAMIC ->
                isFileBackedWithFlags(publishedImage, publishedSegment, rebuiltSegment.flags())
                    && publishedImage.isMapped(
                        publishedSegment.start(),
                        publishedSegment.memorySize(),
                        ElfMemoryImage.WRITE);
            case ElfMemoryImage.PT_PHDR ->
                isFileBackedWithFlags(publishedImage, publishedSegment, ElfMemoryImage.READ)
                    && publishedSegment.start() == 64
                    && publishedSegment.memorySize() == 56L * publishedImage.segments.size();
            // The build ID is not compared, so it could hide code. Allow notes in executable memory
            // only if the rebuilt file also maps its headers as executable.
            case ElfMemoryImage.PT_NOTE ->
                isFileBackedWithFlags(publishedImage, publishedSegment, ElfMemoryImage.READ)
                    && (!publishedImage.isMapped(
                            publishedSegment.start(), 1, ElfMemoryImage.EXECUTE)
                        || rebuiltImage.isMapped(0, 1, ElfMemoryImage.EXECUTE));
            case ElfMemoryImage.PT_GNU_EH_FRAME ->
                isFileBackedWithFlags(publishedImage, publishedSegment, ElfMemoryImage.READ);
            case ElfMemoryImage.PT_GNU_PROPERTY ->
                isFileBackedWithFlags(publishedImage, publishedSegment, ElfMemoryImage.READ)
                    && publishedImage.segments.stream()
                        .anyMatch(note ->
                            note.type() == ElfMemoryImage.PT_NOTE
                                && note.start() == publishedSegment.start()
                                && note.memorySize() == publishedSegment.memorySize());
            default -> false;
          };
      require(isValid, LINKING, describeHeader(publishedSegment.type()));
    }
  }

  private static String describeHeader(int type) {
    return "program header 0x" + Integer.toHexString(type);
  }

  private static long countExecutableSegments(ElfMemoryImage image) {
    return image.loadSegments.stream()
        .filter(loadSegment -> (loadSegment.flags() & ElfMemoryImage.EXECUTE) != 0)
        .count();
  }

  private static boolean hasConsistentFileOffset(ElfMemoryImage image, Segment segment) {
    return image.toFileOffset(segment.start(), segment.fileSize()) == segment.fileOffset();
  }

  private static boolean isFileBackedWithFlags(ElfMemoryImage image, Segment segment, int flags) {
    return segment.flags() == flags
        && segment.fileSize() == segment.memorySize()
        && hasConsistentFileOffset(image, segment);
  }

  private static boolean protectsStartOfSegment(ElfMemoryImage image, Segment relro) {
    Segment loadSegment = image.requireLoadSegment(relro.start(), 1);
    return relro.flags() == ElfMemoryImage.READ
        && (loadSegment.flags() & ElfMemoryImage.WRITE) != 0
        && loadSegment.start() == relro.start()
        && loadSegment.fileOffset() == relro.fileOffset()
        && relro.end() % ElfMemoryImage.PAGE_BYTES == 0
        && relro.end() <= ElfMemoryImage.roundUpToPage(loadSegment.end())
        && (relro.fileSize() == relro.memorySize() || relro.fileSize() == loadSegment.fileSize());
  }

  /// Returns the file's ELF notes as hex strings. Omits the build ID and the list of CPU features
  /// used, which may differ between equivalent builds.
  private static List<String> readComparableNotes(ElfMemoryImage image) {
    List<String> notes = new ArrayList<>();
    // Only the first note of each type may be omitted. A second build ID is compared like any other
    // note.
    Set<Long> seenTypes = new HashSet<>();
    for (Segment segment : image.segments) {
      for (long noteAddress = segment.start();
          segment.type() == ElfMemoryImage.PT_NOTE && noteAddress < segment.end(); ) {
        long descriptorSize = image.readUnsigned(noteAddress + 4, 4);
        long type = image.readUnsigned(noteAddress + 8, 4);
        long length =
            12 + ((image.readUnsigned(noteAddress, 4) + 3) & -4) + ((descriptorSize + 3) & -4);
        require(segment.contains(noteAddress, length), LINKING, "notes");
        image.markAccounted(noteAddress, length);
        boolean isGnuNote =
            image.readUnsigned(noteAddress, 4) == 4
                && image.readHex(noteAddress + 12, 4).equals("474e5500")
                && descriptorSize <= 64
                && seenTypes.add(type);
        if (isGnuNote && type == NT_GNU_PROPERTY_TYPE_0 && descriptorSize % 16 == 0) {
          for (long entry = noteAddress + 16; entry < noteAddress + length; entry += 16) {
            String property = image.readHex(entry, 16);
            if (!property.matches("0[12]0001c004000000.{8}0{8}")) {
              notes.add(property);
            }
          }
        } else if (!(isGnuNote
            && type == NT_GNU_BUILD_ID
            && descriptorSize <= 32
            && descriptorSize % 4 == 0)) {
          notes.add(image.readHex(noteAddress, length));
        }
        noteAddress += length;
      }
    }
    return notes;
  }
}
