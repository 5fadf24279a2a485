package org.asaman.host.index.http;

import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLEncoder;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.requirements.NetworkShares;
import org.asaman.formats.requirements.PortablePath;
import org.asaman.formats.requirements.UrlOrPathRequirement;

/// Parses, compares and formats the URLs of package indexes. Parsing is lenient, and error messages
/// omit credentials.
public final class Urls {
  private static final Pattern URL_PATTERN = Pattern.compile("(?i)(https?|file):.*");

  /// Matches a character that is illegal in a URL, or a `%` that does not start an escape sequence.
  private static final Pattern ILLEGAL_CHARACTER =
      Pattern.compile("[^\\w.~:/?#\\[\\]@!$&'()*+,;=%-]|%(?![0-9A-Fa-f]{2})");

  /// The maximum URL length, 8 KiB as in most web servers. Longer URLs are rejected because
  /// `URI.resolve` takes quadratic time.
  private static final int MAX_URL_LENGTH = 8 << 10;

  private static final Pattern NUMERIC_HOST = Pattern.compile("[0-9.]+|\\[.*]");
  private static final Pattern NAMED_HOST = Pattern.compile("[^:]+\\.[A-Za-z][^.:]*\\.?");
  private static final Pattern LOCAL_HOST =
      Pattern.compile("(?i)(.*\\.)?(localhost|localdomain)\\.?");

  private Urls() {}

  /// Parses an `http`, `https` or `file` URL, or converts a local path to a `file` URL.
  ///
  /// @throws IllegalArgumentException if the text is invalid; the message omits credentials
  public static URI parseUrlOrPath(String text) {
    String location = text.strip();
    if (!URL_PATTERN.matcher(location).matches()) {
      if (location.contains("://")) {
        throw new IllegalArgumentException(
            "'" + redact(location) + "' is not an http, https or file URL");
      }
      return Path.of(location).toAbsolutePath().normalize().toUri();
    }
    URI url = parse(location);
    if (isHttp(url) && !isValidHttpUrl(url)) {
      throw new IllegalArgumentException("'" + redact(location) + "' has an invalid host or port");
    }
    if (isFile(url) && url.getRawPath() == null) {
      throw new IllegalArgumentException(
          "'" + redact(location) + "' must have an absolute path, as in file:///srv/wheels");
    }
    return url;
  }

  /// Parses a URL, percent-encoding illegal characters as browsers do.
  ///
  /// @throws IllegalArgumentException if the text is invalid; the message omits credentials
  public static URI parse(String text) {
    if (text.length() > MAX_URL_LENGTH) {
      throw new IllegalArgumentException(
          "the URL is longer than " + MAX_URL_LENGTH + " characters");
    }
    try {
      return new URI(escape(text.strip()));
    } catch (URISyntaxException _) {
      throw new IllegalArgumentException("'" + redact(text) + "' is not a valid URL");
    }
  }

  private static String escape(String text) {
    if (hasOnlySafeCharacters(text)) {
      return text;
    }
    int fragmentStart = text.indexOf('#') + 1;
    String fragment = text.substring(fragmentStart).replace("#", "%23");
    return ILLEGAL_CHARACTER
        .matcher(text.substring(0, fragmentStart) + fragment)
        .replaceAll(match -> encode(match.group()));
  }

