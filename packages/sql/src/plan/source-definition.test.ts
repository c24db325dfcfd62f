// @ts-nocheck
import { expect, it } from 'vitest'
import { describeOutcome } from '../testing/statement-outcomes.ts'

it.each([
  [
    "CREATE STREAM x (rowtime INT) WITH (KAFKA_TOPIC='x', PARTITIONS=1, FORMAT='JSON')",
    '[reserved-name] Line 1, column 18: ROWTIME is a system column, which every stream and table has already.',
  ],
  [
    "CREATE TABLE x (`k` INT KEY) WITH (KAFKA_TOPIC='x', PARTITIONS=1, FORMAT='JSON')",
    '[invalid-column] Line 1, column 17: The column `k` belongs to a table, so it cannot be a KEY. Write PRIMARY KEY.',
  ],
  [
    "CREATE STREAM x (k INT PRIMARY KEY) WITH (KAFKA_TOPIC='x', PARTITIONS=1, FORMAT='JSON')",
    '[invalid-column] Line 1, column 18: The column K belongs to a stream, so it cannot be a PRIMARY KEY. Write KEY.',
  ],
  [
    "CREATE STREAM x (h INT HEADERS) WITH (KAFKA_TOPIC='x', PARTITIONS=1, FORMAT='JSON')",
    '[invalid-column] Line 1, column 18: The column H holds the headers, so its type must be ARRAY<STRUCT<`KEY` STRING, `VALUE` BYTES>>.',
  ],
  [
    "CREATE STREAM x (h INT HEADER('a')) WITH (KAFKA_TOPIC='x', PARTITIONS=1, FORMAT='JSON')",
    '[invalid-column] Line 1, column 18: The column H holds a header, so its type must be BYTES.',
  ],
  [
    "CREATE STREAM x (`a` INT, `a` INT) WITH (KAFKA_TOPIC='x', PARTITIONS=1, FORMAT='JSON')",
    '[duplicate-name] Line 1, column 1: There are two columns named `a`.',
  ],
  [
    "CREATE STREAM x (a BYTES HEADER('a'), b BYTES HEADER('a')) WITH (KAFKA_TOPIC='x', PARTITIONS=1, FORMAT='JSON')",
    "[invalid-column] Line 1, column 1: Two columns hold the same header. Use either one HEADERS column, or one HEADER('name') column for each name.",
  ],
  [
    "CREATE STREAM x (a BYTES HEADER('a'), b ARRAY<STRUCT<key STRING, value BYTES>> HEADERS) WITH (KAFKA_TOPIC='x', PARTITIONS=1, FORMAT='JSON')",
    "[invalid-column] Line 1, column 1: Two columns hold the same header. Use either one HEADERS column, or one HEADER('name') column for each name.",
  ],
  [
    "CREATE STREAM `x` WITH (KAFKA_TOPIC='x', PARTITIONS=1, FORMAT='JSON')",
    '[no-value-columns] Line 1, column 1: `x` has no columns, and the format JSON has no schema to take them from. List them after the name, such as CREATE STREAM `x` (id INT, ...).',
  ],
  [
    "CREATE TABLE x (n INT) WITH (KAFKA_TOPIC='x', PARTITIONS=1, FORMAT='JSON')",
    "[invalid-column] Line 1, column 1: A table needs a PRIMARY KEY column. Declare the column that is in the records' keys, such as (id STRING PRIMARY KEY, ...).",
  ],
  [
    "CREATE STREAM x WITH (KAFKA_TOPIC='x', PARTITIONS=1, FORMAT='AVRO')",
    '[schema-not-found] Line 1, column 1: The registry has no subject x-value to take the value columns from. List the columns in the statement, or register the schema first.',
  ],
  [
    "CREATE TABLE x (n INT) WITH (KAFKA_TOPIC='x', PARTITIONS=1, FORMAT='AVRO')",
    '[schema-not-found] Line 1, column 1: The registry has no subject x-key to take the key columns from. List the columns in the statement, or register the schema first.',
  ],
])('checks the columns of a source: %s', async (sql, expected) => {
  expect(await describeOutcome(sql)).toEqual(expected)
})

