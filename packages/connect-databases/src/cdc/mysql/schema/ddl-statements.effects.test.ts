import { expect, it } from 'vitest'
import { Catalog } from './catalog.ts'
import { applyStatement } from './ddl-statements.ts'
import type { SqlMode } from './sql-mode.ts'
import { describeChange } from './table-changes.ts'

const BASE = "CREATE TABLE t (id int PRIMARY KEY, a int NOT NULL DEFAULT 1 COMMENT 'c') COMMENT = 'old'"

/** Applies statements that are separated by `; `, and returns the effect of the last one. */
function apply(statements: string, mode: SqlMode = [], caseRule = 0) {
  const catalog = new Catalog('latin1', caseRule)
  const effect = statements
    .split('; ')
    .map((sql) => applyStatement(catalog, sql, 'shop', mode))
    .at(-1)!
  return { ...effect, catalog, table: catalog.find({ schema: 'shop', name: 't' })! }
}

it.each<[string, object, SqlMode?]>([
  ['SERIAL', { typeName: 'BIGINT UNSIGNED', jdbcType: -5, isOptional: false, isAutomatic: true }],
  ['int SERIAL DEFAULT VALUE', { isOptional: false, isAutomatic: true, defaultExpression: undefined }],
  ['int(3) SIGNED NOT NULL NULL', { typeName: 'INT SIGNED', length: 3, scale: undefined, isOptional: true }],
  ['int ZEROFILL AUTO_INCREMENT', { typeName: 'INT UNSIGNED ZEROFILL', isAutomatic: true }],
  ['numeric', { kind: 'decimal', jdbcType: 2, length: 10, scale: 0 }],
  ['real', { kind: 'float', jdbcType: 7 }],
  ['bool', { kind: 'boolean', jdbcType: 16 }],
  ['long char varying BINARY', { kind: 'text', typeName: 'LONG CHAR VARYING BINARY', jdbcType: 12 }],
  ['national char varying(2)', { kind: 'text', jdbcType: -9, charsetName: 'utf8' }],
  ['nchar', { kind: 'text', jdbcType: -15, charsetName: 'utf8' }],
  ['geomcollection', { kind: 'geometry', jdbcType: 1111 }],
  ['inet4', { kind: 'address', jdbcType: 1111 }],
  ['vector(3), VECTOR INDEX (c)', { kind: 'vector', jdbcType: 1111 }],
  ['char UNICODE', { charsetName: 'ucs2' }],
  ['char BYTE', { kind: 'binary' }],
  ['char CHAR SET BINARY', { kind: 'binary' }],
  ['char CHARSET utf8 COLLATE utf8mb3_bin', { charsetName: 'utf8' }],
  ['char COLLATE GREEK_BIN', { charsetName: 'greek' }],
  ['char COLLATE uca1400_ai_ci', { charsetName: 'latin1' }],
  ['char COLLATE DEFAULT', { charsetName: 'latin1' }],
  ["enum(x'6127', 0x62) CHARSET binary", { kind: 'enum', length: 1, enumValues: ["'a'''", "'b'"] }],
  ["set('a\\n', 'b')", { length: 3, charsetName: 'latin1', enumValues: ["'a\\\\n'", "'b'"] }, ['NO_BACKSLASH_ESCAPES']],
  ["char DEFAULT 'a\\''", { defaultExpression: "a\\'" }, ['NO_BACKSLASH_ESCAPES']],
  ['char DEFAULT "a""b" \'c\'', { defaultExpression: 'a""bc' }],
  ["char DEFAULT x'61'", { defaultExpression: undefined }],
  ['char DEFAULT 0x61', { defaultExpression: undefined }],
  ['bit DEFAULT 0b1', { defaultExpression: '1', length: 1 }],
  ['int DEFAULT (1 IS NOT NULL)', { defaultExpression: undefined, isOptional: true }],
  ['int DEFAULT rand()', { defaultExpression: undefined }],
  ['date DEFAULT curdate()', { defaultExpression: 'curdate()' }],
  ['datetime DEFAULT now(3) ON UPDATE now(3)', { defaultExpression: '1970-01-01 00:00:00', isAutomatic: false }],
  ['datetime ON UPDATE now()', { isAutomatic: true }],
  [
    'int NOT NULL REFERENCES s.u MATCH FULL ON DELETE NO ACTION ON UPDATE SET NULL',
    { isOptional: false, isAutomatic: false },
  ],
  ['int /**/ /*M!100100 NOT*/NULL -- NULL\n # NULL\n', { isOptional: false }],
  ['oracle_schema.date', { typeName: 'DATETIME' }],
  ['mariadb_schema.date', { typeName: 'DATE' }, ['ORACLE']],
  ['blob', { typeName: 'LONGBLOB' }, ['ANSI_QUOTES', 'ORACLE']],
  ['number(5)', { typeName: 'DECIMAL', length: 5 }],
  ['timestamp(3)', { typeName: 'DATETIME' }, ['MAXDB']],
])('parses the column %s', (definition, expected, mode = []) => {
  const { columns } = apply(`CREATE TABLE t (t.c ${definition})`, mode).table
  expect(columns.map((column) => ({ defaultExpression: undefined, ...column }))).toMatchObject([
    { name: 'c', ...expected },
  ])
})

