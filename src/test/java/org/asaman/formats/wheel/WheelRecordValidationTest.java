package org.asaman.formats.wheel;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.asaman.formats.wheel.TestWheelBuilder.DIST_INFO;
import static org.asaman.formats.wheel.TestWheelBuilder.recordLine;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the validation of RECORD files that are malformed or do not match the wheel's files.
class WheelRecordValidationTest {
  private static final String RECORD = DIST_INFO + "RECORD";
  private static final String MODULE = "demo/__init__.py";
  private static final String MODULE_LINE = recordLine(MODULE, "answer = 42\n");

  @TempDir Path folder;

  private List<String> validationErrors(TestWheelBuilder wheel) {
    return WheelValidationErrors.collect(wheel.writeTo(folder));
  }

  private TestWheelBuilder wheelWithRecordEdit(String oldText, String replacement) {
    return new TestWheelBuilder().replaceInRecord(oldText, replacement);
  }

  @Test
  void acceptsValidRecord() {
    assertThat(validationErrors(new TestWheelBuilder())).isEmpty();
  }

  @Test
  void rejectsMissingRecord() {
    assertThat(validationErrors(new TestWheelBuilder().editRecord(_ -> "")))
        .containsExactly(RECORD + ": is missing");
  }

  @Test
  void rejectsFileNotListedInRecord() {
    assertThat(validationErrors(wheelWithRecordEdit(MODULE_LINE, "")))
        .containsExactly(MODULE + ": is not listed in RECORD");
  }

  @Test
  void rejectsRecordThatOmitsItself() {
    assertThat(validationErrors(wheelWithRecordEdit(RECORD + ",,\n", "")))
        .containsExactly(RECORD + ": is not listed in RECORD");
  }

  @Test
  void rejectsEntryForMissingFile() {
    assertThat(
            validationErrors(
                wheelWithRecordEdit(MODULE_LINE, MODULE_LINE + recordLine("demo/a.py", ""))))
        .containsExactly(RECORD + ": line 2 lists 'demo/a.py', which is not a file of the wheel");
  }

  @Test
  void rejectsRecordThatListsDirectory() {
    TestWheelBuilder wheel =
        wheelWithRecordEdit(MODULE_LINE, MODULE_LINE + "demo/,,\n").folder("demo");
    assertThat(validationErrors(wheel))
        .containsExactly(RECORD + ": line 2 lists 'demo/', which is not a file of the wheel");
  }

  @Test
  void rejectsAbsolutePath() {
    assertThat(validationErrors(wheelWithRecordEdit(MODULE_LINE, MODULE_LINE + "/etc/passwd,,\n")))
        .containsExactly(RECORD + ": line 2 lists '/etc/passwd', which lies outside the wheel");
  }

  @Test
  void rejectsPathTraversal() {
    assertThat(validationErrors(wheelWithRecordEdit(MODULE_LINE, MODULE_LINE + "demo/../../x,,\n")))
        .containsExactly(RECORD + ": line 2 lists 'demo/../../x', which lies outside the wheel");
  }

  @Test
  void rejectsBackslashPathTraversal() {
    assertThat(
            validationErrors(wheelWithRecordEdit(MODULE_LINE, MODULE_LINE + "demo\\..\\..\\x,,\n")))
        .containsExactly(RECORD + ": line 2 lists 'demo\\..\\..\\x', which lies outside the wheel");
  }

  @Test
  void rejectsPathWithDriveLetter() {
    assertThat(validationErrors(wheelWithRecordEdit(MODULE_LINE, MODULE_LINE + "C:/x,,\n")))
        .containsExactly(RECORD + ": line 2 lists 'C:/x', which lies outside the wheel");
  }

  @Test
  void rejectsUnnormalizedPath() {
    assertThat(validationErrors(wheelWithRecordEdit(MODULE + ",", "./" + MODULE + ",")))
        .containsExactly(
            RECORD + ": line 1 lists './demo/__init__.py', which is not a file of the wheel",
            MODULE + ": is not listed in RECORD");
  }

  @Test
  void rejectsDuplicateEntry() {
    assertThat(validationErrors(wheelWithRecordEdit(MODULE_LINE, MODULE_LINE + MODULE_LINE)))
        .containsExactly(RECORD + ": line 2 lists 'demo/__init__.py' a second time");
  }

  @Test
  void rejectsDuplicateEntryWithDifferentHash() {
    String wrongHashLine = recordLine(MODULE, "answer = 43\n");
    assertThat(validationErrors(wheelWithRecordEdit(MODULE_LINE, MODULE_LINE + wrongHashLine)))
        .containsExactly(RECORD + ": line 2 lists 'demo/__init__.py' a second time");
  }

  @Test
  void rejectsHashMismatch() {
    assertThat(
            validationErrors(wheelWithRecordEdit(MODULE_LINE, recordLine(MODULE, "answer = 43\n"))))
        .containsExactly(MODULE + ": its content does not have the hash that RECORD gives");
  }

