package org.asaman.cli.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.lang.invoke.MethodType;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.formats.config.OptionSetting;
import org.asaman.formats.config.SettingKey;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

final class SettingsBinderTest {
  private static String createValue(SettingKey key) {
    return switch (key) {
      case EXCLUDE_NEWER, SOURCE_DATE_EPOCH -> "2024-01-31";
      case BUILD_DEPS -> "source";
      case TOOLCHAIN -> "gcc=14";
      default -> "60";
    };
  }

  @Test
  void givesEveryOptionAValueOfItsOwnType() {
    for (Object command :
        List.of(
            new BuildCommand(),
            new SyncCommand(),
            new LockCommand(),
            new BundleCommand(),
            new StressCommand(),
            new VerifyCommand(),
            new ServeCommand(),
            new SbomCommand())) {
      CommandSpec spec = CommandSpec.forAnnotatedObject(command);
      SettingsBinder.bind(
          Stream.of(SettingKey.values())
              .map(key -> new OptionSetting(key, createValue(key)))
              .toList(),
          spec);

      for (SettingKey key : SettingKey.values()) {
        OptionSpec option = spec.findOption(key.option());
        if (option != null) {
          Object value =
              switch (option.<Object>getValue()) {
                case Optional<?> optional -> optional.orElseThrow();
                case List<?> list -> list.getFirst();
                case Object plain -> plain;
              };
          assertThat(value)
              .as("%s of %s", key, spec.name())
              .isNotEqualTo(false)
              .isInstanceOf(MethodType.methodType(option.auxiliaryTypes()[0]).wrap().returnType());
        }
      }
    }
  }

  @Test
  void refusesAnInvalidValueAndASecondValueOfASingleOption() {
    CommandSpec spec = CommandSpec.forAnnotatedObject(new CommonCommandOptions());
    OptionSetting root = new OptionSetting(SettingKey.ROOT, "image");

    assertThatIllegalArgumentException()
        .isThrownBy(() -> SettingsBinder.bind(List.of(root, root), spec))
        .withMessageContainingAll("--root", "only once");
    assertThatIllegalArgumentException()
        .isThrownBy(() ->
            SettingsBinder.bind(
                List.of(new OptionSetting(SettingKey.SOURCE_DATE_EPOCH, "soon")), spec))
        .withMessageContainingAll("--source-date-epoch", "'soon' is neither");
  }
}
