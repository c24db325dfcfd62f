import type { TopicView } from '@ottla/coordinator'
import type { SeededRandom } from '@ottla/platform/simulated'
import { type Uuid, uuidFromBytes } from '@ottla/protocol'

/** The cluster's topics, as members and the coordinator currently see them. */
export class TopicBoard implements TopicView {
  /** Notifies the coordinator that a topic was created, expanded or deleted. */
  onChanged: (name: string, change: 'created' | 'grown' | 'deleted') => void = () => undefined
  version = 0
  readonly #topics = new Map<string, { id: Uuid; partitionCount: number }>()
  readonly #deleted = new Set<string>()
  /** Topic names by ID, including deleted topics. */
  readonly #namesById = new Map<Uuid, string>()
  readonly #random: SeededRandom

  constructor(random: SeededRandom) {
    this.#random = random
  }

  create(name: string, partitionCount: number): void {
    this.version += 1
    const id = uuidFromBytes(this.#random.bytes(16))
    this.#topics.set(name, { id, partitionCount })
    this.#namesById.set(id, name)
    this.onChanged(name, 'created')
  }

  grow(name: string): void {
    const topic = this.#topics.get(name)
    if (topic === undefined) return
    topic.partitionCount += 1
    this.version += 1
    this.onChanged(name, 'grown')
  }

  delete(name: string): void {
    if (!this.#topics.delete(name)) return
    this.#deleted.add(name)
    this.version += 1
    this.onChanged(name, 'deleted')
  }

  /** Whether the topic was ever deleted, after which its offsets may be removed at any time. */
  wasDeleted(name: string): boolean {
    return this.#deleted.has(name)
  }

  byName(name: string): { readonly id: Uuid; readonly partitionCount: number } | undefined {
    return this.#topics.get(name)
  }

  nameOf(id: Uuid): string | undefined {
    for (const [name, topic] of this.#topics) if (topic.id === id) return name
    return undefined
  }

  /** Returns the name of a topic, even a deleted one. */
  everNameOf(id: Uuid): string {
    return this.#namesById.get(id)!
  }

  everIdsOf(name: string): Uuid[] {
    return [...this.#namesById.keys()].filter((id) => this.everNameOf(id) === name)
  }

  names(): string[] {
    return [...this.#topics.keys()]
  }

  /** Returns an empty rack list per partition, because this workload has no racks. */
  racksOf(name: string): string[][] {
    return Array.from({ length: this.#topics.get(name)?.partitionCount ?? 0 }, () => [])
  }

  partitionCounts(): Map<string, number> {
    return new Map([...this.#topics].map(([name, { partitionCount }]) => [name, partitionCount]))
  }
}
