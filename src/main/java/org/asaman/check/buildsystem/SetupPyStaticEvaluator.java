package org.asaman.check.buildsystem;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.check.buildsystem.SetupPyExpressionValue.DictValue;
import org.asaman.check.buildsystem.SetupPyExpressionValue.ListValue;
import org.asaman.check.buildsystem.SetupPyExpressionValue.StringValue;
import org.asaman.check.buildsystem.SetupPyExpressionValue.Symbol;
import org.asaman.check.buildsystem.SetupPyExpressionValue.UnknownValue;
import org.asaman.formats.python.PythonAstNode;
import org.asaman.formats.python.PythonAstNode.Kind;

/// Determines the arguments that `setup.py` passes to `setup()`, without running the script.
///
/// The evaluator propagates literal values and follows both branches of any condition that it
/// cannot decide. Unsupported expressions evaluate to an unknown value.
final class SetupPyStaticEvaluator {
  private static final int MAX_STEPS = 300_000;
  private static final int MAX_NESTING_DEPTH = 150;
  private static final Pattern F_STRING_FIELD_PATTERN = Pattern.compile("\\{(\\w+)}");

  private final SetupPyBuiltinEvaluator builtins;
  private final Map<String, SetupPyExpressionValue> globals =
      new HashMap<>(
          Map.of(
              "__name__", new StringValue("__main__"), "__file__", new StringValue("./setup.py")));
  private Map<String, SetupPyExpressionValue> scope = globals;
  private final List<DictValue> setupCalls = new ArrayList<>();
  private final Set<PythonAstNode> activeFunctions =
      Collections.newSetFromMap(new IdentityHashMap<>());
  private SetupPyExpressionValue returnValue = SetupPyConstantValues.ABSENT;

  /// Identifies the branch of `setup.py` that is being evaluated, such as the body of an `if`.
  /// `ABSENT` means outside any branch.
  Object currentBranch = SetupPyConstantValues.ABSENT;

  private int stepCount;
  private int depth;

  /// The way in which a Python statement completes: normally, or with `continue`, `break` or
  /// `return`.
  private enum StatementOutcome {
    NEXT,
    CONTINUE,
    BREAK,
    RETURN
  }

  private SetupPyStaticEvaluator(ProjectFileReader projectFiles) {
    builtins = new SetupPyBuiltinEvaluator(projectFiles, this);
  }

  /// Returns the keyword arguments that the script passes to `setup()`. All arguments are unknown
  /// if no call is found or the script is too complex.
  static DictValue evaluateSetupArguments(PythonAstNode script, ProjectFileReader projectFiles) {
    SetupPyStaticEvaluator evaluator = new SetupPyStaticEvaluator(projectFiles);
    DictValue mergedArguments = SetupPyExpressionValue.ofDict(Map.of());
    try {
      evaluator.execute(script);
    } catch (IllegalArgumentException _) {
      evaluator.setupCalls.clear();
    }
    for (DictValue call : evaluator.setupCalls) {
      for (String key : call.entries().keySet()) {
        mergedArguments.entries().computeIfAbsent(key, evaluator::mergeArgument);
      }
      mergedArguments.unknownEntrySources().addAll(call.unknownEntrySources());
    }
    if (evaluator.setupCalls.isEmpty()) {
      mergedArguments.unknownEntrySources().add(SetupPyConstantValues.UNKNOWN);
    }
    return mergedArguments;
  }

  /// Returns the values that the different `setup()` calls pass for one keyword argument.
  private SetupPyExpressionValue mergeArgument(String name) {
    return SetupPyExpressionValue.anyOf(setupCalls, call -> call.get(name));
  }

  void consumeSteps(long count) {
    stepCount += (int) Math.min(count, MAX_STEPS);
    if (stepCount >= MAX_STEPS || depth > MAX_NESTING_DEPTH || setupCalls.size() > 20) {
      throw new IllegalArgumentException("too much to follow");
    }
  }

