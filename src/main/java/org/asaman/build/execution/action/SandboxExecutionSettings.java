package org.asaman.build.execution.action;

import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// The conditions under which a build runs, such as its network access, user and clock. Bazel's
/// Remote Execution API calls these platform properties.
///
/// @param overrides the properties that differ from the defaults, by name
public record SandboxExecutionSettings(SortedMap<String, String> overrides) {
  /// The settings of a regular build: no network, and a fixed user and host name.
  public static final SandboxExecutionSettings DEFAULT =
      new SandboxExecutionSettings(new TreeMap<>());

  /// The name of the property that gives a build network access. Such a build may produce different
  /// results from the same inputs.
  public static final String NETWORK = "network";

  public static final String HOST_NAME = "host-name";

  /// The name of the property that selects the user who runs the build. The value is `NAME:UID`,
  /// such as `build:1000`. The user's group gets the same name and ID.
  public static final String USER = "user";

  /// Sets a fake clock in libfaketime syntax: an offset such as `+400d`, or a timestamp at which
  /// the clock is frozen. The times of files stay real.
  public static final String CLOCK = "process-clock";

  public static final String PROCESSORS = "processors";

  /// If this property is set to any value, `uname` reports Linux 2.6 in the sandbox. This is used
  /// to check that the kernel version does not affect the wheel.
  public static final String KERNEL = "kernel";

  /// If this property is set, the sandbox is launched with an unusual umask, working directory and
  /// environment. This is used to check that the calling process does not affect the wheel.
  public static final String CALLER = "caller";

  /// The name of a property that forces a rebuild. Giving it a new value changes the build's cache
  /// key, and has no other effect.
  public static final String NONCE = "turn";

  /// The property that tells a remote execution server, such as BuildBox, which root file system to
  /// run the command in.
  public static final String ROOTFS_DIGEST = "chrootRootDigest";

  public SandboxExecutionSettings with(String property, String value) {
    SortedMap<String, String> copy = new TreeMap<>(overrides);
    copy.put(property, value);
    return new SandboxExecutionSettings(copy);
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
