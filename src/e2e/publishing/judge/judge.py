"""Asks libraries that know nothing of asaman what they think of signed statements and bills of materials.

Usage: judge.py KEY.pem FILE...
"""

import json
import sys
from pathlib import Path

from cryptography.hazmat.primitives.serialization import load_pem_public_key
from cyclonedx.schema import SchemaVersion
from cyclonedx.validation.json import JsonStrictValidator
from google.protobuf.json_format import Parse, ParseDict
from in_toto_attestation.predicates.provenance.v1.provenance_pb2 import Provenance
from in_toto_attestation.v1.statement import Statement
from in_toto_attestation.v1.statement_pb2 import Statement as StatementMessage
from securesystemslib.dsse import Envelope
from securesystemslib.signer import SSlibKey


def judge_statement(envelope, key):
    for signature in envelope["signatures"]:
        signature["keyid"] = key.keyid
    signed = Envelope.from_dict(envelope)
    signed.verify([key], 1)
    Statement.copy_from_pb(Parse(signed.payload, StatementMessage())).validate()
    statement = json.loads(signed.payload)
    if statement["predicateType"] == "https://slsa.dev/provenance/v1":
        ParseDict(statement["predicate"], Provenance())


key = SSlibKey.from_crypto(load_pem_public_key(Path(sys.argv[1]).read_bytes()))
for file in sys.argv[2:]:
    text = Path(file).read_text(encoding="utf-8")
    document = json.loads(text)
    if "bomFormat" in document:
        error = JsonStrictValidator(SchemaVersion.V1_6).validate_str(text)
        if error:
            sys.exit(f"{file}: {error}")
    else:
        judge_statement(document["dsseEnvelope"], key)
    print(file)
