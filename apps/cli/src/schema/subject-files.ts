import { parse } from 'node:path'
import type { RegistryClient, SchemaReference } from '@ottla/serdes'
import type { SchemaTypeName } from '@ottla/serdes/schemas'
import { InputError, UsageError } from '../errors/report.ts'
import { findVersion, parseSubjectVersion } from './registered-schema.ts'
import { isRegistryError } from './registry-access.ts'
import { type SchemaFile, SchemaFiles, schemaFilesIn } from './schema-file.ts'

export interface FileOptions {
  /** A directory to use instead of a subject and a file. */
  readonly folder?: string
  readonly type?: string
  /** Maps a referenced name to its subject, with an optional version. */
  readonly reference?: Readonly<Record<string, string>>
}

export interface SubjectFile {
  readonly subject: string
  readonly file: SchemaFile
}

const NOT_THERE = [404, 40401, 40402]

/**
 * Returns the subjects and files on the command line: one of each, or a directory of files named after their subjects.
 */
export function subjectFiles(
  subject: string | undefined,
  path: string | undefined,
  options: FileOptions,
): SubjectFile[] {
  const { folder, type, reference = {} } = options
  const files = new SchemaFiles(Object.keys(reference))
  const schemaType = type === undefined ? undefined : (type.toUpperCase() as SchemaTypeName)
  if (folder === undefined) {
    if (subject === undefined || path === undefined) {
      const example = `orders-value ${subject ?? 'order.avsc'}, for the values of the topic orders`
      throw new UsageError(`a subject and a file are needed, such as ${example}; --folder takes many files`)
    }
    const file = files.read(path, schemaType)
    const named = namesMissingIn(file)
    const unused = Object.keys(reference).find((name) => !named.includes(name))
    if (unused !== undefined) throw new UsageError(`--reference ${unused}: ${path} does not refer to it`)
    return [{ subject, file }]
  }
  if (subject !== undefined) throw new UsageError('--folder cannot be combined with a subject and a file')
  const paths = schemaFilesIn(folder, { recursive: false })
  const found = paths.map((path) => ({ subject: parse(path).name, file: files.read(path, schemaType) }))
  // Leave out the files that other schema files reference. They are registered as references of those files, under the
  // reference name.
  const referenced = new Set(found.flatMap(({ file }) => file.references.map((one) => one.file)))
  return found.filter(({ file }) => !referenced.has(file))
}

function namesMissingIn({ missing, references }: SchemaFile): readonly string[] {
  return [...missing, ...references.flatMap(({ file }) => namesMissingIn(file))]
}

/**
 * Returns the subject for a referenced schema. As in Confluent's clients it is the reference name, in the context of
 * the parent subject.
 */
export function subjectOfReference(name: string, parent: string): string {
  const [context = ''] = /^:[^:]*:/.exec(parent) ?? []
  return name.startsWith(':') ? name : `${context}${name}`
}

/** Resolves references to registered schemas, using `--reference` or else the name as the subject. */
export async function registeredReferences(
  registry: RegistryClient,
  { subject, file }: SubjectFile,
  given: Readonly<Record<string, string>> = {},
): Promise<readonly SchemaReference[]> {
  const references = file.missing.map((name) => {
    const place = given[name]
    return { name, ...(place === undefined ? { subject: name, version: 'latest' } : parseSubjectVersion(place)) }
  })
  return Promise.all(
    references.map(async (reference) => {
      try {
        const there = subjectOfReference(reference.subject, subject)
        const { version } = await findVersion(registry, there, reference.version)
        return { ...reference, version }
      } catch (error) {
        if (!isRegistryError(error, ...NOT_THERE)) throw error
        const { name } = reference
        const isGiven = Object.hasOwn(given, name)
        const problem = isGiven
          ? `--reference ${name}: the registry has no ${given[name]}`
          : `${file.path} refers to ${name}, which is neither in a neighbouring file nor a subject of the registry; ` +
            `--reference ${name}=SUBJECT sets its subject`
        throw new InputError(problem, { cause: error })
      }
    }),
  )
}
