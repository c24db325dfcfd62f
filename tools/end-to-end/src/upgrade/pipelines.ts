import assert from 'node:assert/strict'
import { setTimeout as delay } from 'node:timers/promises'
import type { Client } from '@ottla/client'
import { until } from '../cluster/topic.ts'
import { FlinkWindows } from './flink-windows.ts'
import { QueuedJobs } from './queued-jobs.ts'
import { RevenueView, type ViewServers } from './revenue-view.ts'
import type { Build } from './services.ts'
import { SyncedTable } from './synced-table.ts'

interface PipelinesOptions {
  readonly client: Client
  readonly bootstrap: string
  readonly folder: string
  readonly registryUrls: readonly string[]
  readonly old: Build
  /** Whether the old release has the example jobs, which came with 0.6.0. */
  readonly hasJobs: boolean
  readonly say: (line: string) => void
}

interface Pipeline {
  readonly roundCount: number
  writeRound(): Promise<void>
  hasDelivered(round: number): Promise<boolean>
}

const ROUND_MS = 500

/** A sync and a query of Flink's dialect, which 0.5.0 has, and 0.6.0's live view and queue, with their load. */
export class Pipelines {
  readonly windows: FlinkWindows
  readonly queue: QueuedJobs | undefined
  readonly taskCount: number
  readonly #table: SyncedTable
  readonly #view: RevenueView | undefined
  readonly #all = new Map<string, Pipeline>()
  readonly #options: PipelinesOptions
  #load: Promise<void> | undefined
  #loadError: unknown
  #isStopped = false

  static async launch(options: PipelinesOptions): Promise<Pipelines> {
    const view = options.hasJobs ? await RevenueView.launch(options.old.root) : undefined
    return new Pipelines(await SyncedTable.launch(), view, options)
  }

  private constructor(table: SyncedTable, view: RevenueView | undefined, options: PipelinesOptions) {
    this.#table = table
    this.#view = view
    this.#options = options
    this.windows = new FlinkWindows(options.client, options)
    this.queue = options.hasJobs ? new QueuedJobs(options.client, options) : undefined
    this.taskCount = SyncedTable.TASK_COUNT + (view === undefined ? 0 : RevenueView.TASK_COUNT)
    for (const [name, pipeline] of Object.entries({ sync: table, query: this.windows, view, queue: this.queue }))
      if (pipeline !== undefined) this.#all.set(name, pipeline)
  }

  async start(sqlProgram: string, workerId: string): Promise<void> {
    const { old, bootstrap } = this.#options
    await this.#table.create(old.file, bootstrap, workerId)
    await this.windows.start(sqlProgram)
    await this.#view?.create(old.file, this.#listServers(workerId))
    await this.queue?.start(old.root)
    this.#load = this.#write().catch((error: unknown) => {
      this.#loadError = error
    })
  }

  /** Waits until newer input has passed through each. */
  async untilProgress(): Promise<void> {
    for (const [name, pipeline] of this.#all) {
      const round = pipeline.roundCount + 1
      await until(`the ${name} delivers round ${round}`, () => {
        assert.ifError(this.#loadError)
        return pipeline.hasDelivered(round)
      })
    }
  }

  /** Stops the load and checks all results. `file` is the new CLI. */
  async finish(file: string, workerId: string): Promise<void> {
    const { client, say } = this.#options
    await this.#stopLoad()
    assert.ifError(this.#loadError)
    await until('the copy equals its source', () => this.#table.isComplete())
    await this.#table.checkReadOnce(client)
    say(`sync: the copy equals its source after ${this.#table.roundCount} rounds, without a second read`)
    if (this.#view !== undefined) {
      await this.#view.finish(file, this.#listServers(workerId))
      say(`view: it equals PostgreSQL's answer after ${this.#view.roundCount} rounds, and its plan is empty`)
    }
    if (this.queue !== undefined) {
      const { jobCount, repeatCount } = await this.queue.finish()
      say(`queue: all ${jobCount} jobs are finished, with ${repeatCount} repeats`)
    }
  }

  async dispose(): Promise<void> {
    await this.#stopLoad()
    await Promise.all([this.windows.kill(), this.#table.stop(), this.#view?.stop(), this.queue?.kill()])
  }

  #listServers(workerId: string): ViewServers {
    const { bootstrap, registryUrls } = this.#options
    return { bootstrap, registryUrl: registryUrls.join(), connectUrl: `http://${workerId}`, sqlUrl: this.windows.url }
  }

  async #write(): Promise<void> {
    while (!this.#isStopped)
      await Promise.all([...Array.from(this.#all.values(), (pipeline) => pipeline.writeRound()), delay(ROUND_MS)])
  }

  async #stopLoad(): Promise<void> {
    this.#isStopped = true
    await this.#load
  }
}
