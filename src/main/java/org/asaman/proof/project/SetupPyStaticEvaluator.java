package org.asaman.proof.project;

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
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.formats.python.PythonAstNode;
import org.asaman.formats.python.PythonAstNode.Kind;
import org.asaman.proof.project.SetupPyExpressionValue.Items;
import org.asaman.proof.project.SetupPyExpressionValue.Mapping;
import org.asaman.proof.project.SetupPyExpressionValue.Symbol;
import org.asaman.proof.project.SetupPyExpressionValue.Text;
import org.asaman.proof.project.SetupPyExpressionValue.Unknown;

/// Works out the arguments that `setup.py` passes to `setup()`. Nothing runs: it follows literals
/// through the script, takes both ways of every condition that it cannot decide, and calls the rest
/// unknown.
final class SetupPyStaticEvaluator {
  private static final int MOST_STEPS = 300_000;
  private static final int MOST_DEPTH = 150;
  private static final Pattern FIELD = Pattern.compile("\\{(\\w+)}");

  private final SetupPyBuiltinEvaluator builtins;
  private final Map<String, SetupPyExpressionValue> globals =
      new HashMap<>(Map.of("__name__", new Text("__main__"), "__file__", new Text("./setup.py")));
  private Map<String, SetupPyExpressionValue> scope = globals;
  private final List<Mapping> calls = new ArrayList<>();
  private final Set<PythonAstNode> running = Collections.newSetFromMap(new IdentityHashMap<>());
  private SetupPyExpressionValue returned = SetupPyConstantValues.ABSENT;

  /// Stands for the conditions under which the current statement runs.
  Object branch = SetupPyConstantValues.ABSENT;

  private int steps;
  private int depth;

  /// How a statement ends.
  private enum Flow {
    NEXT,
    CONTINUE,
    BREAK,
    RETURN
  }

  private SetupPyStaticEvaluator(TrackingProjectFileReader folder) {
    builtins = new SetupPyBuiltinEvaluator(folder, this);
  }

  /// The keyword arguments. If the script cannot be followed, every one is unknown.
  static Mapping arguments(PythonAstNode script, TrackingProjectFileReader folder) {
    SetupPyStaticEvaluator reader = new SetupPyStaticEvaluator(folder);
    Mapping all = SetupPyExpressionValue.mapping(Map.of());
    try {
      reader.run(script);
    } catch (IllegalArgumentException _) {
      reader.calls.clear();
    }
    reader.calls.stream()
        .flatMap(call -> call.entries().keySet().stream())
        .distinct()
        .forEach(key ->
            all.entries()
                .put(
                    key,
                    reader.calls.stream()
                        .map(call -> call.get(key))
                        .reduce(SetupPyExpressionValue::either)
                        .orElseThrow()));
    reader.calls.forEach(call -> all.rest().addAll(call.rest()));
    if (reader.calls.isEmpty()) {
      all.rest().add(SetupPyConstantValues.UNKNOWN);
    }
    return all;
  }

  void spend(long count) {
    steps += (int) Math.min(count, MOST_STEPS);
    if (steps >= MOST_STEPS || depth > MOST_DEPTH || calls.size() > 20) {
      throw new IllegalArgumentException("too much to follow");
    }
  }

  private Flow run(PythonAstNode node) {
    depth++;
    spend(1);
    Flow flow = statement(node);
    depth--;
    return flow;
  }

