package org.asaman.proof.project;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.asaman.proof.project.SetupPyExpressionValue.Items;
import org.asaman.proof.project.SetupPyExpressionValue.Mapping;
import org.asaman.proof.project.SetupPyExpressionValue.Place;
import org.asaman.proof.project.SetupPyExpressionValue.Symbol;
import org.asaman.proof.project.SetupPyExpressionValue.Text;
import org.asaman.proof.project.SetupPyExpressionValue.Unknown;
import org.asaman.proof.tree.ArchiveMemberPaths;

/// The operators, methods and library functions that a [SetupPyStaticEvaluator] can follow. Paths
/// start at the project's folder.
record SetupPyBuiltinEvaluator(TrackingProjectFileReader folder, SetupPyStaticEvaluator script) {
  private static final Pattern PLACEHOLDER = Pattern.compile("%s|\\{}");
  private static final Map<String, String> FINDERS =
      Map.of(
          "PackageFinder.find",
          "find_packages",
          "PEP420PackageFinder.find",
          "find_namespace_packages");

  /// What a loop over a value gets.
  List<SetupPyExpressionValue> items(SetupPyExpressionValue value) {
    List<SetupPyExpressionValue> items =
        switch (value) {
          case Items(List<SetupPyExpressionValue> all, _) -> List.copyOf(all);
          case Mapping mapping -> pairs(mapping, (key, _) -> new Text(key));
          case Place(String path) when folder.has(path) ->
              folder
                  .text(path)
                  .lines()
                  .<SetupPyExpressionValue>map(line -> new Text(line + "\n"))
                  .toList();
          case SetupPyExpressionValue.OneOf(List<SetupPyExpressionValue> options) ->
              options.stream()
                  .filter(option -> !option.isNothing())
                  .flatMap(option -> items(option).stream())
                  .map(SetupPyExpressionValue::maybe)
                  .toList();
          default -> List.of(new Unknown(List.of(value)).maybe());
        };
    script.spend(items.size() / 4);
    return items;
  }

  private static List<SetupPyExpressionValue> pairs(
      Mapping mapping, BiFunction<String, SetupPyExpressionValue, SetupPyExpressionValue> each) {
    return Stream.concat(
            mapping.entries().entrySet().stream()
                .map(entry -> {
                  SetupPyExpressionValue item = each.apply(entry.getKey(), entry.getValue());
                  return entry.getValue().isPresent() ? item : item.maybe();
                }),
            mapping.rest().stream().map(rest -> new Unknown(List.of(rest)).maybe()))
        .toList();
  }

  private SetupPyExpressionValue list(List<SetupPyExpressionValue> items) {
    script.spend(items.size() / 4);
    return new Items(new ArrayList<>(items), script.branch);
  }

  private SetupPyExpressionValue texts(Collection<String> texts) {
    return list(texts.stream().<SetupPyExpressionValue>map(Text::new).toList());
  }

  private SetupPyExpressionValue string(String text) {
    script.spend(text.length() / 100);
    return new Text(text);
  }

  SetupPyExpressionValue text(SetupPyExpressionValue value) {
    return value.asText().map(this::string).orElseGet(() -> new Unknown(List.of(value)));
  }

  /// Applies something to each value that this may be.
  private static SetupPyExpressionValue each(
      SetupPyExpressionValue value, UnaryOperator<SetupPyExpressionValue> change) {
    return value.options().stream()
        .filter(SetupPyExpressionValue::isPresent)
        .map(change)
        .reduce(SetupPyExpressionValue::either)
        .orElse(SetupPyConstantValues.UNKNOWN);
  }

  SetupPyExpressionValue attribute(SetupPyExpressionValue owner, String name) {
    return each(
        owner,
        one ->
            switch (one) {
              case Symbol(String outer) when outer.length() < 200 -> new Symbol(outer + "." + name);
              case Place(String path) when name.equals("parent") ->
                  new Place(ArchiveMemberPaths.join(path, ".."));
              case Place(String path)
                  when name.equals("name") && !ArchiveMemberPaths.normal(path).isEmpty() ->
                  new Text(ArchiveMemberPaths.name(path));
              default -> new Unknown(List.of(one));
            });
  }

