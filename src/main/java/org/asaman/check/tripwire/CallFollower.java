package org.asaman.check.tripwire;

import static org.asaman.check.tripwire.PossibleValues.NONE;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.asaman.check.tripwire.ImportSimulator.Trace;
import org.asaman.check.tripwire.PossibleValues.Arguments;
import org.asaman.check.tripwire.PossibleValues.Binding;
import org.asaman.check.tripwire.PossibleValues.Context;
import org.asaman.check.tripwire.PossibleValues.ContextFactory;
import org.asaman.check.tripwire.PossibleValues.Decoded;
import org.asaman.check.tripwire.PossibleValues.Deferred;
import org.asaman.check.tripwire.PossibleValues.DefinedClass;
import org.asaman.check.tripwire.PossibleValues.Function;
import org.asaman.check.tripwire.PossibleValues.Instance;
import org.asaman.check.tripwire.PossibleValues.Method;
import org.asaman.check.tripwire.PossibleValues.Name;
import org.asaman.check.tripwire.PossibleValues.Super;
import org.asaman.check.tripwire.PossibleValues.Value;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.python.PythonAstNode;
import org.asaman.formats.python.PythonAstNode.Kind;
import org.asaman.formats.python.PythonSource;

/// Computes the possible values of a call or an attribute, and collects the [Effect]s of calls to
/// the functions in [WatchedApi].
///
/// In each method, `scope` is the scope of the calling code, and `offset` is the call's position in
/// that code's source.
final class CallFollower {
  /// The maximum depth of nested calls to follow. It exceeds Python's default recursion limit of
  /// 1,000.
  private static final int MAX_CALL_DEPTH = 3000;

  /// The maximum depth of nested function calls to follow when [#isShallow] is true.
  private static final int MAX_SHALLOW_DEPTH = 3;

  /// After this many syntax nodes were visited for one top-level call, a function without effects
  /// is followed only once, to save time.
  private static final int MAX_THOROUGH_STEPS = 200_000;

  private static final int MAX_RECURSION = 3;
  private static final int MAX_BASES = 200;
  private static final int MAX_SEPARATE_CALLS = 3;
  private static final int MAX_NEAR_DEPTH = 2;
  private static final int MAX_CALLS_WITH_TEXTS = 64;

  /// Keyword arguments whose values do not change what a process or a connection does.
  private static final Set<String> INCIDENTAL_KEYWORDS =
      Set.of("stdout", "stderr", "encoding", "errors", "timeout");

  private static final Pattern URL_PART_PATTERN = Pattern.compile("(?i):|//|http|ftp");

  private final ImportSimulator simulator;
  private final Map<Invocation, Trace> traces = new HashMap<>();
  private final Map<Definition, CallHistory> histories = new HashMap<>();

  /// The offset of the `exec` call for each string literal that is run as code.
  private final Map<PackageModule, Integer> literalOffsets = new HashMap<>();

  private final Map<List<String>, String> textHashes = new HashMap<>();
  private int callDepth;
  private int functionDepth;
  private long thoroughStepLimit;

  private record Definition(PackageModule module, int offset, int depth) {}

  /// Statistics and results of the calls of one function that were followed so far.
  private static final class CallHistory {
    /// The combined effects of these calls.
    final Trace summary = new Trace();

    final Set<Value> seenObjects = new HashSet<>();
    int calls;
    int callsWithTexts;
    int activeCalls;

    /// Whether this call can be skipped because earlier calls with similar arguments had no
    /// effects. Following every combination of arguments would take exponential time. A [Name] or
    /// [Decoded] argument that no earlier call had prevents skipping.
    ///
    /// @param isNear true if the call is only a few levels below the module's top-level code. A new
    ///   object of any type then prevents skipping
    boolean isFamiliar(
        Function function, List<PossibleValues> parameters, boolean isNear, int maxCalls) {
      boolean differs = isNear && seenObjects.add(function);
      for (PossibleValues parameter : parameters) {
        for (Value object : parameter.objects()) {
          differs |=
              (isNear || object instanceof Name || object instanceof Decoded)
                  && seenObjects.add(object);
        }
      }
      return ++calls > maxCalls && !differs && summary.effects.isEmpty();
    }
  }

  private record Invocation(Function function, List<PossibleValues> parameters, int depth) {}

