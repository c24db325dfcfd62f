import { inTurns, Mutex, type Platform } from '@ottla/platform'
import {
  type Chart,
  type ChartSpan,
  type Figures,
  GAP_SECONDS,
  History,
  HistoryFile,
  NO_VALUE,
} from '@ottla/platform/history'
import type { PartitionLag } from './group-lag.ts'

export interface LagHistoryOptions {
  readonly platform: Pick<Platform, 'clock' | 'disk' | 'logger'>
  readonly path: string
  readonly clusterId: string
}

/** The DESCRIBE permissions of the caller that reads the history. */
export interface LagReader {
  seesGroup(groupId: string): boolean
  seesTopic(topic: string): boolean
  seesCluster(): boolean
}

const SAVE_EVERY_MS = 300_000
/**
 * How often the lag history is saved while no lag value changes. The interval can be long, because a crash then loses
 * only repeats of values that are already saved.
 */
const SAVE_UNCHANGED_EVERY_MS = 3_600_000
/**
 * The name of the series for all groups. Other series are named "TOPIC GROUP", which is unambiguous because topic names
 * have no spaces.
 */
const TOTAL = ''

/**
 * One week of lag history for the groups that this broker coordinates or has coordinated, with one series per group and
 * topic.
 */
export class LagHistory {
  readonly #options: LagHistoryOptions
  readonly #history: History
  readonly #file: HistoryFile
  readonly #writes = new Mutex()
  /** Serializes reads, because a chart of many groups holds memory while it yields to the event loop. */
  readonly #reads = new Mutex()
  #saved: { readonly atMs: number; readonly changes: number }
  #hasUnsaved = false

  static async open(options: LagHistoryOptions): Promise<LagHistory> {
    const opened = new LagHistory(options)
    await opened.#file.loadInto(opened.#history)
    return opened
  }

  private constructor(options: LagHistoryOptions) {
    const { platform, path } = options
    this.#options = options
    this.#history = new History(platform.clock)
    this.#file = new HistoryFile(path, platform)
    this.#saved = { atMs: platform.clock.monotonicMs(), changes: 0 }
  }

  /** Adds a measurement. The next is expected after `intervalMs`. */
  record(partitions: readonly PartitionLag[], intervalMs: number): Promise<void> {
    const { platform, clusterId } = this.#options
    const at = Math.floor(platform.clock.now() / 1000)
    return this.#writes.runExclusive(async () => {
      await this.#history.add(clusterId, at, figuresOf(partitions), Math.max(GAP_SECONDS, (2 * intervalMs) / 1000))
      this.#hasUnsaved = true
      const everyMs = this.#history.changes === this.#saved.changes ? SAVE_UNCHANGED_EVERY_MS : SAVE_EVERY_MS
      if (platform.clock.monotonicMs() - this.#saved.atMs >= everyMs) await this.#save()
    })
  }

  close(): Promise<void> {
    return this.#writes.runExclusive(async () => (this.#hasUnsaved ? this.#save() : undefined))
  }

  /** Returns one chart per group, covering the topics that the caller may describe. */
  chartsOf(groupIds: readonly string[], span: ChartSpan, reader: LagReader): Promise<Chart[]> {
    return this.#reads.runExclusive(async () => {
      const names = new Map(groupIds.filter((id) => reader.seesGroup(id)).map((id) => [id, [] as string[]]))
      if (names.size > 0) {
        await this.#eachLine((name, groupId, topic) => {
          if (names.has(groupId) && reader.seesTopic(topic)) names.get(groupId)!.push(name)
        })
      }
      const charts = new Map<string, Chart>()
      for (const id of new Set(groupIds)) charts.set(id, await this.#history.sum(names.get(id) ?? [], span))
      return groupIds.map((id) => charts.get(id)!)
    })
  }

  /** Returns one chart for all groups and topics that the caller may describe. */
  total(span: ChartSpan, reader: LagReader): Promise<Chart> {
    return this.#reads.runExclusive(async () => {
      const names: string[] = []
      let seesAll = reader.seesCluster()
      await this.#eachLine((name, groupId, topic) => {
        if (reader.seesGroup(groupId) && reader.seesTopic(topic)) names.push(name)
        else seesAll = false
      })
      // Prefer the recorded total, which is exact. Summing downsampled series adds up peaks that did not happen at the
      // same time.
      return seesAll ? this.#history.chart(TOTAL, span) : this.#history.sum(names, span)
    })
  }

  #eachLine(visit: (name: string, groupId: string, topic: string) => void): Promise<void> {
    return inTurns(this.#options.platform.clock, this.#history.names(), (name) => {
      const space = name.indexOf(' ')
      if (name !== TOTAL) visit(name, name.slice(space + 1), name.slice(0, space))
    })
  }

  #save(): Promise<void> {
    this.#saved = { atMs: this.#options.platform.clock.monotonicMs(), changes: this.#history.changes }
    this.#hasUnsaved = false
    return this.#file.save(this.#history)
  }
}

class LagSum {
  #records = 0
  #seconds = 0
  #isAgeKnown = true

  add({ readableRecords, seconds, isAgeKnown }: PartitionLag): void {
    this.#records += readableRecords
    this.#seconds = Math.max(this.#seconds, seconds)
    this.#isAgeKnown &&= isAgeKnown
  }

  named(name: string): Figures {
    return [name, this.#records, this.#isAgeKnown ? Math.round(this.#seconds) : NO_VALUE]
  }
}

function* figuresOf(partitions: readonly PartitionLag[]): Generator<Figures> {
  const total = new LagSum()
  let sum = new LagSum()
  for (const [index, lag] of partitions.entries()) {
    total.add(lag)
    sum.add(lag)
    const next = partitions[index + 1]
    if (next?.groupId === lag.groupId && next.topic === lag.topic) continue
    yield sum.named(`${lag.topic} ${lag.groupId}`)
    sum = new LagSum()
  }
  yield total.named(TOTAL)
}
