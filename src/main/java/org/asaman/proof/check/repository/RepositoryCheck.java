package org.asaman.proof.check.repository;

import java.util.ArrayList;
import org.asaman.formats.problem.AsamanException;
import org.asaman.engine.git.Clone;
import org.asaman.engine.git.CodeHosts;
import org.asaman.engine.git.CommitTree;
import org.asaman.engine.index.DistributionFile;
import java.util.function.Function;
import org.asaman.engine.git.GitCache;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.asaman.engine.index.PackageIndex;
import java.nio.file.Path;
import org.asaman.formats.problem.Problem;
import org.asaman.engine.git.Refs;
import org.asaman.formats.requirements.Release;
import org.asaman.engine.git.Remote;
import org.asaman.formats.config.RepositoryConfig;
import org.asaman.proof.model.RepositoryOutcome;
import org.asaman.engine.process.SearchPath;
import org.asaman.formats.problem.SetupException;
import org.asaman.engine.store.Store;
import org.asaman.formats.problem.Wording;

import org.asaman.proof.model.RepositoryOutcome.Obstacle;
import org.asaman.proof.model.RepositoryOutcome.Reason;
import org.asaman.proof.model.RepositoryOutcome.Source;
import org.asaman.proof.model.RepositoryOutcome.ClaimedBy;
import org.asaman.proof.model.RepositoryOutcome.Status;
import org.asaman.proof.check.repository.CommitSearch.Candidate;