  @Test
  void rejectsHexEncodedHash() throws NoSuchAlgorithmException {
    assertThat(validationErrors(wheelWithRecordEdit(moduleHash("SHA-256"), "0".repeat(64))))
        .containsExactly(MODULE + ": its content does not have the hash that RECORD gives");
  }

  @Test
  void rejectsHashWithBase64Padding() throws NoSuchAlgorithmException {
    assertThat(
            validationErrors(
                wheelWithRecordEdit(moduleHash("SHA-256"), moduleHash("SHA-256") + "=")))
        .containsExactly(MODULE + ": its content does not have the hash that RECORD gives");
  }

  @Test
  void rejectsEntryWithoutHash() throws NoSuchAlgorithmException {
    assertThat(validationErrors(wheelWithRecordEdit("sha256=" + moduleHash("SHA-256"), "")))
        .containsExactly(RECORD + ": line 1 gives no hash of 'demo/__init__.py'");
  }

  @Test
  void rejectsMd5() throws NoSuchAlgorithmException {
    String md5 = "md5=" + moduleHash("MD5");
    assertThat(validationErrors(wheelWithRecordEdit("sha256=" + moduleHash("SHA-256"), md5)))
        .containsExactly(
            RECORD + ": line 1 '" + md5 + "' is not a hash by sha256, sha384 or sha512");
  }

  @Test
  void rejectsSha1() throws NoSuchAlgorithmException {
    String sha1 = "sha1=" + moduleHash("SHA-1");
    assertThat(validationErrors(wheelWithRecordEdit("sha256=" + moduleHash("SHA-256"), sha1)))
        .containsExactly(
            RECORD + ": line 1 '" + sha1 + "' is not a hash by sha256, sha384 or sha512");
  }

  @Test
  void rejectsHashWithoutAlgorithm() throws NoSuchAlgorithmException {
    assertThat(
            validationErrors(
                wheelWithRecordEdit("sha256=" + moduleHash("SHA-256"), moduleHash("SHA-256"))))
        .containsExactly(
            RECORD
                + ": line 1 '"
                + moduleHash("SHA-256")
                + "' is not a hash by sha256, sha384 or sha512");
  }

  @Test
  void acceptsSha512() throws NoSuchAlgorithmException {
    String sha512 = "sha512=" + moduleHash("SHA-512");
    assertThat(validationErrors(wheelWithRecordEdit("sha256=" + moduleHash("SHA-256"), sha512)))
        .isEmpty();
  }

  @Test
  void rejectsSha512Mismatch() throws NoSuchAlgorithmException {
    String sha512 = "sha512=" + moduleHash("SHA-512").replace(moduleHash("SHA-512").charAt(0), '-');
    assertThat(validationErrors(wheelWithRecordEdit("sha256=" + moduleHash("SHA-256"), sha512)))
        .containsExactly(MODULE + ": its content does not have the hash that RECORD gives");
  }

  @Test
  void rejectsSizeMismatch() {
    assertThat(
            validationErrors(
                wheelWithRecordEdit(MODULE_LINE, MODULE_LINE.replace(",12\n", ",13\n"))))
        .containsExactly(MODULE + ": is of 12 bytes, but RECORD says 13");
  }

  @Test
  void rejectsNegativeSize() {
    assertThat(
            validationErrors(
                wheelWithRecordEdit(MODULE_LINE, MODULE_LINE.replace(",12\n", ",-12\n"))))
        .containsExactly(RECORD + ": line 1: '-12' is not a size");
  }

  @Test
  void rejectsOverflowingSize() {
    String size = "18446744073709551628";
    assertThat(
            validationErrors(
                wheelWithRecordEdit(MODULE_LINE, MODULE_LINE.replace(",12\n", "," + size + "\n"))))
        .containsExactly(RECORD + ": line 1: '" + size + "' is not a size");
  }

  @Test
  void acceptsEntryWithoutSize() {
    assertThat(
            validationErrors(wheelWithRecordEdit(MODULE_LINE, MODULE_LINE.replace(",12\n", ",\n"))))
        .isEmpty();
  }

  @Test
  void rejectsRowWithTwoFields() {
    assertThat(
            validationErrors(wheelWithRecordEdit(MODULE_LINE, MODULE_LINE.replace(",12\n", "\n"))))
        .containsExactly(RECORD + ": line 1: is not a path, a hash and a size");
  }

  @Test
  void rejectsRowWithFourFields() {
    assertThat(
            validationErrors(
                wheelWithRecordEdit(MODULE_LINE, MODULE_LINE.replace(",12\n", ",12,\n"))))
        .containsExactly(RECORD + ": line 1: is not a path, a hash and a size");
  }

  @Test
  void rejectsEmptyLine() {
    assertThat(validationErrors(wheelWithRecordEdit(MODULE_LINE, MODULE_LINE + "\n")))
        .containsExactly(RECORD + ": line 2: is not a path, a hash and a size");
  }

  @Test
  void rejectsUnclosedQuote() {
    assertThat(validationErrors(wheelWithRecordEdit(RECORD + ",,\n", '"' + RECORD + ",,\n")))
        .containsExactly(RECORD + ": line 4: a quote that is never closed");
  }