it.each([
  ['a int UNIQUE KEY, b SERIAL', 'a', false],
  ['a SERIAL', 'a', false],
  ['a int UNIQUE, b int PRIMARY KEY UNIQUE', 'b', false],
  ['a int NOT NULL, b int, UNIQUE (a, b)', '', false],
  ['a text, b int, PRIMARY KEY (b DESC, a(5)), PERIOD FOR p (a, b)', 'b,a', false],
  ['a int, UNIQUE (a) USING HASH', '', true],
  ['a varchar(767), b int, UNIQUE (a, b)', '', false],
  ['a varchar(768), b int, UNIQUE (a, b)', '', true],
  ['a blob UNIQUE', 'a', true],
  ['a json UNIQUE', 'a', true],
])('finds the key of a table with %s', (definitions, key, mayHaveHashColumns) => {
  const { table } = apply(`CREATE TABLE t (${definitions}); ALTER TABLE t FORCE`)
  expect([table.keyNames.join(), table.mayHaveHashColumns]).toEqual([key, mayHaveHashColumns])
})

it.each([
  'ADD PARTITION (PARTITION p)',
  'ADD SYSTEM VERSIONING',
  'DROP SYSTEM VERSIONING',
  'DROP PERIOD FOR p',
  'DROP PARTITION a',
  'DROP FOREIGN KEY a',
  'DROP CONSTRAINT a',
  'RENAME INDEX a TO b',
  'ALTER INDEX a INVISIBLE',
  'ALTER a SET INVISIBLE',
  'MODIFY COLUMN IF EXISTS x int',
  'RENAME COLUMN IF EXISTS x TO y',
  'ALTER COLUMN IF EXISTS x DROP DEFAULT',
  'ADD CONSTRAINT c CHECK (a > 0)',
  'ADD INDEX (a)',
  'ORDER BY id, comment',
])('leaves the table as it is after %s', (clause) => {
  expect(apply(`${BASE}; ALTER TABLE t ${clause}`).table).toEqual(apply(BASE).table)
})

it.each<[string, object | string]>([
  ['ALTER a DROP DEFAULT', { columns: [{}, { defaultExpression: undefined }], comment: 'old' }],
  ["NOWAIT ALTER a SET DEFAULT 2, COMMENT 'new'", { columns: [{}, { defaultExpression: '2' }], comment: 'new' }],
  ['CHANGE a b date FIRST', { columns: [{ name: 'b', isOptional: false, comment: 'c' }, {}] }],
  ['WAIT 1 DROP id, MODIFY a int UNIQUE', { keyNames: ['a'], columns: [{ isOptional: true }] }],
  ['MODIFY id date', { columns: [{ kind: 'date' }, {}] }],
  ['DROP INDEX `primary`', { keyNames: [] }],
  [
    'ADD COLUMN IF NOT EXISTS (b int, b date), ALTER b SET DEFAULT 3',
    { columns: [{}, {}, { kind: 'integer', defaultExpression: '3' }] },
  ],
  ['ADD b char BYTE; ALTER TABLE t CONVERT TO CHARSET greek', { columns: [{}, {}, { charsetName: 'binary' }] }],
  ['CHARSET = utf8 COLLATE utf8mb3_bin', { charsetName: 'utf8' }],
  ['CHARSET greek; ALTER TABLE t CHARSET DEFAULT', { charsetName: 'latin1' }],
  ['ADD A int', 'the table already has a column A'],
  ['ADD b int AFTER x', 'the table has no column x'],
  ["COMMENT 'open", 'the quote at position 22 is not closed'],
  ['DROP ,', ', is unexpected at position 19'],
  ['RENAME COLUMN a b', 'b is unexpected at position 30'],
])('applies %s', (clause, expected) => {
  const { table, failure } = apply(`${BASE}; ALTER TABLE t ${clause}`)
  if (typeof expected === 'string') expect([table, failure?.error.message]).toEqual([undefined, expected])
  else expect(table).toMatchObject(expected)
})

it.each([
  ['CREATE SCHEMA shop CHARSET = utf8 COLLATE utf8mb3_bin', 'utf8'],
  ['CREATE DATABASE IF NOT EXISTS shop CHARSET greek; CREATE DATABASE IF NOT EXISTS shop CHARSET ascii', 'greek'],
  ['ALTER DATABASE DEFAULT CHARSET greek; ALTER DATABASE shop READ ONLY 0', 'greek'],
  ['ALTER DATABASE shop CHARSET greek; ALTER DATABASE CHARSET DEFAULT', 'latin1'],
  ['CREATE DATABASE shop CHARSET greek; CREATE OR REPLACE DATABASE shop', 'latin1'],
  ['CREATE DATABASE shop CHARSET greek; DROP DATABASE IF EXISTS shop; SET character_set_server = ascii', 'ascii'],
])('follows the character set of the database after %s', (statements, expected) => {
  expect(apply(statements).catalog.charsetOf('shop')).toBe(expected)
})

