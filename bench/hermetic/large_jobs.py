"""Runs a few benchmarks on one package from large.txt, and prints their CPU seconds and the package's optional features as JSON.

    python bench/hermetic/large_jobs.py NAME

large.py runs this script with the built wheel installed, and with the published wheel installed.
For each package, a function `prepare_NAME_benchmarks` returns the benchmarks and the list of available features.
That function raises an exception if the package computes a wrong result.
"""

import importlib
import io
import json
import os
import random
import sys
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from typing import Any

os.environ |= {"OPENBLAS_NUM_THREADS": "1", "OMP_NUM_THREADS": "1"}
BenchmarksByName = dict[str, Callable[[], object]]
RUNS_PER_BENCHMARK = 3


def import_module(name: str) -> Any:
    """Imports a package by name.

    This script avoids `import` statements for the tested packages, because mypy checks the script on a machine that lacks them.
    """
    return importlib.import_module(name)


def list_importable_modules(*names: str) -> list[str]:
    importable_names = []
    for name in names:
        try:
            import_module(name)
            importable_names.append(name)
        except ImportError:
            pass
    return importable_names


def prepare_numpy_benchmarks() -> tuple[BenchmarksByName, list[str]]:
    np = import_module("numpy")
    generator = np.random.default_rng(0)
    matrix, vector = generator.random((1200, 1200)), generator.random(4_000_000)
    assert np.allclose(matrix @ np.linalg.solve(matrix, vector[:1200]), vector[:1200])
    benchmarks: BenchmarksByName = {
        "matmul": lambda: matrix @ matrix,
        "SVD": lambda: np.linalg.svd(matrix[:600, :600]),
        "FFT": lambda: np.fft.rfft(vector),
        "sort": lambda: np.sort(vector),
        "exp": lambda: [np.exp(vector[:100_000]) for _ in range(200)],
    }
    simd = np.show_config("dicts")["SIMD Extensions"]
    return benchmarks, [*simd["baseline"], *simd.get("found", ()), *["64-bit BLAS"] * import_module("numpy.linalg._umath_linalg")._ilp64]


def prepare_scipy_benchmarks() -> tuple[BenchmarksByName, list[str]]:
    np, linalg, sparse, ndimage = import_module("numpy"), import_module("scipy.linalg"), import_module("scipy.sparse"), import_module("scipy.ndimage")
    special, spatial, optimize = import_module("scipy.special"), import_module("scipy.spatial"), import_module("scipy.optimize")
    generator = np.random.default_rng(0)
    matrix, points = generator.random((1200, 1200)), generator.random((100_000, 3))
    graph = sparse.random(20_000, 20_000, density=0.0005, format="csr", rng=generator)
    assert np.allclose(optimize.minimize(optimize.rosen, [0, 0]).x, 1, atol=1e-3)
    benchmarks: BenchmarksByName = {
        "LU": lambda: linalg.lu_factor(matrix),
        "sparse product": lambda: graph @ graph,
        "filter": lambda: ndimage.gaussian_filter(matrix, 8),
        "Bessel": lambda: special.jv(2.5, points),
        "k-d tree": lambda: spatial.KDTree(points).query(points),
        "linear program": lambda: optimize.linprog(-matrix[0, :300], A_ub=matrix[:200, :300], b_ub=np.ones(200)),
    }
    return benchmarks, list_importable_modules("scipy.stats", "scipy.signal", "scipy.integrate", "scipy.interpolate", "scipy.io")


def prepare_pandas_benchmarks() -> tuple[BenchmarksByName, list[str]]:
    pd, generator = import_module("pandas"), import_module("numpy").random.default_rng(0)
    frame = pd.DataFrame({"key": generator.integers(0, 50_000, 1_000_000), "value": generator.random(1_000_000)})
    text, sums = frame[:300_000].to_csv(), frame.groupby("key").sum()
    assert abs(sums["value"].sum() - frame["value"].sum()) < 1e-3
    benchmarks: BenchmarksByName = {
        "read CSV": lambda: pd.read_csv(io.StringIO(text)),
        "group": lambda: frame.groupby("key").agg(["mean", "std"]),
        "merge": lambda: frame.merge(sums, on="key"),
        "rolling": lambda: frame["value"].rolling(100).max(),
        "write JSON": frame[:300_000].to_json,
    }
    return benchmarks, []


