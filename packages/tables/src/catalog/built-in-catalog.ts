import { parseExactJson, stringifyExactJson } from '@ottla/java-compat/json'
import { bufferOf, maxOf, messageOf, type Platform } from '@ottla/platform'
import { formatUuid } from '@ottla/serdes/formats'
import { type ObjectStore, RemoteStorageError } from '@ottla/tiered-storage'
import type { TableFiles } from '../files/table-files.ts'
import { FileNames } from '../format/file-names.ts'
import type { TableMetadata } from '../format/metadata.ts'
import { PermanentError } from '../format/permanent-error.ts'
import { PURGING_PROPERTY } from '../format/progress.ts'
import { applyCommit, createMetadata } from './apply-commit.ts'
import {
  type Catalog,
  ConflictError,
  type LoadedTable,
  type NewTable,
  type TableCommit,
  type TableName,
} from './catalog.ts'

interface BuiltInCatalogOptions {
  readonly files: TableFiles & Required<Pick<ObjectStore, 'create'>>
  /** A location without a final slash. */
  readonly warehouse: string
  readonly platform: Pick<Platform, 'clock' | 'random' | 'logger'>
  readonly signal?: AbortSignal | undefined
}

/** The newest version of a table's metadata. It has no table if the table was dropped, or if its number is 0. */
interface Version {
  readonly number: number
  readonly table: LoadedTable | undefined
}

const VERSIONS_KEPT = 10
const VERSION_FILE = /\/v(\d+)\.metadata\.json$/
const READ_ATTEMPTS = 5
/** File systems allow 255 bytes, and a table's directory also has a part of its UUID. */
const NAME_LENGTH_MAX = 240

/**
 * A catalog that needs nothing but the warehouse. The file `_catalog/NAMESPACE/TABLE/vN.metadata.json` with the highest
 * N is a table's state. A commit creates the next file, which the store allows only one writer to do.
 */
export class BuiltInCatalog implements Catalog {
  readonly #options: BuiltInCatalogOptions
  readonly #root: string
  #isStoreChecked = false

  constructor(options: BuiltInCatalogOptions) {
    this.#options = options
    this.#root = `${options.warehouse}/_catalog/`
  }