  CallFollower(ImportSimulator simulator) {
    this.simulator = simulator;
  }

  /// Sets the number of nested function calls in progress, and returns the previous number. The
  /// number restarts at 0 in each imported module.
  int swapDepth(int depth) {
    int outerDepth = functionDepth;
    functionDepth = depth;
    return outerDepth;
  }

  PossibleValues getAttribute(PossibleValues objects, String name, Scope scope) {
    if (objects.objects().isEmpty() || name.equals("__dict__") || name.equals("__call__")) {
      return objects;
    }
    PossibleValues found = objects.data();
    for (Value object : objects.objects()) {
      found =
          found.or(
              switch (object) {
                case Name(String owner) -> getNamedAttribute(owner, name);
                case DefinedClass _ -> bind(findMember(List.of(object), name), object, scope);
                case Instance(Scope body) ->
                    name.equals("__class__")
                        ? PossibleValues.of(new DefinedClass(body))
                        : bind(findMember(List.of(new DefinedClass(body)), name), object, scope);
                case Super(Scope body, PossibleValues receiver) -> {
                  PossibleValues members = findMember(body.bases.objects(), name);
                  PossibleValues bound = receiver.data();
                  for (Value self : receiver.withoutTexts().objects()) {
                    bound = bound.or(name.equals("__new__") ? members : bind(members, self, scope));
                  }
                  yield bound;
                }
                case Context(Deferred body) ->
                    name.equals("__enter__") ? PossibleValues.of(body) : NONE;
                case Deferred _ ->
                    name.equals("start") || name.equals("run") ? PossibleValues.of(object) : NONE;
                default -> NONE;
              });
    }
    return found;
  }

  /// Simulates `getattr(objects, names)`, trying each string literal in `names` as the attribute's
  /// name.
  PossibleValues getAttributes(PossibleValues objects, PossibleValues names, Scope scope) {
    simulator.trace.needsTexts |= names.texts().isEmpty() && !objects.only(Name.class).isEmpty();
    PossibleValues found = objects.data();
    for (String name : names.texts()) {
      found = found.or(getAttribute(objects, name, scope));
    }
    return found;
  }

  private PossibleValues getNamedAttribute(String owner, String name) {
    PossibleValues found = simulator.toValues(owner + "." + name);
    Optional<Scope> globals = simulator.findGlobals(owner);
    if (globals.isEmpty()) {
      return found;
    }
    for (Name starModule : globals.get().bases.select(Name.class)) {
      found = found.or(simulator.toValues(starModule.name() + "." + name));
    }
    return found.or(CodeWalker.readVariable(globals.get(), name));
  }

  /// Finds a member in the classes and their bases. For a thread's `start`, it also finds `run`.
  private PossibleValues findMember(List<Value> classes, String name) {
    PossibleValues found = NONE;
    Deque<Value> pending = new ArrayDeque<>(classes);
    Set<Value> seen = new HashSet<>();
    while (!pending.isEmpty() && seen.size() < MAX_BASES) {
      Value next = pending.remove();
      simulator.steps++;
      if (!seen.add(next)) {
        continue;
      }
      if (next instanceof DefinedClass(Scope body)) {
        if (body.variables.containsKey(name)) {
          found = found.or(CodeWalker.readVariable(body, name));
        } else {
          pending.addAll(body.bases.objects());
        }
      } else if (next instanceof Name(String base)) {
        found =
            found
                .or(simulator.toValues(base + "()." + name))
                .or(simulator.toValues(name.equals("__init__") ? base : base + "." + name));
        if (WatchedApi.find(base).equals(Optional.of(WatchedApi.THREAD))) {
          found =
              found.or(
                  name.equals("start")
                      ? PossibleValues.of(new Name("threading.Thread.start"))
                      : simulator.toValues(base + "." + name));
        }
      }
    }
    return found;
  }

