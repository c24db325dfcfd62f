import type { WrittenRecord } from '@ottla/streams/testing'
import { describe, expect, it } from 'vitest'
import { defineScalarFunction } from '../functions/user/define.ts'
import { splitStatements } from '../syntax/split.ts'
import { MemoryCluster } from '../testing/memory-cluster.ts'
import { SqlTestDriver } from '../testing/sql-test-driver.ts'
import { type RunningQuery, StatementRunner } from '../testing/statement-runner.ts'

const TABLES = ['accounts', 'branches', 'limits']
  .map(
    (name) => `CREATE TABLE ${name} (id INT PRIMARY KEY, balance INT)
      WITH (KAFKA_TOPIC='${name}', FORMAT='JSON', PARTITIONS=1);`,
  )
  .join('')

/** Returns a driver whose function `FEE` adds `fee.amount`, which stands for a change of its code. */
async function createDriver() {
  const fee = { amount: 0 }
  const run = (balance: number) => balance + fee.amount
  const functions = [defineScalarFunction({ name: 'FEE', parameters: ['balance INT'], returns: 'INT', run })]
  const sql = new SqlTestDriver({ functions })
  await sql.execute(TABLES)
  await sql.insert('BRANCHES', { ID: 1, BALANCE: 0 }, { ID: 20, BALANCE: 0 })
  await sql.insert('LIMITS', { ID: 1, BALANCE: 0 })
  return { sql, fee }
}

describe('a function whose result has changed', () => {
  const joined = 'FROM accounts a LEFT JOIN branches b ON a.id = b.id AND FEE(a.balance) > 10'
  it.each([
    ['a filter', 'SELECT id, balance n FROM accounts WHERE FEE(balance) > 10'],
    ['a filter in a subquery', 'SELECT * FROM (SELECT id, balance n FROM accounts WHERE FEE(balance) > 10)'],
    ['two filters', 'SELECT * FROM (SELECT id, balance n FROM accounts WHERE FEE(balance) > 10) WHERE n > 0'],
    [
      'a filter of a computed column',
      'SELECT n k, COUNT(*) n FROM (SELECT id, FEE(balance) n FROM accounts) WHERE n > 0 GROUP BY n',
    ],
    ['WHERE of an aggregate', 'SELECT balance, COUNT(*) n FROM accounts WHERE FEE(balance) > 10 GROUP BY balance'],
    ['GROUP BY', 'SELECT FEE(balance) k, COUNT(*) n FROM accounts GROUP BY FEE(balance)'],
    ['an argument of an aggregate', 'SELECT balance, SUM(FEE(balance)) n FROM accounts GROUP BY balance'],
    ['HAVING', 'SELECT balance, COUNT(*) n FROM accounts GROUP BY balance HAVING FEE(SUM(balance)) > 10'],
    [
      'the order of a ranking',
      'SELECT id, balance n FROM accounts QUALIFY ROW_NUMBER() OVER (PARTITION BY id ORDER BY FEE(balance)) = 1',
    ],
    [
      'the partition of a ranking',
      'SELECT FEE(id) k, balance n FROM accounts QUALIFY ROW_NUMBER() OVER (PARTITION BY FEE(id) ORDER BY balance) = 1',
    ],
    ['the condition of a left join', `SELECT a.balance, COUNT(b.id) n ${joined} GROUP BY a.balance`],
    ['a filter after a left join', `SELECT a.id, a.balance n ${joined} WHERE b.id IS NOT NULL`],
    [
      'a join before a join',
      `SELECT a.balance, COUNT(b.id) n ${joined} JOIN limits l ON a.id = l.id GROUP BY a.balance`,
    ],
  ])('retracts what it emitted in %s', async (_, select) => {
    const { sql, fee } = await createDriver()
    await sql.execute(`CREATE TABLE result AS ${select};`)
    await sql.insert('ACCOUNTS', { ID: 1, BALANCE: 20 })
    expect(await sql.query('SELECT n FROM result')).toHaveLength(1)
    fee.amount = -15
    await sql.delete('ACCOUNTS', { ID: 1 })
    const inTopic = new Map((await sql.read('RESULT')).map(({ key, value }) => [JSON.stringify(key), value]))
    const rows = [...inTopic.values(), ...(await sql.query('SELECT n FROM result'))]
    expect(rows.filter((row) => Number(row?.N ?? 0) !== 0)).toEqual([])
  })

  it('ends the subscription of the old foreign key', async () => {
    const { sql, fee } = await createDriver()
    await sql.execute(
      'CREATE TABLE result AS SELECT a.id, b.id branch FROM accounts a JOIN branches b ON FEE(a.balance) = b.id;',
    )
    await sql.insert('ACCOUNTS', { ID: 1, BALANCE: 20 })
    fee.amount = -19
    await sql.insert('ACCOUNTS', { ID: 1, BALANCE: 20 })
    await sql.insert('BRANCHES', { ID: 20, BALANCE: 7 })
    expect(await sql.query('SELECT branch FROM result')).toEqual([{ BRANCH: 1 }])
  })

  it('gives a pull query the values of the topic', async () => {
    const { sql } = await createDriver()
    await sql.execute('CREATE TABLE result AS SELECT balance, COUNT(*) n, UUID() tag FROM accounts GROUP BY balance;')
    await sql.insert('ACCOUNTS', { ID: 1, BALANCE: 20 })
    expect(await sql.query('SELECT n, tag FROM result')).toEqual((await sql.read('RESULT')).map(({ value }) => value))
  })

  it('reports no delete for a row that was never emitted', async () => {
    const { sql } = await createDriver()
    const select = 'SELECT id, balance FROM accounts WHERE FEE(balance) > 10'
    await sql.execute(`CREATE TABLE result AS ${select};`)
    await sql.insert('ACCOUNTS', { ID: 1, BALANCE: 5 })
    expect([await sql.read('RESULT'), await sql.query(`${select} EMIT CHANGES`)]).toEqual([[], []])
  })
})