  SetupPyExpressionValue index(SetupPyExpressionValue owner, SetupPyExpressionValue key) {
    return each(
        owner,
        one ->
            switch (one) {
              case Mapping mapping
                  when key instanceof Text(String text) && mapping.entries().containsKey(text) ->
                  each(mapping.get(text), value -> value);
              case Items(List<SetupPyExpressionValue> items, _)
                  when key instanceof Symbol(String number)
                      && number.matches("\\d{1,4}")
                      && Integer.parseInt(number) < items.size()
                      && items.stream().allMatch(SetupPyExpressionValue::isPresent) ->
                  items.get(Integer.parseInt(number));
              case Text(String text) when key.is(new Symbol("0")) && !text.isEmpty() ->
                  new Text(text.substring(0, 1));
              default -> new Unknown(List.of(one));
            });
  }

  void set(SetupPyExpressionValue owner, SetupPyExpressionValue key, SetupPyExpressionValue value) {
    for (SetupPyExpressionValue one : owner.options()) {
      if (one instanceof Mapping mapping && key instanceof Text(String text)) {
        mapping
            .entries()
            .put(
                text,
                isCertain(owner, mapping.branch())
                    ? value
                    : SetupPyExpressionValue.either(mapping.get(text), value));
      } else if (one instanceof Mapping mapping) {
        mapping.rest().add(new Unknown(List.of(key, value)));
      } else {
        spoil(one, value);
      }
    }
  }

  private boolean isCertain(SetupPyExpressionValue owner, Object branch) {
    return owner.options().size() == 1 && script.branch.equals(branch);
  }

  void update(SetupPyExpressionValue owner, SetupPyExpressionValue more) {
    List<SetupPyExpressionValue> options =
        more.options().stream().filter(SetupPyExpressionValue::isPresent).toList();
    for (SetupPyExpressionValue option : options) {
      if (option instanceof Mapping mapping) {
        script.spend(mapping.entries().size() + mapping.rest().size());
        new LinkedHashMap<>(mapping.entries())
            .forEach((key, value) -> {
              SetupPyExpressionValue old =
                  owner instanceof Mapping own ? own.get(key) : SetupPyConstantValues.ABSENT;
              set(
                  owner,
                  new Text(key),
                  options.size() == 1 && value.isPresent()
                      ? value
                      : SetupPyExpressionValue.either(old, each(value, one -> one)));
            });
        List.copyOf(mapping.rest())
            .forEach(rest -> set(owner, SetupPyConstantValues.UNKNOWN, rest));
      } else {
        set(owner, SetupPyConstantValues.UNKNOWN, option);
      }
    }
  }

  /// Code that nothing here can follow may change a container in any way.
  private void spoil(SetupPyExpressionValue value, SetupPyExpressionValue by) {
    if (value instanceof Items(List<SetupPyExpressionValue> items, _)) {
      script.spend(items.size() / 4);
      items.replaceAll(SetupPyExpressionValue::maybe);
      items.add(new Unknown(List.of(by)).maybe());
    } else if (value
        instanceof
        Mapping(
            Map<String, SetupPyExpressionValue> entries,
            List<SetupPyExpressionValue> rest,
            _)) {
      script.spend(entries.size() / 4);
      rest.add(by);
    }
  }

  SetupPyExpressionValue unknown(
      SetupPyExpressionValue function, List<SetupPyExpressionValue> arguments, Mapping keywords) {
    arguments.forEach(argument -> spoil(argument, SetupPyConstantValues.UNKNOWN));
    return new Unknown(
        List.of(function, SetupPyExpressionValue.list(arguments.stream()), keywords));
  }

