import { type MetadataRecord, metadataRecord, type PartitionImage, recordVersions } from '@ottla/metadata'
import { pushAll } from '@ottla/platform'
import { errorCodes, KafkaError } from '@ottla/protocol'
import { alterPartitionReassignmentsRequest } from '@ottla/protocol/messages'
import type { ControllerState, Outcome } from '../operations/operation.ts'
import { canBrokerLead, electionSettings } from '../operations/replicas/partition-change.ts'
import { alterPartitionReassignments, revertReassignment } from '../operations/replicas/reassignments.ts'
import { type BrokerStatus, brokersWith, isDown } from './broker-watch.ts'
import { canCancel, findHazard, isFullyInSync, isInFlight, isReassigning } from './move-safety.ts'
import { type Move, partitionKey, readStoredState, type StartedMove, stateRecords } from './stored-state.ts'
import { setRates, ThrottledReplicas } from './throttles.ts'

export interface StepInput {
  /** The planned moves that have not started, in order. */
  readonly planned: readonly Move[]
  readonly statuses: ReadonlyMap<number, BrokerStatus>
  /** The time on the wall clock. */
  readonly nowMs: number
}

/**
 * How a move ended. It is `cancelled` if the balancer was paused, the new broker left, or the topic was deleted, and
 * `overridden` if an operator cancelled or replaced the reassignment.
 */
export type MoveEnd = 'completed' | 'cancelled' | 'timed-out' | 'overridden'

export interface StepResult {
  /** The number of planned moves that were started, or were dropped because their partition has changed. */
  readonly takenCount: number
  readonly started: readonly Move[]
  readonly ended: readonly { readonly move: Move; readonly end: MoveEnd }[]
}

/** The most moves that one step takes from the plan. A change of leader copies nothing, but clients must discover it. */
export const MOVES_PER_STEP_MAX = 100

/**
 * The controller operation that ends finished moves and starts planned ones. The reassignments, their throttles and the
 * balancer's record of both are one atomic batch, so a failover cannot leave one without the others.
 */
export function stepBalancer(state: ControllerState, input: StepInput): Outcome<StepResult> {
  const { image, config } = state
  const stored = readStoredState(image)
  const rate = config.balancerThrottleBytesPerSecond
  const isThrottled = rate > 0 && Number.isFinite(rate)
  const throttles = new ThrottledReplicas(image)
  const throttle = (move: StartedMove) => (isThrottled ? throttles.throttle(move) : throttles.release(move))
  const changes: MetadataRecord[] = []
  const moves: StartedMove[] = []
  const ended: StepResult['ended'][number][] = []
  for (const move of stored.moves) {
    const { end, records = [] } = reviewMove(state, move, input)
    pushAll(changes, records)
    if (end !== undefined) ended.push({ move: throttles.release(move), end })
    // A move that an operator has replaced stays as it is until that reassignment ends, because the operator's throttle
    // may use the same entries.
    else moves.push(isInFlight(partitionOf(state, move)!, move) ? throttle(move) : move)
  }

  const busy = new Set(stored.moves.map(partitionKey))
  const started: Move[] = []
  let takenCount = 0
  for (const move of config.balancerPaused ? [] : input.planned.slice(0, MOVES_PER_STEP_MAX)) {
    const isCopied = move.newReplicas.some((id) => !move.replicas.includes(id))
    if (isCopied && moves.length >= config.balancerMaxMoves) break
    takenCount += 1
    const records = busy.has(partitionKey(move)) ? undefined : startMove(state, move, isCopied)
    if (records === undefined) continue
    pushAll(changes, records)
    started.push(move)
    if (!isCopied) ended.push({ move, end: 'completed' })
    else moves.push(throttle({ ...move, startedMs: input.nowMs, throttledLeaders: [], throttledFollowers: [] }))
  }

  const rates = setRates(state, stored.ownRates, isThrottled && moves.length > 0 ? rate : undefined)
  const deadBrokers = brokersWith(input.statuses, 'dead')
  const records = [
    ...stateRecords(image, { moves, deadBrokers, ownRates: rates.ownRates }),
    ...rates.records,
    ...throttles.records,
    ...changes,
  ]
  return { records, response: { takenCount, started, ended } }
}

