import type { Serde } from '@ottla/client'
import type { Topology } from '../topology/topology.ts'
import type { OffsetReset, TimestampExtractor } from '../topology/topology-node.ts'

export interface SourceTraits {
  readonly topics: readonly string[] | RegExp
  readonly reset: OffsetReset | undefined
  readonly timestamps: TimestampExtractor | undefined
  readonly isTable: boolean
  readonly skipsTombstones?: boolean
}

export interface RepartitionTraits {
  /** With `-repartition` at its end. */
  readonly topic: string
  readonly key: Serde<unknown> | undefined
  readonly value: Serde<unknown> | undefined
  /** Those that a program asks for by name stay as they are. */
  readonly canMerge: boolean
}

export interface NodeTraits {
  readonly changesKey?: boolean
  readonly changesValue?: boolean
  /** Its parents keep the windows of two streams. After the self-join optimisation only the left one remains. */
  readonly joinsStreams?: boolean
  readonly source?: SourceTraits
  readonly repartition?: RepartitionTraits
  /** It has an answer for records without a key, which repartitions before it therefore pass on. */
  readonly acceptsNullKeys?: boolean
}

/** Writes the step, and what it is made of, into the topology. */
export type WriteStep = (topology: Topology, parents: readonly string[], node: GraphNode) => void

/** A step of the program before the topology exists: the optimiser may still move, merge and replace it. */
export class GraphNode {
  /** What the steps behind it get their records from. */
  readonly name: string
  readonly parents: GraphNode[] = []
  readonly children: GraphNode[] = []
  readonly traits: NodeTraits
  /** When its turn to be written comes. */
  order = -1
  readonly #write: WriteStep

  constructor(name: string, write: WriteStep, traits: NodeTraits = {}) {
    this.name = name
    this.#write = write
    this.traits = traits
  }

  addChild(child: GraphNode): void {
    if (this.children.includes(child)) return
    this.children.push(child)
    child.parents.push(this)
  }

  removeChild(child: GraphNode): void {
    const index = this.children.indexOf(child)
    if (index < 0) return
    this.children.splice(index, 1)
    child.parents.splice(child.parents.indexOf(this), 1)
  }

  hasBehind(wanted: (traits: NodeTraits) => boolean | undefined): boolean {
    return this.children.some((child) => wanted(child.traits) || child.hasBehind(wanted))
  }

  write(topology: Topology): void {
    const parents = this.parents.map(({ name }) => name).filter((name) => name !== '')
    this.#write(topology, parents, this)
  }
}
