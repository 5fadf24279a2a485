package org.asaman.formats.wheel;

import static org.asaman.formats.wheel.TestWheelBuilder.DIST_INFO;
import static org.asaman.formats.wheel.TestWheelBuilder.FILE_NAME;
import static org.asaman.formats.wheel.TestWheelBuilder.METADATA;
import static org.asaman.formats.wheel.TestWheelBuilder.WHEEL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Version;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ValidatedWheelTest {
  @TempDir Path folder;

  private ValidatedWheel open(TestWheelBuilder wheel) {
    return ValidatedWheel.open(wheel.writeTo(folder), ArchiveLimits.DEFAULT);
  }

  @Test
  void returnsNameAndFilesOfValidWheel() {
    try (ValidatedWheel wheel = open(new TestWheelBuilder().folder("demo"))) {
      assertThat(wheel.file()).isEqualTo(folder.resolve(FILE_NAME));
      assertThat(wheel.name()).isEqualTo(WheelName.parse(FILE_NAME));
      assertThat(wheel.distInfo()).isEqualTo("demo-1.0.dist-info");
      assertThat(wheel.members()).hasSize(5);
      assertThat(wheel.files().keySet())
          .containsExactly(
              DIST_INFO + "METADATA",
              DIST_INFO + "RECORD",
              DIST_INFO + "WHEEL",
              "demo/__init__.py");
      assertThat(wheel.files()).containsEntry(DIST_INFO + "METADATA", Digest.ofUtf8(METADATA));
    }
  }

  @Test
  void wheelIsNotPureIfPlatlibOrPlatformSpecific() {
    try (ValidatedWheel wheel = open(new TestWheelBuilder())) {
      assertThat(wheel.isPure()).isTrue();
    }
    try (ValidatedWheel wheel =
        open(new TestWheelBuilder().file(DIST_INFO + "WHEEL", WHEEL.replace("true", "False")))) {
      assertThat(wheel.isPure()).isFalse();
    }
    try (ValidatedWheel wheel =
        open(
            new TestWheelBuilder()
                .named("demo-1.0-py3-none-linux_x86_64.whl")
                .file(DIST_INFO + "WHEEL", WHEEL.replace("any", "linux_x86_64")))) {
      assertThat(wheel.isPure()).isFalse();
    }
  }

  @Test
  void detectsElfFileRegardlessOfExtension() {
    try (ValidatedWheel wheel =
        open(new TestWheelBuilder().file("demo/core.so.1", "\u007fELF..."))) {
      assertThat(wheel.isPure()).isFalse();
      assertThat(wheel.warnings())
          .containsExactly("is tagged as pure Python, but contains machine code: demo/core.so.1");
    }
  }

  @Test
  void warnsOfNativeCodeInPureWheel() {
    try (ValidatedWheel wheel = open(new TestWheelBuilder().file("demo/fast.so", ""))) {
      assertThat(wheel.warnings())
          .containsExactly("is tagged as pure Python, but contains machine code: demo/fast.so");
    }
  }

  @Test
  void normalizesNameAndVersionBeforeComparingThem() {
    try (ValidatedWheel wheel = open(new TestWheelBuilder())) {
      wheel.requireRelease(ProjectName.of("DEMO"), Version.parse("1.0.0"));
    }
  }

  @Test
  void rejectsUnexpectedNameOrVersion() {
    try (ValidatedWheel wheel = open(new TestWheelBuilder())) {
      assertThatThrownBy(() -> wheel.requireRelease(ProjectName.of("other"), Version.parse("1.0")))
          .isInstanceOf(AsamanException.class)
          .hasMessageEndingWith(FILE_NAME + ": is a wheel of demo, not other");
      assertThatThrownBy(
              () -> wheel.requireRelease(ProjectName.of("demo"), Version.parse("1.0.post1")))
          .isInstanceOf(AsamanException.class)
          .hasMessageEndingWith(FILE_NAME + ": is of version 1.0, not 1.0.post1");
    }
  }
}
