package org.asaman.formats.python;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.asaman.formats.python.PythonAstNode.Kind;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class PythonParserTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "match x:\n  case {'a': [1, *b]} | C(d=2) as e if hit(): pass\n  case _: pass",
        "match (x, y):\n  case -1 | 'a':\n    hit()",
        "match = match(case)\nmatch[0]: int = hit()",
        "try: pass\nexcept* (A, hit()) as e: pass",
        "try: pass\nexcept A, B: hit()",
        "type X[T: int = str, *Ts, **P] = hit()",
        "type = type in [1]\ntype(hit())",
        "def f[T = int](a, /, *b: *Ts, c: T = 1, **d) -> hit(): ...",
        "class A[T](B, metaclass=hit()): ...",
        "def f(a: hit() = 1): ...",
        "f'{f'{f'{hit()}'}'}'",
        "f'{x!r:>{hit()}} {y = } {{z}} {w:=5}'",
        "f'{\n  hit() # it's }\n}'",
        "f'\\N{DIGIT ONE}\\{hit()}'",
        "rt'''{'}'}\\N{hit()}'''",
        "lazy import a\nlazy from b import c\nlazy = hit()",
        "[*a for a in hit()]; {**a async for a in b}",
        "for a, *b in hit(): pass",
        "with (a as b, hit() as c,): pass",
        "lambda a=lambda: 1, *, b={1: 2}, c=hit(): 0",
        "x = 1if 0x1for hit()else 1e-5.is_integer()",
        "....__class__(hit())",
        "b'\\N\\u'; '\\N{LF}'; hit()",
        "if x:\n  pass\n    \f  hit()",
        "if x:\n  pass\n  \\\n      hit()",
        "\uff48\uff49\uff54()",
        "\uff49\uff46 = a\u00b7b = hit()",
        "# comment\rhit()",
      })
  void findsTheCallInEverySyntax(String source) {
    assertThat(countHits(new PythonSource(source))).isOne();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "# coding: utf-7\n# +AAo-hit()",
        "\n# -*- coding: unicode_escape -*-\n# \\nhit()",
        "# coding: raw_unicode_escape\n# \\u000ahit()",
        "# coding: shift_jis\nx = '\u0095\\'; hit() # '",
        "# coding: cp1252\nx = '\u0080'; hit()",
        "x = 1\n# coding: utf-7\n# +AAo-hit()\nhit()",
        "\u00ef\u00bb\u00bfhit()",
      })
  void decodesAsPythonDoes(String bytes) {
    assertThat(countHits(PythonSource.decode(bytes.getBytes(ISO_8859_1)).orElseThrow())).isOne();
  }

  @ParameterizedTest
  @ValueSource(strings = {"f'{", "f'{a:", "'a", "'''a\\", "(", "a b", "match a:\n  b", "def f("})
  void rejectsBrokenSyntax(String source) {
    assertThat(PythonParser.parseModule(new PythonSource(source))).isEmpty();
  }

  @Test
  void leavesFieldsOfAScriptAsText() {
    assertThat(PythonParser.parse("f'{name}.txt'").orElseThrow().children())
        .singleElement()
        .matches(node -> node.is(Kind.F_STRING, "{name}.txt"));
  }

  private static long countHits(PythonSource source) {
    return flatten(PythonParser.parseModule(source).orElseThrow())
        .filter(node -> node.kind() == Kind.CALL && node.child(0).is(Kind.NAME, "hit"))
        .count();
  }

  private static Stream<PythonAstNode> flatten(PythonAstNode node) {
    return Stream.concat(
        Stream.of(node),
        Stream.concat(node.children().stream(), node.details().stream())
            .flatMap(PythonParserTest::flatten));
  }
}
