package org.asaman.rebuild.search;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.asaman.check.result.recipe.PublisherBuildSettings;
import org.asaman.check.result.recipe.PublisherBuildSettings.SourceFileAttributes;
import org.asaman.formats.wheel.WheelMember;
import org.asaman.host.sdist.SdistFileListing;

/// Guesses the publisher's umask and source file permissions from the permission bits in a wheel.
record PublisherUmaskGuesser(WheelArchiveProperties wheel, SdistFileListing sdist) {

  /// Returns the octal umask, such as `022`, that explains the permissions of most `.py` files in
  /// the wheel.
  String guessUmask() {
    return wheel.zipSystem() == 0 ? "000" : umaskForMode(wheel.mostCommonModuleMode());
  }

  private static String umaskForMode(int mode) {
    return switch (mode & 066) {
      case 064 -> "002";
      case 066 -> "000";
      case 0 -> "077";
      default -> "022";
    };
  }

  /// Guesses whether a rebuild should keep or clear the group and world write permissions of the
  /// sdist's files, to match the published wheel.
  SourceFileAttributes guessSourcePermissions() {
    // Only these files matter, because unpacking an sdist may clear their group and world write
    // bits.
    Map<String, Integer> writableModes = findGroupOrWorldWritableModes();
    int matchesMinusMismatches = 0;
    // Ignore `.py` files, because setuptools sets their permissions from the umask.
    for (WheelMember file : wheel.files().values()) {
      Integer sdistMode = writableModes.get(file.digest().hash());
      if (sdistMode != null && !file.path().endsWith(".py")) {
        matchesMinusMismatches += sdistMode.equals(file.permissions()) ? 1 : -1;
      }
    }
    return matchesMinusMismatches > 0 && wheel.zipSystem() != 0
        ? SourceFileAttributes.AS_PACKED
        : SourceFileAttributes.FILTERED;
  }

  /// Returns copies of `settings` with different umasks and source file permissions, to try when a
  /// rebuilt wheel has the wrong permissions.
  List<PublisherBuildSettings> listAlternativeSettings(PublisherBuildSettings settings) {
    boolean hasWritableFiles = !findGroupOrWorldWritableModes().isEmpty();
    return Stream.concat(
            Stream.of(guessUmask()),
            wheel.files().values().stream().map(file -> umaskForMode(file.permissions())))
        .distinct()
        .flatMap(umask ->
            Stream.of(SourceFileAttributes.values())
                .filter(sourcePermissions ->
                    hasWritableFiles || sourcePermissions != SourceFileAttributes.AS_PACKED)
                .map(sourcePermissions -> settings.withFileModes(umask, sourcePermissions)))
        .toList();
  }

  /// Returns the permission bits of each group- or world-writable file in the sdist, keyed by the
  /// file's SHA-256.
  private Map<String, Integer> findGroupOrWorldWritableModes() {
    Map<String, Integer> modes = new HashMap<>();
    for (SdistFileListing.Member file : sdist.files().values()) {
      file.mode()
          .filter(mode -> (mode & 022) != 0)
          .ifPresent(mode -> modes.put(file.sha256(), mode));
    }
    return modes;
  }
}
