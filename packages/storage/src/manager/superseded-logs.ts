import type { Disk } from '@ottla/platform'
import type { Uuid } from '@ottla/protocol'
import type { LogDirectoryState } from './log-directory.ts'

/**
 * A move leaves two logs if a directory fails before the unused one is renamed. Their content does not show which one
 * went on, because that one may have been truncated since. An empty marker file therefore names the other. It is in the
 * first directory, without which the node does not run.
 */

const SUFFIX = '.superseded'

export function supersededMarkerName(directory: LogDirectoryState, log: { topicId: Uuid; partition: number }): string {
  return `${directory.id}.${log.topicId}.${log.partition}${SUFFIX}`
}

export async function writeSupersededMarker(disk: Disk, first: LogDirectoryState, name: string): Promise<void> {
  await (await disk.open(first.pathOf(name), 'create')).close()
  await first.syncNames()
}

export async function listSupersededMarkers(disk: Disk, first: LogDirectoryState): Promise<string[]> {
  return (await disk.list(first.path)).map(({ name }) => name).filter((name) => name.endsWith(SUFFIX))
}
