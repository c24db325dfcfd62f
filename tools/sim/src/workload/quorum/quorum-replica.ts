import { AssertionError } from '@ottla/platform'
import type { SeededRandom, SimulatedNode, World } from '@ottla/platform/simulated'
import { type ApiSpec, type MessageInput, ZERO_UUID } from '@ottla/protocol'
import { type AddRaftVoterRequest, addRaftVoterApi } from '@ottla/protocol/messages'
import { RecordBatchBuilder } from '@ottla/protocol/record'
import { decodeQuorumState, type LogEnd, QuorumDriver, type QuorumListener, recordsIn, type Voter } from '@ottla/raft'
import { type BatchMark, MemoryDisk, MemoryFiles, marksOf } from '@ottla/raft/testing'
import { type QuorumHistory, textOf } from '../../checkers/quorum-history.ts'
import { demand } from '../../checkers/violation.ts'
import { PausableClock } from './pausable-clock.ts'
import { FIRST_STATE, formattedSnapshot, snapshotOf, stateAfter, stateIn } from './program-state.ts'
import type { QuorumNetwork } from './quorum-network.ts'
import type { QuorumPlan } from './quorum-plan.ts'
import { type QuorumPeer, SimulatedTransport } from './quorum-transport.ts'

export const LISTENER = 'CONTROLLER'

/** The environment of a quorum node. */
export interface ReplicaAround {
  readonly world: World
  readonly plan: QuorumPlan
  readonly random: SeededRandom
  readonly network: QuorumNetwork
  readonly history: QuorumHistory
  readonly firstVoters: readonly Voter[]
  /** Whether fault injection has ended. */
  readonly isQuiet: boolean
  readonly replicas: readonly QuorumReplica[]
  replica(id: number): QuorumReplica
}

/** A restartable quorum node, with a state machine that appends whenever the node is the leader. */
export class QuorumReplica implements QuorumPeer {
  readonly id: number
  readonly isOld: boolean
  disk = new MemoryDisk()
  #diskCount = 1
  readonly #around: ReplicaAround
  readonly #random: SeededRandom
  readonly #machine: SimulatedNode
  /** The incarnation number. It increases when the process ends, so that late callbacks are ignored. */
  #life = 0
  #clock: PausableClock | undefined
  #driver: QuorumDriver | undefined
  #files: MemoryFiles | undefined
  #state = FIRST_STATE
  #leadingEpoch: number | undefined
  /** The AddRaftVoter requests that this process has received and not answered. */
  #additions = new Set<AddRaftVoterRequest>()
  appendedCount = 0
  loadedCount = 0

  constructor(around: ReplicaAround, id: number) {
    this.id = id
    this.#around = around
    this.#random = around.random.fork(`node ${id}`)
    this.isOld = around.plan.oldNodeIds.includes(id)
    this.#machine = around.world.node(`node-${id}`, { clockRate: around.plan.clockRates[id - 1]! })
    this.#machine.kill()
  }

  get isRunning(): boolean {
    return this.#driver !== undefined
  }

  /** The offset up to which the state machine has applied committed batches. */
  get heardOffset(): number {
    return this.#state.offset
  }

  get logEndOffset(): number {
    return this.disk.log.items.at(-1)?.endOffset ?? 0
  }

  get isLeader(): boolean {
    return this.#leadingEpoch !== undefined
  }

  get epoch(): number {
    return this.#driver?.state.epoch ?? -1
  }

  /** The voter set as this node knows it. */
  get voters(): readonly Voter[] {
    return this.#driver?.voters ?? []
  }

  get asVoter(): Voter {
    const endpoints = [{ name: LISTENER, host: 'quorum', port: this.id }]
    return { id: this.id, directoryId: this.#directoryId, endpoints, kraftVersions: { min: 0, max: 1 } }
  }

  /** The directory ID, which changes with each new disk. */
  get #directoryId(): string {
    return `${String(this.id).padStart(10, 'A')}${String(this.#diskCount).padStart(11, 'A')}A`
  }

