/// The PEP 517 build frontend. It installs a package's build requirements, calls the build backend
/// in a sandbox and caches the result. It also searches the logs of failed builds for known errors
/// and suggests fixes.
///
/// Start at [BuildFrontend].
///
/// [BuildActionFactory] defines the inputs of a build. The source, the build environment,
/// `runner.py` and its request are files of the action. Where the interpreter and the compilers
/// stay on the host, their fingerprints are part of the action's digest. A pure wheel is cached
/// without the compilers' fingerprint, so a new compiler does not rebuild it.
///
/// Unless the result is cached, [BuildActionRunner] gives the action to `LocalActionExecutor` or to
/// `RemoteExecutor`. There, `runner.py` calls the backend. All scripts are in `engine/frontend`.
///
/// Because `runner.py` is an input of every build, any change to it rebuilds every package. So it
/// stays frozen at the first revision of the build rules, and newer features have their own
/// scripts. A build gets `variant.py` only if its `BuildVariant` has options for it, such as the
/// file times of newer rules, or imitating a release from Windows. Likewise, `hooks.py` gives each
/// hook of the backend a fresh process, `compiler.py` imitates a publisher's compiler options, and
/// `with_mypyc.py` compiles modules with mypyc. `run_cython.py` regenerates a C file if a patch has
/// changed its Cython source. On Windows, `windows.py` makes a backend write the bytes that it
/// would write on Linux.
///
/// `lookahead.py` and `parallel_cython.py` run the compilers of a setuptools build in parallel, on
/// the share of the processors that `processors.py` receives. `temporary_names.py` keeps random
/// names out of the Pythons that a build starts.
///
/// After a failure, [BuildLog] finds the error that stopped the build, [BuildFailurePattern]
/// recognizes a cause, and [BuildFixAdvisor] suggests settings. [CApiChange] knows what each Python
/// removed from its C API, so that an error in a package's own code is not blamed on the Python.
///
/// [UnoptimizedBuildDetector] uses the [CompilerCommands] in a log to notice that a variable such
/// as `CFLAGS` has turned off optimization.
package org.asaman.build.steps.frontend;
