package org.asaman.check.tripwire;

import static org.asaman.check.tripwire.PossibleValues.NONE;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.asaman.check.tripwire.PossibleValues.Arguments;
import org.asaman.check.tripwire.PossibleValues.Binding;
import org.asaman.check.tripwire.PossibleValues.Context;
import org.asaman.check.tripwire.PossibleValues.Decoded;
import org.asaman.check.tripwire.PossibleValues.DefinedClass;
import org.asaman.check.tripwire.PossibleValues.Function;
import org.asaman.check.tripwire.PossibleValues.Instance;
import org.asaman.check.tripwire.PossibleValues.Name;
import org.asaman.check.tripwire.PossibleValues.Pending;
import org.asaman.check.tripwire.PossibleValues.Value;
import org.asaman.formats.python.PythonAstNode;
import org.asaman.formats.python.PythonAstNode.Kind;

/// Visits statements and expressions once each, and works out their [PossibleValues]. It takes
/// every branch, except those that an import never takes, such as `if __name__ == "__main__":`.
final class CodeWalker {
  /// The prefix of a pseudo string literal that represents a list of numbers, such as `[104, 105,
  /// 33, 10]`. Such a list is tracked like a string literal, because it may hold the bytes of
  /// hidden code.
  static final String NUMBERS = "\0";

  private static final int MIN_NUMBERS = 4;
  private static final int MAX_CONDITION_DEPTH = 4;

  /// The maximum recursion depth, counting nested syntax nodes, calls and imports together.
  private static final int MAX_DEPTH = 30_000;

  private static final PossibleValues CONTEXT_MANAGER =
      PossibleValues.of(new Name("contextlib.contextmanager"));
  private static final int MAX_JOINED_CHARS = 200;
  private static final Set<String> ADDING_METHODS = Set.of("append", "extend", "insert", "add");

  private final ImportSimulator simulator;
  private final Deque<Function> unvisitedFunctions = new ArrayDeque<>();
  private boolean isTypeCheckingChanged;
  private int depth;

  CodeWalker(ImportSimulator simulator) {
    this.simulator = simulator;
  }

  /// Visits a module's statements, and then each of its functions as if something called it.
  void visitAllCode(PackageModule module, PythonAstNode tree) {
    evaluate(tree, module.globals);
    Set<Integer> visitedOffsets = new HashSet<>();
    while (!unvisitedFunctions.isEmpty()) {
      Function function = unvisitedFunctions.remove();
      Scope owner = function.closure();
      if (owner.module.equals(module) && visitedOffsets.add(function.offset())) {
        simulator.calls.call(
            PossibleValues.of(function),
            owner.isClass && function.binding() != Binding.STATIC
                ? Arguments.of(PossibleValues.of(new Instance(owner)))
                : Arguments.EMPTY,
            owner,
            function.offset());
      }
    }
  }

  PossibleValues evaluate(PythonAstNode node, Scope scope) {
    if (depth >= MAX_DEPTH) {
      simulator.skipCodeOf(scope.module);
      return NONE;
    }
    depth++;
    simulator.steps++;
    PossibleValues values = evaluateNode(node, scope);
    depth--;
    // Drop `Scope.GUARD`, which stands for `TYPE_CHECKING`. That variable is false at run time, but
    // a value that is computed from it may be true.
    return values.objects().contains(Scope.GUARD)
        ? values.filter(value -> !value.equals(Scope.GUARD))
        : values;
  }

