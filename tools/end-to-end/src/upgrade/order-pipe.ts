import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { ConnectProcess } from '@ottla/rig'
import { OrderLedger } from './order-ledger.ts'

const optionalString = { type: 'STRING', isOptional: true }
const orderFields = {
  customer: { type: 'STRING' },
  id: { type: 'INT64' },
  placedAt: { type: 'INT64', name: 'org.apache.kafka.connect.data.Timestamp', version: 1 },
  cents: { type: 'INT64' },
  coupon: optionalString,
}

/** The connectors around the Streams application: JSON files to `orders`, and `totals` to a file. Both topics hold Avro. */
export class OrderPipe {
  readonly ledger = new OrderLedger()
  readonly #folder: string
  readonly #output: string
  readonly #converter: Readonly<Record<string, string>>

  constructor(folder: string, registryUrls: readonly string[]) {
    this.#folder = folder
    this.#output = join(folder, 'totals.out')
    this.#converter = {
      'value.converter': 'io.confluent.connect.avro.AvroConverter',
      'value.converter.schema.registry.url': registryUrls.join(),
    }
    for (const name of ['in', 'done', 'bad']) mkdirSync(join(folder, name))
    writeFileSync(this.#output, '')
  }

  async create(worker: ConnectProcess): Promise<void> {
    await this.#putSource(worker, orderFields)
    await worker.put('totals-sink', {
      ...this.#converter,
      'connector.class': 'FileStreamSink',
      file: this.#output,
      topics: 'totals',
      'consumer.override.isolation.level': 'read_committed',
      transforms: 'millis',
      'transforms.millis.type': 'org.apache.kafka.connect.transforms.TimestampConverter$Value',
      'transforms.millis.field': 'placedAt',
      'transforms.millis.target.type': 'unix',
    })
  }

  addChannelField(worker: ConnectProcess): Promise<void> {
    return this.#putSource(worker, { ...orderFields, channel: optionalString })
  }

  append(count: number): void {
    const path = join(this.#folder, 'in', `${this.ledger.count}`.padStart(9, '0'))
    writeFileSync(path, Array.from({ length: count }, () => `${this.ledger.next()}\n`).join(''))
    renameSync(path, `${path}.json`)
  }

  /** Returns whether the sink has the totals of the first `count` orders. Throws if a total is wrong or repeated. */
  hasDelivered(count: number): boolean {
    return this.ledger.countMissing(this.#readCompleteLines(), count) === 0
  }

  countBacklog(): number {
    return this.ledger.count - this.#readCompleteLines().length
  }

  #readCompleteLines(): string[] {
    return readFileSync(this.#output, 'utf8').split('\n').slice(0, -1)
  }

  #putSource(worker: ConnectProcess, fieldSchemas: object): Promise<void> {
    return worker.put('orders-source', {
      ...this.#converter,
      'connector.class': 'SpoolDirJsonSourceConnector',
      topic: 'orders',
      'input.path': join(this.#folder, 'in'),
      'finished.path': join(this.#folder, 'done'),
      'error.path': join(this.#folder, 'bad'),
      'input.file.pattern': '.*\\.json',
      // The key keeps a customer's orders in sequence, which makes the running totals predictable.
      'key.schema': JSON.stringify({ type: 'STRUCT', fieldSchemas: { customer: orderFields.customer } }),
      'value.schema': JSON.stringify({ name: 'Order', type: 'STRUCT', fieldSchemas }),
    })
  }
}
