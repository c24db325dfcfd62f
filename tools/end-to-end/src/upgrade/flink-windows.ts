import assert from 'node:assert/strict'
import { join } from 'node:path'
import { type Client, succeeded } from '@ottla/client'
import { freePorts, SqlProcess } from '@ottla/rig'
import { readCommittedValues } from './committed-values.ts'

const PARTITIONS = [0, 1, 2]
const SHOP_COUNT = 5
/** A round is one second of event time. A window has several, so that upgrades fall into open windows. */
const WINDOW_ROUNDS = 4
const STATEMENTS = `SET 'ksql.dialect'='flink';
  CREATE TABLE sales (shop STRING, sold TIMESTAMP(3), WATERMARK FOR sold AS sold - INTERVAL '1' SECOND)
    WITH ('connector'='kafka', 'topic'='sales', 'format'='json', 'scan.startup.mode'='earliest-offset');
  CREATE TABLE counts (ended TIMESTAMP(3), shop STRING, n BIGINT) WITH ('connector'='kafka', 'topic'='counts', 'format'='json');
  INSERT INTO counts SELECT window_end, shop, COUNT(*)
    FROM TABLE(TUMBLE(TABLE sales, DESCRIPTOR(sold), INTERVAL '${WINDOW_ROUNDS}' SECOND)) GROUP BY window_start, window_end, shop;`

interface Place {
  readonly bootstrap: string
  readonly folder: string
  readonly registryUrls: readonly string[]
}

/** Two SQL servers that count sales in windows, with a query in Flink's dialect. */
export class FlinkWindows {
  roundCount = 0
  readonly #client: Client
  readonly #place: Place
  readonly #servers: SqlProcess[] = []
  readonly #startMs = new Date().setUTCHours(-24, 0, 0, 0)
  #ports: number[] = []

  constructor(client: Client, place: Place) {
    this.#client = client
    this.#place = place
  }

  async start(program: string): Promise<void> {
    const topics = ['sales', 'counts'].map((name) => ({ name, partitions: PARTITIONS.length, replicationFactor: 3 }))
    succeeded(await this.#client.admin.topics.create(topics))
    this.#ports = await freePorts(2)
    for (const index of this.#ports.keys()) await this.run(index, program)
    await this.#servers[0]!.execute(STATEMENTS)
  }

  get url(): string {
    return this.#servers[0]!.url
  }

  /** Starts or replaces a server, by default with this build. */
  async run(index: number, program?: string): Promise<void> {
    await this.#servers[index]?.process.stop()
    const settings = {
      'bootstrap.servers': this.#place.bootstrap,
      listeners: `http://127.0.0.1:${this.#ports[index]}`,
      'state.dir': join(this.#place.folder, `sql-${index}`),
      'ksql.schema.registry.url': this.#place.registryUrls.join(),
      'processing.guarantee': 'exactly_once_v2',
      'replication.factor': 3,
      'ksql.internal.topic.replicas': 3,
    }
    this.#servers[index] = await SqlProcess.start(settings, [], program)
  }

  async writeRound(): Promise<void> {
    const sold = this.#formatTime(this.roundCount)
    const records = PARTITIONS.flatMap((partition) =>
      Array.from({ length: SHOP_COUNT }, (_, shop) => ({
        partition,
        value: JSON.stringify({ shop: `s${shop}`, sold }),
      })),
    )
    await this.#client.produce('sales', records)
    this.roundCount++
  }

  /** Returns whether all windows up to that of a round have their results. Throws if any result is wrong or repeated. */
  async hasDelivered(round: number): Promise<boolean> {
    type Count = { ended: string; shop: string; n: number }
    const counts = await readCommittedValues<Count>(this.#client, 'counts', PARTITIONS)
    assert.deepEqual(
      counts.filter(({ n }) => n !== WINDOW_ROUNDS * PARTITIONS.length),
      [],
    )
    assert.equal(new Set(counts.map(({ ended, shop }) => ended + shop)).size, counts.length, 'a window is repeated')
    const windowCount = Math.ceil(round / WINDOW_ROUNDS)
    const after = this.#formatTime(windowCount * WINDOW_ROUNDS + 1)
    return counts.filter(({ ended }) => ended < after).length === windowCount * SHOP_COUNT
  }

  async kill(): Promise<void> {
    await Promise.all(this.#servers.map((server) => server.process.kill()))
  }

  #formatTime(round: number): string {
    return new Date(this.#startMs + 1000 * round).toISOString().slice(0, 19).replace('T', ' ')
  }
}
