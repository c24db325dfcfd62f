import assert from 'node:assert/strict'
import { join } from 'node:path'
import { type DatabaseServer, startPostgres } from '@ottla/connect-databases/testing'
import { runProgram } from '@ottla/rig'
import { until } from '../cluster/topic.ts'

export interface ViewServers {
  readonly bootstrap: string
  readonly registryUrl: string
  readonly connectUrl: string
  readonly sqlUrl: string
}

const PASSWORD = 'secret'
const COUNTRIES = "(ARRAY['DE', 'FR', 'IT', 'PL'])"
const CUSTOMER_COUNT = 20
/** Each table has a row, because the queries take their columns from the schemas of its records. */
const TABLES = `CREATE TABLE customers (id bigint PRIMARY KEY, country text NOT NULL);
  CREATE TABLE orders (id bigint PRIMARY KEY, customer_id bigint NOT NULL);
  CREATE TABLE items (id bigint PRIMARY KEY, order_id bigint NOT NULL, amount numeric(9, 2) NOT NULL);
  INSERT INTO customers SELECT n, ${COUNTRIES}[1 + n % 4] FROM generate_series(1, ${CUSTOMER_COUNT}) n;
  INSERT INTO customers VALUES (0, 'rounds'); INSERT INTO orders VALUES (0, 0), (-1, 1); INSERT INTO items VALUES (0, -1, 2.5)`
const ANSWER = `SELECT country, count(*), sum(amount)::numeric(20, 2) FROM items JOIN orders ON orders.id = order_id
  JOIN customers ON customers.id = customer_id GROUP BY 1 ORDER BY 1`

/** The live view of 0.6.0's example, which consists of a capture, two queries and a sink, over changing tables. */
export class RevenueView {
  static readonly TASK_COUNT = 2
  roundCount = 0
  readonly #postgres: DatabaseServer
  readonly #document: string

  /** `root` is the workspace of the release, whose own kafka.yaml is applied. */
  static async launch(root: string): Promise<RevenueView> {
    return new RevenueView(await startPostgres(), join(root, 'examples/live-view/kafka.yaml'))
  }

  private constructor(postgres: DatabaseServer, document: string) {
    this.#postgres = postgres
    this.#document = document
  }

  async create(file: string, servers: ViewServers): Promise<void> {
    const { sql } = this.#postgres
    for (const name of ['shop', 'reports']) {
      await sql('postgres', `CREATE USER ${name} SUPERUSER PASSWORD '${PASSWORD}'`)
      await sql('postgres', `CREATE DATABASE ${name} OWNER ${name}`)
    }
    await sql('shop', TABLES)
    await this.#run(file, ['apply', this.#document, '--yes'], servers)
  }

  /** Each round also adds one item to the country `rounds`, which therefore counts them. */
  async writeRound(): Promise<void> {
    const round = this.roundCount + 1
    await this.#postgres.sql(
      'shop',
      `INSERT INTO orders VALUES (${round}, 1 + ${7 * round} % ${CUSTOMER_COUNT});
      INSERT INTO items SELECT ${10 * round} + n, ${round}, n / 7.0 FROM generate_series(1, 4) n;
      INSERT INTO items VALUES (${10 * round}, 0, 1); DELETE FROM items WHERE id = ${10 * round - 9};
      UPDATE customers SET country = ${COUNTRIES}[1 + ${round} % 3] WHERE id = 1 + ${round} % ${CUSTOMER_COUNT}`,
    )
    this.roundCount = round
  }

  async hasDelivered(round: number): Promise<boolean> {
    const hasRow = async (select: string) => (await this.#postgres.sql('reports', select)).length > 0
    return (
      (await hasRow("SELECT 1 FROM pg_tables WHERE tablename = 'revenue'")) &&
      hasRow(`SELECT 1 FROM revenue WHERE country = 'rounds' AND items >= ${round}`)
    )
  }

  /** Waits for PostgreSQL's own answer, and checks that the CLI at `file` has nothing to change. */
  async finish(file: string, servers: ViewServers): Promise<void> {
    const { sql } = this.#postgres
    const answer = String(await sql('shop', ANSWER))
    const select = 'SELECT country, items, total::numeric(20, 2) FROM revenue ORDER BY 1'
    await until('the view equals its query', async () => String(await sql('reports', select)) === answer)
    await this.#run(file, ['plan', this.#document, '--check'], servers)
  }

  stop(): Promise<void> {
    return this.#postgres.stop()
  }

  async #run(file: string, command: string[], servers: ViewServers): Promise<void> {
    const env: NodeJS.ProcessEnv = { ...process.env, OTTLA_REGISTRY: servers.registryUrl }
    for (const side of ['SOURCE', 'TARGET']) {
      env[`${side}_HOST`] = '127.0.0.1'
      env[`${side}_PORT`] = String(this.#postgres.port)
      env[`${side}_PASSWORD`] = PASSWORD
    }
    const places = ['-b', servers.bootstrap, '--connect-url', servers.connectUrl, '--sql-url', servers.sqlUrl]
    const { code, stdout, stderr } = await runProgram(process.execPath, [file, ...command, ...places], { env })
    assert.equal(code, 0, `${stdout}${stderr}`)
  }
}
