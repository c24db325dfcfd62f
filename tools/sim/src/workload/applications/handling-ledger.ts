import { demand } from '../../checkers/violation.ts'

/** A delivered record. Its `id` stays the same in retry and dead letter topics. */
export interface Order {
  readonly topic: string
  readonly partition: number
  readonly offset: number
  readonly key: string
  readonly id: string
}

export const partitionOf = ({ topic, partition }: Pick<Order, 'topic' | 'partition'>) => `${topic}-${partition}`
export const positionOf = (order: Order) => `${partitionOf(order)}@${order.offset}`

/** One call of a handler or a loop body. */
export interface Call {
  readonly member: object
  readonly orders: readonly Order[]
  readonly orderedBy: 'partition' | 'key' | 'nothing'
}

/** Records the handler calls of all members, and checks that they neither overlap nor repeat without a reason. */
export class HandlingLedger {
  readonly handledIds = new Set<string>()
  readonly calls = new Set<Call>()
  readonly #hasFaults: boolean
  readonly #records = new Map<string, { readonly order: Order; isHandled: boolean; mayRepeat: boolean }>()

  constructor(hasFaults: boolean) {
    this.#hasFaults = hasFaults
  }

  begin(call: Call): void {
    for (const order of call.orders) {
      const position = positionOf(order)
      for (const other of this.calls) {
        const rival = other.orders.find((one) => this.#conflicts(call, order, other.member, one))
        demand(rival === undefined, () => `${position} was delivered while ${positionOf(rival!)} was being handled`)
      }
      const known = this.#records.get(position)
      const isHandled = known?.isHandled === true
      demand(this.#hasFaults || !isHandled || known.mayRepeat, () => `${position} was repeated without a fault`)
      // Another attempt after a failure does not use up the allowance.
      this.#records.set(position, { order, isHandled: false, mayRepeat: !isHandled && known?.mayRepeat === true })
    }
    this.calls.add(call)
  }

  end(call: Call, isHandled: boolean): void {
    if (!this.calls.delete(call) || !isHandled) return
    for (const order of call.orders) {
      this.#records.get(positionOf(order))!.isHandled = true
      this.handledIds.add(order.id)
    }
  }

  /** Allows one more delivery of the matching records. */
  allowRepeats(matches: (order: Order) => boolean): void {
    for (const record of this.#records.values()) record.mayRepeat ||= matches(record.order)
  }

  /** Returns the highest offset to which a member can seek without skipping a record. */
  findFirstUnhandled(partition: Pick<Order, 'topic' | 'partition'>): number {
    let offset = 0
    while (this.#records.get(`${partitionOf(partition)}@${offset}`)?.isHandled) offset += 1
    return offset
  }

  #conflicts({ member, orderedBy }: Call, order: Order, otherMember: object, other: Order): boolean {
    if (orderedBy === 'nothing' || partitionOf(order) !== partitionOf(other)) return false
    if (member !== otherMember) return !this.#hasFaults
    return orderedBy === 'partition' || order.key === other.key
  }
}