describe('CREATE OR REPLACE', () => {
  /** Runs each version of a table with the state of the one before, and returns the values that each one emits. */
  async function runVersions(...versions: [select: string, balance: number | null][]) {
    const runner = new StatementRunner(new MemoryCluster())
    const execute = async (text: string) => {
      for (const source of splitStatements(text)) await runner.run(runner.parse(source), source.text)
    }
    await execute(TABLES)
    const emitted: (string | null)[][] = []
    let previous: RunningQuery | undefined
    for (const [select, balance] of versions) {
      await execute(`CREATE OR REPLACE TABLE result AS ${select};`)
      const running = runner.start(runner.catalog.creatorOf('RESULT')!)
      ;(running.driver.written as WrittenRecord[]).push(...(previous?.driver.written ?? []))
      await running.driver.restart()
      const value = balance === null ? null : Buffer.from(JSON.stringify({ balance }))
      const records = await running.process({
        topic: 'accounts',
        key: Buffer.from('1'),
        value,
        timestamp: 0,
        headers: [],
      })
      emitted.push(records.map((record) => record.value && Buffer.from(record.value).toString()))
      previous = running
    }
    return emitted
  }

  it('deletes a row that passed the old WHERE', async () => {
    const above = (limit: number) => `SELECT id, balance FROM accounts WHERE balance > ${limit}`
    expect(await runVersions([above(0), 5], [above(10), null])).toEqual([['{"BALANCE":5}'], [null]])
  })

  const sums = 'SELECT id, SUM(balance) total FROM accounts GROUP BY id'
  it.each([sums, `${sums} HAVING SUM(balance) > 0`])('deletes a row of "%s" that fails a new HAVING', async (first) => {
    const large = `${sums} HAVING SUM(balance) > 10`
    expect(await runVersions([first, 5], [large, 6])).toEqual([['{"TOTAL":5}'], [null]])
  })

  it.each([
    ['WHERE balance > 10', 'WHERE balance > 0'],
    ['WHERE balance > 10', ''],
    ['', 'WHERE balance > 0'],
  ])('rejects a change from "%s" to "%s" before the aggregate of a table', async (...filters) => {
    const versions = filters.map((where): [string, number] => [
      `SELECT id, COUNT(*) n FROM accounts ${where} GROUP BY id`,
      5,
    ])
    await expect(runVersions(...versions)).rejects.toThrow('it aggregates a table')
  })
})
