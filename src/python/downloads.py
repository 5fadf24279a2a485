"""Downloads and unpacks pinned versions of the JDK and Maven. Also converts the user's proxy and CA certificate settings for Maven."""

from __future__ import annotations

import hashlib
import http.client
import os
import platform
import ssl
import stat
import struct
import sysconfig
import tarfile
import urllib.parse
import urllib.request
import zipfile
from pathlib import Path
from typing import IO, Callable, NamedTuple
from xml.sax.saxutils import escape

from asaman.launcher import CannotStart
from asaman.messages import Hint


class DownloadSource(NamedTuple):
    name: str
    base_url: str
    mirror_variable: str


class PinnedFile(NamedTuple):
    source: DownloadSource
    path: str
    sha256: str


CONDA_FORGE = DownloadSource("conda-forge", "https://conda.anaconda.org/conda-forge", "ASAMAN_CONDA_MIRROR")
MAVEN_CENTRAL = DownloadSource("Maven Central", "https://repo.maven.apache.org/maven2", "ASAMAN_MAVEN_MIRROR")
AZUL_CDN = DownloadSource("Azul", "https://cdn.azul.com/zulu/bin", "ASAMAN_AZUL_MIRROR")
ZULU_JDK = "zulu25.32.21-ca-jdk25.0.2"

# This table lists the downloads for each platform: a JDK and any shared libraries that it needs. The keys come from detect_os_and_cpu_architecture().
JDK_ARCHIVES_BY_PLATFORM = {
    "linux-x86_64": [
        PinnedFile(CONDA_FORGE, "linux-64/openjdk-25.0.2-h1602c4f_26.conda", "703aa71462f1b7b8804e1ba6f2663073c47808c693e8a912eb0ce3191ebe90fb"),
        PinnedFile(CONDA_FORGE, "linux-64/libzlib-1.3.2-h25fd6f3_3.conda", "eb8a0db0aa570124f7d2a93d7c7f596e3390df5e047818d873baad32985fc736"),
        PinnedFile(CONDA_FORGE, "linux-64/libgcc-16.2.0-ha9f2e26_7.conda", "e031634c3a928f9594eba868bc46ef5230d6571a364a0c63215b06c4563bfcea"),
        PinnedFile(CONDA_FORGE, "linux-64/libstdcxx-16.2.0-h934c35e_7.conda", "fa7018298629fc429971fffd6ecba3d27a7b02e4e890d6a93ea01ffebe8cb745"),
    ],
    "macosx-arm64": [
        PinnedFile(AZUL_CDN, f"{ZULU_JDK}-macosx_aarch64.zip", "b16d53eb5200788a61ce65e748589199638283feaedd183cb2e2161586aef5bf"),
    ],
    "macosx-x86_64": [
        PinnedFile(AZUL_CDN, f"{ZULU_JDK}-macosx_x64.zip", "cf13fc5d5a9b44ec370f3cb704f0e8b1e0afbec042de950827759c3de5027500"),
    ],
    "win-amd64": [
        PinnedFile(AZUL_CDN, f"{ZULU_JDK}-win_x64.zip", "801804c63e0f8334c144471ad5d980592105e459b943430507199dbe88beb679"),
    ],
}
MAVEN_ARCHIVE = PinnedFile(
    MAVEN_CENTRAL,
    "org/apache/maven/apache-maven/3.10.3/apache-maven-3.10.3-bin.tar.gz",
    "b1700e1b386c37af31b844749c33b478b7074646af6bd7f399eede47538176a1",
)
MAX_DOWNLOAD_BYTES = 1 << 30

CA_BUNDLE_VARIABLES = ("PIP_CERT", "SSL_CERT_FILE", "REQUESTS_CA_BUNDLE", "CURL_CA_BUNDLE")
SYSTEM_CA_BUNDLES = ("/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt", "/etc/ssl/ca-bundle.pem", "/etc/ssl/cert.pem")
TRUST_STORE_PASSWORD = "changeit"  # This is Java's default password. The trust store contains only public certificates.


