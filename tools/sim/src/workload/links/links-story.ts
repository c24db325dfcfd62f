import type { Client } from '@ottla/client'
import type { SeededRandom, World } from '@ottla/platform/simulated'
import { describeProducersApi } from '@ottla/protocol/messages'
import { checkReplicaCopies, segmentPathsOn } from '../../checkers/replica-copies.ts'
import { demand } from '../../checkers/violation.ts'
import { type ClusterStage, TOPIC } from '../cluster/cluster-stage.ts'
import { ClusterSteps, PEACE_MS } from '../cluster/cluster-steps.ts'
import { clientOn } from '../cluster/cluster-work.ts'
import { COMPACTED_TOPIC } from '../cluster/compaction-work.ts'
import { checkPrefix, checkTable, findPromotion, type ReadLog, readLog, textOf } from './copy-checks.ts'
import { GROUP, LinkClients, OWN_TOPIC, retry } from './link-clients.ts'
import type { LinksPlan } from './links-plan.ts'

const LINK = 'old'
const TOPICS = [TOPIC, COMPACTED_TOPIC]
const COMPACTION = { 'cleanup.policy': 'compact', 'segment.ms': '700', 'min.cleanable.dirty.ratio': '0.01' }
/** The time within which the move and the clients must finish after the last fault. */
const FINISH_MS = 240_000
/** The length and the bytes of a promotion marker's key. */
const MARKER_KEY = Buffer.from([8, 0, 0, 0x4f, 0x54])

interface Side {
  readonly stage: ClusterStage
  readonly steps: ClusterSteps
  readonly clients: LinkClients
  readonly client: Client
}

/** Copies two topics and a group during faults, moves to the target, writes there, and compares the clusters. */
export class LinksStory {
  readonly #plan: LinksPlan
  readonly #world: World
  readonly #random: SeededRandom
  readonly #source: Side
  readonly #target: Side
  #phase: 'copying' | 'moving' | 'moved' = 'copying'

  constructor(plan: LinksPlan, source: ClusterStage, target: ClusterStage) {
    this.#plan = plan
    this.#world = source.world
    this.#random = source.world.random.fork('links')
    this.#source = createSide(source, 'old')
    this.#target = createSide(target, 'new')
  }

