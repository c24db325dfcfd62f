import { DEFAULT_RAFT_CONFIG } from '../config.ts'
import type { Effect } from '../core/effects.ts'
import type { Election } from '../core/election.ts'
import type { RaftEvent } from '../core/input.ts'
import type { Request, Response } from '../core/messages.ts'
import type { RaftNode } from '../core/node.ts'
import type { LogEnd, QuorumChange } from '../core/records.ts'
import { startNode } from '../core/start.ts'
import { checkSnapshot, leadsIn, step } from '../core/step.ts'
import type { Voter } from '../core/voters.ts'
import { CrashableList } from './crashable-list.ts'
import { type Entry, logOf, type ModelRecords, modelRecords } from './model-records.ts'

/** A tiny chunk size, so that fetching a snapshot takes several requests. */
const SCENE_CONFIG = { ...DEFAULT_RAFT_CONFIG, fetchSnapshotMaxBytes: 2 }

/** The environment of a node in a scenario. */
export interface SceneAround {
  readonly nowMs: number
  /** `controller.quorum.voters`. */
  readonly staticVoters: readonly Voter[]
  /** Returns the bootstrap records with which a node was formatted. */
  formattedWith(id: number): readonly QuorumChange[]
  /** The quorum changes in each snapshot, by snapshot end offset. */
  readonly snapshots: Map<number, readonly QuorumChange[]>
  send(from: number, to: number, number: number, request: Request): void
  reply(id: number, response: Response): void
  print(line: string): void
}

/** One node of a scenario. Its disk is instantaneous, but a scenario can delay its syncs. */
export class SceneNode {
  readonly id: number
  readonly log = new CrashableList<Entry>()
  election: Election | undefined
  /** The log start offset, with the epoch of the record before it. */
  #start: LogEnd = { offset: 0, epoch: 0 }
  #snapshot: LogEnd | undefined
  /** While set, the log is synced only by an explicit `sync` command. */
  isSyncHeld = false
  /** `controller.quorum.auto.join.enable` */
  joinsByItself = false
  /** Incremented when the disk is replaced, which changes the directory ID. */
  #diskCount = 1
  readonly #around: SceneAround
  #node: RaftNode | undefined
  #roleText = ''
  #cutCount = 0
  #effects: Effect[] = []
  #isPerforming = false
  #mustSync = false

  constructor(around: SceneAround, id: number) {
    this.#around = around
    this.id = id
  }

  get isRunning(): boolean {
    return this.#node !== undefined
  }

