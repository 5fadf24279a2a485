package org.asaman.check.buildsystem;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.check.buildsystem.SetupPyExpressionValue.DictValue;
import org.asaman.check.buildsystem.SetupPyExpressionValue.ListValue;
import org.asaman.check.buildsystem.SetupPyExpressionValue.PathValue;
import org.asaman.check.buildsystem.SetupPyExpressionValue.StringValue;
import org.asaman.check.buildsystem.SetupPyExpressionValue.Symbol;
import org.asaman.check.buildsystem.SetupPyExpressionValue.UnknownValue;
import org.asaman.check.buildsystem.metadata.PartiallyKnownList;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.jspecify.annotations.Nullable;

/// Emulates common Python operators and library functions, such as `+` and `os.path.join`, so that
/// `setup.py` can be analyzed without running it. File paths are relative to the project root.
record SetupPyBuiltinEvaluator(ProjectFileReader projectFiles, SetupPyStaticEvaluator evaluator) {
  private static final Pattern FORMAT_PLACEHOLDER_PATTERN = Pattern.compile("%s|\\{}");
  private static final Map<String, String> PACKAGE_FINDER_ALIASES =
      Map.of(
          "PackageFinder.find",
          "find_packages",
          "PEP420PackageFinder.find",
          "find_namespace_packages");

  /// Returns the items that a Python `for` loop over the value would yield.
  List<SetupPyExpressionValue> iterate(SetupPyExpressionValue value) {
    List<SetupPyExpressionValue> items =
        switch (value) {
          case ListValue(List<SetupPyExpressionValue> elements, _) -> List.copyOf(elements);
          case DictValue mapping -> mapDictEntries(mapping, (key, _) -> new StringValue(key));
          case PathValue(String path) when projectFiles.hasFile(path) ->
              projectFiles
                  .readText(path)
                  .lines()
                  .<SetupPyExpressionValue>map(line -> new StringValue(line + "\n"))
                  .toList();
          case SetupPyExpressionValue.OneOf(List<SetupPyExpressionValue> alternatives) ->
              alternatives.stream()
                  .filter(alternative -> !alternative.isNoneOrAbsent())
                  .flatMap(alternative -> iterate(alternative).stream())
                  .map(SetupPyExpressionValue::orAbsent)
                  .toList();
          default -> List.of(new UnknownValue(List.of(value)).orAbsent());
        };
    evaluator.consumeSteps(items.size() / 4);
    return items;
  }

  private static List<SetupPyExpressionValue> mapDictEntries(
      DictValue mapping,
      BiFunction<String, SetupPyExpressionValue, SetupPyExpressionValue> entryMapper) {
    return Stream.concat(
            mapping.entries().entrySet().stream()
                .map(entry -> {
                  SetupPyExpressionValue item = entryMapper.apply(entry.getKey(), entry.getValue());
                  return entry.getValue().isAlwaysPresent() ? item : item.orAbsent();
                }),
            mapping.unknownEntrySources().stream()
                .map(unknownSource -> new UnknownValue(List.of(unknownSource)).orAbsent()))
        .toList();
  }

  private SetupPyExpressionValue createList(List<SetupPyExpressionValue> items) {
    evaluator.consumeSteps(items.size() / 4);
    return new ListValue(new ArrayList<>(items), evaluator.currentBranch);
  }

  private SetupPyExpressionValue createStringList(Collection<String> stringList) {
    return createList(stringList.stream().<SetupPyExpressionValue>map(StringValue::new).toList());
  }

  private SetupPyExpressionValue createString(String text) {
    evaluator.consumeSteps(text.length() / 100);
    return new StringValue(text);
  }

  SetupPyExpressionValue toStringValue(SetupPyExpressionValue value) {
    return value.asText().map(this::createString).orElseGet(() -> new UnknownValue(List.of(value)));
  }

