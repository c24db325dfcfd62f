import { dirname, parse, relative, resolve, sep } from 'node:path'
import type { RegistryClient, SchemaReference } from '@ottla/serdes'
import type { SchemaTypeName } from '@ottla/serdes/schemas'
import { InputError, UsageError } from '../errors/report.ts'
import { listFiles, mayBeSchema } from './include-paths.ts'
import { findVersion, parseSubjectVersion } from './registered-schema.ts'
import { isRegistryError } from './registry-access.ts'
import { type FileReference, type SchemaFile, SchemaFiles, schemaFilesIn } from './schema-file.ts'

export interface FileOptions {
  /** A directory to use instead of a subject and a file. */
  readonly folder?: string
  readonly type?: string
  readonly include?: readonly string[]
  /** Maps a referenced name to its subject, with an optional version. */
  readonly reference?: Readonly<Record<string, string>>
}

export interface SubjectFile {
  readonly subject: string
  readonly file: SchemaFile
  /** The file that the command names, if this one is a reference of it. */
  readonly root?: SubjectFile
  /** Whether another file of the folder references it. */
  readonly isReferenced?: boolean
}

const CONTEXT = /^:[^:]*:/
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
  const files = new SchemaFiles(Object.keys(reference), options.include)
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
  for (const { subject, file } of found) {
    const first = found.find((one) => one.subject === subject)!.file
    if (first !== file) throw new InputError(`${first.path} and ${file.path} would both be the subject ${subject}`)
  }
  const referenced = new Set(found.flatMap(({ file }) => file.references.map((one) => one.file)))
  for (const file of referenced) for (const one of file.references) referenced.add(one.file)
  const used = new Set([...paths, ...[...referenced].map(({ path }) => path)].map((path) => resolve(path)))
  for (const path of listFiles(folder, true).filter((one) => mayBeSchema(one) && !used.has(resolve(one)))) {
    const reason = resolve(dirname(path)) === resolve(folder) ? 'is not a schema' : 'is in a subdirectory'
    process.stderr.write(`skipped ${path}, which ${reason}\n`)
  }
  return found.map((one) => ({ ...one, isReferenced: referenced.has(one.file) }))
}

/**
 * Leaves out the files of a folder that are only references of others, and get their subjects from those. A file that
 * is named after a topic's subject, or after one that exists, is always used.
 */
export async function withoutMereReferences(
  registry: RegistryClient,
  files: readonly SubjectFile[],
): Promise<SubjectFile[]> {
  const kept: SubjectFile[] = []
  for (const one of files)
    if (!one.isReferenced || /-(?:key|value)$/.test(one.subject) || (await findLatest(registry, one.subject)))
      kept.push(one)
  return kept
}

/**
 * Returns the subjects of the files that a schema references, without their context. Avro's names, Protobuf's imports and
 * URLs are their own subjects, as in Confluent's clients. A relative `$ref` is not unique, so its subject starts with
 * that of the root, unless the schema's latest version has another one for it.
 */
export async function placeReferences(
  registry: RegistryClient,
  parent: SubjectFile,
): Promise<{ readonly name: string; readonly subject: string; readonly target: SubjectFile }[]> {
  const { root = parent, file } = parent
  const isRelative = ({ name }: FileReference) =>
    file.schemaType === 'JSON' && (!URL.canParse(name) || name.startsWith('file:'))
  const latest = file.references.some(isRelative) ? await findLatest(registry, parent.subject) : undefined
  return file.references.map((reference) => {
    const { name } = reference
    const path = relative(dirname(root.file.path), reference.file.path).replaceAll(sep, '/')
    const subject = isRelative(reference)
      ? (latest?.references?.find((one) => one.name === name)?.subject ??
        `${root.subject.replace(CONTEXT, '')}/${path}`)
      : name
    return {
      name,
      subject,
      target: { subject: subjectOfReference(subject, parent.subject), file: reference.file, root },
    }
  })
}

async function findLatest(registry: RegistryClient, subject: string) {
  try {
    return await findVersion(registry, subject, 'latest')
  } catch (error) {
    if (isRegistryError(error, ...NOT_THERE)) return undefined
    throw error
  }
}

function namesMissingIn({ missing, references }: SchemaFile): readonly string[] {
  return [...missing, ...references.flatMap(({ file }) => namesMissingIn(file))]
}

/** Puts the subject of a referenced schema in the context of its parent's subject. */
function subjectOfReference(name: string, parent: string): string {
  const [context = ''] = CONTEXT.exec(parent) ?? []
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
            `--include DIRECTORY looks for its file there, and --reference ${name}=SUBJECT sets its subject`
        throw new InputError(problem, { cause: error })
      }
    }),
  )
}
