package org.asaman.engine.exec;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.asaman.engine.exec.Box.Bind;
import org.asaman.engine.store.Permissions;

/// The conditions under which an action's command runs, beside its files: REAPI's platform
/// properties.
///
/// @param properties those that are not the usual ones, by name
public record Conditions(SortedMap<String, String> properties) {
  /// What every build has: no network, and the same user on the same host.
  public static final Conditions USUAL = new Conditions(new TreeMap<>());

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

  /// Where a box with another clock has libfaketime.
  private static final String FAKE_TIME = "/run/clock/libfaketimeMT.so.1";

  /// The same with one more property.
  public Conditions with(String property, String value) {
    SortedMap<String, String> more = new TreeMap<>(properties);
    more.put(property, value);
    return new Conditions(more);
  }

  public boolean network() {
    return properties.containsKey(NETWORK);
  }

  public String hostName() {
    return properties.getOrDefault(HOST_NAME, "asaman");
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

  /// The files that tell a box what it is to believe, written into a folder.
  ///
  /// Hardly anything of it is seen in the build's environment variables: libfaketime is preloaded
  /// by the system's own file, and reads what to do from one.
  List<Bind> binds(Path folder, Optional<Path> ownFakeTime) throws IOException {
    Map<String, String> files = new TreeMap<>();
    String user = userAndNumber()[0];
    int uid = uid();
    files.put(
        "/etc/passwd",
        "root:x:0:0:root:/:/bin/false\n%1$s:x:%2$d:%2$d:%1$s:/tmp:/bin/sh\n".formatted(user, uid));
    files.put("/etc/group", "root:x:0:\n%s:x:%d:\n".formatted(user, uid));
    files.put("/etc/hosts", "127.0.0.1 localhost\n");
    files.put("/etc/nsswitch.conf", "passwd: files\ngroup: files\nhosts: files dns\n");
    List<Bind> binds = new ArrayList<>();
    if (clock().isPresent()) {
      binds.add(new Bind(ownFakeTime.or(FakeTime::library).orElseThrow(), FAKE_TIME));
      files.put("/etc/ld.so.preload", FAKE_TIME + "\n");
      files.put("/etc/faketimerc", clock().get() + "\n");
    }
    if (processors() > 0) {
      String online = processors() == 1 ? "0\n" : "0-" + (processors() - 1) + "\n";
      files.put("/sys/devices/system/cpu/online", online);
    }
    for (var file : files.entrySet()) {
      Path path = folder.resolve("" + binds.size());
      Permissions.readable(Files.writeString(path, file.getValue()));
      binds.add(new Bind(path, file.getKey()));
    }
    return binds;
  }

  /// The words that start a command so that it sees one processor or another kernel.
  List<String> words() {
    List<String> words = new ArrayList<>();
    if (processors() == 1) {
      words.addAll(List.of("taskset", "--cpu-list", firstProcessor()));
    }
    if (properties.containsKey(KERNEL)) {
      words.addAll(List.of("setarch", "--uname-2.6"));
    }
    return words;
  }

  private static String firstProcessor() {
    try {
      return Files.readAllLines(Path.of("/proc/self/status")).stream()
          .filter(line -> line.startsWith("Cpus_allowed_list:"))
          .map(line -> line.substring(line.indexOf(':') + 1).strip().split("[-,]", 2)[0])
          .findFirst()
          .orElse("0");
    } catch (IOException _) {
      return "0"; // no /proc: then the first there is
    }
  }
}