  private StatementOutcome execute(PythonAstNode node) {
    depth++;
    consumeSteps(1);
    StatementOutcome outcome = executeStatement(node);
    depth--;
    return outcome;
  }

  private StatementOutcome executeStatement(PythonAstNode node) {
    switch (node.kind()) {
      case BLOCK -> {
        for (PythonAstNode childNode : node.children()) {
          StatementOutcome outcome = execute(childNode);
          if (outcome != StatementOutcome.NEXT) {
            return outcome;
          }
        }
      }
      case IMPORT -> {
        String name =
            node.child(0).text().replaceFirst("^distutils\\.(core|extension)", "setuptools");
        scope.put(node.text(), new Symbol(name));
      }
      case FUNCTION -> scope.put(node.text(), new SetupPyExpressionValue.FunctionValue(node));
      case CLASS -> scope.put(node.text(), new Symbol("class." + node.text()));
      case IF -> {
        return executeIf(node.child(0), () -> execute(node.child(1)), () -> execute(node.child(2)));
      }
      case TRY -> {
        List<Supplier<StatementOutcome>> branches =
            new ArrayList<>(List.of(() -> execute(node.child(0))));
        node.children().stream().skip(2).forEach(handler -> branches.add(() -> execute(handler)));
        StatementOutcome outcome =
            branches.size() == 1 ? execute(node.child(0)) : executeAllBranches(branches);
        execute(node.child(1));
        return outcome;
      }
      case FOR -> {
        return executeLoop(node, () -> execute(node.child(2)));
      }
      case JUMP -> {
        if (node.text().equals("return")) {
          addReturnValue(evaluate(node.child(0)));
        }
        return StatementOutcome.valueOf(node.text().toUpperCase(Locale.ROOT));
      }
      default -> evaluate(node);
    }
    return StatementOutcome.NEXT;
  }

  private StatementOutcome executeIf(
      PythonAstNode condition, Supplier<StatementOutcome> body, Supplier<StatementOutcome> orElse) {
    return evaluate(condition)
        .evaluateAsBoolean()
        .map(isTrue -> isTrue ? body.get() : orElse.get())
        .orElseGet(() -> executeAllBranches(List.of(body, orElse)));
  }

  private void addReturnValue(SetupPyExpressionValue value) {
    returnValue =
        returnValue.isSameAs(SetupPyConstantValues.ABSENT)
            ? value
            : SetupPyExpressionValue.either(returnValue, value);
  }

  /// Evaluates all branches of a statement such as `if`/`else` when it is unknown which one would
  /// run. Afterwards, each variable holds its possible values from all branches.
  private StatementOutcome executeAllBranches(List<Supplier<StatementOutcome>> branches) {
    Object outerBranch = currentBranch;
    Map<String, SetupPyExpressionValue> initialScope = new HashMap<>(scope);
    Map<String, SetupPyExpressionValue> mergedScope = new HashMap<>();
    Set<StatementOutcome> outcomes = EnumSet.noneOf(StatementOutcome.class);
    boolean hasNoConditionalJump = true;
    for (Supplier<StatementOutcome> branchBody : branches) {
      consumeSteps(initialScope.size() / 20);
      scope.clear();
      scope.putAll(initialScope);
      Object branchId = new Object();
      currentBranch = branchId;
      outcomes.add(branchBody.get());
      hasNoConditionalJump &= currentBranch.equals(branchId);
      scope.forEach(
          (name, value) -> mergedScope.merge(name, value, SetupPyExpressionValue::either));
    }
    scope.putAll(mergedScope);
    // After a conditional `return`, `break` or `continue`, the following statements may not run, so
    // treat them as a new branch.
    currentBranch = hasNoConditionalJump && outcomes.size() == 1 ? outerBranch : new Object();
    return outcomes.iterator().next();
  }

