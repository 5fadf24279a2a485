package org.asaman.engine.git;

import java.util.Optional;
import java.util.regex.Pattern;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;

/// Reads from git's trace where a host forwards a repository. Git itself would follow to any host.
final class Redirect {
  private static final Pattern ASKED =
      Pattern.compile("unable to access '(https?://[^/']+/).*returned error: 30[12378]");
  private static final Pattern LOCATION =
      Pattern.compile("(?im)<= Recv header: location: *(\\S+)/info/refs\\?\\S*$");

  private Redirect() {}

  /// The server that answered with a redirect, if git failed for that reason.
  static Optional<String> server(AsamanException failure) {
    return failure.problem() instanceof Problem.BadFile(_, String what, _)
        ? first(ASKED, what)
        : Optional.empty();
  }

  /// The new address. The same server is fine too, since it may be the user's mirror.
  ///
  /// @throws AsamanException if it is on an unknown host
  static String target(Remote remote, String server, String trace, CodeHosts hosts) {
    String location =
        first(LOCATION, trace)
            .orElseThrow(() ->
                AsamanException.badFile(remote, "redirects to a page that is no repository", ""));
    String address = location.matches("/[^/].*") ? server + location.substring(1) : location;
    if (address.startsWith(server)
        || hosts
            .repository(address)
            .filter(known -> address.equals(known) || address.equals(known + ".git"))
            .isPresent()) {
      return address;
    }
    throw AsamanException.badFile(
        remote,
        "redirects to " + new Remote(address, false) + ", which is not on a known code host",
        "");
  }

  private static Optional<String> first(Pattern pattern, String text) {
    return pattern.matcher(text).results().findFirst().map(match -> match.group(1));
  }
}