  private PossibleValues evaluateNode(PythonAstNode node, Scope scope) {
    return switch (node.kind()) {
      case NUMBER -> NONE;
      case STRING -> PossibleValues.ofText(node.text());
      case NAME -> lookUp(node.text(), scope);
      case ATTRIBUTE ->
          simulator.calls.getAttribute(evaluate(node.child(0), scope), node.text(), scope);
      case CALL -> evaluateCall(node, scope);
      case SUBSCRIPT -> evaluateSubscript(node, scope);
      case OPERATOR -> evaluateOperator(node, scope);
      case F_STRING -> evaluateAll(node.details(), scope);
      case LIST -> evaluateList(node.children(), scope);
      case DICT, PAIR, UNPACK, KEYWORD -> evaluateAll(node.children(), scope);
      case CONDITIONAL -> evaluateBranches(node.child(1), node.child(0), node.child(2), scope);
      case IF -> evaluateBranches(node.child(0), node.child(1), node.child(2), scope);
      case COMPREHENSION -> {
        evaluateAll(node.children().subList(1, node.children().size()), scope);
        yield evaluate(node.child(0), scope);
      }
      case FOR -> {
        assign(node.child(0), evaluate(node.child(1), scope), scope);
        yield evaluateAll(node.children().subList(2, node.children().size()), scope);
      }
      case ASSIGN -> evaluateAssignment(node, scope);
      case BLOCK -> {
        executeBlock(node, scope);
        yield NONE;
      }
      case IMPORT -> {
        executeImport(node, scope);
        yield NONE;
      }
      case FUNCTION, CLASS -> define(node, List.of(), scope);
      case JUMP -> addResult(node, scope);
      case TRY -> {
        evaluateAll(node.details(), scope);
        evaluate(node.child(0), scope);
        evaluateAll(node.children().subList(2, node.children().size()), scope);
        yield evaluate(node.child(1), scope);
      }
      case OTHER ->
          switch (node.text()) {
            case "lambda" -> createFunction(node, Binding.INSTANCE, scope);
            case "yield" -> addResult(node, scope);
            case "global", "nonlocal" -> {
              for (PythonAstNode name : node.walk()) {
                scope.declareOuter(
                    name.text(),
                    node.text().equals("global")
                        ? scope.module.globals
                        : scope.findOwner(name.text()));
              }
              yield NONE;
            }
            default -> evaluateAll(node.children(), scope).or(evaluateAll(node.details(), scope));
          };
    };
  }

  private PossibleValues evaluateAll(List<PythonAstNode> nodes, Scope scope) {
    PossibleValues values = NONE;
    for (int i = 0; i < nodes.size(); i++) {
      values = values.or(evaluate(nodes.get(i), scope));
    }
    return values;
  }

  private PossibleValues evaluateList(List<PythonAstNode> elements, Scope scope) {
    if (elements.size() < MIN_NUMBERS || elements.stream().anyMatch(e -> e.kind() != Kind.NUMBER)) {
      return evaluateAll(elements, scope);
    }
    simulator.steps += elements.size();
    return PossibleValues.ofText(
        NUMBERS + elements.stream().map(PythonAstNode::text).toList().hashCode());
  }

  private PossibleValues addResult(PythonAstNode node, Scope scope) {
    PossibleValues values = evaluate(node.child(0), scope);
    scope.result = scope.result.or(values);
    return NONE;
  }

  private PossibleValues lookUp(String name, Scope scope) {
    Scope owner = scope.findOwner(name);
    if (owner.variables.containsKey(name)) {
      return readVariable(owner, name);
    }
    if (name.equals("__name__") || name.equals("__package__")) {
      return simulator.toValues(
          name.equals("__name__") ? scope.module.name : scope.module.resolve("."));
    }
    return simulator
        .toValues("builtins." + name)
        .or(simulator.calls.getAttribute(owner.bases, name, scope));
  }

  /// Returns a variable's possible values. Replaces each [Pending] value, left by a circular
  /// import, with what the other module has defined since.
  static PossibleValues readVariable(Scope scope, String name) {
    PossibleValues values = scope.variables.getOrDefault(name, NONE);
    PossibleValues known = values;
    for (int i = 0; i < values.objects().size(); i++) {
      if (values.objects().get(i) instanceof Pending(Scope module, String variable)) {
        known =
            known
                .or(module.variables.getOrDefault(variable, NONE))
                .filter(value -> !(value instanceof Pending));
      }
    }
    return known;
  }

  private PossibleValues evaluateCall(PythonAstNode node, Scope scope) {
    PythonAstNode function = node.child(0);
    PossibleValues callee = evaluate(function, scope);
    Arguments arguments =
        evaluateArguments(node.children().subList(1, node.children().size()), scope);
    PossibleValues result = simulator.calls.call(callee, arguments, scope, node.offset());
    if (function.kind() == Kind.ATTRIBUTE) {
      if (WatchedApi.SCHEDULING_METHODS.contains(function.text())) {
        return result.or(simulator.calls.callArguments(arguments, scope, node.offset()));
      } else if (ADDING_METHODS.contains(function.text())) {
        addElement(function.child(0), arguments.all(), scope);
      }
    }
    return result;
  }

  private Arguments evaluateArguments(List<PythonAstNode> nodes, Scope scope) {
    List<PossibleValues> positional = new ArrayList<>(nodes.size());
    Map<String, PossibleValues> keywords = new LinkedHashMap<>();
    PossibleValues unpacked = NONE;
    for (PythonAstNode node : nodes) {
      PossibleValues values = evaluate(node, scope);
      switch (node.kind()) {
        case KEYWORD -> keywords.put(node.text(), values);
        case UNPACK -> unpacked = unpacked.or(values);
        default -> positional.add(values);
      }
    }
    return new Arguments(positional, keywords, unpacked);
  }

