import { listAncestors, type SnapshotId, type TableMetadata } from '../format/metadata.ts'

export interface Retention {
  readonly ageMs: number
  readonly countMax: number
}

/**
 * Returns the snapshots that expire with the next commit to a branch. The head, tagged snapshots and the history of
 * other branches stay, and so does everything that the retention properties of the table or the branch ask for.
 */
export function findExpired(
  metadata: TableMetadata,
  branch: string,
  retention: Retention,
  nowMs: number,
): SnapshotId[] {
  const { properties = {}, refs = {}, snapshots = [] } = metadata
  if (properties['gc.enabled']?.toLowerCase() === 'false') return []
  const countMin = Number(
    refs[branch]?.['min-snapshots-to-keep'] ?? properties['history.expire.min-snapshots-to-keep'] ?? 1,
  )
  const ageMinMs = Number(
    refs[branch]?.['max-snapshot-age-ms'] ?? properties['history.expire.max-snapshot-age-ms'] ?? -Infinity,
  )
  const kept = new Set<SnapshotId>()
  for (const [name, ref] of Object.entries(refs)) {
    kept.add(ref['snapshot-id'])
    if (name !== branch && ref.type === 'branch')
      for (const snapshot of listAncestors(metadata, name)) kept.add(snapshot['snapshot-id'])
  }
  // A snapshot outside the branch was staged or rolled back, and expires only by age.
  const ranks = new Map(listAncestors(metadata, branch).map((snapshot, index) => [snapshot, index + 1]))
  return snapshots
    .filter((snapshot) => {
      const ageMs = nowMs - snapshot['timestamp-ms']
      const rank = ranks.get(snapshot)
      const isDue = ageMs > retention.ageMs || (rank ?? 0) >= retention.countMax
      return isDue && ageMs > ageMinMs && (rank ?? Infinity) > countMin && !kept.has(snapshot['snapshot-id'])
    })
    .map((snapshot) => snapshot['snapshot-id'])
}
