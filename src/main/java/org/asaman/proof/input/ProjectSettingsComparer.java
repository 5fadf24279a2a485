package org.asaman.proof.input;

import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.config.AcceptedFinding;
import org.asaman.formats.config.AcceptedFindingsFile;
import org.asaman.formats.config.GitRepositoryConfig;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.config.TrustedBuildersConfig;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.SecretRedactor;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.model.LoosenedVerificationSetting;
import org.asaman.proof.model.LoosenedVerificationSetting.Kind;
import org.asaman.proof.model.WheelMatchLevel;

/// Compares the earlier settings of a project with today's.
final class ProjectSettingsComparer {
  private static final Pattern SELECTS_FILES =
      Pattern.compile("--(python|index-url|find-links|no-index|root)\\b");

  private final ProjectConfig before;
  private final ProjectConfig after;
  private final String file;
  private final UnaryOperator<String> relocate;
  private final Set<ProjectName> lessAccepted;
  private final List<LoosenedVerificationSetting> loosened = new ArrayList<>();

  /// @param relocate turns the paths in an earlier value into today's
  ProjectSettingsComparer(
      ProjectConfig before, ProjectConfig after, String file, UnaryOperator<String> relocate) {
    this.before = before;
    this.after = after;
    this.file = file;
    this.relocate = relocate;
    lessAccepted =
        onlyIn(before.verify(), after.verify())
            .map(AcceptedFinding::name)
            .collect(Collectors.toSet());
    compareVerify(before.verify(), after.verify());
    compareRepositories(before.verify().repository(), after.verify().repository());
    compareTrust();
    after.packageEntries().forEach(this::compareBuild);
    List<String> known = before.options().stream().map(relocate).toList();
    after.options().stream()
        .filter(option -> !known.contains(option))
        .forEach(option -> add(Kind.OPTION, "", "", withoutLogin(option)));
  }

  List<LoosenedVerificationSetting> loosened() {
    return List.copyOf(loosened);
  }

  /// Whether any wheel that passed before may fail now.
  boolean affectsAll() {
    return require(after).compareTo(require(before)) < 0
        || after.verify().flags().stream()
            .anyMatch(one -> !one.selectsPackages() && !before.verify().isEnabled(one))
        || quorum(after) > quorum(before)
        || !after.verify().repository().hosts().containsAll(before.verify().repository().hosts())
        || !builders(after).containsAll(earlierBuilders())
        || !selecting(before).map(relocate).toList().equals(selecting(after).toList());
  }

  /// Whether the release lost an exception, has another repository, or is built differently.
  boolean affects(Release release) {
    return losesException(release.name())
        || !relocate
            .apply(repository(before, release.name()))
            .equals(repository(after, release.name()))
        || !before
            .forPackage(release.name(), release.version())
            .lockLines()
            .equals(after.forPackage(release.name(), release.version()).lockLines());
  }

  /// Whether something was accepted of a package that no longer is.
  boolean losesException(ProjectName name) {
    return uncovered(before.verify(), after.verify()).anyMatch(gone -> gone.name().equals(name))
        || lessAccepted.contains(name);
  }

  /// The decisions that the other settings lack. A new reason makes no new decision.
  private static Stream<AcceptedFinding> onlyIn(
      VerificationConfig settings, VerificationConfig others) {
    Function<AcceptedFinding, List<?>> effect =
        one -> List.of(one.name(), one.check(), one.subject(), one.seenIn());
    Set<List<?>> known = others.acceptedFindings().stream().map(effect).collect(Collectors.toSet());
    return settings.acceptedFindings().stream().filter(one -> !known.contains(effect.apply(one)));
  }

  static String withoutLogin(String text) {
    return SecretRedactor.redact(text).replaceAll("//\\S*@", "//").replaceAll("\\?\\S*", "");
  }

  private void compareVerify(VerificationConfig old, VerificationConfig now) {
    uncovered(now, old)
        .forEach(one ->
            add(
                Kind.EXCEPTION,
                one.requirement(),
                "",
                "%s, %s (%s)"
                    .formatted(
                        one.result(),
                        one.sha256()
                            .map(hash -> "sha256 " + hash)
                            .orElse(one.paths().isEmpty() ? "any file" : one.paths().toString()),
                        one.reason())));
    String decisions = AcceptedFindingsFile.pathFor(Path.of(file)).toString();
    onlyIn(now, old)
        .collect(
            Collectors.groupingBy(
                one -> List.of(one.name().value(), one.reason()),
                LinkedHashMap::new,
                Collectors.mapping(AcceptedFinding::describeSubject, Collectors.toList())))
        .forEach((key, all) ->
            loosened.add(
                new LoosenedVerificationSetting(
                    Kind.ACCEPTED,
                    decisions,
                    key.getFirst(),
                    "",
                    DisplayTextSanitizer.truncate(String.join(", ", all), 1000)
                        + (all.size() > 1 ? ", " + all.size() + " in all" : "")
                        + " ("
                        + key.getLast()
                        + ")")));
    if (require(after).compareTo(require(before)) > 0) {
      add(Kind.REQUIRE, "", require(before), require(after));
    }
    old.flags().stream()
        .filter(one -> !now.isEnabled(one))
        .sorted()
        .forEach(one -> add(Kind.turnedOff(one), "", "", ""));
  }

