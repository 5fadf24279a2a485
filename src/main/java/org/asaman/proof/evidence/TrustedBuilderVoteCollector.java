package org.asaman.proof.evidence;

import static org.asaman.formats.evidence.AttestationRejectionReason.rejectUnless;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.PackageIndexClient;
import org.asaman.engine.index.settings.PackageIndexOptions;
import org.asaman.engine.plan.buildrecord.ExpectedBuildInputs;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.config.TrustedBuildersConfig;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.evidence.AttestationRejectedException;
import org.asaman.formats.evidence.AttestationRejectionReason;
import org.asaman.formats.evidence.InTotoStatement;
import org.asaman.formats.evidence.OssRebuildAttestation;
import org.asaman.formats.evidence.VerifyingKey;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.input.WheelToVerify;
import org.asaman.proof.model.MismatchOrFailureCause;
import org.asaman.proof.model.ResultAndFindingFormatter;
import org.asaman.proof.model.TrustedBuilderVotes;
import org.asaman.proof.model.TrustedBuilderVotes.Vote;
import org.asaman.proof.model.VerificationStrictness;
import org.asaman.proof.model.WheelMatchLevel;

/// Asks the builders that a project trusts what they say of a wheel.
///
/// @param require the worst result with which a builder agrees
/// @param machineCode whether `equivalent` counts as such, and not as `compiled`
/// @param index fetches their evidence
/// @param keep takes the statements that count, for those who pass them on
/// @param silent builders whose evidence cannot be fetched: they are not asked again
/// @param useful builders who had something on a wheel
public record TrustedBuilderVoteCollector(
    TrustedBuildersConfig trust,
    WheelMatchLevel require,
    boolean machineCode,
    VerificationStrictness strictness,
    PackageIndexClient index,
    Consumer<byte[]> keep,
    Set<String> silent,
    Set<String> useful,
    ProgressListener listener) {
  public TrustedBuilderVoteCollector(
      TrustedBuildersConfig trust,
      WheelMatchLevel require,
      PackageIndexClient index,
      Consumer<byte[]> keep,
      ProgressListener listener) {
    this(
        trust,
        require,
        false,
        VerificationStrictness.NOTES_FAIL,
        index,
        keep,
        ConcurrentHashMap.newKeySet(),
        ConcurrentHashMap.newKeySet(),
        listener);
  }

  public TrustedBuilderVoteCollector with(boolean proofs, VerificationStrictness strictly) {
    return new TrustedBuilderVoteCollector(
        trust, require, proofs, strictly, index, keep, silent, useful, listener);
  }

  /// Names the builders who had nothing on any wheel: their address or key may be wrong.
  public void warnOfUseless() {
    trust.builders().stream()
        .filter(builder -> !silent.contains(builder.name()) && !useful.contains(builder.name()))
        .map(builder -> "no evidence of " + builder.name() + " on any of these wheels in ")
        .forEach(start -> listener.warn(start + "the place that your settings name"));
  }

  /// Earlier rules called some machine code `equivalent` that is not.
  private static final int PROOF_RULES = 9;

  /// Before this version, a builder could sign a rebuild with any tools that a record named.
  private static final int RECORD_RULES = 10;

  /// A wheel, and what it must have been built from.
  ///
  /// @param source the SHA-256 of its source distribution
  /// @param expected what the user's files say of its build; a published wheel has none
  public record Question(
      SlsaProvenance.Kind kind,
      WheelName wheel,
      String sha256,
      String source,
      Optional<ExpectedBuildInputs> expected) {
    /// A wheel that asaman built.
    public static Question of(BuildRecord record, ExpectedBuildInputs expected) {
      return new Question(
          SlsaProvenance.Kind.BUILD,
          expected.wheel(),
          record.wheel().sha256(),
          record.inputs().sdist().sha256(),
          Optional.of(expected));
    }
  }

  /// What they say of a published wheel; nothing of one that the index does not fully list.
  public TrustedBuilderVotes on(Optional<WheelToVerify.Published> published) {
    return published
        .filter(one -> one.source().isPresent())
        .map(one ->
            ask(
                new Question(
                    SlsaProvenance.Kind.REBUILD,
                    one.name(),
                    one.sha256(),
                    one.source().orElseThrow(),
                    Optional.empty())))
        .orElse(new TrustedBuilderVotes(trust.quorum(), require, List.of()));
  }

  public TrustedBuilderVotes ask(Question question) {
    return new TrustedBuilderVotes(
        trust.quorum(),
        require,
        trust.builders().stream()
            .filter(builder -> builder.isTrustedFor(question.wheel().name()))
            .filter(
                builder -> !builder.ossRebuild() || question.kind() == SlsaProvenance.Kind.REBUILD)
            .map(builder -> vote(builder, question))
            .toList());
  }

  /// The latest statement that counts, of any key of the builder; else what is wrong with the last.
  private Vote vote(TrustedBuildersConfig.TrustedBuilder builder, Question question) {
    String name = builder.name();
    Optional<AttestationRejectedException> refusal = Optional.empty();
    Optional<Vote> latest = Optional.empty();
    Instant time = Instant.MIN;
    for (VerifyingKey key : builder.keys()) {
      if (silent.contains(name)) {
        break;
      }
      String path =
          builder.ossRebuild()
              ? AttestationFolder.folder(question.wheel()) + "/" + OssRebuildAttestation.FILE_NAME
              : AttestationFolder.path(
                  question.wheel(), question.kind().word, key.shortId(), InTotoStatement.SUFFIX);
      try {
        Optional<byte[]> content =
            index.fetchBytes(
                PackageIndexOptions.resolveUrl(builder.evidenceLocation(), path),
                InTotoStatement.MAX_FILE_BYTES);
        if (content.isPresent()) {
          useful.add(name);
          TrustedBuilderVotes.File statement =
              new TrustedBuilderVotes.File(path, Digest.of(content.get()).hash());
          SlsaProvenance said =
              builder.ossRebuild()
                  ? SlsaProvenance.ofOssRebuild(content.get(), key)
                  : SlsaProvenance.read(content.get(), key, question.kind());
          Vote vote = judged(builder, said, question, statement);
          if (said.time().isAfter(time)) {
            time = said.time();
            keep.accept(content.get());
            latest = Optional.of(vote);
          }
        }
      } catch (AttestationRejectedException e) {
        refusal = Optional.of(e);
      } catch (AsamanException e) {
        if (silent.add(name)) {
          listener.warn("no evidence of " + name + ": " + reason(e.problem()));
        }
      }
    }
    return latest.orElse(
        new Vote(
            name,
            Optional.empty(),
            refusal.map(e -> "its evidence " + e.getMessage() + " (" + e.reason() + ")").orElse(""),
            Optional.empty(),
            Optional.empty(),
            List.of(),
            refusal.isPresent()));
  }

  /// Without the hint, which is about the package index.
  private static String reason(Problem problem) {
    return problem instanceof Problem.IndexFailed(String url, Message message)
        ? url + " " + message.withoutHints().oneLine()
        : ProblemFormatter.oneLine(problem);
  }

  /// Downloads the different wheel that a builder made; empty if that fails.
  public Optional<Digest> other(Vote vote, DiskCacheStore store) {
    return vote.other()
        .flatMap(wheel ->
            trust.builders().stream()
                .filter(builder -> builder.name().equals(vote.builder()))
                .findFirst()
                .flatMap(builder -> fetch(builder, wheel, store)));
  }

  private Optional<Digest> fetch(
      TrustedBuildersConfig.TrustedBuilder builder,
      TrustedBuilderVotes.File wheel,
      DiskCacheStore store) {
    Hash hash = Hash.sha256(wheel.sha256());
    DistributionFile file =
        new DistributionFile(
            wheel.sha256() + ".whl",
            PackageIndexOptions.resolveUrl(builder.evidenceLocation(), wheel.path()),
            List.of(hash));
    return ExceptionTranslator.tryGet(() -> index.download(file, List.of(hash), store));
  }

  /// What a statement says of the wheel, once every field is found to be about it.
  private Vote judged(
      TrustedBuildersConfig.TrustedBuilder builder,
      SlsaProvenance said,
      Question asked,
      TrustedBuilderVotes.File statement)
      throws AttestationRejectedException {
    requireTrustedAndRelevant(builder, said, asked);
    WheelMatchLevel result = WheelMatchLevel.MATCH;
    String what = "";
    boolean noted = false;
    List<MismatchOrFailureCause> causes = new ArrayList<>();
    Optional<TrustedBuilderVotes.File> other = Optional.empty();
    if (said.published().isPresent()) {
      SlsaProvenance.Published published = said.published().get();
      rejectUnless(
          published.sha256().equals(asked.sha256()), AttestationRejectionReason.OTHER_CONTENT);
      WheelMatchLevel signed =
          strictness.result(
              published.lenient().orElse(published.result()), published.lenient().isPresent());
      // Equal bytes from a plain build depend on no rule.
      boolean byRules =
          signed.isAsGoodAs(WheelMatchLevel.COMPILED)
              && (signed != WheelMatchLevel.MATCH
                  || (strictness == VerificationStrictness.STRICT && !said.isPlainRebuild()));
      rejectUnless(
          !byRules || strictness.trusts(published.rules()), AttestationRejectionReason.OLD_RULES);
      noted =
          signed != published.result()
              || (byRules && !VerificationStrictness.NOTES_FAIL.trusts(published.rules()));
      result = machineCode && published.rules() >= PROOF_RULES ? signed : signed.withoutProof();
      String summary =
          result == signed ? published.what() : ResultAndFindingFormatter.OTHER_COMPILER;
      what = result == WheelMatchLevel.MATCH ? summary : result + ": " + summary;
      if (result == WheelMatchLevel.MATCH && !said.sha256().equals(published.sha256())) {
        causes.add(MismatchOrFailureCause.CLOCK);
      }
      if (result == WheelMatchLevel.EQUIVALENT && published.otherInstructions()) {
        causes.add(MismatchOrFailureCause.OTHER_INSTRUCTIONS);
      }
    } else if (!said.sha256().equals(asked.sha256())) {
      result = WheelMatchLevel.DIFFERS;
      what = "built other bytes from the same source";
      String path = statement.path().replace(InTotoStatement.SUFFIX, AttestationFolder.WHEEL);
      other = Optional.of(new TrustedBuilderVotes.File(path, said.sha256()));
    } else if (asked.expected().isPresent()) {
      requireExpectedInputs(said, asked.expected().get());
    }
    // A build from the repository, or one with notes, proves too little to be passed on.
    return new Vote(
        builder.name(),
        Optional.of(result),
        what,
        said.source().isPresent() && !noted ? Optional.of(statement) : Optional.empty(),
        other,
        causes,
        false);
  }

  private static void requireTrustedAndRelevant(
      TrustedBuildersConfig.TrustedBuilder builder, SlsaProvenance said, Question asked)
      throws AttestationRejectedException {
    rejectUnless(builder.isTrustedAt(said.time()), AttestationRejectionReason.NOT_VALID_THEN);
    rejectUnless(
        said.source().orElse(asked.source()).equals(asked.source()),
        AttestationRejectionReason.SOURCE);
    String file = said.published().map(SlsaProvenance.Published::file).orElse(said.file());
    rejectUnless(file.equals(asked.wheel().fileName()), AttestationRejectionReason.OTHER_FILE);
  }

  private static void requireExpectedInputs(SlsaProvenance said, ExpectedBuildInputs expected)
      throws AttestationRejectedException {
    rejectUnless(
        BuildRecord.parseInputs(said.parameters())
            .filter(inputs ->
                expected.findMismatches(inputs).isEmpty()
                    && expected.findOverriddenSettings(inputs).isEmpty())
            .isPresent(),
        AttestationRejectionReason.SETTINGS);
    rejectUnless(
        said.rules() >= RECORD_RULES || expected.lockedPins().isPresent(),
        AttestationRejectionReason.RECORD_ALONE);
  }
}
