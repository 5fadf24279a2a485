"""A Cargo registry for tests, which serves Rust crates on the loopback interface."""

import hashlib
import json

from harness.index import Index
from harness.packages import pack_tarball


class Registry(Index):
    def __init__(self):
        super().__init__()
        self.files["config.json"] = json.dumps({"dl": self.root}).encode()
        self.cargo_config = f'[source.crates-io]\nreplace-with = "own"\n[source.own]\nregistry = "sparse+{self.root}/"\n'

    def add(self, name, version, published, needs=None, code="", **fields):
        """Publishes a crate to this registry. The name must have at least four characters, as Cargo uses other index paths for shorter names.

        `needs` maps the name of each dependency to its version requirement. `fields` are extra JSON fields for the crate's index entry.
        """
        needs = needs or {}
        manifest = f'[package]\nname = "{name}"\nversion = "{version}"\n[dependencies]\n' + "".join(f'{need} = "{needs[need]}"\n' for need in needs)
        crate = pack_tarball(f"{name}-{version}", {"Cargo.toml": manifest, "src/lib.rs": code})
        deps = [{"name": need, "req": needs[need], "features": [], "optional": False, "default_features": True} for need in needs]
        entry = {"name": name, "vers": version, "deps": deps, "cksum": hashlib.sha256(crate).hexdigest(), "features": {}, "yanked": False}
        line = json.dumps(entry | {"pubtime": f"{published}T00:00:00Z"} | fields) + "\n"
        page = f"{name[:2]}/{name[2:4]}/{name}"
        self.files |= {f"{name}/{version}/download": crate, page: self.files.get(page, b"") + line.encode()}
