package org.asaman.formats.wheel;

import static org.asaman.formats.wheel.TestWheelBuilder.FILE_NAME;
import static org.asaman.formats.wheel.TestWheelBuilder.INFO;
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
    return ValidatedWheel.open(wheel.in(folder), ArchiveLimits.DEFAULT);
  }

  @Test
  void saysWhatItIs() {
    try (ValidatedWheel wheel = open(new TestWheelBuilder().folder("demo"))) {
      assertThat(wheel.file()).isEqualTo(folder.resolve(FILE_NAME));
      assertThat(wheel.name()).isEqualTo(WheelName.parse(FILE_NAME));
      assertThat(wheel.distInfo()).isEqualTo("demo-1.0.dist-info");
      assertThat(wheel.members()).hasSize(5);
      assertThat(wheel.files().keySet())
          .containsExactly(INFO + "METADATA", INFO + "RECORD", INFO + "WHEEL", "demo/__init__.py");
      assertThat(wheel.files()).containsEntry(INFO + "METADATA", Digest.ofUtf8(METADATA));
    }
  }

  @Test
  void isPureOnlyWhenRootAndTagsAre() {
    try (ValidatedWheel wheel = open(new TestWheelBuilder())) {
      assertThat(wheel.isPure()).isTrue();
    }
    try (ValidatedWheel wheel =
        open(new TestWheelBuilder().file(INFO + "WHEEL", WHEEL.replace("true", "False")))) {
      assertThat(wheel.isPure()).isFalse();
    }
    try (ValidatedWheel wheel =
        open(
            new TestWheelBuilder()
                .named("demo-1.0-py3-none-linux_x86_64.whl")
                .file(INFO + "WHEEL", WHEEL.replace("any", "linux_x86_64")))) {
      assertThat(wheel.isPure()).isFalse();
    }
  }

  @Test
  void isNotPureWithMachineCodeOfAnyName() {
    try (ValidatedWheel wheel = open(new TestWheelBuilder().file("demo/core.so.1", "\u007fELF..."))) {
      assertThat(wheel.isPure()).isFalse();
      assertThat(wheel.remarks())
          .containsExactly("is tagged as pure Python, but contains machine code: demo/core.so.1");
    }
  }

  @Test
  void remarksThatAPureWheelHoldsMachineCode() {
    try (ValidatedWheel wheel = open(new TestWheelBuilder().file("demo/fast.so", ""))) {
      assertThat(wheel.remarks())
          .containsExactly("is tagged as pure Python, but contains machine code: demo/fast.so");
    }
  }

  @Test
  void isTheOneThatWasAskedForHoweverThatIsSpelled() {
    try (ValidatedWheel wheel = open(new TestWheelBuilder())) {
      wheel.checkRequested(ProjectName.of("DEMO"), Version.parse("1.0.0"));
    }
  }

  @Test
  void refusesToBeAnotherThanTheOneThatWasAskedFor() {
    try (ValidatedWheel wheel = open(new TestWheelBuilder())) {
      assertThatThrownBy(() -> wheel.checkRequested(ProjectName.of("other"), Version.parse("1.0")))
          .isInstanceOf(AsamanException.class)
          .hasMessageEndingWith(FILE_NAME + ": is a wheel of demo, not other");
      assertThatThrownBy(
              () -> wheel.checkRequested(ProjectName.of("demo"), Version.parse("1.0.post1")))
          .isInstanceOf(AsamanException.class)
          .hasMessageEndingWith(FILE_NAME + ": is of version 1.0, not 1.0.post1");
    }
  }
}