  async play(): Promise<void> {
    const [source, target] = [this.#source, this.#target]
    const [oldWriters, newWriters] = await Promise.all([prepare(source), prepare(target)])
    const configs = { 'message.timestamp.type': this.#random.pick(['CreateTime', 'LogAppendTime']) }
    await source.steps.createTopic({ name: TOPIC, configs }, source.stage.partitionIndexes.length)
    await source.steps.createTopic({ name: COMPACTED_TOPIC, configs: COMPACTION })
    const oldWork = Promise.all([
      ...oldWriters.map((writer) => writer.run()),
      source.clients.updateTable(),
      source.clients.commitOffsets(source.client),
    ])
    await this.#world.sleep(this.#plan.headStartMs)
    await this.#createLink()
    const moved = this.#move(oldWork)
    // Some writers start too early, and are rejected until the topic is promoted.
    const newWork = newWriters.map((writer) =>
      this.#random.chance(0.3) ? writer.run() : moved.then(() => writer.run()),
    )
    await Promise.all([playFaults(source), playFaults(target), this.#cutBetween()])
    await this.#finish('the move', moved)
    await this.#disturbAfterMove()
    source.clients.isEnding = true
    target.clients.isEnding = true
    await this.#finish('the clients', Promise.all([oldWork, ...newWork]))
    await this.#finish('the checks', this.#check())
    for (const { steps } of [source, target]) steps.checkLogs()
  }

  #finish(what: string, work: Promise<unknown>): Promise<unknown> {
    const { stage } = this.#target
    return stage.within(FINISH_MS, () => `${what}; last errors: ${stage.doing}; ${this.#source.stage.doing}`, work)
  }

  async #createLink(): Promise<void> {
    const { steps, client } = this.#target
    const source = brokersOf(this.#source).map((name) => `${name}:9092`)
    const { throttleBytesPerSecond } = this.#plan
    await this.#source.steps.makePeace()
    await client.admin.links.create({ name: LINK, source: source.join(), topics: TOPICS, throttleBytesPerSecond })
    await steps.until('the link has created its topics', async () => {
      const names = (await steps.inspector.topics()).map(({ name }) => name)
      return TOPICS.every((topic) => names.includes(topic))
    })
    await steps.makePeace()
  }

  async #move(oldWork: Promise<unknown>): Promise<void> {
    const { move, moveAfterMs, isStepwise } = this.#plan
    const { stage } = this.#target
    const { links } = clientOn(stage, 'mover').admin
    await this.#world.sleep(moveAfterMs)
    if (move === 'promote') {
      this.#source.clients.isEnding = true
      await oldWork
    }
    const { topics } = await retry(stage, () => links.describe(LINK))
    const failed = topics.find(({ state }) => state === 'failed')
    demand(failed === undefined, () => `the healthy topic ${failed?.name} has failed: ${failed?.cause}`)
    stage.noteFault(`${move} begins`)
    this.#phase = 'moving'
    const disturbing = this.#disturbMove()
    // The last call repeats a finished move.
    for (const options of [...(isStepwise ? [{ topics: [this.#random.pick(TOPICS)] }] : []), {}, {}]) {
      await retry(stage, () => links[move](LINK, { ...options, timeoutMs: 20_000 }))
    }
    stage.noteFault(`${move} ends`)
    stage.count(move)
    this.#phase = 'moved'
    await disturbing
  }

  async #disturbMove(): Promise<void> {
    const { stage } = this.#target
    let victim = this.#plan.killsAtMarker ? this.#random.pick(stage.plan.brokerIds) : undefined
    while (this.#phase === 'moving') {
      // The other faults heal the whole network, so this cut is repeated.
      if (this.#plan.isSourceLost) this.#world.network.partition([brokersOf(this.#source), brokersOf(this.#target)])
      if (victim !== undefined && stage.machines.isUp(victim) && hasMarker(stage, victim)) {
        stage.noteFault(`kill ${victim}, which has a promotion marker`)
        stage.machines.kill(victim)
        void stage.machines.start(victim, this.#random.integer(5_000))
        victim = undefined
      }
      await this.#world.sleep(victim === undefined ? 200 : 10)
    }
  }

  async #cutBetween(): Promise<void> {
    const { network } = this.#world
    for (let left = this.#random.integer(4); left > 0; left -= 1) {
      await this.#world.sleep(this.#random.integer(3_000))
      const ends = [this.#source, this.#target].map((side) => this.#random.pick(brokersOf(side)))
      const [from, to] = this.#random.shuffled(ends) as [string, string]
      this.#target.stage.noteFault(`cut from ${from} to ${to}`)
      network.cut(from, to)
      await this.#world.sleep(this.#random.integer(5_000))
      network.mend(from, to)
    }
  }

  /** Makes followers and recovered logs lead, which must have forgotten the source's producers too. */
  async #disturbAfterMove(): Promise<void> {
    const { steps } = this.#target
    await steps.makePeace()
    await steps.faults.play({
      loss: undefined,
      faults: [this.#random.pick(['kill', 'kill', 'roll', 'reassign'] as const)],
    })
    await steps.faults.wait()
    await steps.makePeace()
  }

  async #check(): Promise<void> {
    const [source, target] = [this.#source, this.#target]
    const isComplete = this.#plan.move === 'promote'
    const readBoth = (topic: string, partition: number) => {
      const read = ({ stage, client }: Side) => retry(stage, () => readLog(stage, client, topic, partition))
      return Promise.all([read(source), read(target)])
    }
    const copies: ReadLog[] = []
    for (const partition of source.stage.partitionIndexes) {
      const [original, copy] = await readBoth(TOPIC, partition)
      checkPrefix(original, copy)
      await this.#checkProducers(copy, partition)
      copies.push(copy)
    }
    if (isComplete) source.clients.written.check(copies.map((copy) => committedValues(copy, 'copied')))
    target.clients.written.check(copies.map((copy) => committedValues(copy, 'own')))
    for (let partition = 0; partition < source.stage.plan.partitionCount; partition += 1) {
      const [original, copy] = await readBoth(COMPACTED_TOPIC, partition)
      checkTable(original, copy, { updates: source.clients.updates, partition, isComplete })
    }
    await this.#checkGroup(findPromotion(copies[0]!))
    await this.#checkReplicas(copies)
    target.stage.count('acknowledged', source.clients.written.acknowledgedCount)
    target.stage.count('acknowledged after the move', target.clients.written.acknowledgedCount)
  }

  /** Checks that the leader knows only producers that have written since the promotion. */
  async #checkProducers(copy: ReadLog, partition: number): Promise<void> {
    const { steps } = this.#target
    const own = new Set(copy.all.slice(findPromotion(copy)).map(({ origin }) => origin?.producerId))
    const topics = [{ name: TOPIC, partitionIndexes: [partition] }]
    await steps.until(`the leader of ${copy.name} lists its producers`, async () => {
      const response = await steps.inspector.onAny((connection) => connection.send(describeProducersApi, { topics }))
      const found = response?.topics[0]?.partitions[0]
      const old = found?.activeProducers.find(
        ({ producerId, lastSequence }) => lastSequence >= 0 && !own.has(producerId),
      )
      demand(old === undefined, () => `${copy.name} still knows the source's producer ${old?.producerId}`)
      return found?.errorCode === 0
    })
  }

  async #checkGroup(promotedAt: number): Promise<void> {
    const [source, target] = [this.#source, this.#target]
    const read = async ({ stage, client }: Side) =>
      (await retry(stage, () => client.admin.groups.committed(GROUP)))[0]?.offset
    const [original, copied] = [await read(source), await read(target)]
    const acknowledged = source.clients.committedOffset!
    // A request that timed out can still overwrite the last acknowledged commit.
    const isRight =
      this.#plan.move === 'promote'
        ? copied === acknowledged || copied === original
        : (copied ?? 0) <= Math.min(acknowledged, promotedAt + 1)
    demand(isRight, () => `the group is at ${copied}; the source has ${original}, and the copy ends at ${promotedAt}`)
    const offsets = [{ topic: TOPIC, partition: 0, offset: copied === 0 ? 1 : 0 }]
    await retry(source.stage, () => source.client.admin.groups.commit(GROUP, offsets))
    await this.#world.sleep(1.2 * Number(target.stage.plan.settings['cluster.link.sync.interval.ms']))
    const later = await read(target)
    demand(later === copied, () => `the group moved from ${copied} to ${later} after the promotion`)
  }

  async #checkReplicas(copies: readonly ReadLog[]): Promise<void> {
    const { stage, steps } = this.#target
    await steps.makePeace()
    const partitions = await steps.inspector.partitions()
    await stage.cluster.stop(stage.plan.brokerIds)
    for (const { partitionIndex, replicaNodes } of partitions) {
      const { name, all } = copies[partitionIndex]!
      const machines = replicaNodes.map((id) => stage.cluster.node(id).node)
      checkReplicaCopies(name, machines, { start: 0, deletedBelow: 0, end: all.length })
    }
  }
}

function createSide(stage: ClusterStage, name: string): Side {
  const client = clientOn(stage, `${name}-operator`)
  return { stage, steps: new ClusterSteps(stage), clients: new LinkClients(stage, name), client }
}

/** Starts a cluster, and returns its writers. */
async function prepare({ stage, steps, clients, client }: Side) {
  await steps.start()
  await steps.createTopic({ name: OWN_TOPIC }, 1)
  // This creates the offsets topic while all brokers are up.
  await retry(stage, () => client.admin.groups.committed(GROUP))
  return clients.prepareWriters()
}

async function playFaults({ stage, steps }: Side): Promise<void> {
  steps.slowDownLinks()
  for (const turn of stage.plan.turns) {
    await stage.within(PEACE_MS, () => `${stage.machines.down} starts`, steps.faults.begin(turn))
    await steps.faults.play(turn)
    await steps.makePeace()
  }
}

function brokersOf({ stage }: Side): string[] {
  return stage.plan.brokerIds.map((id) => stage.cluster.node(id).node.name)
}

function hasMarker({ cluster }: ClusterStage, brokerId: number): boolean {
  const { node } = cluster.node(brokerId)
  const path = segmentPathsOn(node, `${TOPIC}-0`).at(-1)
  return path !== undefined && Buffer.from(node.disk.volume.content(path).subarray(-64)).includes(MARKER_KEY)
}

/** Returns the committed records from before or after the promotion. */
function committedValues(copy: ReadLog, part: 'copied' | 'own') {
  const promotedAt = findPromotion(copy)
  return copy.committed
    .filter(({ offset }) => (part === 'copied' ? offset < promotedAt : offset > promotedAt))
    .map(({ offset, value }) => ({ offset, value: textOf(value)! }))
}
