import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { homedir } from 'node:os'
import { join, resolve } from 'node:path'
import { InputError } from '../errors/report.ts'
import type { MemberState } from '../node/broker-processes.ts'
import { brokerIds, type DevCluster, propertiesOf } from './dev-cluster.ts'

const CLUSTER = 'cluster.json'
const STATES = 'brokers.json'
const LOG = 'log'

/**
 * The directory of an `ottla dev` cluster:
 *
 * ```
 * cluster.json                  the broker count and ports
 * brokers.json                  the last known state of each broker
 * log                           the output of all brokers since the last start
 * broker-1/server.properties    rewritten at each start
 * broker-1/data
 * ```
 */
export class DevFolder {
  readonly path: string
  /** The `--folder` flag to show in suggested commands; empty for the default directory. */
  readonly flag: string

  constructor(path: string | undefined) {
    this.path = path === undefined ? join(homedir(), '.ottla', 'dev') : resolve(path)
    this.flag = path === undefined ? '' : ` --folder ${path}`
  }

  get log(): string {
    return join(this.path, LOG)
  }

  /** Returns the saved cluster, or `undefined` if there is none yet. */
  readCluster(): DevCluster | undefined {
    const path = join(this.path, CLUSTER)
    if (existsSync(path)) return readJson<DevCluster>(path)
    if (existsSync(this.path) && readdirSync(this.path).some((name) => !OURS.test(name))) {
      throw new InputError(`${this.path} holds other files: use an empty or new directory`)
    }
    return undefined
  }

  saveCluster(cluster: DevCluster): void {
    mkdirSync(this.path, { recursive: true })
    writeJson(join(this.path, CLUSTER), cluster)
  }

  readStates(): readonly MemberState[] {
    const path = join(this.path, STATES)
    return existsSync(path) ? readJson<MemberState[]>(path) : []
  }

  saveStates(states: readonly MemberState[]): void {
    writeJson(join(this.path, STATES), states)
  }

  dataOf(id: number): string {
    return join(this.#brokerFolder(id), 'data')
  }

  /** Writes a broker's server.properties and returns its path. */
  writeProperties(cluster: DevCluster, id: number): string {
    mkdirSync(this.#brokerFolder(id), { recursive: true })
    const path = join(this.#brokerFolder(id), 'server.properties')
    writeFileSync(path, propertiesOf(cluster, id, this.dataOf(id)))
    return path
  }

  /** Deletes the cluster and its data, leaving any other files in the directory. */
  delete(cluster: DevCluster): void {
    for (const id of brokerIds(cluster)) rmSync(this.#brokerFolder(id), { recursive: true, force: true })
    for (const name of [STATES, LOG, CLUSTER]) rmSync(join(this.path, name), { force: true })
  }

  #brokerFolder(id: number): string {
    return join(this.path, `broker-${id}`)
  }
}

/** The files that a failed first start may leave behind. */
const OURS = /^(\.lock.*|log|brokers\.json|.*\.new)$/

function readJson<T>(path: string): T {
  try {
    return JSON.parse(readFileSync(path, 'utf8')) as T
  } catch (error) {
    throw new InputError(`${path} cannot be read: ${(error as Error).message}`, { cause: error })
  }
}

/** Writes the file atomically, so that a concurrent command reads either the old or the new content. */
function writeJson(path: string, value: unknown): void {
  writeFileSync(`${path}.new`, `${JSON.stringify(value, null, 2)}\n`)
  renameSync(`${path}.new`, path)
}
