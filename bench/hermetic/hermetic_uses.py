"""Does one real thing with each package of hermetic.txt. hermetic.py runs it with the wheels installed.

Usage: hermetic_uses.py PORT CERTIFICATE [NAME...]
The first two are those of a PostgreSQL on this machine that speaks TLS. Names choose some packages.
"""

import importlib
import io
import sys
import warnings
from typing import Any

warnings.simplefilter("error")
warnings.filterwarnings("always", "The global interpreter lock")


def load(name: str) -> Any:
    return importlib.import_module(name)


def cffi() -> bool:
    ffi = load("cffi").FFI()
    ffi.cdef("int abs(int);")
    return bool(ffi.dlopen(None).abs(-42) == 42)


def cryptography() -> bool:
    """RC4 is in a plug-in of OpenSSL."""
    cipher = load("cryptography.hazmat.primitives.ciphers").Cipher(load("cryptography.hazmat.decrepit.ciphers.algorithms").ARC4(bytes(16)), None)
    return bool(cipher.decryptor().update(cipher.encryptor().update(b"text")) == b"text")


def lxml() -> bool:
    etree = load("lxml.etree")
    sheet = '<html xsl:version="1.0" xmlns:xsl="http://www.w3.org/1999/XSL/Transform"><xsl:value-of select="count(//b)"/></html>'
    return "2" in str(etree.XSLT(etree.XML(sheet))(etree.XML("<a><b/><b/></a>")))


def pillow() -> bool:
    image, sizes = load("PIL.Image"), set()
    for kind in ("WEBP", "AVIF", "JPEG", "JPEG2000", "TIFF", "PNG"):
        image.new("RGB", (64, 64), "red").save(file := io.BytesIO(), kind)
        sizes.add(image.open(file).convert("L").size)
    return sizes == {(64, 64)}


def psycopg2() -> bool:
    """Without a host, it must not try a socket in /tmp."""
    try:
        load("psycopg2").connect(port=1)
    except load("psycopg2").OperationalError as error:
        if '"/run/' not in str(error):
            return False
    connection = load("psycopg2").connect(host="localhost", port=sys.argv[1], user="postgres", sslmode="verify-full", sslrootcert=sys.argv[2])
    return bool(connection.info.ssl_in_use)


def mysqlclient() -> bool:
    """No server listens. The library must load its plug-in for logins, and then fail to connect."""
    mysql = load("MySQLdb")
    try:
        mysql.connect(unix_socket="/nonexistent", auth_plugin="caching_sha2_password")
    except mysql.OperationalError as error:
        return bool(error.args[0] == 2002 and load("MySQLdb._mysql").escape_string(b"'") == b"\\'")
    return False


def python_ldap() -> bool:
    ldap = load("ldap")
    return bool(ldap.TLS_AVAIL and ldap.SASL_AVAIL and load("ldap.dn").explode_dn("cn=a,dc=b") == ["cn=a", "dc=b"])


def pyyaml() -> bool:
    yaml = load("yaml")
    return bool(yaml.load("a: 1", yaml.CSafeLoader) == {"a": 1})


def pyzmq() -> bool:
    zmq = load("zmq")
    with zmq.Context() as context, context.socket(zmq.PAIR) as one, context.socket(zmq.PAIR) as other:
        other.connect(f"tcp://127.0.0.1:{one.bind_to_random_port('tcp://127.0.0.1')}")
        other.send(b"text")
        return bool(one.recv() == b"text")


def pynacl() -> bool:
    box = load("nacl.secret").SecretBox(bytes(32))
    return bool(box.decrypt(box.encrypt(b"text")) == b"text")


def charset_normalizer() -> bool:
    text = "Съешь же ещё этих мягких французских булок"
    return str(load("charset_normalizer").from_bytes(text.encode()).best()) == text and load("charset_normalizer.md").__file__.endswith(".so")


def markupsafe() -> bool:
    return bool(load("markupsafe._speedups")._escape_inner("<") == "&lt;")


def numpy() -> bool:
    np = load("numpy")
    return bool(np.allclose(np.linalg.inv(np.eye(3) * 2), np.eye(3) / 2) and np.show_config("dicts")["Build Dependencies"]["blas"]["found"])


uses = (cffi, cryptography, lxml, pillow, psycopg2, mysqlclient, python_ldap, pyyaml, pyzmq, pynacl, charset_normalizer, markupsafe, numpy)
failed = [use.__name__ for use in uses if use.__name__ in (sys.argv[3:] or [use.__name__]) and not use()]
sys.exit(f"wrong results: {failed}" if failed else 0)
