import { isUuid } from '@ottla/protocol'
import { type Election, NO_LEADER } from './core/election.ts'
import { NO_DIRECTORY } from './core/replica-key.ts'

/**
 * The content of `quorum-state`: one line of JSON in Kafka's format. `data_version` equals `kraft.version`.
 *
 * ```text
 * {"clusterId":"","leaderId":1,"leaderEpoch":3,"votedId":-1,"appliedOffset":0,"currentVoters":[{"voterId":1}],"data_version":0}
 * {"leaderId":1,"leaderEpoch":3,"votedId":-1,"votedDirectoryId":"AAAAAAAAAAAAAAAAAAAAAA","data_version":1}
 * ```
 */
export interface QuorumState {
  readonly election: Election
  /** The voter IDs in a version 0 file. With version 1, the voters are stored in the log. */
  readonly voterIds: readonly number[]
}

const NOT_VOTED = -1

export class QuorumStateError extends Error {
  /** `damaged` if the file is corrupt, or `unsupported` if a newer release wrote it. */
  readonly kind: 'damaged' | 'unsupported'

  constructor(kind: QuorumStateError['kind'], detail: string, options?: { cause?: unknown }) {
    super(`quorum-state: ${detail}`, options)
    this.name = 'QuorumStateError'
    this.kind = kind
  }
}

export function encodeQuorumState({ election, voterIds }: QuorumState, kraftVersion: number): string {
  const { epoch: leaderEpoch, leaderId } = election
  // A leader's vote for itself is implied, and is not stored.
  const vote = election.vote?.id === leaderId ? undefined : election.vote
  const votedId = vote?.id ?? NOT_VOTED
  if (kraftVersion > 0) {
    const votedDirectoryId = vote?.directoryId ?? NO_DIRECTORY
    return JSON.stringify({ leaderId, leaderEpoch, votedId, votedDirectoryId, data_version: 1 })
  }
  const currentVoters = voterIds.map((voterId) => ({ voterId }))
  return JSON.stringify({
    clusterId: '',
    leaderId,
    leaderEpoch,
    votedId,
    appliedOffset: 0,
    currentVoters,
    data_version: 0,
  })
}

/** Parses `quorum-state`. Throws a `QuorumStateError` if the content is invalid. */
export function decodeQuorumState(text: string): QuorumState {
  const fields = objectIn(text)
  const version = fields.data_version
  if (version !== 0 && version !== 1) {
    const kind = typeof version === 'number' ? 'unsupported' : 'damaged'
    throw new QuorumStateError(kind, `data_version ${String(version)} is neither 0 nor 1`)
  }
  const votedId = integer(fields, 'votedId')
  const directoryId = version === 0 ? NO_DIRECTORY : fields.votedDirectoryId
  if (typeof directoryId !== 'string' || !isUuid(directoryId)) throw damaged('votedDirectoryId is not a uuid')
  const leaderId = integer(fields, 'leaderId')
  return {
    election: {
      epoch: integer(fields, 'leaderEpoch'),
      leaderId: leaderId < 0 ? NO_LEADER : leaderId,
      vote: votedId < 0 ? undefined : { id: votedId, directoryId },
    },
    voterIds: version === 0 ? voterIdsIn(fields.currentVoters) : [],
  }
}

function objectIn(text: string): Record<string, unknown> {
  let json: unknown
  try {
    json = JSON.parse(text)
  } catch (cause) {
    throw damaged('not JSON', { cause })
  }
  if (typeof json !== 'object' || json === null) throw damaged('not a JSON object')
  return json as Record<string, unknown>
}

function voterIdsIn(voters: unknown): number[] {
  if (voters === null || voters === undefined) return []
  if (!Array.isArray(voters)) throw damaged('currentVoters is not an array')
  return voters.map((voter: unknown) => {
    if (typeof voter !== 'object' || voter === null) throw damaged('currentVoters has an element that is not an object')
    return integer(voter as Record<string, unknown>, 'voterId')
  })
}

function integer(fields: Record<string, unknown>, name: string): number {
  const value = fields[name]
  if (typeof value !== 'number' || !Number.isSafeInteger(value)) throw damaged(`${name} is not a number`)
  return value
}

function damaged(detail: string, options?: { cause?: unknown }): QuorumStateError {
  return new QuorumStateError('damaged', detail, options)
}
