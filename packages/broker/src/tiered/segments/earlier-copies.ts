import { RemoteStorageError } from '@ottla/tiered-storage'
import type { RemoteLog } from '../remote-log.ts'
import type { TieringContext } from '../tiering-context.ts'

/**
 * Rejects if the store has none of a partition's finished copies. A directory that is not mounted, or not shared,
 * accepts writes, and all replicas would then delete segments whose only copy is on one broker's own disk.
 */
export async function requireEarlierCopies({ storage, metadata }: TieringContext, remote: RemoteLog): Promise<void> {
  const { objects, layout } = storage
  const findCopies = () => remote.matching({ fromOffset: remote.log.servedStartOffset })
  let missingEndOffset = -1
  for (const { segment, endOffset } of findCopies()) {
    try {
      await objects.get(layout.keysOf(segment)[0]!, { position: 0, sizeBytes: 1 })
      return
    } catch (error) {
      if (!(error instanceof RemoteStorageError) || error.kind !== 'not-found') throw error
      missingEndOffset = Math.max(missingEndOffset, endOffset)
    }
  }
  if (missingEndOffset === -1) return
  // Retention or another leader may have deleted the copies meanwhile.
  await metadata.refresh(remote.id)
  const [oldest] = findCopies()
  if (oldest === undefined || oldest.endOffset > missingEndOffset) return
  throw new RemoteStorageError(
    'settings',
    `${objects.location} has none of the partition's remote segments. Mount the same directory on all brokers. ` +
      `If its contents are lost, delete the records before offset ${missingEndOffset}`,
  )
}
