import assert from 'node:assert/strict'
import type { Client } from '@ottla/client'
import { type DatabaseServer, startPostgres } from '@ottla/connect-databases/testing'
import { runProgram } from '@ottla/rig'
import { readCommittedValues } from './committed-values.ts'

const FIRST_ROWS = 1000
const DIGEST = `SELECT count(*), md5(string_agg(to_jsonb(i)::text, '' ORDER BY id)) FROM invoices i`

/** A PostgreSQL table that keeps changing, and the copy that `ottla sync` makes of it. */
export class SyncedTable {
  static readonly TASK_COUNT = 2
  roundCount = 0
  readonly #postgres: DatabaseServer

  static async launch(): Promise<SyncedTable> {
    return new SyncedTable(await startPostgres())
  }

  private constructor(postgres: DatabaseServer) {
    this.#postgres = postgres
  }

  async create(file: string, bootstrap: string, workerId: string): Promise<void> {
    const { sql, user, password, port } = this.#postgres
    for (const name of ['shop', 'copy']) await sql('postgres', `CREATE DATABASE ${name}`)
    await sql(
      'shop',
      `CREATE TABLE invoices (id int PRIMARY KEY, round int, total numeric(9, 2), sent timestamptz);
      INSERT INTO invoices SELECT -n, 0, n / 7.0, now() FROM generate_series(1, ${FIRST_ROWS}) n`,
    )
    const server = `postgresql://${user}:${password}@127.0.0.1:${port}`
    const places = [
      '--from',
      `${server}/shop`,
      '--to',
      `${server}/copy`,
      '-b',
      bootstrap,
      '--url',
      `http://${workerId}`,
    ]
    const { code, stderr } = await runProgram(process.execPath, [file, 'sync', 'create', 'shop', ...places])
    assert.equal(code, 0, String(stderr))
  }

  /** A row changes at most once after its insert, so no later change hides a lost update or delete. */
  async writeRound(): Promise<void> {
    const round = this.roundCount + 1
    await this.#postgres.sql(
      'shop',
      `INSERT INTO invoices SELECT ${10 * round} + n, ${round}, n / 7.0 FROM generate_series(0, 9) n;
      UPDATE invoices SET sent = now() WHERE id = ${10 * round - 1}; DELETE FROM invoices WHERE id = ${10 * round - 2}`,
    )
    this.roundCount = round
  }

  async hasDelivered(round: number): Promise<boolean> {
    const hasRow = async (select: string) => (await this.#postgres.sql('copy', select)).length > 0
    return (
      (await hasRow("SELECT 1 FROM pg_tables WHERE tablename = 'invoices'")) &&
      hasRow(`SELECT 1 FROM invoices WHERE round = ${round}`)
    )
  }

  async isComplete(): Promise<boolean> {
    return String(await this.#postgres.sql('copy', DIGEST)) === String(await this.#postgres.sql('shop', DIGEST))
  }

  async checkReadOnce(client: Client): Promise<void> {
    type Event = { payload: { op: string; after: { id: number } } }
    const events = await readCommittedValues<Event>(client, 'sync.shop.public.invoices', [0])
    const reads = events.filter(({ payload }) => payload.op === 'r' && payload.after.id < 0)
    assert.equal(reads.length, FIRST_ROWS, 'the sync must read each of its first rows once')
  }

  stop(): Promise<void> {
    return this.#postgres.stop()
  }
}
