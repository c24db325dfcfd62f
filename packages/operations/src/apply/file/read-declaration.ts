import { dirname, extname, isAbsolute, join } from 'node:path'
import { nearest } from '@ottla/client/parts'
import { type Disk, decodeText, messageOf } from '@ottla/platform'
import { InputError } from '@ottla/record-io'
import { compareText } from '../../partition-order.ts'
import { Declaration, type DeclaredVersion, type Place } from '../declaration.ts'
import {
  countOf,
  declareAcls,
  declareConnector,
  declareOnce,
  declareQuota,
  declareScript,
  declareTopic,
} from './declare.ts'
import { declareQueue, declareQueueTopics } from './declare-queue.ts'
import { checkSyncs, declareSync, declareView } from './declare-sync.ts'
import { fileFormat, type KafkaFile } from './format.ts'
import { attempt, SourceDocument } from './source-document.ts'
import { STRIMZI_KINDS, StrimziResource } from './strimzi.ts'
import { Variables } from './variables.ts'

type Files = Pick<Disk, 'readFile' | 'list'>
type Version = NonNullable<NonNullable<KafkaFile['schemas']>[string]['earlier']>[number]

const EXTENSION = /\.(ya?ml|json)$/i
const SCRIPT_PATH = /^[^\n;]*\.k?sql$/i
const SCHEMA_TYPES: Readonly<Record<string, string>> = { '.avsc': 'AVRO', '.proto': 'PROTOBUF' }

/**
 * Reads YAML and JSON files, and those directly inside directories. Variables come from `given`, `environment` and the
 * defaults in the files, in that order. An error names its file and line.
 */
export async function readDeclaration(
  disk: Files,
  paths: readonly string[],
  given: Readonly<Record<string, string>>,
  environment: Readonly<Record<string, string | undefined>> = {},
): Promise<Declaration> {
  const sources: SourceDocument[] = []
  for (const path of paths) {
    for (const file of await listFiles(disk, path))
      for (const source of SourceDocument.parse(file, await readText(disk, file))) sources.push(source)
  }
  if (sources.length === 0) throw new InputError(`${paths.join(', ')}: there is no YAML or JSON document`)
  const declaration = new Declaration()
  const defaults = new Map(sources.flatMap((one) => one.variables()))
  const variables = new Variables({ given, environment, defaults }, declaration)
  for (const source of sources) {
    if (source.peek(['kind']) === undefined) await new FileReader(disk, source, declaration, variables).read()
    else readKubernetes(source, declaration, variables)
  }
  declareQueueTopics(declaration)
  checkSyncs(declaration)
  for (const name of Object.keys(given).filter((one) => !variables.used.has(one))) {
    const near = nearest(name, [...variables.used])
    declaration.warnings.push(`the files do not use the variable ${name}${near ? `; did you mean ${near}?` : ''}`)
  }
  return declaration
}

async function listFiles(disk: Files, path: string): Promise<string[]> {
  // A path that cannot be listed is read as a file, which reports what is wrong with it.
  const entries = await disk.list(path).catch(() => undefined)
  const names = entries?.map(({ name }) => name).filter((name) => EXTENSION.test(name) && !name.startsWith('.'))
  return names?.sort(compareText).map((name) => join(path, name)) ?? [path]
}

async function readText(disk: Files, path: string, at?: Place): Promise<string> {
  const bytes = await disk.readFile(path).catch((cause: unknown) => {
    throw new InputError(`${at ? `${at()}: ` : ''}cannot read ${path}: ${messageOf(cause)}`, { cause })
  })
  const { text, problem } = decodeText(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length))
  if (problem !== undefined) throw new InputError(`${path}: ${problem}`)
  return text.replace(/\r\n?/g, '\n')
}

/** Reads a Kubernetes resource, or a list of them as kubectl prints it. */
function readKubernetes(source: SourceDocument, declaration: Declaration, variables: Variables): void {
  const kind = source.peek(['kind'])
  const isList = String(kind).endsWith('List')
  const isRead = isList || STRIMZI_KINDS.includes(kind)
  const data = isRead
    ? source.resolve(
        (text, key) => variables.expand(text, key),
        (message) => declaration.warnings.push(message),
      )
    : { kind }
  const { items } = data as { items?: unknown }
  for (const [index, item] of (isList && Array.isArray(items) ? items : [data]).entries()) {
    const base = isList ? ['items', index] : []
    if (STRIMZI_KINDS.includes(item?.kind)) new StrimziResource(declaration, source, base).declare(item, variables)
    else declaration.warnings.push(`${source.at(base)()}: the kind ${item?.kind} is skipped`)
  }
}

/** Reads one document in Ottla's own format. */
class FileReader {
  readonly #disk: Files
  readonly #source: SourceDocument
  readonly #declaration: Declaration
  readonly #variables: Variables

