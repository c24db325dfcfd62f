import { json, string, topic } from '@ottla/client'
import { JoinWindows, StreamsBuilder, type Topology } from '@ottla/streams'
import { eventTime, type Timed } from '../event-time.ts'

export interface Order extends Timed {
  readonly total: number
}

export interface Payment extends Timed {
  readonly amount: number
}

export interface Outcome {
  readonly total: number
  /** The amount paid, or null if no payment arrived in time. */
  readonly paid: number | null
}

/** All topics are keyed by order id. */
export const orders = topic('orders', { key: string(), value: json<Order>() })
export const payments = topic('payments', { key: string(), value: json<Payment>() })
export const paidOrders = topic('paid-orders', { key: string(), value: json<Outcome>() })
export const unpaidOrders = topic('unpaid-orders', { key: string(), value: json<Outcome>() })

export const topics = [orders, payments, paidOrders, unpaidOrders]
export const stores = []
/** After this time without input, time follows the clock. The alert for the day's last order then needs no later record. */
export const quietTime = '10s'

export function topology(): Topology {
  const builder = new StreamsBuilder()
  // A payment counts if it was made up to 15 minutes after its order. It may arrive 5 minutes late.
  const window = JoinWindows.ofTimeDifferenceAndGrace('15m', '5m').before(0)
  const outcomes = builder
    .stream(orders, { timestamps: eventTime, tombstones: 'skip' })
    .leftJoin(
      builder.stream(payments, { timestamps: eventTime, tombstones: 'skip' }),
      (order, payment) => ({ total: order.total, paid: payment?.amount ?? null }),
      window,
      { store: 'waiting' },
    )
    .split()
    .branch(({ paid }) => paid !== null, { name: 'paid' })
    .defaultBranch({ name: 'unpaid' })
  outcomes.paid.to(paidOrders)
  outcomes.unpaid.to(unpaidOrders)
  return builder.build()
}
