import type { SimulatedNode, World } from '@ottla/platform/simulated'
import { FIRST_DIRECTORY, SECOND_DIRECTORY } from '../../checkers/log/log-directories.ts'
import type { ClusterLoss, OutageKind } from './cluster-plan.ts'

/** A fault of one node that persists while other faults come and go. */
export class Outage {
  readonly nodeId: number
  readonly kind: Exclude<OutageKind, 'loss'> | ClusterLoss
  readonly #node: SimulatedNode

  constructor(kind: Outage['kind'], nodeId: number, node: SimulatedNode) {
    this.kind = kind
    this.nodeId = nodeId
    this.#node = node
  }

  /**
   * Whether the outage takes this node out of service. A broker with one failed log directory keeps serving from the
   * other one.
   */
  isOutOfService(id: number): boolean {
    return id === this.nodeId && this.kind !== 'failed directory'
  }

  /** Whether the outage prevents broker `id` from storing the partition with this directory name. */
  affectsReplica(id: number, folder: string): boolean {
    if (id !== this.nodeId) return false
    if (this.kind !== 'failed directory') return true
    const isIn = (directory: string) => this.#node.disk.volume.find(`${directory}/${folder}`) !== undefined
    return isIn(SECOND_DIRECTORY) && !isIn(FIRST_DIRECTORY)
  }

  /**
   * Applies the outage if it is one that leaves the process running: a freeze, a network isolation or a full disk. Call
   * it again after the network faults are repaired.
   */
  apply({ network }: World): void {
    if (this.kind === 'frozen') this.#node.pause()
    if (this.kind === 'isolated') network.isolate(this.#node.name)
    // Simulate another process that takes any space that the broker frees.
    if (this.kind === 'full disk') this.#node.disk.volume.setCapacity(0)
  }
}
