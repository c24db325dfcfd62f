import type { Disk } from '@ottla/platform'
import { crc32c } from '@ottla/protocol'
import { readIfPresent, replaceFile } from './small-file.ts'
import type { FileSummary } from './sorted-file.ts'
import { StateFailure } from './state-failure.ts'

export const MANIFEST_FILE = 'checkpoint'
const FORMAT = 'ottla-streams-state 1'

export interface CheckpointedOffset {
  /** The next offset to read from the changelog. */
  readonly offset: number
  /** The changelog's topic id, which distinguishes it from a deleted topic of the same name. */
  readonly topicId?: string | undefined
}

/** The changelog offset that each store has reached, by store name. */
export type Checkpoint = ReadonlyMap<string, CheckpointedOffset>

/** The content of a task's checkpoint file. It lists data files and offsets together, so they are always consistent. */
export interface Manifest {
  readonly offsets: readonly (readonly [store: string, CheckpointedOffset])[]
  /** The ID of each input topic at the last commit. Committed offsets cannot keep it, because they go with their topic. */
  readonly inputIds?: readonly (readonly [topic: string, topicId: string])[]
  readonly tables: readonly {
    readonly name: string
    readonly marks: Readonly<Record<string, number>>
    /** The table's files, newest first. */
    readonly files: readonly FileSummary[]
  }[]
}

export function filesOf(manifest: Manifest): FileSummary[] {
  return manifest.tables.flatMap(({ files }) => files)
}

/** Reads a task's checkpoint file. Returns an empty manifest if there is none. */
export async function readManifest(disk: Disk, folder: string): Promise<Manifest> {
  const path = `${folder}/${MANIFEST_FILE}`
  const bytes = await readIfPresent(disk, path)
  if (bytes === undefined) return { offsets: [], tables: [] }
  const [format, checksum, json = ''] = bytes.toString().split('\n')
  if (format !== FORMAT) throw StateFailure.corrupt(path, `the first line is not "${FORMAT}"`)
  if (json === '' || checksum !== checksumOf(json)) throw StateFailure.corrupt(path, 'the checksum is wrong')
  return JSON.parse(json) as Manifest
}

export function writeManifest(disk: Disk, folder: string, manifest: Manifest): Promise<void> {
  const json = JSON.stringify(manifest)
  return replaceFile(disk, folder, MANIFEST_FILE, `${FORMAT}\n${checksumOf(json)}\n${json}\n`)
}

/**
 * Deletes a task's directory. The checkpoint goes first, so that after a crash it cannot refer to later files with the
 * same names.
 */
export async function removeTaskFolder(disk: Disk, folder: string): Promise<void> {
  if ((await disk.stat(folder)) === undefined) return
  await disk.remove(`${folder}/${MANIFEST_FILE}`)
  await disk.syncDirectory(folder)
  await disk.remove(folder)
}

function checksumOf(json: string): string {
  return String(crc32c(Buffer.from(json)))
}
