import { isReplica, type ReplicaKey } from './replica-key.ts'

export interface Endpoint {
  /** The listener name. */
  readonly name: string
  readonly host: string
  readonly port: number
}

export interface Voter extends ReplicaKey {
  readonly endpoints: readonly Endpoint[]
  /** The `kraft.version` range that the voter supports. */
  readonly kraftVersions: { readonly min: number; readonly max: number }
}

/** The `kraft.version` range that this implementation supports. */
export const KRAFT_VERSIONS = Object.freeze({ min: 0, max: 1 })

export function isSameVoter(left: Voter, right: Voter): boolean {
  const { min, max } = left.kraftVersions
  return (
    left.id === right.id &&
    left.directoryId === right.directoryId &&
    min === right.kraftVersions.min &&
    max === right.kraftVersions.max &&
    left.endpoints.length === right.endpoints.length &&
    left.endpoints.every(({ name, host, port }) =>
      right.endpoints.some((endpoint) => endpoint.name === name && endpoint.host === host && endpoint.port === port),
    )
  )
}

export function findVoter(voters: readonly Voter[], key: ReplicaKey): Voter | undefined {
  return voters.find((voter) => isReplica(voter, key))
}

export function majorityOf(count: number): number {
  return Math.floor(count / 2) + 1
}
