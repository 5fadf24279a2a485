package org.asaman.check.tripwire;

import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.check.result.UpdateRemark;
import org.asaman.formats.python.PythonAstNode;
import org.asaman.formats.python.PythonAstNode.Kind;

/// The imports and notable names that appear anywhere in a module's code, whether or not that code
/// runs.
final class ModuleMentions {
  private static final int MAX_NAME_CHARS = 20;
  private static final int MAX_MODULE_CHARS = 200;
  private static final Map<String, UpdateRemark.Kind> USES_BY_MODULE = new HashMap<>();

  /// Matches the members of network modules that open no connection, such as `socket.gethostname`.
  private static final Pattern OFFLINE_MEMBER_PATTERN =
      Pattern.compile(
          "gethostname|inet_\\w+|[hn]to[hn][sl]|[gs]etdefaulttimeout|has_ipv6|timeout|(gai|h)?error|exceptions|responses|codes"
              + "|pathname2url|url2pathname|getproxies|[A-Z]\\w*(Error|Exception|Warning)"
              + "|(AF|AI|CERT|EAI|HAS|INADDR|IP|IPPROTO|IPV6|MSG|NI|OP|OPENSSL|PROTOCOL|SHUT|SO|SOCK|SOL|TCP)_[A-Z0-9_]+");

  private static final Set<String> LISTING_FUNCTIONS = Set.of("iter_modules", "walk_packages");
  private static final Set<String> IMPORT_FUNCTIONS =
      WatchedApi.IMPORT.functionNames().collect(Collectors.toUnmodifiableSet());
  private static final Set<String> DECODING_NAMES =
      Stream.concat(
              WatchedApi.RUN_CODE.functionNames(),
              WatchedApi.DECODE
                  .functionNames()
                  .filter(name -> !Set.of("decode", "encode", "loads").contains(name)))
          .collect(Collectors.toUnmodifiableSet());

  static {
    addModules(
        UpdateRemark.Kind.FIRST_NETWORK_USE,
        "socket socketserver ssl urllib.request urllib2 http.client http.server xmlrpc ftplib",
        "smtplib imaplib poplib telnetlib requests httpx httpcore urllib3 aiohttp websockets");
    addModules(UpdateRemark.Kind.FIRST_PROCESS_USE, "subprocess pty pexpect");
    addModules(UpdateRemark.Kind.FIRST_NATIVE_LIBRARY_USE, "ctypes _ctypes cffi _cffi_backend");
  }

  /// The features that the module uses, out of the network, subprocesses and native libraries.
  final Set<UpdateRemark.Kind> uses = EnumSet.noneOf(UpdateRemark.Kind.class);

  /// Whether the module mentions a decoder such as `b64decode`, or a function such as `exec`.
  boolean mayRunDecodedCode;

  /// The names that the module imports anywhere.
  final Set<String> imports = new LinkedHashSet<>();

  /// The string literals that may refer to a test module or to a `.py` file.
  final Set<String> testNames = new LinkedHashSet<>();

  /// Whether the module calls `__import__` or `__lazy_import__`, which can also import a package's
  /// submodules through its `fromlist`.
  boolean callsImportFunction;

  /// Whether the module lists modules with `pkgutil`, as a plugin loader does, and so may import
  /// any module in its directory.
  boolean listsModules;

  private final Map<String, String> importedNames = new HashMap<>();

  /// The local names of the imported network modules, and of their members.
  private final Set<String> networkNames = new HashSet<>();

  /// Counts how often each name occurs, and how often it only leads to an offline member.
  private final Map<String, Integer> nameCounts = new HashMap<>();

  private final Map<String, Integer> offlineCounts = new HashMap<>();

  ModuleMentions(PythonAstNode module) {
    PackageModule.forEachNode(module, this::visit);
    // An import that the module itself never uses counts, because another module may use it.
    if (networkNames.stream()
        .anyMatch(name -> !offlineCounts.getOrDefault(name, -1).equals(nameCounts.get(name)))) {
      uses.add(UpdateRemark.Kind.FIRST_NETWORK_USE);
    }
  }

  private static void addModules(UpdateRemark.Kind use, String... names) {
    Stream.of(String.join(" ", names).split(" ", -1))
        .forEach(name -> USES_BY_MODULE.put(name, use));
  }

