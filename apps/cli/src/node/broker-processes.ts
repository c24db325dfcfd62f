import { backoffAfter, type Clock, type Logger } from '@ottla/platform'
import type { BrokerFacts, Question } from 'ottla-broker/node-link'
import type { Member, RunningMember } from './broker-process.ts'

export interface BrokerProcessesOptions {
  readonly clock: Clock
  readonly logger: Logger
  readonly launch: (member: Member) => RunningMember
  /** Called whenever the state of a broker changes. */
  readonly onChange?: (states: readonly MemberState[]) => void
  /** Called when no broker is running or waiting to be restarted. */
  readonly onAllFailed?: () => void
}

export interface MemberState {
  readonly id: number
  readonly pid: number | undefined
  /** `failed` means that the process exited too often and is no longer restarted. */
  readonly state: 'starting' | 'running' | 'stopping' | 'stopped' | 'failed'
  readonly bootstrap: string | undefined
  /** The number of restarts after unexpected exits. */
  readonly restartCount: number
}

/** A broker could not be started. */
export class MemberStartError extends Error {
  constructor(id: number, cause: Error) {
    super(`broker ${id} did not start: ${cause.message}`, { cause })
  }
}

/** A process that exits this many times within `EXIT_WINDOW_MS` is not restarted. */
const EXITS_MAX = 5
export const EXIT_WINDOW_MS = 600_000
const FIRST_BACKOFF_MS = 1_000

/**
 * Supervises the broker processes of a node. A process that dies is restarted with exponential backoff, up to a limit.
 */
export class BrokerProcesses {
  readonly #options: BrokerProcessesOptions
  readonly #entries = new Map<number, Entry>()
  #isStopping = false

  constructor(options: BrokerProcessesOptions) {
    this.#options = options
  }

  get states(): readonly MemberState[] {
    return [...this.#entries.values()].map(({ member, running, state, facts, restartCount }) => ({
      id: member.id,
      pid: running?.pid,
      state,
      bootstrap: facts?.bootstrap,
      restartCount,
    }))
  }

  /**
   * Starts additional brokers and resolves when they are ready. Rejects with a `MemberStartError` if one exits first.
   */
  async start(members: readonly Member[]): Promise<BrokerFacts[]> {
    const entries = members.map((member) => {
      const entry: Entry = { member, state: 'starting', endedMs: [], restartCount: 0 }
      this.#entries.set(member.id, entry)
      return entry
    })
    return Promise.all(entries.map((entry) => this.#launch(entry)))
  }

  /** Performs a rolling restart. The next broker restarts once `isBack` resolves for the previous one. */
  async restartInTurn(isBack: (id: number) => Promise<void>): Promise<void> {
    const { logger } = this.#options
    for (const entry of this.#inOrderOfStop()) {
      if (this.#isStopping) return
      logger.info({ brokerId: entry.member.id }, 'restarting')
      await this.#stop(entry)
      if (this.#isStopping) return
      entry.endedMs = []
      await this.#launch(entry)
      await isBack(entry.member.id)
    }
    logger.info({}, 'all brokers were restarted')
  }

  /**
   * Stops all processes: first the plain brokers, which hand over their leaderships, then those that are also
   * controllers.
   */
  async stop(): Promise<void> {
    this.#isStopping = true
    const entries = [...this.#entries.values()]
    await Promise.all(entries.filter(({ member }) => !member.isController).map((entry) => this.#stop(entry)))
    // The controllers stop together, since the last one would otherwise wait for the others to take over.
    await Promise.all(entries.map((entry) => this.#stop(entry)))
  }

  /** Returns the metrics of each running process, by broker id. */
  async metrics(): Promise<Map<number, string>> {
    const running = [...this.#entries.values()].filter(({ state }) => state === 'running')
    const texts = await Promise.all(running.map(({ running }) => running!.metrics()))
    return new Map(running.map(({ member }, index) => [member.id, texts[index]!]))
  }

  /** Queries one broker process. Returns `undefined` if it is not running or does not respond. */
  async ask(id: number, question: Question): Promise<unknown> {
    const entry = this.#entries.get(id)
    const text = entry?.state === 'running' ? await entry.running!.metrics(question) : ''
    return text === '' ? undefined : JSON.parse(text)
  }

  #inOrderOfStop(): Entry[] {
    const entries = [...this.#entries.values()].reverse()
    return [
      ...entries.filter(({ member }) => !member.isController),
      ...entries.filter(({ member }) => member.isController),
    ]
  }

  async #launch(entry: Entry): Promise<BrokerFacts> {
    const running = this.#options.launch(entry.member)
    entry.running = running
    this.#change(entry, 'starting')
    void running.ended.then(({ how, words }) => this.#ended(entry, running, { how, words }))
    try {
      entry.facts = await running.ready
    } catch (error) {
      throw new MemberStartError(entry.member.id, error as Error)
    }
    if (entry.state === 'starting') this.#change(entry, 'running')
    return entry.facts
  }

  async #stop(entry: Entry): Promise<void> {
    const { running } = entry
    if (running === undefined) {
      this.#change(entry, 'stopped')
      return
    }
    if (entry.state !== 'stopping') {
      this.#change(entry, 'stopping')
      running.stop()
    }
    await running.ended
  }

  #ended(
    entry: Entry,
    running: RunningMember,
    ending: { readonly how: number | string; readonly words: string },
  ): void {
    if (entry.running !== running) return
    entry.running = undefined
    const { clock, logger } = this.#options
    const wasReady = entry.facts !== undefined
    if (entry.state === 'stopping' || this.#isStopping) {
      this.#change(entry, 'stopped')
      return
    }
    const fields = { brokerId: entry.member.id, ...ending }
    const nowMs = clock.monotonicMs()
    entry.endedMs = [...entry.endedMs.filter((ms) => ms > nowMs - EXIT_WINDOW_MS), nowMs]
    // A failed first start is not retried; the caller of `start` handles it.
    if (!wasReady || entry.endedMs.length >= EXITS_MAX) {
      this.#change(entry, 'failed')
      logger.error(fields, wasReady ? 'a broker exited too often and will not be restarted' : 'a broker did not start')
      return
    }
    const pauseMs = backoffAfter(entry.endedMs.length, { backoffMs: FIRST_BACKOFF_MS, backoffMaxMs: EXIT_WINDOW_MS })
    logger.error({ ...fields, pauseMs }, 'a broker exited and will be restarted')
    this.#change(entry, 'starting')
    const again = () => {
      if (this.#isStopping || entry.state !== 'starting' || entry.running !== undefined) return
      entry.restartCount += 1
      this.#launch(entry).catch((error: unknown) => {
        // The exit handler already logs and counts a failed restart.
        if (!(error instanceof MemberStartError)) throw error
      })
    }
    clock.setTimer(pauseMs, again, { holdsProcess: true })
  }

  #change(entry: Entry, state: Entry['state']): void {
    entry.state = state
    this.#options.onChange?.(this.states)
    if (this.states.every((one) => one.state === 'failed')) this.#options.onAllFailed?.()
  }
}

interface Entry {
  readonly member: Member
  state: MemberState['state']
  running?: RunningMember | undefined
  /**
   * The details, such as the cluster id and client address, that the broker reported when it last started successfully.
   */
  facts?: BrokerFacts
  /** The times of recent unexpected exits. */
  endedMs: number[]
  restartCount: number
}