  SetupPyExpressionValue evaluateAttribute(SetupPyExpressionValue receiver, String name) {
    return receiver.mapAlternatives(alternative ->
        switch (alternative) {
          case Symbol(String qualifier) when qualifier.length() < 200 ->
              new Symbol(qualifier + "." + name);
          case PathValue(String path) when name.equals("parent") ->
              new PathValue(ArchiveMemberPaths.join(path, ".."));
          case PathValue(String path)
              when name.equals("name") && !ArchiveMemberPaths.normalize(path).isEmpty() ->
              new StringValue(ArchiveMemberPaths.fileName(path));
          default -> new UnknownValue(List.of(alternative));
        });
  }

  SetupPyExpressionValue evaluateSubscript(
      SetupPyExpressionValue receiver, SetupPyExpressionValue key) {
    return receiver.mapAlternatives(alternative ->
        switch (alternative) {
          case DictValue mapping
              when key instanceof StringValue(String text) && mapping.entries().containsKey(text) ->
              mapping.get(text).withoutAbsent();
          case ListValue(List<SetupPyExpressionValue> items, _)
              when key instanceof Symbol(String number)
                  && number.matches("\\d{1,4}")
                  && Integer.parseInt(number) < items.size()
                  && items.stream().allMatch(SetupPyExpressionValue::isAlwaysPresent) ->
              items.get(Integer.parseInt(number));
          case StringValue(String text) when key.isSameAs(new Symbol("0")) && !text.isEmpty() ->
              new StringValue(text.substring(0, 1));
          default -> new UnknownValue(List.of(alternative));
        });
  }

  void assignSubscript(
      SetupPyExpressionValue receiver, SetupPyExpressionValue key, SetupPyExpressionValue value) {
    for (SetupPyExpressionValue alternative : receiver.alternatives()) {
      if (alternative instanceof DictValue mapping && key instanceof StringValue(String text)) {
        boolean overwrites = isUnconditionalMutation(receiver, mapping.creationBranch());
        mapping
            .entries()
            .put(
                text, overwrites ? value : SetupPyExpressionValue.either(mapping.get(text), value));
      } else if (alternative instanceof DictValue mapping) {
        mapping.unknownEntrySources().add(new UnknownValue(List.of(key, value)));
      } else {
        markContentsUnknown(alternative, value);
      }
    }
  }

  private boolean isUnconditionalMutation(SetupPyExpressionValue receiver, Object creationBranch) {
    // A change outside the branch that created the list or dict, such as an `append` inside a later
    // `if`, may never run.
    return receiver.alternatives().size() == 1 && evaluator.currentBranch.equals(creationBranch);
  }

  void updateDict(SetupPyExpressionValue receiver, SetupPyExpressionValue newEntries) {
    List<SetupPyExpressionValue> alternatives =
        newEntries.alternatives().stream().filter(SetupPyExpressionValue::isAlwaysPresent).toList();
    for (SetupPyExpressionValue alternative : alternatives) {
      if (alternative instanceof DictValue mapping) {
        evaluator.consumeSteps(mapping.entries().size() + mapping.unknownEntrySources().size());
        for (var entry : new LinkedHashMap<>(mapping.entries()).entrySet()) {
          SetupPyExpressionValue value = entry.getValue();
          if (alternatives.size() != 1 || !value.isAlwaysPresent()) {
            SetupPyExpressionValue previousValue =
                receiver instanceof DictValue receiverDict
                    ? receiverDict.get(entry.getKey())
                    : SetupPyConstantValues.ABSENT;
            value = SetupPyExpressionValue.either(previousValue, value.withoutAbsent());
          }
          assignSubscript(receiver, new StringValue(entry.getKey()), value);
        }
        for (SetupPyExpressionValue unknownSource : List.copyOf(mapping.unknownEntrySources())) {
          assignSubscript(receiver, SetupPyConstantValues.UNKNOWN, unknownSource);
        }
      } else {
        assignSubscript(receiver, SetupPyConstantValues.UNKNOWN, alternative);
      }
    }
  }