def detect_os_and_cpu_architecture() -> str:
    """Returns a platform name such as linux-x86_64, linux-x86_64-musl or macosx-arm64.

    The name normally comes from sysconfig. On macOS, sysconfig can report "universal2" instead of a CPU type,
    so this function uses `platform.machine()` there.
    """
    name = sysconfig.get_platform()
    if name.startswith("macosx"):
        return "macosx-" + platform.machine()
    return name + "-musl" if name.startswith("linux") and platform.libc_ver()[0] != "glibc" else name


def list_ca_bundles_from_environment_variables() -> list[str]:
    return [os.environ[name] for name in CA_BUNDLE_VARIABLES if os.environ.get(name)]


def create_ssl_context() -> ssl.SSLContext:
    """Creates an SSL context that trusts the system's CA certificates. It also trusts CA bundles from variables such as SSL_CERT_FILE."""
    context = ssl.create_default_context()
    # Turn off strict X.509 checks, as pip does, because the CA certificates of common proxies fail them.
    context.verify_flags &= ~ssl.VERIFY_X509_STRICT
    for path in dict.fromkeys([*filter(os.path.isfile, SYSTEM_CA_BUNDLES), *list_ca_bundles_from_environment_variables()]):
        try:
            # If the path is a directory, load each certificate file in it, so that `get_ca_certs` can later export them for Maven.
            # Passing the directory as the `capath` argument would not work, because OpenSSL then loads a certificate only when it needs it.
            for file in filter(Path.is_file, Path(path).glob("*.[0-9]")) if os.path.isdir(path) else [path]:
                context.load_verify_locations(file)
        except OSError as error:
            raise CannotStart(
                f"cannot read the certificates in {path}",
                Hint("check " + ", ".join(f"`{name}`" for name in CA_BUNDLE_VARIABLES)),
                cause=error.strerror or str(error),
            ) from None
    return context


def create_java_trust_store() -> bytes:
    """Returns the trusted CA certificates as a Java key store (JKS) for Maven.

    This function encodes the JKS format itself. The usual tool, Java's keytool, would be slow, because it imports one certificate per run.
    """
    certificates = create_ssl_context().get_ca_certs(binary_form=True)
    store = struct.pack(">III", 0xFEEDFEED, 2, len(certificates))
    for number, certificate in enumerate(certificates):
        store += struct.pack(">IH8sQH5sI", 2, 8, b"%08d" % number, 0, 5, b"X.509", len(certificate)) + certificate
    return store + hashlib.sha1(TRUST_STORE_PASSWORD.encode("utf-16-be") + b"Mighty Aphrodite" + store).digest()


def create_maven_settings_xml() -> str | None:
    """Returns a Maven settings.xml with the proxies and the mirror from the environment variables, or None if none are set.

    Maven does not read variables such as HTTPS_PROXY itself.
    """

    def format_xml_element(tag: str, **fields: object) -> str:
        return f"<{tag}>" + "".join(f"<{name}>{escape(str(value))}</{name}>" for name, value in fields.items() if value) + f"</{tag}>"

    proxy_urls = urllib.request.getproxies()
    direct_hosts = [host.strip().lstrip("*.") for host in proxy_urls.get("no", "").split(",") if host.strip()]
    proxies = ""
    for scheme in ("https", "http"):
        if scheme in proxy_urls and proxy_urls.get("no") != "*":
            proxy = urllib.parse.urlsplit(proxy_urls[scheme] if "://" in proxy_urls[scheme] else "http://" + proxy_urls[scheme])
            user, password = (urllib.parse.unquote(part or "") for part in (proxy.username, proxy.password))
            non_proxy_hosts = "|".join(f"{host}|*.{host}" for host in direct_hosts)
            endpoint = {"host": proxy.hostname, "port": proxy.port or 80}
            proxies += format_xml_element(
                "proxy", id=scheme, protocol=scheme, **endpoint, username=user, password=password, nonProxyHosts=non_proxy_hosts
            )
    mirror_url = os.environ.get(MAVEN_CENTRAL.mirror_variable)
    mirror = format_xml_element("mirror", id="asaman-mirror", mirrorOf="central", url=mirror_url) if mirror_url else ""
    return f"<settings><proxies>{proxies}</proxies><mirrors>{mirror}</mirrors></settings>" if proxies or mirror else None


