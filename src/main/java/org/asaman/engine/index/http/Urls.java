package org.asaman.engine.index.http;

import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import org.asaman.formats.requirements.PortablePath;

/// Addresses as indexes write them: lenient in reading, never showing credentials.
public final class Urls {
  private static final Pattern ADDRESS = Pattern.compile("(?i)(https?|file):.*");

  /// One character that has no place in an address, or a `%` that escapes nothing.
  private static final Pattern ILLEGAL =
      Pattern.compile("[^\\w.~:/?#\\[\\]@!$&'()*+,;=%-]|%(?![0-9A-Fa-f]{2})");

  /// As much as web servers take; resolving a path takes time that grows with its square.
  private static final int MOST_CHARACTERS = 8 << 10;

  private static final Pattern NUMERIC_HOST = Pattern.compile("[0-9.]+|\\[.*]");
  private static final Pattern NAMED_HOST = Pattern.compile("[^:]+\\.[A-Za-z][^.:]*\\.?");
  private static final Pattern LOCAL_HOST =
      Pattern.compile("(?i)(.*\\.)?(localhost|localdomain)\\.?");

  private Urls() {}

  /// An address, or a path on this machine.
  ///
  /// @throws IllegalArgumentException with a message that shows no credentials
  public static URI location(String text) {
    String trimmed = text.strip();
    if (!ADDRESS.matcher(trimmed).matches()) {
      if (trimmed.contains("://")) {
        throw new IllegalArgumentException(
            "'" + shown(trimmed) + "' is not an http, https or file address");
      }
      return Path.of(trimmed).toAbsolutePath().normalize().toUri();
    }
    URI url = parse(trimmed);
    if (isHttp(url) && !isWeb(url)) {
      throw new IllegalArgumentException("'" + shown(trimmed) + "' names no valid host and port");
    }
    if (isFile(url) && url.getRawPath() == null) {
      throw new IllegalArgumentException("'" + shown(trimmed) + "' names no absolute path");
    }
    return url;
  }

  /// An address in which characters that have no place there are escaped, as browsers do it.
  ///
  /// @throws IllegalArgumentException with a message that shows no credentials
  public static URI parse(String text) {
    if (text.length() > MOST_CHARACTERS) {
      throw new IllegalArgumentException(
          "an address has more than " + MOST_CHARACTERS + " characters");
    }
    try {
      return new URI(escape(text.strip()));
    } catch (URISyntaxException _) {
      throw new IllegalArgumentException("'" + shown(text) + "' is not an address");
    }
  }

  private static String escape(String text) {
    if (isPlain(text)) {
      return text;
    }
    int hash = text.indexOf('#') + 1;
    String fragment = text.substring(hash).replace("#", "%23");
    return ILLEGAL
        .matcher(text.substring(0, hash) + fragment)
        .replaceAll(found -> encode(found.group()));
  }