  /// Marks a Python list or dict as possibly modified by code that cannot be analyzed.
  ///
  /// @param possiblyInsertedValue a value that the code may have added to `container`
  private void markContentsUnknown(
      SetupPyExpressionValue container, SetupPyExpressionValue possiblyInsertedValue) {
    if (container instanceof ListValue(List<SetupPyExpressionValue> items, _)) {
      evaluator.consumeSteps(items.size() / 4);
      items.replaceAll(SetupPyExpressionValue::orAbsent);
      items.add(new UnknownValue(List.of(possiblyInsertedValue)).orAbsent());
    } else if (container instanceof DictValue dict) {
      evaluator.consumeSteps(dict.entries().size() / 4);
      dict.unknownEntrySources().add(possiblyInsertedValue);
    }
  }

  SetupPyExpressionValue evaluateUnknownCall(
      SetupPyExpressionValue function,
      List<SetupPyExpressionValue> arguments,
      DictValue keywordArguments) {
    arguments.forEach(argument -> markContentsUnknown(argument, SetupPyConstantValues.UNKNOWN));
    return new UnknownValue(
        List.of(function, SetupPyExpressionValue.ofList(arguments.stream()), keywordArguments));
  }

  SetupPyExpressionValue evaluateOperator(String operator, List<SetupPyExpressionValue> operands) {
    SetupPyExpressionValue left = operands.getFirst();
    SetupPyExpressionValue right = operands.getLast();
    if (operator.equals("not")) {
      return left.evaluateAsBoolean()
          .map(isTruthy -> SetupPyExpressionValue.ofBoolean(!isTruthy))
          .orElse(SetupPyConstantValues.UNKNOWN);
    }
    if (operator.equals("and") || operator.equals("or")) {
      return left.evaluateAsBoolean()
          .map(isTruthy -> isTruthy == operator.equals("and") ? right : left)
          .orElseGet(() -> SetupPyExpressionValue.either(left, right));
    }
    if (operator.equals("+")
        && operands.stream()
            .flatMap(operand -> operand.alternatives().stream())
            .anyMatch(ListValue.class::isInstance)) {
      return createList(operands.stream().flatMap(operand -> iterate(operand).stream()).toList());
    }
    evaluator.consumeSteps((long) left.alternatives().size() * right.alternatives().size());
    return left.mapAlternatives(leftValue ->
        right.mapAlternatives(rightValue ->
            leftValue
                .asText()
                .flatMap(leftText -> evaluateStringOperator(operator, leftText, rightValue))
                .orElseGet(() -> new UnknownValue(operands))));
  }

  private Optional<SetupPyExpressionValue> evaluateStringOperator(
      String operator, String left, SetupPyExpressionValue right) {
    if (operator.equals("%")) {
      return formatString(left, right instanceof ListValue ? iterate(right) : List.of(right));
    }
    return right
        .asText()
        .map(text ->
            switch (operator) {
              case "+" -> createString(left + text);
              case "/" -> new PathValue(createString(left + "/" + text).asText().orElseThrow());
              case "==", "!=" ->
                  SetupPyExpressionValue.ofBoolean(left.equals(text) == operator.equals("=="));
              case "in", "not in" ->
                  SetupPyExpressionValue.ofBoolean(text.contains(left) == operator.equals("in"));
              default -> SetupPyConstantValues.UNKNOWN;
            });
  }

  private Optional<SetupPyExpressionValue> formatString(
      String template, List<SetupPyExpressionValue> values) {
    String[] parts = FORMAT_PLACEHOLDER_PATTERN.split(template, -1);
    if (parts.length != values.size() + 1
        || String.join("", parts).matches("(?s).*[%{].*")
        || values.stream().anyMatch(value -> value.asText().isEmpty())) {
      return Optional.empty();
    }
    StringBuilder text = new StringBuilder(parts[0]);
    for (int i = 0; i < values.size(); i++) {
      text.append(toStringValue(values.get(i)).asText().orElseThrow()).append(parts[i + 1]);
    }
    return Optional.of(createString(text.toString()));
  }

