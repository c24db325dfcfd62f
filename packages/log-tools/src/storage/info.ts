import { type Disk, pushAll } from '@ottla/platform'
import { type MetaProperties, readMetaProperties } from '@ottla/storage/format'
import { directoriesOf, type StorageSettings } from './settings.ts'

export interface StorageInfo {
  readonly text: string
  readonly hasProblems: boolean
  readonly directories: readonly string[]
  readonly clusterId: string | null
  readonly nodeId: number | null
  readonly problems: readonly string[]
}

/** Implements `ottla storage info`: describes a node's directories and their problems. */
export async function storageInfo(settings: StorageSettings, disk: Disk): Promise<StorageInfo> {
  const found: string[] = []
  const problems: string[] = []
  let first: MetaProperties | undefined
  for (const directory of directoriesOf(settings).sort()) {
    const status = await disk.stat(directory)
    if (status === undefined) {
      problems.push(`${directory} does not exist`)
      continue
    }
    if (status.kind !== 'directory') {
      problems.push(`${directory} is not a directory`)
      continue
    }
    found.push(directory)
    const properties = await readMetaProperties(disk, directory)
    if (properties === undefined) problems.push(`${directory} is not formatted.`)
    else if (first === undefined) first = properties
    else pushAll(problems, mismatches(first, properties))
  }
  const sections = [
    section(found, 'Found log directory', 'Found log directories'),
    first === undefined ? [] : [`Found metadata: ${metadataText(first)}`, ''],
    section([...new Set(problems)], 'Found problem', 'Found problems'),
  ]
  const identity = { clusterId: first?.clusterId ?? null, nodeId: first?.nodeId ?? null }
  const data = { directories: found, ...identity, problems: [...new Set(problems)] }
  return { text: sections.flat().join('\n'), hasProblems: problems.length > 0, ...data }
}

/** Reads the directory ID from `meta.properties`. Returns undefined if the directory is not formatted or has no ID. */
export async function readDirectoryId(disk: Disk, directory: string): Promise<string | undefined> {
  return (await readMetaProperties(disk, directory))?.directoryId
}

function mismatches(first: MetaProperties, other: MetaProperties): string[] {
  const problems: string[] = []
  if (first.clusterId !== other.clusterId) problems.push('Mismatched cluster IDs between storage directories.')
  if (first.nodeId !== other.nodeId) problems.push('Mismatched node IDs between storage directories.')
  return problems
}

function section(lines: readonly string[], one: string, several: string): string[] {
  if (lines.length === 0) return []
  return [`${lines.length === 1 ? one : several}:`, ...lines.map((line) => `  ${line}`), '']
}

function metadataText({ clusterId, directoryId, nodeId, others }: MetaProperties): string {
  const entries = new Map(others)
  entries.set('cluster.id', clusterId)
  if (directoryId !== undefined) entries.set('directory.id', directoryId)
  entries.set('node.id', String(nodeId))
  entries.set('version', '1')
  const sorted = [...entries].sort(([left], [right]) => (left < right ? -1 : 1))
  return `{${sorted.map(([name, value]) => `${name}=${value}`).join(', ')}}`
}
