import type { Role, TaskId } from './tasks.ts'

export interface Process<Member> {
  readonly seats: Seat<Member>[]
  /** The tasks of the process, in any role. */
  readonly tasks: Set<TaskId>
}

/** The assignor's working state for one member: its process and the tasks assigned so far. */
export interface Seat<Member> {
  readonly member: Member
  /** The tie-breaker between members with equal loads. */
  readonly index: number
  readonly process: Process<Member>
  readonly tasks: Map<TaskId, Role>
}

/** A member's load, compared in this order: its task count, its process's tasks per thread, and its index. */
type Load = readonly [number, number, number]

const processLoad = ({ process }: Seat<unknown>) => process.tasks.size / process.seats.length
const loadOf = (seat: Seat<unknown>): Load => [seat.tasks.size, processLoad(seat), seat.index]
const compare = (one: Load, other: Load) => one[0] - other[0] || one[1] - other[1] || one[2] - other[2]

/** Finds the least loaded member by linear search. For short lists. */
export function leastLoaded<Member>(seats: readonly Seat<Member>[]): Seat<Member> | undefined {
  let best: Seat<Member> | undefined
  for (const seat of seats) if (best === undefined || compare(loadOf(seat), loadOf(best)) < 0) best = seat
  return best
}

/**
 * A priority queue that finds the least loaded member in logarithmic time. The queue stays valid only while no member
 * loses a task.
 */
export class SeatQueue<Member> {
  readonly #seats = new Map<Process<Member>, LoadHeap<Seat<Member>>>()
  readonly #processes: LoadHeap<Process<Member>>

  constructor(seats: readonly Seat<Member>[]) {
    for (const { process } of seats) {
      if (this.#seats.has(process)) continue
      this.#seats.set(process, new LoadHeap(process.seats, (seat) => [seat.tasks.size, 0, seat.index]))
    }
    this.#processes = new LoadHeap([...this.#seats.keys()], (process) => loadOf(this.inProcess(process)))
  }

  inProcess(process: Process<Member>): Seat<Member> {
    return this.#seats.get(process)!.least(() => true)!
  }

  /** Returns the least loaded member among the processes that do not have the task. */
  without(task: TaskId, accepts: (seat: Seat<Member>) => boolean = () => true): Seat<Member> | undefined {
    const process = this.#processes.least(({ tasks, seats }) => !tasks.has(task) && accepts(seats[0]!))
    return process && this.inProcess(process)
  }
}

/** A binary heap of items whose loads only grow. An item is moved lazily, when it reaches the top with a stale load. */
class LoadHeap<Item> {
  readonly #entries: { readonly item: Item; load: Load }[]
  readonly #loadOf: (item: Item) => Load

  constructor(items: readonly Item[], load: (item: Item) => Load) {
    this.#loadOf = load
    this.#entries = items
      .map((item) => ({ item, load: load(item) }))
      .sort((one, other) => compare(one.load, other.load))
  }

  least(accepts: (item: Item) => boolean): Item | undefined {
    const entries = this.#entries
    const skipped: typeof entries = []
    for (let top = entries[0]; top !== undefined; top = entries[0]) {
      const load = this.#loadOf(top.item)
      if (compare(load, top.load) !== 0) top.load = load
      else if (accepts(top.item)) break
      else {
        this.#swap(0, entries.length - 1)
        skipped.push(entries.pop()!)
      }
      this.#sink()
    }
    const found = entries[0]?.item
    for (const entry of skipped) this.#rise(entries.push(entry) - 1)
    return found
  }

  #sink(): void {
    for (let at = 0, child = 1; child < this.#entries.length; at = child, child = 2 * at + 1) {
      if (child + 1 < this.#entries.length && this.#isLess(child + 1, child)) child++
      if (!this.#isLess(child, at)) return
      this.#swap(at, child)
    }
  }

  #rise(from: number): void {
    for (let at = from; at > 0 && this.#isLess(at, (at - 1) >> 1); at = (at - 1) >> 1) this.#swap(at, (at - 1) >> 1)
  }

  #isLess(one: number, other: number): boolean {
    return compare(this.#entries[one]!.load, this.#entries[other]!.load) < 0
  }

  #swap(one: number, other: number): void {
    const entries = this.#entries
    ;[entries[one], entries[other]] = [entries[other]!, entries[one]!]
  }
}