  private void visit(PythonAstNode node) {
    if (node.kind() == Kind.STRING
        && node.text().length() <= MAX_MODULE_CHARS
        && (node.text().contains("test")
            || (node.text().endsWith(".py") && !node.text().endsWith("__.py")))) {
      testNames.add(node.text().split(":", 2)[0]);
    }
    if (node.kind() == Kind.NAME) {
      nameCounts.merge(node.text(), 1, Integer::sum);
    }
    switch (node.kind()) {
      case NAME, STRING ->
          mayRunDecodedCode |=
              node.text().length() <= MAX_NAME_CHARS && DECODING_NAMES.contains(node.text());
      case IMPORT -> {
        String name = node.child(0).text();
        importedNames.put(node.text(), name);
        imports.add(name);
        // The name in the `import` statement is visited too, but does not use the module.
        nameCounts.merge(name, -1, Integer::sum);
        listsModules |=
            name.startsWith("pkgutil.")
                && LISTING_FUNCTIONS.contains(name.substring("pkgutil.".length()));
        mayRunDecodedCode |= DECODING_NAMES.contains(name.substring(name.lastIndexOf('.') + 1));
        if (!findUses(name).contains(UpdateRemark.Kind.FIRST_NETWORK_USE)) {
          uses.addAll(findUses(name));
        } else if (!isOfflineMember(name.substring(name.lastIndexOf('.') + 1))) {
          networkNames.add(node.text().split("\\.", 2)[0]);
        }
      }
      case ATTRIBUTE -> {
        if (isOfflineMember(node.text())) {
          countOfflineUse(node.child(0));
        }
        listsModules |= LISTING_FUNCTIONS.contains(node.text());
        // Ignore `x.eval` and `x.exec` unless `x` may be the `builtins` module, because many
        // classes have methods with these names.
        mayRunDecodedCode |=
            DECODING_NAMES.contains(node.text())
                && (WatchedApi.find("builtins." + node.text()).isEmpty()
                    || node.child(0).kind() == Kind.CALL
                    || importedNames.getOrDefault(node.child(0).text(), "").equals("builtins")
                    || node.child(0).text().equals("__builtins__"));
        if (node.child(0).kind() == Kind.NAME) {
          String module = importedNames.getOrDefault(node.child(0).text(), "");
          // A network module counts by its import, unless all its uses are offline.
          if (WatchedApi.leadsToApi(module) && !networkNames.contains(node.child(0).text())) {
            uses.addAll(findUses(module + "." + node.text()));
          }
        }
      }
      case CALL -> {
        String callee = node.child(0).text();
        boolean isImportFunction = IMPORT_FUNCTIONS.contains(callee);
        callsImportFunction |= isImportFunction;
        if ((isImportFunction || callee.equals("import_module"))
            && node.children().size() > 1
            && node.child(1).kind() == Kind.STRING) {
          uses.addAll(findUses(node.child(1).text()));
        }
      }
      default -> {}
    }
  }

  private static boolean isOfflineMember(String name) {
    return name.length() <= MAX_MODULE_CHARS && OFFLINE_MEMBER_PATTERN.matcher(name).matches();
  }

  /// @param owner what has the offline member, such as `socket` or `urllib.request`
  private void countOfflineUse(PythonAstNode owner) {
    PythonAstNode first =
        owner.kind() == Kind.ATTRIBUTE && !isOfflineMember(owner.text()) ? owner.child(0) : owner;
    if (first.kind() == Kind.NAME) {
      offlineCounts.merge(first.text(), 1, Integer::sum);
    }
  }

  private static Set<UpdateRemark.Kind> findUses(String name) {
    Set<UpdateRemark.Kind> uses = EnumSet.noneOf(UpdateRemark.Kind.class);
    int firstDot = (name + ".").indexOf('.');
    int secondDot = (name + "..").indexOf('.', firstDot + 1);
    for (int end : new int[] {firstDot, Math.min(secondDot, name.length())}) {
      UpdateRemark.Kind use = USES_BY_MODULE.get(name.substring(0, end));
      if (use != null) {
        uses.add(use);
      }
    }
    WatchedApi.find(name)
        .or(() -> WatchedApi.find(name + "().start"))
        .or(() -> WatchedApi.find(name + "().submit"))
        .ifPresent(api -> {
          switch (api) {
            case PROCESS -> uses.add(UpdateRemark.Kind.FIRST_PROCESS_USE);
            case CONNECTION -> uses.add(UpdateRemark.Kind.FIRST_NETWORK_USE);
            default -> {}
          }
        });
    return uses;
  }
}