  private StatementOutcome executeLoop(PythonAstNode node, Supplier<StatementOutcome> body) {
    Object outerBranch = currentBranch;
    boolean mayExitEarly =
        node.walk().stream()
            .anyMatch(
                childNode -> childNode.kind() == Kind.JUMP && !childNode.text().equals("continue"));
    consumeSteps(node.walk().size() / 20);
    for (SetupPyExpressionValue item : builtins.iterate(evaluate(node.child(1)))) {
      Supplier<StatementOutcome> iteration =
          () -> {
            assign(node.child(0), item.withoutAbsent());
            return body.get();
          };
      StatementOutcome outcome =
          item.isAlwaysPresent()
              ? iteration.get()
              : executeAllBranches(List.of(iteration, () -> StatementOutcome.NEXT));
      if (outcome == StatementOutcome.RETURN || outcome == StatementOutcome.BREAK) {
        return outcome == StatementOutcome.RETURN ? outcome : StatementOutcome.NEXT;
      }
      currentBranch = mayExitEarly ? currentBranch : outerBranch;
    }
    return StatementOutcome.NEXT;
  }

  private void assign(PythonAstNode target, SetupPyExpressionValue value) {
    switch (target.kind()) {
      case NAME -> scope.put(target.text(), value);
      case BLOCK -> assign(target.child(0), value);
      case LIST -> {
        List<SetupPyExpressionValue> items = builtins.iterate(value);
        boolean canUnpack =
            items.size() == target.children().size()
                && items.stream().allMatch(SetupPyExpressionValue::isAlwaysPresent);
        for (int i = 0; i < target.children().size(); i++) {
          assign(target.child(i), canUnpack ? items.get(i) : new UnknownValue(List.of(value)));
        }
      }
      case SUBSCRIPT ->
          builtins.assignSubscript(evaluate(target.child(0)), evaluate(target.child(1)), value);
      default -> {}
    }
  }

  private SetupPyExpressionValue evaluate(PythonAstNode node) {
    depth++;
    consumeSteps(1);
    SetupPyExpressionValue value = evaluateExpression(node);
    depth--;
    return value;
  }

  private SetupPyExpressionValue evaluateExpression(PythonAstNode node) {
    return switch (node.kind()) {
      case STRING -> new StringValue(node.text());
      case NUMBER -> new Symbol(node.text());
      case NAME -> lookUpVariable(node.text());
      case F_STRING -> evaluateFString(node.text());
      case LIST -> new ListValue(evaluatePositionalArguments(node.children()), currentBranch);
      case DICT -> evaluateDictEntries(node.children());
      case ATTRIBUTE -> builtins.evaluateAttribute(evaluate(node.child(0)), node.text());
      case SUBSCRIPT ->
          builtins.evaluateSubscript(evaluate(node.child(0)), evaluate(node.child(1)));
      case OPERATOR ->
          builtins.evaluateOperator(
              node.text(), node.children().stream().map(this::evaluate).toList());
      case CONDITIONAL ->
          evaluate(node.child(1))
              .evaluateAsBoolean()
              .map(conditionValue -> evaluate(node.child(conditionValue ? 0 : 2)))
              .orElseGet(() ->
                  SetupPyExpressionValue.either(evaluate(node.child(0)), evaluate(node.child(2))));
      case ASSIGN -> evaluateAssignment(node);
      case COMPREHENSION -> {
        SetupPyExpressionValue resultContainer =
            node.child(0).kind() == Kind.PAIR
                ? evaluateDictEntries(List.of())
                : new ListValue(new ArrayList<>(), currentBranch);
        Object outerBranch = currentBranch;
        evaluateComprehension(node, 1, resultContainer);
        currentBranch = outerBranch;
        yield resultContainer;
      }
      case CALL -> evaluateCall(node);
      default ->
          new UnknownValue(
              node.children().stream()
                  .filter(_ -> !node.text().equals("lambda"))
                  .map(this::evaluate)
                  .toList());
    };
  }

  private SetupPyExpressionValue evaluateFString(String template) {
    String text =
        F_STRING_FIELD_PATTERN
            .matcher(template)
            .replaceAll(field -> {
              SetupPyExpressionValue value = builtins.toStringValue(lookUpVariable(field.group(1)));
              return Matcher.quoteReplacement(value.asText().orElse("{"));
            });
    consumeSteps(text.length() / 100);
    return text.contains("{") ? SetupPyConstantValues.UNKNOWN : new StringValue(text);
  }

