import { json, string } from '@ottla/client'
import { StreamsBuilder, TimeWindows } from '@ottla/streams'
import { customers, orders, type Payment, payments } from './schema.ts'

export function buildTopology(version: string, rateOf: (currency: string, signal: AbortSignal) => Promise<number>) {
  const builder = new StreamsBuilder({ defaults: { key: string(), value: json() } })
  const toEuros = async (payment: Payment, _order: string, { signal }: { signal: AbortSignal }) => ({
    customer: payment.customer,
    cents: Math.round(payment.cents * (await rateOf(payment.currency, signal))),
  })
  // The repartitions let the inputs gain partitions, and their producers use any partitioner.
  const paid = builder
    .stream(payments)
    .repartition({ name: 'payments' })
    .deduplicate(({ id }) => id, { within: '1d', store: 'seen' })
  const placed = builder.stream(orders).repartition({ name: 'orders' })
  placed.unmatched(paid, { within: '30m', store: 'unpaid' }).to(`reminders-${version}`)
  paid
    .call(toEuros, { name: 'convert', concurrency: 64, timeout: '5s' })
    .leftJoin(
      builder.globalTable(customers, { store: 'customers' }),
      (_order, { customer }) => customer,
      ({ cents }, customer) => ({ cents, region: customer?.region ?? 'unknown' }),
    )
    .groupBy((_order, { region }) => region, { name: 'region' })
    .windowedBy(TimeWindows.ofSizeAndGrace('1h', '5m'))
    .emitStrategy('onWindowClose')
    .aggregate(
      () => 0,
      (_region, { cents }, sum) => sum + cents,
      { store: 'totals', retention: '90d' },
    )
    .toStream(({ key, window }) => `${key} ${new Date(window.startMs).toISOString()}`)
    .to(`totals-${version}`)
  return builder.build()
}