  /// Evaluates `a[b]`. Handles the special cases `sys.modules["os"]`, `os.__dict__["system"]` and
  /// the reversed text `code[::-1]`.
  private PossibleValues evaluateSubscript(PythonAstNode node, Scope scope) {
    PossibleValues container = evaluate(node.child(0), scope);
    PythonAstNode index = node.child(1);
    PossibleValues keys = evaluate(index, scope);
    if (container.objects().contains(new Name("sys.modules"))) {
      return simulator.calls.call(
          simulator.toValues("sys.modules.get"), Arguments.of(keys), scope, 0);
    }
    if (index.kind() == Kind.OTHER
        && index.children().size() == 3
        && index.child(2).is(Kind.OPERATOR, "-")
        && index.child(0).equals(index.child(1))
        && !container.texts().isEmpty()) {
      return container.or(PossibleValues.of(new Decoded(WatchedApi.UNSCRAMBLE, "reversed")));
    }
    PossibleValues modules = container.only(Name.class);
    return modules.isEmpty()
        ? container
        : container.or(simulator.calls.getAttributes(modules, keys, scope));
  }

  private PossibleValues evaluateOperator(PythonAstNode node, Scope scope) {
    PossibleValues left = evaluate(node.child(0), scope);
    if (node.children().size() == 1) {
      return node.text().equals("not") ? NONE : left;
    }
    if (node.text().equals("and") && isKnownToBe(false, node.child(0), scope)) {
      return NONE;
    }
    PossibleValues right = evaluate(node.child(1), scope);
    return switch (node.text()) {
      case "==", "!=", "<", ">", "<=", ">=", "in", "not in", "is", "is not" -> NONE;
      case "^" ->
          left.texts().isEmpty() && right.texts().isEmpty()
              ? left.or(right)
              : left.or(right).or(PossibleValues.of(new Decoded(WatchedApi.UNSCRAMBLE, "xor")));
      default ->
          node.text().equals("+")
                  && node.child(0).kind() != Kind.LIST
                  && node.child(1).kind() == Kind.STRING
                  && left.objects().isEmpty()
                  && left.texts().size() == 1
                  && left.texts().getFirst().length() < MAX_JOINED_CHARS
              ? PossibleValues.ofText(left.texts().getFirst() + node.child(1).text())
              : left.or(right);
    };
  }

  private PossibleValues evaluateBranches(
      PythonAstNode condition, PythonAstNode ifTrue, PythonAstNode ifFalse, Scope scope) {
    evaluate(condition, scope);
    boolean skipsFalse = isKnownToBe(true, condition, scope);
    boolean wasInUrlBranch = scope.isInUrlBranch;
    scope.isInUrlBranch |= testsForUrl(condition, MAX_CONDITION_DEPTH);
    PossibleValues values = isKnownToBe(false, condition, scope) ? NONE : evaluate(ifTrue, scope);
    scope.isInUrlBranch = wasInUrlBranch;
    return values.or(skipsFalse ? NONE : evaluate(ifFalse, scope));
  }

  /// Whether the condition requires a string to be a URL, as `name.startswith("https://") and ...`
  /// does.
  private static boolean testsForUrl(PythonAstNode condition, int levels) {
    if (condition.is(Kind.OPERATOR, "and") && levels > 0) {
      return testsForUrl(condition.child(0), levels - 1)
          || testsForUrl(condition.child(1), levels - 1);
    }
    return condition.kind() == Kind.CALL
        && condition.child(0).is(Kind.ATTRIBUTE, "startswith")
        && condition.children().getLast().walk().stream()
            .anyMatch(node -> node.kind() == Kind.STRING && node.text().startsWith("http"));
  }

  /// Whether the condition always evaluates to `outcome` during an import, because it tests
  /// `__name__ == "__main__"` or `TYPE_CHECKING`.
  private boolean isKnownToBe(boolean outcome, PythonAstNode condition, Scope scope) {
    return !simulator.visitsAllCode && isKnownToBe(outcome, condition, scope, MAX_CONDITION_DEPTH);
  }

