import { type Client, succeeded } from '@ottla/client'
import { type KafkaStreams, QueryableStoreTypes } from '@ottla/streams'
import { checkSame, latestOf, type StreamsResults } from '../../checkers/streams-results.ts'
import type { StreamsPlan } from './streams-plan.ts'
import { APPLICATION_ID, outputTopics } from './streams-program.ts'

const keyValueStores = ['sequences', 'totals', 'owners']
/** The length of the suffix of a window store's changelog key: the window's start time and a sequence number. */
const WINDOW_SUFFIX_BYTES = 12

/** Reads the application's committed output and the contents of its instances' state stores. */
export class StreamsInspector {
  readonly #client: Client
  readonly #plan: StreamsPlan

  constructor(client: Client, plan: StreamsPlan) {
    this.#client = client
    this.#plan = plan
  }

  /** Whether every active task is running and has committed all its input, and every standby task has caught up. */
  async isSettled(apps: readonly KafkaStreams[]): Promise<boolean> {
    if (apps.some(({ state }) => state !== 'running')) return false
    const tasks = apps.flatMap((app) => app.metadataForLocalThreads().flatMap((thread) => thread.tasks))
    const active = tasks.filter(({ role }) => role === 'active')
    const subtopologies = apps[0]!.report().subtopologies.filter(({ isGlobal }) => !isGlobal)
    if (active.length !== subtopologies.length * this.#plan.partitionCount) return false
    const inputs = active.flatMap((task) => task.inputs)
    const ends = await Promise.all(
      inputs.map((one) =>
        this.#client.admin.partitions.offsetAt({ topic: one.topic, partition: one.partition }, 'latest'),
      ),
    )
    if (inputs.some(({ committedOffset }, index) => (committedOffset ?? 0) !== ends[index])) return false
    const lags = await Promise.all(apps.map((app) => app.allLocalStorePartitionLags()))
    return lags.flat().every(({ lag }) => lag === 0) && (await this.isOutputStable())
  }

  /**
   * Whether no transaction is open in the output topics. An instance that lost its disk returns with a new transactional
   * id, so its last transaction stays open until it times out, and hides the results that were committed after it.
   */
  async isOutputStable(): Promise<boolean> {
    const wanted = outputTopics.flatMap((topic) =>
      Array.from({ length: this.#plan.partitionCount }, (_, partition) => ({
        topic,
        partition,
        at: 'latest' as const,
      })),
    )
    const { partitions } = this.#client.admin
    const ends = succeeded(await partitions.offsets(wanted))
    const stable = succeeded(await partitions.offsets(wanted, { isolation: 'read-committed' }))
    return ends.every(({ offset }, index) => offset === stable[index]!.offset)
  }

  async results(): Promise<StreamsResults> {
    const partitions = Array.from({ length: this.#plan.partitionCount }, (_, partition) => partition)
    const read = async (topic: string) => (await Promise.all(partitions.map((one) => this.#read(topic, one)))).flat()
    const entries = await Promise.all(outputTopics.map(async (topic) => [topic, await read(topic)]))
    return Object.fromEntries(entries)
  }

  /** Compares active and standby stores with their changelogs, and returns the number of stores. */
  async checkStores(apps: readonly KafkaStreams[]): Promise<number> {
    let count = 0
    for (const store of [...keyValueStores, 'windows']) {
      for (let partition = 0; partition < this.#plan.partitionCount; partition++) {
        const isSource = store === 'owners' && this.#plan.isOptimized
        const logged = latestOf(await this.#read(isSource ? store : `${APPLICATION_ID}-${store}-changelog`, partition))
        for (const [index, app] of apps.entries()) {
          const held = contentOf(app, store, partition)
          if (held === undefined) continue
          checkSame(`${store}-${partition} of instance ${index}, against its changelog`, held, logged)
          count++
        }
      }
    }
    return count
  }

  async #read(topic: string, partition: number) {
    const reader = this.#client.read({ topic, partition, from: 'earliest', until: 'end', isolation: 'read-committed' })
    const textOf = (bytes: Uint8Array) => Buffer.from(bytes).toString()
    const keyOf = topic.endsWith('-windows-changelog') ? windowKeyOf : textOf
    const entries = []
    for await (const { key, value } of reader) entries.push({ key: keyOf(key!), value: value && textOf(value) })
    return entries
  }
}

/** Returns a store partition's contents, or `undefined` if the instance does not host it. */
function contentOf(app: KafkaStreams, store: string, partition: number): Map<string, string> | undefined {
  const local = app.metadataForLocalThreads().flatMap(({ tasks }) => tasks.flatMap(({ stores }) => stores))
  if (!local.some((one) => one.store === store && one.partition === partition)) return undefined
  const options = { partition, staleStores: true }
  if (store !== 'windows')
    return new Map(app.store(store, QueryableStoreTypes.keyValueStore<string, string>(), options).all())
  const windows = [...app.store(store, QueryableStoreTypes.windowStore<string, string>(), options).all()]
  return new Map(windows.map(([{ key, window }, value]) => [`${key}@${window.startMs}`, value]))
}

function windowKeyOf(key: Uint8Array): string {
  const bytes = Buffer.from(key)
  const end = bytes.length - WINDOW_SUFFIX_BYTES
  return `${bytes.toString('utf8', 0, end)}@${bytes.readBigInt64BE(end)}`
}