  private PossibleValues bind(PossibleValues members, Value receiver, Scope scope) {
    PossibleValues bound = NONE;
    for (Value member : members.objects()) {
      PossibleValues values = PossibleValues.of(member);
      if (member instanceof Function function && function.binding() != Binding.STATIC) {
        if (receiver instanceof Instance(Scope body)) {
          Value self = function.binding() == Binding.CLASS ? new DefinedClass(body) : receiver;
          PossibleValues method = PossibleValues.of(new Method(function, self));
          // A function that was assigned to the instance, and not defined in the class, may be
          // called without `self`.
          values =
              function.binding() == Binding.PROPERTY
                  ? call(method, Arguments.EMPTY, scope, 0)
                  : function.closure().isClass ? method : method.or(values);
        } else if (function.binding() == Binding.CLASS) {
          values = PossibleValues.of(new Method(function, receiver));
        }
      } else if (member instanceof ContextFactory(Value function)) {
        values = toContextFactories(bind(PossibleValues.of(function), receiver, scope));
      } else if (member.equals(new Name("threading.Thread.start"))
          && receiver instanceof Instance(Scope body)) {
        PossibleValues run = findMember(List.of(new DefinedClass(body)), "run");
        values = bind(run.only(Function.class), receiver, scope);
      }
      bound = bound.or(values);
    }
    return bound;
  }

  static PossibleValues toContextFactories(PossibleValues functions) {
    return new PossibleValues(
        functions.objects().stream()
            .map(value -> value instanceof ContextFactory ? value : new ContextFactory(value))
            .toList(),
        List.of());
  }

  PossibleValues callMethod(
      PossibleValues objects, String name, Arguments arguments, Scope scope, int offset) {
    return call(getAttribute(objects, name, scope), arguments, scope, offset);
  }

  /// Simulates the calls that a `class` statement makes: to the metaclass, and to
  /// `__init_subclass__` of the bases.
  void runClassHooks(Scope body, Scope scope, int offset) {
    call(body.metaclass, Arguments.EMPTY, scope, offset);
    call(findMember(body.bases.objects(), "__init_subclass__"), Arguments.EMPTY, scope, offset);
  }

  PossibleValues call(PossibleValues callees, Arguments arguments, Scope scope, int offset) {
    // In a call such as `text.strip()`, the result depends on `text`. So pass that object's
    // literals and decoded values on to the result.
    PossibleValues ownData = callees.data();
    PossibleValues result = ownData.or(arguments.all().data());
    if (ownData.objects().size() == callees.objects().size()) {
      return result;
    }
    if (callDepth >= MAX_CALL_DEPTH) {
      simulator.skipCodeOf(scope.module);
      return result;
    }
    callDepth++;
    for (Value callee : callees.objects()) {
      simulator.steps++;
      if (callee instanceof Name(String name)) {
        result = result.or(callApi(name, ownData, arguments, scope, offset));
      } else if (!simulator.hasStepsLeft()) {
        simulator.skipCodeOf(callee instanceof Function f ? f.closure().module : scope.module);
      } else {
        result = result.or(callObject(callee, ownData, arguments, scope, offset));
      }
    }
    callDepth--;
    return result;
  }

  private PossibleValues callObject(
      Value callee, PossibleValues ownData, Arguments arguments, Scope scope, int offset) {
    return switch (callee) {
      case Function function -> callFunction(function, arguments, offset);
      case Method(Function function, Value receiver) ->
          callFunction(
              function,
              Arguments.of(PossibleValues.of(receiver).or(ownData)).followedBy(arguments),
              offset);
      case ContextFactory(Value function) ->
          PossibleValues.of(new Context(new Deferred(PossibleValues.of(function), arguments)));
      case Deferred deferred ->
          call(deferred.callee, deferred.arguments.followedBy(arguments), scope, offset);
      case Instance(Scope body) -> {
        PossibleValues method =
            findMember(List.of(new DefinedClass(body)), "__call__").only(Function.class);
        yield call(bind(method, callee, scope).or(ownData), arguments, scope, offset);
      }
      case DefinedClass(Scope body) -> {
        PossibleValues instance = PossibleValues.of(new Instance(body));
        PossibleValues type = PossibleValues.of(callee);
        callMethod(type, "__new__", Arguments.of(type).followedBy(arguments), scope, offset);
        callMethod(instance, "__init__", arguments, scope, offset);
        callMethod(instance, "__post_init__", Arguments.EMPTY, scope, offset);
        yield instance;
      }
      default -> NONE;
    };
  }

  /// Simulates a function such as `atexit.register(f, x)`: calls each function among the arguments,
  /// and passes it the literals and decoded values of the others.
  PossibleValues callArguments(Arguments arguments, Scope scope, int offset) {
    PossibleValues all = arguments.all();
    return call(all.withoutTexts(), Arguments.unpack(all.data()), scope, offset);
  }