  private boolean isKnownToBe(boolean outcome, PythonAstNode condition, Scope scope, int levels) {
    if (condition.kind() == Kind.NAME
        || (condition.is(Kind.ATTRIBUTE, "TYPE_CHECKING")
            && condition.child(0).kind() == Kind.NAME)) {
      return !outcome
          && !isTypeCheckingChanged
          && evaluateNode(condition, scope).equals(Scope.TYPE_CHECKING);
    }
    if (condition.kind() != Kind.OPERATOR || levels == 0) {
      return false;
    }
    PythonAstNode left = condition.child(0);
    PythonAstNode right = condition.children().getLast();
    return switch (condition.text()) {
      case "not" -> isKnownToBe(!outcome, left, scope, levels - 1);
      case "and", "or" ->
          outcome == condition.text().equals("or")
              ? isKnownToBe(outcome, left, scope, levels - 1)
                  || isKnownToBe(outcome, right, scope, levels - 1)
              : isKnownToBe(outcome, left, scope, levels - 1)
                  && isKnownToBe(outcome, right, scope, levels - 1);
      case "==", "!=" ->
          outcome == condition.text().equals("!=")
              && ((left.is(Kind.NAME, "__name__") && right.is(Kind.STRING, "__main__"))
                  || (right.is(Kind.NAME, "__name__") && left.is(Kind.STRING, "__main__")))
              && !scope.findOwner("__name__").variables.containsKey("__name__");
      default -> false;
    };
  }

  private PossibleValues evaluateAssignment(PythonAstNode node, Scope scope) {
    PythonAstNode value = node.children().getLast();
    PossibleValues values = evaluate(value, scope);
    for (PythonAstNode target : node.children().subList(0, node.children().size() - 1)) {
      // Some modules write `TYPE_CHECKING = False` to save the import of `typing`.
      boolean definesGuard = target.is(Kind.NAME, "TYPE_CHECKING") && value.is(Kind.NAME, "False");
      assign(target, definesGuard ? Scope.TYPE_CHECKING : values, scope);
    }
    return values;
  }

  private void assign(PythonAstNode target, PossibleValues values, Scope scope) {
    switch (target.kind()) {
      case NAME -> scope.assign(target.text(), values);
      case LIST, UNPACK -> target.children().forEach(part -> assign(part, values, scope));
      case BLOCK -> {
        assign(target.child(0), values, scope);
        evaluate(target.child(1), scope);
      }
      case ATTRIBUTE -> {
        isTypeCheckingChanged |= target.text().equals("TYPE_CHECKING");
        for (Value object : evaluate(target.child(0), scope).objects()) {
          Optional<Scope> owner =
              switch (object) {
                case Instance(Scope body) -> Optional.of(body);
                case DefinedClass(Scope body) -> Optional.of(body);
                case Name(String name) -> simulator.findGlobals(name);
                default -> Optional.empty();
              };
          owner.ifPresent(variables -> variables.assign(target.text(), values));
        }
      }
      case SUBSCRIPT -> {
        evaluate(target, scope);
        addElement(target.child(0), values, scope);
      }
      default -> evaluate(target, scope);
    }
  }

  private static void addElement(PythonAstNode container, PossibleValues values, Scope scope) {
    if (container.kind() == Kind.NAME) {
      scope
          .findOwner(container.text())
          .variables
          .computeIfPresent(container.text(), (_, old) -> old.or(values));
    }
  }

  private void executeBlock(PythonAstNode block, Scope scope) {
    List<PythonAstNode> statements = block.children();
    int firstDecorator = 0;
    for (int i = 0; i < statements.size(); i++) {
      PythonAstNode statement = statements.get(i);
      if (statement.is(Kind.OTHER, "@")) {
        continue;
      }
      if (statement.kind() == Kind.FUNCTION || statement.kind() == Kind.CLASS) {
        define(statement, statements.subList(firstDecorator, i), scope);
      } else if (block.text().equals("with") && i < statements.size() - 1) {
        enterContext(statement, scope, block.offset());
      } else {
        evaluate(statement, scope);
      }
      firstDecorator = i + 1;
    }
  }

  private void enterContext(PythonAstNode item, Scope scope, int offset) {
    if (item.kind() == Kind.LIST) {
      item.children().forEach(part -> enterContext(part, scope, offset));
      return;
    }
    PossibleValues manager =
        evaluate(item, scope)
            .filter(value -> value instanceof Instance || value instanceof Context);
    for (String method : List.of("__enter__", "__aenter__", "__exit__", "__aexit__")) {
      PossibleValues result =
          simulator.calls.callMethod(manager, method, Arguments.EMPTY, scope, offset);
      if (item.kind() == Kind.ASSIGN) {
        assign(item.child(0), result, scope);
      }
    }
  }