  /** Whether an operator, or the node itself by auto-join, is asking this node to add that node as a voter. */
  isAdding(id: number): boolean {
    return [...this.#additions].some(({ voterId }) => voterId === id)
  }

  /** Formats the node's disk as an initial voter. */
  format(voters: readonly Voter[]): void {
    this.disk.snapshots.set('0 0', { offset: 0, epoch: 0, bytes: formattedSnapshot(voters) })
  }

  /** Replaces the node's disk with an empty one. */
  replaceDisk(): void {
    this.kill()
    this.disk = new MemoryDisk()
    this.#diskCount += 1
  }

  describe(): string {
    const nameOf = ({ id, directoryId }: Voter) => `${id}/${directoryId}`
    const voters = this.#driver === undefined ? '' : `, voters ${this.votersOnDisk().map(nameOf).join(' ')}`
    return `${nameOf(this.asVoter)}: ${this.#driver?.describe() ?? 'does not run'}, heard up to ${this.heardOffset}${voters}`
  }

  start(): void {
    const platform = this.#machine.restart()
    const { plan, firstVoters, history, network, replicas } = this.#around
    const clock = new PausableClock(platform.clock)
    this.#clock = clock
    this.#additions = new Set()
    this.#state = FIRST_STATE
    const life = this.#life
    const alive =
      <Argument>(tell: (argument: Argument) => void) =>
      (argument: Argument) => {
        if (life === this.#life) tell(argument)
      }
    const listener: QuorumListener = {
      snapshot: (id, bytes) => {
        if (life === this.#life) this.#loadSnapshot(id, bytes)
      },
      committed: alive((batches) => this.#committed(batches)),
      becameLeader: alive((epoch) => this.#becameLeader(epoch)),
      resigned: alive(() => this.#resigned()),
    }
    const files = new MemoryFiles(this.disk, {
      clock: platform.clock,
      random: this.#random,
      latencyMs: plan.diskMs,
      onCommit: alive((offset) => this.#checkCopies(offset)),
      onSave: alive((text) => {
        const { epoch, leaderId, vote } = decodeQuorumState(text).election
        if (leaderId === this.id) history.leads(this.id, epoch)
        if (vote !== undefined) history.votes(this.id, epoch, vote.id)
      }),
    })
    this.#files = files
    const { endpoints } = this.asVoter
    const opening = QuorumDriver.open({
      self: { id: this.id, directoryId: this.#directoryId },
      config: plan.config,
      random: platform.random,
      listenerName: LISTENER,
      endpoints,
      bootstrapServers: replicas.map(({ id }) => ({ host: 'quorum', port: id })),
      clusterId: 'simulated',
      staticVoters: plan.isDynamic ? [] : firstVoters.map((voter) => ({ ...voter, directoryId: ZERO_UUID })),
      canVote: plan.isDynamic || firstVoters.some(({ id }) => id === this.id),
      log: files,
      quorumState: files,
      transport: new SimulatedTransport(this, network, clock, (port) => this.#around.replica(port)),
      clock,
      logger: platform.logger,
    })
    void opening.then((driver) => {
      this.#driver = driver
      driver.start(listener)
      this.#keepSnapshots(driver)
    })
  }

  /** Kills the process. Unflushed data survives. */
  kill(): void {
    this.#life += 1
    this.#machine.kill()
    this.#driver = undefined
    this.#leadingEpoch = undefined
  }

  /** Cuts the machine's power. Unflushed data may be lost. */
  crash(): void {
    this.kill()
    this.disk.log.crash((count) => this.#random.integer(count))
  }

  freeze(durationMs: number): void {
    this.#clock?.freeze(durationMs)
  }

  leap(byMs: number): void {
    this.#clock?.leap(byMs)
  }

  resign(): void {
    if (this.#leadingEpoch !== undefined) this.#driver?.resign(this.#leadingEpoch)
  }

  answer<Request, Response>(api: ApiSpec<Request, Response>, request: Request): Promise<MessageInput<Response>> {
    const driver = this.#driver!
    const addition = api.key === addRaftVoterApi.key ? (request as AddRaftVoterRequest) : undefined
    if (addition !== undefined) this.#additions.add(addition)
    return new Promise((resolve) => {
      this.#clock!.whenAwake(() => {
        void driver.answer(api, request).then((response) => {
          if (addition !== undefined) this.#additions.delete(addition)
          this.#clock!.whenAwake(() => resolve(response))
        })
      })
    })
  }

  #committed(batches: Uint8Array): void {
    for (const mark of marksOf(batches)) {
      const { baseOffset } = mark
      demand(
        baseOffset === this.heardOffset,
        () => `node ${this.id} received committed offset ${baseOffset}, expected ${this.heardOffset}`,
      )
      this.#around.history.commits(this.id, mark)
      this.#state = stateAfter(this.#state, mark)
      this.#around.history.reaches(this.id, this.#state)
    }
    for (const { kraftVersion, voters } of recordsIn(batches, { isTrusted: true })!.changes) {
      this.#state = {
        ...this.#state,
        kraftVersion: kraftVersion ?? this.#state.kraftVersion,
        voters: voters ?? this.#state.voters,
      }
    }
  }

  #loadSnapshot(snapshot: LogEnd, bytes: Uint8Array): void {
    const state = stateIn(bytes)
    demand(state.offset === snapshot.offset, () => `the snapshot at ${snapshot.offset} ends at ${state.offset}`)
    this.#around.history.reaches(this.id, state)
    this.#state = state
    this.loadedCount += 1
  }

  /** Periodically writes a snapshot and deletes the log before it. */
  #keepSnapshots(driver: QuorumDriver): void {
    this.#clock!.setTimer(this.#random.between(this.#around.plan.snapshotEveryMs), () => {
      // Ignore I/O errors, because a full disk has space again later.
      const failed = (error: unknown) => {
        if (error instanceof AssertionError) throw error
      }
      void this.#writeSnapshot(driver)
        .catch(failed)
        .then(() => this.#keepSnapshots(driver))
    })
  }

  async #writeSnapshot(driver: QuorumDriver): Promise<void> {
    const state = this.#state
    const files = this.#files!
    if (state.offset === 0) return
    const snapshot = { offset: state.offset, epoch: state.epoch }
    await driver.writeSnapshot(snapshot, () => files.writeSnapshot(snapshot, snapshotOf(state)))
    // Keep some old snapshots, or a slow follower could never finish fetching one before it is deleted.
    const isKept = this.#around.isQuiet || this.#random.chance(0.5)
    if (!isKept) await driver.trimLog(snapshot, () => files.deleteBefore(snapshot))
  }

  #becameLeader(epoch: number): void {
    demand(this.#leadingEpoch === undefined, () => `node ${this.id} leads twice`)
    this.#around.history.mayAppend(this.id, epoch, this.heardOffset)
    this.#leadingEpoch = epoch
    this.#appendOn(epoch)
  }

  #resigned(): void {
    demand(this.#leadingEpoch !== undefined, () => `node ${this.id} resigns and did not lead`)
    this.#leadingEpoch = undefined
  }

  #appendOn(epoch: number): void {
    this.#clock!.setTimer(this.#random.between(this.#around.plan.appendEveryMs), () => {
      if (this.#leadingEpoch !== epoch) return
      void this.#append(epoch).then(() => this.#appendOn(epoch))
    })
  }

  async #append(epoch: number): Promise<void> {
    const driver = this.#driver!
    const baseOffset = driver.nextOffset
    const batches = this.#batches(baseOffset, epoch)
    const marks = marksOf(batches)
    const { history } = this.#around
    const end = await driver.append({ epoch, baseOffset, batches })
    this.appendedCount += 1
    const tell: Record<typeof end.kind, (mark: BatchMark) => void> = {
      committed: (mark) => history.acknowledged(mark),
      refused: (mark) => history.refused(mark),
      unknown: () => {},
    }
    for (const mark of marks) tell[end.kind](mark)
  }

