import { splitList } from '@ottla/platform'
import { StorageToolError } from './storage-tool-error.ts'

/** The settings from server.properties that formatting needs. */
export interface StorageSettings {
  /** The directories in `log.dirs`, in order. */
  readonly logDirs: readonly string[]
  /** `metadata.log.dir`, or the first of `log.dirs` if it is not set. */
  readonly metadataLogDir: string
  readonly nodeId: number
  readonly isController: boolean
  /** Whether `controller.quorum.voters` is set. */
  readonly hasStaticVoters: boolean
  /** The entries of `controller.quorum.voters`. */
  readonly staticVoters?: readonly { readonly id: number; readonly host: string; readonly port: number }[]
  /** The endpoint of this node's controller listener, if one is configured. */
  readonly controllerEndpoint: ControllerEndpoint | undefined
}

export interface ControllerEndpoint {
  readonly listenerName: string
  readonly host: string
  readonly port: number
}

/** The same default as Kafka's `log.dir`. */
const DEFAULT_LOG_DIR = '/tmp/kafka-logs'

/** Properties of the host that are needed to resolve settings. */
export interface Machine {
  /** The host name used for a listener that has no host or binds to all addresses. */
  readonly hostname: string
  /** Expands a configured path such as `~/data`. By default, paths are used unchanged. */
  readonly expandPath?: (path: string) => string
}

/** Extracts the storage settings from the entries of a server.properties. */
export function storageSettings(
  entries: ReadonlyMap<string, string>,
  { hostname, expandPath = (path) => path }: Machine,
): StorageSettings {
  const logDirs = splitList(entries.get('log.dirs') ?? entries.get('log.dir') ?? DEFAULT_LOG_DIR).map((path) =>
    expandPath(path),
  )
  if (logDirs.length === 0) throw new StorageToolError('log.dirs must contain at least one directory')
  const roles = splitList(entries.get('process.roles') ?? '')
  return {
    logDirs,
    metadataLogDir: expandPath(entries.get('metadata.log.dir')?.trim() || logDirs[0]!),
    nodeId: nodeIdOf(entries),
    isController: roles.includes('controller'),
    hasStaticVoters: splitList(entries.get('controller.quorum.voters') ?? '').length > 0,
    staticVoters: splitList(entries.get('controller.quorum.voters') ?? '').flatMap((voter) => {
      const [, id, host, port] = /^(\d+)@\[?(.*?)\]?:(\d+)$/.exec(voter) ?? []
      return host === undefined ? [] : { id: Number(id), host, port: Number(port) }
    }),
    controllerEndpoint: controllerEndpointOf(entries, hostname),
  }
}

/** Returns all directories, with the metadata log directory first. */
export function directoriesOf({ logDirs, metadataLogDir }: StorageSettings): string[] {
  return [metadataLogDir, ...logDirs.filter((directory) => directory !== metadataLogDir)]
}

function nodeIdOf(entries: ReadonlyMap<string, string>): number {
  const text = (entries.get('node.id') ?? entries.get('broker.id'))?.trim()
  if (text === undefined || !/^\d{1,10}$/.test(text)) {
    throw new StorageToolError(`node.id is ${text === undefined ? 'missing' : `${JSON.stringify(text)}`}`)
  }
  return Number(text)
}

function controllerEndpointOf(entries: ReadonlyMap<string, string>, hostname: string): ControllerEndpoint | undefined {
  const [listenerName] = splitList(entries.get('controller.listener.names') ?? '')
  if (listenerName === undefined) return undefined
  for (const setting of ['advertised.listeners', 'listeners']) {
    for (const listener of splitList(entries.get(setting) ?? '')) {
      const match = /^([^:]+):\/\/\[?(.*?)\]?:(\d+)$/.exec(listener)
      if (match === null || match[1]!.toUpperCase() !== listenerName.toUpperCase()) continue
      const host = match[2] === '' || match[2] === '0.0.0.0' ? hostname : match[2]!
      return { listenerName, host, port: Number(match[3]) }
    }
  }
  return undefined
}
