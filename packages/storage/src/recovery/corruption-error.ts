import { StorageError } from '../errors.ts'

/** Damage in a segment of the metadata log: its position, the expected offset, and a description. */
export interface Damage {
  readonly file: string
  readonly position: number
  readonly offset: number
  readonly damage: string
}

/** Builds the error that tells an operator why a damaged log cannot be opened and how to repair it. */
export function corruptionError({ file, position, offset, damage }: Damage, reason: string): StorageError {
  return new StorageError(
    'corrupt',
    `${file} is damaged at position ${position}, where offset ${offset} should be (${damage}), and ` +
      `${reason}. Nothing was changed. Replace this directory with a backup or with a copy from another node; ` +
      `"ottla dump-log --cluster-metadata-decoder --files ${file}" shows its contents`,
  )
}