/** Decides whether a started move has ended or must be cancelled. */
function reviewMove(
  state: ControllerState,
  move: StartedMove,
  { statuses, nowMs }: StepInput,
): { readonly end?: MoveEnd; readonly records?: readonly MetadataRecord[] } {
  const { config } = state
  const partition = partitionOf(state, move)
  if (partition === undefined) return { end: 'cancelled' }
  if (!isReassigning(partition)) {
    return { end: partition.replicas.join() === move.newReplicas.join() ? 'completed' : 'overridden' }
  }
  if (!isInFlight(partition, move)) return {}
  const hasLeft = (id: number) => !statuses.has(id) || statuses.get(id) === 'dead' || statuses.get(id) === 'draining'
  const isUnwanted = config.balancerPaused || partition.addingReplicas.some(hasLeft)
  const isLate = nowMs - move.startedMs >= config.balancerMoveTimeoutMs
  if (!(isUnwanted || isLate) || !canCancel(partition, minInsyncReplicasOf(state, move))) return {}
  const record = revert(state, move)
  return record === undefined ? {} : { end: isUnwanted ? 'cancelled' : 'timed-out', records: [record] }
}

/** Returns the record that cancels a move, or `undefined` if none of the old replicas could lead. */
function revert(state: ControllerState, { topicId, partition, replicas }: Move): MetadataRecord | undefined {
  try {
    return revertReassignment(state, state.image.topicsById.get(topicId)!.name, partition, replicas)
  } catch (error) {
    if (error instanceof KafkaError) return undefined
    throw error
  }
}

/** Returns the records that start a move, or `undefined` if the move is no longer safe or its plan is outdated. */
function startMove(state: ControllerState, move: Move, isCopied: boolean): readonly MetadataRecord[] | undefined {
  const { image } = state
  const { topicId, replicas, newReplicas } = move
  const partition = partitionOf(state, move)
  if (partition === undefined || isReassigning(partition) || partition.replicas.join() !== replicas.join())
    return undefined
  if (move.goal !== 'evacuation' && !isFullyInSync(partition)) return undefined
  if (findHazard(partition, newReplicas, minInsyncReplicasOf(state, move)) !== undefined) return undefined
  const isUp = (id: number) => image.brokers.has(id) && !isDown(image.brokers.get(id)!)
  if (!newReplicas.every((id) => replicas.includes(id) || isUp(id))) return undefined
  const records = reassign(state, move)
  const leader = newReplicas[0]!
  if (records === undefined || isCopied || leader === partition.leader) return records
  if (!canBrokerLead(image.brokers.get(leader), partition.directories[replicas.indexOf(leader)]!)) return records
  const election = { topicId, partitionId: move.partition, leader }
  return [...records, metadataRecord('partitionChange', recordVersions.partition(image.features), election)]
}

/** Runs an ordinary reassignment. Returns `undefined` if it is rejected. */
function reassign(state: ControllerState, move: Move) {
  const { name } = state.image.topicsById.get(move.topicId)!
  const topics = [{ name, partitions: [{ partitionIndex: move.partition, replicas: [...move.newReplicas] }] }]
  const request = alterPartitionReassignmentsRequest.create({ allowReplicationFactorChange: false, topics })
  const { records, response } = alterPartitionReassignments(state, request)
  return response.responses[0]!.partitions[0]!.errorCode === errorCodes.NONE ? records : undefined
}

function partitionOf({ image }: ControllerState, { topicId, partition }: Move): PartitionImage | undefined {
  return image.topicsById.get(topicId)?.partitions[partition]
}

function minInsyncReplicasOf({ image, config }: ControllerState, { topicId }: Move): number {
  return electionSettings(image, config).minInsyncReplicas(image.topicsById.get(topicId)!.name)
}
