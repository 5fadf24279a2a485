package org.asaman.check.tripwire;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// The standard library and third-party functions that the simulation models, grouped by what a
/// call of them does.
///
/// In a name, `a|b` lists alternatives for one part, and `()` stands for the result of a call.
enum WatchedApi {
  PROCESS(
      "subprocess.run|call|check_call|check_output|Popen|getoutput|getstatusoutput",
      "os.system|popen|startfile|fork|forkpty|posix_spawn|posix_spawnp",
      "os.execl|execle|execlp|execlpe|execv|execve|execvp|execvpe",
      "os.spawnl|spawnle|spawnlp|spawnlpe|spawnv|spawnve|spawnvp|spawnvpe",
      "pty.spawn|fork",
      "sys.remote_exec",
      "_posixsubprocess.fork_exec",
      "_winapi.CreateProcess",
      "webbrowser.open|open_new|open_new_tab",
      "asyncio.create_subprocess_exec|create_subprocess_shell",
      "asyncio.subprocess.create_subprocess_exec|create_subprocess_shell",
      "asyncio.get_event_loop()|get_running_loop()|new_event_loop().subprocess_exec|subprocess_shell",
      "multiprocessing.Pool|Manager",
      "multiprocessing.Process().start",
      "multiprocessing.pool.Pool",
      "multiprocessing.get_context().Pool|Process",
      "concurrent.futures.ProcessPoolExecutor().submit|map",
      "pexpect.run|spawn",
      "psutil.Popen"),
  CONNECTION(
      "socket.create_connection|create_server|getaddrinfo|gethostbyname|gethostbyname_ex",
      "socket.socket().connect|connect_ex|sendto|listen",
      "ssl.get_server_certificate",
      "ssl.create_default_context()|SSLContext().wrap_socket().connect",
      "asyncio.open_connection|start_server",
      "asyncio.get_event_loop()|get_running_loop()|new_event_loop().create_connection|create_server",
      "urllib.request.urlopen|urlretrieve",
      "urllib.request.build_opener()|OpenerDirector()|URLopener().open",
      "urllib2.urlopen",
      "http.client.HTTPConnection()|HTTPSConnection().request|connect|endheaders|send",
      "ftplib.FTP|FTP_TLS",
      "smtplib.SMTP|SMTP_SSL",
      "imaplib.IMAP4|IMAP4_SSL",
      "poplib.POP3|POP3_SSL",
      "telnetlib.Telnet",
      "xmlrpc.client.ServerProxy",
      "requests|httpx|urllib3|aiohttp." + WatchedApi.HTTP_METHODS,
      "requests.api|Session()|session()." + WatchedApi.HTTP_METHODS,
      "requests.sessions.Session()." + WatchedApi.HTTP_METHODS,
      "httpx.Client()|AsyncClient()." + WatchedApi.HTTP_METHODS,
      "urllib3.PoolManager()|HTTPConnectionPool()|HTTPSConnectionPool().request|urlopen",
      "aiohttp.ClientSession()." + WatchedApi.HTTP_METHODS),
  RUN_CODE(
      "builtins.exec|eval",
      "types.FunctionType",
      "six.exec_",
      "concurrent.interpreters.create()|get_current()|get_main().exec",
      "_interpreters.exec|run_string"),
  DECODE(
      "base64.b64decode|standard_b64decode|urlsafe_b64decode|decodebytes|decodestring",
      "base64.b16decode|b32decode|b32hexdecode|b85decode|a85decode|z85decode",
      "binascii.a2b_ascii85|a2b_base32|a2b_base64|a2b_base85|a2b_hex|a2b_qp|a2b_uu|unhexlify",
      "builtins.bytes|bytearray.fromhex",
      "codecs.decode|encode",
      "zlib|gzip|bz2|lzma.decompress",
      "zlib.decompressobj().decompress",
      "compression.zlib|gzip|bz2|lzma|zstd.decompress",
      "compression.zlib.decompressobj().decompress",
      "compression.zstd.ZstdDecompressor().decompress",
      "marshal.loads",
      "cryptography.fernet.Fernet().decrypt"),
  /// Turns numbers into text. Reversing a string and applying `^` are treated the same way. Much
  /// harmless code does this, so the result matters only if it reaches [#RUN_CODE].
  UNSCRAMBLE("builtins.chr|bytes|bytearray"),
  IMPORT("builtins|importlib.__import__", "builtins.__lazy_import__"),
  IMPORT_MODULE("importlib.import_module", "runpy.run_module", "sys.modules.get"),
  GET_ATTRIBUTE("builtins.getattr"),
  PARTIAL("functools.partial|partialmethod"),
  THREAD("threading.Thread|Timer"),
  SUPER("builtins.super"),
  /// Returns its arguments, or a collection of them.
  IDENTITY(
      "builtins.list|tuple|set|dict|frozendict|iter|next|reversed|enumerate|zip|vars|staticmethod",
      "contextlib.closing",
      "functools.cache",
      "threading.concurrent_tee|serialize_iterator|synchronized_iterator",
      "typing.cast"),
  GLOBALS("builtins.globals"),
  /// Calls its first argument with the elements of the others.
  MAP("builtins.map|filter"),
  /// Calls its `key` argument with the elements of the other arguments, and returns those elements.
  SORT("builtins.sorted|min|max"),
  /// Calls the function that it is given, at once or later.
  CALL_ARGUMENT(
      "_thread.start_new_thread|start_new|start_joinable_thread",
      "threading.Thread|Timer.__init__",
      "asyncio.to_thread",
      "atexit.register",
      "concurrent.interpreters.create()|get_current()|get_main().call|call_in_thread",
      "_interpreters.call|run_func",
      "sys.set_lazy_imports_filter",
      "functools.reduce",
      "operator.call"),
  TYPE_CHECKING("typing|typing_extensions.TYPE_CHECKING");