  /// Resolves a link against its page's URL. Returns empty if the link is invalid or not allowed,
  /// such as one from a remote page to a local file.
  public static Optional<URI> resolveLink(URI page, String href) {
    try {
      URI url = page.resolve(parse(href));
      boolean isLocalLink =
          isFile(url) && isFile(page) && url.getRawPath() != null && staysOnShare(page, url);
      return (isValidHttpUrl(url) && isLinkAllowed(page, url)) || isLocalLink
          ? Optional.of(url)
          : Optional.empty();
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  /// Returns false if a local page links to a network share other than its own.
  private static boolean staysOnShare(URI page, URI link) {
    Optional<String> share = NetworkShares.find("file://" + link.getRawPath());
    return share.isEmpty() || share.equals(NetworkShares.find("file://" + page.getRawPath()));
  }

  /// Returns true if `source` may link or redirect to `target`. Only a local source may point to
  /// localhost, so that a remote server cannot trigger requests to local services.
  public static boolean isLinkAllowed(URI source, URI target) {
    return !isLocalhost(target) || isFile(source) || isLocalhost(source);
  }

  /// Returns true for an HTTP or HTTPS URL with a host and a valid port.
  public static boolean isValidHttpUrl(URI url) {
    return isHttp(url) && url.getHost() != null && url.getPort() != 0 && url.getPort() <= 0xffff;
  }

  static boolean isHttp(URI url) {
    return "http".equalsIgnoreCase(url.getScheme()) || isHttps(url);
  }

  /// Returns true if the URL points to this machine: `localhost`, a loopback address, or a wildcard
  /// address such as `0.0.0.0`. Such a connection cannot be intercepted on the network.
  public static boolean isLocalhost(URI url) {
    String host = url.getHost();
    if (host.equalsIgnoreCase("localhost")) {
      return true;
    }
    try {
      // Parse the IP address instead of comparing text, because `127.0.0.1` can also be written as
      // `2130706433`. This causes no DNS lookup.
      InetAddress address =
          NUMERIC_HOST.matcher(host).matches() ? InetAddress.getByName(host) : null;
      return address != null && (address.isLoopbackAddress() || address.isAnyLocalAddress());
    } catch (UnknownHostException _) {
      return false;
    }
  }

  /// Returns true for an HTTPS URL with a domain name other than localhost. Returns false for all
  /// IP addresses, because a loopback address can be disguised in many ways, such as `0x7f000001`.
  public static boolean isRemoteHttps(URI url) {
    return isHttps(url)
        && isValidHttpUrl(url)
        && NAMED_HOST.matcher(url.getHost()).matches()
        && !LOCAL_HOST.matcher(url.getHost()).matches();
  }

  public static boolean isHttps(URI url) {
    return "https".equalsIgnoreCase(url.getScheme());
  }

  public static boolean isFile(URI url) {
    return "file".equalsIgnoreCase(url.getScheme());
  }

  public static Path toPath(URI fileUrl) {
    return Path.of(
        PortablePath.fromUrlPath(
            UrlOrPathRequirement.percentDecode(fileUrl.getRawPath()), FileSystems.getDefault()));
  }

  public static int port(URI url) {
    return url.getPort() >= 0 ? url.getPort() : isHttps(url) ? 443 : 80;
  }

  /// Returns the URL's origin, `scheme://host:port`. Origins are compared to decide whether
  /// credentials may be sent to a URL.
  public static String origin(URI url) {
    return (url.getScheme() + "://" + url.getHost()).toLowerCase(Locale.ROOT) + ":" + port(url);
  }

  public static boolean isBelow(URI url, URI baseUrl) {
    return origin(url).equals(origin(baseUrl))
        && (url.normalize().getRawPath() + "/")
            .startsWith(baseUrl.getRawPath().replaceFirst("/?$", "/"));
  }

  /// Returns the URL with its path replaced, and without its query and fragment.
  public static URI withPath(URI url, String rawPath) {
    String authority = url.getRawAuthority();
    return URI.create(url.getScheme() + "://" + (authority == null ? "" : authority) + rawPath);
  }

  /// Appends the query string of `baseUrl`, such as `?token=abc`, to `url`. Returns `url` unchanged
  /// if it already has a query or does not lie below `baseUrl`.
  public static URI withQueryOf(URI baseUrl, URI url) {
    return baseUrl.getRawQuery() != null && url.getRawQuery() == null && isBelow(url, baseUrl)
        ? URI.create(withoutFragment(url) + "?" + baseUrl.getRawQuery())
        : url;
  }

  public static URI withoutFragment(URI url) {
    String text = url.toString();
    int hashIndex = text.indexOf('#');
    return hashIndex < 0 ? url : URI.create(text.substring(0, hashIndex));
  }

  /// Returns the URL with `user:password@` inserted before the host.
  ///
  /// @param credentials `user:password`, not yet percent-encoded
  public static URI withUserInfo(URI url, String credentials) {
    String[] parts = credentials.split(":", 2);
    String userInfo = encode(parts[0]) + ":" + encode(parts[1]);
    return URI.create(url.toString().replaceFirst("://", "://" + userInfo + "@"));
  }

  public static String encode(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }

  /// Returns the decoded `user:password` embedded in the URL, if any.
  public static Optional<String> credentials(URI url) {
    return Optional.ofNullable(url.getRawUserInfo())
        .map(userInfo ->
            UrlOrPathRequirement.percentDecode(userInfo.contains(":") ? userInfo : userInfo + ":"));
  }

  public static URI withoutUserInfo(URI url) {
    return URI.create(url.toString().replaceFirst("^([^/?#]*//)[^/?#]*@", "$1"));
  }

  /// Returns the last path segment, percent-decoded.
  public static String fileName(URI url) {
    String path = url.getRawPath() == null ? "" : url.getRawPath();
    return UrlOrPathRequirement.percentDecode(ArchiveMemberPaths.fileName(path));
  }

  /// Formats a URL for display, without credentials, query or fragment. A `file` URL becomes a
  /// path.
  public static String redact(URI url) {
    if (isFile(url)) {
      return toPath(url).toString();
    }
    return url.getHost() == null
        ? redact(url.toString())
        : withoutUserInfo(url).toString().replaceFirst("[?#].*", "");
  }

  /// Removes anything that could be credentials from text that is not a valid URL.
  public static String redact(String text) {
    String withoutQuery = text.replaceFirst("[?#].*", "");
    int authorityStart = withoutQuery.indexOf("://") + 3;
    int atIndex = text.lastIndexOf('@');
    if (atIndex < 0) {
      return withoutQuery;
    }
    String scheme = authorityStart < 3 ? "" : withoutQuery.substring(0, authorityStart);
    // If `@` comes after `?` or `#`, the secret could be on either side: `user:pa?ss@host` or
    // `host?token=a@b`. In that case keep only the scheme.
    return scheme + (atIndex < withoutQuery.length() ? withoutQuery.substring(atIndex + 1) : "...");
  }

  /// Returns true if the text certainly needs no escaping. This is a fast path for the thousands of
  /// links on an index page.
  private static boolean hasOnlySafeCharacters(String text) {
    for (byte c : text.getBytes(StandardCharsets.UTF_8)) {
      if (!(c >= 'a' && c <= 'z')
          && !(c >= '-' && c <= ':')
          && !(c >= 'A' && c <= 'Z')
          && c != '_') {
        return false;
      }
    }
    return true;
  }
}
