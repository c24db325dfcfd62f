import type { Disk } from '@ottla/platform'
import type { SeededRandom, Volume } from '@ottla/platform/simulated'
import { damageFile, type FileDamage } from '@ottla/platform/testing'

/**
 * The damage to inject into files that startup can rebuild. Damage that leaves a valid-looking file is excluded,
 * because recovery could not detect it.
 */
const DAMAGES: readonly (readonly [RegExp, readonly FileDamage[]])[] = [
  [/\.index$/, ['emptied', 'zeroed', 'truncated', 'missing']],
  [/\.timeindex$/, ['emptied', 'zeroed', 'missing']],
  [/\.txnindex$/, ['emptied', 'zeroed']],
  [/leader-epoch-checkpoint$/, ['emptied', 'zeroed', 'truncated', 'missing']],
  [/(recovery-point|replication|cleaner)-offset-checkpoint$/, ['emptied', 'zeroed', 'truncated', 'missing']],
  [/__cluster_metadata-0\/(quorum-state|partition.metadata)$/, ['emptied', 'zeroed', 'truncated', 'missing']],
  [/\.kafka_cleanshutdown$/, ['zeroed', 'truncated', 'missing']],
]

/** Damages random rebuildable files and returns the damage by path. */
export async function loseSomeFiles(
  disk: Disk,
  volume: Volume,
  random: SeededRandom,
  hasLostPower = false,
): Promise<Map<string, FileDamage>> {
  const lost = new Map<string, FileDamage>()
  const paths = [...volume.files()].map((each) => each.path)
  const hasUnsyncedRolls = paths.some((path) => path.endsWith('/unsynced-rolls.tmp'))
  for (const path of paths) {
    const damages = DAMAGES.find(([name]) => name.test(path))?.[1]
    if (damages === undefined || !random.chance(0.2) || volume.find(path) === undefined) continue
    const damage = random.pick(damages)
    // Without its recovery point, a log cannot tell a gap that the power loss has made from one of compaction. It
    // keeps the gap, as Kafka does. docs/data-safety.md states this limit.
    if (hasUnsyncedRolls && hasLostPower && path.endsWith('recovery-point-offset-checkpoint')) continue
    await damageFile(disk, path, damage)
    lost.set(path, damage)
    // Operators remove all indexes of a segment to have them rebuilt.
    if (path.endsWith('.index') && damage === 'missing') await disk.remove(path.replace(/index$/, 'txnindex'))
  }
  return lost
}
