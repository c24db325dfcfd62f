"""Checks a SQL server with PyPI's ksql-python-ng and ksqldb. The argument is the server's URL."""

import asyncio
import json
import sys
import time

from ksql import KSQLAPI, utils
from ksql.errors import KSQLError
from ksqldb import KSQLdbClient

URL = sys.argv[1]
EARLIEST = {"ksql.streams.auto.offset.reset": "earliest"}
ROWS = [{"ID": index, "COUNTRY": ["DE", "FR"][index % 2]} for index in range(50)]


def check(name, actual, expected):
    assert actual == expected, f"{name}: {actual!r} is not {expected!r}"
    print(f"ok  {name}")


def check_ksql_python_ng():
    client = KSQLAPI(URL)
    check("ksql-python-ng: properties", "ksql.service.id" in [one["name"] for one in client.get_properties()], True)
    client.ksql("CREATE STREAM ng_orders (id INT, country STRING) WITH (KAFKA_TOPIC='ng', VALUE_FORMAT='JSON', PARTITIONS=1)")
    client.create_stream("ng_again", ["id int", "country varchar"], "ng")
    client.create_stream_as("ng_german", ["id"], "ng_orders", kafka_topic="ng_german", conditions="country = 'DE'")
    check("ksql-python-ng: statements", utils.get_all_streams(client, "ng_"), ["NG_AGAIN", "NG_GERMAN", "NG_ORDERS"])
    check("ksql-python-ng: inserts", client.inserts_stream("ng_orders", ROWS), [{"status": "ok", "seq": n} for n in range(50)])
    select = "SELECT * FROM ng_orders EMIT CHANGES LIMIT 50"
    check("ksql-python-ng: HTTP/2 query", list(client.query(select, stream_properties=EARLIEST, use_http2=True, parse=True)), ROWS)
    elements = json.loads("".join(client.query("SELECT id FROM ng_german EMIT CHANGES LIMIT 25", stream_properties=EARLIEST)))
    check("ksql-python-ng: HTTP/1.1 query", [one["row"]["columns"][0] for one in elements[1:-1]], list(range(0, 50, 2)))
    running = client.query("SELECT * FROM ng_orders EMIT CHANGES", use_http2=True)
    check("ksql-python-ng: closing a query", (client.close_query(json.loads(next(running))["queryId"]), list(running)), (True, []))
    code = None
    try:
        client.ksql("DROP STREAM nothing")
    except KSQLError as error:
        code = error.error_code
    check("ksql-python-ng: an error", code, 40001)
    utils.drop_all_streams(client, "ng_")
    check("ksql-python-ng: dropping", utils.get_all_streams(client, "ng_"), [])


def check_ksqldb():
    client = KSQLdbClient(URL)
    client.ksql("CREATE STREAM py_orders (id INT, country STRING) WITH (KAFKA_TOPIC='py', VALUE_FORMAT='JSON', PARTITIONS=2);")
    client.ksql("CREATE TABLE py_counts AS SELECT country, COUNT(*) AS n FROM py_orders GROUP BY country;")
    check("ksqldb: inserts", [one["status"] for one in client.inserts_stream("py_orders", ROWS)], ["ok"] * 50)
    while sorted(client.query_sync("SELECT * FROM py_counts;", timeout=60)[1:]) != [["DE", 25], ["FR", 25]]:
        time.sleep(0.1)
    check("ksqldb: a pull query", client.query_sync("SELECT n FROM py_counts WHERE country = 'FR';")[1:], [[25]])

    async def push():
        select = "SELECT country, COUNT(*) FROM py_orders WHERE id < 2 GROUP BY country EMIT CHANGES LIMIT 2;"
        return [row async for row in client.query_async(select, EARLIEST, timeout=60)]

    check("ksqldb: a push query with state", sorted(asyncio.run(push())[1:]), [["DE", 1], ["FR", 1]])


check_ksql_python_ng()
check_ksqldb()