  private SetupPyExpressionValue lookUpVariable(String name) {
    return scope.getOrDefault(name, globals.getOrDefault(name, new Symbol(name)));
  }

  private SetupPyExpressionValue evaluateAssignment(PythonAstNode node) {
    SetupPyExpressionValue value = evaluate(node.children().getLast());
    if (node.text().isEmpty()) {
      node.children()
          .subList(0, node.children().size() - 1)
          .forEach(target -> assign(target, value));
      return value;
    }
    SetupPyExpressionValue previousValue = evaluate(node.child(0));
    if (node.text().equals("+")
        && previousValue.alternatives().stream().anyMatch(ListValue.class::isInstance)) {
      builtins.callMethod(previousValue, "extend", List.of(value), evaluateDictEntries(List.of()));
    } else {
      assign(node.child(0), builtins.evaluateOperator(node.text(), List.of(previousValue, value)));
    }
    return value;
  }

  private StatementOutcome evaluateComprehension(
      PythonAstNode node, int clauseIndex, SetupPyExpressionValue resultContainer) {
    PythonAstNode element = node.child(0);
    if (clauseIndex == node.children().size()) {
      if (element.kind() == Kind.PAIR) {
        builtins.assignSubscript(
            resultContainer, evaluate(element.child(0)), evaluate(element.child(1)));
      } else {
        builtins.callMethod(
            resultContainer, "append", List.of(evaluate(element)), evaluateDictEntries(List.of()));
      }
      return StatementOutcome.NEXT;
    }
    depth++;
    Supplier<StatementOutcome> remainingClauses =
        () -> evaluateComprehension(node, clauseIndex + 1, resultContainer);
    PythonAstNode clause = node.child(clauseIndex);
    StatementOutcome outcome =
        clause.kind() == Kind.FOR
            ? executeLoop(clause, remainingClauses)
            : executeIf(clause, remainingClauses, () -> StatementOutcome.NEXT);
    depth--;
    return outcome;
  }

  private List<SetupPyExpressionValue> evaluatePositionalArguments(
      List<PythonAstNode> argumentNodes) {
    List<SetupPyExpressionValue> values = new ArrayList<>();
    for (PythonAstNode childNode : argumentNodes) {
      if (childNode.kind() != Kind.UNPACK && childNode.kind() != Kind.KEYWORD) {
        values.add(evaluate(childNode));
      } else if (childNode.text().equals("*")) {
        values.addAll(builtins.iterate(evaluate(childNode.child(0))));
      }
    }
    return values;
  }

  private DictValue evaluateDictEntries(List<PythonAstNode> argumentNodes) {
    DictValue dict = new DictValue(new LinkedHashMap<>(), new ArrayList<>(), currentBranch);
    for (PythonAstNode childNode : argumentNodes) {
      if (childNode.kind() == Kind.KEYWORD) {
        dict.entries().put(childNode.text(), evaluate(childNode.child(0)));
      } else if (childNode.kind() == Kind.PAIR) {
        builtins.assignSubscript(dict, evaluate(childNode.child(0)), evaluate(childNode.child(1)));
      } else if (childNode.kind() == Kind.UNPACK && childNode.text().equals("**")) {
        builtins.updateDict(dict, evaluate(childNode.child(0)));
      }
    }
    return dict;
  }

