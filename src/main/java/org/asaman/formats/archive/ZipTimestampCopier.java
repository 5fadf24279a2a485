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

/// The times of zip members, taken from one archive into another of the same members.
public final class ZipTimestampCopier {
  private static final int LOCAL_TIME = 10;
  private static final int CENTRAL_TIME = 12;

  private ZipTimestampCopier() {}

  /// Writes `archive` to `target`, each member with the time that a member of the same name has in
  /// `clock`; all other bytes stay.
  public static void copy(Path archive, Path clock, Path target) throws IOException {
    Map<String, Integer> times = new HashMap<>();
    try (ZipArchive timed = ZipArchive.open(clock, ArchiveLimits.DEFAULT)) {
      timed.members().forEach(member -> times.put(member.name(), member.dosTime()));
    }
    // A copy made by the file system would be read-only where the archive is.
    try (ZipArchive copied = ZipArchive.open(archive, ArchiveLimits.DEFAULT);
        FileChannel channel =
            FileChannel.open(target, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      Files.copy(archive, Channels.newOutputStream(channel));
      for (ZipMember member : copied.members()) {
        int time = times.getOrDefault(member.name(), member.dosTime());
        write(channel, member.centralOffset() + CENTRAL_TIME, time);
        write(channel, member.localOffset() + LOCAL_TIME, time);
      }
    }
  }

  private static void write(FileChannel channel, long at, int time) throws IOException {
    int _ = channel.write(ByteBuffer.allocate(4).putInt(0, Integer.reverseBytes(time)), at);
  }
}
