"""Creates and loads a table with PyIceberg, or checks the signatures of recorded requests with botocore."""
import json
import re
import sys

command, properties, given = sys.argv[1], json.loads(sys.argv[2]), sys.argv[3]

if command == "create":
    from pyiceberg.catalog.rest import RestCatalog
    from pyiceberg.schema import Schema
    from pyiceberg.types import LongType, NestedField

    catalog = RestCatalog("test", **properties)
    catalog.create_table("default.peer", Schema(NestedField(1, "id", LongType())), location=given)
    catalog.load_table("default.peer")
else:
    from botocore.auth import SigV4Auth
    from botocore.awsrequest import AWSRequest
    from botocore.credentials import Credentials

    credentials = Credentials(properties["client.access-key-id"], properties["client.secret-access-key"])
    signer = SigV4Auth(credentials, properties["rest.signing-name"], properties["rest.signing-region"])
    with open(given) as file:
        requests = json.load(file)
    for seen in requests:
        names, signature = re.search(r"SignedHeaders=(.*), Signature=(.*)", seen["headers"]["authorization"]).groups()
        headers = {name: seen["headers"][name] for name in names.split(";")}
        request = AWSRequest(seen["method"], properties["uri"] + seen["url"], headers, seen["body"].encode())
        request.context["timestamp"] = headers["x-amz-date"]
        expected = signer.signature(signer.string_to_sign(request, signer.canonical_request(request)), request)
        print(signature == expected and headers.get("x-amz-content-sha256", signer.payload(request)) == signer.payload(request))