def download_and_hash(url: str, file: Path) -> str:
    """Downloads a URL into `file`, and returns its SHA-256. Fails if the response is cut off, or is larger than any file that asaman pins."""
    digest = hashlib.sha256()
    with urllib.request.urlopen(url, timeout=60, context=create_ssl_context()) as response, file.open("wb") as output:
        while chunk := response.read(1 << 20):
            digest.update(chunk)
            output.write(chunk)
            if output.tell() > MAX_DOWNLOAD_BYTES:
                raise OSError("the file is larger than 1 GiB")
        # `length` counts the announced bytes that have not arrived. A `file:` URL has no such attribute.
        if getattr(response, "length", 0):
            raise OSError("the connection closed before the end of the file")
    return digest.hexdigest()


def download_file_and_verify_sha256(pin: PinnedFile, directory: Path, report_progress: Callable[[str], None]) -> Path:
    """Downloads a file into `directory`, checks its SHA-256, and returns its path. Never prints the URL, which might contain a password."""
    file, mirror_variable = directory / pin.path.rpartition("/")[2], pin.source.mirror_variable
    mirror = os.environ.get(mirror_variable)
    origin = mirror_variable if mirror else pin.source.name
    report_progress(f"downloading {file.name} from {origin}")
    try:
        digest = download_and_hash(f"{(mirror or pin.source.base_url).rstrip('/')}/{pin.path}", file)
    except (ValueError, http.client.InvalidURL):
        raise CannotStart(
            f"invalid URL in `{mirror_variable}` or in your proxy settings",
            Hint("correct the URL, and remove any password from the mirror's URL"),
        ) from None
    except (OSError, http.client.HTTPException) as error:
        raise CannotStart(
            f"cannot download {file.name} from {origin}",
            Hint(f"check your network, `HTTPS_PROXY`, `SSL_CERT_FILE` and `{mirror_variable}`"),
            cause=str(getattr(error, "reason", error)),
        ) from None
    if digest != pin.sha256:
        raise CannotStart(
            f"hash mismatch for {file.name} from {origin}",
            Hint("check whether your proxy or mirror changes downloads"),
            cause=f"it has the SHA-256 {digest}",
            detail=f"expected: {pin.sha256}",
        )
    return file


def unpack_tar(stream: IO[bytes], directory: Path) -> None:
    with tarfile.open(fileobj=stream, mode="r|*") as archive:
        if hasattr(tarfile, "data_filter"):
            archive.extraction_filter = tarfile.data_filter
        archive.extractall(directory)


def unpack_conda_package(file: Path, directory: Path, open_zstd: Callable[[IO[bytes]], IO[bytes]]) -> None:
    with zipfile.ZipFile(file) as package, package.open(f"pkg-{file.stem}.tar.zst") as compressed_tar:
        unpack_tar(open_zstd(compressed_tar), directory)


def unpack_zipped_jdk(file: Path, java_home: Path) -> None:
    """Extracts a JDK from a zip file into `java_home`.

    The JDK's location in the zip file varies by platform, so this function searches for bin/javac.
    The function does not use zipfile's extract(), because that method loses permissions and symlinks.
    """
    with zipfile.ZipFile(file) as archive:
        home_prefix = next(name for name in archive.namelist() if name.endswith(("/bin/javac", "/bin/javac.exe"))).rpartition("bin/")[0]
        for member in archive.infolist():
            if member.filename.startswith(home_prefix) and not member.is_dir():
                path, mode = java_home / member.filename[len(home_prefix) :], member.external_attr >> 16
                path.parent.mkdir(parents=True, exist_ok=True)
                if stat.S_ISLNK(mode):
                    path.symlink_to(archive.read(member).decode())
                else:
                    path.write_bytes(archive.read(member))
                    path.chmod(0o755 if path.parent.name == "bin" or path.name == "jspawnhelper" else 0o644)
