package org.asaman.engine.execution.action;

import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// The REAPI platform properties of an action, such as its network access, user and clock.
///
/// @param overrides the properties that differ from the defaults, by name
public record ExecutionProperties(SortedMap<String, String> overrides) {
  /// The properties of a regular build: no network, and a fixed user and host name.
  public static final ExecutionProperties DEFAULT = new ExecutionProperties(new TreeMap<>());

  /// Allows network access, so the result no longer depends only on the action's inputs.
  public static final String NETWORK = "network";

  public static final String HOST_NAME = "host-name";

  /// Sets the name and numeric ID of both the user and the group, as in `build:1000`.
  public static final String USER = "user";

  /// Sets a fake clock in libfaketime syntax: an offset such as `+400d`, or a timestamp at which
  /// the clock is frozen.
  public static final String CLOCK = "clock";

  public static final String PROCESSORS = "processors";

  /// Makes `uname` report Linux 2.6.
  public static final String KERNEL = "kernel";

  /// Launches the sandbox from a process with a different umask, working directory and environment.
  public static final String CALLER = "caller";

  /// Gives otherwise identical actions different digests.
  public static final String NONCE = "turn";

  /// Selects the root file system that the command sees. BuildBox servers support this property.
  public static final String ROOTFS_DIGEST = "chrootRootDigest";

  /// Returns a copy with `property` set to `value`.
  public ExecutionProperties with(String property, String value) {
    SortedMap<String, String> copy = new TreeMap<>(overrides);
    copy.put(property, value);
    return new ExecutionProperties(copy);
  }

  public boolean hasNetwork() {
    return overrides.containsKey(NETWORK);
  }

  public String hostName() {
    return overrides.getOrDefault(HOST_NAME, "asaman");
  }

  public String userName() {
    return userNameAndUid()[0];
  }

  public int uid() {
    return Integer.parseInt(userNameAndUid()[1]);
  }

  private String[] userNameAndUid() {
    return overrides.getOrDefault(USER, "build:1000").split(":", 2);
  }

  /// Returns the fake clock setting, or empty if the command uses the real clock.
  public Optional<String> clock() {
    return Optional.ofNullable(overrides.get(CLOCK));
  }

  /// Returns the number of CPUs that the command sees, or 0 for the host's actual count.
  public int processors() {
    return Integer.parseInt(overrides.getOrDefault(PROCESSORS, "0"));
  }
}
