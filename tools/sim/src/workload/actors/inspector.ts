import { ConnectionError } from '@ottla/client/connection'
import { metadataApi } from '@ottla/protocol/messages'
import { demand } from '../../checkers/violation.ts'
import { EARLIEST, fetchAndCheck, LATEST, listOffset, type Target, targetsOf } from '../produce/fetch.ts'
import type { Scene } from '../produce/scene.ts'
import { ClientMachine, type Session } from './client-machine.ts'

/** Checks a broker's data while no client is active: after a power loss and at the end of the run. */
export class Inspector {
  readonly #machine: ClientMachine
  readonly #scene: Scene

  constructor(scene: Scene) {
    this.#machine = new ClientMachine(scene, 'inspector', { waitsAtGate: false, requestTimeoutMs: 10_000 })
    this.#scene = scene
  }

  /** Fetches each log end offset and checks it against the flushed offset. */
  async surveyLoss(): Promise<void> {
    const { topics, lives } = this.#scene
    await this.#eachTarget(async (session, { topic, partition }) => {
      const endOffset = await listOffset(this.#machine, session, { topic, partition }, LATEST)
      // A topic whose creation is acknowledged during the inspection has an empty log.
      if (topic.isLive && partition.machineLife < lives.machine) partition.loseTail(endOffset, lives.machine)
    })
    for (const partition of topics.partitions()) {
      demand(partition.machineLife === lives.machine, () => `${partition.name} was left out of the survey`)
    }
  }

  /** Checks the broker's topic metadata. Safe to call while other clients are active. */
  async compareTopics(): Promise<void> {
    await this.#withSession((session) => this.#compareTopics(session))
  }

  async compareEverything(options: { timesPerPartition: number }): Promise<void> {
    await this.compareTopics()
    await this.#eachTarget(async (session, target) => {
      const startOffset = await this.#readWhole(session, target)
      if (target.partition.isVerbatim) await this.#compareTimes(session, target, startOffset, options.timesPerPartition)
    })
  }

  async #compareTopics({ connection }: Session): Promise<void> {
    const { topics } = this.#scene
    const expected = topics.expectation()
    const response = await connection.send(metadataApi, { topics: null })
    topics.compare(
      expected,
      response.topics.map(({ name, topicId, errorCode, partitions }) => ({
        name: name!,
        id: topicId,
        errorCode,
        partitions: partitions.map(({ partitionIndex, errorCode, leaderId }) => ({
          index: partitionIndex,
          errorCode,
          leader: leaderId,
        })),
      })),
    )
  }

  async #readWhole(session: Session, target: Target): Promise<number> {
    const { topic, partition } = target
    const startOffset = await listOffset(this.#machine, session, target, EARLIEST)
    // An abandoned produce request may still arrive after ListOffsets, so the read may go further.
    const { knownEnd } = partition
    const endOffset = await listOffset(this.#machine, session, target, LATEST)
    let offset = startOffset
    while (offset < endOffset && topic.isLive) {
      const reached = await fetchAndCheck(this.#machine, session, [{ ...target, offset }], { maxWaitMs: 0 })
      const next = reached.get(partition) ?? offset
      demand(
        next > offset || !topic.isLive,
        () => `${partition.name}: nothing at ${offset}, though it ends at ${endOffset}`,
      )
      offset = next
    }
    if (!topic.isLive) return startOffset
    demand(endOffset >= knownEnd, () => {
      return `${partition.name} ends at ${endOffset}, but offset ${knownEnd - 1} was acknowledged or read`
    })
    partition.demandOrder()
    return startOffset
  }

  /** Checks that timestamp lookups agree with a scan of all records. */
  async #compareTimes(session: Session, target: Target, startOffset: number, count: number): Promise<void> {
    const { random } = this.#machine
    const { partition } = target
    for (let asked = 0; asked < count; asked += 1) {
      const timestampMs = this.#machine.now() - random.integer(3_000)
      const found = await listOffset(this.#machine, session, target, timestampMs)
      const expected = partition.offsetForTimestamp(timestampMs, startOffset) ?? -1
      demand(found === expected || !target.topic.isLive, () => {
        return `${partition.name}: the first record of ${timestampMs} or later is at ${expected}, and not at ${found}`
      })
    }
  }

  /** Visits each partition once, reconnecting as needed. */
  async #eachTarget(look: (session: Session, target: Target) => Promise<void>): Promise<void> {
    const targets = this.#scene.topics.live().flatMap(targetsOf)
    let done = 0
    await this.#withSession(async (session) => {
      for (; done < targets.length; done += 1) {
        const target = targets[done]!
        if (target.topic.isLive) await look(session, target)
      }
    })
  }

  async #withSession(work: (session: Session) => Promise<void>): Promise<void> {
    for (;;) {
      const session = await this.#machine.connect()
      try {
        await work(session)
        return
      } catch (error) {
        if (!(error instanceof ConnectionError)) throw error
      } finally {
        session.connection.close()
      }
    }
  }
}
