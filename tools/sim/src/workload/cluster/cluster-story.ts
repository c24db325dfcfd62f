import { noteSituation } from '@ottla/platform'
import { deleteTopicsApi } from '@ottla/protocol/messages'
import { logDirectoriesOn } from '../../checkers/log/log-directories.ts'
import { checkCompactedCopies, checkReplicaCopies, checkStrays, type KeptRange } from '../../checkers/replica-copies.ts'
import { demand } from '../../checkers/violation.ts'
import { ClusterClient } from './cluster-client.ts'
import type { ClusterFaults } from './cluster-faults.ts'
import { type ClusterStage, TOPIC } from './cluster-stage.ts'
import { ClusterSteps, PEACE_MS } from './cluster-steps.ts'
import { COMPACTED_TOPIC, workOf } from './cluster-works.ts'
import { CommittedReads, READS_TOPIC } from './committed-reads.ts'
import {
  checkHealthyCluster,
  checkHealthyTransactions,
  checksTransactions,
  TRANSACTIONS_TOPIC,
} from './health-check.ts'
import { watchInSyncReplicas } from './isr-watch.ts'
import { isVoluntary } from './outage.ts'
import { OutageCheck } from './outage-check.ts'
import { BROKER_OBJECT } from './store-faults.ts'

/** The numbers of plain producers and consumers. If an application also runs, there are only `FEW` of each. */
const PRODUCERS = 3
const CONSUMERS = 2
const FEW = 1
const SHARE_GROUP_STATE = '__share_group_state'
const REMOTE_LOG_METADATA = '__remote_log_metadata'
/** The time within which the objects of deleted topics must be gone. The remains of a killed upload take two minutes. */
const CLEANUP_MS = 180_000
/** The time within which clients must be served again after an outage starts. The broker session timeout is 3 s. */
const FAILOVER_MS = 20_000
/** The time within which a transaction must commit, and reach the consumers of all racks, after an outage starts. */
const COMMITTED_READS_MS = 30_000
/**
 * The time for applications to finish, including session timeouts of killed members and timeouts of open transactions.
 */
const WORK_MS = 120_000

type Topics = Awaited<ReturnType<ClusterClient['topics']>>

/**
 * Runs the rounds of faults (turns) of a plan. Each round injects faults, repairs them, and waits for all replicas to
 * be in sync.
 */
export class ClusterStory {
  readonly #stage: ClusterStage
  readonly #steps: ClusterSteps
  readonly #faults: ClusterFaults
  readonly #inspector: ClusterClient

  constructor(stage: ClusterStage) {
    this.#stage = stage
    this.#steps = new ClusterSteps(stage)
    this.#faults = this.#steps.faults
    this.#inspector = this.#steps.inspector
  }