  constructor(disk: Files, source: SourceDocument, declaration: Declaration, variables: Variables) {
    this.#disk = disk
    this.#source = source
    this.#declaration = declaration
    this.#variables = variables
  }

  async read(): Promise<void> {
    const [source, declaration, variables] = [this.#source, this.#declaration, this.#variables]
    // A user's password is resolved later, because only a new user needs it. SQL has its own rules for quotes.
    const queries = new Set(source.listFields('views', 'query'))
    const data = source.resolve((text, key) =>
      key === 'password' || key === 'sql[]' || (key === 'query' && queries.has(text))
        ? text
        : variables.expand(text, key),
    )
    const file = source.check(fileFormat, data)
    for (const prefix of file.prefixes ?? []) declaration.prefixes.push(prefix)
    for (const [name, topic] of Object.entries(file.topics ?? {}))
      declareTopic(declaration, source.at(['topics', name]), name, topic)
    for (const [name, { compatibility, compatibilityPolicy, earlier = [], ...last }] of Object.entries(
      file.schemas ?? {},
    )) {
      const at = source.at(['schemas', name])
      const hasSchema = Object.keys(last).length > 0 || (compatibility ?? compatibilityPolicy) === undefined
      const versions: DeclaredVersion[] = []
      for (const version of hasSchema ? [...earlier, last] : earlier)
        versions.push(await this.#readVersion(at, version))
      declareOnce(declaration.schemas, name, { at, compatibility, compatibilityPolicy, versions })
    }
    for (const [name, user] of Object.entries(file.users ?? {})) {
      const at = source.at(['users', name])
      if (name.startsWith('User:')) throw new InputError(`${at()}: give the name without User:`)
      const mechanisms = [...new Set(user.mechanisms ?? (['SCRAM-SHA-256', 'SCRAM-SHA-512'] as const))]
      declareOnce(declaration.users, name, { at, mechanisms, ...attempt(at, () => variables.password(user.password)) })
    }
    for (const [index, acl] of (file.acls ?? []).entries())
      declareAcls(declaration, source.at(['acls', index]), acl, 'reject')
    for (const [index, quota] of (file.quotas ?? []).entries())
      declareQuota(declaration, source.at(['quotas', index]), quota)
    for (const [name, queue] of Object.entries(file.queues ?? {}))
      declareQueue(declaration, source.at(['queues', name]), name, queue)
    for (const [name, connector] of Object.entries(file.connectors ?? {})) {
      const at = source.at(['connectors', name])
      const { config } = connector
      if (config.password !== undefined)
        config.password = attempt(at, () => variables.expand(String(config.password), 'password'))
      if (file.defaults !== undefined) config.defaults ??= file.defaults
      declareConnector(declaration, at, name, connector)
    }
    for (const [name, sync] of Object.entries(file.syncs ?? {}))
      declareSync(declaration, source.at(['syncs', name]), name, sync, file.defaults)
    for (const [name, view] of Object.entries(file.views ?? {})) {
      const at = source.at(['views', name])
      const query = SCRIPT_PATH.test(view.query)
        ? await readText(this.#disk, this.#beside(attempt(at, () => variables.expand(view.query))), at)
        : view.query
      declareView(
        declaration,
        at,
        name,
        view,
        variables.expandSql(query, () => at),
      )
    }
    for (const [index, entry] of (file.sql ?? []).entries())
      await this.#readScript(source.at(['sql', index]), entry, file.defaults)
  }

  async #readVersion(at: Place, { file, schema, type, references = [] }: Version): Promise<DeclaredVersion> {
    if ((file === undefined) === (schema === undefined)) throw new InputError(`${at()}: give either file or schema`)
    const schemaType = type ?? SCHEMA_TYPES[extname(file ?? '').toLowerCase()]
    if (schemaType === undefined) throw new InputError(`${at()}: add the type of the schema: AVRO, PROTOBUF or JSON`)
    return {
      schema: schema ?? (await readText(this.#disk, this.#beside(file!), at)),
      schemaType,
      references: references.map((reference) => ({ ...reference, version: countOf(at, reference.version) })),
    }
  }

  async #readScript(at: Place, entry: string, defaults: string | undefined): Promise<void> {
    const inline = this.#variables.expandSql(entry, () => at)
    if (!SCRIPT_PATH.test(inline.value)) return declareScript(this.#declaration, () => at, inline, defaults)
    const path = this.#beside(attempt(at, () => this.#variables.expand(entry)))
    const atLine = (line: number) => () => `${path}:${line}`
    declareScript(
      this.#declaration,
      atLine,
      this.#variables.expandSql(await readText(this.#disk, path, at), atLine),
      defaults,
    )
  }

  #beside(path: string): string {
    return isAbsolute(path) ? path : join(dirname(this.#source.file), path)
  }
}
