import { exitCode } from '@ottla/app-kit/exit-code'
import { pushAll } from '@ottla/platform'
import type { RegistryClient, SchemaReference } from '@ottla/serdes'
import { type CompatibilityPolicy, type ReferencedSchema, type Schema, schemaTypes } from '@ottla/serdes/schemas'
import { InputError } from '../errors/report.ts'
import { type OutputFormat, render } from '../output/format.ts'
import { type Breakage, breakages, breakagesText } from './breakages.ts'
import { lookUp } from './register-schema.ts'
import { findVersion, parseRegistered, pathOf, referencedBy, type SchemaVersion, typeOf } from './registered-schema.ts'
import { isRegistryError, withRegistry } from './registry-access.ts'
import type { RegistryAccess } from './registry-option.ts'
import { inFile, type SchemaFile } from './schema-file.ts'
import {
  type FileOptions,
  placeReferences,
  registeredReferences,
  type SubjectFile,
  subjectFiles,
  withoutMereReferences,
} from './subject-files.ts'

export interface CheckOptions extends RegistryAccess, FileOptions {
  readonly level?: string
  readonly output: OutputFormat
}

interface Verdict {
  readonly subject: string
  readonly file: string
  readonly level: string
  /** The versions that the schema was compared with. */
  readonly versions: readonly number[]
  /** The registered version that is identical to this schema, if any. */
  readonly sameAs: number | null
  readonly isCompatible: boolean
  /** The reasons why the schema is incompatible. */
  readonly problems: readonly (Breakage | { readonly text: string })[]
  /**
   * Incompatibilities that the compatibility level permits, provided that consumers and producers are upgraded in the
   * right order.
   */
  readonly allowed: readonly Breakage[]
}

/** Runs `ottla schema check`, which reports the incompatibilities of schema files without registering them. */
export async function checkSchemas(
  subject: string | undefined,
  path: string | undefined,
  options: CheckOptions,
): Promise<void> {
  const wanted = subjectFiles(subject, path, options)
  const verdicts = await withRegistry(options, async (registry) => {
    const check = new Check(registry, options)
    for (const one of await withoutMereReferences(registry, wanted)) await check.check(one)
    return check.verdicts
  })
  process.stdout.write(
    options.output === 'table' ? verdicts.map(formatVerdict).join('') : `${render(verdicts, options.output)}\n`,
  )
  if (verdicts.some(({ isCompatible }) => !isCompatible)) process.exitCode = exitCode.failed
}

/** The result of checking a schema, as needed by the schemas that reference it. */
interface Checked {
  readonly referenced: readonly ReferencedSchema[]
  readonly parsed: Schema
  /** The schema's version in the registry, or `undefined` if it would be new. */
  readonly version: number | undefined
}

class Check {
  readonly verdicts: Verdict[] = []
  readonly #registry: RegistryClient
  readonly #options: CheckOptions
  readonly #checked = new Map<string, Checked>()

  constructor(registry: RegistryClient, options: CheckOptions) {
    this.#registry = registry
    this.#options = options
  }

