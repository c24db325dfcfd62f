import type { Volume } from '@ottla/platform/simulated'
import { demand } from '../violation.ts'
import type { LogModel } from './log-model.ts'

/**
 * Checks that a partition has exactly one directory after startup, even if a move between log directories was
 * interrupted.
 */
export function demandOneFolder(volume: Volume, directories: readonly string[], model: LogModel): void {
  const folders = directories
    .map((directory) => `${directory}/${model.name}`)
    .filter((folder) => topicIdIn(volume, folder)?.includes(model.topicId))
  demand(folders.length === 1, () => `${model.name} is stored in ${folders.length} directories: ${folders.join(', ')}`)
}

/** Lists the directories of future replicas, which are being moved between log directories. */
export function futureFoldersIn(volume: Volume, directories: readonly string[]): string[] {
  return directories.flatMap((directory) => {
    const names = volume.directory(directory, 'list').entries()
    return [...names].map(([name]) => `${directory}/${name}`).filter((path) => path.endsWith('-future'))
  })
}

function topicIdIn(volume: Volume, folder: string): string | undefined {
  const path = `${folder}/partition.metadata`
  if (volume.find(path)?.kind !== 'file') return undefined
  return new TextDecoder().decode(volume.content(path))
}