  SetupPyExpressionValue operator(String sign, List<SetupPyExpressionValue> operands) {
    SetupPyExpressionValue left = operands.getFirst();
    SetupPyExpressionValue right = operands.getLast();
    if (sign.equals("not")) {
      return left.truth()
          .map(truth -> SetupPyExpressionValue.of(!truth))
          .orElse(SetupPyConstantValues.UNKNOWN);
    }
    if (sign.equals("and") || sign.equals("or")) {
      return left.truth()
          .map(truth -> truth == sign.equals("and") ? right : left)
          .orElseGet(() -> SetupPyExpressionValue.either(left, right));
    }
    if (sign.equals("+")
        && operands.stream()
            .flatMap(one -> one.options().stream())
            .anyMatch(Items.class::isInstance)) {
      return list(operands.stream().flatMap(one -> items(one).stream()).toList());
    }
    script.spend((long) left.options().size() * right.options().size());
    return each(
        left,
        one ->
            each(
                right,
                other -> {
                  Optional<SetupPyExpressionValue> known =
                      one.asText()
                          .flatMap(a ->
                              sign.equals("%")
                                  ? format(
                                      a, other instanceof Items ? items(other) : List.of(other))
                                  : other
                                      .asText()
                                      .map(b ->
                                          switch (sign) {
                                            case "+" -> string(a + b);
                                            case "/" ->
                                                new Place(
                                                    string(a + "/" + b).asText().orElseThrow());
                                            case "==", "!=" ->
                                                SetupPyExpressionValue.of(
                                                    a.equals(b) == sign.equals("=="));
                                            case "in", "not in" ->
                                                SetupPyExpressionValue.of(
                                                    b.contains(a) == sign.equals("in"));
                                            default -> SetupPyConstantValues.UNKNOWN;
                                          }));
                  return known.orElseGet(() -> new Unknown(operands));
                }));
  }

  private Optional<SetupPyExpressionValue> format(
      String template, List<SetupPyExpressionValue> values) {
    String[] parts = PLACEHOLDER.split(template, -1);
    if (parts.length != values.size() + 1
        || String.join("", parts).matches("(?s).*[%{].*")
        || values.stream().anyMatch(value -> value.asText().isEmpty())) {
      return Optional.empty();
    }
    values.forEach(this::text);
    return Optional.of(
        string(
            IntStream.range(0, values.size())
                    .mapToObj(i -> parts[i] + values.get(i).asText().orElseThrow())
                    .collect(Collectors.joining())
                + parts[values.size()]));
  }

  SetupPyExpressionValue method(
      SetupPyExpressionValue owner,
      String name,
      List<SetupPyExpressionValue> arguments,
      Mapping keywords) {
    SetupPyExpressionValue first =
        arguments.isEmpty() ? SetupPyConstantValues.ABSENT : arguments.getFirst();
    return each(
        owner,
        one -> {
          Optional<SetupPyExpressionValue> known =
              switch (one) {
                case Text(String text) -> ofText(text, name, arguments);
                case Place(String path) -> ofPlace(path, name, arguments);
                case Items(List<SetupPyExpressionValue> items, Object branch)
                    when name.matches("append|add|insert|extend|update")
                        && !arguments.isEmpty() -> {
                  List<SetupPyExpressionValue> more =
                      name.matches("extend|update") ? items(first) : List.of(arguments.getLast());
                  more.forEach(item -> items.add(isCertain(owner, branch) ? item : item.maybe()));
                  yield Optional.of(SetupPyConstantValues.NONE);
                }
                case Items(List<SetupPyExpressionValue> items, _)
                    when name.matches("copy|sort|index|count") ->
                    Optional.of(name.equals("copy") ? list(items) : SetupPyConstantValues.UNKNOWN);
                case Mapping mapping -> ofMapping(owner, mapping, name, arguments, keywords);
                default -> Optional.empty();
              };
          if (known.isEmpty()) {
            spoil(one, first);
          }
          return known.orElseGet(() ->
              one instanceof Text
                  ? new Unknown(List.of(one, first))
                  : unknown(one, arguments, keywords));
        });
  }

