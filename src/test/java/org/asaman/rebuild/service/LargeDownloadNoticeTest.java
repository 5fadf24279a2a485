package org.asaman.rebuild.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import org.asaman.host.event.ProgressEvent;
import org.junit.jupiter.api.Test;

final class LargeDownloadNoticeTest {
  @Test
  void showsNoticeOnlyForLargeDownloads() {
    OptionalLong fileSize = OptionalLong.of(60_000_000);
    assertThat(LargeDownloadNotice.forFileSizes(List.of(fileSize))).isEmpty();
    assertThat(LargeDownloadNotice.forFileSizes(List.of(fileSize, fileSize, OptionalLong.empty())))
        .contains(new ProgressEvent.Note("files to download: 3 (at least 120 MB)"));
    assertThat(LargeDownloadNotice.forFileSizes(Collections.nCopies(200, OptionalLong.empty())))
        .contains(new ProgressEvent.Note("files to download: 200 (total size unknown)"));
  }
}