  private Flow statement(PythonAstNode node) {
    switch (node.kind()) {
      case BLOCK -> {
        for (PythonAstNode part : node.children()) {
          Flow flow = run(part);
          if (flow != Flow.NEXT) {
            return flow;
          }
        }
      }
      case IMPORT ->
          scope.put(
              node.text(),
              new Symbol(
                  node.child(0)
                      .text()
                      .replaceFirst("^distutils\\.(core|extension)", "setuptools")));
      case FUNCTION -> scope.put(node.text(), new SetupPyExpressionValue.Procedure(node));
      case CLASS -> scope.put(node.text(), new Symbol("class." + node.text()));
      case IF -> {
        Optional<Boolean> truth = eval(node.child(0)).truth();
        return truth.isPresent()
            ? run(node.child(truth.get() ? 1 : 2))
            : either(List.of(() -> run(node.child(1)), () -> run(node.child(2))));
      }
      case TRY -> {
        List<Supplier<Flow>> ways = new ArrayList<>(List.of(() -> run(node.child(0))));
        node.children().stream().skip(2).forEach(handler -> ways.add(() -> run(handler)));
        Flow flow = ways.size() == 1 ? run(node.child(0)) : either(ways);
        run(node.child(1));
        return flow;
      }
      case FOR -> {
        return loop(node, () -> run(node.child(2)));
      }
      case JUMP -> {
        if (node.text().equals("return")) {
          SetupPyExpressionValue value = eval(node.child(0));
          returned =
              returned.is(SetupPyConstantValues.ABSENT)
                  ? value
                  : SetupPyExpressionValue.either(returned, value);
        }
        return Flow.valueOf(node.text().toUpperCase(Locale.ROOT));
      }
      default -> eval(node);
    }
    return Flow.NEXT;
  }

  /// Follows each way from the same state, and joins what they assign.
  private Flow either(List<Supplier<Flow>> ways) {
    Object outer = branch;
    Map<String, SetupPyExpressionValue> before = new HashMap<>(scope);
    Map<String, SetupPyExpressionValue> after = new HashMap<>();
    Set<Flow> flows = EnumSet.noneOf(Flow.class);
    boolean certain = true;
    for (Supplier<Flow> way : ways) {
      spend(before.size() / 20);
      scope.clear();
      scope.putAll(before);
      Object own = new Object();
      branch = own;
      flows.add(way.get());
      certain &= branch.equals(own);
      scope.forEach((name, value) -> after.merge(name, value, SetupPyExpressionValue::either));
    }
    scope.putAll(after);
    // After a jump that may happen, the rest may not.
    branch = certain && flows.size() == 1 ? outer : new Object();
    return flows.iterator().next();
  }

  private Flow loop(PythonAstNode node, Supplier<Flow> body) {
    Object outer = branch;
    boolean mayLeave =
        node.walk().stream()
            .anyMatch(part -> part.kind() == Kind.JUMP && !part.text().equals("continue"));
    spend(node.walk().size() / 20);
    for (SetupPyExpressionValue item : builtins.items(eval(node.child(1)))) {
      Supplier<Flow> round =
          () -> {
            assign(
                node.child(0),
                item.options().stream()
                    .filter(SetupPyExpressionValue::isPresent)
                    .reduce(SetupPyExpressionValue::either)
                    .orElse(SetupPyConstantValues.UNKNOWN));
            return body.get();
          };
      Flow flow = item.isPresent() ? round.get() : either(List.of(round, () -> Flow.NEXT));
      if (flow == Flow.RETURN || flow == Flow.BREAK) {
        return flow == Flow.RETURN ? flow : Flow.NEXT;
      }
      branch = mayLeave ? branch : outer;
    }
    return Flow.NEXT;
  }

  private void assign(PythonAstNode target, SetupPyExpressionValue value) {
    switch (target.kind()) {
      case NAME -> scope.put(target.text(), value);
      case BLOCK -> assign(target.child(0), value);
      case LIST -> {
        List<SetupPyExpressionValue> items = builtins.items(value);
        boolean fits =
            items.size() == target.children().size()
                && items.stream().allMatch(SetupPyExpressionValue::isPresent);
        for (int i = 0; i < target.children().size(); i++) {
          assign(target.child(i), fits ? items.get(i) : new Unknown(List.of(value)));
        }
      }
      case SUBSCRIPT -> builtins.set(eval(target.child(0)), eval(target.child(1)), value);
      default -> {}
    }
  }

  private SetupPyExpressionValue eval(PythonAstNode node) {
    depth++;
    spend(1);
    SetupPyExpressionValue value = expression(node);
    depth--;
    return value;
  }

