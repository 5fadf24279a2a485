package org.asaman.check.update;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;

final class AssetKindTest {
  private static final String PNG = "\211PNG\r\n\32\n\0\0\0\rIHDR";

  @Test
  void rejectsProgramsUnderAnyName() {
    for (String content :
        List.of(
            "import os\n",
            "def a(): pass\n",
            "exec('1')\n",
            "\200\4N.",
            "cbuiltins\nid\n(NtR.",
            "\247\r\r\n\0\0\0\0",
            "#!/bin/sh\n",
            "\177ELF",
            "\317\372\355\376" + "\0".repeat(99),
            PNG + "PK\5\6" + "\0".repeat(18))) {
      assertThat(List.of("a.js", "a.png", "a.css"))
          .allSatisfy(path ->
              assertThat(AssetKind.of(path, content.getBytes(ISO_8859_1))).as(content).isEmpty());
    }
  }

  @Test
  void classifiesWebFilesByContent() {
    assertKind(
        AssetKind.SCRIPT,
        "a.js",
        "import a from 'b'",
        "#!/usr/bin/env node\nrun()",
        "window.open('a')");
    assertKind(AssetKind.SCRIPT, "a.svg", "<svg><script>run()</script></svg>");
    assertKind(AssetKind.OTHER_TEXT, "a.svg", "<svg onload='run()'/>", "run()");
    assertKind(AssetKind.MEDIA, "a.svg", "<svg/>\n");
    assertKind(AssetKind.MEDIA, "a.png", PNG);
    assertKind(AssetKind.UNKNOWN, "a.png", "run()");
    assertKind(AssetKind.UNKNOWN, "a.js", "GIF89a=run()", "\0\1\2");
    assertKind(AssetKind.WEBASSEMBLY, "a.js", "\0asm\1\0\0\0");
    assertKind(
        AssetKind.PASSIVE_TEXT,
        "a.css",
        "@import 'a';/* ; */a[b='}']:not(c){top:0}@media (a:1){b{top:0}}");
    assertKind(AssetKind.OTHER_TEXT, "a.css", "run()", "run();", "a={}", "if(a){run()}");
    assertKind(AssetKind.PASSIVE_TEXT, "a.js.map", "{}");
    assertKind(AssetKind.OTHER_TEXT, "a.js.map", "run()");
  }

  @Test
  void readsCompressedFile() throws IOException {
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(content)) {
      out.write('1');
    }
    assertThat(AssetKind.of("a.js.gz", content.toByteArray())).contains(AssetKind.SCRIPT);
  }

  @Test
  void separatesDeclarationsFromCode() {
    assertKind(
        AssetKind.STUB,
        "a.pyi",
        "from a import (b)\nT = TypeVar('T')\nclass A[T: list[int]](b):\n  def f(a=(1,)): ...\n");
    assertKind(
        AssetKind.STUB_WITH_CODE,
        "a.pyi",
        "os.getcwd()",
        "def f(a=run()): ...",
        "(run)()",
        "[run][0]()",
        "f'{run()}'",
        "while 1: ...",
        "# coding: utf-7\n");
  }

  @Test
  void onlyScriptCoversScript() {
    assertThat(AssetKind.values())
        .filteredOn(kind -> kind.covers(AssetKind.SCRIPT))
        .containsExactly(AssetKind.SCRIPT);
    assertThat(AssetKind.values())
        .filteredOn(AssetKind.SCRIPT::covers)
        .containsExactly(
            AssetKind.SCRIPT, AssetKind.OTHER_TEXT, AssetKind.PASSIVE_TEXT, AssetKind.MEDIA);
    assertThat(AssetKind.values())
        .filteredOn(kind -> kind.covers(AssetKind.STUB))
        .containsExactly(AssetKind.STUB, AssetKind.STUB_WITH_CODE);
  }

  private static void assertKind(AssetKind kind, String path, String... contents) {
    for (String content : contents) {
      assertThat(AssetKind.of(path, content.getBytes(ISO_8859_1))).as(content).contains(kind);
    }
  }
}
