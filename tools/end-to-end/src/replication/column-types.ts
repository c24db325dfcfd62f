/** The column types of the SQL databases, each with a generator of SQL values. */
import type { Dice } from './dice.ts'

export type Generate = (dice: Dice) => string

/** A value of this size is stored outside its row, so PostgreSQL does not log it while it is unchanged. */
const LARGE_BYTES = 2400
const quote = (text: string) => `'${text.replaceAll("'", "''")}'`
const oneOf =
  (choices: string): Generate =>
  (dice) =>
    quote(dice.pick(choices.split('|')))
const bare =
  (choices: string): Generate =>
  (dice) =>
    dice.pick(choices.split('|'))
const words = oneOf('|a|NULL|it\'s "x", {y}|größe 日本 😀|two\nlines| padded |back\\\\slash')
const hex = (dice: Dice) => dice.hex(dice.pick([0, 3, LARGE_BYTES]))
const text: Generate = (dice) => (dice.oneIn(2) ? words(dice) : quote(hex(dice)))
const json: Generate = (dice) =>
  quote(dice.pick(['[]', '"é"', 'null', `{"a": [1, 2.5, null], "id": 9007199254740993, "text": "${hex(dice)}"}`]))
const timestamp = oneOf(
  '1970-01-01 00:00:00|1969-12-31 23:59:59.999|2024-03-31 02:30:00.123456|1500-03-01 12:00:00|9999-12-31 23:59:59.001001',
)

const shared = {
  smallint: oneOf('0|-32768|32767'),
  int: oneOf('0|7|-2147483648|2147483647'),
  bigint: oneOf('0|9007199254740993|-9223372036854775808|9223372036854775807'),
  'decimal(30,4)': oneOf('0|-0.0001|19.99|99999999999999999999999999.9999'),
  'double precision': oneOf('0|0.1|-1.5e300|2.5e-300|0.30000000000000004'),
  boolean: bare('true|false'),
  'varchar(40)': words,
  'char(20)': words,
  date: oneOf('1970-01-01|1969-12-31|2024-02-29|1000-01-01|9999-12-31'),
}

const postgresItems: Record<string, Generate> = {
  ...shared,
  real: oneOf('0|0.1|-3.4e38|16777216'),
  numeric: oneOf('0|1.5|-12345678901234567890.123456789|1000'),
  uuid: (dice) => quote(dice.hex(16)),
  time: oneOf('00:00:00|12:30:00.5|23:59:59.999999'),
  timestamp,
  timestamptz: timestamp,
  inet: oneOf('192.0.2.1|2001:db8::/32'),
}

function arrayOf(type: string, item: Generate): Generate {
  return (dice) =>
    dice.oneIn(2)
      ? `array_fill(${item(dice)}::${type}, ARRAY[${type === 'boolean' ? LARGE_BYTES : LARGE_BYTES / 4}])`
      : `ARRAY[${dice.several(4, () => (dice.oneIn(5) ? 'NULL' : item(dice))).slice(1)}]::${type}[]`
}

export const postgresTypes: Readonly<Record<string, Generate>> = {
  ...postgresItems,
  ...Object.fromEntries(
    Object.entries({ ...postgresItems, text: words }).map(([type, item]) => [`${type}[]`, arrayOf(type, item)]),
  ),
  text,
  json,
  jsonb: json,
  xml: (dice) => quote(`<a>${hex(dice)}</a>`),
  bytea: (dice) => `'\\x${hex(dice)}'`,
  'timestamp(3)': timestamp,
  timetz: oneOf('00:00:00+00|12:30:00.123456+00'),
  interval: oneOf('0|01:02:03.000004|-5 hours'),
  'bit(10)': oneOf('0000000000|1000000001|0000000110'),
  money: oneOf('0|-12.34|1000000.01'),
  macaddr: oneOf('08:00:2b:01:02:03'),
  int4range: oneOf('empty|[1,5)|(,3)'),
  point: oneOf('(0,0)|(1.5,-2)'),
  mood: oneOf("sad|it's fine"),
}

export const mysqlTypes: Readonly<Record<string, Generate>> = {
  ...shared,
  tinyint: oneOf('0|-128|127'),
  mediumint: oneOf('0|-8388608|8388607'),
  'tinyint unsigned': oneOf('0|255'),
  'int unsigned': oneOf('0|4294967295'),
  'bigint unsigned': oneOf('0|9223372036854775808|18446744073709551615'),
  float: oneOf('0|0.1|-3.4e38|1234567|1.2345678'),
  longtext: text,
  'text CHARACTER SET latin1': oneOf('|größe €'),
  json,
  blob: (dice) => `x'${hex(dice)}'`,
  'binary(4)': bare("x''|x'00ff'|x'01020304'"),
  'varbinary(8)': bare("x''|x'ff00'"),
  'bit(1)': bare('0|1'),
  'bit(10)': bare('0|513|6'),
  year: oneOf('1901|2024|2155'),
  'time(6)': oneOf('00:00:00|23:59:59.999999|-00:00:00.5|838:59:59'),
  datetime: timestamp,
  'datetime(6)': timestamp,
  'timestamp(6)': oneOf('1970-01-01 00:00:01|2024-03-31 02:30:00.123456|2038-01-19 03:14:07'),
  "enum('a','it''s','C:\\new')": bare('1|2|3'),
  "set('x','y','z\\t')": bare('0|1|5|7'),
  geometry: bare("POINT(1.5, -2)|ST_GeomFromText('LINESTRING(0 0,1 1)')"),
}