  /// Follows a call of a function that the package defines. Calls that differ only in their string
  /// literals share one result, unless the function has effects or may use a literal as a name, as
  /// in `getattr(os, name)`.
  private PossibleValues callFunction(Function function, Arguments arguments, int offset) {
    PackageModule module = function.closure().module;
    if (functionDepth == 0) {
      thoroughStepLimit = simulator.steps + MAX_THOROUGH_STEPS;
    }
    CallHistory history =
        histories.computeIfAbsent(
            new Definition(module, function.offset(), findDepthKey()), _ -> new CallHistory());
    if (history.activeCalls >= MAX_RECURSION) {
      return NONE;
    }
    if (isShallow()
        && functionDepth >= MAX_SHALLOW_DEPTH
        && (simulator.visitsAllCode || !simulator.isTest(module))) {
      return NONE;
    }
    PythonAstNode node = module.findFunction(function.offset());
    List<PossibleValues> parameters = matchParameters(node, function, arguments);
    List<PossibleValues> withoutTexts = new ArrayList<>(parameters);
    withoutTexts.replaceAll(PossibleValues::withoutTexts);
    history.activeCalls++;
    functionDepth++;
    Trace trace = traces.get(toInvocation(function, withoutTexts));
    if (trace == null) {
      trace =
          (!simulator.visitsAllCode || functionDepth > 1)
                  && history.isFamiliar(
                      function,
                      withoutTexts,
                      functionDepth <= MAX_NEAR_DEPTH,
                      isHurried() ? 1 : MAX_SEPARATE_CALLS)
              ? history.summary
              : trace(node, function, withoutTexts);
      history.summary.include(trace, offset);
      history.summary.result = history.summary.result.or(trace.result);
    }
    if (!trace.effects.isEmpty()
        || (trace.needsTexts
            && history.callsWithTexts++ < (isHurried() ? 1 : MAX_CALLS_WITH_TEXTS))) {
      trace = trace(node, function, parameters);
    }
    functionDepth--;
    history.activeCalls--;
    simulator.steps += trace.effects.size() + trace.imports.size();
    simulator.trace.include(trace, offset);
    simulator.trace.addCallee(node.text(), trace);
    return trace.result;
  }

  private List<PossibleValues> matchParameters(
      PythonAstNode node, Function function, Arguments arguments) {
    List<PossibleValues> parameters = new ArrayList<>();
    int index = 0;
    for (PythonAstNode parameter : CodeWalker.findParameters(node)) {
      PythonAstNode declaration = parameter.kind() == Kind.PAIR ? parameter.child(0) : parameter;
      String name = declaration.text();
      PossibleValues values = NONE;
      if (declaration.is(Kind.UNPACK, "**")) {
        values = new Arguments(List.of(), arguments.keywords(), arguments.unpacked()).all();
      } else if (declaration.kind() == Kind.UNPACK) {
        for (values = arguments.unpacked(); index < arguments.positional().size(); index++) {
          values = values.or(arguments.positional().get(index));
        }
      } else if (declaration.kind() != Kind.OTHER) {
        boolean isGiven =
            index < arguments.positional().size() || arguments.keywords().containsKey(name);
        values =
            arguments
                .get(index++, name)
                .or(isGiven ? NONE : function.defaults().getOrDefault(name, NONE));
      }
      parameters.add(values);
    }
    simulator.steps += parameters.size();
    return parameters;
  }

  private Invocation toInvocation(Function function, List<PossibleValues> parameters) {
    return new Invocation(function, parameters, findDepthKey());
  }

  /// Whether to follow only short chains of calls. This saves time when importing tests and when
  /// visiting all code, both of which reach most functions of a large package.
  private boolean isShallow() {
    return simulator.visitsAllCode || simulator.importsTests;
  }

  private boolean isHurried() {
    return simulator.steps > thoroughStepLimit;
  }

  /// Returns the part of a cache key that represents the current call depth. It is needed when the
  /// depth is limited, because a call's result then depends on the depth.
  private int findDepthKey() {
    return !isShallow() ? 0 : simulator.visitsAllCode ? -1 - functionDepth : 1 + functionDepth;
  }

