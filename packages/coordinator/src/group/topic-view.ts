import type { Uuid } from '@ottla/protocol'

/** The group coordinator's view of the cluster's topics. */
export interface TopicView {
  /** A number that increases with each metadata change. */
  readonly version: number
  byName(name: string): { readonly id: Uuid; readonly partitionCount: number } | undefined
  nameOf(id: Uuid): string | undefined
  names(): Iterable<string>
  /** Returns the racks of each partition's replicas, indexed by partition. Brokers without a rack are omitted. */
  racksOf(name: string): readonly (readonly string[])[]
}
