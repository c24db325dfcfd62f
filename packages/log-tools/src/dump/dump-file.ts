import { parseProperties, type ReadOnlyFile, UnreadableFileError } from '@ottla/platform'
import { epochCheckpointLines, offsetCheckpointLines } from '@ottla/storage/inspect'
import { dumpBatches } from './dump-batches.ts'
import { dumpOffsetIndex, dumpTimeIndex, dumpTransactionIndex } from './dump-indexes.ts'
import type { DumpOptions } from './dump-options.ts'
import type { DumpOutput } from './dump-output.ts'
import { dumpCheckpoint, dumpJsonFile, dumpProducerSnapshot, dumpProperties } from './dump-small-files.ts'

/** The type of a file, determined only from its name. */
export type DumpedFile =
  | { readonly type: 'log'; readonly baseOffset: number | undefined }
  | { readonly type: 'snapshot'; readonly endOffset: number; readonly epoch: number }
  | { readonly type: 'bootstrap-snapshot' }
  | { readonly type: 'offset-index' | 'time-index'; readonly baseOffset: number | undefined }
  | { readonly type: 'transaction-index' | 'producer-snapshot' }
  | { readonly type: 'offset-checkpoint' | 'epoch-checkpoint' | 'properties' | 'partition-metadata' | 'json' }
  | { readonly type: 'unknown' }

type TypeName = DumpedFile['type']

const byName: Readonly<Record<string, TypeName>> = {
  'bootstrap.checkpoint': 'bootstrap-snapshot',
  'recovery-point-offset-checkpoint': 'offset-checkpoint',
  'log-start-offset-checkpoint': 'offset-checkpoint',
  'replication-offset-checkpoint': 'offset-checkpoint',
  'cleaner-offset-checkpoint': 'offset-checkpoint',
  'leader-epoch-checkpoint': 'epoch-checkpoint',
  'meta.properties': 'properties',
  'partition.metadata': 'partition-metadata',
  'quorum-state': 'json',
  '.kafka_cleanshutdown': 'json',
}

const byEnding: Readonly<Record<string, TypeName>> = {
  log: 'log',
  // A renamed metadata snapshot. Standard `.checkpoint` names are matched before this table is used.
  checkpoint: 'log',
  index: 'offset-index',
  timeindex: 'time-index',
  txnindex: 'transaction-index',
  snapshot: 'producer-snapshot',
}

/** Suffixes of segment files that are being deleted or replaced. They are ignored when classifying a file. */
const LEFTOVER = /\.(deleted|cleaned|swap)$/

