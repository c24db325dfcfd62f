"""The request loop of the Python drivers: JSON request lines on standard input, JSON response lines on standard output.

The protocol is described in ../README.md. Bytes travel as base64; null stays null.
"""

import base64
import json
import sys
import traceback


class Refused(Exception):
    """A request that the broker or the client rejected. `code` is Kafka's error code, if there is one."""

    def __init__(self, code, message):
        super().__init__(message)
        self.code = code


def encode(data):
    return None if data is None else base64.b64encode(data).decode()


def decode(text):
    return None if text is None else base64.b64decode(text)


def decode_record(record):
    return {
        "partition": record["partition"],
        "key": decode(record["key"]),
        "value": decode(record["value"]),
        "headers": [(name, decode(value)) for name, value in record["headers"]],
        "timestamp": record.get("timestamp"),
    }


def commits(end):
    """Returns whether to commit a transaction. `end` must be 'commit' or 'abort'."""
    if end not in ("commit", "abort"):
        raise ValueError(f"a transaction ends by commit or abort, not by {end}")
    return end == "commit"


def absent(reason):
    """Reports that the client is not installed, and exits."""
    print(json.dumps({"absent": reason}), flush=True)
    sys.exit(0)


def serve(hello, verbs):
    # Standard output is reserved for responses, so library output goes to standard error.
    answers, sys.stdout = sys.stdout, sys.stderr
    print(json.dumps(hello), file=answers, flush=True)
    for line in sys.stdin:
        request = json.loads(line)
        try:
            answer = {"ok": getattr(verbs, request["verb"])(**request["arguments"])}
        except Refused as refused:
            answer = {"error": {"code": refused.code, "message": str(refused)}}
        except Exception as error:
            traceback.print_exc()
            answer = {"error": {"code": None, "message": f"{type(error).__name__}: {error}"}}
        print(json.dumps(answer), file=answers, flush=True)
