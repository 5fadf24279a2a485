package org.asaman.proof.model;

/// The link from the commit to the sdist.
public sealed interface SourceOutcome extends LinkOutcome permits RepositoryOutcome, NotRun {}
