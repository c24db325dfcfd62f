import type { QuorumDescription, QuorumReplica } from '@ottla/client'
import { maxOf } from '@ottla/platform'

/** Formats a quorum's status like kafka-metadata-quorum. */
export function statusText(clusterId: string, description: QuorumDescription): string {
  const { leaderId, leaderEpoch, highWatermark, voters, observers, nodes } = description
  const { lag, lagTimeMs } = lagOfVoters(description)
  const endpointsOf = (id: number) =>
    nodes.find((node) => node.id === id)?.endpoints.map(({ name, host, port }) => `"${endpointText(name, host, port)}"`)
  const lines: [string, string | number][] = [
    ['ClusterId', clusterId],
    ['LeaderId', leaderId],
    ['LeaderEpoch', leaderEpoch],
    ['HighWatermark', highWatermark],
    ['MaxFollowerLag', lag],
    ['MaxFollowerLagTimeMs', lagTimeMs],
    ['CurrentVoters', listText(voters.map((voter) => nodeText(voter, endpointsOf(voter.id))))],
    ['CurrentObservers', listText(observers.map((observer) => nodeText(observer, undefined)))],
  ]
  return lines.map(([name, value]) => `${`${name}:`.padEnd(NAME_WIDTH)}${value}\n`).join('')
}

export interface ReplicationRow {
  readonly nodeId: number
  readonly directoryId: string
  readonly logEndOffset: number
  readonly lag: number
  /** Milliseconds since the epoch, or -1 if the leader does not know. */
  readonly lastFetchTimestamp: number
  readonly lastCaughtUpTimestamp: number
  readonly status: 'Leader' | 'Follower' | 'Observer'
}

/** Returns one row per replica: the leader, then the followers, then the observers. */
export function replicationRows({ leaderId, voters, observers }: QuorumDescription): ReplicationRow[] {
  const leader = [...voters, ...observers].find(({ id }) => id === leaderId)
  const rowOf = (replica: QuorumReplica, status: ReplicationRow['status']): ReplicationRow => ({
    nodeId: replica.id,
    directoryId: replica.directoryId,
    logEndOffset: replica.logEndOffset,
    lag: (leader?.logEndOffset ?? replica.logEndOffset) - replica.logEndOffset,
    lastFetchTimestamp: replica.lastFetchMs ?? -1,
    lastCaughtUpTimestamp: replica.lastCaughtUpMs ?? -1,
    status,
  })
  return [
    ...(leader === undefined ? [] : [rowOf(leader, 'Leader')]),
    ...voters.filter((voter) => voter !== leader).map((voter) => rowOf(voter, 'Follower')),
    ...observers.filter((observer) => observer !== leader).map((observer) => rowOf(observer, 'Observer')),
  ]
}

/** Formats the replication table. With `nowMs`, it shows elapsed times instead of timestamps. */
export function replicationText(rows: readonly ReplicationRow[], nowMs?: number): string {
  const timeText = (timeMs: number) => (nowMs === undefined || timeMs < 0 ? String(timeMs) : `${nowMs - timeMs} ms ago`)
  const cells = rows.map((row) => [
    String(row.nodeId),
    row.directoryId,
    String(row.logEndOffset),
    String(row.lag),
    timeText(row.lastFetchTimestamp),
    timeText(row.lastCaughtUpTimestamp),
    row.status,
  ])
  const table = [HEADINGS, ...cells]
  const widths = HEADINGS.map((_, column) => maxOf(table.map((line) => line[column]!.length)))
  return table.map((line) => `${line.map((cell, column) => `${cell.padEnd(widths[column]!)}\t`).join('')}\n`).join('')
}

export function endpointText(name: string, host: string, port: number): string {
  return `${name}://${host.includes(':') ? `[${host}]` : host}:${port}`
}

const NAME_WIDTH = 24
const HEADINGS = [
  'NodeId',
  'DirectoryId',
  'LogEndOffset',
  'Lag',
  'LastFetchTimestamp',
  'LastCaughtUpTimestamp',
  'Status',
]
/** The zero directory id, which static voters have. */
const NO_DIRECTORY = 'AAAAAAAAAAAAAAAAAAAAAA'

/** Returns how far the slowest voter is behind the leader, in offsets and in time. The time is -1 if it is unknown. */
function lagOfVoters({ leaderId, voters }: QuorumDescription): { lag: number; lagTimeMs: number } {
  const leader = voters.find(({ id }) => id === leaderId)
  const [last] = [...voters].sort((left, right) => left.logEndOffset - right.logEndOffset)
  if (leader === undefined || last === undefined || leader.logEndOffset === last.logEndOffset) {
    return { lag: 0, lagTimeMs: 0 }
  }
  const isKnown = leader.lastCaughtUpMs !== undefined && last.lastCaughtUpMs !== undefined
  const lagTimeMs = isKnown ? leader.lastCaughtUpMs - last.lastCaughtUpMs : -1
  return { lag: leader.logEndOffset - last.logEndOffset, lagTimeMs }
}

function nodeText({ id, directoryId }: QuorumReplica, endpoints: readonly string[] | undefined): string {
  const fields = [
    `"id": ${id}`,
    ...(directoryId === NO_DIRECTORY ? [] : [`"directoryId": "${directoryId}"`]),
    ...(endpoints === undefined ? [] : [`"endpoints": [${endpoints.join(', ')}]`]),
  ]
  return `{${fields.join(', ')}}`
}

function listText(items: readonly string[]): string {
  return `[${items.join(', ')}]`
}