  /// The exceptions that accept something which the other settings do not.
  private static Stream<VerificationConfig.AllowEntry> uncovered(
      VerificationConfig settings, VerificationConfig others) {
    return settings.allow().stream()
        .filter(one ->
            one.version()
                    .map(version ->
                        others.findAllowEntry(
                            new Release(one.name(), version),
                            one.result(),
                            one.sha256().orElse("any")))
                    .orElseGet(() ->
                        one.paths().isEmpty()
                            ? others.findUnversionedAllowEntry(one.name())
                            : others.allow().stream()
                                .filter(other ->
                                    other.name().equals(one.name())
                                        && other.paths().containsAll(one.paths()))
                                .findFirst())
                    .isEmpty()
                && !others.allow().contains(one));
  }

  private void compareRepositories(GitRepositoryConfig old, GitRepositoryConfig now) {

    now.hosts().stream()
        .filter(host -> !old.hosts().contains(host))
        .forEach(host -> add(Kind.REPOSITORY_HOST, "", "", host));
    Set<ProjectName> names = new TreeSet<>(old.repositories().keySet());
    names.addAll(now.repositories().keySet());
    for (ProjectName name : names) {
      String earlier = relocate.apply(repository(before, name));
      if (!earlier.equals(repository(after, name))) {
        add(
            Kind.REPOSITORY,
            name.value(),
            withoutLogin(earlier),
            withoutLogin(repository(after, name)));
      }
    }
  }

  private static String repository(ProjectConfig config, ProjectName name) {
    return config
        .verify()
        .repository()
        .repositories()
        .getOrDefault(name, "the one that the release names");
  }

  private void compareTrust() {
    if (quorum(after) < quorum(before)) {
      add(Kind.QUORUM, "", quorum(before), quorum(after));
    }
    Map<String, TrustedBuildersConfig.TrustedBuilder> earlier = new TreeMap<>();
    earlierBuilders().forEach(builder -> earlier.put(builder.name(), builder));
    for (TrustedBuildersConfig.TrustedBuilder now : builders(after)) {
      TrustedBuildersConfig.TrustedBuilder old = earlier.remove(now.name());
      if (old == null) {
        add(Kind.BUILDER, now.name(), "", evidence(now));
      } else {
        compareBuilder(old, now);
      }
    }
    // A builder that is gone can no longer object.
    earlier.keySet().forEach(name -> add(Kind.BUILDER_REMOVED, name, "", ""));
  }

  private void compareBuilder(
      TrustedBuildersConfig.TrustedBuilder old, TrustedBuildersConfig.TrustedBuilder now) {
    now.keys().stream()
        .filter(key -> !old.keys().contains(key))
        .forEach(key -> add(Kind.BUILDER_KEY, now.name(), "", key.id()));
    if (!old.evidenceLocation().equals(now.evidenceLocation())
        || old.ossRebuild() != now.ossRebuild()) {
      add(Kind.BUILDER_EVIDENCE, now.name(), evidence(old), evidence(now));
    }
    if (now.validFrom().orElse(Instant.MIN).isBefore(old.validFrom().orElse(Instant.MIN))
        || now.validUntil().orElse(Instant.MAX).isAfter(old.validUntil().orElse(Instant.MAX))) {
      add(Kind.BUILDER_PERIOD, now.name(), period(old), period(now));
    }
    if (!old.projects().isEmpty()
        && (now.projects().isEmpty() || !old.projects().containsAll(now.projects()))) {
      add(Kind.BUILDER_PROJECTS, now.name(), projects(old), projects(now));
    }
  }

  private void compareBuild(ProjectConfig.PackageEntry now) {
    List<String> known =
        before.packageEntries().stream()
            .filter(old -> old.name().equals(now.name()) && old.versions().equals(now.versions()))
            .flatMap(old -> old.settings().lockLines().stream())
            .toList();
    now.settings().lockLines().stream()
        .filter(fact -> !known.contains(fact))
        .forEach(
            fact -> add(Kind.BUILD, now.name().value() + now.versions(), "", withoutLogin(fact)));
  }

  private void add(Kind kind, String subject, Object old, Object now) {
    loosened.add(
        new LoosenedVerificationSetting(kind, file, subject, old.toString(), now.toString()));
  }

  private List<TrustedBuildersConfig.TrustedBuilder> earlierBuilders() {
    return builders(before).stream()
        .map(old ->
            new TrustedBuildersConfig.TrustedBuilder(
                old.name(),
                old.keys(),
                relocate.apply(old.evidenceLocation()),
                old.ossRebuild(),
                old.validFrom(),
                old.validUntil(),
                old.projects()))
        .toList();
  }

  private static List<TrustedBuildersConfig.TrustedBuilder> builders(ProjectConfig config) {
    return config.trust().map(TrustedBuildersConfig::builders).orElse(List.of());
  }

  private static int quorum(ProjectConfig config) {
    return config.trust().map(TrustedBuildersConfig::quorum).orElse(1);
  }

  private static WheelMatchLevel require(ProjectConfig config) {
    return config.verify().require().map(WheelMatchLevel::of).orElse(WheelMatchLevel.COMPILED);
  }

  private static Stream<String> selecting(ProjectConfig config) {
    return config.options().stream().filter(option -> SELECTS_FILES.matcher(option).lookingAt());
  }

  private static String evidence(TrustedBuildersConfig.TrustedBuilder builder) {
    return withoutLogin(builder.evidenceLocation())
        + (builder.ossRebuild() ? " as oss-rebuild" : "");
  }

  private static String period(TrustedBuildersConfig.TrustedBuilder builder) {
    return builder.validFrom().map(Instant::toString).orElse("no start")
        + " to "
        + builder.validUntil().map(Instant::toString).orElse("no end");
  }

  private static String projects(TrustedBuildersConfig.TrustedBuilder builder) {
    return builder.projects().isEmpty()
        ? "all"
        : builder.projects().stream()
            .map(ProjectName::value)
            .sorted()
            .collect(Collectors.joining(", "));
  }
}
