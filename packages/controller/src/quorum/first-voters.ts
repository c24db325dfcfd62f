import type { BrokerConfig, QuorumVoter } from '@ottla/broker-config'
import { MetadataError } from '@ottla/metadata'
import { type Uuid, ZERO_UUID } from '@ottla/protocol'
import { decodeQuorumState, type Endpoint, QuorumStateError, type QuorumStore, type Voter } from '@ottla/raft'
import { serversElsewhere } from './quorum-peers.ts'

export interface FirstVoters {
  /** The initial voters. Empty if this node must discover its quorum. */
  readonly voters: readonly Voter[]
  /** The static voter ids that the previous run recorded in `quorum-state`. */
  readonly lastVoterIds: readonly number[]
}

export interface FirstVotersOptions {
  readonly config: BrokerConfig
  /** This node's controller endpoints. */
  readonly endpoints: readonly Endpoint[]
  readonly quorumState: QuorumStore
}

/**
 * Determines the voters for a metadata log that has no voters record: those of `controller.quorum.voters`, or else only
 * this node. A node with remote bootstrap servers discovers its quorum through them instead, unless it was the sole
 * voter in its previous run.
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

/**
 * Throws if the configured voters could elect a leader that lacks this node's metadata: if new voters are a majority,
 * or if this node would become the sole voter although the previous run had others. A broker may have missed several
 * additions, so it is exempt if it knows its `QuorumOrigin`, with which another quorum rejects its fetches.
 */
export function checkKnownVoters(
  { voters, lastVoterIds }: FirstVoters,
  { nodeId, processRoles }: BrokerConfig,
  isOriginKnown = false,
): void {
  const isSame = lastVoterIds.length === 0 || (lastVoterIds.length === 1 && lastVoterIds[0] === nodeId)
  const stored = `quorum-state lists the voters ${lastVoterIds.join(', ')}`
  if (voters.length === 1 && voters[0]!.id === nodeId && !isSame) {
    const detail = `${stored}, but node ${nodeId} is configured as the only voter`
    throw new MetadataError('inconsistent', `${detail}: controller.quorum.voters has to name all of them`)
  }
  const newIds = voters.map(({ id }) => id).filter((id) => !lastVoterIds.includes(id))
  if (lastVoterIds.length === 0 || newIds.length * 2 <= voters.length) return
  const isController = processRoles.includes('controller')
  if (!isController && isOriginKnown) return
  const remedy = isController ? 'repeat those steps on this node' : "delete this broker's quorum-state file"
  throw new MetadataError(
    'inconsistent',
    `${stored}, but controller.quorum.voters has a majority of new voters (${newIds.join(', ')}), which can form ` +
      "an empty quorum without this node's metadata. If they were added one at a time and have the cluster's " +
      `topics, ${remedy}. Otherwise restore the previous voters, and add empty controllers one at a time`,
  )
}

/**
 * Throws if the settings are those of a single node, while the log has this node at another address among other voters.
 * That is a copy of a node's directory, which would join the cluster of the original and compete with it.
 */
export function checkNotCopied(voters: readonly Voter[], endpoints: readonly Endpoint[], config: BrokerConfig): void {
  const { nodeId, controllerQuorumVoters, controllerQuorumBootstrapServers } = config
  const own = voters.find(({ id }) => id === nodeId)
  const hasQuorumSettings = controllerQuorumVoters.length + controllerQuorumBootstrapServers.length > 0
  if (own === undefined || voters.length === 1 || hasQuorumSettings) return
  if (own.endpoints.some(({ host, port }) => endpoints.some((one) => one.host === host && one.port === port))) return
  const addresses = own.endpoints.map(({ host, port }) => `${host}:${port}`).join(', ')
  throw new MetadataError(
    'inconsistent',
    `this directory belongs to controller ${nodeId} at ${addresses}, one of ${voters.length} voters. To read a backup, ` +
      'use "ottla backup open". To move the controller to a new address, set controller.quorum.bootstrap.servers',
  )
}

/** Voters from the settings have no directory id. */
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
    // Treat a corrupt `quorum-state` file as empty. The Raft layer logs the corruption and writes a new file.
    if (error instanceof QuorumStateError && error.kind === 'damaged') return []
    throw error
  }
}
