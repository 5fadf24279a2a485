package org.asaman.formats.archive;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;

/// Copies member timestamps from one ZIP archive to another.
public final class ZipTimestampCopier {
  private static final int LOCAL_TIME_OFFSET = 10;
  private static final int CENTRAL_TIME_OFFSET = 12;

  private ZipTimestampCopier() {}

  /// Copies the ZIP file `archive` to `target`. Each entry gets the timestamp of the same-named
  /// entry in the ZIP file `reference`, if there is one. All other bytes stay the same.
  public static void copy(Path archive, Path reference, Path target) throws IOException {
    Map<String, Integer> timesByName = new HashMap<>();
    try (ZipArchive referenceZip = ZipArchive.open(reference, ArchiveLimits.DEFAULT)) {
      referenceZip.members().forEach(member -> timesByName.put(member.name(), member.dosTime()));
    }
    // Copy through a stream, so that `target` stays writable. Files.copy(Path, Path) would make it
    // read-only if `archive` is read-only.
    try (ZipArchive zip = ZipArchive.open(archive, ArchiveLimits.DEFAULT);
        FileChannel channel =
            FileChannel.open(target, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      Files.copy(archive, Channels.newOutputStream(channel));
      for (ZipMember member : zip.members()) {
        int dosTime = timesByName.getOrDefault(member.name(), member.dosTime());
        writeTimestamp(channel, member.centralOffset() + CENTRAL_TIME_OFFSET, dosTime);
        writeTimestamp(channel, member.localOffset() + LOCAL_TIME_OFFSET, dosTime);
      }
    }
  }

  private static void writeTimestamp(FileChannel channel, long offset, int dosTime)
      throws IOException {
    int _ = channel.write(ByteBuffer.allocate(4).putInt(0, Integer.reverseBytes(dosTime)), offset);
  }
}
