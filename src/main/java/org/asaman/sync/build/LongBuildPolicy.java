package org.asaman.sync.build;

/// What a sync does before builds that take long to compile.
public enum LongBuildPolicy {
  /// Prints their times, and goes on.
  ANNOUNCE,
  /// Like [#ANNOUNCE], but throws a [LongBuildsException] if they take more than ten minutes.
  ASK,
  /// Goes on silently, as the user has just seen the times.
  ANSWERED
}
