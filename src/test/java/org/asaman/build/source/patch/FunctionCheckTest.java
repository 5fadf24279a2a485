package org.asaman.build.source.patch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FunctionCheckTest extends PatchFixture {
  private static final String BODY = "    a\n    b\n    c\n    old\n    d\n    e\n    f\n";
  private static final String OTHER_BODY = BODY.replace("old", "other");
  private static final String FIXED_BODY = BODY.replace("old", "new");

  /// Returns a patch that changes [#BODY], which it expects in line 2.
  private static String patch(String path, String heading) {
    return "--- a/%s\n+++ b/%s\n@@ -2,7 +2,7 @@ %s\n%s"
        .formatted(path, path, heading, BODY.indent(1).replace("     old", "-    old\n+    new"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          f.py  | def public(x):                | async def internal(x):
          f.py  | class public:                 | class internal(Base):
          f.pyx | cdef int public(x) except -1: | cpdef (int, int) internal(x):
          f.c   | static int public(int x) {    | API(char *) internal(void) {
          f.rs  | pub fn public<T>(x: T) {      | pub(crate) unsafe fn internal() {
          """)
  void refusesATwinFunction(String path, String target, String twin) {
    String patch = patch(path, target);
    String targetText = target + "\n" + OTHER_BODY;
    String twinText = twin + "\n" + BODY;
    assertThat(errorMessageOf(() -> apply(Map.of(path, targetText + twinText), patch)))
        .startsWith("hunk 1 is for 'public', but it only matches " + path + ":10, in 'internal'");
    assertThat(errorMessageOf(() -> apply(Map.of(path, twinText + targetText), patch)))
        .contains(path + ":2, in 'internal'");
    assertThat(errorMessageOf(() -> apply(Map.of(path, "\n" + twinText), patch)))
        .contains("'internal'");
    assertThat(applyPatch(Map.of(path, targetText + twinText), patch.replace("public", "internal")))
        .containsEntry(path, targetText + twin + "\n" + FIXED_BODY);
    assertThat(applyLeniently(Map.of(path, targetText + twinText), patch))
        .containsEntry(path, targetText + twin + "\n" + FIXED_BODY);
  }

  @Test
  void choosesAmongTwinsByTheHeading() {
    for (String twinBody : new String[] {BODY, FIXED_BODY}) {
      String start = "def internal():\n" + twinBody + "def public(y):\n";
      PatchApplier.Result result =
          apply(Map.of("f.py", start + BODY), patch("f.py", "def public(x):"));
      assertThat(readFiles(result.tree())).containsEntry("f.py", start + FIXED_BODY);
      assertThat(result.report().doubts()).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          f.py | def public(x, y=1):                      | def public(\\n    x,\\n) -> int:
          f.py | def public(x):                           | def _public(x):
          f.py | def a_function_with_a_name_that_is_cut_o | def a_function_with_a_name_that_is_cut_off():
          f.py | class Public:                            | class Public:\\n  def method(self):
          f.py | def method(self):                        | class Public:\\n  def method(self):
          f.py | def inner():                             | def outer():\\n    def inner():\\n        pass
          f.py | def earlier():                           | def earlier(): pass\\ndef added(): pass\\ntry:
          f.py | import os                                | def public():
          f.c  | public(int x)                            | static int\\npublic(long x)\\n{\\n#if A\\nretry:
          f.rs | fn earlier() {                           | impl A {\\n  fn earlier() {}\\n  fn f() -> [u8; 1] {
          f.c  | error:                                   | int public(void) {
          """)
  void acceptsAHunkThatHasMovedWithItsFunction(String path, String heading, String start) {
    String before = "\n\n" + start.replace("\\n", "\n") + "\n";
    assertThat(applyPatch(Map.of(path, before + BODY), patch(path, heading)))
        .containsEntry(path, before + FIXED_BODY);
  }

  @Test
  void prefersTheFunctionThatTheContextStarts() {
    String patch =
        "--- a/f.py\n+++ b/f.py\n@@ -2,5 +2,5 @@ def earlier():\n def public(x):\n     a\n-    old\n+    new\n     b\n     c\n";
    String start = "def earlier():\n    pass\ndef added():\n    pass\n";
    String body = "    a\n    old\n    b\n    c\n";
    for (String signature : new String[] {"def public(x):\n", "def public(x, y):\n"}) {
      assertThat(applyPatch(Map.of("f.py", start + signature + body), patch).get("f.py"))
          .contains("new");
    }
    assertThat(errorMessageOf(() -> apply(Map.of("f.py", start + "def twin(x):\n" + body), patch)))
        .contains("is for 'public'", "in 'twin'");
  }

  @Test
  void refusesTheSameMethodOfAnotherClass() {
    String patch =
        "--- a/f.py\n+++ b/f.py\n@@ -2,2 +2,2 @@ class A:\n     def get(self):\n-        old\n+        new\n";
    String source =
        "class A:\n    def get(self):\n        other\nclass B:\n    def get(self):\n        old\n";
    assertThat(errorMessageOf(() -> apply(Map.of("f.py", source), patch)))
        .contains("is for 'A'", "in 'B'");
  }
}
