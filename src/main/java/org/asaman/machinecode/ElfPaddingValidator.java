package org.asaman.machinecode;

import static org.asaman.gate.facts.ElfEquivalenceResult.Cause.UNEXPLAINED_BYTES;
import static org.asaman.machinecode.ElfEquivalenceNotProvenException.require;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.OptionalLong;
import org.asaman.machinecode.ElfMemoryImage.Segment;

/// Checks that the gaps between an ELF file's functions, tables and data sections contain only
/// padding, so that no code can hide there.
final class ElfPaddingValidator {
  private static final List<byte[]> NOP_ENCODINGS =
      Arrays.stream(
              "90 0f1f00 0f1f4000 0f1f440000 0f1f8000000000 0f1f840000000000 2e0f1f840000000000"
                  .split(" "))
          .map(HexFormat.of()::parseHex)
          .toList();

  private ElfPaddingValidator() {}

  /// Returns the length in bytes of the NOP instruction at `address`, or 0 if there is none with a
  /// standard encoding. Reads no further than `end`.
  static int nopLengthAt(ElfMemoryImage image, long address, long end) {
    long position = address;
    while (position < end && position < address + 6 && image.readUnsigned(position, 1) == 0x66) {
      position++;
    }
    int fileOffset = image.toFileOffset(position, end - position);
    for (byte[] encoding : NOP_ENCODINGS) {
      if (position + encoding.length <= end
          && Arrays.equals(
              encoding,
              0,
              encoding.length,
              image.fileBytes,
              fileOffset,
              fileOffset + encoding.length)) {
        return (int) (position - address) + encoding.length;
      }
    }
    return 0;
  }

  /// Returns the length in bytes of the padding (one zero byte, `int3` or NOP) at `address`, or 0
  /// if there is none. Reads no further than `end`.
  static int paddingLengthAt(ElfMemoryImage image, long address, long end) {
    long firstByte = image.readUnsigned(address, 1);
    return firstByte == 0 || firstByte == 0xcc ? 1 : nopLengthAt(image, address, end);
  }

  /// Returns the first address at or after `address` that does not hold padding, or `end` if the
  /// whole range is padding.
  static long skipPadding(ElfMemoryImage image, long address, long end) {
    long position = address;
    while (position < end) {
      int length = paddingLengthAt(image, position, end);
      if (length == 0) {
        break;
      }
      position += length;
    }
    return position;
  }

  static long skipNops(ElfMemoryImage image, long address) {
    long end = image.requireLoadSegment(address - 1, 1).end();
    long position = address;
    int length;
    do {
      length = nopLengthAt(image, position, end);
      position += length;
    } while (length > 0);
    return position;
  }

  /// Returns true if a function is followed by the same padding in the rebuilt and the published
  /// ELF file. NOP sequences of equal length count as the same.
  static boolean hasEquivalentPadding(
      ElfMemoryImage rebuiltImage,
      long rebuiltFunctionEnd,
      ElfMemoryImage publishedImage,
      long publishedFunctionEnd) {
    long length =
        skipPadding(
                rebuiltImage,
                rebuiltFunctionEnd,
                rebuiltImage.requireLoadSegment(rebuiltFunctionEnd - 1, 1).end())
            - rebuiltFunctionEnd;
    return publishedImage.isMapped(publishedFunctionEnd, length, ElfMemoryImage.EXECUTE)
        && (rebuiltImage
                .readHex(rebuiltFunctionEnd, length)
                .equals(publishedImage.readHex(publishedFunctionEnd, length))
            || (skipNops(rebuiltImage, rebuiltFunctionEnd) == rebuiltFunctionEnd + length
                && skipNops(publishedImage, publishedFunctionEnd)
                    == publishedFunctionEnd + length));
  }

  /// Throws if a gap between an ELF file's functions, tables and data sections contains anything
  /// but padding.
  ///
  /// @param patchelfRegionStart the address after which patchelf may have appended segments, or
  ///   empty for an unpatched file
  static void checkUnaccountedBytes(ElfMemoryImage image, OptionalLong patchelfRegionStart) {
    for (Segment segment : image.loadSegments) {
      // Skip the writable segments that patchelf appended, because it leaves unused section headers
      // there.
      if (segment.start() > patchelfRegionStart.orElse(Long.MAX_VALUE)
          && (segment.flags() & ElfMemoryImage.WRITE) != 0) {
        continue;
      }
      long end = segment.start() + segment.fileSize();
      // patchelf overwrites the old copy of a moved table with `X` or `Z` bytes.
      String allowedFillBytes =
          patchelfRegionStart.isPresent() && (segment.flags() & ElfMemoryImage.EXECUTE) == 0
              ? "\0XZ"
              : "\0";
      long position = image.accountedBytes.nextClearBit((int) segment.start());
      while (position < end) {
        int nextAccountedAddress = image.accountedBytes.nextSetBit((int) position);
        long gapEnd = nextAccountedAddress < 0 ? end : Math.min(nextAccountedAddress, end);
        if ((segment.flags() & ElfMemoryImage.EXECUTE) != 0) {
          position = skipPadding(image, position, gapEnd);
        }
        while (position < gapEnd
            && allowedFillBytes.indexOf((int) image.readUnsigned(position, 1)) >= 0) {
          position++;
        }
        require(position == gapEnd, UNEXPLAINED_BYTES, "0x" + Long.toHexString(position));
        position = image.accountedBytes.nextClearBit((int) gapEnd);
      }
      if ((segment.flags() & ElfMemoryImage.WRITE) == 0) {
        long segmentEndOffset = segment.fileOffset() + segment.fileSize();
        checkRestOfPage(
            image,
            segment.fileOffset() & -ElfMemoryImage.PAGE_BYTES,
            segment.fileOffset(),
            segment);
        checkRestOfPage(
            image,
            segmentEndOffset,
            Math.min(ElfMemoryImage.roundUpToPage(segmentEndOffset), image.fileBytes.length),
            segment);
      }
    }
  }

  /// Checks that no content is hidden between the edge of an ELF segment and the boundary of its
  /// memory page.
  private static void checkRestOfPage(
      ElfMemoryImage image, long startOffset, long endOffset, Segment adjacentSegment) {
    // The loader maps whole pages, so these bytes end up in memory too. They must be padding or
    // belong to another segment.
    for (long position = startOffset; position < endOffset; position++) {
      long offset = position;
      long value = image.readAtOffset(position, 1);
      require(
          value == 0
              || (value == 0xcc && (adjacentSegment.flags() & ElfMemoryImage.EXECUTE) != 0)
              || image.loadSegments.stream()
                  .anyMatch(segment ->
                      offset >= segment.fileOffset()
                          && offset < segment.fileOffset() + segment.fileSize()),
          UNEXPLAINED_BYTES,
          "the rest of a page");
    }
  }
}