  SetupPyExpressionValue callMethod(
      SetupPyExpressionValue receiver,
      String name,
      List<SetupPyExpressionValue> arguments,
      DictValue keywordArguments) {
    SetupPyExpressionValue firstArgument = argumentAt(arguments, 0);
    return receiver.mapAlternatives(alternative -> {
      SetupPyExpressionValue result =
          switch (alternative) {
            case StringValue(String text) -> callStringMethod(text, name, arguments);
            case PathValue(String path) -> callPathMethod(path, name, arguments).orElse(null);
            case ListValue(List<SetupPyExpressionValue> items, Object creationBranch)
                when name.matches("append|add|insert|extend|update") && !arguments.isEmpty() -> {
              List<SetupPyExpressionValue> newItems =
                  name.matches("extend|update")
                      ? iterate(firstArgument)
                      : List.of(arguments.getLast());
              boolean isCertain = isUnconditionalMutation(receiver, creationBranch);
              newItems.forEach(item -> items.add(isCertain ? item : item.orAbsent()));
              yield SetupPyConstantValues.NONE;
            }
            case ListValue list when name.equals("copy") -> createList(list.items());
            case ListValue _ when name.matches("sort|index|count") -> SetupPyConstantValues.UNKNOWN;
            case DictValue mapping ->
                callDictMethod(receiver, mapping, name, arguments, keywordArguments);
            default -> null;
          };
      if (result != null) {
        return result;
      }
      markContentsUnknown(alternative, firstArgument);
      return alternative instanceof StringValue
          ? new UnknownValue(List.of(alternative, firstArgument))
          : evaluateUnknownCall(alternative, arguments, keywordArguments);
    });
  }

  private @Nullable SetupPyExpressionValue callDictMethod(
      SetupPyExpressionValue receiver,
      DictValue mapping,
      String name,
      List<SetupPyExpressionValue> arguments,
      DictValue keywordArguments) {
    SetupPyExpressionValue key = argumentAt(arguments, 0);
    SetupPyExpressionValue fallback =
        arguments.size() > 1 ? arguments.get(1) : SetupPyConstantValues.NONE;
    return switch (name) {
      case "update" -> {
        arguments.forEach(newEntries -> updateDict(receiver, newEntries));
        updateDict(receiver, keywordArguments);
        yield SetupPyConstantValues.NONE;
      }
      case "get", "pop", "setdefault" -> {
        SetupPyExpressionValue storedValue =
            key.asText().map(mapping::get).orElseGet(() -> new UnknownValue(List.of(mapping)));
        SetupPyExpressionValue value =
            SetupPyExpressionValue.anyOf(
                storedValue.alternatives(), stored -> stored.isAlwaysPresent() ? stored : fallback);
        if (!name.equals("get")) {
          assignSubscript(receiver, key, name.equals("pop") ? SetupPyConstantValues.ABSENT : value);
        }
        yield value;
      }
      case "keys" -> createList(mapDictEntries(mapping, (text, _) -> new StringValue(text)));
      case "values" -> createList(mapDictEntries(mapping, (_, value) -> value));
      case "items" ->
          createList(
              mapDictEntries(
                  mapping,
                  (text, value) ->
                      createList(List.of(new StringValue(text), value.withoutAbsent()))));
      case "copy" -> callFunction("dict", List.of(mapping), keywordArguments);
      default -> null;
    };
  }