  /**
   * Checks a schema and, first, the schemas that it references, since a change in one of them can break its consumers
   * too.
   */
  async check(given: SubjectFile): Promise<Checked> {
    const { subject, file } = given
    const key = `${subject} ${file.path}`
    const known = this.#checked.get(key)
    if (known !== undefined) return known
    const references: SchemaReference[] = []
    const referenced = new Map<string, ReferencedSchema>()
    let isKnown = true
    for (const { target, ...place } of await placeReferences(this.#registry, given)) {
      const inner = await this.check(target)
      const reference = { ...place, version: inner.version ?? 0 }
      isKnown &&= inner.version !== undefined
      references.push(reference)
      for (const one of [...inner.referenced, { ...reference, text: target.file.text }]) referenced.set(one.name, one)
    }
    const registered = await registeredReferences(this.#registry, { subject, file }, this.#options.reference)
    for (const one of await referencedBy(this.#registry, registered)) referenced.set(one.name, one)
    pushAll(references, registered)
    const texts = [...referenced.values()]
    const parsed: Schema = inFile(file.path, () => schemaTypes[file.schemaType](file.text, texts))
    inFile(file.path, () => parsed.check?.())
    const verdict = await this.#compare({ subject, file }, parsed, isKnown ? references : undefined)
    this.verdicts.push(verdict)
    const checked = { referenced: texts, parsed, version: verdict.sameAs ?? undefined }
    this.#checked.set(key, checked)
    return checked
  }

  /**
   * Compares a schema with the subject's versions. `references` is `undefined` if some are not registered yet, in which
   * case the registry cannot check the schema itself.
   */
  async #compare(
    { subject, file }: SubjectFile,
    parsed: Schema,
    references: readonly SchemaReference[] | undefined,
  ): Promise<Verdict> {
    const registry = this.#registry
    const { level, policy, group } = await configOf(registry, subject, this.#options.level)
    const versions = await versionsToCompare(registry, subject, { level, group })
    const result = { subject, file: file.path, level, versions: versions.map(({ version }) => version) }
    const body = { schema: file.text, schemaType: file.schemaType, references: references ?? [] }
    const same = references && versions.length > 0 ? await lookUp(registry, subject, { body }) : undefined
    if (same !== undefined) {
      return { ...result, sameAs: same.version, isCompatible: true, problems: [], allowed: [] }
    }
    const found: (Breakage | { readonly text: string })[] = []
    for (const version of versions) pushAll(found, await compare(registry, version, { file, parsed, policy }))
    const isRejected = (one: Breakage | { readonly text: string }) =>
      level !== 'NONE' && (!('breaks' in one) || !level.startsWith(mayBreak[one.breaks]))
    const problems = found.filter(isRejected)
    // If the local comparison found no problem, ask the registry too, because it may reject the schema for other
    // reasons.
    const others =
      problems.length === 0 && references
        ? await fetchRejections(registry, subject, { body, options: this.#options })
        : []
    const allowed = found.filter((one): one is Breakage => !isRejected(one) && 'breaks' in one)
    const all = [...problems, ...others]
    return { ...result, sameAs: null, isCompatible: all.length === 0, problems: all, allowed }
  }
}

/**
 * Maps the consumers that a schema change breaks to the compatibility level that still permits the change. For example,
 * `FORWARD` permits breaking consumers that use the new schema, provided that clients are upgraded in the right order.
 */
const mayBreak: Readonly<Record<Breakage['breaks'], string>> = {
  'consumers with the new schema': 'FORWARD',
  'consumers with the older schema': 'BACKWARD',
}

async function compare(
  registry: RegistryClient,
  version: SchemaVersion,
  {
    file,
    parsed,
    policy,
  }: { readonly file: SchemaFile; readonly parsed: Schema; readonly policy: CompatibilityPolicy },
): Promise<readonly (Breakage | { readonly text: string })[]> {
  const type = typeOf(version)
  if (type !== file.schemaType) {
    return [
      {
        text: `version ${version.version} is of type ${type}, but the file is of type ${file.schemaType}: use a new subject`,
      },
    ]
  }
  const older = await parseRegistered(registry, version)
  return breakages({ version: version.version, older, newer: parsed, policy })
}

interface SubjectConfig {
  readonly compatibilityLevel?: string
  readonly compatibilityPolicy?: string
  /**
   * The name of a schema metadata property. A new schema is compared only with the versions that have the same value
   * for this property.
   */
  readonly compatibilityGroup?: string
}

async function configOf(registry: RegistryClient, subject: string, given: string | undefined) {
  const path = `/config/${encodeURIComponent(subject)}?defaultToGlobal=true`
  const ask = (path: string) => registry.request<SubjectConfig>('GET', path)
  const config = await ask(path).catch((error: unknown) => {
    // Older registries do not support `defaultToGlobal`.
    if (isRegistryError(error, 404, 40401, 40408)) return ask('/config')
    throw error
  })
  const level = given ?? config.compatibilityLevel ?? 'BACKWARD'
  const policy: CompatibilityPolicy = config.compatibilityPolicy === 'LENIENT' ? 'LENIENT' : 'STRICT'
  return { level, policy, group: config.compatibilityGroup }
}

async function versionsToCompare(
  registry: RegistryClient,
  subject: string,
  { level, group }: { readonly level: string; readonly group: string | undefined },
): Promise<SchemaVersion[]> {
  const none = (error: unknown) => {
    if (isRegistryError(error, 404, 40401)) return []
    throw error
  }
  const numbers = await registry.request<number[]>('GET', `${pathOf(subject)}/versions`).catch(none)
  const wanted = level.endsWith('_TRANSITIVE') ? numbers.toReversed() : numbers.slice(-1)
  const found = await Promise.all(wanted.map((version) => findVersion(registry, subject, version)))
  if (group === undefined) return found
  // A new version without its own metadata inherits that of the latest version.
  const groupOf = (version: SchemaVersion | undefined) => version?.metadata?.properties?.[group]
  return found.filter((version) => groupOf(version) === groupOf(found[0]))
}

/** Returns the registry's own reasons for rejecting the schema. */
async function fetchRejections(
  registry: RegistryClient,
  subject: string,
  { body, options }: { readonly body: object; readonly options: CheckOptions },
): Promise<readonly { readonly text: string }[]> {
  // The registry always checks with its configured compatibility level, so it cannot check a level given with
  // `--level`.
  if (options.level !== undefined) return []
  const path = `/compatibility${pathOf(subject)}/versions?verbose=true`
  try {
    const answer = await registry.request<{ is_compatible: boolean; messages?: string[] }>('POST', path, body)
    if (answer.is_compatible) return []
    return [{ text: `the registry rejects it: ${(answer.messages ?? ['no reason given']).join(' ')}` }]
  } catch (error) {
    // Some registries compare with only one version at a time, or return 404 for a subject that does not exist yet.
    if (isRegistryError(error, 404, 405, 40401, 40402)) return []
    if (isRegistryError(error, 422, 42201)) throw new InputError((error as Error).message, { cause: error })
    throw error
  }
}

function formatVerdict({ subject, file, level, versions, sameAs, problems, allowed }: Verdict): string {
  const broken = problems.filter((one): one is Breakage => 'breaks' in one)
  const others = problems.filter((one) => !('breaks' in one)).map(({ text }) => `  ${text}\n`)
  if (sameAs !== null) return `${subject}: ${file} is version ${sameAs}\n`
  if (problems.length > 0) {
    return `${subject}: ${file} breaks what ${level} promises\n${breakagesText(broken)}${others.join('')}`
  }
  if (versions.length === 0) return `${subject}: ${file} would be the first version\n`
  const place = versions.length === 1 ? `version ${versions[0]}` : `versions ${versions.toReversed().join(', ')}`
  const verdict = `${subject}: ${file} may follow ${place} (${level})`
  if (allowed.length === 0) return `${verdict}\n`
  const order = level.startsWith('FORWARD') ? 'producers before consumers' : 'consumers before producers'
  const rule = level === 'NONE' ? 'nothing is promised here, and' : `upgrade ${order}:`
  return `${verdict}; ${rule}\n${breakagesText(allowed)}`
}