def prepare_matplotlib_benchmarks() -> tuple[BenchmarksByName, list[str]]:
    figure, values = import_module("matplotlib.figure").Figure, import_module("numpy").random.default_rng(0).random((300, 300))

    def render_matplotlib_plot_in_memory(plot: Callable[[Any], object], kind: str = "png") -> None:
        plot((picture := figure()).subplots())
        picture.savefig(file := io.BytesIO(), format=kind)
        assert file.tell() > 1000

    benchmarks: BenchmarksByName = {
        "lines": lambda: render_matplotlib_plot_in_memory(lambda axes: axes.plot(values[:, :8])),
        "image": lambda: render_matplotlib_plot_in_memory(lambda axes: axes.imshow(values, interpolation="lanczos")),
        "triangles": lambda: render_matplotlib_plot_in_memory(
            lambda axes: axes.tricontour(*(part[:20].ravel() for part in (values, values.T, values**2)))
        ),
        "text in PDF": lambda: render_matplotlib_plot_in_memory(lambda axes: [axes.text(x, y, "Wheels") for x, y in values[:200, :2]], "pdf"),
    }
    return benchmarks, []


def prepare_pyarrow_benchmarks() -> tuple[BenchmarksByName, list[str]]:
    pa, parquet, compute, csv, dataset = (import_module("pyarrow" + part) for part in ("", ".parquet", ".compute", ".csv", ".dataset"))
    pa.set_cpu_count(1)
    generator = random.Random(0)
    keys = [generator.randrange(50_000) for _ in range(500_000)]
    table = pa.table({"key": keys, "name": [f"name {key}" for key in keys]})
    parquet.write_table(table, stored := io.BytesIO())
    csv.write_csv(table, text := io.BytesIO())
    assert parquet.read_table(io.BytesIO(stored.getvalue())).equals(table)
    benchmarks: BenchmarksByName = {
        "from Python": lambda: [pa.array(keys) for _ in range(5)],
        "write Parquet": lambda: parquet.write_table(table, io.BytesIO()),
        "read CSV": lambda: csv.read_csv(io.BytesIO(text.getvalue())),
        "sort": lambda: table.sort_by("key"),
        "filter a dataset": lambda: dataset.dataset(table).to_table(filter=compute.match_substring_regex(compute.field("name"), "1.2")),
    }
    modules = ("acero", "flight", "orc", "json", "substrait", "parquet.encryption", "_s3fs", "_gcsfs", "_azurefs", "_hdfs")
    codecs = [name for name in ("brotli", "bz2", "gzip", "lz4", "snappy", "zstd") if pa.Codec.is_available(name)]
    return benchmarks, [*list_importable_modules(*(f"pyarrow.{name}" for name in modules)), *codecs, *pa.supported_memory_backends()]


def prepare_grpcio_benchmarks() -> tuple[BenchmarksByName, list[str]]:
    grpc = import_module("grpc")
    handler = grpc.method_handlers_generic_handler("bench", {"echo": grpc.unary_unary_rpc_method_handler(lambda request, _: request)})
    server = grpc.server(ThreadPoolExecutor(1), [handler])
    port = server.add_insecure_port("127.0.0.1:0")
    server.start()
    echo = grpc.insecure_channel(f"127.0.0.1:{port}", [("grpc.enable_http_proxy", 0)]).unary_unary("/bench/echo")
    payload = random.Random(0).randbytes(1 << 20)
    assert echo(payload, wait_for_ready=True) == payload
    benchmarks: BenchmarksByName = {
        # This lambda refers to `server` to keep it alive, because gRPC stops a server that is garbage-collected.
        "small calls": lambda: [server, *(echo(b"ping") for _ in range(500))],
        "large calls": lambda: [len(echo(payload)) for _ in range(50)],
        "compressed calls": lambda: [len(echo(payload, compression=grpc.Compression.Gzip)) for _ in range(5)],
    }
    return benchmarks, []


def prepare_cryptography_benchmarks() -> tuple[BenchmarksByName, list[str]]:
    ec, rsa, padding = (import_module(f"cryptography.hazmat.primitives.asymmetric.{name}") for name in ("ec", "rsa", "padding"))
    aead, sha256 = import_module("cryptography.hazmat.primitives.ciphers.aead"), import_module("cryptography.hazmat.primitives.hashes").SHA256()
    cipher, data, rsa_key = aead.AESGCM(bytes(32)), bytes(1 << 16), rsa.generate_private_key(65537, 2048)
    p256, p384 = ec.generate_private_key(ec.SECP256R1()), ec.generate_private_key(ec.SECP384R1())
    p384.public_key().verify(p384.sign(data, ec.ECDSA(sha256)), data, ec.ECDSA(sha256))
    benchmarks: BenchmarksByName = {
        "AES-GCM": lambda: [len(cipher.encrypt(bytes(12), data, None)) for _ in range(5000)],
        "RSA": lambda: [rsa_key.sign(b"text", padding.PKCS1v15(), sha256) for _ in range(200)],
        "P-256": lambda: [p256.sign(b"text", ec.ECDSA(sha256)) for _ in range(3000)],
        "P-384": lambda: [p384.sign(b"text", ec.ECDSA(sha256)) for _ in range(300)],
    }
    backend = import_module("cryptography.hazmat.backends.openssl").backend
    checks = [name for name in ("argon2", "ed448", "mldsa", "mlkem", "poly1305", "scrypt", "x448") if hasattr(backend, f"{name}_supported")]
    return benchmarks, [name for name in checks if getattr(backend, f"{name}_supported")()]


