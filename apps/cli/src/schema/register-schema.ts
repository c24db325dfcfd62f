import { pushAll } from '@ottla/platform'
import type { RegistryClient, SchemaReference, SchemaText } from '@ottla/serdes'
import { recordNames } from '@ottla/serdes/schemas'
import { InputError } from '../errors/report.ts'
import { type OutputFormat, printRows } from '../output/format.ts'
import { pathOf, type SchemaVersion } from './registered-schema.ts'
import { isRegistryError, withRegistry } from './registry-access.ts'
import type { RegistryAccess } from './registry-option.ts'
import type { SchemaFile } from './schema-file.ts'
import {
  type FileOptions,
  placeReferences,
  registeredReferences,
  type SubjectFile,
  subjectFiles,
  withoutMereReferences,
} from './subject-files.ts'

export interface RegisterOptions extends RegistryAccess, FileOptions {
  readonly normalize?: boolean
  readonly output: OutputFormat
}

interface Registered {
  readonly subject: string
  readonly version: number
  readonly id: number
  readonly schemaType: string
  /** Whether this run added the schema to the subject. */
  readonly isNew: boolean
  readonly file: string
}

/** Runs `ottla schema register`, which registers files under subjects, referenced schemas first. */
export async function registerSchemas(
  subject: string | undefined,
  path: string | undefined,
  options: RegisterOptions,
): Promise<void> {
  const wanted = subjectFiles(subject, path, options)
  await withRegistry(options, async (registry) => {
    const registration = new Registration(registry, options)
    try {
      for (const { subject, file } of await withoutMereReferences(registry, wanted)) {
        await registration.register(subject, file)
        warnAboutBareTopicName(subject, file)
      }
    } finally {
      // Prints the rows even after a rejection, since the earlier schemas are registered.
      const { rows } = registration
      if (rows.length > 0) printRows(rows, ['subject', 'version', 'id', 'isNew', 'file'], options.output)
    }
  })
}

/**
 * Warns if a subject looks like a bare topic name. Clients look for `orders-value`, and would not find a schema under
 * `orders`.
 */
function warnAboutBareTopicName(subject: string, { schemaType, text }: SchemaFile): void {
  const isOfTopic = /-(?:key|value)$/.test(subject)
  if (isOfTopic || /[.:/]/.test(subject) || recordNames(schemaType, text).includes(subject)) return
  process.stderr.write(`the values of a topic named ${subject} use the subject ${subject}-value, not ${subject}\n`)
}

/** Registers each file once, after the files that it references. */
export class Registration {
  readonly rows: Registered[] = []
  readonly #registry: RegistryClient
  readonly #options: Pick<RegisterOptions, 'normalize' | 'reference'>

  constructor(registry: RegistryClient, options: Pick<RegisterOptions, 'normalize' | 'reference'>) {
    this.#registry = registry
    this.#options = options
  }

  async register(subject: string, file: SchemaFile, root: SubjectFile = { subject, file }): Promise<Registered> {
    const known = this.rows.find((row) => row.subject === subject && row.file === file.path)
    if (known !== undefined) return known
    const references: SchemaReference[] = []
    for (const { target, ...reference } of await placeReferences(this.#registry, { subject, file, root })) {
      const { version } = await this.register(target.subject, target.file, root)
      references.push({ ...reference, version })
    }
    pushAll(references, await registeredReferences(this.#registry, { subject, file }, this.#options.reference))
    const { schemaType, text } = file
    const body: SchemaText = { schema: text, schemaType, references }
    const normalize = this.#options.normalize === true ? '?normalize=true' : ''
    const reject = (error: unknown) => throwRejection(error, { subject, path: file.path })
    const before = await lookUp(this.#registry, subject, { body, normalize }).catch(reject)
    const isNew = before === undefined
    if (isNew) {
      await this.#registry.request('POST', `${pathOf(subject)}/versions${normalize}`, body).catch(reject)
    }
    const after = before ?? (await lookUp(this.#registry, subject, { body, normalize }))
    if (after === undefined) throw new InputError(`${file.path} was registered, but the registry cannot find it`)
    const row = { subject, version: after.version, id: after.id, schemaType, isNew, file: file.path }
    this.rows.push(row)
    return row
  }
}

/** Returns the subject's version that has exactly this schema, if any. */
export async function lookUp(
  registry: RegistryClient,
  subject: string,
  { body, normalize = '' }: { readonly body: SchemaText; readonly normalize?: string },
): Promise<SchemaVersion | undefined> {
  try {
    return await registry.request('POST', `${pathOf(subject)}${normalize}`, body)
  } catch (error) {
    if (isRegistryError(error, 404, 40401, 40403)) return undefined
    throw error
  }
}

function throwRejection(error: unknown, { subject, path }: { readonly subject: string; readonly path: string }): never {
  if (isRegistryError(error, 422, 42201)) throw new InputError(`${path}: ${(error as Error).message}`, { cause: error })
  if (!isRegistryError(error, 409, 40901)) throw error
  const problem = `${path} was rejected for ${subject}, because it is incompatible`
  throw new InputError(`${problem}; for details, run: ottla schema check ${subject} ${path}`, { cause: error })
}
