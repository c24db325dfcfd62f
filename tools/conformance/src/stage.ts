import assert from 'node:assert/strict'
import { randomUUID } from 'node:crypto'
import { BrokerProcess, type BrokerProgram, type BrokerTarget, type LaunchOptions } from '@ottla/rig'
import { FailoverCluster } from './failover-cluster.ts'
import {
  type Ability,
  type ForeignClient,
  type IncomingRecord,
  NotHere,
  type OutgoingRecord,
  type Place,
} from './foreign-client.ts'
import { assertSameRecords, stageSettings } from './records.ts'

/** The client under test and the other clients that assist it. */
export interface Company {
  readonly client: ForeignClient
  /** Creates topics for clients without an admin API. */
  readonly administrator: ForeignClient
  /**
   * Other client libraries, in order of preference, that read back the records written by the client under test. They
   * expose a bug that both its producer and its consumer have, which would otherwise cancel out.
   */
  readonly witnesses: readonly ForeignClient[]
}

/** The fixture for one scenario and one client: a broker, private topics and common steps. */
export class Stage {
  readonly client: ForeignClient
  readonly company: Company
  #target: BrokerTarget
  readonly #program: BrokerProgram | undefined
  readonly #own: BrokerProcess[] = []

  constructor(company: Company, shared: BrokerTarget, program: BrokerProgram | undefined) {
    this.client = company.client
    this.company = company
    this.#target = shared
    this.#program = program
  }

  get broker(): BrokerTarget {
    return this.#target
  }

  /** The broker process, for scenarios that inspect it. */
  get process(): BrokerProcess {
    if (this.#target instanceof BrokerProcess) return this.#target
    throw new NotHere('needs a broker that this program started')
  }

  /** The three-node cluster, for scenarios that kill a node. */
  get cluster(): FailoverCluster {
    if (this.#target instanceof FailoverCluster) return this.#target
    throw new NotHere('needs three nodes that this program started')
  }

  async open(bootstrap = this.#target.bootstrap, patienceMs?: number): Promise<void> {
    const { client, administrator, witnesses } = this.company
    await Promise.all([client, administrator, ...witnesses].map((one) => one.open(bootstrap, patienceMs)))
  }

  /** Switches to a dedicated broker, which the scenario may stop and kill. */
  async useOwnBroker(
    options: LaunchOptions = {},
    bootstrapOf = (broker: BrokerTarget) => broker.bootstrap,
  ): Promise<BrokerProcess> {
    if (this.#target instanceof FailoverCluster) throw new NotHere('is a scenario for one broker')
    if (this.#program === undefined) throw new NotHere('needs a broker that this program started')
    const broker = await BrokerProcess.launch(this.#program, {
      readyWithinMs: 180_000,
      ...options,
      settings: { ...stageSettings, ...options.settings },
    })
    this.#own.push(broker)
    this.#target = broker
    await this.open(bootstrapOf(broker))
    return broker
  }

  /** The last non-routine log lines of this scenario's brokers. */
  get brokersSaid(): string {
    if (this.#target instanceof FailoverCluster) return this.#target.errorLines.join('\n')
    const lines = this.#own.flatMap((broker) => broker.output.split('\n'))
    return lines.filter((line) => line !== '' && !/"level":"info"|^\d{4}-\d\d-\d\d .* INFO /.test(line)).join('\n')
  }

  async leave(): Promise<void> {
    for (const broker of this.#own) await broker.dispose()
    if (this.#target instanceof FailoverCluster) await this.#target.heal()
  }

  topicName(): string {
    return `conformance-${randomUUID()}`
  }

  async createTopic(partitions = 1, configs: Record<string, string> = {}): Promise<string> {
    const name = this.topicName()
    await this.createTopics([{ name, partitions, configs }])
    return name
  }

  async createTopics(topics: { name: string; partitions: number; configs: Record<string, string> }[]): Promise<void> {
    const { client, administrator } = this.company
    const maker = client.lacks('administer') === undefined ? client : administrator
    if (this.#target instanceof FailoverCluster) {
      const replicas = this.#target.nodes.all.length
      await maker.createTopics(topics.map((topic) => ({ ...topic, replicas })))
      return this.#target.untilAllKnow(topics.map(({ name }) => name))
    }
    await maker.createTopics(topics)
    // Wait for the new topics to reach this broker's metadata.
    await until(`the topics that were created are in the metadata`, async () => {
      const view = await this.company.administrator.cluster()
      return topics.every(({ name, partitions }) => view.topics[name] === partitions)
    })
  }

  /**
   * Reads the partition with both the client under test and another client library, and compares the records with
   * `expected`.
   */
  async assertHolds(
    place: Place,
    expected: readonly OutgoingRecord[],
    options: { fromOffset?: number; needs?: readonly Ability[] } = {},
  ): Promise<void> {
    const { fromOffset = 0, needs = [] } = options
    for (const reader of this.readers(needs)) {
      const found = await reader.fetch(place, fromOffset, expected.length)
      assertSameRecords(found, expected, `${reader.name} reads ${place.topic}-${place.partition}`)
    }
  }

  /** Reads all records of a partition. */
  async readAll(place: Place): Promise<IncomingRecord[]> {
    const [reader] = this.readers()
    const { earliest, latest } = await reader!.offsets(place)
    return latest === earliest ? [] : reader!.fetch(place, earliest, latest - earliest)
  }

  /**
   * Returns the client under test and one other client library, omitting either if it lacks the required abilities.
   * Returns at least one client.
   */
  readers(needs: readonly Ability[] = []): ForeignClient[] {
    const readers = isAble(this.client, ['fetch', ...needs]) ? [this.client] : []
    const witness = this.witness(needs)
    if (witness !== undefined) readers.push(witness)
    if (readers.length > 0) return readers
    const what = needs.length === 0 ? 'read' : `read with ${needs.join(' and ')}`
    throw new NotHere(`no client that can ${what} is installed: confluent-kafka, kcat or kafka-python with its codecs`)
  }

  /** Returns another installed client that has these abilities, if any. */
  witness(needs: readonly Ability[] = []): ForeignClient | undefined {
    return this.company.witnesses.find((witness) => isAble(witness, needs))
  }
}

export function isAble(client: ForeignClient, needs: readonly Ability[]): boolean {
  return needs.every((need) => client.lacks(need) === undefined)
}

/** Polls until a condition holds. The check makes a network call, so the loop does not spin. */
export async function until(what: string, isSo: () => Promise<boolean>, withinMs = 120_000): Promise<void> {
  const deadline = performance.now() + withinMs
  while (!(await isSo())) {
    assert.ok(performance.now() < deadline, `timed out after ${withinMs} ms: ${what}`)
  }
}