def prepare_pydantic_core_benchmarks() -> tuple[BenchmarksByName, list[str]]:
    core = import_module("pydantic_core")
    schemas = core.core_schema
    fields = {"id": schemas.int_schema(), "name": schemas.str_schema(pattern="^name"), "seen": schemas.datetime_schema()}
    schema = schemas.list_schema(schemas.typed_dict_schema({name: schemas.typed_dict_field(field) for name, field in fields.items()}))
    validator, serializer = core.SchemaValidator(schema), core.SchemaSerializer(schema)
    rows = [{"id": number, "name": f"name {number}", "seen": "2026-01-02T03:04:05"} for number in range(5000)]
    text, valid = json.dumps(rows), validator.validate_python(rows)
    assert json.loads(serializer.to_json(valid)) == rows
    benchmarks: BenchmarksByName = {
        "validate": lambda: [len(validator.validate_python(rows)) for _ in range(40)],
        "validate JSON": lambda: [len(validator.validate_json(text)) for _ in range(40)],
        "write JSON": lambda: [len(serializer.to_json(valid)) for _ in range(40)],
    }
    return benchmarks, []


def prepare_pillow_benchmarks() -> tuple[BenchmarksByName, list[str]]:
    images, filters, features = import_module("PIL.Image"), import_module("PIL.ImageFilter"), import_module("PIL.features")
    bands = [images.effect_mandelbrot((1600, 1200), (-2, -1, 1, 1), depth) for depth in (20, 50, 100)]
    image = images.blend(images.merge("RGB", bands), images.effect_noise((1600, 1200), 20).convert("RGB"), 0.1)

    def encode_and_decode_image(kind: str, picture: Any = image) -> int:
        picture.save(file := io.BytesIO(), kind)
        assert images.open(file).tobytes() == picture.tobytes() or kind != "PNG"
        return len(file.getvalue())

    benchmarks: BenchmarksByName = {
        "JPEG": lambda: [encode_and_decode_image("JPEG") for _ in range(5)],
        "PNG": lambda: encode_and_decode_image("PNG"),
        "WebP": lambda: encode_and_decode_image("WEBP"),
        "AVIF": lambda: encode_and_decode_image("AVIF", image.crop((0, 0, 640, 480))),
        "resize": lambda: [image.resize((800, 600), images.LANCZOS).size for _ in range(5)],
        "blur": lambda: image.filter(filters.GaussianBlur(4)),
        'convert("L")': lambda: [image.convert("L").size for _ in range(100)],
    }
    return benchmarks, features.get_supported()


def prepare_lxml_benchmarks() -> tuple[BenchmarksByName, list[str]]:
    etree, html = import_module("lxml.etree"), import_module("lxml.html")
    text = "<div>" + "".join(f'<p id="p{number}">Text <b>{number}</b></p>' for number in range(60_000)) + "</div>"
    tree = etree.XML(text)
    rows = '<xsl:for-each select="//b"><li><xsl:value-of select="."/></li></xsl:for-each>'
    sheet = etree.XSLT(etree.XML(f'<ul xsl:version="1.0" xmlns:xsl="http://www.w3.org/1999/XSL/Transform">{rows}</ul>'))
    assert len(sheet(tree).getroot()) == 60_000
    assert etree.XML("<?xml version='1.0' encoding='shift_jis'?><a>日本</a>".encode("shift_jis")).text == "日本"
    benchmarks: BenchmarksByName = {
        "parse": lambda: etree.XML(text),
        "parse HTML": lambda: html.fromstring(text),
        "XPath": lambda: tree.xpath("//p[b > 500]/@id"),
        "XSLT": lambda: sheet(tree),
        "walk": lambda: [element.text for element in tree.iter()],
        "write": lambda: [len(etree.tostring(tree)) for _ in range(5)],
    }
    return benchmarks, list(etree.LIBXML_FEATURES)


def measure_cpu_seconds_of_benchmark(benchmark: Callable[[], object]) -> float:
    start_time = time.process_time()
    benchmark()
    return time.process_time() - start_time


def main() -> None:
    benchmarks, features = globals()[f"prepare_{sys.argv[1].replace('-', '_')}_benchmarks"]()
    best_seconds = {
        name: min(measure_cpu_seconds_of_benchmark(benchmark) for _ in range(RUNS_PER_BENCHMARK)) for name, benchmark in benchmarks.items()
    }
    print(json.dumps({"seconds": best_seconds, "features": features}))


if __name__ == "__main__":
    main()
