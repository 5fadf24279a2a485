package org.asaman.build.steps.frontend;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.asaman.formats.config.PackageBuildConfig;
import org.asaman.formats.config.PythonVersionName;
import org.asaman.formats.problem.Message;
import org.asaman.formats.requirements.Release;
import org.asaman.host.platform.DistroPackageLookup;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The errors are in the words of GCC 12 and 16, Clang 22, and the named build tools.
final class PythonSupportAdvisorTest {
  private static final String OLD_PYO3 =
      """
        error: the configured Python interpreter version (3.15) is newer than PyO3's maximum supported version (3.13)
        = help: please check if an updated version of PyO3 is available. Current version: 0.22.6
        = help: set PYO3_USE_ABI3_FORWARD_COMPATIBILITY=1 to suppress this check and build anyway using the stable ABI
      """;

  /// The package has one Cython module, `m.pyx`, which calls `PyWeakref_GET_OBJECT`.
  private static String diagnose(String python, String log, String... buildRequirements) {
    BuildFixAdvisor advisor =
        new BuildFixAdvisor(
            Release.parse("demo==1.0"),
            PackageBuildConfig.NONE,
            Map.of(),
            List.of(buildRequirements),
            BuildFixAdvisor.BuildToolSource.PACKAGE,
            DistroPackageLookup.CONDA_FORGE,
            Map.of(),
            PythonVersionName.of(python),
            List.of(),
            InstalledCondaPackages.NONE,
            () -> new CythonSources(Set.of("m"), Set.of("PyWeakref_GET_OBJECT")));
    return BuildFailureExplanation.fromLog(log.replace("\\n", "\n"), advisor)
        .hint()
        .diagnosis()
        .map(Message::oneLine)
        .orElse("");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '~',
      quoteCharacter = '"',
      textBlock =
          """
          3.14 ~ PyWeakref_GET_OBJECT ~ error: implicit declaration of function 'PyWeakref_GET_OBJECT' [-Wimplicit-function-declaration]
          3.14 ~ PyWeakref_GET_OBJECT ~ error: ‘PyWeakref_GET_OBJECT’ was not declared in this scope
          3.14 ~ PyWeakref_GET_OBJECT ~ error: call to undeclared function 'PyWeakref_GET_OBJECT'; ISO C99 and later do not support implicit function declarations
          3.14 ~ PyWeakref_GET_OBJECT ~ error: use of undeclared identifier 'PyWeakref_GET_OBJECT'
          3.11 ~ PyUnicode_WCHAR_KIND ~ error: 'PyUnicode_WCHAR_KIND' undeclared (first use in this function); did you mean 'PyUnicode_4BYTE_KIND'?
          3.12 ~ PyFutureFeatures ~ error: unknown type name 'PyFutureFeatures'
          3.12 ~ PyFutureFeatures ~ error: 'PyFutureFeatures' does not name a type
          3.12 ~ _PyLong_AsByteArray ~ error: too few arguments to function '_PyLong_AsByteArray'; expected 6, have 5
          3.12 ~ _PyLong_AsByteArray ~ error: too few arguments to function ‘int _PyLong_AsByteArray(PyLongObject*, unsigned char*, size_t, int, int, int)’
          3.12 ~ _PyLong_AsByteArray ~ error: too few arguments to function call, expected 6, have 5\\n    7 |   _PyLong_AsByteArray(l, 0, 1, 1, 1);
          3.12 ~ _PyLong_AsByteArray ~ error: no matching function for call to '_PyLong_AsByteArray'
          3.11 ~ PyThreadState.curexc_type ~ error: ‘PyThreadState’ {aka ‘struct _ts’} has no member named ‘curexc_type’
          3.11 ~ _longobject.ob_digit ~ error: no member named 'ob_digit' in 'struct _longobject'
          3.10 ~ PyFrameObject ~ error: invalid use of incomplete typedef 'PyFrameObject' {aka 'struct _frame'}
          3.10 ~ PyFrameObject ~ error: member access into incomplete type 'PyFrameObject' (aka 'struct _frame')
          3.10 ~ Py_TYPE ~ error: lvalue required as left operand of assignment\\n   13 |   Py_TYPE(o) = 0;
          3.10 ~ Py_TYPE ~ error: lvalue required as left operand of assignment\\n  213 | #  define Py_TYPE(ob) _Py_TYPE_impl(_PyObject_CAST(ob))
          3.10 ~ longintrepr.h ~ fatal error: longintrepr.h: No such file or directory
          """)
  void namesTheLastPythonThatHasAPartOfTheApi(String python, String part, String error) {
    assertThat(diagnose("3.15", "a.cpp:4:3: " + error))
        .contains(part, "after " + python + ";")
        .endsWith("`--python " + python + "`");
    assertThat(diagnose(python, "a.cpp:4:3: " + error)).doesNotContain("Python");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "a.cpp:12:21: error: 'x' was not declared in this scope",
        "a.cpp:4:3: error: 'PyDemo_Check' was not declared in this scope",
        "a.c:7:3: error: too few arguments to function 'PyList_Append'; expected 2, have 1",
        "a.c:8:4: error: 'PyObject' {aka 'struct _object'} has no member named 'size'",
        "a.c:8:4: error: 'struct node' has no member named 'ob_digit'",
        "a.c:4:3: warning: implicit declaration of function 'PyWeakref_GET_OBJECT'",
        "m.c:2727:13: error: assignment to 'PyObject *' {aka 'struct _object *'} from 'int' makes pointer from integer"
      })
  void doesNotBlamePythonForAnErrorOfThePackage(String log) {
    assertThat(diagnose("3.15", log)).isEmpty();
    assertThat(diagnose("3.15t", log)).isEmpty();
  }

  @Test
  void suggestsOnlyPythonsThatAsamanSupports() {
    String error = "a.cpp:4:3: error: '%s' was not declared in this scope";

    assertThat(diagnose("3.15", error.formatted("PyString_FromString")))
        .contains("removed after 2.7")
        .doesNotContain("--python");
    assertThat(diagnose("3.15t", error.formatted("PyWeakref_GetObject")))
        .endsWith("`--python 3.14t`");
    assertThat(diagnose("3.15t", error.formatted("PyUnicode_GET_SIZE")))
        .endsWith("`--python 3.11`");
    assertThat(diagnose("3.39", error.formatted("PyList_GetItem"))).contains("`--python 3.");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "a.c:11:4: error: 'PyObject' {aka 'struct _object'} has no member named 'ob_refcnt'",
        "a.cpp:11:6: error: no member named 'ob_refcnt' in '_object'",
        "Python.h:52:4: error: #error \"The limited API is not currently supported in the free-threaded build\"",
        "inc/python3.15t/object.h:375:12: error: 'Py_IS_TYPE' was not declared in this scope",
        "l.c:3:23: error: 'PyModuleDef_HEAD_INIT' undeclared here (not in a function); did you mean 'PyModuleDef_Init'?",
        "ValueError: `py_limited_api='cp311'` not supported. `Py_LIMITED_API` is incompatible with `Py_GIL_DISABLED` on Python 3.14 and older.",
        "ValueError: `py_limited_api='cp311'` not supported. `Py_LIMITED_API` is currently incompatible with `Py_GIL_DISABLED` (sys.abiflags='t').",
        "meson-python: error: The package targets Python's Limited API, which is not supported by free-threaded CPython.",
        "  error: the Python interpreter was built with the GIL disabled, which is not yet supported by PyO3",
        "other.c:2030:80: error: unknown type name '__pyx_vectorcallfunc'; did you mean 'vectorcallfunc'?"
      })
  void suggestsTheStandardBuildOfAFreeThreadedPython(String log) {
    assertThat(diagnose("3.14t", log)).contains("free-threaded").endsWith("`--python 3.14`");
    assertThat(diagnose("3.14", log)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "m.c:5299:27: error: too few arguments to function '_PyLong_AsByteArray'; expected 6, have 5",
        "m.so.p/m.pyx.c:5299:27: error: too few arguments to function '_PyLong_AsByteArray'; expected 6, have 5",
        "m.c:2030:80: error: unknown type name '__pyx_vectorcallfunc'; did you mean 'vectorcallfunc'?",
        "  File \"/p/Cython/Tempita/_tempita.py\", line 36, in <module>\n    import cgi\nModuleNotFoundError: No module named 'cgi'"
      })
  void replacesAPinnedOldCython(String log) {
    assertThat(diagnose("3.15t", log, "cython<3")).contains("build-requires = [\"cython>=3.1\"]");
  }

  @Test
  void suggestsNoNewerCythonForACallInThePyxFile() {
    assertThat(
            diagnose(
                "3.15",
                "m.c:2727:15: error: implicit declaration of function 'PyWeakref_GET_OBJECT' [-Wimplicit-function-declaration]"))
        .endsWith("`--python 3.14`");
  }

  @Test
  void suggestsNewerPybind11UnlessThePackageHasItsOwnCopy() {
    String log =
        "p/pybind11/include/pybind11/detail/type_caster_base.h:482:26: error: invalid use of incomplete type 'PyFrameObject' {aka 'struct _frame'}";

    assertThat(diagnose("3.15", log, "pybind11==2.8.1")).contains("[\"pybind11>=2.13.6\"]");
    assertThat(diagnose("3.15", log)).endsWith("`--python 3.10`");
  }

  @Test
  void offersTheStableAbiForOldPyo3OnlyWithTheGil() {
    assertThat(diagnose("3.15", OLD_PYO3))
        .contains("`--python 3.13`", "PYO3_USE_ABI3_FORWARD_COMPATIBILITY = \"1\"");
    assertThat(diagnose("3.15t", OLD_PYO3)).endsWith("`--python 3.13`");
  }
}