  private Trace trace(PythonAstNode node, Function function, List<PossibleValues> parameters) {
    Invocation invocation = toInvocation(function, parameters);
    Trace known = traces.get(invocation);
    if (known != null) {
      return known;
    }
    Scope scope = new Scope(function.closure().module, function.closure(), /* isClass= */ false);
    List<PythonAstNode> declarations = CodeWalker.findParameters(node);
    for (int i = 0; i < declarations.size(); i++) {
      PythonAstNode name = declarations.get(i);
      while (name.kind() == Kind.PAIR || name.kind() == Kind.UNPACK) {
        name = name.child(0);
      }
      scope.assign(name.text(), parameters.get(i));
    }
    scope.receiver = parameters.isEmpty() ? NONE : parameters.getFirst();
    Trace caller = simulator.trace;
    Trace trace = new Trace();
    traces.put(invocation, trace);
    simulator.trace = trace;
    trace.result = simulator.walker.evaluate(node.children().getLast(), scope).or(scope.result);
    simulator.trace = caller;
    return trace;
  }

  private PossibleValues callApi(
      String name, PossibleValues ownData, Arguments arguments, Scope scope, int offset) {
    PossibleValues result = simulator.toValues(name + "()");
    Optional<WatchedApi> api = WatchedApi.find(name);
    if (api.isEmpty()) {
      return result;
    }
    PossibleValues first = arguments.get(0, "name");
    return switch (api.get()) {
      case PROCESS, CONNECTION -> {
        PossibleValues inputs = ownData.or(arguments.allExcept(INCIDENTAL_KEYWORDS::contains));
        boolean isProcess = api.get() == WatchedApi.PROCESS;
        if (!simulator.visitsAllCode || simulator.collectsAllEffects) {
          addEffect(
              isProcess ? Effect.Kind.PROCESS : Effect.Kind.CONNECTION,
              inputs.texts(),
              !isProcess && scope.isInUrlBranch && !mayBeUrl(inputs),
              scope,
              offset);
        }
        if (isProcess) {
          runDecoded(
              inputs.filter(value -> value instanceof Decoded d && d.api() == WatchedApi.DECODE),
              scope,
              offset);
        }
        yield result;
      }
      case RUN_CODE -> {
        // The functions of `_interpreters` take the interpreter first.
        PossibleValues code =
            name.startsWith("_interpreters.")
                ? arguments.get(1, "code").or(arguments.get(1, "script"))
                : arguments.get(0, "source");
        runDecoded(code, scope, offset);
        yield runLiteral(code, scope, offset);
      }
      case DECODE, UNSCRAMBLE -> {
        PossibleValues input = arguments.all();
        simulator.trace.needsTexts |= api.get() == WatchedApi.DECODE;
        boolean onlyConverts =
            switch (name) {
              case "codecs.decode", "codecs.encode" ->
                  input.texts().stream().noneMatch(CallFollower::isDisguise);
              case "builtins.bytes", "builtins.bytearray" ->
                  input.texts().stream().noneMatch(text -> text.startsWith(CodeWalker.NUMBERS));
              default -> false;
            };
        String origin =
            name
                + " "
                + textHashes.computeIfAbsent(
                    input.texts(), texts -> Digest.ofUtf8(texts.toString()).hash());
        yield onlyConverts ? NONE : PossibleValues.of(new Decoded(api.get(), origin));
      }
      case IMPORT, IMPORT_MODULE -> importByName(api.get(), arguments, scope, offset);
      case GET_ATTRIBUTE ->
          getAttributes(first, arguments.get(1, ""), scope).or(arguments.get(2, ""));
      case PARTIAL ->
          PossibleValues.of(
              new Deferred(
                  first,
                  new Arguments(
                      arguments.positional().stream().skip(1).toList(),
                      arguments.keywords(),
                      arguments.unpacked())));
      case THREAD -> {
        PossibleValues target = arguments.get(1, name.endsWith("Timer") ? "function" : "target");
        PossibleValues given =
            arguments.get(name.endsWith("Timer") ? 2 : 3, "args").or(arguments.get(4, "kwargs"));
        yield PossibleValues.of(new Deferred(target, Arguments.unpack(given)));
      }
      case SUPER ->
          scope
              .findClass()
              .map(body ->
                  PossibleValues.of(
                      new Super(body, scope.receiver.filter(value -> !(value instanceof Super)))))
              .orElse(NONE);
      case IDENTITY -> arguments.all();
      case GLOBALS -> simulator.toValues(scope.module.name);
      case MAP -> {
        PossibleValues elements =
            arguments.positional().stream()
                .skip(1)
                .reduce(arguments.unpacked(), PossibleValues::or);
        yield call(first.withoutTexts(), Arguments.unpack(elements), scope, offset);
      }
      case SORT -> {
        PossibleValues elements = arguments.allExcept("key"::equals);
        call(arguments.keywords().getOrDefault("key", NONE), Arguments.of(elements), scope, offset);
        yield elements;
      }
      case CALL_ARGUMENT -> callArguments(arguments, scope, offset);
      case TYPE_CHECKING -> NONE;
    };
  }

