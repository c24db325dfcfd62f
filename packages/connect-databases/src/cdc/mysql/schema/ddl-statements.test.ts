import { describe, expect, it } from 'vitest'
import { GtidSet } from '../binlog/gtid-set.ts'
import { parseBinlogOffset, precedes } from '../binlog-offset.ts'
import { Catalog } from './catalog.ts'
import { applyStatement } from './ddl-statements.ts'

const ID = { schema: 'shop', name: 't' }
const BASE = 'CREATE TABLE t (id int PRIMARY KEY, a varchar(5), b text CHARACTER SET ascii) CHARSET utf8mb4'

/** Applies statements, and summarizes the table as its columns and its key. An exclamation mark means NOT NULL. */
function tableAfter(...statements: string[]): string | undefined {
  const catalog = new Catalog('latin1', 0)
  for (const sql of statements) applyStatement(catalog, sql, 'shop')
  const table = catalog.find(ID)
  const columns = table?.columns.map(({ name, typeName, charsetName, isOptional, defaultExpression }) =>
    [name + (isOptional ? '' : '!'), typeName, charsetName, defaultExpression].filter(Boolean).join(' '),
  )
  return table === undefined ? catalog.problemOf(ID) : `${columns!.join(', ')}; ${table.keyNames}`
}

describe('DDL', () => {
  it.each([
    ['CHANGE a b int, CHANGE b a date', 'id! INT, b INT, a DATE; id'],
    ['ADD a int FIRST, DROP a', 'a INT, id! INT, b TEXT ascii; id'],
    ['ADD c int AFTER x, RENAME COLUMN id TO x, DROP b', 'x! INT, c INT, a VARCHAR utf8mb4; x'],
    ['CONVERT TO CHARACTER SET latin2', 'id! INT, a VARCHAR latin2, b TEXT latin2; id'],
    ['ADD c char(1), DROP b, DEFAULT COLLATE = koi8r_bin', 'id! INT, a VARCHAR utf8mb4, c CHAR koi8r; id'],
    ['DROP a, DROP b /*!50100 , ADD c int */', 'id! INT, c INT; id'],
    ['ADD PRIMARY KEY (A), DROP PRIMARY KEY, DROP b', 'id! INT, a! VARCHAR utf8mb4; a'],
    ['WAIT 5 ADD IF NOT EXISTS a int, DROP IF EXISTS c, DROP b, DROP KEY k', 'id! INT, a VARCHAR utf8mb4; id'],
    ['DROP a, MODIFY b int NOT NULL REFERENCES u (id) ON DELETE SET NULL, ORDER BY b, id', 'id! INT, b! INT; id'],
    ["DROP a, CHANGE b `x``y` char(2) ASCII DEFAULT 'c:\\'", 'id! INT, x`y CHAR latin1 c:\\; id'],
    ['DROP a, DROP b, ADD period int, ADD vector int PARTITION BY HASH (id)', 'id! INT, period INT, vector INT; id'],
    ['DROP missing', 'the table has no column missing'],
    ['ADD c hologram', 'the column c has the unknown type hologram'],
    ['ADD c decimal(5', 'the statement ends too early'],
  ])('applies ALTER TABLE t %s', (clauses, expected) => {
    expect(tableAfter(BASE, `ALTER TABLE t ${clauses}`)).toBe(expected)
  })

  it.each([
    [['CREATE TABLE t (a text)'], 'a TEXT latin1; '],
    [['CREATE DATABASE shop COLLATE greek_bin', 'CREATE TABLE t (a text)'], 'a TEXT greek; '],
    [['CREATE TABLE t (a text) COLLATE utf8mb4_bin'], 'a TEXT utf8mb4; '],
    [['CREATE TABLE t (a int NOT NULL, UNIQUE ((a + 1)), CONSTRAINT c UNIQUE u USING BTREE (a))'], 'a! INT; a'],
    [[BASE, 'CREATE OR REPLACE TABLE t (1st int DEFAULT -1)'], '1st INT -1; '],
    [[BASE, 'SET STATEMENT lock_wait_timeout=1 FOR ALTER TABLE shop.t DROP a, DROP b'], 'id! INT; id'],
    [['CREATE TABLE t (a int KEY)', 'DROP TEMPORARY TABLE t', 'DROP INDEX `PRIMARY` ON t'], 'a! INT; '],
    [[BASE, 'CREATE TABLE _t_new (z int)', 'RENAME TABLE t TO _t_old, _t_new TO t'], 'z INT; '],
    [[BASE, 'DROP DATABASE shop'], undefined],
  ])('applies %j', (statements, expected) => {
    expect(tableAfter(...statements)).toBe(expected)
  })

  it('records no statement about accounts, and names the table of a change that was logged as a statement', () => {
    const apply = (sql: string) => applyStatement(new Catalog('latin1', 1), sql, 'shop')
    for (const sql of ["CREATE USER a IDENTIFIED BY 'secret'", "GRANT ALL ON *.* TO a IDENTIFIED BY 'secret'"])
      expect(apply(sql)).toEqual({ changes: [] })
    for (const sql of [
      'INSERT IGNORE INTO T VALUES (1)',
      '/* c */ delete from Shop.t',
      "LOAD DATA INFILE 'f' INTO TABLE t",
    ])
      expect(apply(sql).modified).toEqual(ID)
  })
})

describe('positions', () => {
  const uuid = '3e11fa47-71ca-11e1-9e33-c80aa9429562'

  it('merges the ranges of a GTID set, and rejects an invalid one', () => {
    const set = GtidSet.parse(`${uuid.toUpperCase()}:1-3:5,\n${uuid}:9-12`)
    set.add({ source: uuid, sequence: 4, text: `${uuid}:4` })
    expect(String(set)).toBe(`${uuid}:1-5:9-12`)
    expect([`${uuid}:2-5`, `${uuid}:5-9`].map((text) => set.includes(GtidSet.parse(text)))).toEqual([true, false])
    expect(() => GtidSet.parse("0-1-1'; DROP")).toThrow('is not a valid GTID set')
  })

  it.each([
    [{ file: 'b.999999', pos: 900 }, { file: 'b.1000000', pos: 4 }, true],
    [{ pos: 100 }, { pos: 100, event: 2 }, true],
    [{ pos: 100, event: 1 }, { pos: 100, event: 3 }, false],
    [{ gtids: `${uuid}:1-5` }, { gtids: `${uuid}:1-5` }, false],
    [{ gtids: `${uuid}:1-5`, snapshot: 'INITIAL' }, { gtids: `${uuid}:1-5` }, true],
    [{ gtids: '0-1-5', pos: 900 }, { gtids: '0-2-6', pos: 4 }, true],
  ])('decides whether the history record at %j precedes the offset %j', (record, offset, expected) => {
    const parse = (fields: object) => parseBinlogOffset({ file: 'b.000001', pos: 4, ...fields })
    expect(precedes(parse(record), parse(offset))).toBe(expected)
  })
})