  private void executeImport(PythonAstNode node, Scope scope) {
    String target = node.child(0).text();
    if (target.equals(node.text())) { // `import a.b` defines `a`.
      simulator.importModule(target, node.offset());
      String topLevel = target.substring(0, (target + ".").indexOf('.'));
      scope.assign(topLevel, simulator.toValues(topLevel));
      return;
    }
    if (!target.contains(".")) {
      scope.assign(node.text(), simulator.importModule(target, node.offset()));
      return;
    }
    String moduleName = scope.module.resolve(PackageModule.parentOf(target));
    String name = target.substring(target.lastIndexOf('.') + 1);
    PossibleValues module = simulator.importModule(moduleName, node.offset());
    Optional<Scope> globals = simulator.findGlobals(moduleName);
    if (name.equals("*")) {
      scope.bases = scope.bases.or(module.filter(_ -> globals.isEmpty()));
      globals.ifPresent(source -> importAll(source, moduleName, scope, node.offset()));
      return;
    }
    PossibleValues values =
        simulator
            .importModule(moduleName + "." + name, node.offset())
            .or(simulator.calls.getAttribute(module, name, scope));
    scope.assign(
        node.text(),
        values.isEmpty() && globals.filter(owner -> !owner.variables.containsKey(name)).isPresent()
            ? PossibleValues.of(new Pending(globals.orElseThrow(), name))
            : values);
  }

  private void importAll(Scope source, String moduleName, Scope scope, int offset) {
    if (!simulator.hasStepsLeft()) {
      simulator.skipCodeOf(scope.module);
      return;
    }
    for (String name : readVariable(source, "__all__").texts()) {
      simulator.importModule(moduleName + "." + name, offset);
    }
    simulator.steps += source.variables.size();
    scope.bases = scope.bases.or(source.bases);
    new HashMap<>(source.variables)
        .forEach((name, values) -> {
          if (!values.isEmpty()) {
            scope.assign(name, values);
          }
        });
  }

  /// Defines a function or class. With a decorator, the name may also refer to the undecorated
  /// definition, which the decorator usually wraps.
  private PossibleValues define(PythonAstNode node, List<PythonAstNode> decorators, Scope scope) {
    Binding binding = Binding.INSTANCE;
    for (PythonAstNode decorator : decorators) {
      binding =
          switch (decorator.children().isEmpty() ? "" : decorator.child(0).text()) {
            case "classmethod" -> Binding.CLASS;
            case "staticmethod" -> Binding.STATIC;
            case "property", "cached_property" -> Binding.PROPERTY;
            default -> binding;
          };
    }
    PossibleValues values =
        node.kind() == Kind.CLASS ? createClass(node, scope) : createFunction(node, binding, scope);
    for (PythonAstNode decorator : decorators.reversed()) {
      PossibleValues callee = evaluateAll(decorator.children(), scope);
      if (callee.equals(CONTEXT_MANAGER)) {
        values = CallFollower.toContextFactories(values);
        continue;
      }
      values =
          values.or(
              simulator
                  .calls
                  .call(callee, Arguments.of(values), scope, decorator.offset())
                  .withoutTexts());
    }
    scope.assign(node.text(), values);
    return NONE;
  }

  private PossibleValues createFunction(PythonAstNode node, Binding binding, Scope scope) {
    Map<String, PossibleValues> defaults = new HashMap<>();
    for (PythonAstNode parameter : findParameters(node)) {
      if (parameter.kind() == Kind.KEYWORD) {
        defaults.put(parameter.text(), evaluate(parameter.child(0), scope));
        evaluateAll(parameter.details(), scope);
      } else if (parameter.kind() == Kind.PAIR) {
        evaluate(parameter.child(1), scope);
      }
    }
    if (node.kind() == Kind.FUNCTION) {
      evaluateAll(node.details(), scope);
    }
    defaults.values().removeIf(PossibleValues::isEmpty);
    scope.module.addFunction(node);
    Function function = new Function(node.offset(), scope, binding, Map.copyOf(defaults));
    if (simulator.visitsAllCode) {
      unvisitedFunctions.add(function);
    }
    return PossibleValues.of(function);
  }

  static List<PythonAstNode> findParameters(PythonAstNode function) {
    return (function.kind() == Kind.FUNCTION ? function.child(0) : function.details().getFirst())
        .children();
  }

  private PossibleValues createClass(PythonAstNode node, Scope scope) {
    Arguments header = evaluateArguments(node.details(), scope);
    Scope body = new Scope(scope.module, scope, /* isClass= */ true);
    body.bases = header.allExcept(_ -> true).withoutTexts();
    body.metaclass = header.keywords().getOrDefault("metaclass", NONE);
    for (DefinedClass base : body.bases.select(DefinedClass.class)) {
      body.metaclass = body.metaclass.or(base.body().metaclass);
    }
    evaluate(node.child(0), body);
    simulator.calls.runClassHooks(body, scope, node.offset());
    return PossibleValues.of(new DefinedClass(body));
  }
}
