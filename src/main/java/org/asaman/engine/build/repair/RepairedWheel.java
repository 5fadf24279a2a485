package org.asaman.engine.build.repair;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.engine.buildenv.resolver.BuildToolWheel;
import org.asaman.engine.build.frontend.BackendResponse;
import org.asaman.engine.toolchain.WheelRepairSettings;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.problem.PrintableText;

/// What repairing made of a wheel, and of what.
///
/// @param wheel what came out, not yet checked nor canonical
public record RepairedWheel(
    WheelRepairSettings asked,
    String before,
    BackendResponse.Built wheel,
    List<BuildToolWheel> tools,
    List<String> stripped,
    List<BuildRecord.Graft> grafted,
    List<Bundled> bundled,
    boolean cached) {
  /// A package of conda-forge that gave files to the wheel.
  ///
  /// @param hasText whether the wheel got the text of its licence
  public record Bundled(BuildRecord.Owner owner, boolean hasText) {
    private static final Pattern BRACKETS = Pattern.compile("\\(([^()]*)\\)");
    private static final Pattern GPL = Pattern.compile("(?i)\\bA?GPL|GNU (Affero )?General");

    /// Whether its SPDX expression leaves no choice but the GPL. The LGPL does not count, nor a GPL
    /// with an exception.
    public boolean isGpl() {
      String text = PrintableText.cut(owner.license().orElse(""), 2000);
      for (Matcher inner = BRACKETS.matcher(text); inner.find(); inner.reset(text)) {
        text = inner.replaceFirst(isGpl(inner.group(1)) ? " GPL" : " other");
      }
      return isGpl(text);
    }

    private static boolean isGpl(String withoutBrackets) {
      return Stream.of(withoutBrackets.split("(?i) or (?!later)"))
          .allMatch(choice ->
              Stream.of(choice.split("(?i) and "))
                  .anyMatch(one -> GPL.matcher(one).find() && !one.matches("(?i).*\\bwith\\b.*")));
    }

    /// Code in the public domain, such as SQLite, needs none.
    public boolean lacksText() {
      return !hasText
          && !owner.license().orElse("").matches("(?i)blessing|unlicense|.*public.domain.*");
    }

    public String subject() {
      return owner.name()
          + " "
          + owner.version()
          + " ("
          + owner.license().orElse("no licence stated")
          + ")";
    }
  }
}