  /// The methods of executors, pools and event loops that call the function that they are given.
  static final Set<String> SCHEDULING_METHODS =
      Set.of("submit", "map", "apply_async", "run_in_executor", "call_soon", "call_later");

  private static final String HTTP_METHODS =
      "get|post|put|patch|delete|head|options|request|send|stream";
  private static final Map<String, WatchedApi> BY_NAME = new HashMap<>();
  private static final Set<String> PREFIXES = new HashSet<>();

  static {
    for (WatchedApi api : values()) {
      for (String pattern : api.patterns.split(" ", -1)) {
        List<String> names = List.of("");
        for (String part : pattern.split("\\.", -1)) {
          names =
              names.stream()
                  .flatMap(name ->
                      Stream.of(part.split("\\|", -1))
                          .map(choice -> name.isEmpty() ? choice : name + "." + choice))
                  .toList();
          PREFIXES.addAll(names);
          names.stream()
              .filter(name -> name.endsWith("()"))
              .forEach(name -> PREFIXES.add(name.substring(0, name.length() - 2)));
        }
        names.forEach(name -> BY_NAME.put(name, api));
      }
    }
    PREFIXES.addAll(List.of("six.moves", "contextlib.contextmanager"));
  }

  private final String patterns;

  WatchedApi(String... patterns) {
    this.patterns = String.join(" ", patterns);
  }

  static Optional<WatchedApi> find(String name) {
    return Optional.ofNullable(BY_NAME.get(name));
  }

  /// Whether the name is a watched function or a prefix of one, such as `os` for `os.system`.
  static boolean leadsToApi(String name) {
    return PREFIXES.contains(withoutSuffix(name, ".resolve"));
  }

  /// Returns the canonical name of a module that has aliases.
  static String normalize(String name) {
    return switch (name) {
      case "posix", "nt" -> "os";
      case "_socket" -> "socket";
      case "six.moves.urllib" -> "urllib";
      case "six.moves.urllib.request" -> "urllib.request";
      case "six.moves.builtins", "builtins.__builtins__" -> "builtins";
      // The result of `__lazy_import__` stands for its module, which `resolve()` returns.
      default -> withoutSuffix(name, ".resolve()");
    };
  }

  private static String withoutSuffix(String name, String suffix) {
    return name.endsWith(suffix) ? name.substring(0, name.length() - suffix.length()) : name;
  }

  /// Returns the unqualified names of this constant's functions, such as `b64decode`.
  Stream<String> functionNames() {
    return BY_NAME.keySet().stream()
        .filter(name -> BY_NAME.get(name) == this)
        .map(name -> name.substring(name.lastIndexOf('.') + 1));
  }
}
