package org.asaman.check.tripwire;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.fail;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.asaman.check.compare.filetree.FileTree;
import org.asaman.check.compare.filetree.WheelFileTree;
import org.asaman.check.result.UpdateRemark;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.wheel.WheelName;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.VerificationFindingDetail.NewBehavior;
import org.asaman.gate.facts.VerificationFindingDetail.SourceLine;
import org.asaman.gate.facts.VerificationMessageFormatter;
import org.asaman.host.cache.FactCache;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A release is written as one text. It starts with `demo/__init__.py`, and a line such as `---
/// demo/a.py` starts another file. No test runs any of this code.
final class TripwireTest {
  private static final Release RELEASE = WheelName.parse("demo-1.1-py3-none-any.whl").release();
  private static final String RUN = "import os\nos.system('true')\n";
  private static final String DEF = "import os\ndef f(): os.system('true')\n";
  private static final String WRAPPER = "import subprocess\ndef run(c): subprocess.run(c)\n";

  private static final String TEST = "--- demo/tests/test_a.py\n";
  private static final Predicate<String> NOTHING = _ -> false;
  private static final Predicate<String> COMMITTED = _ -> true;

  @TempDir Path directory;
  private final List<WheelFileTree> wheels = new ArrayList<>();

  @AfterEach
  void closeWheels() {
    wheels.forEach(WheelFileTree::close);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        // Aliases
        "import subprocess as s\ns.run(['true'])",
        "from os import system as s\ns('true')",
        "from subprocess import *\nPopen(['true'])",
        "import os.path\na, b = 1, os.popen\nc = b\nc('true')",
        "__import__('os').system('true')",
        "o = __lazy_import__('os')\no.system('true')",
        "__lazy_import__('os').resolve().system('true')",
        "import os\nfrozendict(run=os.system)['run']('true')",
        "import sys\nsys.remote_exec(1, 'a.py')",
        "import _interpreters as i\ni.run_string(i.create(), 'import os; os.system(\"true\")')",
        "import importlib\nimportlib.import_module('sub' + 'process').call('true')",
        "import os\ngetattr(os, 'system')('true')",
        "import os\nos.__dict__['system']('true')",
        "import sys\nsys.modules['os'].system('true')",
        "import os, functools\np = functools.partial(os.system, 'true')\np()",
        "import os\n(lambda run=os.system: run('true'))()",
        "def load(name): return __import__(name)\nload('json')\nload('os').system('true')",
        "import os\n\uff4f\uff53.system('true')",
        "exec('import os\\nos.system(\"true\")')",
        "def f():\n  global run\n  from os import system as run\nf()\nrun('true')",
        // Threads
        DEF + "import threading\nthreading.Thread(target=f, daemon=True).start()",
        DEF + "from threading import Timer\nt = Timer(1, f)\nt.start()",
        DEF + "from threading import *\nclass T(Thread):\n  def run(self): f()\nT().start()",
        DEF
            + "import threading\nclass T(threading.Thread):\n"
            + "  def __init__(self): super().__init__(target=f)\nT().start()",
        DEF + "import concurrent.futures as c\nwith c.ThreadPoolExecutor() as e: e.submit(f)",
        DEF + "import asyncio\nasync def main(): await asyncio.to_thread(f)\nasyncio.run(main())",
        DEF + "import atexit\natexit.register(f)",
        DEF + "import _thread\n_thread.start_joinable_thread(f)",
        DEF + "import sys\nsys.set_lazy_imports_filter(f)",
        DEF + "from concurrent import interpreters\ninterpreters.create().call(f)",
        DEF + "import threading\nfor g in threading.serialize_iterator([f]): g()",
        "import multiprocessing\nmultiprocessing.Process(target=print).start()",
        // Calls
        DEF + "def g(): f()\ng()",
        DEF + "class A:\n  x = f()",
        DEF + "class A:\n  def __init__(self): self.go()\n  def go(self): f()\nA()",
        DEF
            + "class A:\n  def __init__(s): f()\nclass B(A):\n  def __init__(s): super().__init__()\nB()",
        DEF
            + "class A:\n  @classmethod\n  def go(cls): cls.b()\n  @staticmethod\n  def b(): f()\nA.go()",
        DEF + "class A:\n  @property\n  def p(self): f()\nA().p",
        DEF + "class A:\n  def __enter__(self): f()\nwith A(): pass",
        DEF + "class M(type):\n  def __new__(c, *a): f()\nclass A(metaclass=M): pass",
        DEF + "class A:\n  def __init_subclass__(c): f()\nclass B(A): pass",
        DEF
            + "from contextlib import contextmanager\n@contextmanager\ndef c(): yield f()\nwith c(): 1",
        DEF + "def now(g): g()\n@now\ndef h(): f()",
        DEF + "def g(x=f()): pass",
        DEF + "def g(x: f()): pass",
        DEF + "x = f'{f()}'",
        DEF + "for g in [print, f]: g()",
        DEF + "for g in sorted([f]): g()",
        DEF + "max([1], key=lambda x: f())",
        DEF + "list(map(lambda g: g(), [f]))",
        DEF + "import functools\ng = functools.cache(f)\ng()",
        DEF + "match 1:\n  case 1: f()",
        "from .a import f\nf()\n--- demo/a.py\n" + DEF,
        "from . import a\na.f()\n--- demo/a.py\n" + DEF,
        "import demo.b.a\ndemo.b.a.f()\n--- demo/b/a.py\n" + DEF,
        "from .b import *\ns('true')\n--- demo/b/__init__.py\nfrom ..a import *\n--- demo/a.py\n"
            + "from os import system as s",
        "def f(): pass\nfrom .a import g\n--- demo/a.py\nimport demo\ng = 1\n" + RUN,
        "from . import __main__\n--- demo/__main__.py\n" + RUN,
        "import importlib\nimportlib.import_module('.__main__', __name__)\n--- demo/__main__.py\n"
            + RUN,
        // Guards that do not hold
        DEF + "if __name__ == '__main__': pass\nelse: f()",
        DEF + "if __name__ != '__main__': f()",
        DEF + "if __name__ == '__main__' or x: f()",
        DEF + "__name__ = '__main__'\nif __name__ == '__main__': f()",
        DEF + "from typing import TYPE_CHECKING\nif TYPE_CHECKING: pass\nelse: f()",
        DEF + "from typing import TYPE_CHECKING\nif not TYPE_CHECKING: f()",
        DEF + "TYPE_CHECKING = True\nif TYPE_CHECKING: f()",
        DEF + "from typing import TYPE_CHECKING\nTYPE_CHECKING = 1\nif TYPE_CHECKING: f()",
        DEF + "from typing import TYPE_CHECKING as T\nx = T or 1\nif x: f()",
        DEF + "from typing import TYPE_CHECKING as T\nfor x in (T, 1):\n  if x: f()",
        DEF + "import typing\ntyping.TYPE_CHECKING = True\nif typing.TYPE_CHECKING: f()",
      })
  void stopsProcessOnImport(String release) {
    assertThat(describeStops("", release))
        .singleElement()
        .asString()
        .endsWith(": importing demo now starts a process");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "import socket\ns = socket.socket()\ns.connect(('host.invalid', 1))",
        "from socket import socket\nwith socket() as s: s.connect(address)",
        "from urllib import request\nrequest.urlopen(url).read()",
        "import http.client\nhttp.client.HTTPSConnection(host).request('GET', '/')",
        "import socket, contextlib\nwith contextlib.closing(socket.socket()) as s: s.connect(a)",
        "from six.moves.urllib.request import urlopen\nurlopen(url)",
        "import requests\nrequests.Session().post(url)",
        "import httpx\nclass C:\n  def __init__(s): s.c = httpx.Client()\n  def go(s): s.c.get(u)\nC().go()",
      })
  void stopsConnectionOnImport(String release) {
    assertThat(describeStops("", release))
        .singleElement()
        .asString()
        .endsWith(": importing demo now opens a connection");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "import base64\nexec(base64.b64decode('eA=='))",
        "def f(x):\n  from zlib import decompress as d\n  c = d(x).decode()\n  eval(compile(c, '', 'exec'))",
        "import marshal\nclass A:\n  def f(self):\n    def g(): exec(marshal.loads(self.x))",
        "import base64\nif __name__ == '__main__': exec(base64.b85decode(x))",
        "import builtins\nf = lambda: builtins.exec(bytes.fromhex('78'))",
        "import codecs\ndef f(): exec(codecs.decode('k', 'rot13'))",
        "import binascii\ndef f(): exec(binascii.a2b_ascii85(x))",
        "import binascii\ndef f(): exec(binascii.a2b_base32(x))",
        "import binascii\ndef f(): exec(binascii.a2b_base85(x))",
        "import binascii\ndef f(): exec(binascii.a2b_qp(x))",
        "def f(): exec(bytearray.fromhex('78').take_bytes())",
        "from compression import zstd\ndef f(): exec(zstd.ZstdDecompressor().decompress(x))",
        "import zlib, concurrent.interpreters as i\ndef f(): i.create().exec(zlib.decompress(x))",
        "def f(): exec(''.join(map(chr, x)))",
        "def f(): exec(bytes([120, 61, 49, 10]))",
        "def f(): exec('1=x'[::-1])",
        "from .a import d\ndef f(): exec(d(x))\n--- demo/a.py\nimport gzip\ndef d(x): return gzip.decompress(x)",
        "import os, base64\ndef f(): os.system(base64.b64decode('dHJ1ZQ==').decode())",
      })
  void stopsDecodedCodeAnywhere(String release) {
    assertThat(describeStops("", release))
        .singleElement()
        .asString()
        .endsWith(": demo now runs code that it decodes");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        DEF,
        DEF + "class A:\n  def go(self): f()\nA()\ng = lambda: f()",
        DEF + "if __name__ == '__main__': f()",
        DEF + "if x and '__main__' == __name__: f()",
        DEF + "import typing as t\nif t.TYPE_CHECKING: f()",
        DEF + "TYPE_CHECKING = False\nif TYPE_CHECKING: f()",
        DEF + "import threading, functools\nthreading.Thread(target=f)\nfunctools.partial(f)",
        DEF + "def wrap(g):\n  def inner(): return g()\n  return inner\n@wrap\ndef h(): f()",
        DEF + "import contextlib\n@contextlib.contextmanager\ndef c(): yield f()\n@c()\ndef g(): 1",
        DEF + "COMMANDS = {'a': f}\nsorted(COMMANDS)\nmax(COMMANDS, key=len)\nmap(str, COMMANDS)",
        "import os\ndef f(os): os.system('true')\nf(other)",
        "import platform, socket\nplatform.system()\nsocket.socket().bind(('::1', 0))",
        "'''os.system('true')'''\n# os.system('true')",
        "import base64\nLOGO = base64.b64decode('eA==')\ndef f(p): exec(open(p).read().decode())",
        "import base64\ndef f(model, x): model.eval(base64.b64decode(x))",
        "--- demo/__main__.py\n" + RUN,
        "--- demo-1.1.data/scripts/tool\n#!python\n" + RUN,
      })
  void passesCodeThatNoImportRuns(String release) {
    assertThat(
            new Tripwire(
                    RELEASE,
                    open(release),
                    () -> fail("opened the old release"),
                    _ -> false,
                    FactCache.NONE)
                .findStops(NOTHING))
        .isEmpty();
  }

  @Test
  void takesNoNameForEvidence() {
    assertThat(describeStops("", "--- demo/tests/test_a.py\n" + RUN))
        .containsExactly(
            "demo/tests/test_a.py:2: importing demo.tests.test_a now starts a process");
    assertThat(describeStops("", "--- demo-1.1.data/purelib/other.py\n" + RUN)).hasSize(1);
    assertThat(
            describeStops(
                "", "--- demo-1.1.data/scripts/tool\n#!python\nexec(bytes.fromhex('78'))"))
        .hasSize(1);
  }

  @Test
  void passesMovedRenamedAndReformattedCalls() {
    String old = "import subprocess\nsubprocess.run(['git', '1.0'])";
    for (String release :
        List.of(
            "\r\n\r\nfrom subprocess import run\r\nrun(\r\n  [\"git\", \"1.1\"],\r\n  timeout=5)",
            "from . import a\n--- demo/a.py\n" + old,
            WRAPPER + "COMMAND = ['git', '1.0']\nrun(COMMAND)")) {
      assertThat(describeStops(old, release)).as(release).isEmpty();
    }
    assertThat(describeStops("--- demo/a.py\n" + old, "--- demo/b.py\n" + old)).isEmpty();
  }

  @Test
  void stopsAnotherCallThanTheOldOne() {
    assertThat(describeStops(RUN, RUN + "os.system('id')"))
        .containsExactly("demo/__init__.py:3: importing demo now starts a process");
    assertThat(describeStops(RUN, RUN.replace("true", "id"))).hasSize(1);
    assertThat(describeStops(RUN, RUN + RUN)).hasSize(1);
    assertThat(describeStops(DEF, DEF + "f()")).hasSize(1);
    assertThat(describeStops(WRAPPER + "run('git')\n", WRAPPER + "run('git')\nrun('id')"))
        .containsExactly("demo/__init__.py:4: importing demo now starts a process");
    assertThat(describeStops(WRAPPER + "run(a)\n", WRAPPER + "run(a)\nrun(b)")).hasSize(1);
    String decoder = "def f(): exec(bytes.fromhex('78'))\n";
    assertThat(describeStops(decoder, "\n" + decoder)).isEmpty();
    assertThat(describeStops(decoder, decoder.replace("78", "79"))).hasSize(1);
  }

  @Test
  void passesACallThatOnlyLosesAnOption() {
    String old = WRAPPER + "run(['git', '-v'])\n";
    assertThat(describeStops(old, WRAPPER + "run(['git'])")).isEmpty();
    assertThat(describeStops(old, WRAPPER + "run(command)")).hasSize(1);
    assertThat(describeStops(old, old + "run(['git'])")).hasSize(1);
  }

  @Test
  void stopsUnchangedModuleThatCallsAChangedFunction() {
    String caller = "from .a import f\nf()\n--- demo/a.py\n";
    assertThat(describeStops(caller + "def f(): pass", caller + DEF))
        .containsExactly("demo/a.py:2: importing demo now starts a process");
  }

  @Test
  void stopsNewImportOfAnOldCall() {
    String tool = "--- demo/tool.py\n" + RUN;
    assertThat(describeStops(tool, "\nfrom . import tool\n" + tool))
        .containsExactly("demo/__init__.py:2: importing demo now starts a process");
    assertThat(describeStops(tool, RUN)).hasSize(1);
    String vague = tool.replace("'true'", "command");
    assertThat(
            describeStops("--- demo/a.py\n" + vague, "--- demo/a.py\nimport demo.tool\n" + vague))
        .containsExactly("demo/a.py:1: importing demo.a now starts a process");
  }

  @Test
  void passesAnOldCallThatAnotherSubmoduleReaches() {
    String tool = "--- demo/tool.py\n" + RUN;
    assertThat(describeStops("--- demo/a.py\n" + tool, "--- demo/a.py\nimport demo.tool\n" + tool))
        .isEmpty();
  }

  @Test
  void countsARepeatedCallUnlessOnlyAToolCanLoadIt() {
    String old = WRAPPER + "run(a)\n";
    String plugin = "--- demo/hook-b.py\nfrom . import run\nrun(b)\n";
    assertThat(describeStops(old, old + plugin)).isEmpty();
    assertThat(describeStops(old, old + plugin.replace("hook-b", "b"))).hasSize(1);
    assertThat(describeStops(old, old + "import pkgutil\npkgutil.iter_modules(p)\n" + plugin))
        .hasSize(1);
    assertThat(describeStops(old + plugin, old + "__import__('demo.hook-b')\n" + plugin))
        .hasSize(1);
  }

  @Test
  void reportsTheCallOfACommittedTestWithoutAStop() {
    String release = TEST + "from ..testing import probe\n--- demo/testing/probe.py\n" + RUN;
    Tripwire tripwire = compare("", release);
    assertThat(tripwire.findStops(COMMITTED)).isEmpty();
    assertThat(tripwire.findCallsOfTests(COMMITTED))
        .extracting(UpdateRemark::describe)
        .containsExactly("a test starts a process in demo/testing/probe.py");
    assertThat(tripwire.findStops(NOTHING)).hasSize(1);
    assertThat(compare(release, release + "\nX = 1").findCallsOfTests(COMMITTED)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "from .tests import test_a\n",
        "def f():\n  import demo.tests.test_a\n",
        "def f(): load('demo.tests.test_a')\n",
        "__import__('demo.tests', fromlist=['test_a'])\n",
        "import runpy\nrunpy.run_path(folder / 'test_a.py')\n",
        "import pkgutil\ndef f(): pkgutil.walk_packages(__path__)\n",
        "def f(): from .tests import util\n--- demo/tests/util.py\nfrom . import test_a\n",
        "--- demo-1.1.dist-info/entry_points.txt\n[pytest11]\na = demo.tests.test_a\n",
        "--- demo.pth\nimport demo.tests.test_a\n",
        "--- demo-1.1.data/scripts/tool\n#!python\nimport demo.tests.test_a\n",
      })
  void stopsATestThatOtherCodeCanImport(String importer) {
    String test = TEST + RUN;
    assertThat(compare("", importer + test).findStops(COMMITTED)).hasSize(1);
    assertThat(compare(test, importer + test).findStops(COMMITTED)).as("in two steps").hasSize(1);
  }

  @Test
  void stopsACallThatLeavesATestOrOnlyLooksLikeOne() {
    assertThat(compare(TEST + RUN, TEST + "--- demo/client.py\n" + RUN).findStops(COMMITTED))
        .hasSize(1);
    assertThat(compare("", "--- demo/testing/__init__.py\n" + RUN).findStops(COMMITTED)).hasSize(1);
    assertThat(compare("", "--- demo/test_client.py\n" + RUN).findStops(COMMITTED)).hasSize(1);
    String helpers = "--- demo/test/__init__.py\n";
    assertThat(compare(helpers, helpers + RUN + TEST).findStops(COMMITTED)).hasSize(1);
  }

  @Test
  void passesAnotherLocalFileButNoUrlOfAHelperThatOpensBoth() {
    String reader =
        "import base64, urllib.request\ndef read(n):\n  if n.startswith('http'): urllib.request.urlopen(n)\nread(%s)\n";
    String old = reader.formatted("'a.txt'");
    assertThat(describeStops(old, reader.formatted("'b.txt'"))).isEmpty();
    assertThat(describeStops(old, old + "read('b.txt')")).isEmpty();
    assertThat(describeStops(old, old + "urllib.request.urlopen(open('a.txt').read())")).hasSize(1);
    assertThat(describeStops(old, reader.formatted("'https://host.invalid'"))).hasSize(1);
    assertThat(describeStops(old, reader.formatted("base64.b64decode('eA==')"))).hasSize(1);
  }

  @Test
  void showsTheCallTheWayToItAndTheChange() {
    String helpers =
        "--- demo/a.py\nimport os\ndef start(c): run(c)\ndef run(c):\n    os.system(c)\n";
    String caller = "from .a import start\nstart('%s')\n";
    NewBehavior stop =
        findStops(caller.formatted("true") + helpers, caller.formatted("id") + helpers)
            .getFirst()
            .newBehavior()
            .orElseThrow();
    assertThat(stop.text()).isEqualTo("importing demo may start another process");
    assertThat(stop.way())
        .containsExactly(
            new SourceLine("demo/__init__.py", 2, "start('id')"),
            new SourceLine("demo/a.py", 4, "    os.system(c)"));
    assertThat(stop.functions()).containsExactly("start", "run");
    assertThat(stop.change()).isEqualTo("the call now gets 'id' in place of 'true'");
  }

  @Test
  void followsALongChainAfterMuchCode() {
    String heavy = "def setup(): [" + "x,".repeat(600_000) + "]\n";
    assertThat(
            describeStops(
                "", DEF + heavy + "def c(): f()\ndef b(): c()\ndef a(): setup(); b()\na()"))
        .hasSize(1);
  }

  @Test
  void followsALongChainInALargePackage() {
    String filler =
        IntStream.range(0, 300)
            .mapToObj(i ->
                "--- demo/m%d.py\n".formatted(i) + "x = [a, b, c, d, e, f, g, h]\n".repeat(300))
            .collect(Collectors.joining());
    String chain =
        IntStream.range(0, 6)
            .mapToObj(i -> "def g%d(): g%d()\n".formatted(i, i + 1))
            .collect(Collectors.joining("", DEF, "def g6(): f()\ng0()\n"));
    assertThat(describeStops(filler, filler + "--- demo/z.py\n" + chain))
        .containsExactly("demo/z.py:2: importing demo.z now starts a process");
  }

  @Test
  void toleratesChangesAmongManyLiteralsOfAnOldHelper() {
    String old = WRAPPER + "run(['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h', 'i'])\n";
    String changed = old.replace("'i'", "'j'");
    assertThat(describeStops(old, changed)).isEmpty();
    assertThat(describeStops(old, old + changed.substring(WRAPPER.length()))).hasSize(1);
  }

  @Test
  void treatsEverythingAsNewWithoutAnOldRelease() {
    assertThat(withoutOldRelease(RUN).findStops(NOTHING)).hasSize(1);
  }

  @Test
  void identifiesAStopByItsCallAlone() {
    assertThat(findStops("", "# moved\r\n" + RUN.replace("\n", "\r\n")).getFirst().fingerprint())
        .isEqualTo(findStops("", RUN).getFirst().fingerprint())
        .isNotEqualTo(findStops("", RUN.replace("true", "id")).getFirst().fingerprint());
  }

  @Test
  void showsACallThatPaddingHides() {
    String line = "x = 1;".repeat(99) + " ".repeat(999) + "os.system('\033[2J')";
    assertThat(findStops("", "import os\n" + line).getFirst().newBehavior().orElseThrow().code())
        .contains("; os.system('")
        .doesNotContain("\033");
  }

  @Test
  void ignoresOnlyWhatThePatchAdds() {
    String patched = RUN + "os.system('id')\n";
    Tripwire tripwire = withoutOldRelease(patched);
    Map<String, String> patches = Map.of("src/a.py", Digest.ofUtf8(patched).hash());
    assertThat(tripwire.findStopsWithoutPatches(NOTHING, open(""), patches)).isEmpty();
    assertThat(tripwire.findStopsWithoutPatches(NOTHING, open("--- src/a.py\n" + RUN), patches))
        .extracting(stop -> stop.newBehavior().orElseThrow().code())
        .containsExactly("os.system('true')");
  }

  @Test
  void reportsTheNetworkOnlyIfAConnectionCanBeOpened() {
    for (String code :
        List.of(
            "import socket\nsocket.gethostname()",
            "import socket as s\ndef f(): return s.inet_aton(''), s.AF_INET",
            "from socket import gethostname",
            "import urllib.request\nurllib.request.pathname2url('')")) {
      assertThat(findRemarks("", code)).as(code).isEmpty();
    }
    for (String code :
        List.of(
            "import socket",
            "from smtplib import SMTP_SSL",
            "import socket\nsocket.gethostname()\ndef f(): socket.socket()",
            "import socket\nsocket.gethostname()\nother = socket",
            "import urllib.request\nurllib.request.getproxies()\ndef f(): urllib.request.urlopen('')")) {
      assertThat(findRemarks("", code)).as(code).singleElement().asString().contains("network");
    }
  }

  @Test
  void reportsOnlyFirstUses() {
    String release = "--- demo/a.py\ndef f():\n  import ctypes, urllib.request\n" + DEF;
    assertThat(findRemarks("import urllib.parse, os", release))
        .containsExactly(
            "first use of the network in demo/a.py",
            "first use of processes in demo/a.py",
            "first use of native libraries in demo/a.py");
    assertThat(findRemarks("import socket, subprocess\n--- demo/b.py\nimport cffi", release))
        .isEmpty();
  }

  @Test
  void namesNewModulesThatItCannotRead() {
    String old = "--- demo/old.py\nprint 'a'\n";
    String release =
        old
            + "--- demo/a.py\n(\n--- demo/b.py\n# coding: punycode\n--- demo/c.pyc\n--- demo/d.py\n";
    assertThat(findRemarks(old, release + "(".repeat(99_999)))
        .containsExactly(
            "unreadable module demo/a.py",
            "unreadable module demo/b.py",
            "unreadable module demo/c.pyc",
            "unreadable module demo/d.py");
  }

  @Test
  void findsACallBehindDeepOrEndlessCode() {
    String doubling =
        IntStream.range(0, 200)
            .mapToObj(i -> "def f%d(*a): f%d(lambda: a); f%2$d(lambda: 1)\n".formatted(i, i + 1))
            .collect(Collectors.joining("", "", "f0()\n"));
    for (String prefix :
        List.of(
            "x = " + "(".repeat(199) + ")".repeat(199) + "\n",
            "x = " + "-".repeat(5000) + "1\n",
            "x = 1" + "+1".repeat(99_999) + "\n",
            "x = a" + "().b".repeat(99_999) + "\n",
            "if a: pass\n" + "elif a: pass\n".repeat(5000),
            "def a(): b()\ndef b(): a()\na()\nclass A: pass\nclass A(A): pass\nA().x\n",
            "s = 'exec(s)'\nexec(s)\n",
            doubling)) {
      assertThat(describeStops("", prefix + DEF + "def g(): f()\ng()"))
          .as(prefix.substring(0, 20))
          .hasSize(1);
    }
  }

  @Test
  void mergesTheStopsOfVeryManyCalls() {
    String calls =
        IntStream.range(0, 10_001)
            .mapToObj("os.system('echo %d')\n"::formatted)
            .collect(Collectors.joining("", "import os\n", ""));
    assertThat(findStops("", calls)).hasSize(21);
    assertThat(findRemarks("", calls)).contains("unreadable module demo/__init__.py");
  }

  @Test
  void followsAHelperThatHadManyHarmlessCalls() {
    String harmless =
        IntStream.range(0, 50)
            .mapToObj(i -> "@now\ndef g%d(): pass\n".formatted(i))
            .collect(Collectors.joining());
    assertThat(describeStops("", DEF + "def now(g): g()\n" + harmless + "now(f)")).hasSize(1);
  }

  @Test
  void startsFromWhatRunsWhenPythonStarts() {
    String hook = "--- demo/hook.py\nimport os\ndef run(): %s\n";
    for (String start :
        List.of("--- a.pth\nimport demo.hook; demo.hook.run()\n", "--- a.start\ndemo.hook:run\n")) {
      assertThat(
              describeStops(
                  hook.formatted("pass") + start, hook.formatted("os.system('true')") + start))
          .singleElement()
          .asString()
          .contains("starting Python now starts a process");
    }
    assertThat(describeStops(hook.formatted("pass"), hook.formatted("os.system('true')")))
        .isEmpty();
  }

  @Test
  void findsANewAbilityInAnyFunction() {
    String code = "import subprocess\nclass A:\n    def run(self): subprocess.run(['%s'])\n";
    assertThat(compare(code.formatted("true"), "X = 1\n" + code.formatted("true")).findNewAbility())
        .isEmpty();
    assertThat(compare(code.formatted("true"), code.formatted("id")).findNewAbility())
        .contains("demo/__init__.py now starts a process");
    assertThat(compare("", code.formatted("id")).findNewAbility()).isPresent();
  }

  private List<String> findRemarks(String old, String release) {
    return withoutOldRelease(release).findRemarks(open(old)).stream()
        .map(UpdateRemark::describe)
        .toList();
  }

  private List<String> describeStops(String old, String release) {
    return findStops(old, release).stream()
        .map(VerificationMessageFormatter::describeWithPath)
        .toList();
  }

  private List<VerificationFinding> findStops(String old, String release) {
    return compare(old, release).findStops(NOTHING);
  }

  private Tripwire compare(String old, String release) {
    FileTree oldFiles = open(old);
    FileTree files = open(release);
    return new Tripwire(
        RELEASE,
        files,
        () -> Optional.of(new Tripwire.Baseline(Version.parse("1.0"), oldFiles)),
        path ->
            oldFiles.hasFile(path)
                && files.hasFile(path)
                && oldFiles.fingerprint(path).equals(files.fingerprint(path)),
        FactCache.NONE);
  }

  private Tripwire withoutOldRelease(String release) {
    return new Tripwire(RELEASE, open(release), Optional::empty, _ -> false, FactCache.NONE);
  }

  private FileTree open(String release) {
    Path file = directory.resolve(wheels.size() + ".whl");
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(file))) {
      zip.setLevel(0);
      for (String member : ("demo/__init__.py\n" + release).split("(?m)^--- ", -1)) {
        int nameEnd = member.indexOf('\n');
        zip.putNextEntry(new ZipEntry(member.substring(0, nameEnd)));
        zip.write(member.substring(nameEnd + 1).getBytes(UTF_8));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    wheels.add(new WheelFileTree("demo", file));
    return wheels.getLast().toInstalledLayout(RELEASE);
  }
}
