import { noteSituation } from '@ottla/platform'
import type { SeededRandom } from '@ottla/platform/simulated'
import {
  alterPartitionReassignmentsApi,
  alterReplicaLogDirsApi,
  electLeadersApi,
  incrementalAlterConfigsApi,
} from '@ottla/protocol/messages'
import { FIRST_DIRECTORY, SECOND_DIRECTORY } from '../../checkers/log/log-directories.ts'
import { demand } from '../../checkers/violation.ts'
import { ClusterClient } from './cluster-client.ts'
import type { ClusterFault, ClusterLoss, ClusterTurn } from './cluster-plan.ts'
import { type ClusterStage, TOPIC } from './cluster-stage.ts'
import { loseDisks, rotUnsynced } from './disk-losses.ts'
import { isVoluntary, Outage } from './outage.ts'
import { StoreFaults } from './store-faults.ts'

/** Dynamic settings that the simulated operator changes during a run. */
const SETTINGS = [
  ['num.replica.fetchers', '1'],
  ['num.replica.fetchers', '3'],
  ['log.roll.ms', '500'],
  ['log.flush.interval.messages', '20'],
  ['log.cleaner.threads', '2'],
] as const

/**
 * The error that recovery may log after a bit flip: in a compacted log, the last valid batch before the damage may end
 * below the recovery point.
 */
const ROT_MESSAGE = 'log truncated at its last valid batch before damage'

/** Injects the planned faults into randomly chosen nodes. */
export class ClusterFaults {
  readonly store: StoreFaults | undefined
  readonly #stage: ClusterStage
  readonly #random: SeededRandom
  readonly #operator: ClusterClient
  /** Operations in flight, which must complete before the faults are repaired. */
  #underWay: Promise<unknown>[] = []
  /** Brokers with a full disk, which are allowed to exit. */
  readonly #full = new Set<number>()
  #rollCount = 0
  readonly #withDiskFault = new Set<string>()
  readonly #withRot = new Set<string>()
  /** Restarts the broker whose second log directory has failed, after repairing or replacing that disk. */
  #repair: (() => Promise<void>) | undefined
  /** Functions that restore the latency of delayed links, newest first. */
  readonly #undoDelays: (() => void)[] = []

  constructor(stage: ClusterStage) {
    this.#stage = stage
    this.#random = stage.world.random.fork('faults')
    this.#operator = new ClusterClient(stage, 'operator')
    this.store = stage.bucket && new StoreFaults(stage, stage.bucket)
  }

