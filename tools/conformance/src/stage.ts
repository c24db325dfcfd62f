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

/** The clients of one column: the one that is judged, and those of another kind that help where it cannot. */
export interface Company {
  readonly client: ForeignClient
  /** Makes topics for clients that do not administer. */
  readonly administrator: ForeignClient
  /** Read what the client wrote, so that a client's writer and reader cannot agree on a mistake. The best comes first. */
  readonly witnesses: readonly ForeignClient[]
}

/** Where one scenario meets one client: a broker to use, topics of its own, and help with the usual steps. */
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

  /** The process that serves us, for scenarios that look at it. */
  get process(): BrokerProcess {
    if (this.#target instanceof BrokerProcess) return this.#target
    throw new NotHere('needs a broker that this program started')
  }

  /** The three nodes that serve us, for scenarios that kill one. */
  get cluster(): FailoverCluster {
    if (this.#target instanceof FailoverCluster) return this.#target
    throw new NotHere('needs three nodes that this program started')
  }

  async open(bootstrap = this.#target.bootstrap, patienceMs?: number): Promise<void> {
    const { client, administrator, witnesses } = this.company
    await Promise.all([client, administrator, ...witnesses].map((one) => one.open(bootstrap, patienceMs)))
  }

  /** From here on the scenario has a broker for itself, which it may stop and kill. */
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

  /** The last lines, but for the everyday ones, that brokers of this scenario printed. */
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
    // A topic is created before every broker has heard of it: wait until this one tells of it.
    await until(`the topics that were created are in the metadata`, async () => {
      const view = await this.company.administrator.cluster()
      return topics.every(({ name, partitions }) => view.topics[name] === partitions)
    })
  }

  /** Reads `expected` back, in the client's own words and in the witness's. */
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

  /** All that a partition holds. */
  async readAll(place: Place): Promise<IncomingRecord[]> {
    const [reader] = this.readers()
    const { earliest, latest } = await reader!.offsets(place)
    return latest === earliest ? [] : reader!.fetch(place, earliest, latest - earliest)
  }

  /** The client and one of another make, as far as they can read what needs these abilities: at least one. */
  readers(needs: readonly Ability[] = []): ForeignClient[] {
    const readers = isAble(this.client, ['fetch', ...needs]) ? [this.client] : []
    const witness = this.witness(needs)
    if (witness !== undefined) readers.push(witness)
    if (readers.length > 0) return readers
    const what = needs.length === 0 ? 'read' : `read with ${needs.join(' and ')}`
    throw new NotHere(`no client that can ${what} is installed: confluent-kafka, kcat or kafka-python with its codecs`)
  }

  /** A client of another make that has these abilities, where one is installed. */
  witness(needs: readonly Ability[] = []): ForeignClient | undefined {
    return this.company.witnesses.find((witness) => isAble(witness, needs))
  }
}

export function isAble(client: ForeignClient, needs: readonly Ability[]): boolean {
  return needs.every((need) => client.lacks(need) === undefined)
}

/** Asks again until it is so; what asks goes over the network, so this does not spin. */
export async function until(what: string, isSo: () => Promise<boolean>, withinMs = 120_000): Promise<void> {
  const deadline = performance.now() + withinMs
  while (!(await isSo())) {
    assert.ok(performance.now() < deadline, `not within ${withinMs} ms: ${what}`)
  }
}
