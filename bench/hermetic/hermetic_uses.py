"""Smoke-tests the packages in hermetic.txt. hermetic.py and arm.py run this script with a Python that has the built wheels installed.

    python bench/hermetic/hermetic_uses.py PORT CERTIFICATE [NAME...]

PORT is the port of a local PostgreSQL server, and CERTIFICATE is that server's TLS certificate. Only the psycopg2 test uses them.
If NAMEs are given, the script tests only those packages.
"""

import importlib
import io
import sys
import warnings
from typing import Any

warnings.simplefilter("error")
warnings.filterwarnings("always", "The global interpreter lock")


def import_module(name: str) -> Any:
    """Imports a package by name.

    This script avoids `import` statements for the tested packages, because mypy checks the script on a machine that lacks them.
    """
    return importlib.import_module(name)


def smoke_test_cffi() -> bool:
    ffi = import_module("cffi").FFI()
    ffi.cdef("int abs(int);")
    return bool(ffi.dlopen(None).abs(-42) == 42)


def smoke_test_cryptography() -> bool:
    """Checks that cryptography's OpenSSL can load its plug-in for legacy ciphers. The test uses RC4, which needs that plug-in."""
    ciphers = import_module("cryptography.hazmat.primitives.ciphers")
    cipher = ciphers.Cipher(import_module("cryptography.hazmat.decrepit.ciphers.algorithms").ARC4(bytes(16)), None)
    return bool(cipher.decryptor().update(cipher.encryptor().update(b"text")) == b"text")


def smoke_test_lxml() -> bool:
    etree = import_module("lxml.etree")
    sheet = '<html xsl:version="1.0" xmlns:xsl="http://www.w3.org/1999/XSL/Transform"><xsl:value-of select="count(//b)"/></html>'
    return "2" in str(etree.XSLT(etree.XML(sheet))(etree.XML("<a><b/><b/></a>")))


def smoke_test_pillow() -> bool:
    image, sizes = import_module("PIL.Image"), set()
    for kind in ("WEBP", "AVIF", "JPEG", "JPEG2000", "TIFF", "PNG"):
        image.new("RGB", (64, 64), "red").save(file := io.BytesIO(), kind)
        sizes.add(image.open(file).convert("L").size)
    return sizes == {(64, 64)}


def smoke_test_psycopg2() -> bool:
    """Checks that psycopg2 can connect with TLS, and that it looks for a local server's socket in /run.

    Linux distributions put that socket in /run, but PostgreSQL's own default is /tmp.
    """
    try:
        import_module("psycopg2").connect(port=1)
    except import_module("psycopg2").OperationalError as error:
        if '"/run/' not in str(error):
            return False
    connection = import_module("psycopg2").connect(
        host="localhost", port=sys.argv[1], user="postgres", sslmode="verify-full", sslrootcert=sys.argv[2]
    )
    return bool(connection.info.ssl_in_use)


def smoke_test_mysqlclient() -> bool:
    """Checks that the MySQL client can load its authentication plug-in.

    No server is running, so the connection must fail. Error 2002 (cannot connect) shows that the plug-in was not the cause.
    """
    mysql = import_module("MySQLdb")
    try:
        mysql.connect(unix_socket="/nonexistent", auth_plugin="caching_sha2_password")
    except mysql.OperationalError as error:
        return bool(error.args[0] == 2002 and import_module("MySQLdb._mysql").escape_string(b"'") == b"\\'")
    return False


def smoke_test_python_ldap() -> bool:
    ldap = import_module("ldap")
    return bool(ldap.TLS_AVAIL and ldap.SASL_AVAIL and import_module("ldap.dn").explode_dn("cn=a,dc=b") == ["cn=a", "dc=b"])


def smoke_test_pyyaml() -> bool:
    yaml = import_module("yaml")
    return bool(yaml.load("a: 1", yaml.CSafeLoader) == {"a": 1})


def smoke_test_pyzmq() -> bool:
    zmq = import_module("zmq")
    with zmq.Context() as context, context.socket(zmq.PAIR) as receiver, context.socket(zmq.PAIR) as sender:
        sender.connect(f"tcp://127.0.0.1:{receiver.bind_to_random_port('tcp://127.0.0.1')}")
        sender.send(b"text")
        return bool(receiver.recv() == b"text")


def smoke_test_pynacl() -> bool:
    box = import_module("nacl.secret").SecretBox(bytes(32))
    return bool(box.decrypt(box.encrypt(b"text")) == b"text")


def smoke_test_charset_normalizer() -> bool:
    text = "Съешь же ещё этих мягких французских булок"
    decoded = str(import_module("charset_normalizer").from_bytes(text.encode()).best())
    return decoded == text and import_module("charset_normalizer.md").__file__.endswith(".so")


def smoke_test_markupsafe() -> bool:
    return bool(import_module("markupsafe._speedups")._escape_inner("<") == "&lt;")


def smoke_test_numpy() -> bool:
    np = import_module("numpy")
    return bool(np.allclose(np.linalg.inv(np.eye(3) * 2), np.eye(3) / 2) and np.show_config("dicts")["Build Dependencies"]["blas"]["found"])


SMOKE_TEST_BY_PACKAGE = {
    "cffi": smoke_test_cffi,
    "cryptography": smoke_test_cryptography,
    "lxml": smoke_test_lxml,
    "pillow": smoke_test_pillow,
    "psycopg2": smoke_test_psycopg2,
    "mysqlclient": smoke_test_mysqlclient,
    "python_ldap": smoke_test_python_ldap,
    "pyyaml": smoke_test_pyyaml,
    "pyzmq": smoke_test_pyzmq,
    "pynacl": smoke_test_pynacl,
    "charset_normalizer": smoke_test_charset_normalizer,
    "markupsafe": smoke_test_markupsafe,
    "numpy": smoke_test_numpy,
}

if __name__ == "__main__":
    selected = sys.argv[3:] or list(SMOKE_TEST_BY_PACKAGE)
    failed = [name for name, smoke_test in SMOKE_TEST_BY_PACKAGE.items() if name in selected and not smoke_test()]
    sys.exit(f"wrong results: {failed}" if failed else 0)
