import type { CompatibilityPolicy, SchemaExtras } from '@ottla/serdes/schemas'
import { checkWritable } from './mode.ts'
import { type Change, type StoredSettings, settingsRecord } from './records.ts'
import { RegistryError } from './registry-error.ts'
import { parseExtras } from './schema-extras.ts'
import type { RegistryState } from './state.ts'
import { checkSubject, settingsOwners } from './subject.ts'

export const levels = [
  ...(['BACKWARD', 'BACKWARD_TRANSITIVE', 'FORWARD', 'FORWARD_TRANSITIVE'] as const),
  ...(['FULL', 'FULL_TRANSITIVE', 'NONE'] as const),
]
export type CompatibilityLevel = (typeof levels)[number]

/** The parts of a subject's config that affect registration. */
export interface SubjectConfig {
  readonly level: CompatibilityLevel
  readonly policy: CompatibilityPolicy
  readonly normalize: boolean
  /** Whether to reject fields whose names are reserved in the metadata. */
  readonly validateFields: boolean
  /** Whether new schemas get stricter validation than their type requires. */
  readonly validateNewSchemas: boolean
  /** The name of a metadata property. Only versions with the same value for it are checked for compatibility. */
  readonly compatibilityGroup: string | undefined
  /** The metadata and rules that apply unless a schema sets its own. `overrides` apply regardless. */
  readonly defaults: SchemaExtras
  readonly overrides: SchemaExtras
}

/** A parser for each config field that clients can set. `compatibility` is stored as `compatibilityLevel`. */
const fields: Readonly<Record<string, (given: unknown, name: string) => unknown>> = {
  alias: (given) => checkSubject(textOf(given, 'alias')),
  aliasForDeks: (given) => checkSubject(textOf(given, 'aliasForDeks')),
  normalize: flagOf,
  validateFields: flagOf,
  validateNewSchemas: flagOf,
  validateRules: flagOf,
  compatibility: parseLevel,
  compatibilityPolicy: parsePolicy,
  compatibilityGroup: textOf,
  defaultMetadata: (metadata) => parseExtras({ metadata }).metadata,
  overrideMetadata: (metadata) => parseExtras({ metadata }).metadata,
  defaultRuleSet: (ruleSet) => parseExtras({ ruleSet }).ruleSet,
  overrideRuleSet: (ruleSet) => parseExtras({ ruleSet }).ruleSet,
}

/**
 * Resolves each config field from the subject, then its context, then the global config, then the built-in defaults.
 */
export function effectiveConfig(state: RegistryState, subject: string | null): StoredSettings {
  const given = settingsOwners(subject).map((owner) => state.settings('CONFIG', owner) ?? {})
  // An alias applies to one subject only and is not inherited.
  const { alias, aliasForDeks, ...inherited } = Object.fromEntries(
    given.slice(1).toReversed().flatMap(Object.entries),
  ) as StoredSettings
  return { compatibilityLevel: 'BACKWARD', ...inherited, ...given[0] }
}

export function configOf(state: RegistryState, subject: string): SubjectConfig {
  const config = effectiveConfig(state, subject)
  const { compatibilityLevel, compatibilityPolicy, compatibilityGroup, normalize } = config
  return {
    level: parseLevel(compatibilityLevel),
    policy: compatibilityPolicy === 'LENIENT' ? 'LENIENT' : 'STRICT',
    normalize: normalize === true,
    validateFields: config.validateFields === true,
    validateNewSchemas: config.validateNewSchemas === true,
    compatibilityGroup: typeof compatibilityGroup === 'string' ? compatibilityGroup : undefined,
    defaults: parseExtras({ metadata: config.defaultMetadata, ruleSet: config.defaultRuleSet }),
    overrides: parseExtras({ metadata: config.overrideMetadata, ruleSet: config.overrideRuleSet }),
  }
}

/**
 * Updates a config. Omitted fields are unchanged, and null fields are removed. The response echoes the fields that were
 * set.
 */
export function changeConfig(
  state: RegistryState,
  subject: string | null,
  request: Readonly<Record<string, unknown>>,
): Change<StoredSettings> {
  checkWritable(state, subject)
  const answer: Record<string, unknown> = {}
  const settings: Record<string, unknown> = { ...state.settings('CONFIG', subject) }
  for (const [name, parse] of Object.entries(fields)) {
    const given = request[name]
    if (given === undefined) continue
    const stored = name === 'compatibility' ? 'compatibilityLevel' : name
    if (given === null) delete settings[stored]
    else settings[stored] = answer[name] = parse(given, name)
  }
  if (Object.keys(fields).every((name) => request[name] === undefined)) parseLevel(undefined)
  return { records: [settingsRecord('CONFIG', subject, settings)], answer }
}

function parseLevel(given: unknown): CompatibilityLevel {
  const level = levels.find((one) => typeof given === 'string' && one === given.toUpperCase())
  if (level !== undefined) return level
  const text = `${JSON.stringify(given)} is not a valid compatibility level; use ${levels.join(', ')}`
  throw new RegistryError('invalidLevel', text)
}

function parsePolicy(given: unknown): CompatibilityPolicy {
  const policies = ['STRICT', 'LENIENT'] as const
  const policy = policies.find((one) => typeof given === 'string' && one === given.toUpperCase())
  if (policy !== undefined) return policy
  const text = `${JSON.stringify(given)} is not a valid compatibility policy; use STRICT or LENIENT`
  throw new RegistryError('invalidLevel', text)
}

function textOf(given: unknown, name: string): string {
  if (typeof given === 'string') return given
  throw new RegistryError('invalidLevel', `"${name}" has to be a string`)
}

function flagOf(given: unknown, name: string): boolean {
  if (typeof given === 'boolean') return given
  throw new RegistryError('invalidLevel', `"${name}" has to be true or false`)
}
