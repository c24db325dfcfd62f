import { BALANCER_STATE, type MetadataImage, type MetadataRecord, metadataRecord } from '@ottla/metadata'
import type { Goal } from '@ottla/placement'
import type { Uuid } from '@ottla/protocol'

/** A change to the replicas of one partition. */
export interface Move {
  readonly topicId: Uuid
  readonly partition: number
  readonly replicas: readonly number[]
  readonly newReplicas: readonly number[]
  readonly goal: Goal
}

/** A move that the balancer has started. */
export interface StartedMove extends Move {
  /** The start time on the wall clock. */
  readonly startedMs: number
  /** The brokers whose entries the balancer added to the topic's `leader.replication.throttled.replicas`. */
  readonly throttledLeaders: readonly number[]
  /** The same for `follower.replication.throttled.replicas`. */
  readonly throttledFollowers: readonly number[]
}

/** The part of the balancer's state that is in the metadata log, and so survives a controller failover. */
export interface StoredState {
  readonly moves: readonly StartedMove[]
  /** The brokers that have been down for longer than `balancer.dead.broker.timeout.ms`. */
  readonly deadBrokers: readonly number[]
  /** The names of the cluster-wide throttle rates that the balancer has set, and must remove. */
  readonly ownRates: readonly string[]
}

const MOVE = 'move.'
const DEAD = 'dead.'

export function partitionKey({ topicId, partition }: Pick<Move, 'topicId' | 'partition'>): string {
  return `${topicId}.${partition}`
}

export function readStoredState({ configs }: MetadataImage): StoredState {
  const moves: StartedMove[] = []
  const deadBrokers: number[] = []
  const ownRates: string[] = []
  for (const [name, value] of configs.get(BALANCER_STATE.key) ?? []) {
    if (name.startsWith(MOVE)) moves.push(JSON.parse(value))
    else if (name.startsWith(DEAD)) deadBrokers.push(Number(name.slice(DEAD.length)))
    else if (name.startsWith(BALANCER_STATE.ratePrefix)) ownRates.push(name.slice(BALANCER_STATE.ratePrefix.length))
  }
  return { moves, deadBrokers, ownRates }
}

/** Returns the records that replace the state in `image` with `state`. */
export function stateRecords({ configs }: MetadataImage, state: StoredState): MetadataRecord[] {
  const before = configs.get(BALANCER_STATE.key) ?? new Map<string, string>()
  const after = new Map([
    ...state.moves.map((move) => [MOVE + partitionKey(move), JSON.stringify(move)] as const),
    ...state.deadBrokers.map((id) => [DEAD + id, 'true'] as const),
    ...state.ownRates.map((name) => [BALANCER_STATE.ratePrefix + name, 'true'] as const),
  ])
  return [...new Set([...before.keys(), ...after.keys()])]
    .filter((name) => before.get(name) !== after.get(name))
    .map((name) => metadataRecord('config', 0, { ...BALANCER_STATE.resource, name, value: after.get(name) ?? null }))
}
