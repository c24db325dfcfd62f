"""Reads Iceberg tables with PyIceberg, DuckDB, Spark or ClickHouse. src/iceberg.ts describes the queries and the rows."""
import datetime
import decimal
import functools
import importlib
import json
import math
import pathlib
import sys
import uuid

import pyarrow


def read_pyiceberg(query):
    from pyiceberg import expressions
    from pyiceberg.catalog.rest import RestCatalog

    table = RestCatalog("test", **query["catalog"]).load_table(query["table"])
    if "where" not in query:
        return table.scan().to_arrow()
    column, operator, *value = query["where"]
    kind = str(table.schema().find_type(column))
    if kind.startswith(("binary", "fixed")):
        value = [bytes.fromhex(text) for text in value]
    elif kind in ("int", "long"):
        value = [int(text) for text in value]
    name = {"=": "EqualTo", "<": "LessThan", ">": "GreaterThan", "is null": "IsNull"}[operator]
    return table.scan(row_filter=getattr(expressions, name)(column, *value)).to_arrow()


def quote(text, mark="'"):
    return mark + text.replace(mark, mark * 2) + mark


@functools.lru_cache(maxsize=1)
def open_duckdb(_uri):
    """Each catalog gets a new database, because DuckDB keeps using its connection to a detached one."""
    import duckdb

    database = duckdb.connect(config={"autoinstall_known_extensions": False, "threads": 1})
    for name in ("avro", "httpfs", "iceberg"):
        package = pathlib.Path(importlib.import_module(f"duckdb_extension_{name}").__file__).parent
        database.load_extension(str(next(package.rglob("*.duckdb_extension"))))
    database.execute("SET TimeZone = 'UTC'")
    return database


def read_duckdb(query):
    catalog = query["catalog"]
    database = open_duckdb(catalog["uri"])
    login = "AUTHORIZATION_TYPE 'none'"
    if "credential" in catalog:
        user, password = map(quote, catalog["credential"].split(":", 1))
        login = f"CLIENT_ID {user}, CLIENT_SECRET {password}"
    if "s3.endpoint" in catalog:
        key, secret = quote(catalog["s3.access-key-id"]), quote(catalog["s3.secret-access-key"])
        endpoint = quote(catalog["s3.endpoint"].removeprefix("http://"))
        database.execute(
            f"CREATE OR REPLACE SECRET (TYPE s3, KEY_ID {key}, SECRET {secret}, ENDPOINT {endpoint}, URL_STYLE 'path', USE_SSL false)"
        )
    database.execute("DETACH DATABASE IF EXISTS lake")
    database.execute(f"ATTACH '' AS lake (TYPE iceberg, ENDPOINT {quote(catalog['uri'])}, {login})")

    def path(name):
        return ".".join(quote(part, '"') for part in name.split("."))

    source = f"FROM lake.{path(query['table'])}"
    if "where" in query:
        column, operator, *value = query["where"]
        kind = str(database.sql(f"SELECT {path(column)} {source}").types[0])
        literal = "".join(f"unhex({quote(one)})" if kind == "BLOB" else f"{quote(str(one))}::{kind}" for one in value)
        source += f" WHERE {path(column)} {operator} {literal}"
    return database.execute(source).to_arrow_table()


def read_spark(query):
    from pyspark.sql import SparkSession

    settings = {
        "spark.driver.extraClassPath": f"{sys.argv[2]}/*",
        "spark.driver.extraJavaOptions": "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC",
        "spark.ui.enabled": "false",
        "spark.sql.catalog.lake": "org.apache.iceberg.spark.SparkCatalog",
        "spark.sql.catalog.lake.type": "rest",
        "spark.sql.catalog.lake.uri": query["catalog"]["uri"],
        "spark.sql.catalog.lake.cache-enabled": "false",
        "spark.sql.catalog.lake.snapshot-loading-mode": "refs",
    }
    rows = SparkSession.builder.master("local[1]").config(map=settings).getOrCreate().table(f"lake.{query['table']}").collect()
    return pyarrow.Table.from_pylist([row.asDict(recursive=True) for row in rows])


def read_clickhouse(query):
    from chdb.session import Session

    catalog = query["catalog"]
    arguments = ", ".join(map(quote, (catalog["uri"] + "/v1", catalog["s3.access-key-id"], catalog["s3.secret-access-key"])))
    with Session() as session:
        session.query("SET allow_experimental_database_iceberg = 1")
        session.query(
            f"CREATE DATABASE IF NOT EXISTS lake ENGINE = DataLakeCatalog({arguments}) "
            f"SETTINGS catalog_type = 'rest', warehouse = 'lake', storage_endpoint = {quote(catalog['s3.endpoint'] + '/lake')}"
        )
        return session.query(f"SELECT * EXCEPT _kafka FROM lake.{quote(query['table'], '`')}", "ArrowTable")


def render(value, kind):
    if value is None or isinstance(value, (bool, str)):
        return value
    if pyarrow.types.is_map(kind):
        return {render(key, kind.key_type): render(item, kind.item_type) for key, item in value}
    if isinstance(value, dict):
        return {field.name: render(value[field.name], field.type) for field in kind}
    if isinstance(value, list):
        return [render(item, kind.value_type) for item in value]
    if isinstance(value, float):
        return value if math.isfinite(value) else json.dumps(value)
    if isinstance(value, (datetime.datetime, datetime.time)):
        return value.isoformat(timespec="microseconds")
    if isinstance(value, decimal.Decimal):
        return format(value, "f")
    return str(value) if isinstance(value, (int, datetime.date, uuid.UUID)) else value.hex()


read = globals()[f"read_{sys.argv[1]}"]
for line in sys.stdin:
    try:
        result = read(json.loads(line))
        response = {"rows": [render(row, pyarrow.struct(result.schema)) for row in result.to_pylist()]}
    except Exception as error:
        response = {"error": f"{type(error).__name__}: {error}"}
    print(json.dumps(response), flush=True)
