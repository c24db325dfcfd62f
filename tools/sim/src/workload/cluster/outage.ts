import type { SimulatedNode, World } from '@ottla/platform/simulated'
import { FIRST_DIRECTORY, SECOND_DIRECTORY } from '../../checkers/log/log-directories.ts'
import { type ClusterLoss, type ClusterPlan, LINK_OUTAGES, type OutageKind } from './cluster-plan.ts'

const BROKER_PORT = 9092
const CONTROLLER_PORT = 9093
export const PACKET_BYTES = 1_400

export function isVoluntary(kind: string | undefined): boolean {
  return kind === 'full logs' || LINK_OUTAGES.some((each) => each === kind)
}

/** A fault of one node that persists while other faults come and go. */
export class Outage {
  readonly nodeId: number
  readonly kind: Exclude<OutageKind, 'loss'> | ClusterLoss
  readonly #node: SimulatedNode
  #makeRoom: (() => void) | undefined

  constructor(kind: Outage['kind'], nodeId: number, node: SimulatedNode) {
    this.kind = kind
    this.nodeId = nodeId
    this.#node = node
  }

  /** Whether the broker keeps running and has current metadata, so that it returns if the others need it. */
  get isVoluntary(): boolean {
    return isVoluntary(this.kind)
  }

  get dropsLargeMessages(): boolean {
    return this.kind === 'large sends lost' || this.kind === 'large messages lost'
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
   * Applies the outage if it is one that leaves the process running: a freeze, a network fault or a full disk. Call
   * it again after the network faults are repaired.
   */
  apply({ network }: World, plan: ClusterPlan, nameOf: (id: number) => string): void {
    const { name, disk } = this.#node
    const others = (ids: readonly number[]) => ids.filter((id) => id !== this.nodeId).map(nameOf)
    for (const other of others(plan.brokerIds)) {
      if (this.kind === 'unreachable') network.block(other, name, BROKER_PORT)
      if (this.kind === 'cannot connect') network.block(name, other, BROKER_PORT)
      if (this.dropsLargeMessages) network.dropLarge(name, other, BROKER_PORT, PACKET_BYTES)
      if (this.kind === 'large messages lost') network.dropLarge(other, name, BROKER_PORT, PACKET_BYTES)
    }
    if (this.kind === 'cut off') {
      for (const controller of others(plan.controllerIds)) {
        network.block(name, controller, CONTROLLER_PORT)
        network.block(controller, name, CONTROLLER_PORT)
      }
    }
    if (this.kind === 'full logs')
      this.#makeRoom ??= disk.faults.add({
        path: /^(?!.*__cluster_metadata).*\.log$/,
        kind: 'full',
        operations: ['write'],
      })
    if (this.kind === 'frozen') this.#node.pause()
    if (this.kind === 'isolated') network.isolate(this.#node.name)
    // Simulate another process that takes any space that the broker frees.
    if (this.kind === 'full disk') this.#node.disk.volume.setCapacity(0)
  }

  /** Ends the part of the outage that the repair of the network and the disk's capacity does not end. */
  end(): void {
    this.#makeRoom?.()
  }
}