  @Test
  void rejectsStrayQuoteInsideCsvField() {
    assertThat(validationErrors(wheelWithRecordEdit(MODULE + ",", "de\"mo\"/__init__.py,")))
        .containsExactly(RECORD + ": line 1: a quote within an unquoted field");
  }

  @Test
  void rejectsCsvFieldWithTextAfterClosingQuote() {
    assertThat(validationErrors(wheelWithRecordEdit(MODULE + ",", "\"demo\"/__init__.py,")))
        .containsExactly(
            RECORD + ": line 1: text after a closing quote, or a bare carriage return");
  }

  @Test
  void rejectsBareCarriageReturn() {
    assertThat(validationErrors(wheelWithRecordEdit(MODULE_LINE, MODULE_LINE.replace('\n', '\r'))))
        .containsExactly(
            RECORD + ": line 1: text after a closing quote, or a bare carriage return");
  }

  @Test
  void rejectsByteOrderMark() {
    assertThat(validationErrors(wheelWithRecordEdit(MODULE_LINE, "\ufeff" + MODULE_LINE)))
        .containsExactly(
            RECORD + ": line 1 lists '\ufeffdemo/__init__.py', which is not a file of the wheel",
            MODULE + ": is not listed in RECORD");
  }

  @Test
  void rejectsInvalidUtf8() {
    byte[] latin1 = {'d', (byte) 0xe9, ',', ',', '\n'};
    TestWheelBuilder wheel =
        new TestWheelBuilder().editRecord(_ -> "").file(RECORD, latin1, 0100644);
    assertThat(validationErrors(wheel)).containsExactly(RECORD + ": is not UTF-8");
  }

  @Test
  void rejectsEmptyRecord() {
    TestWheelBuilder wheel = new TestWheelBuilder().editRecord(_ -> "").file(RECORD, "");
    assertThat(validationErrors(wheel))
        .containsExactly(
            DIST_INFO + "METADATA: is not listed in RECORD",
            RECORD + ": is not listed in RECORD",
            DIST_INFO + "WHEEL: is not listed in RECORD",
            MODULE + ": is not listed in RECORD");
  }

  @Test
  void rejectsHashForRecordItself() {
    assertThat(
            validationErrors(
                wheelWithRecordEdit(RECORD + ",,", RECORD + ",sha256=" + "A".repeat(43) + ",")))
        .containsExactly(
            RECORD + ": line 4 gives '" + RECORD + "' a hash or size, which it cannot know");
  }

  @Test
  void rejectsRecordRowWithHashForSignatureFile() {
    TestWheelBuilder wheel =
        wheelWithRecordEdit(MODULE_LINE, MODULE_LINE + recordLine(RECORD + ".jws", "{}"))
            .file(RECORD + ".jws", "{}");
    assertThat(validationErrors(wheel))
        .containsExactly(
            RECORD + ": line 2 gives '" + RECORD + ".jws' a hash or size, which it cannot know");
  }

  @Test
  void acceptsSignatureFilesWhetherOrNotInRecord() {
    TestWheelBuilder wheel =
        wheelWithRecordEdit(MODULE_LINE, MODULE_LINE + RECORD + ".jws,,\n")
            .file(RECORD + ".jws", "{}")
            .file(RECORD + ".p7s", "x");
    assertThat(validationErrors(wheel)).isEmpty();
  }

  @Test
  void acceptsPathsWithCommasQuotesAndUnicode() {
    TestWheelBuilder wheel =
        new TestWheelBuilder()
            .file("demo/a,b.txt", "1")
            .file("demo/say \"hi\".txt", "2")
            .file("demo/\u00fcn\u00efcode \ud83d\ude00.txt", "3");
    assertThat(validationErrors(wheel)).isEmpty();
  }

  @Test
  void acceptsCrlfAndMissingFinalNewline() {
    TestWheelBuilder wheel =
        new TestWheelBuilder().editRecord(text -> text.strip().replace("\n", "\r\n"));
    assertThat(validationErrors(wheel)).isEmpty();
  }

  @Test
  void limitsNumberOfReportedErrors() {
    TestWheelBuilder wheel = new TestWheelBuilder().editRecord(_ -> DIST_INFO + "RECORD,,\n");
    for (int i = 0; i < 1000; i++) {
      wheel.file("demo/" + i + ".py", "");
    }
    assertThat(validationErrors(wheel)).hasSize(21).endsWith("is wrong in 983 more places");
  }

  @ParameterizedTest
  @ValueSource(strings = {"\n", "a,,\n"})
  void rejectsRecordWithTooManyLines(String line) {
    TestWheelBuilder wheel = new TestWheelBuilder().editRecord(text -> text + line.repeat(5000));
    assertThat(validationErrors(wheel)).containsExactly(RECORD + ": has more than 1008 lines");
  }

  private static String moduleHash(String algorithm) throws NoSuchAlgorithmException {
    byte[] hash = MessageDigest.getInstance(algorithm).digest("answer = 42\n".getBytes(UTF_8));
    return Base64.getUrlEncoder().withoutPadding().encodeToString(hash);
  }
}
