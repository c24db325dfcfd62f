import { assert, pushAll } from '@ottla/platform'

/** A lane accepts no more records while this many wait behind its held ones. */
const LANE_PARKED_MAX = 1_000
const PARKED_MAX = 10_000
const PARKED_BYTES_MAX = 64 * 1024 * 1024

/** How a caller's items relate to each other. An item is a record, or several until it is split. */
export interface Ordering<Item> {
  /** The items of a lane, such as a partition or a key, are called in order and never at once. Undefined is no lane. */
  laneOf(item: Item): unknown
  /**
   * Whether later items of a lane may pass a held one:
   *
   * - `other-keys`: those with another key, or without one
   * - `rehearsal`: none, but those can be called without an effect, for a comparison
   * - `none`
   */
  readonly passing: 'other-keys' | 'rehearsal' | 'none'
  keyOf(item: Item): string | undefined
  sizeOf(item: Item): number
  /** Returns an item for each record. */
  split?(item: Item): readonly Item[]
  /** Called when a lane starts or stops wanting more items. */
  onLaneOpen?(lane: unknown, isOpen: boolean): void
}

/** Items that were added together, and so may be passed to one call. */
export interface Batch<Item> {
  items: Item[]
  readonly lanes: readonly Lane<Item>[]
  isSplit: boolean
  isCandidate: boolean
  /** The number of items at the start among which one has made a call fail. */
  suspectCount: number
}

interface Lane<Item> {
  readonly id: unknown
  queue: Batch<Item>[]
  isBusy: boolean
  blocks: Map<unknown, Block<Item>> | undefined
  parkedCount: number
}

/** A held item, and the later ones that wait for it, grouped by their batches. */
export interface Block<Item> {
  readonly item: Item
  readonly lane: Lane<Item>
  readonly id: unknown
  parked: { readonly origin: Batch<Item>; items: Item[] }[]
}

/** Keeps the order of lanes and keys: it knows which batch may be called next, and which items wait behind held ones. */
export class CallOrder<Item> {
  readonly #ordering: Ordering<Item>
  readonly #lanes = new Map<unknown, Lane<Item>>()
  /** Includes every batch that is first in all its lanes, if those are free. */
  readonly #candidates: Batch<Item>[] = []
  /** The lane that became empty last stays in the map, because the next record is usually of the same partition. */
  #idleLane: Lane<Item> | undefined
  #queuedCount = 0
  #parkedCount = 0
  #parkedBytes = 0

  constructor(ordering: Ordering<Item>) {
    this.#ordering = ordering
  }

  /** The batches that have items left, including those that are being called. */
  get queuedCount(): number {
    return this.#queuedCount
  }

  get isFull(): boolean {
    return this.#parkedCount >= PARKED_MAX || this.#parkedBytes >= PARKED_BYTES_MAX
  }