/// Finds the repository and the commit of a release, and has its files compared with them.
///
/// Threads may share it. It remembers no outcome: branches and tags can change at any time.
public final class RepositoryCheck {
private final PackageIndex index; private final RepositoryConfig config; private final GitCache git;

/// Compares files with one commit. The `source` of its outcome is ignored.
public interface FileComparison { RepositoryOutcome compare(ReleaseFiles files, CommitTree commit, String folder); }

private record Subject(Release release, Optional<Instant> uploaded, ReleaseFiles files, FileComparison comparison) {}

private record Compared(Candidate candidate, RepositoryOutcome files) {
boolean fits() { return candidate.branch().isPresent() && files.findings().isEmpty(); } }

/// @throws SetupException if git is not installed
public RepositoryCheck(Store store, PackageIndex index, RepositoryConfig config, Map<String, String> environment) {
this(index, config, new GitCache(store, environment, new CodeHosts(config.hosts()))); }

RepositoryCheck(PackageIndex index, RepositoryConfig config, GitCache git) {
if (SearchPath.of(git.environment()).find("git").isEmpty()) { throw new SetupException(new Problem.BadFile("git", "not found", "install it, or add it to PATH")); }
this.index = index; this.config = config; this.git = git; }

/// @param file the release's sdist, or a wheel if it has none
/// @param archive the content of that file
public RepositoryOutcome check(Release release, DistributionFile file, Path archive, FileComparison comparison) {
ReleaseFiles files;
try { files = ReleaseFiles.read(file.filename(), archive); }
catch (AsamanException e) { return RepositoryOutcome.stopped(Optional.empty(), Reason.UNREADABLE, Wording.oneLine(e.problem())); }
Subject subject = new Subject(release, file.uploadTime(), files, comparison);
String configured = config.repositories().get(release.name());
if (configured != null) { return follow(new Claim(new Remote(configured, true), ClaimedBy.SETTINGS), subject); }
List<Claim> claims = Claim.of(index.publisher(file), Claim.links(files.metadata()), git.hosts());
if (claims.isEmpty()) {
Optional<String> link = Claim.sourceLink(files.metadata()).map(url -> new Remote(url, false).toString());
return RepositoryOutcome.stopped(Optional.empty(), link.isPresent() ? Reason.HOST_NOT_ALLOWED : Reason.NO_REPOSITORY, link.orElse("")); }
RepositoryOutcome first = follow(claims.getFirst(), subject);
if (claims.size() == 1 || first.obstacles().stream().noneMatch(one -> one.reason() == Reason.NO_COMMIT || one.reason() == Reason.UNREACHABLE)) { return first; }
// Some projects publish from a second repository, which holds only the workflow.
RepositoryOutcome second = follow(claims.getLast(), subject);
return second.status() == Status.VERIFIED || !first.isTemporary() ? second : first; }

private RepositoryOutcome follow(Claim claim, Subject subject) {
List<Obstacle> obstacles = new ArrayList<>(); List<String> notes = new ArrayList<>();
Source source = Source.of(claim.remote().toString(), claim.by());
Optional<Compared> found = Optional.empty();
try (Clone copy = git.open(claim.remote())) {
Refs refs = copy.refs();
CommitSearch search = new CommitSearch(copy, refs, subject.release(), subject.files().blobIds(), subject.uploaded());
Optional<Candidate> tagged = search.tagged();
new SeenTag(git.store(), claim.remote(), subject.release()).check(refs, tagged).ifPresent(obstacles::add);
found = choose(search, tagged, candidate -> new Compared(candidate, subject.comparison().compare(subject.files(), copy.files(candidate.commit(), candidate.tag()), search.folder(candidate))));
obstacle(found).ifPresent(obstacles::add);
if (found.isPresent()) {
Candidate chosen = found.get().candidate();
source = new Source(source.repository(), claim.by(), Optional.of(chosen.commit().id()), chosen.tag(), chosen.branch().map(Refs.Ref::name), search.folder(chosen));
if (chosen.tag().isEmpty() && found.get().fits()) { notes.add(tagged.flatMap(Candidate::tag).map("the tag %s is another commit"::formatted).orElse("the release has no tag") + "; the commit was found by content"); }
obstacles.addAll(found.get().files().obstacles()); notes.addAll(found.get().files().notes()); }
if (claim.by() != ClaimedBy.SETTINGS) {
Optional<Refs.Ref> branch = found.flatMap(one -> one.candidate().branch()).or(() -> refs.branches().stream().findFirst());
new EarlierReleases(index, git).check(subject.release(), subject.uploaded(), claim.remote(), branch, notes::add).ifPresent(obstacles::addFirst); }
} catch (AsamanException e) { obstacles.add(new Obstacle(reason(claim.remote(), e.problem()), Wording.oneLine(e.problem()))); }
Optional<RepositoryOutcome> files = found.map(Compared::files);
return new RepositoryOutcome(Optional.of(source), List.copyOf(obstacles), files.map(RepositoryOutcome::findings).orElse(List.of()), files.map(RepositoryOutcome::unchecked).orElse(List.of()), List.copyOf(notes)); }

/// Compares with two commits at most, since a comparison may need a build.
private static Optional<Compared> choose(CommitSearch search, Optional<Candidate> tagged, Function<Candidate, Compared> compare) {
Optional<Compared> first = tagged.or(search::near).map(compare);
if (first.filter(Compared::fits).isPresent()) { return first; }
if (tagged.isPresent()) { return search.insteadOf(tagged.get()).map(compare).filter(Compared::fits).or(() -> first); }
int points = first.map(one -> one.candidate().score().points()).orElse(0);
return search.far().filter(other -> other.score().points() > points).map(compare).or(() -> first); }

private static Optional<Obstacle> obstacle(Optional<Compared> found) {
if (found.isEmpty()) { return Optional.of(new Obstacle(Reason.NO_COMMIT, "the repository has none of its files")); }
Candidate chosen = found.get().candidate();
if (chosen.branch().isEmpty()) { return Optional.of(new Obstacle(Reason.NOT_ON_BRANCH, "tag " + chosen.tag().orElseThrow())); }
return chosen.tag().isPresent() || found.get().fits() ? Optional.empty() : Optional.of(new Obstacle(Reason.NO_COMMIT, "compared with the closest of up to " + CommitSearch.FAR + " commits")); }

private static Reason reason(Remote remote, Problem problem) {
if (remote.isOverLimit(problem)) { return Reason.TOO_LARGE; }
return problem.mayPass() ? Reason.UNREACHABLE : Reason.UNREADABLE; }
}
