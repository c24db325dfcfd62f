import type { Disk } from '../disk/disk.ts'

/**
 * Kinds of file damage: a power loss or bit rot leaves a file empty, zeroed or truncated, and an operator may delete
 * it.
 */
export const fileDamages = ['emptied', 'zeroed', 'truncated', 'missing'] as const
export type FileDamage = (typeof fileDamages)[number]

/** Damages a file. `truncated` keeps the first half. */
export async function damageFile(disk: Disk, path: string, damage: FileDamage): Promise<void> {
  const { length } = await disk.readFile(path)
  if (damage === 'missing') {
    await disk.remove(path)
    return
  }
  const file = await disk.open(path, 'read-write')
  try {
    await file.truncate(damage === 'truncated' ? length >> 1 : 0)
    if (damage === 'zeroed') await file.truncate(length)
  } finally {
    await file.close()
  }
}
