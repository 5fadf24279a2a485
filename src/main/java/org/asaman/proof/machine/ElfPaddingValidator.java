package org.asaman.proof.machine;

import static org.asaman.proof.machine.ElfEquivalenceResult.Cause.UNEXPLAINED_BYTES;
import static org.asaman.proof.machine.ElfProofFailedException.require;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.OptionalLong;
import org.asaman.proof.machine.ElfMemoryImage.Segment;

/// Checks that the bytes which nothing explains are only padding.
final class ElfPaddingValidator {
  private static final List<byte[]> NO_OPERATIONS =
      Arrays.stream(
              "90 0f1f00 0f1f4000 0f1f440000 0f1f8000000000 0f1f840000000000 2e0f1f840000000000"
                  .split(" "))
          .map(HexFormat.of()::parseHex)
          .toList();

  private ElfPaddingValidator() {}

  /// The length of the usual no-operation instruction here, or 0.
  static int noOperation(ElfMemoryImage image, long address, long end) {
    long at = address;
    while (at < end && at < address + 6 && image.read(at, 1) == 0x66) {
      at++;
    }
    int from = image.offset(at, end - at);
    for (byte[] form : NO_OPERATIONS) {
      if (at + form.length <= end
          && Arrays.equals(form, 0, form.length, image.file, from, from + form.length)) {
        return (int) (at - address) + form.length;
      }
    }
    return 0;
  }

  /// The length of one piece of padding between functions, or 0.
  static int step(ElfMemoryImage image, long address, long end) {
    long first = image.read(address, 1);
    return first == 0 || first == 0xcc ? 1 : noOperation(image, address, end);
  }

  /// The first address that is not padding between functions, or `end`.
  static long skip(ElfMemoryImage image, long address, long end) {
    long at = address;
    while (at < end) {
      int step = step(image, at, end);
      if (step == 0) {
        break;
      }
      at += step;
    }
    return at;
  }

  static long afterNoOperations(ElfMemoryImage image, long address) {
    long end = image.load(address - 1, 1).end();
    long at = address;
    int step;
    do {
      step = noOperation(image, at, end);
      at += step;
    } while (step > 0);
    return at;
  }

  /// Whether two functions that end here have the same padding, or no-operations in its place.
  static boolean sameAfter(
      ElfMemoryImage rebuilt, long ours, ElfMemoryImage published, long theirs) {
    long length = skip(rebuilt, ours, rebuilt.load(ours - 1, 1).end()) - ours;
    return published.has(theirs, length, ElfMemoryImage.EXECUTE)
        && (rebuilt.hex(ours, length).equals(published.hex(theirs, length))
            || (afterNoOperations(rebuilt, ours) == ours + length
                && afterNoOperations(published, theirs) == theirs + length));
  }

  /// @param patchedFrom present if patchelf has moved tables, and filled their old places with a
  ///   letter. Its own segments hold old section headers too, to which nothing refers.
  static void checkRest(ElfMemoryImage image, OptionalLong patchedFrom) {
    for (Segment load : image.loads) {
      if (load.start() > patchedFrom.orElse(Long.MAX_VALUE)
          && (load.flags() & ElfMemoryImage.WRITE) != 0) {
        continue;
      }
      long end = load.start() + load.stored();
      String fillers =
          patchedFrom.isPresent() && (load.flags() & ElfMemoryImage.EXECUTE) == 0 ? "\0XZ" : "\0";
      long at = image.explained.nextClearBit((int) load.start());
      while (at < end) {
        int next = image.explained.nextSetBit((int) at);
        long stop = next < 0 ? end : Math.min(next, end);
        if ((load.flags() & ElfMemoryImage.EXECUTE) != 0) {
          at = skip(image, at, stop);
        }
        while (at < stop && fillers.indexOf((int) image.read(at, 1)) >= 0) {
          at++;
        }
        require(at == stop, UNEXPLAINED_BYTES, "0x" + Long.toHexString(at));
        at = image.explained.nextClearBit((int) stop);
      }
      if ((load.flags() & ElfMemoryImage.WRITE) == 0) {
        long last = load.offset() + load.stored();
        checkMargin(image, load.offset() & -ElfMemoryImage.PAGE, load.offset(), load);
        checkMargin(image, last, Math.min(ElfMemoryImage.pageEnd(last), image.file.length), load);
      }
    }
  }

  /// The loader maps whole pages, so it also maps what lies around a segment.
  private static void checkMargin(ElfMemoryImage image, long from, long to, Segment around) {
    for (long at = from; at < to; at++) {
      long offset = at;
      long value = image.raw(at, 1);
      require(
          value == 0
              || (value == 0xcc && (around.flags() & ElfMemoryImage.EXECUTE) != 0)
              || image.loads.stream()
                  .anyMatch(
                      load -> offset >= load.offset() && offset < load.offset() + load.stored()),
          UNEXPLAINED_BYTES,
          "the rest of a page");
    }
  }
}
