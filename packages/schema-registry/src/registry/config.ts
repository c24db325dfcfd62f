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

/** The config of a subject as far as registering goes by it. */
export interface SubjectConfig {
  readonly level: CompatibilityLevel
  readonly policy: CompatibilityPolicy
  readonly normalize: boolean
  /** Whether the names that the metadata reserve are kept free. */
  readonly validateFields: boolean
  /** Whether new schemas are held to more than their type asks. */
  readonly validateNewSchemas: boolean
  /** Names a property of the metadata: only versions that have the same value there are compared. */
  readonly compatibilityGroup: string | undefined
  /** What a schema has that does not say otherwise, and what it has whatever it says. */
  readonly defaults: SchemaExtras
  readonly overrides: SchemaExtras
}

/** Names of fields as clients change them, each with what it may hold. The level has another name where it is stored. */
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

/** Field by field what the subject says, or its context, or the config for all; and then the registry's own defaults. */
export function effectiveConfig(state: RegistryState, subject: string | null): StoredSettings {
  const given = settingsOwners(subject).map((owner) => state.settings('CONFIG', owner) ?? {})
  // An alias stands for one subject alone.
  const { alias, aliasForDeks, ...inherited } = Object.assign({}, ...given.slice(1).toReversed()) as StoredSettings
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

/** What the client leaves out stays, and what it sets to `null` goes. Answers with what it has said. */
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
  throw new RegistryError('invalidLevel', `"${name}" has to be text`)
}

function flagOf(given: unknown, name: string): boolean {
  if (typeof given === 'boolean') return given
  throw new RegistryError('invalidLevel', `"${name}" has to be true or false`)
}
