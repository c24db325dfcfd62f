import type { Topic } from '@ottla/client'
import { StreamsError } from '../errors.ts'
import { inOrder, isPromise, type MaybePromise, whenReady } from '../maybe-promise.ts'
import { instanceView, Queryable } from '../query/queryable.ts'
import { GLOBAL_PARTITION } from '../query/state-query.ts'
import type { InstanceView, LocalStore } from '../runtime/instance-view.ts'
import { defaultTaskSettings, type TaskSettings } from '../runtime/settings.ts'
import { Task } from '../runtime/task.ts'
import type { RecordToProcess, RecordToWrite } from '../runtime/task-host.ts'
import { MemoryRows } from '../state/rows/memory-rows.ts'
import type { StateStore } from '../state/state-store.ts'
import { subtopologiesOf } from '../topology/subtopologies.ts'
import type { Topology } from '../topology/topology.ts'
import { type InputTopicOptions, type RecordToPipe, TestInputTopic } from './test-input-topic.ts'
import { TestOutputTopic } from './test-output-topic.ts'
import { WaitingRecords } from './waiting-records.ts'

export interface TestDriverOptions extends Partial<TaskSettings> {
  readonly applicationId?: string
  /** Where the clock on the wall stands at first. */
  readonly startMs?: number
}

/** A record to a topic, with the bytes that a broker would get. */
export interface WrittenRecord extends RecordToWrite {
  /** Counts all records of the topology, to whatever topic. */
  readonly index: number
}

/**
 * A topology without brokers, in which a record has been worked on when the promise of its call is there. All of it is one task. The clock
 * stands still unless the test moves it.
 */
export class TopologyTestDriver extends Queryable {
  readonly #topology: Topology
  readonly #newTask: () => Task
  #task: Task
  readonly #globals: Task | undefined
  readonly #written: WrittenRecord[] = []
  readonly #offsets = new Map<string, number>()
  readonly #waiting = new WaitingRecords()
  /** Input of topics that serve as the changelog of their table. */
  readonly #sourceChangelogs: RecordToPipe[] = []
  #now: number
  #isPrepared = false
  #isClosed = false

