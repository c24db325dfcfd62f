import type { BrokerConfig, QuorumVoter } from '@ottla/broker-config'
import { MetadataError } from '@ottla/metadata'
import { type Uuid, ZERO_UUID } from '@ottla/protocol'
import { decodeQuorumState, type Endpoint, QuorumStateError, type QuorumStore, type Voter } from '@ottla/raft'
import { serversElsewhere } from './quorum-peers.ts'

export interface FirstVoters {
  /** Empty where this node has to find its quorum. */
  readonly voters: readonly Voter[]
  /** Those that the last process knew, where they did not stand in the log. */
  readonly lastVoterIds: readonly number[]
}

export interface FirstVotersOptions {
  readonly config: BrokerConfig
  /** Where this node is reached as a controller. */
  readonly endpoints: readonly Endpoint[]
  readonly quorumState: QuorumStore
}

/**
 * The voters of a log that names none itself: those of `controller.quorum.voters`; without the setting, this node alone. One that
 * was told of controllers elsewhere finds its quorum there, unless it is the quorum already, and has been told of its first company.
 */
export async function firstVoters({ config, endpoints, quorumState }: FirstVotersOptions): Promise<FirstVoters> {
  const { controllerQuorumVoters, controllerListenerNames, nodeId, processRoles } = config
  const lastVoterIds = await lastVotersIn(quorumState)
  if (controllerQuorumVoters.length > 0) {
    const voters = controllerQuorumVoters.map((voter) => staticVoter(voter, controllerListenerNames[0]!))
    return { voters, lastVoterIds }
  }
  const wasAlone = lastVoterIds.length === 1 && lastVoterIds[0] === nodeId
  const isAlone = processRoles.includes('controller') && (wasAlone || serversElsewhere(config).length === 0)
  return { voters: isAlone ? [{ ...UNKNOWN, id: nodeId, endpoints }] : [], lastVoterIds }
}

/** Refuses a node that would be a quorum of its own, though it was one of several voters. */
export function checkKnownVoters({ voters, lastVoterIds }: FirstVoters, { nodeId }: BrokerConfig): void {
  const isSame = lastVoterIds.length === 0 || (lastVoterIds.length === 1 && lastVoterIds[0] === nodeId)
  if (voters.length !== 1 || voters[0]!.id !== nodeId || isSame) return
  const detail = `the voters were ${lastVoterIds.join(', ')}, as quorum-state says, and node ${nodeId} would be one alone`
  throw new MetadataError('inconsistent', `${detail}: controller.quorum.voters has to name all of them`)
}

/** What stands in the settings says nothing about directories. */
const NO_DIRECTORY: Uuid = ZERO_UUID
const UNKNOWN = { directoryId: NO_DIRECTORY, kraftVersions: { min: 0, max: 0 } }

function staticVoter({ id, host, port }: QuorumVoter, name: string): Voter {
  return { ...UNKNOWN, id, endpoints: [{ name, host, port }] }
}

async function lastVotersIn(quorumState: QuorumStore): Promise<readonly number[]> {
  const text = await quorumState.load()
  if (text === undefined) return []
  try {
    return decodeQuorumState(text).voterIds
  } catch (error) {
    // The quorum makes a new one, and says so.
    if (error instanceof QuorumStateError && error.kind === 'damaged') return []
    throw error
  }
}
