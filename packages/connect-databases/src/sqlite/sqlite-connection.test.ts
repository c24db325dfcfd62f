import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest'
import { parseJdbcUrl } from '../jdbc/jdbc-url.ts'
import { isMissing } from '../testing/test-database.ts'
import { sqlite } from './sqlite-dialect.ts'

describe.skipIf(isMissing('SQLite'))('SQLite', () => {
  let directory: string
  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), 'ottla-sqlite-'))
    return () => rmSync(directory, { recursive: true })
  })

  async function open(file = 'shop', mayCreate = true) {
    const connection = await sqlite.connect({
      ...parseJdbcUrl(`jdbc:sqlite:${join(directory, file)}?busy_timeout=40`),
      user: '',
      password: '',
      mayCreate,
    })
    onTestFinished(() => connection.close())
    return Object.assign(connection, { run: (...all: string[]) => connection.write(all.map((sql) => ({ sql }))) })
  }

  it('derives the types of columns from their declarations, and those of expressions from their values', async () => {
    const connection = await open()
    await connection.run(
      'CREATE TABLE t (a integer, b bool NOT NULL, c decimal(5), d numeric, e, PRIMARY KEY (a, b))',
      'CREATE TABLE u (a int PRIMARY KEY, b integer)',
    )
    const plain = { isNullable: true, isAutoIncrement: false }
    expect(await connection.describe({ name: 't' })).toMatchObject([
      plain,
      { kind: 'boolean', isNullable: false },
      { precision: 5, scale: 0, isNumeric: false },
      { isNumeric: true },
      { kind: 'string' },
    ])
    expect(await connection.describe({ name: 'u' })).toMatchObject([plain, plain])
    const { columns } = await connection.openCursor(
      "SELECT x'', '', 0.5, 1, NULL UNION ALL SELECT '', 0.5, 1, NULL, NULL",
    )
    expect(columns).toMatchObject(['bytes', 'string', 'float64', 'int64', 'string'].map((kind) => ({ ...plain, kind })))
  })

  it('creates a file only if it may, and classifies its failures', async () => {
    await expect(open('shop', false)).rejects.toMatchObject({ kind: 'other' })
    await expect(open('missing/shop')).rejects.toMatchObject({ kind: 'other' })
    const connection = await open()
    await connection.run('CREATE TABLE t (a NOT NULL)')
    await expect(connection.run('wrong')).rejects.toMatchObject({ kind: 'other' })
    await expect(connection.run('INSERT OR ROLLBACK INTO t VALUES (NULL)')).rejects.toMatchObject({ kind: 'row' })
    await connection.run('PRAGMA main.locking_mode = EXCLUSIVE', 'INSERT INTO t VALUES (1)')
    await expect((await open()).run('DELETE FROM t')).rejects.toMatchObject({ kind: 'transient', code: 'SQLITE_BUSY' })
    await connection.close()
    await expect(connection.listTables()).rejects.toMatchObject({ kind: 'transient' })
  })
})