  private @Nullable SetupPyExpressionValue callStringMethod(
      String text, String name, List<SetupPyExpressionValue> arguments) {
    evaluator.consumeSteps(text.length() / 100);
    if (name.equals("format")) {
      return formatString(text, arguments).orElse(null);
    }
    List<String> stringArguments =
        arguments.stream()
            .flatMap(argument ->
                (argument instanceof ListValue ? iterate(argument) : List.of(argument)).stream())
            .map(argument -> argument.asText().orElse("\0"))
            .toList();
    if (stringArguments.contains("\0")) {
      return null;
    }
    boolean takesAnyArguments = name.matches("(starts|ends)with|join|..code");
    return switch (takesAnyArguments ? name : name + "/" + stringArguments.size()) {
      case "strip/0" -> createString(text.strip());
      case "rstrip/0" -> createString(text.stripTrailing());
      case "lower/0" -> createString(text.toLowerCase(Locale.ROOT));
      case "decode", "encode" -> createString(text);
      case "splitlines/0" -> createStringList(text.lines().toList());
      case "split/0" ->
          createStringList(Stream.of(text.split("\\s+")).filter(word -> !word.isEmpty()).toList());
      case "split/1" ->
          createStringList(List.of(text.split(Pattern.quote(stringArguments.getFirst()), -1)));
      case "replace/2" -> {
        evaluator.consumeSteps((long) text.length() * stringArguments.getLast().length() / 1000);
        yield createString(text.replace(stringArguments.getFirst(), stringArguments.getLast()));
      }
      case "join" -> {
        evaluator.consumeSteps(
            stringArguments.stream().mapToLong(part -> part.length() + text.length()).sum() / 100);
        yield createString(String.join(text, stringArguments));
      }
      case "startswith" ->
          SetupPyExpressionValue.ofBoolean(stringArguments.stream().anyMatch(text::startsWith));
      case "endswith" ->
          SetupPyExpressionValue.ofBoolean(stringArguments.stream().anyMatch(text::endsWith));
      default -> null;
    };
  }

  private Optional<SetupPyExpressionValue> callPathMethod(
      String path, String name, List<SetupPyExpressionValue> arguments) {
    Optional<String> pattern =
        arguments.stream().findFirst().flatMap(SetupPyExpressionValue::asText);
    return switch (name) {
      case "resolve", "absolute", "open" -> Optional.of(new PathValue(path));
      case "as_posix" -> Optional.of(new StringValue(path));
      case "joinpath" ->
          joinPathParts(
                  Stream.concat(Stream.of(new StringValue(path)), arguments.stream()).toList())
              .map(PathValue::new);
      case "read", "read_text", "readlines" -> {
        String text = projectFiles.readText(path);
        yield Optional.of(
                name.equals("readlines")
                    ? createList(iterate(new PathValue(path)))
                    : createString(text))
            .filter(_ -> projectFiles.hasFile(path));
      }
      case "glob", "rglob" ->
          pattern
              .map(
                  text -> ArchiveMemberPaths.join(path, name.equals("rglob") ? "**/" + text : text))
              .map(glob -> projectFiles.glob(glob, true).stream())
              .map(paths -> createList(paths.<SetupPyExpressionValue>map(PathValue::new).toList()));
      default -> Optional.empty();
    };
  }

  private Optional<String> joinPathParts(List<SetupPyExpressionValue> parts) {
    List<String> texts =
        parts.stream().flatMap(part -> toStringValue(part).asText().stream()).toList();
    return texts.size() == parts.size()
        ? Optional.of(("./" + String.join("/", texts)).replaceFirst("^\\./(?=[^/])", ""))
        : Optional.empty();
  }

