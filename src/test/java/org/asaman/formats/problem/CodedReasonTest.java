package org.asaman.formats.problem;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumSet;
import java.util.List;
import org.asaman.formats.digest.Digest;
import org.junit.jupiter.api.Test;

class CodedReasonTest {
  /// Decisions in `asaman-accepted.toml` hash these names and sentences, so never update the
  /// expected value. Add new codes after `OTHER_ERROR`.
  @Test
  void keepsNamesAndLegacySentencesOfAllCodes() {
    List<String> texts =
        EnumSet.range(ReasonCode.STARTUP_FILE, ReasonCode.OTHER_ERROR).stream()
            .map(code -> code.with("a", "b", "c"))
            .map(reason -> reason.encode() + reason.formatLegacy())
            .toList();
    assertThat(Digest.ofUtf8(texts.toString()).hash()).startsWith("8e51ed441aff22e8");
  }

  @Test
  void distinguishesFieldsThatImitateEachOther() {
    CodedReason oneSplit = ReasonCode.OTHER_PUBLISHER.with("a,1:b", "c");
    CodedReason otherSplit = ReasonCode.OTHER_PUBLISHER.with("a", "b,1:c");
    assertThat(oneSplit.encode()).isNotEqualTo(otherSplit.encode());
  }

  @Test
  void hashesLocationButNotMessageOfErrorWithoutCode() {
    assertThat(CodedReason.of(new Problem.BadWheel("a.whl", "b.py", "is too large")).encode())
        .isEqualTo("BAD_MEMBER(5:a.whl,4:b.py)");
    assertThat(CodedReason.of(new Problem.BadFile("links", "is missing")).encode())
        .isEqualTo("OTHER_ERROR(5:links)");
  }

  @Test
  void shortensLegacySentenceOfDeclarationButHashesWholeField() {
    String entry = "x".repeat(300);
    CodedReason reason = ReasonCode.MORE_ENTRIES.with(ReasonCode.EXTRA_ENTRY.with(entry), 2);
    assertThat(reason.formatLegacy()).isEqualTo("x".repeat(200) + "… and 2 more");
    assertThat(reason.encode()).contains(entry);
  }
}
