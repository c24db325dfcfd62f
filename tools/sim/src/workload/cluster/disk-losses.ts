import type { DiskDevice, SeededRandom } from '@ottla/platform/simulated'
import { batches, CorruptBatchError } from '@ottla/protocol/record'
import { logDirectoriesOn } from '../../checkers/log/log-directories.ts'
import { recoveryPointsOn } from '../../checkers/log/recovery-points.ts'

/** The position of the CRC in a batch. It covers all bytes after it. */
const CRC_AT = 17

/** Replaces the disks with empty ones. The process must be down. */
export function loseDisks({ volume }: DiskDevice, directories = logDirectoriesOn(volume)): void {
  for (const directory of directories) volume.remove(directory)
  volume.settle()
}

/**
 * Flips a bit in an unflushed batch of each partition while the process is down. Flushed batches are left alone,
 * because recovery does not validate them.
 */
export function rotUnsynced(disk: DiskDevice, random: SeededRandom): void {
  for (const directory of logDirectoriesOn(disk.volume)) rotUnsyncedIn(disk, directory, random)
}

function rotUnsyncedIn(disk: DiskDevice, directory: string, random: SeededRandom): void {
  const { volume } = disk
  const points = new Map(
    recoveryPointsOn(volume, directory).map((point) => [`${point.topic}-${point.partition}`, point]),
  )
  for (const { path } of [...volume.files()]) {
    const [, parent, folder, base] = /^(\/\w+)\/(.+-\d+)\/(\d+)\.log$/.exec(path) ?? []
    if (parent !== directory || folder === undefined || folder.startsWith('__cluster_metadata')) continue
    const unsynced = wholeBatches(volume.content(path)).filter(
      ({ baseOffset }) => baseOffset >= (points.get(folder)?.offset ?? Number(base)),
    )
    if (unsynced.length === 0) continue
    const { position, sizeBytes } = random.pick(unsynced)
    const at = CRC_AT + random.integer(sizeBytes - CRC_AT)
    disk.rot(path, { position: position + at, bit: random.integer(8) })
  }
}

/** Lists a segment's batches up to the first one that a power loss has damaged. */
function wholeBatches(log: Uint8Array): { baseOffset: number; position: number; sizeBytes: number }[] {
  const found: { baseOffset: number; position: number; sizeBytes: number }[] = []
  let position = 0
  try {
    for (const { baseOffset, sizeBytes } of batches(log)) {
      found.push({ baseOffset, position, sizeBytes })
      position += sizeBytes
    }
  } catch (error) {
    if (!(error instanceof CorruptBatchError)) throw error
  }
  return found
}