  SetupPyExpressionValue callFunction(
      String name, List<SetupPyExpressionValue> arguments, DictValue keywordArguments) {
    SetupPyExpressionValue firstArgument = argumentAt(arguments, 0);
    SetupPyExpressionValue secondArgument = argumentAt(arguments, 1);
    String simpleName =
        PACKAGE_FINDER_ALIASES.getOrDefault(
            name.replaceFirst("^setuptools\\.(discovery\\.)?", ""),
            name.substring(name.lastIndexOf('.') + 1));
    Optional<String> path = firstArgument.asText();
    Optional<SetupPyExpressionValue> result =
        switch (simpleName) {
          case "dict", "OrderedDict" -> {
            DictValue newDict =
                new DictValue(new LinkedHashMap<>(), new ArrayList<>(), evaluator.currentBranch);
            arguments.forEach(newEntries -> updateDict(newDict, newEntries));
            updateDict(newDict, keywordArguments);
            yield Optional.of(newDict);
          }
          case "list", "tuple", "set", "frozenset", "sorted" ->
              Optional.of(createList(arguments.isEmpty() ? List.of() : iterate(firstArgument)));
          case "str", "abspath", "realpath", "normpath", "convert_path", "fspath" ->
              Optional.of(firstArgument.mapAlternatives(this::toStringValue));
          case "dedent" -> path.map(text -> createString(text.stripIndent()));
          case "getcwd" -> Optional.of(new StringValue("."));
          case "dirname" ->
              path.map(text -> new StringValue("./" + ArchiveMemberPaths.join(text, "..")));
          case "join" -> joinPathParts(arguments).map(StringValue::new);
          case "Path" -> joinPathParts(arguments).map(PathValue::new);
          case "open" -> path.map(PathValue::new);
          case "glob", "iglob" -> {
            boolean isRecursive =
                keywordArguments.get("recursive").isSameAs(SetupPyConstantValues.TRUE);
            yield path.map(text -> isRecursive ? text : text.replace("**", "*"))
                .map(glob -> createStringList(projectFiles.glob(glob, false)));
          }
          case "find_packages", "find_namespace_packages" ->
              findPackages(
                  simpleName.contains("namespace"),
                  resolveArgument(keywordArguments, "where", firstArgument),
                  resolveArgument(keywordArguments, "exclude", secondArgument),
                  resolveArgument(keywordArguments, "include", argumentAt(arguments, 2)));
          case "cythonize", "mypycify" ->
              Optional.of(
                  new SetupPyExpressionValue.NativeExtension(
                      simpleName, SetupPyConstantValues.ABSENT, firstArgument));
          case "print",
              "len",
              "isinstance",
              "any",
              "all",
              "sum",
              "map",
              "filter",
              "enumerate",
              "zip",
              "chain" ->
              Optional.of(new UnknownValue(arguments));
          case "Extension", "Pybind11Extension", "RustExtension" ->
              name.startsWith("class.")
                  ? Optional.empty()
                  : Optional.of(
                      new SetupPyExpressionValue.NativeExtension(
                          simpleName,
                          resolveArgument(keywordArguments, "name", firstArgument),
                          resolveArgument(keywordArguments, "sources", secondArgument)));
          default -> Optional.empty();
        };
    return result.orElseGet(
        () -> evaluateUnknownCall(new Symbol(name), arguments, keywordArguments));
  }

  private static SetupPyExpressionValue argumentAt(
      List<SetupPyExpressionValue> arguments, int index) {
    return index < arguments.size() ? arguments.get(index) : SetupPyConstantValues.ABSENT;
  }

  private static SetupPyExpressionValue resolveArgument(
      DictValue keywordArguments, String name, SetupPyExpressionValue positionalValue) {
    return keywordArguments.entries().getOrDefault(name, positionalValue);
  }

  private Optional<SetupPyExpressionValue> findPackages(
      boolean includeNamespaces,
      SetupPyExpressionValue searchRoot,
      SetupPyExpressionValue excludeArgument,
      SetupPyExpressionValue includeArgument) {
    // If a string is passed instead of a list of patterns, Python iterates over its characters.
    Function<SetupPyExpressionValue, PartiallyKnownList<String>> toPatterns =
        value ->
            value instanceof StringValue(String text)
                ? PartiallyKnownList.of(List.of(text.split("")))
                : new SetupPyArgumentFlattener(projectFiles).flattenToStrings(value);
    PartiallyKnownList<String> excludePatterns = toPatterns.apply(excludeArgument);
    PartiallyKnownList<String> includePatterns =
        toPatterns.apply(includeArgument.isNoneOrAbsent() ? new StringValue("*") : includeArgument);
    return (searchRoot.isNoneOrAbsent() ? Optional.of("") : searchRoot.asText())
        .filter(_ -> excludePatterns.isFullyKnown() && includePatterns.isFullyKnown())
        .map(root ->
            createList(
                new SetuptoolsPackageDiscovery(projectFiles)
                    .evaluateFindPackages(
                        root,
                        includeNamespaces,
                        includePatterns.certainItems(),
                        excludePatterns.certainItems())));
  }
}