  private SetupPyExpressionValue expression(PythonAstNode node) {
    return switch (node.kind()) {
      case STRING -> new Text(node.text());
      case NUMBER -> new Symbol(node.text());
      case NAME -> lookUp(node.text());
      case F_STRING -> {
        String text =
            FIELD
                .matcher(node.text())
                .replaceAll(field ->
                    Matcher.quoteReplacement(
                        builtins.text(lookUp(field.group(1))).asText().orElse("{")));
        spend(text.length() / 100);
        yield text.contains("{") ? SetupPyConstantValues.UNKNOWN : new Text(text);
      }
      case LIST -> new Items(arguments(node.children()), branch);
      case DICT -> keywords(node.children());
      case ATTRIBUTE -> builtins.attribute(eval(node.child(0)), node.text());
      case SUBSCRIPT -> builtins.index(eval(node.child(0)), eval(node.child(1)));
      case OPERATOR ->
          builtins.operator(node.text(), node.children().stream().map(this::eval).toList());
      case CONDITIONAL ->
          eval(node.child(1))
              .truth()
              .map(truth -> eval(node.child(truth ? 0 : 2)))
              .orElseGet(
                  () -> SetupPyExpressionValue.either(eval(node.child(0)), eval(node.child(2))));
      case ASSIGN -> assignment(node);
      case COMPREHENSION -> {
        SetupPyExpressionValue made =
            node.child(0).kind() == Kind.PAIR
                ? keywords(List.of())
                : new Items(new ArrayList<>(), branch);
        Object outer = branch;
        comprehend(node, 1, made);
        branch = outer;
        yield made;
      }
      case CALL -> call(node);
      default ->
          new Unknown(
              node.children().stream()
                  .filter(_ -> !node.text().equals("lambda"))
                  .map(this::eval)
                  .toList());
    };
  }

  private SetupPyExpressionValue lookUp(String name) {
    return scope.getOrDefault(name, globals.getOrDefault(name, new Symbol(name)));
  }

  private SetupPyExpressionValue assignment(PythonAstNode node) {
    SetupPyExpressionValue value = eval(node.children().getLast());
    if (node.text().isEmpty()) {
      node.children()
          .subList(0, node.children().size() - 1)
          .forEach(target -> assign(target, value));
      return value;
    }
    SetupPyExpressionValue old = eval(node.child(0));
    if (node.text().equals("+") && old.options().stream().anyMatch(Items.class::isInstance)) {
      builtins.method(old, "extend", List.of(value), keywords(List.of()));
    } else {
      assign(node.child(0), builtins.operator(node.text(), List.of(old, value)));
    }
    return value;
  }

  private Flow comprehend(PythonAstNode node, int clause, SetupPyExpressionValue made) {
    PythonAstNode element = node.child(0);
    if (clause == node.children().size()) {
      if (element.kind() == Kind.PAIR) {
        builtins.set(made, eval(element.child(0)), eval(element.child(1)));
      } else {
        builtins.method(made, "append", List.of(eval(element)), keywords(List.of()));
      }
      return Flow.NEXT;
    }
    depth++;
    Supplier<Flow> rest = () -> comprehend(node, clause + 1, made);
    Flow flow =
        node.child(clause).kind() == Kind.FOR
            ? loop(node.child(clause), rest)
            : eval(node.child(clause))
                .truth()
                .map(truth -> truth ? rest.get() : Flow.NEXT)
                .orElseGet(() -> either(List.of(rest, () -> Flow.NEXT)));
    depth--;
    return flow;
  }

  private List<SetupPyExpressionValue> arguments(List<PythonAstNode> parts) {
    List<SetupPyExpressionValue> values = new ArrayList<>();
    for (PythonAstNode part : parts) {
      if (part.kind() != Kind.UNPACK && part.kind() != Kind.KEYWORD) {
        values.add(eval(part));
      } else if (part.text().equals("*")) {
        values.addAll(builtins.items(eval(part.child(0))));
      }
    }
    return values;
  }

  private Mapping keywords(List<PythonAstNode> parts) {
    Mapping made = new Mapping(new LinkedHashMap<>(), new ArrayList<>(), branch);
    for (PythonAstNode part : parts) {
      if (part.kind() == Kind.KEYWORD) {
        made.entries().put(part.text(), eval(part.child(0)));
      } else if (part.kind() == Kind.PAIR) {
        builtins.set(made, eval(part.child(0)), eval(part.child(1)));
      } else if (part.kind() == Kind.UNPACK && part.text().equals("**")) {
        builtins.update(made, eval(part.child(0)));
      }
    }
    return made;
  }

