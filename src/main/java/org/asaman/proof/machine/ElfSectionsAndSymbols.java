package org.asaman.proof.machine;

import java.util.ArrayList;
import java.util.List;

/// The section headers and the full symbol table. In a published file they are only hints.
record ElfSectionsAndSymbols(
    List<ElfSectionsAndSymbols.Header> headers, List<ElfSectionsAndSymbols.Label> labels) {
  static final int SYMBOLS = 2;
  static final int RELOCATIONS = 4;
  static final int NOTES = 7;
  static final int ZEROS = 8;

  record Header(
      String name,
      long type,
      long flags,
      long start,
      long offset,
      long size,
      long link,
      long info,
      long align) {
    long end() {
      return start + size;
    }

    boolean mapped() {
      return (flags & 2) != 0 && size > 0 && !(type == ZEROS && (flags & 0x400) != 0);
    }

    boolean code() {
      return (flags & 4) != 0;
    }
  }

  record Label(String name, int type, int section, long start, long size) {
    boolean function() {
      return type == 2 && section != 0;
    }
  }

  static ElfSectionsAndSymbols read(ElfMemoryImage image) {
    List<Header> headers = new ArrayList<>();
    long table = image.raw(40, 8);
    for (long i = 0; i < image.raw(60, 2); i++) {
      long at = table + 64 * i;
      long names = image.raw(table + 64 * image.raw(62, 2) + 24, 8);
      headers.add(
          new Header(
              image.rawText(names + image.raw(at, 4)),
              image.raw(at + 4, 4),
              image.raw(at + 8, 8),
              image.raw(at + 16, 8),
              image.raw(at + 24, 8),
              image.raw(at + 32, 8),
              image.raw(at + 40, 4),
              image.raw(at + 44, 4),
              Math.max(1, image.raw(at + 48, 8))));
    }
    List<Label> labels = new ArrayList<>();
    for (Header header : headers) {
      if (header.type == SYMBOLS && header.link < headers.size() && labels.isEmpty()) {
        long names = headers.get((int) header.link).offset;
        for (long at = header.offset; at < header.offset + header.size; at += 24) {
          labels.add(
              new Label(
                  image.rawText(names + image.raw(at, 4)),
                  (int) image.raw(at + 4, 1) & 15,
                  (int) image.raw(at + 6, 2),
                  image.raw(at + 8, 8),
                  image.raw(at + 16, 8)));
        }
      }
    }
    return new ElfSectionsAndSymbols(headers, labels);
  }

  /// The functions that the file claims to have.
  static List<Label> hints(ElfMemoryImage image) {
    try {
      return read(image).labels.stream()
          .filter(label ->
              label.function()
                  && label.size > 0
                  && image.has(label.start, label.size, ElfMemoryImage.EXECUTE))
          .toList();
    } catch (ElfProofFailedException _) {
      return List.of();
    }
  }
}
