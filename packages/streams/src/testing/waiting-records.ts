import type { RecordToProcess } from '../runtime/task-host.ts'

type Queue = RecordToProcess[]

/**
 * The records that the test driver has not processed yet, by topic. The topic with the oldest first record is next.
 * Topics are kept in a binary heap because that breaks ties as Kafka's driver does, so ported tests see the same order.
 */
export class WaitingRecords {
  readonly #queues = new Map<string, Queue>()
  readonly #heap: Queue[] = []

  add(record: RecordToProcess): void {
    const queue = this.#queues.get(record.topic) ?? []
    this.#queues.set(record.topic, queue)
    if (queue.push(record) === 1) this.#insert(queue)
  }

  take(): RecordToProcess | undefined {
    const queue = this.#heap[0]
    if (queue === undefined) return undefined
    this.#removeRoot()
    const record = queue.shift()
    if (queue.length > 0) this.#insert(queue)
    return record
  }

  #insert(queue: Queue): void {
    let index = this.#heap.push(queue) - 1
    for (; index > 0 && this.#isOlder(index, (index - 1) >> 1); index = (index - 1) >> 1) {
      this.#swap(index, (index - 1) >> 1)
    }
  }

  #removeRoot(): void {
    this.#swap(0, this.#heap.length - 1)
    this.#heap.pop()
    for (let index = 0, child = 1; child < this.#heap.length; index = child, child = 2 * index + 1) {
      if (child + 1 < this.#heap.length && this.#isOlder(child + 1, child)) child++
      if (!this.#isOlder(child, index)) return
      this.#swap(index, child)
    }
  }

  #isOlder(a: number, b: number): boolean {
    return this.#heap[a]![0]!.timestamp < this.#heap[b]![0]!.timestamp
  }

  #swap(a: number, b: number): void {
    ;[this.#heap[a], this.#heap[b]] = [this.#heap[b]!, this.#heap[a]!]
  }
}