  private Optional<SetupPyExpressionValue> ofMapping(
      SetupPyExpressionValue owner,
      Mapping mapping,
      String name,
      List<SetupPyExpressionValue> arguments,
      Mapping keywords) {
    SetupPyExpressionValue key =
        arguments.isEmpty() ? SetupPyConstantValues.ABSENT : arguments.getFirst();
    SetupPyExpressionValue fallback =
        arguments.size() > 1 ? arguments.get(1) : SetupPyConstantValues.NONE;
    switch (name) {
      case "update" ->
          Stream.concat(arguments.stream(), Stream.of(keywords))
              .forEach(more -> update(owner, more));
      case "get", "pop", "setdefault" -> {
        SetupPyExpressionValue found =
            key.asText().map(mapping::get).orElseGet(() -> new Unknown(List.of(mapping)));
        SetupPyExpressionValue value =
            found.options().stream()
                .map(one -> one.isPresent() ? one : fallback)
                .reduce(SetupPyExpressionValue::either)
                .orElseThrow();
        if (!name.equals("get")) {
          set(owner, key, name.equals("pop") ? SetupPyConstantValues.ABSENT : value);
        }
        return Optional.of(value);
      }
      case "keys", "values", "items" -> {
        return Optional.of(
            list(
                pairs(
                    mapping,
                    (text, value) ->
                        name.equals("keys")
                            ? new Text(text)
                            : name.equals("values")
                                ? value
                                : list(List.of(new Text(text), each(value, one -> one))))));
      }
      case "copy" -> {
        return Optional.of(function("dict", List.of(mapping), keywords));
      }
      default -> {
        return Optional.empty();
      }
    }
    return Optional.of(SetupPyConstantValues.NONE);
  }

  private Optional<SetupPyExpressionValue> ofText(
      String text, String name, List<SetupPyExpressionValue> arguments) {
    script.spend(text.length() / 100);
    if (name.equals("format")) {
      return format(text, arguments);
    }
    List<String> given =
        arguments.stream()
            .flatMap(one -> (one instanceof Items ? items(one) : List.of(one)).stream())
            .map(one -> one.asText().orElse("\0"))
            .toList();
    if (given.contains("\0")) {
      return Optional.empty();
    }
    return Optional.ofNullable(
        switch (name + (name.matches("(starts|ends)with|join|..code") ? "" : "/" + given.size())) {
          case "strip/0" -> string(text.strip());
          case "rstrip/0" -> string(text.stripTrailing());
          case "lower/0" -> string(text.toLowerCase(Locale.ROOT));
          case "decode", "encode" -> string(text);
          case "splitlines/0" -> texts(text.lines().toList());
          case "split/0" ->
              texts(Stream.of(text.split("\\s+")).filter(word -> !word.isEmpty()).toList());
          case "split/1" -> texts(List.of(text.split(Pattern.quote(given.getFirst()), -1)));
          case "replace/2" -> {
            script.spend((long) text.length() * given.getLast().length() / 1000);
            yield string(text.replace(given.getFirst(), given.getLast()));
          }
          case "join" -> {
            script.spend(
                given.stream().mapToLong(part -> part.length() + text.length()).sum() / 100);
            yield string(String.join(text, given));
          }
          case "startswith" -> SetupPyExpressionValue.of(given.stream().anyMatch(text::startsWith));
          case "endswith" -> SetupPyExpressionValue.of(given.stream().anyMatch(text::endsWith));
          default -> null;
        });
  }

  private Optional<SetupPyExpressionValue> ofPlace(
      String path, String name, List<SetupPyExpressionValue> arguments) {
    Optional<String> pattern =
        arguments.stream().findFirst().flatMap(SetupPyExpressionValue::asText);
    return switch (name) {
      case "resolve", "absolute", "open" -> Optional.of(new Place(path));
      case "as_posix" -> Optional.of(new Text(path));
      case "joinpath" ->
          join(Stream.concat(Stream.of(new Text(path)), arguments.stream()).toList())
              .map(Place::new);
      case "read", "read_text", "readlines" -> {
        String text = folder.text(path);
        yield Optional.of(name.equals("readlines") ? list(items(new Place(path))) : string(text))
            .filter(_ -> folder.has(path));
      }
      case "glob", "rglob" ->
          pattern.map(text ->
              list(
                  folder
                      .glob(
                          ArchiveMemberPaths.join(path, name.equals("rglob") ? "**/" + text : text),
                          true)
                      .stream()
                      .<SetupPyExpressionValue>map(Place::new)
                      .toList()));
      default -> Optional.empty();
    };
  }

  private Optional<String> join(List<SetupPyExpressionValue> parts) {
    parts.forEach(this::text);
    return parts.stream().allMatch(part -> part.asText().isPresent())
        ? Optional.of(
            parts.stream()
                .flatMap(part -> part.asText().stream())
                .collect(Collectors.joining("/", "./", ""))
                .replaceFirst("^\\./(?=[^/])", ""))
        : Optional.empty();
  }

