import type { Values } from '../format.ts'
import { type RegistryClient, RegistryClientError, type StoredSchema } from '../registry-client.ts'
import type { RuleMode, RulePlace } from './rule-context.ts'
import { RuleList } from './rule-list.ts'
import type { RuleWorld } from './rule-world.ts'

type Place = Omit<RulePlace, 'mode' | 'schema' | 'values'>

export interface WriteRules {
  /** For values, before they are bytes. */
  readonly domain: RuleList | undefined
  /** For bytes. */
  readonly encoding: RuleList | undefined
}

export function writeRulesOf(
  schema: StoredSchema,
  place: Place,
  values: Values,
  world: RuleWorld,
): WriteRules | undefined {
  const at: RulePlace = { ...place, values, schema, mode: 'WRITE' }
  const rules = { domain: RuleList.of('domainRules', at, world), encoding: RuleList.of('encodingRules', at, world) }
  return rules.domain === undefined && rules.encoding === undefined ? undefined : rules
}

export interface ReadRules extends WriteRules {
  /** From the version that was written to the one that is read, one after the other. */
  readonly migrations: readonly RuleList[]
}

/** `target` is the schema as which values are read, where that is another one than `written`. */
export function readRulesOf(
  { written, target = written }: { readonly written: StoredSchema; readonly target?: StoredSchema | undefined },
  place: Place,
  {
    values,
    migrations,
    world,
  }: { readonly values: Values; readonly migrations: readonly RuleList[]; readonly world: RuleWorld },
): ReadRules | undefined {
  const at = { ...place, values, mode: 'READ' } as const
  const domain = RuleList.of('domainRules', { ...at, schema: target }, world)
  const encoding = RuleList.of('encodingRules', { ...at, schema: written }, world)
  const isNone = domain === undefined && encoding === undefined && migrations.length === 0
  return isNone ? undefined : { domain, encoding, migrations }
}

/** Migrations are for values between two schemas, whose fields neither of them knows. */
const whole: Values = { fields: () => (value) => value }

/** The rules of all versions between two of a subject: up to the newer one, or back from it. */
export async function migrationsOf(
  { written, target }: { readonly written: StoredSchema; readonly target: StoredSchema },
  place: Place,
  world: RuleWorld,
): Promise<readonly RuleList[]> {
  const { registry } = world
  const { subject } = place
  const from = written.version ?? (await registry.lookUp(subject, written, { deleted: true })).version ?? 0
  const to = target.version ?? 0
  const mode: RuleMode = from < to ? 'UPGRADE' : 'DOWNGRADE'
  const versions = Array.from({ length: Math.abs(to - from) }, (_, index) => Math.min(from, to) + 1 + index)
  const found: RuleList[] = []
  for (const version of mode === 'UPGRADE' ? versions : versions.reverse()) {
    const schema = await versionOf(registry, subject, version)
    const rules = schema && RuleList.of('migrationRules', { ...place, values: whole, schema, mode }, world)
    if (rules !== undefined) found.push(rules)
  }
  return found
}

/** What was deleted for good has no rules any more. */
async function versionOf(
  registry: RegistryClient,
  subject: string,
  version: number,
): Promise<StoredSchema | undefined> {
  try {
    return await registry.referenced({ name: subject, subject, version })
  } catch (error) {
    if (error instanceof RegistryClientError && error.status === 404) return undefined
    throw error
  }
}
