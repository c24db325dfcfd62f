import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import type { Client, Producer } from '@ottla/client'
import { BrokerProcess, type BrokerProgram, type ClusterNodeOptions, ottlaNode, ThreeNodes } from '@ottla/rig'
import { connectTo, until } from '../cluster/topic.ts'
import { documented, runOttla } from '../command-line/documented.ts'
import { withClient } from '../load/with-client.ts'

export const DISKS = ['metadata', 'disk-a', 'disk-b']
export const PARTITIONS = [0, 1, 2]
const DIRECTORY_IDS = ['62CVufFbAod23_ZEY5Iqlg', 'FrMrBkD7RSeYx7oHVMT00g', '90IiYherR-Ssn3l5gWQwhw']
const TOPICS = {
  payments: {},
  clicks: { 'remote.storage.enable': 'true', 'segment.ms': '8000', 'local.retention.ms': '3000' },
}
const PAUSE_MS = 300
/** Longer than any procedure, so that every record is acknowledged in the end. */
const DELIVERY_MS = 900_000

/** The production checklist's replication, with short intervals. */
const SETTINGS = {
  'default.replication.factor': '3',
  'min.insync.replicas': '2',
  'auto.create.topics.enable': 'false',
  'broker.session.timeout.ms': '4000',
  'broker.heartbeat.interval.ms': '500',
  'initial.broker.registration.timeout.ms': '180000',
  'replica.high.watermark.checkpoint.interval.ms': '2000',
  'offsets.topic.num.partitions': '2',
  'transaction.state.log.num.partitions': '1',
  'balancer.interval.ms': '1000',
  'log.initial.task.delay.ms': '0',
  'log.retention.check.interval.ms': '1000',
  'remote.log.manager.task.interval.ms': '1000',
  'remote.log.snapshot.interval.ms': '3000',
  'rlmm.config.remote.log.metadata.topic.num.partitions': '1',
}

/** Three nodes with both roles and three disks each, and a producer that writes to a plain and a tiered topic. */
export class OperatedCluster {
  readonly folder = mkdtempSync(join(tmpdir(), 'ottla-procedures-'))
  readonly nodes = new Map<number, BrokerProcess>()
  readonly #isDynamic: boolean
  /** The values by `topic partition offset`. */
  readonly #acknowledged = new Map<string, string>()
  #three: ThreeNodes | undefined
  #identity!: ClusterNodeOptions
  #load: { client: Client; producer: Producer } | undefined
  #writing: Promise<unknown> | undefined
  #isWriting = false
  #failure: unknown

  constructor(isDynamic: boolean) {
    this.#isDynamic = isDynamic
  }

  get bootstrap(): string {
    return [...this.nodes.values()].flatMap(({ isRunning, bootstrap }) => (isRunning ? bootstrap : [])).join()
  }

  get clusterId(): string {
    return this.#identity.clusterId
  }

  node(id: number): BrokerProcess {
    return this.nodes.get(id)!
  }

  pathOf(id: number, ...names: string[]): string {
    return join(this.folder, `node-${id}`, ...names)
  }

  remove(id: number, names: readonly string[]): void {
    for (const name of names) rmSync(this.pathOf(id, name), { recursive: true, force: true })
  }