  private static boolean mayBeUrl(PossibleValues values) {
    return !values.select(Decoded.class).isEmpty()
        || values.texts().stream().anyMatch(URL_PART_PATTERN.asPredicate());
  }

  /// Whether the name is that of a codec such as `rot13`, and not of an encoding such as UTF-8.
  private static boolean isDisguise(String codec) {
    return codec.matches("(?i)(rot.?13|base.?64|hex|zlib|zip|bz2|uu|unicode.escape)(.codec)?");
  }

  private PossibleValues importByName(
      WatchedApi api, Arguments arguments, Scope scope, int offset) {
    PossibleValues names = arguments.get(0, "name");
    simulator.trace.needsTexts |= names.texts().stream().allMatch(text -> text.endsWith("."));
    PossibleValues modules = names.only(Name.class);
    for (String text : names.texts()) {
      List<String> candidates = new ArrayList<>(List.of(scope.module.resolve(text)));
      if (text.startsWith(".")) { // As in `import_module(__name__ + ".x")`.
        arguments.all().select(Name.class).forEach(base -> candidates.add(base.name() + text));
        arguments.get(1, "package").texts().forEach(base -> candidates.add(base + text));
      }
      for (String name : candidates) {
        modules = modules.or(simulator.importModule(name, offset));
        if (api == WatchedApi.IMPORT) { // `__import__("a.b")` returns `a`.
          modules = modules.or(simulator.toValues(name.substring(0, (name + ".").indexOf('.'))));
        }
      }
    }
    return modules;
  }

  private void runDecoded(PossibleValues code, Scope scope, int offset) {
    List<String> origins = code.select(Decoded.class).stream().map(Decoded::origin).toList();
    if (!origins.isEmpty()) {
      addEffect(Effect.Kind.DECODED_CODE, origins, /* lacksUrl= */ false, scope, offset);
    }
  }

  /// Simulates running string literals as code, as in `exec("import os; ...")`.
  private PossibleValues runLiteral(PossibleValues code, Scope scope, int offset) {
    PossibleValues result = NONE;
    for (String text : code.texts()) {
      if (!simulator.hasStepsLeft() || literalOffsets.containsKey(scope.module)) {
        break;
      }
      simulator.steps += text.length();
      PackageModule literal =
          new PackageModule(
              scope.module.path,
              scope.module.name,
              () -> Optional.of(new PythonSource(text.strip())));
      literalOffsets.put(literal, offset);
      Scope inner = new Scope(literal, scope, /* isClass= */ false);
      Trace caller = simulator.trace;
      Trace trace = new Trace();
      simulator.trace = trace;
      for (PythonAstNode statement :
          literal.parse().map(PythonAstNode::children).orElse(List.of())) {
        result = result.or(simulator.walker.evaluate(statement, inner).withoutTexts());
      }
      simulator.trace = caller;
      caller.include(trace, offset);
      inner.variables.forEach(scope::assign);
    }
    return result;
  }

  private void addEffect(
      Effect.Kind kind, List<String> inputs, boolean lacksUrl, Scope scope, int offset) {
    int place = literalOffsets.getOrDefault(scope.module, offset);
    // Drop literals without a letter or digit, such as `/`. Any helper function may add them, so
    // they do not identify the call.
    List<String> words =
        inputs.stream()
            .filter(input -> input.codePoints().anyMatch(Character::isLetterOrDigit))
            .sorted()
            .toList();
    simulator.trace.addEffect(new Effect(kind, scope.module.path, place, words, lacksUrl), offset);
  }
}