  get node(): RaftNode {
    if (this.#node === undefined) throw new Error(`node ${this.id} is not running`)
    return this.#node
  }

  get wakeMs(): number {
    return this.#node?.wakeMs ?? Number.POSITIVE_INFINITY
  }

  get directoryId(): string {
    return `disk${this.#diskCount}`
  }

  start(): void {
    const { staticVoters, nowMs, snapshots } = this.#around
    const part = this.id / 10
    const endpoints = [endpointOf(this.id)]
    const options = {
      self: { id: this.id, directoryId: this.directoryId },
      config: { ...SCENE_CONFIG, autoJoin: this.joinsByItself },
      // Nodes with lower IDs time out sooner, which makes elections deterministic.
      random: { float: () => part, integer: () => 0, bytes: (count: number) => new Uint8Array(count) },
      listenerName: 'CONTROLLER',
      canVote: true,
      endpoints,
      bootstrapServers: [endpointOf(1), endpointOf(2), endpointOf(3)],
    }
    this.log.beginSync()()
    this.#cutCount = 0
    const log = logOf(this.log.items, this.#start, this.#snapshot)
    const before = this.#start.offset === 0 ? this.#around.formattedWith(this.id) : snapshots.get(this.#start.offset)!
    const changes = [...before, ...modelRecords(this.log.items, this.#start.offset).changes]
    const committedOffset = this.#snapshot?.offset ?? 0
    const found = { election: this.election, log, staticVoters, changes, committedOffset }
    this.#node = startNode(options, found, nowMs)
    this.take({ kind: 'tick' })
  }

  /** Simulates a power loss that discards all unsynced data. */
  crash(): void {
    this.#node = undefined
    this.#effects = []
    this.#mustSync = false
    this.#roleText = ''
    this.log.crash(() => 0)
  }

  /** Replaces the disk with an empty one. */
  wipe(): void {
    this.crash()
    this.log.replace([])
    this.log.beginSync()()
    this.election = undefined
    this.#start = { offset: 0, epoch: 0 }
    this.#snapshot = undefined
    this.#diskCount += 1
  }

  take(raftEvent: RaftEvent): void {
    const node = this.#node
    if (node === undefined) return
    const effects = step(node, { nowMs: this.#around.nowMs, ...raftEvent })
    const { role, epoch, hasLeader, election } = node
    const leader = hasLeader && election.leaderId !== this.id ? ` of ${election.leaderId}` : ''
    const roleText = `${role.name}${leader}, epoch ${epoch}`
    if (roleText !== this.#roleText) this.#around.print(`${this.id}: ${roleText}`)
    this.#roleText = roleText
    this.#effects.push(...effects)
    if (!this.#isPerforming) this.#perform()
  }

  append(value: string): boolean {
    const { epoch, log } = this.node
    if (!leadsIn(this.node, epoch)) return false
    this.take({ kind: 'append', epoch, records: modelRecords([{ epoch, value }], log.endOffset) })
    return true
  }

  sync(): void {
    this.#mustSync = false
    this.log.beginSync()()
    this.take({ kind: 'synced', offset: this.#start.offset + this.log.items.length, cutCount: this.#cutCount })
  }

  /** Writes a snapshot at the committed offset. */
  writeSnapshot(): void {
    const { log, committedOffset } = this.node
    const snapshot = { offset: committedOffset, epoch: log.epochAt(committedOffset - 1) }
    checkSnapshot(this.node, snapshot)
    this.#snapshot = snapshot
    const { kraftVersion, voters } = this.node.history
    const offset = committedOffset - 1
    this.#around.snapshots.set(
      committedOffset,
      kraftVersion === 0
        ? []
        : [
            { offset, kraftVersion },
            { offset, voters },
          ],
    )
    this.take({ kind: 'snapshot-written', snapshot })
  }

  /** Removes the log before the end of the snapshot. */
  trim(): void {
    const snapshot = this.#snapshot!
    this.log.replace(this.log.items.slice(snapshot.offset - this.#start.offset))
    this.log.beginSync()()
    this.#start = snapshot
    this.take({ kind: 'log-trimmed', snapshot })
  }

  /**
   * Formats the log as each record's value and epoch, with `^` for control records and `|` after the committed records.
   * A non-zero log start offset is shown in brackets.
   */
  formatLog(): string {
    const { offset } = this.#start
    const committed = Math.max(0, (this.#node?.committedOffset ?? 0) - offset)
    const words = this.log.items.map(({ epoch, value }) => `${value}${epoch}`)
    const start = offset === 0 ? [] : [`[${offset}]`]
    return [...start, ...words.slice(0, committed), '|', ...words.slice(committed)].join(' ')
  }

  /** Performs the effects in order and syncs last, because a real sync finishes later than the other effects. */
  #perform(): void {
    this.#isPerforming = true
    for (;;) {
      const effect = this.#effects.shift()
      if (effect !== undefined) this.#do(effect)
      else if (this.#mustSync && !this.isSyncHeld) this.sync()
      else break
    }
    this.#isPerforming = false
  }

  #do(effect: Effect): void {
    switch (effect.kind) {
      case 'save-election':
        this.election = effect.election
        return
      case 'write':
        this.#written((effect.records as ModelRecords).entries)
        return
      case 'write-control':
        this.#written(effect.records.map((control) => ({ epoch: effect.epoch, value: '^', control })))
        return
      case 'cut':
        this.#around.print(`${this.id} cuts its log at ${effect.offset}`)
        this.log.cut(effect.offset - this.#start.offset)
        this.#cutCount = effect.cutCount
        this.#mustSync = true
        return
      case 'write-snapshot':
        return
      case 'install-snapshot':
        this.#around.print(`${this.id} begins its log at ${effect.snapshot.offset}`)
        this.#snapshot = effect.snapshot
        this.#start = effect.snapshot
        this.#cutCount = effect.cutCount
        this.log.replace([])
        this.log.beginSync()()
        this.take({
          kind: 'snapshot-installed',
          snapshot: effect.snapshot,
          changes: this.#around.snapshots.get(effect.snapshot.offset)!,
          keepsLog: false,
        })
        return
      case 'send':
        this.#around.send(this.id, effect.to.port, effect.number, effect.request)
        return
      case 'reply':
        this.#around.reply(effect.id, this.#withRecords(effect))
        return
      case 'commit':
        this.#around.print(`${this.id} commits ${effect.offset}`)
        return
      case 'lead':
        this.#around.print(`${this.id} may append in epoch ${effect.epoch}`)
        return
      case 'resign':
        this.#around.print(`${this.id} may not append any more`)
        return
      case 'complain':
        this.#around.print(`${this.id} complains: ${JSON.stringify(effect.about)}`)
        return
      case 'leader':
        return
    }
  }

  #written(entries: readonly Entry[]): void {
    this.log.append(entries)
    this.#mustSync = true
  }

  /** Adds the requested records or snapshot bytes to a response. In scenarios, a snapshot has one byte per record. */
  #withRecords({ response, read }: Effect & { kind: 'reply' }): Response {
    if (read === undefined) return response
    if (response.kind === 'fetch-snapshot' && 'snapshot' in read) {
      const sizeBytes = read.snapshot.offset
      return { ...response, sizeBytes, bytes: new Uint8Array(Math.min(read.maxBytes, sizeBytes - read.position)) }
    }
    if (response.kind !== 'fetch' || 'snapshot' in read) return response
    const entries = this.log.items.slice(read.offset - this.#start.offset)
    return { ...response, records: modelRecords(entries, read.offset) }
  }
}

/** Node `id` listens on port `id`. */
export function endpointOf(id: number): { name: string; host: string; port: number } {
  return { name: 'CONTROLLER', host: 'scene', port: id }
}