  /// Where a link on a page leads; empty for what leads nowhere that a page of this kind may point
  /// to: a page from the web does not name files of this machine.
  public static Optional<URI> link(URI page, String href) {
    try {
      URI url = page.resolve(parse(href));
      boolean local = isFile(url) && isFile(page) && url.getRawPath() != null;
      return (isWeb(url) && mayLead(page, url)) || local ? Optional.of(url) : Optional.empty();
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  /// Whether an address may name another: only what is on this machine may have a service of this
  /// machine called.
  public static boolean mayLead(URI from, URI to) {
    return !isThisMachine(to) || isFile(from) || isThisMachine(from);
  }

  /// A web address that a request can be sent to.
  public static boolean isWeb(URI url) {
    return isHttp(url) && url.getHost() != null && url.getPort() != 0 && url.getPort() <= 0xffff;
  }

  static boolean isHttp(URI url) {
    return "http".equalsIgnoreCase(url.getScheme()) || isHttps(url);
  }

  /// A host that no one can stand in for on the way.
  public static boolean isThisMachine(URI url) {
    String host = url.getHost();
    if (host.equalsIgnoreCase("localhost")) {
      return true;
    }
    try {
      // Numbers have many spellings; they are read without asking anyone.
      InetAddress address =
          NUMERIC_HOST.matcher(host).matches() ? InetAddress.getByName(host) : null;
      return address != null && (address.isLoopbackAddress() || address.isAnyLocalAddress());
    } catch (UnknownHostException _) {
      return false;
    }
  }

  /// An address over https whose host has a name, and not one of this machine: numbers can mean it
  /// in many spellings.
  public static boolean isElsewhere(URI url) {
    return isHttps(url)
        && isWeb(url)
        && NAMED_HOST.matcher(url.getHost()).matches()
        && !LOCAL_HOST.matcher(url.getHost()).matches();
  }

  public static boolean isHttps(URI url) {
    return "https".equalsIgnoreCase(url.getScheme());
  }

  public static boolean isFile(URI url) {
    return "file".equalsIgnoreCase(url.getScheme());
  }

  public static Path path(URI fileUrl) {
    return Path.of(PortablePath.ofUrl(decode(fileUrl.getRawPath()), FileSystems.getDefault()));
  }

  public static int port(URI url) {
    return url.getPort() >= 0 ? url.getPort() : isHttps(url) ? 443 : 80;
  }

  /// Scheme, host and port: credentials never leave it.
  public static String origin(URI url) {
    return (url.getScheme() + "://" + url.getHost()).toLowerCase(Locale.ROOT) + ":" + port(url);
  }

  public static boolean isBelow(URI url, URI folder) {
    return origin(url).equals(origin(folder))
        && (url.normalize().getRawPath() + "/")
            .startsWith(folder.getRawPath().replaceFirst("/?$", "/"));
  }

  /// The address with another path, and without query and fragment.
  public static URI withPath(URI url, String rawPath) {
    String authority = url.getRawAuthority();
    return URI.create(url.getScheme() + "://" + (authority == null ? "" : authority) + rawPath);
  }

  /// Adds the query of `folder` to an address below it that has none.
  public static URI withQueryOf(URI folder, URI url) {
    return folder.getRawQuery() != null && url.getRawQuery() == null && isBelow(url, folder)
        ? URI.create(withoutFragment(url) + "?" + folder.getRawQuery())
        : url;
  }

  public static URI withoutFragment(URI url) {
    String text = url.toString();
    int hash = text.indexOf('#');
    return hash < 0 ? url : URI.create(text.substring(0, hash));
  }

  /// @param login `user:password`
  public static URI withUserInfo(URI url, String login) {
    String[] parts = login.split(":", 2);
    String userInfo = encode(parts[0]) + ":" + encode(parts[1]);
    return URI.create(url.toString().replaceFirst("://", "://" + userInfo + "@"));
  }

  public static String encode(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }

  /// The `user:password` that an address holds.
  public static Optional<String> login(URI url) {
    return Optional.ofNullable(url.getRawUserInfo())
        .map(info -> decode(info.contains(":") ? info : info + ":"));
  }

  public static URI withoutUserInfo(URI url) {
    return URI.create(url.toString().replaceFirst("^([^/?#]*//)[^/?#]*@", "$1"));
  }

  /// The last part of the path, unescaped.
  public static String fileName(URI url) {
    String path = url.getRawPath() == null ? "" : url.getRawPath();
    return decode(path.substring(path.lastIndexOf('/') + 1));
  }

  /// `%XX` unescaped, nothing else.
  public static String decode(String escaped) {
    return escaped.indexOf('%') < 0
        ? escaped
        : URLDecoder.decode(escaped.replace("+", "%2B"), StandardCharsets.UTF_8);
  }

  /// The address for a message: without credentials, query and fragment.
  public static String shown(URI url) {
    if (isFile(url)) {
      return path(url).toString();
    }
    return url.getHost() == null
        ? shown(url.toString())
        : withoutUserInfo(url).toString().replaceFirst("[?#].*", "");
  }

  /// The same for text that is no address: whatever could be a credential is cut.
  private static String shown(String text) {
    String bare = text.replaceFirst("[?#].*", "");
    int start = bare.indexOf("://") + 3;
    int at = bare.lastIndexOf('@');
    return at < 0 ? bare : (start < 3 ? "" : bare.substring(0, start)) + bare.substring(at + 1);
  }

  /// Whether an address surely needs no escaping, as most of the thousands on a page.
  private static boolean isPlain(String text) {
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
