package org.asaman.engine.execution.action;

import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// The conditions under which an action's command runs, beside its files: REAPI's platform
/// properties.
///
/// @param properties those that are not the usual ones, by name
public record ExecutionProperties(SortedMap<String, String> properties) {
  /// What every build has: no network, and the same user on the same host.
  public static final ExecutionProperties USUAL = new ExecutionProperties(new TreeMap<>());

  /// A command that may use the network is no function of its inputs.
  public static final String NETWORK = "network";

  public static final String HOST_NAME = "host-name";

  /// The name of the user and of the group, and the number of both: `build:1000`.
  public static final String USER = "user";

  /// What the command takes for the time, as libfaketime words it: `+400d`, or a moment at which it
  /// stands still.
  public static final String CLOCK = "clock";

  public static final String PROCESSORS = "processors";

  /// The kernel calls itself Linux 2.6.
  public static final String KERNEL = "kernel";

  /// Whoever starts the sandbox has another umask, folder and environment.
  public static final String CALLER = "caller";

  /// Tells actions apart that are the same in all else.
  public static final String TURN = "turn";

  /// The root file system that the command sees; servers of the buildbox family know it.
  public static final String ROOT = "chrootRootDigest";

  /// The same with one more property.
  public ExecutionProperties with(String property, String value) {
    SortedMap<String, String> more = new TreeMap<>(properties);
    more.put(property, value);
    return new ExecutionProperties(more);
  }

  public boolean network() {
    return properties.containsKey(NETWORK);
  }

  public String hostName() {
    return properties.getOrDefault(HOST_NAME, "asaman");
  }

  public String userName() {
    return userAndNumber()[0];
  }

  public int uid() {
    return Integer.parseInt(userAndNumber()[1]);
  }

  private String[] userAndNumber() {
    return properties.getOrDefault(USER, "build:1000").split(":", 2);
  }

  /// Another clock than the machine's, if the command has one.
  public Optional<String> clock() {
    return Optional.ofNullable(properties.get(CLOCK));
  }

  /// How many processors the command sees; 0 for those there are.
  public int processors() {
    return Integer.parseInt(properties.getOrDefault(PROCESSORS, "0"));
  }
}