export function classifyFile(path: string): DumpedFile {
  const name = path.replace(/^.*\//, '').replace(LEFTOVER, '')
  const named = byName[name]
  if (named !== undefined) return { type: named } as DumpedFile
  const snapshot = /^(\d{20})-(\d{10})\.checkpoint$/.exec(name)
  if (snapshot !== null) return { type: 'snapshot', endOffset: Number(snapshot[1]), epoch: Number(snapshot[2]) }
  const [, stem = '', ending = ''] = /^(.*)\.(\w+)$/.exec(name) ?? []
  const type = byEnding[ending]
  if (type === undefined) return { type: 'unknown' }
  return { type, baseOffset: /^\d{1,20}$/.test(stem) ? Number(stem) : undefined } as DumpedFile
}

/** Opens a file, or throws `UnreadableFileError`. */
export type OpenFile = (path: string) => ReadOnlyFile

/**
 * Dumps one file of a log directory. A file that cannot be read is reported as damage.
 *
 * @example
 * const output = new DumpOutput('json', { out: writeRows, err: writeNotes })
 * await dumpFile(openReadOnlyFile, 'data/orders-0/00000000000000000000.log', { isDeep: true }, output)
 */
export async function dumpFile(open: OpenFile, path: string, options: DumpOptions, output: DumpOutput): Promise<void> {
  const file = classifyFile(path)
  announce(path, file, output)
  let source: ReadOnlyFile | undefined
  try {
    source = open(path)
    await dumpContent(open, path, file, source, options, output)
  } catch (error) {
    if (!(error instanceof UnreadableFileError)) throw error
    output.damage(path, undefined, `cannot be read: ${error.message}`)
  } finally {
    source?.close()
  }
  await output.flush()
}

function announce(path: string, file: DumpedFile, output: DumpOutput): void {
  if (output.isJson) {
    const { type, ...facts } = file
    const known = Object.fromEntries(Object.entries(facts).filter(([, value]) => value !== undefined))
    output.json({ kind: 'file', file: path, type, ...known })
    return
  }
  output.text(`Dumping ${path}`)
  if (file.type === 'log' && file.baseOffset !== undefined) output.text(`Log starting offset: ${file.baseOffset}`)
  if (file.type === 'snapshot') output.text(`Snapshot end offset: ${file.endOffset}, epoch: ${file.epoch}`)
  if (file.type === 'bootstrap-snapshot') output.text('KRaft bootstrap snapshot')
  if (file.type === 'unknown') output.text(`Ignoring unknown file ${path}`)
}

async function dumpContent(
  open: OpenFile,
  path: string,
  file: DumpedFile,
  source: ReadOnlyFile,
  options: DumpOptions,
  output: DumpOutput,
): Promise<void> {
  switch (file.type) {
    case 'log':
    case 'snapshot':
    case 'bootstrap-snapshot':
      return dumpBatches(path, source, options, output)
    case 'offset-index':
    case 'time-index': {
      const { baseOffset } = file
      if (baseOffset === undefined) return output.damage(path, undefined, 'the file name does not start with an offset')
      return dumpIndex(open, path, { ...file, baseOffset }, source, options, output)
    }
    case 'transaction-index':
      return dumpTransactionIndex(path, readBytes(source), output)
    case 'producer-snapshot':
      return dumpProducerSnapshot(path, readBytes(source), output)
    case 'offset-checkpoint':
      return dumpCheckpoint(path, offsetCheckpointLines(readText(source)), output)
    case 'epoch-checkpoint':
      return dumpCheckpoint(path, epochCheckpointLines(readText(source)), output)
    case 'properties':
      return dumpProperties(path, parseProperties(readText(source)).entries, output)
    case 'partition-metadata':
      return dumpProperties(path, colonPairs(readText(source)), output)
    case 'json':
      return dumpJsonFile(path, readText(source), output)
    case 'unknown':
      return
  }
}

async function dumpIndex(
  open: OpenFile,
  path: string,
  { type, baseOffset }: { type: 'offset-index' | 'time-index'; baseOffset: number },
  source: ReadOnlyFile,
  options: DumpOptions,
  output: DumpOutput,
): Promise<void> {
  const log = sibling(open, path, 'log')
  const offsetIndexFile = type === 'time-index' ? sibling(open, path, 'index') : undefined
  try {
    const offsetIndex = offsetIndexFile === undefined ? undefined : readBytes(offsetIndexFile)
    const content = { bytes: readBytes(source), baseOffset, log, offsetIndex }
    const dump = type === 'offset-index' ? dumpOffsetIndex : dumpTimeIndex
    await dump(path, content, options, output)
  } finally {
    log?.close()
    offsetIndexFile?.close()
  }
}

/** Opens another file of the same segment, or returns undefined if it does not exist. */
function sibling(open: OpenFile, path: string, ending: string): ReadOnlyFile | undefined {
  try {
    return open(path.replace(/\.(index|timeindex)((?:\.(?:deleted|cleaned|swap))?)$/, `.${ending}$2`))
  } catch (error) {
    if (error instanceof UnreadableFileError && error.isMissing) return undefined
    throw error
  }
}

/** Reads a whole file. Only for small files: an index has at most `segment.index.bytes`, 10 MiB by default. */
function readBytes(source: ReadOnlyFile): Uint8Array {
  const bytes = new Uint8Array(source.sizeBytes())
  return bytes.subarray(0, source.read(bytes, 0))
}

function readText(source: ReadOnlyFile): string {
  return new TextDecoder().decode(readBytes(source))
}

function colonPairs(text: string): [string, string][] {
  return text
    .split('\n')
    .filter((line) => line.includes(':'))
    .map((line) => [line.slice(0, line.indexOf(':')).trim(), line.slice(line.indexOf(':') + 1).trim()])
}