  /** Starts an empty cluster. It replaces an earlier one, of which only the store remains. */
  async launch(): Promise<void> {
    await this.#destroyNodes()
    this.#three = await ThreeNodes.launch({
      settings: {},
      folderOf: (id) => this.pathOf(id),
      programOf: (node) => {
        const voters = [...node.controllerPorts].map(([id, port]) => `${id}@127.0.0.1:${port}:${DIRECTORY_IDS[id - 1]}`)
        this.#identity = { ...node, ...(this.#isDynamic && { initialControllers: voters.join() }) }
        return this.#prepare(this.#identity)
      },
    })
    for (const id of this.#three.ids) this.nodes.set(id, this.#three.node(id))
    await this.untilInSync()
  }

  async addBroker(id: number): Promise<void> {
    const program = this.#prepare({ ...this.#identity, id, role: 'broker' })
    this.nodes.set(id, await BrokerProcess.launch(program, { folder: this.pathOf(id), readyWithinMs: 180_000 }))
  }

  /** Returns a command of a page, as it is run on a node. */
  commandOf(page: string, pattern: RegExp, id = 1, values: Readonly<Record<string, string>> = {}): string[] {
    const own = { 'server.properties': this.pathOf(id, 'server.properties'), CLUSTER_ID: this.clusterId }
    const args = documented(page, pattern, { ...own, 'BROKER:9092': this.bootstrap, ...values })
    const isOffline = ['storage', 'backup'].includes(args[0]!) || args[1] === 'recover'
    return isOffline || args.includes('-b') ? args : [...args, '-b', this.bootstrap]
  }

  follow(...command: Parameters<OperatedCluster['commandOf']>): Promise<string> {
    return runOttla(this.commandOf(...command))
  }

  /** Runs a job with a new client, which has no stale metadata. */
  ask<T>(job: (client: Client) => Promise<T>): Promise<T> {
    return withClient(this.bootstrap, job)
  }

  async startLoad(): Promise<void> {
    const client = await connectTo(this.bootstrap, { requestTimeoutMs: 30_000 })
    const producer = client.producer({ deliveryTimeoutMs: DELIVERY_MS, maxBlockMs: DELIVERY_MS })
    this.#load = { client, producer }
    for (const [name, configs] of Object.entries(TOPICS)) {
      await client.admin.createTopic({ name, partitions: PARTITIONS.length, configs })
    }
    this.resumeLoad()
  }

  resumeLoad(): void {
    const { producer } = this.#load!
    const write = async (topic: string, partition: number) => {
      for (let number = 0; this.#isWriting; number++) {
        const value = JSON.stringify({ number, at: new Date() })
        const [written] = await producer.send(topic, [{ partition, value }])
        this.#acknowledged.set(`${topic} ${partition} ${written!.offset}`, value)
        await delay(PAUSE_MS)
      }
    }
    this.#isWriting = true
    const writers = Object.keys(TOPICS).flatMap((topic) => PARTITIONS.map((partition) => write(topic, partition)))
    this.#writing = Promise.all(writers).catch((error: unknown) => {
      this.#failure = error
    })
  }

  async stopLoad(): Promise<void> {
    this.#isWriting = false
    await this.#writing
  }

  untilInSync(): Promise<void> {
    return until('every replica is in sync', async () => {
      const views = [...this.nodes.values()]
        .filter(({ isRunning }) => isRunning)
        .map(({ bootstrap }) => withClient(bootstrap, ({ admin }) => admin.topics.list()))
      return (await Promise.all(views)).every(
        (topics) =>
          topics.length > 0 &&
          topics.every(({ partitions }) => partitions.every(({ isr, replicas }) => isr.length === replicas.length)),
      )
    })
  }

  /** Waits until the cluster is whole and accepts writes, and then reads back every acknowledged record. */
  async checkRecords(topics = Object.keys(TOPICS)): Promise<void> {
    await this.untilInSync()
    const { size } = this.#acknowledged
    await until('the producer writes', () => !this.#isWriting || !!this.#failure || this.#acknowledged.size > size)
    assert.ifError(this.#failure)
    const missing = new Map([...this.#acknowledged].filter(([key]) => topics.includes(key.split(' ')[0]!)))
    const client = await connectTo(this.bootstrap)
    const read = async (topic: string, partition: number) => {
      for await (const { offset, value } of client.read({ topic, partition, from: 0, until: 'end' })) {
        const key = `${topic} ${partition} ${offset}`
        if (missing.get(key) === Buffer.from(value!).toString()) missing.delete(key)
      }
    }
    const reads = topics.flatMap((topic) => PARTITIONS.map((partition) => read(topic, partition)))
    await Promise.all(reads).finally(() => client.close())
    assert.deepEqual([...missing.keys()], [], 'acknowledged records are lost')
  }

  async dispose(): Promise<void> {
    await this.#load?.producer.close({ timeoutMs: 0 })
    await this.stopLoad()
    await this.#load?.client.close()
    await this.#destroyNodes()
    rmSync(this.folder, { recursive: true })
  }

  async #destroyNodes(): Promise<void> {
    await Promise.all([...this.nodes.values()].map((node) => node.kill()))
    await this.#three?.dispose()
    this.nodes.clear()
  }

  #prepare(node: ClusterNodeOptions): BrokerProgram {
    this.remove(node.id, ['.'])
    mkdirSync(this.pathOf(node.id))
    const [metadata, ...disks] = DISKS.map((disk) => this.pathOf(node.id, disk))
    const paths = { 'metadata.log.dir': metadata!, 'log.dirs': disks.join() }
    const store = { 'remote.log.storage.url': join(this.folder, 'cold') }
    return { ...ottlaNode(node), settings: { ...SETTINGS, ...paths, ...store } }
  }
}