it.each([
  [
    "CREATE STREAM x (n INT) WITH (FORMAT='JSON')",
    "[invalid-property] Line 1, column 1: The property KAFKA_TOPIC is missing. Add it to the WITH clause, such as WITH (KAFKA_TOPIC='orders', VALUE_FORMAT='JSON').",
  ],
  [
    "CREATE STREAM x (n INT) WITH (KAFKA_TOPIC='x', PARTITIONS=1)",
    "[invalid-property] Line 1, column 1: The property VALUE_FORMAT is missing. Add it, such as VALUE_FORMAT='JSON', or set ksql.persistence.default.format.value.",
  ],
  [
    "CREATE STREAM x (n INT) WITH (KAFKA_TOPIC='.', FORMAT='JSON')",
    '[invalid-topic] Line 1, column 31: "." is not a valid topic name. Set KAFKA_TOPIC to a name of up to 249 letters, digits, dots, underscores and dashes.',
  ],
  [
    "CREATE STREAM x (n INT) WITH (KAFKA_TOPIC='..', FORMAT='JSON')",
    '[invalid-topic] Line 1, column 31: ".." is not a valid topic name. Set KAFKA_TOPIC to a name of up to 249 letters, digits, dots, underscores and dashes.',
  ],
  [
    "CREATE STREAM x (n INT) WITH (KAFKA_TOPIC='x', FORMAT='JSON')",
    '[invalid-topic] Line 1, column 31: The topic x does not exist. To create it, add PARTITIONS=1 or more to the WITH clause.',
  ],
  [
    "CREATE STREAM x (n INT) WITH (FORMT='JSON')",
    '[invalid-property] Line 1, column 31: This statement has no property FORMT. Did you mean FORMAT?',
  ],
  [
    "CREATE STREAM x (n INT) WITH (KAFKA_TOPIC='x', PARTITIONS=1, FORMAT='JSON', 'format'='JSON')",
    '[invalid-property] Line 1, column 62: The property FORMAT is given twice.',
  ],
  [
    "CREATE STREAM x (n INT) WITH (KAFKA_TOPIC='x', PARTITIONS=1, FORMAT='JSON', KEY_FORMAT='JSON')",
    '[invalid-property] Line 1, column 77: The property KEY_FORMAT cannot be combined with FORMAT, which sets the formats of both key and value.',
  ],
  [
    "CREATE STREAM x (n INT) WITH (KAFKA_TOPIC='x', PARTITIONS=1, VALUE_FORMAT='JSN')",
    "[unknown-format] Line 1, column 62: There is no format 'JSN'. Did you mean JSON?",
  ],
  [
    "CREATE STREAM x (n INT, o INT) WITH (KAFKA_TOPIC='x', PARTITIONS=1, VALUE_FORMAT='KAFKA')",
    '[format-unsupported-schema] Line 1, column 69: The format KAFKA holds only one column, but the value has `N`, `O`. Choose another VALUE_FORMAT, such as JSON or AVRO.',
  ],
  [
    "CREATE STREAM x (n INT) WITH (KAFKA_TOPIC='x', PARTITIONS=1, FORMAT='JSON', VALUE_DELIMITER=';')",
    '[invalid-property] Line 1, column 77: The property VALUE_DELIMITER does not apply to the format JSON.',
  ],
  [
    "CREATE STREAM x (n INT) WITH (KAFKA_TOPIC='x', PARTITIONS=1, FORMAT='DELIMITED', VALUE_DELIMITER=' ')",
    "[invalid-property] Line 1, column 82: The property VALUE_DELIMITER must be one character other than a double quote or white space. For white space, write 'TAB' or 'SPACE'.",
  ],
  [
    "CREATE STREAM x (n INT) WITH (KAFKA_TOPIC='x', PARTITIONS=1, FORMAT='DELIMITED', WRAP_SINGLE_VALUE=true)",
    '[invalid-property] Line 1, column 82: The property WRAP_SINGLE_VALUE cannot be true for the format DELIMITED.',
  ],
  [
    "CREATE STREAM x (n INT, o INT) WITH (KAFKA_TOPIC='x', PARTITIONS=1, FORMAT='JSON', WRAP_SINGLE_VALUE=true)",
    '[invalid-property] Line 1, column 84: The property WRAP_SINGLE_VALUE applies only to a value with one column, but this one has 2.',
  ],
  [
    "CREATE STREAM x (n INT) WITH (KAFKA_TOPIC='x', PARTITIONS=1, FORMAT='AVRO', VALUE_SCHEMA_ID=0)",
    '[invalid-property] Line 1, column 77: The property VALUE_SCHEMA_ID defines the value columns, so the statement cannot list them too.',
  ],
  [
    "CREATE STREAM x (n INT) WITH (KAFKA_TOPIC='x', PARTITIONS=1, FORMAT='AVRO', VALUE_SCHEMA_ID=1.5)",
    '[invalid-property] Line 1, column 77: The property VALUE_SCHEMA_ID must be an integer between 0 and 2147483647.',
  ],
  [
    "CREATE STREAM x (n INT) WITH (KAFKA_TOPIC='x', PARTITIONS=1, FORMAT='AVRO', VALUE_SCHEMA_FULL_NAME=' ')",
    '[invalid-property] Line 1, column 77: The property VALUE_SCHEMA_FULL_NAME cannot be empty.',
  ],
  [
    "CREATE STREAM x (n INT) WITH (KAFKA_TOPIC='x', PARTITIONS=1, FORMAT='AVRO', VALUE_SCHEMA_FULL_NAME='a', VALUE_AVRO_SCHEMA_FULL_NAME='a')",
    '[invalid-property] Line 1, column 105: The property VALUE_AVRO_SCHEMA_FULL_NAME cannot be combined with VALUE_SCHEMA_FULL_NAME.',
  ],
  [
    "CREATE STREAM x (k INT KEY, n INT) WITH (KAFKA_TOPIC='x', PARTITIONS=1, FORMAT='JSON', KEY='n')",
    '[invalid-property] Line 1, column 88: The property KEY cannot be combined with a key column.',
  ],
  [
    "CREATE STREAM x (n INT) WITH (KAFKA_TOPIC='x', PARTITIONS=1, FORMAT='JSON', KEY=' `n` ')",
    '[invalid-property] Line 1, column 77: The property KEY names `n`, which is not a column. Did you mean `N`? Names keep their letter case only inside backticks.',
  ],
  [
    "CREATE STREAM x (n INT) WITH (KAFKA_TOPIC='x', PARTITIONS=1, FORMAT='JSON', WINDOW_TYPE=' session ')",
    '[invalid-property] Line 1, column 77: The property WINDOW_TYPE needs a key column.',
  ],
  [
    "CREATE STREAM x (n INT) WITH (KAFKA_TOPIC='x', PARTITIONS=1, FORMAT='JSON', WINDOW_TYPE='SLIDING')",
    '[invalid-property] Line 1, column 77: The property WINDOW_TYPE must be TUMBLING or HOPPING or SESSION.',
  ],
  [
    "CREATE STREAM x (n INT) WITH (KAFKA_TOPIC='x', PARTITIONS=1, FORMAT='JSON', WINDOW_SIZE='1 DAY')",
    '[invalid-property] Line 1, column 77: The property WINDOW_SIZE applies only if WINDOW_TYPE is TUMBLING or HOPPING.',
  ],
  [
    "CREATE STREAM x (k INT KEY) WITH (KAFKA_TOPIC='x', PARTITIONS=1, FORMAT='JSON', WINDOW_TYPE='HOPPING', WINDOW_SIZE='99999999999 DAYS')",
    "[invalid-property] Line 1, column 104: The property WINDOW_SIZE must be the size of the HOPPING windows, such as '30 SECONDS'.",
  ],
  [
    "CREATE STREAM x (k INT KEY) WITH (KAFKA_TOPIC='x', PARTITIONS=1, FORMAT='JSON', WINDOW_TYPE='HOPPING', WINDOW_SIZE=' 1 day ')",
    'Stream created',
  ],
  [
    "CREATE STREAM x (n INT) WITH (KAFKA_TOPIC='x', PARTITIONS=1, FORMAT='JSON', TIMESTAMP_FORMAT='y')",
    '[invalid-property] Line 1, column 77: The property TIMESTAMP_FORMAT needs the property TIMESTAMP.',
  ],
  [
    "CREATE STREAM x (n INT) WITH (KAFKA_TOPIC='x', PARTITIONS=1, FORMAT='JSON', TIMESTAMP='`n`')",
    '[invalid-timestamp-column] Line 1, column 77: The TIMESTAMP column `n` does not exist. Did you mean `N`? Names keep their letter case only inside backticks.',
  ],
  [
    "CREATE STREAM x (n INT) WITH (KAFKA_TOPIC='x', PARTITIONS=1, FORMAT='JSON', TIMESTAMP='n')",
    '[invalid-timestamp-column] Line 1, column 77: The TIMESTAMP column N has the type INTEGER, but must be a BIGINT, a TIMESTAMP or a STRING.',
  ],
  [
    "CREATE STREAM x (n BIGINT) WITH (KAFKA_TOPIC='x', PARTITIONS=1, FORMAT='JSON', TIMESTAMP='n', TIMESTAMP_FORMAT='y')",
    '[invalid-timestamp-column] Line 1, column 80: The TIMESTAMP column N is not a STRING, so TIMESTAMP_FORMAT does not apply.',
  ],
  [
    "CREATE STREAM x (n STRING) WITH (KAFKA_TOPIC='x', PARTITIONS=1, FORMAT='JSON', TIMESTAMP='n')",
    "[invalid-timestamp-column] Line 1, column 80: The TIMESTAMP column N is a STRING, so it needs a TIMESTAMP_FORMAT. For example, add TIMESTAMP_FORMAT='yyyy-MM-dd HH:mm:ssX'.",
  ],
  [
    "CREATE STREAM x (n STRING) WITH (KAFKA_TOPIC='x', PARTITIONS=1, FORMAT='JSON', TIMESTAMP='n', TIMESTAMP_FORMAT='{')",
    '[invalid-timestamp-column] Line 1, column 80: The TIMESTAMP column N has a TIMESTAMP_FORMAT that is not valid: "{" is not a valid date pattern: { must be in quotes',
  ],
])('checks the properties of a source: %s', async (sql, expected) => {
  expect(await describeOutcome(sql)).toEqual(expected)
})