  async loadTable(name: TableName): Promise<LoadedTable | undefined> {
    return (await this.#read(name)).table
  }

  async createTable(name: TableName, table: NewTable): Promise<LoadedTable> {
    const { warehouse, platform } = this.#options
    const current = await this.#read(name)
    if (current.table !== undefined) throw new ConflictError(`the table ${name.name} exists`)
    const uuid = formatUuid(bufferOf(platform.random.bytes(16)))
    // A table never shares its directory with a dropped one, whose files may still be being deleted.
    const location = `${warehouse}/${encodePath(name)}-${uuid.slice(0, 8)}`
    const metadata = createMetadata(table, { uuid, location, nowMs: platform.clock.now() })
    return { metadata, metadataLocation: await this.#write(name, current.number + 1, metadata) }
  }

  async commitTable(name: TableName, commit: TableCommit): Promise<LoadedTable> {
    const { number, table } = await this.#read(name)
    if (table === undefined) throw new ConflictError(`the table ${name.name} no longer exists`)
    const previous = { 'metadata-file': table.metadataLocation, 'timestamp-ms': table.metadata['last-updated-ms'] }
    const metadata = {
      ...applyCommit(table.metadata, commit, this.#options.platform.clock.now()),
      'metadata-log': [...(table.metadata['metadata-log'] ?? []), previous].slice(1 - VERSIONS_KEPT),
    }
    return { metadata, metadataLocation: await this.#write(name, number + 1, metadata) }
  }

  /**
   * Copies a table's metadata into its own directory, where ClickHouse and readers without a catalog look for it, and
   * returns the location for readers. The copy decides nothing, so it may be missing after a crash or an older writer.
   */
  async publish({ metadata, metadataLocation }: LoadedTable): Promise<string> {
    const { files, signal, platform } = this.#options
    const number = Number(VERSION_FILE.exec(metadataLocation)![1])
    const prefix = `${metadata.location}/metadata/v`
    const location = `${prefix}${number}.metadata.json`
    try {
      const keys: string[] = []
      for await (const { key } of files.list(prefix, signal)) keys.push(key)
      if (keys.includes(location)) return location
      await files.create(location, Buffer.from(stringifyExactJson(metadata)), signal)
      for (const key of keys)
        if (Number.parseInt(key.slice(prefix.length), 10) <= number - VERSIONS_KEPT) await files.delete(key, signal)
      return location
    } catch (error) {
      platform.logger.warn({ error, location }, "could not copy a table's metadata into its directory")
      return metadataLocation
    }
  }

  /** Drops a table and deletes its files. If that is interrupted, another call deletes the rest. */
  async purgeTable(name: TableName): Promise<void> {
    const { files, signal, platform } = this.#options
    if ((await this.loadTable(name)) === undefined) return
    try {
      const updates = { [PURGING_PROPERTY]: 'true' }
      await this.commitTable(name, { requirements: [], updates: [{ action: 'set-properties', updates }] })
    } catch (error) {
      // A purge must still be able to free a full store.
      platform.logger.warn({ error, table: name }, 'could not mark a table before its purge')
    }
    const { number, table } = await this.#read(name)
    if (table === undefined) return
    const { metadata } = table
    // `write.data.path` and `write.metadata.path` can name other directories, which tables may share.
    const prefixes = Object.keys(metadata.refs ?? {}).flatMap((branch) => {
      const names = new FileNames(metadata, branch, platform)
      return [names.prefixOf(metadata, 'data'), names.prefixOf(metadata, 'metadata')]
    })
    for (const prefix of [...prefixes, `${metadata.location}/`])
      for await (const { key } of files.list(prefix, signal)) await files.delete(key, signal)
    // The numbers continue, so that a slow writer cannot commit to a new table with the same name.
    await this.#write(name, number + 1, null)
  }

  /** Lists the names that have metadata. Some of them may be dropped tables. */
  async listNames(): Promise<TableName[]> {
    const paths = new Set<string>()
    for await (const { key } of this.#options.files.list(this.#root, this.#options.signal)) {
      if (VERSION_FILE.test(key)) paths.add(key.slice(this.#root.length, key.lastIndexOf('/')))
    }
    return [...paths].sort().map(decodePath)
  }

  async #read(name: TableName): Promise<Version> {
    const { files, signal } = this.#options
    for (let attempt = 1; ; attempt += 1) {
      const number = (await this.#listFiles(name)).findLast(({ isDraft }) => !isDraft)?.number
      if (number === undefined) return { number: 0, table: undefined }
      const metadataLocation = this.#locate(name, number)
      try {
        const metadata = parseExactJson(bufferOf(await files.get(metadataLocation, undefined, signal)).toString())
        return {
          number,
          table: metadata === null ? undefined : { metadataLocation, metadata: metadata as TableMetadata },
        }
      } catch (cause) {
        if (cause instanceof SyntaxError)
          throw new PermanentError(`${metadataLocation} is damaged: it is not JSON`, { cause })
        const isOvertaken = cause instanceof RemoteStorageError && cause.kind === 'not-found'
        if (!isOvertaken || attempt === READ_ATTEMPTS) throw cause
      }
    }
  }

  async #write(name: TableName, number: number, metadata: TableMetadata | null): Promise<string> {
    const { files, signal } = this.#options
    await this.#checkStore()
    const location = this.#locate(name, number)
    const bytes = Buffer.from(stringifyExactJson(metadata))
    try {
      const isOwn =
        (await files.create(location, bytes, signal)) || bytes.equals(await files.get(location, undefined, signal))
      if (isOwn) {
        await this.#confirm(name, number)
        if (metadata !== null) await this.publish({ metadata, metadataLocation: location })
        return location
      }
    } catch (cause) {
      // A `PermanentError` would promise that nothing has changed.
      throw new Error(`the outcome of the commit ${location} is unknown: ${messageOf(cause)}`, { cause })
    }
    throw new ConflictError(`another writer has committed ${location}`)
  }

  /**
   * Deletes old versions, and checks that the new one counts. A writer that stalled for many commits finds its number
   * free again. Versions are deleted in order, so the one before it is then gone, and much newer ones exist.
   */
  async #confirm(name: TableName, own: number): Promise<void> {
    const { files, signal, platform } = this.#options
    const found = await this.#listFiles(name)
    const numbers = found.filter(({ isDraft }) => !isDraft).map(({ number }) => number)
    const lastExpired = Math.max(own, maxOf(numbers)) - VERSIONS_KEPT
    try {
      for (const { key, number } of found) if (number <= lastExpired) await files.delete(key, signal)
    } catch (error) {
      platform.logger.warn({ error }, 'could not delete old table metadata; the next commit tries again')
    }
    if (own <= lastExpired || (own > 1 && !numbers.includes(own - 1)))
      throw new Error('many other commits have overtaken it')
  }

  /** Some S3-compatible servers ignore the condition of a write. Two workers could then overwrite each other's commits. */
  async #checkStore(): Promise<void> {
    const { files, signal, warehouse } = this.#options
    const create = () => files.create(`${this.#root}format.version`, Buffer.from('1\n'), signal)
    if (!this.#isStoreChecked && (await create()) && (await create())) {
      throw new PermanentError(
        `the store of ${warehouse} has no conditional writes, which the built-in catalog needs; use a REST catalog`,
      )
    }
    this.#isStoreChecked = true
  }

  /** Lists a table's versions, and the drafts that killed writers have left, oldest first. */
  async #listFiles(name: TableName) {
    const directory = `${this.#root}${encodePath(name)}/`
    const found = []
    for await (const { key } of this.#options.files.list(directory, this.#options.signal)) {
      const [, number, suffix] = /^v(\d+)\.metadata\.json(.*)$/.exec(key.slice(directory.length)) ?? []
      if (number !== undefined) found.push({ key, number: Number(number), isDraft: suffix !== '' })
    }
    return found.sort((one, other) => one.number - other.number)
  }

  #locate(name: TableName, number: number): string {
    return `${this.#root}${encodePath(name)}/v${number}.metadata.json`
  }
}

/** Names can come from records, so every character that has a meaning in a path or a URL becomes `=XX`. */
function encodePath({ namespace, name }: TableName): string {
  const encode = (part: string) =>
    part.replace(/^_|[^\w-]+/g, (text) => Buffer.from(text).toString('hex').replace(/../g, '=$&'))
  const parts = [namespace.map(encode).join('.'), encode(name)]
  if (namespace.includes('') || parts.some((part) => part === '' || part.length > NAME_LENGTH_MAX)) {
    throw new PermanentError(`a table's namespace and name must each have 1 to ${NAME_LENGTH_MAX} characters`)
  }
  return parts.join('/')
}

function decodePath(path: string): TableName {
  const decode = (part: string) =>
    part.replace(/(=..)+/g, (text) => Buffer.from(text.replaceAll('=', ''), 'hex').toString())
  const [namespace = '', name = ''] = path.split('/')
  return { namespace: namespace.split('.').map(decode), name: decode(name) }
}