  constructor(topology: Topology, { applicationId = 'test', startMs = 0, ...settings }: TestDriverOptions = {}) {
    super()
    this.#topology = topology
    this.#now = startMs
    // As in Kafka's driver: the clock stands still, so results must not wait for it.
    const all = { ...defaultTaskSettings, emitIntervalMs: 0, ...settings }
    const host = {
      applicationId,
      cacheMaxBytes: all.cacheMaxBytes,
      persistentRows: () => new MemoryRows(),
      now: () => this.#now,
      partitionCount: () => 1,
      warn: () => {},
      send: (record: RecordToWrite) => this.#take(record),
    }
    const subtopologies = subtopologiesOf(topology)
    const global = new Set(subtopologies.flatMap(({ isGlobal, nodes }) => (isGlobal ? nodes : [])))
    // The order of the nodes decides the order in which caches flush.
    const nodesOf = (isGlobal: boolean) => [...topology.nodes.values()].filter((node) => global.has(node) === isGlobal)
    const parts = { id: '0_0', topology, host, settings: all }
    const globalNodes = nodesOf(true)
    if (globalNodes.length > 0) {
      this.#globals = new Task({ ...parts, nodes: globalNodes, globalStores: new Map() })
      this.#globals.init()
    }
    this.#newTask = () =>
      new Task({ ...parts, nodes: nodesOf(false), globalStores: this.#globals?.stores ?? new Map() })
    this.#task = this.#newTask()
    this.#task.init()
  }

  /** Everything that was written so far, changelogs and repartition topics too, in order. */
  get written(): readonly WrittenRecord[] {
    return this.#written
  }

  get stores(): ReadonlyMap<string, StateStore> {
    return new Map([...(this.#globals?.stores ?? []), ...this.#task.stores])
  }

  getStateStore<S extends StateStore = StateStore>(name: string): S {
    const store = this.stores.get(name)
    if (store === undefined) throw new StreamsError('state', `the topology has no store ${name}`)
    return store as S
  }

  /** Where the test writes records to. `startMs` is the time of the first, which each one moves by `advanceMs`. */
  createInputTopic<K, V>(topic: Topic<K, V>, options: InputTopicOptions = {}): TestInputTopic<K, V> {
    return new TestInputTopic(topic, (record) => this.pipe(record), { startMs: this.#now, ...options })
  }

  /** Where the test reads records from, each of them once. */
  createOutputTopic<K, V>(topic: Topic<K, V>): TestOutputTopic<K, V> {
    return new TestOutputTopic(topic, this.#written)
  }

  /** Works on a record and on all that comes of it: at once, unless a function of the program gives a promise. */
  async pipe(record: RecordToPipe, { commit = true }: { readonly commit?: boolean } = {}): Promise<void> {
    this.#enqueue(record)
    return whenReady(this.prepare(), () => this.#workOff(commit))
  }

  /** Moves the clock on the wall, and runs the punctuations that are due. */
  async advanceWallClockTime(ms: number): Promise<void> {
    this.#now += ms
    const punctuated = whenReady(this.prepare(), () => this.#task.punctuateByWallClock())
    return whenReady(punctuated, () => this.commit())
  }

  /** Sends on what caches and buffers hold back, as each record does unless it is told not to. */
  async commit(): Promise<void> {
    return whenReady(this.#task.flush(), () => this.#workOff(true))
  }

  /**
   * Commits and replaces the task, as a move to another instance does. Processors start again, and stores are restored
   * from their changelogs, so a store without one is empty afterwards. Get the stores again after this call.
   */
  async restart(): Promise<void> {
    await this.commit()
    const previous = this.#task
    previous.close()
    const task = this.#newTask()
    this.#task = task
    task.initStores()
    for (const [name, store] of task.stores) {
      const changelog = task.changelogTopic(name)
      const isSource = this.#topology.stores.get(name)!.sourceTopic !== undefined
      for (const { topic, key, value, timestamp, headers } of isSource ? this.#sourceChangelogs : this.#written) {
        if (topic === changelog && key !== null) store.restore({ key, value, timestamp, headers })
      }
    }
    await task.prepareStores()
    task.streamTime = previous.streamTime
    for (const [name, value] of previous.processorMetadata) task.processorMetadata.set(name, value)
    task.start()
  }

  /** Lets the serdes of stores load their schemas. Only a test that uses a store before the first record must call it. */
  prepare(): MaybePromise<void> {
    if (this.#isPrepared) return
    return whenReady(
      inOrder(this.stores.values(), (store) => store.prepare?.()),
      () => {
        this.#isPrepared = true
      },
    )
  }

  override [instanceView](): InstanceView {
    return {
      applicationId: this.#task.host.applicationId,
      topology: this.#topology,
      state: this.#isClosed ? 'stopped' : 'running',
      host: undefined,
      localStores: (name) => [this.#localStore(name)],
      hosts: () => [],
      inputOf: (name) => (this.#task.stores.has(name) ? { topics: this.#inputTopics(), partitionCount: 1 } : undefined),
      onChange: () => () => {},
    }
  }

  close(): void {
    this.#isClosed = true
    this.#task.close()
    this.#globals?.close()
  }

  #localStore(name: string): LocalStore {
    const position = [...this.#offsets].map(([topic, next]) => ({ topic, partition: 0, offset: next - 1 }))
    const local = { store: this.getStateStore(name), taskId: this.#task.id, position }
    return this.#task.stores.has(name)
      ? { ...local, partition: 0, role: 'active' }
      : { ...local, partition: GLOBAL_PARTITION, role: 'global' }
  }

  #inputTopics(): string[] {
    return [...this.#topology.nodes.values()]
      .flatMap((node) => (node.kind !== 'source' || node.topics instanceof RegExp ? [] : node.topics))
      .map((topic) => this.#task.topicName(topic))
  }

  #enqueue(record: RecordToPipe): void {
    const offset = this.#offsets.get(record.topic) ?? 0
    this.#offsets.set(record.topic, offset + 1)
    this.#waiting.add({ ...record, partition: 0, offset })
    for (const { sourceTopic, isGlobal } of this.#topology.stores.values()) {
      if (sourceTopic === record.topic && !isGlobal) this.#sourceChangelogs.push(record)
    }
  }

  #workOff(commit: boolean): MaybePromise<void> {
    for (let record = this.#waiting.take(); record !== undefined; record = this.#waiting.take()) {
      const processed = this.#process(record, commit)
      if (isPromise(processed)) return processed.then(() => this.#workOff(commit))
    }
  }

  #process(record: RecordToProcess, commit: boolean): MaybePromise<void> {
    if (this.#globals?.reads(record.topic)) return this.#globals.process(record)
    const punctuated = whenReady(this.#task.process(record), () => this.#task.punctuateByStreamTime())
    return whenReady(punctuated, () => (commit ? this.#task.flush() : undefined))
  }

  #take(record: RecordToWrite): void {
    this.#written.push({ ...record, index: this.#written.length })
    if (this.#task.reads(record.topic) || this.#globals?.reads(record.topic)) {
      this.#enqueue({ ...record, timestamp: record.timestamp ?? this.#now })
    }
  }
}
