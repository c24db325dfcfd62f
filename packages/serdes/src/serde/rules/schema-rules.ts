import type { Values } from '../format.ts'
import { type RegistryClient, RegistryClientError, type StoredSchema } from '../registry-client.ts'
import type { RuleMode, RulePlace } from './rule-context.ts'
import { RuleList } from './rule-list.ts'
import type { RuleRuntime } from './rule-runtime.ts'

type Place = Omit<RulePlace, 'mode' | 'schema' | 'values'>

export interface WriteRules {
  /** The rules that run on values, before serialization or after deserialization. */
  readonly domain: RuleList | undefined
  /** The rules that run on the serialized bytes. */
  readonly encoding: RuleList | undefined
}

export function writeRulesOf(
  schema: StoredSchema,
  place: Place,
  values: Values,
  runtime: RuleRuntime,
): WriteRules | undefined {
  const at: RulePlace = { ...place, values, schema, mode: 'WRITE' }
  const rules = { domain: RuleList.of('domainRules', at, runtime), encoding: RuleList.of('encodingRules', at, runtime) }
  return rules.domain === undefined && rules.encoding === undefined ? undefined : rules
}

export interface ReadRules extends WriteRules {
  /** The migration rules from the writer's version to the reader's, in order. */
  readonly migrations: readonly RuleList[]
}

/** Collects the rules for reading. `target` is the reader's schema, if it differs from `written`. */
export function readRulesOf(
  { written, target = written }: { readonly written: StoredSchema; readonly target?: StoredSchema | undefined },
  place: Place,
  {
    values,
    migrations,
    runtime,
  }: { readonly values: Values; readonly migrations: readonly RuleList[]; readonly runtime: RuleRuntime },
): ReadRules | undefined {
  const at = { ...place, values, mode: 'READ' } as const
  const domain = RuleList.of('domainRules', { ...at, schema: target }, runtime)
  const encoding = RuleList.of('encodingRules', { ...at, schema: written }, runtime)
  const isNone = domain === undefined && encoding === undefined && migrations.length === 0
  return isNone ? undefined : { domain, encoding, migrations }
}

/**
 * A field visitor that visits no fields, for migration rules. They work only on whole values, because a partly migrated
 * value matches neither the writer's nor the reader's schema.
 */
const whole: Values = { fields: () => (value) => value }

/**
 * Collects the migration rules of all versions between the writer's and the reader's, for an upgrade or a downgrade.
 */
export async function migrationsOf(
  { written, target }: { readonly written: StoredSchema; readonly target: StoredSchema },
  place: Place,
  runtime: RuleRuntime,
): Promise<readonly RuleList[]> {
  const { registry } = runtime
  const { subject } = place
  const from = written.version ?? (await registry.lookUp(subject, written, { deleted: true })).version ?? 0
  const to = target.version ?? 0
  const mode: RuleMode = from < to ? 'UPGRADE' : 'DOWNGRADE'
  const versions = Array.from({ length: Math.abs(to - from) }, (_, index) => Math.min(from, to) + 1 + index)
  const found: RuleList[] = []
  for (const version of mode === 'UPGRADE' ? versions : versions.reverse()) {
    const schema = await versionOf(registry, subject, version)
    const rules = schema && RuleList.of('migrationRules', { ...place, values: whole, schema, mode }, runtime)
    if (rules !== undefined) found.push(rules)
  }
  return found
}

/** Fetches a version of a subject. A permanently deleted version yields undefined, and so no rules. */
async function versionOf(
  registry: RegistryClient,
  subject: string,
  version: number,
): Promise<StoredSchema | undefined> {
  try {
    return await registry.referenced({ name: subject, subject, version })
  } catch (error) {
    if (error instanceof RegistryClientError && error.status === 404 && !error.isTransient) return undefined
    throw error
  }
}