  add(items: Item[]): void {
    const lanes = items.length === 1 ? [this.#laneOf(items[0]!)] : [...new Set(items.map((item) => this.#laneOf(item)))]
    const batch = { items, lanes, isSplit: false, isCandidate: true, suspectCount: 0 }
    for (const lane of lanes) {
      lane.queue.push(batch)
      this.#ordering.onLaneOpen?.(lane.id, false)
    }
    this.#queuedCount += 1
    this.#candidates.push(batch)
  }

  /** Returns a batch that may be called, without its items that must wait. Its lanes are busy until `release`. */
  take(): Batch<Item> | undefined {
    for (let batch = this.#candidates.shift(); batch !== undefined; batch = this.#candidates.shift()) {
      batch.isCandidate = false
      if (!isFirst(batch)) continue
      for (const lane of batch.lanes) {
        lane.isBusy = true
        if (lane.blocks?.size) this.#park(batch, lane)
      }
      if (batch.items.length > 0) return batch
      this.release(batch)
    }
    return undefined
  }

  /** Frees the lanes of a batch after a call. The items that it still has keep their position. */
  release(batch: Batch<Item>): void {
    const isEmpty = batch.items.length === 0
    if (isEmpty) this.#queuedCount -= 1
    for (const lane of batch.lanes) {
      if (isEmpty && lane.queue[0] === batch) lane.queue.shift()
      else if (isEmpty) lane.queue = lane.queue.filter((other) => other !== batch)
      this.#free(lane)
    }
  }

  split(batch: Batch<Item>): void {
    const { split } = this.#ordering
    if (!batch.isSplit && split !== undefined) batch.items = batch.items.flatMap((item) => split(item))
    batch.isSplit = true
  }

  /** Makes the later items that may not pass this item of a running batch wait, until `unblock`. */
  block(batch: Batch<Item>, item: Item): Block<Item> {
    const id = this.#laneIdOf(item)
    const lane = batch.lanes.length === 1 ? batch.lanes[0] : batch.lanes.find((one) => one.id === id)
    assert(lane !== undefined, 'an item has changed its lane')
    const block = { item, lane, id: this.#blockIdOf(item) ?? Symbol(), parked: [] }
    lane.blocks ??= new Map()
    lane.blocks.set(block.id, block)
    return block
  }

  /** Reserves the lane of a held item for a call, until `leave` or `unblock`. */
  enter({ lane }: Block<Item>): void {
    lane.isBusy = true
    this.#ordering.onLaneOpen?.(lane.id, false)
  }

  leave({ lane }: Block<Item>): void {
    this.#free(lane)
  }

  /** Puts the items that have waited at the front of the lane, which `enter` has reserved. */
  unblock(block: Block<Item>): void {
    this.#requeue(block)
    this.#free(block.lane)
  }

  /** Returns the waiting items that have no earlier unfinished item with their key. */
  listIndependent({ item, parked }: Block<Item>): Item[] {
    const keys = new Set([this.#ordering.keyOf(item)])
    return parked
      .flatMap(({ items }) => items)
      .filter((one) => {
        const key = this.#ordering.keyOf(one)
        return key === undefined || (!keys.has(key) && keys.add(key))
      })
  }

  /** Returns the items of all queues and blocks. */
  listItems(): Item[] {
    const lanes = [...this.#lanes.values()]
    const blocks = lanes.flatMap(({ blocks }) => [...(blocks?.values() ?? [])])
    const batches = new Set(lanes.flatMap(({ queue }) => queue))
    return [
      ...blocks.map(({ item }) => item),
      ...[...batches, ...blocks.flatMap(({ parked }) => parked)].flatMap(({ items }) => items),
    ]
  }

  /** Ends a block whose lane `enter` has not reserved. Call `remove` next. */
  abandon(block: Block<Item>): void {
    this.#requeue(block)
  }

  /** Removes and returns the matching items, except those of the `running` batches. */
  remove(matches: (item: Item) => boolean, running: ReadonlySet<Batch<Item>>): Item[] {
    const removed: Item[] = []
    const filter = (holder: { items: Item[] }) => {
      const before = removed.length
      holder.items = holder.items.filter((item) => !(matches(item) && removed.push(item)))
      return removed.slice(before)
    }
    const lanes = [...this.#lanes.values()]
    for (const batch of new Set(lanes.flatMap(({ queue }) => queue))) {
      if (running.has(batch) || filter(batch).length === 0) continue
      batch.suspectCount = 0
      if (batch.items.length === 0) this.#queuedCount -= 1
    }
    for (const lane of lanes) {
      for (const { parked } of lane.blocks?.values() ?? []) this.#count(lane, parked.flatMap(filter), -1)
      lane.queue = lane.queue.filter((batch) => batch.items.length > 0 || running.has(batch))
      if (!lane.isBusy) this.#free(lane)
    }
    return removed
  }

  #laneIdOf(item: Item): unknown {
    return this.#ordering.laneOf(item) ?? item
  }

  #laneOf(item: Item): Lane<Item> {
    const id = this.#laneIdOf(item)
    let lane = this.#lanes.get(id)
    if (lane === undefined) {
      lane = { id, queue: [], isBusy: false, blocks: undefined, parkedCount: 0 }
      this.#lanes.set(id, lane)
    }
    return lane
  }

  #blockIdOf(item: Item): unknown {
    return this.#ordering.passing === 'other-keys' ? this.#ordering.keyOf(item) : 'all'
  }

  #park(batch: Batch<Item>, lane: Lane<Item>): void {
    this.split(batch)
    const count = batch.items.length
    batch.items = batch.items.filter((item) => {
      const isOwn = batch.lanes.length === 1 || this.#laneIdOf(item) === lane.id
      const parked = isOwn ? lane.blocks!.get(this.#blockIdOf(item))?.parked : undefined
      if (parked === undefined) return true
      if (parked.at(-1)?.origin === batch) parked.at(-1)!.items.push(item)
      else parked.push({ origin: batch, items: [item] })
      this.#count(lane, [item], 1)
      return false
    })
    if (batch.items.length < count) batch.suspectCount = 0
  }

  #requeue({ lane, id, parked }: Block<Item>): void {
    lane.blocks!.delete(id)
    const queue: Batch<Item>[] = parked
      .filter(({ items }) => items.length > 0)
      .map(({ items }) => ({ items, lanes: [lane], isSplit: true, isCandidate: false, suspectCount: 0 }))
    for (const { items } of queue) this.#count(lane, items, -1)
    this.#queuedCount += queue.length
    pushAll(queue, lane.queue)
    lane.queue = queue
  }

  #count(lane: Lane<Item>, items: readonly Item[], sign: 1 | -1): void {
    lane.parkedCount += sign * items.length
    this.#parkedCount += sign * items.length
    for (const item of items) this.#parkedBytes += sign * this.#ordering.sizeOf(item)
  }

  #free(lane: Lane<Item>): void {
    lane.isBusy = false
    const first = lane.queue[0]
    if (first !== undefined) {
      if (!first.isCandidate) this.#candidates.push(first)
      first.isCandidate = true
      return
    }
    if (!lane.blocks?.size && lane !== this.#idleLane) {
      const idle = this.#idleLane
      const isUnused = idle !== undefined && idle.queue.length === 0 && !idle.blocks?.size
      if (isUnused && this.#lanes.get(idle.id) === idle) this.#lanes.delete(idle.id)
      this.#idleLane = lane
    }
    if (lane.parkedCount < LANE_PARKED_MAX) this.#ordering.onLaneOpen?.(lane.id, true)
  }
}

function isFirst<Item>(batch: Batch<Item>): boolean {
  for (const lane of batch.lanes) if (lane.isBusy || lane.queue[0] !== batch) return false
  return true
}
