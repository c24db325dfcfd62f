import type { Timer } from '@ottla/platform'
import { History, HistoryFile } from '@ottla/platform/history'
import { Sessions } from './access/sessions.ts'
import type { ConsoleOptions } from './console-options.ts'
import { type ClusterLink, Gate } from './routes/gate.ts'
import { Sockets } from './routes/sockets.ts'

const SAVE_EVERY_MS = 300_000
const RECONNECT_MS = 5_000

/** The state that the console keeps for one cluster. Clusters share no sessions, permissions or history. */
export class ServedCluster {
  readonly gate: Gate
  readonly sockets: Sockets
  readonly #history: History
  readonly #file: HistoryFile | undefined
  #timer: Timer | undefined
  #isStopped = false

  /** `basePath` is the prefix of this cluster's URLs, and `links` lists all clusters of the console. */
  constructor(options: ConsoleOptions, basePath: string, links: readonly ClusterLink[]) {
    const { platform, historyFile } = options
    this.gate = new Gate(options, new Sessions(options), { basePath, links })
    this.sockets = new Sockets(this.gate)
    this.#history = new History(platform.clock)
    this.#file = historyFile === undefined ? undefined : new HistoryFile(historyFile, platform)
  }

  /** Rejects if the console's own login cannot reach a broker. */
  async start(): Promise<void> {
    await this.#file?.loadInto(this.#history)
    await this.gate.sessions.start(this.#history)
    this.#saveLater()
  }

  /** Keeps connecting in the background, so that an outage of this cluster does not affect the others. */
  async startInBackground(): Promise<void> {
    await this.#file?.loadInto(this.#history)
    this.gate.outage = 'connecting'
    void this.#connect()
  }

  async stop(): Promise<void> {
    this.#isStopped = true
    this.#timer?.cancel()
    this.sockets.stop()
    await Promise.all([this.gate.sessions.stop(), this.#save()])
  }

  async #connect(): Promise<void> {
    const { gate } = this
    const { platform, clusterName } = gate.options
    try {
      await gate.sessions.start(this.#history)
      if (this.#isStopped) return await gate.sessions.stop()
      gate.outage = undefined
      this.#saveLater()
    } catch (error) {
      if (this.#isStopped) return
      const { message } = error as Error
      if (message !== gate.outage) platform.logger.warn({ cluster: clusterName, error }, 'cannot connect to a cluster')
      gate.outage = message
      this.#timer = platform.clock.setTimer(RECONNECT_MS, () => void this.#connect())
    }
  }

  async #save(): Promise<void> {
    if (this.gate.sessions.own !== undefined) await this.#file?.save(this.#history)
  }

  #saveLater(): void {
    this.#timer = this.gate.options.platform.clock.setTimer(SAVE_EVERY_MS, () => {
      void this.#save()
      this.#saveLater()
    })
  }
}
