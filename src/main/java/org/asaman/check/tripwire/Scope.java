package org.asaman.check.tripwire;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.asaman.check.tripwire.PossibleValues.Name;
import org.jspecify.annotations.Nullable;

/// The variables of a module, a class or one function call. An assignment adds to a variable's
/// possible values and never replaces them, so all branches of the code can share one scope.
final class Scope {
  static final Name GUARD = new Name("typing.TYPE_CHECKING");
  static final PossibleValues TYPE_CHECKING = PossibleValues.of(GUARD);

  final PackageModule module;
  final Map<String, PossibleValues> variables = new HashMap<>();
  final boolean isClass;

  /// For a class, its base classes. For a module, the external modules from which it does `import
  /// *`.
  PossibleValues bases = PossibleValues.NONE;

  PossibleValues metaclass = PossibleValues.NONE;

  /// What a function returns or yields.
  PossibleValues result = PossibleValues.NONE;

  /// The first argument of a function, which `super()` uses.
  PossibleValues receiver = PossibleValues.NONE;

  /// Whether the current statement is guarded by a test such as `if name.startswith("http")`.
  boolean isInUrlBranch;

  private final @Nullable Scope parent;
  private Map<String, Scope> outerVariables = Map.of();

  Scope(PackageModule module, @Nullable Scope parent, boolean isClass) {
    this.module = module;
    this.parent = parent;
    this.isClass = isClass;
  }

  /// Returns the innermost scope that has the variable, or else the module's scope.
  Scope findOwner(String name) {
    Scope scope = this;
    while (scope.parent != null
        && !(scope.variables.containsKey(name) && (!scope.isClass || scope.equals(this)))) {
      scope = scope.parent;
    }
    return scope;
  }

  /// Returns the class in which this function is defined.
  Optional<Scope> findClass() {
    return Optional.ofNullable(parent).filter(scope -> scope.isClass);
  }

  /// Applies `global` or `nonlocal` to a variable.
  void declareOuter(String name, Scope owner) {
    outerVariables = outerVariables.isEmpty() ? new HashMap<>() : outerVariables;
    outerVariables.put(name, owner);
  }

  void assign(String name, PossibleValues values) {
    Map<String, PossibleValues> target = outerVariables.getOrDefault(name, this).variables;
    PossibleValues old = target.get(name);
    PossibleValues union = old == null ? values : old.or(values);
    // `TYPE_CHECKING` is assumed to be false only until the code assigns something else to it.
    boolean isReassignedGuard = old != null && union.equals(TYPE_CHECKING) && !old.equals(values);
    target.put(name, isReassignedGuard ? PossibleValues.NONE : union);
  }
}