  async play(): Promise<void> {
    const { world, plan, cluster } = this.#stage
    await this.#steps.start()
    const work = workOf(this.#stage)
    // Disable retention: the records have timestamps in 1970 and must all survive until the end.
    this.#stage.topicId = await this.#steps.createTopic(
      { name: TOPIC, configs: { 'retention.ms': '-1' } },
      this.#stage.partitionIndexes.length,
    )
    for (const topic of work?.topics ?? []) await this.#steps.createTopic(topic)
    if (checksTransactions(this.#stage)) await this.#steps.createTopic({ name: TRANSACTIONS_TOPIC })
    if (plan.turns.some(({ outage }) => isVoluntary(outage))) await this.#steps.createTopic({ name: READS_TOPIC })
    for (const index of this.#stage.partitionIndexes.slice(plan.partitionCount)) await this.#write(index)
    this.#steps.slowDownLinks()
    if (plan.healthCheck === 'before faults') {
      await this.#steps.makePeace()
      await this.#checkProgress()
      await this.#stage.within(PEACE_MS, () => 'a healthy cluster serves a client', checkHealthyCluster(this.#stage))
    }
    const clients = [
      ...Array.from({ length: work === undefined ? PRODUCERS : FEW }, (_, at) =>
        new ClusterClient(this.#stage, `producer-${at}`).produce(),
      ),
      ...Array.from({ length: work === undefined ? CONSUMERS : FEW }, (_, at) =>
        new ClusterClient(this.#stage, `consumer-${at}`).consume(),
      ),
      ...(work === undefined ? [] : [work.run()]),
      ...(this.#stage.bucket === undefined ? [] : [new ClusterClient(this.#stage, 'cold consumer').reread()]),
      watchInSyncReplicas(this.#stage),
    ].map((client) =>
      client.catch((error: unknown) => {
        this.#stage.violation ??= error
      }),
    )
    await this.#playTurns()
    if (plan.healthCheck === 'after faults') {
      await this.#stage.within(PEACE_MS, () => 'transactions commit', checkHealthyTransactions(this.#stage))
    }
    this.#stage.isOver = true
    await this.#finishClients(clients, work?.delayingMachine)
    await this.#checkProgress()
    await this.#readAll()
    // Let the last, unacknowledged records reach all replicas.
    await this.#steps.makePeace()
    await world.sleep(2_000)
    const topics = await this.#agreedTopics()
    const ranges = await this.#keptRanges(topics)
    await this.#stage.within(PEACE_MS, () => 'all brokers stop', cluster.stop(plan.brokerIds))
    this.#checkCopies(topics, ranges)
    await this.#checkStore(topics)
    this.#steps.checkLogs()
  }

  /** A delayed record is due by the clock of its leader, so the applications also get the time by which a broker's clock is behind. */
  async #finishClients(clients: Promise<void>[], delayingMachine: string | undefined): Promise<void> {
    const { world, cluster, plan } = this.#stage
    const earliestMs = Math.min(...plan.brokerIds.map((id) => cluster.node(id).node.time.wallMs))
    const lagMs = delayingMachine === undefined ? 0 : Math.max(0, world.node(delayingMachine).time.wallMs - earliestMs)
    const startMs = world.nowMs
    const describe = () => `the clients finish; ${this.#stage.doing}`
    await this.#stage.within(WORK_MS + lagMs, describe, this.#steps.finish(clients))
    noteSituation('delayed-job-waits-for-slow-clock', world.nowMs - startMs > WORK_MS)
  }

  /** Reads all records once more after a restart, deletes the topics, and checks that they leave no object behind. */
  async #checkStore(topics: Topics): Promise<void> {
    const { bucket, cluster, plan } = this.#stage
    if (bucket === undefined) return
    await this.#stage.within(PEACE_MS, () => 'all brokers start again', cluster.start(plan.brokerIds))
    await this.#readAll()
    const own = topics.filter(({ name }) => !name!.startsWith('__')).map(({ name }) => ({ name }))
    await this.#inspector.onAny((connection) => connection.send(deleteTopicsApi, { topics: own, timeoutMs: 4_000 }))
    await this.#stage.until(CLEANUP_MS, async () => {
      const left = [...bucket.objects.keys()].filter((key) => !BROKER_OBJECT.test(key))
      return left.length === 0 ? undefined : `the store still has ${left.length} objects, such as ${left[0]}`
    })
  }

  async #playTurns(): Promise<void> {
    const stage = this.#stage
    const { turns, replicationFactor } = stage.plan
    let check: OutageCheck | undefined
    await this.#steps.prepareForLoss(turns[0]?.loss)
    for (const [index, turn] of turns.entries()) {
      const beginsOutage = turn.outage !== undefined && turn.outage !== 'continued'
      if (beginsOutage) {
        check = new OutageCheck(stage)
        await check.connect(PEACE_MS)
      }
      const reads = isVoluntary(turn.outage) ? new CommittedReads(stage) : undefined
      await reads?.check(PEACE_MS)
      await stage.within(PEACE_MS, () => `${stage.machines.down} starts`, this.#faults.begin(turn))
      const { outage } = stage
      if (beginsOutage) await Promise.all([check!.run(outage!, FAILOVER_MS), reads?.check(COMMITTED_READS_MS)])
      reads?.stop()
      await this.#faults.play(turn)
      if (outage !== undefined) {
        await this.#steps.endFaults()
        // After the other faults, repeat the check that the cluster serves clients during the outage, but only with
        // three replicas. With two, those faults may leave the broken replica as the only eligible leader.
        // A half-broken broker returns during those faults, and may likewise be left with the only complete replica.
        if (replicationFactor > 2 && !outage.isVoluntary) await check!.run(outage, PEACE_MS)
        if (turns[index + 1]?.outage === 'continued') continue
        stage.noteFault(`outage of ${outage.nodeId} ends`)
        outage.end()
        stage.outage = undefined
      }
      await this.#steps.makePeace()
    }
  }

  /** Waits until all brokers report the same topic metadata, and returns it. */
  async #agreedTopics(): Promise<Topics> {
    let agreed: Topics = []
    await this.#steps.until('all brokers report the same metadata for all topics', async () => {
      const told = await Promise.all(this.#stage.plan.brokerIds.map((id) => this.#inspector.topicsOn(id)))
      const texts = told.map((topics) => topics.map((topic) => JSON.stringify(topic)).sort())
      agreed = told[0]!
      return agreed.length > 0 && texts.every((text) => text.join() === texts[0]!.join())
    })
    return agreed
  }

  /** Returns the offset range that replicas must have, by partition directory name. */
  async #keptRanges(topics: Topics): Promise<Map<string, KeptRange>> {
    const ranges = new Map<string, KeptRange>()
    for (const { name, partitions } of topics) {
      for (const { partitionIndex } of partitions) {
        const folder = `${name}-${partitionIndex}`
        const start = await this.#offsetOf(name!, partitionIndex, 'earliest')
        const end = await this.#offsetOf(name!, partitionIndex, 'latest')
        // The share coordinator deletes records that its snapshots have replaced, so its topic may start at any offset.
        const deletedBelow = name === SHARE_GROUP_STATE ? start : (this.#stage.deletedBelow.get(folder) ?? 0)
        demand(start <= deletedBelow, () => `${folder} begins at ${start}, and should have ${deletedBelow}`)
        ranges.set(folder, { start, end, deletedBelow })
      }
    }
    return ranges
  }

  async #offsetOf(topic: string, index: number, which: 'earliest' | 'latest'): Promise<number> {
    let offset: number | undefined
    await this.#steps.until(`the leader of ${topic}-${index} reports its ${which} offset`, async () => {
      const { partitions = [] } = (await this.#inspector.topics()).find(({ name }) => name === topic) ?? {}
      const leaderId = partitions.find(({ partitionIndex }) => partitionIndex === index)?.leaderId ?? -1
      if (leaderId !== -1) offset = await this.#inspector.offsetOn(leaderId, topic, index, which)
      return offset !== undefined
    })
    return offset!
  }

  #checkCopies(topics: Topics, ranges: ReadonlyMap<string, KeptRange>): void {
    const { cluster, plan } = this.#stage
    for (const { name, isInternal, partitions } of topics) {
      // Brokers may write to their own topics until they stop.
      const isOwn = isInternal || name === REMOTE_LOG_METADATA
      const check = isOwn || name === COMPACTED_TOPIC ? checkCompactedCopies : checkReplicaCopies
      for (const { partitionIndex, replicaNodes } of partitions) {
        const machines = replicaNodes.map((id) => cluster.node(id).node)
        const folder = `${name}-${partitionIndex}`
        const kept = ranges.get(folder)!
        // A tiered replica may have any number of its records only in the store.
        check(folder, machines, plan.tieredSettings === undefined ? kept : { ...kept, deletedBelow: kept.end })
      }
    }
    for (const id of plan.brokerIds) {
      const own = topics.flatMap(({ name, topicId, partitions }) =>
        partitions
          .filter(({ replicaNodes }) => replicaNodes.includes(id))
          .map(({ partitionIndex }) => ({ folder: `${name}-${partitionIndex}`, topicId })),
      )
      const { node } = cluster.node(id)
      for (const directory of logDirectoriesOn(node.disk.volume)) checkStrays(node, directory, own)
    }
  }

  async #checkProgress(): Promise<void> {
    for (const index of this.#stage.partitionIndexes) await this.#write(index)
  }

  #write(index: number): Promise<void> {
    return this.#steps.until(`partition ${index} accepts a record`, () => this.#inspector.write(index))
  }

  /** Checks that every record that was acknowledged or read is still at its offset. */
  async #readAll(): Promise<void> {
    const { history, partitionIndexes } = this.#stage
    for (const index of partitionIndexes) {
      const end = history.endOf(index)
      let offset = 0
      await this.#steps.until(`partition ${index} can be read up to ${end}`, async () => {
        offset = await this.#inspector.readFrom(index, offset)
        return offset >= end
      })
    }
  }
}