  private SetupPyExpressionValue call(PythonAstNode node) {
    PythonAstNode callee = node.child(0);
    boolean method = callee.kind() == Kind.ATTRIBUTE;
    SetupPyExpressionValue owner = eval(method ? callee.child(0) : callee);
    List<PythonAstNode> parts = node.children().subList(1, node.children().size());
    List<SetupPyExpressionValue> arguments = arguments(parts);
    Mapping keywords = keywords(parts);
    if (method && owner.options().stream().noneMatch(Symbol.class::isInstance)) {
      return builtins.method(owner, callee.text(), arguments, keywords);
    }
    return (method ? builtins.attribute(owner, callee.text()) : owner)
        .options().stream()
            .map(function ->
                switch (function) {
                  case SetupPyExpressionValue.Procedure(PythonAstNode definition)
                      when !running.contains(definition) ->
                      call(definition, arguments, keywords);
                  case Symbol(String name) when name.matches("(.*\\.)?setup") -> {
                    // Another `setup` is a wrapper, which may pass on anything.
                    if (!name.matches("(setuptools\\.|distutils\\.core\\.)?setup")) {
                      keywords.rest().add(SetupPyConstantValues.UNKNOWN);
                    }
                    calls.add(keywords);
                    yield SetupPyConstantValues.UNKNOWN;
                  }
                  case Symbol(String name) -> builtins.function(name, arguments, keywords);
                  default -> builtins.unknown(function, arguments, keywords);
                })
            .reduce(SetupPyExpressionValue::either)
            .orElseThrow();
  }

  private SetupPyExpressionValue call(
      PythonAstNode definition, List<SetupPyExpressionValue> arguments, Mapping keywords) {
    Map<String, SetupPyExpressionValue> own = new HashMap<>(running.isEmpty() ? Map.of() : scope);
    spend(own.size() / 20);
    Deque<SetupPyExpressionValue> rest = new ArrayDeque<>(arguments);
    for (PythonAstNode parameter : definition.child(0).children()) {
      PythonAstNode name =
          parameter.kind() == Kind.UNPACK || parameter.kind() == Kind.PAIR
              ? parameter.child(0)
              : parameter;
      if (parameter.kind() == Kind.UNPACK) {
        own.put(
            name.text(),
            parameter.text().equals("*") ? SetupPyExpressionValue.list(rest.stream()) : keywords);
        rest.clear();
      } else if (!rest.isEmpty()) {
        own.put(name.text(), rest.pop());
      } else {
        own.put(
            name.text(),
            keywords.entries().containsKey(name.text())
                ? keywords.get(name.text())
                : parameter.kind() == Kind.KEYWORD
                    ? eval(parameter.child(0))
                    : SetupPyConstantValues.UNKNOWN);
      }
    }
    Map<String, SetupPyExpressionValue> outerScope = scope;
    SetupPyExpressionValue outerResult = returned;
    Object outerBranch = branch;
    scope = own;
    returned = SetupPyConstantValues.ABSENT;
    running.add(definition);
    Flow flow = run(definition.child(1));
    running.remove(definition);
    List<PythonAstNode> body = definition.walk();
    spend(body.size() / 20);
    SetupPyExpressionValue result =
        flow == Flow.RETURN
            ? returned
            : returned.is(SetupPyConstantValues.ABSENT)
                ? SetupPyConstantValues.NONE
                : SetupPyExpressionValue.either(returned, SetupPyConstantValues.NONE);
    scope = outerScope;
    returned = outerResult;
    branch = outerBranch;
    body.stream()
        .filter(part -> part.kind() == Kind.OTHER && part.text().equals("global"))
        .flatMap(part -> part.walk().stream())
        .filter(name -> own.containsKey(name.text()))
        .forEach(name ->
            globals.merge(
                name.text(),
                own.getOrDefault(name.text(), SetupPyConstantValues.UNKNOWN),
                SetupPyExpressionValue::either));
    return body.stream().anyMatch(part -> part.kind() == Kind.OTHER && part.text().equals("yield"))
        ? new Unknown(List.copyOf(own.values()))
        : result;
  }
}