  SetupPyExpressionValue function(
      String name, List<SetupPyExpressionValue> arguments, Mapping keywords) {
    SetupPyExpressionValue first =
        arguments.isEmpty() ? SetupPyConstantValues.ABSENT : arguments.getFirst();
    SetupPyExpressionValue second =
        arguments.size() < 2 ? SetupPyConstantValues.ABSENT : arguments.get(1);
    String last =
        FINDERS.getOrDefault(
            name.replaceFirst("^setuptools\\.(discovery\\.)?", ""),
            name.substring(name.lastIndexOf('.') + 1));
    Optional<String> path = first.asText();
    Optional<SetupPyExpressionValue> known =
        switch (last) {
          case "dict", "OrderedDict" -> {
            SetupPyExpressionValue made =
                new Mapping(new LinkedHashMap<>(), new ArrayList<>(), script.branch);
            Stream.concat(arguments.stream(), Stream.of(keywords))
                .forEach(more -> update(made, more));
            yield Optional.of(made);
          }
          case "list", "tuple", "set", "frozenset", "sorted" ->
              Optional.of(list(arguments.isEmpty() ? List.of() : items(first)));
          case "str", "abspath", "realpath", "normpath", "convert_path", "fspath" ->
              Optional.of(each(first, this::text));
          case "dedent" -> path.map(text -> string(text.stripIndent()));
          case "getcwd" -> Optional.of(new Text("."));
          case "dirname" -> path.map(text -> new Text("./" + ArchiveMemberPaths.join(text, "..")));
          case "join" -> join(arguments).map(Text::new);
          case "Path" -> join(arguments).map(Place::new);
          case "open" -> path.map(Place::new);
          case "glob", "iglob" ->
              path.map(text ->
                  texts(
                      folder.glob(
                          keywords.get("recursive").is(SetupPyConstantValues.TRUE)
                              ? text
                              : text.replace("**", "*"),
                          false)));
          case "find_packages", "find_namespace_packages" ->
              findPackages(
                  last.contains("namespace"),
                  argument(keywords, "where", first),
                  argument(keywords, "exclude", second),
                  argument(
                      keywords,
                      "include",
                      arguments.size() > 2 ? arguments.get(2) : SetupPyConstantValues.ABSENT));
          case "cythonize", "mypycify" ->
              Optional.of(
                  new SetupPyExpressionValue.Compiles(last, SetupPyConstantValues.ABSENT, first));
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
              Optional.of(new Unknown(arguments));
          default ->
              Optional.<SetupPyExpressionValue>of(
                      new SetupPyExpressionValue.Compiles(
                          last,
                          argument(keywords, "name", first),
                          argument(keywords, "sources", second)))
                  .filter(
                      _ -> last.matches("(Pybind11|Rust)?Extension") && !name.startsWith("class."));
        };
    return known.orElseGet(() -> unknown(new Symbol(name), arguments, keywords));
  }

  private static SetupPyExpressionValue argument(
      Mapping keywords, String name, SetupPyExpressionValue positional) {
    return keywords.entries().getOrDefault(name, positional);
  }

  private Optional<SetupPyExpressionValue> findPackages(
      boolean namespaces,
      SetupPyExpressionValue where,
      SetupPyExpressionValue exclude,
      SetupPyExpressionValue include) {
    // Python takes a single string letter by letter.
    Function<SetupPyExpressionValue, PartiallyKnownList<String>> patterns =
        value ->
            value instanceof Text(String text)
                ? PartiallyKnownList.of(List.of(text.split("")))
                : new SetupPyValueToListConverter(folder).strings(value);
    PartiallyKnownList<String> excluded = patterns.apply(exclude);
    PartiallyKnownList<String> included =
        patterns.apply(include.isNothing() ? new Text("*") : include);
    return (where.isNothing() ? Optional.of("") : where.asText())
        .filter(_ -> excluded.isExact() && included.isExact())
        .map(root ->
            list(
                SetuptoolsPackageDiscovery.found(
                    folder, root, namespaces, included.certain(), excluded.certain())));
  }
}
