import { json, string, topic } from '@ottla/client'
import {
  type FixedKeyProcessor,
  type FixedKeyProcessorContext,
  type FixedKeyRecord,
  StreamsBuilder,
  type Topology,
  type WindowStore,
  windowStore,
} from '@ottla/streams'
import { eventTime, type Timed } from '../event-time.ts'

export interface Charge extends Timed {
  readonly amount: number
}

/** A summary of a card's charges in the minute up to `at`. */
export interface Alert extends Timed {
  readonly charges: number
  readonly total: number
}

/** Both topics are keyed by card. */
export const charges = topic('charges', { key: string(), value: json<Charge>() })
export const fraudAlerts = topic('fraud-alerts', { key: string(), value: json<Alert>() })

export const topics = [charges, fraudAlerts]
export const stores = ['recent-charges']

const PERIOD_MS = 60_000
const CHARGES_MAX = 3

class VelocityCheck implements FixedKeyProcessor<string, Charge, Alert> {
  #context!: FixedKeyProcessorContext<string, Alert>
  #amounts!: WindowStore<string, number>

  init(context: FixedKeyProcessorContext<string, Alert>): void {
    this.#context = context
    this.#amounts = context.getStateStore('recent-charges')
  }

  process(record: FixedKeyRecord<string, Charge>) {
    const { key: card, value: charge, timestamp } = record
    this.#amounts.put(card, charge.amount, timestamp)
    const recent = [...this.#amounts.fetch(card, timestamp - PERIOD_MS + 1, timestamp)]
    if (recent.length <= CHARGES_MAX) return
    const total = recent.reduce((sum, [, amount]) => sum + amount, 0)
    return this.#context.forward(record.withValue({ at: charge.at, charges: recent.length, total }))
  }
}

export function topology(): Topology {
  const amounts = windowStore('recent-charges', {
    key: string(),
    value: json<number>(),
    size: PERIOD_MS,
    retention: '10m',
    hasDuplicates: true,
  })
  const builder = new StreamsBuilder()
  builder
    .stream(charges, { timestamps: eventTime, tombstones: 'skip' })
    .filter((charge, card) => card !== null && typeof charge.amount === 'number')
    .processValues(() => new VelocityCheck(), { stores: [amounts] })
    .to(fraudAlerts)
  return builder.build()
}