  /** Builds a batch with a few records. */
  #batches(baseOffset: number, partitionLeaderEpoch: number): Uint8Array {
    const builder = new RecordBatchBuilder({ baseOffset, partitionLeaderEpoch })
    const count = 1 + this.#random.integer(3)
    for (let index = 0; index < count; index += 1) builder.append(0, null, this.#random.bytes(8))
    return builder.buildSync()
  }

  /**
   * Checks that a committed offset is on enough voters' disks that every majority includes one of them. With an even
   * number of voters, half of them is enough, because the leader may have counted a change to the voter set that it
   * then could not write to its full disk.
   */
  #checkCopies(offset: number): void {
    // The node has just installed a snapshot, so its log is empty.
    if (this.#files!.startOffset === offset) return
    const last = this.disk.log.items.findLast(({ endOffset }) => endOffset === offset)
    demand(last !== undefined, () => `node ${this.id} commits up to ${offset}, where no batch of it ends`)
    const voters = this.votersOnDisk()
    const isCopy = (batch: BatchMark) => batch.baseOffset === last.baseOffset && textOf(batch) === textOf(last)
    const hasCopy = ({ log, snapshots }: MemoryDisk) =>
      log.hasSynced(isCopy) || [...snapshots.values()].some((snapshot) => snapshot.offset >= offset)
    const holders = voters.filter(({ id, directoryId }) => {
      const { asVoter, disk } = this.#around.replica(id)
      return (directoryId === ZERO_UUID || directoryId === asVoter.directoryId) && hasCopy(disk)
    })
    demand(holders.length * 2 >= voters.length || !this.isLeader, () => {
      return `node ${this.id} commits up to ${offset}, and ${holders.length} of ${voters.length} voters have synced it`
    })
  }

  /**
   * Returns the voter set stored on disk. The leader's in-memory set may already be newer than the one that applies to
   * the action being checked.
   */
  votersOnDisk(): readonly Voter[] {
    const { items } = this.disk.log
    const last = items.findLast(({ changes }) => changes.some(({ voters }) => voters !== undefined))
    const { voters } = this.#state
    return (
      last?.changes.findLast((change) => change.voters !== undefined)?.voters ??
      (voters.length > 0 ? voters : this.#around.firstVoters)
    )
  }
}
