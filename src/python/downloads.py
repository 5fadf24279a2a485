"""Downloads a pinned JDK and a pinned Maven into the user's cache, and gives Maven the user's proxies and certificates."""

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


class Source(NamedTuple):
    name: str
    address: str
    mirror_variable: str


class Pin(NamedTuple):
    source: Source
    path: str
    sha256: str


CONDA = Source("conda-forge", "https://conda.anaconda.org/conda-forge", "ASAMAN_CONDA_MIRROR")
CENTRAL = Source("Maven Central", "https://repo.maven.apache.org/maven2", "ASAMAN_MAVEN_MIRROR")
AZUL = Source("Azul", "https://cdn.azul.com/zulu/bin", "ASAMAN_AZUL_MIRROR")
ZULU = "zulu25.32.21-ca-jdk25.0.2"

# By the name that system() gives: the JDK, and the libraries that it needs without a screen.
JDKS = {
    "linux-x86_64": [
        Pin(CONDA, "linux-64/openjdk-25.0.2-h1602c4f_26.conda", "703aa71462f1b7b8804e1ba6f2663073c47808c693e8a912eb0ce3191ebe90fb"),
        Pin(CONDA, "linux-64/libzlib-1.3.2-h25fd6f3_3.conda", "eb8a0db0aa570124f7d2a93d7c7f596e3390df5e047818d873baad32985fc736"),
        Pin(CONDA, "linux-64/libgcc-16.2.0-ha9f2e26_7.conda", "e031634c3a928f9594eba868bc46ef5230d6571a364a0c63215b06c4563bfcea"),
        Pin(CONDA, "linux-64/libstdcxx-16.2.0-h934c35e_7.conda", "fa7018298629fc429971fffd6ecba3d27a7b02e4e890d6a93ea01ffebe8cb745"),
    ],
    "macosx-arm64": [Pin(AZUL, f"{ZULU}-macosx_aarch64.zip", "b16d53eb5200788a61ce65e748589199638283feaedd183cb2e2161586aef5bf")],
    "macosx-x86_64": [Pin(AZUL, f"{ZULU}-macosx_x64.zip", "cf13fc5d5a9b44ec370f3cb704f0e8b1e0afbec042de950827759c3de5027500")],
    "win-amd64": [Pin(AZUL, f"{ZULU}-win_x64.zip", "801804c63e0f8334c144471ad5d980592105e459b943430507199dbe88beb679")],
}
MAVEN = Pin(
    CENTRAL, "org/apache/maven/apache-maven/3.9.16/apache-maven-3.9.16-bin.tar.gz", "80ffca22aed9e8b9713a232f3394fd81d7f20322df75efdb2b047dbd3e3a23bb"
)

CERTIFICATE_VARIABLES = ("PIP_CERT", "SSL_CERT_FILE", "REQUESTS_CA_BUNDLE", "CURL_CA_BUNDLE")
SYSTEM_CERTIFICATES = ("/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt", "/etc/ssl/ca-bundle.pem", "/etc/ssl/cert.pem")
TRUST_STORE_PASSWORD = "changeit"  # Java's usual one; it guards no secret


def system() -> str:
    """Python's name of the platform. On a Mac that has a version, and may say universal2."""
    name = sysconfig.get_platform()
    if name.startswith("macosx"):
        return "macosx-" + platform.machine()
    return name + "-musl" if name.startswith("linux") and platform.libc_ver()[0] != "glibc" else name


def named_certificates() -> list[str]:
    return [os.environ[name] for name in CERTIFICATE_VARIABLES if os.environ.get(name)]


def trust() -> ssl.SSLContext:
    """Trusts the system's certificates, and those that the user names."""
    context = ssl.create_default_context()
    context.verify_flags &= ~ssl.VERIFY_X509_STRICT  # as pip: the authorities of common proxies fail it
    for path in dict.fromkeys([*filter(os.path.isfile, SYSTEM_CERTIFICATES), *named_certificates()]):
        try:
            # Each file of a folder, or the list for Maven would lack them.
            for file in filter(Path.is_file, Path(path).glob("*.[0-9]")) if os.path.isdir(path) else [path]:
                context.load_verify_locations(file)
        except OSError as error:
            raise CannotStart(
                f"cannot read the certificates in {path}",
                Hint("check " + ", ".join(f"`{name}`" for name in CERTIFICATE_VARIABLES)),
                cause=error.strerror or str(error),
            ) from None
    return context


