import { accessSync, constants, existsSync, readFileSync } from 'node:fs'
import { hostname } from 'node:os'
import { join, resolve } from 'node:path'
import { isContainer } from '@ottla/app-kit/environment'
import { parseProperties } from '@ottla/platform'
import { isBitnami } from './bitnami.ts'
import { apache, bitnami, confluent, replacedImages } from './replaced-images.ts'
import type { Surroundings } from './surroundings.ts'

/**
 * Chooses the log directory if no setting names one. A directory with data comes first, so that a new volume never hides
 * records. Returns `undefined` for Kafka's default.
 */
export function chooseLogDirectory(nodeId: string, hasFile: boolean, surroundings: Surroundings): string | undefined {
  const { env, logger, root = '/' } = surroundings
  const expand = (path: string) => join(root, path.replace('{id}', nodeId).replace('{host}', hostname()))
  if (isBitnami(env) && existsSync(join(root, 'bitnami'))) return expand(bitnami.data[0]!.directory)
  if (!isContainer(env)) return hasFile ? undefined : resolve('data')
  // The directories of apache/kafka exist in this container only if a volume is mounted at or above them.
  const ofApache = apache.data.map(({ directory }) => expand(directory)).find((path) => existsSync(path))
  if (ofApache !== undefined) return ofApache

  // The image declares a volume at Confluent's path, so a mount there says nothing about the user's choice.
  const standard = expand(confluent.data[0]!.directory)
  const mountPoints = readMountPoints(root)
  for (const { volumes, directory, original } of replacedImages.flatMap((one) => (one === confluent ? [] : one.data))) {
    const volume = volumes.findLast((path) => mountPoints.has(path))
    if (volume === undefined) continue
    const withData = [standard, expand(directory), expand(original ?? directory)].find(hasData)
    const chosen = withData ?? (isWritable(expand(volume)) ? expand(directory) : standard)
    if (chosen !== standard) return chosen
    // By the time that somebody reads this, the standard directory has data in either case.
    const access = isWritable(expand(volume)) ? '' : ' make the volume writable or add user: root to the service,'
    const remedy = `stop the broker,${access} and move the contents of ${standard} to ${expand(directory)}`
    logger.warn({ volume, logDirectory: standard, remedy }, 'the data is not stored on this volume')
  }
  return standard
}

/** Returns the node id that a log directory was formatted with. */
export function readStoredNodeId(directory: string): string | undefined {
  if (!hasData(directory)) return undefined
  return parseProperties(readFileSync(join(directory, 'meta.properties'), 'latin1')).entries.get('node.id')
}

function hasData(directory: string): boolean {
  return existsSync(join(directory, 'meta.properties'))
}

function readMountPoints(root: string): Set<string | undefined> {
  const file = join(root, 'proc/self/mounts')
  const lines = existsSync(file) ? readFileSync(file, 'utf8').split('\n') : []
  return new Set(lines.map((line) => line.split(' ')[1]))
}

function isWritable(directory: string): boolean {
  try {
    accessSync(directory, constants.W_OK)
    return true
  } catch {
    return false
  }
}
