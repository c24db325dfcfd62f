import { BadRecordError, string, topic } from '@ottla/client'
import type { Clock } from '@ottla/platform'
import type { SeededRandom } from '@ottla/platform/simulated'
import { type CallInput, StreamsBuilder, TimeWindows, type Topology } from '@ottla/streams'
import type { InputRecord } from './streams-input.ts'

export const processorInputs = ['orders', 'payments'] as const
export const processorOutputs = ['converted', 'audited', 'sums', 'reminders', 'expired', 'dead'] as const
export type ProcessorInput = Readonly<Record<(typeof processorInputs)[number], readonly InputRecord[]>>

const WINDOW_MS = 50
const PAY_WITHIN_MS = 30
const GROUP_COUNT = 3
const text = { key: string(), value: string() }

/** The service rejects these payments, and a step after a store the others. */
const isInconvertible = (id: string) => Number(id) % 23 === 7
const failsAudit = (id: string) => Number(id) % 41 === 5
const groupOf = (id: string) => String(Number(id) % GROUP_COUNT)

/** The service that the instances call. */
export interface Service {
  readonly random: SeededRandom
  readonly batchSize: number
  readonly concurrency: number
  isAway: boolean
}

/** Builds a topology with calls, timers and dead letters. A payment's value is a unique number, apart from its copies. */
export function processorProgram(service: Service, onEvent: () => Promise<void> | undefined, clock: Clock): Topology {
  const builder = new StreamsBuilder({ defaults: text })
  const [orders, payments] = processorInputs.map((name) => builder.stream(topic(name, text)))
  const { random, batchSize, concurrency } = service
  const convert = async (records: readonly CallInput<string, string>[]) => {
    await clock.sleep(random.chance(0.01) ? 3000 : random.between([0, 40]))
    if (service.isAway) throw Object.assign(new Error('connect ECONNREFUSED'), { code: 'ECONNREFUSED' })
    if (random.chance(0.01)) throw new Error('the service has failed for an unknown reason')
    if (records.some(({ value }) => isInconvertible(value))) throw new BadRecordError('unknown currency')
    return records.map(({ value }) => value)
  }
  const audit = async (id: string) => {
    await onEvent()
    if (service.isAway && Number(id) % 5 === 0) throw Object.assign(new Error('ECONNRESET'), { code: 'ECONNRESET' })
    if (failsAudit(id)) throw new BadRecordError('the audit has failed')
    return id
  }

  const paid = payments!.deduplicate((id) => id, { within: '1d', store: 'seen' })
  const converted = paid.callInBatches(convert, { name: 'convert', batchSize, concurrency, timeout: '1s' })
  converted.to('converted')
  paid.mapValues(audit).to('audited')
  converted
    .groupBy((_, id) => groupOf(id))
    .windowedBy(TimeWindows.ofSizeWithNoGrace(WINDOW_MS))
    .emitStrategy('onWindowClose')
    .aggregate(
      () => '0',
      (_group, id, sum) => String(Number(sum) + Number(id)),
      { store: 'sums' },
    )
    .toStream(({ key, window }) => `${key}@${window.startMs}`)
    .to('sums', text)
  orders!.unmatched(paid, { within: PAY_WITHIN_MS, store: 'unpaid' }).to('reminders')
  orders!
    .expire({ after: PAY_WITHIN_MS, store: 'open' })
    .filter((value) => value === null)
    .mapValues(() => 'expired')
    .to('expired')
  return builder.build()
}

/** Draws orders one millisecond apart. Most are paid, some too late, and some payments are sent twice. */
export function drawProcessorInput(random: SeededRandom, count: number, startMs: number): ProcessorInput {
  const orders = Array.from({ length: count }, (_, id) => ({
    key: `order-${id}`,
    value: `${id}`,
    timestampMs: startMs + id,
  }))
  const payments = orders
    .filter(() => random.chance(0.8))
    .map((order) => ({ ...order, timestampMs: order.timestampMs + random.integer(PAY_WITHIN_MS + 10) }))
    // A record that is set aside leaves no trace, so each copy of it would be a dead letter too.
    .flatMap((one) =>
      random.chance(0.2) && !failsAudit(one.value) ? [one, { ...one, timestampMs: one.timestampMs + 3 }] : one,
    )
  return { orders, payments: payments.sort((a, b) => a.timestampMs - b.timestampMs) }
}

/** Returns the right records of each output as `KEY VALUE`, sorted. It uses nothing from the product. */
export function computeProcessorResults({ orders, payments }: ProcessorInput): Record<string, string[]> {
  const firsts = payments.filter((one, index) => payments.findIndex(({ value }) => value === one.value) === index)
  const paid = firsts.filter(({ value }) => !failsAudit(value!))
  const converted = paid.filter(({ value }) => !isInconvertible(value!))
  const sums = new Map<string, number>()
  for (const { value, timestampMs } of converted) {
    const key = `${groupOf(value!)}@${timestampMs - (timestampMs % WINDOW_MS)}`
    sums.set(key, (sums.get(key) ?? 0) + Number(value))
  }
  const isPaid = (order: InputRecord) =>
    paid.some(({ key, timestampMs }) => key === order.key && timestampMs - order.timestampMs <= PAY_WITHIN_MS)
  const linesOf = (records: readonly InputRecord[]) => records.map(({ key, value }) => `${key} ${value}`).sort()
  return {
    converted: linesOf(converted),
    audited: linesOf(paid),
    sums: [...sums].map(([key, sum]) => `${key} ${sum}`).sort(),
    reminders: linesOf(orders.filter((order) => !isPaid(order))),
    expired: orders.map(({ key }) => `${key} expired`).sort(),
    dead: linesOf(firsts.filter((one) => !converted.includes(one))),
  }
}