def trust_store() -> bytes:
    """The same certificates in Java's format JKS, which keytool would need one start each to write."""
    certificates = trust().get_ca_certs(binary_form=True)
    store = struct.pack(">III", 0xFEEDFEED, 2, len(certificates))
    for number, certificate in enumerate(certificates):
        store += struct.pack(">IH8sQH5sI", 2, 8, b"%08d" % number, 0, 5, b"X.509", len(certificate)) + certificate
    return store + hashlib.sha1(TRUST_STORE_PASSWORD.encode("utf-16-be") + b"Mighty Aphrodite" + store).digest()


def maven_settings() -> str | None:
    """The user's proxies and mirror, if there are any. Maven reads no such variables itself."""

    def element(tag: str, **fields: object) -> str:
        return f"<{tag}>" + "".join(f"<{name}>{escape(str(value))}</{name}>" for name, value in fields.items() if value) + f"</{tag}>"

    named = urllib.request.getproxies()
    direct = [host.strip().lstrip("*.") for host in named.get("no", "").split(",") if host.strip()]
    proxies = ""
    for scheme in ("https", "http"):
        if scheme in named and named.get("no") != "*":
            proxy = urllib.parse.urlsplit(named[scheme] if "://" in named[scheme] else "http://" + named[scheme])
            user, password = (urllib.parse.unquote(part or "") for part in (proxy.username, proxy.password))
            hosts = "|".join(f"{host}|*.{host}" for host in direct)
            place = {"host": proxy.hostname, "port": proxy.port or 80}
            proxies += element("proxy", id=scheme, protocol=scheme, **place, username=user, password=password, nonProxyHosts=hosts)
    address = os.environ.get(CENTRAL.mirror_variable)
    mirror = element("mirror", id="asaman-mirror", mirrorOf="central", url=address) if address else ""
    return f"<settings><proxies>{proxies}</proxies><mirrors>{mirror}</mirrors></settings>" if proxies or mirror else None


def download(pin: Pin, folder: Path, say: Callable[[str], None]) -> Path:
    """Returns the file only if it has the pinned hash. Messages leave out the address, which may hold a password."""
    file, variable = folder / pin.path.rpartition("/")[2], pin.source.mirror_variable
    mirror = os.environ.get(variable)
    origin = variable if mirror else pin.source.name
    say(f"downloading {file.name} from {origin}")
    summed = hashlib.sha256()
    try:
        address = f"{(mirror or pin.source.address).rstrip('/')}/{pin.path}"
        with urllib.request.urlopen(address, timeout=60, context=trust()) as response, file.open("wb") as output:
            while chunk := response.read(1 << 20):
                summed.update(chunk)
                output.write(chunk)
    except (ValueError, http.client.InvalidURL):
        raise CannotStart(
            f"invalid URL in `{variable}` or in your proxy settings",
            Hint("correct the URL, and remove any password from the mirror's URL"),
        ) from None
    except (OSError, http.client.HTTPException) as error:
        raise CannotStart(
            f"cannot download {file.name} from {origin}",
            Hint(f"check your network, `HTTPS_PROXY`, `SSL_CERT_FILE` and `{variable}`"),
            cause=str(getattr(error, "reason", error)),
        ) from None
    if summed.hexdigest() != pin.sha256:
        raise CannotStart(
            f"hash mismatch for {file.name} from {origin}",
            Hint("check whether your proxy or mirror changes downloads"),
            cause=f"it has the SHA-256 {summed.hexdigest()}",
            detail=f"expected: {pin.sha256}",
        )
    return file


def unpack_tar(stream: IO[bytes], folder: Path) -> None:
    with tarfile.open(fileobj=stream, mode="r|*") as archive:
        if hasattr(tarfile, "data_filter"):
            archive.extraction_filter = tarfile.data_filter
        archive.extractall(folder)


def unpack_conda(file: Path, folder: Path, unzstd: Callable[[IO[bytes]], IO[bytes]]) -> None:
    with zipfile.ZipFile(file) as package, package.open(f"pkg-{file.stem}.tar.zst") as packed:
        unpack_tar(unzstd(packed), folder)


def unpack_zipped_jdk(file: Path, home: Path) -> None:
    """Takes the folder with bin/javac, which lies deeper on a Mac. zipfile itself keeps neither modes nor links."""
    with zipfile.ZipFile(file) as archive:
        top = next(name for name in archive.namelist() if name.endswith(("/bin/javac", "/bin/javac.exe"))).rpartition("bin/")[0]
        for member in archive.infolist():
            if member.filename.startswith(top) and not member.is_dir():
                path, mode = home / member.filename[len(top) :], member.external_attr >> 16
                path.parent.mkdir(parents=True, exist_ok=True)
                if stat.S_ISLNK(mode):
                    path.symlink_to(archive.read(member).decode())
                else:
                    path.write_bytes(archive.read(member))
                    path.chmod(0o755 if path.parent.name == "bin" or path.name == "jspawnhelper" else 0o644)