  private SetupPyExpressionValue evaluateCall(PythonAstNode node) {
    PythonAstNode callee = node.child(0);
    boolean isMethodCall = callee.kind() == Kind.ATTRIBUTE;
    SetupPyExpressionValue receiver = evaluate(isMethodCall ? callee.child(0) : callee);
    List<PythonAstNode> argumentNodes = node.children().subList(1, node.children().size());
    List<SetupPyExpressionValue> arguments = evaluatePositionalArguments(argumentNodes);
    DictValue keywordArguments = evaluateDictEntries(argumentNodes);
    if (isMethodCall && receiver.alternatives().stream().noneMatch(Symbol.class::isInstance)) {
      return builtins.callMethod(receiver, callee.text(), arguments, keywordArguments);
    }
    return SetupPyExpressionValue.anyOf(
        (isMethodCall ? builtins.evaluateAttribute(receiver, callee.text()) : receiver)
            .alternatives(),
        function ->
            switch (function) {
              case SetupPyExpressionValue.FunctionValue(PythonAstNode definition)
                  when !activeFunctions.contains(definition) ->
                  callUserFunction(definition, arguments, keywordArguments);
              case Symbol(String name) when name.matches("(.*\\.)?setup") -> {
                // A `setup` function from outside setuptools or distutils is a wrapper that may
                // add arbitrary arguments.
                if (!name.matches("(setuptools\\.|distutils\\.core\\.)?setup")) {
                  keywordArguments.unknownEntrySources().add(SetupPyConstantValues.UNKNOWN);
                }
                setupCalls.add(keywordArguments);
                yield SetupPyConstantValues.UNKNOWN;
              }
              case Symbol(String name) -> builtins.callFunction(name, arguments, keywordArguments);
              default -> builtins.evaluateUnknownCall(function, arguments, keywordArguments);
            });
  }

  private SetupPyExpressionValue callUserFunction(
      PythonAstNode definition,
      List<SetupPyExpressionValue> arguments,
      DictValue keywordArguments) {
    Map<String, SetupPyExpressionValue> localScope =
        new HashMap<>(activeFunctions.isEmpty() ? Map.of() : scope);
    consumeSteps(localScope.size() / 20);
    Deque<SetupPyExpressionValue> remainingArguments = new ArrayDeque<>(arguments);
    for (PythonAstNode parameter : definition.child(0).children()) {
      PythonAstNode name =
          parameter.kind() == Kind.UNPACK || parameter.kind() == Kind.PAIR
              ? parameter.child(0)
              : parameter;
      if (parameter.kind() == Kind.UNPACK) {
        localScope.put(
            name.text(),
            parameter.text().equals("*")
                ? SetupPyExpressionValue.ofList(remainingArguments.stream())
                : keywordArguments);
        remainingArguments.clear();
      } else if (!remainingArguments.isEmpty()) {
        localScope.put(name.text(), remainingArguments.pop());
      } else {
        localScope.put(
            name.text(),
            keywordArguments.entries().containsKey(name.text())
                ? keywordArguments.get(name.text())
                : parameter.kind() == Kind.KEYWORD
                    ? evaluate(parameter.child(0))
                    : SetupPyConstantValues.UNKNOWN);
      }
    }
    Map<String, SetupPyExpressionValue> outerScope = scope;
    SetupPyExpressionValue outerReturnValue = returnValue;
    Object outerBranch = currentBranch;
    scope = localScope;
    returnValue = SetupPyConstantValues.ABSENT;
    activeFunctions.add(definition);
    StatementOutcome outcome = execute(definition.child(1));
    activeFunctions.remove(definition);
    List<PythonAstNode> body = definition.walk();
    consumeSteps(body.size() / 20);
    if (outcome != StatementOutcome.RETURN) {
      addReturnValue(SetupPyConstantValues.NONE);
    }
    SetupPyExpressionValue result = returnValue;
    scope = outerScope;
    returnValue = outerReturnValue;
    currentBranch = outerBranch;
    body.stream()
        .filter(childNode -> childNode.is(Kind.OTHER, "global"))
        .flatMap(childNode -> childNode.walk().stream())
        .map(PythonAstNode::text)
        .filter(localScope::containsKey)
        .forEach(name ->
            globals.merge(
                name,
                localScope.getOrDefault(name, SetupPyConstantValues.UNKNOWN),
                SetupPyExpressionValue::either));
    return body.stream().anyMatch(childNode -> childNode.is(Kind.OTHER, "yield"))
        ? new UnknownValue(List.copyOf(localScope.values()))
        : result;
  }
}