  /**
   * Injects the data loss or long node outage that starts a round of faults. A data loss must come before the round's
   * other faults: the controller treats a killed broker like one that lost data, and `min.insync.replicas=2` cannot
   * tolerate two replicas that lost data.
   */
  async begin({ loss, outage }: ClusterTurn): Promise<void> {
    const { world, plan, machines } = this.#stage
    if (outage === 'continued' || (outage ?? loss) === undefined) return
    await world.sleep(this.#drawMs(2_000))
    const id = await this.#drawVictim(outage)
    if (outage !== undefined) this.#beginOutage(outage === 'loss' ? loss! : outage, id)
    if (loss === undefined) return
    if (loss === 'failed directory') {
      this.#failDirectory(id)
      return
    }
    this.#stage.noteFault(`${loss} ${id}`)
    this.#end(id, loss)
    // Without eligible leader replicas, Kafka elects the last in-sync replica even if it has lost records. So no other fault may
    // shrink the ISR to this broker before the controller knows of its restart.
    if (plan.release === '3.9' && outage === undefined) await machines.start(id, 0)
  }

  async play({ faults }: ClusterTurn): Promise<void> {
    for (const fault of faults) {
      await this.wait()
      await this.cause(fault)
    }
  }

  /** Waits for the random time between two faults. */
  wait(): Promise<void> {
    return this.#stage.world.sleep(this.#drawMs(2_000))
  }

  /** Whether an injected fault (a full or failed disk, or a flipped bit) explains this error in a node's log. */
  explainsError(node: string, message: string): boolean {
    return this.#withDiskFault.has(node) || (this.#withRot.has(node) && message.startsWith(ROT_MESSAGE))
  }

  /**
   * Repairs all faults except an ongoing outage. Resolves when all nodes that the outage does not affect are running.
   */
  async end(): Promise<void> {
    const { outage } = this.#stage
    const staysDown = (id: number) => outage?.isOutOfService(id) ?? false
    this.#heal()
    this.store?.end()
    noteSituation('faults-end-with-slow-link', this.#undoDelays.length > 0)
    for (const undo of this.#undoDelays.splice(0)) undo()
    for (const [id, { node, lastWords }] of this.#stage.cluster.nodes) {
      if (staysDown(id)) continue
      node.resume()
      node.disk.volume.setCapacity(Number.POSITIVE_INFINITY)
      demand(lastWords === undefined || this.#full.has(id), () => `node ${id} exited unexpectedly: ${lastWords}`)
      this.#full.delete(id)
    }
    noteSituation(
      'faults-end-during-roll-without-controller',
      this.#rollCount > 0 && !this.#stage.plan.controllerIds.every((id) => this.#stage.machines.isUp(id)),
    )
    // Start all nodes together: a restarting broker waits for controllers, which may also be down.
    await this.#stage.machines.startAll(staysDown)
    await Promise.all(this.#underWay)
    this.#underWay = []
    if (outage !== undefined) return
    await this.#repair?.()
    this.#repair = undefined
  }

  #beginOutage(kind: Outage['kind'], id: number): void {
    const { world, cluster, machines } = this.#stage
    const { node } = cluster.node(id)
    this.#stage.noteFault(`outage of ${id} begins: ${kind}`)
    this.#stage.outage = new Outage(kind, id, node)
    this.#stage.outage.apply(world, this.#stage.plan, (each) => this.#nameOf(each))
    if (kind === 'killed') machines.kill(id)
    if (kind === 'controller without power') machines.crash(id)
    if (kind === 'full logs') this.#withDiskFault.add(node.name)
    if (kind !== 'full disk') return
    this.#full.add(id)
    this.#withDiskFault.add(node.name)
  }

  #heal(): void {
    const { world, outage } = this.#stage
    world.network.heal()
    outage?.apply(world, this.#stage.plan, (each) => this.#nameOf(each))
  }

  async cause(fault: ClusterFault): Promise<void> {
    const { world, plan } = this.#stage
    const { network } = world
    const id = await this.#drawBroker()
    const name = this.#nameOf(id)
    const peers = [...new Set([...plan.brokerIds, ...plan.controllerIds])].filter((peer) => peer !== id)
    const other = this.#random.pick(peers.length > 0 ? peers : [id])
    switch (fault) {
      case 'kill':
        this.#stage.noteFault(`${fault} ${id}`)
        this.#end(id, fault)
        return
      case 'store':
        this.store?.begin()
        return
      case 'kill in upload':
        this.store?.duringUpload((uploader) => {
          this.#stage.noteFault(`${fault} ${uploader}`)
          this.#stage.count('kills in uploads')
          this.#end(uploader, 'kill')
        })
        return
      case 'move': {
        const path = this.#random.pick([FIRST_DIRECTORY, SECOND_DIRECTORY])
        this.#stage.noteFault(`move the logs of ${id} to ${path}`)
        const partitions = [...this.#stage.partitionIndexes]
        const dirs = [{ path, topics: [{ name: TOPIC, partitions }] }]
        this.#underWay.push(this.#operator.on(id, (connection) => connection.send(alterReplicaLogDirsApi, { dirs })))
        return
      }
      case 'full disk': {
        this.#stage.noteFault(`disk of ${id} is full`)
        this.#full.add(id)
        this.#withDiskFault.add(name)
        const { volume } = this.#stage.cluster.node(id).node.disk
        const usedBytes = [...volume.files()].reduce((sum, { file }) => sum + file.allocatedBytes, 0)
        volume.setCapacity(usedBytes + this.#random.integer(10_000))
        return
      }
      case 'clock': {
        const byMs = this.#random.integer(120_000) - 60_000
        this.#stage.noteFault(`clock of ${other} is set by ${byMs} ms`)
        this.#stage.cluster.node(other).node.time.jump(byMs)
        return
      }
      case 'settings': {
        const [name, value] = this.#random.pick(SETTINGS)
        this.#stage.noteFault(`set ${name} to ${value}`)
        const configs = [{ name, configOperation: 0, value }]
        // The empty resource name changes the default for all brokers.
        const resources = [{ resourceType: 4, resourceName: '', configs }]
        this.#underWay.push(this.#operator.onAny((one) => one.send(incrementalAlterConfigsApi, { resources })))
        return
      }
      case 'controller': {
        const controllerId = this.#random.pick(plan.controllerIds)
        const how = this.#random.pick(['kill', 'power'] as const)
        this.#stage.noteFault(`${how} controller ${controllerId}`)
        this.#end(controllerId, how)
        return
      }
      case 'pause': {
        const durationMs = this.#drawMs(10_000)
        this.#stage.noteFault(`pause ${id} for ${durationMs} ms`)
        const { node } = this.#stage.cluster.node(id)
        node.pause()
        world.after(durationMs, 'resume', () => {
          if (!this.#stage.outage?.isOutOfService(id)) node.resume()
        })
        return
      }
      case 'isolate':
        this.#stage.noteFault(`isolate ${id}`)
        network.isolate(name)
        return
      case 'one-way': {
        const [from, to] = this.#random.shuffled([id, other]) as [number, number]
        this.#stage.noteFault(`cut from ${from} to ${to}`)
        network.cut(this.#nameOf(from), this.#nameOf(to))
        return
      }
      case 'reset':
        this.#stage.noteFault(`reset connections of ${id}`)
        network.resetConnections(name)
        return
      case 'heal':
        this.#stage.noteFault('heal')
        this.#heal()
        return
      case 'delay': {
        const slowestMs = 1 + this.#drawMs(500)
        this.#stage.noteFault(`delay from ${id} to ${other} up to ${slowestMs} ms`)
        const lossProbability = this.#random.pick([0, 0, 0.05])
        const quality = { latencyMs: [slowestMs / 2, slowestMs], lossProbability } as const
        const link = { from: name, to: this.#nameOf(other) }
        const before = network.qualityOf(link)
        this.#undoDelays.unshift(() => network.setQuality(before, link))
        network.setQuality(quality, link)
        return
      }
      case 'roll':
        this.#stage.noteFault('rolling restart')
        this.#underWay.push(this.#roll())
        return
      case 'reassign':
        this.#underWay.push(this.#reassign())
        return
      case 'elect': {
        this.#stage.noteFault('elect preferred leaders')
        const request = { electionType: 0, topicPartitions: null, timeoutMs: 3_000 }
        this.#underWay.push(this.#operator.onAny((connection) => connection.send(electLeadersApi, request)))
        return
      }
    }
  }

  /** A half-broken broker notices its fault only if it has work that the fault stalls. */
  async #drawVictim(outage: ClusterTurn['outage']): Promise<number> {
    if (outage === 'controller without power') return this.#drawController()
    if (outage !== 'cannot connect') return this.#drawBroker(isVoluntary(outage) ? 1 : 0.5)
    const [first] = await this.#operator.partitions()
    return this.#random.pick(first?.replicaNodes.filter((id) => id !== first.leaderId) ?? this.#stage.servingBrokerIds)
  }

  /** Picks a broker to fail, preferring a partition leader. */
  async #drawBroker(leaderChance = 0.5): Promise<number> {
    const [first] = await this.#operator.partitions()
    const ids = this.#stage.servingBrokerIds
    const isLeader = first !== undefined && ids.includes(first.leaderId) && this.#random.chance(leaderChance)
    return isLeader ? first.leaderId : this.#random.pick(ids)
  }

  /** Picks a controller to fail, preferring the active one. */
  #drawController(): number {
    const { plan, cluster } = this.#stage
    const isActive = (id: number) => cluster.node(id).node.metric('kafka_controller_active_controllers') === 1
    return (this.#random.chance(0.7) && plan.controllerIds.find(isActive)) || this.#random.pick(plan.controllerIds)
  }

  #failDirectory(id: number): void {
    const { cluster, machines } = this.#stage
    const { name, disk } = cluster.node(id).node
    const isReplaced = this.#random.chance(0.5)
    this.#stage.noteFault(`${SECOND_DIRECTORY} of ${id} fails, to be ${isReplaced ? 'replaced' : 'repaired'}`)
    this.#withDiskFault.add(name)
    const heal = disk.faults.add({ path: new RegExp(`^${SECOND_DIRECTORY}`), kind: 'io' })
    this.#repair = () =>
      machines.restart(id, () => {
        heal()
        if (!isReplaced) return
        loseDisks(disk, [SECOND_DIRECTORY])
        machines.unformatted.add(id)
      })
  }

  #end(id: number, how: 'kill' | ClusterLoss): void {
    const { machines } = this.#stage
    const delayMs = this.#drawMs(5_000)
    const isBackSoon = this.#random.chance(0.75)
    if (!machines.isUp(id)) return
    if (how === 'kill') machines.kill(id)
    else machines.crash(id)
    const { disk } = this.#stage.cluster.node(id).node
    if (how === 'new disk') loseDisks(disk)
    if (how === 'new disk' && this.#stage.plan.hasTwoDirectories) machines.unformatted.add(id)
    if (how === 'rot') {
      rotUnsynced(disk, this.#random)
      this.#withRot.add(this.#nameOf(id))
    }
    // Most nodes restart while other faults are still being injected.
    if (isBackSoon && !this.#stage.outage?.isOutOfService(id)) void machines.start(id, delayMs)
  }

  async #roll(): Promise<void> {
    const { machines, servingBrokerIds } = this.#stage
    this.#rollCount += 1
    for (const id of servingBrokerIds) if (machines.isUp(id)) await machines.restart(id)
    this.#rollCount -= 1
  }

  async #reassign(): Promise<void> {
    const { plan } = this.#stage
    const partitionIndex = this.#random.pick(this.#stage.partitionIndexes)
    const replicas = this.#random.shuffled(plan.brokerIds).slice(0, plan.replicationFactor)
    this.#stage.noteFault(`reassign partition ${partitionIndex} to ${replicas}`)
    const topics = [{ name: TOPIC, partitions: [{ partitionIndex, replicas }] }]
    await this.#operator.onAny((connection) =>
      connection.send(alterPartitionReassignmentsApi, { topics, timeoutMs: 3_000 }),
    )
  }

  #drawMs(boundMs: number): number {
    return this.#random.integer(this.#stage.scaled(boundMs))
  }

  #nameOf(id: number): string {
    return this.#stage.cluster.node(id).node.name
  }
}
