import type { ParseOptions } from '@ottla/broker-config'
import type { Platform } from '@ottla/platform'
import { type BrokerFile, logDirsOf, type Settings } from './convert/node-settings.ts'
import { findNodeId } from './directories/check-broker.ts'
import { type LogDirectory, readLogDirectory } from './directories/log-directory.ts'
import { MigrationError } from './findings.ts'
import type { ZnodeReader } from './zookeeper/znode-reader.ts'

/** The inputs that a migration and its reversal share. */
export interface MigrationRequest {
  readonly platform: Platform
  readonly znodes: ZnodeReader
  /** The settings files of the brokers whose log directories are on this machine. */
  readonly files: readonly BrokerFile[]
  /** How a broker on this machine resolves host names, paths and config providers. */
  readonly parseOptions: ParseOptions
  /** Resolves the references to config providers in settings. */
  readonly resolve: (settings: Settings) => Settings
}

export interface LocalBroker {
  readonly nodeId: number
  readonly file: BrokerFile
  readonly directories: readonly LogDirectory[]
}

/** Returns the paths of a broker's log directories. */
export function findLogDirs(file: BrokerFile, { pathOf = (path) => path }: ParseOptions): string[] {
  return logDirsOf(file.resolved).map((path) => pathOf(path))
}

export async function readLocalBrokers({ platform, files, parseOptions }: MigrationRequest): Promise<LocalBroker[]> {
  const brokers: LocalBroker[] = []
  for (const file of files) {
    const directories: LogDirectory[] = []
    for (const path of findLogDirs(file, parseOptions)) directories.push(await readLogDirectory(platform.disk, path))
    const nodeId = findNodeId(file.path, file.resolved.get('broker.id'), directories)
    const twin = brokers.find((other) => other.nodeId === nodeId)
    if (twin !== undefined)
      throw new MigrationError(`${twin.file.path} and ${file.path} both describe broker ${nodeId}`)
    brokers.push({ nodeId, file, directories })
  }
  return brokers
}