it.each<[string, string, string?]>([
  ['/* only a comment', ''],
  ['FLUSH PRIVILEGES', ''],
  ['REVOKE ALL FROM u', ''],
  ['USE other', 'other'],
  ['/* c */ ANALYZE TABLE t;', 'shop', 'ANALYZE TABLE t'],
  ['TRUNCATE TABLE o.t', 'o t TRUNCATE'],
  ['ALTER ONLINE IGNORE TABLE IF EXISTS t RENAME AS o.u', 'o u ALTER t'],
  ['ALTER TABLE t RENAME u; ALTER TABLE t DROP a', 'shop t'],
  ['RENAME TABLE t TO u; CREATE TABLE IF NOT EXISTS t (LIKE u)', 'shop t CREATE'],
  [
    'DROP TABLE t; CREATE TABLE IF NOT EXISTS t (a int) START TRANSACTION',
    'shop t CREATE',
    'CREATE TABLE IF NOT EXISTS t (a int)',
  ],
  ['CREATE TABLE IF NOT EXISTS t (a int)', 'shop'],
  ['CREATE TABLE u (a int) /*!50100 PARTITION BY KEY () */', 'shop u CREATE', 'CREATE TABLE u (a int)'],
  ['/*!40000 ALTER TABLE t */ DISABLE KEYS', 'shop t ALTER t'],
  ['ALTER TABLE t /*!50100 ADD c int */', 'shop t ALTER t'],
  ['DROP TABLE IF EXISTS o.u, t', 'o u DROP,shop t DROP', 'DROP TABLE IF EXISTS `shop`.`t`'],
  [
    '/* c */ rename table IF EXISTS x TO y, t NOWAIT TO u',
    'shop y ALTER x,shop u ALTER t',
    'rename table t NOWAIT TO u',
  ],
  ['RENAME /* c */ TABLE t TO u', 'shop u ALTER t', 'RENAME TABLE t TO u'],
  ['CREATE UNIQUE INDEX i ON t (a)', 'shop'],
  ['CREATE UNIQUE INDEX i ON o.u (a)', 'o'],
  ['DROP INDEX IF EXISTS `primary` ON t; CREATE UNIQUE INDEX i ON t (a)', 'shop t ALTER'],
  ['DROP INDEX `PRIMARY` ON t', 'shop t ALTER'],
  ['DROP INDEX i ON t', 'shop'],
  ['DROP VIEW v', 'shop'],
  ['CREATE INDEX i ON t (a) -- c', 'shop', 'CREATE INDEX i ON t (a)'],
  ['CREATE ALGORITHM=MERGE VIEW IF NOT EXISTS o.v AS SELECT 1', 'o v'],
  ['CREATE DEFINER=u PROCEDURE p() BEGIN DROP VIEW v;END', 'shop'],
])('records %s as %j', (statements, expected, ddl = statements.split('; ').at(-1)) => {
  const { changes, failure } = apply(`${BASE}; ${statements}`)
  expect(failure).toBeUndefined()
  expect(
    changes
      .map(({ database, id, type, previousId }) => [database, id?.name, type, previousId?.name].join(' ').trim())
      .join(),
  ).toBe(expected)
  if (expected !== '') expect(changes.at(-1)!.ddl).toBe(ddl)
})

it.each(['CREATE TABLE t LIKE u', 'CREATE TABLE t (a int) SELECT 1'])('cannot know the columns after %s', (sql) => {
  expect(apply(sql).failure?.id).toEqual({ schema: 'shop', name: 't' })
})

it('finds the table of LOAD DATA, and follows lower_case_table_names', () => {
  expect(apply("LOAD DATA INFILE 'f' INTO TABLE `a\\n`").modified?.name).toBe('a\\n')
  expect([0, 1, 2].map((rule) => apply('CREATE TABLE SHOP.T (a int)', [], rule).table?.name)).toEqual([
    undefined,
    't',
    'T',
  ])
  expect(apply('CREATE TABLE T (a int); DROP TABLE SHOP.T', [], 2).table).toBeUndefined()
  expect(apply('CREATE TABLE T (a int); DROP DATABASE SHOP', [], 2).table).toBeUndefined()
  expect(apply('CREATE DATABASE SHOP CHARSET greek', [], 2).catalog.charsetOf('Shop')).toBe('greek')
})

it("describes a change for Debezium's history", () => {
  const { changes, table } = apply('CREATE TABLE u (a int KEY, b int, c int NOT NULL DEFAULT 1); RENAME TABLE u TO t')
  const columns = [false, true, true].map((hasDefaultValue) => ({ hasDefaultValue, enumValues: [], comment: null }))
  expect(describeChange(changes[0]!, table, true).forHistory).toMatchObject([
    { type: 'ALTER', id: '"shop"."t"', previousId: '"shop"."u"', table: { columns, attributes: [] }, comment: null },
  ])
  expect(describeChange(apply('DROP TABLE t').changes[0]!, undefined, true).forHistory).toEqual([
    { type: 'DROP', id: '"shop"."t"' },
  ])
})
